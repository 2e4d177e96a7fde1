//! The node's Prometheus metrics. They follow Prometheus conventions: base units, and no labels of
//! unbounded cardinality.

use super::problem::Problem;
use super::{ApiState, SharedState};
use crate::adapters::audit::AuditFile;
use admin::FindingSource;
use admin::actor_admin::message::{ActorView, HealthView, event_counts};
use axum::http::HeaderName;
use axum::http::header::CONTENT_TYPE;
use cluster::control::NodeStatus;
use cluster::replication::FindingQuery;
use domain::{DetectorKind, Severity, Timestamp};
use host::usage::{cpu_time, memory_mib};
use monitor::Metrics;
use pipeline::findings::view::severity_name;
use serde_json::Value;

const TEXT_FORMAT: &str = "text/plain; version=0.0.4";

fn write_node(metrics: &mut Metrics, status: &NodeStatus, (serving, durable): (bool, bool)) {
    let version =
        [("version", host::VERSION), ("node", &*status.name), ("region", &*status.region)];
    metrics.add(("info", "gauge", "Version, name and region of the node."), [(&version[..], 1.0)]);
    let gauge = |is_set: bool| f64::from(is_set);
    metrics.one(("serving", "gauge", "Whether the node serves requests."), gauge(serving));
    let help = "Whether a quorum is available to make writes durable.";
    metrics.one(("durable", "gauge", help), gauge(durable));
    let is_leader = status.leader == Some(status.id);
    metrics.one(("raft_is_leader", "gauge", "Whether this is the Raft leader."), gauge(is_leader));
    let help = "Current Raft term.";
    metrics.one(("raft_term", "gauge", help), status.term as f64);
    let help = "Index of the last applied control log entry.";
    metrics.one(("raft_applied_index", "gauge", help), status.applied as f64);
    let help = "Index of the last control log entry stored on the node.";
    metrics.one(("raft_last_log_index", "gauge", help), status.last_log as f64);
    let help = "Peer connections refused before or after authentication.";
    let refused = status.connections.refused as f64;
    metrics.one(("connections_refused_total", "counter", help), refused);
    let findings = &status.threats;
    metrics.one(("threats", "gauge", "Findings stored on the node."), findings.records as f64);
    let help = "Findings dropped because the store was full.";
    metrics.one(("threats_turned_away_total", "counter", help), findings.turned_away as f64);
    let help = "Closed findings removed after their retention period.";
    metrics.one(("findings_expired_total", "counter", help), findings.collected as f64);
    let help = "Finding changes not yet replicated to other nodes.";
    metrics.one(("threats_untold", "gauge", help), findings.unsent as f64);
    let name = |id: &u64| status.members.get(id).map_or("?", |member| &*member.name);
    let peers: Vec<_> =
        findings.peers.iter().map(|(id, peer)| ([("peer", name(id))], peer)).collect();
    let equal = peers.iter().map(|(label, peer)| (&label[..], gauge(peer.equal)));
    let help = "Whether the peer's findings matched at the last sync.";
    metrics.add(("threats_equal", "gauge", help), equal);
}

/// Adds the counts of open findings, which are the same on all nodes.
fn write_open(metrics: &mut Metrics, open: &[(String, u64)]) {
    let labels: Vec<_> =
        open.iter().map(|(severity, count)| ([("severity", &**severity)], *count)).collect();
    let open = labels.iter().map(|(label, count)| (&label[..], *count as f64));
    let help = "Open findings; the same on all nodes.";
    metrics.add(("threats_open", "gauge", help), open);
}

/// Adds the number of health warnings and the certificate expiry time.
fn write_health(metrics: &mut Metrics, health: &HealthView, now: Timestamp) {
    let help = "Active health warnings; `watchfire cluster status` lists them.";
    metrics.one(("warnings", "gauge", help), health.warnings.len() as f64);
    if let Some(remaining) = health.certificate_secs {
        let help = "Expiry time of the node's certificate.";
        let end = now.secs() as f64 + remaining as f64;
        metrics.one(("certificate_expiry_timestamp_seconds", "gauge", help), end);
    }
}

/// Adds, for each detector, the number of shards on which its circuit breaker is not closed.
fn write_detectors(metrics: &mut Metrics, actors: &[ActorView]) {
    let ensembles = actors.iter().filter(|actor| actor.path.ends_with("/ensemble"));
    let states: Vec<Value> =
        ensembles.filter_map(|actor| serde_json::from_str(actor.state.as_deref()?).ok()).collect();
    // A breaker exists only after its detector's first call.
    let is_tripped = |state: &&Value, detector: &str| {
        state["breakers"][detector]["state"].as_str().is_some_and(|state| state != "closed")
    };
    let shards = DetectorKind::ALL.map(|kind| {
        let tripped = states.iter().filter(|state| is_tripped(state, kind.name())).count();
        ([("detector", kind.name())], tripped as f64)
    });
    let shards = shards.iter().map(|(label, tripped)| (&label[..], *tripped));
    let help = "Shards (entity partitions) that skip this detector after failures or timeouts.";
    metrics.add(("detector_shards_out", "gauge", help), shards);
}

fn write_actors(metrics: &mut Metrics, actors: &[ActorView]) {
    let labels: Vec<_> = actors.iter().map(|actor| ([("actor", &*actor.path)], actor)).collect();
    let all = |value: fn(&ActorView) -> Option<f64>| {
        labels.iter().filter_map(move |(label, actor)| Some((&label[..], value(actor)?)))
    };
    let up = all(|actor| Some(f64::from(u8::from(actor.status.name() == "up"))));
    metrics.add(("actor_up", "gauge", "Whether the actor is running."), up);
    let restarts = all(|actor| Some(actor.restarts as f64));
    metrics.add(("actor_restarts_total", "counter", "Restarts of the actor."), restarts);
    let waiting = all(|actor| Some(actor.mailbox?.depth as f64));
    metrics.add(("actor_mailbox_messages", "gauge", "Messages queued for the actor."), waiting);
    let handled = all(|actor| Some(actor.mailbox?.handled as f64));
    metrics.add(("actor_messages_total", "counter", "Messages handled by the actor."), handled);
    let help = "Recent mean time to handle one message.";
    let time = all(|actor| Some(actor.mailbox?.handling_ms / 1_000.0));
    metrics.add(("actor_handling_seconds", "gauge", help), time);
}

impl ApiState {
    async fn count_open_findings(&self) -> Result<Vec<(String, u64)>, Problem> {
        let (mut all, mut more_severe) = (Vec::new(), 0);
        for severity in Severity::ALL.into_iter().rev() {
            let query = FindingQuery {
                open: true,
                severity: Some(severity),
                limit: 0,
                ..Default::default()
            };
            let matching = self.findings.list(query).await?.matching;
            // Findings may change between two queries.
            all.push((severity_name(severity), matching.saturating_sub(more_severe)));
            more_severe = matching;
        }
        Ok(all)
    }
}

/// Get Prometheus metrics
///
/// Returns this node's metrics in the Prometheus text format.
#[utoipa::path(
    get,
    path = "/metrics",
    tag = "node",
    responses((status = 200, description = "The node's metrics.", body = String,
               content_type = "text/plain")),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn read_metrics(
    api: SharedState,
) -> Result<([(HeaderName, &'static str); 1], String), Problem> {
    let mut metrics = Metrics::default();
    if let (Some(status), FindingSource::Cluster(cluster, local)) =
        (api.control.status(), &api.findings)
    {
        write_node(&mut metrics, &status, api.control.health());
        write_open(&mut metrics, &api.count_open_findings().await?);
        let (owned, ownerless) = api.control.read(|log| {
            let count = |owner| log.workloads().all().values().filter(|w| w.owner == owner).count();
            (count(Some(status.id)), count(None))
        })?;
        metrics.one(("workloads_owned", "gauge", "Workloads owned by this node."), owned as f64);
        metrics.one(("workloads_ownerless", "gauge", "Unowned workloads."), ownerless as f64);
        if let Ok(health) = local.health().await {
            write_health(&mut metrics, &health, api.clock.wall());
        }
        for node in cluster.actors(Some(&status.name), true).await? {
            if let Some((events, attacks)) = event_counts(&node) {
                metrics.one(("events_total", "counter", "Events analyzed."), events as f64);
                let help = "Events classified as malicious.";
                metrics.one(("attacks_total", "counter", help), attacks as f64);
            }
            let actors = node.actors.as_deref().unwrap_or_default();
            write_actors(&mut metrics, actors);
            write_detectors(&mut metrics, actors);
        }
    }
    if let Some(staleness) = api.control.staleness() {
        let help = "Time since the last heartbeat of the member that has been silent longest.";
        metrics.one(("silence_seconds", "gauge", help), staleness as f64 / 1_000.0);
    }
    if let Some(free_bytes) = api.audit_file.as_ref().and_then(AuditFile::free_bytes) {
        let help = "Free space on the data directory's disk.";
        metrics.one(("disk_free_bytes", "gauge", help), free_bytes as f64);
    }
    let help = "Open event streams.";
    metrics.one(("api_streams", "gauge", help), api.hub.open_streams() as f64);
    let help = "Resident memory size.";
    metrics.one(("memory_bytes", "gauge", help), memory_mib() * 1_048_576.0);
    let help = "CPU time used.";
    metrics.one(("cpu_seconds_total", "counter", help), cpu_time().as_secs_f64());
    api.monitor.metrics(&mut metrics);
    Ok(([(CONTENT_TYPE, TEXT_FORMAT)], metrics.finish()))
}
