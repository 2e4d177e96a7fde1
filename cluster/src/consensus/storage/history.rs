//! Reads the Raft log of a stopped node, for checking afterwards which entries were committed.

use super::{FatalHandler, log_disk, state_disk};
use crate::consensus::storage::log_store::LogStore;
use crate::consensus::storage::log_writer::WriterMode;
use crate::consensus::types::Entry;
use coordination::control_log::CommandRequest;
use openraft::{EntryPayload, RaftLogReader as _};
use std::path::Path;
use store::journal::Journal;
use tokio::sync::mpsc;

/// The Raft log as recorded in a node's files.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct LogHistory {
    /// The applied index of the last checkpoint. All entries up to it are committed.
    pub applied: u64,
    /// The retained entries, in order.
    pub entries: Vec<HistoryEntry>,
}

/// One entry of the Raft log.
#[derive(Clone, Debug, PartialEq)]
pub struct HistoryEntry {
    pub index: u64,
    pub term: u64,
    /// Empty for blank and membership entries.
    pub requests: Vec<CommandRequest>,
}

impl From<Entry> for HistoryEntry {
    fn from(entry: Entry) -> Self {
        let requests = match entry.payload {
            EntryPayload::Normal(batch) => batch.0,
            EntryPayload::Blank | EntryPayload::Membership(_) => Vec::new(),
        };
        Self { index: entry.log_id.index, term: entry.log_id.leader_id.term, requests }
    }
}

impl LogHistory {
    /// Reads the files in the data directory of a stopped node.
    pub async fn read(dir: &Path) -> store::Result<Self> {
        // Nothing here waits for the files to close, which this channel would signal.
        let (alive, _closed) = mpsc::channel(1);
        let log = log_disk::LogDisk::open(&dir.join("raft.redb"), alive.clone())?;
        let journal = Journal::open(&dir.join("raft.journal"), super::journal_area_bytes())?;
        let state = state_disk::StateDisk::open(&dir.join("state.redb"), alive)?;
        let last = state.checkpoint()?.unwrap_or_default().last;

        // Loading moves the journal into the database. Errors are returned instead of being fatal.
        let mut log = LogStore::load(log, journal, WriterMode::Thread, FatalHandler::new(|_| ()))?;
        let corrupt = |e| store::Error::Corrupt { detail: format!("{e}") };
        let entries = log.try_get_log_entries(0..).await.map_err(corrupt)?;
        let applied = last.map_or(0, |id| id.index);
        Ok(Self { applied, entries: entries.into_iter().map(HistoryEntry::from).collect() })
    }
}
