//! Targets that are told of findings. What is secret in them comes in and never goes out.

use super::Shared;
use super::problem::{Problem, unfit};
use admin::Error;
use axum::body::Bytes;
use axum::extract::{Path, State};
use axum::http::StatusCode;
use axum::{Extension, Json};
use notify::config::{Wanted, unread};
use notify::message::{Noted, View};
use regions::control_log::access::Caller;
use serde::Serialize;
use std::collections::BTreeMap;
use std::sync::Arc;
use utoipa::ToSchema;

/// Where the routes begin whose bodies have secrets.
pub const TARGETS: &str = "/api/v1/notify/targets/";

/// All targets.
#[derive(Serialize, ToSchema)]
pub struct Targets {
    /// By name.
    targets: Vec<View>,
    /// Nodes that do not answer, with the reason.
    missing: BTreeMap<String, String>,
}

/// What became of messages.
#[derive(Serialize, ToSchema)]
pub struct Messages {
    /// The latest last.
    messages: Vec<Noted>,
    /// Nodes that do not answer, with the reason.
    missing: BTreeMap<String, String>,
}

/// What the audit log has of a target that is added: what it is, and nothing secret.
pub fn noted(body: &[u8]) -> String {
    match serde_json::from_slice::<Wanted>(body) {
        Ok(wanted) => {
            let filter = serde_json::to_string(&wanted.filter).unwrap_or_default();
            format!("{} at {}, {filter}", wanted.target.kind(), wanted.target.place())
        }
        Err(error) => unread(&error),
    }
}

/// List targets that are told of findings
///
/// Without what is secret in them.
#[utoipa::path(
    get,
    path = "/api/v1/notify/targets",
    tag = "notify",
    responses((status = 200, description = "All, and how it is with each.", body = Targets)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn targets(State(api): State<Arc<Shared>>) -> Result<Json<Targets>, Problem> {
    let (targets, missing) = api.cluster()?.targets().await?;
    Ok(Json(Targets { targets, missing }))
}

/// Add or change a target
///
/// It is told of what is found from now on. One that is changed gets what it has missed.
#[utoipa::path(
    put,
    path = "/api/v1/notify/targets/{name}",
    tag = "notify",
    params(("name" = String, Path, description = "Lower-case letters, digits, `-` and `_`.")),
    request_body = Wanted,
    responses((status = 204, description = "It is told of findings from now on.")),
    extensions(("x-permission" = json!("playbooks:write"))),
)]
pub async fn put_target(
    State(api): State<Arc<Shared>>,
    Extension(caller): Extension<Caller>,
    Path(name): Path<String>,
    body: Bytes,
) -> Result<StatusCode, Problem> {
    // The words of the reader may repeat what is secret.
    let wanted = serde_json::from_slice::<Wanted>(&body)
        .map_err(|error| Problem::new(StatusCode::UNPROCESSABLE_ENTITY, unread(&error)))?;
    api.cluster()?.add_target(&name, wanted, &caller.name).await.map_err(unfit)?;
    Ok(StatusCode::NO_CONTENT)
}

/// Remove a target
#[utoipa::path(
    delete,
    path = "/api/v1/notify/targets/{name}",
    tag = "notify",
    params(("name" = String, Path, description = "The target.")),
    responses((status = 204, description = "It is told of nothing any more.")),
    extensions(("x-permission" = json!("playbooks:write"))),
)]
pub async fn remove_target(
    State(api): State<Arc<Shared>>,
    Path(name): Path<String>,
) -> Result<StatusCode, Problem> {
    api.cluster()?.remove_target(&name).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Send a test message to a target
#[utoipa::path(
    post,
    path = "/api/v1/notify/targets/{name}/test",
    tag = "notify",
    params(("name" = String, Path, description = "The target.")),
    responses((status = 204, description = "The target took it.")),
    extensions(("x-permission" = json!("playbooks:write"))),
)]
pub async fn test_target(
    State(api): State<Arc<Shared>>,
    Path(name): Path<String>,
) -> Result<StatusCode, Problem> {
    match api.cluster()?.test_target(&name).await {
        Ok(()) => Ok(StatusCode::NO_CONTENT),
        Err(Error::Declined(reason)) => Err(Problem::new(StatusCode::BAD_GATEWAY, reason)),
        Err(error) => Err(error.into()),
    }
}

/// List messages to targets
///
/// What was sent of late, and why something was not taken.
#[utoipa::path(
    get,
    path = "/api/v1/notify/log",
    tag = "notify",
    responses((status = 200, description = "Of all nodes.", body = Messages)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn messages(State(api): State<Arc<Shared>>) -> Result<Json<Messages>, Problem> {
    let (messages, missing) = api.cluster()?.messages().await?;
    Ok(Json(Messages { messages, missing }))
}
