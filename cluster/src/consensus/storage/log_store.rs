//! The openraft log storage. Entries are readable as soon as they are appended, and count toward a
//! commit once they are durable.

use super::durable::DurableLogId;
use super::frame;
use super::log_disk::{LogDisk, LogWrite, seal};
use super::log_writer::{FlushListener, LogWriter, WriterMode};
use super::state_machine::CheckpointedCount;
use super::{Closed, FatalHandler, storage_error};
use crate::consensus::limits::{ENTRY_CACHE_BYTES, MAX_APPEND_BYTES};
use crate::consensus::types::{Entry, LogId, NodeId, StorageError, Types, Vote};
use domain::lock;
use domain::mutants::{Mutant, is_live};
use openraft::storage::{LogFlushed, LogState, RaftLogStorage};
use openraft::{EntryPayload, OptionalSend, RaftLogReader};
use std::collections::BTreeMap;
use std::fmt::Debug;
use std::ops::{Bound, RangeBounds};
use std::sync::{Arc, Mutex, MutexGuard};
use store::journal::Journal;
use tokio::sync::watch;

struct CachedEntry {
    entry: Entry,
    bytes: usize,
    /// Whether the entry is in the database. Until then it must stay cached.
    flushed: bool,
}

/// The log's in-memory state. The cache holds a contiguous suffix of the log.
pub(super) struct LogCache {
    owner: Option<NodeId>,
    vote: Option<Vote>,
    committed: Option<LogId>,
    purged: Option<LogId>,
    last: Option<LogId>,
    cache: BTreeMap<u64, CachedEntry>,
    cached_bytes: usize,
    durable: DurableLogId,
}

impl LogCache {
    /// Returns whether these are all commands of this node as leader. It may report them as flushed
    /// early, because applying them waits for [`DurableLogId`]. Membership changes take effect
    /// without being applied, and a follower's acknowledgments must be durable, so neither
    /// qualifies.
    fn are_own_commands(&self, entries: &[Entry]) -> bool {
        self.vote.is_some_and(|vote| {
            let own = |e: &Entry| {
                matches!(e.payload, EntryPayload::Normal(_)) && e.log_id.leader_id == vote.leader_id
            };
            vote.is_committed()
                && self.owner == Some(vote.leader_id.node_id)
                && entries.iter().all(own)
        })
    }

    pub fn fail(&self) {
        self.durable.fail();
    }

    /// After a disk failure no write may succeed, or the log would have a gap.
    pub fn has_failed(&self) -> bool {
        self.durable.has_failed()
    }

    fn add(&mut self, entry: Entry, bytes: usize) {
        self.last = Some(entry.log_id);
        self.cached_bytes += bytes;
        self.cache.insert(entry.log_id.index, CachedEntry { entry, bytes, flushed: false });
    }

    fn evict_range(&mut self, indices: impl RangeBounds<u64>) {
        for (_, cached) in self.cache.extract_if(indices, |_, _| true) {
            self.cached_bytes -= cached.bytes;
        }
    }

    /// Advances the durable position to `last`, unless that entry has since been replaced.
    pub fn mark_durable(&mut self, last: Option<LogId>) {
        let is_current =
            |id: &LogId| self.cache.get(&id.index).is_some_and(|c| c.entry.log_id == *id);
        self.durable.advance(last.filter(is_current));
    }

    /// Marks entries as stored in the database, unless since replaced, and trims the cache.
    pub fn mark_flushed(&mut self, ids: &[LogId]) {
        for id in ids {
            if let Some(cached) = self.cache.get_mut(&id.index) {
                cached.flushed |= cached.entry.log_id == *id;
            }
        }
        while self.cached_bytes > ENTRY_CACHE_BYTES
            && let Some((&index, _)) = self.cache.first_key_value().filter(|(_, c)| c.flushed)
        {
            self.evict_range(index..=index);
        }
    }

    fn truncate(&mut self, from: u64, last: Option<LogId>) {
        self.evict_range(from..);
        self.durable.truncate(last);
        self.last = last;
    }

    fn purge(&mut self, upto: LogId) {
        self.evict_range(..=upto.index);
        self.purged = Some(upto);
        self.durable.advance(Some(upto));
        self.last = self.last.filter(|l| l.index > upto.index).or(Some(upto));
    }

    /// Returns up to `bytes` of cached entries, and at least one if `is_first`. Returns `None` if
    /// `from` has been evicted.
    fn cached(&self, (from, to): (u64, u64), bytes: usize, is_first: bool) -> Option<Vec<Entry>> {
        let (mut found, mut size) = (Vec::new(), 0usize);
        self.cache.get(&from)?;
        for (_, cached) in self.cache.range(from..to) {
            size = size.saturating_add(cached.bytes);
            if size > bytes && !(is_first && found.is_empty()) {
                break;
            }
            found.push(cached.entry.clone());
        }
        Some(found)
    }

    /// Clamps `from..to` to the existing entries, and also returns the first cached index.
    fn bounds(&self, from: u64, to: u64) -> (u64, u64, u64) {
        let from = from.max(self.purged.map_or(0, |p| p.index + 1));
        let end = self.last.map_or(0, |l| l.index + 1);
        let cache = self.cache.first_key_value().map_or(end, |(i, _)| *i);
        (from, to.min(end), cache)
    }
}

/// Demotes a restarted leader until it is re-elected. It may have sent entries that never became
/// durable, and must not replace them under the same vote.
fn demote_own_vote(vote: Vote, owner: Option<NodeId>) -> Vote {
    let own = owner == Some(vote.leader_id.node_id);
    if own { Vote::new(vote.leader_id.term, vote.leader_id.node_id) } else { vote }
}

/// A shared handle to the Raft log.
#[derive(Clone)]
pub(in crate::consensus) struct LogStore {
    memory: Arc<Mutex<LogCache>>,
    disk: Arc<LogDisk>,
    writer: Arc<LogWriter>,
    /// The number of durably applied entries, which limits purging. `None` in openraft's test
    /// suite, which purges unapplied entries.
    applied: Option<watch::Receiver<CheckpointedCount>>,
    fatal: FatalHandler,
}

impl LogStore {
    pub(super) fn load(
        disk: LogDisk,
        mut journal: Journal,
        mode: WriterMode,
        fatal: FatalHandler,
    ) -> store::Result<Self> {
        // Flush the journal's remaining contents to the database before using it.
        let from = disk.journal_generation()?.unwrap_or_default();
        let mut writes = Vec::new();
        for bytes in journal.replay(from)? {
            writes.append(&mut frame::unpack(&bytes)?);
        }
        disk.apply(&writes, from + 2)?;
        journal.start_generation(from + 2);
        let metadata = disk.read_metadata()?;
        let memory = LogCache {
            owner: metadata.owner,
            vote: metadata.vote.map(|vote| demote_own_vote(vote, metadata.owner)),
            committed: metadata.committed,
            purged: metadata.purged,
            last: metadata.last,
            cache: BTreeMap::new(),
            cached_bytes: 0,
            durable: DurableLogId::new(metadata.last),
        };
        let (memory, disk) = (Arc::new(Mutex::new(memory)), Arc::new(disk));
        let (writer_disk, writer_memory) = (Arc::clone(&disk), Arc::clone(&memory));
        let writer = LogWriter::new(writer_disk, journal, writer_memory, mode, fatal.clone());
        Ok(Self { memory, disk, writer: Arc::new(writer), applied: None, fatal })
    }

    /// Limits purging to the entries that the durable applied state covers.
    pub(super) fn with_purge_limit(self, applied: watch::Receiver<CheckpointedCount>) -> Self {
        Self { applied: Some(applied), ..self }
    }

    /// Returns the node that owns this log, claiming it for `id` if it has no owner.
    pub fn claim(&self, id: NodeId) -> store::Result<NodeId> {
        let owner = self.disk.claim(id)?;
        self.lock().owner = Some(owner);
        Ok(owner)
    }

    #[cfg(any(test, feature = "sim"))]
    pub fn vote_and_last_index(&self) -> (Option<Vote>, Option<u64>) {
        let memory = self.lock();
        (memory.vote, memory.last.map(|last| last.index))
    }

    pub fn durable(&self) -> DurableLogId {
        self.lock().durable.clone()
    }

    fn lock(&self) -> MutexGuard<'_, LogCache> {
        lock(&self.memory)
    }

    /// Reads the entries in `from..to`, up to `bytes` but at least one.
    fn read(&self, from: u64, to: u64, bytes: usize) -> Result<Vec<Entry>, StorageError> {
        loop {
            let (from, to, cache) = self.lock().bounds(from, to);
            if from >= to {
                return Ok(Vec::new());
            }
            let mut found = Vec::new();
            if from < cache {
                let disk = self.disk.entries(from, to.min(cache), bytes);
                found = disk.map_err(|e| self.fatal.abort(&e))?;
                // The range or byte limit was reached, or the log was purged concurrently.
                let last = found.last().map(|e| e.log_id.index + 1);
                if to <= cache || last.is_some_and(|last| last < cache) {
                    return Ok(found);
                }
            }
            let rest = (from.max(cache), to);
            // If the cache evicted entries concurrently, retry from disk to avoid a gap.
            if let Some(cached) = self.lock().cached(rest, bytes, found.is_empty()) {
                found.extend(cached);
                return Ok(found);
            }
        }
    }
}

impl RaftLogReader<Types> for LogStore {
    async fn try_get_log_entries<RB: RangeBounds<u64> + Clone + Debug + OptionalSend>(
        &mut self,
        range: RB,
    ) -> Result<Vec<Entry>, StorageError> {
        let from = match range.start_bound() {
            Bound::Included(i) => *i,
            Bound::Excluded(i) => i.saturating_add(1),
            Bound::Unbounded => 0,
        };
        let to = match range.end_bound() {
            Bound::Included(i) => i.saturating_add(1),
            Bound::Excluded(i) => *i,
            Bound::Unbounded => u64::MAX,
        };
        self.read(from, to, usize::MAX)
    }

    async fn limited_get_log_entries(
        &mut self,
        start: u64,
        end: u64,
    ) -> Result<Vec<Entry>, StorageError> {
        self.read(start, end, MAX_APPEND_BYTES)
    }
}

impl RaftLogStorage<Types> for LogStore {
    type LogReader = Self;

    async fn get_log_state(&mut self) -> Result<LogState<Types>, StorageError> {
        let memory = self.lock();
        Ok(LogState { last_purged_log_id: memory.purged, last_log_id: memory.last })
    }

    async fn get_log_reader(&mut self) -> Self {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &Vote) -> Result<(), StorageError> {
        if is_live(Mutant::VoteNotStored) {
            self.writer.send(LogWrite::Vote(*vote), FlushListener::Deferred).await?;
        } else {
            self.writer.write_sync(LogWrite::Vote(*vote)).await?;
        }
        self.lock().vote = Some(*vote);
        Ok(())
    }

    async fn read_vote(&mut self) -> Result<Option<Vote>, StorageError> {
        Ok(self.lock().vote)
    }

    async fn save_committed(&mut self, committed: Option<LogId>) -> Result<(), StorageError> {
        self.lock().committed = committed;
        self.writer.send(LogWrite::Committed(committed), FlushListener::Deferred).await
    }

    async fn read_committed(&mut self) -> Result<Option<LogId>, StorageError> {
        Ok(self.lock().committed)
    }

    async fn append<I>(
        &mut self,
        entries: I,
        callback: LogFlushed<Types>,
    ) -> Result<(), StorageError>
    where
        I: IntoIterator<Item = Entry> + OptionalSend,
        I::IntoIter: OptionalSend,
    {
        let entries: Vec<Entry> = entries.into_iter().collect();
        let own = self.lock().are_own_commands(&entries);
        let mut sealed = Vec::new();
        for entry in entries {
            let bytes = seal(&entry).map_err(|e| self.fatal.abort(&e))?;
            let id = entry.log_id;
            self.lock().add(entry, bytes.len());
            sealed.push((id, bytes));
        }
        if !own {
            return self.writer.send(LogWrite::Append(sealed), FlushListener::Raft(callback)).await;
        }
        if self.durable().has_failed() {
            return Err(storage_error(&Closed));
        }
        self.writer.send(LogWrite::Append(sealed), FlushListener::Watchers).await?;
        callback.log_io_completed(Ok(()));
        Ok(())
    }

    async fn truncate(&mut self, since: LogId) -> Result<(), StorageError> {
        let before = match since.index.checked_sub(1) {
            None => None,
            Some(i) => self.read(i, since.index, usize::MAX)?.pop().map(|e| e.log_id),
        };
        {
            let mut memory = self.lock();
            let last = before.or(memory.purged);
            memory.truncate(since.index, last);
        }
        self.writer.write_sync(LogWrite::Truncate(since.index)).await
    }

    async fn purge(&mut self, upto: LogId) -> Result<(), StorageError> {
        if let Some(applied) = &mut self.applied {
            let reached = applied.wait_for(|d| d.is_none_or(|count| count > upto.index)).await;
            if reached.map_or(true, |d| d.is_none()) {
                return Err(storage_error(&Closed));
            }
        }
        if self.lock().purged >= Some(upto) {
            return Ok(());
        }
        self.lock().purge(upto);
        self.writer.write_sync(LogWrite::Purge(upto)).await
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use openraft::CommittedLeaderId;

    #[test]
    fn cache_read_after_eviction_has_no_gap() {
        let mut memory = LogCache {
            owner: None,
            vote: None,
            committed: None,
            purged: None,
            last: None,
            cache: BTreeMap::new(),
            cached_bytes: 0,
            durable: DurableLogId::new(None),
        };
        let id = |index| LogId::new(CommittedLeaderId::new(1, 1), index);
        for index in 5..9 {
            let entry = Entry { log_id: id(index), payload: EntryPayload::Blank };
            memory.add(entry, ENTRY_CACHE_BYTES / 3);
        }
        let read = |memory: &LogCache, from, bytes, is_first| {
            let found = memory.cached((from, 9), bytes, is_first);
            found.map(|all| all.iter().map(|e| e.log_id.index).collect::<Vec<_>>())
        };
        assert_eq!(read(&memory, 5, usize::MAX, true), Some(vec![5, 6, 7, 8]));
        assert_eq!(read(&memory, 5, 1, true), Some(vec![5]));
        assert_eq!(read(&memory, 5, 1, false), Some(vec![]));
        memory.mark_flushed(&[id(5), id(6)]);
        assert_eq!(read(&memory, 5, usize::MAX, true), None);
        assert_eq!(read(&memory, 6, usize::MAX, true), Some(vec![6, 7, 8]));
    }
}
