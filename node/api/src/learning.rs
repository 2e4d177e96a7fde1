//! Endpoints for model status, feature importance, drift and retraining.

use super::SharedState;
use super::body::Object;
use super::problem::{Problem, unprocessable};
use admin::RetrainingUpdate;
use axum::Json;
use axum::http::StatusCode;
use learning::insight::{ClassInsight, FeatureInsight};
use models::retraining::message::{ScoreRequest, ScoreResponse};
use serde_json::{Map, Value, json};

/// Get model and training status
///
/// Returns each node's model bundle, the latest training cycles with their results, pending
/// labels, the models' results on findings labelled since training, and devices that the models
/// have not seen.
#[utoipa::path(
    get,
    path = "/api/ml/model-status",
    tag = "learning",
    responses((status = 200, description = "The model and training status.", body = Object)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn model_status(api: SharedState) -> Result<Json<Value>, Problem> {
    let cluster = api.cluster()?;
    let (learning, insights, rollouts, new_devices) = tokio::try_join!(
        cluster.retraining_status(),
        cluster.insights(),
        cluster.rollouts(),
        cluster.new_devices()
    )?;
    let nodes = rollouts.nodes.into_iter().map(|(name, status)| match status {
        Ok(node) => {
            (name, json!({ "region": node.region, "version": node.uses, "bundle": node.bundle }))
        }
        Err(error) => (name, json!({ "unreachable": error.to_string() })),
    });
    Ok(Json(json!({
        "nodes": nodes.collect::<Map<_, _>>(),
        "learning": learning,
        "drifted": insights.classes.iter().any(|class| class.drifted),
        "truePositives": insights.true_positives,
        "falsePositives": insights.false_positives,
        "newDevices": new_devices,
    })))
}

/// Get model and training status (POST)
///
/// Identical to the GET request.
#[utoipa::path(
    post,
    path = "/api/ml/model-status",
    tag = "learning",
    responses((status = 200, description = "The model and training status.", body = Object)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn post_model_status(api: SharedState) -> Result<Json<Value>, Problem> {
    model_status(api).await
}

/// Get feature importance
///
/// Lists the features of each event class, most important first. The importances sum to 1.
#[utoipa::path(
    get,
    path = "/api/ml/feature-importance",
    tag = "learning",
    responses((status = 200, description = "The features of each event class.", body = Object)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn feature_importance(api: SharedState) -> Result<Json<Value>, Problem> {
    let insights = api.cluster()?.insights().await?;
    let feature = |it: &FeatureInsight| json!({ "name": it.name, "importance": it.importance });
    let class = |it: &ClassInsight| {
        let features: Value = it.features.iter().map(feature).collect();
        json!({ "class": it.class, "features": features })
    };
    Ok(Json(json!({
        "bundle": insights.bundle,
        "method": "mean contribution to the detectors' highest recent scores",
        "classes": insights.classes.iter().map(class).collect::<Value>(),
    })))
}

/// Get drift status
///
/// For each event class, reports whether significantly more events score high than expected, and
/// how far each feature has shifted.
#[utoipa::path(
    get,
    path = "/api/ml/drift-detection",
    tag = "learning",
    responses((status = 200, description = "The drift status of each event class.", body = Object)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn drift_detection(api: SharedState) -> Result<Json<Value>, Problem> {
    let insights = api.cluster()?.insights().await?;
    let action =
        if insights.classes.iter().any(|class| class.drifted) { "retrain" } else { "none" };
    Ok(Json(json!({
        "bundle": insights.bundle, "classes": insights.classes, "suggestedAction": action
    })))
}

/// Start a training cycle
///
/// If a cycle is already queued or running, returns its number. The outcome appears in
/// `/api/ml/model-status`.
#[utoipa::path(
    post,
    path = "/api/ml/retraining",
    tag = "learning",
    responses((status = 202, description = "The retraining's number, in `cycle`.", body = Object)),
    extensions(("x-permission" = json!("bundles:write"))),
)]
pub async fn retraining(api: SharedState) -> Result<(StatusCode, Json<Value>), Problem> {
    Ok((StatusCode::ACCEPTED, Json(json!({ "cycle": api.cluster()?.retrain().await? }))))
}

/// Pause, resume or schedule retraining, or pin the current models
#[utoipa::path(
    patch,
    path = "/api/v1/learning",
    tag = "learning",
    request_body = RetrainingUpdate,
    responses((status = 200, description = "The updated retraining status.", body = Object)),
    extensions(("x-permission" = json!("bundles:write"))),
)]
pub async fn steer_learning(
    api: SharedState,
    Json(Object(request)): Json<Object<RetrainingUpdate>>,
) -> Result<Json<Value>, Problem> {
    Ok(Json(json!(api.cluster()?.update_retraining(request).await.map_err(unprocessable)?)))
}

/// Score records without side effects
///
/// Uses only the models, with any registered bundle and any false positive budget. Entities have no
/// history beyond these records. Nothing is stored, learned or reported.
#[utoipa::path(
    post,
    path = "/api/ml/custom-scoring",
    tag = "learning",
    request_body = ScoreRequest,
    responses((status = 200, description = "A score for each event.", body = ScoreResponse)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn custom_scoring(
    api: SharedState,
    Json(Object(scoring)): Json<Object<ScoreRequest>>,
) -> Result<Json<ScoreResponse>, Problem> {
    api.cluster()?.score(scoring).await.map(Json).map_err(unprocessable)
}
