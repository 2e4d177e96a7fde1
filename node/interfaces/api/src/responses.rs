//! Endpoints for playbook runs.

use super::SharedState;
use super::problem::{Problem, unprocessable};
use admin::Error;
use axum::extract::{Path, Query};
use axum::http::StatusCode;
use axum::{Extension, Json};
use coordination::control_log::access::AuthenticatedCaller;
use formatting::visible;
use response_service::message::{
    AnswerRequest, PlaybookPlan, PlaybookProposal, ReplayReport, ReplayRequest, ResponseQueue,
    RunDetail, RunSummary, StartRunRequest,
};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use utoipa::{IntoParams, ToSchema};

/// The most characters of a request body recorded in the audit log.
const MAX_AUDIT_CHARS: usize = 300;

/// The path prefix of the routes whose bodies may contain secrets.
pub const RUNS_PATH: &str = "/api/v1/responses";

/// Returns the audit detail for a request body, with the playbook document and variable values
/// redacted.
pub fn audit_detail(body: &[u8]) -> String {
    let mut redacted: Value = serde_json::from_slice(body).unwrap_or_default();
    if let Some(document) = redacted.get_mut("document") {
        *document = "…".into();
    }
    if let Some(values) = redacted.get_mut("values").and_then(Value::as_object_mut) {
        for value in values.values_mut() {
            *value = "…".into();
        }
    }
    visible(&redacted.to_string()).chars().take(MAX_AUDIT_CHARS).collect()
}

/// All playbook runs.
#[derive(Serialize, ToSchema)]
pub struct RunList {
    /// The runs, newest first.
    runs: Vec<RunSummary>,
}

/// The playbooks recommended for a finding.
#[derive(Serialize, ToSchema)]
pub struct ProposalList {
    /// The best match first; playbooks that do not apply come last.
    proposals: Vec<PlaybookProposal>,
}

/// A newly started run.
#[derive(Serialize, ToSchema)]
pub struct StartRunResponse {
    /// The run's ID.
    id: String,
}

/// The state of the emergency stop for all responses.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct EmergencyStopRequest {
    /// No further actions are executed while this is true.
    stopped: bool,
}

/// Identifies a finding or an incident.
#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct ProposalQuery {
    /// The ID of a finding, or that of an incident for the actions on each of its parties.
    #[serde(alias = "incident")]
    finding: String,
}

/// List playbook runs
#[utoipa::path(
    get,
    path = "/api/v1/responses",
    tag = "responses",
    responses((status = 200, description = "The runs, newest first.", body = RunList)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn runs(api: SharedState) -> Result<Json<RunList>, Problem> {
    Ok(Json(RunList { runs: api.cluster()?.runs().await? }))
}

/// Recommend playbooks for a finding
///
/// Returns each playbook's estimated success rate, expected duration and planned actions. With the
/// ID of an incident, it returns the playbooks for each of its parties.
#[utoipa::path(
    get,
    path = "/api/v1/responses/proposals",
    tag = "responses",
    params(ProposalQuery),
    responses((status = 200, description = "The playbooks, best first.", body = ProposalList)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn proposals(
    api: SharedState,
    Query(query): Query<ProposalQuery>,
) -> Result<Json<ProposalList>, Problem> {
    let proposals = api.cluster()?.proposals(&query.finding).await.map_err(not_found)?;
    Ok(Json(ProposalList { proposals }))
}

/// The analysts' capacity.
#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct QueueQuery {
    /// The available analyst hours.
    hours: f64,
}

/// Order the proposed responses for the available analyst hours
///
/// Chooses at most one playbook for each open finding, so that the expected benefit is greatest.
/// No run is started.
#[utoipa::path(
    get,
    path = "/api/v1/responses/queue",
    tag = "responses",
    params(QueueQuery),
    responses((status = 200, description = "The ordered responses.", body = ResponseQueue)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn response_queue(
    api: SharedState,
    Query(query): Query<QueueQuery>,
) -> Result<Json<ResponseQueue>, Problem> {
    Ok(Json(api.cluster()?.response_queue(query.hours).await.map_err(unprocessable)?))
}

/// Dry-run a playbook
///
/// Returns the steps that would be executed, without changing anything.
#[utoipa::path(
    post,
    path = "/api/v1/responses/plan",
    tag = "responses",
    request_body = StartRunRequest,
    responses((status = 200, description = "The planned steps.", body = PlaybookPlan)),
    extensions(("x-permission" = json!("approvals:write"))),
)]
pub async fn plan(
    api: SharedState,
    Json(request): Json<StartRunRequest>,
) -> Result<Json<PlaybookPlan>, Problem> {
    api.cluster()?.plan_run(request).await.map(Json).map_err(unprocessable)
}

/// Replay a playbook against past findings
///
/// Returns the findings it would have matched and the actions it would have taken, without changing
/// anything.
#[utoipa::path(
    post,
    path = "/api/v1/responses/replay",
    tag = "responses",
    request_body = ReplayRequest,
    responses((status = 200, description = "The matches, newest first.", body = ReplayReport)),
    extensions(("x-permission" = json!("playbooks:write"))),
)]
pub async fn replay_playbook(
    api: SharedState,
    Json(replay): Json<ReplayRequest>,
) -> Result<Json<ReplayReport>, Problem> {
    api.cluster()?.replay_playbook(replay).await.map(Json).map_err(unprocessable)
}

/// Run a playbook
#[utoipa::path(
    post,
    path = "/api/v1/responses",
    tag = "responses",
    request_body = StartRunRequest,
    responses((status = 201, description = "The run has started.", body = StartRunResponse)),
    extensions(("x-permission" = json!("approvals:write"))),
)]
pub async fn begin_run(
    api: SharedState,
    Extension(caller): Extension<AuthenticatedCaller>,
    Json(request): Json<StartRunRequest>,
) -> Result<(StatusCode, Json<StartRunResponse>), Problem> {
    let id = api.cluster()?.start_run(request, &caller.name).await.map_err(unprocessable)?;
    Ok((StatusCode::CREATED, Json(StartRunResponse { id })))
}

/// Stop or resume all responses
#[utoipa::path(
    put,
    path = "/api/v1/responses/stopped",
    tag = "responses",
    request_body = EmergencyStopRequest,
    responses((status = 204, description = "The emergency stop was updated.")),
    extensions(("x-permission" = json!("approvals:write"))),
)]
pub async fn stop_all(
    api: SharedState,
    Json(request): Json<EmergencyStopRequest>,
) -> Result<StatusCode, Problem> {
    let cluster = api.cluster()?;
    if request.stopped {
        cluster.stop_responses().await?;
    } else {
        cluster.resume_responses().await?;
    }
    Ok(StatusCode::NO_CONTENT)
}

/// Get a playbook run
///
/// Returns the run's steps, executed actions and pending approvals.
#[utoipa::path(
    get,
    path = "/api/v1/responses/{id}",
    tag = "responses",
    params(("id" = String, Path, description = "The run.")),
    responses((status = 200, description = "The run.", body = RunDetail)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn run(api: SharedState, Path(id): Path<String>) -> Result<Json<RunDetail>, Problem> {
    api.cluster()?.get_run(&id).await.map(Json).map_err(not_found)
}

/// Respond to a run's pending prompt or approval
#[utoipa::path(
    post,
    path = "/api/v1/responses/{id}/answers",
    tag = "responses",
    params(("id" = String, Path, description = "The run.")),
    request_body = AnswerRequest,
    responses((status = 204, description = "The answer was recorded.")),
    extensions(("x-permission" = json!("approvals:write"))),
)]
pub async fn answer(
    api: SharedState,
    Extension(caller): Extension<AuthenticatedCaller>,
    Path(id): Path<String>,
    Json(reply): Json<AnswerRequest>,
) -> Result<StatusCode, Problem> {
    api.cluster()?.answer_run(&id, reply, &caller.name).await.map_err(unprocessable)?;
    Ok(StatusCode::NO_CONTENT)
}

/// Stop a run and undo its actions
///
/// Also works on a run that has finished.
#[utoipa::path(
    post,
    path = "/api/v1/responses/{id}/undo",
    tag = "responses",
    params(("id" = String, Path, description = "The run.")),
    responses((status = 202, description = "The run is being undone.")),
    extensions(("x-permission" = json!("approvals:write"))),
)]
pub async fn undo(
    api: SharedState,
    Extension(caller): Extension<AuthenticatedCaller>,
    Path(id): Path<String>,
) -> Result<StatusCode, Problem> {
    api.cluster()?.stop_run(&id, &caller.name).await.map_err(not_found)?;
    Ok(StatusCode::ACCEPTED)
}

/// Converts an error, mapping a node's rejection to 404 because it means an unknown run or finding.
fn not_found(error: Error) -> Problem {
    match error {
        Error::Declined(reason) => Problem::not_found(reason),
        other => other.into(),
    }
}
