//! State shared by the harness's tasks: the journal and the latest observations of the nodes.

use crate::client::ClientWorld;
use crate::experiment::Trigger;
use crate::journal::{Journal, JournalEvent};
use crate::plan::Micros;
use domain::FindingId;
use domain::lock;
use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard};
use std::time::{Duration, Instant};

/// The journal of a run in progress, with its clock.
pub struct Recorder {
    start: Instant,
    journal: Mutex<Journal>,
}

impl Recorder {
    pub fn lock(&self) -> MutexGuard<'_, Journal> {
        lock(&self.journal)
    }

    /// Returns the time since the start of the run.
    pub fn now(&self) -> Micros {
        self.start.elapsed().as_micros() as Micros
    }

    pub fn until(&self, at: Micros) -> Duration {
        Duration::from_micros(at.saturating_sub(self.now()))
    }

    pub fn record(&self, subject: impl Into<Option<usize>>, event: JournalEvent) {
        let mut journal = self.lock();
        let at = self.now();
        journal.record(at, subject, event);
    }

    /// Records an event at a given time. Used for the final state, after the run has ended.
    pub fn record_at(&self, at: Micros, subject: impl Into<Option<usize>>, event: JournalEvent) {
        self.lock().record(at, subject, event);
    }

    /// Takes the journal, sorted by time.
    pub fn take(&self) -> Journal {
        let mut journal = std::mem::take(&mut *self.lock());
        journal.entries.sort_by_key(|entry| entry.at);
        journal
    }
}

/// The latest observations of one node.
#[derive(Clone, Debug, Default)]
pub struct ObservedNode {
    /// The node ID, or 0 until the node has responded.
    pub id: u64,
    pub pid: Option<u32>,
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
pub struct ObservedCluster {
    /// By plan index.
    pub nodes: Vec<ObservedNode>,
    /// The leader's term and node index.
    pub leader: Option<(u64, usize)>,
    /// Owner IDs, by workload.
    pub owners: BTreeMap<u32, u64>,
    /// Findings that analysts may triage.
    pub findings: Vec<FindingId>,
    /// Multiplier for the client request rate.
    pub burst: f64,
    /// Trigger events that have not been passed to the schedule yet.
    pub triggers: Vec<(Trigger, usize)>,
}

/// The state shared by all harness tasks.
pub struct SharedState {
    pub recorder: Recorder,
    observed: Mutex<ObservedCluster>,
}

impl SharedState {
    pub fn new(nodes: usize) -> Self {
        let states = vec![ObservedNode::default(); nodes];
        let observed = ObservedCluster { nodes: states, burst: 1.0, ..ObservedCluster::default() };
        let recorder = Recorder { start: Instant::now(), journal: Mutex::default() };
        Self { recorder, observed: Mutex::new(observed) }
    }

    pub fn observed(&self) -> MutexGuard<'_, ObservedCluster> {
        lock(&self.observed)
    }
}

impl ClientWorld for SharedState {
    fn now(&self) -> Micros {
        self.recorder.now()
    }

    fn record(&self, subject: usize, event: JournalEvent) {
        self.recorder.record(subject, event);
    }

    fn burst(&self) -> f64 {
        self.observed().burst
    }

    fn finding(&self, key: usize) -> Option<FindingId> {
        let findings = &self.observed().findings;
        Some(findings[key.checked_rem(findings.len())?])
    }
}
