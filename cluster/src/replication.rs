//! The threats that all nodes share: each keeps all records in memory and in a file of its own,
//! tells others what changed, and finds what got lost by comparing.
//!
//! Nothing here is agreed on. Records join ([`regions::threats`]), so a node that is cut off goes
//! on folding, and what it knows reaches the others when the link heals. Closed records are kept
//! for a retention, and go once all nodes have them ([`regions::threats::collection`]).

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

/// The file's name in a node's folder.
pub const FILE: &str = "threats.redb";

/// What time it is, for stamps of what people say.
pub type Wall = Arc<dyn Fn() -> Timestamp + Send + Sync>;

/// The other members that are there, and what is agreed on about closed threats.
pub type Peers = Box<dyn Fn() -> Around + Send + Sync>;

/// Hears of each closed threat that is removed here for good, with the last word on it.
pub type Watch = Arc<dyn Fn(ThreatId, Stamp) + Send + Sync>;

/// Why replication could not do it.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// What is stored is not what was written.
    #[error(
        "{path} is corrupt ({what}), and this node does not start with it. Move it away and start \
         the node again: it takes the threats from the other nodes. What this node alone knew is \
         in the file that was moved",
        path = .path.display()
    )]
    Corrupt {
        /// The file.
        path: PathBuf,
        /// What is wrong with it.
        what: String,
    },
    /// The file.
    #[error(transparent)]
    Store(#[from] store::Error),
    /// The disk failed, or the node is about to end. What was asked may have been stored.
    #[error("the threats of this node are closed")]
    Stopped,
    /// Some records were not taken; the others were, and are on the disk.
    #[error("{no_room} threats found no room, {refused} were refused{}", reason(.first))]
    NotTaken {
        /// Those that found no room.
        no_room: u64,
        /// Those that are none.
        refused: u64,
        /// What is wrong with the first of these.
        first: Option<threats::Error>,
    },
    /// Too few other nodes have it on their disks. This one has.
    #[error("{} of {need} nodes have it on disk within {within:?}", .durable.len())]
    NotEnough {
        /// Those that have.
        durable: Vec<u64>,
        /// How many were to.
        need: usize,
        /// How long they had.
        within: Duration,
    },
    /// What a person said cannot be written.
    #[error(transparent)]
    Record(#[from] threats::Error),
    /// The link failed.
    #[error(transparent)]
    Link(#[from] fabric::Error),
    /// Bytes that are no message.
    #[error("not a message: {0}")]
    Codec(#[from] codec::Error),
    /// A node refuses.
    #[error("it refuses: {0}")]
    Refused(String),
    /// Two nodes are about to move to another floor, one after the other; they ask again soon.
    #[error("its floor for closed threats is another one: one of both has not read of it yet")]
    OtherFloor,
    /// A node answers something else than it was asked, or could not take all of it.
    #[error("it answers something else")]
    Answer,
}

fn reason(first: &Option<threats::Error>) -> String {
    first.as_ref().map_or_else(String::new, |e| format!(": {e}"))
}

/// A node's file, open, and what was in it.
pub struct Storage {
    disk: ThreatDisk,
    state: ThreatState,
    last: Stamp,
    /// How long a write of a simulated disk takes; a real one has a thread.
    simulated: Option<Slowest>,
    fatal: Fatal,
    retention: Duration,
    compare_every: (Duration, Duration),
    watch: Option<Watch>,
}

impl Storage {
    /// Opens the file in `folder`, or creates it, and reads all of it. `cluster` is the cluster's
    /// name, `fatal` is called when the disk fails later.
    ///
    /// # Errors
    /// [`Error::Corrupt`], [`Error::Store`].
    pub fn open(folder: &Path, cluster: &str, fatal: Fatal) -> Result<Self, Error> {
        let path = folder.join(FILE);
        let read = || Self::load(ThreatDisk::open(&path)?, cluster, None, fatal);
        read().map_err(|error| match error {
            Error::Store(store::Error::Corrupt { what }) => Error::Corrupt { path, what },
            other => other,
        })
    }

    /// Opens or creates it on a simulated disk, of which each write takes up to `slowest`.
    ///
    /// # Errors
    /// As [`Self::open`].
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

    /// Keeps closed threats for so long. That of the node that leads counts.
    #[must_use]
    pub fn retaining(mut self, retention: Duration) -> Self {
        self.retention = retention;
        self
    }

    /// Compares with another node once in a time drawn between these.
    #[must_use]
    pub const fn comparing_every(mut self, least: Duration, greatest: Duration) -> Self {
        self.compare_every = (least, greatest);
        self
    }

    /// Has somebody look on while closed threats are removed for good.
    #[must_use]
    pub fn watched_by(mut self, watch: Watch) -> Self {
        self.watch = Some(watch);
        self
    }
}

/// Hears of threats that changed, from whichever node, once they are on the disk. It is called
/// while nothing else is stored, so it must be quick.
pub type Changed = Box<dyn Fn(Vec<Record>) + Send + Sync>;

/// What a node knows, and its clock.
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

/// The threats of one node, as it shares them with others.
pub struct Replication {
    name: String,
    replica: Replica,
    fabric: Arc<Fabric>,
    wall: Wall,
    held: Arc<Mutex<Held>>,
    writer: Writer,
    links: Mutex<Links>,
    times: Mutex<PeerTime>,
    /// Steady time counts from here.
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
    /// The threats of the node of this name, in this life of it.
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

    /// Says who the other members are. Until then nothing of others is taken.
    pub fn know(&self, peers: Peers) {
        // Who is first is right: members are told of by one place.
        let _ = self.peers.set(peers);
    }

    /// Has somebody told of each change from now on; one can be.
    pub fn follow(&self, changed: Changed) {
        let _ = self.told.set(changed);
    }

    /// Tells others and compares with them until the file is closed. It may be run again.
    pub fn run(self: Arc<Self>, seed: u64) -> BoxFuture<'static, ()> {
        Box::pin(async move {
            gossip::run(self, seed).await;
        })
    }

    const fn id(&self) -> u64 {
        self.replica.node
    }

    /// Time since the start, which never jumps.
    fn steady(&self) -> Duration {
        self.started.elapsed()
    }

    /// The time to reckon with: the wall clock's, as far as others agree with it.
    pub(crate) fn time(&self) -> Timestamp {
        lock(&self.times).bound((self.wall)(), self.steady())
    }

    /// By how many seconds the wall clock is ahead of most nodes' clocks; negative behind them.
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

    /// What is known of a threat.
    pub fn get(&self, id: ThreatId) -> Option<Record> {
        // What is given may be told to others.
        self.settle(&self.around());
        lock(&self.held).state.get(id).cloned()
    }

    /// What is counted of a threat, by log.
    pub fn counts(&self, id: ThreatId) -> Vec<Count> {
        lock(&self.held).state.get(id).map_or_else(Vec::new, |record| record.counts().to_vec())
    }

    /// How it is.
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

    /// Stores what is not stored yet and closes the file. Whatever is asked later is refused.
    ///
    /// # Errors
    /// [`Error::Stopped`] when the disk has failed.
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
