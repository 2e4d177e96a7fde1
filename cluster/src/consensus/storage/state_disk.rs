//! `state.redb`: a checkpoint of the applied state, and the latest snapshot.
//!
//! The snapshot is a record rather than a separate file, so that one transaction replaces it
//! together with the checkpoint. A file would need a write, a rename and a directory sync, and a
//! power loss could fall between them.
//!
//! Both hold the encoded control log. A node restarts from the checkpoint, and Raft sends the
//! snapshot to followers that are too far behind. Each record has a checksum.

use super::OpenGuard;
use crate::consensus::limits::CACHE_BYTES;
use crate::consensus::types::{LogId, SnapshotMeta, StoredMembership};
use coordination::features::FeatureLevel;
use redb::{StorageBackend, TableDefinition};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use std::path::Path;
use store::database::{Database, Schema, raise_schema};
use store::{Result, record};

const TABLE: TableDefinition<&str, &[u8]> = TableDefinition::new("state");
const SCHEMA: Schema = Schema { first: 1, steps: &[], tables: &[&TABLE] };
const NEWEST_SCHEMA: u32 = schema_for(FeatureLevel::CURRENT);

const VERSION: u8 = 1;

const CHECKPOINT: &str = "checkpoint";
const SNAPSHOT: &str = "snapshot";

/// The most bytes of a control log in one record. Only a log with tenants can be larger, and its
/// further parts are stored under `NAME.1`, `NAME.2` and so on.
const PART_BYTES: usize = 48 << 20;

/// Returns the schema number of a file whose control log has this feature level: 1 up to level 2,
/// then one more per level. Every release checks the number before it reads the log, so an older
/// one reports the state as newer rather than as corrupt.
const fn schema_for(level: FeatureLevel) -> u32 {
    1 + level.0.saturating_sub(2)
}

/// The serialized applied state.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(super) struct Checkpoint {
    pub last: Option<LogId>,
    pub membership: StoredMembership,
    /// The encoded control log.
    pub log: Vec<u8>,
}

pub(super) struct StateDisk {
    db: Database,
    // Dropping it signals that the file is closed, so it is declared after `db`.
    _alive: OpenGuard,
}

impl StateDisk {
    pub fn open(path: &Path, alive: OpenGuard) -> Result<Self> {
        let db = Database::open_up_to(path, &SCHEMA, NEWEST_SCHEMA, CACHE_BYTES)?;
        Ok(Self { db, _alive: alive })
    }

    pub fn with_backend(backend: impl StorageBackend, alive: OpenGuard) -> Result<Self> {
        let db = Database::with_backend_up_to(backend, &SCHEMA, NEWEST_SCHEMA)?;
        Ok(Self { db, _alive: alive })
    }

    /// Durably stores a checkpoint and, if `snapshot` is set, the same state as the current
    /// snapshot. Neither replaces a newer stored one, as exists if a snapshot from the leader was
    /// installed after `state` was captured.
    pub fn store(
        &self,
        state: &Checkpoint,
        level: FeatureLevel,
        snapshot: Option<&SnapshotMeta>,
    ) -> Result<()> {
        self.db.write(|txn| {
            raise_schema(txn, schema_for(level))?;
            let mut table = txn.open_table(TABLE)?;

            let stored: Option<Checkpoint> = get(&table, CHECKPOINT)?;
            if stored.is_none_or(|stored| stored.last <= state.last) {
                let first = put_parts(&mut table, CHECKPOINT, &state.log)?;
                // This tuple has the encoding of a `Checkpoint` that holds only the first part.
                put(&mut table, CHECKPOINT, &(state.last, &state.membership, first))?;
            }

            if let Some(meta) = snapshot {
                let stored: Option<(SnapshotMeta, Vec<u8>)> = get(&table, SNAPSHOT)?;
                if stored.is_none_or(|(stored, _)| stored.last_log_id <= meta.last_log_id) {
                    let first = put_parts(&mut table, SNAPSHOT, &state.log)?;
                    put(&mut table, SNAPSHOT, &(meta, first))?;
                }
            }
            Ok(())
        })
    }

    pub fn checkpoint(&self) -> Result<Option<Checkpoint>> {
        let table = self.db.read()?.open_table(TABLE)?;
        let Some(mut state) = get::<Checkpoint>(&table, CHECKPOINT)? else { return Ok(None) };
        append_parts(&table, CHECKPOINT, &mut state.log)?;
        Ok(Some(state))
    }

    pub fn snapshot(&self) -> Result<Option<(SnapshotMeta, Vec<u8>)>> {
        let table = self.db.read()?.open_table(TABLE)?;
        let Some((meta, mut log)) = get(&table, SNAPSHOT)? else { return Ok(None) };
        append_parts(&table, SNAPSHOT, &mut log)?;
        Ok(Some((meta, log)))
    }
}

/// Stores all parts of `log` but the first, which it returns.
fn put_parts<'a>(
    table: &mut redb::Table<&str, &[u8]>,
    name: &str,
    log: &'a [u8],
) -> Result<&'a [u8]> {
    let mut parts = log.chunks(PART_BYTES);
    let first = parts.next().unwrap_or_default();

    let mut number = 1;
    for part in parts {
        put(table, &format!("{name}.{number}"), &part)?;
        number += 1;
    }

    // Delete the further parts of an earlier, longer log.
    while table.remove(format!("{name}.{number}").as_str())?.is_some() {
        number += 1;
    }
    Ok(first)
}

/// Appends the parts that [`put_parts`] stored to the first one, which `log` holds.
fn append_parts(
    table: &impl redb::ReadableTable<&'static str, &'static [u8]>,
    name: &str,
    log: &mut Vec<u8>,
) -> Result<()> {
    for number in 1.. {
        let Some(part) = get::<Vec<u8>>(table, &format!("{name}.{number}"))? else { break };
        log.extend(part);
    }
    Ok(())
}

fn put<T: Serialize>(table: &mut redb::Table<&str, &[u8]>, name: &str, value: &T) -> Result<()> {
    let sealed = record::seal(VERSION, name.as_bytes(), value)?;
    table.insert(name, sealed.as_slice())?;
    Ok(())
}

fn get<T: DeserializeOwned>(
    table: &impl redb::ReadableTable<&'static str, &'static [u8]>,
    name: &str,
) -> Result<Option<T>> {
    let Some(stored) = table.get(name)? else { return Ok(None) };
    record::open("state", VERSION, name.as_bytes(), stored.value()).map(Some)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn log_beyond_the_codec_limit_is_stored_whole_and_can_shrink() {
        let backend = redb::backends::InMemoryBackend::new();
        let disk = StateDisk::with_backend(backend, tokio::sync::mpsc::channel(1).0).unwrap();
        for length in [domain::limits::MAX_CODEC_BYTES + 1, 3] {
            let state = Checkpoint { log: vec![7; length], ..Checkpoint::default() };
            disk.store(&state, FeatureLevel::CURRENT, None).unwrap();
            assert!(disk.checkpoint().unwrap().unwrap().log == state.log);
        }
    }
}
