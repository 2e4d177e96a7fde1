//! The openraft log storage. Entries are readable as soon as they are appended, and count toward a
//! commit once they are durable.
//!
//! An entry passes through three places. It enters the memory cache at once. It becomes durable in
//! the journal. A full area of the journal is flushed to the database, after which the cache may
//! evict its entries.

use super::durable::DurableLogId;
use super::frame;
use super::log_disk::{LogDisk, LogWrite, seal};
use super::log_writer::{FlushListener, LogWriter, WriterMode};
use super::state_machine::CheckpointedCount;
use super::{Closed, FatalHandler, storage_error};
use crate::consensus::limits::{ENTRY_CACHE_BYTES, MAX_APPEND_BYTES};
use crate::consensus::types::{Entry, LogId, NodeId, Types, Vote};
use domain::lock;
use domain::mutants::{Mutant, is_live};
use openraft::storage::{IOFlushed, LogState, RaftLogStorage};
use openraft::{EntryPayload, LogIdOptionExt as _, OptionalSend, RaftLogReader};
use std::collections::BTreeMap;
use std::fmt::Debug;
use std::io;
use std::ops::{Bound, Range, RangeBounds};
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
    vote: Option<Vote>,
    committed: Option<LogId>,
    purged: Option<LogId>,
    last: Option<LogId>,
    cache: BTreeMap<u64, CachedEntry>,
    cached_bytes: usize,
    durable: DurableLogId,
}

impl LogCache {
    /// Records a disk failure, so that nobody keeps waiting for entries to become durable.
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
            |id: &LogId| self.cache.get(&id.index).is_some_and(|cached| cached.entry.log_id == *id);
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
            && let Some((&index, oldest)) = self.cache.first_key_value()
            && oldest.flushed
        {
            self.evict_range(index..=index);
        }
    }

    /// Drops the entries from index `from`, which leaves `last` as the end of the log.
    fn truncate(&mut self, from: u64, last: Option<LogId>) {
        self.evict_range(from..);
        self.durable.truncate(last);
        self.last = last;
    }

    fn purge(&mut self, upto: LogId) {
        self.evict_range(..=upto.index);
        self.purged = Some(upto);
        self.durable.advance(Some(upto));
        // Installing a snapshot can purge beyond the last entry. The log then ends at `upto`.
        self.last = self.last.filter(|last| last.index > upto.index).or(Some(upto));
    }

    /// Returns up to `bytes` of cached entries, and at least one if `is_first`. Returns `None` if
    /// the start of the range has been evicted.
    fn cached(&self, range: Range<u64>, bytes: usize, is_first: bool) -> Option<Vec<Entry>> {
        if !self.cache.contains_key(&range.start) {
            return None;
        }

        let mut found = Vec::new();
        let mut size = 0usize;
        for (_, cached) in self.cache.range(range) {
            size = size.saturating_add(cached.bytes);
            if size > bytes && !(is_first && found.is_empty()) {
                break;
            }
            found.push(cached.entry.clone());
        }
        Some(found)
    }

    /// Clamps `from..to` to the existing entries.
    fn bounds(&self, from: u64, to: u64) -> ReadBounds {
        let start = self.purged.map_or(0, |purged| purged.index + 1);
        let end = self.last.map_or(0, |last| last.index + 1);
        let first_cached = self.cache.first_key_value().map_or(end, |(index, _)| *index);
        ReadBounds { from: from.max(start), to: to.min(end), first_cached }
    }
}

/// The indices `from..to` of a read. Those below `first_cached` are only on disk.
struct ReadBounds {
    from: u64,
    to: u64,
    first_cached: u64,
}

/// Moves the journal's remaining contents to the database, so that both its areas are free.
pub(super) fn flush_journal(journal: &mut Journal, disk: &LogDisk) -> store::Result<()> {
    let first_unflushed = disk.journal_generation()?.unwrap_or_default();
    let mut writes = Vec::new();
    for bytes in journal.replay(first_unflushed)? {
        writes.append(&mut frame::unpack(&bytes)?);
    }

    // The replay covers two generations, one per area.
    let next_generation = first_unflushed + 2;
    disk.apply(&writes, next_generation)?;
    journal.start_generation(next_generation);
    Ok(())
}

/// Demotes a restarted leader until it is re-elected. It may have sent entries that never became
/// durable, and must not replace them under the same vote.
fn demote_own_vote(vote: Vote, owner: Option<NodeId>) -> Vote {
    let is_own = owner == Some(vote.leader_id.node_id);
    // `Vote::new` creates an uncommitted vote, which is that of a candidate.
    if is_own { Vote::new(vote.leader_id.term, vote.leader_id.node_id) } else { vote }
}

fn has_emergency_stop(entry: &Entry) -> bool {
    let EntryPayload::Normal(batch) = &entry.payload else { return false };
    batch.0.iter().any(|request| request.command.is_emergency_stop())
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
        flush_journal(&mut journal, &disk)?;

        let metadata = disk.read_metadata()?;
        let memory = LogCache {
            vote: metadata.vote.map(|vote| demote_own_vote(vote, metadata.owner)),
            committed: metadata.committed,
            purged: metadata.purged,
            last: metadata.last,
            cache: BTreeMap::new(),
            cached_bytes: 0,
            durable: DurableLogId::new(metadata.last),
        };

        let memory = Arc::new(Mutex::new(memory));
        let disk = Arc::new(disk);
        let writer =
            LogWriter::new(Arc::clone(&disk), journal, Arc::clone(&memory), mode, fatal.clone());
        Ok(Self { memory, disk, writer: Arc::new(writer), applied: None, fatal })
    }

    /// Limits purging to the entries that the durable applied state covers.
    pub(super) fn with_purge_limit(self, applied: watch::Receiver<CheckpointedCount>) -> Self {
        Self { applied: Some(applied), ..self }
    }

    /// Returns the node that owns this log, claiming it for `id` if it has no owner.
    pub fn claim(&self, id: NodeId) -> store::Result<NodeId> {
        self.disk.claim(id)
    }

    #[cfg(any(test, feature = "sim"))]
    pub fn vote_and_last_index(&self) -> (Option<Vote>, Option<u64>) {
        let memory = self.lock();
        (memory.vote, memory.last.map(|last| last.index))
    }

    pub(super) fn durable(&self) -> DurableLogId {
        self.lock().durable.clone()
    }

    fn lock(&self) -> MutexGuard<'_, LogCache> {
        lock(&self.memory)
    }

    /// Reads the entries in `from..to`, up to `bytes` but at least one.
    fn read(&self, from: u64, to: u64, bytes: usize) -> io::Result<Vec<Entry>> {
        loop {
            let ReadBounds { from, to, first_cached } = self.lock().bounds(from, to);
            if from >= to {
                return Ok(Vec::new());
            }

            let mut found = Vec::new();
            if from < first_cached {
                let disk = self.disk.entries(from, to.min(first_cached), bytes);
                found = disk.map_err(|e| self.fatal.abort(&e))?;
                // The range or byte limit was reached, or the log was purged concurrently.
                let end = found.last().map(|entry| entry.log_id.index + 1);
                if to <= first_cached || end.is_some_and(|end| end < first_cached) {
                    return Ok(found);
                }
            }

            let rest = from.max(first_cached)..to;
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
    ) -> io::Result<Vec<Entry>> {
        let from = match range.start_bound() {
            Bound::Included(index) => *index,
            Bound::Excluded(index) => index.saturating_add(1),
            Bound::Unbounded => 0,
        };
        let to = match range.end_bound() {
            Bound::Included(index) => index.saturating_add(1),
            Bound::Excluded(index) => *index,
            Bound::Unbounded => u64::MAX,
        };
        self.read(from, to, usize::MAX)
    }

    async fn read_vote(&mut self) -> io::Result<Option<Vote>> {
        Ok(self.lock().vote)
    }

    async fn limited_get_log_entries(&mut self, start: u64, end: u64) -> io::Result<Vec<Entry>> {
        self.read(start, end, MAX_APPEND_BYTES)
    }
}

impl RaftLogStorage<Types> for LogStore {
    type LogReader = Self;

    async fn get_log_state(&mut self) -> io::Result<LogState<Types>> {
        let memory = self.lock();
        Ok(LogState { last_purged_log_id: memory.purged, last_log_id: memory.last })
    }

    async fn get_log_reader(&mut self) -> Self {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &Vote) -> io::Result<()> {
        if is_live(Mutant::VoteNotStored) {
            self.writer.send(LogWrite::Vote(*vote), FlushListener::Deferred).await?;
        } else {
            self.writer.write_sync(LogWrite::Vote(*vote)).await?;
        }
        self.lock().vote = Some(*vote);
        Ok(())
    }

    /// Stores the commit position with the next fsync, without waiting. Raft can learn it again if
    /// a crash loses it. An emergency stop is stored before it is applied, because a node that
    /// restarts cut off from the quorum learns nothing, but may still run playbooks.
    async fn save_committed(&mut self, committed: Option<LogId>) -> io::Result<()> {
        let previous = std::mem::replace(&mut self.lock().committed, committed);
        let entries = self.read(previous.next_index(), committed.next_index(), usize::MAX)?;

        let write = LogWrite::Committed(committed);
        if entries.iter().any(has_emergency_stop) {
            self.writer.write_sync(write).await
        } else {
            self.writer.send(write, FlushListener::Deferred).await
        }
    }

    async fn read_committed(&mut self) -> io::Result<Option<LogId>> {
        Ok(self.lock().committed)
    }

    /// Caches the entries and queues their checksummed (*sealed*) bytes for writing. openraft
    /// treats them as written once `callback` is called.
    async fn append<I>(&mut self, entries: I, callback: IOFlushed<Types>) -> io::Result<()>
    where
        I: IntoIterator<Item = Entry> + OptionalSend,
        I::IntoIter: OptionalSend,
    {
        let mut sealed = Vec::new();
        for entry in entries {
            let bytes = seal(&entry).map_err(|e| self.fatal.abort(&e))?;
            let id = entry.log_id;
            self.lock().add(entry, bytes.len());
            sealed.push((id, bytes));
        }

        self.writer.send(LogWrite::Append(sealed), FlushListener::Raft(callback)).await
    }

    /// Removes the entries after `last`, which conflict with the leader's.
    async fn truncate_after(&mut self, last: Option<LogId>) -> io::Result<()> {
        let from = last.next_index();
        {
            let mut memory = self.lock();
            let last = last.max(memory.purged).min(memory.last);
            memory.truncate(from, last);
        }
        self.writer.write_sync(LogWrite::Truncate(from)).await
    }

    /// Removes old entries, but only once a checkpoint of the applied state covers them. A power
    /// loss could otherwise lose both the entries and their effect.
    async fn purge(&mut self, upto: LogId) -> io::Result<()> {
        if let Some(applied) = &mut self.applied {
            // `None` means that the disk has failed, so no checkpoint will follow.
            let is_settled =
                |count: &CheckpointedCount| count.is_none_or(|count| count > upto.index);
            let is_checkpointed =
                applied.wait_for(is_settled).await.is_ok_and(|count| count.is_some());
            if !is_checkpointed {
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
    use crate::consensus::types::log_id;

    #[test]
    fn cache_read_after_eviction_has_no_gap() {
        let mut memory = LogCache {
            vote: None,
            committed: None,
            purged: None,
            last: None,
            cache: BTreeMap::new(),
            cached_bytes: 0,
            durable: DurableLogId::new(None),
        };
        let id = |index| log_id(1, 1, index);
        for index in 5..9 {
            let entry = Entry { log_id: id(index), payload: EntryPayload::Blank };
            memory.add(entry, ENTRY_CACHE_BYTES / 3);
        }
        let read = |memory: &LogCache, from, bytes, is_first| {
            let found = memory.cached(from..9, bytes, is_first);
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
