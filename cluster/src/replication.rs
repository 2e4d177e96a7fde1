//! Replication of findings. Each node holds all records in memory and on disk, pushes its changes
//! to the peers, and repairs losses by anti-entropy.
//!
//! Writes need no consensus. Records are CRDTs ([`regions::findings`]), so a partitioned node keeps
//! accepting writes, and they spread when the link heals. Closed records are removed after a
//! retention period, once all nodes have them ([`regions::findings::gc`]).

mod answers;
mod collection;
mod disk;
mod fold;
mod gossip;
pub mod limits;
mod peers;
mod query;
mod status;
mod wire;
mod writer;

pub use fold::parts;
pub use peers::{Around, Peer};
pub use query::{Page, Query, Rank};
pub use regions::threats::{Record, Said};
pub use status::{PeerStatus, ThreatsStatus};

use crate::BoxFuture;
use crate::consensus::{Fatal, Slowest};
use crate::fabric::{self, Fabric};
use disk::ThreatDisk;
use limits::REPAIRS;
use redb::StorageBackend;
use regions::clock::{HybridClock, Replica, Stamp};
use regions::digest;
use regions::gossip::{Link, Links};
use regions::peer_time::PeerTime;
use regions::threats::{self, Count, Limits, ThreatState};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, OnceLock};
use std::time::Duration;
use threat::lock;
use threat::{ThreatId, Timestamp, codec};
use tokio::sync::Semaphore;
use tokio::time::Instant;
use writer::{Commits, Writer};

/// The database's file name in the data directory.
pub const FILE: &str = "threats.redb";

/// The wall clock used for triage stamps.
pub type Wall = Arc<dyn Fn() -> Timestamp + Send + Sync>;

/// A callback that returns the current members and garbage collection floor.
pub type Peers = Box<dyn Fn() -> Around + Send + Sync>;

/// A callback that receives each collected finding with its last triage stamp.
pub type Watch = Arc<dyn Fn(ThreatId, Stamp) + Send + Sync>;

/// The error of a replication operation.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The database is corrupt.
    #[error(
        "{path} is corrupt ({what}), and this node does not start with it. Move it away and start \
         the node again: it takes the threats from the other nodes. What this node alone knew is \
         in the file that was moved",
        path = .path.display()
    )]
    Corrupt {
        path: PathBuf,
        what: String,
    },
    /// The database failed.
    #[error(transparent)]
    Store(#[from] store::Error),
    /// The disk failed or the node is shutting down. The write may have been stored.
    #[error("the threats of this node are closed")]
    Stopped,
    /// Some records were not accepted. The others are durable.
    #[error("{no_room} threats found no room, {refused} were refused{}", reason(.first))]
    NotTaken {
        /// Number of records dropped because the replica is full.
        no_room: u64,
        /// Number of invalid records.
        refused: u64,
        /// The error of the first invalid record.
        first: Option<threats::Error>,
    },
    /// The records are durable locally, but on too few peers.
    #[error("{} of {need} nodes have it on disk within {within:?}", .durable.len())]
    NotEnough {
        /// The peers that stored them.
        durable: Vec<u64>,
        need: usize,
        within: Duration,
    },
    /// The triage update was rejected.
    #[error(transparent)]
    Record(#[from] threats::Error),
    /// The transport failed.
    #[error(transparent)]
    Link(#[from] fabric::Error),
    /// A message could not be encoded or decoded.
    #[error("not a message: {0}")]
    Codec(#[from] codec::Error),
    /// The peer rejected the request.
    #[error("it refuses: {0}")]
    Refused(String),
    /// The peer has another garbage collection floor. This is transient while both nodes apply a
    /// new one.
    #[error("its floor for closed threats is another one: one of both has not read of it yet")]
    OtherFloor,
    /// The peer sent an unexpected response, or did not accept all records.
    #[error("it answers something else")]
    Answer,
}

fn reason(first: &Option<threats::Error>) -> String {
    first.as_ref().map_or_else(String::new, |e| format!(": {e}"))
}

/// An open findings database and its loaded contents.
pub struct Storage {
    disk: ThreatDisk,
    state: ThreatState,
    last: Stamp,
    /// The write latency of a simulated disk, or `None` for a real disk with a writer thread.
    simulated: Option<Slowest>,
    fatal: Fatal,
    retention: Duration,
    compare_every: (Duration, Duration),
    watch: Option<Watch>,
}

impl Storage {
    /// Opens or creates the database in `dir` and loads it. `cluster` is the cluster name, and
    /// `fatal` is called if the disk fails later.
    ///
    /// # Errors
    /// Returns [`Error::Corrupt`] or [`Error::Store`].
    pub fn open(folder: &Path, cluster: &str, fatal: Fatal) -> Result<Self, Error> {
        let path = folder.join(FILE);
        let read = || Self::load(ThreatDisk::open(&path)?, cluster, None, fatal);
        read().map_err(|error| match error {
            Error::Store(store::Error::Corrupt { what }) => Error::Corrupt { path, what },
            other => other,
        })
    }

    /// Opens or creates the database on a simulated disk whose writes take up to `latency`.
    ///
    /// # Errors
    /// See [`Self::open`].
    pub fn with_backend(
        backend: impl StorageBackend,
        slowest: impl Into<Slowest>,
        cluster: &str,
        fatal: Fatal,
    ) -> Result<Self, Error> {
        Self::load(ThreatDisk::with_backend(backend)?, cluster, Some(slowest.into()), fatal)
    }

    fn load(
        disk: ThreatDisk,
        cluster: &str,
        simulated: Option<Slowest>,
        fatal: Fatal,
    ) -> Result<Self, Error> {
        let mut state = ThreatState::with_limits(digest::key_of(cluster), Limits::default());
        let last = disk.load(&mut state)?;
        let (retention, compare_every) = (limits::RETENTION, limits::COMPARE_EVERY);
        let watch = None;
        Ok(Self { disk, state, last, simulated, fatal, retention, compare_every, watch })
    }

    /// Sets the retention of closed findings. The leader's value applies to the cluster.
    #[must_use]
    pub fn retaining(mut self, retention: Duration) -> Self {
        self.retention = retention;
        self
    }

    /// Sets the range of the random interval between anti-entropy syncs.
    #[must_use]
    pub const fn comparing_every(mut self, least: Duration, greatest: Duration) -> Self {
        self.compare_every = (least, greatest);
        self
    }

    /// Attaches an observer of collected findings.
    #[must_use]
    pub fn watched_by(mut self, watch: Watch) -> Self {
        self.watch = Some(watch);
        self
    }
}

/// A callback that receives changed findings from any node once they are durable. It blocks the
/// writer, so it must be quick.
pub type Changed = Box<dyn Fn(Vec<Record>) + Send + Sync>;

/// The replica and its clock.
struct Held {
    state: ThreatState,
    clock: HybridClock,
}

#[derive(Debug, Default)]
struct Counters {
    /// The part of `refused` that counts records rather than messages.
    invalid: AtomicU64,
    refused: AtomicU64,
    taken: AtomicU64,
    sent: AtomicU64,
    other_floor: AtomicU64,
}

/// One node's replica of the findings, with its persistence and gossip.
pub struct Replication {
    name: String,
    replica: Replica,
    fabric: Arc<Fabric>,
    wall: Wall,
    held: Arc<Mutex<Held>>,
    writer: Writer,
    links: Mutex<Links>,
    times: Mutex<PeerTime>,
    /// The origin of the monotonic clock.
    started: Instant,
    repairs: Semaphore,
    retention: Duration,
    compare_every: (Duration, Duration),
    watch: Option<Watch>,
    told: Arc<OnceLock<Changed>>,
    counters: Counters,
    peers: OnceLock<Peers>,
}

impl Replication {
    /// Creates the replication for one incarnation of the node `name`.
    pub fn new(
        name: String,
        replica: Replica,
        storage: Storage,
        wall: Wall,
        fabric: Arc<Fabric>,
    ) -> Arc<Self> {
        let Storage { disk, state, last, simulated, fatal, .. } = storage;
        let Storage { retention, compare_every, watch, .. } = storage;
        let mut clock = HybridClock::new(replica, last);
        if let Some(floor) = state.floor() {
            clock.pass(floor);
        }
        let held = Arc::new(Mutex::new(Held { state, clock }));
        let told = Arc::<OnceLock<Changed>>::default();
        let commits = Commits { disk, held: Arc::clone(&held), fatal, told: Arc::clone(&told) };
        let writer = match simulated {
            None => Writer::thread(commits),
            Some(slowest) => Writer::caller(commits, slowest),
        };
        Arc::new(Self {
            name,
            replica,
            fabric,
            wall,
            held,
            writer,
            links: Mutex::default(),
            times: Mutex::default(),
            started: Instant::now(),
            repairs: Semaphore::new(REPAIRS),
            retention,
            compare_every,
            watch,
            told,
            counters: Counters::default(),
            peers: OnceLock::new(),
        })
    }

    /// Sets the source of cluster membership. Until then, all peers are rejected.
    pub fn know(&self, peers: Peers) {
        // There is only one caller, so a second value is ignored.
        let _ = self.peers.set(peers);
    }

    /// Sets the change listener. Only the first call has an effect.
    pub fn follow(&self, changed: Changed) {
        let _ = self.told.set(changed);
    }

    /// Runs pushes and anti-entropy until the storage is closed. It may be restarted.
    pub fn run(self: Arc<Self>, seed: u64) -> BoxFuture<'static, ()> {
        Box::pin(async move {
            gossip::run(self, seed).await;
        })
    }

    const fn id(&self) -> u64 {
        self.replica.node
    }

    /// Returns the monotonic time since startup.
    fn steady(&self) -> Duration {
        self.started.elapsed()
    }

    /// Returns the wall time, bounded by the clocks of the peers.
    pub(crate) fn time(&self) -> Timestamp {
        lock(&self.times).bound((self.wall)(), self.steady())
    }

    /// Returns the seconds by which the wall clock is ahead of the cluster median; negative if
    /// behind.
    pub fn clock_ahead(&self) -> f64 {
        let wall = (self.wall)();
        wall.since(lock(&self.times).median(wall, self.steady()))
    }

    fn around(&self) -> Around {
        let mut around = self.peers.get().map(|peers| peers()).unwrap_or_default();
        around.peers.remove(&self.id());
        around
    }

    fn peers(&self) -> BTreeMap<u64, Peer> {
        self.around().peers
    }

    /// Returns a finding's record.
    pub fn get(&self, id: ThreatId) -> Option<Record> {
        // Apply any new floor first, because the caller may send the record to peers.
        self.settle(&self.around());
        lock(&self.held).state.get(id).cloned()
    }

    /// Returns a finding's counters per log.
    pub fn counts(&self, id: ThreatId) -> Vec<Count> {
        lock(&self.held).state.get(id).map_or_else(Vec::new, |record| record.counts().to_vec())
    }

    pub fn status(&self) -> ThreatsStatus {
        let now = self.steady();
        let seen = |(id, link): (&u64, &Link)| (*id, peers::status(link, now));
        let peers = lock(&self.links).all().iter().map(seen).collect();
        let read = |counter: &AtomicU64| counter.load(Ordering::Relaxed);
        let held = lock(&self.held);
        let (state, collected) = (&held.state, held.state.collected());
        ThreatsStatus {
            records: state.len() as u64,
            bytes: state.bytes() as u64,
            digest: format!("{:016x}", state.digests().all()),
            turned_away: state.turned_away(),
            refused: read(&self.counters.refused),
            floor: state.floor(),
            collected: collected.collected,
            kept: collected.kept,
            closed_again: collected.closed_again,
            below_floor: collected.below,
            other_floor: read(&self.counters.other_floor),
            untold: state.changed() as u64,
            unstored: state.unstored() as u64,
            taken: read(&self.counters.taken),
            sent_bytes: read(&self.counters.sent),
            peers,
        }
    }

    /// Flushes pending changes and closes the database. Later writes fail.
    ///
    /// # Errors
    /// Returns [`Error::Stopped`] if the disk has failed.
    pub fn close(&self) -> BoxFuture<'_, Result<(), Error>> {
        Box::pin(async move { self.writer.close().await })
    }
}

impl std::fmt::Debug for Replication {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Replication").field("replica", &self.replica).finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests;
