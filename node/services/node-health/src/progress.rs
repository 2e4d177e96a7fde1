//! The service through which a node reports its unfinished work, for `cluster wait` and for
//! the readiness check of `up`.

use cluster::BoxFuture;
use cluster::member::ControlLogReader;
use cluster::rpc::{self, JsonMessage};
use cluster::transport::{Caller, Permission};
use coordination::failure_detector::Liveness;
use datapath::analytics::feedback::FeedbackService;
use incident_service::{IncidentProgress, IncidentService};
use observability::{Backlog, Monitor};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

/// A node may have to group its findings before it responds.
pub const REQUEST_TIMEOUT: Duration = Duration::from_secs(30);

/// Asks a node for its [`NodeProgress`].
#[derive(Serialize, Deserialize)]
pub struct ProgressRequest {}

/// A node's unfinished work, and the state that `cluster wait` compares between nodes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct NodeProgress {
    pub backlog: Backlog,
    /// The digest of the incidents, or `None` until all findings are filed.
    pub incidents: Option<u64>,
    /// The IDs of the peers that the node does not consider dead.
    pub live_peers: BTreeSet<u64>,
    /// The workloads for which the node holds a lease.
    pub leases: BTreeSet<u32>,
    /// The workloads that have or can get an owner. Only the leader knows them.
    pub placeable: BTreeSet<u32>,
}

impl JsonMessage for ProgressRequest {}
impl JsonMessage for NodeProgress {}

/// The subsystems of a running node. They are weak, so that the service does not delay a shutdown.
struct Sources {
    control_log: ControlLogReader,
    monitor: Weak<Monitor>,
    incidents: Weak<IncidentService>,
    feedback: Weak<FeedbackService>,
}

/// Serves a node's [`NodeProgress`].
#[derive(Default)]
pub struct ProgressService {
    sources: OnceLock<Sources>,
}

impl ProgressService {
    /// Connects the service to the node's subsystems. Until then, it reports that the node is
    /// starting. Only the first call has an effect.
    pub fn init(
        &self,
        control_log: ControlLogReader,
        monitor: &Arc<Monitor>,
        incidents: &Arc<IncidentService>,
        feedback: &Arc<FeedbackService>,
    ) {
        self.sources.get_or_init(|| Sources {
            control_log,
            monitor: Arc::downgrade(monitor),
            incidents: Arc::downgrade(incidents),
            feedback: Arc::downgrade(feedback),
        });
    }

    /// Returns the progress, or `None` while the node starts or stops.
    async fn progress(&self) -> Option<NodeProgress> {
        let sources = self.sources.get()?;
        let incidents = sources.incidents.upgrade()?.progress().await.ok()?;
        let placement = sources.control_log.placement_status()?;
        let mut progress = NodeProgress {
            backlog: sources.monitor.upgrade()?.backlog(),
            leases: placement.leases.into_keys().collect(),
            ..NodeProgress::default()
        };

        match incidents {
            IncidentProgress::Filed(digest) => progress.incidents = Some(digest),
            IncidentProgress::Filing => {
                progress.backlog.queued.push("grouping findings into incidents".into());
            }
        }

        if !sources.feedback.upgrade()?.is_up_to_date().await {
            progress.backlog.queued.push("applying labels to the models".into());
        }

        let live_links = placement.links.iter().filter(|(_, link)| link.state != Liveness::Dead);
        progress.live_peers = live_links.map(|(id, _)| *id).collect();

        if placement.leads {
            progress.placeable = placement.workloads.into_keys().collect();
            progress.placeable.retain(|workload| !placement.unplaced.contains_key(workload));
        }
        Some(progress)
    }
}

impl rpc::Service for ProgressService {
    const NAME: &'static str = "progress";
    const TIME_LIMIT: Option<Duration> = Some(REQUEST_TIMEOUT);
    type Request = ProgressRequest;
    type Response = NodeProgress;

    fn permission(_: &Self::Request) -> Permission {
        Permission::Read
    }

    fn audit(_: &Self::Request) -> Option<String> {
        None
    }

    fn handle(
        self: Arc<Self>,
        _: &Caller,
        _: ProgressRequest,
    ) -> BoxFuture<'_, Result<NodeProgress, rpc::Error>> {
        Box::pin(async move {
            Ok(self.progress().await.unwrap_or_else(|| {
                let mut progress = NodeProgress::default();
                progress.backlog.starting.push("the node is starting or stopping".into());
                progress
            }))
        })
    }
}
