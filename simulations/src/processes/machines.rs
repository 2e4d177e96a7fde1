//! Faults that affect a node's machine: power, disk, clock, CPU and memory.

use super::Error;
use super::capabilities::clock_file;
use super::cgroup::CpuCgroup;
use super::harness::{Harness, HarnessEvent};
use crate::journal::JournalEvent;
use crate::plan::{FaultAction, MILLI, Micros, PlannedFault};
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
        for &node in nodes {
            let (namespace, disk) = self.disk(node);
            disk.fail(&namespace)?;
        }
        for &node in nodes {
            let (namespace, disk) = self.disk(node);
            disk.remount(&namespace)?;
        }
        Ok(())
    }

    /// Returns whether an active fault that matches `kind` affects `node`.
    pub(super) fn has_fault(&self, node: usize, kind: impl Fn(&FaultAction) -> bool) -> bool {
        self.schedule.active().any(|(_, action, nodes)| kind(action) && nodes.contains(&node))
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

    /// Sets each node's fsync delay from the active faults.
    pub(super) fn set_disks(&self) {
        for (index, node) in self.cluster.nodes.iter().enumerate() {
            let slow = |(_, action, nodes): (usize, &FaultAction, &[usize])| match action {
                FaultAction::DiskSlow(_, by) if nodes.contains(&index) => Some(*by),
                _ => None,
            };
            if let Some(syncs) = &node.syncs {
                syncs.set(self.schedule.active().filter_map(slow).max().unwrap_or_default());
            }
        }
    }

    /// Returns the total number of periods in which these nodes have been throttled.
    pub(super) fn throttled_periods(&self, nodes: &[usize]) -> u64 {
        let cores = nodes.iter().filter_map(|n| self.cluster.nodes[*n].cgroup.as_ref());
        cores.map(CpuCgroup::throttled_periods).sum()
    }

    /// Sets each node's CPU limit from the active faults.
    pub(super) fn set_cpu_limits(&self) {
        for (index, node) in self.cluster.nodes.iter().enumerate() {
            let share = |(_, action, nodes): (usize, &FaultAction, &[usize])| match action {
                FaultAction::CpuLimit(_, share) if nodes.contains(&index) => Some(*share),
                _ => None,
            };
            let limit = self.schedule.active().filter_map(share).min_by(f64::total_cmp);
            let set = node.cgroup.as_ref().map_or(Ok(()), |cores| cores.limit(limit));
            if let Err(error) = set {
                self.record(index, JournalEvent::Inconclusive(error.to_string()));
            }
        }
    }

    /// Sets each node's memory limit from the active faults.
    pub(super) fn set_memory(&self) {
        let limits = |fault: &PlannedFault| matches!(fault.action, FaultAction::MemoryLimit(..));
        if !self.plan.faults.iter().any(limits) {
            return;
        }
        for (index, node) in self.cluster.nodes.iter().enumerate() {
            let limit = |(_, action, nodes): (usize, &FaultAction, &[usize])| match action {
                FaultAction::MemoryLimit(_, mib) if nodes.contains(&index) => Some(*mib),
                _ => None,
            };
            node.limit_memory(self.schedule.active().filter_map(limit).min());
        }
    }

    /// Applies the clock drift accumulated since `since`, if the fault is still active.
    pub(super) fn drift(&mut self, at: usize, since: Micros) -> Result<(), Error> {
        let Some(nodes) = self.schedule.affected_nodes(at).map(<[usize]>::to_vec) else {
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
        written.map_err(|e| Error::host("the file of a clock", e))
    }
}
