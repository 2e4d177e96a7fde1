//! Endpoints for notification channels. Channel secrets are write-only.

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

/// The path prefix of the routes whose bodies contain secrets.
pub const TARGETS: &str = "/api/v1/notify/targets/";

/// All notification channels.
#[derive(Serialize, ToSchema)]
pub struct Targets {
    /// The channels, ordered by name.
    targets: Vec<View>,
    /// Unreachable nodes, each with its error.
    missing: BTreeMap<String, String>,
}

/// The delivery log.
#[derive(Serialize, ToSchema)]
pub struct Messages {
    /// The deliveries, oldest first.
    messages: Vec<Noted>,
    /// Unreachable nodes, each with its error.
    missing: BTreeMap<String, String>,
}

/// Returns the audit detail for a channel definition: its type, destination and filter, without
/// secrets.
pub fn noted(body: &[u8]) -> String {
    match serde_json::from_slice::<Wanted>(body) {
        Ok(wanted) => {
            let filter = serde_json::to_string(&wanted.filter).unwrap_or_default();
            format!("{} at {}, {filter}", wanted.target.kind(), wanted.target.place())
        }
        Err(error) => unread(&error),
    }
}

/// List notification channels
///
/// Secrets are omitted.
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

/// Add or update a notification channel
///
/// A new channel is notified of findings from this point on. An updated channel also receives the
/// notifications it missed.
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
    // Serde's error message could quote a secret.
    let wanted = serde_json::from_slice::<Wanted>(&body)
        .map_err(|error| Problem::new(StatusCode::UNPROCESSABLE_ENTITY, unread(&error)))?;
    api.cluster()?.add_target(&name, wanted, &caller.name).await.map_err(unfit)?;
    Ok(StatusCode::NO_CONTENT)
}

/// Remove a notification channel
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

/// Send a test notification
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

/// List recent deliveries
///
/// Returns recent notifications, with the error for each failed delivery.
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
