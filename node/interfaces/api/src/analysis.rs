//! Routes that analyze records and return the result for each event, and account profiles.
//!
//! Unlike a dry run, they ingest the records. The three analysis routes differ only in the results
//! that they return, which a [`ChannelType`] selects.

use super::guard::require_permission;
use super::logs::{self, RejectedRecord, rejected_records};
use super::problem::Problem;
use super::upload::{Upload, too_many_records};
use super::{ApiState, SharedState};
use axum::extract::Path;
use axum::{Extension, Json};
use cluster::replication::{FindingQuery, ReplicatedFinding};
use coordination::control_log::access::AuthenticatedCaller;
use coordination::roles::Permission;
use datapath::analytics::inspection::{MAX_SCORED_EVENTS, ScoredEvent};
use datapath::protocol::message::Durability;
use domain::{EventClass, Timestamp};
use features::account::AccountProfile;
use http_server::stream_filter::ChannelType;
use incident_service::RiskQuery;
use incidents::Snapshot;
use incidents::grouping::group;
use incidents::risk::EntityRisk;
use ingest::protocols::join_lines;
use pipeline::findings::incident_view::IncidentSummary;
use pipeline::findings::view::FindingView;
use serde::de::IgnoredAny;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use std::collections::BTreeMap;
use std::sync::{Arc, Weak};
use utoipa::ToSchema;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

const MAX_ACCOUNT_FINDINGS: u32 = 20;

const MAX_USER_BYTES: usize = 256;

type Caller = Extension<AuthenticatedCaller>;
type AnalysisResult = Result<Json<DetectionResponse>, Problem>;

pub fn routes() -> OpenApiRouter<Arc<ApiState>> {
    OpenApiRouter::new()
        .routes(routes!(detect))
        .routes(routes!(behavior))
        .routes(routes!(network))
        .routes(routes!(account))
}

/// Events to analyze.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
struct AnalysisRequest {
    /// The records, in any supported format.
    #[serde(default)]
    events: Vec<SubmittedRecord>,
    /// The account to assess. It also applies to simple events that name none.
    user_id: Option<String>,
}

/// One log record.
#[derive(Deserialize, ToSchema)]
#[serde(untagged)]
enum SubmittedRecord {
    /// A line of a log.
    Line(String),
    /// A JSON record, or a simple event with fields such as `sourceIp` and `eventType`.
    #[schema(value_type = Object)]
    Fields(Map<String, Value>),
}

/// Matches any object with an `events` array. Such a body was meant as a request, so its parse
/// error is reported. Any other JSON is taken for a log record.
#[derive(Deserialize)]
struct RequestOutline {
    #[serde(rename = "events")]
    _events: Vec<IgnoredAny>,
}

impl AnalysisRequest {
    /// Returns `None` for a body that consists of the records themselves.
    fn parse(body: &[u8]) -> Result<Option<Self>, Problem> {
        if !body.trim_ascii_start().starts_with(b"{") {
            return Ok(None);
        }

        match serde_json::from_slice::<Self>(body) {
            Ok(request)
                if request.user_id.as_ref().is_some_and(|user| user.len() > MAX_USER_BYTES) =>
            {
                Err(Problem::invalid(format!("`userId` exceeds {MAX_USER_BYTES} bytes")))
            }
            Ok(request) => Ok(Some(request)),
            Err(error) if serde_json::from_slice::<RequestOutline>(body).is_ok() => {
                Err(Problem::invalid(format!("invalid request: {error}")))
            }
            Err(_) => Ok(None),
        }
    }

    /// Returns one line for each record.
    fn to_lines(&self, now: Timestamp) -> Result<Vec<u8>, Problem> {
        let line = |record: &SubmittedRecord| match record {
            SubmittedRecord::Line(line) => line.trim_end().replace(['\r', '\n'], " "),
            SubmittedRecord::Fields(fields) => {
                let mut fields = fields.clone();
                // These fields mark a simple event, which is written for this API rather than
                // copied from a log. It may leave its time and account to the request.
                if fields.contains_key("sourceIp") || fields.contains_key("eventType") {
                    fields.entry("timestamp").or_insert_with(|| formatting::time(now).into());
                    if let Some(user) = self.user_id.as_deref() {
                        fields.entry("userId").or_insert_with(|| user.into());
                    }
                }
                Value::Object(fields).to_string()
            }
        };
        join_lines(self.events.iter().map(line)).map_err(too_many_records)
    }
}

/// The remaining fields of an [`AnalysisRequest`] once its records have become lines.
#[derive(Default)]
struct RequestContext {
    user: Option<String>,
    /// The hash of the original body, by which a retry is recognized. The lines cannot serve for
    /// that, because missing timestamps are filled in with the current time.
    fingerprint: Option<blake3::Hash>,
}

/// The results for the submitted records.
#[derive(Default, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
struct DetectionResponse {
    /// The number of events analyzed.
    events: u64,
    /// The number of records that could not be parsed.
    #[serde(rename = "setAside")]
    rejected: u64,
    /// A sample of those records.
    examples: Vec<RejectedRecord>,
    /// The score and votes of each event.
    results: Vec<ScoredEvent>,
    /// The number of events whose results are unavailable. That is all of them in a request of
    /// more than 5,000 lines.
    results_omitted: u64,
    /// The findings that the records contributed to, most severe first.
    #[serde(rename = "threats")]
    findings: Vec<FindingView>,
    /// The same findings grouped into incidents, with recommended steps.
    incidents: Vec<IncidentSummary>,
    /// The assessment of `userId`, if the request names one.
    user: Option<AccountAssessment>,
}

/// The behavior of an account.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
struct AccountAssessment {
    /// The account's name.
    user_id: String,
    /// The account's risk from 0 to 100, as in `/api/v1/entities/{name}/risk`. Null if the caller
    /// may only send logs.
    score: Option<f64>,
    /// The level of `score`, as in that route: `low`, `medium` from 25, or `high` from 60.
    level: Option<&'static str>,
    /// The deviation from the profile that recent logons have accumulated. It halves every day.
    profile_deviation: f32,
    /// The profile, up to ten seconds old. Null if the account has not logged on, or if the
    /// caller may only send logs.
    profile: Option<AccountProfile>,
    /// The most severe open findings that involve the account.
    #[serde(rename = "threats")]
    findings: Vec<FindingView>,
}

const fn includes_class(kind: ChannelType, event: &ScoredEvent) -> bool {
    use EventClass::{Dns, Flow, Http, Tls};
    match kind {
        ChannelType::Behavior => event.user_id.is_some(),
        ChannelType::Network => matches!(event.class, Flow | Http | Dns | Tls),
        ChannelType::Threat | ChannelType::Custom => true,
    }
}

impl ApiState {
    /// Returns the snapshot that estimates the confidence of findings. It has no estimates outside
    /// a cluster, or while the node is stopping.
    pub(super) async fn assessed(&self) -> Arc<Snapshot> {
        match self.assessor.get().and_then(Weak::upgrade) {
            Some(incidents) => incidents.background_snapshot().await.unwrap_or_default(),
            None => Arc::default(),
        }
    }

    /// Gives each event the confidence of its finding among `records`.
    async fn add_confidence(
        &self,
        caller: &AuthenticatedCaller,
        events: &mut [ScoredEvent],
        records: &[ReplicatedFinding],
    ) {
        // An estimate would tell a mere sender of logs which attacks the analysts dismiss.
        let is_wanted = caller.role.allows(Permission::Read) && !records.is_empty();
        let snapshot = match self.assessor.get().and_then(Weak::upgrade) {
            Some(incidents) if is_wanted => incidents.prompt_snapshot().await,
            _ => None,
        };
        let estimate = |record| snapshot.as_ref()?.assessment.confidence(record);
        let by_finding: BTreeMap<_, _> =
            records.iter().map(|record| (record.id, estimate(record))).collect();

        for event in events {
            event.finding = event.finding.filter(|id| by_finding.contains_key(id));
            event.confidence = event.finding.and_then(|id| by_finding[&id]);
        }
    }

    /// Analyzes an upload, and returns the results and findings of one kind.
    async fn analyze(
        &self,
        caller: &AuthenticatedCaller,
        mut upload: Upload,
        kind: ChannelType,
    ) -> Result<DetectionResponse, Problem> {
        let now = self.wall();
        let convert = move |body: &[u8]| match AnalysisRequest::parse(body)? {
            Some(request) => {
                let lines = request.to_lines(now)?;
                let fingerprint = Some(blake3::hash(body));
                Ok((lines, RequestContext { user: request.user_id, fingerprint }))
            }
            None => Ok((body.to_vec(), RequestContext::default())),
        };
        let RequestContext { user, fingerprint } = upload.convert(convert).await?;
        upload.fingerprint = fingerprint;

        let mut response = DetectionResponse::default();
        if !upload.records.is_empty() {
            response = self.analyze_records(caller, upload, kind).await?;
        } else if user.is_some() {
            // Without records, this only looks up an account, which a role that may only send logs
            // must not do.
            require_permission(caller, Permission::Read)?;
        }

        if let Some(user) = user {
            let can_read = caller.role.allows(Permission::Read);
            response.user = Some(self.assess(user, &response.results, can_read).await?);
        }
        Ok(response)
    }

    async fn analyze_records(
        &self,
        caller: &AuthenticatedCaller,
        mut upload: Upload,
        kind: ChannelType,
    ) -> Result<DetectionResponse, Problem> {
        let cluster = self.cluster()?;
        // Scores are kept only for requests of up to `MAX_SCORED_EVENTS` lines.
        let mut lines = upload.records.split_inclusive(|byte| *byte == b'\n');
        upload.wants_scores = lines.nth(MAX_SCORED_EVENTS).is_none();
        let outcome = logs::analyze(&mut upload, Durability::Local).await?;

        let (mut records, mut results) = tokio::try_join!(
            cluster.findings_since(&outcome.start),
            cluster.event_scores(&outcome)
        )?;
        self.add_confidence(caller, &mut results, &records).await;

        let results_omitted = outcome.counts.events.saturating_sub(results.len() as u64);
        records.retain(|record| kind.includes(&record.entity, record.class));
        results.retain(|event| includes_class(kind, event));

        let findings: Vec<_> = records.iter().map(ReplicatedFinding::to_finding).collect();
        // Filings hold the names by which findings are grouped into incidents.
        let filings =
            if findings.is_empty() { Default::default() } else { self.findings.filings().await? };
        Ok(DetectionResponse {
            events: outcome.counts.events,
            rejected: outcome.counts.quarantined,
            examples: rejected_records(&outcome),
            results,
            results_omitted,
            findings: records.iter().map(FindingView::from).collect(),
            incidents: group(&findings, &filings).iter().map(IncidentSummary::from).collect(),
            user: None,
        })
    }

    /// Returns an account's stored profile, and its most severe open findings.
    async fn load_account(
        &self,
        user_id: &str,
    ) -> Result<(Option<AccountProfile>, Vec<ReplicatedFinding>), Problem> {
        let term = format!("user:\"{}\"", user_id.replace('"', ""));
        let search = admin::query::Query::parse(&term, self.wall()).map_err(Problem::invalid)?;
        let open = FindingQuery { open: true, limit: MAX_ACCOUNT_FINDINGS, ..Default::default() };

        let found = self.findings.search(open, &search);
        let (profile, found) = tokio::try_join!(self.cluster()?.account_profile(user_id), found)?;
        Ok((profile, found.records))
    }

    async fn account_risk(&self, name: &str) -> Result<Option<EntityRisk>, Problem> {
        let query = RiskQuery::Entity {
            name: name.to_owned(),
            is_account: Some(true),
            has_history: false,
            at: self.wall(),
        };
        Ok(self.findings.risk(query).await?.pop())
    }

    /// Assesses an account by `events`, and by what the cluster knows if the caller `can_read`.
    async fn assess(
        &self,
        user_id: String,
        events: &[ScoredEvent],
        can_read: bool,
    ) -> Result<AccountAssessment, Problem> {
        let (profile, records) =
            if can_read { self.load_account(&user_id).await? } else { (None, Vec::new()) };

        let is_own = |event: &&ScoredEvent| {
            event.user_id.as_ref().is_some_and(|user| user.eq_ignore_ascii_case(&user_id))
        };
        // The stored profile can be ten seconds old, so the submitted events may show a higher
        // risk.
        let risks =
            events.iter().filter(is_own).filter_map(|event| Some(event.deviation.as_ref()?.risk));
        let profile_deviation =
            risks.fold(profile.as_ref().map_or(0.0, |profile| profile.risk(self.wall())), f32::max);

        let findings = records.iter().map(FindingView::from).collect();
        let entity = if can_read { self.account_risk(&user_id).await? } else { None };
        let score = entity.as_ref().map(|entity| entity.score);
        let level = entity.map(|entity| entity.level().name());
        Ok(AccountAssessment { user_id, score, level, profile_deviation, profile, findings })
    }
}

/// Analyze records in real time
///
/// Like `POST /api/v1/logs`, but also returns the score and votes of each event, and the findings
/// that the records contributed to. The body is a JSON request, or the records themselves.
#[utoipa::path(
    post,
    path = "/api/threat/detect-realtime",
    tag = "logs",
    request_body = AnalysisRequest,
    responses((status = 200, description = "The analysis result.", body = DetectionResponse)),
    extensions(("x-permission" = json!("events:write"))),
)]
async fn detect(api: SharedState, caller: Caller, upload: Upload) -> AnalysisResult {
    api.analyze(&caller, upload, ChannelType::Threat).await.map(Json)
}

/// Analyze account behavior
///
/// Like `detect-realtime`, but returns only the events of accounts, and findings about accounts and
/// anomalous hosts. With `userId`, `events` may be omitted.
#[utoipa::path(
    post,
    path = "/api/threat/analyze-behavior",
    tag = "logs",
    request_body = AnalysisRequest,
    responses((status = 200, description = "The analysis result.", body = DetectionResponse)),
    extensions(("x-permission" = json!("events:write"))),
)]
async fn behavior(api: SharedState, caller: Caller, upload: Upload) -> AnalysisResult {
    api.analyze(&caller, upload, ChannelType::Behavior).await.map(Json)
}

/// Analyze network traffic
///
/// Like `detect-realtime`, but returns only flows, DNS, HTTP and TLS events, and findings about the
/// traffic of hosts.
#[utoipa::path(
    post,
    path = "/api/threat/monitor-network",
    tag = "logs",
    request_body = AnalysisRequest,
    responses((status = 200, description = "The analysis result.", body = DetectionResponse)),
    extensions(("x-permission" = json!("events:write"))),
)]
async fn network(api: SharedState, caller: Caller, upload: Upload) -> AnalysisResult {
    api.analyze(&caller, upload, ChannelType::Network).await.map(Json)
}

/// Assess an account
///
/// Returns the `user` of `analyze-behavior`, for callers who may not send logs.
#[utoipa::path(
    get,
    path = "/api/v1/accounts/{name}",
    tag = "findings",
    params(("name" = String, Path, description = "The account, as findings name it.")),
    responses((status = 200, description = "The profile and risk.", body = AccountAssessment)),
    extensions(("x-permission" = json!("*:read"))),
)]
async fn account(
    api: SharedState,
    Path(name): Path<String>,
) -> Result<Json<AccountAssessment>, Problem> {
    // There are no submitted events, and the route already requires the permission to read.
    api.assess(name, &[], true).await.map(Json)
}
