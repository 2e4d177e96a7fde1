//! Runs playbooks for findings, using the state machines of the `response` crate.
//!
//! A run's state is stored in the control log. The node that owns the shard of the run's ID
//! performs its effects, and always commits the run's progress before any external change
//! ([`stored`]). A run therefore resumes after a node failure, and first checks which actions
//! already took effect. A partitioned region cannot commit, so it performs no actions.
//!
//! Users can send requests to any node. Their answers update the stored state, which the owner
//! polls.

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

/// Interval for polling run ownership and changes made by users.
const LOOK_EVERY: Duration = Duration::from_millis(150);

/// Interval for resolving protected host names.
const FIND_EVERY: Duration = Duration::from_secs(60);

/// Delay before a retry.
const AGAIN: Duration = Duration::from_secs(1);

/// Capacity of the channel of changed findings. A lagging receiver rescans all findings.
pub const CHANGES: usize = 256;

/// Broadcasts the findings that changed on this node.
pub type Changed = broadcast::Sender<Arc<Vec<Record>>>;

/// The dependencies of the response service.
pub struct Needs {
    /// Access to the control log.
    pub view: View,
    /// Shard ownership.
    pub cluster: Arc<dyn ClusterView>,
    /// The replicated findings.
    pub threats: Arc<Replication>,
    /// Notifications of changed findings.
    pub changed: Changed,
    /// Counts responses that fail to start and outputs that are dropped.
    pub losses: Losses,
    /// Access to documents and actuators.
    pub outside: Arc<dyn Outside>,
    pub clock: Arc<dyn Clock>,
}

/// The response service: runs playbooks and serves requests about runs.
pub struct Responses {
    needs: Needs,
    known: Known,
    /// The cached configuration and the hash of its document.
    config: Mutex<Option<(Hash, Arc<Config>)>>,
    /// Resolved addresses of the protected host names.
    found: Mutex<Vec<Entry>>,
    /// Serializes charges against the hourly effect budget.
    spending: tokio::sync::Mutex<()>,
}

impl Responses {
    pub fn new(needs: Needs) -> Arc<Self> {
        let (known, config, found) = (Known::default(), Mutex::default(), Mutex::default());
        Arc::new(Self { needs, known, config, found, spending: tokio::sync::Mutex::default() })
    }

    /// Returns the two actors: one drives runs, and the other starts playbooks automatically.
    pub fn services(self: &Arc<Self>) -> [Service; 2] {
        let [performing, shown, watching] = [self; 3].map(Arc::clone);
        let runs =
            Service::new("responses", move |_| Box::pin(Arc::clone(&performing).run().map(Ok)));
        let selector =
            Service::new("selector", move |_| Box::pin(Arc::clone(&watching).watch().map(Ok)));
        [runs.showing(state(move || shown.own_runs())), selector]
    }

    /// Runs one task per owned run. A task that panics restarts from the committed state without
    /// affecting the others.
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

    /// Returns the IDs of the unfinished runs that this node owns.
    fn own_runs(&self) -> Vec<Text> {
        let look = |log: &ControlLog| {
            let all = log.runs().all().iter().filter(|(_, run)| run.ended.is_none());
            all.map(|(id, _)| id.clone()).collect()
        };
        let open: Vec<Text> = self.needs.view.read(look).unwrap_or_default();
        open.into_iter().filter(|id| self.owns(id)).collect()
    }

    /// Returns whether this node owns the given run or finding ID.
    fn owns(&self, name: &str) -> bool {
        let cluster = &self.needs.cluster;
        let shard = hash_bytes(name.as_bytes()) % cluster.shards().max(1) as u64;
        cluster.owner(shard as usize).is_some_and(|owner| cluster.acts(owner.workload))
    }

    /// Returns the site's response configuration. No action runs until it is committed and has
    /// reached this node.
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

    /// Returns the actuator configuration, with the cluster's nodes and the resolved addresses of
    /// protected names added to the safety policy.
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

    /// Resolves the protected host names.
    async fn find_protected(&self) {
        let Some(site) = self.site() else { return };
        let names: Vec<String> = site.policy().names().map(ToOwned::to_owned).collect();
        let found = self.needs.outside.addresses(names).await;
        *lock(&self.found) = found.into_iter().map(Entry::from).collect();
    }

    /// Returns whether an operator has halted all responses.
    fn is_halted(&self) -> bool {
        let flag = |log: &ControlLog| log.settings().flags().contains_key(STOPPED);
        self.needs.view.read(flag).unwrap_or(true)
    }

    /// Returns the committed runs by ID.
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
