//! Raft storage. `raft.redb` holds the log and the vote, and `raft.journal` holds their most recent
//! changes, each durable before it is acknowledged ([`durable`]). `state.redb` holds the
//! applied state and the latest snapshot.
//!
//! The applied state is small, lives in memory and is checkpointed whole every few seconds. The log
//! must retain everything since the last checkpoint, so [`LogStore`] purges only up to the durably
//! applied position. openraft purges the log while it installs a snapshot, so without this rule a
//! power loss could destroy both.
//!
//! There are two databases because redb allows only one writer per database. The journal needs one
//! fsync and one small write per append, where the database needs two fsyncs and eight pages. It
//! alternates between two *areas*, and numbers each use of one as a *generation*.

mod durable;
mod flusher;
mod frame;
mod history;
mod log_disk;
mod log_store;
mod log_writer;
#[cfg(any(test, feature = "sim"))]
mod recovered;
mod state_disk;
mod state_machine;
mod worker;

pub use history::{HistoryEntry, LogHistory};
pub(super) use log_store::LogStore;
#[cfg(any(test, feature = "sim"))]
pub use recovered::RecoveredState;
pub(super) use state_machine::StateMachine;

use super::limits::{JOURNAL_AREA_BYTES, SIM_JOURNAL_AREA_BYTES};
use super::participation::MissingVoters;
use coordination::control_log::{CommandReply, CommandRequest, ControlLog};
use coordination::features::FeatureLevel;
pub use log_writer::SimulatedLatency;
use log_writer::WriterMode;
use redb::StorageBackend;
use std::io;
use std::path::Path;
use std::sync::Arc;
use store::journal::Journal;
use tokio::sync::mpsc;

const LOG_FILE: &str = "raft.redb";
const JOURNAL_FILE: &str = "raft.journal";
const STATE_FILE: &str = "state.redb";

/// The callback that stops the process on a disk failure. Failed writes are never retried, because
/// the disk's contents are unknown after a failed fsync.
#[derive(Clone, derive_more::Debug)]
#[debug("FatalHandler")]
pub struct FatalHandler(Arc<dyn Fn(&store::Error) + Send + Sync>);

impl FatalHandler {
    /// Wraps `on_failure`, which does not return in production.
    pub fn new(on_failure: impl Fn(&store::Error) + Send + Sync + 'static) -> Self {
        Self(Arc::new(on_failure))
    }

    pub(crate) fn invoke(&self, error: &store::Error) {
        (self.0)(error);
    }

    /// Invokes the callback and, if it returns, produces the error that stops openraft.
    fn abort(&self, error: &store::Error) -> io::Error {
        self.invoke(error);
        storage_error(error)
    }
}

/// An observer of all that a node applies, in order. It blocks the state machine, so must be quick.
pub trait RaftObserver: Send + Sync + 'static {
    /// Receives an applied entry and the resulting state. Raft's own entries have no requests.
    fn on_applied(
        &self,
        index: u64,
        requests: &[CommandRequest],
        replies: &[CommandReply],
        log: &ControlLog,
    );

    /// Receives a snapshot from the leader that replaced all entries up to `index`.
    fn on_snapshot_installed(&self, index: u64, log: &ControlLog);

    /// Receives a promise just before the response that carries it is sent.
    fn on_promise(&self, _: Promise) {}
}

/// A claim in a Raft response that peers rely on, so it must survive a power loss.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Promise {
    /// The log matches that of the leader of `term` up to `index`.
    Log { term: u64, index: u64 },
    /// The vote in `term` went to `candidate`.
    Vote { term: u64, candidate: u64 },
}

fn storage_error(error: &impl std::error::Error) -> io::Error {
    io::Error::other(error.to_string())
}

/// The writer thread has exited.
#[derive(Debug, thiserror::Error)]
#[error("Raft storage is closed")]
struct Closed;

/// The open Raft log and state machine files.
pub struct ConsensusStorage {
    pub(super) log: LogStore,
    pub(super) state: StateMachine,
    pub(super) closed: CloseSignal,
    pub(super) restored: Option<MissingVoters>,
    pub(super) level: FeatureLevel,
}

/// A signal that all files are closed. Nothing is ever sent: the channel closes when the last
/// `OpenGuard` is dropped.
pub(super) struct CloseSignal(mpsc::Receiver<()>);

/// A guard held for each open file.
type OpenGuard = mpsc::Sender<()>;

impl CloseSignal {
    pub async fn wait(mut self) {
        while self.0.recv().await.is_some() {}
    }
}

/// Returns the size of each of the journal's two halves. Simulations use small ones that fill
/// often.
fn journal_area_bytes() -> u64 {
    if platform::is_simulated() { SIM_JOURNAL_AREA_BYTES } else { JOURNAL_AREA_BYTES }
}

/// The open files of the storage, before they are loaded.
struct Files {
    log: log_disk::LogDisk,
    journal: Journal,
    state: state_disk::StateDisk,
    closed: mpsc::Receiver<()>,
}

impl Files {
    /// Opens or creates the files in `dir`, and checks that they belong together.
    fn open(dir: &Path) -> store::Result<Self> {
        // Each database holds a clone of `alive`, by which shutdown sees that the files are closed.
        let (alive, closed) = mpsc::channel(1);
        let log = log_disk::LogDisk::open(&dir.join(LOG_FILE), alive.clone())?;

        // The database records how far it has absorbed the journal, as a *generation*. If it has
        // one, a journal has existed and held the latest writes.
        let journal_path = dir.join(JOURNAL_FILE);
        if log.journal_generation()?.is_some() && !journal_path.exists() {
            return Err(store::Error::Corrupt {
                detail: format!("{} is missing", journal_path.display()),
            });
        }
        let journal = Journal::open(&journal_path, journal_area_bytes())?;
        let state = state_disk::StateDisk::open(&dir.join(STATE_FILE), alive)?;

        // All state passes through the journal and stays until it is overwritten, so a used node's
        // journal is never blank.
        let metadata = log.read_metadata()?;
        let applied = state.checkpoint()?.and_then(|state| state.last);
        let is_used = metadata.vote.is_some() || metadata.last.or(applied).is_some();
        if is_used && log.journal_generation()?.is_some() && journal.is_blank()? {
            return Err(store::Error::Corrupt {
                detail: format!("{} is empty", journal_path.display()),
            });
        }

        Ok(Self { log, journal, state, closed })
    }
}

impl ConsensusStorage {
    /// The names of the storage's files.
    pub const FILES: [&str; 3] = [LOG_FILE, JOURNAL_FILE, STATE_FILE];

    /// Loads the files in `dir` as [`Self::open`] does, which changes them, and closes them again.
    pub fn verify(dir: &Path) -> store::Result<()> {
        let Files { log, mut journal, state, .. } = Files::open(dir)?;
        log_store::flush_journal(&mut journal, &log)?;

        // Only a write can fail fatally, and none follows.
        StateMachine::load(worker::Worker::inline(state), None, FatalHandler::new(|_| ())).map(drop)
    }

    /// Opens or creates the files in `dir`, with one writer thread per database.
    pub fn open(dir: &Path, fatal: FatalHandler) -> store::Result<Self> {
        let Files { log, journal, state, closed } = Files::open(dir)?;

        if platform::is_simulated() {
            let mode = WriterMode::Task { latency: SimulatedLatency::OfPlatform };
            let log = LogStore::load(log, journal, mode, fatal.clone())?;
            return Self::new(log, worker::Worker::inline(state), fatal, closed);
        }
        let log = LogStore::load(log, journal, WriterMode::Thread, fatal.clone())?;
        Self::new(log, worker::Worker::thread(state), fatal, closed)
    }

    /// Opens or creates the storage on custom backends without threads, for unit tests. Log writes
    /// take up to `latency`. Requires a tokio runtime.
    pub fn with_backends(
        [log, journal, state]: [impl StorageBackend; 3],
        latency: impl Into<SimulatedLatency>,
        fatal: FatalHandler,
    ) -> store::Result<Self> {
        let latency = latency.into();
        let (alive, closed) = mpsc::channel(1);
        let log = log_disk::LogDisk::with_backend(log, alive.clone())?;
        let state = state_disk::StateDisk::with_backend(state, alive)?;
        let journal = Journal::with_backend(journal, SIM_JOURNAL_AREA_BYTES)?;

        let log = LogStore::load(log, journal, WriterMode::Task { latency }, fatal.clone())?;
        Self::new(log, worker::Worker::inline(state), fatal, closed)
    }

    #[must_use]
    pub fn with_observer(self, observer: Arc<dyn RaftObserver>) -> Self {
        self.state.set_observer(observer);
        self
    }

    /// Marks the files as restored from a backup. The node may have made promises that they lack,
    /// so it does not participate until it has consulted the other voters.
    #[must_use]
    pub fn restored(self, missing_voters: MissingVoters) -> Self {
        Self { restored: Some(missing_voters), ..self }
    }

    /// Limits the node to a lower feature level, which it then advertises. Like a node of the
    /// release with that level, it rejects log entries of higher levels.
    #[must_use]
    pub fn limited_to(self, level: Option<FeatureLevel>) -> Self {
        Self { level: level.unwrap_or(self.level), ..self }
    }

    pub fn applied(&self) -> u64 {
        *self.state.index().borrow()
    }

    fn new(
        log: LogStore,
        state: worker::Worker<state_disk::StateDisk>,
        fatal: FatalHandler,
        closed: mpsc::Receiver<()>,
    ) -> store::Result<Self> {
        let state = StateMachine::load(state, Some(log.durable()), fatal)?;
        let log = log.with_purge_limit(state.durable());
        Ok(Self {
            log,
            state,
            closed: CloseSignal(closed),
            restored: None,
            level: FeatureLevel::CURRENT,
        })
    }
}

#[cfg(test)]
mod power_tests;
#[cfg(test)]
mod suite_tests;
