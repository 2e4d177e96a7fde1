//! A node's machine. Its disk and its clock outlive its processes.
//!
//! All machines of a simulated run share one real process. A *fault point* is a place in the
//! production code that misbehaves on request.

use super::actors::{ActorFaults, FaultPoints};
use super::auth::CLUSTER;
use super::environment::{SetupError, SharedEnv};
use super::observer::RaftFiles;
use super::probes::Probes;
use super::process::{NodeProgram, NodeReport};
use crate::journal::JournalEvent;
use crate::plan::{FaultAction, Micros, Plan};
use crate::schedule::Termination;
use crate::simulator::disk::Disk;
use crate::simulator::process::{Environment, Exit, Kernel, Machine, Process};
use crate::{analyst, ingest};
use bootstrap::{NoInstrumentation, RunningNode, StartMode, reload_credentials};
use cluster::replication::{FindingQuery, FindingRank, ReplicatedFinding};
use cluster::tcp::TcpConnector;
use cluster::transport::{Identity, Transport};
use domain::lock;
use incidents::IncidentId;
use node_config::NodeConfig;
use node_config::adapters::cluster_files::open_vault;
use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};
use std::time::Duration;

/// Arbitrary IDs that give each purpose its own random numbers from the run's seed.
const DISK_STREAM: u64 = 110;
const INCARNATION_STREAM: u64 = 111;

/// A machine and its process.
pub struct Host {
    pub index: usize,
    pub config: NodeConfig,
    pub machine: Machine,
    pub disk: Arc<Mutex<Disk>>,
    /// Whether the disk was full at any time since the process started. A process cannot use a file
    /// again after a write ran out of space.
    pub was_full: bool,
    process: Option<Process>,
    pub report: Arc<NodeReport>,
    /// The node's ID, once it has joined with its current disk.
    pub id: Option<u64>,
    /// The number of processes started so far.
    pub incarnation: u64,
    /// The time at which the current pause ends.
    pub paused: Option<Micros>,
    /// The clock rate relative to simulation time.
    pub rate: f64,
    pub fault_points: Arc<FaultPoints>,
    pub actor_faults: ActorFaults,
    /// The number of datagrams that have reached the current process.
    pub datagrams: u64,
}

fn new_disk(plan: &Plan, index: usize, incarnation: u64) -> Disk {
    Disk::new(plan.draw(DISK_STREAM, index as u64, incarnation), sync_latency(plan, 0))
}

fn sync_latency(plan: &Plan, extra: Micros) -> Duration {
    let (_, slowest) = plan.tuning.sync;
    Duration::from_micros(slowest + extra)
}

impl Host {
    pub fn new(env: &SharedEnv, index: usize, config: NodeConfig) -> Self {
        let disk = Arc::new(Mutex::new(new_disk(&env.plan, index, 0)));
        Self {
            index,
            config,
            machine: Machine { disk: Some(Arc::clone(&disk)), ..env.machine(index) },
            disk,
            was_full: false,
            process: None,
            report: Arc::default(),
            id: None,
            incarnation: 0,
            paused: None,
            rate: 1.0,
            fault_points: Arc::default(),
            actor_faults: ActorFaults::default(),
            datagrams: 0,
        }
    }

    pub const fn is_up(&self) -> bool {
        self.process.is_some()
    }

    /// Returns how the process has ended, if it has and was not cleaned up yet.
    pub fn exit_status(&self) -> Option<Exit> {
        self.process.as_ref()?.kernel.exit_status()
    }

    /// Starts the process from the current disk contents. The first process of the first node
    /// bootstraps the cluster.
    pub fn boot(&mut self, env: &SharedEnv) {
        self.incarnation += 1;
        self.was_full = lock(&self.disk).is_full;
        self.report = Arc::default();
        self.fault_points = Arc::default();
        self.actor_faults = ActorFaults::default();
        self.datagrams = 0;

        let probes = Probes {
            node: self.index,
            plan: Arc::clone(&env.plan),
            observer: Arc::clone(&env.observer),
            files: RaftFiles {
                dir: self.config.data.clone(),
                disk: Arc::clone(&self.disk),
                inspector: env.inspector(),
            },
            fault_points: self.fault_points.clone(),
        };
        // An edge node is a cluster of its own, whose log the journal must not mix with the other.
        let is_edge = self.config.uplink.is_some();
        let is_founder = (self.index == 0 || is_edge) && self.incarnation == 1;
        let program = NodeProgram {
            config: self.config.clone(),
            mode: if is_founder { StartMode::Bootstrap } else { StartMode::Join },
            instrumentation: if is_edge { Arc::new(NoInstrumentation) } else { Arc::new(probes) },
            models: env.models.clone(),
            report: Arc::clone(&self.report),
        };

        let seed = env.plan.draw(INCARNATION_STREAM, self.index as u64, self.incarnation);
        let environment = super::environment::logging(&self.config.name);
        let process = Process::new(Kernel::new(self.machine.clone(), environment, seed));
        process.spawn(program.run(process.platform()));
        self.process = Some(process);
    }

    /// Runs the process up to simulation time `to`.
    pub fn step(&mut self, to: Micros) {
        if let Some(process) = &mut self.process
            && self.paused.is_none()
        {
            process.step(to, self.rate);
        }
    }

    pub fn resume(&mut self) {
        self.paused = None;
        if let Some(process) = &mut self.process {
            process.resume();
        }
    }

    fn running(&self) -> Option<(&Process, Arc<RunningNode>)> {
        let process = self.process.as_ref().filter(|_| self.exit_status().is_none())?;
        Some((process, lock(&self.report.node).upgrade()?))
    }

    /// Calls `act` as a part of the node's process.
    pub fn with_node<R>(&self, act: impl FnOnce(&RunningNode) -> R) -> Option<R> {
        let (process, node) = self.running()?;
        Some(process.enter(|| act(&node)))
    }

    pub fn kill(&mut self, termination: Termination) -> std::io::Result<()> {
        let is_power_cut = termination == Termination::PowerCut;
        // Go silent first, so that peers do not see the connections close.
        if is_power_cut {
            lock(&self.machine.net).power_off(self.index);
        }
        self.paused = None;
        self.process = None;
        if is_power_cut { lock(&self.disk).power_cut() } else { Ok(()) }
    }

    /// Replaces the node's certificate, and has it reloaded as SIGHUP would.
    pub fn rotate_certificate(&self, env: &SharedEnv) -> Result<(), SetupError> {
        env.issue_certificate(&self.config)?;
        self.with_node(|node| reload_credentials(&self.config, &node.member)).transpose()?;
        Ok(())
    }

    pub fn apply_disk_fault(&mut self, plan: &Plan, action: &FaultAction) {
        let mut disk = lock(&self.disk);
        match action {
            FaultAction::DiskSlow(_, by) => disk.sync_latency = sync_latency(plan, *by),
            FaultAction::DiskFull(_) => {
                disk.is_full = true;
                self.was_full = true;
            }
            _ => {}
        }
    }

    /// Makes the next sync of the Raft journal fail.
    pub fn fail_sync(&self) {
        lock(&self.disk).failing_sync = Some(self.config.data.join("raft.journal"));
    }

    pub fn end_disk_faults(&self, plan: &Plan) {
        let mut disk = lock(&self.disk);
        disk.sync_latency = sync_latency(plan, 0);
        disk.is_full = false;
    }

    /// Replaces the disk with an empty one, so that the node forgets its identity.
    pub fn lose_disk(&mut self, plan: &Plan) -> Result<(), ::host::files::Error> {
        *lock(&self.disk) = new_disk(plan, self.index, self.incarnation);
        self.id = None;
        ::host::files::remove_dir(&self.config.data)
    }

    pub fn findings(&self) -> Vec<ReplicatedFinding> {
        let Some((process, node)) = self.running() else { return Vec::new() };
        let mut query = FindingQuery::default();
        let mut all = Vec::new();
        loop {
            let page = process.block_on(node.member.replication().list(&query));
            query.after = page.records.last().map(FindingRank::from_record);
            let more = page.matching > page.records.len() as u64;
            all.extend(page.records);
            if !more || query.after.is_none() {
                return all;
            }
        }
    }

    /// Returns a journal event for each of `ids` that this node resolves.
    pub fn resolve_incidents(&self, ids: &BTreeSet<IncidentId>) -> Vec<JournalEvent> {
        let Some((process, node)) = self.running().filter(|_| !ids.is_empty()) else {
            return Vec::new();
        };
        let Some(incidents) = node.incidents() else { return Vec::new() };
        let Ok(snapshot) = process.block_on(incidents.snapshot()) else { return Vec::new() };

        let resolve = |id: &IncidentId| {
            let to = snapshot.list.resolve(*id)?.id;
            let history = process.block_on(incidents.history(to)).ok()??;
            Some(analyst::resolution(*id, to, &history))
        };
        ids.iter().filter_map(resolve).collect()
    }

    /// Kills the node, and returns journal events for the verdicts on its disk.
    pub fn stored_verdicts(&mut self, env: &SharedEnv) -> Result<Vec<JournalEvent>, SetupError> {
        self.kill(Termination::Kill)?;
        let path = self.config.data.join("events.redb");
        if !path.exists() {
            return Ok(Vec::new());
        }

        // While these guards live, files are free of injected faults and can be decrypted.
        let _inspector = env.inspector().enter();
        let _vault = open_vault(&self.config)?;
        let store = store::Store::open(&path)?;
        Ok(ingest::stored_verdicts(&store)?)
    }
}

/// The host that runs all clients, and the services that the cluster calls.
pub struct ClientHost {
    pub process: Process,
    pub transport: Arc<Transport>,
}

impl ClientHost {
    pub fn new(env: &SharedEnv) -> Result<Self, SetupError> {
        let seed = env.plan.draw(INCARNATION_STREAM, u64::MAX, 0);
        let machine = env.machine(env.plan.nodes.len());
        let process = Process::new(Kernel::new(machine, Environment::default(), seed));
        let credentials = env.pki.credentials(&Identity::operator(CLUSTER, "clients")?)?;
        let transport = Transport::new(credentials, Arc::new(TcpConnector), None, seed);
        Ok(Self { process, transport: Arc::new(transport) })
    }
}
