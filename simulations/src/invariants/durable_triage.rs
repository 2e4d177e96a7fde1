//! C4: every acknowledged triage update is present at the end, unless a newer one superseded it.
//!
//! A *triage update* is an analyst's change of a finding, such as its status.

use super::{CheckContext, CheckResult, Invariant};
use crate::journal::{JournalEvent, Operation, OperationResult};
use crate::plan::Micros;
use coordination::clock::Stamp;
use domain::FindingId;
use std::collections::BTreeMap;
use std::time::Duration;

pub(super) const INVARIANT: Invariant = Invariant {
    id: "C4",
    description: "no acknowledged triage update is lost",
    bound: Some(Duration::from_secs(10)),
    check,
};

/// An acknowledged triage update.
struct Update {
    /// The write happened between this time and the response.
    requested_at: Micros,
    /// The position of the response in the journal.
    position: usize,
    finding: FindingId,
    stamp: Stamp,
    writer: u32,
}

fn check(case: &CheckContext<'_>) -> CheckResult {
    let mut requests = BTreeMap::new();
    let mut disk_lost_at = BTreeMap::new();
    // The latest triage stamp that was garbage-collected, by finding.
    let mut collected: BTreeMap<FindingId, Stamp> = BTreeMap::new();
    let mut final_stamps = BTreeMap::new();
    let mut updates = Vec::new();

    for (position, entry) in case.entries() {
        match &entry.event {
            JournalEvent::Invoked { op, operation: Operation::Triage { finding, .. } } => {
                requests.insert(*op, (entry.at, *finding));
            }
            JournalEvent::Completed {
                op,
                result: OperationResult::Triaged { stamp, node, is_latest },
            } => {
                if !is_latest {
                    let message = "a triage update had no effect because its timestamp was stale";
                    return CheckResult::broken(entry.at, message, [position]);
                }
                if let Some(&(requested_at, finding)) = requests.get(op) {
                    let writer = *node as u32;
                    updates.push(Update { requested_at, position, finding, stamp: *stamp, writer });
                }
            }
            JournalEvent::DiskReplaced => {
                if let Some(node) = entry.subject {
                    disk_lost_at.insert(node, entry.at);
                }
            }
            JournalEvent::LatestTriage { finding, stamp } => {
                final_stamps.insert((entry.subject, *finding), *stamp);
            }
            JournalEvent::Collected(finding, stamp) => {
                let last = collected.entry(*finding).or_insert(*stamp);
                *last = (*last).max(*stamp);
            }
            _ => {}
        }
    }

    // An update must be on every node that has been up and connected for the bound. If it may not
    // have had time to spread, it must at least be on the node that wrote it.
    let settled = case.settled_nodes();
    let cutoff =
        if case.is_lossy() { case.plan.end().saturating_sub(case.bound) } else { Micros::MAX };
    for Update { requested_at, position, finding, stamp, writer } in &updates {
        let has_lost_disk = disk_lost_at.get(writer).is_some_and(|lost| lost >= requested_at);
        if has_lost_disk || !settled.contains(writer) {
            // The writer may have held the only copy.
            continue;
        }

        let spreads = *requested_at <= cutoff;
        for node in settled.iter().filter(|node| spreads || *node == writer) {
            // A closed finding is collected together with its updates, and a returning node may
            // reintroduce it without the later ones.
            let latest = final_stamps.get(&(Some(*node), *finding)).max(collected.get(finding));
            if latest < Some(stamp) {
                let message = format!("node {node} lacks a triage update of finding {finding}");
                return CheckResult::broken(case.plan.end(), message, [*position]);
            }
        }
    }
    CheckResult::Held(updates.len() as u64)
}

#[cfg(test)]
mod tests {
    use super::super::test_bench::JournalBuilder;
    use super::*;
    use coordination::clock::Replica;
    use domain::Timestamp;

    fn stamp(n: i64) -> Stamp {
        let replica = Replica { node: 1, incarnation: 1 };
        Stamp { wall: Timestamp::from_micros(n), counter: 0, replica }
    }

    #[test]
    fn detects_lost_triage_update() {
        let finding = FindingId(7);
        let mut bench = JournalBuilder::default();
        bench.record(0, JournalEvent::Up).record(1, JournalEvent::Up);
        let done = OperationResult::Triaged { stamp: stamp(5), is_latest: true, node: 0 };
        bench.op(1, Operation::Triage { finding, closes: false }, done);
        bench.at(60_000_000).record(None, JournalEvent::Heals { core: vec![0, 1] });
        bench.at(75_000_000).record(0, JournalEvent::LatestTriage { finding, stamp: stamp(6) });
        bench.record(1, JournalEvent::LatestTriage { finding, stamp: stamp(6) });
        assert!(bench.check(&INVARIANT).is_held());
        bench.record(1, JournalEvent::LatestTriage { finding, stamp: stamp(4) });
        assert!(!bench.check(&INVARIANT).is_held());
        bench.plan.links[0][0].loss = 0.1;
        assert!(!bench.check(&INVARIANT).is_held(), "the update had time to spread");
        bench.plan.links[0][0].loss = 0.0;
        bench.record(0, JournalEvent::Collected(finding, stamp(4)));
        assert!(!bench.check(&INVARIANT).is_held(), "the collected finding predates the update");
        bench.record(0, JournalEvent::Collected(finding, stamp(5)));
        assert!(bench.check(&INVARIANT).is_held());
    }

    #[test]
    fn update_may_be_lost_with_its_only_disk() {
        let lost_at = |at: Micros| {
            let mut bench = JournalBuilder::default();
            bench.record(0, JournalEvent::Up).record(1, JournalEvent::Up);
            bench.at(50_000_000).record(9, JournalEvent::Invoked { op: 1, operation: TRIAGE });
            let result = OperationResult::Triaged { stamp: stamp(5), is_latest: true, node: 0 };
            let answered = JournalEvent::Completed { op: 1, result };
            // The response may be in flight when the disk is lost.
            for (when, subject, event) in
                [(at, 0, JournalEvent::DiskReplaced), (50_004_000, 9, answered)]
            {
                bench.at(when).record(subject, event);
            }
            bench.at(60_000_000).record(None, JournalEvent::Heals { core: vec![0, 1] });
            bench.check(&INVARIANT).is_held()
        };
        assert!(lost_at(50_002_000));
        assert!(!lost_at(49_000_000), "the update was written to the new disk");
    }

    const TRIAGE: Operation = Operation::Triage { finding: FindingId(7), closes: false };
}
