//! The ledger of a node: which ranges of which sources have verdicts, from any node.
//!
//! It is kept by source and workload. Everything before its end has a verdict: events that are sent
//! again after a lost answer are recognised by their offset and counted once.

use super::keeper::Job;
use actors::detection::recorder::Accounted;
use regions::control_log::limits::WORKLOADS;
use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use store::{Commit, LedgerEntry, Store, View};

/// The ledger in a node's store.
pub struct Ledger {
    store: Arc<Store>,
    writing: Mutex<()>,
}

/// The right to write to the ledger. While somebody has it nobody else adds to it: what was read
/// still holds when it is committed.
pub struct Writing<'a> {
    store: &'a Store,
    _alone: MutexGuard<'a, ()>,
}

/// What a source's events of one workload are kept under.
pub(super) fn ledger_name(workload: u32, source: &str) -> String {
    format!("{workload}/{source}")
}

impl Ledger {
    /// The one in this store, which nobody else writes to.
    pub fn new(store: Arc<Store>) -> Self {
        Self { store, writing: Mutex::default() }
    }

    /// Up to where a source's events of a workload have verdicts on this disk.
    ///
    /// # Errors
    /// When the store fails.
    pub fn end(&self, workload: u32, source: &str) -> Result<u64, store::Error> {
        self.store.view()?.ledger_end(&ledger_name(workload, source))
    }

    /// The latest entries of a source's events of a workload, in order.
    ///
    /// # Errors
    /// When the store fails.
    pub fn latest(&self, workload: u32, source: &str) -> Result<Vec<LedgerEntry>, store::Error> {
        Ok(self.store.view()?.ledger(&ledger_name(workload, source))?.entries)
    }

    /// Waits until nobody else writes to it.
    pub fn writing(&self) -> Writing<'_> {
        // The disk has all of a commit or nothing, also when somebody panicked.
        let alone = self.writing.lock().unwrap_or_else(PoisonError::into_inner);
        Writing { store: &self.store, _alone: alone }
    }

    /// Stores entries of other nodes, on disk when it returns.
    ///
    /// # Errors
    /// When the store fails.
    pub fn keep(&self, told: Vec<LedgerEntry>) -> Result<(), store::Error> {
        let writing = self.writing();
        let ledger = writing.clipped(told)?;
        if ledger.is_empty() {
            return Ok(());
        }
        writing.commit(&Commit { ledger, durable: true, ..Commit::default() })
    }
}

impl Writing<'_> {
    /// # Errors
    /// When the store fails.
    pub fn commit(&self, commit: &Commit) -> Result<(), store::Error> {
        self.store.commit(commit).map(drop)
    }

    /// What a job adds to the ledger, by its batches: an entry for each workload of which it has
    /// events that are not accounted for. Others may have told of some while they were judged.
    ///
    /// # Errors
    /// When the store fails.
    pub fn added(
        &self,
        job: &Job,
        accounted: &[Accounted],
    ) -> Result<Vec<LedgerEntry>, store::Error> {
        let (view, (from, end)) = (self.store.view()?, job.range);
        let mut sums: BTreeMap<u32, LedgerEntry> = BTreeMap::new();
        let mut hash = blake3::Hasher::new();
        for (events, accounted) in job.events.iter().zip(accounted) {
            hash.update(&accounted.verdicts.to_le_bytes());
            for (row, (workload, offset)) in (0u32..).zip(events) {
                let entry = match sums.entry(*workload) {
                    Entry::Occupied(entry) => entry.into_mut(),
                    Entry::Vacant(entry) => {
                        let source = ledger_name(*workload, &job.source);
                        let start = view.ledger_end(&source)?.max(from);
                        let (events, threats, verdicts) = (0, 0, [0; 32]);
                        entry.insert(LedgerEntry { source, start, end, events, threats, verdicts })
                    }
                };
                if *offset >= entry.start {
                    entry.events += 1;
                    // Threats are few, and in order.
                    entry.threats += u64::from(accounted.threats.contains(&row));
                }
            }
        }
        let verdicts = *hash.finalize().as_bytes();
        let new = sums.into_values().filter(|entry| entry.events > 0);
        Ok(new.map(|entry| LedgerEntry { verdicts, ..entry }).collect())
    }

    /// What entries of other nodes say that the ledger in a store does not have yet.
    ///
    /// An entry that reaches into what is known is of events that were judged twice: their sender
    /// had no answer and came again with more. Both ranges count all events between the same
    /// offsets, since parts of requests begin alike for all owners (see [`super::split::parts`]);
    /// so what is known of them from there on is taken off. A node that judged them piece by piece
    /// tells all pieces.
    fn clipped(&self, mut entries: Vec<LedgerEntry>) -> Result<Vec<LedgerEntry>, store::Error> {
        entries.sort_by(|a, b| (&a.source, a.start, a.end).cmp(&(&b.source, b.start, b.end)));
        let (view, mut left) = (self.store.view()?, Vec::with_capacity(entries.len()));
        for told in entries.chunk_by(|a, b| a.source == b.source) {
            let end = view.ledger_end(&told[0].source)?;
            for (at, entry) in told.iter().enumerate().filter(|(_, entry)| entry.end > end) {
                if entry.start >= end {
                    left.push(entry.clone());
                } else {
                    let known = view.ledger(&entry.source)?.entries;
                    left.push(behind(end, &known, &told[..=at]));
                }
            }
        }
        Ok(left)
    }
}

/// What is known of a source, by workload: one sum for each.
///
/// # Errors
/// When the store fails.
pub fn known(view: &View, source: &str) -> Result<Vec<LedgerEntry>, store::Error> {
    let mut sums = Vec::new();
    // Looked up by name: a node knows more sources than there are workloads.
    for workload in 0..WORKLOADS as u32 {
        let name = ledger_name(workload, source);
        if view.ledger_end(&name)? == 0 {
            continue;
        }
        let ledger = view.ledger(&name)?;
        let first = ledger.folded.iter().chain(&ledger.entries).next();
        sums.push(LedgerEntry {
            start: first.map_or(0, |e| e.start),
            end: ledger.end(),
            events: ledger.events(),
            threats: ledger.threats(),
            verdicts: [0; 32],
            source: name,
        });
    }
    Ok(sums)
}

/// What lies behind the `end` of what is known, by the last of some entries that were told.
fn behind(end: u64, known: &[LedgerEntry], told: &[LedgerEntry]) -> LedgerEntry {
    let within = |offset: u64| known.iter().any(|k| k.start < offset && offset < k.end);
    let mut first = told.len() - 1;
    while first > 0 && within(told[first].start) && told[first - 1].end == told[first].start {
        first -= 1;
    }
    let both = known.iter().filter(|k| k.start >= told[first].start);
    let (events, threats) = both.fold((0, 0), |sum, k| (sum.0 + k.events, sum.1 + k.threats));
    let all = told[first..].iter();
    let all = all.fold((0, 0), |sum, e| (sum.0 + e.events, sum.1 + e.threats));
    LedgerEntry {
        start: end,
        events: all.0.saturating_sub(events),
        // Two nodes need not find the same.
        threats: all.1.saturating_sub(threats),
        ..told[told.len() - 1].clone()
    }
}
