//! Local storage of entity state, both for workloads that this node owns and for those it
//! replicates.
//!
//! Checkpoints are numbered within their owner's epoch, and each holds the changes since the
//! previous one. A workload's version is its last complete local checkpoint. A checkpoint that
//! leaves a gap is rejected, and the sender uses the returned version to resend the missing
//! entries. The newest state of each entry wins regardless of arrival order. The epoch is a fencing
//! token: writes from an older one are ignored.
//!
//! Nothing here is fsynced, because a loss costs only freshness. The data becomes durable with the
//! next verdict commit.

use super::limits::{COMMIT_STATES, PART_STATE_BYTES, STATES};
use super::message::Checkpoint;
use actors::losses::{Loss, Losses};
use actors::ports::Threads;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use store::{Commit, EntityState, Error, Store};
use tokio::task::JoinError;

/// The key prefix of a workload's checkpoint version.
const NAME: &str = "entities/";

/// The epoch and sequence number of a checkpoint. Greater is newer.
pub type Mark = (u64, u64);

/// Stores entity state by workload.
pub struct Checkpoints {
    store: Arc<Store>,
    threads: Threads,
    /// Counts entity history that is evicted or does not arrive.
    pub losses: Losses,
    known: Mutex<BTreeMap<u32, Known>>,
}

#[derive(Clone, Copy, Default)]
struct Known {
    mark: Mark,
    /// Entries written since the workload was last pruned.
    written: usize,
}

impl Checkpoints {
    /// Loads the checkpoint versions from `store`.
    ///
    /// # Errors
    /// Fails if the store fails.
    pub fn open(store: Arc<Store>, threads: Threads, losses: Losses) -> Result<Self, Error> {
        let mut known = BTreeMap::new();
        let view = store.view()?;
        for name in view.checkpoint_names(NAME)? {
            let workload = name.strip_prefix(NAME).and_then(|n| n.parse().ok());
            let bytes = view.checkpoint(&name)?.and_then(|b| <[u8; 16]>::try_from(b).ok());
            if let (Some(workload), Some(bytes)) = (workload, bytes) {
                let both = u128::from_le_bytes(bytes);
                let mark = ((both >> 64) as u64, both as u64);
                known.insert(workload, Known { mark, written: STATES });
            }
        }
        Ok(Self { store, threads, losses, known: Mutex::new(known) })
    }

    /// Runs `work` on the blocking thread pool.
    ///
    /// # Errors
    /// Fails if `work` panics.
    pub async fn aside<T: Send + 'static>(
        self: &Arc<Self>,
        work: impl FnOnce(&Self) -> T + Send + 'static,
    ) -> Result<T, JoinError> {
        let this = Arc::clone(self);
        self.threads.wait(move || work(&this)).await
    }

    fn known(&self) -> MutexGuard<'_, BTreeMap<u32, Known>> {
        // Nothing panics while holding this lock.
        self.known.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the checkpoint version of every workload.
    pub fn marks(&self) -> BTreeMap<u32, Mark> {
        self.known().iter().map(|(workload, known)| (*workload, known.mark)).collect()
    }

    /// Returns one page of a workload's state, starting after the entry with the given kind and
    /// key.
    ///
    /// # Errors
    /// Fails if the store fails.
    pub fn part(&self, workload: u32, after: Option<(u8, u64)>) -> Result<Checkpoint, Error> {
        // Read the version first, so that the state is at least as new.
        let (epoch, sequence) = self.known().get(&workload).copied().unwrap_or_default().mark;
        let view = self.store.view()?;
        let (states, last) = view.entities(workload, after, PART_STATE_BYTES)?;
        Ok(Checkpoint { workload, epoch, after: 0, sequence, last, states })
    }

    /// Takes ownership of a workload and fences off older epochs. The local state becomes the
    /// epoch's first checkpoint, so replicas receive it even though nothing changed.
    ///
    /// Returns the state that this process lacks in memory, oldest first: all of it, or that of
    /// epochs after `since`, the last epoch in which the process owned the workload.
    ///
    /// # Errors
    /// Fails if the store fails.
    pub fn claim(
        &self,
        workload: u32,
        epoch: u64,
        since: Option<u64>,
    ) -> Result<Vec<EntityState>, Error> {
        {
            let mut all = self.known();
            let known = all.entry(workload).or_default();
            if known.mark.0 < epoch {
                known.mark = (epoch, 1);
                self.commit(workload, known.mark, Vec::new())?;
            }
        }
        let mut states = Vec::new();
        self.store.view()?.each_entity(workload, |state| {
            if since.is_none_or(|since| state.epoch > since) {
                states.push(state);
            }
        })?;
        states.sort_by_key(EntityState::stamp);
        Ok(states)
    }

    /// Stores changes to an owned workload as its next checkpoint. Returns `None` if the epoch has
    /// changed.
    ///
    /// # Errors
    /// Fails if the store fails.
    pub fn keep(
        &self,
        workload: u32,
        epoch: u64,
        states: &mut [EntityState],
    ) -> Result<Option<Mark>, Error> {
        let mut all = self.known();
        let Some(known) = all.get_mut(&workload).filter(|k| k.mark.0 == epoch) else {
            return Ok(None);
        };
        if states.is_empty() {
            return Ok(Some(known.mark));
        }
        let mark = (epoch, known.mark.1 + 1);
        for state in states.iter_mut() {
            (state.epoch, state.sequence) = mark;
        }
        self.write(workload, known, mark, states)?;
        Ok(Some(mark))
    }

    /// Advances the sequence number to that of a replica in the same epoch. A replica can be ahead
    /// if this node lost unsynced checkpoints.
    pub fn raise(&self, workload: u32, told: Mark) {
        if let Some(known) = self.known().get_mut(&workload)
            && known.mark.0 == told.0
        {
            known.mark.1 = known.mark.1.max(told.1);
        }
    }

    /// Applies part of another node's checkpoint, unless it leaves a gap or its epoch is stale.
    /// Returns the resulting version.
    ///
    /// # Errors
    /// Fails if the store fails or an entry exceeds its size limit.
    pub fn hold(&self, part: &Checkpoint) -> Result<Mark, Error> {
        let mut all = self.known();
        let known = all.entry(part.workload).or_default();
        let (epoch, sequence) = known.mark;
        let follows = part.epoch == epoch && part.after <= sequence;
        let begins = part.epoch > epoch && part.after == 0;
        if follows || begins {
            let before = if follows { sequence } else { 0 };
            let reached = if part.last { part.sequence.max(before) } else { before };
            self.write(part.workload, known, (part.epoch, reached), &part.states)?;
        }
        Ok(known.mark)
    }

    /// Returns the entries changed after checkpoint `after` of `epoch`, or all entries if `after`
    /// is 0.
    ///
    /// # Errors
    /// Fails if the store fails.
    pub fn after(&self, workload: u32, epoch: u64, after: u64) -> Result<Vec<EntityState>, Error> {
        let mut states = Vec::new();
        self.store.view()?.each_entity(workload, |state| {
            if after == 0 || state.stamp() > (epoch, after) {
                states.push(state);
            }
        })?;
        Ok(states)
    }

    fn write(
        &self,
        workload: u32,
        known: &mut Known,
        mark: Mark,
        states: &[EntityState],
    ) -> Result<(), Error> {
        // Commit in chunks, because verdicts wait for the same file. The version is written last;
        // until then the data is newer than its version, which is harmless.
        let ours = |state: &&EntityState| state.workload == workload;
        let mut parts = states.chunks(COMMIT_STATES).peekable();
        while let Some(part) = parts.next() {
            let reached = if parts.peek().is_some() { (mark.0, 0) } else { mark };
            let reached = reached.max(known.mark);
            self.commit(workload, reached, part.iter().filter(ours).cloned().collect())?;
            known.mark = reached;
        }
        if states.is_empty() && known.mark != mark {
            self.commit(workload, mark, Vec::new())?;
        }
        known.mark = known.mark.max(mark);
        known.written += states.len();
        if known.written > STATES / 4 {
            known.written = 0;
            self.prune(workload)?;
        }
        Ok(())
    }

    fn commit(&self, workload: u32, mark: Mark, entities: Vec<EntityState>) -> Result<(), Error> {
        let both = u128::from(mark.0) << 64 | u128::from(mark.1);
        let checkpoints = vec![(format!("{NAME}{workload}"), both.to_le_bytes().to_vec())];
        self.store.commit(&Commit { checkpoints, entities, ..Commit::default() })?;
        Ok(())
    }

    /// Evicts the least recently changed entries above the limit.
    fn prune(&self, workload: u32) -> Result<(), Error> {
        let mut all = Vec::new();
        self.store.view()?.each_entity(workload, |s| all.push((s.stamp(), s.kind, s.key)))?;
        let over = all.len().saturating_sub(STATES);
        if over == 0 {
            return Ok(());
        }
        all.sort_unstable();
        let old = all.into_iter().take(over).map(|(_, kind, key)| (workload, kind, key));
        let forget_entities = old.collect();
        self.losses.record(Loss::EntityCheckpointEvicted, over as u64);
        self.store.commit(&Commit { forget_entities, ..Commit::default() })?;
        Ok(())
    }
}

#[cfg(test)]
mod tests;
