//! Keeps the models of single events from reporting generic records, which have no typed fields.
//!
//! The models see little more than the type and length of such a record, so they find rare messages
//! and not attacks. The rows of a table are generic too, but the models read their columns.

use super::{ShardVerdict, VerdictProcessor};
use crate::ensemble::{finalize_verdict, min_rule_severity};
use domain::{Ballot, EventClass, Severity, VerdictSource};

impl VerdictProcessor {
    /// Withdraws the models' vote against a generic record. Its rules still apply.
    #[inline]
    pub(super) fn clear_generic_anomaly(&mut self, row: u32, scored: &mut ShardVerdict) {
        let ShardVerdict { features, position, verdict, .. } = scored;
        if !verdict.flagged || verdict.source != VerdictSource::Ml || self.reports_generic_anomalies
        {
            return;
        }
        let event = &features.batch.events[row as usize];
        let is_table = matches!(event.origin.product.as_str(), "csv" | "json");
        if event.class() != EventClass::Generic || is_table {
            return;
        }

        let threshold = self.threshold(features, EventClass::Generic);
        for vote in &mut verdict.votes {
            if let Ballot::Voted { flagged, .. } = &mut vote.ballot {
                *flagged = false;
            }
        }
        verdict.flagged = false;
        verdict.score = verdict.score.min(threshold.next_down());
        verdict.severity = Severity::default();

        let min_severity = min_rule_severity(event, &features.windows[*position as usize]);
        finalize_verdict(verdict, threshold, min_severity);
    }
}
