//! Fencing: rejects effects from former owners. Each effect carries its owner's epoch.

use crate::control_log::Workloads;
use crate::control_log::limits::MAX_WORKLOADS;
use domain::mutants::{Mutant, is_live};
use std::collections::BTreeMap;

/// Maximum number of tracked workloads: all that can exist, and as many removed ones.
pub const MAX_FENCED: usize = 2 * MAX_WORKLOADS;

#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum FenceError {
    /// A later owner exists.
    #[error("stale epoch {given} for workload {workload}; the current epoch is {known}")]
    Stale { workload: u32, given: u64, known: u64 },
    /// The workload is unknown and cannot be tracked. The fence fails closed.
    #[error("cannot check the owner of workload {0}: already tracking {MAX_FENCED} workloads")]
    Full(u32),
}

/// The greatest epoch per workload that one receiver of effects has seen.
#[derive(Clone, Debug, Default)]
pub struct Fence {
    epochs: BTreeMap<u32, u64>,
    rejected: u64,
}

impl Fence {
    /// Admits an effect, or rejects and counts it if a later epoch has been admitted.
    pub fn admit(&mut self, workload: u32, epoch: u64) -> Result<(), FenceError> {
        if let Err(error) = self.check(workload, epoch) {
            self.rejected += 1;
            return Err(error);
        }
        self.epochs.insert(workload, epoch);
        Ok(())
    }

    /// Updates the epochs from the control log, so that a former owner is rejected even before its
    /// successor acts. Removed workloads stay fenced while there is room; the lowest epoch is
    /// evicted first.
    pub fn observe(&mut self, log: &Workloads) {
        for (workload, known) in log.all() {
            let epoch = self.epochs.entry(*workload).or_default();
            *epoch = known.epoch.max(*epoch);
        }

        while self.epochs.len() > MAX_FENCED {
            let removed =
                self.epochs.iter().filter(|(workload, _)| !log.all().contains_key(workload));
            let Some((&oldest, _)) = removed.min_by_key(|(_, epoch)| **epoch) else { return };
            self.epochs.remove(&oldest);
        }
    }

    pub const fn epochs(&self) -> &BTreeMap<u32, u64> {
        &self.epochs
    }

    pub const fn rejected(&self) -> u64 {
        self.rejected
    }

    fn check(&self, workload: u32, epoch: u64) -> Result<(), FenceError> {
        match self.epochs.get(&workload) {
            Some(&known) if epoch < known && !is_live(Mutant::FenceLetsAllThrough) => {
                Err(FenceError::Stale { workload, given: epoch, known })
            }
            None if self.epochs.len() >= MAX_FENCED => Err(FenceError::Full(workload)),
            _ => Ok(()),
        }
    }
}
