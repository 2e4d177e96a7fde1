//! Playbook selection: ranks playbooks by their success probability in similar cases, minus their
//! cost.
//!
//! The probability starts at the author's estimate and is updated with the outcomes of earlier
//! runs. Selection is purely greedy, because exploration lost more than it gained in simulations.

mod allocation;
mod candidate;
mod duration;
mod experience;
#[cfg(test)]
mod simulation_tests;
#[cfg(test)]
mod tests;

pub use allocation::{ResponseOption, allocate};
pub use candidate::{AuthorEstimates, Candidate};
pub use duration::DurationEstimate;
pub use experience::{Experience, OutcomeRecord, SuccessEstimate};

use domain::{FindingClass, Text, Timestamp};
use serde::{Deserialize, Serialize};
use std::fmt;

/// Cost of an analyst hour, relative to the value of a successful response.
const HOUR_COST: f64 = 0.03;

/// Cost of maximum impact at a criticality weight of 1.
const IMPACT_COST: f64 = 0.25;

/// Limit of the delay cost for very long responses.
const DELAY_COST: f64 = 0.15;

/// Time constant of the delay cost, in minutes.
const DELAY_MINUTES: f64 = 60.0;

/// The business criticality of the asset affected by an incident.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
#[serde(rename_all = "snake_case")]
pub enum Criticality {
    /// For example, a test machine.
    Low,
    /// For example, a workstation.
    #[default]
    Medium,
    /// For example, a shared server.
    High,
    /// An asset without which the organisation cannot operate.
    Critical,
}

impl Criticality {
    /// Returns the multiplier for impact and delay costs.
    const fn weight(self) -> f64 {
        match self {
            Self::Low => 0.25,
            Self::Medium => 0.5,
            Self::High => 1.0,
            Self::Critical => 2.0,
        }
    }

    /// Returns the highest playbook impact, from 0 to 100, that is acceptable for such an asset.
    pub const fn max_impact(self) -> u8 {
        match self {
            Self::Low => 100,
            Self::Medium => 50,
            Self::High => 45,
            Self::Critical => 30,
        }
    }
}

impl fmt::Display for Criticality {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Low => "low",
            Self::Medium => "medium",
            Self::High => "high",
            Self::Critical => "critical",
        })
    }
}

/// The situation for which a playbook is selected.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ResponseCase {
    pub class: FindingClass,
    pub criticality: Criticality,
    pub region: Text,
}

/// A playbook with its ranking result.
#[derive(Clone, Debug, PartialEq)]
pub struct RankedPlaybook {
    pub playbook: String,
    /// The estimate, or the reason that the playbook is ineligible.
    pub odds: Result<PlaybookEstimate, String>,
}

/// The expected performance of a playbook.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct PlaybookEstimate {
    pub chance: SuccessEstimate,
    pub duration: DurationEstimate,
    /// Success probability minus costs. Playbooks are ranked by this value.
    pub value: f64,
}

/// Formats the rationale, such as `Estimated success rate 86% ± 5% (41 runs in similar cases)`.
impl fmt::Display for RankedPlaybook {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.odds {
            Ok(odds) => write!(f, "{}", odds.chance),
            Err(reason) => f.write_str(reason),
        }
    }
}

/// Ranks the candidates for a case, best first and ineligible ones last.
pub fn rank(
    case: &ResponseCase,
    candidates: &[Candidate],
    experience: &Experience,
    now: Timestamp,
) -> Vec<RankedPlaybook> {
    let estimate = |candidate: &Candidate| {
        let Candidate { playbook, claims, .. } = candidate;
        let chance = experience.chance(playbook, case, claims.success, now);
        let duration = experience.duration(playbook, claims.minutes);
        let value = chance.mean - cost(case, candidate, duration.median);
        PlaybookEstimate { chance, duration, value }
    };
    let mut ranking: Vec<RankedPlaybook> = candidates
        .iter()
        .map(|candidate| RankedPlaybook {
            playbook: candidate.playbook.clone(),
            odds: match candidate.ineligibility(case) {
                Some(reason) => Err(reason),
                None => Ok(estimate(candidate)),
            },
        })
        .collect();

    let value = |ranked: &RankedPlaybook| ranked.odds.as_ref().map_or(f64::MIN, |odds| odds.value);
    ranking.sort_by(|a, b| value(b).total_cmp(&value(a)).then_with(|| a.playbook.cmp(&b.playbook)));
    ranking
}

/// Returns the cost of a response, relative to the value of a successful one: the sum of analyst
/// time, business impact and delay. The weight is capped for the delay, which therefore stays below
/// its limit.
fn cost(case: &ResponseCase, candidate: &Candidate, minutes: f64) -> f64 {
    let weight = case.criticality.weight();
    HOUR_COST * candidate.claims.hours
        + IMPACT_COST * weight * f64::from(candidate.impact) / 100.0
        + DELAY_COST * weight.min(1.0) * (1.0 - (-minutes / DELAY_MINUTES).exp())
}
