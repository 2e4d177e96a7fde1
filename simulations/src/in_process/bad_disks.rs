//! Lost and corrupted disks, zombie nodes that return after removal, and nodes that rejoin with a
//! new disk.
//!
//! A node's identity is on its disk. After losing that, it can only rejoin as a new member, once an
//! operator has removed the old one.

use super::{InProcessWorld, RESTART_DELAY};
use crate::journal::JournalEvent;
use crate::operations::remove_member;
use crate::plan::Micros;
use crate::schedule::Termination;
use crate::targeting::TargetResolver;
use domain::lock;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

/// An arbitrary ID that selects a stream of random numbers from the run's seed.
const ROT_STREAM: u64 = 130;

/// Number of bytes in which bit rot flips a bit.
const CORRUPT_BYTES: usize = 3;

/// The files that bit rot affects.
const DATABASES: [&str; 5] =
    ["raft.redb", "raft.journal", "state.redb", cluster::replication::FILE_NAME, "events.redb"];

/// The harm that a fault does to a disk.
#[derive(Clone, Copy, Debug)]
pub enum DiskDamage {
    /// A few flipped bits.
    Rot,
    Loss,
}

#[derive(Debug, Default)]
pub struct SimDiskFaults {
    /// Nodes that have lost their disk, or may have to replace it.
    lost: BTreeSet<usize>,
    corrupted: BTreeSet<usize>,
    /// Nodes that were removed from the cluster but still have their old state.
    zombies: BTreeSet<usize>,
    /// Nodes that may not start until their old identity is removed. The flag is set once it is.
    leaving: BTreeMap<usize, Arc<AtomicBool>>,
}

impl SimDiskFaults {
    pub fn is_exit_expected(&self, node: usize) -> bool {
        self.corrupted.contains(&node) || self.zombies.contains(&node)
    }
}

impl InProcessWorld {
    /// Ends one disk fault on a node and reapplies those that are still active.
    pub(super) fn recover_disk(&mut self, node: usize) {
        let plan = Arc::clone(&self.env.plan);
        self.hosts[node].end_disk_faults(&plan);
        for action in self.faults.schedule.actions_on(node) {
            self.hosts[node].apply_disk_fault(&plan, action);
        }
    }

    /// Terminates a node ahead of a disk loss. Returns `false`, and does nothing, if too few voters
    /// would keep their disks for a quorum.
    fn stop_for_disk_loss(&mut self, node: usize, restart: Option<Micros>) -> bool {
        if !self.can_spare_disk(node, &self.faults.bad_disks.lost) {
            return false;
        }
        // A node without a restart delay still comes back for the liveness phase.
        let until = self.env.plan.duration.saturating_sub(self.now);
        self.terminate(node, Termination::Kill, Some(restart.unwrap_or(until)));
        self.faults.bad_disks.lost.insert(node);
        true
    }

    /// Corrupts the disks of `nodes`, or discards them so that they rejoin as new nodes.
    /// Retains only the affected nodes.
    pub(super) fn damage_disks(
        &mut self,
        nodes: &mut Vec<usize>,
        damage: DiskDamage,
        restart: Option<Micros>,
    ) {
        nodes.retain(|&node| {
            if !self.stop_for_disk_loss(node, restart) {
                return false;
            }
            match damage {
                DiskDamage::Rot => self.rot_disk(node),
                DiskDamage::Loss => self.replace_disk(node),
            }
            true
        });
    }

    fn rot_disk(&mut self, node: usize) {
        let drawn = self.env.plan.draw(ROT_STREAM, node as u64, self.hosts[node].incarnation);
        let host = &self.hosts[node];
        let path = host.config.data.join(DATABASES[drawn as usize % DATABASES.len()]);
        if path.exists() {
            self.check_harness(lock(&host.disk).rot(&path, CORRUPT_BYTES));
        }
        self.faults.bad_disks.corrupted.insert(node);
    }

    /// Replaces a node's disk if it is corrupted, as an operator would after a failed start.
    pub(super) fn replace_corrupted_disk(&mut self, node: usize) {
        if self.faults.bad_disks.corrupted.contains(&node) {
            self.replace_disk(node);
        }
    }

    /// Removes nodes from the cluster as if they were lost, then restarts them with their old
    /// state.
    pub(super) fn make_zombies(&mut self, nodes: &mut Vec<usize>) {
        nodes.retain(|node| self.stop_for_disk_loss(*node, Some(RESTART_DELAY)));
        for &node in &*nodes {
            self.faults.bad_disks.zombies.insert(node);
            self.remove(node);
        }
    }

    /// Gives a zombie a new identity, unless it already has one.
    pub(super) fn replace_zombie(&mut self, node: usize) {
        if !self.faults.bad_disks.zombies.contains(&node) {
            return;
        }
        self.terminate(node, Termination::Kill, Some(RESTART_DELAY));
        self.wipe_disk(node);

        // A node that was not yet a member at its removal may have joined since.
        if !self.faults.bad_disks.leaving.contains_key(&node) {
            self.remove(node);
        }
    }

    fn replace_disk(&mut self, node: usize) {
        self.wipe_disk(node);
        self.remove(node);
    }

    fn wipe_disk(&mut self, node: usize) {
        let wiped = self.hosts[node].lose_disk(&self.env.plan);
        self.check_harness(wiped);
        self.faults.bad_disks.zombies.remove(&node);
        self.faults.bad_disks.corrupted.remove(&node);
        self.forget_sightings(node);
        self.record(node, JournalEvent::DiskReplaced);
    }

    /// Removes a node's old identity from the cluster, which must happen before it can rejoin.
    fn remove(&mut self, node: usize) {
        let all: Vec<String> = self.env.plan.node_names();
        let name = all[node].clone();
        let removed = Arc::new(AtomicBool::new(false));
        self.faults.bad_disks.leaving.insert(node, Arc::clone(&removed));

        let transport = Arc::clone(&self.clients.transport);
        let observer = Arc::clone(&self.env.observer);
        self.clients.process.spawn(async move {
            match remove_member(&transport, &all, &name).await {
                Ok(()) => removed.store(true, Ordering::Relaxed),
                Err(reason) => {
                    let message = format!("failed to remove lost node {name}: {reason}");
                    lock(&observer).record(None, JournalEvent::Inconclusive(message));
                }
            }
        });
    }

    /// Returns whether a node may start. After a disk loss, its old identity must be removed first.
    pub(super) fn can_start(&mut self, node: usize) -> bool {
        let leaving = self.faults.bad_disks.leaving.get(&node);
        let is_removed = leaving.is_none_or(|removed| removed.load(Ordering::Relaxed));
        if is_removed {
            self.faults.bad_disks.leaving.remove(&node);
        }
        is_removed
    }
}
