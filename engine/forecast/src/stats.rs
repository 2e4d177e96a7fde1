//! Basic statistics. All functions are total, and averages of empty input are 0.

/// Sorts the values. No caller passes NaN, which would sort last.
pub(crate) fn sorted(values: impl IntoIterator<Item = f64>) -> Vec<f64> {
    let mut values: Vec<f64> = values.into_iter().collect();
    values.sort_unstable_by(f64::total_cmp);
    values
}

pub(crate) fn mean(values: &[f64]) -> f64 {
    if values.is_empty() { 0.0 } else { values.iter().sum::<f64>() / values.len() as f64 }
}

/// The sum and the number of the values so far.
#[derive(Clone, Copy, Default)]
pub(crate) struct RunningMean {
    pub sum: f64,
    pub count: u32,
}

impl RunningMean {
    pub(crate) fn mean(self) -> f64 {
        self.sum / f64::from(self.count.max(1))
    }
}

/// Returns the minimum and maximum, which are infinite for empty input.
pub(crate) fn min_max(values: &[f64]) -> (f64, f64) {
    let min = values.iter().copied().fold(f64::INFINITY, f64::min);
    let max = values.iter().copied().fold(f64::NEG_INFINITY, f64::max);
    (min, max)
}

/// Returns the population standard deviation.
pub(crate) fn std_dev(values: &[f64]) -> f64 {
    let centre = mean(values);
    let squares: f64 = values.iter().map(|value| (value - centre) * (value - centre)).sum();
    if values.is_empty() { 0.0 } else { (squares / values.len() as f64).sqrt() }
}

/// Returns quantile `p` of sorted values with linear interpolation (type 7 in Hyndman and Fan,
/// "Sample quantiles in statistical packages", 1996).
pub(crate) fn quantile(sorted: &[f64], p: f64) -> f64 {
    let Some(last) = sorted.len().checked_sub(1) else { return 0.0 };
    let position = p.clamp(0.0, 1.0) * last as f64;
    let below = position.floor() as usize;
    let above = (below + 1).min(last);
    let share = position - below as f64;
    // `a + share * (b - a)` can miss `b` by a rounding error, which would break monotonicity.
    if share == 0.0 { sorted[below] } else { sorted[below] * (1.0 - share) + sorted[above] * share }
}

pub(crate) fn median(values: impl IntoIterator<Item = f64>) -> f64 {
    quantile(&sorted(values), 0.5)
}

pub(crate) fn absolute_deviation(values: &[f64], centre: f64) -> f64 {
    median(values.iter().map(|value| (value - centre).abs()))
}

/// Converts a median absolute deviation to the standard deviation of a normal distribution.
pub(crate) const MAD_TO_SD: f64 = 1.4826;

/// Returns the z-score with upper tail probability `tail` (0 to 0.5), with an error of at most
/// 4.5e-4 (Abramowitz and Stegun, "Handbook of mathematical functions", 1964, 26.2.23). `tail` is
/// clamped because the result diverges at 0.
pub(crate) fn normal_upper_quantile(tail: f64) -> f64 {
    let t = (-2.0 * tail.clamp(1e-12, 0.5).ln()).sqrt();
    let numerator = 2.515_517 + t * (0.802_853 + t * 0.010_328);
    let denominator = 1.0 + t * (1.432_788 + t * (0.189_269 + t * 0.001_308));
    (t - numerator / denominator).max(0.0)
}

/// Returns the upper tail probability of a positive z-score, with an error of at most 7.5e-8
/// (Abramowitz and Stegun, 26.2.17).
pub(crate) fn normal_tail(z_score: f64) -> f64 {
    let t = 1.0 / (1.0 + 0.231_641_9 * z_score);
    let terms = [0.319_381_530, -0.356_563_782, 1.781_477_937, -1.821_255_978, 1.330_274_429];
    let sum = terms.iter().rev().fold(0.0, |sum, term| (sum + term) * t);
    sum * (-z_score * z_score / 2.0).exp() / (2.0 * std::f64::consts::PI).sqrt()
}

/// Mean absolute value of a standard normal variable.
pub(crate) const NORMAL_MEAN_ABS: f64 = 0.797_884_560_802_865_4;

/// Returns quantiles of `(value, weight)` pairs. Each is the smallest value at which the
/// cumulative weight reaches one of the `fractions`.
pub(crate) fn weighted_quantiles(mut pairs: Vec<(f64, f64)>, fractions: &[f64]) -> Vec<f64> {
    pairs.sort_unstable_by(|(value, weight), (other_value, other_weight)| {
        value.total_cmp(other_value).then(weight.total_cmp(other_weight))
    });
    let total: f64 = pairs.iter().map(|(_, weight)| weight).sum();

    let quantile = |fraction: &f64| {
        let mut cumulative = 0.0;
        for &(value, weight) in &pairs {
            cumulative += weight;
            if cumulative >= fraction * total {
                return value;
            }
        }
        pairs.last().map_or(0.0, |(value, _)| *value)
    };
    fractions.iter().map(quantile).collect()
}

#[cfg(test)]
mod tests;
