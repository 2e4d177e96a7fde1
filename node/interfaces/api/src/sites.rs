//! Endpoints for sites. They return the same JSON as the CLI.

use super::SharedState;
use super::body::Object;
use super::nodes::MoveWorkloadRequest;
use super::nodes::Moves;
use super::problem::Problem;
use admin::SitesStatus;
use admin::{FailoverRegions, NewSite};
use axum::Json;
use axum::extract::Path;
use axum::http::StatusCode;
use ipnet::IpNet;
use serde::Deserialize;
use utoipa::ToSchema;

/// List sites
///
/// Also returns the load, capacity and round-trip times of each node.
#[utoipa::path(
    get,
    path = "/api/v1/sites",
    tag = "cluster",
    responses((status = 200, description = "The sites and nodes.", body = SitesStatus)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn sites(api: SharedState) -> Result<Json<SitesStatus>, Problem> {
    Ok(Json(api.cluster()?.sites().await?))
}

/// A request to add a site.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct AddSiteRequest {
    /// The name of the site.
    name: String,
    /// The region in which its events are analyzed. Defaults to that of `parent`.
    home: Option<String>,
    /// The regions that may take over: `any`, `none` or a comma-separated list. Defaults to those
    /// of `parent`, or to `any`.
    failover: Option<String>,
    /// The site to divide. Its events in `networks` go to the new site.
    parent: Option<String>,
    /// The networks of a division, such as `10.2.0.0/16`.
    #[serde(default)]
    #[schema(value_type = Vec<String>)]
    networks: Vec<IpNet>,
}

/// Parses `any`, `none` or a list of regions. That cannot fail, so `ok` hides no error.
fn parse_failover(text: Option<String>) -> Option<FailoverRegions> {
    text.and_then(|text| text.parse().ok())
}

/// Add a site, or divide one by network
#[utoipa::path(
    post,
    path = "/api/v1/sites",
    tag = "cluster",
    request_body = AddSiteRequest,
    responses((status = 204, description = "The site exists, and gets an owner shortly.")),
    extensions(("x-permission" = json!("members:write"))),
)]
pub async fn add_site(
    api: SharedState,
    Json(Object(request)): Json<Object<AddSiteRequest>>,
) -> Result<StatusCode, Problem> {
    let AddSiteRequest { name, home, failover, parent, networks } = request;
    let site = NewSite { name, home, failover: parse_failover(failover), parent, networks };
    api.cluster()?.add_site(site).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// A change of a site's settings. Omitted ones remain.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct UpdateSiteRequest {
    /// The regions that may take over: `any`, `none` or a comma-separated list.
    failover: Option<String>,
    /// The networks of a division.
    #[schema(value_type = Option<Vec<String>>)]
    networks: Option<Vec<IpNet>>,
    /// Whether the site may move to a less loaded failover region when its node is overloaded.
    overflow: Option<bool>,
}

/// Change the failover regions or the networks of a site
#[utoipa::path(
    patch,
    path = "/api/v1/sites/{name}",
    tag = "cluster",
    params(("name" = String, Path, description = "The site name.")),
    request_body = UpdateSiteRequest,
    responses((status = 204, description = "The change is committed.")),
    extensions(("x-permission" = json!("members:write"))),
)]
pub async fn update_site(
    api: SharedState,
    Path(name): Path<String>,
    Json(Object(request)): Json<Object<UpdateSiteRequest>>,
) -> Result<StatusCode, Problem> {
    let failover = parse_failover(request.failover);
    let cluster = api.cluster()?;
    cluster.update_site(&name, failover, request.networks.as_deref()).await?;
    if let Some(is_enabled) = request.overflow {
        cluster.set_site_overflow(&name, is_enabled).await?;
    }
    Ok(StatusCode::NO_CONTENT)
}

/// Remove a site
///
/// Its findings remain. A site cannot be removed while it has divisions or API keys.
#[utoipa::path(
    delete,
    path = "/api/v1/sites/{name}",
    tag = "cluster",
    params(("name" = String, Path, description = "The site name.")),
    responses((status = 204, description = "The site is removed.")),
    extensions(("x-permission" = json!("members:write"))),
)]
pub async fn remove_site(
    api: SharedState,
    Path(name): Path<String>,
) -> Result<StatusCode, Problem> {
    api.cluster()?.remove_site(&name).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Move a site to a node
///
/// The node's region becomes the site's home region.
#[utoipa::path(
    put,
    path = "/api/v1/sites/{name}/owner",
    tag = "cluster",
    params(("name" = String, Path, description = "The site name.")),
    request_body = MoveWorkloadRequest,
    responses((status = 200, description = "The completed or planned move.", body = Moves)),
    extensions(("x-permission" = json!("regions:write"))),
)]
pub async fn move_site(
    api: SharedState,
    Path(name): Path<String>,
    Json(Object(MoveWorkloadRequest { node, plan })): Json<Object<MoveWorkloadRequest>>,
) -> Result<Json<Moves>, Problem> {
    let cluster = api.cluster()?;
    let moves = if plan {
        Moves::Planned(cluster.plan_site_move(&name, &node).await?)
    } else {
        Moves::Done(cluster.move_site(&name, &node).await?)
    };
    Ok(Json(moves))
}
