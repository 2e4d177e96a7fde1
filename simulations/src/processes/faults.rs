//! Fault injection for the process world.

use super::harness::{Harness, HarnessEvent};
use super::machines::DRIFT_STEP;
use super::orders::set_order;
use super::{Error, clients};
use crate::experiment::{Role, Target};
use crate::intruders;
use crate::journal::JournalEvent;
use crate::plan::{FaultAction, Micros, Plan, SECOND};
use crate::schedule::{self, FaultInjector, LinkFaults, Schedule};
use crate::targeting::TargetResolver;
use coordination::directives::RegionDirective;
use rustix::process::Signal;
use std::sync::Arc;
use std::time::Duration;

/// Time for a node to reload its certificate and for the harness to poll its applied index.
const RELOAD_TIME: Micros = SECOND;

impl TargetResolver for Harness<'_> {
    fn plan(&self) -> &Plan {
        self.plan
    }

    fn role(&self, role: &Role) -> Vec<usize> {
        let observed = self.shared.observed();
        let index_of = |id: u64| observed.nodes.iter().position(|node| node.id == id);
        match role {
            Role::Leader => observed.leader.map(|(_, node)| node).into_iter().collect(),
            Role::Owner(workload) => {
                observed.owners.get(workload).and_then(|id| index_of(*id)).into_iter().collect()
            }
            Role::Voter => self.voters().first().copied().into_iter().collect(),
            Role::Learner => {
                let voters = self.voters();
                (0..self.plan.nodes.len()).filter(|n| !voters.contains(n)).take(1).collect()
            }
        }
    }
}

impl FaultInjector for Harness<'_> {
    type Error = Error;

    fn schedule(&mut self) -> &mut Schedule {
        &mut self.schedule
    }

    fn now(&self) -> Micros {
        self.shared.recorder.now()
    }

    fn schedule_after(&mut self, time: Micros, due: schedule::FaultEvent) {
        self.after(time, HarnessEvent::Fault(due));
    }

    fn record_fault(&mut self, event: JournalEvent) {
        self.record(None, event);
    }

    fn is_up(&self, node: usize) -> bool {
        self.cluster.nodes[node].is_alive()
    }

    fn inject(&mut self, at: usize) -> Result<Option<Vec<usize>>, Error> {
        if self.missing.iter().any(|(missing, _)| *missing == at) {
            return Ok(None);
        }
        let action = &self.plan.faults[at].action;
        match action {
            FaultAction::Reset(_) | FaultAction::HalfOpen(_) => Ok(self.forget_connections(at)),
            FaultAction::Burst(_) | FaultAction::BadInput | FaultAction::BrokenModel(_) => {
                self.start_client_fault(at, action).map(Some)
            }
            _ if action.links().is_some() => Ok(self.apply_link_fault(at)),
            _ => self.start_node_fault(at, action),
        }
    }

    fn revert(&mut self, at: usize, nodes: &[usize]) -> Result<(), Error> {
        let throttled = self.throttled_at_start.remove(&at);
        match &self.plan.faults[at].action {
            FaultAction::Pause(_) => nodes.iter().for_each(|n| self.resume(*n)),
            // Nodes that were never throttled did not experience the fault.
            FaultAction::CpuLimit(..) if throttled == Some(self.throttled_periods(nodes)) => {
                self.record(None, JournalEvent::FaultMissed { fault: at });
            }
            FaultAction::DiskFull(_) => {
                let full =
                    |n: &&usize| !self.has_fault(**n, |a| matches!(a, FaultAction::DiskFull(_)));
                let over: Vec<usize> = nodes.iter().filter(full).copied().collect();
                over.into_iter().for_each(|n| self.free_space(n));
            }
            FaultAction::Burst(_) => self.shared.observed().burst = 1.0,
            FaultAction::Drain(Target::Region(name)) => self.set_region_order(name, None),
            FaultAction::Zombie(_) => nodes.iter().try_for_each(|n| self.replace_zombie(*n))?,
            _ => {}
        }
        Ok(())
    }

    fn set_links(&mut self) {
        let faults = self.schedule.link_faults();
        self.cluster.emulator.set_faults(|from, to| {
            let powered_off = self.powered_off.contains(&from) || self.powered_off.contains(&to);
            let fault = faults.get(&(from, to)).copied().unwrap_or_default();
            LinkFaults { cut: fault.cut || powered_off, ..fault }
        });
    }

    fn set_machines(&mut self) {
        self.set_disks();
        self.set_memory();
        self.set_cpu_limits();
    }
}

impl Harness<'_> {
    /// Starts a node fault. Returns the affected nodes, or `None` if there are none.
    fn start_node_fault(
        &mut self,
        at: usize,
        action: &FaultAction,
    ) -> Result<Option<Vec<usize>>, Error> {
        let (FaultAction::Kill(target, _)
        | FaultAction::PowerCut(target, _)
        | FaultAction::DiskError(target, _)
        | FaultAction::DiskFull(target)
        | FaultAction::DiskLost(target, _)
        | FaultAction::DiskRot(target, _)
        | FaultAction::Zombie(target)
        | FaultAction::DiskSlow(target, _)
        | FaultAction::Pause(target)
        | FaultAction::ClockStep(target, _)
        | FaultAction::ClockDrift(target, _)
        | FaultAction::CpuLimit(target, _)
        | FaultAction::MemoryLimit(target, _)
        | FaultAction::Upgrade(target, _)
        | FaultAction::DoubleStart(target)
        | FaultAction::Intruders(target)
        | FaultAction::NewCertificates(target)
        | FaultAction::Drain(target)) = action
        else {
            return Ok(None);
        };
        let Some(mut nodes) = self.running_targets(at, target) else { return Ok(None) };
        self.apply_to_nodes(at, action, &mut nodes)?;
        if nodes.is_empty() {
            return Ok(None);
        }
        let active = self.schedule.affected_nodes(at);
        let is_new = active.is_none();
        match action {
            FaultAction::Intruders(_) if is_new => self.after(0, HarnessEvent::Attempt(at)),
            FaultAction::ClockDrift(..) if is_new => {
                self.after(DRIFT_STEP, HarnessEvent::Drift(at, self.shared.recorder.now()));
            }
            FaultAction::CpuLimit(..) => {
                let new = nodes.iter().filter(|n| !active.is_some_and(|active| active.contains(n)));
                let new: Vec<usize> = new.copied().collect();
                *self.throttled_at_start.entry(at).or_default() += self.throttled_periods(&new);
            }
            _ => {}
        }
        Ok(Some(nodes))
    }

    /// Starts a fault that is caused by clients or operators. Returns the affected nodes.
    fn start_client_fault(&mut self, at: usize, action: &FaultAction) -> Result<Vec<usize>, Error> {
        match action {
            FaultAction::Burst(factor) => self.shared.observed().burst = *factor,
            FaultAction::BrokenModel(region) => {
                self.break_models(at, region)?;
                return Ok(self.targets(at, region, None));
            }
            _ => self.after(0, HarnessEvent::Attempt(at)),
        }
        Ok(Vec::new())
    }

    fn apply_to_nodes(
        &mut self,
        at: usize,
        action: &FaultAction,
        nodes: &mut Vec<usize>,
    ) -> Result<(), Error> {
        match action {
            FaultAction::Kill(_, restart) => {
                nodes.iter().for_each(|n| self.kill(*n));
                self.restart_all(nodes, *restart);
            }
            FaultAction::PowerCut(_, restart) => {
                self.cut_power(nodes)?;
                self.restart_all(nodes, *restart);
            }
            FaultAction::DiskError(_, restart) => {
                for &node in &*nodes {
                    let (namespace, disk) = self.disk(node);
                    disk.fail(&namespace)?;
                    self.failing.insert(node, *restart);
                }
            }
            FaultAction::DiskFull(_) => {
                for &node in &*nodes {
                    let (namespace, disk) = self.disk(node);
                    disk.fill(&namespace)?;
                    self.full.insert(node, Micros::MAX);
                }
            }
            FaultAction::DiskLost(..) | FaultAction::DiskRot(..) | FaultAction::Zombie(_) => {
                let mut hit = Vec::new();
                for &node in &*nodes {
                    if self.damage_disk(node, action)? {
                        hit.push(node);
                    }
                }
                *nodes = hit;
            }
            FaultAction::Pause(_) => {
                for &node in &*nodes {
                    self.cluster.nodes[node].signal(Signal::STOP);
                    self.paused.push(node);
                    self.record(node, JournalEvent::Paused);
                }
            }
            FaultAction::ClockStep(_, by) => {
                nodes.iter().try_for_each(|n| self.step_clock(*n, *by as f64))?;
            }
            FaultAction::NewCertificates(_) => {
                // Skip nodes that are still starting, since they may load either certificate.
                nodes.retain(|n| self.shared.observed().nodes[*n].applied > 0);
                nodes.iter().try_for_each(|n| self.rotate_certificate(*n))?;
            }
            FaultAction::Drain(Target::Region(name)) => {
                self.set_region_order(name, Some(RegionDirective::Drain))
            }
            FaultAction::Upgrade(_, restart) => {
                nodes.iter().for_each(|n| self.upgrade(*n, *restart));
            }
            FaultAction::DoubleStart(_) => {
                nodes.iter().try_for_each(|n| self.start_second(at, *n))?;
            }
            FaultAction::Intruders(_)
            | FaultAction::DiskSlow(..)
            | FaultAction::MemoryLimit(..)
            | FaultAction::ClockDrift(..)
            | FaultAction::CpuLimit(..) => {}
            _ => nodes.clear(),
        }
        Ok(())
    }

    /// Makes the next unauthenticated connection attempt, or sends the next corrupted log, while
    /// the fault is active.
    pub(super) fn next_attempt(&mut self, at: usize) -> Result<(), Error> {
        if let FaultAction::BadInput = self.plan.faults[at].action {
            return self.send_damaged(at);
        }
        let Some(nodes) = self.schedule.affected_nodes(at).map(<[usize]>::to_vec) else {
            return Ok(());
        };
        if self.intruders.is_none() {
            self.intruders = Some(self.cluster.intruders(self.plan.seed)?);
        }
        let next = self.intruders.as_mut().and_then(|all| all.next(&nodes));
        if let Some((node, credential, transport)) = next {
            let address = self.cluster.addresses[node].clone();
            let shared = Arc::clone(&self.shared);
            self.cluster.clients.spawn(async move {
                let served = intruders::is_served(transport, address).await;
                shared.recorder.record(node, JournalEvent::Intrusion { credential, served });
            });
        }
        self.after(intruders::ATTEMPT_INTERVAL, HarnessEvent::Attempt(at));
        Ok(())
    }

    fn rotate_certificate(&mut self, node: usize) -> Result<(), Error> {
        self.cluster.rotate_certificate(self.plan, node)?;
        let incarnation = self.cluster.nodes[node].incarnation;
        self.after(RELOAD_TIME, HarnessEvent::CertificateLoaded(node, incarnation));
        Ok(())
    }

    /// Records that a node has loaded its new certificate. Entries committed until now may have
    /// arrived under the old one.
    pub(super) fn on_certificate_loaded(&self, node: usize, incarnation: u32) {
        let process = &self.cluster.nodes[node];
        if process.is_alive() && process.incarnation == incarnation {
            let applied = self.shared.observed().nodes.iter().map(|n| n.applied).max();
            self.record(
                node,
                JournalEvent::CertificateChanged { applied: applied.unwrap_or_default() },
            );
        }
    }

    fn set_region_order(&self, region: &str, directive: Option<RegionDirective>) {
        let Ok(transport) = self.new_transport() else { return };
        let addresses = Arc::clone(&self.cluster.addresses);
        let (shared, region) = (Arc::clone(&self.shared), region.to_owned());
        self.cluster.clients.spawn(async move {
            let done = set_order(&transport, &addresses, &region, directive);
            let timeout = Duration::from_micros(2 * clients::OPERATION_TIMEOUT.as_micros() as u64);
            let done = tokio::time::timeout(timeout, done).await;
            if !matches!(done, Ok(true)) {
                let directive = format!("the order for region {region} was not taken");
                shared.recorder.record(None, JournalEvent::Inconclusive(directive));
            }
        });
    }

    /// Resets or silently drops existing connections.
    fn forget_connections(&mut self, at: usize) -> Option<Vec<usize>> {
        let mut pairs = self.pairs(at);
        pairs.retain(|(from, to)| self.is_up(*from) && self.is_up(*to));
        let reset = matches!(self.plan.faults[at].action, FaultAction::Reset(_));
        if !pairs.is_empty() {
            self.cluster.emulator.forget_connections(&pairs, reset);
        }
        (!pairs.is_empty()).then(Vec::new)
    }

    /// Resumes a node, unless another fault still pauses it.
    fn resume(&mut self, node: usize) {
        let Some(at) = self.paused.iter().position(|paused| *paused == node) else { return };
        self.paused.swap_remove(at);
        if !self.paused.contains(&node) && self.cluster.nodes[node].is_alive() {
            self.cluster.nodes[node].signal(Signal::CONT);
            self.record(node, JournalEvent::Resumed);
        }
    }
}
