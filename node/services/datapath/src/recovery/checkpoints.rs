//! Local storage of entity state, for the workloads that this node owns or replicates.
//!
//! Checkpoints are numbered within their owner's epoch, and each holds the changes since the
//! previous one. A workload's version is its last complete local checkpoint. A checkpoint that
//! leaves a gap is rejected, and the sender uses the returned version to resend the missing
//! entries. The newest state of each entry wins regardless of arrival order. The epoch is a fencing
//! token: writes from an older one are ignored.
//!
//! An empty entry deletes the stored one. Deletions are not stored, so a replica that misses one
//! keeps the entry until it is pruned, or until that node owns the workload and evicts it.
//!
//! An owner syncs each of its checkpoints, because on a quiet node no verdict may follow. A replica
//! does not, since the owner sends again what it loses.
//!
//! An *entry* is one value that detection has learned about an entity, identified by kind and key.
//! An entry's *stamp* is the version of the checkpoint that last changed it. A checkpoint travels
//! in *parts*, and sequence 0 means that none is complete in that epoch yet.

use crate::limits::{
    MAX_PART_STATE_BYTES, MAX_STATES_PER_COMMIT, MAX_STATES_PER_SITE, MAX_STATES_PER_WORKLOAD,
};
use crate::protocol::message::CheckpointPart;
use actors::losses::{Loss, Losses};
use actors::ports::ThreadMode;
use coordination::spread::WORKLOADS;
use derive_more::{From, Into};
use domain::lock;
use features::state::MAX_PACKED_ENTRY_BYTES;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use store::limits::MAX_ENTITY_BYTES;
use store::{Commit, EntityPage, EntityState, EntityStateId, Error, Store};
use tokio::task::JoinError;

const KEY_PREFIX: &str = "entities/";

const _: () = assert!(
    MAX_PACKED_ENTRY_BYTES <= MAX_ENTITY_BYTES,
    "the store must accept the largest entry, such as a full list of known values"
);

/// The epoch and sequence number of a checkpoint. Greater is newer.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, From, Into)]
pub struct CheckpointVersion {
    pub epoch: u64,
    pub sequence: u64,
}

impl CheckpointVersion {
    fn from_bytes(bytes: &[u8]) -> Option<Self> {
        let packed = u128::from_le_bytes(bytes.try_into().ok()?);
        Some(Self { epoch: (packed >> u64::BITS) as u64, sequence: packed as u64 })
    }

    fn to_bytes(self) -> Vec<u8> {
        let packed = (u128::from(self.epoch) << u64::BITS) | u128::from(self.sequence);
        packed.to_le_bytes().to_vec()
    }
}

/// Stores entity state by workload.
pub struct CheckpointStore {
    store: Arc<Store>,
    threads: ThreadMode,
    /// Counts entity history that is evicted or does not arrive.
    pub losses: Losses,
    /// Locked only briefly, because async tasks read it.
    versions: Mutex<BTreeMap<u32, CheckpointVersion>>,
    /// The entries written since each workload was last pruned. Its lock serializes the writers.
    written: Mutex<BTreeMap<u32, usize>>,
}

/// Returns the limit on a workload's entries. Numbers from `WORKLOADS` on are sites.
const fn max_states(workload: u32) -> usize {
    if workload < WORKLOADS { MAX_STATES_PER_WORKLOAD } else { MAX_STATES_PER_SITE }
}

impl CheckpointStore {
    pub fn open(store: Arc<Store>, threads: ThreadMode, losses: Losses) -> Result<Self, Error> {
        let mut versions = BTreeMap::new();
        let view = store.view()?;
        for name in view.checkpoint_names(KEY_PREFIX)? {
            let workload = name.strip_prefix(KEY_PREFIX).and_then(|number| number.parse().ok());
            let version =
                view.checkpoint(&name)?.and_then(|bytes| CheckpointVersion::from_bytes(&bytes));
            if let (Some(workload), Some(version)) = (workload, version) {
                versions.insert(workload, version);
            }
        }

        // Start each count at the limit, so that the first write to a workload prunes it.
        let written = Mutex::new(
            versions.keys().map(|workload| (*workload, max_states(*workload))).collect(),
        );
        Ok(Self { store, threads, losses, versions: Mutex::new(versions), written })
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
        lock(&self.versions).clone()
    }

    fn version(&self, workload: u32) -> CheckpointVersion {
        lock(&self.versions).get(&workload).copied().unwrap_or_default()
    }

    /// Returns one page of a workload's state, starting after the entry with this kind and key.
    /// It omits the entries of checkpoints up to `since`.
    pub fn read_part(
        &self,
        workload: u32,
        mut after: Option<(u8, u64)>,
        since: Option<CheckpointVersion>,
    ) -> Result<CheckpointPart, Error> {
        // Read the version first, so that the state is at least as new.
        let CheckpointVersion { epoch, sequence } = self.version(workload);
        let view = self.store.view()?;
        let is_wanted =
            |state: &EntityState| since.is_none_or(|since| state.stamp() > since.into());

        let mut states = Vec::new();
        let mut room = MAX_PART_STATE_BYTES;
        let mut last = false;
        // The filter may drop most of a page, so read on until the part is at least half full.
        while !last && room > MAX_PART_STATE_BYTES / 2 {
            let EntityPage { states: page, is_last: is_last_page } =
                view.entities(workload, after, room)?;
            last = is_last_page;
            after = page.last().map(|state| (state.kind, state.key));
            for state in page.into_iter().filter(is_wanted) {
                room = room.saturating_sub(size_of::<EntityState>() + state.bytes.len());
                states.push(state);
            }
        }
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
            let _writing = lock(&self.written);
            if self.version(workload).epoch < epoch {
                self.commit(workload, CheckpointVersion { epoch, sequence: 1 }, Vec::new())?;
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

    /// Moves the state of the shared workloads to a site, once a cluster has been upgraded to
    /// sites. The entries keep their older epochs, so whatever the site writes replaces them.
    pub fn adopt_shared(&self, site: u32) -> Result<(), Error> {
        for workload in self.versions().into_keys().filter(|workload| *workload < WORKLOADS) {
            let mut states = self.all_states(workload)?;
            for state in &mut states {
                state.workload = site;
            }
            for chunk in states.chunks(MAX_STATES_PER_COMMIT) {
                self.store.commit(&Commit { entities: chunk.to_vec(), ..Commit::default() })?;
            }
            self.discard(workload)?;
        }
        Ok(())
    }

    /// Deletes the state of a workload that no longer has events.
    pub fn discard(&self, workload: u32) -> Result<(), Error> {
        let mut written = lock(&self.written);
        let mut remove_entities = Vec::new();
        self.store.view()?.for_each_entity(workload, |state| remove_entities.push(state.id()))?;
        let remove_checkpoints = vec![format!("{KEY_PREFIX}{workload}")];
        self.store.commit(&Commit { remove_entities, remove_checkpoints, ..Commit::default() })?;

        written.remove(&workload);
        lock(&self.versions).remove(&workload);
        Ok(())
    }

    /// Removes and counts the entries that the store would refuse, which would stop the node.
    pub fn remove_oversized(&self, states: &mut Vec<EntityState>) {
        let oversized = states.extract_if(.., |state| state.bytes.len() > MAX_ENTITY_BYTES);
        self.losses.record(Loss::EntityCheckpointEvicted, oversized.count() as u64);
    }

    /// Stores changes to an owned workload as its next checkpoint, unless the epoch has changed.
    pub fn append(
        &self,
        workload: u32,
        epoch: u64,
        states: &mut [EntityState],
    ) -> Result<Option<CheckpointVersion>, Error> {
        let mut written = lock(&self.written);
        let current = self.version(workload);
        if current.epoch != epoch {
            return Ok(None);
        }
        if states.is_empty() {
            return Ok(Some(current));
        }

        let version = CheckpointVersion { epoch, sequence: current.sequence + 1 };
        for state in states.iter_mut() {
            state.epoch = version.epoch;
            state.sequence = version.sequence;
        }
        self.write(workload, written.entry(workload).or_default(), version, states)?;
        self.store.commit(&Commit { durable: true, ..Commit::default() })?;
        Ok(Some(version))
    }

    /// Advances the sequence number to that of a replica in the same epoch. A replica can be ahead
    /// if this node lost unsynced checkpoints.
    pub fn advance_to(&self, workload: u32, remote: CheckpointVersion) {
        if let Some(current) = lock(&self.versions).get_mut(&workload)
            && current.epoch == remote.epoch
        {
            current.sequence = current.sequence.max(remote.sequence);
        }
    }

    /// Applies part of another node's checkpoint, unless it leaves a gap or its epoch is stale.
    /// Returns the resulting version. Fails if the store fails or an entry exceeds its size limit.
    pub fn apply_remote(&self, part: &CheckpointPart) -> Result<CheckpointVersion, Error> {
        let mut written = lock(&self.written);
        let CheckpointVersion { epoch, sequence } = self.version(part.workload);
        // `part.after` is the checkpoint that the part builds on. A new epoch must begin with the
        // full state, for which it is 0.
        let follows = part.epoch == epoch && part.after <= sequence;
        let begins = part.epoch > epoch && part.after == 0;

        if follows || begins {
            // Only the last part completes a checkpoint. Until then, a new epoch is at sequence 0.
            let before = if follows { sequence } else { 0 };
            let reached = if part.last { part.sequence.max(before) } else { before };
            let version = CheckpointVersion { epoch: part.epoch, sequence: reached };
            let written = written.entry(part.workload).or_default();
            self.write(part.workload, written, version, &part.states)?;
        }
        Ok(self.version(part.workload))
    }

    fn all_states(&self, workload: u32) -> Result<Vec<EntityState>, Error> {
        let mut states = Vec::new();
        self.store.view()?.for_each_entity(workload, |state| states.push(state))?;
        Ok(states)
    }

    /// Stores entries, raises the workload's version, and prunes it once enough was `written`.
    fn write(
        &self,
        workload: u32,
        written: &mut usize,
        version: CheckpointVersion,
        states: &[EntityState],
    ) -> Result<(), Error> {
        // Commit in chunks, because verdicts wait for the same file. The version is written last;
        // until then the data is newer than its version, which is harmless.
        let in_workload = |state: &&EntityState| state.workload == workload;
        let mut parts = states.chunks(MAX_STATES_PER_COMMIT).peekable();
        while let Some(part) = parts.next() {
            let sequence = if parts.peek().is_some() { 0 } else { version.sequence };
            let reached = CheckpointVersion { sequence, ..version }.max(self.version(workload));
            self.commit(workload, reached, part.iter().filter(in_workload).cloned().collect())?;
        }
        if states.is_empty() && self.version(workload) < version {
            self.commit(workload, version, Vec::new())?;
        }

        *written += states.len();
        // Pruning scans all entries, so it waits until a quarter of the limit has been written.
        if *written > max_states(workload) / 4 {
            *written = 0;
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
        let checkpoints = vec![(format!("{KEY_PREFIX}{workload}"), version.to_bytes())];
        self.store.commit(&Commit { checkpoints, entities, ..Commit::default() })?;

        let mut versions = lock(&self.versions);
        let current = versions.entry(workload).or_default();
        *current = version.max(*current);
        Ok(())
    }

    /// Evicts the least recently changed entries above the limit.
    fn prune(&self, workload: u32) -> Result<(), Error> {
        let mut entries = Vec::new();
        self.store.view()?.for_each_entity(workload, |state| {
            entries.push((state.stamp(), state.kind, state.key))
        })?;
        let excess = entries.len().saturating_sub(max_states(workload));
        if excess == 0 {
            return Ok(());
        }

        entries.sort_unstable();
        let old = entries.into_iter().take(excess).map(|(_, kind, key)| EntityStateId {
            workload,
            kind,
            key,
        });
        let remove_entities = old.collect();
        self.losses.record(Loss::EntityCheckpointEvicted, excess as u64);
        self.store.commit(&Commit { remove_entities, ..Commit::default() }).map(drop)
    }
}

#[cfg(test)]
mod tests;
