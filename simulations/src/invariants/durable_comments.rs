//! I1: every acknowledged comment is in its incident's history on all nodes at the end.

use super::stable_incident_ids::FinalIncidents;
use super::{CheckContext, CheckResult, Invariant};
use crate::journal::{JournalEvent, Operation, OperationResult};
use std::collections::BTreeMap;
use std::time::Duration;

pub(super) const INVARIANT: Invariant = Invariant {
    id: "I1",
    description: "every acknowledged comment reaches all nodes, once",
    bound: Some(Duration::from_secs(10)),
    check,
};

fn check(case: &CheckContext<'_>) -> CheckResult {
    let end = FinalIncidents::new(case);
    let mut requested = BTreeMap::new();
    let mut checked = 0;

    for (position, entry) in case.entries() {
        match entry.event {
            JournalEvent::Invoked { op, operation: Operation::Comment } => {
                requested.insert(op, entry.at);
            }
            JournalEvent::Completed {
                op,
                result: OperationResult::Commented { incident, node },
            } => {
                // The node stored the comment at some time after the request. `holders` are the
                // nodes that it must have reached, and its text is the operation's ID.
                let since = requested.get(&op).copied().unwrap_or(entry.at);
                for node in end.holders(incident, node, since) {
                    let comments = end.resolved.get(&(node, incident)).copied().unwrap_or_default();
                    let copies = comments.iter().filter(|comment| **comment == op).count();
                    if copies != 1 {
                        let message =
                            format!("node {node} has {copies} copies of a comment on {incident}");
                        return CheckResult::broken(case.plan.end(), message, [position]);
                    }
                    checked += 1;
                }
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

    #[test]
    fn detects_lost_or_repeated_comment() {
        let id = "inc-000000000010".parse().unwrap();
        let check = |at, on_nodes: [&[u64]; 2]| {
            let mut bench = JournalBuilder::default();
            bench.record(0, JournalEvent::Up).record(1, JournalEvent::Up);
            bench.at(60_000_000).record(None, JournalEvent::Heals { core: vec![0, 1] });
            let done = OperationResult::Commented { incident: id, node: 0 };
            bench.at(at).op(1, Operation::Comment, done);
            bench.op(2, Operation::Comment, OperationResult::Unknown);
            for (node, comments) in on_nodes.map(<[u64]>::to_vec).into_iter().enumerate() {
                bench.record(node, JournalEvent::IncidentResolved { id, to: id, comments });
            }
            bench.check(&INVARIANT)
        };
        let (early, late) = (61_000_000, 71_000_000);
        assert_eq!(check(early, [&[1, 2], &[1]]), CheckResult::Held(2));
        assert!(check(early, [&[1], &[2]]).is_broken());
        assert!(check(early, [&[1], &[1, 1]]).is_broken());
        assert!(check(late, [&[1], &[]]).is_held(), "it had no time to spread");
        assert!(check(late, [&[], &[]]).is_broken(), "its own node must have it");
    }
}
