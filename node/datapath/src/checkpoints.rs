//! Local storage of entity state, for the workloads that this node owns or replicates.
//!
//! Checkpoints are numbered within their owner's epoch, and each holds the changes since the
//! previous one. A workload's version is its last complete local checkpoint. A checkpoint that
//! leaves a gap is rejected, and the sender uses the returned version to resend the missing
//! entries. The newest state of each entry wins regardless of arrival order. The epoch is a fencing
//! token: writes from an older one are ignored.
//!
//! Nothing is fsynced before the next verdict commit, because a loss costs only freshness.

use super::limits::{MAX_PART_STATE_BYTES, MAX_STATES_PER_COMMIT, MAX_STATES_PER_WORKLOAD};
use super::message::CheckpointPart;
use actors::losses::{Loss, Losses};
use actors::ports::ThreadMode;
use domain::lock;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use store::{Commit, EntityState, Error, Store};
use tokio::task::JoinError;

const KEY_PREFIX: &str = "entities/";

/// The epoch and sequence number of a checkpoint. Greater is newer.
pub type CheckpointVersion = (u64, u64);

/// Stores entity state by workload.
pub struct CheckpointStore {
    store: Arc<Store>,
    threads: ThreadMode,
    /// Counts entity history that is evicted or does not arrive.
    pub losses: Losses,
    workloads: Mutex<BTreeMap<u32, WorkloadState>>,
}

#[derive(Clone, Copy, Default)]
struct WorkloadState {
    version: CheckpointVersion,
    /// Entries written since the workload was last pruned.
    written: usize,
}

impl CheckpointStore {
    pub fn open(store: Arc<Store>, threads: ThreadMode, losses: Losses) -> Result<Self, Error> {
        let mut workloads = BTreeMap::new();
        let view = store.view()?;
        for name in view.checkpoint_names(KEY_PREFIX)? {
            let workload = name.strip_prefix(KEY_PREFIX).and_then(|n| n.parse().ok());
            let bytes = view.checkpoint(&name)?.and_then(|b| <[u8; 16]>::try_from(b).ok());
            if let (Some(workload), Some(bytes)) = (workload, bytes) {
                let packed = u128::from_le_bytes(bytes);
                let version = ((packed >> 64) as u64, packed as u64);
                let state = WorkloadState { version, written: MAX_STATES_PER_WORKLOAD };
                workloads.insert(workload, state);
            }
        }
        Ok(Self { store, threads, losses, workloads: Mutex::new(workloads) })
    }

    /// Runs `work` on the blocking thread pool.
    pub async fn run_blocking<T: Send + 'static>(
        self: &Arc<Self>,
        work: impl FnOnce(&Self) -> T + Send + 'static,
    ) -> Result<T, JoinError> {
        let this = Arc::clone(self);
        self.threads.run_blocking(move || work(&this)).await
    }

    pub fn versions(&self) -> BTreeMap<u32, CheckpointVersion> {
        lock(&self.workloads).iter().map(|(workload, state)| (*workload, state.version)).collect()
    }

    /// Returns one page of a workload's state, starting after the entry with this kind and key.
    pub fn read_part(
        &self,
        workload: u32,
        after: Option<(u8, u64)>,
    ) -> Result<CheckpointPart, Error> {
        // Read the version first, so that the state is at least as new.
        let (epoch, sequence) =
            lock(&self.workloads).get(&workload).copied().unwrap_or_default().version;
        let view = self.store.view()?;
        let (states, last) = view.entities(workload, after, MAX_PART_STATE_BYTES)?;
        Ok(CheckpointPart { workload, epoch, after: 0, sequence, last, states })
    }

    /// Takes ownership of a workload and fences off older epochs. The local state becomes the
    /// epoch's first checkpoint, so replicas receive it even though nothing changed.
    ///
    /// Returns the state that this process lacks in memory, oldest first: all of it, or that of
    /// epochs after `since`, the last epoch in which the process owned the workload.
    pub fn claim(
        &self,
        workload: u32,
        epoch: u64,
        since: Option<u64>,
    ) -> Result<Vec<EntityState>, Error> {
        {
            let mut all = lock(&self.workloads);
            let current = all.entry(workload).or_default();
            if current.version.0 < epoch {
                current.version = (epoch, 1);
                self.commit(workload, current.version, Vec::new())?;
            }
        }
        let mut states = Vec::new();
        self.store.view()?.for_each_entity(workload, |state| {
            if since.is_none_or(|since| state.epoch > since) {
                states.push(state);
            }
        })?;
        states.sort_by_key(EntityState::stamp);
        Ok(states)
    }

    /// Stores changes to an owned workload as its next checkpoint, unless the epoch has changed.
    pub fn append(
        &self,
        workload: u32,
        epoch: u64,
        states: &mut [EntityState],
    ) -> Result<Option<CheckpointVersion>, Error> {
        let mut all = lock(&self.workloads);
        let Some(current) = all.get_mut(&workload).filter(|k| k.version.0 == epoch) else {
            return Ok(None);
        };
        if states.is_empty() {
            return Ok(Some(current.version));
        }
        let version = (epoch, current.version.1 + 1);
        for state in states.iter_mut() {
            (state.epoch, state.sequence) = version;
        }
        self.write(workload, current, version, states)?;
        Ok(Some(version))
    }

    /// Advances the sequence number to that of a replica in the same epoch. A replica can be ahead
    /// if this node lost unsynced checkpoints.
    pub fn advance_to(&self, workload: u32, remote: CheckpointVersion) {
        if let Some(current) = lock(&self.workloads).get_mut(&workload)
            && current.version.0 == remote.0
        {
            current.version.1 = current.version.1.max(remote.1);
        }
    }

    /// Applies part of another node's checkpoint, unless it leaves a gap or its epoch is stale.
    /// Returns the resulting version. Fails if the store fails or an entry exceeds its size limit.
    pub fn apply_remote(&self, part: &CheckpointPart) -> Result<CheckpointVersion, Error> {
        let mut all = lock(&self.workloads);
        let current = all.entry(part.workload).or_default();
        let (epoch, sequence) = current.version;
        let follows = part.epoch == epoch && part.after <= sequence;
        let begins = part.epoch > epoch && part.after == 0;
        if follows || begins {
            let before = if follows { sequence } else { 0 };
            let reached = if part.last { part.sequence.max(before) } else { before };
            self.write(part.workload, current, (part.epoch, reached), &part.states)?;
        }
        Ok(current.version)
    }

    /// Returns the entries changed after checkpoint `after` of `epoch`, or all if `after` is 0.
    pub fn changes_after(
        &self,
        workload: u32,
        epoch: u64,
        after: u64,
    ) -> Result<Vec<EntityState>, Error> {
        let mut states = Vec::new();
        self.store.view()?.for_each_entity(workload, |state| {
            if after == 0 || state.stamp() > (epoch, after) {
                states.push(state);
            }
        })?;
        Ok(states)
    }

    fn write(
        &self,
        workload: u32,
        current: &mut WorkloadState,
        version: CheckpointVersion,
        states: &[EntityState],
    ) -> Result<(), Error> {
        // Commit in chunks, because verdicts wait for the same file. The version is written last;
        // until then the data is newer than its version, which is harmless.
        let in_workload = |state: &&EntityState| state.workload == workload;
        let mut parts = states.chunks(MAX_STATES_PER_COMMIT).peekable();
        while let Some(part) = parts.next() {
            let reached = if parts.peek().is_some() { (version.0, 0) } else { version };
            let reached = reached.max(current.version);
            self.commit(workload, reached, part.iter().filter(in_workload).cloned().collect())?;
            current.version = reached;
        }
        if states.is_empty() && current.version != version {
            self.commit(workload, version, Vec::new())?;
        }
        current.version = current.version.max(version);
        current.written += states.len();
        if current.written > MAX_STATES_PER_WORKLOAD / 4 {
            current.written = 0;
            self.prune(workload)?;
        }
        Ok(())
    }

    fn commit(
        &self,
        workload: u32,
        version: CheckpointVersion,
        entities: Vec<EntityState>,
    ) -> Result<(), Error> {
        let packed = u128::from(version.0) << 64 | u128::from(version.1);
        let checkpoints = vec![(format!("{KEY_PREFIX}{workload}"), packed.to_le_bytes().to_vec())];
        self.store.commit(&Commit { checkpoints, entities, ..Commit::default() }).map(drop)
    }

    /// Evicts the least recently changed entries above the limit.
    fn prune(&self, workload: u32) -> Result<(), Error> {
        let mut all = Vec::new();
        self.store.view()?.for_each_entity(workload, |s| all.push((s.stamp(), s.kind, s.key)))?;
        let excess = all.len().saturating_sub(MAX_STATES_PER_WORKLOAD);
        if excess == 0 {
            return Ok(());
        }
        all.sort_unstable();
        let old = all.into_iter().take(excess).map(|(_, kind, key)| (workload, kind, key));
        let remove_entities = old.collect();
        self.losses.record(Loss::EntityCheckpointEvicted, excess as u64);
        self.store.commit(&Commit { remove_entities, ..Commit::default() }).map(drop)
    }
}

#[cfg(test)]
mod tests;
