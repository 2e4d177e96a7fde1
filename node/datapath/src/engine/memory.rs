//! Captures entity state while a workload is owned, and restores it on takeover.
//!
//! A capture reflects exactly the events dispatched before it. It is persisted and replicated only
//! once all of those have durable verdicts, so a restart, which skips events with verdicts, counts
//! nothing twice. Events after the last checkpoint keep their verdicts, but a takeover loses their
//! contribution to the windows.

use super::{Dealing, Error};
use crate::carrying::Taken;
use crate::checkpoints::Checkpoints;
use crate::fetching::fetch;
use crate::limits::{FETCH_TIME, RESTORED};
use actors::detection::FeaturesMessage;
use actors::losses::Loss;
use detection::features::state::{Kind, Piece};
use std::collections::{BTreeMap, BTreeSet};
use store::EntityState;
use threat::EntityId;
use tokio::sync::oneshot;
use tokio::time::timeout;

impl Dealing {
    /// Captures the changes since the previous capture, unless that one is still being sent. The
    /// first call starts change tracking.
    pub(super) async fn take(&mut self) -> Result<(), Error> {
        // Changes that accumulate meanwhile are bounded by the tables that hold them.
        let Ok(room) = self.making.taken.clone().try_reserve_owned() else { return Ok(()) };
        let mut shards = Vec::with_capacity(self.dealer.shards.len());
        for shard in &self.dealer.shards {
            let (tell, told) = oneshot::channel();
            shard.send(FeaturesMessage::Take(tell)).await;
            shards.push(told);
        }
        let around = self.dealer.surroundings.take_changed();
        let (owned, job, at) = (self.owned_still(), self.jobs, self.making.parts.clock.now());
        room.send(Taken { shards, around, owned, job, at });
        Ok(())
    }

    /// Returns the workloads that this process last owned and that have not been reassigned. This
    /// includes those with a briefly lapsed lease, whose captured changes would otherwise be lost.
    fn owned_still(&self) -> BTreeMap<u32, u64> {
        let view = &self.making.view;
        let owners = (0..view.shards()).filter_map(|shard| view.owner(shard));
        let mine: BTreeSet<u32> =
            owners.filter(|o| o.node == view.me()).map(|o| o.workload).collect();
        let still = self.owned.iter().filter(|(workload, _)| mine.contains(workload));
        still.map(|(workload, epoch)| (*workload, *epoch)).collect()
    }

    /// Restores the entity state of newly owned workloads.
    pub(super) async fn claim(&mut self) -> Result<(), Error> {
        let acting = self.making.view.acting();
        if acting == self.claimed {
            return Ok(());
        }
        // Fetching can take seconds, and dispatched jobs need not wait for it.
        self.close().await;
        // An unchanged epoch means that there was no other owner in between.
        let is_new = |(workload, epoch): &(&u32, &u64)| self.owned.get(*workload) != Some(*epoch);
        let new: BTreeMap<u32, u64> = acting.iter().filter(is_new).map(|(w, e)| (*w, *e)).collect();
        if !new.is_empty() {
            let making = &self.making;
            let fetching = fetch(&making.fabric, &making.view, &making.checkpoints, &new);
            match timeout(FETCH_TIME, fetching).await {
                Ok(fetched) => fetched?,
                Err(_) => making.parts.losses.record(Loss::EntityCheckpointIncomplete, 1),
            }
        }
        for (workload, epoch) in new {
            let since = self.owned.get(&workload).copied();
            let claiming =
                move |checkpoints: &Checkpoints| checkpoints.claim(workload, epoch, since);
            let states = self.making.checkpoints.aside(claiming).await;
            let states = states.map_err(|e| Error::Ended(e.to_string()))??;
            self.restore(states).await;
            self.owned.insert(workload, epoch);
        }
        self.claimed = acting;
        Ok(())
    }

    /// Restores entity state into the shards and the cross-shard state.
    async fn restore(&mut self, states: Vec<EntityState>) {
        let (mut shards, mut refused) = (vec![Vec::new(); self.dealer.shards.len()], 0);
        for EntityState { kind, key, owner, bytes, .. } in states {
            let piece = Piece { kind, key, owner, bytes };
            if Kind::of(kind).is_some_and(Kind::is_around) {
                refused += u64::from(self.dealer.surroundings.restore(&piece).is_err());
                continue;
            }
            let shard = self.dealer.shard(EntityId(owner));
            shards[shard].push(piece);
            if shards[shard].len() >= RESTORED {
                let pieces = std::mem::take(&mut shards[shard]);
                self.dealer.shards[shard].send(FeaturesMessage::Restore(pieces)).await;
            }
        }
        for (shard, pieces) in shards.into_iter().enumerate().filter(|(_, p)| !p.is_empty()) {
            self.dealer.shards[shard].send(FeaturesMessage::Restore(pieces)).await;
        }
        self.making.parts.losses.record(Loss::EntityStateUnreadable, refused);
    }
}
