//! Regions, workloads, actors and forecasts of a cluster, in the JSON that commands print.

use super::Shared;
use super::body::Object;
use super::problem::Problem;
use admin::Cluster;
use axum::Json;
use axum::extract::{Path, Query, State};
use axum::http::StatusCode;
use regions::orders::Order;
use serde::Deserialize;
use serde_json::{Value, json};
use std::sync::Arc;
use utoipa::{IntoParams, ToSchema};

impl Shared {
    /// The cluster.
    ///
    /// # Errors
    /// 404 when there is none.
    pub(super) fn cluster(&self) -> Result<&Cluster, Problem> {
        self.findings.cluster().ok_or_else(|| {
            Problem::new(StatusCode::NOT_FOUND, "these are the findings of one run, not a cluster")
        })
    }
}

/// List regions and workloads
#[utoipa::path(
    get,
    path = "/api/v1/regions",
    tag = "cluster",
    responses((status = 200, description = "Their health, as the leader sees it.", body = Object)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn regions(State(api): State<Arc<Shared>>) -> Result<Json<Value>, Problem> {
    Ok(Json(json!(api.cluster()?.regions().await?)))
}

/// An order for a region.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct NewOrder {
    /// `drain`: its nodes hand over what they have. `failover`: it counts as failed. `isolate`: it
    /// counts as cut off.
    #[schema(value_type = String, example = "drain")]
    order: Order,
    /// Say what would move, and change nothing.
    #[serde(default)]
    plan: bool,
    /// Why: it is for the audit log, which notes what is sent.
    #[serde(default)]
    #[schema(example = "maintenance")]
    #[allow(dead_code, reason = "it is noted with all that is sent")]
    reason: Option<String>,
}

/// Order a region to be emptied
///
/// The answer comes when its workloads have moved, or after twenty seconds with those that have
/// not.
#[utoipa::path(
    put,
    path = "/api/v1/regions/{name}/order",
    tag = "cluster",
    params(("name" = String, Path, description = "The region.")),
    request_body = NewOrder,
    responses((status = 200, description = "What moved, or would.", body = Object)),
    extensions(("x-permission" = json!("regions:write"))),
)]
pub async fn order(
    State(api): State<Arc<Shared>>,
    Path(name): Path<String>,
    Json(Object(NewOrder { order, plan, .. })): Json<Object<NewOrder>>,
) -> Result<Json<Value>, Problem> {
    let cluster = api.cluster()?;
    Ok(Json(match plan {
        true => json!(cluster.plan_order(&name, Some(order)).await?),
        false => json!(cluster.order(&name, Some(order)).await?),
    }))
}

/// End the order for a region
#[utoipa::path(
    delete,
    path = "/api/v1/regions/{name}/order",
    tag = "cluster",
    params(("name" = String, Path, description = "The region.")),
    responses((status = 200, description = "What moved back.", body = Object)),
    extensions(("x-permission" = json!("regions:write"))),
)]
pub async fn end_order(
    State(api): State<Arc<Shared>>,
    Path(name): Path<String>,
) -> Result<Json<Value>, Problem> {
    Ok(Json(json!(api.cluster()?.order(&name, None).await?)))
}

/// Where a workload is to go.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Owner {
    /// The name of the node.
    node: String,
    /// Say what would be done, and change nothing.
    #[serde(default)]
    plan: bool,
}

/// Move a workload to a node
///
/// The region of the node becomes its home.
#[utoipa::path(
    put,
    path = "/api/v1/workloads/{number}/owner",
    tag = "cluster",
    params(("number" = u32, Path, description = "The workload, as `/api/v1/regions` has it.")),
    request_body = Owner,
    responses((status = 200, description = "What moved, or would.", body = Object)),
    extensions(("x-permission" = json!("regions:write"))),
)]
pub async fn own(
    State(api): State<Arc<Shared>>,
    Path(workload): Path<u32>,
    Json(Object(Owner { node, plan })): Json<Object<Owner>>,
) -> Result<Json<Value>, Problem> {
    let cluster = api.cluster()?;
    Ok(Json(match plan {
        true => json!(cluster.plan_move(workload, &node).await?),
        false => json!(cluster.move_workload(workload, &node).await?),
    }))
}

/// List actors
#[utoipa::path(
    get,
    path = "/api/v1/actors",
    tag = "cluster",
    responses((status = 200, description = "Those of all nodes.", body = [Object])),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn actors(State(api): State<Arc<Shared>>) -> Result<Json<Vec<Value>>, Problem> {
    let nodes = api.cluster()?.actors(None, false).await?;
    let value = |node: &admin::actor_admin::message::NodeActors| match &node.actors {
        Ok(actors) => json!({ "node": node.node, "region": node.region, "actors": actors }),
        Err(why) => json!({ "node": node.node, "region": node.region, "unreachable": why }),
    };
    Ok(Json(nodes.iter().map(value).collect()))
}

/// What is to be forecast.
#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub struct Subject {
    /// Of this region; without, of all together.
    region: Option<String>,
    /// Of this class of threats or events; without, of each and of all together.
    class: Option<String>,
}

/// Forecast the next days
#[utoipa::path(
    get,
    path = "/api/v1/forecasts",
    tag = "cluster",
    params(Subject),
    responses((status = 200, description = "Hourly counts with intervals.", body = [Object])),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn forecasts(
    State(api): State<Arc<Shared>>,
    Query(Subject { region, class }): Query<Subject>,
) -> Result<Json<Value>, Problem> {
    let node = api.cluster()?.node(None).await?;
    let wanted = report::forecasting::Wanted { region, class, ..Default::default() };
    Ok(Json(json!(node.forecasts(&wanted).await?.outlooks)))
}
