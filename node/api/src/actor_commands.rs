//! Endpoint for actor commands.

use super::SharedState;
use super::body::Object;
use super::problem::Problem;
use admin::actor_admin::message::ActorCommand;
use axum::Json;
use axum::http::StatusCode;
use serde::Deserialize;
use utoipa::ToSchema;

/// A command for one actor.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(as = Acting)]
pub struct ActorCommandRequest {
    /// The name of the node that runs the actor.
    #[schema(example = "eu-1")]
    node: String,
    /// The actor's path, as listed by `/api/v1/actors`.
    #[schema(example = "node/detection/shard[0]/detectors/forest")]
    path: String,
    /// The command: `suspend` queues the actor's messages, `resume` delivers them, `restart` makes
    /// its supervisor restart it, and `stop` keeps it stopped until `start`.
    act: ActorCommand,
    /// The reason, recorded in the audit log with the request body.
    #[serde(default)]
    #[allow(dead_code, reason = "recorded in the audit log with the request body")]
    reason: Option<String>,
}

/// Suspend, resume, restart, stop or start an actor
///
/// Commands that would terminate the node are rejected.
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
    Json(Object(ActorCommandRequest { node, path, act, .. })): Json<Object<ActorCommandRequest>>,
) -> Result<StatusCode, Problem> {
    api.cluster()?.send_actor_command(&node, &path, act).await?;
    Ok(StatusCode::NO_CONTENT)
}
