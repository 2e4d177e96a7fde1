//! Starts a cluster node and wires its subsystems together.
//!
//! This crate has no logic of its own: each subsystem is a crate in `services` or `interfaces`.
//! Start with [`start`], which opens the stores and joins the cluster. The tests that run whole
//! nodes in one process are here too.

mod archive;
mod edge_nodes;
mod exceptions;
mod first_start;
mod instrumentation;
mod model_switch;
mod networks;
mod pipeline;
mod services;
mod tenant_stores;
mod tenants;

use actor_admin::ActorAdmin;
use admin::{ClusterClient, FindingSource, NodeClient};
use api::{Api, ApiState, ControlLogHandle, Scheme, Uploads};
use audit_log::adapters::log_file::AuditFile;
use cluster::consensus::{ConsensusStorage, MissingVoters};
use cluster::coordinator::{BootClock, Clock, TokioClock};
use cluster::member::{self, LocalNode, MemberDeps};
use cluster::rpc::Registry;
use cluster::tcp::{PeerListener, TcpConnector};
use cluster::topology::cluster_view;
use cluster::transport::{Credentials, RegionDelay, Transport};
use cluster::{BoxFuture, replication};
use datapath::DataPath;
use datapath::receiver::budget::IngestBudget;
use encryption::NodeVault;
use futures_util::future::join_all;
use host::clock;
use host::entropy::{self, random};
use host::files;
use incident_service::IncidentService;
use ingest::gateway::{DrainTimeout, Gateway};
use model_service::rollout::Rollout;
use node_config::NodeConfig;
use node_config::adapters::cluster_files::{self, NodeIdentity, Provenance, StoredIdentity};
use node_health::progress::ProgressService;
use observability::FindingTraces;
use observability::Monitor;
use platform::Platform;
use response_service::{FINDING_CHANNEL_CAPACITY, FindingChanges};
use std::path::PathBuf;
use std::sync::{Arc, OnceLock};
use std::time::Duration;
use store::Store;
use web_console::Console;

pub use instrumentation::{
    Instrumentation, NoInstrumentation, PROCESS_INSTRUMENTATION, process_instrumentation,
};
pub use pipeline::{PipelineFuture, prepare_pipeline};
pub use tenants::{TenantHost, TenantRules};

pub use cluster::consensus::FatalHandler;
pub use cluster::control::{ControlRequest, ControlResponse, NodeStatus, call, call_leader};
pub use cluster::member::Member;
pub use cluster::replication::{FindingQuery, ReplicatedFinding, TriageUpdate};
pub use cluster::transport::{Identity, Role, Transport as Links, authority, verify_certificate};
pub use coordination::clock::Stamp;
pub use coordination::control_log::{Client, Command, CommandReply, CommandRequest};
pub use coordination::directives::RegionDirective;
pub use coordination::findings::TriageStatus;

/// Returns the incarnation number for a node restored from a copy. It must exceed every incarnation
/// since the copy was made, because peers reject older ones. No node restarts once a second, so the
/// Unix time qualifies, even if a copy is restored twice.
fn restored_incarnation(before: u64) -> u64 {
    let now = clock::now().duration_since(std::time::UNIX_EPOCH).unwrap_or_default();
    now.as_secs().max(before + 1)
}

/// A failure to start a node.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error(transparent)]
    Config(#[from] cluster_files::Error),
    #[error(transparent)]
    Files(#[from] files::Error),
    #[error("the certificate belongs to node {found}, but the configuration names {expected}")]
    IdentityMismatch { found: String, expected: String },
    #[error("cannot listen on {address}: {error}")]
    Listen { address: String, error: std::io::Error },
    #[error(
        "{0} is a new node without seeds. To join a cluster, list some of its nodes in `seeds`; \
         to create a new cluster, start the node once with --found"
    )]
    NoSeeds(String),
    #[error(
        "{seed} already belongs to a cluster ({detail}), so --found would create a second one. \
         Start {name} without --found to join. If it was a member and lost its disk, remove it \
         first (`watchfire cluster remove {name}`)"
    )]
    ClusterExists { name: String, seed: String, detail: String },
    #[error("{0}. If this is the first node of a new cluster, start it once with --found")]
    SeedsUnreachable(member::Error),
    #[error("{0} is already initialized: use --found only for the first start of a new cluster")]
    AlreadyInitialized(String),
    #[error(
        "raft.redb, raft.journal or state.redb in {dir} is corrupt ({detail}): this node's Raft \
         state is lost, so it must rejoin as a new member. Run `watchfire cluster remove \
         {name}`, move the directory aside, and start the node again",
        dir = .dir.display()
    )]
    ConsensusCorrupt { dir: PathBuf, name: String, detail: String },
    #[error(
        "{path} is corrupt ({detail}). Move it aside and restart the node, which creates an \
         empty one. Results for events sent with durability `local` exist only in that file; \
         other nodes have the results for events sent with `region` or `global`",
        path = .path.display()
    )]
    EventStoreCorrupt { path: PathBuf, detail: String },
    #[error(
        "{path} is corrupt ({detail}). Move it aside and restart the node, which fetches the \
         settled incidents from its peers",
        path = .path.display()
    )]
    SettledStoreCorrupt { path: PathBuf, detail: String },
    #[error(transparent)]
    Store(#[from] store::Error),
    #[error(transparent)]
    Findings(#[from] replication::Error),
    #[error(transparent)]
    Member(#[from] member::Error),
    #[error("{path}: {error}", path = .path.display())]
    Output { path: PathBuf, error: std::io::Error },
    #[error("{0}")]
    Tenant(String),
    #[error("uplink: {0}")]
    Uplink(uplink::ClientError),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StartMode {
    /// Resumes its membership, or joins through its seeds.
    Join,
    /// Creates a new cluster with this node as its first member.
    Bootstrap,
    /// Resumes from a copy of its directory, accepting that lost voters may have had newer state.
    Restore,
}

/// Simulated latency to other regions.
struct WanDelay {
    own: String,
    one_way: Duration,
}

impl RegionDelay for WanDelay {
    fn delay_to(&self, region: &str) -> Duration {
        if region == self.own { Duration::ZERO } else { self.one_way }
    }
}

/// A started cluster node. Its services only handle requests once [`prepare_pipeline`] has run.
pub struct RunningNode {
    pub member: Member,
    /// Stores findings, examples, models and the verdict ledger.
    pub events: Arc<Store>,
    pub settled: Arc<incident_service::SettledStore>,
    pub data: Arc<DataPath>,
    pub gateway: Arc<Gateway>,
    pub rollout: Arc<Rollout>,
    pub actor_admin: Arc<ActorAdmin>,
    pub api: Arc<Api>,
    pub transport: Arc<Transport>,
    pub traces: Arc<FindingTraces>,
    pub changed: FindingChanges,
    pub monitor: Arc<Monitor>,
    /// Runs the other tenants, if this is the default one.
    pub tenants: Option<Arc<TenantHost>>,
    vault: Arc<NodeVault>,
    registry: Arc<Registry>,
    progress: Arc<ProgressService>,
    identity: NodeIdentity,
    instrumentation: Arc<dyn Instrumentation>,
    incidents: OnceLock<Arc<IncidentService>>,
}

impl RunningNode {
    /// Returns the node's incidents, once [`prepare_pipeline`] has run.
    pub fn incidents(&self) -> Option<&Arc<IncidentService>> {
        self.incidents.get()
    }

    /// Closes the syslog and NetFlow listeners of all tenants, waits until their records are
    /// analyzed, and stores what detection has learned. The future from [`prepare_pipeline`] must
    /// still be polled meanwhile.
    pub async fn finish_analysis(&self) -> Result<(), DrainTimeout> {
        let mut inputs = vec![(Arc::clone(&self.gateway), Arc::clone(&self.data))];
        if let Some(tenants) = &self.tenants {
            inputs.extend(tenants.inputs().await);
        }
        let finished = inputs.iter().map(|(gateway, data)| async move {
            let drained = gateway.drain().await;
            data.save_state().await;
            drained
        });
        join_all(finished).await.into_iter().collect()
    }

    /// Waits until the node is a full member. Its directory is then no longer marked as a restored
    /// copy, so the next start is an ordinary one.
    pub async fn wait_admitted(&self, config: &NodeConfig) -> Result<(), Error> {
        self.member.wait_admitted().await;
        Ok(cluster_files::store_identity(config, &self.identity, Provenance::Original)?)
    }
}

/// Loads the node's credentials and checks that they match its configured identity.
fn credentials(config: &NodeConfig) -> Result<Credentials, Error> {
    let credentials = cluster_files::node_credentials(config)?;
    let expected = format!("spiffe://{}/node/{}/{}", config.cluster, config.region, config.name);
    let found = credentials.identity().to_string();
    if found != expected {
        return Err(Error::IdentityMismatch { found, expected });
    }
    Ok(credentials)
}

/// The choices of a node's start that are not part of its configuration.
pub struct StartOptions {
    pub vault: Arc<NodeVault>,
    pub mode: StartMode,
    /// Ends the process if the disk fails.
    pub fatal: FatalHandler,
    pub instrumentation: Arc<dyn Instrumentation>,
}

/// Starts a node, in production, in a chaos experiment or in a test. The caller's runtime must be
/// that of `platform`. The node participates once the future from [`prepare_pipeline`] is polled.
pub fn start<'a>(
    platform: &'a Platform,
    config: &'a NodeConfig,
    options: StartOptions,
) -> BoxFuture<'a, Result<RunningNode, Error>> {
    let StartOptions { vault, mode, fatal, instrumentation } = options;
    Box::pin(platform.run(async move {
        let bootstrap = mode == StartMode::Bootstrap;
        let credentials = credentials(config)?;
        let stored = cluster_files::load_identity(config)?;
        check_start(config, stored.is_some(), bootstrap)?;
        let (listener, address) = bind_listener(config).await?;

        // The files are locked from here on, so two processes cannot run as one node.
        files::create_private_dir(&config.data)?;
        let (storage, findings) = open_storage(config, fatal.clone())?;
        vault.save().map_err(cluster_files::Error::from)?;
        let storage = mark_restored(storage, mode, stored.as_ref());
        // Opening can be slow. Doing it before Raft starts keeps the node from being elected leader
        // while it cannot work yet.
        let stores = pipeline::ServiceStores {
            events: pipeline::open_event_store(config)?,
            settled: pipeline::open_settled_store(config)?,
        };

        let transport = build_transport(config, credentials);
        let identity = next_identity(config, mode, stored, &listener, &address, &transport).await?;
        let me = LocalNode {
            id: identity.id,
            name: identity.name.clone(),
            region: config.region.clone(),
            address,
            incarnation: identity.incarnation,
            is_voter: config.votes,
        };

        let mut seeds = config.seeds.clone();
        seeds.retain(|seed| *seed != me.address);
        let budget = IngestBudget::new(config.memory_budget());
        let subsystems = Subsystems::new(budget.clone());
        let parts = MemberDeps {
            transport: Arc::clone(&transport),
            listener: Box::new(listener),
            storage,
            findings,
            wall: Arc::new(clock::wall),
            // Validated when the configuration was parsed.
            profile: config.profile().unwrap_or(cluster::consensus::TimingProfile::LAN),
            snapshot_every: cluster::consensus::limits::ENTRIES_PER_SNAPSHOT,
            seeds,
            data: subsystems.data.clone(),
            bulk: subsystems.rollout.clone(),
            services: Arc::clone(&subsystems.registry),
            nonce: random(),
            clock: lease_clock(platform),
        };
        let member = Member::start(me, instrumentation.adjust_member(parts), bootstrap).await?;
        if bootstrap {
            // Only once the cluster is on disk, so that `--found` can be retried until then.
            cluster_files::store_identity(config, &identity, Provenance::Original)?;
        }

        // Validated when the configuration was parsed.
        let api_address = config.api.address(&config.listen).unwrap_or_default();
        let api = |state| Api::new(state, config.api.clone(), api_address);
        let mut node =
            subsystems.assemble(config, member, stores, Arc::clone(&vault), identity.clone(), api);
        if let Some(traces) = &config.traces {
            let losses = node.monitor.losses().clone();
            observability::export::start(traces, &config.name, &config.region, losses);
        }

        node.tenants = Some(TenantHost::new(tenants::TenantHostDeps {
            config: config.clone(),
            log: node.member.reader(),
            api: Arc::downgrade(&node.api),
            vault,
            identity,
            budget,
            fatal,
        }));
        node.instrumentation = instrumentation;
        Ok(node)
    }))
}

/// Returns the clock by which leases expire: the time since boot, or a simulation's virtual time.
fn lease_clock(platform: &Platform) -> Arc<dyn Clock> {
    match platform {
        Platform::Host => Arc::new(BootClock::start()),
        Platform::Simulated(_) => Arc::new(TokioClock::start()),
    }
}

/// The handlers of one tenant's requests, which must exist before its member does.
struct Subsystems {
    data: Arc<DataPath>,
    rollout: Arc<Rollout>,
    registry: Arc<Registry>,
    progress: Arc<ProgressService>,
}

impl Subsystems {
    fn new(budget: IngestBudget) -> Self {
        let registry = Arc::<Registry>::default();
        // `cluster wait` asks this service from the node's first moment.
        let progress = Arc::default();
        registry.register(&progress);
        Self { data: Arc::new(DataPath::new(budget)), rollout: Arc::default(), registry, progress }
    }

    /// Completes a tenant's `RunningNode` with its API and ingest gateway, once its member has
    /// started.
    fn assemble(
        self,
        config: &NodeConfig,
        member: Member,
        stores: pipeline::ServiceStores,
        vault: Arc<NodeVault>,
        identity: NodeIdentity,
        new_api: impl FnOnce(ApiState) -> Api,
    ) -> RunningNode {
        let Self { data, rollout, registry, progress } = self;
        let transport = Arc::clone(member.transport());
        let gateway = Arc::new(Gateway::new(&data));

        let state = api_state(config, &member, &transport, &gateway);
        let monitor = Arc::clone(&state.monitor);
        let api = Arc::new(new_api(state).with_frontend(|state| Console::for_node(state, config)));
        monitor.register_weak(&api);
        monitor.register_weak(&gateway);

        let cluster = Arc::new(cluster_view(&member));
        let traces = Arc::new(FindingTraces::new(member.replication(), transport.clone(), cluster));
        let changed = FindingChanges::new(FINDING_CHANNEL_CAPACITY);
        api.follow_findings(member.replication(), traces.clone(), changed.clone());

        RunningNode {
            events: stores.events,
            settled: stores.settled,
            member,
            data,
            gateway,
            rollout,
            actor_admin: Arc::default(),
            tenants: None,
            instrumentation: process_instrumentation(),
            incidents: OnceLock::new(),
            vault,
            registry,
            progress,
            api,
            transport,
            traces,
            changed,
            monitor,
            identity,
        }
    }
}

/// Refuses to bootstrap a cluster twice, or to join one without seeds.
fn check_start(config: &NodeConfig, is_member: bool, bootstrap: bool) -> Result<(), Error> {
    match (is_member, bootstrap) {
        (true, true) => Err(Error::AlreadyInitialized(config.name.clone())),
        (false, false) if config.seeds.is_empty() => Err(Error::NoSeeds(config.name.clone())),
        _ => Ok(()),
    }
}

/// Binds the peer listener and returns it with the address to advertise.
async fn bind_listener(config: &NodeConfig) -> Result<(PeerListener, String), Error> {
    let listen = |error| Error::Listen { address: config.listen.clone(), error };
    let listener = PeerListener::bind(&config.listen).await.map_err(listen)?;
    let address = match &config.advertise {
        Some(advertised) => advertised.clone(),
        None => listener.address().map_err(listen)?.to_string(),
    };
    Ok((listener, address))
}

/// Marks the storage as restored if the node starts from a copy of its directory, as
/// `stored` tells. A copy may have forgotten votes, so the node waits for the other voters unless
/// `StartMode::Restore` declares the missing ones lost.
fn mark_restored(
    storage: ConsensusStorage,
    mode: StartMode,
    stored: Option<&StoredIdentity>,
) -> ConsensusStorage {
    match (mode, stored) {
        (StartMode::Restore, _) => storage.restored(MissingVoters::Lost),
        (_, Some(StoredIdentity { provenance: Provenance::Copy, .. })) => {
            storage.restored(MissingVoters::Awaited)
        }
        _ => storage,
    }
}

/// Builds the API's state. The API queries this node through the same requests as remote clients.
fn api_state(
    config: &NodeConfig,
    member: &Member,
    transport: &Arc<Transport>,
    gateway: &Arc<Gateway>,
) -> ApiState {
    let address = member.me().address.clone();
    let cluster = ClusterClient::new(Arc::clone(transport), vec![address.clone()]);
    let node = NodeClient { transport: Arc::clone(transport), address };
    let findings = FindingSource::Cluster { cluster, node };
    let control_log = ControlLogHandle::Cluster(member.reader());
    let scheme = if config.api.certificate.is_some() { Scheme::Https } else { Scheme::Http };
    let audit = AuditFile::in_dir(&config.data);

    let mut state = ApiState::new(control_log, findings, &config.cluster, Some(audit), scheme);
    state.response_targets = config.response_targets;
    state.uploads = Some(Uploads::new(Arc::clone(gateway), config.api.timezones.clone()).into());
    state
}

/// Determines the node's identity for this incarnation, which is the number of this start, and
/// stores it unless bootstrapping. `stored` also tells whether the directory is a copy.
async fn next_identity(
    config: &NodeConfig,
    mode: StartMode,
    stored: Option<StoredIdentity>,
    listener: &PeerListener,
    address: &str,
    transport: &Arc<Transport>,
) -> Result<NodeIdentity, Error> {
    let bootstrap = mode == StartMode::Bootstrap;
    let (mut identity, provenance) = match stored {
        Some(stored) if mode == StartMode::Restore => (stored.identity, Provenance::Copy),
        Some(stored) => (stored.identity, stored.provenance),
        None => {
            // New nodes that start together contact each other as seeds. Rejecting connections
            // while this one has no ID spares the others a timeout.
            let id = tokio::select! {
                id = first_start::obtain_id(config, address, bootstrap, transport) => id?,
                never = listener.reject_all() => match never {},
            };
            let cluster = config.cluster.clone();
            let name = config.name.clone();
            (NodeIdentity { cluster, name, id, incarnation: 0 }, Provenance::Original)
        }
    };

    let before = identity.incarnation;
    identity.incarnation = match provenance {
        Provenance::Copy => restored_incarnation(before),
        Provenance::Original => before + 1,
    };
    if !bootstrap {
        cluster_files::store_identity(config, &identity, provenance)?;
    }
    Ok(identity)
}

/// Builds the transport, with simulated WAN latency if configured.
fn build_transport(config: &NodeConfig, credentials: Credentials) -> Arc<Transport> {
    let wan = || WanDelay { own: config.region.clone(), one_way: config.one_way_delay() };
    let wan = (config.wan_ms > 0).then(|| Arc::new(wan()) as Arc<dyn RegionDelay>);
    Arc::new(Transport::new(credentials, Arc::new(TcpConnector), wan, entropy::random()))
}

fn open_storage(
    config: &NodeConfig,
    fatal: FatalHandler,
) -> Result<(ConsensusStorage, replication::ReplicaStorage), Error> {
    let storage = ConsensusStorage::open(&config.data, fatal.clone());
    let storage = storage.map_err(|error| match error {
        store::Error::Corrupt { detail } => {
            Error::ConsensusCorrupt { dir: config.data.clone(), name: config.name.clone(), detail }
        }
        other => other.into(),
    })?;

    // On an edge node, the findings also form the queue of what is to be reported to the cluster.
    let (limits, retention) = match config.uplink {
        Some(_) => (uplink::QUEUE_LIMITS, uplink::RETENTION),
        None => (Default::default(), config.retention()),
    };
    let findings = replication::ReplicaStorage::open_with_limits(
        &config.data,
        &config.cluster,
        limits,
        fatal,
    )?;
    Ok((storage.limited_to(config.feature_level), findings.with_retention(retention)))
}

/// Reloads the certificates for new connections. On failure, the node keeps its current ones.
pub fn reload_credentials(config: &NodeConfig, member: &Member) -> Result<(), Error> {
    member.rotate(credentials(config)?);
    Ok(())
}
