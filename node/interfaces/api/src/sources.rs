//! Endpoints for the status of log sources.

use super::problem::Problem;
use super::{ApiState, SharedState};
use axum::Json;
use axum::extract::Path;
use axum::http::StatusCode;
use node_health::source_monitor::SourceList;
use std::sync::Arc;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

pub fn routes() -> OpenApiRouter<Arc<ApiState>> {
    OpenApiRouter::new().routes(routes!(list_sources)).routes(routes!(dismiss_source))
}

/// List log sources
///
/// Returns each sender, file and host, merged over all nodes. Silent sources come first.
#[utoipa::path(
    get,
    path = "/api/v1/sources",
    tag = "logs",
    responses((status = 200, description = "The sources and their status.", body = SourceList)),
    extensions(("x-permission" = json!("*:read"))),
)]
async fn list_sources(api: SharedState) -> Result<Json<SourceList>, Problem> {
    Ok(Json(api.cluster()?.sources().await?))
}

/// Dismiss a log source
///
/// Forgets a source that is gone for good. If it sends again, it returns as a new source.
#[utoipa::path(
    delete,
    path = "/api/v1/sources/{id}",
    tag = "logs",
    params(("id" = String, Path, description = "The ID of the source.")),
    responses((status = 204, description = "The source was dismissed.")),
    extensions(("x-permission" = json!("threats:write"))),
)]
async fn dismiss_source(api: SharedState, Path(id): Path<String>) -> Result<StatusCode, Problem> {
    api.cluster()?.dismiss_source(&id).await?;
    Ok(StatusCode::NO_CONTENT)
}
