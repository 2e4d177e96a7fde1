//! A simulated machine with its own runtime, disks and clocks. Terminating its process drops the
//! runtime and all its tasks. The disks survive.

use super::actors::FaultPoints;
use super::auth::AuthMode;
use super::detection::{DetectionDeps, WallClock};
use super::disks::Disks;
use super::net::{SharedNetwork, TICK};
use super::observer::{LogObserver, Observer};
use super::process::{NodeHandle, ProcessState, run_node};
use super::stream::{SimConnector, SimListener};
use crate::analyst;
use crate::experiment::WorkloadKind;
use crate::ingest;
use crate::journal::JournalEvent;
use crate::plan::{Micros, Plan};
use crate::world::START_TIME;
use cluster::consensus::{ConsensusStorage, TimingProfile};
use cluster::coordinator::{Clock, TokioClock};
use cluster::member::{LocalNode, MemberDeps};
use cluster::replication::{self, FindingQuery, FindingRank, ReplicatedFinding};
use cluster::transport::{Connector, NoopHandler, Transport};
use datapath::DataPath;
use detection::bundle::Bundle;
use detection::rules::RuleSet;
use domain::{Timestamp, lock};
use incidents::IncidentId;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicI64, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::runtime::{Builder, Runtime};
use tokio::time::{advance, sleep};

pub const CLUSTER: &str = "simulated";

const DISK_STREAM: u64 = 110;
const INCARNATION_STREAM: u64 = 111;

/// A machine and its process.
pub struct Host {
    pub index: usize,
    pub disks: Disks,
    runtime: Option<Runtime>,
    pub process: Arc<ProcessState>,
    pub id: Option<u64>,
    pub incarnation: u64,
    pub paused: Option<Micros>,
    /// The clock rate relative to simulation time, and the fraction of a millisecond not yet
    /// applied.
    pub rate: f64,
    carry: f64,
    /// The simulation time up to which this host has been stepped.
    stepped_to: Micros,
    /// Wall clock offset, in microseconds.
    pub offset: Arc<AtomicI64>,
    pub fault_points: Arc<FaultPoints>,
}

pub struct SharedEnv {
    pub plan: Arc<Plan>,
    pub net: SharedNetwork,
    pub observer: Arc<Mutex<Observer>>,
    pub trust: AuthMode,
    pub addresses: Arc<BTreeMap<String, usize>>,
    pub rules: Arc<RuleSet>,
    /// The model bundle of all nodes, if the plan ingests events.
    pub models: Option<Arc<Bundle>>,
}

impl SharedEnv {
    pub fn has_ingest(&self) -> bool {
        self.plan.has_workload(WorkloadKind::Ingest)
    }

    pub fn connector(&self, host: usize) -> Arc<dyn Connector> {
        let (net, addresses) = (Arc::clone(&self.net), Arc::clone(&self.addresses));
        Arc::new(SimConnector { net, host, addresses })
    }
}

impl Host {
    pub fn new(plan: &Plan, index: usize) -> Self {
        Self {
            index,
            disks: Disks::new(plan, plan.draw(DISK_STREAM, index as u64, 0)),
            runtime: None,
            process: Arc::default(),
            id: None,
            incarnation: 0,
            paused: None,
            rate: 1.0,
            carry: 0.0,
            stepped_to: 0,
            offset: Arc::default(),
            fault_points: Arc::default(),
        }
    }

    pub const fn is_up(&self) -> bool {
        self.runtime.is_some()
    }

    /// Starts the process from the current disk contents. The first process of the first node
    /// bootstraps the cluster.
    pub fn boot(&mut self, env: &SharedEnv) -> Result<(), String> {
        self.incarnation += 1;
        self.disks.on_open();
        (self.process, self.fault_points) = (Arc::default(), Arc::default());
        let seed = env.plan.draw(INCARNATION_STREAM, self.index as u64, self.incarnation);
        let runtime = runtime(seed)?;
        {
            let _context = runtime.enter();
            let started = self.start(env, seed)?;
            runtime.spawn(started);
        }
        let mut net = lock(&env.net);
        net.listen(self.index);
        self.stepped_to = net.now();
        self.runtime = Some(runtime);
        Ok(())
    }

    fn open_storage(
        &self,
        env: &SharedEnv,
    ) -> Result<(ConsensusStorage, replication::ReplicaStorage), String> {
        let (plan, at) = (&env.plan, self.index);
        let fatal = ProcessState::fatal(&self.process);
        let Disks { log, journal, state, findings, max_latency, .. } = &self.disks;
        let backends = [log.backend(), journal.backend(), state.backend()];
        let storage = ConsensusStorage::with_backends(backends, max_latency.clone(), fatal.clone());
        let storage = storage.map_err(|e| format!("failed to open the Raft storage: {e}"))?;
        let disks = [log.clone(), journal.clone()];
        let log_observer =
            LogObserver::new(Arc::clone(&env.observer), at, storage.applied(), disks);
        let storage = storage.with_observer(Arc::new(log_observer));
        let (backend, latency) = (findings.backend(), max_latency.clone());
        let findings = replication::ReplicaStorage::with_backend(backend, latency, CLUSTER, fatal);
        let findings = findings.map_err(|e| format!("failed to open the finding store: {e}"))?;
        let compare = Duration::from_micros(plan.tuning.compare_every);
        let all = Arc::clone(&env.observer);
        let findings = findings
            .with_retention(Duration::from_micros(plan.tuning.retention))
            .with_sync_interval(compare, compare * 2)
            .with_observer(Arc::new(move |id, last| {
                lock(&all).record(at, JournalEvent::Collected(id, last))
            }));
        Ok((storage, findings))
    }

    fn start(
        &self,
        env: &SharedEnv,
        seed: u64,
    ) -> Result<impl Future<Output = ()> + Send + 'static + use<>, String> {
        let (plan, at) = (&env.plan, self.index);
        let process = Arc::clone(&self.process);
        let (storage, findings) = self.open_storage(env)?;
        let transport = env.trust.transport(plan, at, env.connector(at), seed);
        let transport = Arc::new(transport.map_err(|e| format!("invalid node name: {e}"))?);
        let (net, offset) = (Arc::clone(&env.net), Arc::clone(&self.offset));
        let wall: WallClock = Arc::new(move || {
            let now = START_TIME + lock(&net).now() as i64 + offset.load(Ordering::Relaxed);
            Timestamp::from_micros(now)
        });
        let data = Arc::new(DataPath::default());
        let kinds = [WorkloadKind::Ingest, WorkloadKind::Responses, WorkloadKind::Incidents];
        let detection = kinds.into_iter().any(|kind| plan.has_workload(kind)).then(|| {
            let node_parts = (at, Arc::clone(&data), Arc::clone(&self.fault_points));
            DetectionDeps::open(node_parts, &self.disks.events, env, Arc::clone(&wall))
        });
        let detection =
            detection.transpose().map_err(|e| format!("failed to open the event store: {e}"))?;
        let node = &plan.nodes[at];
        let local = LocalNode {
            id: self.id.unwrap_or_default(),
            name: node.name.clone(),
            region: plan.regions[node.region].clone(),
            address: node.name.clone(),
            incarnation: self.incarnation,
            is_voter: node.voter,
        };
        let bootstrap = at == 0 && self.incarnation == 1;
        let mut seeds = plan.node_names();
        seeds.retain(|name| *name != local.name && !bootstrap);
        let first =
            if self.incarnation > 1 { seeds.clone() } else { vec![plan.nodes[0].name.clone()] };
        let parts = MemberDeps {
            transport: Arc::clone(&transport),
            listener: Box::new(SimListener { net: Arc::clone(&env.net), host: at }),
            storage,
            findings,
            wall,
            profile: profile(plan),
            seeds,
            data,
            bulk: Arc::new(NoopHandler),
            services: detection.as_ref().map(|it| Arc::clone(&it.registry)).unwrap_or_default(),
            nonce: seed,
            clock: Arc::new(TokioClock::start()) as Arc<dyn Clock>,
        };
        Ok(run_node(local, parts, (bootstrap, first), detection, process))
    }

    /// Runs the process up to simulation time `to`.
    pub fn step(&mut self, to: Micros, net: &SharedNetwork) {
        if self.paused.is_some() || to <= self.stepped_to {
            return;
        }
        let Some(runtime) = &self.runtime else { return };
        let from = std::mem::replace(&mut self.stepped_to, to);
        self.carry += (to - from) as f64 / 1_000.0 * self.rate;
        let millis = self.carry as u64;
        self.carry -= millis as f64;
        runtime.block_on(async {
            lock(net).start_step((from, to));
            sleep(Duration::from_millis(millis)).await;
        });
        lock(net).end_step();
    }

    /// Resumes the process and advances its clocks by the length of the pause.
    pub fn resume(&mut self, paused: Micros, net: &SharedNetwork) {
        self.paused = None;
        let now = lock(net).now();
        self.stepped_to = now;
        if let Some(runtime) = &self.runtime {
            runtime.block_on(async {
                lock(net).start_step((now, now + TICK));
                advance(Duration::from_micros(paused)).await;
            });
            lock(net).end_step();
        }
    }

    /// Calls `act` inside the process's runtime context, so that it can read the process's clocks.
    pub fn with_node<R>(&self, act: impl FnOnce(&NodeHandle) -> R) -> Option<R> {
        let runtime = self.runtime.as_ref()?;
        let handle = self.process.handle()?;
        let _context = runtime.enter();
        Some(act(&handle))
    }

    pub fn spawn(&self, task: impl Future<Output = ()> + Send + 'static) {
        if let Some(runtime) = &self.runtime {
            runtime.spawn(task);
        }
    }

    /// Kills the process. With `power_cut`, unsynced data may be lost.
    pub fn kill(&mut self, power_cut: bool, net: &SharedNetwork) {
        let Some(runtime) = self.runtime.take() else { return };
        let id = *lock(&self.process.id);
        self.id = id.or(self.id);
        for disk in self.disks.all() {
            if power_cut { disk.power_cut() } else { disk.kill() }
        }
        lock(net).start_teardown(self.index, !power_cut);
        self.paused = None;
        *lock(&self.process.handle) = None;
        drop(runtime);
        lock(net).finish_teardown(self.index);
    }

    /// Rotates the node's certificate. The new one is used until the next restart.
    pub fn rotate_certificate(&self, env: &SharedEnv) -> Result<(), cluster::transport::Error> {
        if let AuthMode::Tls(pki) = &env.trust {
            let credentials = pki.issue(&env.plan, self.index)?;
            self.with_node(|handle| handle.transport.rotate(credentials));
        }
        Ok(())
    }

    /// Replaces the disks with empty ones and forgets the node's identity.
    pub fn lose_disk(&mut self, plan: &Plan) {
        self.disks = Disks::new(plan, plan.draw(DISK_STREAM, self.index as u64, self.incarnation));
        (self.id, self.process) = (None, Arc::default());
    }

    pub fn findings(&self) -> Vec<ReplicatedFinding> {
        let Some((runtime, handle)) = self.runtime.as_ref().zip(self.process.handle()) else {
            return Vec::new();
        };
        let (mut query, mut all) = (FindingQuery::default(), Vec::new());
        loop {
            let page = runtime.block_on(handle.replication.list(&query));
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
        let service = lock(&self.process.incidents).upgrade();
        let snapshot = self.runtime.as_ref().zip(service).and_then(|(runtime, service)| {
            runtime.block_on(async move { service.snapshot().await.ok() })
        });
        let Some(snapshot) = snapshot else { return Vec::new() };
        let resolve = |id: &IncidentId| {
            let to = snapshot.list.resolve(*id)?.id;
            Some(analyst::resolution(*id, to, &snapshot.history(to)))
        };
        ids.iter().filter_map(resolve).collect()
    }

    /// Returns journal events for the verdicts stored on this node's disk.
    pub fn stored_verdicts(&self) -> store::Result<Vec<JournalEvent>> {
        ingest::stored_verdicts(&store::Store::with_backend(self.disks.events.backend())?)
    }
}

/// Builds a current-thread runtime with a paused clock. With this repository's build settings,
/// tokio's RNG is seeded from `seed`.
#[cfg_attr(not(tokio_unstable), expect(unused_variables, reason = "as in `cargo install --git`"))]
pub fn runtime(seed: u64) -> Result<Runtime, String> {
    let mut builder = Builder::new_current_thread();
    builder.enable_time().start_paused(true);
    #[cfg(tokio_unstable)]
    builder.rng_seed(tokio::runtime::RngSeed::from_bytes(&seed.to_le_bytes()));
    builder.build().map_err(|e| format!("failed to start a runtime: {e}"))
}

fn profile(plan: &Plan) -> TimingProfile {
    let (heartbeat, election_min, election_max) = plan.tuning.consensus;
    let micros = Duration::from_micros;
    TimingProfile {
        heartbeat: micros(heartbeat),
        election_min: micros(election_min),
        election_max: micros(election_max),
        install_snapshot: Duration::from_secs(5),
    }
}

/// The host that runs all clients.
pub struct ClientHost {
    pub runtime: Runtime,
    pub transport: Arc<Transport>,
    /// The simulation time up to which the clients have been stepped.
    stepped_to: Micros,
}

impl ClientHost {
    pub fn new(env: &SharedEnv) -> Result<Self, String> {
        let (at, seed) = (env.plan.nodes.len(), env.plan.draw(INCARNATION_STREAM, u64::MAX, 0));
        lock(&env.net).power_on(at);
        let transport = env.trust.transport(&env.plan, at, env.connector(at), seed);
        let transport = Arc::new(transport.map_err(|e| e.to_string())?);
        Ok(Self { runtime: runtime(seed)?, transport, stepped_to: 0 })
    }

    pub fn step(&mut self, to: Micros, net: &SharedNetwork) {
        if to <= self.stepped_to {
            return;
        }
        let from = std::mem::replace(&mut self.stepped_to, to);
        self.runtime.block_on(async {
            lock(net).start_step((from, to));
            sleep(Duration::from_micros(to - from)).await;
        });
        lock(net).end_step();
    }
}
