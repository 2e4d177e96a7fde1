//! Endpoints for model status, feature importance, drift and retraining.

use super::SharedState;
use super::body::Object;
use super::node_answers::{NodeAnswer, by_node};
use super::problem::{Problem, unprocessable};
use admin::RetrainingUpdate;
use axum::Json;
use axum::body::Bytes;
use axum::extract::Query;
use axum::http::StatusCode;
use datapath::analytics::inspection::NodePerformance;
use domain::EventClass;
use learning::insight::{ClassInsight, DetectionRate, FeatureInsight};
use model_service::retraining::message::{LearningStatus, NewDevices, ScoreRequest, ScoreResponse};
use model_service::rollout::message::RolloutStatus;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use utoipa::{IntoParams, ToSchema};

/// Selects the nodes in a model status.
#[derive(Default, Deserialize, IntoParams, ToSchema)]
#[into_params(parameter_in = Query)]
pub struct ModelSelector {
    /// Only the nodes of this region.
    region: Option<String>,
}

/// The models of each node, and the state of training.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ModelOverview {
    /// The models of each node, by name.
    nodes: BTreeMap<String, NodeAnswer<NodeModels>>,
    /// The schedule and the latest training cycles.
    learning: LearningStatus,
    /// The start of the latest training cycle.
    last_training: Option<String>,
    /// Whether any class of events has drifted.
    drifted: bool,
    /// The alert rate on findings that analysts confirmed after the training.
    true_positives: DetectionRate,
    /// The alert rate on findings that they rejected.
    false_positives: DetectionRate,
    /// The devices that the models have not seen.
    new_devices: NewDevices,
}

/// The models of one node.
#[derive(Serialize, ToSchema)]
struct NodeModels {
    /// The node's region.
    region: String,
    /// The version of its bundle. Null for models that it trained itself.
    version: Option<u64>,
    /// The ID of its bundle.
    bundle: String,
    /// The detectors, latency and memory.
    performance: Option<NodePerformance>,
}

/// The features that contribute most to high scores.
#[derive(Serialize, ToSchema)]
pub struct FeatureImportance {
    /// The ID of the bundle, or null before the first training.
    bundle: Option<String>,
    /// The method that measures the importance.
    method: &'static str,
    /// The features of each event class.
    classes: Vec<ClassFeatures>,
}

/// The features of one event class.
#[derive(Serialize, ToSchema)]
struct ClassFeatures {
    /// The event class.
    class: EventClass,
    /// The features, most important first.
    features: Vec<FeatureWeight>,
}

/// The importance of one feature.
#[derive(Serialize, ToSchema)]
struct FeatureWeight {
    /// The feature's name.
    name: String,
    /// The feature's share of the total importance, from 0 to 1.
    importance: f32,
}

/// The drift of the data from what the models have learned.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct DriftStatus {
    /// The ID of the bundle, or null before the first training.
    bundle: Option<String>,
    /// The drift of each event class.
    classes: Vec<ClassInsight>,
    /// `retrain` or `none`.
    suggested_action: &'static str,
}

/// A training cycle that is queued or running.
#[derive(Serialize, ToSchema)]
pub struct RequestedCycle {
    /// The cycle's number.
    cycle: u64,
}

/// Get model and training status
///
/// Returns each node's model bundle, detectors, latency and memory, the latest training cycles,
/// the models' results on findings labelled since training, and devices that they have not seen.
#[utoipa::path(
    get,
    path = "/api/ml/model-status",
    tag = "learning",
    params(ModelSelector),
    responses((status = 200, description = "The model and training status.", body = ModelOverview)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn model_status(
    api: SharedState,
    Query(selector): Query<ModelSelector>,
) -> Result<Json<ModelOverview>, Problem> {
    let cluster = api.cluster()?;
    let members = api.members_of(selector.region.as_deref())?;
    let (learning, insights, rollouts, new_devices, performance) = tokio::try_join!(
        cluster.retraining_status(),
        cluster.insights(),
        cluster.rollouts(),
        cluster.new_devices(),
        cluster.performance()
    )?;

    let mut nodes = rollouts.nodes;
    nodes.retain(|name, _| members.contains(name));
    let node = |status: RolloutStatus| {
        let performance = performance.get(&status.name).cloned();
        NodeModels {
            region: status.region,
            version: status.uses,
            bundle: status.bundle,
            performance,
        }
    };

    Ok(Json(ModelOverview {
        nodes: by_node(nodes, node),
        last_training: learning
            .state
            .cycles
            .iter()
            .map(|cycle| cycle.began)
            .max()
            .map(formatting::time),
        learning,
        drifted: insights.classes.iter().any(|class| class.drifted),
        true_positives: insights.true_positives,
        false_positives: insights.false_positives,
        new_devices,
    }))
}

/// Get model and training status (POST)
///
/// Like the GET request, with the selector in an optional body.
#[utoipa::path(
    post,
    path = "/api/ml/model-status",
    tag = "learning",
    request_body = Option<ModelSelector>,
    responses((status = 200, description = "The model and training status.", body = ModelOverview)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn post_model_status(
    api: SharedState,
    body: Bytes,
) -> Result<Json<ModelOverview>, Problem> {
    let selector = match body.trim_ascii() {
        b"" => None,
        body => serde_json::from_slice(body).map_err(Problem::invalid)?,
    };
    model_status(api, Query(selector.unwrap_or_default())).await
}

/// Get feature importance
///
/// Lists the features of each event class, most important first. The importances sum to 1.
#[utoipa::path(
    get,
    path = "/api/ml/feature-importance",
    tag = "learning",
    responses((status = 200, description = "The features of each event class.",
               body = FeatureImportance)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn feature_importance(api: SharedState) -> Result<Json<FeatureImportance>, Problem> {
    let insights = api.cluster()?.insights().await?;
    let weight = |feature: FeatureInsight| FeatureWeight {
        name: feature.name,
        importance: feature.importance,
    };
    let class = |insight: ClassInsight| ClassFeatures {
        class: insight.class,
        features: insight.features.into_iter().map(weight).collect(),
    };

    Ok(Json(FeatureImportance {
        bundle: insights.bundle,
        method: "mean contribution to the detectors' highest recent scores",
        classes: insights.classes.into_iter().map(class).collect(),
    }))
}

/// Get drift status
///
/// For each event class, reports whether significantly more events score high than expected, and
/// how far each feature has shifted.
#[utoipa::path(
    get,
    path = "/api/ml/drift-detection",
    tag = "learning",
    responses((status = 200, description = "The drift status of each event class.",
               body = DriftStatus)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn drift_detection(api: SharedState) -> Result<Json<DriftStatus>, Problem> {
    let insights = api.cluster()?.insights().await?;
    let suggested_action =
        if insights.classes.iter().any(|class| class.drifted) { "retrain" } else { "none" };
    Ok(Json(DriftStatus { bundle: insights.bundle, classes: insights.classes, suggested_action }))
}

/// Start a training cycle
///
/// If a cycle is already queued or running, returns its number. The outcome appears in
/// `/api/ml/model-status`.
#[utoipa::path(
    post,
    path = "/api/ml/retraining",
    tag = "learning",
    responses((status = 202, description = "The cycle.",
               body = RequestedCycle)),
    extensions(("x-permission" = json!("bundles:write"))),
)]
pub async fn retraining(api: SharedState) -> Result<(StatusCode, Json<RequestedCycle>), Problem> {
    Ok((StatusCode::ACCEPTED, Json(RequestedCycle { cycle: api.cluster()?.retrain().await? })))
}

/// Pause, resume or schedule retraining, or pin the current models
#[utoipa::path(
    patch,
    path = "/api/v1/learning",
    tag = "learning",
    request_body = RetrainingUpdate,
    responses((status = 200, description = "The updated retraining status.",
               body = LearningStatus)),
    extensions(("x-permission" = json!("bundles:write"))),
)]
pub async fn steer_learning(
    api: SharedState,
    Json(Object(request)): Json<Object<RetrainingUpdate>>,
) -> Result<Json<LearningStatus>, Problem> {
    api.cluster()?.update_retraining(request).await.map(Json).map_err(unprocessable)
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
