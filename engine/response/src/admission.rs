//! Decides whether an automatic run may start, so that noise never uses up what a break-in needs.
//!
//! Of each limit that automatic runs share, a quarter is reserved for critical work, and another
//! quarter for work of high or critical urgency. The reserves lie within the limits, which
//! therefore still hold.

use domain::Severity;
use domain::mutants::{Mutant, is_live};

/// The claim of an automatic run on the shared limits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Urgency {
    /// The response to a finding below High, or to the internet's background.
    Routine,
    High,
    Critical,
}

impl From<Severity> for Urgency {
    fn from(severity: Severity) -> Self {
        match severity {
            Severity::Critical => Self::Critical,
            Severity::High => Self::High,
            _ => Self::Routine,
        }
    }
}

/// The use of one limit.
#[derive(Clone, Copy, Debug)]
pub struct Usage {
    pub used: usize,
    pub limit: usize,
}

impl Usage {
    /// Returns whether all that is left is reserved for more urgent work. The limit itself is not
    /// checked here, because each has its own way of refusing.
    pub fn is_reserved_against(self, urgency: Urgency) -> bool {
        let quarters = match urgency {
            Urgency::Routine => 2,
            Urgency::High => 1,
            Urgency::Critical => 0,
        };
        let reserved = self.limit / 4 * quarters;
        reserved > 0 && self.used >= self.limit - reserved && !is_live(Mutant::RunsNotReserved)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn first_refusal(limit: usize, urgency: Urgency) -> Option<usize> {
        (0..=limit).find(|&used| Usage { used, limit }.is_reserved_against(urgency))
    }

    #[test]
    fn each_urgency_leaves_a_quarter_to_the_next() {
        assert_eq!(first_refusal(40, Urgency::Routine), Some(20));
        assert_eq!(first_refusal(40, Urgency::High), Some(30));
        assert_eq!(first_refusal(40, Urgency::Critical), None);
    }

    #[test]
    fn limit_below_four_has_no_reserve() {
        assert_eq!(first_refusal(3, Urgency::Routine), None);
    }
}
