//! The format of the verdicts under `unmapped.watchfire.examples`.

use domain::{Example, Replay, RuleHit, Text, VerdictSource, Vote};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use utoipa::ToSchema;

/// A verdict as stored in a finding, with the inputs needed to rescore it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct StoredVerdict {
    /// Event time in microseconds.
    pub micros: i64,
    pub class: domain::EventClass,
    pub source: String,
    /// The 1-based line number in the source.
    pub line: u64,
    pub offset: u64,
    pub decided_by: VerdictSource,
    pub score: f32,
    pub votes: [Vote; 3],
    /// The bundle and snapshot, 16 hex digits.
    pub bundle: String,
    /// Hash of the inputs, 16 hex digits.
    pub inputs: String,
    pub rules: Vec<RuleHit>,
    pub replay: StoredReplay,
    /// The fields that context tables added to the event.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    #[schema(value_type = BTreeMap<String, String>)]
    pub context: BTreeMap<Text, Text>,
}

/// [`Replay`] with its 64-bit hashes as hex.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct StoredReplay {
    /// Numeric features in the schema's order.
    pub numeric: Vec<f32>,
    /// Category hashes in the schema's order, 16 hex digits each.
    pub categories: Vec<String>,
    pub token: u16,
    /// The entity's preceding tokens.
    pub history: Vec<u16>,
}

impl From<&Replay> for StoredReplay {
    fn from(replay: &Replay) -> Self {
        Self {
            numeric: replay.numeric.clone(),
            categories: replay.categories.iter().map(|category| hex(*category)).collect(),
            token: replay.token,
            history: replay.history.clone(),
        }
    }
}

fn hex(value: u64) -> String {
    format!("{value:016x}")
}

impl From<&Example> for StoredVerdict {
    fn from(example: &Example) -> Self {
        Self {
            micros: example.time.micros(),
            class: example.class,
            source: example.source.to_string(),
            line: example.position.line,
            offset: example.position.offset,
            decided_by: example.verdict.source,
            score: example.verdict.score,
            votes: example.verdict.votes,
            bundle: hex(example.verdict.bundle),
            inputs: hex(example.verdict.inputs),
            rules: example.verdict.rules.clone(),
            replay: (&example.replay).into(),
            context: example.context.clone(),
        }
    }
}
