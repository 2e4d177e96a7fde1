//! Endpoints for custom rules and indicator lists, which are distributed to all nodes.

use super::SharedState;
use super::problem::{Problem, unprocessable};
use admin::Error;
use axum::Json;
use axum::body::Bytes;
use axum::extract::Path;
use axum::http::StatusCode;
use pipeline::adapters::documents::is_valid_name;
use serde::Serialize;
use std::collections::BTreeMap;
use utoipa::ToSchema;

/// A rule or indicator file distributed to all nodes.
#[derive(Serialize, ToSchema)]
pub struct DocumentSummary {
    /// The user that last changed the file.
    by: String,
    /// The error that prevents the responding node from using the file, if any.
    problem: Option<String>,
}

/// List rule and indicator files
#[utoipa::path(
    get,
    path = "/api/v1/documents",
    tag = "cluster",
    responses((status = 200, description = "A summary of each file, keyed by file name.",
               body = BTreeMap<String, DocumentSummary>)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn documents(
    api: SharedState,
) -> Result<Json<BTreeMap<String, DocumentSummary>>, Problem> {
    // Notification channels are documents too, but have their own routes.
    let all = api.cluster()?.documents().await?.into_iter().filter(|(name, _)| is_valid_name(name));
    let summaries =
        all.map(|(name, view)| (name, DocumentSummary { by: view.by, problem: view.problem }));
    Ok(Json(summaries.collect()))
}

/// Read a rule or indicator file
#[utoipa::path(
    get,
    path = "/api/v1/documents/{name}",
    tag = "cluster",
    params(("name" = String, Path,
            description = "`rules.json` or `indicators%2FNAME.jsonl`.")),
    responses((status = 200, description = "The file content.", body = String,
               content_type = "application/octet-stream")),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn document(api: SharedState, Path(name): Path<String>) -> Result<Vec<u8>, Problem> {
    let cluster = api.cluster()?;
    let mut all = cluster.documents().await?;
    all.retain(|name, _| is_valid_name(name));
    let view = all.get(&name).ok_or_else(|| Error::unknown("document", &name, all.keys()))?;
    Ok(cluster.document(view).await?)
}

/// Replace a rule or indicator file
///
/// The body has the format that `GET` returns and that `watchfire rules add` and `watchfire
/// indicators add` produce. All nodes switch to the new file.
#[utoipa::path(
    put,
    path = "/api/v1/documents/{name}",
    tag = "cluster",
    params(("name" = String, Path,
            description = "`rules.json` or `indicators%2FNAME.jsonl`.")),
    request_body(content = String, content_type = "application/octet-stream"),
    responses((status = 204, description = "The file is being distributed to all nodes.")),
    extensions(("x-permission" = json!("playbooks:write"))),
)]
pub async fn put_document(
    api: SharedState,
    Path(name): Path<String>,
    text: Bytes,
) -> Result<StatusCode, Problem> {
    if !is_valid_name(&name) {
        let detail = format!("invalid name {name:?}: expected rules.json or indicators/NAME.jsonl");
        return Err(Problem::invalid(detail));
    }

    let cluster = api.cluster()?;
    let current_version = cluster.documents().await?.get(&name).map(|view| view.version);
    cluster.put_document(&name, current_version, &text).await.map_err(unprocessable)?;
    Ok(StatusCode::NO_CONTENT)
}

/// Delete a rule or indicator file from all nodes
#[utoipa::path(
    delete,
    path = "/api/v1/documents/{name}",
    tag = "cluster",
    params(("name" = String, Path,
            description = "`rules.json` or `indicators%2FNAME.jsonl`.")),
    responses((status = 204, description = "The file was deleted.")),
    extensions(("x-permission" = json!("playbooks:write"))),
)]
pub async fn remove_document(
    api: SharedState,
    Path(name): Path<String>,
) -> Result<StatusCode, Problem> {
    let cluster = api.cluster()?;
    let current_version = cluster.documents().await?.get(&name).map(|view| view.version);
    let Some(current_version) = current_version.filter(|_| is_valid_name(&name)) else {
        return Err(Error::Unknown { kind: "document", name, known: Vec::new() }.into());
    };
    cluster.remove_document(&name, current_version).await?;
    Ok(StatusCode::NO_CONTENT)
}
