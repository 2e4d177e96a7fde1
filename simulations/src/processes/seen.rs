//! State shared by the harness's tasks: the journal and the latest observations of the nodes.

use crate::experiment::Moment;
use crate::journal::{Entry, Journal, What};
use crate::plan::Micros;
use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard};
use std::time::{Duration, Instant};
use threat::ThreatId;
use threat::lock;

/// The journal of a run in progress, with its clock.
pub struct Record {
    start: Instant,
    journal: Mutex<Journal>,
}

impl Record {
    /// Creates an empty journal and starts the clock.
    pub fn begin() -> Self {
        Self { start: Instant::now(), journal: Mutex::default() }
    }

    fn lock(&self) -> MutexGuard<'_, Journal> {
        // No holder of the lock can leave the journal in an inconsistent state.
        lock(&self.journal)
    }

    /// Returns the time since the start of the run.
    pub fn now(&self) -> Micros {
        self.start.elapsed().as_micros() as Micros
    }

    /// Returns the time remaining until `at`.
    pub fn until(&self, at: Micros) -> Duration {
        Duration::from_micros(at.saturating_sub(self.now()))
    }

    /// Records an event at the current time.
    pub fn note(&self, who: impl Into<Option<usize>>, what: What) {
        let mut journal = self.lock();
        let at = self.now();
        journal.note(at, who, what);
    }

    /// Records an event at a given time. Used for the final state, after the run has ended.
    pub fn note_at(&self, at: Micros, who: impl Into<Option<usize>>, what: What) {
        self.lock().note(at, who, what);
    }

    /// Calls `read` with the entries recorded so far.
    pub fn look<T>(&self, look: impl FnOnce(&[Entry]) -> T) -> T {
        look(&self.lock().entries)
    }

    /// Takes the journal, sorted by time.
    pub fn take(&self) -> Journal {
        let mut journal = std::mem::take(&mut *self.lock());
        journal.entries.sort_by_key(|entry: &Entry| entry.at);
        journal
    }
}

/// The latest observations of one node.
#[derive(Clone, Debug, Default)]
pub struct Known {
    /// The node ID, or 0 until the node has responded.
    pub id: u64,
    /// The PID, if the node is up.
    pub process: Option<u32>,
    /// The last term in which the node was seen as leader.
    pub led: u64,
    /// The last applied index, or 0 until the node has responded since its start.
    pub applied: u64,
    /// Number of workloads with a valid lease.
    pub acts: u32,
    /// Peak memory, in bytes.
    pub memory: u64,
}

/// The latest observations of the cluster.
#[derive(Clone, Debug, Default)]
pub struct Seen {
    /// By plan index.
    pub nodes: Vec<Known>,
    /// The leader's term and node index.
    pub leader: Option<(u64, usize)>,
    /// Owner IDs, by workload.
    pub owners: BTreeMap<u32, u64>,
    /// Findings that analysts may triage.
    pub threats: Vec<ThreatId>,
    /// Multiplier for the client request rate.
    pub burst: f64,
    /// Trigger events that have not been passed to the schedule yet.
    pub moments: Vec<(Moment, usize)>,
}

/// The state shared by all harness tasks.
pub struct Shared {
    pub record: Record,
    seen: Mutex<Seen>,
}

impl Shared {
    pub fn new(nodes: usize) -> Self {
        let known = vec![Known::default(); nodes];
        let seen = Seen { nodes: known, burst: 1.0, ..Seen::default() };
        Self { record: Record::begin(), seen: Mutex::new(seen) }
    }

    /// Locks the observations.
    pub fn seen(&self) -> MutexGuard<'_, Seen> {
        lock(&self.seen)
    }
}
