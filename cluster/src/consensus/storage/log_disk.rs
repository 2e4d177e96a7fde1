//! `raft.redb`: the log, the vote, and the committed and purged positions, up to the point where
//! the journal takes over.
//!
//! Values are *sealed*: encoded with a checksum that also covers their key. All writes are durable.
//!
//! The journal is copied here by generation. Startup replays those that were not copied yet.

use super::OpenGuard;
use crate::consensus::limits::CACHE_BYTES;
use crate::consensus::types::{Entry, LogId, NodeId, Vote};
use redb::{ReadableTable, StorageBackend, TableDefinition};
use serde::{Serialize, de::DeserializeOwned};
use std::path::Path;
use store::database::{Database, Schema};
use store::{Result, record};

const ENTRIES: TableDefinition<u64, &[u8]> = TableDefinition::new("entries");
const METADATA: TableDefinition<&str, &[u8]> = TableDefinition::new("marks");
const SCHEMA: Schema = Schema { first: 1, steps: &[], tables: &[&ENTRIES, &METADATA] };

/// The record version of both tables.
pub(super) const VERSION: u8 = 1;

const VOTE: &str = "vote";
const COMMITTED: &str = "committed";
const PURGED: &str = "purged";
const OWNER: &str = "owner";
/// The key of the first journal generation that has not been flushed here.
const JOURNAL: &str = "journal";

/// One change to the log.
#[derive(Debug, PartialEq)]
pub(super) enum LogWrite {
    /// Entries as sealed records.
    Append(Vec<(LogId, Vec<u8>)>),
    Vote(Vote),
    /// The commit position. It needs no fsync of its own, because it only saves work at startup.
    Committed(Option<LogId>),
    /// Removes the entries from this index onward.
    Truncate(u64),
    /// Removes the entries up to and including this one.
    Purge(LogId),
}

/// The log's metadata as read at startup.
#[derive(Debug, Default)]
pub(super) struct LogMetadata {
    pub owner: Option<NodeId>,
    pub vote: Option<Vote>,
    pub committed: Option<LogId>,
    pub purged: Option<LogId>,
    pub last: Option<LogId>,
}

pub(super) struct LogDisk {
    db: Database,
    // Dropping this signals that the file is closed, so it must be declared after `db`.
    _alive: OpenGuard,
}

pub(super) fn seal(entry: &Entry) -> Result<Vec<u8>> {
    record::seal(VERSION, &entry.log_id.index.to_be_bytes(), entry)
}

fn open(index: u64, stored: &[u8]) -> Result<Entry> {
    record::open("entries", VERSION, &index.to_be_bytes(), stored)
}

impl LogDisk {
    pub fn open(path: &Path, alive: OpenGuard) -> Result<Self> {
        Ok(Self { db: Database::open(path, &SCHEMA, CACHE_BYTES)?, _alive: alive })
    }

    pub fn with_backend(backend: impl StorageBackend, alive: OpenGuard) -> Result<Self> {
        Ok(Self { db: Database::with_backend(backend, &SCHEMA)?, _alive: alive })
    }

    /// Returns the node that owns this file, claiming it for `id` if it has no owner. The caller
    /// refuses the file of another node, with which it could vote twice.
    pub fn claim(&self, id: NodeId) -> Result<NodeId> {
        self.db.write(|txn| {
            let mut metadata = txn.open_table(METADATA)?;
            if let Some(owner) = get(&metadata, OWNER)? {
                return Ok(owner);
            }
            put(&mut metadata, OWNER, &id)?;
            Ok(id)
        })
    }

    /// Returns the first unflushed journal generation, or `None` if no journal was ever used.
    pub fn journal_generation(&self) -> Result<Option<u64>> {
        get(&self.db.read()?.open_table(METADATA)?, JOURNAL)
    }

    /// Applies the writes atomically and durably, and moves the start of replay to `next`.
    pub fn apply(&self, writes: &[LogWrite], next: u64) -> Result<()> {
        self.db.write(|txn| {
            let mut entries = txn.open_table(ENTRIES)?;
            let mut metadata = txn.open_table(METADATA)?;
            put(&mut metadata, JOURNAL, &next)?;

            for write in writes {
                match write {
                    LogWrite::Append(new) => {
                        for (id, sealed) in new {
                            entries.insert(id.index, sealed.as_slice())?;
                        }
                    }
                    LogWrite::Vote(vote) => put(&mut metadata, VOTE, vote)?,
                    LogWrite::Committed(upto) => put(&mut metadata, COMMITTED, upto)?,
                    LogWrite::Truncate(from) => entries.retain_in(*from.., |_, _| false)?,
                    LogWrite::Purge(upto) => {
                        entries.retain_in(..=upto.index, |_, _| false)?;
                        put(&mut metadata, PURGED, &Some(*upto))?;
                    }
                }
            }
            Ok(())
        })
    }

    /// Reads the existing entries in `from..to`, up to `bytes` but at least one.
    pub fn entries(&self, from: u64, to: u64, bytes: usize) -> Result<Vec<Entry>> {
        let txn = self.db.read()?;
        let table = txn.open_table(ENTRIES)?;

        let mut found = Vec::new();
        let mut size = 0usize;
        for entry in table.range(from..to)? {
            let (index, stored) = entry?;
            size = size.saturating_add(stored.value().len());
            if !found.is_empty() && size > bytes {
                break;
            }
            found.push(open(index.value(), stored.value())?);
        }
        Ok(found)
    }

    pub fn read_metadata(&self) -> Result<LogMetadata> {
        let txn = self.db.read()?;
        let metadata = txn.open_table(METADATA)?;
        let entries = txn.open_table(ENTRIES)?;

        let purged = get::<Option<LogId>>(&metadata, PURGED)?.flatten();
        let last = entries.last()?.map(|(index, stored)| open(index.value(), stored.value()));
        let last = last.transpose()?.map(|entry| entry.log_id).or(purged);

        // If the commit position lies beyond the last entry, openraft would try to read entries
        // that do not exist. The position only saves work at startup, so it can be dropped.
        let committed = get::<Option<LogId>>(&metadata, COMMITTED)?.flatten();
        let committed =
            committed.filter(|committed| last.is_some_and(|last| committed.index <= last.index));

        let owner = get(&metadata, OWNER)?;
        let vote = get(&metadata, VOTE)?;
        Ok(LogMetadata { owner, vote, committed, purged, last })
    }
}

fn put<T: Serialize>(metadata: &mut redb::Table<&str, &[u8]>, name: &str, value: &T) -> Result<()> {
    let sealed = record::seal(VERSION, name.as_bytes(), value)?;
    metadata.insert(name, sealed.as_slice())?;
    Ok(())
}

fn get<T: DeserializeOwned>(
    metadata: &impl ReadableTable<&'static str, &'static [u8]>,
    name: &str,
) -> Result<Option<T>> {
    let Some(stored) = metadata.get(name)? else { return Ok(None) };
    record::open("marks", VERSION, name.as_bytes(), stored.value()).map(Some)
}
