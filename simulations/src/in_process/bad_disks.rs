//! Lost and corrupted disks, zombie nodes that return after removal, and nodes that rejoin with a
//! new disk.

use super::seen::seen;
use super::{AGAIN, Due, InProcess};
use crate::experiment::Target;
use crate::journal::What;
use crate::operations::remove;
use crate::plan::{Action, Micros};
use crate::schedule::Stage as _;
use crate::whom::Whom;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

/// Random stream ID.
const ROT: u64 = 130;

/// Number of bytes in which bit rot flips a bit.
const WRONG: usize = 3;

/// Tracks lost and corrupted disks.
#[derive(Debug, Default)]
pub struct BadDisks {
    /// Nodes that have lost their disk, or may have to replace it.
    reborn: BTreeSet<usize>,
    /// Nodes with a corrupted disk.
    rotten: BTreeSet<usize>,
    /// Nodes that were removed from the cluster but still have their old state.
    zombies: BTreeSet<usize>,
    /// Nodes that may not start until their old identity is removed. The flag is set once it is.
    leaving: BTreeMap<usize, Arc<AtomicBool>>,
}

impl BadDisks {
    /// Returns whether a node may exit because its disk is corrupted or it was removed.
    pub fn excuses(&self, node: usize) -> bool {
        self.rotten.contains(&node) || self.zombies.contains(&node)
    }
}

impl InProcess {
    /// Ends one disk fault on a node and reapplies those that are still active.
    pub(super) fn mend_disk(&mut self, node: usize) {
        let plan = Arc::clone(&self.common.plan);
        self.hosts[node].disks.recover(&plan);
        for (_, action, _) in self.faults.schedule.lasting().filter(|(.., hit)| hit.contains(&node))
        {
            self.hosts[node].disks.suffer(&plan, action);
        }
    }

    /// Terminates a node ahead of a disk loss. Returns `false`, and does nothing, if too few voters
    /// would keep their disks for a quorum.
    fn end_for_disk(&mut self, node: usize, restart: Option<Micros>) -> bool {
        if !self.can_spare_disk(node, &self.faults.bad_disks.reborn) {
            return false;
        }
        // A node without a restart delay still comes back for the liveness phase.
        let until = self.common.plan.duration.saturating_sub(self.now);
        self.end(node, false, Some(restart.unwrap_or(until)));
        self.faults.bad_disks.reborn.insert(node);
        true
    }

    /// Loses or corrupts the disks of `nodes`. Returns the affected nodes.
    pub(super) fn spoil_disks(
        &mut self,
        mut nodes: Vec<usize>,
        how: &Action,
        restart: Option<Micros>,
    ) -> Option<Vec<usize>> {
        let rots = matches!(how, Action::DiskRot(..));
        nodes.retain(|node| match rots {
            true => self.rot_disk(*node, restart),
            false => self.lose_disk(*node, restart),
        });
        (!nodes.is_empty()).then_some(nodes)
    }

    /// Discards a node's disk. The node rejoins with a new identity.
    fn lose_disk(&mut self, node: usize, restart: Option<Micros>) -> bool {
        let ends = self.end_for_disk(node, restart);
        if ends {
            self.replace_disk(node);
        }
        ends
    }

    /// Flips bits on a node's disk while the node is down.
    fn rot_disk(&mut self, node: usize, restart: Option<Micros>) -> bool {
        let ends = self.end_for_disk(node, restart);
        if ends {
            let drawn = self.common.plan.draw(ROT, node as u64, self.hosts[node].incarnation);
            let all = self.hosts[node].disks.all();
            all[drawn as usize % all.len()].rot(WRONG);
            self.faults.bad_disks.rotten.insert(node);
        }
        ends
    }

    /// Replaces a node's disk if it is corrupted, as an operator would after a failed start.
    /// Returns whether it did.
    pub(super) fn refuses_disk(&mut self, node: usize) -> bool {
        let rotten = self.faults.bad_disks.rotten.contains(&node);
        if rotten {
            self.replace_disk(node);
        }
        rotten
    }

    /// Removes nodes from the cluster as if they were lost, then restarts them with their old
    /// state.
    pub(super) fn bury(&mut self, at: usize, target: &Target) -> Option<Vec<usize>> {
        let mut nodes = self.up(at, target)?;
        nodes.retain(|node| self.end_for_disk(*node, Some(AGAIN)));
        for &node in &nodes {
            self.faults.bad_disks.zombies.insert(node);
            self.remove(node);
        }
        (!nodes.is_empty()).then_some(nodes)
    }

    /// Gives a zombie a new identity, unless it already has one.
    pub(super) fn replace_zombie(&mut self, node: usize) {
        if self.faults.bad_disks.zombies.contains(&node) {
            self.end(node, false, Some(AGAIN));
            self.empty_disk(node);
        }
    }

    fn replace_disk(&mut self, node: usize) {
        self.empty_disk(node);
        self.remove(node);
    }

    fn empty_disk(&mut self, node: usize) {
        self.hosts[node].lose_disk(&self.common.plan);
        self.faults.bad_disks.zombies.remove(&node);
        self.faults.bad_disks.rotten.remove(&node);
        self.note(node, What::Reborn);
    }

    /// Removes a node's old identity from the cluster, which must happen before it can rejoin.
    fn remove(&mut self, node: usize) {
        let all: Vec<String> = self.common.plan.nodes.iter().map(|n| n.name.clone()).collect();
        let (name, removed) = (all[node].clone(), Arc::new(AtomicBool::new(false)));
        self.faults.bad_disks.leaving.insert(node, Arc::clone(&removed));
        let (fabric, known) = (Arc::clone(&self.clients.fabric), Arc::clone(&self.common.seen));
        self.clients.runtime.spawn(async move {
            match remove(&fabric, &all, &name).await {
                Ok(()) => removed.store(true, Ordering::Relaxed),
                Err(reason) => {
                    let what = format!("{name}, which is lost, was not removed: {reason}");
                    seen(&known).note(None, What::Doubt(what));
                }
            }
        });
    }

    /// Returns whether a node may start. After a disk loss, its old identity must be removed first.
    pub(super) fn may_start(&mut self, node: usize) -> bool {
        let leaving = self.faults.bad_disks.leaving.get(&node);
        let may = leaving.is_none_or(|removed| removed.load(Ordering::Relaxed));
        if may {
            self.faults.bad_disks.leaving.remove(&node);
        }
        may
    }

    /// Handles a failed start. Retries if the disk was full or corrupted, and otherwise records a
    /// violation.
    pub(super) fn does_not_start(&mut self, node: usize, what: &str) {
        if self.hosts[node].disks.are_full() || self.refuses_disk(node) {
            let life = self.hosts[node].incarnation;
            self.push(self.now + AGAIN, Due::Restart(node, life));
        } else {
            self.broken("X3", node, format!("does not start with what its disks have: {what}"));
        }
    }
}
