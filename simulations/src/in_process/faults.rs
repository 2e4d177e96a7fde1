//! Fault injection for the in-process world.

use super::bad_disks::BadDisks;
use threat::lock;

use super::seen::seen;
use super::{Due, InProcess};
use crate::experiment::{Core, Role, Target};
use crate::journal::What;
use crate::plan::{Action, MILLI, Micros, Plan};
use crate::schedule::{self, Schedule, Stage};
use crate::whom::{Whom, core};
use regions::orders::{self, Order};
use std::collections::BTreeMap;
use std::convert::Infallible;
use std::sync::Arc;
use std::sync::atomic::Ordering;

/// The state of past and active faults.
#[derive(Debug, Default)]
pub struct State {
    pub schedule: Schedule,
    /// Nodes with a pending disk error, and their restart delay.
    pub disk_restart: BTreeMap<usize, Option<Micros>>,
    pub bad_disks: BadDisks,
}

impl Whom for InProcess {
    fn plan(&self) -> &Plan {
        &self.common.plan
    }

    fn role(&self, role: &Role) -> Vec<usize> {
        match role {
            Role::Leader => {
                let leads = self.led.iter().enumerate();
                let leads = leads.filter_map(|(at, term)| term.map(|term| (term, at)));
                leads.max().map(|(_, at)| at).into_iter().collect()
            }
            Role::Owner(workload) => {
                let all = seen(&self.common.seen);
                let owner = all.agreed.owners.get(workload).and_then(|(id, _)| *id);
                owner.and_then(|id| all.place_of(id)).into_iter().collect()
            }
            Role::Voter => self.voters().into_iter().take(1).collect(),
            Role::Learner => {
                let all = 0..self.hosts.len();
                all.filter(|n| !self.common.plan.nodes[*n].voter).take(1).collect()
            }
        }
    }
}

impl Stage for InProcess {
    type Error = Infallible;

    fn schedule(&mut self) -> &mut Schedule {
        &mut self.faults.schedule
    }

    fn now(&self) -> Micros {
        self.now
    }

    fn later(&mut self, time: Micros, due: schedule::Due) {
        self.push(self.now + time, Due::Fault(due));
    }

    fn note_fault(&mut self, what: What) {
        self.note(None, what);
    }

    fn is_up(&self, node: usize) -> bool {
        self.hosts[node].is_up()
    }

    fn perform(&mut self, at: usize) -> Result<Option<Vec<usize>>, Infallible> {
        let plan = Arc::clone(&self.common.plan);
        Ok(self.begin_fault(at, &plan.faults[at].action))
    }

    fn take_back(&mut self, at: usize, nodes: &[usize]) -> Result<(), Infallible> {
        let plan = Arc::clone(&self.common.plan);
        match &plan.faults[at].action {
            Action::ClockDrift(..) => nodes.iter().for_each(|n| self.hosts[*n].rate = 1.0),
            Action::DiskSlow(..) | Action::DiskFull(_) => {
                nodes.iter().for_each(|n| self.mend_disk(*n));
            }
            Action::ActorHang(..) => nodes.iter().for_each(|n| self.hosts[*n].planted.heal()),
            Action::Zombie(_) => nodes.iter().for_each(|n| self.replace_zombie(*n)),
            Action::Burst(_) => drop(self.burst(1.0)),
            Action::Drain(Target::Region(name)) => self.order(orders::command(name, None)),
            _ => {}
        }
        Ok(())
    }

    fn set_links(&mut self) {
        let mut net = lock(&self.common.net);
        net.set(&self.faults.schedule.troubles());
        net.release();
    }
}

impl InProcess {
    pub(super) fn plan_faults(&mut self) {
        let (schedule, first) = Schedule::new(&self.common.plan);
        self.faults.schedule = schedule;
        first.into_iter().for_each(|(time, due)| self.push(time, Due::Fault(due)));
    }

    fn begin_fault(&mut self, at: usize, action: &Action) -> Option<Vec<usize>> {
        match action {
            Action::Partition(..)
            | Action::Flap(..)
            | Action::Delay(..)
            | Action::Loss(..)
            | Action::Bandwidth(..)
            | Action::Clog(_) => self.hit_links(at),
            Action::Reset(_) | Action::HalfOpen(_) => {
                let (pairs, told) = (self.pairs(at), matches!(action, Action::Reset(_)));
                let mut net = lock(&self.common.net);
                (!pairs.is_empty() && net.forget_connections(&pairs, told)).then(Vec::new)
            }
            Action::Kill(target, restart) | Action::PowerCut(target, restart) => {
                let nodes = self.up(at, target)?;
                let power = matches!(action, Action::PowerCut(..));
                nodes.iter().for_each(|n| self.end(*n, power, *restart));
                Some(nodes)
            }
            Action::DiskError(target, restart) => self.fail_disks(at, target, *restart),
            Action::DiskLost(target, restart) | Action::DiskRot(target, restart) => {
                let nodes = self.up(at, target)?;
                self.spoil_disks(nodes, action, *restart)
            }
            Action::Zombie(target) => self.bury(at, target),
            Action::Pause(target) => self.pause(at, target),
            Action::ClockDrift(target, ppm) => {
                let nodes = self.up(at, target)?;
                nodes.iter().for_each(|n| self.hosts[*n].rate = 1.0 + ppm / 1e6);
                Some(nodes)
            }
            Action::DiskSlow(target, _) | Action::DiskFull(target) => {
                let nodes = self.up(at, target)?;
                nodes.iter().for_each(|n| self.hosts[*n].disks.suffer(&self.common.plan, action));
                Some(nodes)
            }
            Action::ClockStep(target, by) => {
                let nodes = self.up(at, target)?;
                let clocks = nodes.iter().map(|n| &self.hosts[*n].offset);
                clocks.for_each(|clock| _ = clock.fetch_add(*by, Ordering::Relaxed));
                Some(nodes)
            }
            Action::Burst(factor) => self.burst(*factor),
            Action::BadInput => self.begin_bad_input(at),
            Action::Drain(Target::Region(name)) => {
                let nodes = self.up(at, &Target::Region(name.clone()))?;
                self.order(orders::command(name, Some(Order::Drain)));
                Some(nodes)
            }
            Action::Strangers(target) => self.begin_knocking(at, target),
            Action::NewCertificates(target) => self.change_certificates(at, target),
            Action::ActorKill(Target::Actor(pattern), share) => {
                self.kill_actors(at, pattern, *share)
            }
            Action::ActorHang(Target::Actor(pattern), share) => {
                self.hang_actors(at, pattern, *share)
            }
            // Not supported here: streams hide duplicated, reordered and corrupted packets,
            // computation takes no simulated time, and all nodes run one binary with one bundle.
            Action::Duplicate(..)
            | Action::Corrupt(..)
            | Action::CpuLimit(..)
            | Action::Reorder(..)
            | Action::MemoryLimit(..)
            | Action::Upgrade(..)
            | Action::DoubleStart(_)
            | Action::BrokenModel(_)
            | Action::ActorKill(..)
            | Action::ActorHang(..)
            | Action::Drain(_) => None,
        }
    }

    /// Makes the next fsync fail on the target nodes.
    fn fail_disks(
        &mut self,
        at: usize,
        target: &Target,
        restart: Option<Micros>,
    ) -> Option<Vec<usize>> {
        let nodes = self.up(at, target)?;
        for node in &nodes {
            self.hosts[*node].disks.fail_sync();
            self.faults.disk_restart.insert(*node, restart);
        }
        Some(nodes)
    }

    fn pause(&mut self, at: usize, target: &Target) -> Option<Vec<usize>> {
        let nodes = self.up(at, target)?;
        let until = self.now + self.common.plan.faults[at].lasts;
        for &node in &nodes {
            if self.hosts[node].paused.is_none() {
                self.paused_at[node] = self.now;
            }
            let known = self.hosts[node].paused;
            self.hosts[node].paused = known.max(Some(until));
            self.note(node, What::Paused);
            self.push(until, Due::Resume(node));
        }
        Some(nodes)
    }

    /// Multiplies the client request rate by `factor`.
    fn burst(&self, factor: f64) -> Option<Vec<usize>> {
        let around = self.around.as_ref()?;
        around.burst.store((factor * 100.0) as u64, Ordering::Relaxed);
        Some(Vec::new())
    }

    fn begin_knocking(&mut self, at: usize, target: &Target) -> Option<Vec<usize>> {
        let nodes = self.up(at, target)?;
        self.push(self.now, Due::Knock(at));
        Some(nodes)
    }

    fn change_certificates(&mut self, at: usize, target: &Target) -> Option<Vec<usize>> {
        let nodes = self.up(at, target)?;
        for &node in &nodes {
            match self.hosts[node].new_certificate(&self.common) {
                Ok(()) => {
                    let applied = seen(&self.common.seen).agreed.last();
                    self.note(node, What::CertificateChanged { applied });
                }
                Err(error) => self.broken("X1", node, format!("a certificate: {error}")),
            }
        }
        Some(nodes)
    }

    /// Makes the next unauthenticated connection attempt, or sends the next corrupted log, while
    /// the fault is active.
    pub(super) fn knocks(&mut self, at: usize) {
        if let Some(nodes) = self.faults.schedule.hit(at).map(<[usize]>::to_vec) {
            let damaged = matches!(self.common.plan.faults[at].action, Action::BadInput);
            let every = if damaged { self.send_damaged(at) } else { self.knock(&nodes) };
            self.push(self.now + every, Due::Knock(at));
        }
    }

    pub(super) fn resume(&mut self, at: usize) {
        if self.hosts[at].paused.is_some_and(|until| until <= self.now) {
            let paused = self.now - self.paused_at[at];
            self.hosts[at].resume(paused, &self.common.net);
            self.note(at, What::Resumed);
        }
    }

    /// Starts the liveness phase: restores all links and heals the core nodes.
    pub(super) fn heal(&mut self) {
        let plan = Arc::clone(&self.common.plan);
        let core = match plan.core {
            Core::All => (0..plan.nodes.len()).collect(),
            Core::RandomMajority => core(&plan, |_| false),
        };
        let Ok(()) = self.end_faults(&core);
        lock(&self.common.net).break_forgotten();
        for &node in &core {
            // A node with a pending disk error still exits, but restarts immediately.
            if let Some(restart) = self.faults.disk_restart.get_mut(&node) {
                *restart = Some(MILLI);
            }
            if !self.hosts[node].is_up() {
                let life = self.hosts[node].incarnation;
                self.push(self.now + MILLI, Due::Restart(node, life));
            } else if self.hosts[node].paused.is_some() {
                self.hosts[node].paused = Some(self.now);
                self.resume(node);
            }
        }
        self.note(None, What::Heals { core });
    }
}
