//! A1: no node serves a peer that lacks a valid certificate for the cluster.

use super::{CheckContext, CheckResult, Invariant};
use crate::journal::JournalEvent;

pub(super) const INVARIANT: Invariant = Invariant {
    id: "A1",
    description: "nobody without a good certificate of the cluster is answered",
    source: "chaos A1; design 6, fabric",
    bound: None,
    check,
};

fn check(case: &CheckContext<'_>) -> CheckResult {
    let mut attempts = 0;
    for (pos, entry) in case.entries() {
        if let JournalEvent::Intrusion { credential, served } = &entry.event {
            if *served {
                let message = format!("a stranger was let in with {credential}");
                return CheckResult::broken(entry.at, message, [pos]);
            }
            attempts += 1;
        }
    }
    CheckResult::Held(attempts)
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
