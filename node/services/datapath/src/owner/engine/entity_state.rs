//! Captures entity state while a site is owned, and restores it on takeover.
//!
//! A capture reflects exactly the events dispatched before it. It is persisted and replicated only
//! once all of those have durable verdicts, so a restart, which skips events with verdicts, counts
//! nothing twice. Events after the last checkpoint keep their verdicts, but a takeover loses their
//! contribution to the windows.
//!
//! *Entity state* is what detection has learned about hosts and accounts. It lives in the shards,
//! in the windows, in the dispatcher (*cross-shard* state, which several entities change) and in
//! the *identity site*, which counts logons across all sites.

use super::{DispatchLoop, Error};
use crate::limits::{FETCH_TIMEOUT, RESTORE_BATCH_SIZE};
use crate::recovery::checkpoint_fetch::{adopt_entity_state, fetch};
use crate::recovery::checkpoint_replication::StateDelta;
use crate::recovery::checkpoints::CheckpointStore;
use actors::detection::FeaturesMessage;
use actors::losses::Loss;
use domain::{EntityId, SiteId};
use features::state::{StateEntry, StateKind};
use std::collections::BTreeMap;
use std::sync::Arc;
use store::EntityState;
use tokio::sync::mpsc::OwnedPermit;
use tokio::sync::oneshot;
use tokio::time::timeout;

/// The checkpointed state of a workload that this node has claimed, oldest first.
pub(super) struct LoadedState {
    workload: u32,
    epoch: u64,
    states: Vec<EntityState>,
}

fn to_entries(site: SiteId, states: Vec<EntityState>) -> impl Iterator<Item = StateEntry> {
    states.into_iter().map(move |state| {
        let EntityState { kind, key, owner, bytes, .. } = state;
        StateEntry { site, kind, key, owner, bytes }
    })
}

impl DispatchLoop {
    /// Captures the changes since the previous capture, unless that one is still being sent. The
    /// first call starts change tracking.
    pub(super) async fn capture_changes(&mut self) {
        // Changes that accumulate meanwhile are bounded by the tables that hold them.
        let Ok(permit) = self.deps.deltas.clone().try_reserve_owned() else { return };
        self.send_changes(permit, None).await;
    }

    /// Captures the changes before the node stops. `waiter` is dropped once they are on disk.
    pub(super) async fn capture_last_changes(&mut self, waiter: oneshot::Sender<()>) {
        // A capture is stored only after its jobs.
        self.send_barrier().await;
        if let Ok(permit) = self.deps.deltas.clone().reserve_owned().await {
            self.send_changes(permit, Some(waiter)).await;
        }
    }

    async fn send_changes(
        &mut self,
        permit: OwnedPermit<StateDelta>,
        waiter: Option<oneshot::Sender<()>>,
    ) {
        let mut shards = Vec::with_capacity(self.dispatcher.shards.len());
        for shard in &self.dispatcher.shards {
            let (reply, response) = oneshot::channel();
            shard.send(FeaturesMessage::TakeChanges(reply)).await;
            shards.push(response);
        }
        shards.push(self.dispatcher.capture_windows());

        let mut cross_shard = self.dispatcher.cross_shard.take_changed();
        cross_shard.extend(self.deps.identity.take_changed());

        permit.send(StateDelta {
            shards,
            cross_shard,
            owned: self.still_owned(),
            job: self.jobs,
            at: self.deps.pipeline.clock.now(),
            waiter,
        });
    }

    /// Returns the workloads that this process last owned and that have not been reassigned. This
    /// includes those with a briefly lapsed lease, whose captured changes would otherwise be lost.
    fn still_owned(&self) -> BTreeMap<u32, u64> {
        let assigned =
            self.owned.iter().filter(|(workload, _)| self.deps.view.is_assigned(**workload));
        assigned.map(|(workload, epoch)| (*workload, *epoch)).collect()
    }

    /// Resets the state of erased subjects if the erasures have changed.
    pub(super) async fn forget_erased(&mut self) {
        let erasures = self.deps.findings.erasures();
        if self.erased != erasures.digest() {
            self.erased = erasures.digest();
            self.deps.identity.forget(&erasures);
            self.deps.writer.passed.forget_read();
            self.dispatcher.forget(&erasures).await;
        }
    }

    /// Starts loading the state of newly owned workloads.
    pub(super) fn claim(&mut self) {
        let mut new = self.deps.view.analysis_epochs();
        // `requested` holds the workloads that are already loading.
        // An unchanged epoch means that there was no other owner in between.
        new.retain(|workload, epoch| {
            self.owned.get(workload) != Some(epoch) && self.requested.insert(*workload)
        });

        // Each workload gets its own task, so that a small site does not wait for a large one.
        for (workload, epoch) in new {
            let load = self.load_state(workload, epoch);
            self.loading.spawn(load);
        }
    }

    /// Returns the task that fetches a workload's newest checkpoint, and claims it in `epoch`.
    fn load_state(
        &self,
        workload: u32,
        epoch: u64,
    ) -> impl Future<Output = Result<LoadedState, Error>> + Send + use<> {
        let transport = Arc::clone(&self.deps.transport);
        let view = Arc::clone(&self.deps.view);
        let checkpoints = Arc::clone(&self.deps.checkpoints);
        let since = self.owned.get(&workload).copied();

        async move {
            let fetching = async {
                fetch(&transport, &view, &checkpoints, &[workload].into()).await?;
                adopt_entity_state(&transport, &view, &checkpoints, workload).await
            };
            match timeout(FETCH_TIMEOUT, fetching).await {
                Ok(fetched) => fetched?,
                Err(_) => checkpoints.losses.record(Loss::EntityCheckpointIncomplete, 1),
            }

            let claim = move |store: &CheckpointStore| store.claim(workload, epoch, since);
            let states = checkpoints.run_blocking(claim).await;
            let states = states.map_err(|error| Error::Terminated(error.to_string()))??;
            Ok(LoadedState { workload, epoch, states })
        }
    }

    /// Restores loaded state, after which the events of its workload are admitted.
    pub(super) async fn restore(
        &mut self,
        LoadedState { workload, epoch, mut states }: LoadedState,
    ) {
        // The barrier commits the events that are already dispatched, so that they do not wait for
        // the restore, which can take seconds.
        self.send_barrier().await;

        // The store may still hold the state of subjects that have just been erased.
        let erasures = self.deps.findings.erasures();
        states.retain(|state| !erasures.covers_profile(state.key, erasure::UNDATED));
        let unreadable = if self.deps.identity.workload() == Some(workload) {
            self.deps.identity.restore(epoch, to_entries(SiteId::default(), states))
        } else {
            self.restore_entries(to_entries(SiteId(workload as u16), states)).await
        };

        self.deps.pipeline.losses.record(Loss::EntityStateUnreadable, unreadable);
        self.requested.remove(&workload);
        self.owned.insert(workload, epoch);
    }

    /// Passes entries to the shards and the cross-shard state. Returns how many were unreadable.
    async fn restore_entries(&mut self, entries: impl Iterator<Item = StateEntry>) -> u64 {
        let mut shards = vec![Vec::new(); self.dispatcher.shards.len()];
        let mut unreadable = 0;
        let mut windows = Vec::new();

        for entry in entries {
            if StateKind::from_u8(entry.kind).is_some_and(StateKind::follows_verdicts) {
                windows.push(entry);
                continue;
            }
            if StateKind::from_u8(entry.kind).is_some_and(StateKind::is_cross_shard) {
                unreadable += u64::from(self.dispatcher.cross_shard.restore(&entry).is_err());
                continue;
            }

            let shard = self.dispatcher.shard(EntityId(entry.owner));
            shards[shard].push(entry);
            if shards[shard].len() >= RESTORE_BATCH_SIZE {
                let entries = std::mem::take(&mut shards[shard]);
                self.dispatcher.shards[shard].send(FeaturesMessage::Restore(entries)).await;
            }
        }

        for (shard, entries) in shards.into_iter().enumerate().filter(|(_, rest)| !rest.is_empty())
        {
            self.dispatcher.shards[shard].send(FeaturesMessage::Restore(entries)).await;
        }
        self.dispatcher.restore_windows(windows);
        unreadable
    }
}
