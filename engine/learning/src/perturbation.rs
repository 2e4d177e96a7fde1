//! Weights detectors without attack data, by how well each separates perturbed benign rows from
//! unmodified ones.
//!
//! A perturbed row has some of its values swapped with those of other rows. Each value is ordinary,
//! but the combination is not, and a detector that misses this is unlikely to detect much else. The
//! caller selects the holdout rows and applies the weights.

use crate::evaluation::metrics::RankingMetrics;
use crate::scoring::model_scores;
use domain::entropy::Rng;
use models::block::Block;
use models::detector::Model;
use std::sync::Arc;

/// Fraction of a row's values that are swapped (see the detector study).
const SWAP_FRACTION: f64 = 0.3;

/// Maximum number of perturbed rows. At this size, the weight varies only in its third digit.
const MAX_ROWS: usize = 4_096;

/// Selects up to [`MAX_ROWS`] evenly spaced rows and replaces some of their numeric values,
/// categories and tokens with those of other rows.
pub fn perturb(block: &Block, seed: u64) -> Block {
    let step = block.len().div_ceil(MAX_ROWS).max(1);
    let rows: Vec<usize> = (0..block.len()).step_by(step).collect();
    let mut perturbed = block.select(&rows);

    let mut rng = Rng::fork(seed, "training/disturbed");
    for row in 0..perturbed.len() {
        let draw_donor = |rng: &mut Rng| rng.chance(SWAP_FRACTION).then(|| rng.below(block.len()));
        for column in 0..block.raw.ncols() {
            if let Some(donor) = draw_donor(&mut rng) {
                perturbed.raw[(row, column)] = block.raw[(donor, column)];
            }
        }
        for column in 0..block.categories.ncols() {
            if let Some(donor) = draw_donor(&mut rng) {
                perturbed.categories[(row, column)] = block.categories[(donor, column)];
            }
        }
        if let Some(donor) = draw_donor(&mut rng) {
            perturbed.token[row] = block.token[donor];
        }
    }
    perturbed
}

/// Returns (2·AUC − 1)² for separating perturbed from benign rows, or 0 if the model fails or is no
/// better than chance.
pub fn weight(model: &Arc<dyn Model>, benign: &Block, perturbed: &Block) -> f32 {
    let scored = |block| Some(model_scores(model, block)?.flatten().collect::<Vec<f32>>());
    let (Some(mut scores), Some(perturbed_scores)) = (scored(benign), scored(perturbed)) else {
        return 0.0;
    };

    let attack: Vec<bool> =
        (0..scores.len() + perturbed_scores.len()).map(|i| i >= scores.len()).collect();
    scores.extend(perturbed_scores);
    let auc = RankingMetrics::from_scores(&scores, &attack).map_or(0.5, |metrics| metrics.auc);
    (2.0 * auc - 1.0).max(0.0).powi(2) as f32
}
