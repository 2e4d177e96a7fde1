//! The ledger records which ranges of which sources have verdicts, from any node.
//!
//! It is keyed by source and slice. Every event of the slice before its end offset has a verdict,
//! so events that are retried after a lost response are recognized and counted once. A slice is:
//!
//! - [`WHOLE_SOURCE`] for a site, whose divisions have always analyzed a range before it does;
//! - a part of a [layout](crate::recovery::layout) for a division, which receives only some of the
//!   events;
//! - the workload of a division that a sender has named itself;
//! - the [entity's slice](entity_slice) in entries that were stored before there were sites.
//!
//! The store keeps the latest entries of each key, and *folds* older ones into a single sum.

pub use crate::recovery::layout::WHOLE_SOURCE;

use crate::recovery::job::Job;
use actors::detection::recorder::BatchReceipt;
use coordination::spread::SHARDS_PER_WORKLOAD;
use domain::{Event, lock};
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard};
use store::{Commit, LedgerEntry, Store, StoreView};

/// Returns the number of the shared workload that contains an event's entity, among `shards`
/// shards.
pub fn entity_slice(event: &Event, shards: usize) -> u32 {
    event.entity_id().shard(shards) as u32 / SHARDS_PER_WORKLOAD
}

/// The ledger in a node's store.
pub struct Ledger {
    store: Arc<Store>,
    write_lock: Mutex<()>,
}

/// Exclusive write access to the ledger. Anything read under it is still valid at commit time.
pub struct LedgerGuard<'a> {
    store: &'a Store,
    _guard: MutexGuard<'a, ()>,
}

pub(crate) fn ledger_key(slice: u32, source: &str) -> String {
    format!("{slice}/{source}")
}

impl Ledger {
    /// Creates the ledger of `store`. It must be the only writer of ledger entries.
    pub fn new(store: Arc<Store>) -> Self {
        Self { store, write_lock: Mutex::default() }
    }

    pub const fn store(&self) -> &Arc<Store> {
        &self.store
    }

    /// Returns the offset up to which a source's events in a slice have local verdicts.
    pub fn end(&self, slice: u32, source: &str) -> Result<u64, store::Error> {
        self.store.view()?.ledger_end(&ledger_key(slice, source))
    }

    /// Returns the latest entries of a slice and source, in order.
    pub fn latest(&self, slice: u32, source: &str) -> Result<Vec<LedgerEntry>, store::Error> {
        Ok(self.store.view()?.ledger(&ledger_key(slice, source))?.entries)
    }

    pub fn lock(&self) -> LedgerGuard<'_> {
        // Commits are atomic, so poisoning is harmless.
        LedgerGuard { store: &self.store, _guard: lock(&self.write_lock) }
    }

    /// Durably stores entries from other nodes.
    pub fn merge_remote(&self, remote: Vec<LedgerEntry>) -> Result<(), store::Error> {
        let guard = self.lock();
        let ledger = guard.trim_overlap(remote)?;
        if ledger.is_empty() {
            return Ok(());
        }
        guard.commit(&Commit { ledger, durable: true, ..Commit::default() })
    }
}

impl LedgerGuard<'_> {
    pub fn commit(&self, commit: &Commit) -> Result<(), store::Error> {
        self.store.commit(commit).map(drop)
    }

    /// Returns the entry that a job adds, if it has events that are not yet in the ledger. Peers
    /// may have replicated some of them during the analysis.
    pub fn entry_for(
        &self,
        job: &Job,
        receipts: &[BatchReceipt],
    ) -> Result<Option<LedgerEntry>, store::Error> {
        let source = ledger_key(job.slice, &job.source);
        let start = self.store.view()?.ledger_end(&source)?.max(job.range.start);

        let mut events = 0;
        let mut flagged = 0;
        let mut hash = blake3::Hasher::new();
        for (batch, receipt) in job.events.iter().zip(receipts) {
            hash.update(&receipt.verdicts.to_le_bytes());
            for (row, _) in (0u32..).zip(batch).filter(|(_, event)| event.offset >= start) {
                events += 1;
                // The list is short and sorted.
                flagged += u64::from(receipt.flagged.contains(&row));
            }
        }

        let verdicts = *hash.finalize().as_bytes();
        let entry = LedgerEntry { source, start, end: job.range.end, events, flagged, verdicts };
        Ok((events > 0).then_some(entry))
    }

    /// Trims replicated entries to the ranges that the local ledger lacks.
    ///
    /// An overlapping entry covers events that were analyzed twice, because their sender got no
    /// response and retried with more data. Request parts start at the same offsets for all owners
    /// (see [`crate::protocol::split::parts`]), so both entries count the same events in the
    /// overlap and the local count can be subtracted. A node that analyzed the events in several
    /// pieces sends all of them.
    fn trim_overlap(
        &self,
        mut entries: Vec<LedgerEntry>,
    ) -> Result<Vec<LedgerEntry>, store::Error> {
        entries.sort_by(|a, b| (&a.source, a.start, a.end).cmp(&(&b.source, b.start, b.end)));

        let view = self.store.view()?;
        let mut trimmed = Vec::with_capacity(entries.len());
        for remote in entries.chunk_by(|a, b| a.source == b.source) {
            let end = view.ledger_end(&remote[0].source)?;
            for (at, entry) in remote.iter().enumerate().filter(|(_, entry)| entry.end > end) {
                if entry.start >= end {
                    trimmed.push(entry.clone());
                } else {
                    let local = view.ledger(&entry.source)?.entries;
                    trimmed.push(suffix_after(end, &local, &remote[..=at]));
                }
            }
        }
        Ok(trimmed)
    }
}

/// Returns the slices that have entries. It skips over their sources, which are far more.
pub fn slices(view: &StoreView) -> Result<Vec<u32>, store::Error> {
    let mut slices = Vec::new();
    let mut from = String::new();
    while let Some(key) = view.next_ledger_source(&from)? {
        let slice = key.split_once('/').map_or(&*key, |(slice, _)| slice);
        slices.extend(slice.parse::<u32>());
        // Keys are `slice/source`, and `0` is the character after `/`, so this sorts right after
        // all keys of the slice.
        from = format!("{slice}0");
    }
    slices.sort_unstable();
    Ok(slices)
}

/// Returns one summary entry per slice for a source.
pub fn summarize(view: &StoreView, source: &str) -> Result<Vec<LedgerEntry>, store::Error> {
    let mut sums = Vec::new();
    for slice in slices(view)? {
        let name = ledger_key(slice, source);
        if view.ledger_end(&name)? == 0 {
            continue;
        }

        let ledger = view.ledger(&name)?;
        let first = ledger.folded.iter().chain(&ledger.entries).next();
        sums.push(LedgerEntry {
            start: first.map_or(0, |entry| entry.start),
            end: ledger.end(),
            events: ledger.events(),
            flagged: ledger.flagged(),
            verdicts: [0; 32],
            source: name,
        });
    }
    Ok(sums)
}

/// Returns the end of a source in each of the `slices` that has entries for it.
pub fn ends(
    view: &StoreView,
    source: &str,
    slices: &[u32],
) -> Result<BTreeMap<u32, u64>, store::Error> {
    let mut ends = BTreeMap::new();
    for &slice in slices {
        let end = view.ledger_end(&ledger_key(slice, source))?;
        if end > 0 {
            ends.insert(slice, end);
        }
    }
    Ok(ends)
}

/// Returns the entries of a source that end after the offset `from`, in all slices.
pub fn entries_after(
    view: &StoreView,
    source: &str,
    from: u64,
) -> Result<Vec<LedgerEntry>, store::Error> {
    let mut later = Vec::new();
    for slice in slices(view)? {
        let entries = view.ledger(&ledger_key(slice, source))?.entries;
        later.extend(entries.into_iter().filter(|entry| entry.end > from));
    }
    Ok(later)
}

/// Returns the part of the last `remote` entry that lies beyond the local `end`. Its counts are the
/// remote ones minus the local ones, both summed from the same offset. For example, 10 local events
/// in 0..100 and 14 remote ones in 0..150 leave 4 in 100..150.
fn suffix_after(end: u64, local: &[LedgerEntry], remote: &[LedgerEntry]) -> LedgerEntry {
    // Go back to an offset at which no local entry is cut, so that both sides count from there.
    let cuts_local_entry =
        |offset: u64| local.iter().any(|entry| entry.start < offset && offset < entry.end);
    let mut first = remote.len() - 1;
    while first > 0
        && cuts_local_entry(remote[first].start)
        && remote[first - 1].end == remote[first].start
    {
        first -= 1;
    }

    let overlap = || local.iter().filter(|entry| entry.start >= remote[first].start);
    let remainder = |count: fn(&LedgerEntry) -> u64| {
        let total: u64 = remote[first..].iter().map(count).sum();
        total.saturating_sub(overlap().map(count).sum())
    };
    LedgerEntry {
        start: end,
        events: remainder(|entry| entry.events),
        // This is approximate: two nodes may flag different events of the same range.
        flagged: remainder(|entry| entry.flagged),
        ..remote[remote.len() - 1].clone()
    }
}
