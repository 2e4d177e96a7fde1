use super::super::tests::{fresh, stamp};
use super::super::{Limits, Said, Status, Taken, ThreatState};
use super::network_tests::{Node, SECOND, at};
use super::*;
use crate::control_log::{Command, Reply};
use crate::test_bench::Bench;

fn closed() -> Said {
    Said { status: Some(Status::Closed), ..Said::default() }
}

fn floor(seconds: i64, away: &[u64]) -> Floor {
    Floor { at: at(seconds), away: away.iter().copied().collect() }
}

#[test]
fn a_closed_record_goes_when_all_have_it_and_stays_for_one_more_floor_until_then() {
    let members = BTreeSet::from([1, 2]);
    let mut node = Node::new(1);
    let id = fresh(1, 0).id;
    node.state.take(fresh(1, 0)).unwrap();
    node.state.take(fresh(2, 0)).unwrap();
    node.state.handle(id, &closed(), stamp(5 * SECOND, 0)).unwrap();
    // A member may lack the record, so it is lifted to just after the floor.
    assert!(node.state.advance(&floor(5, &[]), 1, &members));
    let kept = node.state.get(id).unwrap();
    assert!(kept.status() == Status::Closed && !is_below(kept, at(5)) && is_below(kept, at(6)));
    assert_eq!(node.state.collected(), Collected { kept: 1, ..Collected::default() });
    assert!(!node.state.advance(&floor(5, &[]), 1, &members), "a floor is moved to once");
    assert!(!node.state.advance(&floor(4, &[]), 1, &members), "and never back");
    // An acknowledgment for a sync that started under another floor is ignored.
    let mark = Mark { floor: None, ..node.state.mark(at(7)) };
    node.state.told(2, mark, at(7));
    assert!(node.state.next_floor(at(9), Duration::ZERO, &[2].into(), &[2].into()).is_none());
    // The earlier of the two clocks applies.
    node.state.told(2, node.state.mark(at(9)), at(7));
    let next = node.state.next_floor(at(9), Duration::ZERO, &[2].into(), &[2].into());
    assert_eq!(next, Some(floor(7, &[])));
    let old = node.state.get(id).unwrap().clone();
    let kept_since = old.handling().unwrap().status.stamp().unwrap();
    assert!(node.state.advance(&next.unwrap(), 1, &members));
    assert_eq!((node.state.get(id), node.state.len()), (None, 1));
    assert_eq!(node.state.take_buried(), [(id, Some(kept_since))].into());
    // A late copy is rejected and counted.
    assert_eq!(node.state.take(old).unwrap(), Taken::Below);
    assert_eq!(node.state.collected().below, 1);
    assert!(node.state.next_floor(at(99), Duration::ZERO, &[2].into(), &[2].into()).is_none());
}

#[test]
fn who_was_away_keeps_what_is_open_and_numbers_go_on() {
    let members = BTreeSet::from([1, 2, 3]);
    let mut node = Node::new(3);
    node.state.take(fresh(1, 0)).unwrap();
    node.state.told(1, node.state.mark(at(1)), at(1));
    node.state.take(fresh(2, 0)).unwrap();
    node.state.take(fresh(3, 0)).unwrap();
    node.state.handle(fresh(3, 0).id, &closed(), stamp(2 * SECOND, 0)).unwrap();
    // Syncing with another away member has no effect.
    node.state.told(2, node.state.mark(at(3)), at(3));
    node.store();
    node.crash();
    assert!(node.state.advance(&floor(50, &[2, 3]), 3, &members));
    assert_eq!(node.state.len(), 2, "the one that was closed goes, and closes others'");
    assert_eq!(node.state.collected(), Collected { collected: 1, ..Collected::default() });
    // Sequence numbers are not reused after a crash.
    node.store();
    node.crash();
    let sequence = node.state.collection.sequence;
    node.state.take(fresh(4, 0)).unwrap();
    assert!(node.state.collection.sequence > sequence && sequence >= 4);
}

#[test]
fn who_was_away_closes_nothing_that_others_work_on() {
    let members = BTreeSet::from([1, 2]);
    let (mut away, mut other) = (Node::new(1), Node::new(2));
    let id = fresh(1, 0).id;
    for (node, status, second) in
        [(&mut away, Status::Closed, 1), (&mut other, Status::InProgress, 2)]
    {
        node.state.take(fresh(1, 0)).unwrap();
        let said = Said { status: Some(status), ..Said::default() };
        node.state.handle(id, &said, stamp(second * SECOND, 0)).unwrap();
        assert!(node.state.advance(&floor(50, &[1]), second as u64, &members));
    }
    away.state.take(other.state.get(id).unwrap().clone()).unwrap();
    assert_eq!(away.state.get(id), other.state.get(id));
    assert_eq!(away.state.get(id).map(Record::status), Some(Status::InProgress));
}

/// Returns a node that has collected finding 1, closed at second 5.
fn without_the_first() -> Node {
    let mut node = Node::new(1);
    node.state.take(fresh(1, 0)).unwrap();
    node.state.handle(fresh(1, 0).id, &closed(), stamp(5 * SECOND, 0)).unwrap();
    assert!(node.state.advance(&floor(9, &[]), 1, &BTreeSet::new()));
    assert!(node.state.is_empty());
    node
}

#[test]
fn what_was_removed_is_closed_again_whoever_brings_it() {
    let mut node = without_the_first();
    node.store();
    node.crash();
    let id = fresh(1, 0).id;
    assert_eq!(node.state.take(fresh(1, 0)).unwrap(), Taken::New);
    let again = node.state.get(id).unwrap().clone();
    assert!(again.status() == Status::Closed && !is_below(&again, at(9)));
    assert_eq!(node.state.collected().closed_again, 1);
    // The closing is pushed to all peers, including the sender.
    assert_eq!(node.state.take_changed(9, usize::MAX), [again]);
    node.store();
    assert!(node.disk.tombstones.is_empty() && node.disk.records.contains_key(&id));
    assert!(node.state.advance(&floor(20, &[]), 1, &BTreeSet::new()));
    node.store();
    assert!(node.disk.tombstones.contains_key(&id) && node.disk.records.is_empty());
}

#[test]
fn what_was_opened_again_since_stays_open() {
    let mut node = without_the_first();
    let mut other = ThreatState::new([1; 32]);
    other.take(fresh(1, 0)).unwrap();
    let id = fresh(1, 0).id;
    let said = Said { status: Some(Status::InProgress), ..Said::default() };
    other.handle(id, &said, stamp(6 * SECOND, 0)).unwrap();
    node.state.take(other.get(id).unwrap().clone()).unwrap();
    assert_eq!(node.state.get(id).map(Record::status), Some(Status::InProgress));
    assert_eq!(node.state.collected().closed_again, 0);
}

#[test]
fn the_oldest_tombstones_go_first_when_there_are_too_many() {
    let limits = Limits { tombstones: 2, ..Limits::default() };
    let mut state = ThreatState::with_limits([1; 32], limits);
    for n in 1..=4 {
        state.take(fresh(n, 0)).unwrap();
        state.handle(fresh(n, 0).id, &closed(), stamp(i64::from(n) * SECOND, 0)).unwrap();
    }
    assert!(state.advance(&floor(9, &[]), 1, &BTreeSet::new()));
    let stored = state.take_buried();
    assert_eq!(stored.values().filter(|closed| closed.is_some()).count(), 2);
    (1..=4).for_each(|n| _ = state.take(fresh(n, 0)).unwrap());
    let open = state.iter().filter(|record| record.status() == Status::Open);
    let open: BTreeSet<ThreatId> = open.map(|record| record.id).collect();
    assert_eq!(open, [fresh(1, 0).id, fresh(2, 0).id].into());
}

#[test]
fn a_member_that_is_silent_for_long_is_named_and_others_are_waited_for() {
    let mut state = ThreatState::new([1; 32]);
    state.take(fresh(1, 0)).unwrap();
    state.handle(fresh(1, 0).id, &closed(), stamp(0, 1)).unwrap();
    let (all, ten) = ([2, 3, 4].into(), Duration::from_secs(10));
    state.told(2, state.mark(at(100)), at(100));
    state.told(3, state.mark(at(50)), at(50));
    let next = |state: &ThreatState, answering: &[u64]| {
        state.next_floor(at(101), ten, &all, &answering.iter().copied().collect())
    };
    assert_eq!(next(&state, &[2]), Some(floor(90, &[3, 4])));
    assert_eq!(next(&state, &[2, 3]), Some(floor(40, &[4])), "it has nothing newer yet");
    assert_eq!(next(&state, &[2, 4]), None, "it was never told");
    assert_eq!(next(&state, &[]), Some(floor(91, &[3, 4])));
}

#[test]
fn the_floor_is_agreed_on_once_after_the_other() {
    let mut bench = Bench::of(&[(1, "a")]);
    let raise = |expected: Option<i64>, to: i64, away: &[u64]| Command::RaiseFloor {
        expected: expected.map(at),
        floor: floor(to, away),
    };
    assert_eq!(Floor::of(bench.log.settings()), None);
    bench.run(raise(None, 5, &[]));
    assert_eq!(Floor::of(bench.log.settings()), Some(floor(5, &[])));
    bench.run(raise(Some(5), 9, &[2, 30]));
    assert_eq!(Floor::of(bench.log.settings()), Some(floor(9, &[2, 30])));
    for stale in [raise(Some(5), 20, &[]), raise(None, 20, &[]), raise(Some(9), 9, &[])] {
        assert!(matches!(bench.ask(stale), Reply::Refused(_)));
    }
    let by_hand = Command::SetFlag { name: Floor::FLAG.into(), value: None };
    assert!(matches!(bench.ask(by_hand), Reply::Refused(_)));
    assert_eq!(Floor::of(bench.log.settings()), Some(floor(9, &[2, 30])));
}
