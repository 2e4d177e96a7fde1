//! Fault injection for the in-process world.

use super::bad_disks::SimDiskFaults;
use domain::lock;

use super::observer::lock_observer;
use super::{InProcessWorld, ScheduledEvent};
use crate::experiment::{HealthyCore, Role, Target};
use crate::journal::JournalEvent;
use crate::plan::{FaultAction, MILLI, Micros, Plan};
use crate::schedule::{self, FaultInjector, Schedule};
use crate::targeting::{TargetResolver, healthy_core};
use coordination::directives::{self, RegionDirective};
use std::collections::BTreeMap;
use std::convert::Infallible;
use std::sync::Arc;
use std::sync::atomic::Ordering;

/// The state of past and active faults.
#[derive(Debug, Default)]
pub struct FaultState {
    pub schedule: Schedule,
    /// Nodes with a pending disk error, and their restart delay.
    pub disk_restart: BTreeMap<usize, Option<Micros>>,
    pub bad_disks: SimDiskFaults,
}

impl TargetResolver for InProcessWorld {
    fn plan(&self) -> &Plan {
        &self.env.plan
    }

    fn role(&self, role: &Role) -> Vec<usize> {
        match role {
            Role::Leader => {
                let leads = self.leader_terms.iter().enumerate();
                let leads = leads.filter_map(|(at, term)| term.map(|term| (term, at)));
                leads.max().map(|(_, at)| at).into_iter().collect()
            }
            Role::Owner(workload) => {
                let all = lock_observer(&self.env.observer);
                let owner = all.committed.owners.get(workload).and_then(|(id, _)| *id);
                owner.and_then(|id| all.index_of(id)).into_iter().collect()
            }
            Role::Voter => self.voters().into_iter().take(1).collect(),
            Role::Learner => {
                let all = 0..self.hosts.len();
                all.filter(|n| !self.env.plan.nodes[*n].voter).take(1).collect()
            }
        }
    }
}

impl FaultInjector for InProcessWorld {
    type Error = Infallible;

    fn schedule(&mut self) -> &mut Schedule {
        &mut self.faults.schedule
    }

    fn now(&self) -> Micros {
        self.now
    }

    fn schedule_after(&mut self, time: Micros, due: schedule::FaultEvent) {
        self.push(self.now + time, ScheduledEvent::Fault(due));
    }

    fn record_fault(&mut self, event: JournalEvent) {
        self.record(None, event);
    }

    fn is_up(&self, node: usize) -> bool {
        self.hosts[node].is_up()
    }

    fn inject(&mut self, at: usize) -> Result<Option<Vec<usize>>, Infallible> {
        let plan = Arc::clone(&self.env.plan);
        Ok(self.start_fault(at, &plan.faults[at].action))
    }

    fn revert(&mut self, at: usize, nodes: &[usize]) -> Result<(), Infallible> {
        let plan = Arc::clone(&self.env.plan);
        match &plan.faults[at].action {
            FaultAction::ClockDrift(..) => nodes.iter().for_each(|n| self.hosts[*n].rate = 1.0),
            FaultAction::DiskSlow(..) | FaultAction::DiskFull(_) => {
                nodes.iter().for_each(|n| self.recover_disk(*n));
            }
            FaultAction::ActorHang(..) => {
                nodes.iter().for_each(|n| self.hosts[*n].fault_points.clear())
            }
            FaultAction::Zombie(_) => nodes.iter().for_each(|n| self.replace_zombie(*n)),
            FaultAction::Burst(_) => drop(self.burst(1.0)),
            FaultAction::Drain(Target::Region(name)) => {
                self.propose(directives::command(name, None))
            }
            _ => {}
        }
        Ok(())
    }

    fn set_links(&mut self) {
        let mut net = lock(&self.env.net);
        net.set_faults(&self.faults.schedule.link_faults());
        net.release();
    }
}

impl InProcessWorld {
    pub(super) fn schedule_faults(&mut self) {
        let (schedule, first) = Schedule::new(&self.env.plan);
        self.faults.schedule = schedule;
        first.into_iter().for_each(|(time, due)| self.push(time, ScheduledEvent::Fault(due)));
    }

    fn start_fault(&mut self, at: usize, action: &FaultAction) -> Option<Vec<usize>> {
        match action {
            FaultAction::Partition(..)
            | FaultAction::Flap(..)
            | FaultAction::Delay(..)
            | FaultAction::Loss(..)
            | FaultAction::Bandwidth(..)
            | FaultAction::Clog(_) => self.apply_link_fault(at),
            FaultAction::Reset(_) | FaultAction::HalfOpen(_) => {
                let (pairs, reset) = (self.pairs(at), matches!(action, FaultAction::Reset(_)));
                let mut net = lock(&self.env.net);
                (!pairs.is_empty() && net.forget_connections(&pairs, reset)).then(Vec::new)
            }
            FaultAction::Kill(target, restart) | FaultAction::PowerCut(target, restart) => {
                let nodes = self.running_targets(at, target)?;
                let power = matches!(action, FaultAction::PowerCut(..));
                nodes.iter().for_each(|n| self.terminate(*n, power, *restart));
                Some(nodes)
            }
            FaultAction::DiskError(target, restart) => self.fail_disks(at, target, *restart),
            FaultAction::DiskLost(target, restart) | FaultAction::DiskRot(target, restart) => {
                let nodes = self.running_targets(at, target)?;
                self.damage_disks(nodes, action, *restart)
            }
            FaultAction::Zombie(target) => self.make_zombies(at, target),
            FaultAction::Pause(target) => self.pause(at, target),
            FaultAction::ClockDrift(target, ppm) => {
                let nodes = self.running_targets(at, target)?;
                nodes.iter().for_each(|n| self.hosts[*n].rate = 1.0 + ppm / 1e6);
                Some(nodes)
            }
            FaultAction::DiskSlow(target, _) | FaultAction::DiskFull(target) => {
                let nodes = self.running_targets(at, target)?;
                nodes.iter().for_each(|n| self.hosts[*n].disks.apply_fault(&self.env.plan, action));
                Some(nodes)
            }
            FaultAction::ClockStep(target, by) => {
                let nodes = self.running_targets(at, target)?;
                let clocks = nodes.iter().map(|n| &self.hosts[*n].offset);
                clocks.for_each(|clock| _ = clock.fetch_add(*by, Ordering::Relaxed));
                Some(nodes)
            }
            FaultAction::Burst(factor) => self.burst(*factor),
            FaultAction::BadInput => self.start_bad_input(at),
            FaultAction::Drain(Target::Region(name)) => {
                let nodes = self.running_targets(at, &Target::Region(name.clone()))?;
                self.propose(directives::command(name, Some(RegionDirective::Drain)));
                Some(nodes)
            }
            FaultAction::Intruders(target) => self.start_intrusions(at, target),
            FaultAction::NewCertificates(target) => self.rotate_certificates(at, target),
            FaultAction::ActorKill(Target::Actor(pattern), share) => {
                self.kill_actors(at, pattern, *share)
            }
            FaultAction::ActorHang(Target::Actor(pattern), share) => {
                self.hang_actors(at, pattern, *share)
            }
            // Not supported here: streams hide duplicated, reordered and corrupted packets,
            // computation takes no simulated time, and all nodes run one binary with one bundle.
            FaultAction::Duplicate(..)
            | FaultAction::Corrupt(..)
            | FaultAction::CpuLimit(..)
            | FaultAction::Reorder(..)
            | FaultAction::MemoryLimit(..)
            | FaultAction::Upgrade(..)
            | FaultAction::DoubleStart(_)
            | FaultAction::BrokenModel(_)
            | FaultAction::ActorKill(..)
            | FaultAction::ActorHang(..)
            | FaultAction::Drain(_) => None,
        }
    }

    /// Makes the next fsync fail on the target nodes.
    fn fail_disks(
        &mut self,
        at: usize,
        target: &Target,
        restart: Option<Micros>,
    ) -> Option<Vec<usize>> {
        let nodes = self.running_targets(at, target)?;
        for node in &nodes {
            self.hosts[*node].disks.fail_sync();
            self.faults.disk_restart.insert(*node, restart);
        }
        Some(nodes)
    }

    fn pause(&mut self, at: usize, target: &Target) -> Option<Vec<usize>> {
        let nodes = self.running_targets(at, target)?;
        let until = self.now + self.env.plan.faults[at].lasts;
        for &node in &nodes {
            if self.hosts[node].paused.is_none() {
                self.paused_at[node] = self.now;
            }
            let previous = self.hosts[node].paused;
            self.hosts[node].paused = previous.max(Some(until));
            self.record(node, JournalEvent::Paused);
            self.push(until, ScheduledEvent::Resume(node));
        }
        Some(nodes)
    }

    /// Multiplies the client request rate by `factor`.
    fn burst(&self, factor: f64) -> Option<Vec<usize>> {
        let context = self.client_context.as_ref()?;
        context.burst.store((factor * 100.0) as u64, Ordering::Relaxed);
        Some(Vec::new())
    }

    fn start_intrusions(&mut self, at: usize, target: &Target) -> Option<Vec<usize>> {
        let nodes = self.running_targets(at, target)?;
        self.push(self.now, ScheduledEvent::Attempt(at));
        Some(nodes)
    }

    fn rotate_certificates(&mut self, at: usize, target: &Target) -> Option<Vec<usize>> {
        let nodes = self.running_targets(at, target)?;
        for &node in &nodes {
            match self.hosts[node].rotate_certificate(&self.env) {
                Ok(()) => {
                    let applied = lock_observer(&self.env.observer).committed.last();
                    self.record(node, JournalEvent::CertificateChanged { applied });
                }
                Err(error) => self.record_violation("X1", node, format!("a certificate: {error}")),
            }
        }
        Some(nodes)
    }

    /// Makes the next unauthenticated connection attempt, or sends the next corrupted log, while
    /// the fault is active.
    pub(super) fn next_attempt(&mut self, at: usize) {
        if let Some(nodes) = self.faults.schedule.affected_nodes(at).map(<[usize]>::to_vec) {
            let damaged = matches!(self.env.plan.faults[at].action, FaultAction::BadInput);
            let interval =
                if damaged { self.send_damaged(at) } else { self.attempt_intrusion(&nodes) };
            self.push(self.now + interval, ScheduledEvent::Attempt(at));
        }
    }

    pub(super) fn resume(&mut self, at: usize) {
        if self.hosts[at].paused.is_some_and(|until| until <= self.now) {
            let paused = self.now - self.paused_at[at];
            self.hosts[at].resume(paused, &self.env.net);
            self.record(at, JournalEvent::Resumed);
        }
    }

    /// Starts the liveness phase: restores all links and heals the core nodes.
    pub(super) fn heal(&mut self) {
        let plan = Arc::clone(&self.env.plan);
        let core = match plan.core {
            HealthyCore::All => (0..plan.nodes.len()).collect(),
            HealthyCore::RandomMajority => healthy_core(&plan, |_| false),
        };
        let Ok(()) = self.end_faults(&core);
        lock(&self.env.net).reset_half_open();
        for &node in &core {
            // A node with a pending disk error still exits, but restarts immediately.
            if let Some(restart) = self.faults.disk_restart.get_mut(&node) {
                *restart = Some(MILLI);
            }
            if !self.hosts[node].is_up() {
                let incarnation = self.hosts[node].incarnation;
                self.push(self.now + MILLI, ScheduledEvent::Restart(node, incarnation));
            } else if self.hosts[node].paused.is_some() {
                self.hosts[node].paused = Some(self.now);
                self.resume(node);
            }
        }
        self.record(None, JournalEvent::Heals { core });
    }
}
