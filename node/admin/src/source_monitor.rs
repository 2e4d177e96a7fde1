//! Watches the log sources of a cluster for silence.
//!
//! Each node counts what it receives. The node with the lease for `sources` regularly merges those
//! counts into one [table](table::SourceTable) and sends it to all nodes, which store it. From
//! there the outages reach the notification channels, which remember what they have delivered.

mod status;
mod table;

pub use status::{SourceList, SourceState, SourceStatus};

use crate::client::{NODE_TIMEOUT, node_errors, unexpected};
use crate::{ClusterClient, Error, NodeClient};
use actors::ports::Clock;
use cluster::BoxFuture;
use cluster::rpc::{self, JsonMessage};
use cluster::topology::ClusterView;
use cluster::transport::{Caller, Permission, Principal, Resource};
use datapath::accounting::{ActivityReport, IngestStats, LogType};
use domain::{Timestamp, lock};
use host::files;
use host::sealed::{self, Content};
use notify::Notifier;
use notify::alerts::AlertKind;
use notify::outages::SourceAlert;
use observability::{Metrics, Reporter};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use table::{Reports, SourceTable};
use text::time;

const LEASE: &str = "sources";

/// Long enough for a node to wait for an unreachable peer twice.
const RELAY_TIMEOUT: Duration = Duration::from_secs(5);

/// The silent sources that are named in warnings. The Sources page lists all.
const MAX_WARNINGS: usize = 5;

/// A request to a [`SourceMonitor`]. Operators may only send the first two.
#[derive(Debug, Serialize, Deserialize)]
pub enum SourceRequest {
    List,
    LogTypes,
    /// Dismisses the source with this name, if this node holds the lease.
    Dismiss(String),
    /// Returns this node's counts and the version of its table.
    Activity,
    GetTable,
    PutTable(Box<SourceTable>),
}

/// The response to a [`SourceRequest`].
#[derive(Debug, Serialize, Deserialize)]
pub enum SourceResponse {
    List(SourceList),
    LogTypes(Vec<LogType>),
    Activity(ActivityReport, Timestamp),
    Table(Box<SourceTable>),
    Done,
    NotOwner,
}

impl JsonMessage for SourceRequest {}
impl JsonMessage for SourceResponse {}

/// The dependencies of a [`SourceMonitor`].
pub struct SourceMonitorDeps {
    /// A client whose only seed is this node.
    pub cluster: ClusterClient,
    pub view: Arc<dyn ClusterView>,
    pub stats: Arc<IngestStats>,
    pub notifier: Arc<Notifier>,
    pub clock: Arc<dyn Clock>,
    /// The file of this node's copy of the table.
    pub path: PathBuf,
    pub min_silence: Duration,
}

/// A node's copy of the table of sources, and the service that updates and serves it.
pub struct SourceMonitor {
    deps: SourceMonitorDeps,
    table: Mutex<SourceTable>,
    /// Held while the table is written to disk.
    saving: Mutex<()>,
}

/// A node's response to [`SourceRequest::Activity`].
struct NodeActivity {
    report: ActivityReport,
    table_version: Timestamp,
    node: NodeClient,
}

async fn call(
    node: NodeClient,
    request: Arc<SourceRequest>,
    timeout: Duration,
) -> Result<SourceResponse, Error> {
    Ok(rpc::call::<SourceMonitor>(&node.transport, &node.address, &request, timeout).await?)
}

impl SourceMonitor {
    /// Loads the stored table. Without one, the node gets it from its peers.
    pub fn open(deps: SourceMonitorDeps) -> Arc<Self> {
        let text = files::read(&deps.path).ok();
        let table = text.map_or_else(SourceTable::default, |text| {
            serde_json::from_str(&text).unwrap_or_else(|error| {
                tracing::warn!(path = %deps.path.display(), %error, "ignoring the stored sources");
                SourceTable::default()
            })
        });
        deps.notifier.set_alerts(AlertKind::SilentSource, table.alerts().iter().map(Into::into));
        Arc::new(Self { deps, table: Mutex::new(table), saving: Mutex::default() })
    }

    fn min_secs(&self) -> f64 {
        self.deps.min_silence.as_secs_f64()
    }

    fn is_owner(&self) -> bool {
        self.deps.view.lease_for(LEASE).is_some()
    }

    /// Updates the table whenever this node holds the lease. Never returns.
    pub async fn watch(self: &Arc<Self>) {
        let interval = (self.min_secs() / 30.0).clamp(0.25, 30.0);
        loop {
            tokio::time::sleep(Duration::from_secs_f64(interval)).await;
            if self.is_owner()
                && let Err(error) = self.update(None).await
            {
                tracing::debug!(%error, "cannot update the sources");
            }
        }
    }

    /// Returns the reports of the reachable nodes and the errors of the others. Adopts a newer
    /// table, if one of them has it.
    async fn gather(&self) -> Result<(Reports, BTreeMap<String, String>), Error> {
        let results = self.deps.cluster.broadcast(|node| async move {
            match call(node.clone(), SourceRequest::Activity.into(), NODE_TIMEOUT).await? {
                SourceResponse::Activity(report, table_version) => {
                    Ok(NodeActivity { report, table_version, node })
                }
                other => unexpected(&other),
            }
        });
        let results = results.await?;
        let missing = node_errors(&results).collect();

        let own_version = lock(&self.table).version;
        let newest = results
            .values()
            .flatten()
            .filter(|activity| activity.table_version > own_version)
            .max_by_key(|activity| activity.table_version);
        if let Some(node) = newest.map(|activity| activity.node.clone())
            && let SourceResponse::Table(table) =
                call(node, SourceRequest::GetTable.into(), NODE_TIMEOUT).await?
        {
            self.adopt(*table);
        }

        let reports =
            results.into_iter().filter_map(|(name, activity)| Some((name, activity.ok()?.report)));
        Ok((reports.collect(), missing))
    }

    fn publish_alerts(&self, table: &SourceTable) {
        self.deps
            .notifier
            .set_alerts(AlertKind::SilentSource, table.alerts().iter().map(Into::into));
    }

    fn adopt(&self, table: SourceTable) {
        let mut own = lock(&self.table);
        if table.version > own.version {
            self.publish_alerts(&table);
            *own = table;
        }
    }

    /// Runs one round, and sends the table to all nodes, including this one.
    async fn update(&self, dismissed: Option<&str>) -> Result<(), Error> {
        let (reports, _) = self.gather().await?;
        let request = {
            let mut table = lock(&self.table);
            let now = self.deps.clock.wall();
            let was_empty = table.sources.is_empty();
            table.merge(&reports, now, self.min_secs());
            if was_empty && table.sources.is_empty() {
                return Ok(());
            }

            if let Some(name) = dismissed {
                table.dismiss(name, now);
            }
            table.update_outages(&reports, now, self.min_secs());
            // The previous owner's clock may be ahead of this one.
            table.version = now.max(table.version.plus_secs(0.001));
            self.publish_alerts(&table);
            Arc::new(SourceRequest::PutTable(Box::new(table.clone())))
        };

        // A node that misses this gets the next round's table.
        let put = |node| call(node, Arc::clone(&request), NODE_TIMEOUT);
        self.deps.cluster.broadcast(put).await.map(drop)
    }

    fn save(&self) {
        let _saving = lock(&self.saving);
        let text = serde_json::to_vec(&*lock(&self.table)).unwrap_or_default();
        if let Err(error) = sealed::write(&self.deps.path, &text, Content::Data) {
            tracing::warn!(%error, "cannot store the sources");
        }
    }

    /// Returns the table with the arrivals since its last round, and the list of its sources.
    async fn current(&self) -> Result<(SourceTable, SourceList), Error> {
        let (reports, missing) = self.gather().await?;
        let mut table = lock(&self.table).clone();
        let now = self.deps.clock.wall();
        table.merge(&reports, now, self.min_secs());

        let sources = status::describe(&table, &reports, now, self.min_secs());
        let over_limit = table.over_limit.clone();
        Ok((table, SourceList { sources, missing, over_limit }))
    }

    async fn respond(self: Arc<Self>, request: SourceRequest) -> Result<SourceResponse, Error> {
        Ok(match request {
            SourceRequest::List => {
                let (_, list) = self.current().await?;
                SourceResponse::List(list)
            }
            SourceRequest::LogTypes => {
                let (table, ..) = self.current().await?;
                SourceResponse::LogTypes(table.arriving_log_types(self.deps.clock.wall()))
            }
            SourceRequest::Dismiss(_) if !self.is_owner() => SourceResponse::NotOwner,
            SourceRequest::Dismiss(name) => {
                self.update(Some(&name)).await?;
                SourceResponse::Done
            }
            SourceRequest::Activity => {
                SourceResponse::Activity(self.deps.stats.activity(), lock(&self.table).version)
            }
            SourceRequest::GetTable => SourceResponse::Table(Box::new(lock(&self.table).clone())),
            SourceRequest::PutTable(table) => {
                self.adopt(*table);
                // The task only fails at shutdown.
                let _ = platform::task::spawn_blocking(move || self.save()).await;
                SourceResponse::Done
            }
        })
    }

    fn outages(&self) -> Vec<SourceAlert> {
        lock(&self.table).alerts().into_iter().filter(|alert| alert.outage.end.is_none()).collect()
    }
}

impl rpc::Service for SourceMonitor {
    const NAME: &'static str = "sources";
    type Request = SourceRequest;
    type Response = SourceResponse;

    fn permission(request: &SourceRequest) -> Permission {
        match request {
            SourceRequest::List | SourceRequest::LogTypes => Permission::Read,
            SourceRequest::Dismiss(_)
            | SourceRequest::Activity
            | SourceRequest::GetTable
            | SourceRequest::PutTable(_) => Permission::Write(Resource::Members),
        }
    }

    fn audit(_: &Self::Request) -> Option<String> {
        None
    }

    fn handle(
        self: Arc<Self>,
        caller: &Caller,
        request: SourceRequest,
    ) -> BoxFuture<'_, Result<SourceResponse, rpc::Error>> {
        Box::pin(async move {
            let is_node = matches!(caller.identity.principal, Principal::Node { .. });
            if !is_node && !matches!(request, SourceRequest::List | SourceRequest::LogTypes) {
                return Err(rpc::Error::rejected("only nodes may send this request"));
            }
            self.respond(request).await.map_err(rpc::Error::rejected)
        })
    }
}

impl Reporter for SourceMonitor {
    /// Only the owner warns, so that each source appears once in the cluster's status.
    fn warnings(&self) -> Vec<String> {
        if !self.is_owner() {
            return Vec::new();
        }

        let silent = |alert: &SourceAlert| {
            let source = &alert.source;
            let since = time(alert.outage.last_received);
            format!("source {source} has been silent since {since}; {}", alert.advice())
        };
        let outages = self.outages();
        let more = outages.len().checked_sub(MAX_WARNINGS).filter(|more| *more > 0);
        let more = more.map(|more| format!("silent sources not listed here: {more}; see /sources"));
        let over_limit = lock(&self.table).over_limit.clone().into_iter().map(|sender| {
            format!(
                "source {sender} has more files or hosts than can be watched for silence; divide \
                 them among several API keys or listeners"
            )
        });

        outages.iter().take(MAX_WARNINGS).map(silent).chain(more).chain(over_limit).collect()
    }

    fn metrics(&self, out: &mut Metrics) {
        let help = "Log sources of the cluster that are silent. All nodes report the same number.";
        out.one(("sources_silent", "gauge", help), self.outages().len() as f64);
    }
}

impl ClusterClient {
    async fn ask_about_sources(&self, request: SourceRequest) -> Result<SourceResponse, Error> {
        let request = &request;
        self.try_nodes(|address| {
            Box::pin(async move {
                rpc::call::<SourceMonitor>(&self.transport, &address, request, RELAY_TIMEOUT).await
            })
        })
        .await
    }

    /// Returns the status of every source, problems first.
    pub async fn sources(&self) -> Result<SourceList, Error> {
        match self.ask_about_sources(SourceRequest::List).await? {
            SourceResponse::List(list) => Ok(list),
            other => unexpected(&other),
        }
    }

    /// Returns the kinds of logs that the cluster has analyzed in the last eight days.
    pub async fn seen_log_types(&self) -> Result<Vec<LogType>, Error> {
        match self.ask_about_sources(SourceRequest::LogTypes).await? {
            SourceResponse::LogTypes(all) => Ok(all),
            other => unexpected(&other),
        }
    }

    /// Forgets a source until it sends again. Only a node may call this.
    ///
    /// # Errors
    /// Returns [`Error::Unknown`], or [`Error::OutcomeUnknown`] if no node with the lease responds.
    pub async fn dismiss_source(&self, id: &str) -> Result<(), Error> {
        let source = self.sources().await?.sources.into_iter().find(|source| source.id == id);
        let name = source.ok_or_else(|| Error::unknown("source", id, [""; 0]))?.name;

        let request = Arc::new(SourceRequest::Dismiss(name));
        let results =
            self.broadcast(|node| call(node, Arc::clone(&request), RELAY_TIMEOUT)).await?;
        let is_done = results.values().any(|result| matches!(result, Ok(SourceResponse::Done)));
        let reason = "no node that watches the sources has responded; retry in a few seconds";
        if is_done { Ok(()) } else { Err(Error::OutcomeUnknown(reason.into())) }
    }
}
