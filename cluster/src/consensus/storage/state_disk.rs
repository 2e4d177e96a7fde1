//! `state.redb`: a checkpoint of the applied state, and the latest snapshot.
//!
//! The snapshot is a record rather than a separate file, so that one transaction replaces it
//! together with the checkpoint. A file would need a write, a rename and a directory sync, and a
//! power loss could fall between them.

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

/// Returns the schema number of a file whose control log has this feature level: 1 up to level 2,
/// then one more per level. Every release checks the number before it reads the log, so an older
/// one reports the state as newer rather than as corrupt.
const fn schema_for(level: FeatureLevel) -> u32 {
    1 + level.0.saturating_sub(FeatureLevel::LEGACY.0)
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
    // Declared after `db`, so that it is dropped after the file closes.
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
    /// snapshot. Data older than the stored version, which may come from the leader's snapshot, is
    /// skipped.
    pub fn store(
        &self,
        state: &Checkpoint,
        level: FeatureLevel,
        snapshot: Option<&SnapshotMeta>,
    ) -> Result<()> {
        self.db.write(true, |txn| {
            raise_schema(txn, schema_for(level))?;
            let mut table = txn.open_table(TABLE)?;
            let stored: Option<Checkpoint> = get(&table, CHECKPOINT)?;
            if stored.is_none_or(|s| s.last <= state.last) {
                put(&mut table, CHECKPOINT, state)?;
            }
            if let Some(meta) = snapshot {
                let stored: Option<(SnapshotMeta, Vec<u8>)> = get(&table, SNAPSHOT)?;
                if stored.is_none_or(|(s, _)| s.last_log_id <= meta.last_log_id) {
                    put(&mut table, SNAPSHOT, &(meta, &state.log))?;
                }
            }
            Ok(())
        })
    }

    pub fn checkpoint(&self) -> Result<Option<Checkpoint>> {
        get(&self.db.read()?.open_table(TABLE)?, CHECKPOINT)
    }

    pub fn snapshot(&self) -> Result<Option<(SnapshotMeta, Vec<u8>)>> {
        get(&self.db.read()?.open_table(TABLE)?, SNAPSHOT)
    }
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
