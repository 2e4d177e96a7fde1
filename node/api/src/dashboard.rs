//! The numbers of a dashboard, in one answer.

use super::Shared;
use super::problem::Problem;
use axum::Json;
use axum::extract::State;
use cluster::replication::Query;
use forecast::{Measure, Subject};
use pipeline::findings::view::{ThreatView, level};
use report::terminal::incident_json;
use serde::Serialize;
use serde_json::Value;
use std::collections::BTreeMap;
use std::sync::Arc;
use utoipa::ToSchema;

/// Findings and incidents that are shown.
const TOP: usize = 10;

/// Hours that are looked back.
const DAY: i64 = 24;

/// What a dashboard shows.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct Metrics {
    /// What was counted lately.
    real_time_stats: Statistics,
    /// The most severe open findings.
    top_threats: Vec<ThreatView>,
    /// How it runs.
    performance_metrics: Performance,
    /// What waits for a person.
    alert_summary: Alerts,
}

/// What was counted in the last 24 hours, by the times of the events.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
struct Statistics {
    /// Events that have a verdict.
    events: u64,
    /// Those that were judged to be threats.
    attacks: u64,
    /// Threats that were not known before.
    new_threats: u64,
    /// Threats that are kept.
    known_threats: u64,
}

/// How it runs.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
struct Performance {
    /// Events a second in the last full hour.
    events_per_second: f64,
    /// Nodes that answer.
    nodes_up: usize,
    /// All nodes.
    nodes: usize,
    /// Whether a majority keeps what is told now.
    durable: bool,
}

/// What waits for a person.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
struct Alerts {
    /// Open incidents.
    incidents: usize,
    /// Their number by severity.
    by_severity: BTreeMap<String, usize>,
    /// The most severe, as `/api/v1/incidents` has them.
    #[schema(value_type = Vec<Object>)]
    most_severe: Vec<Value>,
}

/// Get the numbers of a dashboard
#[utoipa::path(
    get,
    path = "/api/threat/dashboard-metrics",
    tag = "findings",
    responses((status = 200, description = "As things are now.", body = Metrics)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn metrics(State(api): State<Arc<Shared>>) -> Result<Json<Metrics>, Problem> {
    let now = api.clock.wall().hour();
    let history = api.findings.history(now - DAY..now + 1).await?;
    let sum = |measure, hours| history.counts(&Subject::all(measure), hours).sum::<u64>();
    let day = |measure| sum(measure, now + 1 - DAY..now + 1);
    let open = Query { open: true, most: TOP as u32, ..Query::default() };
    let open = api.findings.threats(open).await?;
    let (incidents, _) = api.findings.incidents().await?;
    let mut by_severity = BTreeMap::new();
    for incident in &incidents {
        *by_severity.entry(level(incident.severity)).or_default() += 1;
    }
    let (nodes_up, nodes, durable) = match api.findings.cluster() {
        // A run of `detect` has no others.
        None => (1, 1, true),
        Some(cluster) => {
            let all = cluster.statuses().await?;
            let up = all.values().flatten().count();
            (up, all.len(), all.values().flatten().any(|status| status.durable))
        }
    };
    Ok(Json(Metrics {
        real_time_stats: Statistics {
            events: day(Measure::Events(None)),
            attacks: day(Measure::Attacks(None)),
            new_threats: day(Measure::Threats(None)),
            known_threats: open.known,
        },
        top_threats: open.records.iter().map(ThreatView::from).collect(),
        performance_metrics: Performance {
            events_per_second: sum(Measure::Events(None), now - 1..now) as f64 / 3_600.0,
            nodes_up,
            nodes,
            durable,
        },
        alert_summary: Alerts {
            incidents: incidents.len(),
            by_severity,
            most_severe: incidents.iter().take(TOP).map(incident_json).collect(),
        },
    }))
}
