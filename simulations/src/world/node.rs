//! A virtual node: its in-memory state, startup and termination.

use super::consensus::Asking;
use super::data::Data;
use super::detection::Detection;
use super::disk::Disk;
use super::gossip::Gossip;
use super::raft::Raft;
use super::silences::Heard;
use super::{Event, START, Timer, World};
use crate::journal::What;
use crate::plan::{MILLI, Micros, Plan};
use cluster::coordinator::{Clock, Coordinator, Ownership};
use regions::clock::{HybridClock, Replica, Stamp};
use regions::control_log::{Client, Command, ControlLog, Request};
use regions::digest;
use regions::threats::{Limits, ThreatState};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;
use threat::Timestamp;

/// The monotonic clock that a node's components read. It is set before each step.
#[derive(Debug, Default)]
pub struct Local(AtomicU64);

impl Local {
    pub fn set(&self, now: Micros) {
        self.0.store(now, Ordering::Relaxed);
    }
}

impl Clock for Local {
    fn now(&self) -> Duration {
        Duration::from_micros(self.0.load(Ordering::Relaxed))
    }
}

/// The in-memory state of a running node.
pub struct Running {
    pub me: usize,
    /// The node ID in the cluster.
    pub id: u64,
    pub clocks: Arc<Local>,
    pub raft: Raft,
    /// The applied control log state.
    pub log: ControlLog,
    pub applied: u64,
    pub chain: u64,
    pub asking: Asking,
    pub coordinator: Coordinator,
    pub ownership: Ownership,
    pub threats: ThreatState,
    pub stamps: HybridClock,
    pub gossip: Gossip,
    pub detection: Detection,
    pub data: Data,
    /// The last log index that the coordinator has processed.
    pub learned: u64,
    /// The last recorded number of active workloads, and a fingerprint of their set.
    pub acting: u32,
    pub acted: (u64, u64),
}

/// The state of a node that survives restarts.
pub struct Node {
    pub id: u64,
    pub disk: Disk,
    pub run: Option<Box<Running>>,
    pub life: u32,
    pub down: bool,
    /// Time at which the previous incarnation terminated.
    pub ended: Micros,
    /// End time of the current pause. Healing may resume the node earlier.
    pub paused: Option<Micros>,
    /// Start time of the latest pause.
    pub stopped: Micros,
    /// Events that arrived during the pause, in order.
    pub held: Vec<Event>,
    /// The heartbeats that this incarnation has received, by sender index.
    pub heard: Vec<Heard>,
    /// The clock rate, and the simulation and local times at which it was set.
    pub rate: f64,
    anchor: (Micros, f64),
    /// Wall clock offset, in microseconds.
    pub offset: i64,
}

impl Node {
    pub fn new(plan: &Plan, node: usize) -> Self {
        let seed = plan.draw(20, node as u64, 0);
        Self {
            id: node as u64 + 1,
            disk: Disk::new(plan.tuning.sync, seed),
            run: None,
            life: 0,
            down: true,
            ended: 0,
            paused: None,
            stopped: 0,
            held: Vec::new(),
            heard: Vec::new(),
            rate: 1.0,
            // Give each node's monotonic clock a different origin.
            anchor: (0, (seed % 1_000_000_000) as f64 + 10_000_000.0),
            offset: 0,
        }
    }

    /// Returns the node's monotonic time.
    pub fn local(&self, now: Micros) -> Micros {
        (self.anchor.1 + (now - self.anchor.0) as f64 * self.rate) as Micros
    }

    /// Changes the node's clock rate from `now` on.
    pub fn drift(&mut self, now: Micros, rate: f64) {
        self.anchor = (now, self.local(now) as f64);
        self.rate = rate;
    }

    /// Returns the node's wall time.
    pub fn wall(&self, now: Micros) -> Timestamp {
        Timestamp::from_micros(START + now as i64 + self.offset)
    }
}

/// Builds the control log of an established cluster: all nodes are admitted, all workloads have
/// owners, and three bundles are ready.
pub fn founding(plan: &Plan) -> ControlLog {
    let (mut log, mut sequence) = (ControlLog::default(), 0);
    let client = Client { opened: 0, nonce: 0 };
    let mut run = |log: &mut ControlLog, command| {
        sequence += 1;
        log.apply(1, &Request { client, sequence, command });
    };
    for region in &plan.regions {
        run(&mut log, Command::AddRegion { region: region.as_str().into() });
    }
    for at in 0..plan.nodes.len() {
        let id = at as u64 + 1;
        run(&mut log, joining(plan, at, id, 1));
        run(&mut log, Command::AdmitNode { node: id });
    }
    for command in regions::spread::commands(&log) {
        run(&mut log, command);
    }
    let all: Vec<(u32, u64)> = log.workloads().all().iter().map(|(n, w)| (*n, w.epoch)).collect();
    for (workload, expected_epoch) in all {
        let home = log.workloads().all()[&workload].home.clone();
        let there: Vec<u64> = (log.nodes().present().iter())
            .filter(|(_, n)| n.region == home)
            .map(|(id, _)| *id)
            .collect();
        let owner = Some(there[workload as usize / plan.regions.len() % there.len()]);
        run(&mut log, Command::AssignWorkload { workload, owner, expected_epoch });
    }
    for bundle in 1..=3u8 {
        let evidence = || threat::Text::from("a trial");
        run(&mut log, Command::RegisterBundle { hash: [bundle; 32], evidence: evidence() });
        let version = u64::from(bundle);
        run(&mut log, Command::ShadowBundle { version, evidence: evidence() });
        for node in 1..=plan.nodes.len() as u64 {
            run(&mut log, Command::ReadyBundle { version, node, evidence: evidence() });
        }
    }
    log
}

/// Builds the command with which a node joins or rejoins.
pub fn joining(plan: &Plan, at: usize, id: u64, incarnation: u64) -> Command {
    let node = &plan.nodes[at];
    // A node that lost its disk also gets a new name.
    let again = if id as usize == at + 1 { String::new() } else { format!("-{id}") };
    Command::JoinNode {
        node: id,
        name: format!("{}{again}", node.name).into(),
        region: plan.regions[node.region].as_str().into(),
        address: node.name.as_str().into(),
        incarnation,
    }
}

impl World<'_> {
    /// Starts a node from its disk.
    pub(super) fn boot(&mut self, at: usize) {
        let (now, plan) = (self.now, self.plan);
        let node = &mut self.nodes[at];
        node.down = false;
        node.heard = vec![Heard::from(now); plan.nodes.len()];
        node.disk.opened += 1;
        let local = node.local(now);
        let clocks = Arc::new(Local::default());
        clocks.set(local);
        let seed = plan.draw(21, at as u64, u64::from(node.life));
        let raft = Raft::start(at, &node.disk, local, seed, &self.shape);
        let log = match &node.disk.snapshot {
            Some(snapshot) => ControlLog::decode(&snapshot.state).ok(),
            None => Some((*self.founding).clone()),
        };
        let log = log.unwrap_or_default();
        let applied = raft.base();
        let chain = self.agreed.chain_at(applied);
        let node = &mut self.nodes[at];
        let (mut threats, last) = threats(&node.disk);
        threats.take_unstored(|_, _| ());
        let incarnation = node.disk.opened as u32;
        let replica = Replica { node: node.id, incarnation };
        let mut stamps = HybridClock::new(replica, last);
        if let Some(floor) = threats.floor() {
            stamps.pass(floor);
        }
        let run = Running {
            me: at,
            id: node.id,
            coordinator: Coordinator::new(node.id, node.disk.opened),
            ownership: Ownership::new(node.id, node.disk.opened, Arc::clone(&clocks) as _),
            clocks,
            raft,
            log,
            applied,
            chain,
            asking: Asking::new(node.id, applied, seed),
            threats,
            stamps,
            gossip: Gossip::new(seed, local),
            detection: Detection::new(plan, seed),
            data: Data::default(),
            learned: u64::MAX,
            acting: 0,
            acted: (0, 0),
        };
        node.run = Some(Box::new(run));
        self.note(at, What::Up);
        let jitter = |n: u64, within: Micros| plan.draw(22, seed, n) % within;
        self.with(at, |world, run| {
            let local = world.nodes[at].local(world.now);
            let wait = run.raft.deadline.saturating_sub(local);
            world.timer(run, wait, Timer::Raft(0));
            world.timer(run, jitter(1, 100 * MILLI), Timer::Look);
            world.timer(run, jitter(2, 500 * MILLI), Timer::Beat);
            world.learn(run);
            world.join(run);
        });
    }

    /// Terminates a node. With `power_cut`, unsynced writes are lost.
    pub(super) fn end(&mut self, at: usize, power: bool, restart: Option<Micros>) {
        let now = self.now;
        let node = &mut self.nodes[at];
        if node.down {
            return;
        }
        (node.down, node.ended, node.paused) = (true, now, None);
        // Undelivered events are lost with the process.
        node.held.clear();
        node.life += 1;
        node.disk.fails = false;
        if power {
            self.faults.power.insert(at);
        }
        if let Some(run) = self.nodes[at].run.take() {
            self.leave_disk(at, &run);
        }
        self.note(at, What::Down);
        let life = self.nodes[at].life;
        if let Some(after) = restart {
            self.push(now + after, Event::Restart { node: at, life });
        }
    }

    /// Updates a node's disk with the writes that survive its termination.
    pub(super) fn leave_disk(&mut self, at: usize, run: &Running) {
        self.tell_queues(at, run);
        let now = self.now;
        let power = self.faults.power.remove(&at);
        let renamed = run.id != self.nodes[at].id;
        let disk = &mut self.nodes[at].disk;
        if disk.lost && renamed {
            return;
        }
        if power {
            disk.cut(now, run.raft.log());
        } else {
            disk.left(run.raft.hard(), run.raft.log());
        }
    }
}

/// Loads the findings from a disk, and returns them with their latest stamp.
fn threats(disk: &Disk) -> (ThreatState, Stamp) {
    let limits = Limits { records: 100_000, bytes: 64 << 20, ..Limits::default() };
    let mut state = ThreatState::with_limits(digest::key_of("virtual"), limits);
    state.resume(disk.marks.clone(), disk.tombstones.clone());
    let mut last = Stamp::default();
    for (record, sequence) in disk.threats.values() {
        if let Some(stamp) = record.handling().and_then(regions::threats::Handling::last) {
            last = last.max(stamp);
        }
        // Stored records have already been validated.
        let _ = state.restore(record.clone(), *sequence);
    }
    (state, last)
}
