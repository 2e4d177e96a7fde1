//! The interface of a forecasting method. A method is fitted once and can then forecast from any
//! later state of the series with the same parameters.
//!
//! To add a method, implement [`Member`] in a new file under `members` and list it in the catalogue
//! at the end of `members.rs`. Validation errors decide per series whether it is used.

pub use crate::series::Observations;

use crate::series::Seasons;

/// A fitted method.
pub trait Member: Sized {
    /// One-word name for tables.
    const NAME: &'static str;

    /// Returns the minimum number of values required for fitting.
    fn min_len(seasons: Seasons) -> usize;

    /// Fits the method. Returns `None` if the values do not determine its parameters.
    fn fit(past: &Observations<'_>) -> Option<Self>;

    /// Forecasts the `horizon` values after `past`, which may have grown since the fit.
    fn forecast(&self, past: &Observations<'_>, horizon: usize) -> Vec<f64>;
}
