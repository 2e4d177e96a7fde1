//! Fault injection for the virtual world.

use super::{Event, World};
use crate::experiment::{Core, Target};
use crate::journal::What;
use crate::plan::{Action, MILLI, Micros};
use crate::schedule::{Due, Schedule, Stage};
use crate::whom::Whom as _;
use std::collections::{BTreeMap, BTreeSet};
use std::convert::Infallible;

/// Random stream ID.
const ACTORS: u64 = 70;

/// The state of past and active faults.
#[derive(Debug, Default)]
pub struct State {
    pub schedule: Schedule,
    /// Nodes that are losing power.
    pub power: BTreeSet<usize>,
    /// Nodes with a pending disk error, and their restart delay.
    pub disk_restart: BTreeMap<usize, Option<Micros>>,
    /// Multiplier for the client request rate.
    pub burst: f64,
    /// Coverage goals that have already been recorded.
    pub seen: BTreeSet<&'static str>,
    /// Responses deferred until a write is durable: node, incarnation, due time, client and ticket.
    pub promises: Vec<(usize, u32, Micros, usize, u64)>,
}

impl Stage for World<'_> {
    type Error = Infallible;

    fn schedule(&mut self) -> &mut Schedule {
        &mut self.faults.schedule
    }

    fn now(&self) -> Micros {
        self.now
    }

    fn later(&mut self, time: Micros, due: Due) {
        self.push(self.now + time, Event::Fault(due));
    }

    fn note_fault(&mut self, what: What) {
        self.note(None, what);
    }

    fn is_up(&self, node: usize) -> bool {
        !self.nodes[node].down
    }

    fn perform(&mut self, at: usize) -> Result<Option<Vec<usize>>, Infallible> {
        Ok(self.begin_fault(at))
    }

    fn take_back(&mut self, at: usize, nodes: &[usize]) -> Result<(), Infallible> {
        match &self.plan.faults[at].action {
            Action::DiskSlow(..) => nodes.iter().for_each(|n| self.nodes[*n].disk.slow = 0),
            // A node that wrote nothing in the meantime never noticed the fault.
            Action::DiskFull(_) => nodes.iter().for_each(|n| self.nodes[*n].disk.fails = false),
            Action::ClockDrift(..) => {
                nodes.iter().for_each(|n| self.nodes[*n].drift(self.now, 1.0));
            }
            Action::ActorHang(..) => {
                nodes.iter().for_each(|n| self.with(*n, |world, run| world.unhang(run)));
            }
            Action::Burst(_) => self.faults.burst = 1.0,
            Action::Drain(Target::Region(_)) => self.order(at, false),
            _ => {}
        }
        Ok(())
    }

    fn set_links(&mut self) {
        self.net.set(&self.faults.schedule.troubles());
        self.unclog();
    }
}

impl World<'_> {
    /// Schedules the faults that have a fixed start time.
    pub(super) fn plan_faults(&mut self) {
        let (schedule, first) = Schedule::new(self.plan);
        (self.faults.schedule, self.faults.burst) = (schedule, 1.0);
        first.into_iter().for_each(|(time, due)| self.push(time, Event::Fault(due)));
    }

    fn begin_fault(&mut self, at: usize) -> Option<Vec<usize>> {
        let action = &self.plan.faults[at].action;
        match action {
            Action::Partition(..)
            | Action::Flap(..)
            | Action::Delay(..)
            | Action::Loss(..)
            | Action::Duplicate(..)
            | Action::Clog(_) => self.hit_links(at),
            Action::Kill(target, restart) | Action::PowerCut(target, restart) => {
                let nodes = self.up(at, target)?;
                let power = matches!(action, Action::PowerCut(..));
                nodes.iter().for_each(|n| self.end(*n, power, *restart));
                Some(nodes)
            }
            Action::DiskLost(target, restart) => {
                let mut nodes = self.up(at, target)?;
                nodes.retain(|n| self.lose_disk(*n, *restart));
                (!nodes.is_empty()).then_some(nodes)
            }
            Action::DiskError(target, _) | Action::DiskFull(target) => {
                let nodes = self.up(at, target)?;
                // A node cannot restart on a full disk until the fault ends.
                let lasts = Some(self.plan.faults[at].lasts);
                let restart = if let Action::DiskError(_, after) = action { *after } else { lasts };
                for node in &nodes {
                    self.nodes[*node].disk.fails = true;
                    self.faults.disk_restart.insert(*node, restart);
                }
                Some(nodes)
            }
            Action::Pause(target) | Action::DiskSlow(target, _) | Action::ClockDrift(target, _) => {
                let nodes = self.up(at, target)?;
                self.begin_lasting(at, action, &nodes);
                Some(nodes)
            }
            Action::ClockStep(target, by) => {
                let nodes = self.up(at, target)?;
                nodes.iter().for_each(|n| self.nodes[*n].offset += by);
                Some(nodes)
            }
            Action::ActorKill(Target::Actor(pattern), share)
            | Action::ActorHang(Target::Actor(pattern), share) => {
                let hang = matches!(action, Action::ActorHang(..));
                self.begin_actors(at, pattern, *share, hang)
            }
            Action::Burst(factor) => {
                self.faults.burst = *factor;
                Some(Vec::new())
            }
            Action::Drain(target) => {
                let Target::Region(_) = target else { return None };
                self.order(at, true);
                Some(self.targets(at, target, None))
            }
            // This world models no listeners, bytes or CPUs.
            _ => None,
        }
    }

    fn begin_lasting(&mut self, at: usize, action: &Action, nodes: &[usize]) {
        let lasts = self.plan.faults[at].lasts;
        for &node in nodes {
            match action {
                Action::Pause(_) => self.pause(node, self.now + lasts),
                Action::DiskSlow(_, slow) => self.nodes[node].disk.slow = *slow,
                Action::ClockDrift(_, ppm) => self.nodes[node].drift(self.now, 1.0 + ppm / 1e6),
                _ => {}
            }
        }
    }

    fn begin_actors(
        &mut self,
        at: usize,
        pattern: &str,
        share: f64,
        hang: bool,
    ) -> Option<Vec<usize>> {
        let drawn = self.plan.draw(ACTORS, at as u64, 0);
        let mut nodes = Vec::new();
        for node in 0..self.nodes.len() {
            let mut hit = 0;
            self.with(node, |world, run| {
                hit = world.hit_actors(run, pattern, (share, drawn), hang);
            });
            if hit > 0 {
                nodes.push(node);
            }
        }
        (!nodes.is_empty()).then_some(nodes)
    }

    fn pause(&mut self, node: usize, until: Micros) {
        let known = self.nodes[node].paused;
        if known.is_none() {
            self.nodes[node].stopped = self.now;
        }
        self.nodes[node].paused = known.max(Some(until));
        self.note(node, What::Paused);
        self.push(until, Event::Resume { node });
    }

    pub(super) fn resume(&mut self, node: usize) {
        if self.nodes[node].paused.is_some_and(|until| until <= self.now) {
            let (stopped, now) = (self.nodes[node].stopped, self.now);
            self.nodes[node].paused = None;
            self.note(node, What::Resumed);
            self.nodes[node].heard.iter_mut().for_each(|heard| heard.excuse(stopped, now));
            // Deliver held events now, even if the pause was cut short. The node sends no
            // heartbeats until its timers run.
            for event in std::mem::take(&mut self.nodes[node].held) {
                self.push(now, event);
            }
        }
    }

    /// Replaces a node's disk and identity. Returns `false` if too few voters would keep their
    /// disks for a quorum.
    fn lose_disk(&mut self, node: usize, restart: Option<Micros>) -> bool {
        if !self.can_spare_disk(node, &self.shape.lost) {
            return false;
        }
        self.end(node, false, restart);
        self.ids += 1;
        let seed = self.plan.draw(20, node as u64, self.ids);
        let mut disk = super::disk::Disk::new(self.plan.tuning.sync, seed);
        disk.lost = true;
        self.shape.lost.insert(node);
        self.nodes[node].disk = disk;
        self.nodes[node].id = self.ids;
        self.note(node, What::Reborn);
        true
    }

    /// Starts the liveness phase: restores all links and heals the core nodes.
    pub(super) fn heal(&mut self) {
        let core = self.core();
        let Ok(()) = self.end_faults(&core);
        for &node in &core {
            let life = self.nodes[node].life;
            if self.nodes[node].down {
                self.push(self.now + MILLI, Event::Restart { node, life });
            } else if self.nodes[node].paused.is_some() {
                self.nodes[node].paused = Some(self.now);
                self.resume(node);
            }
            self.nodes[node].disk.fails = false;
        }
        let owed = self.owed(&core);
        if owed > 0 {
            self.note(None, What::Owed(owed));
        }
        self.note(None, What::Heals { core });
    }

    /// Returns the nodes to heal for the liveness phase.
    fn core(&self) -> Vec<usize> {
        match self.plan.core {
            Core::All => (0..self.nodes.len()).collect(),
            Core::RandomMajority => crate::whom::core(self.plan, |n| self.nodes[n].disk.lost),
        }
    }
}
