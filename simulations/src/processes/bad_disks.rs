//! Lost and corrupted disks, zombie nodes that return after removal, and nodes that rejoin with a
//! new disk.

use super::Error;
use super::harness::Harness;
use crate::journal::What;
use crate::operations::remove;
use crate::plan::{Action, Micros, SECOND};
use crate::whom::Whom as _;
use std::collections::BTreeSet;
use std::sync::Arc;

/// Random stream ID.
const ROT: u64 = 130;

/// Tracks lost and corrupted disks.
#[derive(Debug, Default)]
pub struct BadDisks {
    /// Nodes that have lost their disk, or may have to replace it.
    pub reborn: BTreeSet<usize>,
    /// Nodes with a corrupted disk.
    pub rotten: BTreeSet<usize>,
    /// Nodes that were removed from the cluster but still have their old state.
    zombies: BTreeSet<usize>,
}

impl Harness<'_> {
    /// Kills a node ahead of a disk loss. Returns `false`, and does nothing, if too few voters
    /// would keep their disks for a quorum.
    fn end_for_disk(&mut self, node: usize) -> bool {
        if !self.can_spare_disk(node, &self.bad_disks.reborn) {
            return false;
        }
        self.end(node);
        self.bad_disks.reborn.insert(node);
        true
    }

    /// Applies a disk loss, bit rot or zombie fault to a node. Returns whether it could be applied.
    pub(super) fn spoil_disk(&mut self, node: usize, how: &Action) -> Result<bool, Error> {
        if !self.end_for_disk(node) {
            return Ok(false);
        }
        match how {
            Action::DiskRot(_, restart) => {
                let (space, disk) = self.disk(node);
                let life = self.cluster.nodes[node].life;
                disk.rot(&space, self.plan.draw(ROT, node as u64, life.into()))?;
                self.bad_disks.rotten.insert(node);
                // A node without a restart delay still comes back for the liveness phase.
                let until = self.plan.duration.saturating_sub(self.shared.record.now());
                self.restart_all(&[node], Some(restart.unwrap_or(until)));
            }
            Action::DiskLost(_, restart) => {
                self.empty_disk(node)?;
                self.remove(node, *restart)?;
            }
            _ => {
                self.bad_disks.zombies.insert(node);
                self.remove(node, Some(0))?;
            }
        }
        Ok(true)
    }

    /// Replaces the disk of a node that has exited if the disk is corrupted, as an operator would.
    /// Returns whether it did.
    pub(super) fn refuses_disk(&mut self, node: usize) -> Result<bool, Error> {
        let rotten = self.bad_disks.rotten.contains(&node);
        if rotten {
            self.empty_disk(node)?;
            self.remove(node, Some(0))?;
        }
        Ok(rotten)
    }

    /// Gives a zombie a new identity, unless it already has one.
    pub(super) fn replace_zombie(&mut self, node: usize) -> Result<(), Error> {
        if !self.bad_disks.zombies.contains(&node) {
            return Ok(());
        }
        if self.cluster.nodes[node].is_there() {
            self.end(node);
            self.restart_all(&[node], Some(SECOND));
        }
        self.empty_disk(node)
    }

    fn empty_disk(&mut self, node: usize) -> Result<(), Error> {
        let (space, disk) = self.disk(node);
        disk.lose(&space)?;
        self.bad_disks.zombies.remove(&node);
        self.bad_disks.rotten.remove(&node);
        self.note(node, What::Reborn);
        Ok(())
    }

    /// Removes a node's old identity from the cluster, which must happen before it can rejoin. The
    /// node restarts once that is done and `restart` has elapsed.
    fn remove(&self, node: usize, restart: Option<Micros>) -> Result<(), Error> {
        let name = self.cluster.nodes[node].name.clone();
        let (fabric, addresses) = (self.fabric()?, Arc::clone(&self.cluster.addresses));
        let shared = Arc::clone(&self.shared);
        let life = self.cluster.nodes[node].life;
        // A node without a restart delay still comes back for the liveness phase.
        let again = restart.map_or(self.plan.duration, |after| self.shared.record.now() + after);
        let restarts = self.restarts.clone();
        self.cluster.asker.start(async move {
            if let Err(reason) = remove(&fabric, &addresses, &name).await {
                let what = format!("{name}, which is lost, was not removed: {reason}");
                shared.record.note(None, What::Doubt(what));
                return;
            }
            tokio::time::sleep(shared.record.until(again)).await;
            let _over = restarts.send((node, life));
        });
        Ok(())
    }
}
