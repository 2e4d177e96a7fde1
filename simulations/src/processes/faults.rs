//! Fault injection for the process world.

use super::harness::{Due, Harness};
use super::machines::DRIFT_STEP;
use super::orders::order;
use super::{Error, clients};
use crate::experiment::{Role, Target};
use crate::journal::What;
use crate::plan::{Action, Micros, Plan, SECOND};
use crate::schedule::{self, Schedule, Stage, Trouble};
use crate::strangers;
use crate::whom::Whom;
use regions::orders::Order;
use rustix::process::Signal;
use std::sync::Arc;
use std::time::Duration;

/// Time for a node to reload its certificate and for the harness to poll its applied index.
const READ: Micros = SECOND;

impl Whom for Harness<'_> {
    fn plan(&self) -> &Plan {
        self.plan
    }

    fn role(&self, role: &Role) -> Vec<usize> {
        let seen = self.shared.seen();
        let place = |id: u64| seen.nodes.iter().position(|node| node.id == id);
        match role {
            Role::Leader => seen.leader.map(|(_, node)| node).into_iter().collect(),
            Role::Owner(workload) => {
                seen.owners.get(workload).and_then(|id| place(*id)).into_iter().collect()
            }
            Role::Voter => self.voters().first().copied().into_iter().collect(),
            Role::Learner => {
                let voters = self.voters();
                (0..self.plan.nodes.len()).filter(|n| !voters.contains(n)).take(1).collect()
            }
        }
    }
}

impl Stage for Harness<'_> {
    type Error = Error;

    fn schedule(&mut self) -> &mut Schedule {
        &mut self.schedule
    }

    fn now(&self) -> Micros {
        self.shared.record.now()
    }

    fn later(&mut self, time: Micros, due: schedule::Due) {
        self.after(time, Due::Fault(due));
    }

    fn note_fault(&mut self, what: What) {
        self.note(None, what);
    }

    fn is_up(&self, node: usize) -> bool {
        self.cluster.nodes[node].is_there()
    }

    fn perform(&mut self, at: usize) -> Result<Option<Vec<usize>>, Error> {
        if self.missing.iter().any(|(missing, _)| *missing == at) {
            return Ok(None);
        }
        let action = &self.plan.faults[at].action;
        match action {
            Action::Reset(_) | Action::HalfOpen(_) => Ok(self.forget_connections(at)),
            Action::Burst(_) | Action::BadInput | Action::BrokenModel(_) => {
                self.misuse(at, action).map(Some)
            }
            _ if action.links().is_some() => Ok(self.hit_links(at)),
            _ => self.begin(at, action),
        }
    }

    fn take_back(&mut self, at: usize, nodes: &[usize]) -> Result<(), Error> {
        let starved = self.starved.remove(&at);
        match &self.plan.faults[at].action {
            Action::Pause(_) => nodes.iter().for_each(|n| self.resume(*n)),
            // Nodes that were never throttled did not experience the fault.
            Action::CpuLimit(..) if starved == Some(self.starved(nodes)) => {
                self.note(None, What::FaultMissed { fault: at });
            }
            Action::DiskFull(_) => {
                let full = |n: &&usize| !self.is_hit(**n, |a| matches!(a, Action::DiskFull(_)));
                let over: Vec<usize> = nodes.iter().filter(full).copied().collect();
                over.into_iter().for_each(|n| self.make_room(n));
            }
            Action::Burst(_) => self.shared.seen().burst = 1.0,
            Action::Drain(Target::Region(name)) => self.order(name, None),
            Action::Zombie(_) => nodes.iter().try_for_each(|n| self.replace_zombie(*n))?,
            _ => {}
        }
        Ok(())
    }

    fn set_links(&mut self) {
        let troubles = self.schedule.troubles();
        self.cluster.emulator.trouble(|from, to| {
            let dark = self.dark.contains(&from) || self.dark.contains(&to);
            let trouble = troubles.get(&(from, to)).copied().unwrap_or_default();
            Trouble { cut: trouble.cut || dark, ..trouble }
        });
    }

    fn set_machines(&mut self) {
        self.set_disks();
        self.set_memory();
        self.set_cores();
    }
}

impl Harness<'_> {
    /// Starts a node fault. Returns the affected nodes, or `None` if there are none.
    fn begin(&mut self, at: usize, action: &Action) -> Result<Option<Vec<usize>>, Error> {
        let (Action::Kill(target, _)
        | Action::PowerCut(target, _)
        | Action::DiskError(target, _)
        | Action::DiskFull(target)
        | Action::DiskLost(target, _)
        | Action::DiskRot(target, _)
        | Action::Zombie(target)
        | Action::DiskSlow(target, _)
        | Action::Pause(target)
        | Action::ClockStep(target, _)
        | Action::ClockDrift(target, _)
        | Action::CpuLimit(target, _)
        | Action::MemoryLimit(target, _)
        | Action::Upgrade(target, _)
        | Action::DoubleStart(target)
        | Action::Strangers(target)
        | Action::NewCertificates(target)
        | Action::Drain(target)) = action
        else {
            return Ok(None);
        };
        let Some(mut nodes) = self.up(at, target) else { return Ok(None) };
        self.hit_nodes(at, action, &mut nodes)?;
        if nodes.is_empty() {
            return Ok(None);
        }
        let known = self.schedule.hit(at);
        let begins = known.is_none();
        match action {
            Action::Strangers(_) if begins => self.after(0, Due::Knocks(at)),
            Action::ClockDrift(..) if begins => {
                self.after(DRIFT_STEP, Due::Drifts(at, self.shared.record.now()));
            }
            Action::CpuLimit(..) => {
                let new = nodes.iter().filter(|n| !known.is_some_and(|known| known.contains(n)));
                let new: Vec<usize> = new.copied().collect();
                *self.starved.entry(at).or_default() += self.starved(&new);
            }
            _ => {}
        }
        Ok(Some(nodes))
    }

    /// Starts a fault that is caused by clients or operators. Returns the affected nodes.
    fn misuse(&mut self, at: usize, action: &Action) -> Result<Vec<usize>, Error> {
        match action {
            Action::Burst(factor) => self.shared.seen().burst = *factor,
            Action::BrokenModel(region) => {
                self.break_models(at, region)?;
                return Ok(self.targets(at, region, None));
            }
            _ => self.after(0, Due::Knocks(at)),
        }
        Ok(Vec::new())
    }

    fn hit_nodes(
        &mut self,
        at: usize,
        action: &Action,
        nodes: &mut Vec<usize>,
    ) -> Result<(), Error> {
        match action {
            Action::Kill(_, restart) => {
                nodes.iter().for_each(|n| self.end(*n));
                self.restart_all(nodes, *restart);
            }
            Action::PowerCut(_, restart) => {
                self.cut_power(nodes)?;
                self.restart_all(nodes, *restart);
            }
            Action::DiskError(_, restart) => {
                for &node in &*nodes {
                    let (space, disk) = self.disk(node);
                    disk.fail(&space)?;
                    self.failing.insert(node, *restart);
                }
            }
            Action::DiskFull(_) => {
                for &node in &*nodes {
                    let (space, disk) = self.disk(node);
                    disk.fill(&space)?;
                    self.full.insert(node, Micros::MAX);
                }
            }
            Action::DiskLost(..) | Action::DiskRot(..) | Action::Zombie(_) => {
                let mut hit = Vec::new();
                for &node in &*nodes {
                    if self.spoil_disk(node, action)? {
                        hit.push(node);
                    }
                }
                *nodes = hit;
            }
            Action::Pause(_) => {
                for &node in &*nodes {
                    self.cluster.nodes[node].signal(Signal::STOP);
                    self.paused.push(node);
                    self.note(node, What::Paused);
                }
            }
            Action::ClockStep(_, by) => {
                nodes.iter().try_for_each(|n| self.step_clock(*n, *by as f64))?;
            }
            Action::NewCertificates(_) => {
                // Skip nodes that are still starting, since they may load either certificate.
                nodes.retain(|n| self.shared.seen().nodes[*n].applied > 0);
                nodes.iter().try_for_each(|n| self.change_certificate(*n))?;
            }
            Action::Drain(Target::Region(name)) => self.order(name, Some(Order::Drain)),
            Action::Upgrade(_, restart) => {
                nodes.iter().for_each(|n| self.upgrade(*n, *restart));
            }
            Action::DoubleStart(_) => {
                nodes.iter().try_for_each(|n| self.start_second(at, *n))?;
            }
            Action::Strangers(_)
            | Action::DiskSlow(..)
            | Action::MemoryLimit(..)
            | Action::ClockDrift(..)
            | Action::CpuLimit(..) => {}
            _ => nodes.clear(),
        }
        Ok(())
    }

    /// Makes the next unauthenticated connection attempt, or sends the next corrupted log, while
    /// the fault is active.
    pub(super) fn knock(&mut self, at: usize) -> Result<(), Error> {
        if let Action::BadInput = self.plan.faults[at].action {
            return self.send_damaged(at);
        }
        let Some(nodes) = self.schedule.hit(at).map(<[usize]>::to_vec) else { return Ok(()) };
        if self.strangers.is_none() {
            self.strangers = Some(self.cluster.strangers(self.plan.seed)?);
        }
        let next = self.strangers.as_mut().and_then(|all| all.next(&nodes));
        if let Some((node, way, fabric)) = next {
            let address = self.cluster.addresses[node].clone();
            let shared = Arc::clone(&self.shared);
            self.cluster.asker.start(async move {
                let entered = strangers::enters(fabric, address).await;
                shared.record.note(node, What::Knocked { way, entered });
            });
        }
        self.after(strangers::EVERY, Due::Knocks(at));
        Ok(())
    }

    fn change_certificate(&mut self, node: usize) -> Result<(), Error> {
        self.cluster.new_certificate(self.plan, node)?;
        let life = self.cluster.nodes[node].life;
        self.after(READ, Due::HasCertificate(node, life));
        Ok(())
    }

    /// Records that a node has loaded its new certificate. Entries committed until now may have
    /// arrived under the old one.
    pub(super) fn has_certificate(&self, node: usize, life: u32) {
        let known = &self.cluster.nodes[node];
        if known.is_there() && known.life == life {
            let applied = self.shared.seen().nodes.iter().map(|n| n.applied).max();
            self.note(node, What::CertificateChanged { applied: applied.unwrap_or_default() });
        }
    }

    fn order(&self, region: &str, what: Option<Order>) {
        let Ok(fabric) = self.fabric() else { return };
        let addresses = Arc::clone(&self.cluster.addresses);
        let (shared, region) = (Arc::clone(&self.shared), region.to_owned());
        self.cluster.asker.start(async move {
            let done = order(&fabric, &addresses, &region, what);
            let patience = Duration::from_micros(2 * clients::GIVES_UP.as_micros() as u64);
            let done = tokio::time::timeout(patience, done).await;
            if !matches!(done, Ok(true)) {
                let what = format!("the order for region {region} was not taken");
                shared.record.note(None, What::Doubt(what));
            }
        });
    }

    /// Resets or silently drops existing connections.
    fn forget_connections(&mut self, at: usize) -> Option<Vec<usize>> {
        let mut pairs = self.pairs(at);
        pairs.retain(|(from, to)| self.is_up(*from) && self.is_up(*to));
        let told = matches!(self.plan.faults[at].action, Action::Reset(_));
        if !pairs.is_empty() {
            self.cluster.emulator.forget_connections(&pairs, told);
        }
        (!pairs.is_empty()).then(Vec::new)
    }

    /// Resumes a node, unless another fault still pauses it.
    fn resume(&mut self, node: usize) {
        let Some(at) = self.paused.iter().position(|paused| *paused == node) else { return };
        self.paused.swap_remove(at);
        if !self.paused.contains(&node) && self.cluster.nodes[node].is_there() {
            self.cluster.nodes[node].signal(Signal::CONT);
            self.note(node, What::Resumed);
        }
    }
}
