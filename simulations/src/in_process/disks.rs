//! A machine's simulated disks, which outlive its processes, and the faults that affect them.

use crate::plan::{Action, Micros, Plan};
use cluster::consensus::Slowest;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;
use store::sim::SimDisk;
use threat::entropy::mix64;

/// One simulated disk for each file that a node writes.
pub struct Disks {
    pub log: SimDisk,
    pub journal: SimDisk,
    pub state: SimDisk,
    pub threats: SimDisk,
    pub events: SimDisk,
    /// Maximum latency of a log write.
    pub slowest: Slowest,
    /// Whether the disks were full at any time since the process started. A process cannot use a
    /// file again after a write ran out of space.
    were_full: AtomicBool,
}

impl Disks {
    /// Creates empty disks.
    pub fn new(plan: &Plan, seed: u64) -> Self {
        let disk = |n: u64| SimDisk::new(mix64(seed ^ n));
        Self {
            log: disk(1),
            journal: disk(2),
            state: disk(3),
            threats: disk(4),
            events: disk(5),
            slowest: takes(plan, 0).into(),
            were_full: AtomicBool::new(false),
        }
    }

    pub const fn all(&self) -> [&SimDisk; 5] {
        [&self.log, &self.journal, &self.state, &self.threats, &self.events]
    }

    /// Applies a slow-disk or disk-full fault.
    pub fn suffer(&self, plan: &Plan, action: &Action) {
        match action {
            Action::DiskSlow(_, by) => self.slowest.set(takes(plan, *by)),
            Action::DiskFull(_) => {
                self.all().iter().for_each(|disk| disk.fill(true));
                self.were_full.store(true, Ordering::Relaxed);
            }
            _ => {}
        }
    }

    /// Clears all faults.
    pub fn recover(&self, plan: &Plan) {
        self.slowest.set(takes(plan, 0));
        self.all().iter().for_each(|disk| disk.fill(false));
    }

    /// Resets the per-process state when a process starts.
    pub fn opened(&self) {
        self.were_full.store(self.are_full(), Ordering::Relaxed);
    }

    pub fn were_full(&self) -> bool {
        self.were_full.load(Ordering::Relaxed)
    }

    pub fn are_full(&self) -> bool {
        self.all().iter().any(|disk| disk.is_full())
    }

    /// Makes the next fsync of the log journal fail.
    pub fn fail_sync(&self) {
        self.journal.fail_next_sync();
    }
}

fn takes(plan: &Plan, more: Micros) -> Duration {
    Duration::from_micros(plan.tuning.sync.1 + more)
}
