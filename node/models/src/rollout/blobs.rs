//! Serves content-addressed blobs to peers in chunks, and pulls them from peers.

use super::limits::{ASKED, HAS_TIME, PIECE_BYTES, PIECE_TIME, SERVING};
use super::message::{Framed, ModelRequest, ModelResponse};
use cluster::fabric::{Fabric, Lane};
use cluster::rpc::{self, Message as _};
use regions::control_log::Hash;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;
use store::Store;
use tokio::sync::Semaphore;
use tokio::task::JoinSet;

/// A node's blob store.
pub struct Blobs {
    store: Arc<Store>,
    room: Semaphore,
    /// The last blob served. Several nodes request its chunks at once, and each read from disk
    /// would hash all of it.
    last: Mutex<Option<(Hash, Arc<Vec<u8>>)>>,
}

impl Blobs {
    pub fn new(store: Arc<Store>) -> Self {
        Self { store, room: Semaphore::new(SERVING), last: Mutex::default() }
    }

    /// Loads a blob.
    ///
    /// # Errors
    /// Fails if the store fails.
    pub async fn get(&self, hash: Hash) -> Result<Option<Arc<Vec<u8>>>, store::Error> {
        {
            // Nothing panics while holding this lock.
            let last = self.last.lock().unwrap_or_else(PoisonError::into_inner);
            if let Some((known, bytes)) = &*last
                && *known == hash
            {
                return Ok(Some(Arc::clone(bytes)));
            }
        }
        let store = Arc::clone(&self.store);
        let read = tokio::task::spawn_blocking(move || store.view()?.blob(hash)).await;
        // Treat a panicked read as a miss.
        let Some(bytes) = read.unwrap_or(Ok(None))?.map(Arc::new) else { return Ok(None) };
        let mut last = self.last.lock().unwrap_or_else(PoisonError::into_inner);
        *last = Some((hash, Arc::clone(&bytes)));
        Ok(Some(bytes))
    }

    /// Removes a blob, if it is stored. It must not be a bundle's.
    ///
    /// # Errors
    /// Fails if the store fails.
    pub async fn remove(&self, hash: Hash) -> Result<(), store::Error> {
        let store = Arc::clone(&self.store);
        let remove = move || match store.view()?.blob(hash)? {
            Some(_) => store.remove_blob(hash).map(drop),
            None => Ok(()),
        };
        let removed = tokio::task::spawn_blocking(remove).await;
        let mut last = self.last.lock().unwrap_or_else(PoisonError::into_inner);
        last.take_if(|(known, _)| *known == hash);
        // A panicked removal is retried later.
        removed.unwrap_or(Ok(()))
    }

    /// Serves a request for a blob that the control log references.
    pub async fn answer(&self, ask: ModelRequest) -> Result<Framed<ModelResponse>, rpc::Error> {
        let _room = self.room.acquire().await.map_err(rpc::Error::rejected)?;
        let (hash, offset) = match ask {
            ModelRequest::Has(hash) => (hash, None),
            ModelRequest::Piece { hash, offset } => (hash, Some(offset)),
            other => return Err(rpc::Error::unexpected(&other)),
        };
        let Some(bytes) = self.get(hash).await.map_err(rpc::Error::rejected)? else {
            return Ok(ModelResponse::NotHere.into());
        };
        let Some(offset) = offset else {
            return Ok(ModelResponse::Holds(bytes.len() as u64).into());
        };
        let start = usize::try_from(offset).unwrap_or(usize::MAX).min(bytes.len());
        let end = bytes.len().min(start + PIECE_BYTES);
        Ok(Framed { head: ModelResponse::Piece, body: bytes[start..end].to_vec() })
    }
}

/// Downloads a blob of at most `limit` bytes from the first peer that has it and delivers it.
///
/// # Errors
/// Returns each peer's reason for failing.
pub async fn pull(
    fabric: &Arc<Fabric>,
    from: &[(u64, String)],
    hash: Hash,
    limit: usize,
) -> Result<Vec<u8>, String> {
    let mut why = Vec::new();
    for wave in from.chunks(ASKED) {
        let mut asking = JoinSet::new();
        for peer in wave.iter().cloned() {
            let fabric = Arc::clone(fabric);
            asking.spawn(async move {
                let held = ask(&fabric, &peer, ModelRequest::Has(hash), HAS_TIME).await;
                (peer, held)
            });
        }
        while let Some(Ok((peer, held))) = asking.join_next().await {
            let given = match held {
                Ok((ModelResponse::Holds(length), _)) if length <= limit as u64 => {
                    pieces(fabric, &peer, hash, length as usize).await
                }
                Ok((ModelResponse::Holds(length), _)) => {
                    Err(format!("{length} bytes are over the limit of {limit}"))
                }
                Ok((ModelResponse::NotHere, _)) => Err("it does not hold it".into()),
                Ok((other, _)) => Err(format!("{other:?}")),
                Err(reason) => Err(reason),
            };
            match given {
                Ok(bytes) => return Ok(bytes),
                Err(reason) => why.push(format!("node {}: {reason}", peer.0)),
            }
        }
    }
    Err(if why.is_empty() { "there is no other node".into() } else { why.join("; ") })
}

async fn ask(
    fabric: &Fabric,
    (node, address): &(u64, String),
    ask: ModelRequest,
    within: Duration,
) -> Result<(ModelResponse, Vec<u8>), String> {
    let body = Framed::from(ask).encode().map_err(|e| e.to_string())?;
    let answer = fabric.ask(address, *node, Lane::Bulk, body, within).await;
    let answer = answer.map_err(|e| e.to_string())?;
    let Framed { head, body } = Framed::decode(&answer).map_err(|e| e.to_string())?;
    Ok((head, body))
}

async fn pieces(
    fabric: &Fabric,
    peer: &(u64, String),
    hash: Hash,
    length: usize,
) -> Result<Vec<u8>, String> {
    // Grow as chunks arrive, instead of trusting the declared length.
    let mut bytes: Vec<u8> = Vec::new();
    while bytes.len() < length {
        let next = ModelRequest::Piece { hash, offset: bytes.len() as u64 };
        match ask(fabric, peer, next, PIECE_TIME).await? {
            (ModelResponse::Piece, piece) if piece.is_empty() => {
                return Err("it ends too early".into());
            }
            (ModelResponse::Piece, piece) if bytes.len() + piece.len() <= length => {
                bytes.extend(piece)
            }
            (other, _) => return Err(format!("{other:?}")),
        }
    }
    if *blake3::hash(&bytes).as_bytes() != hash {
        return Err("it gave other bytes than the hash says".into());
    }
    Ok(bytes)
}
