//! Fault injection for the in-process world.
//!
//! A fault is identified by its index in the plan. The schedule decides when it starts and ends,
//! and this module applies it to the simulated hosts and network.

use super::bad_disks::{DiskDamage, SimDiskFaults};
use super::{InProcessWorld, ScheduledEvent};
use crate::damaged_logs;
use crate::experiment::Target;
use crate::journal::JournalEvent;
use crate::plan::{FaultAction, MILLI, Micros, Plan};
use crate::schedule::{self, FaultInjector, Schedule, Termination};
use crate::targeting::{TargetResolver, healthy_core};
use coordination::directives::{self, RegionDirective};
use domain::lock;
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

    fn leader(&self) -> Option<usize> {
        let terms = self.leader_terms.iter().enumerate();
        terms.filter_map(|(node, term)| Some(((*term)?, node))).max().map(|(_, node)| node)
    }

    fn owner(&self, workload: u32) -> Option<usize> {
        let observer = lock(&self.env.observer);
        observer.index_of(observer.committed.owners.get(&workload)?.owner?)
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

    fn inject(&mut self, fault: usize) -> Result<Option<Vec<usize>>, Infallible> {
        let plan = Arc::clone(&self.env.plan);
        Ok(self.start_fault(fault, &plan.faults[fault].action))
    }

    fn revert(&mut self, fault: usize, nodes: &[usize]) -> Result<(), Infallible> {
        let plan = Arc::clone(&self.env.plan);
        match &plan.faults[fault].action {
            FaultAction::Burst(_) => drop(self.burst(1.0)),
            FaultAction::Drain(Target::Region(name)) => {
                self.propose(directives::command(name, None))
            }
            action => {
                for &node in nodes {
                    self.revert_on_node(fault, node, action);
                }
            }
        }
        Ok(())
    }

    fn set_links(&mut self) {
        let mut faults = self.faults.schedule.link_faults();
        if let Some(edge) = &self.edge {
            edge.add_link_faults(self.hosts.len(), &mut faults);
        }
        let mut net = lock(&self.env.net);
        net.set_faults(&faults);
        net.release();
    }
}

impl InProcessWorld {
    pub(super) fn schedule_faults(&mut self) {
        let (schedule, first) = Schedule::new(&self.env.plan);
        self.faults.schedule = schedule;
        for (time, due) in first {
            self.push(time, ScheduledEvent::Fault(due));
        }
    }

    fn revert_on_node(&mut self, fault: usize, node: usize, action: &FaultAction) {
        match action {
            FaultAction::ClockDrift(..) => self.hosts[node].rate = 1.0,
            FaultAction::DiskSlow(..) | FaultAction::DiskFull(_) => self.recover_disk(node),
            FaultAction::ActorHang(..) => self.release_actors(fault, node),
            FaultAction::Zombie(_) => self.replace_zombie(node),
            _ => {}
        }
    }

    /// Starts a fault. Returns the affected nodes, or `None` if it has no effect. The list is empty
    /// for faults of links and clients.
    fn start_fault(&mut self, fault: usize, action: &FaultAction) -> Option<Vec<usize>> {
        match action {
            FaultAction::Partition(..)
            | FaultAction::Flap(..)
            | FaultAction::Delay(..)
            | FaultAction::Loss(..)
            | FaultAction::Bandwidth(..)
            | FaultAction::Clog(_) => self.apply_link_fault(fault),
            FaultAction::Reset(_) | FaultAction::HalfOpen(_) => {
                let pairs = self.pairs(fault);
                let reset = matches!(action, FaultAction::Reset(_));
                let mut net = lock(&self.env.net);
                (!pairs.is_empty() && net.forget_connections(&pairs, reset)).then(Vec::new)
            }
            FaultAction::Burst(factor) => self.burst(*factor),
            FaultAction::BadInput if self.env.has_ingest() => {
                self.push(self.now, ScheduledEvent::Attempt(fault));
                Some(Vec::new())
            }
            FaultAction::ActorKill(Target::Actor(pattern), share) => {
                self.kill_actors(self.select_actors(fault, pattern, *share))
            }
            FaultAction::ActorHang(Target::Actor(pattern), share) => {
                self.hang_actors(fault, self.select_actors(fault, pattern, *share))
            }
            _ => self.start_node_fault(fault, action),
        }
    }

    fn start_node_fault(&mut self, fault: usize, action: &FaultAction) -> Option<Vec<usize>> {
        let mut nodes = self.running_targets(fault, action.target()?)?;
        match action {
            FaultAction::Kill(_, restart) => {
                for &node in &nodes {
                    self.terminate(node, Termination::Kill, *restart);
                }
            }
            FaultAction::PowerCut(_, restart) => {
                for &node in &nodes {
                    self.terminate(node, Termination::PowerCut, *restart);
                }
            }
            FaultAction::DiskError(_, restart) => {
                for &node in &nodes {
                    self.hosts[node].fail_sync();
                    self.faults.disk_restart.insert(node, *restart);
                }
            }
            FaultAction::DiskLost(_, restart) => {
                self.damage_disks(&mut nodes, DiskDamage::Loss, *restart)
            }
            FaultAction::DiskRot(_, restart) => {
                self.damage_disks(&mut nodes, DiskDamage::Rot, *restart)
            }
            FaultAction::Zombie(_) => self.make_zombies(&mut nodes),
            FaultAction::Pause(_) => {
                for &node in &nodes {
                    self.pause(fault, node);
                }
            }
            FaultAction::ClockDrift(_, ppm) => {
                for &node in &nodes {
                    self.hosts[node].rate = 1.0 + ppm / 1e6;
                }
            }
            FaultAction::DiskSlow(..) | FaultAction::DiskFull(_) => {
                for &node in &nodes {
                    self.hosts[node].apply_disk_fault(&self.env.plan, action);
                }
            }
            FaultAction::ClockStep(_, by) => {
                for &node in &nodes {
                    self.hosts[node].machine.epoch.fetch_add(*by, Ordering::Relaxed);
                }
            }
            FaultAction::Drain(Target::Region(name)) => {
                self.propose(directives::command(name, Some(RegionDirective::Drain)))
            }
            FaultAction::Intruders(_) => self.push(self.now, ScheduledEvent::Attempt(fault)),
            FaultAction::NewCertificates(_) => {
                for &node in &nodes {
                    self.rotate_certificate(node);
                }
            }
            // Not supported here: streams hide duplicated, reordered and corrupted packets,
            // computation takes no simulated time, and all nodes run one binary with one bundle.
            _ => return None,
        }
        (!nodes.is_empty()).then_some(nodes)
    }

    fn pause(&mut self, fault: usize, node: usize) {
        let until = self.now + self.env.plan.faults[fault].lasts;
        self.hosts[node].paused = self.hosts[node].paused.max(Some(until));
        self.record(node, JournalEvent::Paused);
        self.push(until, ScheduledEvent::Resume(node));
    }

    /// Multiplies the clients' request rate by `factor`. Returns like `start_fault`.
    fn burst(&self, factor: f64) -> Option<Vec<usize>> {
        let context = self.client_context.as_ref()?;
        *lock(&context.burst) = factor;
        Some(Vec::new())
    }

    fn rotate_certificate(&self, node: usize) {
        if let Err(error) = self.hosts[node].rotate_certificate(&self.env) {
            return self.record_violation("X1", node, format!("a certificate: {error}"));
        }
        let applied = lock(&self.env.observer).committed.last();
        self.record(node, JournalEvent::CertificateChanged { applied });
    }

    /// Makes the next unauthenticated connection attempt, or sends the next corrupted log, while
    /// the fault is active.
    pub(super) fn next_attempt(&mut self, fault: usize) {
        if let Some(nodes) = self.faults.schedule.affected_nodes(fault) {
            let damaged = matches!(self.env.plan.faults[fault].action, FaultAction::BadInput);
            let interval =
                if damaged { self.send_damaged(fault) } else { self.attempt_intrusion(&nodes) };
            self.push(self.now + interval, ScheduledEvent::Attempt(fault));
        }
    }

    /// Sends one corrupted log in the background. Returns the delay until the next one.
    fn send_damaged(&self, fault: usize) -> Micros {
        let plan = Arc::clone(&self.env.plan);
        let now = self.now;
        let transport = Arc::clone(&self.clients.transport);
        let observer = Arc::clone(&self.env.observer);

        self.clients.process.spawn(async move {
            if let Some(event) =
                damaged_logs::send(&transport, plan.node_names(), &plan, fault, now).await
            {
                lock(&observer).record(None, event);
            }
        });
        damaged_logs::SEND_INTERVAL
    }

    pub(super) fn resume(&mut self, node: usize) {
        if self.hosts[node].paused.is_some_and(|until| until <= self.now) {
            self.hosts[node].resume();
            self.record(node, JournalEvent::Resumed);
        }
    }

    /// Starts the liveness phase: restores all links and heals the core nodes.
    pub(super) fn heal(&mut self) {
        // No node is excluded for a lost disk: here, such a node rejoins with its configured vote.
        let core = healthy_core(&self.env.plan, |_| false);
        let Ok(()) = self.end_faults(&core);
        lock(&self.env.net).reset_half_open();
        for host in &self.hosts {
            lock(&host.disk).power_cut_after = None;
        }

        for &node in &core {
            // A node with a pending disk error still exits, but restarts immediately.
            if let Some(restart) = self.faults.disk_restart.get_mut(&node) {
                *restart = Some(MILLI);
            }
            if !self.hosts[node].is_up() {
                self.restart_after(node, MILLI);
            } else if self.hosts[node].paused.is_some() {
                // Move the end of the pause to now, or `resume` would do nothing.
                self.hosts[node].paused = Some(self.now);
                self.resume(node);
            }
        }

        self.record(None, JournalEvent::Heals { core });
    }
}
