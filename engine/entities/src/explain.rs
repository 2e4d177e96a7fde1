//! Explains the verdict on a window in numbers, and verifies it against the stored models.

use crate::level::bound;
use crate::models::{Decision, Models};
use crate::row::{Column, MIN_EXCESS, Row};
use detection::dossier::{Dossier, Verification};
use detection::explain::{MAX_CONTRIBUTIONS, MAX_RAW_BYTES};
use domain::{
    Ballot, Contribution, EventBatch, EventClass, Example, Severity, Verdict, VerdictSource,
};
use formatting::number;
use models::counterfactual::{FeatureChange, FeatureValue};

/// The highest score of a window. A score is a tail: −log10 of the expected false incidents per
/// entity and day. Higher ones are extrapolated too far to rank findings by.
const MAX_SCORE: f32 = 9.0;

impl Column {
    /// Returns the feature and its window, such as `new internal services in 1 h`.
    pub fn name(&self) -> String {
        format!("{} in {} h", self.feature.name, self.hours)
    }

    /// Compares the value with both baselines: `previously at most 3; peers at most 5`.
    fn comparison(&self) -> String {
        // A baseline is stored as a coarse level, and `bound` is the greatest value of that level.
        let own = number(bound(self.own) as u64);
        let peers = number(bound(self.peers) as u64);
        format!("previously at most {own}; peers at most {peers}")
    }

    fn rounded(&self) -> String {
        number(self.value.round() as u64)
    }
}

/// Returns the indices of the columns with an excess, the greatest first.
fn strongest(row: &Row) -> Vec<usize> {
    let mut indices: Vec<usize> = (0..row.columns.len()).collect();
    indices.retain(|index| row.columns[*index].excess() > 0.0);
    indices.sort_by(|a, b| row.columns[*b].excess().total_cmp(&row.columns[*a].excess()));
    indices
}

/// Returns the strongest columns, each with its share of the sum of all squared excesses.
fn contributions(row: &Row) -> Vec<Contribution> {
    let total: f32 = row.excesses().iter().map(|excess| excess * excess).sum();
    let contribution = |column: &Column| Contribution {
        feature: column.name().into(),
        share: column.excess() * column.excess() / total,
        observed: column.comparison().into(),
        value: Some(column.value.round()),
        baseline: None,
        frequency: None,
    };

    let columns = strongest(row).into_iter().take(MAX_CONTRIBUTIONS);
    columns.map(|index| contribution(&row.columns[index])).collect()
}

/// Builds the stored verdict on a flagged row. The event at `index` in `batch` raised the row's
/// `column`, and `bundle` is the ID of the models that voted.
pub(crate) fn example(
    row: &Row,
    column: usize,
    decision: &Decision,
    batch: &EventBatch,
    index: u32,
    bundle: u64,
) -> Example {
    let column = &row.columns[column];
    let event = &batch.events[index as usize];
    let raw = batch.raw(event);

    Example {
        time: event.time,
        source: Default::default(),
        position: event.position,
        raw: String::from_utf8_lossy(&raw[..raw.len().min(MAX_RAW_BYTES)]).into_owned(),
        class: EventClass::Window,
        summary: format!("{} {}; {}", column.rounded(), column.name(), column.comparison()),
        verdict: Verdict {
            event: index,
            flagged: true,
            score: decision.tail.unwrap_or_default().min(MAX_SCORE),
            // Unusual is not malicious. An incident ranks higher once a rule agrees.
            severity: Severity::Medium,
            source: VerdictSource::Ml,
            votes: decision.votes,
            rules: Vec::new(),
            bundle,
            inputs: row.inputs_hash(),
        },
        contributions: contributions(row),
        replay: row.to_replay(),
        context: domain::context::added(event),
    }
}

/// Scores a stored row again, and compares the scores with its verdict bit for bit.
pub fn verify(models: &Models, row: &Row, verdict: &Verdict) -> Verification {
    let scores = verdict.votes.iter().filter_map(|vote| {
        let Ballot::Voted { score, .. } = vote.ballot else { return None };
        let recomputed = models.score(vote.detector, row).value();
        let is_equal = recomputed.map(f32::to_bits) == Some(score.to_bits());
        Some((vote.detector, score, recomputed, is_equal))
    });
    Verification { scores: scores.collect(), inputs: row.inputs_hash() == verdict.inputs }
}

/// Returns the changes that would make a row benign under any false-incident budget. A row alerts
/// only if some column reaches `MIN_EXCESS`, so each such column is lowered to its baseline.
pub fn dossier(row: &Row) -> Dossier {
    let changes = strongest(row)
        .into_iter()
        .take_while(|&index| row.columns[index].excess() >= MIN_EXCESS)
        .map(|index| FeatureChange {
            column: index,
            from: FeatureValue::Number(row.columns[index].value),
            to: FeatureValue::Number(row.columns[index].baseline().floor()),
        })
        .collect();

    let columns = row.columns.iter().map(Column::name).collect();
    Dossier { paths: Vec::new(), nearest: Vec::new(), counterfactual: Some(changes), columns }
}
