//! The main loop of a run: fires scheduled events and supervises the node processes.

use super::availability::AvailabilityClient;
use super::bad_disks::DiskFaults;
use super::capabilities::HostCapabilities;
use super::cluster::Cluster;
use super::disk::Disk;
use super::state::SharedState;
use super::watch::watch;
use super::{Error, Phase, ProcessOptions, Progress};
use crate::client::Client;
use crate::experiment::WorkloadKind;
use crate::intruders::Intruders;
use crate::journal::JournalEvent;
use crate::plan::{MILLI, Micros, Plan, SECOND};
use crate::schedule::{self, FaultInjector as _, Schedule};
use crate::targeting;
use bootstrap::StartMode;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap};
use std::process::Child;
use std::sync::atomic::Ordering;
use std::sync::{Arc, mpsc};
use std::time::Duration;

/// Number of clients that share a connection to each node. A node serves this many requests per
/// connection at a time.
const CLIENTS_PER_LINK: usize = 16;

const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// A scheduled harness event. `incarnation` counts a node's starts, so that an event for an
/// earlier process can be ignored.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum HarnessEvent {
    Fault(schedule::FaultEvent),
    /// Restart a node, unless it has restarted since.
    Restart {
        node: usize,
        incarnation: u32,
    },
    /// Deadline for a node to exit after `SIGTERM`.
    ExitDeadline {
        node: usize,
        incarnation: u32,
    },
    /// Deadline for the second process that a fault started next to a node to exit with an error.
    RefusalDeadline {
        fault: usize,
        node: usize,
        incarnation: u32,
    },
    /// A node has had time to load its new certificate.
    CertificateLoaded {
        node: usize,
        incarnation: u32,
    },
    /// Make the next unauthenticated connection attempt, or send the next corrupted log.
    Attempt(usize),
    /// Advance drifting clocks by the drift accumulated since this time.
    Drift {
        fault: usize,
        since: Micros,
    },
    Heal,
}

pub struct Harness<'a> {
    pub plan: &'a Plan,
    pub options: &'a ProcessOptions<'a>,
    pub cluster: &'a mut Cluster,
    pub shared: Arc<SharedState>,
    /// Faults that the host cannot apply, with the reason.
    pub missing: Vec<(usize, String)>,
    /// Pending events, by their time and then the `order` in which they were scheduled.
    due: BinaryHeap<Reverse<(Micros, u64, HarnessEvent)>>,
    order: u64,
    pub schedule: Schedule,
    pub powered_off: BTreeSet<usize>,
    /// Paused nodes, listed once per fault.
    pub paused: Vec<usize>,
    /// Nodes with a failed disk, and their restart delay after they exit.
    pub failing: BTreeMap<usize, Option<Micros>>,
    /// Nodes whose disk is or was full, and the time until which they may exit because of that.
    pub full: BTreeMap<usize, Micros>,
    /// Nodes that are shutting down for an upgrade, and their restart delay.
    pub upgrading: BTreeMap<usize, Option<Micros>>,
    /// The second processes started by double-start faults, by node.
    pub second_processes: BTreeMap<usize, Child>,
    /// The target nodes' throttled period count at the start of each CPU limit fault.
    pub throttled_at_start: BTreeMap<usize, u64>,
    pub bad_disks: DiskFaults,
    /// Clock offsets by node, in microseconds.
    pub clocks: BTreeMap<usize, f64>,
    /// Unauthenticated peers, created on first use.
    pub intruders: Option<Intruders>,
    /// Lets background tasks request a node restart.
    pub restarts: mpsc::Sender<(usize, u32)>,
    restarting: mpsc::Receiver<(usize, u32)>,
}

impl<'a> Harness<'a> {
    pub fn new(
        plan: &'a Plan,
        options: &'a ProcessOptions<'a>,
        cluster: &'a mut Cluster,
        capabilities: HostCapabilities,
    ) -> Self {
        let (restarts, restarting) = mpsc::channel();
        let (schedule, first) = Schedule::new(plan);
        let mut harness = Self {
            plan,
            options,
            cluster,
            shared: Arc::new(SharedState::new(plan.nodes.len())),
            missing: capabilities.missing,
            due: BinaryHeap::new(),
            order: 0,
            schedule,
            powered_off: BTreeSet::new(),
            paused: Vec::new(),
            failing: BTreeMap::new(),
            full: BTreeMap::new(),
            upgrading: BTreeMap::new(),
            second_processes: BTreeMap::new(),
            throttled_at_start: BTreeMap::new(),
            bad_disks: DiskFaults::default(),
            clocks: BTreeMap::new(),
            intruders: None,
            restarts,
            restarting,
        };

        for (time, due) in first {
            harness.schedule_at(time, HarnessEvent::Fault(due));
        }
        harness.schedule_at(plan.duration, HarnessEvent::Heal);
        harness
    }

    pub fn record(&self, subject: impl Into<Option<usize>>, event: JournalEvent) {
        self.shared.recorder.record(subject, event);
    }

    fn schedule_at(&mut self, at: Micros, due: HarnessEvent) {
        self.order += 1;
        self.due.push(Reverse((at, self.order, due)));
    }

    pub fn after(&mut self, time: Micros, due: HarnessEvent) {
        self.schedule_at(self.shared.recorder.now() + time, due);
    }

    pub fn disk(&self, node: usize) -> &Disk {
        &self.cluster.nodes[node].disk
    }

    /// Starts the clients and pollers, and runs the plan to its end.
    ///
    /// # Errors
    /// Returns [`Error`] if the run is interrupted or a fault fails. Dropping the cluster then
    /// stops everything.
    pub fn run(&mut self) -> Result<(), Error> {
        for (fault, reason) in &self.missing {
            let id = &self.plan.faults[*fault].id;
            let message = format!("fault {id} cannot be injected: {reason}");
            self.shared.recorder.lock().unsupported_faults.insert(*fault);
            self.record(None, JournalEvent::Inconclusive(message));
        }
        for node in 0..self.cluster.nodes.len() {
            self.shared.observed().nodes[node].pid = self.cluster.nodes[node].pid();
            self.record(node, JournalEvent::Up);
        }
        self.start_tasks()?;

        let mut next_report = 0;
        loop {
            let now = self.shared.recorder.now();
            while let Some(&Reverse((at, _, due))) = self.due.peek()
                && at <= now
            {
                self.due.pop();
                self.handle(due)?;
            }

            self.poll_processes()?;
            self.poll_triggers();
            while let Ok((node, incarnation)) = self.restarting.try_recv() {
                self.handle(HarnessEvent::Restart { node, incarnation })?;
            }

            if self.options.stop.load(Ordering::Relaxed) {
                return Err(Error::Interrupted);
            }
            if now >= self.plan.end() {
                self.recover_disks();
                return Ok(());
            }

            if now >= next_report {
                next_report = now + SECOND / 2;
                self.report_progress();
            }
            let next = self.due.peek().map_or(self.plan.end(), |Reverse((at, ..))| *at);
            std::thread::sleep(self.shared.recorder.until(next).min(POLL_INTERVAL));
        }
    }

    fn report_progress(&self) {
        let active = self.schedule.active();
        let faults = active.map(|(at, ..)| self.plan.faults[at].id.as_str()).collect();
        let now = self.shared.recorder.now();
        let end = self.plan.end();
        let phase = if self.schedule.healing { Phase::Healing } else { Phase::Faults };
        let memory =
            self.shared.observed().nodes.iter().map(|node| node.memory).max().unwrap_or_default();
        let seed = self.plan.seed;
        (self.options.on_progress)(&Progress { seed, phase, now, end, faults, memory });
    }

    fn start_tasks(&self) -> Result<(), Error> {
        let watchers = self.cluster.new_transport()?;
        for (index, address) in self.cluster.addresses.iter().enumerate() {
            let shared = Arc::clone(&self.shared);
            let transport = Arc::clone(&watchers);
            self.cluster.clients.spawn(watch(shared, transport, index, address.clone()));
        }

        let plan = Arc::new(self.plan.clone());
        let mut transport = self.cluster.new_transport()?;
        for (number, (workload, index_in_workload)) in plan.clients().enumerate() {
            if number % CLIENTS_PER_LINK == 0 {
                transport = self.cluster.new_transport()?;
            }
            let client = Client {
                index: number,
                workload,
                index_in_workload,
                plan: Arc::clone(&plan),
                world: self.shared.clone(),
                transport: Arc::clone(&transport),
                addresses: self.cluster.addresses.to_vec(),
            };
            self.cluster.clients.spawn(client.run(crate::plan::SECOND / 4));
        }
        self.start_probes()
    }

    /// Starts measuring availability and resource usage from outside, if the plan asks for that.
    fn start_probes(&self) -> Result<(), Error> {
        let mut workloads = self.plan.workloads.iter();
        let Some(planned) = workloads.find(|planned| planned.kind == WorkloadKind::Availability)
        else {
            return Ok(());
        };

        let Cluster { nodes, clients, addresses, .. } = &*self.cluster;
        let client = AvailabilityClient {
            shared: Arc::clone(&self.shared),
            cluster: admin::ClusterClient::new(self.cluster.new_transport()?, addresses.to_vec()),
            address: super::emulator::address(nodes.len()),
            nodes: nodes.iter().map(|node| Arc::downgrade(&node.namespace)).collect(),
            every: planned.every / u64::from(planned.clients),
            until: self.plan.duration,
        };
        clients.spawn(client.run());

        let dirs = nodes.iter().map(|node| node.disk.dir.clone()).collect();
        clients.spawn(super::resources::sample(Arc::clone(&self.shared), dirs, self.plan.end()));
        Ok(())
    }

    fn handle(&mut self, due: HarnessEvent) -> Result<(), Error> {
        match due {
            HarnessEvent::Fault(due) => return self.handle_fault_event(due),
            HarnessEvent::Restart { node, incarnation } => {
                let same = self.cluster.nodes[node].incarnation == incarnation;
                if same && !self.cluster.nodes[node].is_alive() {
                    return self.boot(node);
                }
            }
            HarnessEvent::ExitDeadline { node, incarnation } => {
                self.check_exited(node, incarnation)
            }
            HarnessEvent::RefusalDeadline { fault, node, incarnation } => {
                self.check_refused(fault, node, incarnation)
            }
            HarnessEvent::CertificateLoaded { node, incarnation } => {
                self.on_certificate_loaded(node, incarnation)
            }
            HarnessEvent::Attempt(fault) => return self.next_attempt(fault),
            HarnessEvent::Drift { fault, since } => return self.drift(fault, since),
            HarnessEvent::Heal => return self.heal(),
        }
        Ok(())
    }

    pub fn kill(&mut self, node: usize) {
        self.cluster.nodes[node].kill();
        self.mark_down(node);
    }

    fn mark_down(&mut self, node: usize) {
        self.paused.retain(|paused| *paused != node);
        let mut observed = self.shared.observed();
        let state = &mut observed.nodes[node];
        state.pid = None;
        state.acts = 0;
        state.applied = 0;
        self.shared.recorder.record(node, JournalEvent::Down);
    }

    pub fn restart_all(&mut self, nodes: &[usize], after: Option<Micros>) {
        let Some(after) = after else { return };
        for &node in nodes {
            self.after(
                after,
                HarnessEvent::Restart { node, incarnation: self.cluster.nodes[node].incarnation },
            );
        }
    }

    /// Ends a disk-full fault. For another second, an exit of the node is still attributed to it.
    pub fn free_space(&mut self, node: usize) {
        if let Err(error) = self.disk(node).free_space() {
            self.record(node, JournalEvent::Inconclusive(error.to_string()));
        }
        self.full.insert(node, self.shared.recorder.now() + SECOND);
    }

    fn boot(&mut self, node: usize) -> Result<(), Error> {
        if self.failing.remove(&node).is_some() {
            self.disk(node).remount()?;
        }
        if self.powered_off.remove(&node) {
            self.set_links();
        }
        self.upgrading.remove(&node);

        self.cluster.nodes[node].start(StartMode::Join)?;
        self.set_memory();
        self.shared.observed().nodes[node].pid = self.cluster.nodes[node].pid();
        self.record(node, JournalEvent::Up);
        Ok(())
    }

    /// Handles nodes that have exited. An exit is a violation unless a fault explains it.
    fn poll_processes(&mut self) -> Result<(), Error> {
        for node in 0..self.cluster.nodes.len() {
            let Some(status) = self.cluster.nodes[node].try_wait() else { continue };
            self.mark_down(node);

            if let Some(restart) = self.upgrading.remove(&node).filter(|_| status.success()) {
                self.restart_all(&[node], restart);
                continue;
            }
            if self.replace_corrupted_disk(node)? {
                continue;
            }

            let now = self.shared.recorder.now();
            let full = self.full.get(&node).is_some_and(|until| now < *until);
            let restart = match self.failing.get(&node) {
                Some(&restart) => restart,
                None if full => Some(SECOND),
                None => {
                    self.on_unexpected_exit(node, status);
                    continue;
                }
            };
            self.record(node, JournalEvent::Sometimes("disk-error-ended-node"));
            self.restart_all(&[node], restart);
        }
        Ok(())
    }

    fn poll_triggers(&mut self) {
        let triggers = std::mem::take(&mut self.shared.observed().triggers);
        for (trigger, node) in triggers {
            self.on_trigger(trigger, node);
        }
    }

    /// Starts the liveness phase: restores all links and heals the core nodes.
    fn heal(&mut self) -> Result<(), Error> {
        let core = targeting::healthy_core(self.plan, |node| self.bad_disks.lost.contains(&node));
        self.end_faults(&core)?;
        self.cluster.emulator.queue().firewall.reset_half_open();

        for &node in &core {
            if self.failing.contains_key(&node) && self.cluster.nodes[node].is_alive() {
                let message = "the node did not exit although all its disk writes fail".into();
                self.record(node, JournalEvent::Broken { invariant: "X3", message });
                self.kill(node);
            }
            // A node that lost its disk restarts only after its old identity is removed.
            if !self.cluster.nodes[node].is_alive() && !self.bad_disks.lost.contains(&node) {
                self.restart_all(&[node], Some(MILLI));
            }
        }

        self.record(None, JournalEvent::Heals { core });
        Ok(())
    }
}
