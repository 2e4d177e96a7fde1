//! The full explanation of a stored verdict: the voters' decision paths, the nearest benign rows,
//! and a counterfactual. It is computed on demand, because it costs about a thousand scorings.

use crate::blend::{BlendDecision, Tails};
use crate::block::Block;
use crate::bundle::{Bundle, ClassModels};
use crate::calibration::Budget;
use crate::counterfactual::{self, FeatureChange};
use crate::detector::RowScore;
use crate::ensemble::{detectors_for, thresholds, voters};
use crate::explain::{Error, replay_block, rescore};
use crate::observed::ObservedRow;
use domain::verdict::Ballot;
use domain::{DetectorKind, EventClass, Replay, Verdict};
use serde::{Deserialize, Serialize};

/// Number of nearest benign rows shown.
pub const NEAREST: usize = 3;

/// The steps by which a voter reached its score.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct DecisionPath {
    pub detector: DetectorKind,
    /// Human-readable steps.
    pub steps: Vec<String>,
    /// `(column name, contribution)` pairs, largest first.
    pub contributions: Vec<(String, f32)>,
    /// Part of the score that no column explains.
    pub unattributed: f32,
}

/// A benign reference row from the bundle, compared with the explained row.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct NearestRow {
    /// Mean absolute difference over the encoded columns.
    pub distance: f32,
    /// The features that differ most, as `(name, observed value, benign value)`.
    pub differences: Vec<(String, f32, f32)>,
}

/// The full explanation of one verdict.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Dossier {
    /// One decision path per voter.
    pub paths: Vec<DecisionPath>,
    /// The nearest benign rows.
    pub nearest: Vec<NearestRow>,
    /// The changes that flip the voters' verdict. `None` if the search found none within its
    /// budget, and empty if the voters already consider the row benign.
    pub counterfactual: Option<Vec<FeatureChange>>,
    /// Names of the encoded columns, for the counterfactual.
    pub columns: Vec<String>,
}

/// The result of re-scoring a stored verdict.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Verification {
    /// `(voter, stored score, recomputed score, bits are equal)`.
    pub scores: Vec<(DetectorKind, f32, Option<f32>, bool)>,
    /// Whether the inputs match the hash in the verdict.
    pub inputs: bool,
}

impl Verification {
    /// Returns `true` if the inputs and all scores match bit for bit.
    pub fn is_exact(&self) -> bool {
        self.inputs && self.scores.iter().all(|s| s.3)
    }
}

/// Re-scores a stored verdict and compares the scores bit for bit.
///
/// # Errors
/// Fails if the bundle is incompatible with the stored inputs.
pub fn verify(
    bundle: &Bundle,
    class: EventClass,
    verdict: &Verdict,
    replay: &Replay,
) -> Result<Verification, Error> {
    let (scores, inputs) = rescore(bundle, class, replay)?;
    let recomputed = |kind| {
        scores.iter().find(|(k, _)| *k == kind).and_then(|(_, s)| match s {
            RowScore::Score(s) => Some(*s),
            RowScore::Abstain => None,
        })
    };
    let scores = verdict
        .votes
        .iter()
        .filter_map(|vote| {
            let Ballot::Voted { score, .. } = vote.ballot else { return None };
            let again = recomputed(vote.detector);
            let same = again.is_some_and(|a| a.to_bits() == score.to_bits());
            Some((vote.detector, score, again, same))
        })
        .collect();
    Ok(Verification { scores, inputs: inputs == verdict.inputs })
}

/// Builds the dossier of a stored verdict under `budget`.
///
/// # Errors
/// Fails if the bundle is incompatible with the stored inputs.
pub fn dossier(
    bundle: &Bundle,
    class: EventClass,
    replay: &Replay,
    budget: &Budget,
) -> Result<Dossier, Error> {
    let models = bundle.classes.get(&class).ok_or(Error::NoModels(class))?;
    let block = replay_block(bundle, class, replay)?;
    let observed = ObservedRow { block: &block, row: 0, encoder: &models.encoder };
    let paths: Vec<DecisionPath> = detectors_for(class)
        .into_iter()
        .filter_map(|detector| {
            let (model, _) = models.model(detector)?;
            let e = model.explain(&block, 0);
            let name = |(column, c): &(usize, f32)| (block.schema.column(*column).to_owned(), *c);
            Some(DecisionPath {
                detector,
                steps: model.decision_path(&observed),
                contributions: e.contributions.iter().map(name).collect(),
                unattributed: e.unattributed,
            })
        })
        .collect();
    let order = columns_by_contribution(models, &block, class);
    let counterfactual = counterfactual::search(
        &models.encoder,
        &replay.numeric,
        &replay.categories,
        &order,
        |numeric, categories| {
            let changed = Replay {
                numeric: numeric.to_vec(),
                categories: categories.to_vec(),
                ..replay.clone()
            };
            // Treat a row that cannot be scored as not flagged.
            decide(bundle, class, &changed, budget).is_ok_and(|a| a.is_some_and(|a| a.flagged))
        },
    );
    Ok(Dossier {
        paths,
        nearest: nearest_rows(models, &block),
        counterfactual,
        columns: (0..block.schema.width()).map(|c| block.schema.column(c).to_owned()).collect(),
    })
}

/// Returns all columns, ordered by descending contribution to the voters' scores.
fn columns_by_contribution(models: &ClassModels, block: &Block, class: EventClass) -> Vec<usize> {
    let mut shares = vec![0.0f32; block.schema.width()];
    for detector in detectors_for(class) {
        let Some((model, _)) = models.model(detector) else { continue };
        let reasons = model.explain(block, 0).contributions;
        let total: f32 = reasons.iter().map(|r| r.1.max(0.0)).sum();
        for (column, c) in reasons {
            shares[column] += if total > 0.0 { c.max(0.0) / total } else { 0.0 };
        }
    }
    let mut order: Vec<usize> = (0..shares.len()).collect();
    order.sort_by(|&a, &b| shares[b].total_cmp(&shares[a]).then(a.cmp(&b)));
    order
}

/// Returns the ensemble's decision for stored inputs under `budget`, or `None` if fewer than two
/// voters voted.
///
/// # Errors
/// Fails if the bundle is incompatible with the inputs.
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
///
/// # Errors
/// Fails if the bundle is incompatible with the inputs.
pub fn tails(bundle: &Bundle, class: EventClass, replay: &Replay) -> Result<Tails, Error> {
    let models = bundle.classes.get(&class).ok_or(Error::NoModels(class))?;
    let (scores, _) = rescore(bundle, class, replay)?;
    let tail = |detector| {
        let (_, score) = *scores.iter().find(|(k, _)| *k == detector)?;
        let RowScore::Score(score) = score else { return None };
        Some(models.model(detector)?.1.tail(score))
    };
    let voters = voters(class).into_iter().filter_map(|kind| Some((kind, tail(kind)?)));
    Ok(Tails { voters: voters.collect(), labelled: tail(DetectorKind::Labelled) })
}

fn nearest_rows(models: &ClassModels, block: &Block) -> Vec<NearestRow> {
    let observed = block.encoded.row(0);
    let mut all: Vec<NearestRow> = models
        .reference
        .rows
        .iter()
        .filter_map(|row| {
            let mut reference = vec![0.0; models.encoder.width()];
            let fits = row.raw.len() == block.raw.ncols();
            fits.then(|| models.encoder.encode_row(&row.raw, &row.categories, &mut reference))?;
            let difference = |c: usize| (observed[c] - reference[c]).abs();
            let distance =
                (0..reference.len()).map(difference).sum::<f32>() / reference.len().max(1) as f32;
            let mut columns: Vec<usize> = (0..row.raw.len()).collect();
            columns.sort_by(|&a, &b| difference(b).total_cmp(&difference(a)).then(a.cmp(&b)));
            let differences = columns
                .into_iter()
                .take(3)
                .map(|c| (block.schema.column(c).to_owned(), block.raw[(0, c)], row.raw[c]))
                .collect();
            Some(NearestRow { distance, differences })
        })
        .collect();
    all.sort_by(|a, b| a.distance.total_cmp(&b.distance));
    all.truncate(NEAREST);
    all
}
