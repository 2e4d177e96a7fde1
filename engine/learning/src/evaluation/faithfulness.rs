//! Measures the faithfulness of explanations: whether neutralizing the named features lowers the
//! score, whether the attributions add up, and whether counterfactuals flip the verdict.
//!
//! Neutralizing a feature gives it a typical value.

use super::evaluator::Evaluator;
use detection::dossier::{decide, dossier};
use detection::explain::{Error, contributions, replay};
use domain::entropy::Rng;
use domain::{EventClass, Replay};
use models::block::Block;
use models::bundle::{Bundle, ClassModels};
use models::calibration::Budget;
use models::counterfactual::{FeatureValue, typical_value};
use std::sync::Arc;

/// Maximum number of rows examined. Each explanation costs hundreds of scorings, and this many
/// estimate a proportion to within a few percentage points.
pub const MAX_EXPLAINED_ROWS: usize = 200;

/// Number of top features that are neutralized, about as many as a reader remembers.
const TOP_FEATURES: usize = 3;

/// Number of random feature sets used as a control.
const CONTROL_DRAWS: usize = 5;

/// Faithfulness metrics for the explanations of verdicts.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Faithfulness {
    /// Number of malicious verdicts examined.
    pub rows: usize,
    /// Mean fraction of a detector's score above its base that no feature explains.
    pub unattributed: f64,
    /// Mean score drop when the named features are neutralized.
    pub named: f64,
    /// Mean score drop when the same number of random features are neutralized.
    pub random: f64,
    /// Verdicts with a counterfactual.
    pub stated: usize,
    /// Counterfactuals that flip the verdict when applied.
    pub flipped: usize,
}

/// Measures the explanations of up to [`MAX_EXPLAINED_ROWS`] evenly spaced malicious verdicts in an
/// unencoded block.
///
/// # Errors
/// Returns an error if the rows do not match the bundle.
pub fn measure_faithfulness(
    bundle: &Arc<Bundle>,
    class: EventClass,
    block: &Block,
    budget: Budget,
    seed: u64,
) -> Result<Faithfulness, Error> {
    let models = bundle.classes.get(&class).ok_or(Error::NoModels(class))?;
    let mut evaluator = Evaluator::new(Arc::clone(bundle), budget);
    let verdicts = evaluator.verdicts(class, block);
    let flagged: Vec<usize> = (0..verdicts.len()).filter(|&row| verdicts[row].flagged).collect();
    let step = flagged.len().div_ceil(MAX_EXPLAINED_ROWS).max(1);

    let rescorer = Rescorer { bundle, class, models, budget };
    let mut rng = Rng::fork(seed, "evaluation/reasons");
    let mut metrics = Faithfulness::default();
    let width = block.schema.width();
    for &row in flagged.iter().step_by(step) {
        let replay = replay(block, row);
        // This block has only the one row, at index 0.
        let encoded_row = evaluator.encode(class, block.select(&[row]));
        let shares = contributions(models, &encoded_row, 0, &verdicts[row], &[]);
        let named: Vec<usize> = shares
            .iter()
            .take(TOP_FEATURES)
            .filter_map(|share| (0..width).find(|&at| block.schema.column(at) == share.feature))
            .collect();

        let full_score = rescorer.score_without(&replay, &[])?;
        metrics.named += full_score - rescorer.score_without(&replay, &named)?;
        for _ in 0..CONTROL_DRAWS {
            let mut random: Vec<usize> = (0..width).collect();
            rng.shuffle(&mut random);
            random.truncate(named.len());
            let score_drop = full_score - rescorer.score_without(&replay, &random)?;
            metrics.random += score_drop / CONTROL_DRAWS as f64;
        }

        metrics.unattributed += unattributed(models, &encoded_row);
        if let Some(flips) = rescorer.test_counterfactual(&replay)? {
            metrics.stated += 1;
            metrics.flipped += usize::from(flips);
        }
        metrics.rows += 1;
    }

    let rows = metrics.rows.max(1) as f64;
    metrics.named /= rows;
    metrics.random /= rows;
    metrics.unattributed /= rows;
    Ok(metrics)
}

/// Scores a row again after some of its features were changed.
struct Rescorer<'a> {
    bundle: &'a Arc<Bundle>,
    class: EventClass,
    models: &'a ClassModels,
    budget: Budget,
}

impl Rescorer<'_> {
    /// Returns the row's score with typical values in `columns`.
    fn score_without(&self, replay: &Replay, columns: &[usize]) -> Result<f64, Error> {
        let mut changed = replay.clone();
        for &column in columns {
            if let Some(value) = typical_value(&self.models.encoder, replay.numeric.len(), column) {
                set(&mut changed, column, value);
            }
        }
        let decision = decide(self.bundle, self.class, &changed, &self.budget)?;
        Ok(decision.map_or(0.0, |decision| f64::from(decision.score)))
    }

    /// Returns whether the row's counterfactual flips its verdict, or `None` if it has none.
    fn test_counterfactual(&self, replay: &Replay) -> Result<Option<bool>, Error> {
        let dossier = dossier(self.bundle, self.class, replay, &self.budget)?;
        let Some(changes) = dossier.counterfactual else { return Ok(None) };

        let mut changed = replay.clone();
        for change in &changes {
            set(&mut changed, change.column, change.to);
        }
        let decision = decide(self.bundle, self.class, &changed, &self.budget)?;
        Ok(Some(decision.is_none_or(|decision| !decision.flagged)))
    }
}

/// Returns the fraction of the score that no column explains, averaged over the models.
fn unattributed(models: &ClassModels, row: &Block) -> f64 {
    let parts = models.models.iter().map(|entry| {
        let explanation = entry.model.explain(row, 0);
        let unexplained = f64::from(explanation.unattributed.abs());
        let whole = f64::from((explanation.score - explanation.base).abs()).max(unexplained);
        if whole > 0.0 { unexplained / whole } else { 0.0 }
    });
    parts.sum::<f64>() / models.models.len().max(1) as f64
}

/// Overwrites one input. The numeric columns come first, then the categorical ones.
fn set(replay: &mut Replay, column: usize, value: FeatureValue) {
    match value {
        FeatureValue::Number(number) => replay.numeric[column] = number,
        FeatureValue::Category(hash) => replay.categories[column - replay.numeric.len()] = hash,
    }
}
