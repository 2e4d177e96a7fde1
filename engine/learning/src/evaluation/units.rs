//! Scores whole units, such as sessions or command blocks, from the scores of their rows.
//!
//! A unit's score aggregates its row scores. It is calibrated on held-out training units and
//! compared with the budget's threshold, as the ensemble does with a single detector's row score.

use domain::DetectorKind;
use models::block::Block;
use models::calibration::{Budget, Calibrator};
use models::detector::{Model, RowScore, TrainOptions, Trainer};
use models::detectors::CATALOGUE;
use std::sync::Arc;

#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The detector is not in the catalogue, or it requires labels.
    #[error("no unsupervised detector named {0}")]
    NoDetector(&'static str),
    #[error(transparent)]
    Detector(#[from] models::detector::Error),
    #[error(transparent)]
    Calibration(#[from] models::calibration::Error),
    #[error("the data has {0} distinct event types, and the limit is about 65,500")]
    Alphabet(usize),
}

#[derive(Clone, Debug, PartialEq)]
pub struct ScoredUnits {
    /// The detector's score for each unit.
    pub scores: Vec<f32>,
    /// −log10 of the probability that a benign unit scores at least as high.
    pub tails: Vec<f32>,
    /// Whether each unit reaches the budget's threshold.
    pub verdicts: Vec<bool>,
    /// Number of held-out units used for calibration.
    pub held_out: usize,
}

/// Thresholds `scores` within `budget`, calibrated on the scores of the benign `holdout` units.
pub fn decide(holdout: &[f32], scores: Vec<f32>, budget: &Budget) -> Result<ScoredUnits, Error> {
    let calibrator = Calibrator::fit(holdout)?;
    // The rate of units is unknown, so a budget per day assumes the default one.
    let threshold = calibrator.score_at(budget.threshold_tail(None));
    Ok(ScoredUnits {
        tails: scores.iter().map(|&score| calibrator.tail(score)).collect(),
        verdicts: scores.iter().map(|&score| score >= threshold).collect(),
        held_out: holdout.len(),
        scores,
    })
}

/// Trains an unsupervised detector from the catalogue.
pub fn train(kind: DetectorKind, block: &Block, seed: u64) -> Result<Arc<dyn Model>, Error> {
    match CATALOGUE.iter().find(|entry| entry.kind == kind).map(|entry| entry.train) {
        Some(Trainer::Benign(train)) => Ok(train(block, &TrainOptions { seed })?),
        // No labels are available for a supervised detector.
        Some(Trainer::Labelled(_)) | None => Err(Error::NoDetector(kind.name())),
    }
}

/// Returns the highest row score of each unit, where `unit[row]` is the row's unit. Abstentions are
/// ignored, and a unit without scored rows gets 0.
pub fn score(
    model: &Arc<dyn Model>,
    block: &Block,
    unit: &[usize],
    units: usize,
) -> Result<Vec<f32>, Error> {
    let mut scores = Vec::new();
    Arc::clone(model).scorer().score(block, &mut scores)?;

    let mut highest: Vec<Option<f32>> = vec![None; units];
    for (score, &unit) in scores.iter().zip(unit) {
        if let RowScore::Score(score) = score {
            highest[unit] = Some(highest[unit].unwrap_or(f32::MIN).max(*score));
        }
    }
    Ok(highest.into_iter().map(Option::unwrap_or_default).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn threshold_meets_budget_on_holdout() {
        let holdout: Vec<f32> = (0..2_000).map(|i| ((i * 7_919) % 2_000) as f32).collect();
        let scored = decide(&holdout, holdout.clone(), &Budget::Percent(1.0)).unwrap();
        let over = scored.verdicts.iter().filter(|v| **v).count();
        assert!((10..=30).contains(&over), "{over} of 2,000");
        let tails_with = |verdict| {
            let rows = scored.tails.iter().zip(&scored.verdicts);
            rows.filter(move |r| *r.1 == verdict).map(|r| *r.0)
        };
        assert!(tails_with(true).fold(f32::MAX, f32::min) >= tails_with(false).fold(0.0, f32::max));
        assert!(decide(&holdout[..10], holdout.clone(), &Budget::Percent(1.0)).is_err());
    }
}
