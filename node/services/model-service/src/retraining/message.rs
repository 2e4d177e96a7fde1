//! Retraining requests and responses, sent as JSON payloads on the control lane.

use super::cluster_state::LearningState;
use cluster::rpc::JsonMessage;
use detection::tally::NewDevice;
use learning::insight::{ClassInsight, DetectionRate};
use learning::recent::SampleKey;
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
use std::collections::BTreeMap;
use utoipa::ToSchema;

/// A retraining request.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum LearningRequest {
    /// Returns a [`LearningStatus`].
    Status,
    /// Returns [`ModelInsights`].
    Insights,
    /// Handles the inner request without forwarding it: the sender considers this node the trainer.
    #[serde(rename = "Here")]
    Local(Box<LearningRequest>),
    /// Returns a [`ScoreResponse`].
    Score(ScoreRequest),
    /// Lists the node's samples. Only for nodes.
    Shelves,
    /// Returns one encoded sample. Only for nodes.
    Rows(SampleKey),
    /// Returns the devices that are new to this node's models.
    NewDevices,
    /// Returns the [`ModelInsights`] for this node's sites only.
    NodeInsights,
}

/// Devices absent from the training data, as seen by all nodes in the last day or two.
#[derive(Clone, Debug, Default, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct NewDevices {
    /// Sorted by their most anomalous event.
    pub devices: Vec<NewDevice>,
    /// The nodes that did not respond.
    pub missing: Vec<String>,
}

/// The status of retraining.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct LearningStatus {
    #[serde(flatten)]
    pub state: LearningState,
    /// The node that supplied the other fields: the trainer, if it responded.
    pub node: String,
    #[serde(rename = "doing")]
    pub current_step: Option<String>,
    /// Findings labelled as false positives since the last cycle started.
    pub false_positives: usize,
    /// Findings labelled as true positives since then.
    pub true_positives: usize,
}

/// A node's analysis of its current models.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ModelInsights {
    /// The bundle ID, as it appears in verdicts; `None` if there are no models yet.
    pub bundle: Option<String>,
    pub classes: Vec<ClassInsight>,
    /// The alert rate on later findings that analysts confirmed.
    pub true_positives: DetectionRate,
    /// The alert rate on later findings that analysts rejected.
    pub false_positives: DetectionRate,
}

impl ModelInsights {
    /// Adds another node's classes. Of two for one class, one that has drifted takes precedence,
    /// and otherwise the one with more rows.
    pub fn merge(&mut self, other: Self) {
        self.bundle = self.bundle.take().or(other.bundle);
        self.classes.extend(other.classes);
        self.classes
            .sort_by_key(|insight| (insight.class, Reverse((insight.drifted, insight.rows))));
        self.classes.dedup_by_key(|insight| insight.class);
    }
}

/// Records to score without side effects.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ScoreRequest {
    /// Up to 5,000 log lines in any supported format, including the header if there is one.
    pub records: Vec<String>,
    /// Version of a registered bundle. Defaults to the models in use.
    #[serde(default)]
    pub bundle: Option<u64>,
    /// False positive budget, such as `100/million`. Defaults to the node's.
    #[serde(default)]
    pub budget: Option<String>,
}

/// The scores of the submitted records.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
pub struct ScoreResponse {
    /// ID of the bundle used.
    pub bundle: String,
    /// One score per event.
    pub scores: Vec<EventScore>,
    /// Number of records that could not be parsed.
    pub unread: u64,
}

/// The score of one event.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
pub struct EventScore {
    /// Line number, starting at 1.
    pub line: u64,
    /// −log10 of the share of benign events that score at least as high. Null if too few
    /// detectors returned a score.
    pub score: Option<f32>,
    /// Whether the score raises an alert.
    #[serde(rename = "threat")]
    pub is_alert: bool,
    /// The score from each detector.
    pub votes: BTreeMap<String, f32>,
}

impl JsonMessage for LearningRequest {}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::EventClass::{Authentication, Dns};

    #[test]
    fn drift_at_any_node_is_reported() {
        let node = |classes: &[_]| {
            let class = |&(class, rows, drifted)| ClassInsight {
                class,
                rows,
                unusual: 0.0,
                drifted,
                features: Vec::new(),
            };
            ModelInsights {
                classes: classes.iter().map(class).collect(),
                ..ModelInsights::default()
            }
        };
        let mut all = node(&[(Dns, 900, false)]);
        all.merge(node(&[(Dns, 300, true), (Authentication, 200, false)]));
        let find = |class| all.classes.iter().find(|it| it.class == class).map(|it| it.rows);
        assert_eq!((all.classes.len(), find(Dns), find(Authentication)), (2, Some(300), Some(200)));
    }
}
