//! Responses: playbooks that are run for findings, by the machines of the crate `response`.
//!
//! The state of a run is in the control log. The node that owns the workload which the run's id
//! falls into performs what it asks for; before anything happens in the world, the cluster has
//! agreed on how far the run is ([`kept`]). So a run goes on when its node is lost, and what may
//! have been done by then is looked for first. A region that is cut off can agree on nothing, and
//! does nothing.
//!
//! People speak to any node: what they answer changes the state, and the owner sees it there.

mod acting;
pub mod adapters;
mod asking;
mod automatic;
pub mod config;
mod driving;
mod experience;
mod graph;
mod kept;
mod known;
pub mod message;
mod outside;
mod people;
mod plan;
mod proposals;
mod replay;
mod starting;

pub use outside::Outside;

use actors::losses::Losses;
use actors::ports::Clock;
use actors::service::{Service, state};
use cluster::BoxFuture;
use cluster::member::View;
use cluster::replication::{Record, Replication};
use cluster::topology::ClusterView;
use config::Config;
use futures_util::FutureExt as _;
use known::Known;
use pipeline::adapters::documents::{DocumentOwner, RESPONSE_CONFIG};
use regions::control_log::{ControlLog, Hash, STOPPED};
use response::actions::Site;
use response::safety::Entry;
use std::collections::{BTreeMap, BTreeSet};
use std::panic::AssertUnwindSafe;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use threat::entity::hash_bytes;
use threat::{Text, lock};
use tokio::sync::broadcast;
use tokio::task::JoinSet;
use tokio::time::sleep;

/// How often a node looks which runs are its own, and whether people changed them.
const LOOK_EVERY: Duration = Duration::from_millis(150);

/// How often the addresses of protected names are looked up.
const FIND_EVERY: Duration = Duration::from_secs(60);

/// Pause after something that has to be tried again.
const AGAIN: Duration = Duration::from_secs(1);

/// Messages of changed findings that wait for this. After a gap all findings are looked at.
pub const CHANGES: usize = 256;

/// Findings that changed, as this node hears of them.
pub type Changed = broadcast::Sender<Arc<Vec<Record>>>;

/// What responding needs of its node.
pub struct Needs {
    /// What is agreed on.
    pub view: View,
    /// Who owns what.
    pub cluster: Arc<dyn ClusterView>,
    /// What was found.
    pub threats: Arc<Replication>,
    /// Tells what changes of it.
    pub changed: Changed,
    /// Counts responses that do not start and outputs that are dropped.
    pub losses: Losses,
    /// Files and actuators.
    pub outside: Arc<dyn Outside>,
    /// The clocks.
    pub clock: Arc<dyn Clock>,
}

/// Runs playbooks, and answers about them.
pub struct Responses {
    needs: Needs,
    known: Known,
    /// The configuration with the hash of its document.
    config: Mutex<Option<(Hash, Arc<Config>)>>,
    /// Addresses of what is protected by its name.
    found: Mutex<Vec<Entry>>,
    /// Whoever takes a part of what responses may do in an hour.
    spending: tokio::sync::Mutex<()>,
}

impl Responses {
    /// Those of a node.
    pub fn new(needs: Needs) -> Arc<Self> {
        let (known, config, found) = (Known::default(), Mutex::default(), Mutex::default());
        Arc::new(Self { needs, known, config, found, spending: tokio::sync::Mutex::default() })
    }

    /// Its actors: one performs runs, one begins playbooks for findings by itself.
    pub fn services(self: &Arc<Self>) -> [Service; 2] {
        let [performing, shown, watching] = [self; 3].map(Arc::clone);
        let runs =
            Service::new("responses", move |_| Box::pin(Arc::clone(&performing).run().map(Ok)));
        let selector =
            Service::new("selector", move |_| Box::pin(Arc::clone(&watching).watch().map(Ok)));
        [runs.showing(state(move || shown.own_runs())), selector]
    }

    /// Has a task for each run that is this node's. One that fails begins anew from what is agreed
    /// on, and no other is touched.
    async fn run(self: Arc<Self>) {
        let (mut tasks, mut driven) = (JoinSet::new(), BTreeSet::new());
        let mut looked = None;
        loop {
            let now = self.needs.clock.now();
            if looked.is_none_or(|at| now.saturating_sub(at) > FIND_EVERY) {
                self.find_protected().await;
                looked = Some(now);
            }
            for id in self.own_runs().into_iter().filter(|id| driven.insert(id.clone())) {
                let all = Arc::clone(&self);
                tasks.spawn(async move {
                    if AssertUnwindSafe(all.drive(&id)).catch_unwind().await.is_err() {
                        tracing::error!("run {id} stopped here, and is taken up again");
                        sleep(AGAIN).await;
                    }
                    id
                });
            }
            tokio::select! {
                () = sleep(LOOK_EVERY) => {}
                Some(Ok(id)) = tasks.join_next() => drop(driven.remove(&id)),
            }
        }
    }

    /// The runs that have not ended and that this node performs.
    fn own_runs(&self) -> Vec<Text> {
        let look = |log: &ControlLog| {
            let all = log.runs().all().iter().filter(|(_, run)| run.ended.is_none());
            all.map(|(id, _)| id.clone()).collect()
        };
        let open: Vec<Text> = self.needs.view.read(look).unwrap_or_default();
        open.into_iter().filter(|id| self.owns(id)).collect()
    }

    /// Whether this node performs a run, or begins those of a finding.
    fn owns(&self, name: &str) -> bool {
        let cluster = &self.needs.cluster;
        let shard = hash_bytes(name.as_bytes()) % cluster.shards().max(1) as u64;
        cluster.owner(shard as usize).is_some_and(|owner| cluster.acts(owner.workload))
    }

    /// What the site has said of responses. Nothing is done before it has, nor before it came here.
    fn config(&self) -> Option<Arc<Config>> {
        let hash = |log: &ControlLog| Some(log.documents().all().get(RESPONSE_CONFIG)?.hash);
        let hash = self.needs.view.read(hash).flatten()?;
        let mut config = lock(&self.config);
        if let Some((known, config)) = &*config
            && *known == hash
        {
            return Some(Arc::clone(config));
        }
        let read = Arc::new(Config::read(&self.needs.outside.config(hash)?).ok()?);
        *config = Some((hash, Arc::clone(&read)));
        Some(read)
    }

    /// What responses act with, with the nodes of the cluster among what is protected, and the
    /// addresses of what is protected by its name.
    fn site(&self) -> Option<Site> {
        let mut site = self.config()?.site.clone();
        let nodes = |log: &ControlLog| {
            let all = log.nodes().present().values().map(|node| node.address.clone());
            all.collect::<Vec<_>>()
        };
        let nodes = self.needs.view.read(nodes).unwrap_or_default();
        let hosts = nodes.iter().filter_map(|address| address.rsplit_once(':'));
        let hosts = hosts.filter_map(|(host, _)| host.trim_matches(['[', ']']).parse().ok());
        site.safety.nodes.extend(hosts);
        site.safety.others.extend(lock(&self.found).iter().cloned());
        Some(site)
    }

    /// Finds the addresses of what is protected by its name.
    async fn find_protected(&self) {
        let Some(site) = self.site() else { return };
        let names: Vec<String> = site.policy().names().map(ToOwned::to_owned).collect();
        let found = self.needs.outside.addresses(names).await;
        *lock(&self.found) = found.into_iter().map(Entry::from).collect();
    }

    /// Whether people have stopped all responses.
    fn is_halted(&self) -> bool {
        let flag = |log: &ControlLog| log.settings().flags().contains_key(STOPPED);
        self.needs.view.read(flag).unwrap_or(true)
    }

    /// The runs that are agreed on, by id.
    fn runs(&self) -> BTreeMap<Text, regions::control_log::Run> {
        self.needs.view.read(|log| log.runs().all().clone()).unwrap_or_default()
    }
}

impl DocumentOwner for Responses {
    fn owns(&self, name: &str) -> bool {
        name == RESPONSE_CONFIG
    }

    fn prepare<'a>(
        self: Arc<Self>,
        _: &'a str,
        text: &'a [u8],
    ) -> BoxFuture<'a, Result<(), String>> {
        Box::pin(async move { Config::read(text).map(drop) })
    }
}
