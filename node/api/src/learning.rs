//! Endpoints for model status, feature importance, drift and retraining.

use super::Shared;
use super::body::Object;
use super::problem::{Problem, unfit};
use admin::Steering;
use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use learning::insight::{Feature, Insight};
use models::retraining::message::{Scored, Scoring};
use serde_json::{Map, Value, json};
use std::sync::Arc;

/// Get model and training status
///
/// Returns each node's model bundle, the latest training cycles with their evidence, pending
/// labels, the models' results on findings labelled since training, and devices that the models
/// have not seen.
#[utoipa::path(
    get,
    path = "/api/ml/model-status",
    tag = "learning",
    responses((status = 200, description = "How they stand.", body = Object)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn model_status(State(api): State<Arc<Shared>>) -> Result<Json<Value>, Problem> {
    let cluster = api.cluster()?;
    let (learning, seen, all, new) = tokio::try_join!(
        cluster.learning(),
        cluster.insights(),
        cluster.rollouts(),
        cluster.new_devices()
    )?;
    let nodes = all.nodes.into_iter().map(|(name, said)| match said {
        Ok(it) => (name, json!({ "region": it.region, "version": it.uses, "bundle": it.bundle })),
        Err(why) => (name, json!({ "unreachable": why.to_string() })),
    });
    Ok(Json(json!({
        "nodes": nodes.collect::<Map<_, _>>(),
        "learning": learning,
        "drifted": seen.classes.iter().any(|class| class.drifted),
        "truePositives": seen.true_positives,
        "falsePositives": seen.false_positives,
        "newDevices": new,
    })))
}

/// Get model and training status (POST)
///
/// Identical to the GET request.
#[utoipa::path(
    post,
    path = "/api/ml/model-status",
    tag = "learning",
    responses((status = 200, description = "How they stand.", body = Object)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn post_model_status(api: State<Arc<Shared>>) -> Result<Json<Value>, Problem> {
    model_status(api).await
}

/// Get feature importance
///
/// Lists the features of each event class, most important first. The importances sum to 1.
#[utoipa::path(
    get,
    path = "/api/ml/feature-importance",
    tag = "learning",
    responses((status = 200, description = "By class of events.", body = Object)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn feature_importance(State(api): State<Arc<Shared>>) -> Result<Json<Value>, Problem> {
    let seen = api.cluster()?.insights().await?;
    let feature = |it: &Feature| json!({ "name": it.name, "importance": it.importance });
    let class = |it: &Insight| {
        let features: Value = it.features.iter().map(feature).collect();
        json!({ "class": it.class, "features": features })
    };
    Ok(Json(json!({
        "bundle": seen.bundle,
        "method": "mean share in what raises the voters' highest recent scores",
        "classes": seen.classes.iter().map(class).collect::<Value>(),
    })))
}

/// Get drift status
///
/// For each event class, reports whether significantly more rows score high than expected, and how
/// far each feature has shifted.
#[utoipa::path(
    get,
    path = "/api/ml/drift-detection",
    tag = "learning",
    responses((status = 200, description = "By class of events.", body = Object)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn drift_detection(State(api): State<Arc<Shared>>) -> Result<Json<Value>, Problem> {
    let seen = api.cluster()?.insights().await?;
    let action = if seen.classes.iter().any(|class| class.drifted) { "retrain" } else { "none" };
    Ok(Json(json!({ "bundle": seen.bundle, "classes": seen.classes, "suggestedAction": action })))
}

/// Start a training cycle
///
/// If a cycle is already queued or running, returns its number. The outcome appears in
/// `/api/ml/model-status`.
#[utoipa::path(
    post,
    path = "/api/ml/retraining",
    tag = "learning",
    responses((status = 202, description = "Its number, as `cycle`.", body = Object)),
    extensions(("x-permission" = json!("bundles:write"))),
)]
pub async fn retraining(
    State(api): State<Arc<Shared>>,
) -> Result<(StatusCode, Json<Value>), Problem> {
    Ok((StatusCode::ACCEPTED, Json(json!({ "cycle": api.cluster()?.retrain().await? }))))
}

/// Pause, pin, resume or schedule retraining
#[utoipa::path(
    patch,
    path = "/api/v1/learning",
    tag = "learning",
    request_body = Steering,
    responses((status = 200, description = "How it stands then.", body = Object)),
    extensions(("x-permission" = json!("bundles:write"))),
)]
pub async fn steer_learning(
    State(api): State<Arc<Shared>>,
    Json(Object(to)): Json<Object<Steering>>,
) -> Result<Json<Value>, Problem> {
    Ok(Json(json!(api.cluster()?.steer_learning(to).await.map_err(unfit)?)))
}

/// Score records without side effects
///
/// Uses only the models, with any registered bundle and any false-positive budget. Entities have no
/// history beyond these records. Nothing is stored, learned or reported.
#[utoipa::path(
    post,
    path = "/api/ml/custom-scoring",
    tag = "learning",
    request_body = Scoring,
    responses((status = 200, description = "A score for each event.", body = Scored)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn custom_scoring(
    State(api): State<Arc<Shared>>,
    Json(Object(scoring)): Json<Object<Scoring>>,
) -> Result<Json<Scored>, Problem> {
    api.cluster()?.score(scoring).await.map(Json).map_err(unfit)
}
