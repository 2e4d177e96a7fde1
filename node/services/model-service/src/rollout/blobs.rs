//! Serves content-addressed blobs to peers in chunks, and pulls them from peers.
//!
//! Blobs are named by their BLAKE3 hash.

use super::limits::{
    CHUNK_BYTES, CHUNK_TIMEOUT, MAX_CONCURRENT_READS, PROBE_FANOUT, PROBE_TIMEOUT,
};
use super::message::{Framed, ModelRequest, ModelResponse};
use cluster::rpc::{self, Message as _};
use cluster::transport::{Lane, Transport};
use coordination::control_log::Hash;
use domain::lock;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use store::Store;
use tokio::sync::Semaphore;
use tokio::task::JoinSet;

/// Another node, from which blobs may be pulled.
#[derive(Clone, Debug)]
pub struct BlobPeer {
    pub node: u64,
    pub address: String,
}

pub struct BlobStore {
    store: Arc<Store>,
    permits: Semaphore,
    /// The last blob served. Several nodes request its chunks, and each disk read hashes all of it.
    cache: Mutex<Option<(Hash, Arc<Vec<u8>>)>>,
}

impl BlobStore {
    pub fn new(store: Arc<Store>) -> Self {
        Self { store, permits: Semaphore::new(MAX_CONCURRENT_READS), cache: Mutex::default() }
    }

    pub async fn get(&self, hash: Hash) -> Result<Option<Arc<Vec<u8>>>, store::Error> {
        let cached = lock(&self.cache).clone().filter(|(known, _)| *known == hash);
        if let Some((_, bytes)) = cached {
            return Ok(Some(bytes));
        }

        let store = Arc::clone(&self.store);
        let read = platform::task::spawn_blocking(move || store.view()?.blob(hash)).await;
        // Treat a panicked read as a miss.
        let Some(bytes) = read.unwrap_or(Ok(None))?.map(Arc::new) else { return Ok(None) };
        *lock(&self.cache) = Some((hash, Arc::clone(&bytes)));
        Ok(Some(bytes))
    }

    /// Removes a blob, if it is stored. It must not be a bundle's.
    pub async fn remove(&self, hash: Hash) -> Result<(), store::Error> {
        let store = Arc::clone(&self.store);
        let remove = move || match store.view()?.blob(hash)? {
            Some(_) => store.remove_blob(hash).map(drop),
            None => Ok(()),
        };
        let removed = platform::task::spawn_blocking(remove).await;
        lock(&self.cache).take_if(|(known, _)| *known == hash);
        // A panicked removal is retried later.
        removed.unwrap_or(Ok(()))
    }

    /// Serves a request for a blob that the control log references.
    pub async fn serve(&self, request: ModelRequest) -> Result<Framed<ModelResponse>, rpc::Error> {
        let _permit = self.permits.acquire().await.map_err(rpc::Error::rejected)?;
        let (hash, offset) = match request {
            ModelRequest::Has(hash) => (hash, None),
            ModelRequest::Chunk { hash, offset } => (hash, Some(offset)),
            other => return Err(rpc::Error::unexpected(&other)),
        };

        let Some(bytes) = self.get(hash).await.map_err(rpc::Error::rejected)? else {
            return Ok(ModelResponse::NotFound.into());
        };
        let Some(offset) = offset else {
            return Ok(ModelResponse::BlobSize(bytes.len() as u64).into());
        };

        let start = usize::try_from(offset).unwrap_or(usize::MAX).min(bytes.len());
        let end = bytes.len().min(start + CHUNK_BYTES);
        Ok(Framed { header: ModelResponse::Chunk, body: bytes[start..end].to_vec() })
    }
}

/// Downloads a blob of at most `limit` bytes from the first peer that delivers it.
pub async fn pull(
    transport: &Arc<Transport>,
    peers: &[BlobPeer],
    hash: Hash,
    limit: usize,
) -> Result<Vec<u8>, String> {
    let mut errors = Vec::new();
    for wave in peers.chunks(PROBE_FANOUT) {
        let mut probes = JoinSet::new();
        for peer in wave.iter().cloned() {
            let transport = Arc::clone(transport);
            probes.spawn(async move {
                let probe = call(&transport, &peer, ModelRequest::Has(hash), PROBE_TIMEOUT).await;
                (peer, probe)
            });
        }

        while let Some(Ok((peer, probe))) = probes.join_next().await {
            let result = match probe.map(|reply| reply.header) {
                Ok(ModelResponse::BlobSize(length)) if length <= limit as u64 => {
                    download(transport, &peer, hash, length as usize).await
                }
                Ok(ModelResponse::BlobSize(length)) => {
                    Err(format!("the file has {length} bytes; the limit is {limit}"))
                }
                Ok(ModelResponse::NotFound) => Err("file not found".into()),
                Ok(other) => Err(format!("{other:?}")),
                Err(reason) => Err(reason),
            };
            match result {
                Ok(bytes) => return Ok(bytes),
                Err(reason) => errors.push(format!("node {}: {reason}", peer.node)),
            }
        }
    }
    Err(if errors.is_empty() { "no peer available".into() } else { errors.join("; ") })
}

async fn call(
    transport: &Transport,
    peer: &BlobPeer,
    request: ModelRequest,
    timeout: Duration,
) -> Result<Framed<ModelResponse>, String> {
    let body = Framed::from(request).encode().map_err(|error| error.to_string())?;
    let reply = transport.call(&peer.address, peer.node, Lane::Bulk, body, timeout).await;
    let reply = reply.map_err(|error| error.to_string())?;
    Framed::decode(&reply).map_err(|error| error.to_string())
}

async fn download(
    transport: &Transport,
    peer: &BlobPeer,
    hash: Hash,
    length: usize,
) -> Result<Vec<u8>, String> {
    // Grow as chunks arrive, instead of trusting the declared length.
    let mut bytes: Vec<u8> = Vec::new();
    while bytes.len() < length {
        let next = ModelRequest::Chunk { hash, offset: bytes.len() as u64 };
        let Framed { header, body } = call(transport, peer, next, CHUNK_TIMEOUT).await?;
        match header {
            ModelResponse::Chunk if body.is_empty() => {
                return Err("the download is truncated".into());
            }
            ModelResponse::Chunk if bytes.len() + body.len() <= length => bytes.extend(body),
            other => return Err(format!("{other:?}")),
        }
    }

    if *blake3::hash(&bytes).as_bytes() != hash {
        return Err("the download does not match its checksum".into());
    }
    Ok(bytes)
}
