//! `threats.redb`: the records by id, the tombstones, and the peers' acknowledgments. Every commit
//! is durable before it is acknowledged.
//!
//! Each value has a checksum that also covers its key. A record's *sequence number* is the position
//! of its last change on this node, which peers acknowledge.
//!
//! A *tombstone* remains of a closed finding that garbage collection has removed. It holds the
//! stamp of the closing, so that a stale copy from a peer cannot reopen the finding.

use super::limits::CACHE_BYTES;
use coordination::clock::Stamp;
use coordination::findings::gc::{GcMetadata, TombstoneChanges};
use coordination::findings::{FindingReplica, ReplicatedFinding};
use domain::FindingId;
use redb::{ReadTransaction, ReadableTable, StorageBackend, TableDefinition, WriteTransaction};
use std::collections::BTreeMap;
use std::path::Path;
use store::database::{Database, Schema};
use store::{Result, record};

const FINDINGS: TableDefinition<u128, &[u8]> = TableDefinition::new("threats");
/// The garbage collection metadata, stored under [`GC_METADATA_KEY`].
const GC_METADATA: TableDefinition<u8, &[u8]> = TableDefinition::new("marks");
const GC_METADATA_KEY: u8 = 0;
const GC_METADATA_VERSION: u8 = 1;
/// The closing stamp of each collected finding, by id.
const TOMBSTONES: TableDefinition<u128, &[u8]> = TableDefinition::new("tombstones");
const TOMBSTONE_VERSION: u8 = 1;
const SCHEMA: Schema = Schema {
    first: 1,
    steps: &[add_sequence_numbers, add_tombstones],
    tables: &[&FINDINGS, &GC_METADATA, &TOMBSTONES],
};

/// The record version with a sequence number.
const VERSION: u8 = 2;
/// The record version without one.
const UNNUMBERED: u8 = 1;

/// Migrates schema 1 to 2: gives each record sequence number 0, which no peer has acknowledged.
fn add_sequence_numbers(txn: &WriteTransaction) -> Result<()> {
    let mut table = txn.open_table(FINDINGS)?;
    let mut keys = Vec::new();
    for entry in table.iter()? {
        let (key, _) = entry?;
        keys.push(key.value());
    }

    for key in keys {
        let finding: ReplicatedFinding = match table.get(key)? {
            Some(stored) => {
                record::open("threats", UNNUMBERED, &key.to_be_bytes(), stored.value())?
            }
            None => continue,
        };
        let (_, sealed) = seal(&finding, 0)?;
        table.insert(key, sealed.as_slice())?;
    }
    Ok(())
}

/// Migrates schema 2 to 3: adds the tombstone table.
fn add_tombstones(txn: &WriteTransaction) -> Result<()> {
    txn.open_table(TOMBSTONES)?;
    Ok(())
}

/// A key and its sealed record.
pub(super) type Sealed = (u128, Vec<u8>);

/// The contents of one commit.
#[derive(Default)]
pub(super) struct Changes {
    /// Tombstone changes. Their records are deleted before `records` are written.
    pub tombstones: TombstoneChanges,
    pub records: Vec<Sealed>,
    pub gc_metadata: Option<GcMetadata>,
}

impl Changes {
    pub fn is_empty(&self) -> bool {
        self.tombstones.is_empty() && self.records.is_empty() && self.gc_metadata.is_none()
    }
}

pub(super) fn seal(finding: &ReplicatedFinding, sequence: u64) -> Result<Sealed> {
    let key = finding.id.0;
    Ok((key, record::seal(VERSION, &key.to_be_bytes(), &(sequence, finding))?))
}

pub(super) struct FindingDisk(Database);

impl FindingDisk {
    pub fn open(path: &Path) -> Result<Self> {
        Ok(Self(Database::open(path, &SCHEMA, CACHE_BYTES)?))
    }

    pub fn with_backend(backend: impl StorageBackend) -> Result<Self> {
        Ok(Self(Database::with_backend(backend, &SCHEMA)?))
    }

    /// Commits the changes atomically and durably.
    pub fn store(&self, changes: &Changes) -> Result<()> {
        self.0.write(|txn| {
            let mut table = txn.open_table(FINDINGS)?;
            if !changes.tombstones.is_empty() {
                let mut tombstones = txn.open_table(TOMBSTONES)?;
                for (id, closed) in &changes.tombstones {
                    table.remove(id.0)?;
                    // A change without a stamp deletes the tombstone too.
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

            if let Some(gc_metadata) = &changes.gc_metadata {
                let sealed = record::seal(GC_METADATA_VERSION, &[GC_METADATA_KEY], gc_metadata)?;
                txn.open_table(GC_METADATA)?.insert(GC_METADATA_KEY, sealed.as_slice())?;
            }
            Ok(())
        })
    }

    /// Loads everything into `state` and returns the latest stamp. The node's clock resumes after
    /// it, even if the wall clock was set back.
    pub fn load(&self, state: &mut FindingReplica) -> Result<Stamp> {
        let txn = self.0.read()?;
        state.resume(load_gc_metadata(&txn)?, load_tombstones(&txn)?);

        let mut last = Stamp::default();
        for entry in txn.open_table(FINDINGS)?.iter()? {
            let (key, stored) = entry?;
            let (sequence, record): (u64, ReplicatedFinding) =
                record::open("threats", VERSION, &key.value().to_be_bytes(), stored.value())?;

            last = last.max(record.last_triaged().unwrap_or_default());
            let restored = state.restore(record, sequence);
            restored.map_err(|error| store::Error::Corrupt { detail: error.to_string() })?;
        }
        Ok(last)
    }
}

fn load_gc_metadata(txn: &ReadTransaction) -> Result<GcMetadata> {
    match txn.open_table(GC_METADATA)?.get(GC_METADATA_KEY)? {
        Some(stored) => {
            record::open("marks", GC_METADATA_VERSION, &[GC_METADATA_KEY], stored.value())
        }
        None => Ok(GcMetadata::default()),
    }
}

fn load_tombstones(txn: &ReadTransaction) -> Result<BTreeMap<FindingId, Stamp>> {
    // Collect first and build in bulk: inserting in order leaves B-tree nodes half empty.
    let mut tombstones = Vec::new();
    for entry in txn.open_table(TOMBSTONES)?.iter()? {
        let (key, stored) = entry?;
        let id = key.value();
        let closed =
            record::open("tombstones", TOMBSTONE_VERSION, &id.to_be_bytes(), stored.value())?;
        tombstones.push((FindingId(id), closed));
    }
    Ok(tombstones.into_iter().collect())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::member::tests::record as threat;
    use ::domain::Timestamp;
    use coordination::findings::SourceCount;
    use store::sim::SimDisk;

    /// Creates schema 1, which has no sequence numbers or metadata.
    fn create_v1(txn: &WriteTransaction) -> Result<()> {
        let mut table = txn.open_table(FINDINGS)?;
        for n in 0..3 {
            let (key, record) = (threat(n).id.0, threat(n));
            let sealed = record::seal(UNNUMBERED, &key.to_be_bytes(), &record)?;
            table.insert(key, sealed.as_slice())?;
        }
        Ok(())
    }

    #[test]
    fn schema_1_migrates_and_acks_persist() {
        let disk = SimDisk::new(1);
        let old = Schema { first: 1, steps: &[], tables: &[&FINDINGS] };
        Database::with_backend(disk.backend(), &old).unwrap().write(create_v1).unwrap();
        let open = || {
            let disk = FindingDisk::with_backend(disk.backend()).unwrap();
            let mut state = FindingReplica::new([1; 32]);
            disk.load(&mut state).unwrap();
            (disk, state)
        };
        let (file, mut state) = open();
        assert_eq!((state.len(), state.get(threat(2).id)), (3, Some(&threat(2))));
        // No peer has acknowledged anything until a sync completes.
        state.record_ack(2, state.mark(Timestamp::from_micros(9)), Timestamp::from_micros(9));
        let mut updated = threat(1);
        updated.merge_count(SourceCount { source: 9, segment: 0, offset: 1, verdicts: 1 });
        state.merge_local(updated.clone()).unwrap();
        let mut changes = Changes { gc_metadata: state.take_gc_metadata(), ..Changes::default() };
        assert!(changes.gc_metadata.is_some());
        state.take_dirty(|r, sequence| changes.records.push(seal(r, sequence).unwrap()));
        changes.tombstones.insert(threat(0).id, Some(Stamp::default()));
        file.store(&changes).unwrap();
        drop(file);
        let (_file, mut reloaded) = open();
        assert_eq!((reloaded.len(), reloaded.get(updated.id)), (2, Some(&updated)));
        reloaded.record_ack(3, reloaded.mark(Timestamp::from_micros(9)), Timestamp::from_micros(9));
        assert_ne!(reloaded.take_gc_metadata(), Some(GcMetadata::default()));
    }
}
