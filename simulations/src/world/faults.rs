//! Fault injection for the virtual world.

use super::{Event, VirtualWorld};
use crate::experiment::Target;
use crate::journal::JournalEvent;
use crate::plan::{FaultAction, MILLI, Micros, Plan};
use crate::schedule::{FaultEvent, FaultInjector, Schedule};
use crate::targeting::{TargetResolver, healthy_core};
use std::collections::{BTreeMap, BTreeSet};
use std::convert::Infallible;

const ACTOR_STREAM: u64 = 70;

/// The state of past and active faults.
#[derive(Debug, Default)]
pub struct VirtualFaultState {
    pub schedule: Schedule,
    /// Nodes that are losing power.
    pub power: BTreeSet<usize>,
    /// Nodes with a pending disk error, and their restart delay.
    pub disk_restart: BTreeMap<usize, Option<Micros>>,
    /// Multiplier for the client request rate.
    pub burst: f64,
    pub goals_recorded: BTreeSet<&'static str>,
    /// Responses deferred until a write is durable: node, incarnation and due time, by ticket.
    pub deferred_responses: BTreeMap<u64, (usize, u32, Micros)>,
}

impl TargetResolver for VirtualWorld<'_> {
    fn plan(&self) -> &Plan {
        self.plan
    }

    fn leader(&self) -> Option<usize> {
        let term = |at: usize| Some((self.nodes[at].run.as_ref()?.raft.leader_term()?, at));
        (0..self.nodes.len()).filter_map(term).max().map(|(_, at)| at)
    }

    fn owner(&self, workload: u32) -> Option<usize> {
        let id = match self.committed.owners.get(&workload) {
            Some((id, _)) => *id,
            None => self.initial_log.workloads().all().get(&workload)?.owner,
        };
        self.index_of(id?)
    }
}

impl FaultInjector for VirtualWorld<'_> {
    type Error = Infallible;

    fn schedule(&mut self) -> &mut Schedule {
        &mut self.faults.schedule
    }

    fn now(&self) -> Micros {
        self.now
    }

    fn schedule_after(&mut self, time: Micros, due: FaultEvent) {
        self.push(self.now + time, Event::Fault(due));
    }

    fn record_fault(&mut self, event: JournalEvent) {
        self.record(None, event);
    }

    fn is_up(&self, node: usize) -> bool {
        !self.nodes[node].down
    }

    fn inject(&mut self, at: usize) -> Result<Option<Vec<usize>>, Infallible> {
        Ok(self.start_fault(at))
    }

    fn revert(&mut self, at: usize, nodes: &[usize]) -> Result<(), Infallible> {
        match &self.plan.faults[at].action {
            FaultAction::DiskSlow(..) => nodes.iter().for_each(|n| self.nodes[*n].disk.slow = 0),
            // A node that wrote nothing in the meantime never noticed the fault.
            FaultAction::DiskFull(_) => {
                nodes.iter().for_each(|n| self.nodes[*n].disk.fails = false)
            }
            FaultAction::ClockDrift(..) => {
                nodes.iter().for_each(|n| self.nodes[*n].drift(self.now, 1.0));
            }
            FaultAction::ActorHang(..) => {
                nodes.iter().for_each(|n| self.with_node(*n, |world, run| world.unhang(run)));
            }
            FaultAction::Burst(_) => self.faults.burst = 1.0,
            FaultAction::Drain(Target::Region(_)) => self.set_drain(at, false),
            _ => {}
        }
        Ok(())
    }

    fn set_links(&mut self) {
        self.net.set_faults(&self.faults.schedule.link_faults());
        self.unclog();
    }
}

impl VirtualWorld<'_> {
    /// Schedules the faults that have a fixed start time.
    pub(super) fn schedule_faults(&mut self) {
        let (schedule, first) = Schedule::new(self.plan);
        (self.faults.schedule, self.faults.burst) = (schedule, 1.0);
        first.into_iter().for_each(|(time, due)| self.push(time, Event::Fault(due)));
    }

    fn start_fault(&mut self, at: usize) -> Option<Vec<usize>> {
        let action = &self.plan.faults[at].action;
        match action {
            FaultAction::Partition(..)
            | FaultAction::Flap(..)
            | FaultAction::Delay(..)
            | FaultAction::Loss(..)
            | FaultAction::Duplicate(..)
            | FaultAction::Clog(_) => self.apply_link_fault(at),
            FaultAction::ActorKill(Target::Actor(pattern), share)
            | FaultAction::ActorHang(Target::Actor(pattern), share) => {
                let hang = matches!(action, FaultAction::ActorHang(..));
                self.start_actor_fault(at, pattern, *share, hang)
            }
            FaultAction::Burst(factor) => {
                self.faults.burst = *factor;
                Some(Vec::new())
            }
            FaultAction::Drain(target @ Target::Region(_)) => {
                self.set_drain(at, true);
                Some(self.targets(at, target, None))
            }
            _ => {
                let mut nodes = self.running_targets(at, action.target()?)?;
                nodes.retain(|node| self.start_node_fault(at, *node));
                (!nodes.is_empty()).then_some(nodes)
            }
        }
    }

    /// Applies a fault to one node. Returns whether that was possible.
    fn start_node_fault(&mut self, at: usize, node: usize) -> bool {
        let fault = &self.plan.faults[at];
        match fault.action {
            FaultAction::Kill(_, restart) => self.terminate(node, false, restart),
            FaultAction::PowerCut(_, restart) => self.terminate(node, true, restart),
            FaultAction::DiskLost(_, restart) => return self.lose_disk(node, restart),
            FaultAction::DiskError(_, restart) => self.fail_disk(node, restart),
            // A node cannot restart on a full disk until the fault ends.
            FaultAction::DiskFull(_) => self.fail_disk(node, Some(fault.lasts)),
            FaultAction::DiskSlow(_, slow) => self.nodes[node].disk.slow = slow,
            FaultAction::Pause(_) => self.pause(node, self.now + fault.lasts),
            FaultAction::ClockDrift(_, ppm) => self.nodes[node].drift(self.now, 1.0 + ppm / 1e6),
            FaultAction::ClockStep(_, by) => self.nodes[node].offset += by,
            // This world models no listeners, bytes or CPUs.
            _ => return false,
        }
        true
    }

    fn fail_disk(&mut self, node: usize, restart: Option<Micros>) {
        self.nodes[node].disk.fails = true;
        self.faults.disk_restart.insert(node, restart);
    }

    fn start_actor_fault(
        &mut self,
        at: usize,
        pattern: &str,
        share: f64,
        hang: bool,
    ) -> Option<Vec<usize>> {
        let drawn = self.plan.draw(ACTOR_STREAM, at as u64, 0);
        let mut nodes = Vec::new();
        for node in 0..self.nodes.len() {
            let mut hit = 0;
            self.with_node(node, |world, run| {
                hit = world.fail_actors(run, pattern, (share, drawn), hang);
            });
            if hit > 0 {
                nodes.push(node);
            }
        }
        (!nodes.is_empty()).then_some(nodes)
    }

    fn pause(&mut self, node: usize, until: Micros) {
        let previous = self.nodes[node].paused;
        if previous.is_none() {
            self.nodes[node].paused_at = self.now;
        }
        self.nodes[node].paused = previous.max(Some(until));
        self.record(node, JournalEvent::Paused);
        self.push(until, Event::Resume { node });
    }

    pub(super) fn resume(&mut self, node: usize) {
        if self.nodes[node].paused.is_some_and(|until| until <= self.now) {
            let (stopped, now) = (self.nodes[node].paused_at, self.now);
            self.nodes[node].paused = None;
            self.record(node, JournalEvent::Resumed);
            for history in &mut self.nodes[node].heartbeats {
                history.record_pause(stopped, now);
            }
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
        if !self.can_spare_disk(node, &self.raft_config.lost) {
            return false;
        }
        self.terminate(node, false, restart);
        self.ids += 1;
        let seed = self.plan.draw(20, node as u64, self.ids);
        let mut disk = super::disk::VirtualDisk::new(self.plan.tuning.sync, seed);
        disk.lost = true;
        self.raft_config.lost.insert(node);
        self.nodes[node].disk = disk;
        self.nodes[node].id = self.ids;
        self.record(node, JournalEvent::DiskReplaced);
        true
    }

    /// Starts the liveness phase: restores all links and heals the core nodes.
    pub(super) fn heal(&mut self) {
        let core = healthy_core(self.plan, |n| self.nodes[n].disk.lost);
        let Ok(()) = self.end_faults(&core);
        for &node in &core {
            let incarnation = self.nodes[node].incarnation;
            if self.nodes[node].down {
                self.push(self.now + MILLI, Event::Restart { node, incarnation });
            } else if self.nodes[node].paused.is_some() {
                self.nodes[node].paused = Some(self.now);
                self.resume(node);
            }
            self.nodes[node].disk.fails = false;
        }
        let owed = self.heartbeats_until_trust(&core);
        if owed > 0 {
            self.record(None, JournalEvent::HeartbeatsOwed(owed));
        }
        self.record(None, JournalEvent::Heals { core });
    }
}
