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

/// A row as `(score, is_attack, weight)`.
type WeightedRow = (f32, bool, f64);

/// Returns the ROC curve, highest threshold first. Fails if the lengths differ or only one class is
/// present.
pub fn roc_curve(scores: &[f32], attack: &[bool]) -> Result<Vec<RocPoint>, Error> {
    if scores.len() != attack.len() {
        return Err(Error::Length { scores: scores.len(), rows: attack.len() });
    }
    let mut rows: Vec<WeightedRow> =
        scores.iter().zip(attack).map(|(&s, &a)| (s, a, 1.0)).collect();
    rows.sort_by(|a, b| b.0.total_cmp(&a.0));
    roc_curve_sorted(&rows)
}

fn roc_curve_sorted(rows: &[WeightedRow]) -> Result<Vec<RocPoint>, Error> {
    let attacks: f64 = rows.iter().filter(|r| r.1).map(|r| r.2).sum();
    let benign: f64 = rows.iter().filter(|r| !r.1).map(|r| r.2).sum();
    if attacks == 0.0 || benign == 0.0 {
        return Err(Error::OneSided(if attacks == 0.0 { "benign" } else { "attacks" }));
    }
    let (mut hits, mut alarms) = (0.0, 0.0);
    let mut steps = Vec::new();
    // Compare with `==` so that 0 and −0 are the same score.
    for same in rows.chunk_by(|a, b| a.0 == b.0) {
        for &(_, attack, weight) in same {
            *(if attack { &mut hits } else { &mut alarms }) += weight;
        }
        if hits + alarms > 0.0 {
            steps.push(RocPoint {
                score: same[0].0,
                false_rate: alarms / benign,
                hit_rate: hits / attacks,
                precision: hits / (hits + alarms),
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
        let (mut auc, mut precision, mut hits) = (0.0, 0.0, 0.0f64);
        let (mut x, mut y) = (0.0, 0.0);
        for s in steps {
            auc += (s.false_rate - x) * (s.hit_rate + y) / 2.0;
            precision += (s.hit_rate - y) * s.precision;
            (x, y) = (s.false_rate, s.hit_rate);
            if x <= ONE_PERCENT {
                hits = y;
            }
        }
        Self { auc, precision, hits_at_one_percent: hits }
    }
}

/// Returns the lower and upper bounds of the 95% bootstrap interval of each metric, from
/// [`RESAMPLES`] resamples. Resamples with only one class are redrawn. Fails like [`roc_curve`].
pub fn bootstrap_interval(
    scores: &[f32],
    attack: &[bool],
    seed: u64,
) -> Result<(RankingMetrics, RankingMetrics), Error> {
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
        let rows: Vec<WeightedRow> =
            order.iter().map(|&r| (scores[r], attack[r], counts[r])).collect();
        if let Ok(steps) = roc_curve_sorted(&rows) {
            drawn.push(RankingMetrics::from_curve(&steps));
        }
        if drawn.len() == RESAMPLES {
            break;
        }
    }
    let ends = |value: fn(&RankingMetrics) -> f64| {
        let mut all: Vec<f64> = drawn.iter().map(value).collect();
        all.sort_by(f64::total_cmp);
        let at = |q: f64| all.get(((all.len() - 1) as f64 * q).round() as usize).copied();
        (at(0.025).unwrap_or(0.0), at(0.975).unwrap_or(1.0))
    };
    let (auc, precision) = (ends(|s| s.auc), ends(|s| s.precision));
    let hits = ends(|s| s.hits_at_one_percent);
    let end = |auc, precision, hits| RankingMetrics { auc, precision, hits_at_one_percent: hits };
    Ok((end(auc.0, precision.0, hits.0), end(auc.1, precision.1, hits.1)))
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
        let mut c = Self::default();
        for (verdict, &attack) in verdicts.into_iter().zip(attack) {
            if attack {
                c.attacks += 1;
                c.hits += usize::from(verdict);
            } else {
                c.benign += 1;
                c.false_alarms += usize::from(verdict);
            }
        }
        c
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
        let (n, p) = (whole as f64, part as f64 / whole as f64);
        let middle = (p + Z * Z / (2.0 * n)) / (1.0 + Z * Z / n);
        let half = Z / (1.0 + Z * Z / n) * (p * (1.0 - p) / n + Z * Z / (4.0 * n * n)).sqrt();
        ((middle - half).max(0.0), (middle + half).min(1.0))
    }
}

/// Downsamples a curve to about [`CURVE_POINTS`] visibly distinct points, always including the
/// last.
pub fn downsample(steps: &[RocPoint]) -> Vec<RocPoint> {
    let min_distance = 2.0 / CURVE_POINTS as f64;
    let mut points: Vec<RocPoint> = Vec::new();
    for (i, &s) in steps.iter().enumerate() {
        let moved = points.last().is_none_or(|k| {
            (s.false_rate - k.false_rate) + (s.hit_rate - k.hit_rate) >= min_distance
        });
        if moved || i + 1 == steps.len() {
            points.push(s);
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
