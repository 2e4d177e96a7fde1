//! The playbook metadata used for selection.

use super::Case;
use crate::document::{EXTENSION, Playbook};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use threat::{ThreatClass, Timestamp};

/// The author's estimates for a playbook, from `playbook_extensions`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Claims {
    /// Success rate from 0 to 1. A playbook without one is never selected, because a default would
    /// be worse than the author's estimate.
    pub success: f64,
    /// Median run time in minutes.
    #[serde(default = "minutes")]
    pub minutes: f64,
    /// Analyst hours per run.
    #[serde(default)]
    pub hours: f64,
    /// The finding classes that the playbook handles. Empty means all.
    #[serde(default)]
    pub classes: BTreeSet<ThreatClass>,
}

/// Default median run time: that of a few automatic steps.
const fn minutes() -> f64 {
    5.0
}

/// A playbook considered for selection.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Candidate {
    /// The playbook ID.
    pub playbook: String,
    /// Potential business impact of running it, from 0 to 100.
    pub impact: u8,
    pub claims: Claims,
    /// The reason that it is ineligible for every case, such as a missing actuator.
    pub obstacle: Option<String>,
}

impl Candidate {
    /// Evaluates a playbook's eligibility at time `now`.
    pub fn new(playbook: &Playbook, now: Timestamp) -> Self {
        let said = playbook.playbook_extensions.get(EXTENSION);
        let claims = said.map(Claims::deserialize);
        let is_wrong = |claims: &Claims| {
            let is_share = (0.0..=1.0).contains(&claims.success);
            let is_time = claims.minutes > 0.0 && claims.minutes.is_finite();
            !(is_share && is_time && claims.hours >= 0.0 && claims.hours.is_finite())
        };
        let obstacle = match &claims {
            _ if playbook.revoked => Some("its author has revoked it".to_owned()),
            _ if playbook.valid_from.is_some_and(|from| now < from) => {
                Some("it is not valid yet".to_owned())
            }
            _ if playbook.valid_until.is_some_and(|until| now >= until) => {
                Some("it is not valid any more".to_owned())
            }
            None => Some("it does not state how often it succeeds".to_owned()),
            Some(Err(error)) => Some(format!("what it states of itself cannot be read: {error}")),
            Some(Ok(claims)) if is_wrong(claims) => {
                Some("what it states of itself cannot be".to_owned())
            }
            Some(Ok(_)) => None,
        };
        let claims = claims.and_then(Result::ok).filter(|claims| !is_wrong(claims));
        let unknown =
            Claims { success: 0.5, minutes: minutes(), hours: 0.0, classes: BTreeSet::new() };
        Self {
            playbook: playbook.id.clone(),
            impact: playbook.impact,
            claims: claims.unwrap_or(unknown),
            obstacle,
        }
    }

    /// Returns whether the playbook handles findings of `class`.
    pub fn is_for(&self, class: ThreatClass) -> bool {
        self.claims.classes.is_empty() || self.claims.classes.contains(&class)
    }

    /// Returns the reason that the playbook is ineligible for `case`, if any.
    pub(super) fn obstacle(&self, case: &Case) -> Option<String> {
        let limit = case.criticality.impact();
        if let Some(why) = &self.obstacle {
            Some(why.clone())
        } else if !self.is_for(case.class) {
            Some("it is for other threats".to_owned())
        } else if self.impact > limit {
            let (impact, criticality) = (self.impact, case.criticality);
            Some(format!("its impact is {impact}, and {criticality} criticality allows {limit}"))
        } else {
            None
        }
    }
}
