//! Online calibration. As observations arrive, the intervals widen or narrow towards their nominal
//! coverage, and the forecast error is tracked against the baselines.
//!
//! This is adaptive conformal inference (Gibbs and Candès, "Adaptive conformal inference under
//! distribution shift", NeurIPS 2021): each observation moves the miscoverage rate by a small step
//! that counteracts the outcome. For any sequence of n values, the empirical miscoverage is within
//! `(1 + step) / (step · n)` of the target.
//!
//! The *miscoverage rate* (`tail`) is the share of values that an interval is computed to leave
//! outside.

use crate::forecast::{Band, Forecast};
use crate::members::Kind;
use crate::model::{Error, check_levels};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// Step size of the miscoverage rate, on the order of 1% as in the paper's volatility study.
/// Coverage converges after a few days of hourly data without abrupt interval changes.
const STEP: f64 = 0.01;

/// Half-life of the running errors, in observations: two days of hourly data.
const HALF_LIFE: f64 = 48.0;

/// Observations required before falling back to a baseline: one day of hourly data.
const MIN_OBSERVATIONS: u64 = 24;

/// A baseline takes over when its running error is below this fraction of the forecast's. The
/// forecast returns once it is no worse than the baseline. The hysteresis prevents flapping.
const FALLBACK_RATIO: f64 = 0.9;

/// Bounds on the miscoverage rate, beyond which the interval would be unbounded.
const MIN_TAIL: f64 = 0.001;
const MAX_TAIL: f64 = 0.999;

/// The empirical coverage of one prediction interval.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct Coverage {
    /// Nominal coverage.
    pub level: f64,
    pub seen: u64,
    /// Observations inside the adapted interval.
    pub inside: u64,
    /// Current miscoverage rate, initially `1 − level`.
    pub tail: f64,
}

impl Coverage {
    /// Returns the empirical coverage, or `None` before the first observation.
    pub fn share(&self) -> Option<f64> {
        (self.seen > 0).then(|| self.inside as f64 / self.seen as f64)
    }

    /// Returns the level at which the interval is currently computed.
    pub fn adapted_level(&self) -> f64 {
        1.0 - self.tail.clamp(MIN_TAIL, MAX_TAIL)
    }

    /// Counts an observation, and moves the miscoverage rate against its outcome.
    fn record(&mut self, is_inside: bool) {
        self.seen += 1;
        self.inside += u64::from(is_inside);
        let target_tail = 1.0 - self.level;
        self.tail += STEP * (target_tail - f64::from(!is_inside));
    }
}

/// An exponentially weighted mean absolute error.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
struct RunningError {
    sum: f64,
    weight: f64,
}

impl RunningError {
    fn add(&mut self, error: f64) {
        let decay = (-1.0 / HALF_LIFE).exp2();
        *self = Self { sum: decay * self.sum + error, weight: decay * self.weight + 1.0 };
    }

    fn mean(&self) -> f64 {
        if self.weight > 0.0 { self.sum / self.weight } else { 0.0 }
    }
}

/// The calibration state of one series. It is serializable and has a fixed size.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct OnlineCalibration {
    coverage: Vec<Coverage>,
    own: RunningError,
    #[serde(rename = "floors")]
    baselines: Vec<(Kind, RunningError)>,
    seen: u64,
    fallen_back: Option<Kind>,
}

impl OnlineCalibration {
    pub fn new(levels: &[f64]) -> Result<Self, Error> {
        check_levels(levels)?;
        let initial =
            |level: &f64| Coverage { level: *level, seen: 0, inside: 0, tail: 1.0 - level };
        Ok(Self {
            coverage: levels.iter().map(initial).collect(),
            own: RunningError::default(),
            baselines: Kind::BASELINES.map(|kind| (kind, RunningError::default())).into(),
            seen: 0,
            fallen_back: None,
        })
    }

    /// Records the `actual` value at `step` of an unadapted forecast. Ignores non-finite values and
    /// steps beyond the forecast.
    pub fn observe(&mut self, forecast: &Forecast, step: usize, actual: f64) {
        let Some(mean) = forecast.mean.get(step).filter(|_| actual.is_finite()) else { return };

        let shown = self.fallback_point(forecast, step).unwrap_or(*mean);
        for coverage in &mut self.coverage {
            let level = coverage.adapted_level();
            let (low, high) = forecast.spread.interval(step, shown, level);
            coverage.record((low..=high).contains(&actual));
        }

        self.own.add((actual - mean).abs());
        for (kind, running) in &mut self.baselines {
            if let Some(point) = baseline_point(forecast, *kind, step) {
                running.add((actual - point).abs());
            }
        }

        self.seen += 1;
        self.fallen_back = self.better_baseline();
    }

    /// Returns the baseline that should replace the forecast, if any.
    fn better_baseline(&self) -> Option<Kind> {
        let used = self.baselines.iter().filter(|(_, running)| running.weight > 0.0);
        let (kind, best) = used.min_by(|(_, a), (_, b)| a.mean().total_cmp(&b.mean()))?;
        let bound = if self.fallen_back.is_some() { 1.0 } else { FALLBACK_RATIO };
        (self.seen >= MIN_OBSERVATIONS && best.mean() < bound * self.own.mean()).then_some(*kind)
    }

    fn fallback_point(&self, forecast: &Forecast, step: usize) -> Option<f64> {
        self.fallen_back.and_then(|kind| baseline_point(forecast, kind, step))
    }

    /// Returns the forecast with adapted intervals, and with a baseline's points during a fallback.
    #[must_use]
    pub fn adapted(&self, forecast: &Forecast) -> Forecast {
        let mean: Vec<f64> = forecast
            .mean
            .iter()
            .enumerate()
            .map(|(step, mean)| self.fallback_point(forecast, step).unwrap_or(*mean))
            .collect();

        let band = |coverage: &Coverage| {
            let adapted = Band::from_residuals(&forecast.spread, &mean, coverage.adapted_level());
            Band { level: coverage.level, ..adapted }
        };
        let bands = self.coverage.iter().map(band).collect();
        Forecast { mean, bands, ..forecast.clone() }
    }

    pub fn coverage(&self) -> &[Coverage] {
        &self.coverage
    }

    /// Returns the running mean absolute error of the forecasts.
    pub fn error(&self) -> f64 {
        self.own.mean()
    }

    /// Returns the running mean absolute error of each baseline.
    pub fn baseline_errors(&self) -> Vec<(Kind, f64)> {
        self.baselines.iter().map(|(kind, running)| (*kind, running.mean())).collect()
    }

    /// Returns the baseline that currently replaces the forecast because of its lower recent error.
    pub const fn fallback(&self) -> Option<Kind> {
        self.fallen_back
    }
}

fn baseline_point(forecast: &Forecast, kind: Kind, step: usize) -> Option<f64> {
    let (_, points) = forecast.baselines.iter().find(|(baseline, _)| *baseline == kind)?;
    points.get(step).copied()
}

#[cfg(test)]
mod tests;
