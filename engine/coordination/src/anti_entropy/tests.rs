use super::*;
use crate::clock::{Replica, Stamp};
use crate::findings::{
    ReplicaLimits, SAMPLE_SIZE, SourceCount, TriageState, TriageStatus, TriageUpdate, limits,
};
use crate::test_bench::{record, state};
use domain::codec;
use domain::entropy::Rng;
use std::collections::VecDeque;

/// The cost of one exchange.
#[derive(Debug, Default)]
struct Cost {
    /// Length of the longest chain of dependent messages.
    hops: usize,
    bytes: usize,
    largest: usize,
}

/// Runs one exchange, initiated by `a`, to completion.
fn exchange(a: &mut FindingReplica, b: &mut FindingReplica) -> Cost {
    let mut clocks =
        [1, 2].map(|node| HybridClock::new(Replica { node, incarnation: 1 }, Stamp::default()));
    let now = Timestamp::from_micros(0);
    let mut cost = Cost::default();
    // (receiver, hop count, message)
    let mut queue = VecDeque::from([(1, 1, initiate(a))]);
    while let Some((to, hops, message)) = queue.pop_front() {
        cost.hops = cost.hops.max(hops);
        let bytes = codec::encode_varint(1, &message).unwrap().len();
        (cost.bytes, cost.largest) = (cost.bytes + bytes, cost.largest.max(bytes));
        let state = if to == 0 { &mut *a } else { &mut *b };
        let outcome = respond(state, &mut clocks[to], now, message);
        assert!(outcome.rejected.is_empty(), "{:?}", outcome.rejected);
        queue.extend(outcome.messages.into_iter().map(|m| (1 - to, hops + 1, m)));
    }
    cost
}

#[test]
fn equal_replicas_finish_in_one_message() {
    let (mut a, mut b) = (state((0..100).map(|n| record(n, 1, 1))), FindingReplica::new([1; 32]));
    exchange(&mut a, &mut b);
    assert_eq!(a.digests(), b.digests());
    let cost = exchange(&mut a, &mut b);
    assert_eq!(cost.hops, 1);
    assert!(cost.bytes < 2_100, "{cost:?}");
}

#[test]
fn differences_are_repaired_in_three_round_trips() {
    let common = || (0..20_000).map(|n| record(n, 1, 1));
    let only = |from: u32| (from..from + 300).map(|n| record(n, 1, 1));
    // Each side has records that the other lacks, and some shared records differ.
    let mut a = state(common().chain(only(30_000)).chain((0..200).map(|n| record(n, 2, 5))));
    let mut b = state(common().chain(only(40_000)).chain((100..300).map(|n| record(n, 3, 6))));
    let cost = exchange(&mut a, &mut b);
    assert_eq!(a.digests(), b.digests());
    assert!(a.iter().eq(b.iter()));
    assert_eq!(a.len(), 20_600);
    assert_eq!(a.get(record(150, 1, 1).id).unwrap().verdicts(), 12);
    // Partitions, buckets, hashes, records with requests, requested records: 2.5 round trips.
    assert!(cost.hops <= 6, "{cost:?}");
    assert!(cost.bytes < 1_500_000, "{cost:?}");
}

#[test]
fn large_difference_is_repaired_over_several_exchanges() {
    let mut a = state((0..200_000).map(|n| record(n, 1, 1)));
    let mut b = FindingReplica::new([1; 32]);
    let mut exchanges = 0;
    while a.digests() != b.digests() {
        exchange(&mut a, &mut b);
        exchanges += 1;
        // 35 MB of records at 2 MiB per exchange.
        assert!(exchanges <= 20, "{} of {}", b.len(), a.len());
    }
    assert_eq!(b.len(), 200_000);
}

#[test]
fn replicas_converge_over_lossy_network() {
    for seed in 0..20 {
        let mut rng = Rng::new(seed);
        let mut nodes = [(); 3].map(|()| FindingReplica::new([1; 32]));
        let mut clocks = [0, 1, 2]
            .map(|node| HybridClock::new(Replica { node, incarnation: 1 }, Stamp::default()));
        let mut wire: Vec<(usize, ReplicatedFinding)> = Vec::new();
        for step in 0..600u64 {
            let sender = rng.below(3);
            let mut created = record(rng.below(40) as u32, sender as u64, step);
            if rng.below(4) == 0 {
                let mut triage = TriageState::default();
                let now = Timestamp::from_micros(step as i64);
                let status =
                    if rng.below(2) == 0 { TriageStatus::InProgress } else { TriageStatus::Closed };
                triage.status.set(status, clocks[sender].tick(now));
                created.merge_triage(&triage);
            }
            nodes[sender].merge_local(created).unwrap();
            for sent in nodes[sender].take_unsent(8, usize::MAX) {
                for to in (0..3).filter(|to| *to != sender) {
                    // Drop, deliver or duplicate.
                    for _ in 0..rng.below(3) {
                        wire.push((to, sent.clone()));
                    }
                }
            }
            // Deliver in-flight messages in random order.
            while wire.len() > 20 {
                let at = rng.below(wire.len());
                let (to, sent) = wire.swap_remove(at);
                let now = Timestamp::from_micros(step as i64);
                nodes[to].merge_remote(sent, &mut clocks[to], now).unwrap();
            }
        }
        let [a, b, c] = &mut nodes;
        exchange(a, b);
        exchange(b, c);
        exchange(a, b);
        assert!(a.iter().eq(b.iter()) && b.iter().eq(c.iter()), "seed {seed}");
        assert_eq!(
            (a.digests().root(), b.digests().root()),
            (b.digests().root(), c.digests().root())
        );
        let verdicts: u64 = a.iter().map(ReplicatedFinding::verdicts).sum();
        assert!(verdicts > 0);
    }
}

/// No message exceeds the 4 MiB frame limit, regardless of record size.
#[test]
fn messages_with_largest_records_fit_in_a_frame() {
    let large = |n: u32| {
        let mut record = record(n, 1, 1);
        let text = |k: usize| format!("{n}-{k}-{}", "x".repeat(limits::MAX_TEXT_BYTES - 20)).into();
        (0..SAMPLE_SIZE)
            .for_each(|k| _ = (record.targets.add(&text(k)), record.rules.add(&text(k))));
        (0..64)
            .for_each(|k| _ = record.merge_count(SourceCount { segment: k, ..record.counts()[0] }));
        record
    };
    // Small records inflate the hash and request lists; large ones inflate the payload.
    let small = |from: u32| (from..from + 150_000).map(|n| record(n, 1, 1));
    let mut a = state((0..2_000).map(large).chain(small(200_000)));
    let mut b = state((5_000..7_000).map(large).chain(small(400_000)));
    let (mut exchanges, mut largest) = (0, 0);
    while a.digests() != b.digests() {
        let cost = exchange(&mut a, &mut b);
        largest = largest.max(cost.largest);
        exchanges += 1;
        assert!(exchanges < 100, "{cost:?}");
    }
    assert!((1 << 20..3 << 20).contains(&largest), "{largest}");
    assert_eq!(a.len(), 304_000);
}

/// A full replica counts dropped records and requests none, but still updates known findings.
#[test]
fn full_replica_drops_new_records_but_updates_known_ones() {
    let small = ReplicaLimits { records: 100, ..ReplicaLimits::default() };
    let mut a = FindingReplica::with_limits([1; 32], small);
    (0..100).for_each(|n| assert_eq!(a.merge_local(record(n, 1, 1)).unwrap(), MergeOutcome::New));
    assert_eq!(a.merge_local(record(100, 1, 1)).unwrap(), MergeOutcome::Full);
    assert!(a.is_full() && a.dropped() == 1);
    let mut b = state((0..300).map(|n| record(n, 2, 1)));
    exchange(&mut b, &mut a);
    exchange(&mut a, &mut b);
    assert_eq!((a.len(), b.len()), (100, 300));
    assert!(a.iter().all(|r| r.verdicts() == 2 && b.get(r.id) == Some(r)));
    assert!(a.dropped() > 1);
    // The byte limit also applies, with headroom for triage updates.
    let bytes = a.bytes();
    let mut c =
        FindingReplica::with_limits([1; 32], ReplicaLimits { bytes, ..ReplicaLimits::default() });
    a.iter().for_each(|r| assert_eq!(c.merge_local(r.clone()).unwrap(), MergeOutcome::New));
    assert_eq!(c.merge_local(record(400, 1, 1)).unwrap(), MergeOutcome::Full);
    let triage = TriageUpdate { status: Some(TriageStatus::Closed), ..TriageUpdate::default() };
    let stamp = Stamp { counter: 1, ..Stamp::default() };
    assert_eq!(c.apply_triage(record(1, 1, 1).id, &triage, stamp).unwrap(), MergeOutcome::Updated);
    assert!(c.bytes() > bytes);
}

#[test]
fn malicious_messages_change_nothing() {
    let mut a = state((0..50).map(|n| record(n, 1, 1)));
    let before = a.digests().clone();
    let mut clock = HybridClock::new(Replica::default(), Stamp::default());
    let mut forged = record(1, 1, 9);
    forged.id = FindingId(3);
    let bucket_id = BucketId { partition: 0, bucket: 0 };
    let lies = [
        SyncMessage::Partitions(vec![]),
        SyncMessage::Partitions(vec![1; 100_000]),
        SyncMessage::Buckets(vec![(3, vec![]), (3, vec![1; 5]), (3, vec![2; 700])]),
        SyncMessage::Hashes(vec![(bucket_id, vec![1, 1]), (bucket_id, vec![])]),
        SyncMessage::Records { records: vec![forged], wanted: vec![(bucket_id, 1); 100] },
    ];
    for lie in lies {
        let outcome = respond(&mut a, &mut clock, Timestamp::from_micros(0), lie);
        assert_eq!(outcome.repaired, 0);
    }
    assert_eq!(a.digests(), &before);
}
