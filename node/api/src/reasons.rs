//! Why a finding was reported, one way of explaining at a time.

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

/// How to explain.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum ExplanationType {
    /// Which features set the event apart, for each voter.
    Feature,
    /// The steps in which each voter came to its score.
    DecisionTree,
    /// The benign events that are most like it, and what would have made it benign.
    Influence,
}

/// What is to be explained.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct Asked {
    /// The id of a finding, or its first six digits or more.
    threat_event_id: String,
    /// How.
    explanation_type: ExplanationType,
}

/// Why a finding was reported.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct Reasons {
    /// The whole id of the finding.
    threat_event_id: String,
    /// For each of its verdicts that are kept.
    verdicts: Vec<Reason>,
    /// Nodes that do not answer, with the reason: they may keep more.
    missing: BTreeMap<String, String>,
}

/// Why an event was judged to be a threat.
#[derive(Default, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
struct Reason {
    /// When it happened.
    time: String,
    /// Its record, cut where it is long.
    record: String,
    /// The rules that matched.
    rules: Vec<String>,
    /// What the models say; none where rules decided alone.
    voters: Vec<Voter>,
    /// The benign events that are most like it, the nearest first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    nearest: Vec<Benign>,
    /// Changes that together would have made it benign.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    benign_with: Vec<String>,
}

/// What a model says.
#[derive(Serialize, ToSchema)]
struct Voter {
    /// Its name.
    name: &'static str,
    /// Features and their parts of its score, the greatest first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    features: Vec<Feature>,
    /// How it came to its score.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    steps: Vec<String>,
}

/// A feature's part in a score.
#[derive(Serialize, ToSchema)]
struct Feature {
    /// Its name.
    name: String,
    /// Its part.
    share: f32,
}

/// A benign event that models remember.
#[derive(Serialize, ToSchema)]
struct Benign {
    /// How unlike it is, as the mean difference of all features.
    distance: f32,
    /// Where it differs most.
    differences: Vec<Difference>,
}

/// A feature in which two events differ.
#[derive(Serialize, ToSchema)]
struct Difference {
    /// Its name.
    name: String,
    /// In the event that was judged.
    here: f32,
    /// In the benign one.
    there: f32,
}

/// Explain a verdict of the models
///
/// The same as `/api/v1/findings/{id}/explanation`, one way at a time.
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
