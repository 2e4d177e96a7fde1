//! `ledger`: (source, end offset) → a batch's outcome, and `ledger_heads`: source → its totals.
//!
//! The ledger proves that every event has a verdict. For each byte range of a source it records the
//! number of events, the number flagged, and a hash of all verdicts. Old entries are folded into
//! one sum per source, so the totals stay exact while the file stays small.

use crate::error::check_limit;
use crate::limits::{LEDGER_FOLD_ENTRIES, MAX_KEY_BYTES, MAX_LEDGER_ENTRIES};
use crate::{Error, Result, StoreView, record};
use redb::{ReadableTable, Table, TableDefinition, WriteTransaction};
use serde::{Deserialize, Serialize};

pub(crate) const TABLE: TableDefinition<(&str, u64), &[u8]> = TableDefinition::new("ledger");
pub(crate) const HEADS: TableDefinition<&str, &[u8]> = TableDefinition::new("ledger_heads");
/// The format version of both record types.
pub const VERSION: u8 = 1;

/// The outcome of one byte range of a source.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LedgerEntry {
    /// A name that identifies the run, source and segment.
    pub source: String,
    pub start: u64,
    /// The end offset, exclusive.
    pub end: u64,
    /// The number of events, each of which has a verdict.
    pub events: u64,
    pub flagged: u64,
    /// The BLAKE3 hash of the encoded verdicts, or of the two combined hashes in a folded entry.
    pub verdicts: [u8; 32],
}

/// The ledger of one source.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Ledger {
    /// The sum of all entries older than `entries`.
    pub folded: Option<LedgerEntry>,
    /// The most recent entries, in order.
    pub entries: Vec<LedgerEntry>,
}

impl Ledger {
    pub fn events(&self) -> u64 {
        self.folded.iter().chain(&self.entries).map(|e| e.events).sum()
    }

    pub fn flagged(&self) -> u64 {
        self.folded.iter().chain(&self.entries).map(|e| e.flagged).sum()
    }

    /// Returns the end of the source's accounted range.
    pub fn end(&self) -> u64 {
        self.entries.last().or(self.folded.as_ref()).map_or(0, |e| e.end)
    }
}

/// The totals of one source.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct LedgerHead {
    entry_count: u64,
    /// The end of the accounted range.
    end: u64,
    folded: Option<LedgerEntry>,
}

fn key_bytes(source: &str, end: u64) -> Vec<u8> {
    [source.as_bytes(), &end.to_le_bytes()].concat()
}

fn entries(
    table: &impl ReadableTable<(&'static str, u64), &'static [u8]>,
    source: &str,
    limit: usize,
) -> Result<Vec<LedgerEntry>> {
    let mut entries = Vec::new();
    for entry in table.range((source, 0)..=(source, u64::MAX))?.take(limit) {
        let (key, stored) = entry?;
        let key = key_bytes(source, key.value().1);
        entries.push(record::open("ledger", VERSION, &key, stored.value())?);
    }
    Ok(entries)
}

fn head(
    table: &impl ReadableTable<&'static str, &'static [u8]>,
    source: &str,
) -> Result<Option<LedgerHead>> {
    let Some(stored) = table.get(source)? else { return Ok(None) };
    record::open("ledger_heads", VERSION, source.as_bytes(), stored.value()).map(Some)
}

/// Appends entries, and returns the number skipped because their range was already accounted for.
pub(crate) fn write(txn: &WriteTransaction, entries: &[LedgerEntry]) -> Result<u64> {
    let mut stale = 0;
    let mut table = txn.open_table(TABLE)?;
    let mut heads = txn.open_table(HEADS)?;
    for e in entries {
        check_limit("bytes in a source name", e.source.len(), MAX_KEY_BYTES)?;
        let mut h = head(&heads, &e.source)?.unwrap_or_default();
        if e.end <= h.end {
            stale += 1;
            continue;
        }
        if e.start < h.end {
            let (start, end, accounted) = (e.start, e.end, h.end);
            return Err(Error::Overlap { name: e.source.clone(), start, end, accounted });
        }
        let sealed = record::seal(VERSION, &key_bytes(&e.source, e.end), e)?;
        table.insert((e.source.as_str(), e.end), sealed.as_slice())?;
        h.entry_count += 1;
        h.end = e.end;
        if h.entry_count > MAX_LEDGER_ENTRIES + LEDGER_FOLD_ENTRIES {
            fold(&mut table, &e.source, &mut h)?;
        }
        let sealed = record::seal(VERSION, e.source.as_bytes(), &h)?;
        heads.insert(e.source.as_str(), sealed.as_slice())?;
    }
    Ok(stale)
}

/// Folds the oldest entries of a source into its sum.
fn fold(table: &mut Table<(&str, u64), &[u8]>, source: &str, head: &mut LedgerHead) -> Result<()> {
    for e in entries(table, source, LEDGER_FOLD_ENTRIES as usize)? {
        table.remove((source, e.end))?;
        head.entry_count -= 1;
        head.folded = Some(match head.folded.take() {
            None => e,
            Some(sum) => LedgerEntry {
                source: sum.source,
                start: sum.start,
                end: e.end,
                events: sum.events + e.events,
                flagged: sum.flagged + e.flagged,
                verdicts: *blake3::hash(&[sum.verdicts, e.verdicts].concat()).as_bytes(),
            },
        });
    }
    Ok(())
}

impl StoreView {
    pub fn ledger(&self, source: &str) -> Result<Ledger> {
        let folded = head(&self.txn.open_table(HEADS)?, source)?.and_then(|h| h.folded);
        Ok(Ledger { folded, entries: entries(&self.txn.open_table(TABLE)?, source, usize::MAX)? })
    }

    /// Returns the sorted names of the sources in the ledger.
    pub fn ledger_sources(&self) -> Result<Vec<String>> {
        let table = self.txn.open_table(HEADS)?;
        table.iter()?.map(|e| Ok(e?.0.value().to_owned())).collect()
    }

    /// Returns the first name in the ledger that does not sort before `from`.
    pub fn next_ledger_source(&self, from: &str) -> Result<Option<String>> {
        let table = self.txn.open_table(HEADS)?;
        let first = table.range(from..)?.next().transpose()?;
        Ok(first.map(|(name, _)| name.value().to_owned()))
    }

    /// Returns the end of a source's accounted range, or 0 for an unknown source.
    pub fn ledger_end(&self, source: &str) -> Result<u64> {
        Ok(head(&self.txn.open_table(HEADS)?, source)?.map_or(0, |h| h.end))
    }
}
