//! M1: no queue ever exceeds its limit.

use super::{CheckContext, CheckResult, Invariant};
use crate::journal::JournalEvent;

pub(super) const INVARIANT: Invariant =
    Invariant { id: "M1", description: "no queue exceeds its limit", bound: None, check };

fn check(case: &CheckContext<'_>) -> CheckResult {
    case.check_entries(|entry| match entry.event {
        JournalEvent::Queue { name, peak, limit } if peak > limit => {
            Some(Err(format!("queue `{name}` peaked at {peak}, above its limit of {limit}")))
        }
        JournalEvent::Queue { .. } => Some(Ok(())),
        _ => None,
    })
}

#[cfg(test)]
mod tests {
    use super::super::test_bench::JournalBuilder;
    use super::*;

    #[test]
    fn detects_queue_over_limit() {
        let queue = |peak| JournalEvent::Queue { name: "detection", peak, limit: 8 };
        let mut bench = JournalBuilder::default();
        bench.record(0, queue(8));
        assert!(bench.check(&INVARIANT).is_held());
        bench.record(0, queue(9));
        assert!(!bench.check(&INVARIANT).is_held());
    }
}
