//! The client for bundle, playbook and document requests.

use super::Rollout;
use super::limits::PIECE_BYTES;
use super::message::{Framed, ModelRequest, ModelResponse, Standing};
use cluster::BoxFuture;
use cluster::fabric::Fabric;
use cluster::rpc::{self, Error};
use host::entropy::random;
use regions::control_log::Hash;
use std::time::Duration;

/// The request timeout. It must cover testing and committing a bundle.
pub const ASK_TIME: Duration = Duration::from_secs(15);

/// Sends a request to the node at `address`.
///
/// # Errors
/// Fails if the node is unreachable or rejects the request.
pub fn ask<'a>(
    fabric: &'a Fabric,
    address: &'a str,
    asked: &'a ModelRequest,
    raw: &'a [u8],
) -> BoxFuture<'a, Result<ModelResponse, Error>> {
    Box::pin(async move { Ok(ask_for_bytes(fabric, address, asked, raw).await?.0) })
}

/// Like [`call`], but also returns the response's payload.
fn ask_for_bytes<'a>(
    fabric: &'a Fabric,
    address: &'a str,
    asked: &'a ModelRequest,
    raw: &'a [u8],
) -> BoxFuture<'a, Result<(ModelResponse, Vec<u8>), Error>> {
    Box::pin(async move {
        let request = Framed { head: asked.clone(), body: raw.to_vec() };
        let response = rpc::call::<Rollout>(fabric, address, &request, ASK_TIME).await?;
        Ok((response.head, response.body))
    })
}

/// Returns the hex hash that identifies a bundle or playbook.
pub fn hash_of(bytes: &[u8]) -> String {
    blake3::hash(bytes).to_string()
}

/// Uploads `bytes` in chunks and returns the upload ID and hash.
///
/// # Errors
/// See [`call`].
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

/// Uploads and registers a bundle, and returns its version.
///
/// # Errors
/// See [`call`].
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
            other => Err(Error::unexpected(&other)),
        }
    })
}

/// Uploads and publishes a playbook, and returns its name and version.
///
/// # Errors
/// See [`call`].
pub fn publish<'a>(
    fabric: &'a Fabric,
    address: &'a str,
    bytes: &'a [u8],
) -> BoxFuture<'a, Result<(String, u64), Error>> {
    Box::pin(async move {
        let (upload, hash) = hand(fabric, address, bytes).await?;
        match ask(fabric, address, &ModelRequest::Publish { upload, hash }, &[]).await? {
            ModelResponse::Published(name, version) => Ok((name, version)),
            other => Err(Error::unexpected(&other)),
        }
    })
}

/// Downloads and verifies the blob with this hash.
///
/// # Errors
/// Fails if a request fails or the content does not match the hash.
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
                (other, _) => return Err(Error::unexpected(&other)),
            }
        }
        match *blake3::hash(&bytes).as_bytes() == hash {
            true => Ok(bytes),
            false => Err(Error::Rejected("it gave other bytes than the hash says".into())),
        }
    })
}

/// Uploads a document for distribution to all nodes.
///
/// # Errors
/// See [`call`].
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

/// Returns the bundles and playbooks that a node knows, stores and uses.
///
/// # Errors
/// See [`call`].
pub fn standing<'a>(
    fabric: &'a Fabric,
    address: &'a str,
) -> BoxFuture<'a, Result<Standing, Error>> {
    Box::pin(async move {
        match ask(fabric, address, &ModelRequest::Standing, &[]).await? {
            ModelResponse::Standing(standing) => Ok(*standing),
            other => Err(Error::unexpected(&other)),
        }
    })
}
