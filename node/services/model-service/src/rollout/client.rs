//! The client for bundle, playbook and document requests.
//!
//! All three kinds of content are uploaded in chunks first, and a second request then puts the
//! upload to use.

use super::Rollout;
use super::limits::{CHUNK_BYTES, PUT_DOCUMENT_TIMEOUT};
use super::message::{Framed, ModelRequest, ModelResponse, RolloutStatus};
use super::signatures::Provenance;
use cluster::BoxFuture;
use cluster::rpc::{self, Error};
use cluster::transport::Transport;
use coordination::control_log::Hash;
use host::entropy::random;
use std::time::Duration;

/// The request timeout. It must cover testing and committing a bundle.
pub const REQUEST_TIMEOUT: Duration = Duration::from_secs(15);

/// Sends a request, followed by the payload `raw`, which may be empty.
pub fn call<'a>(
    transport: &'a Transport,
    address: &'a str,
    request: &'a ModelRequest,
    raw: &'a [u8],
) -> BoxFuture<'a, Result<ModelResponse, Error>> {
    Box::pin(async move { Ok(call_framed(transport, address, request, raw).await?.header) })
}

/// Like [`call`], but also returns the response's payload.
async fn call_framed(
    transport: &Transport,
    address: &str,
    request: &ModelRequest,
    raw: &[u8],
) -> Result<Framed<ModelResponse>, Error> {
    let request = Framed { header: request.clone(), body: raw.to_vec() };
    rpc::call::<Rollout>(transport, address, &request, REQUEST_TIMEOUT).await
}

/// Returns the hex hash that identifies a bundle or playbook.
pub fn hex_hash(bytes: &[u8]) -> String {
    blake3::hash(bytes).to_string()
}

/// Uploads `bytes` in chunks and returns the upload ID and hash.
pub fn upload<'a>(
    transport: &'a Transport,
    address: &'a str,
    bytes: &'a [u8],
) -> BoxFuture<'a, Result<(u64, Hash), Error>> {
    Box::pin(async move {
        let upload = random();
        let mut offset = 0;
        for chunk in bytes.chunks(CHUNK_BYTES) {
            call(transport, address, &ModelRequest::Upload { upload, offset }, chunk).await?;
            offset += chunk.len() as u64;
        }
        Ok((upload, *blake3::hash(bytes).as_bytes()))
    })
}

/// The way in which a registered bundle advances through the stages of a rollout.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Promotion {
    /// By a command for each stage.
    Manual,
    /// By the leader, as the measurements allow.
    Automatic,
}

/// Uploads and registers a bundle, and returns its version.
pub fn register<'a>(
    transport: &'a Transport,
    address: &'a str,
    bytes: &'a [u8],
    provenance: Provenance,
    promotion: Promotion,
) -> BoxFuture<'a, Result<u64, Error>> {
    Box::pin(async move {
        let (upload, hash) = upload(transport, address, bytes).await?;
        let auto = promotion == Promotion::Automatic;
        let request = ModelRequest::Register { upload, hash, auto };
        match call(transport, address, &request, provenance.encode().as_bytes()).await? {
            ModelResponse::Version(version) => Ok(version),
            other => Err(Error::unexpected(&other)),
        }
    })
}

/// Uploads and publishes a playbook, and returns its name and version.
pub fn publish<'a>(
    transport: &'a Transport,
    address: &'a str,
    bytes: &'a [u8],
) -> BoxFuture<'a, Result<(String, u64), Error>> {
    Box::pin(async move {
        let (upload, hash) = upload(transport, address, bytes).await?;
        match call(transport, address, &ModelRequest::Publish { upload, hash }, &[]).await? {
            ModelResponse::Published { name, version } => Ok((name, version)),
            other => Err(Error::unexpected(&other)),
        }
    })
}

/// Downloads and verifies the blob with this hash.
pub fn download<'a>(
    transport: &'a Transport,
    address: &'a str,
    hash: Hash,
) -> BoxFuture<'a, Result<Vec<u8>, Error>> {
    Box::pin(async move {
        let mut bytes = Vec::new();
        loop {
            let chunk = ModelRequest::Chunk { hash, offset: bytes.len() as u64 };
            let Framed { header, body } = call_framed(transport, address, &chunk, &[]).await?;
            match header {
                ModelResponse::Chunk if body.is_empty() => break,
                ModelResponse::Chunk => bytes.extend(body),
                other => return Err(Error::unexpected(&other)),
            }
        }

        if *blake3::hash(&bytes).as_bytes() != hash {
            return Err(Error::Rejected("the download does not match its checksum".into()));
        }
        Ok(bytes)
    })
}

/// Uploads a document for distribution to all nodes, replacing the `expected` version.
pub fn put_document<'a>(
    transport: &'a Transport,
    address: &'a str,
    name: &'a str,
    expected: Option<u64>,
    bytes: &'a [u8],
) -> BoxFuture<'a, Result<(), Error>> {
    Box::pin(async move {
        let (upload, hash) = upload(transport, address, bytes).await?;
        let header = ModelRequest::PutDocument { upload, hash, name: name.to_owned(), expected };
        let request = Framed { header, body: Vec::new() };
        rpc::call::<Rollout>(transport, address, &request, PUT_DOCUMENT_TIMEOUT).await.map(drop)
    })
}

/// Returns the bundles and playbooks that a node knows, stores and uses.
pub fn status<'a>(
    transport: &'a Transport,
    address: &'a str,
) -> BoxFuture<'a, Result<RolloutStatus, Error>> {
    Box::pin(async move {
        match call(transport, address, &ModelRequest::Status, &[]).await? {
            ModelResponse::Status(rollout_status) => Ok(*rollout_status),
            other => Err(Error::unexpected(&other)),
        }
    })
}
