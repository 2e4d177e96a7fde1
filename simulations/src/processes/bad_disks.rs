//! Lost and corrupted disks, zombie nodes that return after removal, and nodes that rejoin with a
//! new disk.
//!
//! A node's identity is on its disk. After losing that, it can only rejoin as a new member, once an
//! operator has removed the old one.

use super::Error;
use super::harness::Harness;
use crate::journal::JournalEvent;
use crate::operations::remove_member;
use crate::plan::{FaultAction, Micros, SECOND};
use crate::targeting::TargetResolver as _;
use std::collections::BTreeSet;
use std::sync::Arc;

/// An arbitrary ID that selects a stream of random numbers from the run's seed.
const ROT_STREAM: u64 = 130;

#[derive(Debug, Default)]
pub struct DiskFaults {
    /// Nodes that have lost their disk, or may have to replace it.
    pub lost: BTreeSet<usize>,
    pub corrupted: BTreeSet<usize>,
    /// Nodes that were removed from the cluster but still have their old state.
    zombies: BTreeSet<usize>,
}

impl Harness<'_> {
    /// Kills a node ahead of a disk loss. Returns `false`, and does nothing, if too few voters
    /// would keep their disks for a quorum.
    fn stop_for_disk_loss(&mut self, node: usize) -> bool {
        if !self.can_spare_disk(node, &self.bad_disks.lost) {
            return false;
        }
        self.kill(node);
        self.bad_disks.lost.insert(node);
        true
    }

    /// Applies a disk loss, bit rot or zombie fault to a node. Returns whether it could be applied.
    pub(super) fn damage_disk(&mut self, node: usize, action: &FaultAction) -> Result<bool, Error> {
        if !self.stop_for_disk_loss(node) {
            return Ok(false);
        }

        match action {
            FaultAction::DiskRot(_, restart) => {
                let incarnation = self.cluster.nodes[node].incarnation;
                self.disk(node).rot(self.plan.draw(ROT_STREAM, node as u64, incarnation.into()))?;
                self.bad_disks.corrupted.insert(node);
                // A node without a restart delay still comes back for the liveness phase.
                let until = self.plan.duration.saturating_sub(self.shared.recorder.now());
                self.restart_all(&[node], Some(restart.unwrap_or(until)));
            }
            FaultAction::DiskLost(_, restart) => {
                self.wipe_disk(node)?;
                self.remove(node, *restart)?;
            }
            // A zombie is removed from the cluster, and restarts at once with its old disk.
            _ => {
                self.bad_disks.zombies.insert(node);
                self.remove(node, Some(0))?;
            }
        }
        Ok(true)
    }

    /// Replaces the disk of a node that has exited if the disk is corrupted, as an operator would.
    /// Returns whether it did.
    pub(super) fn replace_corrupted_disk(&mut self, node: usize) -> Result<bool, Error> {
        let corrupted = self.bad_disks.corrupted.contains(&node);
        if corrupted {
            self.wipe_disk(node)?;
            self.remove(node, Some(0))?;
        }
        Ok(corrupted)
    }

    /// Gives a zombie a new identity, unless it already has one.
    pub(super) fn replace_zombie(&mut self, node: usize) -> Result<(), Error> {
        if !self.bad_disks.zombies.contains(&node) {
            return Ok(());
        }
        if self.cluster.nodes[node].is_alive() {
            self.kill(node);
            // A node that was not yet a member at its removal may have joined since.
            self.remove(node, Some(SECOND))?;
        }
        self.wipe_disk(node)
    }

    fn wipe_disk(&mut self, node: usize) -> Result<(), Error> {
        self.disk(node).wipe()?;
        self.bad_disks.zombies.remove(&node);
        self.bad_disks.corrupted.remove(&node);
        self.record(node, JournalEvent::DiskReplaced);
        Ok(())
    }

    /// Removes a node's old identity from the cluster, which must happen before it can rejoin. The
    /// node restarts once that is done and `restart` has elapsed.
    fn remove(&self, node: usize, restart: Option<Micros>) -> Result<(), Error> {
        let name = self.cluster.nodes[node].name.clone();
        let transport = self.cluster.new_transport()?;
        let addresses = Arc::clone(&self.cluster.addresses);
        let shared = Arc::clone(&self.shared);
        let incarnation = self.cluster.nodes[node].incarnation;
        // A node without a restart delay still comes back for the liveness phase.
        let restart_at =
            restart.map_or(self.plan.duration, |after| self.shared.recorder.now() + after);
        let restarts = self.restarts.clone();

        self.cluster.clients.spawn(async move {
            if let Err(reason) = remove_member(&transport, &addresses, &name).await {
                let message = format!("failed to remove lost node {name}: {reason}");
                shared.recorder.record(None, JournalEvent::Inconclusive(message));
                return;
            }
            tokio::time::sleep(shared.recorder.until(restart_at)).await;
            let _over = restarts.send((node, incarnation));
        });
        Ok(())
    }
}
