//! The health check endpoint.

use super::SharedState;
use axum::Json;
use axum::http::StatusCode;
use serde::Serialize;
use utoipa::ToSchema;

/// The node's health. The two flags are separate because a node can serve requests without a
/// quorum.
#[derive(Debug, Serialize, ToSchema)]
pub struct Health {
    /// Whether the node serves requests.
    serving: bool,
    /// Whether a quorum of voters is available to make writes durable.
    durable: bool,
}

/// Check the node's health
///
/// Intended for load balancers and monitoring. It requires no authentication and reveals nothing
/// else.
#[utoipa::path(
    get,
    path = "/api/v1/health",
    tag = "node",
    responses(
        (status = 200, description = "The node is serving.", body = Health),
        (status = 503, description = "The node is not serving.", body = Health),
    ),
    extensions(("x-permission" = json!("none"))),
)]
pub async fn health(api: SharedState) -> (StatusCode, Json<Health>) {
    let (serving, durable) = api.control.health();
    let code = if serving { StatusCode::OK } else { StatusCode::SERVICE_UNAVAILABLE };
    (code, Json(Health { serving, durable }))
}
