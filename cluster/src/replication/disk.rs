//! `threats.redb`: the records by id, the tombstones, and the peers' acknowledgments. Every commit
//! is durable before it is acknowledged.

use super::Error;
use super::limits::CACHE_BYTES;
use redb::{ReadableTable, StorageBackend, TableDefinition, WriteTransaction};
use regions::clock::Stamp;
use regions::threats::collection::{Marks, Tombstones};
use regions::threats::{Handling, Record, ThreatState};
use std::path::Path;
use store::database::{Database, Schema};
use store::{Result, record};
use threat::ThreatId;

const THREATS: TableDefinition<u128, &[u8]> = TableDefinition::new("threats");
/// The garbage collection metadata, stored under [`GC_METADATA_KEY`].
const MARKS: TableDefinition<u8, &[u8]> = TableDefinition::new("marks");
const MARKS_KEY: u8 = 0;
const MARKS_VERSION: u8 = 1;
/// The closing stamp of each collected finding, by id.
const TOMBSTONES: TableDefinition<u128, &[u8]> = TableDefinition::new("tombstones");
const TOMBSTONE_VERSION: u8 = 1;
const SCHEMA: Schema = Schema { first: 1, steps: &[number, remember], create };

/// The record version with a sequence number.
const VERSION: u8 = 2;
/// The record version without one.
const UNNUMBERED: u8 = 1;

fn create(txn: &WriteTransaction) -> Result<()> {
    txn.open_table(THREATS)?;
    txn.open_table(MARKS)?;
    txn.open_table(TOMBSTONES)?;
    Ok(())
}

/// Migrates schema 1 to 2: gives each record sequence number 0. No peer has acknowledged any of
/// them.
fn number(txn: &WriteTransaction) -> Result<()> {
    let mut table = txn.open_table(THREATS)?;
    let mut keys = Vec::new();
    for entry in table.iter()? {
        keys.push(entry?.0.value());
    }
    for key in keys {
        let Some(threat) = table.get(key)?.map(|stored| {
            let threat = record::open("threats", UNNUMBERED, &key.to_be_bytes(), stored.value());
            threat.and_then(|threat: Record| seal(&threat, 0))
        }) else {
            continue;
        };
        table.insert(key, threat?.1.as_slice())?;
    }
    Ok(())
}

/// Migrates schema 2 to 3: adds the tombstone table.
fn remember(txn: &WriteTransaction) -> Result<()> {
    txn.open_table(TOMBSTONES)?;
    Ok(())
}

/// A key and its sealed record.
pub(super) type Sealed = (u128, Vec<u8>);

/// The contents of one commit.
#[derive(Default)]
pub(super) struct Changes {
    /// Tombstone changes. Their records are deleted before `records` are written.
    pub buried: Tombstones,
    pub records: Vec<Sealed>,
    pub marks: Option<Marks>,
}

impl Changes {
    pub fn is_empty(&self) -> bool {
        self.buried.is_empty() && self.records.is_empty() && self.marks.is_none()
    }
}

/// Seals a record with its sequence number.
pub(super) fn seal(threat: &Record, sequence: u64) -> Result<Sealed> {
    let key = threat.id.0;
    Ok((key, record::seal(VERSION, &key.to_be_bytes(), &(sequence, threat))?))
}

/// The findings database.
pub(super) struct ThreatDisk(Database);

impl ThreatDisk {
    pub fn open(path: &Path) -> Result<Self> {
        Ok(Self(Database::open(path, &SCHEMA, CACHE_BYTES)?))
    }

    pub fn with_backend(backend: impl StorageBackend) -> Result<Self> {
        Ok(Self(Database::with_backend(backend, &SCHEMA)?))
    }

    /// Commits the changes atomically and durably.
    pub fn store(&self, changes: &Changes) -> Result<()> {
        self.0.write(true, |txn| {
            let mut table = txn.open_table(THREATS)?;
            if !changes.buried.is_empty() {
                let mut tombstones = txn.open_table(TOMBSTONES)?;
                for (id, closed) in &changes.buried {
                    table.remove(id.0)?;
                    let Some(closed) = closed else {
                        tombstones.remove(id.0)?;
                        continue;
                    };
                    let sealed = record::seal(TOMBSTONE_VERSION, &id.0.to_be_bytes(), closed)?;
                    tombstones.insert(id.0, sealed.as_slice())?;
                }
            }
            for (key, sealed) in &changes.records {
                table.insert(key, sealed.as_slice())?;
            }
            if let Some(marks) = &changes.marks {
                let sealed = record::seal(MARKS_VERSION, &[MARKS_KEY], marks)?;
                txn.open_table(MARKS)?.insert(MARKS_KEY, sealed.as_slice())?;
            }
            Ok(())
        })
    }

    /// Loads everything into `state` and returns the latest stamp.
    pub fn load(&self, state: &mut ThreatState) -> std::result::Result<Stamp, Error> {
        let corrupt = |what: String| store::Error::Corrupt { what };
        let mut read = || -> Result<Stamp> {
            let txn = self.0.read()?;
            let mut last = Stamp::default();
            let marks = match txn.open_table(MARKS)?.get(MARKS_KEY)? {
                Some(stored) => record::open("marks", MARKS_VERSION, &[MARKS_KEY], stored.value())?,
                None => Marks::default(),
            };
            // Collect first and build in bulk: inserting in order leaves B-tree nodes half empty.
            let mut tombstones = Vec::new();
            for entry in txn.open_table(TOMBSTONES)?.iter()? {
                let (key, stored) = entry?;
                let (id, stored) = (key.value(), stored.value());
                let closed =
                    record::open("tombstones", TOMBSTONE_VERSION, &id.to_be_bytes(), stored)?;
                tombstones.push((ThreatId(id), closed));
            }
            state.resume(marks, tombstones.into_iter().collect());
            for entry in txn.open_table(THREATS)?.iter()? {
                let (key, stored) = entry?;
                let key = key.value();
                let (sequence, record): (u64, Record) =
                    record::open("threats", VERSION, &key.to_be_bytes(), stored.value())?;
                last = last.max(record.handling().and_then(Handling::last).unwrap_or_default());
                state.restore(record, sequence).map_err(|e| corrupt(e.to_string()))?;
            }
            Ok(last)
        };
        Ok(read()?)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::member::tests::record as threat;
    use ::threat::Timestamp;
    use regions::threats::Count;
    use store::sim::SimDisk;

    /// Creates schema 1, which has no sequence numbers or metadata.
    fn first(txn: &WriteTransaction) -> Result<()> {
        let mut table = txn.open_table(THREATS)?;
        for n in 0..3 {
            let (key, record) = (threat(n).id.0, threat(n));
            let sealed = record::seal(UNNUMBERED, &key.to_be_bytes(), &record)?;
            table.insert(key, sealed.as_slice())?;
        }
        Ok(())
    }

    #[test]
    fn records_without_numbers_get_one_and_what_others_have_is_kept() {
        let disk = SimDisk::new(1);
        let old = Schema { first: 1, steps: &[], create: first };
        drop(Database::with_backend(disk.backend(), &old).unwrap());
        let open = || {
            let disk = ThreatDisk::with_backend(disk.backend()).unwrap();
            let mut state = ThreatState::new([1; 32]);
            disk.load(&mut state).unwrap();
            (disk, state)
        };
        let (file, mut state) = open();
        assert_eq!((state.len(), state.get(threat(2).id)), (3, Some(&threat(2))));
        // No peer has acknowledged anything until a sync completes.
        state.told(2, state.mark(Timestamp::from_micros(9)), Timestamp::from_micros(9));
        let mut grown = threat(1);
        grown.count(Count { source: 9, segment: 0, offset: 1, verdicts: 1 });
        state.take(grown.clone()).unwrap();
        let mut changes = Changes { marks: state.take_marks(), ..Changes::default() };
        assert!(changes.marks.is_some());
        state.take_unstored(|r, sequence| changes.records.push(seal(r, sequence).unwrap()));
        changes.buried.insert(threat(0).id, Some(Stamp::default()));
        file.store(&changes).unwrap();
        drop(file);
        let (_file, mut again) = open();
        assert_eq!((again.len(), again.get(grown.id)), (2, Some(&grown)));
        again.told(3, again.mark(Timestamp::from_micros(9)), Timestamp::from_micros(9));
        assert_ne!(again.take_marks(), Some(Marks::default()));
    }
}
