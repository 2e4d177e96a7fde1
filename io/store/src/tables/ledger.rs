//! `ledger`: (source, end offset) → the outcome of a batch, and `ledger_heads`: source → its
//! totals.
//!
//! The ledger proves that every event has a verdict. For each byte range of a source it records the
//! number of events, the number flagged, and a hash of all verdicts. Old entries are folded into
//! one sum per source, so the totals stay exact while the file stays small.

use crate::error::check_limit;
use crate::limits::{LEDGER_FOLD_ENTRIES, MAX_KEY_BYTES, MAX_LEDGER_ENTRIES};
use crate::{Error, Result, record};
use redb::{ReadTransaction, ReadableTable, Table, TableDefinition, WriteTransaction};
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
    /// The start offset.
    pub start: u64,
    /// The end offset, exclusive.
    pub end: u64,
    /// The number of events, each of which has a verdict.
    pub events: u64,
    /// The number of flagged verdicts.
    #[serde(rename = "threats")]
    pub flagged: u64,
    /// The BLAKE3 hash of the encoded verdicts. For a folded entry, the hash of the two hashes that
    /// were combined.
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
    /// Returns the total number of events with a verdict.
    pub fn events(&self) -> u64 {
        self.folded.iter().chain(&self.entries).map(|e| e.events).sum()
    }

    /// Returns the total number of flagged verdicts.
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
    /// The number of individual entries.
    #[serde(rename = "kept")]
    entry_count: u64,
    /// The end of the accounted range.
    end: u64,
    /// The sum of the folded entries.
    folded: Option<LedgerEntry>,
}

fn key_bytes(source: &str, end: u64) -> Vec<u8> {
    let mut key = source.as_bytes().to_vec();
    key.extend(end.to_le_bytes());
    key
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
        check_limit("the name of a source", e.source.len(), MAX_KEY_BYTES)?;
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
    let mut oldest = Vec::new();
    for entry in table.range((source, 0)..=(source, u64::MAX))?.take(LEDGER_FOLD_ENTRIES as usize) {
        let (key, stored) = entry?;
        let key = key_bytes(source, key.value().1);
        oldest.push(record::open::<LedgerEntry>("ledger", VERSION, &key, stored.value())?);
    }
    for e in oldest {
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

/// Returns the end of a source's accounted range, or 0 for an unknown source.
pub(crate) fn end(txn: &ReadTransaction, source: &str) -> Result<u64> {
    Ok(head(&txn.open_table(HEADS)?, source)?.map_or(0, |h| h.end))
}

pub(crate) fn get(txn: &ReadTransaction, source: &str) -> Result<Ledger> {
    let folded = head(&txn.open_table(HEADS)?, source)?.and_then(|h| h.folded);
    let mut entries = Vec::new();
    for entry in txn.open_table(TABLE)?.range((source, 0)..=(source, u64::MAX))? {
        let (key, stored) = entry?;
        let key = key_bytes(source, key.value().1);
        entries.push(record::open("ledger", VERSION, &key, stored.value())?);
    }
    Ok(Ledger { folded, entries })
}

pub(crate) fn sources(txn: &ReadTransaction) -> Result<Vec<String>> {
    let table = txn.open_table(HEADS)?;
    table.iter()?.map(|e| Ok(e?.0.value().to_owned())).collect()
}
