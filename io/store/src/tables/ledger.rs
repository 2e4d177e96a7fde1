//! `ledger`: (source, end offset) → a batch's outcome, and `ledger_heads`: source → its totals.
//!
//! The ledger proves that every event has a verdict. For each byte range of a source it records the
//! number of events, the number flagged, and a hash of all verdicts. Old entries are folded into
//! one sum per source, so the totals stay exact while the file stays small.

use crate::error::check_limit;
use crate::limits::{
    LEDGER_FOLD_DAYS, LEDGER_FOLD_ENTRIES, LEDGER_RETENTION_DAYS, MAX_KEY_BYTES, MAX_LEDGER_ENTRIES,
};
use crate::tables::checkpoints;
use crate::{Error, Result, StoreView, record};
use domain::{Timestamp, codec};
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

impl LedgerEntry {
    /// Returns the sum of this entry and the `next` one of its source.
    fn followed_by(self, next: &Self) -> Self {
        Self {
            end: next.end,
            events: self.events + next.events,
            flagged: self.flagged + next.flagged,
            verdicts: *blake3::hash(&[self.verdicts, next.verdicts].concat()).as_bytes(),
            ..self
        }
    }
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
        self.folded.iter().chain(&self.entries).map(|entry| entry.events).sum()
    }

    pub fn flagged(&self) -> u64 {
        self.folded.iter().chain(&self.entries).map(|entry| entry.flagged).sum()
    }

    /// Returns the end of the source's accounted range.
    pub fn end(&self) -> u64 {
        self.entries.last().or(self.folded.as_ref()).map_or(0, |entry| entry.end)
    }
}

/// The totals of one source.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct LedgerHead {
    /// The number of entries that are not folded yet.
    entry_count: u64,
    /// The end of the accounted range.
    end: u64,
    folded: Option<LedgerEntry>,
}

/// Returns the form of a key that the record's checksum covers.
fn key_bytes(source: &str, end: u64) -> Vec<u8> {
    [source.as_bytes(), &end.to_le_bytes()].concat()
}

fn read_entries(
    table: &impl ReadableTable<(&'static str, u64), &'static [u8]>,
    source: &str,
    limit: usize,
) -> Result<Vec<LedgerEntry>> {
    let mut entries = Vec::new();
    for entry in table.range((source, 0)..=(source, u64::MAX))?.take(limit) {
        let (key, stored) = entry?;
        let (_, end) = key.value();
        entries.push(record::open("ledger", VERSION, &key_bytes(source, end), stored.value())?);
    }
    Ok(entries)
}

fn read_head(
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
    for entry in entries {
        check_limit("bytes in a source name", entry.source.len(), MAX_KEY_BYTES)?;
        let mut head = read_head(&heads, &entry.source)?.unwrap_or_default();
        if entry.end <= head.end {
            stale += 1;
            continue;
        }
        if entry.start < head.end {
            return Err(Error::Overlap {
                name: entry.source.clone(),
                start: entry.start,
                end: entry.end,
                accounted: head.end,
            });
        }

        let sealed = record::seal(VERSION, &key_bytes(&entry.source, entry.end), entry)?;
        table.insert((entry.source.as_str(), entry.end), sealed.as_slice())?;

        head.entry_count += 1;
        head.end = entry.end;
        if head.entry_count > MAX_LEDGER_ENTRIES + LEDGER_FOLD_ENTRIES {
            fold(&mut table, &entry.source, &mut head)?;
        }
        let sealed = record::seal(VERSION, entry.source.as_bytes(), &head)?;
        heads.insert(entry.source.as_str(), sealed.as_slice())?;
    }
    Ok(stale)
}

/// Folds the oldest entries of a source into its sum.
fn fold(table: &mut Table<(&str, u64), &[u8]>, source: &str, head: &mut LedgerHead) -> Result<()> {
    for entry in read_entries(table, source, LEDGER_FOLD_ENTRIES as usize)? {
        table.remove((source, entry.end))?;
        head.entry_count -= 1;
        head.folded = Some(match head.folded.take() {
            None => entry,
            Some(sum) => sum.followed_by(&entry),
        });
    }
    Ok(())
}

/// Returns the name of the checkpoint that notes since when a source's ledger has had its end.
fn idle_checkpoint(source: &str) -> String {
    format!("ledger-idle/{:.32}", blake3::hash(source.as_bytes()).to_hex())
}

/// Notes which of `sources` are idle. The entries of those that have been so for days are folded,
/// and their totals are deleted once no sender will resume them.
pub(crate) fn expire(
    txn: &WriteTransaction,
    view: &StoreView,
    sources: &[String],
    now: Timestamp,
) -> Result<()> {
    let mut table = txn.open_table(TABLE)?;
    let mut heads = txn.open_table(HEADS)?;
    let mut noted = Vec::new();
    let mut forgotten = Vec::new();

    for source in sources {
        let Some(mut head) = read_head(&heads, source)? else { continue };
        let name = idle_checkpoint(source);
        let known = view.checkpoint(&name)?;
        let known = known.and_then(|bytes| codec::decode::<(u64, Timestamp)>(VERSION, &bytes).ok());
        let Some((_, since)) = known.filter(|(end, _)| *end == head.end) else {
            noted.extend(codec::encode(VERSION, &(head.end, now)).ok().map(|bytes| (name, bytes)));
            continue;
        };

        let idle_days = now.since(since) / 86_400.0;
        if idle_days >= LEDGER_FOLD_DAYS && head.entry_count > 0 {
            for _ in 0..head.entry_count.div_ceil(LEDGER_FOLD_ENTRIES) {
                fold(&mut table, source, &mut head)?;
            }
            let sealed = record::seal(VERSION, source.as_bytes(), &head)?;
            heads.insert(source.as_str(), sealed.as_slice())?;
        }
        if idle_days >= LEDGER_RETENTION_DAYS {
            heads.remove(source.as_str())?;
            forgotten.push(name);
        }
    }
    checkpoints::write(txn, &noted, &forgotten)
}

impl StoreView {
    pub fn ledger(&self, source: &str) -> Result<Ledger> {
        let head = read_head(&self.txn.open_table(HEADS)?, source)?;
        let entries = read_entries(&self.txn.open_table(TABLE)?, source, usize::MAX)?;
        Ok(Ledger { folded: head.and_then(|head| head.folded), entries })
    }

    /// Returns the sorted names of the sources in the ledger.
    pub fn ledger_sources(&self) -> Result<Vec<String>> {
        let table = self.txn.open_table(HEADS)?;
        table
            .iter()?
            .map(|entry| {
                let (source, _) = entry?;
                Ok(source.value().to_owned())
            })
            .collect()
    }

    /// Returns the first name in the ledger that does not sort before `from`.
    pub fn next_ledger_source(&self, from: &str) -> Result<Option<String>> {
        let table = self.txn.open_table(HEADS)?;
        let first = table.range(from..)?.next().transpose()?;
        Ok(first.map(|(name, _)| name.value().to_owned()))
    }

    /// Returns the end of a source's accounted range, or 0 for an unknown source.
    pub fn ledger_end(&self, source: &str) -> Result<u64> {
        let head = read_head(&self.txn.open_table(HEADS)?, source)?;
        Ok(head.map_or(0, |head| head.end))
    }
}
