//! Converts a voter's scores into expected false incidents, and defines the budget for them.
//!
//! A tail of 2 means one false incident per entity in 100 days. Tails are fitted on the peaks of
//! blocks. A block has an excess if one of its peaks lies above the entity's baseline.

use crate::features::Kind;
use crate::time::BLOCKS_PER_DAY;
use serde::{Deserialize, Serialize};
use std::f32::consts::LN_10;
use std::fmt;
use std::str::FromStr;

/// The accepted number of false incidents per 100 hosts per day.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(try_from = "f64", into = "f64")]
pub struct IncidentBudget(f64);

impl Default for IncidentBudget {
    fn default() -> Self {
        Self(1.0)
    }
}

impl IncidentBudget {
    /// Returns the tail that two voters must reach. Hosts get four fifths of the budget and
    /// accounts the rest, on the assumption that a site has no more accounts than hosts.
    pub fn threshold(self, kind: Kind) -> f32 {
        let share = match kind {
            Kind::Host => 0.8,
            Kind::Account => 0.2,
        };
        -(share * self.0 / 100.0).log10() as f32
    }
}

const EXPECTED: &str = "expected false incidents per 100 hosts per day, from 0.001 to 100";

impl TryFrom<f64> for IncidentBudget {
    type Error = &'static str;

    fn try_from(incidents: f64) -> Result<Self, Self::Error> {
        if (0.001..=100.0).contains(&incidents) { Ok(Self(incidents)) } else { Err(EXPECTED) }
    }
}

impl From<IncidentBudget> for f64 {
    fn from(budget: IncidentBudget) -> Self {
        budget.0
    }
}

impl FromStr for IncidentBudget {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        text.parse::<f64>().map_err(|_| EXPECTED)?.try_into()
    }
}

impl fmt::Display for IncidentBudget {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// The fewest scores from which a tail is estimated.
pub(super) const MIN_PEAKS: usize = 20;

/// The number of high-scoring blocks that are counted as one false incident. It exceeds 1 because
/// the windows of one change overlap several blocks, and two voters must agree. On generated
/// traffic, this still leaves most of the budget unused.
const BLOCKS_PER_INCIDENT: f32 = 3.0;

/// An exponential tail through two quantiles, which the greatest scores cannot move.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct Calibration {
    median: f32,
    /// The rise in score that makes an incident ten times as rare.
    decade: f32,
    /// The tail at the median.
    offset: f32,
}

impl Calibration {
    /// Fits the `scores` of the blocks with an excess, out of `blocks` in all, through their median
    /// and their `upper` quantile. The tail rises by at most 1 for every `min_decade` of score.
    pub(super) fn fit(mut scores: Vec<f32>, blocks: usize, upper: f32, min_decade: f32) -> Self {
        scores.sort_by(f32::total_cmp);
        let quantile = |share: f32| {
            scores.get((scores.len() as f32 * share) as usize).copied().unwrap_or_default()
        };
        // Between the two quantiles, the share of higher scores falls from 0.5 to `1 - upper`.
        // Scale their distance to a fall by a factor of ten.
        let decade = (quantile(upper) - quantile(0.5)) / (0.5 / (1.0 - upper)).ln() * LN_10;

        // Few scores say little about the tail, so assume a heavier and more frequent one.
        let count = scores.len().max(MIN_PEAKS);
        let min_decade = if scores.len() < MIN_PEAKS { 2.0 * min_decade } else { min_decade };
        // The blocks per entity and day that score above the median.
        let per_day = 0.5 * count as f32 / blocks.max(count) as f32 * BLOCKS_PER_DAY as f32;

        Self {
            median: quantile(0.5),
            decade: decade.max(min_decade),
            offset: -(per_day / BLOCKS_PER_INCIDENT).log10(),
        }
    }

    /// Returns −log10 of the false incidents per entity and day that score at least as high.
    pub(super) fn tail(&self, score: f32) -> f32 {
        ((score - self.median) / self.decade + self.offset).max(0.0)
    }

    pub(super) fn is_valid(&self) -> bool {
        self.median.is_finite() && self.decade > 0.0 && self.offset.is_finite()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::entropy::Rng;

    #[test]
    fn threshold_is_reached_as_often_as_the_budget_allows() {
        let mut rng = Rng::new(1);
        let mut draw = |count| (0..count).map(|_| rng.exponential(1.0) as f32).collect::<Vec<_>>();
        // One block in four has an excess, which is one per day.
        let calibration = Calibration::fit(draw(3_000), 12_000, 0.9, 0.1);
        let threshold = IncidentBudget::default().threshold(Kind::Host);
        let alerts = draw(100_000).into_iter().filter(|it| calibration.tail(*it) >= threshold);
        assert!((600.0..1_000.0).contains(&(alerts.count() as f32 / BLOCKS_PER_INCIDENT)));
    }

    #[test]
    fn budget_must_be_a_positive_number() {
        assert_eq!("0.5".parse(), Ok(IncidentBudget(0.5)));
        for text in ["0", "-1", "NaN", "1/day", "1e9"] {
            assert_eq!(text.parse::<IncidentBudget>(), Err(EXPECTED), "{text}");
        }
    }
}
