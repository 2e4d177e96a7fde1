//! Endpoint that explains a finding with one explanation method per request.

use super::Shared;
use super::body::Object;
use super::findings::named;
use super::problem::Problem;
use axum::Json;
use axum::extract::State;
use detection::calibration::Budget;
use detection::dossier::Dossier;
use pipeline::explanation::{Depth, Explained, Models};
use report::explanation::change;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::Arc;
use text::time;
use utoipa::ToSchema;

/// The explanation method.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum ExplanationType {
    /// The features that contributed most to each detector's score.
    Feature,
    /// The decision path that led to each detector's score.
    DecisionTree,
    /// The most similar benign events, and a counterfactual that would have made the event benign.
    Influence,
}

/// A request to explain a finding.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct Asked {
    /// The finding's ID, or a prefix of at least six digits.
    threat_event_id: String,
    /// The explanation method.
    explanation_type: ExplanationType,
}

/// The explanation of a finding.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct Reasons {
    /// The finding's full ID.
    threat_event_id: String,
    /// One explanation for each stored verdict.
    verdicts: Vec<Reason>,
    /// Unreachable nodes, each with its error. They may hold more verdicts.
    missing: BTreeMap<String, String>,
}

/// The explanation for one event.
#[derive(Default, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
struct Reason {
    /// The event time.
    time: String,
    /// The log record, truncated if long.
    record: String,
    /// The rules that matched.
    rules: Vec<String>,
    /// The detectors' explanations. Empty if only rules matched.
    voters: Vec<Voter>,
    /// The most similar benign events, nearest first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    nearest: Vec<Benign>,
    /// Changes that together would have made the event benign.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    benign_with: Vec<String>,
}

/// One detector's explanation.
#[derive(Serialize, ToSchema)]
struct Voter {
    /// The detector's name.
    name: &'static str,
    /// The features' contributions to the score, largest first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    features: Vec<Feature>,
    /// The decision path that led to the score.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    steps: Vec<String>,
}

/// A feature's contribution to a score.
#[derive(Serialize, ToSchema)]
struct Feature {
    /// The feature's name.
    name: String,
    /// The feature's share of the score.
    share: f32,
}

/// A benign reference event stored with the models.
#[derive(Serialize, ToSchema)]
struct Benign {
    /// The distance from the explained event, as the mean difference over all features.
    distance: f32,
    /// The features that differ most.
    differences: Vec<Difference>,
}

/// A feature in which two events differ.
#[derive(Serialize, ToSchema)]
struct Difference {
    /// The feature's name.
    name: String,
    /// The value in the explained event.
    here: f32,
    /// The value in the benign event.
    there: f32,
}

/// Explain a model prediction
///
/// Like `/api/v1/findings/{id}/explanation`, but returns one kind of explanation.
#[utoipa::path(
    post,
    path = "/api/ml/explain-prediction",
    tag = "findings",
    request_body = Asked,
    responses((status = 200, description = "Why it was reported.", body = Reasons)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn explain(
    State(api): State<Arc<Shared>>,
    Json(Object(Asked { threat_event_id, explanation_type })): Json<Object<Asked>>,
) -> Result<Json<Reasons>, Problem> {
    let (_, record) = api.findings.threat(&named(&threat_event_id)?).await?;
    let depth = Depth { budget: Budget::PerMillion(10.0), verify: false };
    let (explained, missing) = api.findings.explain(record.id, &depth).await?;
    let verdicts = explained.iter().map(|one| reason(one, explanation_type)).collect();
    Ok(Json(Reasons { threat_event_id: record.id.to_string(), verdicts, missing }))
}

fn reason(explained: &Explained, how: ExplanationType) -> Reason {
    let example = &explained.example;
    let mut reason = Reason {
        time: time(example.time),
        record: example.raw.clone(),
        rules: example.verdict.rules.iter().map(|rule| rule.title.to_string()).collect(),
        ..Reason::default()
    };
    let Models::Decided { dossier, .. } = &explained.models else { return reason };
    reason.voters = voters(dossier, how);
    if how == ExplanationType::Influence {
        let changes = dossier.counterfactual.iter().flatten();
        reason.benign_with = changes.map(|one| change(one, &dossier.columns)).collect();
        reason.nearest = dossier
            .nearest
            .iter()
            .map(|near| Benign {
                distance: near.distance,
                differences: near
                    .differences
                    .iter()
                    .map(|(name, here, there)| Difference {
                        name: name.clone(),
                        here: *here,
                        there: *there,
                    })
                    .collect(),
            })
            .collect();
    }
    reason
}

fn voters(dossier: &Dossier, how: ExplanationType) -> Vec<Voter> {
    let feature = |(name, share): &(String, f32)| Feature { name: name.clone(), share: *share };
    let voter = |path: &detection::dossier::Path| Voter {
        name: path.detector.name(),
        features: match how {
            ExplanationType::Feature => path.contributions.iter().map(feature).collect(),
            _ => Vec::new(),
        },
        steps: match how {
            ExplanationType::DecisionTree => path.steps.clone(),
            _ => Vec::new(),
        },
    };
    dossier.paths.iter().map(voter).collect()
}
