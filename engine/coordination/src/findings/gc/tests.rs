use super::super::tests::{fresh, stamp};
use super::super::{FindingReplica, MergeOutcome, ReplicaLimits, TriageStatus, TriageUpdate};
use super::network_tests::{Node, SECOND, at};
use super::*;
use crate::control_log::{Command, CommandReply};
use crate::test_bench::Bench;

fn closed() -> TriageUpdate {
    TriageUpdate { status: Some(TriageStatus::Closed), ..TriageUpdate::default() }
}

fn floor(seconds: i64, away: &[u64]) -> GcFloor {
    GcFloor { at: at(seconds), away: away.iter().copied().collect() }
}

#[test]
fn closed_record_is_lifted_until_all_members_have_it() {
    let members = BTreeSet::from([1, 2]);
    let mut node = Node::new(1);
    let id = fresh(1, 0).id;
    node.state.merge_local(fresh(1, 0)).unwrap();
    node.state.merge_local(fresh(2, 0)).unwrap();
    node.state.apply_triage(id, &closed(), stamp(5 * SECOND, 0)).unwrap();
    // A member may lack the record, so it is lifted to just after the floor.
    assert!(node.state.advance_floor(&floor(5, &[]), 1, &members));
    let lifted = node.state.get(id).unwrap();
    assert!(
        lifted.status() == TriageStatus::Closed
            && !is_below_floor(lifted, at(5))
            && is_below_floor(lifted, at(6))
    );
    assert_eq!(node.state.gc_stats(), GcStats { lifted: 1, ..GcStats::default() });
    assert!(!node.state.advance_floor(&floor(5, &[]), 1, &members), "a floor is applied once");
    assert!(!node.state.advance_floor(&floor(4, &[]), 1, &members), "a floor never falls");
    // An acknowledgment for a sync that started under another floor is ignored.
    let mark = SyncMark { floor: None, ..node.state.mark(at(7)) };
    node.state.record_ack(2, mark, at(7));
    assert!(node.state.next_floor(at(9), Duration::ZERO, &[2].into(), &[2].into()).is_none());
    // The earlier of the two clocks applies.
    node.state.record_ack(2, node.state.mark(at(9)), at(7));
    let next = node.state.next_floor(at(9), Duration::ZERO, &[2].into(), &[2].into());
    assert_eq!(next, Some(floor(7, &[])));
    let old = node.state.get(id).unwrap().clone();
    let lifted_stamp = old.triage().unwrap().status.stamp().unwrap();
    assert!(node.state.advance_floor(&next.unwrap(), 1, &members));
    assert_eq!((node.state.get(id), node.state.len()), (None, 1));
    assert_eq!(node.state.take_tombstone_changes(), [(id, Some(lifted_stamp))].into());
    // A late copy is rejected and counted.
    assert_eq!(node.state.merge_local(old).unwrap(), MergeOutcome::BelowFloor);
    assert_eq!(node.state.gc_stats().below, 1);
    assert!(node.state.next_floor(at(99), Duration::ZERO, &[2].into(), &[2].into()).is_none());
}

#[test]
fn away_node_collects_only_closed_records() {
    let members = BTreeSet::from([1, 2, 3]);
    let mut node = Node::new(3);
    node.state.merge_local(fresh(1, 0)).unwrap();
    node.state.record_ack(1, node.state.mark(at(1)), at(1));
    node.state.merge_local(fresh(2, 0)).unwrap();
    node.state.merge_local(fresh(3, 0)).unwrap();
    node.state.apply_triage(fresh(3, 0).id, &closed(), stamp(2 * SECOND, 0)).unwrap();
    // Syncing with another away member has no effect.
    node.state.record_ack(2, node.state.mark(at(3)), at(3));
    node.store();
    node.crash();
    assert!(node.state.advance_floor(&floor(50, &[2, 3]), 3, &members));
    assert_eq!(node.state.len(), 2, "the closed record is collected and closes other copies");
    assert_eq!(node.state.gc_stats(), GcStats { collected: 1, ..GcStats::default() });
    // Sequence numbers are not reused after a crash.
    node.store();
    node.crash();
    let sequence = node.state.gc.sequence;
    node.state.merge_local(fresh(4, 0)).unwrap();
    assert!(node.state.gc.sequence > sequence && sequence >= 4);
}

#[test]
fn away_node_does_not_override_newer_status() {
    let members = BTreeSet::from([1, 2]);
    let (mut away, mut other) = (Node::new(1), Node::new(2));
    let id = fresh(1, 0).id;
    for (node, status, second) in
        [(&mut away, TriageStatus::Closed, 1), (&mut other, TriageStatus::InProgress, 2)]
    {
        node.state.merge_local(fresh(1, 0)).unwrap();
        let update = TriageUpdate { status: Some(status), ..TriageUpdate::default() };
        node.state.apply_triage(id, &update, stamp(second * SECOND, 0)).unwrap();
        assert!(node.state.advance_floor(&floor(50, &[1]), second as u64, &members));
    }
    away.state.merge_local(other.state.get(id).unwrap().clone()).unwrap();
    assert_eq!(away.state.get(id), other.state.get(id));
    assert_eq!(away.state.get(id).map(ReplicatedFinding::status), Some(TriageStatus::InProgress));
}

/// Returns a node that has collected finding 1, closed at second 5.
fn node_with_tombstone() -> Node {
    let mut node = Node::new(1);
    node.state.merge_local(fresh(1, 0)).unwrap();
    node.state.apply_triage(fresh(1, 0).id, &closed(), stamp(5 * SECOND, 0)).unwrap();
    assert!(node.state.advance_floor(&floor(9, &[]), 1, &BTreeSet::new()));
    assert!(node.state.is_empty());
    node
}

#[test]
fn collected_finding_is_closed_again_on_return() {
    let mut node = node_with_tombstone();
    node.store();
    node.crash();
    let id = fresh(1, 0).id;
    assert_eq!(node.state.merge_local(fresh(1, 0)).unwrap(), MergeOutcome::New);
    let again = node.state.get(id).unwrap().clone();
    assert!(again.status() == TriageStatus::Closed && !is_below_floor(&again, at(9)));
    assert_eq!(node.state.gc_stats().closed_again, 1);
    // The closing is pushed to all peers, including the sender.
    assert_eq!(node.state.take_unsent(9, usize::MAX), [again]);
    node.store();
    assert!(node.disk.tombstones.is_empty() && node.disk.records.contains_key(&id));
    assert!(node.state.advance_floor(&floor(20, &[]), 1, &BTreeSet::new()));
    node.store();
    assert!(node.disk.tombstones.contains_key(&id) && node.disk.records.is_empty());
}

#[test]
fn status_newer_than_tombstone_wins() {
    let mut node = node_with_tombstone();
    let mut other = FindingReplica::new([1; 32]);
    other.merge_local(fresh(1, 0)).unwrap();
    let id = fresh(1, 0).id;
    let update = TriageUpdate { status: Some(TriageStatus::InProgress), ..TriageUpdate::default() };
    other.apply_triage(id, &update, stamp(6 * SECOND, 0)).unwrap();
    node.state.merge_local(other.get(id).unwrap().clone()).unwrap();
    assert_eq!(node.state.get(id).map(ReplicatedFinding::status), Some(TriageStatus::InProgress));
    assert_eq!(node.state.gc_stats().closed_again, 0);
}

#[test]
fn oldest_tombstones_are_evicted_first() {
    let limits = ReplicaLimits { tombstones: 2, ..ReplicaLimits::default() };
    let mut state = FindingReplica::with_limits([1; 32], limits);
    for n in 1..=4 {
        state.merge_local(fresh(n, 0)).unwrap();
        state.apply_triage(fresh(n, 0).id, &closed(), stamp(i64::from(n) * SECOND, 0)).unwrap();
    }
    assert!(state.advance_floor(&floor(9, &[]), 1, &BTreeSet::new()));
    let stored = state.take_tombstone_changes();
    assert_eq!(stored.values().filter(|closed| closed.is_some()).count(), 2);
    (1..=4).for_each(|n| _ = state.merge_local(fresh(n, 0)).unwrap());
    let open = state.iter().filter(|record| record.status() == TriageStatus::Open);
    let open: BTreeSet<FindingId> = open.map(|record| record.id).collect();
    assert_eq!(open, [fresh(1, 0).id, fresh(2, 0).id].into());
}

#[test]
fn next_floor_waits_only_for_reachable_members() {
    let mut state = FindingReplica::new([1; 32]);
    state.merge_local(fresh(1, 0)).unwrap();
    state.apply_triage(fresh(1, 0).id, &closed(), stamp(0, 1)).unwrap();
    let (all, ten) = ([2, 3, 4].into(), Duration::from_secs(10));
    state.record_ack(2, state.mark(at(100)), at(100));
    state.record_ack(3, state.mark(at(50)), at(50));
    let next = |state: &FindingReplica, reachable: &[u64]| {
        state.next_floor(at(101), ten, &all, &reachable.iter().copied().collect())
    };
    assert_eq!(next(&state, &[2]), Some(floor(90, &[3, 4])));
    assert_eq!(next(&state, &[2, 3]), Some(floor(40, &[4])), "the peer has nothing newer yet");
    assert_eq!(next(&state, &[2, 4]), None, "the peer never synced");
    assert_eq!(next(&state, &[]), Some(floor(91, &[3, 4])));
}

#[test]
fn raising_floor_requires_current_floor() {
    let mut bench = Bench::with_nodes(&[(1, "a")]);
    let raise = |expected: Option<i64>, to: i64, away: &[u64]| Command::RaiseGcFloor {
        expected: expected.map(at),
        floor: floor(to, away),
    };
    assert_eq!(GcFloor::from_settings(bench.log.settings()), None);
    bench.run(raise(None, 5, &[]));
    assert_eq!(GcFloor::from_settings(bench.log.settings()), Some(floor(5, &[])));
    bench.run(raise(Some(5), 9, &[2, 30]));
    assert_eq!(GcFloor::from_settings(bench.log.settings()), Some(floor(9, &[2, 30])));
    for stale in [raise(Some(5), 20, &[]), raise(None, 20, &[]), raise(Some(9), 9, &[])] {
        assert!(matches!(bench.try_run(stale), CommandReply::Rejected(_)));
    }
    let by_hand = Command::SetFlag { name: GcFloor::FLAG.into(), value: None };
    assert!(matches!(bench.try_run(by_hand), CommandReply::Rejected(_)));
    assert_eq!(GcFloor::from_settings(bench.log.settings()), Some(floor(9, &[2, 30])));
}
