//! The full explanation of a stored verdict: the voters' decision paths, the nearest benign rows,
//! and a counterfactual. It is computed on demand, because it costs about a thousand scorings.
//!
//! The verdict's replay is scored as a block of one row, hence the index 0.

use crate::ensemble::{detectors_for, thresholds};
use crate::explain::{Error, replay_block, rescore};
use domain::verdict::Ballot;
use domain::{DetectorKind, EventClass, Replay, Verdict};
use models::blend::{BlendDecision, Tails};
use models::block::Block;
use models::bundle::{Bundle, ClassModels, ReferenceRow};
use models::calibration::Budget;
use models::counterfactual::{self, FeatureChange};
use models::detector::RowScore;
use models::detectors::voters;
use models::observed::ObservedRow;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// Number of nearest benign rows in a dossier.
pub const NEAREST: usize = 3;

/// Number of features listed for each of the nearest rows.
const MAX_DIFFERENCES: usize = 3;

/// The steps by which a voter reached its score.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct DecisionPath {
    pub detector: DetectorKind,
    pub steps: Vec<String>,
    /// `(column name, contribution)` pairs, largest first.
    pub contributions: Vec<(String, f32)>,
    /// Part of the score that no column explains.
    pub unattributed: f32,
}

/// A benign reference row from the bundle, compared with the explained row.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct NearestRow {
    /// Mean absolute difference over the encoded columns.
    pub distance: f32,
    /// The features that differ most, as `(name, observed value, benign value)`.
    pub differences: Vec<(String, f32, f32)>,
}

/// The full explanation of one verdict.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct Dossier {
    pub paths: Vec<DecisionPath>,
    pub nearest: Vec<NearestRow>,
    /// The changes that flip the voters' verdict. `None` if the search found none within its
    /// budget, and empty if the voters already consider the row benign.
    pub counterfactual: Option<Vec<FeatureChange>>,
    /// Names of the encoded columns, for the counterfactual.
    pub columns: Vec<String>,
}

/// The result of re-scoring a stored verdict.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct Verification {
    /// `(voter, stored score, recomputed score, bits are equal)`.
    pub scores: Vec<(DetectorKind, f32, Option<f32>, bool)>,
    /// Whether the inputs match the hash in the verdict.
    pub inputs: bool,
}

impl Verification {
    /// Returns `true` if the inputs and all scores match bit for bit.
    pub fn is_exact(&self) -> bool {
        self.inputs && self.scores.iter().all(|&(_, _, _, is_equal)| is_equal)
    }
}

/// Re-scores a stored verdict and compares the scores bit for bit.
pub fn verify(
    bundle: &Bundle,
    class: EventClass,
    verdict: &Verdict,
    replay: &Replay,
) -> Result<Verification, Error> {
    let (scores, inputs) = rescore(bundle, class, replay)?;
    let scores = verdict.votes.iter().filter_map(|vote| {
        let Ballot::Voted { score, .. } = vote.ballot else { return None };
        let recomputed = score_of(&scores, vote.detector);
        let is_equal = recomputed.is_some_and(|value| value.to_bits() == score.to_bits());
        Some((vote.detector, score, recomputed, is_equal))
    });
    Ok(Verification { scores: scores.collect(), inputs: inputs == verdict.inputs })
}

fn score_of(scores: &[(DetectorKind, RowScore)], detector: DetectorKind) -> Option<f32> {
    let (_, score) = scores.iter().find(|(kind, _)| *kind == detector)?;
    score.value()
}

/// Builds the dossier of a stored verdict under `budget`.
pub fn dossier(
    bundle: &Bundle,
    class: EventClass,
    replay: &Replay,
    budget: &Budget,
) -> Result<Dossier, Error> {
    let models = bundle.classes.get(&class).ok_or(Error::NoModels(class))?;
    let block = replay_block(bundle, class, replay)?;

    let order = columns_by_contribution(models, &block, class);
    let is_flagged = |numeric: &[f32], categories: &[u64]| {
        let changed =
            Replay { numeric: numeric.to_vec(), categories: categories.to_vec(), ..replay.clone() };
        // Treat a row that cannot be scored as not flagged.
        let decision = decide(bundle, class, &changed, budget);
        matches!(decision, Ok(Some(BlendDecision { flagged: true, .. })))
    };
    let Replay { numeric, categories, .. } = replay;
    let counterfactual =
        counterfactual::search(&models.encoder, numeric, categories, &order, is_flagged);

    Ok(Dossier {
        paths: decision_paths(models, &block, class),
        nearest: nearest_rows(models, &block),
        counterfactual,
        columns: (0..block.schema.width())
            .map(|column| block.schema.column(column).to_owned())
            .collect(),
    })
}

/// Explains the only row of `block` with each detector that has a model.
fn decision_paths(models: &ClassModels, block: &Block, class: EventClass) -> Vec<DecisionPath> {
    let observed = ObservedRow { block, row: 0, encoder: &models.encoder };

    let mut paths = Vec::new();
    for detector in detectors_for(class) {
        let Some((model, _)) = models.model(detector) else { continue };
        let explanation = model.explain(block, 0);
        let contributions = explanation
            .contributions
            .iter()
            .map(|&(column, share)| (block.schema.column(column).to_owned(), share))
            .collect();
        paths.push(DecisionPath {
            detector,
            steps: model.decision_path(&observed),
            contributions,
            unattributed: explanation.unattributed,
        });
    }
    paths
}

/// Returns all columns, ordered by descending contribution to the voters' scores.
fn columns_by_contribution(models: &ClassModels, block: &Block, class: EventClass) -> Vec<usize> {
    let mut shares = vec![0.0f32; block.schema.width()];
    for detector in detectors_for(class) {
        let Some((model, _)) = models.model(detector) else { continue };
        let reasons = model.explain(block, 0).contributions;
        // The detectors' scores have different scales, so each one's shares are normalized.
        let total: f32 = reasons.iter().map(|(_, share)| share.max(0.0)).sum();
        for (column, share) in reasons {
            shares[column] += if total > 0.0 { share.max(0.0) / total } else { 0.0 };
        }
    }

    let mut order: Vec<usize> = (0..shares.len()).collect();
    order.sort_by(|&a, &b| shares[b].total_cmp(&shares[a]).then(a.cmp(&b)));
    order
}

/// Returns the ensemble's decision for stored inputs, or `None` if fewer than two voted.
pub fn decide(
    bundle: &Bundle,
    class: EventClass,
    replay: &Replay,
    budget: &Budget,
) -> Result<Option<BlendDecision>, Error> {
    let models = bundle.classes.get(&class).ok_or(Error::NoModels(class))?;
    let tails = tails(bundle, class, replay)?;
    Ok(models.ensemble.decide(&tails, thresholds(models, budget)))
}

/// Returns each detector's tail score for stored inputs.
pub fn tails(bundle: &Bundle, class: EventClass, replay: &Replay) -> Result<Tails, Error> {
    let models = bundle.classes.get(&class).ok_or(Error::NoModels(class))?;
    let (scores, _) = rescore(bundle, class, replay)?;

    let tail = |detector| {
        let (_, calibrator) = models.model(detector)?;
        Some(calibrator.tail(score_of(&scores, detector)?))
    };
    let voters = voters(class).into_iter().filter_map(|kind| Some((kind, tail(kind)?)));
    // The detector that is trained on labelled attacks is kept apart from the three voters.
    Ok(Tails { voters: voters.collect(), labelled: tail(DetectorKind::Labelled) })
}

/// Compares the only row of `block` with a benign reference row.
fn compare_rows(models: &ClassModels, block: &Block, row: &ReferenceRow) -> NearestRow {
    let observed = block.encoded.row(0);
    let mut reference = vec![0.0; models.encoder.width()];
    models.encoder.encode_row(&row.raw, &row.categories, &mut reference);
    let difference = |column: usize| (observed[column] - reference[column]).abs();
    let sum: f32 = (0..reference.len()).map(difference).sum();

    // Only numeric columns are listed, because the categories are stored as hashes.
    let mut columns: Vec<usize> = (0..row.raw.len()).collect();
    columns.sort_by(|&a, &b| difference(b).total_cmp(&difference(a)).then(a.cmp(&b)));
    let values = |column: usize| {
        (block.schema.column(column).to_owned(), block.raw[(0, column)], row.raw[column])
    };
    let differences = columns.into_iter().take(MAX_DIFFERENCES).map(values).collect();

    NearestRow { distance: sum / reference.len().max(1) as f32, differences }
}

/// Returns the most similar of the benign rows that the bundle stores for its self-test.
fn nearest_rows(models: &ClassModels, block: &Block) -> Vec<NearestRow> {
    let rows = models.reference.rows.iter().filter(|row| row.raw.len() == block.raw.ncols());
    let mut nearest: Vec<NearestRow> = rows.map(|row| compare_rows(models, block, row)).collect();
    nearest.sort_by(|a, b| a.distance.total_cmp(&b.distance));
    nearest.truncate(NEAREST);
    nearest
}
