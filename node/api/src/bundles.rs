//! Endpoints to list, upload, promote and roll back model bundles and playbooks.

use super::Shared;
use super::body::Object;
use super::problem::{Problem, unfit};
use admin::{BundleStep, Published};
use axum::Json;
use axum::body::Bytes;
use axum::extract::{Path, Query, State};
use axum::http::StatusCode;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};
use std::sync::Arc;
use utoipa::{IntoParams, ToSchema};

/// List model bundles and playbooks
#[utoipa::path(
    get,
    path = "/api/v1/bundles",
    tag = "cluster",
    responses((status = 200, description = "What is known, and what nodes use.", body = Object)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn bundles(State(api): State<Arc<Shared>>) -> Result<Json<Value>, Problem> {
    let all = api.cluster()?.rollouts().await?;
    let nodes = all.nodes.iter().map(|(name, said)| match said {
        Ok(s) => {
            let uses = json!({ "uses": s.uses, "meant": s.meant, "bundle": s.bundle });
            (name.clone(), uses)
        }
        Err(why) => (name.clone(), json!({ "unreachable": why.to_string() })),
    });
    let (nodes, known) = (nodes.collect::<Map<_, _>>(), &all.known);
    Ok(Json(json!({
        "active": known.active,
        "epoch": known.epoch,
        "bundles": known.bundles,
        "playbooks": known.playbooks,
        "nodes": nodes,
    })))
}

/// A change that was applied or planned.
#[derive(Serialize, ToSchema)]
pub struct Step {
    /// Whether this was a dry run.
    plan: bool,
    /// A description of the change.
    what: String,
}

/// Options for a bundle upload.
#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub struct Registration {
    /// Promote the bundle automatically through shadow, canary and activation, as far as the
    /// evidence allows.
    #[serde(default)]
    auto: bool,
}

/// A registered bundle.
#[derive(Serialize, ToSchema)]
pub struct Registered {
    /// The version assigned to the bundle.
    version: u64,
}

/// Upload a model bundle
///
/// The body is a file created by `watchfire train`. One node validates it, then all nodes fetch it.
/// The bundle is not activated.
#[utoipa::path(
    post,
    path = "/api/v1/bundles",
    tag = "cluster",
    params(Registration),
    request_body(content = String, content_type = "application/octet-stream"),
    responses((status = 201, description = "It is known.", body = Registered)),
    extensions(("x-permission" = json!("bundles:write"))),
)]
pub async fn register(
    State(api): State<Arc<Shared>>,
    Query(Registration { auto }): Query<Registration>,
    bundle: Bytes,
) -> Result<(StatusCode, Json<Registered>), Problem> {
    let version = api.cluster()?.register_bundle(&bundle, auto).await.map_err(unfit)?;
    Ok((StatusCode::CREATED, Json(Registered { version })))
}

/// The rollout stage of a bundle.
#[derive(Clone, Copy, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
enum Stage {
    /// Nodes score a sample of their events with the bundle, without acting on the results.
    Shadow,
    /// One region uses the bundle.
    Canary,
    /// All regions use the bundle.
    Active,
    /// The bundle is withdrawn from all regions.
    RolledBack,
}

/// A request to move a bundle to another stage.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct NewStage {
    /// The target stage.
    stage: Stage,
    /// The canary region.
    region: Option<String>,
    /// The reason, stored in the bundle's history.
    #[serde(default)]
    reason: String,
    /// Dry run: describe the change without applying it.
    #[serde(default)]
    plan: bool,
}

/// Promote or roll back a bundle
#[utoipa::path(
    put,
    path = "/api/v1/bundles/{version}/stage",
    tag = "cluster",
    params(("version" = u64, Path, description = "Its version.")),
    request_body = NewStage,
    responses((status = 200, description = "What was done, or would be.", body = Step)),
    extensions(("x-permission" = json!("bundles:write"))),
)]
pub async fn step(
    State(api): State<Arc<Shared>>,
    Path(version): Path<u64>,
    Json(Object(NewStage { stage, region, reason, plan })): Json<Object<NewStage>>,
) -> Result<Json<Step>, Problem> {
    let missing = |detail: &str| Problem::new(StatusCode::UNPROCESSABLE_ENTITY, detail);
    let step = match (stage, region) {
        (Stage::Canary, Some(region)) => BundleStep::Canary(region),
        (Stage::Canary, None) => return Err(missing("region: name the one that tries it")),
        (_, Some(_)) => return Err(missing("region: a canary alone has one")),
        (Stage::Shadow, None) => BundleStep::Shadow,
        (Stage::Active, None) => BundleStep::Activate,
        (Stage::RolledBack, None) => BundleStep::Rollback,
    };
    let cluster = api.cluster()?;
    let all = cluster.rollouts().await?;
    let what = all.plan(version, &step)?;
    if !plan {
        cluster.step_bundle(version, step, &reason, &all.known).await?;
    }
    Ok(Json(Step { plan, what }))
}

/// Delete a bundle that is not in use
#[utoipa::path(
    delete,
    path = "/api/v1/bundles/{version}",
    tag = "cluster",
    params(("version" = u64, Path, description = "Its version.")),
    responses((status = 204, description = "It is gone.")),
    extensions(("x-permission" = json!("bundles:write"))),
)]
pub async fn retire(
    State(api): State<Arc<Shared>>,
    Path(version): Path<u64>,
) -> Result<StatusCode, Problem> {
    api.cluster()?.retire_bundle(version).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// List playbooks
#[utoipa::path(
    get,
    path = "/api/v1/playbooks",
    tag = "cluster",
    responses((status = 200, description = "Their versions, by name.", body = Object)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn playbooks(State(api): State<Arc<Shared>>) -> Result<Json<Value>, Problem> {
    Ok(Json(json!(api.cluster()?.playbooks().await?)))
}

/// Publish a playbook
///
/// The body is a CACAO 2.0 document. All nodes store it alongside earlier versions. The active
/// version does not change.
#[utoipa::path(
    post,
    path = "/api/v1/playbooks",
    tag = "cluster",
    request_body = Object,
    responses((status = 201, description = "Its name and version.", body = Published)),
    extensions(("x-permission" = json!("playbooks:write"))),
)]
pub async fn publish(
    State(api): State<Arc<Shared>>,
    playbook: Bytes,
) -> Result<(StatusCode, Json<Published>), Problem> {
    let published = api.cluster()?.publish_playbook(&playbook).await.map_err(unfit)?;
    Ok((StatusCode::CREATED, Json(published)))
}

/// A request to activate a playbook version.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Activation {
    /// The version to activate.
    version: u64,
    /// Dry run: describe the change without applying it.
    #[serde(default)]
    plan: bool,
    /// The reason, recorded in the audit log with the request body.
    #[serde(default)]
    #[allow(dead_code, reason = "it is noted with all that is sent")]
    reason: Option<String>,
}

/// Activate a playbook version
#[utoipa::path(
    put,
    path = "/api/v1/playbooks/{name}/active",
    tag = "cluster",
    params(("name" = String, Path, description = "The playbook.")),
    request_body = Activation,
    responses((status = 200, description = "What was done, or would be.", body = Step)),
    extensions(("x-permission" = json!("playbooks:write"))),
)]
pub async fn activate(
    State(api): State<Arc<Shared>>,
    Path(name): Path<String>,
    Json(Object(Activation { version, plan, .. })): Json<Object<Activation>>,
) -> Result<Json<Step>, Problem> {
    let cluster = api.cluster()?;
    let what = cluster.plan_activation(&name, version).await?;
    if !plan {
        cluster.activate_playbook(&name, version).await?;
    }
    Ok(Json(Step { plan, what }))
}
