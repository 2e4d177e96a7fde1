//! Runs of playbooks.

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

/// Characters of a request that the audit log has.
const NOTED: usize = 300;

/// Where the routes begin whose bodies may have secrets.
pub const RUNS: &str = "/api/v1/responses";

/// What the audit log has of a request: all but playbooks and the values of variables.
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

/// All runs that are known.
#[derive(Serialize, ToSchema)]
pub struct Runs {
    /// The latest first.
    runs: Vec<Brief>,
}

/// Playbooks for a finding.
#[derive(Serialize, ToSchema)]
pub struct Proposals {
    /// The best first, then those that are not for it.
    proposals: Vec<Proposal>,
}

/// A run that has begun.
#[derive(Serialize, ToSchema)]
pub struct Begun {
    /// Its id.
    id: String,
}

/// Whether all responses are stopped.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Stopped {
    /// Nothing more is done while it is true.
    stopped: bool,
}

/// Which finding is meant.
#[derive(Deserialize, IntoParams)]
pub struct Of {
    /// The finding.
    finding: String,
}

/// List runs of playbooks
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

/// Say which playbook to run for a finding
///
/// With how likely each succeeds, how long it takes and what it would do.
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

/// Say what a playbook would do
///
/// Nothing is changed.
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

/// Try a playbook on past findings
///
/// Which it would have met, and what it would have done. Nothing is changed.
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

/// Stop all responses, or let them go on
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

/// Show a run
///
/// Its steps, what it did, and what people are asked.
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

/// Answer what a run asks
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

/// Stop a run, and undo what it did
///
/// Also one that has ended.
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

/// A run that is not known is not found.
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
