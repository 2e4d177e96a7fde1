//! Endpoints for regions, workloads, actors and forecasts. They return the same JSON as the CLI.

use super::SharedState;
use super::body::Object;
use super::problem::Problem;
use axum::Json;
use axum::extract::{Path, Query};
use coordination::directives::RegionDirective;
use serde::Deserialize;
use serde_json::{Value, json};
use utoipa::{IntoParams, ToSchema};

/// List regions and workloads
#[utoipa::path(
    get,
    path = "/api/v1/regions",
    tag = "cluster",
    responses((status = 200, description = "The region and workload status.", body = Object)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn regions(api: SharedState) -> Result<Json<Value>, Problem> {
    Ok(Json(json!(api.cluster()?.regions().await?)))
}

/// A request to take a region out of service.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(as = NewOrder)]
pub struct RegionOrderRequest {
    /// `drain` moves workloads off the region's nodes gracefully, `failover` treats the region as
    /// failed, and `isolate` treats it as partitioned.
    #[schema(value_type = String, example = "drain")]
    order: RegionDirective,
    /// Dry run: list the workloads that would move.
    #[serde(default)]
    plan: bool,
    /// The reason, recorded in the audit log with the request body.
    #[serde(default)]
    #[schema(example = "maintenance")]
    #[allow(dead_code, reason = "recorded in the audit log with the request body")]
    reason: Option<String>,
}

/// Drain, fail over or isolate a region
///
/// Responds once the region's workloads have moved, or after 20 seconds with those that have not.
#[utoipa::path(
    put,
    path = "/api/v1/regions/{name}/order",
    tag = "cluster",
    params(("name" = String, Path, description = "The region name.")),
    request_body = RegionOrderRequest,
    responses((status = 200, description = "The completed or planned moves.", body = Object)),
    extensions(("x-permission" = json!("regions:write"))),
)]
pub async fn order(
    api: SharedState,
    Path(name): Path<String>,
    Json(Object(RegionOrderRequest { order, plan, .. })): Json<Object<RegionOrderRequest>>,
) -> Result<Json<Value>, Problem> {
    let cluster = api.cluster()?;
    Ok(Json(match plan {
        true => json!(cluster.plan_order(&name, Some(order)).await?),
        false => json!(cluster.set_region_order(&name, Some(order)).await?),
    }))
}

/// Return a region to service
#[utoipa::path(
    delete,
    path = "/api/v1/regions/{name}/order",
    tag = "cluster",
    params(("name" = String, Path, description = "The region name.")),
    responses((status = 200, description = "The workloads that moved back.", body = Object)),
    extensions(("x-permission" = json!("regions:write"))),
)]
pub async fn end_order(api: SharedState, Path(name): Path<String>) -> Result<Json<Value>, Problem> {
    Ok(Json(json!(api.cluster()?.set_region_order(&name, None).await?)))
}

/// A request to move a workload.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(as = Owner)]
pub struct MoveWorkloadRequest {
    /// The name of the target node.
    pub node: String,
    /// Dry run: describe the move without applying it.
    #[serde(default)]
    pub plan: bool,
}

/// Move a workload to a node
///
/// The node's region becomes the workload's home region.
#[utoipa::path(
    put,
    path = "/api/v1/workloads/{number}/owner",
    tag = "cluster",
    params(("number" = u32, Path, description = "The workload number from `/api/v1/regions`.")),
    request_body = MoveWorkloadRequest,
    responses((status = 200, description = "The completed or planned moves.", body = Object)),
    extensions(("x-permission" = json!("regions:write"))),
)]
pub async fn own(
    api: SharedState,
    Path(workload): Path<u32>,
    Json(Object(MoveWorkloadRequest { node, plan })): Json<Object<MoveWorkloadRequest>>,
) -> Result<Json<Value>, Problem> {
    let cluster = api.cluster()?;
    Ok(Json(match plan {
        true => json!(cluster.plan_move(workload, &node).await?),
        false => json!(cluster.move_workload(workload, &node).await?),
    }))
}

/// List actors (the internal components of each node)
#[utoipa::path(
    get,
    path = "/api/v1/actors",
    tag = "cluster",
    responses((status = 200, description = "The actors of all nodes.", body = [Object])),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn actors(api: SharedState) -> Result<Json<Vec<Value>>, Problem> {
    let nodes = api.cluster()?.actors(None, false).await?;
    let value = |node: &admin::actor_admin::message::NodeActors| match &node.actors {
        Ok(actors) => json!({ "node": node.node, "region": node.region, "actors": actors }),
        Err(error) => json!({ "node": node.node, "region": node.region, "unreachable": error }),
    };
    Ok(Json(nodes.iter().map(value).collect()))
}

/// Selects the series to forecast.
#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub struct ForecastParams {
    /// The region. Defaults to all regions combined.
    region: Option<String>,
    /// The finding or event class. Defaults to each class and their total.
    class: Option<String>,
}

/// Get forecasts for the coming days
#[utoipa::path(
    get,
    path = "/api/v1/forecasts",
    tag = "cluster",
    params(ForecastParams),
    responses((status = 200, description = "Hourly forecasts with their ranges.", body = [Object])),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn forecasts(
    api: SharedState,
    Query(ForecastParams { region, class }): Query<ForecastParams>,
) -> Result<Json<Value>, Problem> {
    let node = api.cluster()?.node(None).await?;
    let query = report::forecasting::OutlookQuery { region, class, ..Default::default() };
    Ok(Json(json!(node.forecasts(&query).await?.outlooks)))
}
