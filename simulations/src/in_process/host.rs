//! A simulated machine with its own runtime, disks and clocks. Terminating its process drops the
//! runtime and all its tasks. The disks survive.

use super::actors::Planted;
use super::detection::Detecting;
use super::disks::Disks;
use super::net::{Shared, TICK};
use super::part::{Part, Told, take_part};
use super::seen::{Seen, Sees, seen};
use super::stream::{At, From};
use super::trust::Trust;
use crate::experiment::WorkloadKind;
use crate::ingest;
use crate::journal::What;
use crate::plan::{Micros, Plan};
use crate::world::START;
use cluster::consensus::{Profile, Storage};
use cluster::coordinator::{Clock, TokioClock};
use cluster::fabric::{Fabric, Silent};
use cluster::member::{Me, Parts};
use cluster::replication::{self, Query, Rank, Record};
use datapath::DataPath;
use detection::bundle::Bundle;
use detection::rules::RuleSet;
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicI64, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use threat::{Timestamp, lock};
use tokio::runtime::{Builder, Runtime};
use tokio::time::{advance, sleep};

/// A process's wall clock.
type Wall = Arc<dyn Fn() -> Timestamp + Send + Sync>;

pub const CLUSTER: &str = "simulated";

/// Random stream IDs.
const DISKS: u64 = 110;
const LIFE: u64 = 111;

/// A machine and its process.
pub struct Host {
    pub at: usize,
    pub disks: Disks,
    runtime: Option<Runtime>,
    pub told: Arc<Told>,
    pub id: Option<u64>,
    pub incarnation: u64,
    pub paused: Option<Micros>,
    /// The clock rate relative to simulation time, and the fraction of a millisecond not yet
    /// applied.
    pub rate: f64,
    owed: f64,
    /// The simulation time up to which this host has been stepped.
    upto: Micros,
    /// Wall clock offset, in microseconds.
    pub offset: Arc<AtomicI64>,
    pub planted: Arc<Planted>,
}

/// The environment shared by all hosts.
pub struct Common {
    pub plan: Arc<Plan>,
    pub net: Shared,
    pub seen: Arc<Mutex<Seen>>,
    pub trust: Trust,
    pub addresses: Arc<BTreeMap<String, usize>>,
    pub rules: Arc<RuleSet>,
    /// The model bundle of all nodes, if the plan ingests events.
    pub models: Option<Arc<Bundle>>,
}

impl Common {
    /// Returns whether the plan has an ingest workload.
    pub fn ingests(&self) -> bool {
        self.plan.has(WorkloadKind::Ingest)
    }
}

impl Host {
    pub fn new(plan: &Plan, at: usize) -> Self {
        Self {
            at,
            disks: Disks::new(plan, plan.draw(DISKS, at as u64, 0)),
            runtime: None,
            told: Arc::default(),
            id: None,
            incarnation: 0,
            paused: None,
            rate: 1.0,
            owed: 0.0,
            upto: 0,
            offset: Arc::default(),
            planted: Arc::default(),
        }
    }

    pub const fn is_up(&self) -> bool {
        self.runtime.is_some()
    }

    /// Starts the process from the current disk contents. The first process of the first node
    /// bootstraps the cluster.
    ///
    /// # Errors
    /// Fails if the node's files cannot be opened.
    pub fn boot(&mut self, common: &Common) -> Result<(), String> {
        self.incarnation += 1;
        self.disks.opened();
        (self.told, self.planted) = (Arc::default(), Arc::default());
        let seed = common.plan.draw(LIFE, self.at as u64, self.incarnation);
        let runtime = runtime(seed)?;
        {
            let _context = runtime.enter();
            let started = self.start(common, seed)?;
            runtime.spawn(started);
        }
        let mut net = lock(&common.net);
        net.listen(self.at);
        self.upto = net.now();
        self.runtime = Some(runtime);
        Ok(())
    }

    fn start(
        &self,
        common: &Common,
        seed: u64,
    ) -> Result<impl Future<Output = ()> + Send + 'static + use<>, String> {
        let (plan, at) = (&common.plan, self.at);
        let told = Arc::clone(&self.told);
        let fatal = Told::fatal(&told);
        let Disks { log, journal, state, threats, events, slowest, .. } = &self.disks;
        let backends = [log.backend(), journal.backend(), state.backend()];
        let storage = Storage::with_backends(backends, slowest.clone(), fatal.clone());
        let storage = storage.map_err(|e| format!("files of consensus: {e}"))?;
        let disks = [log.clone(), journal.clone()];
        let sees = Sees::new(Arc::clone(&common.seen), at, storage.applied(), disks);
        let storage = storage.watched_by(Arc::new(sees));
        let threats = threats.backend();
        let threats = replication::Storage::with_backend(threats, slowest.clone(), CLUSTER, fatal);
        let threats = threats.map_err(|e| format!("file of threats: {e}"))?;
        let compare = Duration::from_micros(plan.tuning.compare_every);
        let all = Arc::clone(&common.seen);
        let threats = threats
            .retaining(Duration::from_micros(plan.tuning.retention))
            .comparing_every(compare, compare * 2)
            .watched_by(Arc::new(move |id, last| seen(&all).note(at, What::Collected(id, last))));
        let from = From {
            net: Arc::clone(&common.net),
            host: at,
            addresses: Arc::clone(&common.addresses),
        };
        let fabric = common.trust.fabric(plan, at, Arc::new(from), seed);
        let fabric = Arc::new(fabric.map_err(|e| format!("its name: {e}"))?);
        let (net, offset) = (Arc::clone(&common.net), Arc::clone(&self.offset));
        let wall: Wall = Arc::new(move || {
            let now = START + lock(&net).now() as i64 + offset.load(Ordering::Relaxed);
            Timestamp::from_micros(now)
        });
        let data = Arc::new(DataPath::default());
        let detecting = (common.ingests() || plan.has(WorkloadKind::Responses)).then(|| {
            let whose = (at, Arc::clone(&data), Arc::clone(&self.planted));
            Detecting::open(whose, events, common, Arc::clone(&wall))
        });
        let detecting = detecting.transpose().map_err(|e| format!("file of events: {e}"))?;
        let node = &plan.nodes[at];
        let me = Me {
            id: self.id.unwrap_or_default(),
            name: node.name.clone(),
            region: plan.regions[node.region].clone(),
            address: node.name.clone(),
            incarnation: self.incarnation,
            votes: node.voter,
        };
        let founds = at == 0 && self.incarnation == 1;
        let others = plan.nodes.iter().map(|n| n.name.clone());
        let seeds: Vec<String> = others.filter(|name| *name != me.name && !founds).collect();
        let first =
            if self.incarnation > 1 { seeds.clone() } else { vec![plan.nodes[0].name.clone()] };
        let parts = Parts {
            fabric: Arc::clone(&fabric),
            listener: Box::new(At { net: Arc::clone(&common.net), host: at }),
            storage,
            threats,
            wall,
            profile: profile(plan),
            seeds,
            data,
            bulk: Arc::new(Silent),
            services: detecting.as_ref().map(|it| Arc::clone(&it.registry)).unwrap_or_default(),
            nonce: seed,
            clock: Arc::new(TokioClock::start()) as Arc<dyn Clock>,
        };
        Ok(take_part(me, parts, (founds, first), detecting, told))
    }

    /// Runs the process up to simulation time `to`.
    pub fn step(&mut self, to: Micros, net: &Shared) {
        if self.paused.is_some() || to <= self.upto {
            return;
        }
        let Some(runtime) = &self.runtime else { return };
        let from = std::mem::replace(&mut self.upto, to);
        self.owed += (to - from) as f64 / 1_000.0 * self.rate;
        let millis = self.owed as u64;
        self.owed -= millis as f64;
        runtime.block_on(async {
            lock(net).turn((from, to));
            sleep(Duration::from_millis(millis)).await;
        });
        lock(net).rest();
    }

    /// Resumes the process and advances its clocks by the length of the pause.
    pub fn resume(&mut self, paused: Micros, net: &Shared) {
        self.paused = None;
        let now = lock(net).now();
        self.upto = now;
        if let Some(runtime) = &self.runtime {
            runtime.block_on(async {
                lock(net).turn((now, now + TICK));
                advance(Duration::from_micros(paused)).await;
            });
            lock(net).rest();
        }
    }

    /// Calls `act` inside the process's runtime context, so that it can read the process's clocks.
    pub fn within<R>(&self, act: impl FnOnce(&Part) -> R) -> Option<R> {
        let runtime = self.runtime.as_ref()?;
        let part = self.told.part()?;
        let _context = runtime.enter();
        Some(act(&part))
    }

    /// Spawns a task on the process's runtime.
    pub fn spawn(&self, task: impl Future<Output = ()> + Send + 'static) {
        if let Some(runtime) = &self.runtime {
            runtime.spawn(task);
        }
    }

    /// Kills the process. With `power_cut`, unsynced data may be lost.
    pub fn end(&mut self, power: bool, net: &Shared) {
        let Some(runtime) = self.runtime.take() else { return };
        let id = *lock(&self.told.id);
        self.id = id.or(self.id);
        for disk in self.disks.all() {
            if power { disk.power_cut() } else { disk.kill() }
        }
        lock(net).ends(self.at, !power);
        self.paused = None;
        *lock(&self.told.part) = None;
        drop(runtime);
        lock(net).ended(self.at);
    }

    /// Rotates the node's certificate. The new one is used until the next restart.
    ///
    /// # Errors
    /// Fails if no certificate can be issued.
    pub fn new_certificate(&self, common: &Common) -> Result<(), cluster::fabric::Error> {
        if let Trust::Shown(shown) = &common.trust {
            let credentials = shown.issue(&common.plan, self.at)?;
            self.within(|part| part.fabric.rotate(credentials));
        }
        Ok(())
    }

    /// Replaces the disks with empty ones and forgets the node's identity.
    pub fn lose_disk(&mut self, plan: &Plan) {
        self.disks = Disks::new(plan, plan.draw(DISKS, self.at as u64, self.incarnation));
        (self.id, self.told) = (None, Arc::default());
    }

    /// Returns all findings that this node knows.
    pub fn threats(&self) -> Vec<Record> {
        let Some((runtime, part)) = self.runtime.as_ref().zip(self.told.part()) else {
            return Vec::new();
        };
        let (mut query, mut all) = (Query::default(), Vec::new());
        loop {
            let page = runtime.block_on(part.replication.list(&query));
            query.after = page.records.last().map(Rank::of);
            let more = page.matching > page.records.len() as u64;
            all.extend(page.records);
            if !more || query.after.is_none() {
                return all;
            }
        }
    }

    /// Returns journal events for the verdicts stored on this node's disk.
    ///
    /// # Errors
    /// Fails if the event store cannot be read.
    pub fn kept(&self) -> store::Result<Vec<What>> {
        ingest::kept(&store::Store::with_backend(self.disks.events.backend())?)
    }
}

/// Builds a current-thread runtime with a paused clock. With this repository's build settings,
/// tokio's RNG is seeded from `seed`.
pub fn runtime(seed: u64) -> Result<Runtime, String> {
    let mut builder = Builder::new_current_thread();
    builder.enable_time().start_paused(true);
    #[cfg(tokio_unstable)]
    builder.rng_seed(tokio::runtime::RngSeed::from_bytes(&seed.to_le_bytes()));
    let built = builder.build();
    built.map_err(|e| format!("no runtime: {e}"))
}

/// Returns the plan's Raft timeouts.
fn profile(plan: &Plan) -> Profile {
    let (heartbeat, election_min, election_max) = plan.tuning.consensus;
    let of = Duration::from_micros;
    Profile {
        heartbeat: of(heartbeat),
        election_min: of(election_min),
        election_max: of(election_max),
        install_snapshot: Duration::from_secs(5),
    }
}

/// The host that runs all clients.
pub struct Clients {
    pub runtime: Runtime,
    pub fabric: Arc<Fabric>,
    /// The simulation time up to which the clients have been stepped.
    upto: Micros,
}

impl Clients {
    /// Creates the client host.
    ///
    /// # Errors
    /// Fails if its transport or runtime cannot be built.
    pub fn new(common: &Common) -> Result<Self, String> {
        let (at, seed) = (common.plan.nodes.len(), common.plan.draw(LIFE, u64::MAX, 0));
        let (net, addresses) = (Arc::clone(&common.net), Arc::clone(&common.addresses));
        let from = From { net, host: at, addresses };
        lock(&common.net).power(at);
        let fabric = common.trust.fabric(&common.plan, at, Arc::new(from), seed);
        let fabric = Arc::new(fabric.map_err(|e| e.to_string())?);
        Ok(Self { runtime: runtime(seed)?, fabric, upto: 0 })
    }

    /// Runs the clients up to simulation time `to`.
    pub fn step(&mut self, to: Micros, net: &Shared) {
        if to <= self.upto {
            return;
        }
        let from = std::mem::replace(&mut self.upto, to);
        self.runtime.block_on(async {
            lock(net).turn((from, to));
            sleep(Duration::from_micros(to - from)).await;
        });
        lock(net).rest();
    }
}
