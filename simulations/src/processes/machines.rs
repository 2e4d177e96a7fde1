//! Faults that affect a node's machine: power, disk, clock, CPU and memory.

use super::Error;
use super::capabilities::clock_file;
use super::cgroup::CpuCgroup;
use super::harness::{Harness, HarnessEvent};
use crate::journal::JournalEvent;
use crate::plan::{FaultAction, MILLI, Micros};
use crate::schedule::FaultInjector as _;

/// Interval between the steps that simulate clock drift. Each step is at most a millisecond.
pub const DRIFT_STEP: Micros = 20 * MILLI;

impl Harness<'_> {
    /// Cuts the power of all `nodes` at once. The network goes first, so that peers do not see
    /// connections close.
    pub(super) fn cut_power(&mut self, nodes: &[usize]) -> Result<(), Error> {
        self.powered_off.extend(nodes);
        self.set_links();
        nodes.iter().for_each(|n| self.kill(*n));
        nodes.iter().try_for_each(|n| self.disk(*n).fail())?;
        nodes.iter().try_for_each(|n| self.disk(*n).remount())
    }

    pub(super) fn has_fault(&self, node: usize, kind: impl Fn(&FaultAction) -> bool) -> bool {
        self.schedule.actions_on(node).any(kind)
    }

    /// Ends all slow-disk and disk-full faults, because nodes need to sync and write as they shut
    /// down.
    pub(super) fn recover_disks(&mut self) {
        for syncs in self.cluster.nodes.iter().filter_map(|node| node.syncs.as_ref()) {
            syncs.set(0);
        }
        let full = self.full.iter().filter(|(_, until)| **until == Micros::MAX);
        let full: Vec<usize> = full.map(|(node, _)| *node).collect();
        full.into_iter().for_each(|node| self.free_space(node));
    }

    pub(super) fn set_disks(&self) {
        for (index, node) in self.cluster.nodes.iter().enumerate() {
            let slow = |action: &FaultAction| match action {
                FaultAction::DiskSlow(_, by) => Some(*by),
                _ => None,
            };
            if let Some(syncs) = &node.syncs {
                syncs.set(
                    self.schedule.actions_on(index).filter_map(slow).max().unwrap_or_default(),
                );
            }
        }
    }

    pub(super) fn throttled_periods(&self, nodes: &[usize]) -> u64 {
        let cores = nodes.iter().filter_map(|n| self.cluster.nodes[*n].cgroup.as_ref());
        cores.map(CpuCgroup::throttled_periods).sum()
    }

    pub(super) fn set_cpu_limits(&self) {
        for (index, node) in self.cluster.nodes.iter().enumerate() {
            let share = |action: &FaultAction| match action {
                FaultAction::CpuLimit(_, share) => Some(*share),
                _ => None,
            };
            let limit = self.schedule.actions_on(index).filter_map(share).min_by(f64::total_cmp);
            let set = node.cgroup.as_ref().map_or(Ok(()), |cores| cores.limit(limit));
            if let Err(error) = set {
                self.record(index, JournalEvent::Inconclusive(error.to_string()));
            }
        }
    }

    pub(super) fn set_memory(&self) {
        if !self.plan.has_fault(|action| matches!(action, FaultAction::MemoryLimit(..))) {
            return;
        }
        for (index, node) in self.cluster.nodes.iter().enumerate() {
            let limit = |action: &FaultAction| match action {
                FaultAction::MemoryLimit(_, mib) => Some(*mib),
                _ => None,
            };
            node.limit_memory(self.schedule.actions_on(index).filter_map(limit).min());
        }
    }

    /// Applies the clock drift accumulated since `since`, if the fault is still active.
    pub(super) fn drift(&mut self, at: usize, since: Micros) -> Result<(), Error> {
        let Some(nodes) = self.schedule.affected_nodes(at) else {
            return Ok(());
        };
        let FaultAction::ClockDrift(_, ppm) = self.plan.faults[at].action else { return Ok(()) };
        let now = self.shared.recorder.now();
        let by = (now - since) as f64 * ppm / 1e6;
        nodes.iter().try_for_each(|n| self.step_clock(*n, by))?;
        self.after(DRIFT_STEP, HarnessEvent::Drift(at, now));
        Ok(())
    }

    /// Steps a node's clock by `by` microseconds.
    pub(super) fn step_clock(&mut self, node: usize, by: f64) -> Result<(), Error> {
        let offset = self.clocks.entry(node).or_default();
        *offset += by;
        let text = format!("{:+.6}", *offset / 1e6);
        let file = clock_file(&self.cluster.dir.path, &self.cluster.nodes[node].name);
        // Replace the file atomically, because the node may be reading it.
        let new = file.with_extension("next");
        let written = std::fs::write(&new, text).and_then(|()| std::fs::rename(&new, &file));
        written.map_err(|e| Error::host("write a clock offset file", e))
    }
}
