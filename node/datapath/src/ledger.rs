//! The ledger records which ranges of which sources have verdicts, from any node.
//!
//! It is keyed by source and workload. Everything before its end offset has a verdict, so events
//! that are retried after a lost response are recognized and counted once.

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

/// Exclusive write access to the ledger. Anything read under the guard is still valid at commit
/// time.
pub struct Writing<'a> {
    store: &'a Store,
    _alone: MutexGuard<'a, ()>,
}

/// Returns the ledger key of a workload and source.
pub(super) fn ledger_name(workload: u32, source: &str) -> String {
    format!("{workload}/{source}")
}

impl Ledger {
    /// Creates the ledger of `store`. It must be the only writer of ledger entries.
    pub fn new(store: Arc<Store>) -> Self {
        Self { store, writing: Mutex::default() }
    }

    /// Returns the offset up to which a source's events in a workload have local verdicts.
    ///
    /// # Errors
    /// Fails if the store fails.
    pub fn end(&self, workload: u32, source: &str) -> Result<u64, store::Error> {
        self.store.view()?.ledger_end(&ledger_name(workload, source))
    }

    /// Returns the latest entries of a workload and source, in order.
    ///
    /// # Errors
    /// Fails if the store fails.
    pub fn latest(&self, workload: u32, source: &str) -> Result<Vec<LedgerEntry>, store::Error> {
        Ok(self.store.view()?.ledger(&ledger_name(workload, source))?.entries)
    }

    /// Acquires exclusive write access.
    pub fn writing(&self) -> Writing<'_> {
        // Commits are atomic, so poisoning is harmless.
        let alone = self.writing.lock().unwrap_or_else(PoisonError::into_inner);
        Writing { store: &self.store, _alone: alone }
    }

    /// Durably stores entries from other nodes.
    ///
    /// # Errors
    /// Fails if the store fails.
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
    /// Fails if the store fails.
    pub fn commit(&self, commit: &Commit) -> Result<(), store::Error> {
        self.store.commit(commit).map(drop)
    }

    /// Returns the entries that a job adds: one for each workload with events that are not yet in
    /// the ledger. Peers may have replicated some of the events during analysis.
    ///
    /// # Errors
    /// Fails if the store fails.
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
                    // The list is short and sorted.
                    entry.threats += u64::from(accounted.threats.contains(&row));
                }
            }
        }
        let verdicts = *hash.finalize().as_bytes();
        let new = sums.into_values().filter(|entry| entry.events > 0);
        Ok(new.map(|entry| LedgerEntry { verdicts, ..entry }).collect())
    }

    /// Trims replicated entries to the ranges that the local ledger lacks.
    ///
    /// An overlapping entry covers events that were analyzed twice, because their sender got no
    /// response and retried with more data. Request parts start at the same offsets for all owners
    /// (see [`super::split::parts`]), so both entries count the same events in the overlap and the
    /// local count can be subtracted. A node that analyzed the events in several pieces sends all
    /// of them.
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

/// Returns one summary entry per workload for a source.
///
/// # Errors
/// Fails if the store fails.
pub fn known(view: &View, source: &str) -> Result<Vec<LedgerEntry>, store::Error> {
    let mut sums = Vec::new();
    // Look up by key, since there are more sources than workloads.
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

/// Returns the part of the last `remote` entry that lies beyond the local `end`.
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
        // Two nodes may produce different findings for the same events.
        threats: all.1.saturating_sub(threats),
        ..told[told.len() - 1].clone()
    }
}
