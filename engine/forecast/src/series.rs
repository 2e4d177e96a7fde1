//! Gap-free time series on a regular grid. The `rows` module builds one from raw rows.

mod rows;

pub use rows::{DuplicatePolicy, GapPolicy, NanPolicy, NegativePolicy, RowPolicy, RowStats};

use crate::limits::{FITTED_SEASONS, MAX_STEPS, MAX_VALUE};
use crate::scale::Scale;
use domain::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

#[derive(Debug, Clone, PartialEq, thiserror::Error)]
pub enum Error {
    #[error("invalid step of {step_secs} s: use one day, or divide a day into 4 to 288 steps")]
    Step { step_secs: u32 },
    #[error("no row of the series has a value")]
    Empty,
    #[error("too many {unit}: found {found}, but a series has at most {max}")]
    TooMany {
        /// `"rows"` or `"steps"`.
        unit: &'static str,
        found: usize,
        max: usize,
    },
    #[error("row {row}: {value} {problem}")]
    Row {
        /// Zero-based index in input order.
        row: usize,
        value: f64,
        problem: &'static str,
    },
}

/// The lengths of two seasons, in steps; a day and a week for an hourly grid.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Seasons {
    /// Must divide the long season.
    pub short: usize,
    /// Equal to `short` if there is only one season.
    pub long: usize,
}

/// The step length and seasons of a series.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Grid {
    step_secs: u32,
    seasons: Seasons,
}

impl Grid {
    /// Hourly steps with daily and weekly seasons.
    pub const HOURLY: Self = Self { step_secs: 3_600, seasons: Seasons { short: 24, long: 168 } };

    /// Creates a grid with daily and weekly seasons. Daily steps get only the weekly season.
    /// Steps under five minutes suit rates, not multi-day forecasts.
    ///
    /// # Errors
    /// Returns [`Error::Step`] unless a day is exactly 1 step or 4 to 288 steps.
    pub fn from_step(step_secs: u32) -> Result<Self, Error> {
        const DAY: u32 = 86_400;
        if step_secs == DAY {
            return Ok(Self { step_secs, seasons: Seasons { short: 7, long: 7 } });
        }
        if step_secs == 0
            || !DAY.is_multiple_of(step_secs)
            || !(4..=288).contains(&(DAY / step_secs))
        {
            return Err(Error::Step { step_secs });
        }
        let short = (DAY / step_secs) as usize;
        Ok(Self { step_secs, seasons: Seasons { short, long: 7 * short } })
    }

    pub const fn step_secs(&self) -> u32 {
        self.step_secs
    }

    pub const fn seasons(&self) -> Seasons {
        self.seasons
    }

    /// Returns the step that contains `time`, counted from the Unix epoch.
    pub fn step_of(&self, time: Timestamp) -> i64 {
        time.secs().div_euclid(i64::from(self.step_secs))
    }

    pub fn time_of(&self, step: i64) -> Timestamp {
        let secs = step.saturating_mul(i64::from(self.step_secs));
        Timestamp::from_micros(secs.saturating_mul(1_000_000))
    }
}

/// The input of a member: the values up to an origin, on the modelling scale.
#[derive(Clone, Copy, Debug)]
pub struct Observations<'a> {
    /// One value per step, in time order and without gaps.
    pub z: &'a [f64],
    /// Position of the first value within the long season.
    pub phase: usize,
    pub seasons: Seasons,
}

impl<'a> Observations<'a> {
    /// Returns the position of index `at` within the long season. `at` may be in the future.
    pub fn long(&self, at: usize) -> usize {
        (self.phase + at) % self.seasons.long
    }

    /// Returns the position of index `at` within the short season. `at` may be in the future.
    pub fn short(&self, at: usize) -> usize {
        self.long(at) % self.seasons.short
    }

    /// Keeps only the first `values` values.
    pub fn until(self, values: usize) -> Self {
        Self { z: &self.z[..values.min(self.z.len())], ..self }
    }

    pub fn last(&self, values: usize) -> &'a [f64] {
        &self.z[self.z.len().saturating_sub(values)..]
    }
}

/// A gap-free series of values on a grid.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct Series {
    grid: Grid,
    // The step of the first value, counted from the Unix epoch.
    first: i64,
    values: Vec<f64>,
    /// Indices of imputed values, ascending.
    filled: Vec<usize>,
}

impl Series {
    /// Creates a series whose first value belongs to the step that contains `start`.
    ///
    /// # Errors
    /// Returns [`Error::Empty`], [`Error::TooMany`], or [`Error::Row`] if a value is not finite or
    /// exceeds [`MAX_VALUE`].
    pub fn new(grid: Grid, start: Timestamp, values: Vec<f64>) -> Result<Self, Error> {
        if values.is_empty() {
            return Err(Error::Empty);
        }
        if values.len() > MAX_STEPS {
            return Err(Error::TooMany { unit: "steps", found: values.len(), max: MAX_STEPS });
        }
        for (row, value) in values.iter().enumerate() {
            check(row, *value)?;
        }
        Ok(Self { grid, first: grid.step_of(start), values, filled: Vec::new() })
    }

    /// Appends the next value, dropping the oldest one if the series is at its maximum length.
    pub fn push(&mut self, value: f64) -> Result<(), Error> {
        check(self.values.len(), value)?;
        if self.values.len() == MAX_STEPS {
            self.values.remove(0);
            self.first += 1;
            self.filled.retain(|at| *at > 0);
            for at in &mut self.filled {
                *at -= 1;
            }
        }
        self.values.push(value);
        Ok(())
    }

    pub const fn grid(&self) -> Grid {
        self.grid
    }

    pub fn values(&self) -> &[f64] {
        &self.values
    }

    pub fn len(&self) -> usize {
        self.values.len()
    }

    /// Returns `false`, because a series always has a value.
    pub fn is_empty(&self) -> bool {
        self.values.is_empty()
    }

    /// Returns the start time of index `at`, which may be in the future.
    pub fn time(&self, at: usize) -> Timestamp {
        self.grid.time_of(self.first.saturating_add(at as i64))
    }

    pub fn end(&self) -> Timestamp {
        self.time(self.len())
    }

    pub fn filled(&self) -> &[usize] {
        &self.filled
    }

    /// Returns whether all values are non-negative integers.
    pub fn is_count_data(&self) -> bool {
        self.values.iter().all(|value| *value >= 0.0 && value.fract() == 0.0)
    }

    /// Returns the first `steps` steps (at least one).
    #[must_use]
    pub fn until(&self, steps: usize) -> Self {
        let steps = steps.clamp(1, self.len());
        let filled = self.filled.iter().copied().filter(|at| *at < steps).collect();
        Self { values: self.values[..steps].to_vec(), filled, ..*self }
    }

    /// Skips the first `steps` steps, always retaining the last one.
    #[must_use]
    pub fn since(&self, steps: usize) -> Self {
        let steps = steps.min(self.len() - 1);
        let filled = self.filled.iter().filter(|at| **at >= steps).map(|at| at - steps).collect();
        let first = self.first + steps as i64;
        Self { grid: self.grid, first, values: self.values[steps..].to_vec(), filled }
    }

    /// Returns the recent part of the series, to which models are fitted.
    pub(crate) fn fit_window(&self) -> Self {
        let max = FITTED_SEASONS * self.grid.seasons.long;
        self.since(self.len().saturating_sub(max))
    }

    /// Returns the index of `time`, clamped to the series.
    pub(crate) fn index_of(&self, time: Timestamp) -> usize {
        let steps = self.grid.step_of(time).saturating_sub(self.first);
        usize::try_from(steps).unwrap_or(0).min(self.len() - 1)
    }

    /// Returns the position of the first value within the long season.
    pub(crate) fn phase(&self) -> usize {
        self.first.rem_euclid(self.grid.seasons.long as i64) as usize
    }

    pub(crate) fn transformed(&self, scale: Scale) -> Vec<f64> {
        self.values.iter().map(|value| scale.apply(*value)).collect()
    }

    /// Wraps the transformed values `z` as input for members.
    pub(crate) fn past<'a>(&self, z: &'a [f64]) -> Observations<'a> {
        Observations { z, phase: self.phase(), seasons: self.grid.seasons }
    }
}

fn check(row: usize, value: f64) -> Result<(), Error> {
    let problem = if value.is_nan() {
        "is not a number"
    } else if value.is_infinite() {
        "is not finite"
    } else if value.abs() > MAX_VALUE {
        "exceeds the limit of ±1e100"
    } else {
        return Ok(());
    };
    Err(Error::Row { row, value, problem })
}

#[cfg(test)]
mod tests;
