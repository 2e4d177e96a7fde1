//! Logs that programs send: judged before they are acknowledged.

use super::Shared;
use super::problem::Problem;
use super::upload::Upload;
use axum::Json;
use axum::extract::{Query, State};
use axum::http::StatusCode;
use cluster::replication::Record;
use datapath::message::Durability;
use detection::incidents::group;
use detection::tally::Names;
use ingest::gateway::Outcome;
use pipeline::findings::view::ThreatView;
use report::terminal::incident_json;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::BTreeMap;
use std::sync::Arc;
use threat::ThreatClass;
use threat::entity::Entity;
use utoipa::{IntoParams, ToSchema};

/// How records are taken.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub struct Wanted {
    /// What the answer promises: that verdicts are on one disk (`local`, the usual), on two of the
    /// region (`region`), or in two regions (`global`).
    durability: Option<String>,
    /// The zone of timestamps that name none: an offset such as `-05:00`, or an IANA name.
    #[serde(rename = "timezone")]
    #[param(rename = "timezone")]
    _timezone: Option<String>,
}

/// What became of records.
#[derive(Serialize, ToSchema)]
pub struct Taken {
    /// Events that have a verdict.
    events: u64,
    /// Records that could not be read.
    set_aside: u64,
    /// Some of them.
    examples: Vec<SetAside>,
    /// Those of `events` that no parser or rule covers, by the program that wrote them.
    unrecognised: BTreeMap<String, u64>,
}

/// A record that could not be read.
#[derive(Serialize, ToSchema)]
struct SetAside {
    /// Its line.
    line: u64,
    /// Why.
    reason: String,
    /// How it begins.
    begins: String,
}

/// Send records of a log
///
/// The body has whole records as they lie in a file, in any format that Watchfire reads, such as
/// JSON lines, syslog, Zeek, or CSV with its header, packed by gzip or not. The answer comes when
/// all of them have verdicts; what they tell is among the findings a moment later. A retry with
/// the same `Idempotency-Key` header and body is analyzed once, at any node.
#[utoipa::path(
    post,
    path = "/api/v1/logs",
    tag = "logs",
    params(Wanted),
    request_body(content = String, content_type = "application/octet-stream"),
    responses(
        (status = 200, description = "What became of them.", body = Taken),
        (status = 422, description = "No record could be parsed.", body = Problem),
    ),
    extensions(("x-permission" = json!("events:write"))),
)]
pub async fn send(Query(wanted): Query<Wanted>, upload: Upload) -> Result<Json<Taken>, Problem> {
    let durability = wanted.durability.as_deref().unwrap_or(Durability::Local.name());
    let invalid = |e: String| upload.refuse(Problem::new(StatusCode::BAD_REQUEST, e));
    let outcome = analyze(&upload, durability.parse().map_err(invalid)?).await?;
    let example = |(line, reason, begins)| SetAside { line, reason, begins };
    Ok(Json(Taken {
        events: outcome.counts.events,
        set_aside: outcome.counts.quarantined,
        examples: outcome.examples.into_iter().map(example).collect(),
        unrecognised: outcome.tally.unsupported.into_iter().collect(),
    }))
}

async fn analyze(upload: &Upload, durability: Durability) -> Result<Outcome, Problem> {
    let outcome = upload.submit(durability, &mut |_, _| ()).await?;
    match parse_failure(&outcome) {
        // Not 400, which syslog-ng retries forever.
        Some(detail) => Err(Problem::new(StatusCode::UNPROCESSABLE_ENTITY, detail)),
        None => Ok(outcome),
    }
}

/// Returns the cause if a request had records and none of them could be parsed.
pub fn parse_failure(outcome: &Outcome) -> Option<String> {
    let (line, reason, _) = outcome.examples.first().filter(|_| outcome.counts.events == 0)?;
    let count = outcome.counts.quarantined;
    Some(format!("no record could be parsed ({count} rejected); line {line}: {reason}"))
}

/// What records tell.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct Told {
    /// Events that have a verdict.
    events: u64,
    /// Records that could not be read.
    set_aside: u64,
    /// Threats that they are part of, the most severe first.
    threats: Vec<ThreatView>,
    /// The same as stories for people, with what to do, as `/api/v1/incidents` has them.
    #[schema(value_type = Vec<Object>)]
    incidents: Vec<Value>,
}

impl Shared {
    /// Has records judged, and tells what they are part of.
    async fn told(
        &self,
        upload: &Upload,
        wanted: impl Fn(&Record) -> bool,
    ) -> Result<Json<Told>, Problem> {
        let cluster = self.cluster()?;
        let outcome = analyze(upload, Durability::Local).await?;
        let mut found = cluster.found_in(&outcome.start).await?;
        found.retain(wanted);
        let threats: Vec<_> = found.iter().map(Record::threat).collect();
        Ok(Json(Told {
            events: outcome.counts.events,
            set_aside: outcome.counts.quarantined,
            threats: found.iter().map(ThreatView::from).collect(),
            incidents: group(&threats, &Names::default()).iter().map(incident_json).collect(),
        }))
    }
}

/// Judge records now
///
/// As `POST /api/v1/logs`; the answer has the threats that the records are part of.
#[utoipa::path(
    post,
    path = "/api/threat/detect-realtime",
    tag = "logs",
    request_body(content = String, content_type = "application/octet-stream"),
    responses((status = 200, description = "What they tell.", body = Told)),
    extensions(("x-permission" = json!("events:write"))),
)]
pub async fn detect(State(api): State<Arc<Shared>>, upload: Upload) -> Result<Json<Told>, Problem> {
    api.told(&upload, |_| true).await
}

/// Judge what accounts do
///
/// As `detect-realtime`; the answer has threats about accounts, and about hosts that behave unlike
/// themselves.
#[utoipa::path(
    post,
    path = "/api/threat/analyze-behavior",
    tag = "logs",
    request_body(content = String, content_type = "application/octet-stream"),
    responses((status = 200, description = "What they tell.", body = Told)),
    extensions(("x-permission" = json!("events:write"))),
)]
pub async fn behaviour(
    State(api): State<Arc<Shared>>,
    upload: Upload,
) -> Result<Json<Told>, Problem> {
    let is_behaviour = |record: &Record| {
        matches!(record.entity, Entity::User(_))
            || matches!(record.class, ThreatClass::InsiderMisuse | ThreatClass::Anomaly)
    };
    api.told(&upload, is_behaviour).await
}

/// Judge network traffic
///
/// As `detect-realtime`; the answer has threats that hosts are to the network, not what was done on
/// a host itself.
#[utoipa::path(
    post,
    path = "/api/threat/monitor-network",
    tag = "logs",
    request_body(content = String, content_type = "application/octet-stream"),
    responses((status = 200, description = "What they tell.", body = Told)),
    extensions(("x-permission" = json!("events:write"))),
)]
pub async fn network(
    State(api): State<Arc<Shared>>,
    upload: Upload,
) -> Result<Json<Told>, Problem> {
    let is_network =
        |record: &Record| matches!(record.entity, Entity::Host(_)) && !record.class.is_on_host();
    api.told(&upload, is_network).await
}
