//! Small values that any node can read after one node has written them and failed.
//!
//! Ingest stores idempotency receipts and log headers here. They change with every request, which
//! is too often for the control log, and need no order between names. So each is a last-writer-wins
//! register: a write goes to all nodes and completes when a majority has it on disk, and a read
//! takes the newest value among a majority.
//!
//! In a detached region, a majority of the region suffices. A request that is retried on the other
//! side of the cut is then not recognized.

use crate::limits::REPLICATION_TIMEOUT;
use crate::protocol::lane::call_encoded;
use crate::protocol::message::{DataRequest, DataResponse, Register, encode};
use actors::ports::{Clock, ThreadMode};
use cluster::topology::ClusterView;
use cluster::transport::Transport;
use domain::{Timestamp, codec, lock};
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::atomic::AtomicI64;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use store::{Commit, Store};
use tokio::sync::mpsc;

/// The prefix of registers in the store's table of checkpoints.
const PREFIX: &str = "register/";

const VERSION: u8 = 1;

/// Registers in one response. The largest have 80 KB, so these fit into a frame.
const MAX_REGISTERS: usize = 32;

const SWEEP_INTERVAL: Duration = Duration::from_secs(600);

/// A failed read or write. A failed write may still take effect.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("no quorum: a majority of the nodes is unreachable")]
    NoQuorum,
    #[error(transparent)]
    Store(#[from] store::Error),
    #[error("invalid register: {0}")]
    Format(String),
    /// The node is shutting down.
    #[error(transparent)]
    Stopped(#[from] tokio::task::JoinError),
}

fn format_error(error: impl ToString) -> Error {
    Error::Format(error.to_string())
}

fn failure(error: Error) -> DataResponse {
    DataResponse::Retry(error.to_string())
}

/// The replicas that a write waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WaitFor {
    /// A majority, for values that are read with [`Registers::read`].
    Majority,
    /// All that answer in time, for values that are read with [`Registers::read_local`].
    All,
}

struct Replica {
    store: Arc<Store>,
    clock: Arc<dyn Clock>,
    /// The time of the last sweep. The lock also makes comparing and storing a version atomic.
    swept: Mutex<Duration>,
}

impl Replica {
    /// Returns the newest registers whose names start with `prefix`.
    fn read(&self, prefix: &str) -> Result<Vec<Register>, Error> {
        let view = self.store.view()?;
        let now = self.clock.wall();
        let mut found = Vec::new();
        for key in view.checkpoint_names(&format!("{PREFIX}{prefix}"))? {
            found.extend(load(&view, &key)?.filter(|register| register.expires > now));
        }

        found.sort_by_key(|register| Reverse(register.version));
        found.truncate(MAX_REGISTERS);
        Ok(found)
    }

    /// Stores a register durably, unless a newer version is stored.
    fn write(&self, register: &Register) -> Result<(), Error> {
        let mut swept = lock(&self.swept);
        let view = self.store.view()?;
        let key = format!("{PREFIX}{}", register.name);
        if load(&view, &key)?.is_some_and(|stored| stored.version >= register.version) {
            return Ok(());
        }

        let bytes = codec::encode(VERSION, register).map_err(format_error)?;
        let mut commit =
            Commit { checkpoints: vec![(key, bytes)], durable: true, ..Commit::default() };
        if self.clock.now() >= *swept + SWEEP_INTERVAL {
            *swept = self.clock.now();
            commit.remove_checkpoints = expired(&view, self.clock.wall())?;
        }
        self.store.commit(&commit)?;
        Ok(())
    }
}

fn load(view: &store::StoreView, key: &str) -> Result<Option<Register>, Error> {
    let decode = |bytes: Vec<u8>| codec::decode(VERSION, &bytes).map_err(format_error);
    view.checkpoint(key)?.map(decode).transpose()
}

fn expired(view: &store::StoreView, now: Timestamp) -> Result<Vec<String>, Error> {
    let mut keys = Vec::new();
    for key in view.checkpoint_names(PREFIX)? {
        if load(view, &key)?.is_some_and(|register| register.expires <= now) {
            keys.push(key);
        }
    }
    Ok(keys)
}

/// The registers of a cluster, as one node reaches them.
pub struct Registers {
    local: Arc<Replica>,
    transport: Arc<Transport>,
    view: Arc<dyn ClusterView>,
    threads: ThreadMode,
    /// The greatest version seen, so that a write wins over every value that was read before it.
    latest: AtomicI64,
}

impl Registers {
    pub(crate) fn new(
        store: Arc<Store>,
        transport: Arc<Transport>,
        view: Arc<dyn ClusterView>,
        threads: ThreadMode,
        clock: Arc<dyn Clock>,
    ) -> Self {
        let local = Arc::new(Replica { store, clock, swept: Mutex::default() });
        Self { local, transport, view, threads, latest: AtomicI64::new(0) }
    }

    pub(crate) async fn serve_read(&self, prefix: &str) -> DataResponse {
        self.load(prefix).await.map_or_else(failure, DataResponse::Registers)
    }

    pub(crate) async fn serve_write(&self, register: Register) -> DataResponse {
        self.save(register).await.map_or_else(failure, |()| DataResponse::Stored)
    }

    /// Returns the values whose names start with `prefix`, according to a majority.
    pub async fn read<T: DeserializeOwned>(&self, prefix: &str) -> Result<Vec<T>, Error> {
        let request = DataRequest::ReadRegisters { prefix: prefix.to_owned() };
        let remote = self.broadcast(&request, WaitFor::Majority).await?;
        let mut copies = self.load(prefix).await?;
        for response in remote {
            if let DataResponse::Registers(registers) = response {
                copies.extend(registers);
            }
        }
        self.newest_values(copies)
    }

    /// Returns the values whose names start with `prefix`, according to this node.
    pub async fn read_local<T: DeserializeOwned>(&self, prefix: &str) -> Result<Vec<T>, Error> {
        self.newest_values(self.load(prefix).await?)
    }

    /// Makes this node the holder of `name`, unless another live node holds it. Returns whether it
    /// did. A holder calls this again to extend its claim.
    ///
    /// Two nodes that claim at once both succeed until their next call, so a claim can save work
    /// but cannot ensure mutual exclusion.
    pub async fn claim(&self, name: &str, lifetime: Duration) -> Result<bool, Error> {
        let me = self.view.node_id();
        if self.is_claimed_by_peer(name).await? {
            return Ok(false);
        }
        self.write(name, &me, lifetime, WaitFor::Majority).await?;
        Ok(true)
    }

    /// Returns whether another live node holds `name`.
    pub async fn is_claimed_by_peer(&self, name: &str) -> Result<bool, Error> {
        let holder = self.read::<u64>(name).await?.pop();
        Ok(self.view.live_peers().iter().any(|peer| Some(peer.node) == holder))
    }

    /// Stores a value for `lifetime`.
    pub async fn write(
        &self,
        name: &str,
        value: &impl Serialize,
        lifetime: Duration,
        wait_for: WaitFor,
    ) -> Result<(), Error> {
        let now = self.local.clock.wall();
        self.latest.fetch_max(now.micros(), Relaxed);
        let register = Register {
            name: name.to_owned(),
            version: self.latest.fetch_add(1, Relaxed) + 1,
            expires: now.plus_secs(lifetime.as_secs_f64()),
            value: serde_json::to_string(value).map_err(format_error)?,
        };

        let request = DataRequest::WriteRegister(register.clone());
        let (local, remote) = tokio::join!(self.save(register), self.broadcast(&request, wait_for));
        local.and(remote.map(drop))
    }

    async fn load(&self, prefix: &str) -> Result<Vec<Register>, Error> {
        let local = Arc::clone(&self.local);
        let prefix = prefix.to_owned();
        self.threads.run_blocking(move || local.read(&prefix)).await?
    }

    async fn save(&self, register: Register) -> Result<(), Error> {
        let local = Arc::clone(&self.local);
        self.threads.run_blocking(move || local.write(&register)).await?
    }

    /// Returns the newest value of each name, and notes the greatest version for later writes.
    fn newest_values<T: DeserializeOwned>(
        &self,
        mut copies: Vec<Register>,
    ) -> Result<Vec<T>, Error> {
        copies.sort_by_key(|register| register.version);
        self.latest.fetch_max(copies.last().map_or(0, |register| register.version), Relaxed);
        let newest: BTreeMap<_, _> =
            copies.into_iter().map(|register| (register.name, register.value)).collect();
        newest.values().map(|value| serde_json::from_str(value).map_err(format_error)).collect()
    }

    /// Sends a request to all other nodes, and returns responses that make a majority with this
    /// node. The remaining requests complete in the background.
    async fn broadcast(
        &self,
        request: &DataRequest,
        wait_for: WaitFor,
    ) -> Result<Vec<DataResponse>, Error> {
        let body = encode(request, &[]).map_err(format_error)?;
        let mut peers = self.view.peers();
        if self.view.is_detached() {
            peers.retain(|peer| peer.region == self.view.region());
        }
        // Together with this node, this many peers are a majority.
        let quorum = peers.len().div_ceil(2);
        let wanted = if wait_for == WaitFor::All { peers.len() } else { quorum };

        let (sender, mut receiver) = mpsc::channel(peers.len().max(1));
        for peer in peers {
            let transport = Arc::clone(&self.transport);
            let body = body.clone();
            let sender = sender.clone();
            tokio::spawn(async move {
                let call =
                    call_encoded(&transport, &peer.address, peer.node, body, REPLICATION_TIMEOUT);
                match call.await {
                    Err(_) | Ok(DataResponse::Retry(_) | DataResponse::Refused(_)) => {}
                    // The receiver is gone once it has enough responses.
                    Ok(response) => drop(sender.try_send(response)),
                }
            });
        }
        drop(sender);

        let mut responses = Vec::new();
        while responses.len() < wanted
            && let Some(response) = receiver.recv().await
        {
            responses.push(response);
        }
        if responses.len() < quorum { Err(Error::NoQuorum) } else { Ok(responses) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use host::SystemClock;

    fn replica(directory: &tempfile::TempDir) -> Replica {
        let store = Arc::new(Store::open(&directory.path().join("events.redb")).unwrap());
        Replica { store, clock: Arc::new(SystemClock::start()), swept: Mutex::default() }
    }

    fn register(name: &str, version: i64, expires: i64) -> Register {
        let expires = Timestamp::from_micros(expires);
        Register { name: name.into(), version, expires, value: version.to_string() }
    }

    #[test]
    fn delayed_write_does_not_replace_a_newer_version() {
        let directory = tempfile::tempdir().unwrap();
        let replica = replica(&directory);
        replica.write(&register("a", 2, i64::MAX)).unwrap();
        replica.write(&register("a", 1, i64::MAX)).unwrap();
        assert_eq!(replica.read("a").unwrap()[0].value, "2");
    }

    #[test]
    fn expired_register_is_hidden_and_swept() {
        let directory = tempfile::tempdir().unwrap();
        let replica = replica(&directory);
        replica.write(&register("old", 1, 1)).unwrap();
        replica.write(&register("live", 1, i64::MAX)).unwrap();
        assert_eq!(replica.read("").unwrap().len(), 1);
        let view = replica.store.view().unwrap();
        assert_eq!(expired(&view, replica.clock.wall()).unwrap(), ["register/old"]);
    }
}
