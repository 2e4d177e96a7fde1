//! Baseline that predicts the last week's median for every step. It is hard to beat when arrivals
//! are mostly noise.
//!
//! It has no parameters to fit. `seasons.long` is the number of steps in a week, and `horizon` the
//! number to forecast.

use crate::member::{Member, Observations};
use crate::series::Seasons;
use crate::stats::median;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Flat;

impl Member for Flat {
    const NAME: &'static str = "flat";

    fn min_len(_: Seasons) -> usize {
        1
    }

    fn fit(_: &Observations<'_>) -> Option<Self> {
        Some(Self)
    }

    fn forecast(&self, past: &Observations<'_>, horizon: usize) -> Vec<f64> {
        vec![median(past.last(past.seasons.long).iter().copied()); horizon]
    }
}
