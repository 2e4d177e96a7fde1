//! I3: a closing covers only the severity that its finding had on the analyst's node.
//!
//! `ShownClosed` records that a node presented the finding as closed.

use super::{CheckContext, CheckResult, Invariant};
use crate::journal::JournalEvent;
use std::collections::{BTreeMap, BTreeSet};

pub(super) const INVARIANT: Invariant = Invariant {
    id: "I3",
    description: "a closed finding reopens when its severity rises",
    bound: None,
    check,
};

fn check(case: &CheckContext<'_>) -> CheckResult {
    // The position and severity with which each closing was first shown. If the same closing, as
    // identified by its stamp, appears with another severity, the finding failed to reopen.
    let mut closings = BTreeMap::new();
    let mut collected = BTreeSet::new();
    let mut checked = 0;

    for (position, entry) in case.entries() {
        match entry.event {
            // Garbage collection leaves a tombstone, which closes stale copies of any severity.
            // Such findings are exempt from then on.
            JournalEvent::Collected(finding, _) => _ = collected.insert(finding),
            JournalEvent::ShownClosed { finding, stamp, severity }
                if !collected.contains(&finding) =>
            {
                let (first, known) =
                    *closings.entry((finding, stamp)).or_insert((position, severity));
                if severity != known {
                    let message = format!(
                        "one closing covers finding {finding} as {} and as {}",
                        known.name(),
                        severity.name()
                    );
                    return CheckResult::broken(entry.at, message, [first, position]);
                }
                checked += u64::from(position != first);
            }
            _ => {}
        }
    }
    CheckResult::Held(checked)
}

#[cfg(test)]
mod tests {
    use super::super::test_bench::JournalBuilder;
    use super::*;
    use coordination::clock::Stamp;
    use domain::{FindingId, Severity};

    #[test]
    fn detects_closing_that_outlasts_a_rise() {
        let closed = |counter, severity| JournalEvent::ShownClosed {
            finding: FindingId(7),
            stamp: Stamp { counter, ..Stamp::default() },
            severity,
        };
        let followed_by = |event| {
            JournalBuilder::default()
                .record(0, closed(1, Severity::High))
                .record(1, event)
                .check(&INVARIANT)
        };

        assert_eq!(followed_by(closed(1, Severity::High)), CheckResult::Held(1));
        assert!(followed_by(closed(2, Severity::Critical)).is_held(), "it was closed again");
        assert!(followed_by(closed(1, Severity::Critical)).is_broken());
    }
}
