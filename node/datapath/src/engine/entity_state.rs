//! Captures entity state while a workload is owned, and restores it on takeover.
//!
//! A capture reflects exactly the events dispatched before it. It is persisted and replicated only
//! once all of those have durable verdicts, so a restart, which skips events with verdicts, counts
//! nothing twice. Events after the last checkpoint keep their verdicts, but a takeover loses their
//! contribution to the windows.

use super::{DispatchLoop, Error};
use crate::checkpoint_fetch::fetch;
use crate::checkpoint_replication::StateDelta;
use crate::checkpoints::CheckpointStore;
use crate::limits::{FETCH_TIMEOUT, RESTORE_BATCH_SIZE};
use actors::detection::FeaturesMessage;
use actors::losses::Loss;
use detection::features::state::{StateEntry, StateKind};
use domain::EntityId;
use std::collections::{BTreeMap, BTreeSet};
use store::EntityState;
use tokio::sync::oneshot;
use tokio::time::timeout;

impl DispatchLoop {
    /// Captures the changes since the previous capture, unless that one is still being sent. The
    /// first call starts change tracking.
    pub(super) async fn capture_changes(&mut self) -> Result<(), Error> {
        // Changes that accumulate meanwhile are bounded by the tables that hold them.
        let Ok(permit) = self.deps.deltas.clone().try_reserve_owned() else { return Ok(()) };
        let mut shards = Vec::with_capacity(self.dispatcher.shards.len());
        for shard in &self.dispatcher.shards {
            let (reply, response) = oneshot::channel();
            shard.send(FeaturesMessage::TakeChanges(reply)).await;
            shards.push(response);
        }
        let cross_shard = self.dispatcher.cross_shard.take_changed();
        let (owned, job, at) = (self.still_owned(), self.jobs, self.deps.pipeline.clock.now());
        permit.send(StateDelta { shards, cross_shard, owned, job, at });
        Ok(())
    }

    /// Returns the workloads that this process last owned and that have not been reassigned. This
    /// includes those with a briefly lapsed lease, whose captured changes would otherwise be lost.
    fn still_owned(&self) -> BTreeMap<u32, u64> {
        let view = &self.deps.view;
        let owners = (0..view.shards()).filter_map(|shard| view.owner(shard));
        let mine: BTreeSet<u32> =
            owners.filter(|o| o.node == view.node_id()).map(|o| o.workload).collect();
        let still = self.owned.iter().filter(|(workload, _)| mine.contains(workload));
        still.map(|(workload, epoch)| (*workload, *epoch)).collect()
    }

    /// Restores the entity state of newly owned workloads.
    pub(super) async fn claim(&mut self) -> Result<(), Error> {
        let leased = self.deps.view.leased_workloads();
        if leased == self.claimed {
            return Ok(());
        }
        // Fetching can take seconds, and dispatched jobs need not wait for it.
        self.send_barrier().await;
        // An unchanged epoch means that there was no other owner in between.
        let is_new = |(workload, epoch): &(&u32, &u64)| self.owned.get(*workload) != Some(*epoch);
        let new: BTreeMap<u32, u64> = leased.iter().filter(is_new).map(|(w, e)| (*w, *e)).collect();
        if !new.is_empty() {
            let deps = &self.deps;
            let fetching = fetch(&deps.transport, &deps.view, &deps.checkpoints, &new);
            match timeout(FETCH_TIMEOUT, fetching).await {
                Ok(fetched) => fetched?,
                Err(_) => deps.pipeline.losses.record(Loss::EntityCheckpointIncomplete, 1),
            }
        }
        for (workload, epoch) in new {
            let since = self.owned.get(&workload).copied();
            let claim = move |store: &CheckpointStore| store.claim(workload, epoch, since);
            let states = self.deps.checkpoints.run_blocking(claim).await;
            let states = states.map_err(|e| Error::Terminated(e.to_string()))??;
            self.restore(states).await;
            self.owned.insert(workload, epoch);
        }
        self.claimed = leased;
        Ok(())
    }

    /// Restores entity state into the shards and the cross-shard state.
    async fn restore(&mut self, states: Vec<EntityState>) {
        let (mut shards, mut unreadable) = (vec![Vec::new(); self.dispatcher.shards.len()], 0);
        for EntityState { kind, key, owner, bytes, .. } in states {
            let piece = StateEntry { kind, key, owner, bytes };
            if StateKind::from_u8(kind).is_some_and(StateKind::is_cross_shard) {
                unreadable += u64::from(self.dispatcher.cross_shard.restore(&piece).is_err());
                continue;
            }
            let shard = self.dispatcher.shard(EntityId(owner));
            shards[shard].push(piece);
            if shards[shard].len() >= RESTORE_BATCH_SIZE {
                let pieces = std::mem::take(&mut shards[shard]);
                self.dispatcher.shards[shard].send(FeaturesMessage::Restore(pieces)).await;
            }
        }
        for (shard, pieces) in shards.into_iter().enumerate().filter(|(_, p)| !p.is_empty()) {
            self.dispatcher.shards[shard].send(FeaturesMessage::Restore(pieces)).await;
        }
        self.deps.pipeline.losses.record(Loss::EntityStateUnreadable, unreadable);
    }
}
