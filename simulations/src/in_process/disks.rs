//! A machine's simulated disks, which outlive its processes, and the faults that affect them.

use crate::plan::{FaultAction, Micros, Plan};
use cluster::consensus::SimulatedLatency;
use domain::entropy::mix64;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;
use store::sim::SimDisk;

/// One simulated disk for each file that a node writes.
pub struct Disks {
    pub log: SimDisk,
    pub journal: SimDisk,
    pub state: SimDisk,
    pub findings: SimDisk,
    pub events: SimDisk,
    /// Maximum latency of a log write.
    pub max_latency: SimulatedLatency,
    /// Whether the disks were full at any time since the process started. A process cannot use a
    /// file again after a write ran out of space.
    were_full: AtomicBool,
}

impl Disks {
    pub fn new(plan: &Plan, seed: u64) -> Self {
        let disk = |n: u64| SimDisk::new(mix64(seed ^ n));
        Self {
            log: disk(1),
            journal: disk(2),
            state: disk(3),
            findings: disk(4),
            events: disk(5),
            max_latency: sync_latency(plan, 0).into(),
            were_full: AtomicBool::new(false),
        }
    }

    pub const fn all(&self) -> [&SimDisk; 5] {
        [&self.log, &self.journal, &self.state, &self.findings, &self.events]
    }

    pub fn apply_fault(&self, plan: &Plan, action: &FaultAction) {
        match action {
            FaultAction::DiskSlow(_, by) => self.max_latency.set_max(sync_latency(plan, *by)),
            FaultAction::DiskFull(_) => {
                self.all().iter().for_each(|disk| disk.set_full(true));
                self.were_full.store(true, Ordering::Relaxed);
            }
            _ => {}
        }
    }

    pub fn recover(&self, plan: &Plan) {
        self.max_latency.set_max(sync_latency(plan, 0));
        self.all().iter().for_each(|disk| disk.set_full(false));
    }

    /// Resets the per-process state when a process starts.
    pub fn on_open(&self) {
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

fn sync_latency(plan: &Plan, extra: Micros) -> Duration {
    Duration::from_micros(plan.tuning.sync.1 + extra)
}
