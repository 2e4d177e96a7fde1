//! Measures the faithfulness of explanations: whether neutralizing the named features lowers the
//! score, whether the attributions add up, and whether counterfactuals flip the verdict.

use super::evaluator::Evaluator;
use detection::block::Block;
use detection::bundle::Bundle;
use detection::calibration::Budget;
use detection::counterfactual::{FeatureValue, typical_value};
use detection::dossier::{decide, dossier};
use detection::explain::{Error, contributions, replay};
use domain::entropy::Rng;
use domain::{EventClass, Replay};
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
    let flagged: Vec<usize> = (0..verdicts.len()).filter(|&r| verdicts[r].flagged).collect();
    let step = flagged.len().div_ceil(MAX_EXPLAINED_ROWS).max(1);
    let mut rng = Rng::fork(seed, "evaluation/reasons");
    let mut out = Faithfulness::default();
    let width = block.schema.width();
    for &row in flagged.iter().step_by(step) {
        let replay = replay(block, row);
        let one = evaluator.encode(class, block.select(&[row]));
        let shares = contributions(models, &one, 0, &verdicts[row], &[]);
        let named: Vec<usize> = (0..TOP_FEATURES.min(shares.len()))
            .filter_map(|i| (0..width).find(|&c| block.schema.column(c) == shares[i].feature))
            .collect();
        let score = |replay: &Replay| -> Result<f64, Error> {
            Ok(decide(bundle, class, replay, &budget)?.map_or(0.0, |a| f64::from(a.score)))
        };
        let full = score(&replay)?;
        let without = |columns: &[usize]| -> Result<f64, Error> {
            let mut changed = replay.clone();
            for &column in columns {
                let to = typical_value(&models.encoder, replay.numeric.len(), column);
                to.into_iter().for_each(|to| set(&mut changed, column, to));
            }
            Ok(full - score(&changed)?)
        };
        out.named += without(&named)?;
        for _ in 0..CONTROL_DRAWS {
            let mut all: Vec<usize> = (0..width).collect();
            rng.shuffle(&mut all);
            all.truncate(named.len());
            out.random += without(&all)? / CONTROL_DRAWS as f64;
        }
        out.unattributed += unattributed(models, &one);
        if let Some(changes) = dossier(bundle, class, &replay, &budget)?.counterfactual {
            out.stated += 1;
            let mut changed = replay.clone();
            changes.iter().for_each(|change| set(&mut changed, change.column, change.to));
            let flips = decide(bundle, class, &changed, &budget)?.is_none_or(|a| !a.flagged);
            out.flipped += usize::from(flips);
        }
        out.rows += 1;
    }
    let rows = out.rows.max(1) as f64;
    for sum in [&mut out.named, &mut out.random, &mut out.unattributed] {
        *sum /= rows;
    }
    Ok(out)
}

/// Returns the fraction of the score that no column explains, averaged over the models.
fn unattributed(models: &detection::bundle::ClassModels, one: &Block) -> f64 {
    let parts = models.models.iter().map(|(_, model, _)| {
        let e = model.explain(one, 0);
        let whole = f64::from((e.score - e.base).abs()).max(f64::from(e.unattributed.abs()));
        if whole > 0.0 { f64::from(e.unattributed.abs()) / whole } else { 0.0 }
    });
    parts.sum::<f64>() / models.models.len().max(1) as f64
}

fn set(replay: &mut Replay, column: usize, value: FeatureValue) {
    match value {
        FeatureValue::Number(x) => replay.numeric[column] = x,
        FeatureValue::Category(hash) => replay.categories[column - replay.numeric.len()] = hash,
    }
}
