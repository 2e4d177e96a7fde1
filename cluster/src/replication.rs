//! Replication of findings. Each node holds all records in memory and on disk, pushes its changes
//! to the peers, and repairs losses by anti-entropy.
//!
//! Writes need no consensus. Records are CRDTs ([`coordination::findings`]), so a partitioned node
//! keeps accepting writes, and they spread when the link heals. Closed records are removed after a
//! retention period, once all nodes have them ([`coordination::findings::gc`]).

mod clock;
mod disk;
mod erase;
mod gc;
mod gossip;
mod handlers;
pub mod limits;
mod peers;
mod query;
mod settled;
mod status;
mod wire;
mod writer;
mod writes;

pub use coordination::findings::{ReplicatedFinding, TriageUpdate};
pub use peers::{ClusterView, GossipPeer};
pub use query::{Classified, FindingPage, FindingQuery, FindingRank};
pub use settled::SettledFindings;
pub use status::{PeerStatus, ReplicationStatus};
pub use writes::split_batches;

use crate::BoxFuture;
use crate::consensus::{FatalHandler, SimulatedLatency};
use crate::transport::{self, Transport};
use coordination::clock::{HybridClock, Replica, Stamp};
use coordination::digest;
use coordination::filings::FilingReplica;
use coordination::findings::{self, FindingReplica, ReplicaLimits, SourceCount};
use coordination::gossip::{GossipLink, GossipLinks, SyncInterval};
use coordination::peer_time::PeerTime;
use disk::FindingDisk;
use domain::lock;
use domain::{FindingId, Timestamp, codec};
use limits::MAX_CONCURRENT_REPAIRS;
use redb::StorageBackend;
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, Weak};
use std::time::Duration;
use tokio::sync::Semaphore;
use tokio::time::Instant;
use writer::{Committer, ReplicaWriter};

/// The database's file name in the data directory.
pub const FILE_NAME: &str = "threats.redb";

/// The wall clock used for triage stamps.
pub type WallClock = Arc<dyn Fn() -> Timestamp + Send + Sync>;

/// A callback that returns the current members and garbage collection floor.
pub type ClusterViewFn = Box<dyn Fn() -> ClusterView + Send + Sync>;

/// A callback that receives each collected finding with its last triage stamp.
pub type GcObserver = Arc<dyn Fn(FindingId, Stamp) + Send + Sync>;

#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error(
        "{path} is corrupt ({reason}); move the file away and restart the node to fetch the \
         findings from its peers. Findings that were never replicated remain only in that file",
        path = .path.display()
    )]
    Corrupt { path: PathBuf, reason: String },
    #[error(transparent)]
    Store(#[from] store::Error),
    /// The disk failed or the node is shutting down. The write may have been stored.
    #[error("this node cannot store findings: its disk failed, or it is shutting down")]
    Stopped,
    /// Some records were dropped for lack of room or refused as invalid. The others are durable.
    #[error("{no_room} findings dropped (store full), {refused} rejected{}", format_cause(.first))]
    NotAccepted { no_room: u64, refused: u64, first: Option<findings::Error> },
    /// The records are durable locally, but only on the peers in `durable`.
    #[error("only {} of {need} peers stored the findings within {within:?}", .durable.len())]
    TooFewReplicas { durable: Vec<u64>, need: usize, within: Duration },
    #[error(transparent)]
    Record(#[from] findings::Error),
    #[error(transparent)]
    Link(#[from] transport::Error),
    #[error("malformed message: {0}")]
    Codec(#[from] codec::Error),
    #[error("rejected by the peer: {0}")]
    Refused(String),
    /// Transient while both nodes apply a new garbage collection floor.
    #[error("this node and its peer do not yet agree on which findings have expired (temporary)")]
    FloorMismatch,
    /// The peer sent an unexpected response, or did not accept all records.
    #[error("unexpected response from the peer")]
    UnexpectedResponse,
}

fn format_cause(first: &Option<findings::Error>) -> String {
    first.as_ref().map_or_else(String::new, |error| format!(": {error}"))
}

/// An open findings database and its loaded contents.
pub struct ReplicaStorage {
    disk: FindingDisk,
    state: FindingReplica,
    /// The latest stored stamp.
    last: Stamp,
    /// The write latency of a simulated disk, or `None` for a real disk with a writer thread.
    simulated: Option<SimulatedLatency>,
    fatal: FatalHandler,
    retention: Duration,
    sync_interval: SyncInterval,
    observer: Option<GcObserver>,
}

impl ReplicaStorage {
    /// Opens or creates the database in `dir` and loads it. `cluster` is the cluster name, and
    /// `fatal` is called if the disk fails later.
    pub fn open(dir: &Path, cluster: &str, fatal: FatalHandler) -> Result<Self, Error> {
        Self::open_with_limits(dir, cluster, ReplicaLimits::default(), fatal)
    }

    /// Like [`Self::open`], for a replica that holds fewer findings.
    pub fn open_with_limits(
        dir: &Path,
        cluster: &str,
        limits: ReplicaLimits,
        fatal: FatalHandler,
    ) -> Result<Self, Error> {
        let path = dir.join(FILE_NAME);
        let latency = platform::is_simulated().then_some(SimulatedLatency::OfPlatform);
        let read = || Self::load(FindingDisk::open(&path)?, cluster, limits, latency, fatal);
        read().map_err(|error| match error {
            Error::Store(store::Error::Corrupt { detail }) => {
                Error::Corrupt { path, reason: detail }
            }
            other => other,
        })
    }

    /// Opens or creates the database on a simulated disk whose writes take up to `latency`.
    pub fn with_backend(
        backend: impl StorageBackend,
        latency: impl Into<SimulatedLatency>,
        cluster: &str,
        fatal: FatalHandler,
    ) -> Result<Self, Error> {
        let disk = FindingDisk::with_backend(backend)?;
        Self::load(disk, cluster, ReplicaLimits::default(), Some(latency.into()), fatal)
    }

    fn load(
        disk: FindingDisk,
        cluster: &str,
        limits: ReplicaLimits,
        simulated: Option<SimulatedLatency>,
        fatal: FatalHandler,
    ) -> Result<Self, Error> {
        let mut state = FindingReplica::with_limits(digest::derive_key(cluster), limits);
        let last = disk.load(&mut state)?;

        Ok(Self {
            disk,
            state,
            last,
            simulated,
            fatal,
            retention: limits::RETENTION,
            sync_interval: limits::SYNC_INTERVAL,
            observer: None,
        })
    }

    /// Sets the retention of closed findings. The longest of all members applies to the cluster.
    #[must_use]
    pub fn with_retention(mut self, retention: Duration) -> Self {
        self.retention = retention;
        self
    }

    /// Sets the range of the random interval between anti-entropy syncs.
    #[must_use]
    pub const fn with_sync_interval(mut self, min: Duration, max: Duration) -> Self {
        self.sync_interval = SyncInterval { min, max };
        self
    }

    #[must_use]
    pub fn with_observer(mut self, observer: GcObserver) -> Self {
        self.observer = Some(observer);
        self
    }
}

/// A callback that receives changed findings from any node once they are durable. It blocks the
/// writer, so it must be quick.
pub type ChangeListener = Box<dyn Fn(Vec<ReplicatedFinding>) + Send + Sync>;

/// The replica and its clock.
struct ReplicaState {
    state: FindingReplica,
    clock: HybridClock,
}

#[derive(Debug, Default)]
struct Counters {
    /// The part of `refused` that counts records rather than messages.
    invalid: AtomicU64,
    refused: AtomicU64,
    merged: AtomicU64,
    sent: AtomicU64,
    floor_mismatches: AtomicU64,
    erased: AtomicU64,
}

/// One node's replica of the findings, with its persistence and gossip.
#[derive(derive_more::Debug)]
#[debug("Replication({:?})", self.replica)]
pub struct Replication {
    name: String,
    replica: Replica,
    transport: Arc<Transport>,
    wall: WallClock,
    shared: Arc<Mutex<ReplicaState>>,
    writer: ReplicaWriter,
    links: Mutex<GossipLinks>,
    peer_time: Mutex<PeerTime>,
    /// The origin of the monotonic clock.
    started: Instant,
    /// Limits the number of anti-entropy rounds that repair differences at the same time.
    repairs: Semaphore,
    retention: Duration,
    sync_interval: SyncInterval,
    observer: Option<GcObserver>,
    listener: Arc<OnceLock<ChangeListener>>,
    counters: Counters,
    peers: OnceLock<ClusterViewFn>,
    filings: Mutex<FilingReplica>,
    settled: Mutex<Option<Weak<dyn SettledFindings>>>,
}

impl Replication {
    /// Creates the replication for one incarnation of the node `name`.
    pub fn new(
        name: String,
        replica: Replica,
        storage: ReplicaStorage,
        wall: WallClock,
        transport: Arc<Transport>,
    ) -> Arc<Self> {
        let ReplicaStorage {
            disk,
            state,
            last,
            simulated,
            fatal,
            retention,
            sync_interval,
            observer,
        } = storage;

        // New stamps must lie above the garbage collection floor, regardless of the wall clock.
        let mut clock = HybridClock::new(replica, last);
        if let Some(floor) = state.floor() {
            clock.advance_past(floor);
        }
        let shared = Arc::new(Mutex::new(ReplicaState { state, clock }));

        let listener = Arc::<OnceLock<ChangeListener>>::default();
        let committer =
            Committer { disk, shared: Arc::clone(&shared), fatal, listener: Arc::clone(&listener) };
        let writer = match simulated {
            None => ReplicaWriter::thread(committer),
            Some(latency) => ReplicaWriter::inline(committer, latency),
        };

        Arc::new(Self {
            name,
            replica,
            transport,
            wall,
            shared,
            writer,
            links: Mutex::default(),
            peer_time: Mutex::default(),
            started: Instant::now(),
            repairs: Semaphore::new(MAX_CONCURRENT_REPAIRS),
            retention,
            sync_interval,
            observer,
            listener,
            counters: Counters::default(),
            peers: OnceLock::new(),
            filings: Mutex::default(),
            settled: Mutex::default(),
        })
    }

    /// Sets the source of cluster membership. Until then, all peers are rejected.
    pub fn set_cluster_view(&self, peers: ClusterViewFn) {
        // There is only one caller, so a second value is ignored.
        let _ = self.peers.set(peers);
    }

    /// Sets the change listener. Only the first call has an effect.
    pub fn set_listener(&self, changed: ChangeListener) {
        let _ = self.listener.set(changed);
    }

    /// Runs pushes and anti-entropy until the storage is closed. It may be restarted.
    pub fn run(self: Arc<Self>, seed: u64) -> BoxFuture<'static, ()> {
        Box::pin(gossip::run(self, seed))
    }

    const fn id(&self) -> u64 {
        self.replica.node
    }

    /// Returns the monotonic time since startup.
    fn uptime(&self) -> Duration {
        self.started.elapsed()
    }

    /// Returns the floor and the members other than this node.
    fn cluster_view(&self) -> ClusterView {
        let mut view = self.peers.get().map(|peers| peers()).unwrap_or_default();
        view.peers.remove(&self.id());
        view
    }

    fn peers(&self) -> BTreeMap<u64, GossipPeer> {
        self.cluster_view().peers
    }

    /// Returns a finding. A settled one is returned as it was before it settled.
    pub fn get(&self, id: FindingId) -> Option<ReplicatedFinding> {
        // Apply any new floor first, because the caller may send the record to peers.
        self.apply_floor(&self.cluster_view());
        lock(&self.shared).state.find(id).map(Cow::into_owned)
    }

    /// Returns whether a finding is in memory, which a settled one is not.
    pub fn contains(&self, id: FindingId) -> bool {
        lock(&self.shared).state.get(id).is_some()
    }

    /// Returns whether retention has removed a finding.
    pub fn has_expired(&self, id: FindingId) -> bool {
        lock(&self.shared).state.has_tombstone(id)
    }

    /// Locks the findings' filings, which the data path stores and replicates.
    pub fn filings(&self) -> MutexGuard<'_, FilingReplica> {
        lock(&self.filings)
    }

    /// Returns the counters of the verdicts that each log has contributed to a finding.
    pub fn counts(&self, id: FindingId) -> Vec<SourceCount> {
        lock(&self.shared).state.find(id).map_or_else(Vec::new, |record| record.counts().to_vec())
    }

    pub fn status(&self) -> ReplicationStatus {
        let now = self.uptime();
        let peer_status = |(id, link): (&u64, &GossipLink)| (*id, peers::status(link, now));
        let peers = lock(&self.links).all().iter().map(peer_status).collect();

        let read = |counter: &AtomicU64| counter.load(Ordering::Relaxed);
        let shared = lock(&self.shared);
        let state = &shared.state;
        let gc = state.gc_stats();
        ReplicationStatus {
            records: state.len() as u64,
            bytes: state.bytes() as u64,
            digest: format!("{:016x}", state.digests().root()),
            turned_away: state.dropped(),
            refused: read(&self.counters.refused),
            floor: state.floor(),
            collected: gc.collected,
            kept: gc.lifted,
            closed_again: gc.closed_again,
            below_floor: gc.below,
            other_floor: read(&self.counters.floor_mismatches),
            unsent: state.unsent() as u64,
            unstored: state.dirty() as u64,
            taken: read(&self.counters.merged),
            sent_bytes: read(&self.counters.sent),
            peers,
        }
    }

    /// Flushes pending changes and closes the database. Later writes fail.
    pub fn close(&self) -> BoxFuture<'_, Result<(), Error>> {
        Box::pin(self.writer.close())
    }
}

#[cfg(test)]
mod tests;
