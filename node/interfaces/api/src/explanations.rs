//! Endpoint that explains a finding with one explanation method per request.
//!
//! A dossier covers all methods, of which a response selects one.

use super::SharedState;
use super::body::Object;
use super::findings::parse_id;
use super::problem::Problem;
use admin::Gathered;
use axum::Json;
use detection::dossier::Dossier;
use formatting::time;
use pipeline::explanation::{ExplainOptions, ExplainedVerdict, ModelExplanation};
use report::explanation::describe_change;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use utoipa::ToSchema;

/// The explanation method.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum ExplanationType {
    /// The features that contributed most to each detector's score.
    #[serde(rename = "feature")]
    FeatureContribution,
    /// The decision path that led to each detector's score.
    DecisionTree,
    /// The most similar benign events, and the changes that would have made the event benign.
    Influence,
}

/// A request to explain a finding.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct ExplainPredictionRequest {
    /// The finding's ID, or a prefix of at least six digits.
    threat_event_id: String,
    /// The explanation method.
    explanation_type: ExplanationType,
}

/// The explanation of a finding.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ExplainPredictionResponse {
    /// The finding's full ID.
    threat_event_id: String,
    /// One explanation for each stored example event.
    verdicts: Vec<EventExplanation>,
    /// Unreachable nodes, each with its error. They may hold more events.
    missing: BTreeMap<String, String>,
}

/// The explanation for one event.
#[derive(Default, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
struct EventExplanation {
    /// The event time.
    time: String,
    /// The log record, truncated if long.
    record: String,
    /// The rules that matched.
    rules: Vec<String>,
    /// The detectors' explanations. Empty if only rules matched.
    voters: Vec<DetectorExplanation>,
    /// The most similar benign events, nearest first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    nearest: Vec<BenignNeighbor>,
    /// Changes that together would have made the event benign.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    benign_with: Vec<String>,
}

/// One detector's explanation.
#[derive(Serialize, ToSchema)]
struct DetectorExplanation {
    /// The detector's name.
    name: &'static str,
    /// The features' contributions to the score, largest first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    features: Vec<FeatureContribution>,
    /// The decision path that led to the score.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    steps: Vec<String>,
}

/// A feature's contribution to a score.
#[derive(Serialize, ToSchema)]
struct FeatureContribution {
    /// The feature's name.
    name: String,
    /// The feature's share of the score, from 0 to 1.
    share: f32,
}

/// A benign reference event stored with the models.
#[derive(Serialize, ToSchema)]
struct BenignNeighbor {
    /// The distance from the explained event, as the mean difference over all features; 0 is
    /// identical.
    distance: f32,
    /// The features that differ most.
    differences: Vec<FeatureDifference>,
}

/// A feature in which two events differ.
#[derive(Serialize, ToSchema)]
struct FeatureDifference {
    /// The feature's name.
    name: String,
    /// The value in the explained event.
    #[serde(rename = "here")]
    value: f32,
    /// The value in the benign event.
    #[serde(rename = "there")]
    benign_value: f32,
}

/// Explain a model prediction
///
/// Like `/api/v1/findings/{id}/explanation`, but returns one kind of explanation.
#[utoipa::path(
    post,
    path = "/api/ml/explain-prediction",
    tag = "findings",
    request_body = ExplainPredictionRequest,
    responses((status = 200, description = "The explanation.",
        body = ExplainPredictionResponse)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn explain(
    api: SharedState,
    Json(Object(request)): Json<Object<ExplainPredictionRequest>>,
) -> Result<Json<ExplainPredictionResponse>, Problem> {
    let record = api.findings.get(&parse_id(&request.threat_event_id)?).await?.record;
    let options = ExplainOptions::default();
    let Gathered { found: explained, missing } = api.findings.explain(record.id, &options).await?;

    let verdicts =
        explained.iter().map(|verdict| explain_event(verdict, request.explanation_type)).collect();
    let threat_event_id = record.id.to_string();
    Ok(Json(ExplainPredictionResponse { threat_event_id, verdicts, missing }))
}

fn explain_event(explained: &ExplainedVerdict, method: ExplanationType) -> EventExplanation {
    let example = &explained.example;
    let mut explanation = EventExplanation {
        time: time(example.time),
        record: example.raw.clone(),
        rules: example.verdict.rules.iter().map(|rule| rule.title.to_string()).collect(),
        ..EventExplanation::default()
    };

    let ModelExplanation::Decided { dossier, .. } = &explained.models else { return explanation };
    explanation.voters = explain_detectors(dossier, method);
    if method == ExplanationType::Influence {
        let changes = dossier.counterfactual.iter().flatten();
        explanation.benign_with =
            changes.map(|change| describe_change(change, &dossier.columns)).collect();
        let difference =
            |(name, value, benign_value)| FeatureDifference { name, value, benign_value };
        for neighbor in &dossier.nearest {
            let differences = neighbor.differences.iter().cloned().map(difference).collect();
            explanation.nearest.push(BenignNeighbor { distance: neighbor.distance, differences });
        }
    }
    explanation
}

fn explain_detectors(dossier: &Dossier, method: ExplanationType) -> Vec<DetectorExplanation> {
    let feature =
        |(name, share): &(String, f32)| FeatureContribution { name: name.clone(), share: *share };
    let voter = |path: &detection::dossier::DecisionPath| DetectorExplanation {
        name: path.detector.name(),
        features: match method {
            ExplanationType::FeatureContribution => {
                path.contributions.iter().map(feature).collect()
            }
            _ => Vec::new(),
        },
        steps: match method {
            ExplanationType::DecisionTree => path.steps.clone(),
            _ => Vec::new(),
        },
    };
    dossier.paths.iter().map(voter).collect()
}
