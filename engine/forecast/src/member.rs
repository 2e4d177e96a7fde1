//! The interface of a forecasting method. A method is fitted once and can then forecast from any
//! later state of the series with the same parameters.
//!
//! To add a method, implement [`Member`] in a new file under `members` and list it in the catalogue
//! at the end of `members.rs`. Validation errors decide per series whether it is used.

use crate::series::Seasons;

/// The input of a member: the values up to an origin, on the modelling scale.
#[derive(Clone, Copy, Debug)]
pub struct Observations<'a> {
    /// One value per step, in time order and without gaps.
    pub z: &'a [f64],
    /// Position of the first value within the long season.
    pub phase: usize,
    /// The lengths of the seasons, in steps.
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

    /// Truncates to the first `values` values.
    pub fn until(self, values: usize) -> Self {
        Self { z: &self.z[..values.min(self.z.len())], ..self }
    }

    /// Returns up to `values` of the most recent values.
    pub fn last(&self, values: usize) -> &'a [f64] {
        &self.z[self.z.len().saturating_sub(values)..]
    }
}

/// A fitted method.
pub trait Member: Sized {
    /// One-word name for tables.
    const NAME: &'static str;
    /// One-line description.
    const SUMMARY: &'static str;

    /// Returns the minimum number of values required for fitting.
    fn min_len(seasons: Seasons) -> usize;

    /// Fits the method. Returns `None` if the values do not determine its parameters.
    fn fit(past: &Observations<'_>) -> Option<Self>;

    /// Forecasts the `horizon` values after `past`, which may have grown since the fit.
    fn forecast(&self, past: &Observations<'_>, horizon: usize) -> Vec<f64>;
}
