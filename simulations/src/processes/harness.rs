//! The main loop of a run: fires scheduled events and supervises the node processes.

use super::bad_disks::BadDisks;
use super::clients::Client;
use super::cluster::Cluster;
use super::disk::Disk;
use super::means::Means;
use super::seen::Shared;
use super::space::Space;
use super::watch::watch;
use super::{Error, Options, Progress};
use crate::experiment::Core;
use crate::journal::What;
use crate::plan::{MILLI, Micros, Plan, SECOND};
use crate::schedule::{self, Schedule, Stage as _};
use crate::strangers::Strangers;
use crate::whom;
use cluster::fabric::Fabric;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap};
use std::process::Child;
use std::sync::atomic::Ordering;
use std::sync::{Arc, mpsc};
use std::time::Duration;

/// Number of clients that share a connection to each node. A node serves this many requests per
/// connection at a time.
const CLIENTS_PER_LINK: usize = 16;

/// Interval for polling processes and trigger events.
const LOOK: Duration = Duration::from_millis(20);

/// A scheduled harness event. A `u32` is the incarnation of the node that it applies to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Due {
    Fault(schedule::Due),
    /// Restart a node, unless it has restarted since.
    Restarts(usize, u32),
    /// Deadline for a node to exit after `SIGTERM`.
    HasEnded(usize, u32),
    /// Deadline for the second process that a fault started next to a node to exit with an error.
    HasRefused(usize, usize, u32),
    /// A node has had time to load its new certificate.
    HasCertificate(usize, u32),
    /// Make the next unauthenticated connection attempt, or send the next corrupted log.
    Knocks(usize),
    /// Advance drifting clocks by the drift accumulated since this time.
    Drifts(usize, Micros),
    /// Start the liveness phase.
    Heals,
}

/// The state of a run in progress.
pub struct Harness<'a> {
    pub plan: &'a Plan,
    pub options: &'a Options<'a>,
    pub cluster: &'a mut Cluster,
    pub shared: Arc<Shared>,
    /// Faults that the host cannot apply, with the reason.
    pub missing: Vec<(usize, String)>,
    due: BinaryHeap<Reverse<(Micros, u64, Due)>>,
    order: u64,
    pub schedule: Schedule,
    pub dark: BTreeSet<usize>,
    /// Paused nodes, listed once per fault.
    pub paused: Vec<usize>,
    /// Nodes with a failed disk, and their restart delay after they exit.
    pub failing: BTreeMap<usize, Option<Micros>>,
    /// Nodes whose disk is or was full, and the time until which they may exit because of that.
    pub full: BTreeMap<usize, Micros>,
    /// Nodes that are shutting down for an upgrade, and their restart delay.
    pub upgrading: BTreeMap<usize, Option<Micros>>,
    /// The second processes started by double-start faults, by node.
    pub seconds: BTreeMap<usize, Child>,
    /// The target nodes' throttled period count at the start of each CPU limit fault.
    pub starved: BTreeMap<usize, u64>,
    pub bad_disks: BadDisks,
    /// Clock offsets by node, in microseconds.
    pub clocks: BTreeMap<usize, f64>,
    /// Unauthenticated peers, created on first use.
    pub strangers: Option<Strangers>,
    /// Lets background tasks request a node restart.
    pub restarts: mpsc::Sender<(usize, u32)>,
    restarting: mpsc::Receiver<(usize, u32)>,
}

impl<'a> Harness<'a> {
    pub fn new(
        plan: &'a Plan,
        options: &'a Options<'a>,
        cluster: &'a mut Cluster,
        means: Means,
    ) -> Self {
        let (restarts, restarting) = mpsc::channel();
        let (schedule, first) = Schedule::new(plan);
        let mut harness = Self {
            plan,
            options,
            cluster,
            shared: Arc::new(Shared::new(plan.nodes.len())),
            missing: means.missing,
            due: BinaryHeap::new(),
            order: 0,
            schedule,
            dark: BTreeSet::new(),
            paused: Vec::new(),
            failing: BTreeMap::new(),
            full: BTreeMap::new(),
            upgrading: BTreeMap::new(),
            seconds: BTreeMap::new(),
            starved: BTreeMap::new(),
            bad_disks: BadDisks::default(),
            clocks: BTreeMap::new(),
            strangers: None,
            restarts,
            restarting,
        };
        first.into_iter().for_each(|(time, due)| harness.at(time, Due::Fault(due)));
        harness.at(plan.duration, Due::Heals);
        harness
    }

    pub fn note(&self, who: impl Into<Option<usize>>, what: What) {
        self.shared.record.note(who, what);
    }

    fn at(&mut self, at: Micros, due: Due) {
        self.order += 1;
        self.due.push(Reverse((at, self.order, due)));
    }

    pub fn after(&mut self, time: Micros, due: Due) {
        self.at(self.shared.record.now() + time, due);
    }

    /// Creates a client transport.
    pub fn fabric(&self) -> Result<Arc<Fabric>, Error> {
        self.cluster.fabric()
    }

    pub fn disk(&self, node: usize) -> (Arc<Space>, Disk) {
        let node = &self.cluster.nodes[node];
        (Arc::clone(&node.space), node.disk.clone())
    }

    /// Starts the clients and pollers, and runs the plan to its end.
    ///
    /// # Errors
    /// Returns [`Error`] if the run is interrupted or a fault fails. Dropping the cluster then
    /// stops everything.
    pub fn run(&mut self) -> Result<(), Error> {
        for (fault, reason) in &self.missing {
            let id = &self.plan.faults[*fault].id;
            let what = format!("fault {id} cannot be applied on this host: {reason}");
            self.note(None, What::Doubt(what));
        }
        for node in 0..self.cluster.nodes.len() {
            self.shared.seen().nodes[node].process = self.cluster.nodes[node].process();
            self.note(node, What::Up);
        }
        self.start_tasks()?;
        let mut told = 0;
        loop {
            let now = self.shared.record.now();
            while let Some(Reverse((at, _, due))) = self.due.peek().copied() {
                if at > now {
                    break;
                }
                self.due.pop();
                self.happens(due)?;
            }
            self.look_at_processes()?;
            self.look_at_moments();
            while let Ok((node, life)) = self.restarting.try_recv() {
                self.happens(Due::Restarts(node, life))?;
            }
            if self.options.stop.load(Ordering::Relaxed) {
                return Err(Error::Interrupted);
            }
            if now >= self.plan.end() {
                self.mend_disks();
                return Ok(());
            }
            if now >= told {
                told = now + SECOND / 2;
                self.tell();
            }
            let next = self.due.peek().map_or(self.plan.end(), |Reverse((at, ..))| *at);
            std::thread::sleep(self.shared.record.until(next).min(LOOK));
        }
    }

    fn tell(&self) {
        let lasting = self.schedule.lasting();
        let faults = lasting.map(|(at, ..)| self.plan.faults[at].id.as_str()).collect();
        let (now, end) = (self.shared.record.now(), self.plan.end());
        let phase = if self.schedule.healing { "healing" } else { "faults" };
        let memory = self.shared.seen().nodes.iter().map(|n| n.memory).max().unwrap_or_default();
        (self.options.told)(&Progress { seed: self.plan.seed, phase, now, end, faults, memory });
    }

    fn start_tasks(&self) -> Result<(), Error> {
        let watchers = self.fabric()?;
        for (place, address) in self.cluster.addresses.iter().enumerate() {
            let (shared, fabric) = (Arc::clone(&self.shared), Arc::clone(&watchers));
            self.cluster.asker.start(watch(shared, fabric, place, address.clone()));
        }
        let plan = Arc::new(self.plan.clone());
        let workloads = plan.workloads.iter().enumerate();
        let all = workloads.flat_map(|(w, work)| (0..work.clients).map(move |of| (w, of)));
        let mut fabric = self.fabric()?;
        for (number, (workload, of)) in all.enumerate() {
            if number % CLIENTS_PER_LINK == 0 {
                fabric = self.fabric()?;
            }
            let client = Client {
                number,
                workload,
                of,
                plan: Arc::clone(&plan),
                shared: Arc::clone(&self.shared),
                fabric: Arc::clone(&fabric),
                addresses: Arc::clone(&self.cluster.addresses),
            };
            self.cluster.asker.start(client.run());
        }
        Ok(())
    }

    fn happens(&mut self, due: Due) -> Result<(), Error> {
        match due {
            Due::Fault(due) => return self.fault(due),
            Due::Restarts(node, life) => {
                let same = self.cluster.nodes[node].life == life;
                if same && !self.cluster.nodes[node].is_there() {
                    return self.boot(node);
                }
            }
            Due::HasEnded(node, life) => self.has_ended(node, life),
            Due::HasRefused(fault, node, life) => self.has_refused(fault, node, life),
            Due::HasCertificate(node, life) => self.has_certificate(node, life),
            Due::Knocks(fault) => return self.knock(fault),
            Due::Drifts(fault, since) => return self.drift(fault, since),
            Due::Heals => return self.heal(),
        }
        Ok(())
    }

    /// Kills a node with `SIGKILL`.
    pub fn end(&mut self, node: usize) {
        self.cluster.nodes[node].kill();
        self.is_down(node);
    }

    fn is_down(&mut self, node: usize) {
        self.paused.retain(|paused| *paused != node);
        let mut seen = self.shared.seen();
        let known = &mut seen.nodes[node];
        (known.process, known.acts, known.applied) = (None, 0, 0);
        self.shared.record.note(node, What::Down);
    }

    pub fn restart_all(&mut self, nodes: &[usize], after: Option<Micros>) {
        let Some(after) = after else { return };
        for &node in nodes {
            self.after(after, Due::Restarts(node, self.cluster.nodes[node].life));
        }
    }

    /// Frees the space on a disk that was filled.
    pub fn make_room(&mut self, node: usize) {
        let (space, disk) = self.disk(node);
        if let Err(error) = disk.make_room(&space) {
            self.note(node, What::Doubt(error.to_string()));
        }
        self.full.insert(node, self.shared.record.now() + SECOND);
    }

    fn boot(&mut self, node: usize) -> Result<(), Error> {
        if self.failing.remove(&node).is_some() {
            let (space, disk) = self.disk(node);
            disk.come_back(&space)?;
        }
        if self.dark.remove(&node) {
            self.set_links();
        }
        self.upgrading.remove(&node);
        self.cluster.nodes[node].start(false)?;
        self.set_memory();
        self.shared.seen().nodes[node].process = self.cluster.nodes[node].process();
        self.note(node, What::Up);
        Ok(())
    }

    /// Handles nodes that have exited. An exit is a violation unless a fault explains it.
    fn look_at_processes(&mut self) -> Result<(), Error> {
        for node in 0..self.cluster.nodes.len() {
            let Some(status) = self.cluster.nodes[node].ended() else { continue };
            self.is_down(node);
            if let Some(restart) = self.upgrading.remove(&node).filter(|_| status.success()) {
                self.restart_all(&[node], restart);
                continue;
            }
            if self.refuses_disk(node)? {
                continue;
            }
            let now = self.shared.record.now();
            let full = self.full.get(&node).is_some_and(|until| now < *until);
            match self.failing.get(&node).copied().or(full.then_some(Some(SECOND))) {
                Some(restart) => {
                    self.note(node, What::Sometimes("disk-error-ended-node"));
                    self.restart_all(&[node], restart);
                }
                None => self.ended_by_itself(node, status),
            }
        }
        Ok(())
    }

    /// Passes newly observed trigger events to the schedule.
    fn look_at_moments(&mut self) {
        let moments = std::mem::take(&mut self.shared.seen().moments);
        moments.into_iter().for_each(|(moment, node)| self.moment(moment, node));
    }

    /// Starts the liveness phase: restores all links and heals the core nodes.
    fn heal(&mut self) -> Result<(), Error> {
        let core = match self.plan.core {
            Core::All => (0..self.plan.nodes.len()).collect(),
            _ => whom::core(self.plan, |node| self.bad_disks.reborn.contains(&node)),
        };
        self.end_faults(&core)?;
        self.cluster.emulator.tell_of_forgotten();
        for &node in &core {
            if self.failing.contains_key(&node) && self.cluster.nodes[node].is_there() {
                let what = "it went on for seconds with a disk that fails every write";
                self.note(node, What::Broken { invariant: "X3", what: what.into() });
                self.end(node);
            }
            // A node that lost its disk restarts only after its old identity is removed.
            if !self.cluster.nodes[node].is_there() && !self.bad_disks.reborn.contains(&node) {
                self.after(MILLI, Due::Restarts(node, self.cluster.nodes[node].life));
            }
        }
        self.note(None, What::Heals { core });
        Ok(())
    }
}
