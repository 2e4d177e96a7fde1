//! Faults that affect a node's machine: power, disk, clock, CPU and memory.

use super::Error;
use super::cores::Cores;
use super::harness::{Due, Harness};
use super::means::clock_file;
use crate::journal::What;
use crate::plan::{Action, MILLI, Micros, PlannedFault};
use crate::schedule::Stage as _;

/// Interval between the steps that simulate clock drift. Each step is at most a millisecond.
pub const DRIFT_STEP: Micros = 20 * MILLI;

impl Harness<'_> {
    /// Cuts the power of all `nodes` at once. The network goes first, so that peers do not see
    /// connections close.
    pub(super) fn cut_power(&mut self, nodes: &[usize]) -> Result<(), Error> {
        self.dark.extend(nodes);
        self.set_links();
        nodes.iter().for_each(|n| self.end(*n));
        for &node in nodes {
            let (space, disk) = self.disk(node);
            disk.fail(&space)?;
        }
        for &node in nodes {
            let (space, disk) = self.disk(node);
            disk.come_back(&space)?;
        }
        Ok(())
    }

    /// Returns whether an active fault that matches `kind` affects `node`.
    pub(super) fn is_hit(&self, node: usize, kind: impl Fn(&Action) -> bool) -> bool {
        self.schedule.lasting().any(|(_, action, nodes)| kind(action) && nodes.contains(&node))
    }

    /// Ends all slow-disk and disk-full faults, because nodes need to sync and write as they shut
    /// down.
    pub(super) fn mend_disks(&mut self) {
        for syncs in self.cluster.nodes.iter().filter_map(|node| node.syncs.as_ref()) {
            syncs.wait(0);
        }
        let full = self.full.iter().filter(|(_, until)| **until == Micros::MAX);
        let full: Vec<usize> = full.map(|(node, _)| *node).collect();
        full.into_iter().for_each(|node| self.make_room(node));
    }

    /// Sets each node's fsync delay from the active faults.
    pub(super) fn set_disks(&self) {
        for (place, node) in self.cluster.nodes.iter().enumerate() {
            let slow = |(_, action, hit): (usize, &Action, &[usize])| match action {
                Action::DiskSlow(_, by) if hit.contains(&place) => Some(*by),
                _ => None,
            };
            if let Some(syncs) = &node.syncs {
                syncs.wait(self.schedule.lasting().filter_map(slow).max().unwrap_or_default());
            }
        }
    }

    /// Returns the total number of periods in which these nodes have been throttled.
    pub(super) fn starved(&self, nodes: &[usize]) -> u64 {
        let cores = nodes.iter().filter_map(|n| self.cluster.nodes[*n].cores.as_ref());
        cores.map(Cores::starved).sum()
    }

    /// Sets each node's CPU limit from the active faults.
    pub(super) fn set_cores(&self) {
        for (place, node) in self.cluster.nodes.iter().enumerate() {
            let share = |(_, action, hit): (usize, &Action, &[usize])| match action {
                Action::CpuLimit(_, share) if hit.contains(&place) => Some(*share),
                _ => None,
            };
            let least = self.schedule.lasting().filter_map(share).min_by(f64::total_cmp);
            let set = node.cores.as_ref().map_or(Ok(()), |cores| cores.limit(least));
            if let Err(error) = set {
                self.note(place, What::Doubt(error.to_string()));
            }
        }
    }

    /// Sets each node's memory limit from the active faults.
    pub(super) fn set_memory(&self) {
        let limits = |fault: &PlannedFault| matches!(fault.action, Action::MemoryLimit(..));
        if !self.plan.faults.iter().any(limits) {
            return;
        }
        for (place, node) in self.cluster.nodes.iter().enumerate() {
            let most = |(_, action, hit): (usize, &Action, &[usize])| match action {
                Action::MemoryLimit(_, mib) if hit.contains(&place) => Some(*mib),
                _ => None,
            };
            node.limit_memory(self.schedule.lasting().filter_map(most).min());
        }
    }

    /// Applies the clock drift accumulated since `since`, if the fault is still active.
    pub(super) fn drift(&mut self, at: usize, since: Micros) -> Result<(), Error> {
        let Some(nodes) = self.schedule.hit(at).map(<[usize]>::to_vec) else { return Ok(()) };
        let Action::ClockDrift(_, ppm) = self.plan.faults[at].action else { return Ok(()) };
        let now = self.shared.record.now();
        let by = (now - since) as f64 * ppm / 1e6;
        nodes.iter().try_for_each(|n| self.step_clock(*n, by))?;
        self.after(DRIFT_STEP, Due::Drifts(at, now));
        Ok(())
    }

    /// Steps a node's clock by `by` microseconds.
    pub(super) fn step_clock(&mut self, node: usize, by: f64) -> Result<(), Error> {
        let off = self.clocks.entry(node).or_default();
        *off += by;
        let text = format!("{:+.6}", *off / 1e6);
        let file = clock_file(&self.cluster.folder.path, &self.cluster.nodes[node].name);
        // Replace the file atomically, because the node may be reading it.
        let new = file.with_extension("next");
        let written = std::fs::write(&new, text).and_then(|()| std::fs::rename(&new, &file));
        written.map_err(|e| Error::host("the file of a clock", e))
    }
}
