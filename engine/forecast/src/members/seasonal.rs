//! Seasonal naive baseline: repeats the value from the same hour of the previous day.

use crate::member::{Member, Observations};
use crate::series::Seasons;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Seasonal;

impl Member for Seasonal {
    const NAME: &'static str = "seasonal";

    fn min_len(seasons: Seasons) -> usize {
        seasons.short
    }

    fn fit(_: &Observations<'_>) -> Option<Self> {
        Some(Self)
    }

    fn forecast(&self, past: &Observations<'_>, horizon: usize) -> Vec<f64> {
        let last = past.last(past.seasons.short);
        last.iter().copied().cycle().take(horizon).collect()
    }
}
