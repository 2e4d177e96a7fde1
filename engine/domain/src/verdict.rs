//! Verdicts: the pipeline's result for one event.
//!
//! A voter *flags* an event that it finds anomalous, and the models' verdict needs two such votes.

use crate::{Severity, Text};
use serde::{Deserialize, Serialize};
use strum::{IntoStaticStr, VariantArray};
use utoipa::ToSchema;

/// The kind of a detector. Each one that scores events needs an entry in the detection catalog.
#[derive(
    Clone,
    Copy,
    Debug,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Hash,
    Serialize,
    Deserialize,
    ToSchema,
    IntoStaticStr,
    VariantArray,
)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum DetectorKind {
    /// Isolation forest.
    Forest,
    /// LSTM next-token surprise.
    Sequence,
    /// Variational mixture with Dirichlet categories.
    Bayes,
    /// Distance to the nearest benign neighbors.
    Neighbours,
    /// Compares an account with its own history and its peers.
    Users,
    /// Boosted trees trained on labeled rows.
    Labelled,
    /// Isolation forest over the windows of hosts and accounts.
    WindowForest,
    /// Distance of such a window from the principal components of benign ones.
    Pca,
    /// Gaussian mixture over such windows.
    Mixture,
    /// The traits of the rare addresses that a host connects to.
    Destinations,
    /// Logistic regression over the commands of a process tree.
    ProcessTrees,
}

impl DetectorKind {
    /// The detectors that score single events, in catalog order.
    pub const PER_EVENT: [Self; 6] =
        [Self::Forest, Self::Sequence, Self::Bayes, Self::Neighbours, Self::Users, Self::Labelled];

    /// The detectors that score the windows of hosts and accounts.
    pub const PER_WINDOW: [Self; 3] = [Self::WindowForest, Self::Pca, Self::Mixture];

    /// The detectors that start with knowledge of attacks. Each decides alone.
    pub const PRETRAINED: [Self; 2] = [Self::Destinations, Self::ProcessTrees];

    pub const ALL: [Self; 11] = crate::variants();

    /// Returns the stable short name.
    pub const fn name(self) -> &'static str {
        self.into_str()
    }

    pub const fn is_pretrained(self) -> bool {
        matches!(self, Self::Destinations | Self::ProcessTrees)
    }

    /// Returns whether the detector names a kind of attack, which it can only suspect.
    pub fn suggests_class(self) -> bool {
        self.is_pretrained() || Self::PER_WINDOW.contains(&self)
    }
}

/// The reason a voter abstained on an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum Abstention {
    /// The event lacks the inputs that this voter needs.
    #[serde(rename = "nothing_to_say")]
    NotApplicable,
    NoModel,
}

/// The reason an expected vote is missing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum Absence {
    /// No bundle has been trained yet.
    Learning,
    Down,
    Late,
    Failed,
    NotANumber,
    BreakerOpen,
    /// An operator has turned the detector off.
    Disabled,
}

/// One voter's result for an event.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum Ballot {
    Voted {
        /// The detector's raw score. Higher is more anomalous.
        score: f32,
        /// −log10 of the calibrated probability that a benign event scores at least as high.
        tail: f32,
        /// Whether the voter flags the event.
        #[serde(rename = "threat")]
        flagged: bool,
    },
    Abstained(Abstention),
    Missing(Absence),
}

impl Ballot {
    /// Returns whether the voter voted and flagged the event.
    pub const fn is_flagged(self) -> bool {
        matches!(self, Self::Voted { flagged: true, .. })
    }
}

/// A voter and its ballot.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct Vote {
    pub detector: DetectorKind,
    pub ballot: Ballot,
}

/// The mechanism that decided a verdict.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum VerdictSource {
    /// The voters: two of three, or both if one is missing.
    Ml,
    /// The rules alone, because fewer than two voters were available.
    Rules,
}

/// A rule that matched.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct RuleHit {
    /// The rule's ID, or its title if it has none.
    #[schema(value_type = String)]
    pub id: Text,
    #[schema(value_type = String)]
    pub title: Text,
    pub severity: Severity,
    /// The rule's ATT&CK technique, such as `T1046`, if any.
    #[schema(value_type = Option<String>)]
    pub technique: Option<Text>,
    /// The matched fields and their values. For a correlation, the group and the count.
    #[schema(value_type = Vec<(String, String)>)]
    pub fields: Vec<(Text, Text)>,
    pub correlation: bool,
}

/// The pipeline's result for one event.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Verdict {
    /// The index of the event in its batch.
    pub event: u32,
    /// Whether the event is flagged. That requires two voters, or the voters combined with the
    /// labeled detector where the labels have been validated, or a rule match of at least medium
    /// level.
    #[serde(rename = "threat")]
    pub flagged: bool,
    /// The ensemble's calibrated tail score: the voters' weighted mean, recalibrated and clamped to
    /// the same side of the threshold as the vote. It is 0 if the rules decided alone.
    pub score: f32,
    pub severity: Severity,
    pub source: VerdictSource,
    /// The votes of the three voters for this event's class.
    pub votes: [Vote; 3],
    /// The rules that matched, regardless of `source`.
    pub rules: Vec<RuleHit>,
    /// The bundle's ID, made of the first eight bytes of its hash and its snapshot number. It is 0
    /// before the first bundle.
    pub bundle: u64,
    /// Hash of the model inputs, to verify that a stored finding re-scores bit for bit.
    pub inputs: u64,
}

impl Verdict {
    /// Returns the pretrained detector whose alert this is. Its vote is the first, and the other
    /// two are abstentions.
    pub fn pretrained_detector(&self) -> Option<DetectorKind> {
        let [first, ..] = self.votes;
        first.detector.is_pretrained().then_some(first.detector)
    }

    /// Returns whether the votes are evidence for this verdict. They are not if only rules flagged
    /// the event.
    pub fn is_supported_by_models(&self) -> bool {
        self.rules.is_empty()
            || self.votes.iter().filter(|vote| vote.ballot.is_flagged()).count() > 1
    }

    /// Returns the votes to show. If only rules flagged the event, those are the missing ones,
    /// which say why the models could not confirm it.
    pub fn relevant_votes(&self) -> impl Iterator<Item = &Vote> {
        let is_supported = self.is_supported_by_models();
        let voters = if self.pretrained_detector().is_some() { 1 } else { self.votes.len() };
        self.votes[..voters]
            .iter()
            .filter(move |vote| is_supported || matches!(vote.ballot, Ballot::Missing(_)))
    }

    /// Returns the voters whose expected votes are missing, with the reasons.
    pub fn missing(&self) -> impl Iterator<Item = (DetectorKind, Absence)> + '_ {
        self.votes.iter().filter_map(|vote| match vote.ballot {
            Ballot::Missing(reason) => Some((vote.detector, reason)),
            _ => None,
        })
    }
}
