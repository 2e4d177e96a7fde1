//! A node as a member of a cluster: from its configuration to a running [`Member`].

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

/// The number of a start of a restored node: one after all that were since the copy was made, since
/// others refuse what comes from an earlier start than one that they know. No node starts once a
/// second, so that the seconds of the clock are such a number, also when a copy is restored twice.
fn restored_start(before: u64) -> u64 {
    let now = clock::now().duration_since(std::time::UNIX_EPOCH).unwrap_or_default();
    now.as_secs().max(before + 1)
}

/// Why a node did not start.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// A file.
    #[error(transparent)]
    Config(#[from] cluster_files::Error),
    #[error(transparent)]
    Files(#[from] files::Error),
    /// The certificate is of somebody else.
    #[error("the certificate is of {found}, the configuration of {expected}")]
    OtherCertificate {
        /// Who the certificate is of.
        found: String,
        /// Who the node is.
        expected: String,
    },
    /// It cannot listen.
    #[error("{address}: {error}")]
    Listen {
        /// Where.
        address: String,
        /// Why not.
        error: std::io::Error,
    },
    /// A new node that knows nobody.
    #[error(
        "{0} is new and knows no other node. If its cluster exists, name some of the other nodes \
         in `seeds`; to found a new cluster, start it once with --found"
    )]
    Alone(String),
    /// A node that may found a cluster knows one.
    #[error(
        "{seed} belongs to a cluster already ({what}): --found would make a second one beside it. \
         Start {name} without --found, and it joins. If it was a member and lost its disk, \
         remove it first (`watchfire cluster remove {name}`)"
    )]
    Founded {
        /// Who does not found.
        name: String,
        /// Where the other node is.
        seed: String,
        /// By what that is known.
        what: String,
    },
    /// A new node reaches nobody.
    #[error("{0}. Is this the first node of a new cluster? Then start it once with --found")]
    Nobody(member::Error),
    /// A cluster is founded once.
    #[error("{0} was started before: --found is for the first start of a new cluster")]
    FoundedAlready(String),
    /// The files of consensus are not what was written.
    #[error(
        "raft.redb, raft.journal or state.redb in {folder} is corrupt ({what}): what this node \
         promised is lost, and it must not come back as the same. Remove it from another node \
         (`watchfire cluster remove {name}`), move the folder away, and start it again: it joins \
         anew",
        folder = .folder.display()
    )]
    Promises {
        /// The node's folder.
        folder: PathBuf,
        /// Its name.
        name: String,
        /// What is wrong with which of them.
        what: String,
    },
    /// What detection keeps is not what was written.
    #[error(
        "{path} is corrupt ({what}), and this node does not start with it. Move it away and start \
         the node again: it goes on with an empty one. Verdicts that were acknowledged as `local` \
         are in the file that was moved; others have those of `region` and `global`",
        path = .path.display()
    )]
    Events {
        /// The file.
        path: PathBuf,
        /// What is wrong with it.
        what: String,
    },
    /// The store.
    #[error(transparent)]
    Store(#[from] store::Error),
    /// The threats.
    #[error(transparent)]
    Threats(#[from] replication::Error),
    /// The cluster.
    #[error(transparent)]
    Member(#[from] member::Error),
    /// Where findings are told.
    #[error("{path}: {error}", path = .path.display())]
    Output {
        /// Where.
        path: PathBuf,
        /// Why not.
        error: std::io::Error,
    },
}

/// How a node starts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum How {
    /// As the member that it is, or by its seeds.
    Joins,
    /// As the first of a new cluster.
    Founds,
    /// As the member that it is by a copy of its folder, although voters are lost that may know
    /// more than the copy.
    Restored,
}

/// A round trip to other regions that is played.
struct Wan {
    own: String,
    one_way: Duration,
}

impl Delay for Wan {
    fn to(&self, region: &str) -> Duration {
        if region == self.own { Duration::ZERO } else { self.one_way }
    }
}

/// A node that runs: its part in the cluster, and the way of events through it.
pub struct Running {
    /// Its part in the cluster.
    pub member: Member,
    /// Threats, examples, models and the ledger of verdicts.
    pub events: Arc<Store>,
    /// Answers for events; waits for [`detect`].
    pub data: Arc<DataPath>,
    /// Takes the records that senders push.
    pub gateway: Arc<Gateway>,
    /// Answers for bundles and playbooks; waits for [`detect`].
    pub models: Arc<Rollout>,
    /// Answers for actors; waits for [`detect`].
    pub steward: Arc<Steward>,
    /// Answers people and programs; waits for [`detect`].
    pub api: Arc<Api>,
    /// The way to other nodes.
    pub fabric: Arc<Fabric>,
    /// Where spans go.
    pub traces: Traces,
    /// Tells what changes of findings.
    pub changed: Changed,
    /// Collects losses, warnings and metrics.
    pub monitor: Arc<Monitor>,
    registry: Arc<Registry>,
    who: Who,
}

impl Running {
    /// Waits until the node is a member that takes part in full, and notes that its folder is its
    /// own if it was a copy.
    ///
    /// # Errors
    /// [`Error::Files`].
    pub async fn ready(&self, config: &NodeConfig) -> Result<(), Error> {
        self.member.admitted().await;
        Ok(cluster_files::is(config, &self.who, false)?)
    }
}

/// The certificate of a node, which has to be its own.
fn credentials(config: &NodeConfig) -> Result<Credentials, Error> {
    let credentials = cluster_files::node_credentials(config)?;
    let expected = format!("spiffe://{}/node/{}/{}", config.cluster, config.region, config.name);
    let found = credentials.identity().to_string();
    if found != expected {
        return Err(Error::OtherCertificate { found, expected });
    }
    Ok(credentials)
}

/// Starts a node, which takes part once it [`detect`]s. `fatal` ends the process when its disk
/// fails.
///
/// # Errors
/// Any [`Error`].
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
        // The files are locked from here on: two processes cannot be one node.
        files::folder(&config.data)?;
        let (storage, threats) = open(config, fatal)?;
        let storage = mark_restored(storage, how, known.as_ref());
        // Before the node votes: it may take a while, in which one that leads would do nothing.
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
            // It was checked when the configuration was read.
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
            // Not before the cluster is on disk: until then --found may be given again.
            cluster_files::is(config, &who, false)?;
        }
        // It was checked when the configuration was read.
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

/// Refuses to found a cluster twice, or to join one without seeds.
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

/// What the API of a node works with: the node itself, asked as by others.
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

/// Who the node is from this start on, which is noted unless it has a cluster to found first.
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
            // Nodes that start together ask each other, too: none may hold the others up.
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

/// The way to other nodes, as slow as is wanted.
fn links(config: &NodeConfig, credentials: Credentials) -> Arc<Fabric> {
    let wan: Option<Arc<dyn Delay>> = (config.wan_ms > 0).then(|| {
        let wan = Wan { own: config.region.clone(), one_way: config.one_way() };
        Arc::new(wan) as Arc<dyn Delay>
    });
    Arc::new(Fabric::new(credentials, Arc::new(Tcp), wan, entropy::random()))
}

/// Opens what the node must not forget, and the threats that it knows.
fn open(config: &NodeConfig, fatal: Fatal) -> Result<(Storage, replication::Storage), Error> {
    let storage = Storage::open(&config.data, fatal.clone()).map_err(|e| promises(config, e))?;
    let threats = replication::Storage::open(&config.data, &config.cluster, fatal)?;
    Ok((storage.limited_to(config.feature_level), threats.retaining(config.retention())))
}

/// Says what to do about files of consensus that are corrupt.
fn promises(config: &NodeConfig, error: store::Error) -> Error {
    match error {
        store::Error::Corrupt { what } => {
            let (folder, name) = (config.data.clone(), config.name.clone());
            Error::Promises { folder, name, what }
        }
        other => other.into(),
    }
}

/// Reads the certificates anew: new connections show and believe these.
///
/// # Errors
/// [`Error::Files`], [`Error::OtherCertificate`]; the node then goes on with those it has.
pub fn reload(config: &NodeConfig, member: &Member) -> Result<(), Error> {
    member.rotate(credentials(config)?);
    Ok(())
}
