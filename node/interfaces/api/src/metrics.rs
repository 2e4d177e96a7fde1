//! The node's Prometheus metrics. They follow Prometheus conventions: base units, and no labels of
//! unbounded cardinality.

use super::precision::write_precision;
use super::problem::Problem;
use super::{ApiState, SharedState};
use actor_admin::message::HealthView;
use admin::FindingSource;
use audit_log::adapters::log_file::AuditFile;
use axum::http::HeaderName;
use axum::http::header::CONTENT_TYPE;
use cluster::control::NodeStatus;
use cluster::replication::FindingQuery;
use domain::{Severity, Timestamp};
use host::usage::{cpu_time, memory_mib};
use http_server::control::Availability;
use observability::{Metrics, counter, gauge};
use pipeline::findings::view::severity_name;
use std::sync::Weak;

const TEXT_FORMAT: &str = "text/plain; version=0.0.4";

fn write_node(metrics: &mut Metrics, status: &NodeStatus, availability: Availability) {
    let Availability { serving, durable } = availability;
    let version =
        [("version", host::VERSION), ("node", &*status.name), ("region", &*status.region)];
    metrics.add(gauge("info", "Version, name and region of the node."), [(&version[..], 1.0)]);
    let read = |is_set: bool| f64::from(is_set);
    metrics.one(gauge("serving", "Whether the node serves requests."), read(serving));
    let help = "Whether a quorum is available to make writes durable.";
    metrics.one(gauge("durable", help), read(durable));

    let is_leader = status.leader == Some(status.id);
    metrics.one(gauge("raft_is_leader", "Whether this is the Raft leader."), read(is_leader));
    let help = "Current Raft term.";
    metrics.one(gauge("raft_term", help), status.term as f64);
    let help = "Index of the last applied control log entry.";
    metrics.one(gauge("raft_applied_index", help), status.applied as f64);
    let help = "Index of the last control log entry stored on the node.";
    metrics.one(gauge("raft_last_log_index", help), status.last_log as f64);

    let help = "Peer connections refused before or after authentication.";
    let refused = status.connections.refused as f64;
    metrics.one(counter("connections_refused_total", help), refused);
}

/// Adds the state of the node's replica of the findings.
fn write_replica(metrics: &mut Metrics, status: &NodeStatus) {
    let findings = &status.threats;
    metrics.one(gauge("threats", "Findings stored on the node."), findings.records as f64);
    let help = "Findings dropped because the store was full.";
    metrics.one(counter("threats_turned_away_total", help), findings.turned_away as f64);
    let help = "Closed findings removed after their retention period.";
    metrics.one(counter("findings_expired_total", help), findings.collected as f64);
    let help = "Finding changes not yet replicated to other nodes.";
    metrics.one(gauge("threats_untold", help), findings.unsent as f64);

    let name = |id: &u64| status.members.get(id).map_or("?", |member| &*member.name);
    let peers: Vec<_> =
        findings.peers.iter().map(|(id, peer)| ([("peer", name(id))], peer)).collect();
    let equal = peers.iter().map(|(label, peer)| (&label[..], f64::from(peer.equal)));
    let help = "Whether the peer's findings matched at the last sync.";
    metrics.add(gauge("threats_equal", help), equal);
}

/// Adds the counts of open findings, which are the same on all nodes.
fn write_open(metrics: &mut Metrics, open: &[(String, u64)]) {
    let labels: Vec<_> =
        open.iter().map(|(severity, count)| ([("severity", &**severity)], *count)).collect();
    let open = labels.iter().map(|(label, count)| (&label[..], *count as f64));
    let help = "Open findings; the same on all nodes.";
    metrics.add(gauge("threats_open", help), open);
}

/// Adds the number of health warnings and the certificate expiry time.
fn write_health(metrics: &mut Metrics, health: &HealthView, now: Timestamp) {
    let help = "Active health warnings; `watchfire cluster status` lists them.";
    metrics.one(gauge("warnings", help), health.warnings.len() as f64);
    if let Some(remaining) = health.certificate_secs {
        let help = "Expiry time of the node's certificate.";
        let end = now.secs() as f64 + remaining as f64;
        metrics.one(gauge("certificate_expiry_timestamp_seconds", help), end);
    }
}

/// Adds the resources that the process uses, and the load on its API.
fn write_usage(metrics: &mut Metrics, api: &ApiState) {
    if let Some(free_bytes) = api.audit_file.as_ref().and_then(AuditFile::free_bytes) {
        let help = "Free space on the data directory's disk.";
        metrics.one(gauge("disk_free_bytes", help), free_bytes as f64);
    }

    let help = "Open event streams.";
    metrics.one(gauge("api_streams", help), api.hub.open_streams() as f64);
    let help = "Resident memory size.";
    metrics.one(gauge("memory_bytes", help), memory_mib() * 1_048_576.0);
    let help = "CPU time used.";
    metrics.one(counter("cpu_seconds_total", help), cpu_time().as_secs_f64());
    let help = "Time until the response to an API request starts.";
    metrics.histograms("api_request_seconds", help, &api.request_times);
    api.engagement.write(metrics, api.now());
}

impl ApiState {
    /// Counts the open findings of each severity. A query selects a minimum severity, so each count
    /// is the difference from the previous query. A limit of 0 fetches only the count.
    async fn count_open_findings(&self) -> Result<Vec<(String, u64)>, Problem> {
        let mut counts = Vec::new();
        let mut more_severe = 0;
        for severity in Severity::ALL.into_iter().rev() {
            let query = FindingQuery {
                open: true,
                severity: Some(severity),
                limit: 0,
                ..Default::default()
            };
            let matching = self.findings.list(query).await?.matching;
            // Findings may change between two queries.
            counts.push((severity_name(severity), matching.saturating_sub(more_severe)));
            more_severe = matching;
        }
        Ok(counts)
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
    if let (Some(status), FindingSource::Cluster { node: local, .. }) =
        (api.control.status(), &api.findings)
    {
        write_node(&mut metrics, &status, api.control.health());
        write_replica(&mut metrics, &status);
        write_open(&mut metrics, &api.count_open_findings().await?);

        let (owned, ownerless) = api.control.read(|log| {
            let count = |owner| {
                log.workloads().all().values().filter(|workload| workload.owner == owner).count()
            };
            (count(Some(status.id)), count(None))
        })?;
        metrics.one(gauge("workloads_owned", "Workloads owned by this node."), owned as f64);
        metrics.one(gauge("workloads_ownerless", "Unowned workloads."), ownerless as f64);

        if let Ok(health) = local.health().await {
            write_health(&mut metrics, &health, api.clock.wall());
        }
    }

    if let Some(findings) = api.replica.get().and_then(Weak::upgrade) {
        write_precision(&mut metrics, &findings).await;
    }
    if let Some(staleness) = api.control.staleness() {
        let help = "Time since the last heartbeat of the member that has been silent longest.";
        metrics.one(gauge("silence_seconds", help), staleness as f64 / 1_000.0);
    }
    write_usage(&mut metrics, &api);

    api.monitor.metrics(&mut metrics);
    Ok(([(CONTENT_TYPE, TEXT_FORMAT)], metrics.finish()))
}
