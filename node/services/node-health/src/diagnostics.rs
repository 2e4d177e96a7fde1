//! The service through which a node reports its dependencies, logged errors and own metrics.
//!
//! The subsystems time their own calls to external services. The links to peers are sampled here,
//! from the heartbeats that nodes exchange anyway.

use crate::own_metrics::{MetricStatus, OwnMetrics};
use cluster::BoxFuture;
use cluster::member::ControlLogReader;
use cluster::rpc::{self, JsonMessage};
use cluster::transport::{Caller, Permission};
use coordination::failure_detector::Liveness;
use observability::calls::{Call, CallStats};
use observability::error_groups::{self, ErrorGroup};
use observability::health::{
    DataQualityIssue, Dependency, DependencyKind, HealthDetails, MissingSourceField,
};
use observability::{Monitor, Reporter};
use serde::{Deserialize, Serialize};
use std::path::PathBuf;
use std::sync::{Arc, Weak};
use std::time::Duration;

/// A round-trip time is taken from the heartbeats of this period.
const LINK_SAMPLE_INTERVAL: Duration = Duration::from_secs(10);

/// Asks a node for its [`NodeDiagnostics`].
#[derive(Serialize, Deserialize)]
pub struct DiagnosticsRequest {}

/// One node's report on its own operation.
#[derive(Debug, Serialize, Deserialize)]
pub struct NodeDiagnostics {
    pub dependencies: Vec<Dependency>,
    /// The fields that events lack, for each source that the node receives.
    pub missing_fields: Vec<MissingSourceField>,
    /// The ongoing changes in the content of those sources.
    #[serde(default)]
    pub data_quality: Vec<DataQualityIssue>,
    /// Only for the default tenant, because all tenants share the process.
    pub process: Option<ProcessDiagnostics>,
}

/// The logged errors and the metrics of a node's process.
#[derive(Debug, Serialize, Deserialize)]
pub struct ProcessDiagnostics {
    pub errors: Vec<ErrorGroup>,
    pub metrics: Vec<MetricStatus>,
}

impl JsonMessage for DiagnosticsRequest {}
impl JsonMessage for NodeDiagnostics {}

/// Collects and serves one tenant's [`NodeDiagnostics`].
pub struct DiagnosticsService {
    control_log: ControlLogReader,
    /// Weak, so that the service does not delay a shutdown.
    monitor: Weak<Monitor>,
    links: CallStats,
    /// Only in the default tenant.
    metrics: Option<Arc<OwnMetrics>>,
}

impl DiagnosticsService {
    /// Creates the service, and loads the history of the node's metrics from the file `history`.
    pub fn open(
        control_log: ControlLogReader,
        monitor: &Arc<Monitor>,
        history: PathBuf,
    ) -> Arc<Self> {
        let metrics = control_log.tenant().is_none().then(|| OwnMetrics::open(history));
        let monitor = Arc::downgrade(monitor);
        Arc::new(Self { control_log, monitor, links: CallStats::default(), metrics })
    }

    /// Samples the links and the metrics. Never returns.
    pub async fn watch(&self) {
        let links = async {
            loop {
                tokio::time::sleep(LINK_SAMPLE_INTERVAL).await;
                self.sample_links();
            }
        };
        let metrics = async {
            if let Some(metrics) = &self.metrics {
                metrics.watch().await;
            }
        };
        tokio::join!(links, metrics);
    }

    fn sample_links(&self) {
        let Some(status) = self.control_log.status() else { return };
        let Some(placement) = self.control_log.placement_status() else { return };
        let own_load = self.control_log.sites().and_then(|mut view| view.nodes.remove(&status.id));

        // A peer that was never heard may still be starting, which is no fault of the link.
        for (id, link) in placement.links.iter().filter(|(_, link)| link.heard_ms.is_some()) {
            let Some(peer) = status.members.get(id) else { continue };
            let has_failed = link.state != Liveness::Alive;
            let round_trip = own_load.as_ref().and_then(|load| load.report.round_trips.get(id));
            let latency = round_trip.copied().filter(|_| !has_failed);
            self.links.record(&peer.name, Call { latency, has_failed });
        }
    }
}

impl Reporter for DiagnosticsService {
    fn warnings(&self) -> Vec<String> {
        let statuses = self.metrics.iter().flat_map(|metrics| metrics.statuses());
        statuses.filter_map(|status| status.warning()).collect()
    }

    fn health(&self, out: &mut HealthDetails) {
        out.add_calls(DependencyKind::Peer, &self.links);
    }
}

impl rpc::Service for DiagnosticsService {
    const NAME: &'static str = "diagnostics";
    type Request = DiagnosticsRequest;
    type Response = NodeDiagnostics;

    fn permission(_: &Self::Request) -> Permission {
        Permission::Read
    }

    fn audit(_: &Self::Request) -> Option<String> {
        None
    }

    fn handle(
        self: Arc<Self>,
        _: &Caller,
        _: DiagnosticsRequest,
    ) -> BoxFuture<'_, Result<NodeDiagnostics, rpc::Error>> {
        Box::pin(async move {
            let Some(monitor) = self.monitor.upgrade() else {
                return Err(rpc::Error::rejected("the node is stopping"));
            };
            let process = self.metrics.as_ref().map(|metrics| ProcessDiagnostics {
                errors: error_groups::recent(),
                metrics: metrics.statuses(),
            });
            let HealthDetails { dependencies, missing_fields, data_quality, .. } = monitor.health();
            Ok(NodeDiagnostics { dependencies, missing_fields, data_quality, process })
        })
    }
}
