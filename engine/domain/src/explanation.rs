//! The evidence shown to analysts: example verdicts with their explanations, and incidents.

use crate::entity::Entity;
use crate::event::Position;
use crate::{EventClass, FindingClass, FindingId, Severity, Text, Timestamp, Verdict};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::collections::BTreeMap;

/// Marks a stored contribution as a field of [`Example::context`]. No feature's name has it.
const CONTEXT_MARK: &str = "\0context:";

/// One feature's contribution to a verdict, with its observed value and its baseline.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Contribution {
    pub feature: Text,
    /// The feature's share of the voters' scores, from 0 to 1.
    pub share: f32,
    /// The observed value as text, in the feature's unit. For a window, its baselines.
    pub observed: Text,
    pub value: Option<f32>,
    /// The 5th, 50th and 95th percentiles in the benign training rows, if numeric.
    pub baseline: Option<[f32; 3]>,
    /// The relative frequency of the value in the benign training rows, if categorical.
    pub frequency: Option<f32>,
}

impl Contribution {
    /// Describes how common the observed category is, or returns `None` for a numeric feature.
    /// A feature of a window has no percentiles, and returns its comparison with the baselines.
    ///
    /// Account features are compared with the account's history, and others with the benign rows.
    pub fn describe_frequency(&self) -> Option<String> {
        // Only a window's feature is numeric without percentiles.
        if self.value.is_some() && self.baseline.is_none() && self.frequency.is_none() {
            return Some(self.observed.to_string());
        }

        let frequency = self.frequency?;
        let account_feature = self.feature.strip_prefix("account_");
        if frequency > 0.0 {
            let population = if account_feature.is_some() { "this account's" } else { "benign" };
            let percent = frequency * 100.0;
            let share = if percent < 0.1 { "<0.1".to_owned() } else { format!("{percent:.1}") };
            return Some(format!("in {share}% of {population} events"));
        }

        let observed = &self.observed;
        Some(match account_feature {
            Some("host") => format!("first logon by this account to {observed}"),
            Some("source") => format!("first logon by this account from {observed}"),
            Some("country") => format!("first logon by this account from country {observed}"),
            Some("hour") => format!("new time of day for this account: {observed}"),
            Some("weekday") => format!("new day of the week for this account: {observed}"),
            Some(_) => format!("new activity for this account: {observed}"),
            None => "never seen in benign events".to_owned(),
        })
    }
}

/// The complete model input for one event. It re-scores bit for bit with the same bundle.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Replay {
    /// Numeric features, in schema order.
    pub numeric: Vec<f32>,
    /// Category hashes, in schema order.
    pub categories: Vec<u64>,
    /// The event as a symbol in the vocabulary of the sequence model.
    pub token: u16,
    /// The entity's preceding tokens.
    pub history: Vec<u16>,
}

/// A verdict stored as evidence for its finding.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(remote = "Self")]
pub struct Example {
    pub time: Timestamp,
    /// The source's name: a path, or `-`.
    pub source: Text,
    pub position: Position,
    /// The raw record, truncated to a limit.
    pub raw: String,
    pub class: EventClass,
    /// A one-line summary of the actor, action and target.
    pub summary: String,
    pub verdict: Verdict,
    /// Feature contributions, largest first.
    pub contributions: Vec<Contribution>,
    pub replay: Replay,
    /// The fields that context tables added to the event, and its first-seen facts.
    #[serde(skip)]
    pub context: BTreeMap<Text, Text>,
}

/// The encoding is positional and has no place for the context. It is therefore written as further
/// contributions with no share.
impl Serialize for Example {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        // With `remote = "Self"`, `Self::serialize` is the derived code, so this does not recurse.
        if self.context.is_empty() {
            return Self::serialize(self, serializer);
        }

        let mut stored = self.clone();
        stored.contributions.extend(self.context.iter().map(|(name, value)| Contribution {
            feature: format!("{CONTEXT_MARK}{name}").into(),
            observed: value.clone(),
            ..Contribution::default()
        }));
        Self::serialize(&stored, serializer)
    }
}

impl<'de> Deserialize<'de> for Example {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let mut example = Self::deserialize(deserializer)?;
        let is_context = |stored: &mut Contribution| stored.feature.starts_with(CONTEXT_MARK);
        for field in example.contributions.extract_if(.., is_context) {
            let name = &field.feature[CONTEXT_MARK.len()..];
            example.context.insert(name.into(), field.observed);
        }
        Ok(example)
    }
}

impl Example {
    /// Returns whether the replay is for the models of `class`, and not for a pretrained model.
    pub fn has_inputs_of(&self, class: EventClass) -> bool {
        self.class == class && self.verdict.pretrained_detector().is_none()
    }

    /// Returns the contributions, unless only rules flagged the event.
    pub fn relevant_contributions(&self) -> &[Contribution] {
        if self.verdict.is_supported_by_models() { &self.contributions } else { &[] }
    }
}

/// A group of findings on related entities, which an analyst handles as a unit.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Incident {
    /// A stable ID derived from the incident's key.
    pub id: Text,
    pub title: String,
    /// The central entity, such as the infected host, the scanner or the attacked service.
    pub entity: Entity,
    /// The class of the most severe finding.
    pub class: FindingClass,
    /// The ATT&CK techniques of the findings.
    pub techniques: Vec<Text>,
    /// The highest severity.
    pub severity: Severity,
    /// The highest score.
    pub score: f32,
    pub first_seen: Timestamp,
    pub last_seen: Timestamp,
    /// The total number of verdicts in the findings.
    pub count: u64,
    /// The findings, most severe first.
    #[serde(rename = "threats")]
    pub findings: Vec<FindingId>,
    /// The acting entities, most active first, at most
    /// [`MAX_FINDING_INDICATORS`](crate::limits::MAX_FINDING_INDICATORS).
    pub actors: Vec<(Text, u64)>,
    /// The total number of acting entities.
    pub actor_count: u64,
    /// The recommended steps, one sentence each.
    pub advice: String,
    /// The reasons why findings were escalated or joined, one sentence each.
    #[serde(default)]
    pub escalations: Vec<String>,
    /// The attackers and their victims, by role. They are sent separately, because the stored
    /// encoding of an incident has no place for them.
    #[serde(skip)]
    pub parties: Vec<crate::Party>,
}

impl Incident {
    /// Returns the IDs and names of the techniques, separated by commas.
    pub fn technique_labels(&self) -> String {
        self.techniques.iter().map(|id| crate::technique::label(id)).collect::<Vec<_>>().join(", ")
    }

    /// Returns the recommended steps.
    pub fn steps(&self) -> impl Iterator<Item = &str> {
        self.advice.split_inclusive(". ").map(str::trim_end)
    }
}
