//! Bootstraps a cluster node, from its configuration to a running [`Member`].

mod agreed;
mod detecting;
mod founding;
mod services;

use admin::actor_admin::Steward;
use admin::adapters::cluster_files::{self, Who};
use admin::config::NodeConfig;
use admin::{Cluster, Findings, Node};
use api::adapters::audit::AuditFile;
use api::{Agreement, Api, Shared, Uploads};
use cluster::consensus::{Others, Storage};
use cluster::fabric::{Credentials, Delay, Fabric};
use cluster::member::{self, Me, Parts};
use cluster::rpc::Registry;
use cluster::tcp::{Door, Tcp};
use cluster::{BoxFuture, replication};
use console::Console;
use datapath::DataPath;
use datapath::traces::Traces;
use host::clock::{self, BootClock, SystemClock};
use host::entropy::{self, random};
use host::files;
use ingest::gateway::Gateway;
use models::rollout::Rollout;
use monitor::Monitor;
use respond::{CHANGES, Changed};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;
use store::Store;

pub use detecting::{Detecting, detect};
pub use services::services;

pub use cluster::consensus::Fatal;
pub use cluster::control::{
    ControlRequest, ControlResponse, MemberView, NodeStatus, ask, ask_leader,
};
pub use cluster::coordinator::{Held, Move, Moves, View, WorkloadView};
pub use cluster::fabric::{Fabric as Links, Identity, Role, accepted, authority};
pub use cluster::member::Member;
pub use cluster::replication::{Page, Query, Rank, Record, Said};
pub use regions::clock::Stamp;
pub use regions::control_log::{Client, Command, Hash, Refusal, Reply, Request};
pub use regions::failure_detector::State as PeerState;
pub use regions::orders::{Order, command as order_command};
pub use regions::threats::Status;

/// Returns the incarnation number for a node restored from a copy. It must exceed every incarnation
/// since the copy was made, because peers reject older ones. No node restarts once a second, so the
/// Unix time qualifies, even if a copy is restored twice.
fn restored_start(before: u64) -> u64 {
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
    /// The certificate belongs to another identity.
    #[error("the certificate is of {found}, the configuration of {expected}")]
    OtherCertificate {
        found: String,
        expected: String,
    },
    /// The listen address cannot be bound.
    #[error("{address}: {error}")]
    Listen {
        address: String,
        error: std::io::Error,
    },
    /// A new node has no seeds.
    #[error(
        "{0} is new and knows no other node. If its cluster exists, name some of the other nodes \
         in `seeds`; to found a new cluster, start it once with --found"
    )]
    Alone(String),
    /// `--found` was given, but a seed already belongs to a cluster.
    #[error(
        "{seed} belongs to a cluster already ({what}): --found would make a second one beside it. \
         Start {name} without --found, and it joins. If it was a member and lost its disk, \
         remove it first (`watchfire cluster remove {name}`)"
    )]
    Founded {
        /// This node's name.
        name: String,
        /// The seed's address.
        seed: String,
        /// The evidence of the existing cluster.
        what: String,
    },
    /// A new node cannot reach any seed.
    #[error("{0}. Is this the first node of a new cluster? Then start it once with --found")]
    Nobody(member::Error),
    /// `--found` was given to a node that has started before.
    #[error("{0} was started before: --found is for the first start of a new cluster")]
    FoundedAlready(String),
    /// The Raft files are corrupt.
    #[error(
        "raft.redb, raft.journal or state.redb in {folder} is corrupt ({what}): what this node \
         promised is lost, and it must not come back as the same. Remove it from another node \
         (`watchfire cluster remove {name}`), move the folder away, and start it again: it joins \
         anew",
        folder = .folder.display()
    )]
    Promises {
        /// The node's data directory.
        folder: PathBuf,
        name: String,
        /// The affected file and the corruption found.
        what: String,
    },
    /// The event store is corrupt.
    #[error(
        "{path} is corrupt ({what}), and this node does not start with it. Move it away and start \
         the node again: it goes on with an empty one. Verdicts that were acknowledged as `local` \
         are in the file that was moved; others have those of `region` and `global`",
        path = .path.display()
    )]
    Events {
        path: PathBuf,
        what: String,
    },
    #[error(transparent)]
    Store(#[from] store::Error),
    /// The replicated finding store failed.
    #[error(transparent)]
    Threats(#[from] replication::Error),
    #[error(transparent)]
    Member(#[from] member::Error),
    /// The findings output file cannot be opened.
    #[error("{path}: {error}", path = .path.display())]
    Output {
        path: PathBuf,
        error: std::io::Error,
    },
}

/// The way a node starts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum How {
    /// Resumes its membership, or joins through its seeds.
    Joins,
    /// Bootstraps a new cluster.
    Founds,
    /// Resumes from a copy of its directory, accepting that lost voters may have had newer state.
    Restored,
}

/// Simulated latency to other regions.
struct Wan {
    own: String,
    one_way: Duration,
}

impl Delay for Wan {
    fn to(&self, region: &str) -> Duration {
        if region == self.own { Duration::ZERO } else { self.one_way }
    }
}

/// A started cluster node. Its services only handle requests once [`prepare_pipeline`] has run.
pub struct Running {
    /// The node's cluster membership.
    pub member: Member,
    /// Stores findings, examples, models and the verdict ledger.
    pub events: Arc<Store>,
    pub data: Arc<DataPath>,
    /// Accepts pushed records.
    pub gateway: Arc<Gateway>,
    /// Serves bundles and playbooks.
    pub models: Arc<Rollout>,
    /// Serves actor commands.
    pub steward: Arc<Steward>,
    /// The HTTP API.
    pub api: Arc<Api>,
    pub fabric: Arc<Fabric>,
    pub traces: Traces,
    /// Broadcasts changes to findings.
    pub changed: Changed,
    /// Collects losses, warnings and metrics.
    pub monitor: Arc<Monitor>,
    registry: Arc<Registry>,
    who: Who,
}

impl Running {
    /// Waits until the node is a full member, and then clears its directory's copy flag.
    ///
    /// # Errors
    /// Fails if the identity file cannot be written.
    pub async fn ready(&self, config: &NodeConfig) -> Result<(), Error> {
        self.member.admitted().await;
        Ok(cluster_files::is(config, &self.who, false)?)
    }
}

/// Loads the node's credentials and checks that they match its configured identity.
fn credentials(config: &NodeConfig) -> Result<Credentials, Error> {
    let credentials = cluster_files::node_credentials(config)?;
    let expected = format!("spiffe://{}/node/{}/{}", config.cluster, config.region, config.name);
    let found = credentials.identity().to_string();
    if found != expected {
        return Err(Error::OtherCertificate { found, expected });
    }
    Ok(credentials)
}

/// Starts a node. It participates once the future from [`prepare_pipeline`] is polled. `fatal`
/// terminates the process if the disk fails.
///
/// # Errors
/// Fails if the node's files or credentials are invalid, or it cannot listen, join or bootstrap.
pub fn start(config: &NodeConfig, how: How, fatal: Fatal) -> BoxFuture<'_, Result<Running, Error>> {
    Box::pin(async move {
        let founds = how == How::Founds;
        let credentials = credentials(config)?;
        let known = cluster_files::who(config)?;
        check_start(config, known.is_some(), founds)?;
        let listen = |error| Error::Listen { address: config.listen.clone(), error };
        let door = Door::bind(&config.listen).await.map_err(listen)?;
        let address = match &config.advertise {
            Some(advertised) => advertised.clone(),
            None => door.address().map_err(listen)?.to_string(),
        };
        // The files are locked from here on, so two processes cannot run as one node.
        files::folder(&config.data)?;
        let (storage, threats) = open(config, fatal)?;
        let storage = mark_restored(storage, how, known.as_ref());
        // Opening can be slow. Do it before the node can be elected, so that it never leads while
        // idle.
        let events = detecting::events(config)?;
        let fabric = links(config, credentials);
        let who = begin(config, how, known, (&door, &address), &fabric).await?;
        let me = Me {
            id: who.id,
            name: who.name.clone(),
            region: config.region.clone(),
            address,
            incarnation: who.incarnation,
            votes: config.votes,
        };
        let mut seeds = config.seeds.clone();
        seeds.retain(|seed| *seed != me.address);
        let (data, models, registry): (Arc<DataPath>, Arc<Rollout>, Arc<Registry>) =
            Default::default();
        let parts = Parts {
            fabric: Arc::clone(&fabric),
            listener: Box::new(door),
            storage,
            threats,
            wall: Arc::new(clock::wall),
            // Validated when the configuration was parsed.
            profile: config.profile().unwrap_or(cluster::consensus::Profile::LAN),
            seeds,
            data: data.clone(),
            bulk: models.clone(),
            services: Arc::clone(&registry),
            nonce: random(),
            clock: Arc::new(BootClock::start()),
        };
        let member = Member::start(me, parts, founds).await?;
        if founds {
            // Only once the cluster is on disk, so that `--found` can be retried until then.
            cluster_files::is(config, &who, false)?;
        }
        // Validated when the configuration was parsed.
        let wanted = config.api.address(&config.listen).unwrap_or_default();
        let gateway = Arc::new(Gateway::new(&data));
        let shared = api_of(config, &member, &fabric, &gateway);
        let monitor = Arc::clone(&shared.monitor);
        let api =
            Arc::new(Api::new(shared, config.api.clone(), wanted).with_frontend(Console::new));
        let (traces, changed) = (traces(config, &monitor), Changed::new(CHANGES));
        api.follow_findings(member.replication(), traces.clone(), changed.clone());
        Ok(Running {
            events,
            member,
            data,
            gateway,
            models,
            steward: Arc::default(),
            registry,
            api,
            fabric,
            traces,
            changed,
            monitor,
            who,
        })
    })
}

/// Refuses to bootstrap a cluster twice, or to join one without seeds.
fn check_start(config: &NodeConfig, is_member: bool, founds: bool) -> Result<(), Error> {
    match (is_member, founds) {
        (true, true) => Err(Error::FoundedAlready(config.name.clone())),
        (false, false) if config.seeds.is_empty() => Err(Error::Alone(config.name.clone())),
        _ => Ok(()),
    }
}

/// Marks the storage as restored if the node starts from a copy of its directory.
fn mark_restored(storage: Storage, how: How, known: Option<&(Who, bool)>) -> Storage {
    match (how, known) {
        (How::Restored, _) => storage.restored(Others::Lost),
        (_, Some((_, true))) => storage.restored(Others::Awaited),
        _ => storage,
    }
}

fn traces(config: &NodeConfig, monitor: &Monitor) -> Traces {
    config.traces.as_ref().map_or_else(Traces::default, |settings| {
        let clock = Arc::new(SystemClock::start());
        Traces::to(settings, &config.name, &config.region, clock, monitor.losses().clone())
    })
}

/// Builds the API's state. The API queries this node through the same requests as remote clients.
fn api_of(
    config: &NodeConfig,
    member: &Member,
    fabric: &Arc<Fabric>,
    gateway: &Arc<Gateway>,
) -> Shared {
    let address = member.me().address.clone();
    let cluster = Cluster::of(Arc::clone(fabric), vec![address.clone()]);
    let findings = Findings::Cluster(cluster, Node { fabric: Arc::clone(fabric), address });
    let (agreement, secure) = (Agreement::Cluster(member.view()), config.api.certificate.is_some());
    let audit = AuditFile::in_folder(&config.data);
    let mut shared = Shared::new(agreement, findings, &config.cluster, Some(audit), secure);
    shared.uploads = Some(Uploads::new(Arc::clone(gateway), config.api.timezones.clone()).into());
    shared
}

/// Determines the node's identity for this incarnation and stores it, unless the node has yet to
/// bootstrap the cluster.
async fn begin(
    config: &NodeConfig,
    how: How,
    known: Option<(Who, bool)>,
    (door, address): (&Door, &str),
    fabric: &Arc<Fabric>,
) -> Result<Who, Error> {
    let founds = how == How::Founds;
    let (mut who, is_copy) = match known {
        Some((who, is_copy)) => (who, is_copy || how == How::Restored),
        None => {
            // Nodes that start together probe each other, so none may leave the others waiting.
            let id = tokio::select! {
                id = founding::first_id(config, address, founds, fabric) => id?,
                never = door.turn_away() => match never {},
            };
            let (cluster, name) = (config.cluster.clone(), config.name.clone());
            (Who { cluster, name, id, incarnation: 0 }, false)
        }
    };
    let before = who.incarnation;
    who.incarnation = if is_copy { restored_start(before) } else { before + 1 };
    if !founds {
        cluster_files::is(config, &who, is_copy)?;
    }
    Ok(who)
}

/// Builds the transport, with simulated WAN latency if configured.
fn links(config: &NodeConfig, credentials: Credentials) -> Arc<Fabric> {
    let wan: Option<Arc<dyn Delay>> = (config.wan_ms > 0).then(|| {
        let wan = Wan { own: config.region.clone(), one_way: config.one_way() };
        Arc::new(wan) as Arc<dyn Delay>
    });
    Arc::new(Fabric::new(credentials, Arc::new(Tcp), wan, entropy::random()))
}

/// Opens the Raft storage and the replicated finding store.
fn open(config: &NodeConfig, fatal: Fatal) -> Result<(Storage, replication::Storage), Error> {
    let storage = Storage::open(&config.data, fatal.clone()).map_err(|e| promises(config, e))?;
    let threats = replication::Storage::open(&config.data, &config.cluster, fatal)?;
    Ok((storage.limited_to(config.feature_level), threats.retaining(config.retention())))
}

/// Adds recovery advice to a corruption error of the Raft files.
fn promises(config: &NodeConfig, error: store::Error) -> Error {
    match error {
        store::Error::Corrupt { what } => {
            let (folder, name) = (config.data.clone(), config.name.clone());
            Error::Promises { folder, name, what }
        }
        other => other.into(),
    }
}

/// Reloads the certificates for new connections.
///
/// # Errors
/// Fails if they are unreadable or belong to another identity. The node then keeps its current
/// ones.
pub fn reload(config: &NodeConfig, member: &Member) -> Result<(), Error> {
    member.rotate(credentials(config)?);
    Ok(())
}
