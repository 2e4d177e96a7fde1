//! Observes nodes for the journal, through log apply hooks and periodic polling.

use super::actuators::Effects;
use super::net::Shared;
use crate::agreed::Agreed;
use crate::journal::{Journal, What};
use crate::plan::Plan;
use cluster::consensus::{Kept, Promise, Watch};
use regions::control_log::{ControlLog, Reply, Request};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};
use store::sim::SimDisk;
use threat::codec;
use threat::entropy::mix64;
use threat::lock;

/// The journal and the state needed to write it.
pub struct Seen {
    pub effects: Effects,
    pub plan: Arc<Plan>,
    net: Shared,
    /// The network time at which setup finished. Earlier events are recorded at time 0.
    pub began: Option<u64>,
    pub journal: Journal,
    pub agreed: Agreed,
    /// Node IDs, by plan index.
    pub ids: Vec<Option<u64>>,
    /// Nodes that have just installed a snapshot, for faults triggered by that.
    pub installed: Vec<usize>,
    /// Number of durability promises verified against the disks.
    pub promises: u64,
}

/// Locks the observer. No holder can leave it in an inconsistent state.
pub fn seen(all: &Mutex<Seen>) -> MutexGuard<'_, Seen> {
    lock(all)
}

impl Seen {
    pub fn new(plan: Arc<Plan>, net: Shared) -> Self {
        Self {
            effects: Effects::default(),
            ids: vec![None; plan.nodes.len()],
            plan,
            net,
            began: None,
            journal: Journal::default(),
            agreed: Agreed::default(),
            installed: Vec::new(),
            promises: 0,
        }
    }

    /// Returns the time since setup finished.
    pub fn now(&self) -> u64 {
        self.began.map_or(0, |began| lock(&self.net).now().saturating_sub(began))
    }

    /// Records an event at the current time.
    pub fn note(&mut self, who: impl Into<Option<usize>>, what: What) {
        let now = self.now();
        self.journal.note(now, who, what);
    }

    /// Returns the plan index of the node with this ID.
    pub fn place_of(&self, id: u64) -> Option<usize> {
        self.ids.iter().position(|known| *known == Some(id))
    }

    fn entry(&mut self, requests: &[Request], replies: &[Reply], index: u64, log: &ControlLog) {
        let plan = Arc::clone(&self.plan);
        let mut agreed = std::mem::take(&mut self.agreed);
        let mut told = Vec::new();
        for (request, reply) in requests.iter().zip(replies) {
            let place_of = |id| self.place_of(id);
            let entry = (index, request, reply);
            agreed.tell(entry, log, &plan.regions, place_of, |what| told.push(what));
        }
        self.agreed = agreed;
        told.into_iter().for_each(|what| self.note(None, what));
    }
}

/// Observes the log entries that one process applies.
pub struct Sees {
    seen: Arc<Mutex<Seen>>,
    node: usize,
    /// Hash chain over all entries applied so far.
    chain: Mutex<u64>,
    /// The disks of the Raft log and its journal.
    disks: [SimDisk; 2],
    promised: AtomicU64,
    looked: Mutex<Looked>,
}

/// The durable state at the last inspection, and the disks' change counters at that time.
#[derive(Default)]
struct Looked {
    changes: [u64; 2],
    kept: Option<Kept>,
}

/// Sampling interval for verifying log promises after the disks have changed, which takes about a
/// millisecond.
///
/// Votes are always verified, and so is every promise made while the journal has unsynced data. The
/// log itself is usually unsynced: it is checkpointed lazily, and the journal covers the
/// difference.
const LOOKED_UP: u64 = 512;

impl Sees {
    /// Creates an observer for a process whose state machine was opened at index `applied`.
    pub fn new(all: Arc<Mutex<Seen>>, node: usize, applied: u64, disks: [SimDisk; 2]) -> Self {
        let chain = Mutex::new(seen(&all).agreed.chain_at(applied));
        let (promised, looked) = (AtomicU64::new(0), Mutex::default());
        Self { seen: all, node, chain, disks, promised, looked }
    }

    fn chain(&self) -> MutexGuard<'_, u64> {
        lock(&self.chain)
    }
}

impl Sees {
    /// Checks R4: the promised state would survive an immediate power cut.
    fn keeps(&self, promise: Promise) -> bool {
        let number = self.promised.fetch_add(1, Ordering::Relaxed);
        let changes = self.disks.each_ref().map(SimDisk::changes);
        let mut looked = lock(&self.looked);
        if looked.kept.is_none() || looked.changes != changes {
            let is_vote = matches!(promise, Promise::Vote { .. });
            let synced = self.disks[1].is_synced();
            if synced && !is_vote && !number.is_multiple_of(LOOKED_UP) {
                return true;
            }
            let copies = self.disks.each_ref().map(|disk| disk.as_synced().backend());
            // Files that cannot be opened hold no durable state.
            *looked = Looked { changes, kept: Kept::of(copies).ok() };
        }
        seen(&self.seen).promises += 1;
        looked.kept.is_some_and(|kept| kept.keeps(promise))
    }
}

impl Watch for Sees {
    fn applied(&self, index: u64, requests: &[Request], replies: &[Reply], log: &ControlLog) {
        let mut chain = self.chain();
        for request in requests {
            // Encoding cannot fail, because the request was already sent over the network.
            for part in codec::encode(0, request).unwrap_or_default().chunks(8) {
                let mut word = [0; 8];
                word[..part.len()].copy_from_slice(part);
                *chain = mix64(*chain ^ u64::from_le_bytes(word));
            }
        }
        *chain = mix64(*chain ^ index);
        if index == 0 {
            // The bootstrap entry, which every node has.
            *chain = 0;
            return;
        }
        // An entry must be durable before it is applied, regardless of its term.
        self.promises(Promise::Log { term: u64::MAX, index });
        let mut all = seen(&self.seen);
        all.note(self.node, What::Applied { index, chain: *chain });
        if all.agreed.is_first(index, *chain) {
            all.entry(requests, replies, index, log);
        }
    }

    fn installed(&self, index: u64, _: &ControlLog) {
        let mut all = seen(&self.seen);
        let chain = all.agreed.chain_at(index);
        *self.chain() = chain;
        all.note(self.node, What::Installed { index, chain });
        all.note(self.node, What::Sometimes("snapshot-installed"));
        all.installed.push(self.node);
    }

    fn promises(&self, promise: Promise) {
        if !self.keeps(promise) {
            let what = format!("what was promised would be lost in a power cut: {promise:?}");
            seen(&self.seen).note(self.node, What::Broken { invariant: "R4", what });
        }
    }
}
