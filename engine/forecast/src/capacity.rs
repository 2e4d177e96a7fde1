//! Capacity planning: converts a forecast to analyst minutes, scoring cores and stream throughput.

use crate::forecast::{Band, Forecast};
use serde::{Deserialize, Serialize};

/// An error from estimating capacity.
#[derive(Debug, Clone, PartialEq, thiserror::Error)]
pub enum Error {
    #[error("{name} must be a finite number that is {must}, got {value}")]
    Cost { name: &'static str, value: f64, must: &'static str },
}

/// The cost of one event, for forecasts of events per step.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Costs {
    pub incidents_per_event: f64,
    pub minutes_per_incident: f64,
    /// CPU seconds to score one event.
    pub core_secs_per_event: f64,
    /// Target core utilisation. Queues grow without bound near 1.
    pub utilisation: f64,
    /// Ratio of the event rate in the busiest second of a step to the mean rate.
    pub peak_to_mean: f64,
}

/// The demand for one resource per step, with prediction intervals.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Demand {
    pub mean: Vec<f64>,
    pub bands: Vec<Band>,
}

impl Demand {
    /// Demand is proportional to events, so the intervals scale with the points.
    fn from_forecast(forecast: &Forecast, factor: f64) -> Self {
        let scaled = |values: &[f64]| values.iter().map(|value| value.max(0.0) * factor).collect();
        let bands = forecast.bands.iter().map(|band| Band {
            level: band.level,
            low: scaled(&band.low),
            high: scaled(&band.high),
        });
        Self { mean: scaled(&forecast.mean), bands: bands.collect() }
    }

    pub fn total(&self) -> f64 {
        self.mean.iter().sum()
    }

    /// Returns the largest upper bound at `level`, or `None` if there is no band at that level.
    pub fn peak(&self, level: f64) -> Option<f64> {
        let band = self.bands.iter().find(|band| band.level == level)?;
        Some(band.high.iter().copied().fold(0.0, f64::max))
    }
}

/// The resources required to handle a forecast load.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct CapacityEstimate {
    /// Analyst minutes per step.
    pub analyst_minutes: Demand,
    /// Scoring cores in use during each step.
    pub scoring_cores: Demand,
    /// Events per second that streams must carry in the busiest second of each step.
    pub stream_events_per_sec: Demand,
}

/// Estimates the capacity required for a forecast of events per step. Negative values count as 0.
///
/// # Errors
/// Returns [`Error::Cost`] if a cost is negative or not finite, the utilisation is outside `(0,
/// 1]`, or the peak is below the mean.
pub fn estimate(forecast: &Forecast, costs: &Costs) -> Result<CapacityEstimate, Error> {
    let validate = |name, value: f64, min: f64, must| {
        let fits = value.is_finite() && value >= min;
        if fits { Ok(value) } else { Err(Error::Cost { name, value, must }) }
    };
    let non_negative = |name, value| validate(name, value, 0.0, "not negative");

    let incidents = non_negative("incidents per event", costs.incidents_per_event)?;
    let minutes = non_negative("minutes per incident", costs.minutes_per_incident)?;
    let core_secs = non_negative("core seconds per event", costs.core_secs_per_event)?;
    let peak = validate("peak-to-mean ratio", costs.peak_to_mean, 1.0, "at least 1")?;
    let utilisation = costs.utilisation;
    if !(utilisation > 0.0 && utilisation <= 1.0) {
        let must = "above 0 and at most 1";
        return Err(Error::Cost { name: "utilisation", value: utilisation, must });
    }

    let step_secs = f64::from(forecast.step_secs.max(1));
    Ok(CapacityEstimate {
        analyst_minutes: Demand::from_forecast(forecast, incidents * minutes),
        scoring_cores: Demand::from_forecast(forecast, core_secs / step_secs / utilisation),
        stream_events_per_sec: Demand::from_forecast(forecast, peak / step_secs),
    })
}

#[cfg(test)]
mod tests;
