//! Critical windows: periods in which a forecast may exceed a capacity threshold.
//!
//! A series' *phase* is the position of its first value in the season.

pub mod score;

use crate::forecast::Forecast;
use crate::series::Series;
use crate::stats::{mean, median};
use domain::Timestamp;
use serde::{Deserialize, Serialize};

/// The threshold above which a step is critical.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub enum Threshold {
    /// An absolute value per step.
    Value(f64),
    /// A multiple of the typical value at that position in the short season.
    TimesUsual(f64),
}

impl Threshold {
    /// Returns the threshold for each of the `steps` after `series`.
    pub fn by_step(self, series: &Series, steps: usize) -> Vec<f64> {
        match self {
            Self::Value(value) => vec![value; steps],
            Self::TimesUsual(times) => {
                typical_values(series, steps).iter().map(|usual| times * usual).collect()
            }
        }
    }
}

/// The criteria for a critical window.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct WindowRule {
    pub threshold: Threshold,
    /// A step is critical if the upper bound of the interval at this level exceeds the threshold.
    pub level: f64,
    /// Critical steps separated by at most this many steps are merged into one window.
    pub gap: usize,
}

impl Default for WindowRule {
    /// Returns three times the typical value, the 80% interval and a gap of two steps.
    ///
    /// On hourly data from nine honeypots held out for tuning, no level from 40 to 90% and no
    /// minimum probability from 8 to 50% gave a better per-step F1 at this multiple (0.19, against
    /// 0.09 for the last-week baseline), because such a rare exceedance is never likely. For lower
    /// multiples, which are exceeded more often, levels of 50 to 70% were better by 0.01 to 0.04
    /// but found fewer episodes.
    fn default() -> Self {
        Self { threshold: Threshold::TimesUsual(3.0), level: 0.8, gap: 2 }
    }
}

/// A critical window.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct CriticalWindow {
    /// Start of the first critical step.
    pub start: Timestamp,
    /// End of the last critical step.
    pub end: Timestamp,
    pub first: usize,
    pub last: usize,
    /// The step with the highest exceedance probability.
    pub peak: usize,
    /// Probability that any step in the window exceeds its threshold, estimated from runs of
    /// residuals on past origins.
    pub probability: f64,
    /// The expected sum over the window.
    pub expected: f64,
    /// The expected total excess over the threshold.
    pub excess: f64,
    /// Upper bound of the window's total at the rule's level. This is the load to plan for.
    pub upper: f64,
}

/// Returns the typical value for each step after `series`: the median at that position in the short
/// season over the last four long seasons.
///
/// If the median is not positive, as with rare events, the mean at that position is used, and
/// failing that the overall mean. A multiple of zero would make every event critical.
pub fn typical_values(series: &Series, steps: usize) -> Vec<f64> {
    let seasons = series.grid().seasons();
    let recent = series.since(series.len().saturating_sub(4 * seasons.long));
    let mut hours = vec![Vec::new(); seasons.short];
    for (at, value) in recent.values().iter().enumerate() {
        hours[(recent.phase() + at) % seasons.short].push(*value);
    }

    let overall_mean = mean(recent.values());
    let typical = |values: Vec<f64>| {
        let own_mean = mean(&values);
        let own_median = median(values);
        if own_median > 0.0 || overall_mean <= 0.0 {
            own_median
        } else if own_mean > 0.0 {
            own_mean
        } else {
            overall_mean
        }
    };
    let usual: Vec<f64> = hours.into_iter().map(typical).collect();
    (0..steps).map(|step| usual[(recent.phase() + recent.len() + step) % seasons.short]).collect()
}

/// Returns for each step of the forecast whether it is critical.
pub fn steps(forecast: &Forecast, series: &Series, rule: &WindowRule) -> Vec<bool> {
    let thresholds = rule.threshold.by_step(series, forecast.mean.len());
    exceedances(&forecast.band(rule.level).high, &thresholds)
}

fn exceedances(values: &[f64], thresholds: &[f64]) -> Vec<bool> {
    values.iter().zip(thresholds).map(|(value, threshold)| value > threshold).collect()
}

/// Returns the first and last step of each run of marked steps, bridging up to `gap` steps.
fn merge_runs(marked: &[bool], gap: usize) -> Vec<(usize, usize)> {
    let mut windows: Vec<(usize, usize)> = Vec::new();
    for step in (0..marked.len()).filter(|step| marked[*step]) {
        match windows.last_mut() {
            Some((_, last)) if step - *last <= gap + 1 => *last = step,
            _ => windows.push((step, step)),
        }
    }
    windows
}

/// Returns the critical windows of the forecast that follows `series`, in time order.
pub fn critical(forecast: &Forecast, series: &Series, rule: &WindowRule) -> Vec<CriticalWindow> {
    let thresholds = rule.threshold.by_step(series, forecast.mean.len());
    let high = forecast.band(rule.level).high;
    let windows = merge_runs(&exceedances(&high, &thresholds), rule.gap);
    windows
        .into_iter()
        .map(|(first, last)| window(forecast, &thresholds, rule.level, first, last))
        .collect()
}

fn window(
    forecast: &Forecast,
    thresholds: &[f64],
    level: f64,
    first: usize,
    last: usize,
) -> CriticalWindow {
    let chances: Vec<f64> =
        (first..=last).map(|step| forecast.probability_above(step, thresholds[step])).collect();
    // Ties go to the earliest step.
    let likelier = |peak, step| if chances[step] > chances[peak] { step } else { peak };
    let peak = first + (0..chances.len()).fold(0, likelier);

    let sum = forecast.sum(first..last + 1, level);
    CriticalWindow {
        start: forecast.time(first),
        end: forecast.time(last + 1),
        first,
        last,
        peak,
        probability: forecast.probability_any_above(first, &thresholds[first..=last]),
        expected: sum.expected,
        excess: (first..=last).map(|step| forecast.excess_above(step, thresholds[step])).sum(),
        upper: sum.high,
    }
}

#[cfg(test)]
mod tests;
