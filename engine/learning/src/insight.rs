//! Monitoring of deployed models: data drift, feature importance and performance on labelled
//! findings.

use crate::dataset::{examples, split_by_time};
use crate::evaluation::metrics::Confusion;
use crate::gate::{E_VALUE_THRESHOLD, PairedDifferences};
use crate::recent::{RecentSamples, UNUSUAL_SCORE, block};
use crate::scoring::{encoded, score_rows};
use domain::{Classification, EventClass, Label};
use models::block::Block;
use models::bundle::{Bundle, ClassModels};
use models::calibration::Budget;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use utoipa::ToSchema;

/// The fraction of unusual rows above which events have drifted. The nominal rate is 1%, and nights
/// and weekends reach a few times that.
const DRIFT_THRESHOLD: f64 = 0.05;

/// Number of top-scoring rows used to compute feature importance.
const EXPLAINED_ROWS: usize = 200;

/// Drift and feature importance for one event class.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ClassInsight {
    pub class: EventClass,
    pub rows: usize,
    /// Fraction of those rows that exceed the 99th-percentile score.
    pub unusual: f32,
    /// Whether that fraction is significantly above the drift threshold.
    pub drifted: bool,
    pub features: Vec<FeatureInsight>,
}

/// The importance and drift of one feature.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct FeatureInsight {
    pub name: String,
    /// Share of the positive contributions to the highest scores. The shares sum to 1.
    pub importance: f32,
    /// Kolmogorov-Smirnov distance between the recent and the earlier rows, from 0 to 1.
    pub distance: f32,
    /// The p-value of the distance, counting each entity as one observation, after
    /// Benjamini-Hochberg correction.
    pub p_value: f32,
}

/// Returns the insights for each class that has models and rows.
pub fn insights(bundle: &Bundle, recent: &RecentSamples, budget: &Budget) -> Vec<ClassInsight> {
    // Every class is a test of its own, hence the Bonferroni correction.
    let min_e_value = E_VALUE_THRESHOLD * bundle.classes.len() as f64;
    bundle
        .classes
        .iter()
        .filter_map(|(&class, models)| class_insight(class, models, recent, budget, min_e_value))
        .collect()
}

/// Compares the latest rows of a class with its earlier ones. Returns `None` if there are too few.
/// The class has drifted if the e-value for too many unusual rows reaches `min_e_value`.
fn class_insight(
    class: EventClass,
    models: &ClassModels,
    recent: &RecentSamples,
    budget: &Budget,
    min_e_value: f64,
) -> Option<ClassInsight> {
    let rows = recent.uniform_rows(class);
    let (earlier, later) = split_by_time(&rows);
    // Thin the earlier rows to about as many as the later ones.
    let stride = earlier.len().checked_div(later.len())?;
    let earlier: Vec<_> = earlier.iter().copied().step_by(stride).collect();

    let latest = block(class, later)?;
    let scores: Vec<f32> =
        score_rows(Some(models), &latest, budget).iter().map(|scored| scored.score).collect();
    let unusual_rows = scores.iter().filter(|score| **score >= UNUSUAL_SCORE).count();
    // Each row counts as 1 or 0, so the tested mean is the fraction of unusual rows.
    let mut unusual = PairedDifferences::default();
    for (row, score) in later.iter().zip(&scores) {
        unusual.add(row.entity, row.time, f64::from(*score >= UNUSUAL_SCORE));
    }

    let earlier = encoded(&block(class, &earlier)?, &models.encoder);
    let latest = encoded(&latest, &models.encoder);
    Some(ClassInsight {
        class,
        rows: later.len(),
        unusual: unusual_rows as f32 / scores.len() as f32,
        drifted: unusual.above(DRIFT_THRESHOLD) >= min_e_value,
        features: features(&earlier, &latest, &importance(models, &latest, &scores)),
    })
}

/// Returns each column's share of the positive contributions to the highest scores.
fn importance(models: &ClassModels, rows: &Block, scores: &[f32]) -> Vec<f32> {
    let mut highest: Vec<usize> = (0..rows.len()).collect();
    highest.sort_by(|a, b| scores[*b].total_cmp(&scores[*a]));

    let mut shares = vec![0.0; rows.encoded.ncols()];
    for row in highest.into_iter().take(EXPLAINED_ROWS) {
        for entry in &models.models {
            let mut raising = entry.model.explain(rows, row).contributions;
            raising.retain(|(_, contribution)| *contribution > 0.0);
            let sum: f32 = raising.iter().map(|(_, contribution)| contribution).sum();
            for (column, contribution) in raising {
                shares[column] += contribution / sum;
            }
        }
    }

    let sum = shares.iter().sum::<f32>().max(f32::MIN_POSITIVE);
    shares.into_iter().map(|share| share / sum).collect()
}

/// Compares each feature between two encoded blocks. Returns the most important first.
fn features(earlier: &Block, later: &Block, importance: &[f32]) -> Vec<FeatureInsight> {
    let entities = |block: &Block| block.entity.iter().collect::<BTreeSet<_>>().len() as f32;
    let earlier_size = entities(earlier);
    let later_size = entities(later);

    let mut features = Vec::new();
    for (column, &importance) in importance.iter().enumerate() {
        let distance =
            ks_distance([earlier, later].map(|side| side.encoded.column(column).to_vec()));
        // The asymptotic two-sample p-value. An entity's rows are correlated, so the sample sizes
        // count entities.
        let exponent =
            -2.0 * distance.powi(2) * earlier_size * later_size / (earlier_size + later_size);
        let name = earlier.schema.column(column).into();
        features.push(FeatureInsight { name, importance, distance, p_value: 2.0 * exponent.exp() });
    }

    correct_p_values(&mut features);
    features.sort_by(|a, b| b.importance.total_cmp(&a.importance));
    features
}

/// Applies the Benjamini-Hochberg correction, which sorts the features by p-value.
fn correct_p_values(features: &mut [FeatureInsight]) {
    features.sort_by(|a, b| a.p_value.total_cmp(&b.p_value));
    let tests = features.len() as f32;
    let mut min_p_value = 1f32;
    for (rank, feature) in features.iter_mut().enumerate().rev() {
        min_p_value = min_p_value.min(feature.p_value * tests / (rank + 1) as f32);
        feature.p_value = min_p_value;
    }
}

/// Returns the largest gap between the empirical distribution functions of two samples.
fn ks_distance(mut sides: [Vec<f32>; 2]) -> f32 {
    for side in &mut sides {
        side.sort_by(f32::total_cmp);
    }
    let up_to =
        |side: &[f32], x| side.partition_point(|value| value <= x) as f32 / side.len() as f32;
    let gaps = sides.iter().flatten().map(|x| (up_to(&sides[0], x) - up_to(&sides[1], x)).abs());
    gaps.fold(0.0, f32::max)
}

/// The fraction of labelled findings that the models flag.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct DetectionRate {
    /// Findings flagged, out of the `total` evaluated.
    pub raised: usize,
    #[serde(rename = "of")]
    pub total: usize,
    /// The 95% confidence interval of the fraction.
    pub interval: (f64, f64),
}

/// Returns the rate at which the models, without rules, flag findings with the given
/// classification. Only examples newer than the training data count.
pub fn detection_rate(
    bundle: &Bundle,
    labels: &[Label],
    classification: Classification,
    budget: &Budget,
) -> DetectionRate {
    let verdicts: Vec<bool> = labels
        .iter()
        .filter(|label| label.classification == classification)
        .filter_map(|label| is_flagged(bundle, label, budget))
        .collect();
    let raised = verdicts.iter().filter(|flagged| **flagged).count();
    let total = verdicts.len();
    DetectionRate { raised, total, interval: Confusion::wilson(raised, total) }
}

/// Returns whether the models flag one of a label's examples, or `None` if none of them is newer
/// than the training data.
fn is_flagged(bundle: &Bundle, label: &Label, budget: &Budget) -> Option<bool> {
    let by_class = bundle.classes.iter().filter_map(|(&class, models)| {
        let (_, trained_until) = models.window;
        let rows = examples(label, class);
        let later: Vec<_> = rows.iter().filter(|row| row.time > trained_until).collect();
        if later.is_empty() {
            return None;
        }
        let scored = score_rows(Some(models), &block(class, &later)?, budget);
        Some(scored.iter().any(|row| row.flagged))
    });
    by_class.max()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cycle::tests::{BUDGET, CLASS, cycle, day};

    #[test]
    fn drift_is_reported_only_for_shifted_features() {
        let bundle = cycle(&day(1, usize::MAX), None, &[]).1.unwrap();
        let insight = |seed, changes| insights(&bundle, &day(seed, changes), &BUDGET).remove(0);
        let moved = |it: &ClassInsight| it.features.iter().filter(|it| it.p_value < 0.05).count();
        let changed = insight(2, 2_250);
        assert!(changed.drifted);
        assert_eq!(moved(&changed), bundle.classes[&CLASS].schema.numeric.len());
        assert!((changed.features.iter().map(|it| it.importance).sum::<f32>() - 1.0).abs() < 1e-3);
        let steady = (3..103).map(|seed| insight(seed, usize::MAX));
        assert_eq!(steady.filter(|it| it.drifted || moved(it) > 0).count(), 0);
    }
}
