//! Endpoints that control and query the actors and the log of any node.

use super::SharedState;
use super::body::Object;
use super::problem::{Problem, unprocessable};
use actor_admin::message::{ActorCommand, QueryTarget};
use axum::extract::Path;
use axum::http::StatusCode;
use axum::{Extension, Json};
use cluster::coordinator::PlacementStatus;
use coordination::control_log::access::AuthenticatedCaller;
use response_service::SelectorStatus;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use utoipa::ToSchema;

/// A command for one actor.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ActorCommandRequest {
    /// The name of the node that runs the actor.
    #[schema(example = "eu-1")]
    node: String,
    /// The actor's path, as listed by `/api/v1/actors`.
    #[schema(example = "node/detection/shard[0]/detectors/forest")]
    path: String,
    /// The command: `suspend` queues the actor's messages, `resume` delivers them, `restart` makes
    /// its supervisor restart it, and `stop` keeps it stopped until `start`. `kill` is like
    /// `restart`, but is also accepted if it makes the node exit.
    act: ActorCommand,
    /// The reason, recorded in the audit log with the request body.
    #[serde(default)]
    #[allow(dead_code, reason = "recorded in the audit log with the request body")]
    reason: Option<String>,
}

/// Suspend, resume, restart, kill, stop or start an actor
///
/// Only `kill` may terminate the node.
#[utoipa::path(
    post,
    path = "/api/v1/actors/acts",
    tag = "cluster",
    request_body = ActorCommandRequest,
    responses((status = 204, description = "The command was executed.")),
    extensions(("x-permission" = json!("members:write"))),
)]
pub async fn act(
    api: SharedState,
    Extension(caller): Extension<AuthenticatedCaller>,
    Json(Object(ActorCommandRequest { node, path, act, .. })): Json<Object<ActorCommandRequest>>,
) -> Result<StatusCode, Problem> {
    api.cluster()?.send_actor_command(&node, &path, act, Some(&caller.name)).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Query a node's coordinator or selector
///
/// The request passes through the actor's mailbox, so it fails while the actor is suspended.
#[utoipa::path(
    get,
    path = "/api/v1/members/{name}/actors/{actor}",
    tag = "cluster",
    params(
        ("name" = String, Path, description = "The node name."),
        ("actor" = inline(QueryTarget), Path, description = "The actor."),
    ),
    responses((status = 200, description = "The actor's state.", body = ActorState)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn query_actor(
    api: SharedState,
    Path((node, target)): Path<(String, QueryTarget)>,
) -> Result<Json<Value>, Problem> {
    Ok(Json(api.cluster()?.query_actor(&node, target).await?))
}

/// The state of the coordinator or of the playbook selector.
#[derive(Serialize, ToSchema)]
#[serde(untagged)]
#[expect(dead_code, reason = "describes the JSON that the queried node writes")]
enum ActorState {
    Coordinator(Box<PlacementStatus>),
    Selector(SelectorStatus),
}

/// A node's log level.
#[derive(Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct LogLevel {
    /// A level, a list such as `info,notify=debug`, or `default` for the level at start-up.
    #[schema(example = "debug")]
    level: String,
}

/// Change a node's log level
///
/// The change lasts until the node restarts.
#[utoipa::path(
    put,
    path = "/api/v1/members/{name}/log-level",
    tag = "cluster",
    params(("name" = String, Path, description = "The node name.")),
    request_body = LogLevel,
    responses((status = 200, description = "The whole filter in use.", body = LogLevel)),
    extensions(("x-permission" = json!("members:write"))),
)]
pub async fn set_log_level(
    api: SharedState,
    Extension(caller): Extension<AuthenticatedCaller>,
    Path(node): Path<String>,
    Json(Object(LogLevel { level })): Json<Object<LogLevel>>,
) -> Result<Json<LogLevel>, Problem> {
    let changed = api.cluster()?.log_level(&node, Some(&level), Some(&caller.name)).await;
    Ok(Json(LogLevel { level: changed.map_err(unprocessable)? }))
}
