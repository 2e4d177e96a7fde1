//! Continuous forecasting of one series. Refits daily and after level shifts, evaluates past
//! forecasts against new observations, and falls back to a baseline that performs better.
//!
//! A lead day is how far ahead a forecast looks: the first covers its first 24 hours. Each is
//! evaluated separately and has its own adaptive intervals (see [`crate::online`]), because the
//! errors at one lead time do not predict those at another.
//!
//! `day_steps` is the number of steps per day.

use crate::forecast::{Band, Forecast};
use crate::members::Kind;
use crate::model::{self, ForecastConfig, Model};
use crate::online::OnlineCalibration;
use crate::series::Series;
use crate::shift::{self, Shift};
use domain::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::VecDeque;
use utoipa::ToSchema;

/// Number of fully evaluated forecasts retained for display: one per day for a week.
pub const RETAINED_FORECASTS: usize = 7;

/// The reason for fitting a model.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub enum FitReason {
    /// No model existed.
    First,
    /// A day has passed.
    Schedule,
    Shift(Shift),
    /// A value fell outside the domain of the previous model's scale.
    Scale,
}

/// An event emitted by [`Forecaster::step`].
#[derive(Clone, Debug, PartialEq)]
pub enum ForecasterEvent {
    Fitted(FitReason),
    /// The given zero-based lead day fell back to a baseline that performs better.
    FellBack {
        lead_day: usize,
        baseline: Kind,
    },
    /// The given lead day switched back to the model's forecast.
    Recovered(usize),
}

/// Forecast accuracy for one lead day.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct LeadAccuracy {
    /// One-based lead day: 1 is the first 24 steps of an hourly series.
    pub day: usize,
    /// Interval coverage and running errors.
    pub online: OnlineCalibration,
}

/// The forecaster of one series. The model is not serialized, but refitted after a restart.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Forecaster {
    settings: ForecastConfig,
    /// The calibration of each lead day.
    days: Vec<OnlineCalibration>,
    /// Issued forecasts, newest first.
    #[serde(rename = "said")]
    issued: VecDeque<Forecast>,
    /// End of the observations that have been evaluated.
    #[serde(rename = "seen")]
    evaluated_until: Option<Timestamp>,
    fits: u64,
    #[serde(skip)]
    model: Option<Model>,
}

impl Forecaster {
    pub fn new(settings: ForecastConfig) -> Result<Self, model::Error> {
        let days = vec![OnlineCalibration::new(&settings.levels)?];
        let issued = VecDeque::new();
        Ok(Self { settings, days, issued, evaluated_until: None, fits: 0, model: None })
    }

    /// Processes the values added to `series` since the last call. Does nothing if the series has
    /// not grown.
    ///
    /// # Errors
    /// Returns the errors of [`Model::fit`]. If the series is too short, a later call may succeed.
    pub fn step(
        &mut self,
        series: &Series,
        effects: &mut Vec<ForecasterEvent>,
    ) -> Result<(), model::Error> {
        let is_stale = self.evaluated_until.is_some_and(|seen| series.end() < seen);
        if is_stale || (self.evaluated_until == Some(series.end()) && self.model.is_some()) {
            return Ok(());
        }

        let day_steps = series.grid().seasons().short;
        let days = self.settings.horizon.div_ceil(day_steps).max(1);
        while self.days.len() < days {
            self.days.push(OnlineCalibration::new(&self.settings.levels)?);
        }
        self.evaluate(series, day_steps, effects);
        self.evaluated_until = Some(series.end());

        let reason = match self.fit_reason(series, day_steps) {
            Some(reason) => reason,
            // After a restart, the issued forecasts remain valid and only the model is refitted.
            None if self.model.is_none() => {
                self.model = Some(Model::fit(series, &self.settings)?);
                return Ok(());
            }
            None => return Ok(()),
        };

        let model = Model::fit(series, &self.settings)?;
        let forecast = model.forecast(series)?;
        self.model = Some(model);
        self.issue(forecast, series.end());
        self.fits += 1;
        effects.push(ForecasterEvent::Fitted(reason));
        Ok(())
    }

    /// Keeps a new forecast for evaluation, and drops what the old ones no longer need.
    fn issue(&mut self, forecast: Forecast, observed_until: Timestamp) {
        self.issued.push_front(forecast);
        // The newest ones, about one per lead day, are still being evaluated.
        self.issued.truncate(RETAINED_FORECASTS + self.days.len());
        for issued in &mut self.issued {
            // The whole horizon has been observed, so this forecast is only needed for display.
            if issued.step_of(observed_until).is_none() {
                *issued = issued.clone().into_display();
            }
        }
    }

    /// Compares the new observations with the issued forecasts, and reports changed fallbacks.
    fn evaluate(&mut self, series: &Series, day_steps: usize, effects: &mut Vec<ForecasterEvent>) {
        let before: Vec<Option<Kind>> = self.days.iter().map(OnlineCalibration::fallback).collect();
        let from = self.evaluated_until.map_or(series.len(), |seen| series.index_of(seen));
        for at in from..series.len() {
            let time = series.time(at);
            // `from` is clamped to the series, so it may point at a value that was already
            // evaluated. Filled values are imputed, and say nothing about accuracy.
            let is_evaluated = self.evaluated_until.is_some_and(|seen| time < seen);
            if is_evaluated || series.filled().binary_search(&at).is_ok() {
                continue;
            }
            self.observe(time, series.values()[at], day_steps);
        }

        for (lead_day, (before, online)) in before.iter().zip(&self.days).enumerate() {
            match (before, online.fallback()) {
                (old, Some(kind)) if *old != Some(kind) => {
                    effects.push(ForecasterEvent::FellBack { lead_day, baseline: kind })
                }
                (Some(_), None) => effects.push(ForecasterEvent::Recovered(lead_day)),
                _ => {}
            }
        }
    }

    fn observe(&mut self, time: Timestamp, value: f64, day_steps: usize) {
        // Use the newest forecast for each lead day, so that a value counts once per lead day.
        let mut evaluated = vec![false; self.days.len()];
        for issued in &self.issued {
            let Some(step) = issued.step_of(time) else { continue };
            let lead_day = step / day_steps;
            if lead_day < self.days.len() && !evaluated[lead_day] {
                evaluated[lead_day] = true;
                self.days[lead_day].observe(issued, step, value);
            }
        }
    }

    /// Returns why a new forecast is due, or `None` if the latest one still stands.
    fn fit_reason(&self, series: &Series, day_steps: usize) -> Option<FitReason> {
        let Some(last) = self.issued.front() else { return Some(FitReason::First) };
        // The number of steps observed since that forecast, or `None` beyond its horizon.
        let step = last.step_of(series.end());
        if step.is_none_or(|step| step >= day_steps) {
            return Some(FitReason::Schedule);
        }

        let known = last.shift.map(|shift| shift.at);
        // A known shift's position moves slightly as data arrives, which must not cause a refit.
        let is_new = |shift: &Shift| known.is_none_or(|at| shift.at > at.plus_secs(DAY_SECS));
        let has_grown = step.is_some_and(|step| step > 0);
        if has_grown && let Some(shift) = shift::latest(&series.fit_window()).filter(is_new) {
            return Some(FitReason::Shift(shift));
        }

        let model = self.model.as_ref()?;
        matches!(model.forecast(series), Err(model::Error::Scale)).then_some(FitReason::Scale)
    }

    /// Returns the adapted forecast for `series`, which is the one last passed to `step`, or `None`
    /// if no model has been fitted.
    pub fn forecast(&self, series: &Series) -> Result<Option<Forecast>, model::Error> {
        let Some(model) = &self.model else { return Ok(None) };
        let plain = model.forecast(series)?;
        Ok(Some(self.adapted(&plain, series.grid().seasons().short)))
    }

    /// Adapts each step using the observed accuracy of its lead day.
    fn adapted(&self, plain: &Forecast, day_steps: usize) -> Forecast {
        let days: Vec<Forecast> = self.days.iter().map(|online| online.adapted(plain)).collect();
        let for_step = |step: usize| days.get(step / day_steps.max(1)).unwrap_or(plain);
        let steps = 0..plain.mean.len();
        let band = |(at, band): (usize, &Band)| Band {
            level: band.level,
            low: steps.clone().map(|step| for_step(step).bands[at].low[step]).collect(),
            high: steps.clone().map(|step| for_step(step).bands[at].high[step]).collect(),
        };
        Forecast {
            mean: steps.clone().map(|step| for_step(step).mean[step]).collect(),
            bands: plain.bands.iter().enumerate().map(band).collect(),
            ..plain.clone()
        }
    }

    /// Returns the issued forecasts, oldest first.
    pub fn issued(&self) -> impl Iterator<Item = &Forecast> {
        self.issued.iter().rev()
    }

    pub fn accuracy(&self) -> Vec<LeadAccuracy> {
        (1..).zip(self.days.clone()).map(|(day, online)| LeadAccuracy { day, online }).collect()
    }

    pub const fn model(&self) -> Option<&Model> {
        self.model.as_ref()
    }

    pub const fn fits(&self) -> u64 {
        self.fits
    }
}

/// Shifts within this many seconds of the known shift count as the same shift.
const DAY_SECS: f64 = 86_400.0;

#[cfg(test)]
mod tests;
