//! What is done with actors.

use super::Shared;
use super::body::Object;
use super::problem::Problem;
use admin::actor_admin::message::Act;
use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use serde::Deserialize;
use std::sync::Arc;
use utoipa::ToSchema;

/// What is to be done with an actor.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Acting {
    /// The node.
    #[schema(example = "eu-1")]
    node: String,
    /// Its path, as `/api/v1/actors` has it.
    #[schema(example = "node/detection/shard[0]/detectors/forest")]
    path: String,
    /// What: `suspend` holds messages for it back, `resume` lets them go, `restart` has its
    /// supervisor start it again, `stop` leaves it ended until `start`.
    act: Act,
    /// Why: it is for the audit log, which notes what is sent.
    #[serde(default)]
    #[allow(dead_code, reason = "it is noted with all that is sent")]
    reason: Option<String>,
}

/// Suspend, resume, restart, stop or start an actor
///
/// What would end the node is refused.
#[utoipa::path(
    post,
    path = "/api/v1/actors/acts",
    tag = "cluster",
    request_body = Acting,
    responses((status = 204, description = "It is done.")),
    extensions(("x-permission" = json!("members:write"))),
)]
pub async fn act(
    State(api): State<Arc<Shared>>,
    Json(Object(Acting { node, path, act, .. })): Json<Object<Acting>>,
) -> Result<StatusCode, Problem> {
    api.cluster()?.act(&node, &path, act).await?;
    Ok(StatusCode::NO_CONTENT)
}
