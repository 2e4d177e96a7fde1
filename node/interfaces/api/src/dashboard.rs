//! Endpoint that returns all dashboard metrics in one response.

use super::SharedState;
use super::problem::Problem;
use admin::{ClusterClient, IncidentView};
use axum::Json;
use axum::extract::Query;
use cluster::replication::FindingQuery;
use datapath::analytics::inspection::NodePerformance;
use forecast::{Measure, Subject};
use pipeline::findings::view::{FindingView, severity_name};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use utoipa::{IntoParams, ToSchema};

const TOP_COUNT: usize = 10;

const HOURS_PER_DAY: i64 = 24;

/// Narrows the dashboard metrics.
#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct DashboardQuery {
    /// Only the counts and nodes of this region. Findings and incidents belong to no region.
    region: Option<String>,
}

/// Dashboard metrics.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct DashboardMetrics {
    /// Counts for the last 24 hours.
    real_time_stats: Statistics,
    /// The most severe open findings.
    top_threats: Vec<FindingView>,
    /// Throughput and cluster health.
    performance_metrics: Performance,
    /// Incidents that need attention.
    alert_summary: AlertSummary,
}

/// Counts for the last 24 hours, by event time.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
struct Statistics {
    /// Events analyzed.
    events: u64,
    /// Events classified as malicious.
    attacks: u64,
    /// New findings.
    new_threats: u64,
    /// All stored findings.
    known_threats: u64,
}

/// Throughput and cluster health.
#[derive(Default, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
struct Performance {
    /// The events analyzed per second, over the last ten seconds. For `detect --serve`, over the
    /// last full hour of event time.
    events_per_second: f64,
    /// The 95th percentile of the time to score a batch, at the slowest node. Null while idle.
    latency_p95_ms: Option<f64>,
    /// The CPU use of all nodes, in percent of one core.
    cpu_percent: f64,
    /// The resident memory of all nodes.
    memory_bytes: u64,
    /// The figures of each reachable node.
    by_node: BTreeMap<String, NodePerformance>,
    /// The number of reachable nodes.
    nodes_up: usize,
    /// The total number of nodes.
    nodes: usize,
    /// Whether a quorum is available to make writes durable.
    durable: bool,
}

/// Incidents that need attention.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
struct AlertSummary {
    /// The number of open incidents.
    incidents: usize,
    /// The number of open incidents per severity.
    by_severity: BTreeMap<String, usize>,
    /// The most severe incidents.
    most_severe: Vec<IncidentView>,
}

async fn cluster_performance(
    cluster: &ClusterClient,
    members: &BTreeSet<String>,
) -> Result<Performance, Problem> {
    let (mut statuses, mut by_node) =
        tokio::try_join!(cluster.statuses_without_digests(), cluster.performance())?;
    statuses.retain(|name, _| members.contains(name));
    by_node.retain(|name, _| members.contains(name));

    Ok(Performance {
        events_per_second: by_node.values().map(|node| node.events_per_second).sum(),
        latency_p95_ms: by_node.values().filter_map(|node| node.latency_p95_ms).reduce(f64::max),
        cpu_percent: by_node.values().map(|node| node.cpu_percent).sum(),
        memory_bytes: by_node.values().map(|node| node.memory_bytes).sum(),
        by_node,
        nodes_up: statuses.values().flatten().count(),
        nodes: statuses.len(),
        durable: statuses.values().flatten().any(|status| status.durable),
    })
}

/// Get dashboard metrics
#[utoipa::path(
    get,
    path = "/api/threat/dashboard-metrics",
    tag = "findings",
    params(DashboardQuery),
    responses((status = 200, description = "The current metrics.", body = DashboardMetrics)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn metrics(
    api: SharedState,
    Query(DashboardQuery { region }): Query<DashboardQuery>,
) -> Result<Json<DashboardMetrics>, Problem> {
    let members = api.members_of(region.as_deref())?;
    // Times are in hours since the Unix epoch. A day ends with the current, incomplete hour.
    let now = api.clock.wall().hour();
    let history = api.findings.history(now - HOURS_PER_DAY..now + 1).await?;
    let subject = |measure| Subject { region: region.clone(), ..Subject::all(measure) };
    let sum = |measure, hours| history.counts(&subject(measure), hours).sum::<u64>();
    let day = |measure| sum(measure, now + 1 - HOURS_PER_DAY..now + 1);

    let open = FindingQuery { open: true, limit: TOP_COUNT as u32, ..FindingQuery::default() };
    let open = api.findings.list(open).await?;
    let incidents = api.incident_list().await?;
    let mut by_severity = BTreeMap::new();
    for incident in incidents.open() {
        *by_severity.entry(severity_name(incident.summary.severity)).or_default() += 1;
    }

    let performance_metrics = match api.findings.cluster() {
        Some(cluster) => cluster_performance(cluster, &members).await?,
        // A standalone `detect` run is a single node.
        None => Performance {
            events_per_second: sum(Measure::Events(None), now - 1..now) as f64 / 3_600.0,
            memory_bytes: (host::usage::memory_mib() * 1_048_576.0) as u64,
            nodes_up: 1,
            nodes: 1,
            durable: true,
            ..Performance::default()
        },
    };

    Ok(Json(DashboardMetrics {
        real_time_stats: Statistics {
            events: day(Measure::Events(None)),
            attacks: day(Measure::Attacks(None)),
            new_threats: day(Measure::Findings(None)),
            known_threats: open.total,
        },
        top_threats: open.records.iter().map(FindingView::from).collect(),
        performance_metrics,
        alert_summary: AlertSummary {
            incidents: incidents.open().count(),
            by_severity,
            most_severe: incidents.open().take(TOP_COUNT).map(Into::into).collect(),
        },
    }))
}
