//! Endpoints to list, explain and triage findings, singly or in bulk.

use super::Shared;
use super::body::{Object, ids};
use super::cursor::{position, read_position};
use super::limits::{IDS, PAGE};
use super::problem::Problem;
use admin::changes;
use axum::Json;
use axum::extract::{Path, Query, State};
use axum::http::header::{ETAG, HeaderMap, IF_MATCH, IF_NONE_MATCH};
use axum::http::{HeaderName, HeaderValue, StatusCode};
use axum::response::{AppendHeaders, IntoResponse, Response};
use cluster::control::CONFLICT;
use cluster::replication::{Query as Wanted, Rank, Record, Said};
use detection::calibration::Budget;
use pipeline::explanation::Depth;
use pipeline::findings::view::ThreatView;
use pipeline::findings::{FindingRef, Stored, parse_finding_id};
use regions::threats::Status;
use report::evidence::rules_json;
use report::terminal::incident_json;
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::{Value, json};
use std::sync::Arc;
use threat::{Classification, Severity, ThreatId};
use utoipa::{IntoParams, ToSchema};

/// Filters and pagination for a list of findings.
#[derive(Debug, Default, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub struct Filter {
    /// The minimum severity: `informational`, `low`, `medium`, `high` or `critical`.
    severity: Option<String>,
    /// Exclude closed findings.
    #[serde(default)]
    open: bool,
    /// Only findings whose host, account or source name contains this text.
    entity: Option<String>,
    /// The page size. Defaults to 100.
    #[param(minimum = 1, maximum = 1000)]
    limit: Option<u32>,
    /// The `next_cursor` of the previous page.
    cursor: Option<String>,
}

impl Filter {
    pub(super) fn wanted(&self) -> Result<Wanted, Problem> {
        let limit = self.limit.unwrap_or(100);
        if !PAGE.contains(&limit) {
            let detail = format!("limit: {} to {}", PAGE.start(), PAGE.end());
            return Err(Problem::new(StatusCode::BAD_REQUEST, detail));
        }
        Ok(Wanted {
            severity: self.severity.as_deref().map(severity).transpose()?,
            open: self.open,
            entity: self.entity.clone(),
            after: self.cursor.as_deref().map(read_position::<Rank>).transpose()?,
            most: limit,
            ..Wanted::default()
        })
    }
}

pub(super) fn severity(text: &str) -> Result<Severity, Problem> {
    Severity::parse(text).ok_or_else(|| {
        let levels = Severity::ALL.map(|level| level.name().to_lowercase()).join(", ");
        Problem::new(StatusCode::BAD_REQUEST, format!("{text:?} is no severity: use {levels}"))
    })
}

/// A page of findings.
#[derive(Serialize, ToSchema)]
pub struct Findings {
    /// The findings, ordered by severity and then by recency.
    threats: Vec<ThreatView>,
    /// The cursor for the next page; null on the last page.
    next_cursor: Option<String>,
    /// The number of matching findings on this and later pages.
    matching: u64,
    /// The total number of stored findings.
    known: u64,
    /// The node that served the query.
    node: String,
}

/// List findings
#[utoipa::path(
    get,
    path = "/api/v1/findings",
    tag = "findings",
    params(Filter),
    responses((status = 200, description = "A page of them.", body = Findings)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn findings(
    State(api): State<Arc<Shared>>,
    Query(filter): Query<Filter>,
) -> Result<Json<Findings>, Problem> {
    let found = api.findings.threats(filter.wanted()?).await?;
    let more = found.matching > found.records.len() as u64;
    let next_cursor = found.records.last().filter(|_| more).map(|r| position(&Rank::of(r)));
    let threats = found.records.iter().map(ThreatView::from).collect();
    let (matching, known, node) = (found.matching, found.known, found.node);
    Ok(Json(Findings { threats, next_cursor, matching, known, node }))
}

/// Returns a finding's ETag: a hash of its triage state, then a hash of the whole finding.
fn tag(view: &ThreatView) -> String {
    let half = |text: Vec<u8>| blake3::hash(&text).to_hex()[..16].to_owned();
    let said = serde_json::to_vec(&view.handled()).unwrap_or_default();
    format!("\"{}-{}\"", half(said), half(serde_json::to_vec(view).unwrap_or_default()))
}

/// Returns whether the triage state is unchanged since `known` was issued. New events do not count
/// as a change.
fn is_as_said(known: &HeaderValue, view: &ThreatView) -> bool {
    let said = |tag: &str| tag.split('-').next().map(str::to_owned);
    known.to_str().is_ok_and(|known| said(known) == said(&tag(view)))
}

pub(super) fn named(id: &str) -> Result<FindingRef, Problem> {
    parse_finding_id(id).map_err(|error| Problem::new(StatusCode::BAD_REQUEST, error.to_string()))
}

fn tagged(view: ThreatView) -> (AppendHeaders<[(HeaderName, String); 1]>, Json<ThreatView>) {
    (AppendHeaders([(ETAG, tag(&view))]), Json(view))
}

/// Show a finding
#[utoipa::path(
    get,
    path = "/api/v1/findings/{id}",
    tag = "findings",
    params(("id" = String, Path, description = "Its id, or the first six digits or more.")),
    responses(
        (status = 200, description = "It, with an `ETag`.", body = ThreatView),
        (status = 304, description = "It is as `If-None-Match` has it."),
    ),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn finding(
    State(api): State<Arc<Shared>>,
    Path(id): Path<String>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let (_, record) = api.findings.threat(&named(&id)?).await?;
    let view = ThreatView::from(&record);
    if headers.get(IF_NONE_MATCH).is_some_and(|known| known.as_bytes() == tag(&view).as_bytes()) {
        return Ok(StatusCode::NOT_MODIFIED.into_response());
    }
    Ok(tagged(view).into_response())
}

/// Explain a finding
///
/// Returns stored verdicts with their votes, distinguishing features and model explanations, as
/// printed by `watchfire explain --output json`. `matched_rules` lists every matching rule with its
/// technique and most severe example. `missing` lists unreachable nodes.
#[utoipa::path(
    get,
    path = "/api/v1/findings/{id}/explanation",
    tag = "findings",
    params(("id" = String, Path, description = "Its id, or the first six digits or more.")),
    responses((status = 200, description = "Why it was reported.", body = Object)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn explanation(
    State(api): State<Arc<Shared>>,
    Path(id): Path<String>,
) -> Result<Json<Value>, Problem> {
    let (_, record) = api.findings.threat(&named(&id)?).await?;
    let depth = Depth { budget: Budget::PerMillion(10.0), verify: false };
    let (explained, missing) = api.findings.explain(record.id, &depth).await?;
    let examples = explained
        .iter()
        .map(|one| json!({ "verdict": Stored::from(&one.example), "models": one.models }));
    let examples: Vec<Value> = examples.collect();
    let threat = ThreatView::from(&record);
    let rules = rules_json(explained.iter().map(|one| &one.example));
    Ok(Json(json!({
        "threat": threat, "examples": examples, "matched_rules": rules, "missing": missing,
    })))
}

/// The triage status of a finding.
#[derive(Clone, Copy, Debug, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
enum Stands {
    Open,
    InProgress,
    Closed,
}

/// The analyst's classification of a finding.
#[derive(Clone, Copy, Debug, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum Turned {
    TruePositive,
    FalsePositive,
}

/// A triage update. Only the given fields change; `null` clears a field.
#[derive(Clone, Debug, Default, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Change {
    /// The triage status.
    status: Option<Stands>,
    /// The assigned user.
    #[serde(default, deserialize_with = "given")]
    #[schema(value_type = Option<String>)]
    assignee: Option<Option<String>>,
    /// The classification, which is used as a training label.
    #[serde(default, deserialize_with = "given")]
    #[schema(value_type = Option<Turned>)]
    classification: Option<Option<Turned>>,
    /// A severity that overrides the detected one.
    #[serde(default, deserialize_with = "given")]
    #[schema(value_type = Option<String>, example = "high")]
    severity: Option<Option<String>>,
}

/// Distinguishes a `null` field from an absent one.
fn given<'de, D: Deserializer<'de>, T: Deserialize<'de>>(
    deserializer: D,
) -> Result<Option<Option<T>>, D::Error> {
    Option::deserialize(deserializer).map(Some)
}

impl Change {
    /// Returns the names of the fields that are present.
    pub(super) fn fields(&self) -> Vec<&'static str> {
        let given = [
            ("status", self.status.is_some()),
            ("assignee", self.assignee.is_some()),
            ("classification", self.classification.is_some()),
            ("severity", self.severity.is_some()),
        ];
        given.into_iter().filter(|(_, given)| *given).map(|(name, _)| name).collect()
    }

    fn said(self) -> Result<Said, Problem> {
        let status = self.status.map(|status| match status {
            Stands::Open => Status::Open,
            Stands::InProgress => Status::InProgress,
            Stands::Closed => Status::Closed,
        });
        let classification = self.classification.map(|turned| {
            turned.map(|turned| match turned {
                Turned::TruePositive => Classification::TruePositive,
                Turned::FalsePositive => Classification::FalsePositive,
            })
        });
        let level = |level: Option<String>| level.as_deref().map(severity).transpose();
        let said = Said {
            status,
            assignee: self.assignee.map(|name| name.map(Into::into)),
            classification,
            severity: self.severity.map(level).transpose()?,
        };
        if said == Said::default() {
            let detail = "say what changes: status, assignee, classification or severity";
            return Err(Problem::new(StatusCode::UNPROCESSABLE_ENTITY, detail));
        }
        Ok(said)
    }
}

/// Triage a finding
///
/// With `If-Match`, the update fails if the finding has been triaged since the ETag was issued; new
/// events do not count. Of concurrent updates with the same ETag, on any nodes, exactly one
/// succeeds.
#[utoipa::path(
    patch,
    path = "/api/v1/findings/{id}",
    tag = "findings",
    params(("id" = String, Path, description = "Its id, or the first six digits or more.")),
    request_body = Change,
    responses(
        (status = 200, description = "It as it is now, on the disk of a node.", body = ThreatView),
        (status = 412, description = "It is not as `If-Match` has it.", body = Problem,
         content_type = "application/problem+json"),
    ),
    extensions(("x-permission" = json!("threats:write"))),
)]
pub async fn triage(
    State(api): State<Arc<Shared>>,
    Path(id): Path<String>,
    headers: HeaderMap,
    Json(Object(change)): Json<Object<Change>>,
) -> Result<impl IntoResponse, Problem> {
    let said = change.said()?;
    // Makes the read and the update atomic on this node.
    let _alone = api.triage.lock().await;
    let (_, record) = api.findings.threat(&named(&id)?).await?;
    let view = ThreatView::from(&record);
    let conflict = || Problem::new(StatusCode::PRECONDITION_FAILED, CONFLICT);
    let condition = headers.get(IF_MATCH).filter(|known| *known != "*");
    if condition.is_some_and(|known| !is_as_said(known, &view)) {
        return Err(conflict());
    }
    let changed: Record = match &api.findings {
        _ if changes(&record, &said).is_empty() => record,
        admin::Findings::Cluster(_, node) if condition.is_some() => {
            node.handle_if(record, &said).await?.ok_or_else(conflict)?
        }
        findings => findings.handle(record, &said).await?.record,
    };
    Ok(tagged(ThreatView::from(&changed)))
}

/// A triage update for many findings.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Many {
    /// Up to 10,000 full finding IDs.
    #[schema(value_type = Vec<String>, min_items = 1, max_items = 10_000)]
    #[serde(deserialize_with = "ids")]
    pub(super) ids: Vec<ThreatId>,
    /// The update to apply to each finding.
    #[schema(value_type = Change)]
    pub(super) change: Object<Change>,
}

/// The result of a bulk triage update.
#[derive(Serialize, ToSchema)]
pub struct Done {
    /// The number of findings that are in the requested state.
    changed: usize,
    /// The findings that could not be updated.
    failed: Vec<NotDone>,
}

/// A finding that could not be updated.
#[derive(Serialize, ToSchema)]
struct NotDone {
    /// The finding's ID.
    id: String,
    /// The error message.
    detail: String,
}

/// Triage findings in bulk
///
/// The request is idempotent: findings already in the requested state are left unchanged.
#[utoipa::path(
    post,
    path = "/api/v1/findings/changes",
    tag = "findings",
    request_body = Many,
    responses((status = 200, description = "What became of each.", body = Done)),
    extensions(("x-permission" = json!("threats:write"))),
)]
pub async fn triage_many(
    State(api): State<Arc<Shared>>,
    Json(Object(Many { mut ids, change: Object(change) })): Json<Object<Many>>,
) -> Result<Json<Done>, Problem> {
    ids.sort_unstable();
    ids.dedup();
    if !IDS.contains(&ids.len()) {
        let detail = format!("ids: {} to {}", IDS.start(), IDS.end());
        return Err(Problem::new(StatusCode::UNPROCESSABLE_ENTITY, detail));
    }
    let count = ids.len();
    let failed = api.findings.handle_all(ids, &change.said()?).await;
    let told = |(id, why): &(ThreatId, admin::Error)| NotDone {
        id: id.to_string(),
        detail: why.to_string(),
    };
    let failed: Vec<NotDone> = failed.iter().map(told).collect();
    Ok(Json(Done { changed: count - failed.len(), failed }))
}

/// Pagination for the list of incidents.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct IncidentPage {
    /// The maximum number of incidents; all by default.
    limit: Option<u32>,
    /// The number of incidents to skip.
    offset: Option<u32>,
}

/// List incidents
///
/// Returns open findings grouped into incidents, with recommended next steps, as printed by
/// `watchfire threats incidents --output json`. The `X-Total-Count` header holds the total across
/// all pages. `X-Findings-Omitted` counts the least severe findings beyond the 10,000 that are
/// grouped.
#[utoipa::path(
    get,
    path = "/api/v1/incidents",
    tag = "findings",
    params(IncidentPage),
    responses((status = 200, description = "The most severe first.", body = [Object])),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn incidents(
    State(api): State<Arc<Shared>>,
    Query(IncidentPage { limit, offset }): Query<IncidentPage>,
) -> Result<impl IntoResponse, Problem> {
    let (all, omitted) = api.findings.incidents().await?;
    let page =
        all.iter().skip(offset.unwrap_or(0) as usize).take(limit.unwrap_or(u32::MAX) as usize);
    let counts = [("x-total-count", all.len() as u64), ("x-findings-omitted", omitted)];
    Ok((AppendHeaders(counts), Json(page.map(incident_json).collect::<Vec<Value>>())))
}
