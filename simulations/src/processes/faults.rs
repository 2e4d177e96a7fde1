//! Fault injection for the process world.
//!
//! A fault is identified by its index in the plan.

use super::Error;
use super::harness::{Harness, HarnessEvent};
use super::machines::DRIFT_STEP;
use super::orders::propose;
use crate::experiment::Target;
use crate::intruders::{self, IntrusionAttempt};
use crate::journal::JournalEvent;
use crate::operations::OPERATION_TIMEOUT;
use crate::plan::{FaultAction, Micros, Plan, SECOND};
use crate::schedule::{self, FaultInjector, LinkFaults, Schedule};
use crate::targeting::TargetResolver;
use coordination::directives::{self, RegionDirective};
use rustix::process::Signal;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::timeout;

/// Time for a node to reload its certificate and for the harness to poll its applied index.
const RELOAD_TIME: Micros = SECOND;

impl TargetResolver for Harness<'_> {
    fn plan(&self) -> &Plan {
        self.plan
    }

    fn leader(&self) -> Option<usize> {
        self.shared.observed().leader.map(|(_, node)| node)
    }

    fn owner(&self, workload: u32) -> Option<usize> {
        let observed = self.shared.observed();
        let id = observed.owners.get(&workload)?;
        observed.nodes.iter().position(|node| node.id == *id)
    }
}

/// The shared fault schedule calls `inject` when a fault starts and `revert` when it ends. It calls
/// `set_links` and `set_machines` to apply the combined effect of all active faults.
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

    /// Returns the affected nodes, or `None` if the fault has no target or cannot be injected here.
    fn inject(&mut self, fault: usize) -> Result<Option<Vec<usize>>, Error> {
        if self.missing.iter().any(|(missing, _)| *missing == fault) {
            return Ok(None);
        }
        let action = &self.plan.faults[fault].action;
        match action {
            FaultAction::Reset(_) | FaultAction::HalfOpen(_) => Ok(self.forget_connections(fault)),
            FaultAction::Burst(_) | FaultAction::BadInput | FaultAction::BrokenModel(_) => {
                self.start_client_fault(fault, action).map(Some)
            }
            _ if action.links().is_some() => Ok(self.apply_link_fault(fault)),
            _ => self.start_node_fault(fault, action),
        }
    }

    fn revert(&mut self, fault: usize, nodes: &[usize]) -> Result<(), Error> {
        let throttled = self.throttled_at_start.remove(&fault);
        match &self.plan.faults[fault].action {
            FaultAction::Pause(_) => {
                for &node in nodes {
                    self.resume(node);
                }
            }
            // Nodes that were never throttled did not experience the fault.
            FaultAction::CpuLimit(..) if throttled == Some(self.throttled_periods(nodes)) => {
                self.record(None, JournalEvent::FaultMissed { fault });
            }
            FaultAction::DiskFull(_) => {
                for &node in nodes {
                    if !self.has_fault(node, |action| matches!(action, FaultAction::DiskFull(_))) {
                        self.free_space(node);
                    }
                }
            }
            FaultAction::Burst(_) => self.shared.observed().burst = 1.0,
            FaultAction::Drain(Target::Region(name)) => self.set_directive(name, None),
            FaultAction::Zombie(_) => {
                for &node in nodes {
                    self.replace_zombie(node)?;
                }
            }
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
        fault: usize,
        action: &FaultAction,
    ) -> Result<Option<Vec<usize>>, Error> {
        let Some(target) = action.target() else { return Ok(None) };
        let Some(mut nodes) = self.running_targets(fault, target) else { return Ok(None) };
        self.apply_to_nodes(fault, action, &mut nodes)?;
        if nodes.is_empty() {
            return Ok(None);
        }

        // A triggered fault can start again while it is active. Its timers then already run, and
        // its earlier nodes are already counted.
        let active = self.schedule.affected_nodes(fault);
        let is_new = active.is_none();
        match action {
            FaultAction::Intruders(_) if is_new => self.after(0, HarnessEvent::Attempt(fault)),
            FaultAction::ClockDrift(..) if is_new => {
                self.after(
                    DRIFT_STEP,
                    HarnessEvent::Drift { fault, since: self.shared.recorder.now() },
                );
            }
            FaultAction::CpuLimit(..) => {
                let limited = active.unwrap_or_default();
                let new: Vec<usize> =
                    nodes.iter().copied().filter(|node| !limited.contains(node)).collect();
                *self.throttled_at_start.entry(fault).or_default() += self.throttled_periods(&new);
            }
            _ => {}
        }
        Ok(Some(nodes))
    }

    /// Starts a fault that is caused by clients or operators. Returns the affected nodes.
    fn start_client_fault(
        &mut self,
        fault: usize,
        action: &FaultAction,
    ) -> Result<Vec<usize>, Error> {
        match action {
            FaultAction::Burst(factor) => self.shared.observed().burst = *factor,
            FaultAction::BrokenModel(region) => {
                self.break_models(fault, region)?;
                return Ok(self.targets(fault, region, None));
            }
            // `BadInput`: send the first corrupted log.
            _ => self.after(0, HarnessEvent::Attempt(fault)),
        }
        Ok(Vec::new())
    }

    /// Applies a fault to `nodes`, and retains those that it affects.
    fn apply_to_nodes(
        &mut self,
        fault: usize,
        action: &FaultAction,
        nodes: &mut Vec<usize>,
    ) -> Result<(), Error> {
        match action {
            FaultAction::Kill(_, restart) => {
                for &node in &*nodes {
                    self.kill(node);
                }
                self.restart_all(nodes, *restart);
            }
            FaultAction::PowerCut(_, restart) => {
                self.cut_power(nodes)?;
                self.restart_all(nodes, *restart);
            }
            FaultAction::DiskError(_, restart) => {
                for &node in &*nodes {
                    self.disk(node).fail()?;
                    self.failing.insert(node, *restart);
                }
            }
            FaultAction::DiskFull(_) => {
                for &node in &*nodes {
                    self.disk(node).fill()?;
                    // The node may exit at any time until the space is freed.
                    self.full.insert(node, Micros::MAX);
                }
            }
            FaultAction::DiskLost(..) | FaultAction::DiskRot(..) | FaultAction::Zombie(_) => {
                for node in std::mem::take(nodes) {
                    if self.damage_disk(node, action)? {
                        nodes.push(node);
                    }
                }
            }
            FaultAction::Pause(_) => {
                for &node in &*nodes {
                    self.pause(node);
                }
            }
            FaultAction::ClockStep(_, by) => {
                for &node in &*nodes {
                    self.step_clock(node, *by as f64)?;
                }
            }
            FaultAction::NewCertificates(_) => {
                // Skip nodes that are still starting, since they may load either certificate.
                nodes.retain(|node| self.shared.observed().nodes[*node].applied > 0);
                for &node in &*nodes {
                    self.rotate_certificate(node)?;
                }
            }
            FaultAction::Drain(Target::Region(name)) => {
                self.set_directive(name, Some(RegionDirective::Drain))
            }
            FaultAction::Upgrade(_, restart) => {
                for &node in &*nodes {
                    self.upgrade(node, *restart);
                }
            }
            FaultAction::DoubleStart(_) => {
                for &node in &*nodes {
                    self.start_second(fault, node)?;
                }
            }
            // These take effect through `set_machines` or the timers of `start_node_fault`.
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
    pub(super) fn next_attempt(&mut self, fault: usize) -> Result<(), Error> {
        if let FaultAction::BadInput = self.plan.faults[fault].action {
            return self.send_damaged(fault);
        }
        let Some(nodes) = self.schedule.affected_nodes(fault) else {
            return Ok(());
        };

        if self.intruders.is_none() {
            self.intruders = Some(self.cluster.intruders(self.plan.seed)?);
        }
        let next = self.intruders.as_mut().and_then(|all| all.next(&nodes));
        if let Some(IntrusionAttempt { node, credential, transport }) = next {
            let address = self.cluster.addresses[node].clone();
            let shared = Arc::clone(&self.shared);
            self.cluster.clients.spawn(async move {
                let served = intruders::is_served(transport, address).await;
                shared.recorder.record(node, JournalEvent::Intrusion { credential, served });
            });
        }

        self.after(intruders::ATTEMPT_INTERVAL, HarnessEvent::Attempt(fault));
        Ok(())
    }

    fn rotate_certificate(&mut self, node: usize) -> Result<(), Error> {
        self.cluster.rotate_certificate(self.plan, node)?;
        let incarnation = self.cluster.nodes[node].incarnation;
        self.after(RELOAD_TIME, HarnessEvent::CertificateLoaded { node, incarnation });
        Ok(())
    }

    /// Records that a node has loaded its new certificate. Entries committed until now may have
    /// arrived under the old one.
    pub(super) fn on_certificate_loaded(&self, node: usize, incarnation: u32) {
        if self.cluster.nodes[node].is_running_as(incarnation) {
            let applied =
                self.shared.observed().nodes.iter().map(|node| node.applied).max().unwrap_or(0);
            self.record(node, JournalEvent::CertificateChanged { applied });
        }
    }

    /// Proposes a *directive*, an operator's order such as a drain, for a region in the background.
    /// `None` lifts it. If that fails, the run is inconclusive.
    fn set_directive(&self, region: &str, directive: Option<RegionDirective>) {
        let Ok(transport) = self.cluster.new_transport() else { return };
        let addresses = Arc::clone(&self.cluster.addresses);
        let shared = Arc::clone(&self.shared);
        let region = region.to_owned();

        self.cluster.clients.spawn(async move {
            let commit = propose(&transport, &addresses, directives::command(&region, directive));
            if timeout(Duration::from_micros(2 * OPERATION_TIMEOUT), commit).await != Ok(true) {
                let message = format!("failed to drain or resume region {region}");
                shared.recorder.record(None, JournalEvent::Inconclusive(message));
            }
        });
    }

    /// Makes the emulated firewall lose the connections on a fault's links. Returns an empty list
    /// of nodes, as link faults do, or `None` if no such link joins two running nodes.
    fn forget_connections(&mut self, fault: usize) -> Option<Vec<usize>> {
        let mut pairs = self.pairs(fault);
        pairs.retain(|(from, to)| self.is_up(*from) && self.is_up(*to));
        let reset = matches!(self.plan.faults[fault].action, FaultAction::Reset(_));
        self.cluster.emulator.queue().firewall.forget(&pairs, reset);
        (!pairs.is_empty()).then(Vec::new)
    }

    fn pause(&mut self, node: usize) {
        self.cluster.nodes[node].signal(Signal::STOP);
        self.paused.push(node);
        self.record(node, JournalEvent::Paused);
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
