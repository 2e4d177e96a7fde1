//! Scores standalone rows, outside an event batch, with the models of one class.

use detection::blend::{BlendDecision, Tails};
use detection::block::Block;
use detection::bundle::ClassModels;
use detection::calibration::Budget;
use detection::detector::{Model, RowScore};
use detection::encoder::Encoder;
use detection::ensemble::thresholds;
use domain::DetectorKind;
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
    let (mut all, mut scores) = (vec![Tails::default(); block.len()], Vec::new());
    for (kind, model, calibrator) in &models.models {
        if Arc::clone(model).scorer().score(&block, &mut scores).is_err() {
            continue;
        }
        for (tails, score) in all.iter_mut().zip(&scores) {
            match (kind, score) {
                (_, RowScore::Abstain) => {}
                (DetectorKind::Labelled, RowScore::Score(s)) => {
                    tails.labelled = Some(calibrator.tail(*s))
                }
                (_, RowScore::Score(s)) => tails.voters.push((*kind, calibrator.tail(*s))),
            }
        }
    }
    let limits = thresholds(models, budget);
    all.iter().map(|tails| models.ensemble.decide(tails, limits).unwrap_or(benign)).collect()
}

/// Returns a model's score for each row, which is `None` where it abstains.
pub fn model_scores(
    model: &Arc<dyn Model>,
    block: &Block,
) -> Option<impl Iterator<Item = Option<f32>> + use<>> {
    let mut scores = Vec::new();
    Arc::clone(model).scorer().score(block, &mut scores).ok()?;
    Some(scores.into_iter().map(|s| if let RowScore::Score(s) = s { Some(s) } else { None }))
}

pub fn encoded(block: &Block, encoder: &Encoder) -> Block {
    Block { encoded: encoder.encode(block.raw.view(), block.categories.view()), ..block.clone() }
}
