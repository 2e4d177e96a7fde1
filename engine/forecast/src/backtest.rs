//! Backtesting: refits the model at past origins and compares its accuracy with the baselines.
//!
//! MASE follows Hyndman and Koehler, "Another look at measures of forecast accuracy", IJF 2006. The
//! interval score follows Gneiting and Raftery, "Strictly proper scoring rules", JASA 2007, scaled
//! as in the M4 competition (Makridakis et al., IJF 2020). Imputed values are not scored. Critical
//! windows are scored over the full horizon and compared with the same hour of the previous week.
//!
//! A *backtest window* is the forecast from one origin, whereas a *critical window* is a period in
//! which the values may exceed a threshold. A *band* is a prediction interval.

use crate::forecast::{Band, Forecast};
use crate::model::{Error, ForecastConfig, Model};
use crate::series::Series;
use crate::stats::mean;
use crate::windows::WindowRule;
use crate::windows::score::WindowScores;
use serde::{Deserialize, Serialize};

/// Maximum number of origins in a backtest: one per week for a year.
pub const MAX_ORIGINS: usize = 53;

/// The forecast origins of a backtest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Origins {
    /// Number of origins, capped at [`MAX_ORIGINS`] and reduced for short series. The latest origin
    /// is one horizon before the end of the series.
    pub count: usize,
    /// Steps between consecutive origins.
    pub every: usize,
}

/// Accuracy over the first `horizon` steps of all windows. Lower is better, except for coverage.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct AccuracyMetrics {
    /// Steps scored from each origin.
    pub horizon: usize,
    pub mae: f64,
    /// Mean over windows of the error divided by the in-sample seasonal naive error. `None` if that
    /// error is 0 in every window.
    pub mase: Option<f64>,
    /// Mean of 200·|y − f| / (|y| + |f|), in percent; 0 where both are 0.
    pub smape: f64,
    /// Coverage and scaled interval score per level. Empty for baselines, which have no intervals.
    pub intervals: Vec<IntervalMetrics>,
}

/// Accuracy of the prediction intervals at one level.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct IntervalMetrics {
    /// Nominal coverage.
    pub level: f64,
    /// Fraction of observations inside the interval.
    pub coverage: f64,
    /// Mean scaled interval score: the width plus `2 / (1 − level)` times the distance of
    /// observations outside the interval, scaled like MASE.
    pub msis: Option<f64>,
}

/// The metrics of one method, per horizon.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct MethodMetrics {
    /// `chosen` for the selected model, otherwise the name of the baseline.
    pub name: String,
    pub measures: Vec<AccuracyMetrics>,
}

/// The result of a backtest.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct BacktestReport {
    pub windows: usize,
    /// The selected model first, then the baselines.
    pub lines: Vec<MethodMetrics>,
    /// Critical window scores over all steps of all windows.
    pub critical: WindowScores,
}

/// One backtest window: the forecast, the actual values (`None` if unobserved) and the error scale.
struct ScoredWindow {
    forecast: Forecast,
    actual: Vec<Option<f64>>,
    /// The mean error of repeating the previous short season (a day), before the origin.
    scale: f64,
}

/// Forecasts from past origins and scores each of `horizons`, clamped to the configured horizon.
/// `rule` defines the critical windows.
///
/// # Errors
/// Returns the errors of [`Model::fit`], or [`Error::Short`] if no origin has two short seasons
/// before it and a full horizon after it.
pub fn with_rule(
    series: &Series,
    settings: &ForecastConfig,
    origins: Origins,
    horizons: &[usize],
    rule: &WindowRule,
) -> Result<BacktestReport, Error> {
    let min_len = 2 * series.grid().seasons().short;
    let every = origins.every.max(1);
    let count = origins.count.clamp(1, MAX_ORIGINS);
    let last = series.len().saturating_sub(settings.horizon);
    let positions =
        (0..count).filter_map(|index| last.checked_sub(index * every)).filter(|at| *at >= min_len);

    let mut scored = Vec::new();
    let mut critical = WindowScores::default();
    for origin in positions {
        let window = score(series, settings, origin)?;
        let history = series.until(origin);
        critical.add(&WindowScores::from_origin(&window.forecast, &history, &window.actual, rule));
        scored.push(window);
    }
    let Some(first) = scored.first() else {
        return Err(Error::Short { found: series.len(), min: min_len + settings.horizon });
    };

    let horizons: Vec<usize> =
        horizons.iter().map(|horizon| (*horizon).clamp(1, settings.horizon)).collect();
    let measures = |baseline: Option<usize>| -> Vec<AccuracyMetrics> {
        horizons.iter().map(|horizon| measure(&scored, *horizon, baseline)).collect()
    };
    let mut lines = vec![MethodMetrics { name: "chosen".into(), measures: measures(None) }];
    for (index, (kind, _)) in first.forecast.baselines.iter().enumerate() {
        lines.push(MethodMetrics { name: kind.name().into(), measures: measures(Some(index)) });
    }
    Ok(BacktestReport { windows: scored.len(), lines, critical })
}

/// Fits a model to the values before `origin`, and pairs its forecast with what followed.
fn score(series: &Series, settings: &ForecastConfig, origin: usize) -> Result<ScoredWindow, Error> {
    let history = series.until(origin);
    let forecast = Model::fit(&history, settings)?.forecast(&history)?;
    let observed = |at: usize| series.filled().binary_search(&at).is_err();
    let actual = (origin..origin + settings.horizon)
        .map(|at| series.values().get(at).copied().filter(|_| observed(at)))
        .collect();

    let season = series.grid().seasons().short;
    let values = history.values();
    let naive_errors: Vec<f64> =
        values.iter().skip(season).zip(values).map(|(now, before)| (now - before).abs()).collect();
    Ok(ScoredWindow { forecast, actual, scale: mean(&naive_errors) })
}

impl ScoredWindow {
    /// Returns the points of the baseline with this index, or those of the model for `None`.
    fn points(&self, baseline: Option<usize>) -> &[f64] {
        match baseline.and_then(|index| self.forecast.baselines.get(index)) {
            Some((_, points)) => points,
            None => &self.forecast.mean,
        }
    }

    /// Returns the mean of `metric` over the observed steps within `horizon`.
    fn mean_of(&self, horizon: usize, metric: impl Fn(usize, f64) -> f64) -> f64 {
        let steps = self.actual.iter().take(horizon).enumerate();
        let values: Vec<f64> =
            steps.filter_map(|(step, actual)| Some(metric(step, (*actual)?))).collect();
        mean(&values)
    }

    fn mae(&self, horizon: usize, baseline: Option<usize>) -> f64 {
        let points = self.points(baseline);
        self.mean_of(horizon, |step, actual| (actual - points[step]).abs())
    }

    fn smape(&self, horizon: usize, baseline: Option<usize>) -> f64 {
        let points = self.points(baseline);
        self.mean_of(horizon, |step, actual| {
            let magnitude = actual.abs() + points[step].abs();
            if magnitude > 0.0 { 200.0 * (actual - points[step]).abs() / magnitude } else { 0.0 }
        })
    }

    fn coverage(&self, horizon: usize, band: usize) -> f64 {
        let Band { low, high, .. } = &self.forecast.bands[band];
        self.mean_of(horizon, |step, actual| f64::from(low[step] <= actual && actual <= high[step]))
    }

    fn interval_score(&self, horizon: usize, band: usize) -> f64 {
        let Band { level, low, high } = &self.forecast.bands[band];
        self.mean_of(horizon, |step, actual| {
            let miss = (low[step] - actual).max(0.0) + (actual - high[step]).max(0.0);
            high[step] - low[step] + 2.0 / (1.0 - level) * miss
        })
    }
}

fn mean_over(scored: &[ScoredWindow], metric: impl Fn(&ScoredWindow) -> f64) -> f64 {
    let values: Vec<f64> = scored.iter().map(metric).collect();
    mean(&values)
}

/// Averages `metric` relative to each window's scale. Returns `None` if no window has a scale.
fn scaled_mean_over(scored: &[ScoredWindow], metric: impl Fn(&ScoredWindow) -> f64) -> Option<f64> {
    let values: Vec<f64> = scored
        .iter()
        .filter(|window| window.scale > 0.0)
        .map(|window| metric(window) / window.scale)
        .collect();
    (!values.is_empty()).then(|| mean(&values))
}

/// Measures the baseline with this index, or the model for `None`. `scored` must not be empty.
fn measure(scored: &[ScoredWindow], horizon: usize, baseline: Option<usize>) -> AccuracyMetrics {
    let band_count = if baseline.is_none() { scored[0].forecast.bands.len() } else { 0 };
    let intervals = (0..band_count).map(|band| IntervalMetrics {
        level: scored[0].forecast.bands[band].level,
        coverage: mean_over(scored, |window| window.coverage(horizon, band)),
        msis: scaled_mean_over(scored, |window| window.interval_score(horizon, band)),
    });

    AccuracyMetrics {
        horizon,
        mae: mean_over(scored, |window| window.mae(horizon, baseline)),
        mase: scaled_mean_over(scored, |window| window.mae(horizon, baseline)),
        smape: mean_over(scored, |window| window.smape(horizon, baseline)),
        intervals: intervals.collect(),
    }
}

#[cfg(test)]
mod tests;
