//! What is asked about learning, and what a node says: JSON behind messages of the control lane.

use super::agreed::Agreed;
use cluster::rpc::JsonMessage;
use detection::tally::NewDevice;
use learning::insight::{Insight, Raised};
use learning::recent::Shelf;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use utoipa::ToSchema;

/// What is asked.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Ask {
    /// For a [`Status`].
    Status,
    /// For [`Insights`].
    Insights,
    /// The same from this very node, which another takes for the one that learns.
    Here(Box<Ask>),
    /// For [`Scored`].
    Score(Scoring),
    /// Which samples it has. Between nodes.
    Shelves,
    /// One of them, as it is encoded. Between nodes.
    Rows(Shelf),
    /// For the devices that are new to the models of this very node.
    NewDevices,
}

/// Devices that the models learnt nothing from, as all nodes saw them in the last day or two.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct NewDevices {
    /// That with the most unusual event first.
    pub devices: Vec<NewDevice>,
    /// Nodes that did not say theirs.
    pub missing: Vec<String>,
}

/// How learning stands.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Status {
    /// What all nodes know.
    #[serde(flatten)]
    pub agreed: Agreed,
    /// The node that says the rest: the one that learns, if it answers.
    pub node: String,
    /// What its cycle is at.
    pub doing: Option<String>,
    /// Findings that were labelled false since the last cycle began.
    pub false_positives: usize,
    /// And true.
    pub true_positives: usize,
}

/// What a node sees of the models that it uses.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Insights {
    /// The id of their bundle, as verdicts name it; none while there are no models.
    pub bundle: Option<String>,
    /// Of each class of events.
    pub classes: Vec<Insight>,
    /// On later findings that analysts confirmed.
    pub true_positives: Raised,
    /// On those that they called false.
    pub false_positives: Raised,
}

/// Records that are to be scored without effect.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Scoring {
    /// Up to 5,000 lines of a log in any format, with its header if it has one.
    pub records: Vec<String>,
    /// The version of a registered bundle; without it, the models in use.
    #[serde(default)]
    pub bundle: Option<u64>,
    /// A budget of false verdicts such as `100/million`; without it, the node's.
    #[serde(default)]
    pub budget: Option<String>,
}

/// What models say of them.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
pub struct Scored {
    /// The id of the bundle.
    pub bundle: String,
    /// One for each event.
    pub scores: Vec<EventScore>,
    /// Records that could not be read.
    pub unread: u64,
}

/// What they say of one event.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
pub struct EventScore {
    /// Its line, from 1.
    pub line: u64,
    /// −log10 of the share of benign events that score as high; none if too few models voted.
    pub score: Option<f32>,
    /// Whether that is an alarm.
    pub threat: bool,
    /// The same of each voter.
    pub votes: BTreeMap<String, f32>,
}

impl JsonMessage for Ask {}
