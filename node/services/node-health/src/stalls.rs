//! Acts on stalls: shows them, notifies of them, and has the sites of a hung node moved.
//!
//! Each node finds its own stalls. Any node may hold a channel's lease, so one with a stall tells
//! all others. A healthy cluster exchanges no messages.

mod alerts;

pub use observability::{Stall, StallCause};

use actors::ports::Clock;
use cluster::BoxFuture;
use cluster::member::ControlLogReader;
use cluster::rpc::{self, Error, JsonMessage};
use cluster::topology::ClusterView;
use cluster::transport::{Caller, Permission, Principal, Resource, Transport};
use coordination::control_log::ControlLog;
use coordination::control_log::sites::IDENTITY_SITE;
use coordination::stall::StallDamping;
use domain::lock;
use futures_util::future::join_all;
use notify::Notifier;
use notify::alerts::AlertKind;
use observability::health::HealthDetails;
use observability::{Metrics, Monitor, Reporter, gauge};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, Weak};
use std::time::Duration;
use tokio::time::sleep;

const CHECK_INTERVAL: Duration = Duration::from_secs(1);

/// The pause between a stalled node's reports to its peers, and the time that they may take.
const REPORT_INTERVAL: Duration = Duration::from_secs(2);

/// The time for which a peer's report holds. It outlasts several lost ones.
const REPORT_LIFETIME: Duration = Duration::from_secs(15);

/// A request to a [`StallMonitor`].
#[derive(Debug, Serialize, Deserialize)]
pub enum StallRequest {
    List,
    /// Replaces the stalls of the calling node.
    Report(Vec<Stall>),
}

impl JsonMessage for StallRequest {}

/// The stalls of the node that responds.
#[derive(Debug, Serialize, Deserialize)]
pub struct StallResponse {
    pub stalls: Vec<Stall>,
}

impl JsonMessage for StallResponse {}

/// The dependencies of a [`StallMonitor`].
pub struct StallMonitorDeps {
    /// The name of this node.
    pub node: String,
    pub monitor: Weak<Monitor>,
    pub transport: Arc<Transport>,
    pub control_log: ControlLogReader,
    pub view: Arc<dyn ClusterView>,
    pub notifier: Arc<Notifier>,
    pub clock: Arc<dyn Clock>,
}

struct PeerReport {
    stalls: Vec<Stall>,
    received_at: Duration,
}

/// The stalls of one tenant. That of the default tenant also has those of all others.
pub struct StallMonitor {
    deps: StallMonitorDeps,
    own: Mutex<Vec<Stall>>,
    /// By the name of the node.
    peers: Mutex<BTreeMap<String, PeerReport>>,
    damping: Mutex<StallDamping>,
}

impl StallMonitor {
    pub fn new(deps: StallMonitorDeps) -> Arc<Self> {
        Arc::new(Self {
            deps,
            own: Mutex::default(),
            peers: Mutex::default(),
            damping: Mutex::default(),
        })
    }

    /// Checks for stalls, and tells the peers of them. Never returns.
    pub async fn watch(&self) {
        tokio::join!(self.check_regularly(), self.report_regularly());
    }

    async fn check_regularly(&self) {
        // An alert from before a restart must not end until the peers had time to report.
        let informed_at = self.deps.clock.now() + REPORT_LIFETIME;
        loop {
            self.check();
            if self.deps.clock.now() >= informed_at {
                self.publish_alerts();
            }
            sleep(CHECK_INTERVAL).await;
        }
    }

    fn check(&self) {
        let Some(monitor) = self.deps.monitor.upgrade() else { return };
        let stalls = monitor.stalls();
        let before = std::mem::replace(&mut *lock(&self.own), stalls.clone());
        // The tenants share their node's sites and log, for which the default tenant answers.
        if self.deps.control_log.tenant().is_some() {
            return;
        }

        let is_known = |stall: &&Stall| {
            before.iter().any(|known| known.cause == stall.cause && known.tenant == stall.tenant)
        };
        for stall in stalls.iter().filter(|stall| !is_known(stall)) {
            let tenant = stall.tenant.as_deref();
            tracing::warn!(tenant, reason = %stall.reason(), "analysis has stalled");
        }

        let is_hung = stalls.iter().any(|stall| stall.cause == StallCause::Hung);
        let is_excluded = lock(&self.damping).observe(self.deps.clock.now(), is_hung);
        self.deps.control_log.report_hung(is_excluded);
    }

    /// Reports this node's stalls while there are any, and then their end.
    async fn report_regularly(&self) {
        let mut was_stalled = false;
        loop {
            sleep(REPORT_INTERVAL).await;
            let stalls = lock(&self.own).clone();
            let is_stalled = !stalls.is_empty();

            if is_stalled || was_stalled {
                let request = StallRequest::Report(stalls);
                let peers = self.deps.view.live_peers();
                let calls = peers.iter().map(|peer| {
                    rpc::call::<Self>(
                        &self.deps.transport,
                        &peer.address,
                        &request,
                        REPORT_INTERVAL,
                    )
                });
                // The next report replaces a lost one, and the last one expires.
                join_all(calls).await;
            }
            was_stalled = is_stalled;
        }
    }

    /// Returns the stalls of all nodes, each with the name of its node.
    fn cluster_stalls(&self) -> Vec<(String, Stall)> {
        let now = self.deps.clock.now();
        let mut by_node = BTreeMap::from([(self.deps.node.clone(), lock(&self.own).clone())]);

        let mut peers = lock(&self.peers);
        peers.retain(|_, report| now < report.received_at + REPORT_LIFETIME);
        by_node.extend(peers.iter().map(|(node, report)| (node.clone(), report.stalls.clone())));

        by_node
            .into_iter()
            .flat_map(|(node, stalls)| stalls.into_iter().map(move |stall| (node.clone(), stall)))
            .collect()
    }

    fn publish_alerts(&self) {
        let now = self.deps.clock.wall();
        let open = self.deps.notifier.alerts_of(AlertKind::StalledAnalysis);

        let stalls = self.cluster_stalls();
        let current = stalls.iter().map(|(node, stall)| alerts::describe(node, stall, &open, now));
        let current = current.collect();
        self.deps.notifier.set_alerts(AlertKind::StalledAnalysis, open.update(current, now));
    }
}

impl rpc::Service for StallMonitor {
    const NAME: &'static str = "stalls";
    type Request = StallRequest;
    type Response = StallResponse;

    fn permission(request: &StallRequest) -> Permission {
        match request {
            StallRequest::List => Permission::Read,
            StallRequest::Report(_) => Permission::Write(Resource::Members),
        }
    }

    fn audit(_: &StallRequest) -> Option<String> {
        None
    }

    fn handle(
        self: Arc<Self>,
        caller: &Caller,
        request: StallRequest,
    ) -> BoxFuture<'_, Result<StallResponse, Error>> {
        Box::pin(async move {
            if let StallRequest::Report(stalls) = request {
                let Principal::Node { name, .. } = &caller.identity.principal else {
                    return Err(Error::rejected("only nodes may send this request"));
                };
                let report = PeerReport { stalls, received_at: self.deps.clock.now() };
                lock(&self.peers).insert(name.to_string(), report);
            }

            let stalls = lock(&self.own).clone();
            Ok(StallResponse { stalls })
        })
    }
}

fn site_names(log: &ControlLog) -> Vec<String> {
    let names = log.sites().all().values().map(|site| site.name.to_string());
    names.filter(|name| name != IDENTITY_SITE).collect()
}

impl Reporter for StallMonitor {
    fn warnings(&self) -> Vec<String> {
        lock(&self.own).iter().map(|stall| stall.warning(&self.deps.node)).collect()
    }

    fn metrics(&self, out: &mut Metrics) {
        let stalls = lock(&self.own).clone();
        let sites = self.deps.control_log.read(site_names).unwrap_or_default();
        let series = sites.iter().map(|site| {
            let is_stalled = stalls.iter().any(|stall| stall.sites.contains(site));
            ([("site", site.as_str())], f64::from(is_stalled))
        });
        let help = "Whether the site's events wait on this node without verdicts.";
        out.add(gauge("site_stalled", help), series);
    }

    fn health(&self, out: &mut HealthDetails) {
        out.stalls.clone_from(&lock(&self.own));
    }
}
