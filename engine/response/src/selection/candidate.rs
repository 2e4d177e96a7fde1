//! The playbook metadata used for selection.

use super::ResponseCase;
use crate::document::{EXTENSION, Playbook};
use domain::{FindingClass, Timestamp};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The author's estimates for a playbook, from `playbook_extensions`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct AuthorEstimates {
    /// Success rate from 0 to 1. A playbook without one is never selected automatically, because a
    /// default would be worse than the author's estimate.
    pub success: f64,
    /// Median run time in minutes.
    #[serde(default = "default_minutes")]
    pub minutes: f64,
    /// Analyst hours per run.
    #[serde(default)]
    pub hours: f64,
    /// The finding classes that the playbook handles. Empty means all.
    #[serde(default)]
    pub classes: BTreeSet<FindingClass>,
}

impl AuthorEstimates {
    fn is_valid(&self) -> bool {
        let is_share = (0.0..=1.0).contains(&self.success);
        let is_time = self.minutes > 0.0 && self.minutes.is_finite();
        is_share && is_time && self.hours >= 0.0 && self.hours.is_finite()
    }
}

/// Default median run time: that of a few automatic steps.
const fn default_minutes() -> f64 {
    5.0
}

/// A playbook considered for selection.
#[derive(Clone, Debug, PartialEq)]
pub struct Candidate {
    pub playbook: String,
    /// Potential business impact of running it, from 0 to 100.
    pub impact: u8,
    pub claims: AuthorEstimates,
    /// The reason that it is ineligible for every case, such as a missing actuator.
    pub obstacle: Option<String>,
    /// Whether it is in force, so that a person may choose it even without estimates.
    pub is_in_force: bool,
}

impl Candidate {
    /// Evaluates a playbook's eligibility at time `now`.
    pub fn new(playbook: &Playbook, now: Timestamp) -> Self {
        let extension = playbook.playbook_extensions.get(EXTENSION);
        let claims = extension.map(AuthorEstimates::deserialize);

        let obstacle = match &claims {
            _ if playbook.revoked => Some("the playbook is revoked".to_owned()),
            _ if playbook.valid_from.is_some_and(|from| now < from) => {
                Some("the playbook is not valid yet".to_owned())
            }
            _ if playbook.valid_until.is_some_and(|until| now >= until) => {
                Some("the playbook has expired".to_owned())
            }
            None => Some("the playbook has no success estimate in playbook_extensions".to_owned()),
            Some(Err(error)) => Some(format!("invalid playbook estimates: {error}")),
            Some(Ok(claims)) if !claims.is_valid() => Some(
                "invalid playbook estimates: `success` must be 0 to 1, `minutes` above 0 and \
                 `hours` at least 0"
                    .to_owned(),
            ),
            Some(Ok(_)) => None,
        };

        let claims = claims.and_then(Result::ok).filter(AuthorEstimates::is_valid);
        // A placeholder. Without valid estimates, `obstacle` keeps the playbook from being chosen.
        let unknown = AuthorEstimates {
            success: 0.5,
            minutes: default_minutes(),
            hours: 0.0,
            classes: BTreeSet::new(),
        };
        Self {
            playbook: playbook.id.clone(),
            impact: playbook.impact,
            claims: claims.unwrap_or(unknown),
            obstacle,
            is_in_force: !playbook.revoked
                && playbook.valid_from.is_none_or(|from| from <= now)
                && playbook.valid_until.is_none_or(|until| now < until),
        }
    }

    pub fn is_for(&self, class: FindingClass) -> bool {
        self.claims.classes.is_empty() || self.claims.classes.contains(&class)
    }

    /// Returns whether a person may choose the playbook for an asset. Estimates only rank it.
    pub fn is_offered(&self, case: &ResponseCase) -> bool {
        self.is_in_force && self.impact <= case.criticality.max_impact()
    }

    /// Returns why the playbook may not be chosen automatically for this attack and asset.
    pub(super) fn ineligibility(&self, case: &ResponseCase) -> Option<String> {
        let limit = case.criticality.max_impact();
        if let Some(reason) = &self.obstacle {
            Some(reason.clone())
        } else if !self.is_for(case.class) {
            Some("the playbook does not handle this finding class".to_owned())
        } else if self.impact > limit {
            let impact = self.impact;
            let criticality = case.criticality;
            Some(format!(
                "the playbook's business impact is {impact} of 100; the limit for \
                 {criticality}-criticality assets is {limit}"
            ))
        } else {
            None
        }
    }
}
