//! Operators' requests about bundles and playbooks.

use super::limits::PIECE_BYTES;
use super::message::{self, ModelRequest, ModelResponse, Standing, decode, encode};
use crate::host::cluster_files::random;
use crate::sinks::message::{Ask, Said};
use crate::{responding, retraining};
use cluster::BoxFuture;
use cluster::control;
use cluster::fabric::Fabric;
use regions::control_log::Hash;
use std::time::Duration;

/// Time for one question; a bundle is tested, and agreed on, within it.
pub const ASK_TIME: Duration = Duration::from_secs(15);

/// Why there is no answer, or not the one that was wanted.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The node could not be asked.
    #[error(transparent)]
    Control(#[from] control::Error),
    /// Its answer, or the question, is no message.
    #[error("not a message: {0}")]
    Message(#[from] message::Error),
    /// It was not done.
    #[error("{0}")]
    Refused(String),
    /// It may have been done.
    #[error("{UNKNOWN}{0}")]
    Unknown(String),
}

/// How the text of an unknown outcome starts. The answers of released nodes have only one variant
/// for failures, so an unknown outcome travels in it with this prefix.
const UNKNOWN: &str = "outcome unknown; it may have been applied: ";

/// Returns the failure text for a change that may have been applied despite `error`.
pub fn unknown_outcome(error: impl std::fmt::Display) -> String {
    format!("{UNKNOWN}{error}")
}

impl Error {
    /// Classifies the failure text of a node's answer.
    pub fn from_reason(reason: String) -> Self {
        match reason.strip_prefix(UNKNOWN) {
            Some(cause) => Self::Unknown(cause.to_owned()),
            None => Self::Refused(reason),
        }
    }
}

/// Asks the node at an address.
///
/// # Errors
/// Any [`Error`].
pub fn ask<'a>(
    fabric: &'a Fabric,
    address: &'a str,
    asked: &'a ModelRequest,
    raw: &'a [u8],
) -> BoxFuture<'a, Result<ModelResponse, Error>> {
    Box::pin(async move { Ok(ask_for_bytes(fabric, address, asked, raw).await?.0) })
}

/// As [`ask`], with the bytes that follow the answer.
fn ask_for_bytes<'a>(
    fabric: &'a Fabric,
    address: &'a str,
    asked: &'a ModelRequest,
    raw: &'a [u8],
) -> BoxFuture<'a, Result<(ModelResponse, Vec<u8>), Error>> {
    Box::pin(async move {
        let body = control::ControlRequest::Models(encode(asked, raw)?);
        match control::ask(fabric, address, &body, ASK_TIME).await? {
            control::ControlResponse::Models(bytes) => match decode(&bytes)? {
                (ModelResponse::Refused(reason), _) => Err(Error::from_reason(reason)),
                (told, behind) => Ok((told, behind.to_vec())),
            },
            control::ControlResponse::Refused(reason) => Err(Error::Refused(reason)),
            control::ControlResponse::Unknown(reason) => Err(Error::Unknown(reason)),
            other => Err(Error::Refused(format!("{other:?}"))),
        }
    })
}

/// What a bundle or playbook is named by: the hash of its bytes, in hexadecimal.
pub fn hash_of(bytes: &[u8]) -> String {
    blake3::hash(bytes).to_string()
}

/// Hands bytes over, piece by piece; gives what to name them by.
///
/// # Errors
/// Any [`Error`].
pub fn hand<'a>(
    fabric: &'a Fabric,
    address: &'a str,
    bytes: &'a [u8],
) -> BoxFuture<'a, Result<(u64, Hash), Error>> {
    Box::pin(async move {
        let upload = random();
        let mut offset = 0;
        for piece in bytes.chunks(PIECE_BYTES) {
            ask(fabric, address, &ModelRequest::Hand { upload, offset }, piece).await?;
            offset += piece.len() as u64;
        }
        Ok((upload, *blake3::hash(bytes).as_bytes()))
    })
}

/// Makes a bundle known through the node at an address; gives its version.
///
/// # Errors
/// Any [`Error`].
pub fn register<'a>(
    fabric: &'a Fabric,
    address: &'a str,
    bytes: &'a [u8],
    auto: bool,
) -> BoxFuture<'a, Result<u64, Error>> {
    Box::pin(async move {
        let (upload, hash) = hand(fabric, address, bytes).await?;
        match ask(fabric, address, &ModelRequest::Register { upload, hash, auto }, &[]).await? {
            ModelResponse::Version(version) => Ok(version),
            other => Err(Error::Refused(format!("{other:?}"))),
        }
    })
}

/// Makes a playbook known through the node at an address; gives its name and version.
///
/// # Errors
/// Any [`Error`].
pub fn publish<'a>(
    fabric: &'a Fabric,
    address: &'a str,
    bytes: &'a [u8],
) -> BoxFuture<'a, Result<(String, u64), Error>> {
    Box::pin(async move {
        let (upload, hash) = hand(fabric, address, bytes).await?;
        match ask(fabric, address, &ModelRequest::Publish { upload, hash }, &[]).await? {
            ModelResponse::Published(name, version) => Ok((name, version)),
            other => Err(Error::Refused(format!("{other:?}"))),
        }
    })
}

/// The bytes with this hash, of the node at an address.
///
/// # Errors
/// Any [`Error`].
pub fn pull<'a>(
    fabric: &'a Fabric,
    address: &'a str,
    hash: Hash,
) -> BoxFuture<'a, Result<Vec<u8>, Error>> {
    Box::pin(async move {
        let mut bytes = Vec::new();
        loop {
            let piece = ModelRequest::Piece { hash, offset: bytes.len() as u64 };
            match ask_for_bytes(fabric, address, &piece, &[]).await? {
                (ModelResponse::Piece, piece) if piece.is_empty() => break,
                (ModelResponse::Piece, piece) => bytes.extend(piece),
                (other, _) => return Err(Error::Refused(format!("{other:?}"))),
            }
        }
        match *blake3::hash(&bytes).as_bytes() == hash {
            true => Ok(bytes),
            false => Err(Error::Refused("it gave other bytes than the hash says".into())),
        }
    })
}

/// Gives a document to all nodes through the node at an address.
///
/// # Errors
/// Any [`Error`].
pub fn give<'a>(
    fabric: &'a Fabric,
    address: &'a str,
    (name, expected): (&'a str, Option<u64>),
    bytes: &'a [u8],
) -> BoxFuture<'a, Result<(), Error>> {
    Box::pin(async move {
        let (upload, hash) = hand(fabric, address, bytes).await?;
        let give = ModelRequest::Give { upload, hash, name: name.to_owned(), expected };
        ask(fabric, address, &give, &[]).await.map(drop)
    })
}

/// Asks the node at an address about the targets that are told of findings.
///
/// # Errors
/// Any [`Error`].
pub fn sinks<'a>(
    fabric: &'a Fabric,
    address: &'a str,
    asked: &'a Ask,
) -> BoxFuture<'a, Result<Said, Error>> {
    Box::pin(async move {
        let asked = serde_json::to_vec(asked).map_err(|error| Error::Refused(error.to_string()))?;
        match ask_for_bytes(fabric, address, &ModelRequest::Sinks, &asked).await? {
            (ModelResponse::Sinks, said) => {
                serde_json::from_slice(&said).map_err(|error| Error::Refused(error.to_string()))
            }
            (other, _) => Err(Error::Refused(format!("{other:?}"))),
        }
    })
}

/// Asks a node about runs of playbooks, or to change one.
///
/// # Errors
/// Any [`Error`].
pub fn responses<'a>(
    fabric: &'a Fabric,
    address: &'a str,
    asked: &'a responding::message::Ask,
) -> BoxFuture<'a, Result<responding::message::Said, Error>> {
    Box::pin(async move {
        let asked = serde_json::to_vec(asked).map_err(|error| Error::Refused(error.to_string()))?;
        match ask_for_bytes(fabric, address, &ModelRequest::Responses, &asked).await? {
            (ModelResponse::Responses, said) => {
                serde_json::from_slice(&said).map_err(|error| Error::Refused(error.to_string()))
            }
            (other, _) => Err(Error::Refused(format!("{other:?}"))),
        }
    })
}

/// Asks the node at an address about learning.
///
/// # Errors
/// Any [`Error`].
pub fn learning<'a>(
    fabric: &'a Fabric,
    address: &'a str,
    asked: &'a retraining::message::Ask,
) -> BoxFuture<'a, Result<Vec<u8>, Error>> {
    Box::pin(async move {
        let asked = serde_json::to_vec(asked).map_err(|error| Error::Refused(error.to_string()))?;
        Ok(ask_for_bytes(fabric, address, &ModelRequest::Learning, &asked).await?.1)
    })
}

/// Which bundles and playbooks the node at an address knows, holds and uses.
///
/// # Errors
/// Any [`Error`].
pub fn standing<'a>(
    fabric: &'a Fabric,
    address: &'a str,
) -> BoxFuture<'a, Result<Standing, Error>> {
    Box::pin(async move {
        match ask(fabric, address, &ModelRequest::Standing, &[]).await? {
            ModelResponse::Standing(standing) => Ok(*standing),
            other => Err(Error::Refused(format!("{other:?}"))),
        }
    })
}
