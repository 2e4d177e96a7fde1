//! Adapts the size of reports to the line.
//!
//! A report with findings that fails is followed by an empty one. If that arrives, the edge node
//! still gets its rules, and the line may be slow rather than down, so the next report is smaller.
//!
//! A *report* is an edge node's request to its cluster, whose response brings the rules. The *line*
//! is the network link between them.

use crate::protocol::{MIN_REPORT_BYTES, REPORT_BYTES};
use smart_default::SmartDefault;

#[derive(SmartDefault)]
pub(crate) struct Pacing {
    #[default(REPORT_BYTES)]
    bytes: usize,
    /// Whether the next report is the empty one that follows a failure.
    is_probing: bool,
}

impl Pacing {
    /// Returns the size after which the next report takes no more findings.
    pub const fn budget(&self) -> usize {
        if self.is_probing { 0 } else { self.bytes }
    }

    /// Records a report's outcome. A probe that arrives cuts the size to a quarter, and each
    /// delivery of findings doubles it again.
    pub fn record(&mut self, had_findings: bool, has_arrived: bool) {
        if has_arrived && self.is_probing {
            self.bytes = (self.bytes / 4).max(MIN_REPORT_BYTES);
        } else if has_arrived && had_findings {
            self.bytes = (self.bytes * 2).min(REPORT_BYTES);
        }
        self.is_probing = had_findings && !has_arrived;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Makes 30 attempts on a line that passes `limit` bytes, and returns the bytes delivered.
    fn deliver(pacing: &mut Pacing, limit: Option<usize>) -> usize {
        let attempt = |_| {
            let budget = pacing.budget();
            let has_arrived = limit.is_some_and(|limit| budget <= limit);
            pacing.record(budget > 0, has_arrived);
            budget * usize::from(has_arrived)
        };
        (0..30).map(attempt).sum()
    }

    #[test]
    fn reports_shrink_on_a_slow_line_but_not_during_an_outage() {
        let mut pacing = Pacing::default();
        assert_eq!((deliver(&mut pacing, None), pacing.budget()), (0, REPORT_BYTES));
        assert!(deliver(&mut pacing, Some(10_000)) > 50_000);
        deliver(&mut pacing, Some(usize::MAX));
        assert_eq!(pacing.budget(), REPORT_BYTES);
    }
}
