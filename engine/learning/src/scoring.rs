//! Scores standalone rows, outside an event batch, with the models of one class.

use detection::ensemble::thresholds;
use domain::DetectorKind;
use models::blend::{BlendDecision, Tails};
use models::block::Block;
use models::bundle::{CalibratedModel, ClassModels};
use models::calibration::Budget;
use models::detector::{Model, RowScore};
use models::encoder::Encoder;
use std::sync::Arc;

/// Returns the ensemble result for each row. Rows score 0 if there are no models or too few
/// detectors vote.
pub fn score_rows(
    models: Option<&ClassModels>,
    block: &Block,
    budget: &Budget,
) -> Vec<BlendDecision> {
    let benign = BlendDecision { flagged: false, score: 0.0 };
    let Some(models) = models else {
        return vec![benign; block.len()];
    };

    let block = encoded(block, &models.encoder);
    let mut rows = vec![Tails::default(); block.len()];
    let mut scores = Vec::new();
    for CalibratedModel { kind, model, calibrator } in &models.models {
        // A model that fails to score counts as abstaining.
        if Arc::clone(model).scorer().score(&block, &mut scores).is_err() {
            continue;
        }
        for (tails, score) in rows.iter_mut().zip(&scores) {
            let RowScore::Score(score) = score else { continue };
            let tail = calibrator.tail(*score);
            // The supervised detector is not a voter: the ensemble gives it a weight of its own.
            if *kind == DetectorKind::Labelled {
                tails.labelled = Some(tail);
            } else {
                tails.voters.push((*kind, tail));
            }
        }
    }

    let limits = thresholds(models, budget);
    rows.iter().map(|tails| models.ensemble.decide(tails, limits).unwrap_or(benign)).collect()
}

/// Returns a model's score for each row, which is `None` where it abstains.
/// Returns `None` altogether if the model cannot score the block, which must already be encoded.
pub fn model_scores(
    model: &Arc<dyn Model>,
    block: &Block,
) -> Option<impl Iterator<Item = Option<f32>> + use<>> {
    let mut scores = Vec::new();
    Arc::clone(model).scorer().score(block, &mut scores).ok()?;
    Some(scores.into_iter().map(|score| match score {
        RowScore::Score(value) => Some(value),
        RowScore::Abstain => None,
    }))
}

pub fn encoded(block: &Block, encoder: &Encoder) -> Block {
    Block { encoded: encoder.encode(block.raw.view(), block.categories.view()), ..block.clone() }
}
