//! Observes nodes for the journal, through log apply hooks and periodic polling.
//!
//! A *promise* is a Raft vote or log entry that a node has acknowledged. It must survive a power
//! cut, which is checked by recovering a copy of the node's files without their unsynced writes.
//! The file `raft.journal` is unrelated to the run's journal: it is the write-ahead log of
//! `raft.redb`.

use super::actuators::Effects;
use crate::committed::{CommittedState, hash_words};
use crate::experiment::Trigger;
use crate::journal::{Journal, JournalEvent};
use crate::plan::Plan;
use crate::simulator::disk::Disk;
use crate::simulator::net::SharedNetwork;
use cluster::consensus::{Promise, RaftObserver, RecoveredState};
use coordination::control_log::{CommandReply, CommandRequest, ControlLog};
use domain::codec;
use domain::entropy::mix64;
use domain::lock;
use platform::Platform;
use std::path::PathBuf;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};

/// The journal and the state needed to write it.
pub struct Observer {
    pub effects: Effects,
    pub plan: Arc<Plan>,
    net: SharedNetwork,
    /// The network time at which setup finished. Earlier events are recorded at time 0.
    pub started: Option<u64>,
    pub journal: Journal,
    pub committed: CommittedState,
    /// Node IDs, by plan index.
    pub ids: Vec<Option<u64>>,
    /// The votes and snapshots since the last poll, each with its node.
    pub triggers: Vec<(Trigger, usize)>,
    /// Number of durability promises verified against the disks.
    pub promises: u64,
    /// Whether every node was running at the last poll.
    pub are_all_nodes_up: bool,
}

impl Observer {
    pub fn new(plan: Arc<Plan>, net: SharedNetwork) -> Self {
        Self {
            effects: Effects::default(),
            ids: vec![None; plan.nodes.len()],
            plan,
            net,
            started: None,
            journal: Journal::default(),
            committed: CommittedState::default(),
            triggers: Vec::new(),
            promises: 0,
            are_all_nodes_up: false,
        }
    }

    /// Returns the time since setup finished.
    pub fn now(&self) -> u64 {
        self.started.map_or(0, |started| lock(&self.net).now().saturating_sub(started))
    }

    pub fn record(&mut self, subject: impl Into<Option<usize>>, event: JournalEvent) {
        let now = self.now();
        self.journal.record(now, subject, event);
    }

    /// Records the result of an inline check.
    pub fn record_check(
        &mut self,
        subject: impl Into<Option<usize>>,
        invariant: &'static str,
        result: Result<(), String>,
    ) {
        let event = match result {
            Ok(()) => JournalEvent::Checked(invariant),
            Err(message) => JournalEvent::Broken { invariant, message },
        };
        self.record(subject, event);
    }

    /// Returns the plan index of the node with this ID.
    pub fn index_of(&self, id: u64) -> Option<usize> {
        self.ids.iter().position(|known| *known == Some(id))
    }

    /// Adds the effects of a committed Raft entry to the journal. It is called only for the first
    /// node that applies the entry.
    fn record_entry(
        &mut self,
        index: u64,
        requests: &[CommandRequest],
        replies: &[CommandReply],
        log: &ControlLog,
    ) {
        for (request, reply) in requests.iter().zip(replies) {
            let index_of = |id| self.ids.iter().position(|known| *known == Some(id));
            let events = self.committed.record_applied(index, request, reply, log, index_of);
            for event in events {
                self.record(None, event);
            }
        }
    }
}

/// Observes the log entries that one process applies.
pub struct LogObserver {
    observer: Arc<Mutex<Observer>>,
    node: usize,
    /// Hash chain over all entries applied so far.
    chain: Mutex<u64>,
    files: RaftFiles,
    /// The number of promises so far. A promise is a vote or log entry that the node has
    /// acknowledged, and must therefore not lose.
    promised: AtomicU64,
    /// The durable state at the last inspection.
    inspected: Mutex<Option<RecoveredState>>,
}

/// The Raft log of a node.
#[derive(Clone)]
pub struct RaftFiles {
    pub dir: PathBuf,
    pub disk: Arc<Mutex<Disk>>,
    pub inspector: Platform,
}

impl RaftFiles {
    /// Returns the state that a restart would find after the loss of all unsynced writes.
    fn recover(&self) -> Option<RecoveredState> {
        // Within the node's directory, so that its vault can decrypt the copies.
        let copies = tempfile::tempdir_in(&self.dir).ok()?;
        for name in ["raft.redb", "raft.journal"] {
            lock(&self.disk).copy_durable(&self.dir.join(name), &copies.path().join(name)).ok()?;
        }
        // While the guard lives, file access bypasses the node's simulated disk and its faults.
        let _inspector = self.inspector.enter();
        RecoveredState::read(copies.path()).ok()
    }

    fn is_journal_synced(&self) -> bool {
        lock(&self.disk).is_synced(&self.dir.join("raft.journal"))
    }
}

/// Sampling interval for verifying log promises, which takes a few milliseconds.
///
/// Votes are always verified, and so is every promise made while the journal has unsynced data. The
/// log itself is usually unsynced: it is checkpointed lazily, and the journal covers the
/// difference.
const VERIFY_ONE_IN: u64 = 512;

/// Sampling interval for comparing the control log with its snapshot. Nodes take theirs so rarely
/// that most runs would see none.
const SNAPSHOT_ONE_IN: u64 = 64;

fn survives_snapshot(log: &ControlLog) -> bool {
    log.encode().and_then(|bytes| ControlLog::decode(&bytes)).is_ok_and(|copy| copy == *log)
}

impl LogObserver {
    /// Creates an observer for a process whose state machine was opened at index `applied`.
    pub fn new(
        observer: Arc<Mutex<Observer>>,
        node: usize,
        applied: u64,
        files: RaftFiles,
    ) -> Self {
        let chain = Mutex::new(lock(&observer).committed.chain_at(applied));
        Self {
            observer,
            node,
            chain,
            files,
            promised: AtomicU64::new(0),
            inspected: Mutex::default(),
        }
    }

    /// Checks R4: the promised state would survive an immediate power cut.
    fn is_durable(&self, promise: Promise) -> bool {
        let number = self.promised.fetch_add(1, Ordering::Relaxed);
        let honors =
            |state: Option<RecoveredState>| state.is_some_and(|state| state.honors(promise));
        let mut inspected = lock(&self.inspected);

        // Reading the disk is slow. Unless this promise is sampled, skip that if the previous
        // inspection covers it, or if it concerns the log and the journal is fully synced.
        let is_sampled = number.is_multiple_of(VERIFY_ONE_IN);
        if is_sampled || !honors(*inspected) {
            let is_vote = matches!(promise, Promise::Vote { .. });
            if !is_sampled && !is_vote && self.files.is_journal_synced() {
                return true;
            }
            *inspected = self.files.recover();
        }
        lock(&self.observer).promises += 1;
        honors(*inspected)
    }
}

impl RaftObserver for LogObserver {
    /// Extends the node's hash chain and records it, so that the nodes' histories can be compared.
    fn on_applied(
        &self,
        index: u64,
        requests: &[CommandRequest],
        replies: &[CommandReply],
        log: &ControlLog,
    ) {
        let mut chain = lock(&self.chain);
        for request in requests {
            // Encoding cannot fail, because the request was already sent over the network.
            *chain = hash_words(*chain, &codec::encode(0, request).unwrap_or_default());
        }
        *chain = mix64(*chain ^ index);
        if index == 0 {
            // The bootstrap entry, which every node has.
            *chain = 0;
            return;
        }

        // An entry must be durable before it is applied, regardless of its term.
        self.on_promise(Promise::Log { term: u64::MAX, index });

        let mut observer = lock(&self.observer);
        observer.record(self.node, JournalEvent::Applied { index, chain: *chain });
        if observer.committed.is_first(index, *chain) {
            observer.record_entry(index, requests, replies, log);
            if index.is_multiple_of(SNAPSHOT_ONE_IN) && !survives_snapshot(log) {
                let message = format!("a snapshot after log entry {index} has another state");
                observer.record(self.node, JournalEvent::Broken { invariant: "X3", message });
            }
        }
    }

    /// Continues the hash chain from its value at `index`, since a snapshot skips those entries.
    fn on_snapshot_installed(&self, index: u64, _: &ControlLog) {
        let mut observer = lock(&self.observer);
        let chain = observer.committed.chain_at(index);
        *lock(&self.chain) = chain;
        observer.record(self.node, JournalEvent::Installed { index, chain });
        observer.record(self.node, JournalEvent::Sometimes("snapshot-installed"));
        observer.triggers.push((Trigger::Snapshot, self.node));
    }

    fn on_promise(&self, promise: Promise) {
        if matches!(promise, Promise::Vote { .. }) {
            lock(&self.observer).triggers.push((Trigger::Vote, self.node));
        }
        if !self.is_durable(promise) {
            let message = format!("acknowledged state would be lost in a power cut: {promise:?}");
            lock(&self.observer)
                .record(self.node, JournalEvent::Broken { invariant: "R4", message });
        }
    }
}
