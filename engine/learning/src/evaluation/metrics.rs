//! Classification metrics: ROC-AUC with ties, average precision, true positive rate at a fixed
//! false positive rate, curves and bootstrap intervals.
//!
//! Higher scores are more anomalous, and `true` marks an attack. Results depend only on the scores
//! and the ground truth, not on row order.

use domain::entropy::Rng;

/// The false positive rate used by [`RankingMetrics::hits_at_one_percent`].
pub const ONE_PERCENT: f64 = 0.01;

/// Number of bootstrap resamples. At this count, the bounds are stable to the third digit.
pub const RESAMPLES: usize = 200;

/// Maximum number of points on a curve. Finer steps would be smaller than a pixel.
pub const CURVE_POINTS: usize = 512;

/// An error from computing metrics.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    #[error("cannot compute metrics: expected one score for each of {rows} rows, got {scores}")]
    Length { scores: usize, rows: usize },
    #[error("ranking metrics need both benign and attack rows, but all rows are {0}")]
    OneSided(&'static str),
}

/// A point on a ROC curve, which classifies rows at or above the threshold `score` as attacks.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct RocPoint {
    pub score: f32,
    pub false_rate: f64,
    pub hit_rate: f64,
    /// Fraction of flagged rows that are attacks.
    pub precision: f64,
}

/// Threshold-independent metrics of a ranking.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct RankingMetrics {
    /// Area under the ROC curve: the probability that an attack outscores a benign row, with ties
    /// counting half.
    pub auc: f64,
    /// Average precision: the area under the precision-recall curve.
    pub precision: f64,
    /// Highest true positive rate at a false positive rate of at most [`ONE_PERCENT`].
    pub hits_at_one_percent: f64,
}

struct WeightedRow {
    score: f32,
    is_attack: bool,
    /// The number of times that a resample drew the row, which may be 0.
    weight: f64,
}

/// Returns the ROC curve, highest threshold first. Fails if the lengths differ or only one class is
/// present.
pub fn roc_curve(scores: &[f32], attack: &[bool]) -> Result<Vec<RocPoint>, Error> {
    if scores.len() != attack.len() {
        return Err(Error::Length { scores: scores.len(), rows: attack.len() });
    }

    let mut rows: Vec<WeightedRow> = scores
        .iter()
        .zip(attack)
        .map(|(&score, &is_attack)| WeightedRow { score, is_attack, weight: 1.0 })
        .collect();
    rows.sort_by(|a, b| b.score.total_cmp(&a.score));
    roc_curve_sorted(&rows)
}

fn roc_curve_sorted(rows: &[WeightedRow]) -> Result<Vec<RocPoint>, Error> {
    let attacks: f64 = rows.iter().filter(|row| row.is_attack).map(|row| row.weight).sum();
    let benign: f64 = rows.iter().filter(|row| !row.is_attack).map(|row| row.weight).sum();
    if attacks == 0.0 || benign == 0.0 {
        return Err(Error::OneSided(if attacks == 0.0 { "benign" } else { "attacks" }));
    }

    let mut hits = 0.0;
    let mut false_alarms = 0.0;
    let mut steps = Vec::new();
    // Compare with `==` so that 0 and −0 are the same score.
    for tied in rows.chunk_by(|a, b| a.score == b.score) {
        for row in tied {
            if row.is_attack {
                hits += row.weight;
            } else {
                false_alarms += row.weight;
            }
        }
        if hits + false_alarms > 0.0 {
            steps.push(RocPoint {
                score: tied[0].score,
                false_rate: false_alarms / benign,
                hit_rate: hits / attacks,
                precision: hits / (hits + false_alarms),
            });
        }
    }
    Ok(steps)
}

impl RankingMetrics {
    /// Computes the metrics from scores and ground truth. Fails like [`roc_curve`].
    pub fn from_scores(scores: &[f32], attack: &[bool]) -> Result<Self, Error> {
        Ok(Self::from_curve(&roc_curve(scores, attack)?))
    }

    fn from_curve(steps: &[RocPoint]) -> Self {
        let mut metrics = Self { auc: 0.0, precision: 0.0, hits_at_one_percent: 0.0 };
        let mut last_false_rate = 0.0;
        let mut last_hit_rate = 0.0;
        for &RocPoint { false_rate, hit_rate, precision, .. } in steps {
            metrics.auc += (false_rate - last_false_rate) * (hit_rate + last_hit_rate) / 2.0;
            metrics.precision += (hit_rate - last_hit_rate) * precision;
            if false_rate <= ONE_PERCENT {
                metrics.hits_at_one_percent = hit_rate;
            }

            last_false_rate = false_rate;
            last_hit_rate = hit_rate;
        }
        metrics
    }

    /// Returns a quantile of each metric among `samples`, or `fallback` where it has none.
    fn quantile(samples: &[Self], share: f64, fallback: f64) -> Self {
        let quantile_of = |metric: fn(&Self) -> f64| {
            let mut values: Vec<f64> = samples.iter().map(metric).collect();
            values.sort_by(f64::total_cmp);
            let rank = ((values.len() - 1) as f64 * share).round() as usize;
            values.get(rank).copied().unwrap_or(fallback)
        };
        Self {
            auc: quantile_of(|sample| sample.auc),
            precision: quantile_of(|sample| sample.precision),
            hits_at_one_percent: quantile_of(|sample| sample.hits_at_one_percent),
        }
    }
}

/// Returns the lower and upper bounds of the 95% bootstrap interval of each metric, from
/// [`RESAMPLES`] resamples. Resamples with only one class are redrawn. Fails like [`roc_curve`].
pub fn bootstrap_interval(
    scores: &[f32],
    attack: &[bool],
    seed: u64,
) -> Result<(RankingMetrics, RankingMetrics), Error> {
    // This only validates the input.
    RankingMetrics::from_scores(scores, attack)?;
    let mut order: Vec<usize> = (0..scores.len()).collect();
    order.sort_by(|&a, &b| scores[b].total_cmp(&scores[a]).then(a.cmp(&b)));

    let mut rng = Rng::fork(seed, "metrics/bootstrap");
    let mut drawn: Vec<RankingMetrics> = Vec::with_capacity(RESAMPLES);
    let mut counts = vec![0.0; scores.len()];
    // A resample lacks one class with probability below 3/4 even in the worst case (one row of
    // each), so this many draws fall short only once in 10^12.
    for _ in 0..RESAMPLES * 8 {
        counts.fill(0.0);
        for _ in 0..scores.len() {
            counts[rng.below(scores.len())] += 1.0;
        }
        let rows: Vec<WeightedRow> = order
            .iter()
            .map(|&row| WeightedRow {
                score: scores[row],
                is_attack: attack[row],
                weight: counts[row],
            })
            .collect();
        if let Ok(steps) = roc_curve_sorted(&rows) {
            drawn.push(RankingMetrics::from_curve(&steps));
        }
        if drawn.len() == RESAMPLES {
            break;
        }
    }

    let low = RankingMetrics::quantile(&drawn, 0.025, 0.0);
    let high = RankingMetrics::quantile(&drawn, 0.975, 1.0);
    Ok((low, high))
}

/// Confusion counts at one threshold.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Confusion {
    /// True positives.
    pub hits: usize,
    pub attacks: usize,
    /// False positives.
    pub false_alarms: usize,
    pub benign: usize,
}

impl Confusion {
    pub fn from_verdicts(verdicts: impl IntoIterator<Item = bool>, attack: &[bool]) -> Self {
        let mut counts = Self::default();
        for (verdict, &attack) in verdicts.into_iter().zip(attack) {
            if attack {
                counts.attacks += 1;
                counts.hits += usize::from(verdict);
            } else {
                counts.benign += 1;
                counts.false_alarms += usize::from(verdict);
            }
        }
        counts
    }

    /// Returns the true positive rate, or 0 if there are no attacks.
    pub fn hit_rate(&self) -> f64 {
        self.hits as f64 / self.attacks.max(1) as f64
    }

    /// Returns the false positive rate, or 0 if there are no benign rows.
    pub fn false_rate(&self) -> f64 {
        self.false_alarms as f64 / self.benign.max(1) as f64
    }

    /// Returns the 95% Wilson score interval (Wilson 1927) of `part / whole`.
    pub fn wilson(part: usize, whole: usize) -> (f64, f64) {
        const Z: f64 = 1.959_964;
        if whole == 0 {
            return (0.0, 1.0);
        }

        let n = whole as f64;
        let p = part as f64 / n;
        let middle = (p + Z * Z / (2.0 * n)) / (1.0 + Z * Z / n);
        let half = Z / (1.0 + Z * Z / n) * (p * (1.0 - p) / n + Z * Z / (4.0 * n * n)).sqrt();
        ((middle - half).max(0.0), (middle + half).min(1.0))
    }
}

/// Downsamples a curve to about [`CURVE_POINTS`] visibly distinct points, always including the
/// last.
pub fn downsample(steps: &[RocPoint]) -> Vec<RocPoint> {
    // Both rates rise from 0 to 1, so the distances along a curve add up to 2.
    let min_distance = 2.0 / CURVE_POINTS as f64;
    let mut points: Vec<RocPoint> = Vec::new();
    for (i, &point) in steps.iter().enumerate() {
        let moved = points.last().is_none_or(|last| {
            (point.false_rate - last.false_rate) + (point.hit_rate - last.hit_rate) >= min_distance
        });
        if moved || i + 1 == steps.len() {
            points.push(point);
        }
    }
    points
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn small_ranking_matches_manual_calculation() {
        // By score: attack, benign, attack + benign (tied), attack.
        let scores = [4.0, 3.0, 2.0, 2.0, 1.0];
        let attack = [true, false, true, false, true];
        let s = RankingMetrics::from_scores(&scores, &attack).unwrap();
        // Pairs: 4 beats both, 2 loses to 3 and ties with 2, and 1 loses to both. That is 2.5 of 6.
        assert!((s.auc - 2.5 / 6.0).abs() < 1e-12);
        // Recall rises by 1/3 at each of the precisions 1/1, 2/4 and 3/5.
        assert!((s.precision - (1.0 + 0.5 + 0.6) / 3.0).abs() < 1e-12);
        assert!((s.hits_at_one_percent - 1.0 / 3.0).abs() < 1e-12);
    }

    #[test]
    fn perfect_and_constant_rankings_have_known_metrics() {
        let attack: Vec<bool> = (0..400).map(|i| i % 4 == 0).collect();
        let scores: Vec<f32> = attack.iter().map(|&a| f32::from(u8::from(a))).collect();
        let perfect = RankingMetrics::from_scores(&scores, &attack).unwrap();
        assert_eq!((perfect.auc, perfect.precision, perfect.hits_at_one_percent), (1.0, 1.0, 1.0));
        let constant = RankingMetrics::from_scores(&vec![0.5; 400], &attack).unwrap();
        assert_eq!((constant.auc, constant.hits_at_one_percent), (0.5, 0.0));
        assert!((constant.precision - 0.25).abs() < 1e-12);
    }

    #[test]
    fn single_class_input_is_rejected() {
        assert_eq!(RankingMetrics::from_scores(&[1.0], &[true]), Err(Error::OneSided("attacks")));
        assert_eq!(
            RankingMetrics::from_scores(&[1.0], &[]),
            Err(Error::Length { scores: 1, rows: 0 })
        );
    }

    #[test]
    fn bootstrap_interval_narrows_around_estimate() {
        let mut rng = Rng::new(1);
        let mut width = f64::INFINITY;
        for rows in [200, 20_000] {
            let attack: Vec<bool> = (0..rows).map(|i| i % 5 == 0).collect();
            let scores: Vec<f32> =
                attack.iter().map(|&a| (rng.normal() + f64::from(u8::from(a))) as f32).collect();
            let middle = RankingMetrics::from_scores(&scores, &attack).unwrap();
            let (low, high) = bootstrap_interval(&scores, &attack, 7).unwrap();
            assert!(low.auc < middle.auc && middle.auc < high.auc);
            assert!(high.auc - low.auc < width / 3.0);
            width = high.auc - low.auc;
        }
    }

    #[test]
    fn wilson_interval_matches_reference() {
        let (low, high) = Confusion::wilson(10, 1_000);
        assert!((low - 0.005_44).abs() < 1e-4 && (high - 0.018_3).abs() < 1e-4, "{low} {high}");
        let c = Confusion::from_verdicts([true, true, false, false], &[true, false, true, false]);
        assert_eq!((c.hit_rate(), c.false_rate()), (0.5, 0.5));
    }
}
