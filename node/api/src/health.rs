//! Whether this node answers, and keeps what it is told.

use super::Shared;
use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use serde::Serialize;
use std::sync::Arc;
use utoipa::ToSchema;

/// Two lights that are never one: a node may answer and keep nothing.
#[derive(Debug, Serialize, ToSchema)]
pub struct Health {
    /// It answers.
    serving: bool,
    /// What it is told now is kept by a majority of the voters.
    durable: bool,
}

/// Whether this node answers, and keeps what it is told
///
/// For load balancers and monitors: it needs no sign-in and tells nothing else.
#[utoipa::path(
    get,
    path = "/api/v1/health",
    tag = "node",
    responses(
        (status = 200, description = "It answers.", body = Health),
        (status = 503, description = "It does not.", body = Health),
    ),
    extensions(("x-permission" = json!("none"))),
)]
pub async fn health(State(api): State<Arc<Shared>>) -> (StatusCode, Json<Health>) {
    let (serving, durable) = api.agreement.lights();
    let code = if serving { StatusCode::OK } else { StatusCode::SERVICE_UNAVAILABLE };
    (code, Json(Health { serving, durable }))
}
