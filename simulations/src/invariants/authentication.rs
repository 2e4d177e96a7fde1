//! A1: no node serves a peer that lacks a valid certificate for the cluster.

use super::{CheckContext, CheckResult, Invariant};
use crate::journal::JournalEvent;

pub(super) const INVARIANT: Invariant = Invariant {
    id: "A1",
    description: "only peers with a valid cluster certificate are served",
    bound: None,
    check,
};

/// Checks each `Intrusion` in a simulated run's journal: a deliberate attempt to reach a node with
/// invalid credentials.
fn check(case: &CheckContext<'_>) -> CheckResult {
    case.check_entries(|entry| match entry.event {
        JournalEvent::Intrusion { credential, served: true } => {
            Some(Err(format!("an unauthenticated peer was served ({credential})")))
        }
        JournalEvent::Intrusion { served: false, .. } => Some(Ok(())),
        _ => None,
    })
}

#[cfg(test)]
mod tests {
    use super::super::test_bench::JournalBuilder;
    use super::*;

    #[test]
    fn detects_accepted_unauthenticated_peer() {
        let mut bench = JournalBuilder::default();
        bench.record(0, JournalEvent::Intrusion { credential: "no-certificate", served: false });
        assert_eq!(bench.check(&INVARIANT), CheckResult::Held(1));
        bench.record(0, JournalEvent::Intrusion { credential: "another-cluster", served: true });
        assert!(!bench.check(&INVARIANT).is_held());
    }
}
