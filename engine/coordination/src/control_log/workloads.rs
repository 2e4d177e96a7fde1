//! Workload ownership: the mapping of shards to nodes and epochs.
//!
//! *Shard* here means a cluster-wide partition of the entities by hash, not the threads of one
//! process. A command names the epoch that its proposer saw, and is rejected if the owner has
//! changed since.

use super::limits::{MAX_SHARDS, MAX_WORKLOADS};
use super::nodes::Nodes;
use super::reply::{
    ApplyResult, CommandReply, ObjectKind, Rejection, check_capacity, in_use, unknown,
};
use super::sites::FailoverRegions;
use domain::Text;
use domain::mutants::{Mutant, is_live};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// A set of shards that move together.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Workload {
    /// Disjoint from the shards of every other workload.
    pub shards: BTreeSet<u32>,
    /// The preferred region.
    pub home: Text,
    /// The region that takes over when the home region fails.
    pub failover: Text,
    pub owner: Option<u64>,
    /// The fencing token of the current assignment. It increases across all workloads and is never
    /// reused. External effects carry it, and receivers reject lower ones.
    pub epoch: u64,
}

impl Workload {
    pub(super) fn unowned(shards: BTreeSet<u32>, home: &Text, failover: &Text) -> Self {
        Self { shards, home: home.clone(), failover: failover.clone(), owner: None, epoch: 0 }
    }
}

/// All workloads, by number.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Workloads {
    all: BTreeMap<u32, Workload>,
    /// The workload of each shard.
    shards: BTreeMap<u32, u32>,
}

impl Workloads {
    pub const fn all(&self) -> &BTreeMap<u32, Workload> {
        &self.all
    }

    pub fn for_shard(&self, shard: u32) -> Option<&Workload> {
        self.all.get(self.shards.get(&shard)?)
    }

    pub(super) fn owned_by(&self, node: u64) -> Option<u32> {
        self.all
            .iter()
            .find(|(_, workload)| workload.owner == Some(node))
            .map(|(number, _)| *number)
    }

    fn get_mut(&mut self, number: u32) -> Result<&mut Workload, Rejection> {
        self.all.get_mut(&number).ok_or_else(|| unknown(ObjectKind::Workload, number))
    }

    /// Adds a workload whose shards are all free. Repeating the same definition changes nothing.
    pub(super) fn define(&mut self, number: u32, new: Workload, nodes: &Nodes) -> ApplyResult {
        nodes.check_region(&new.home)?;
        nodes.check_region(&new.failover)?;
        if new.shards.is_empty() {
            return Err(Rejection::Empty(ObjectKind::Shard));
        }
        if let Some(&shard) = new.shards.last().filter(|shard| **shard >= MAX_SHARDS) {
            let limit = u64::from(MAX_SHARDS) - 1;
            return Err(Rejection::TooLarge {
                kind: ObjectKind::Shard,
                found: shard.into(),
                limit,
            });
        }

        if let Some(current) = self.all.get(&number) {
            let is_same = current.shards == new.shards
                && current.home == new.home
                && current.failover == new.failover;
            let exists =
                Rejection::Exists { kind: ObjectKind::Workload, name: number.to_string().into() };
            return if is_same { Ok(CommandReply::Unchanged) } else { Err(exists) };
        }

        for &shard in &new.shards {
            if let Some(&workload) = self.shards.get(&shard) {
                return Err(Rejection::ShardTaken { shard, workload });
            }
        }
        check_capacity(ObjectKind::Workload, self.all.len(), MAX_WORKLOADS)?;

        self.shards.extend(new.shards.iter().map(|shard| (*shard, number)));
        self.all.insert(number, new);
        Ok(CommandReply::Done)
    }

    /// Sets the home and failover regions. The owner remains until the next assignment.
    pub(super) fn place(
        &mut self,
        number: u32,
        home: &Text,
        failover: &Text,
        nodes: &Nodes,
    ) -> ApplyResult {
        nodes.check_region(home)?;
        nodes.check_region(failover)?;
        let current = self.get_mut(number)?;
        let changed = current.home != *home || current.failover != *failover;
        current.home = home.clone();
        current.failover = failover.clone();
        Ok(CommandReply::done_if(changed))
    }

    /// Rejects a command that is based on a stale placement.
    pub(super) fn check(
        &self,
        number: u32,
        home: &Text,
        failover: &Text,
        epoch: u64,
    ) -> Result<(), Rejection> {
        let current = self.all.get(&number).ok_or_else(|| unknown(ObjectKind::Workload, number))?;
        check_epoch(epoch, current.epoch)?;
        if current.home != *home || current.failover != *failover {
            return Err(Rejection::WorkloadMoved {
                home: current.home.clone(),
                failover: current.failover.clone(),
            });
        }
        Ok(())
    }

    /// Assigns a workload under the next value of the global `epoch` counter.
    pub(super) fn assign(
        &mut self,
        number: u32,
        owner: Option<u64>,
        expected: u64,
        nodes: &Nodes,
        epoch: &mut u64,
    ) -> ApplyResult {
        let current = self.get_mut(number)?;
        check_epoch(expected, current.epoch)?;
        if let Some(id) = owner {
            let node = nodes.get(id)?;
            if !node.admitted {
                return Err(Rejection::NotAdmitted(id));
            }
            if node.region != current.home && node.region != current.failover {
                return Err(Rejection::OutsideRegions(id));
            }
        }

        if !is_live(Mutant::AssignmentKeepsEpoch) {
            *epoch = epoch.saturating_add(1);
        }
        current.owner = owner;
        current.epoch = *epoch;
        Ok(CommandReply::Epoch(*epoch))
    }

    /// Removes a workload that has no owner.
    pub(super) fn remove(&mut self, number: u32, expected: u64) -> ApplyResult {
        let current = self.get_mut(number)?;
        check_epoch(expected, current.epoch)?;
        if let Some(owner) = current.owner {
            return Err(in_use(ObjectKind::Workload, number, ObjectKind::Node, owner));
        }
        self.delete(number);
        Ok(CommandReply::Done)
    }

    /// Removes a workload even if it has an owner, as when its site is removed.
    pub(super) fn delete(&mut self, number: u32) {
        self.all.remove(&number);
        self.shards.retain(|_, workload| *workload != number);
    }

    /// Resets a workload's failover region to its home unless the region is `allowed`.
    pub(super) fn restrict_failover(&mut self, number: u32, allowed: &FailoverRegions) {
        if let Some(workload) = self.all.get_mut(&number)
            && !allowed.allows(&workload.failover)
        {
            workload.failover = workload.home.clone();
        }
    }
}

pub(super) const fn check_epoch(expected: u64, current: u64) -> Result<(), Rejection> {
    if expected == current { Ok(()) } else { Err(Rejection::StaleEpoch { expected, current }) }
}
