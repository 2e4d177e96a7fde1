//! The operator's false positive budget and the per-event probability that it implies.

use super::Error;
use derive_more::Display;
use serde::{Deserialize, Serialize};
use std::str::FromStr;

/// Event rate assumed by a per-day budget until the real rate is known: about 12 per second, a
/// small office. A busier site must measure its rate, or it will exceed the budget proportionally.
pub const DEFAULT_EVENTS_PER_DAY: f64 = 1_000_000.0;

/// The smallest probability that a threshold may require. No sample supports a smaller one.
const MIN_PROBABILITY: f64 = 1e-12;

/// A false positive budget.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, Display)]
#[serde(try_from = "String", into = "String")]
pub enum Budget {
    #[display("{_0}/day")]
    PerDay(f64),
    #[display("{_0}/million")]
    PerMillion(f64),
    #[display("{_0}%")]
    Percent(f64),
}

impl Budget {
    /// Returns the per-event false positive probability that exactly exhausts the budget. A per-day
    /// budget uses [`DEFAULT_EVENTS_PER_DAY`] if `events_per_day` is unknown or not positive.
    pub fn probability(&self, events_per_day: Option<f64>) -> f64 {
        let probability = match *self {
            Self::PerDay(limit) => {
                let known = events_per_day.filter(|rate| rate.is_finite() && *rate > 0.0);
                limit / known.unwrap_or(DEFAULT_EVENTS_PER_DAY)
            }
            Self::PerMillion(limit) => limit / 1e6,
            Self::Percent(limit) => limit / 1e2,
        };
        probability.clamp(MIN_PROBABILITY, 1.0)
    }

    /// Returns the tail score above which an event is flagged: −log10 of the probability.
    pub fn threshold_tail(&self, events_per_day: Option<f64>) -> f32 {
        // Adding 0 turns the −0 for a probability of 1 into 0.
        (-self.probability(events_per_day).log10()) as f32 + 0.0
    }
}

impl FromStr for Budget {
    type Err = Error;

    /// Parses `5/day`, `10/million` or `1%`. Whitespace around the parts is ignored.
    fn from_str(text: &str) -> Result<Self, Error> {
        let invalid = |reason| Error::Budget { text: text.into(), reason };
        let trimmed = text.trim();
        let (number, with_unit): (&str, fn(f64) -> Self) =
            if let Some(number) = trimmed.strip_suffix('%') {
                (number, Self::Percent)
            } else {
                match trimmed.split_once('/').map(|(number, unit)| (number, unit.trim())) {
                    Some((number, "day")) => (number, Self::PerDay),
                    Some((number, "million")) => (number, Self::PerMillion),
                    Some(_) => return Err(invalid("the unit must be `day` or `million`")),
                    None => return Err(invalid("missing unit")),
                }
            };

        let number: f64 = number.trim().parse().map_err(|_| invalid("expected a number"))?;
        if !(number.is_finite() && number > 0.0) {
            return Err(invalid("the number must be positive"));
        }

        let budget = with_unit(number);
        match budget {
            Self::Percent(limit) if limit > 100.0 => Err(invalid("the maximum is 100%")),
            Self::PerMillion(limit) if limit > 1e6 => {
                Err(invalid("the maximum is 1000000/million"))
            }
            _ => Ok(budget),
        }
    }
}

impl TryFrom<String> for Budget {
    type Error = Error;

    fn try_from(text: String) -> Result<Self, Error> {
        text.parse()
    }
}

impl From<Budget> for String {
    fn from(budget: Budget) -> Self {
        budget.to_string()
    }
}
