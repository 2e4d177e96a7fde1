//! Endpoints for playbook runs.

use super::Shared;
use super::problem::{Problem, unfit};
use admin::Error;
use axum::extract::{Path, Query, State};
use axum::http::StatusCode;
use axum::{Extension, Json};
use regions::control_log::access::Caller;
use respond::message::{Begin, Brief, Detail, Plan, Proposal, Replay, Replayed, Reply};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::sync::Arc;
use text::visible;
use utoipa::{IntoParams, ToSchema};

/// The most characters of a request body recorded in the audit log.
const NOTED: usize = 300;

/// The path prefix of the routes whose bodies may contain secrets.
pub const RUNS: &str = "/api/v1/responses";

/// Returns the audit detail for a request body, with the playbook document and variable values
/// redacted.
pub fn noted(body: &[u8]) -> String {
    let mut told: Value = serde_json::from_slice(body).unwrap_or_default();
    if let Some(document) = told.get_mut("document") {
        *document = "…".into();
    }
    if let Some(values) = told.get_mut("values").and_then(Value::as_object_mut) {
        values.values_mut().for_each(|value| *value = "…".into());
    }
    visible(&told.to_string()).chars().take(NOTED).collect()
}

/// All playbook runs.
#[derive(Serialize, ToSchema)]
pub struct Runs {
    /// The runs, newest first.
    runs: Vec<Brief>,
}

/// The playbooks recommended for a finding.
#[derive(Serialize, ToSchema)]
pub struct Proposals {
    /// The best match first; playbooks that do not apply come last.
    proposals: Vec<Proposal>,
}

/// A newly started run.
#[derive(Serialize, ToSchema)]
pub struct Begun {
    /// The run's ID.
    id: String,
}

/// The state of the emergency stop for all responses.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Stopped {
    /// No further actions are executed while this is true.
    stopped: bool,
}

/// Identifies a finding.
#[derive(Deserialize, IntoParams)]
pub struct Of {
    /// The finding's ID.
    finding: String,
}

/// List playbook runs
#[utoipa::path(
    get,
    path = "/api/v1/responses",
    tag = "responses",
    responses((status = 200, description = "The latest first.", body = Runs)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn runs(State(api): State<Arc<Shared>>) -> Result<Json<Runs>, Problem> {
    Ok(Json(Runs { runs: api.cluster()?.runs().await? }))
}

/// Recommend playbooks for a finding
///
/// Returns each playbook's estimated success rate, expected duration and planned actions.
#[utoipa::path(
    get,
    path = "/api/v1/responses/proposals",
    tag = "responses",
    params(Of),
    responses((status = 200, description = "The best first.", body = Proposals)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn proposals(
    State(api): State<Arc<Shared>>,
    Query(of): Query<Of>,
) -> Result<Json<Proposals>, Problem> {
    Ok(Json(Proposals { proposals: api.cluster()?.proposals(&of.finding).await.map_err(missing)? }))
}

/// Dry-run a playbook
///
/// Returns the steps that would be executed, without changing anything.
#[utoipa::path(
    post,
    path = "/api/v1/responses/plan",
    tag = "responses",
    request_body = Begin,
    responses((status = 200, description = "Step by step.", body = Plan)),
    extensions(("x-permission" = json!("approvals:write"))),
)]
pub async fn plan(
    State(api): State<Arc<Shared>>,
    Json(begin): Json<Begin>,
) -> Result<Json<Plan>, Problem> {
    api.cluster()?.plan_run(begin).await.map(Json).map_err(unfit)
}

/// Replay a playbook against past findings
///
/// Returns the findings it would have matched and the actions it would have taken, without changing
/// anything.
#[utoipa::path(
    post,
    path = "/api/v1/responses/replay",
    tag = "responses",
    request_body = Replay,
    responses((status = 200, description = "The latest first.", body = Replayed)),
    extensions(("x-permission" = json!("playbooks:write"))),
)]
pub async fn replay_playbook(
    State(api): State<Arc<Shared>>,
    Json(replay): Json<Replay>,
) -> Result<Json<Replayed>, Problem> {
    api.cluster()?.replay_playbook(replay).await.map(Json).map_err(unfit)
}

/// Run a playbook
#[utoipa::path(
    post,
    path = "/api/v1/responses",
    tag = "responses",
    request_body = Begin,
    responses((status = 201, description = "It has begun.", body = Begun)),
    extensions(("x-permission" = json!("approvals:write"))),
)]
pub async fn begin_run(
    State(api): State<Arc<Shared>>,
    Extension(caller): Extension<Caller>,
    Json(begin): Json<Begin>,
) -> Result<(StatusCode, Json<Begun>), Problem> {
    let id = api.cluster()?.begin_run(begin, &caller.name).await.map_err(unfit)?;
    Ok((StatusCode::CREATED, Json(Begun { id })))
}

/// Stop or resume all responses
#[utoipa::path(
    put,
    path = "/api/v1/responses/stopped",
    tag = "responses",
    request_body = Stopped,
    responses((status = 204, description = "All nodes know it.")),
    extensions(("x-permission" = json!("approvals:write"))),
)]
pub async fn stop_all(
    State(api): State<Arc<Shared>>,
    Json(wanted): Json<Stopped>,
) -> Result<StatusCode, Problem> {
    api.cluster()?.stop_responses(wanted.stopped).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Get a run
///
/// Returns the run's steps, executed actions and pending approvals.
#[utoipa::path(
    get,
    path = "/api/v1/responses/{id}",
    tag = "responses",
    params(("id" = String, Path, description = "The run.")),
    responses((status = 200, description = "The run.", body = Detail)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn run(
    State(api): State<Arc<Shared>>,
    Path(id): Path<String>,
) -> Result<Json<Detail>, Problem> {
    api.cluster()?.run_of(&id).await.map(Json).map_err(missing)
}

/// Respond to a run's pending prompt or approval
#[utoipa::path(
    post,
    path = "/api/v1/responses/{id}/answers",
    tag = "responses",
    params(("id" = String, Path, description = "The run.")),
    request_body = Reply,
    responses((status = 204, description = "It was told.")),
    extensions(("x-permission" = json!("approvals:write"))),
)]
pub async fn answer(
    State(api): State<Arc<Shared>>,
    Extension(caller): Extension<Caller>,
    Path(id): Path<String>,
    Json(reply): Json<Reply>,
) -> Result<StatusCode, Problem> {
    api.cluster()?.answer_run(&id, reply, &caller.name).await.map_err(unfit)?;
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
    responses((status = 202, description = "It is being undone.")),
    extensions(("x-permission" = json!("approvals:write"))),
)]
pub async fn undo(
    State(api): State<Arc<Shared>>,
    Extension(caller): Extension<Caller>,
    Path(id): Path<String>,
) -> Result<StatusCode, Problem> {
    api.cluster()?.stop_run(&id, &caller.name).await.map_err(missing)?;
    Ok(StatusCode::ACCEPTED)
}

/// Converts an error, mapping a node's rejection to 404 because it means an unknown run or finding.
fn missing(error: Error) -> Problem {
    match error {
        Error::Declined(why) => Problem::new(StatusCode::NOT_FOUND, why),
        other => other.into(),
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn any_body_is_noted_without_its_secrets() {
        assert_eq!(super::noted(b"[1]"), "[1]");
        let noted = super::noted(br#"{"document":"secret","values":{"a":"secret"}}"#);
        assert!(!noted.contains("secret"), "{noted}");
    }
}
