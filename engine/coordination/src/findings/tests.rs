use super::*;
use crate::clock::Replica;
use domain::entity::Entity;
use domain::{FindingClass, Host, Severity};
use proptest::prelude::*;

const HOUR: i64 = 3_600_000_000;

/// Returns the record of finding `n` with a single verdict.
pub(super) fn fresh(n: u8, at: i64) -> ReplicatedFinding {
    let seen = Timestamp::from_micros(i64::from(n) * HOUR + at);
    let mut finding = finding_for(Entity::Host(Host::parse(&format!("10.0.0.{n}"))));
    finding.id = FindingId::new(&finding.entity, finding.class, seen.hour());
    (finding.first_seen, finding.last_seen) = (seen, seen);
    ReplicatedFinding::from_finding(
        &finding,
        SourceCount { source: 1, segment: 0, offset: 0, verdicts: 1 },
    )
}

fn finding_for(entity: Entity) -> domain::Finding {
    let (class, seen) = (FindingClass::Scan, Timestamp::from_micros(0));
    domain::Finding {
        id: FindingId::new(&entity, class, seen.hour()),
        entity,
        class,
        technique: None,
        severity: Severity::Low,
        score: 1.0,
        first_seen: seen,
        last_seen: seen,
        count: 1,
        targets: Default::default(),
        rules: Default::default(),
        voters: BTreeMap::new(),
        missing: BTreeMap::new(),
        labels: Default::default(),
    }
}

#[test]
fn noisy_sender_overflows_and_leaves_room() {
    use crate::test_bench::record;
    let limits = ReplicaLimits { records: 4_000, ..ReplicaLimits::default() };
    let mut state = FindingReplica::with_limits([1; 32], limits);
    (0..5_000).for_each(|n| _ = state.merge_local(record(n, 1, 1)).unwrap());
    assert_eq!((state.len(), state.overflowed(), state.dropped()), (3_001, 2_000, 0));
    assert_eq!(state.iter().filter(|record| record.entity.is_crowd()).count(), 1);
    let (other_sender, stored) = (record(9_000, 2, 1), record(9_001, 1, 1));
    state.merge_local(other_sender.clone()).unwrap();
    state.restore(stored.clone(), 1).unwrap();
    assert!(state.get(other_sender.id).is_some() && state.get(stored.id).is_some());
}

/// Generates records of a few findings that vary in every field and have unique stamps.
fn records(max_len: usize) -> impl Strategy<Value = Vec<ReplicatedFinding>> {
    let one = (
        (0u8..4, 0i64..100, 0usize..5, 0f32..9.0, prop::option::of("T1[0-9]{3}")),
        prop::collection::vec((0u64..3, 0u64..2, 0u64..50, 1u64..9), 0..4),
        prop::collection::vec(0u16..40, 0..30),
        prop::option::of((0u8..3, 0i64..9, any::<bool>())),
    );
    prop::collection::vec(one, 1..max_len).prop_map(|all| {
        let made = all.into_iter().zip(0u32..).map(|((basic, counts, targets, triage), number)| {
            let (n, at, severity, score, technique) = basic;
            let mut record = fresh(n, at);
            record.severity = Severity::ALL[severity];
            record.score = score;
            record.technique = technique.map(Into::into);
            record.voters = 1 << (at % 5);
            for (source, segment, offset, verdicts) in counts {
                // The count is tied to the offset, as it is when a log is reread.
                let verdicts = offset * 10 + verdicts % 2;
                record.merge_count(SourceCount { source, segment, offset, verdicts });
            }
            for target in targets {
                record.targets.add(&target.to_string().into());
            }
            if let Some((status, wall, given)) = triage {
                let mut handling = TriageState::default();
                let status = [TriageStatus::Open, TriageStatus::InProgress, TriageStatus::Closed]
                    [usize::from(status)];
                handling.status.set(status, stamp(wall, number));
                if given {
                    handling.assignee.set(Some("ann".into()), stamp(wall, number));
                }
                record.merge_triage(&handling);
            }
            record
        });
        made.collect()
    })
}

pub(super) fn stamp(wall: i64, counter: u32) -> Stamp {
    Stamp { wall: Timestamp::from_micros(wall), counter, replica: Replica::default() }
}

fn state(records: impl IntoIterator<Item = ReplicatedFinding>) -> FindingReplica {
    let mut state = FindingReplica::new([7; 32]);
    for record in records {
        state.merge_local(record).unwrap();
    }
    state
}

proptest! {
    #[test]
    fn finding_is_closed_only_if_its_last_closing_knew_its_severity(all in records(30)) {
        let decided_at = |record: &ReplicatedFinding| record.triage()?.status.stamp();

        for merged in state(all.clone()).iter() {
            let copies = all.iter().filter(|record| record.id == merged.id);
            let last = copies.max_by_key(|record| decided_at(record)).unwrap();
            let is_covered =
                last.status() == TriageStatus::Closed && last.severity == merged.severity;
            prop_assert_eq!(merged.status() == TriageStatus::Closed, is_covered);
        }
    }

    #[test]
    fn finding_is_closed_only_if_its_closing_knew_its_victims(
        copies in prop::collection::vec(prop::collection::btree_set(0..3_u8, 0..3), 1..5),
        closed in any::<prop::sample::Index>(),
    ) {
        let mut records = vec![fresh(0, 0); copies.len()];
        for (record, victims) in records.iter_mut().zip(&copies) {
            record.severity = Severity::Critical;
            for victim in victims {
                record.targets.add(&format!("account {victim}").into());
            }
        }
        closed.get_mut(&mut records).close(stamp(1, 0));

        let is_covered = copies.iter().all(|victims| victims.is_subset(closed.get(&copies)));
        let is_closed = state(records).iter().all(|merged| merged.status() == TriageStatus::Closed);
        prop_assert_eq!(is_closed, is_covered);
    }

    #[test]
    fn join_is_commutative_associative_and_idempotent(all in records(3)) {
        let [a, b, c] = [0, 1, 2].map(|i| {
            let mut record = all[i % all.len()].clone();
            // Make all three records belong to one finding.
            let base = fresh(0, record.first_seen.micros() % HOUR);
            (record.id, record.entity, record.first_seen, record.last_seen) =
                (base.id, base.entity, base.first_seen, base.last_seen);
            record
        });
        let join = |x: &ReplicatedFinding, y: &ReplicatedFinding| {
            let mut joined = x.clone();
            let changed = joined.join(y).unwrap();
            assert_eq!(changed, joined != *x, "{x:?} {y:?}");
            joined
        };
        let bytes = |r: &ReplicatedFinding| r.encode().unwrap();
        prop_assert_eq!(bytes(&join(&a, &b)), bytes(&join(&b, &a)));
        prop_assert_eq!(bytes(&join(&join(&a, &b), &c)), bytes(&join(&a, &join(&b, &c))));
        prop_assert_eq!(bytes(&join(&a, &a)), bytes(&a));
        prop_assert_eq!(ReplicatedFinding::decode(&bytes(&join(&a, &b))).unwrap(), join(&a, &b));
    }

    /// The same records produce the same state despite duplication and reordering.
    #[test]
    fn replicas_converge_despite_duplication_and_reordering(
        all in records(20),
        order in prop::collection::vec(any::<prop::sample::Index>(), 0..40),
    ) {
        let once = state(all.clone());
        let mut twice = state(order.iter().map(|i| i.get(&all).clone()));
        for record in all.iter().rev() {
            twice.merge_local(record.clone()).unwrap();
        }
        prop_assert!(once.iter().eq(twice.iter()));
        prop_assert_eq!(once.digests(), twice.digests());
        // The incremental digests match a full recomputation.
        let mut recomputed = Digests::default();
        for record in once.iter() {
            recomputed.toggle(BucketId::from_id(record.id), hash(&[7; 32], record).unwrap().0);
        }
        prop_assert_eq!(once.digests(), &recomputed);
    }

    #[test]
    fn decoding_arbitrary_bytes_does_not_panic(bytes: Vec<u8>) {
        let _ = ReplicatedFinding::decode(&bytes);
    }

    #[test]
    fn bit_flip_yields_valid_record_or_error(at: prop::sample::Index, bit in 0u8..8) {
        let mut bytes = fresh(1, 5).encode().unwrap();
        bytes[at.index(fresh(1, 5).encode().unwrap().len())] ^= 1 << bit;
        if let Ok(record) = ReplicatedFinding::decode(&bytes) {
            prop_assert!(state([fresh(1, 5)]).merge_local(record).is_ok());
        }
    }
}

#[test]
fn rereading_log_does_not_double_count() {
    let mut record = fresh(0, 0);
    let count = |offset, verdicts| SourceCount { source: 1, segment: 0, offset, verdicts };
    assert!(record.merge_count(count(100, 7)));
    assert!(!record.merge_count(count(50, 3)) && !record.merge_count(count(100, 7)));
    assert!(record.merge_count(SourceCount { source: 2, ..count(10, 2) }));
    assert_eq!(record.verdicts(), 9);
}

#[test]
fn invalid_record_is_rejected_without_effect() {
    let mut state = state([fresh(1, 0)]);
    let before = state.digests().clone();
    let corrupted = |corrupt: fn(&mut ReplicatedFinding)| {
        let mut record = fresh(1, 7);
        corrupt(&mut record);
        record
    };
    let cases: [(fn(&mut ReplicatedFinding), &str); 6] = [
        (|r| r.id = FindingId(5), "has the ID of another"),
        (|r| r.entity = Entity::Host(Host::parse("10.0.0.9")), "has the ID of another"),
        (|r| r.score = f32::NAN, "score"),
        (|r| r.score = -1.0, "score"),
        (|r| r.last_seen = Timestamp::from_micros(0), "before first seen"),
        (|r| r.last_seen = r.last_seen.plus_secs(7_200.0), "another hour"),
    ];
    for (corrupt, reason) in cases {
        let error = state.merge_local(corrupted(corrupt)).unwrap_err().to_string();
        assert!(error.contains(reason), "{error}");
    }
    assert_eq!(state.digests(), &before);
    // A triage update from the future would win every conflict until then.
    let mut record = fresh(1, 0);
    let mut triage = TriageState::default();
    triage.status.set(TriageStatus::Closed, stamp(61_000_001, 0));
    record.merge_triage(&triage);
    let mut clock = HybridClock::new(Replica::default(), Stamp::default());
    let now = Timestamp::from_micros(1);
    assert!(state.merge_remote(record.clone(), &mut clock, now).is_err());
    assert_eq!(state.digests(), &before);
    // A rejected record does not advance the clock.
    let mut forged = record.clone();
    forged.id = FindingId(5);
    assert!(state.merge_remote(forged, &mut clock, now.plus_secs(2.0)).is_err());
    assert_eq!(clock.tick(now).wall, now);
    assert_eq!(
        state.merge_remote(record, &mut clock, now.plus_secs(2.0)).unwrap(),
        MergeOutcome::Updated
    );
}

#[test]
fn changes_are_sent_once_in_batches() {
    let mut state = state((1..=3).map(|n| fresh(n, 0)));
    assert_eq!((state.take_unsent(2, usize::MAX).len(), state.unsent()), (2, 1));
    assert_eq!(state.take_unsent(2, usize::MAX).len(), 1);
    assert_eq!(state.merge_local(fresh(1, 0)).unwrap(), MergeOutcome::Unchanged);
    assert!(state.take_unsent(2, usize::MAX).is_empty(), "unchanged records are not pushed");
    assert_eq!(state.merge_local(fresh(1, 9)).unwrap(), MergeOutcome::Updated);
    assert_eq!(state.take_unsent(2, usize::MAX).len(), 1);
}

#[test]
fn remote_record_is_persisted_but_not_forwarded() {
    let mut state = state([fresh(1, 0)]);
    let mut clock = HybridClock::new(Replica::default(), Stamp::default());
    state.merge_remote(fresh(2, 0), &mut clock, Timestamp::from_micros(0)).unwrap();
    state.restore(fresh(3, 0), 2).unwrap();
    assert_eq!((state.len(), state.unsent(), state.dirty()), (3, 1, 2));
    let mut stored = Vec::new();
    state.take_dirty(|record, _| stored.push(record.id));
    stored.sort_unstable();
    let mut expected = [fresh(1, 0).id, fresh(2, 0).id];
    expected.sort_unstable();
    assert_eq!((&stored[..], state.dirty()), (&expected[..], 0));
    // A batch is limited by bytes, but always contains at least one record.
    state.merge_local(fresh(2, 9)).unwrap();
    assert_eq!((state.take_unsent(9, 1).len(), state.take_unsent(9, 1).len()), (1, 1));
}

#[test]
fn triage_update_changes_only_given_fields() {
    let mut state = state([fresh(1, 0)]);
    let id = fresh(1, 0).id;
    let update = TriageUpdate { status: Some(TriageStatus::InProgress), ..TriageUpdate::default() };
    let update = TriageUpdate { assignee: Some(Some("ann".into())), ..update };
    assert_eq!(state.apply_triage(id, &update, stamp(5, 0)).unwrap(), MergeOutcome::Updated);
    let escalation =
        TriageUpdate { severity: Some(Some(Severity::Critical)), ..TriageUpdate::default() };
    state.apply_triage(id, &escalation, stamp(6, 0)).unwrap();
    let record = state.get(id).unwrap();
    assert_eq!(
        (record.status(), record.effective_severity()),
        (TriageStatus::InProgress, Severity::Critical)
    );
    assert_eq!(record.triage().unwrap().assignee.get(), Some(&Some("ann".into())));
    assert_eq!(record.triage().unwrap().status.stamp(), Some(stamp(5, 0)));
    assert_eq!(
        state.apply_triage(id, &TriageUpdate::default(), stamp(7, 0)).unwrap(),
        MergeOutcome::Unchanged
    );
    let back = TriageUpdate { severity: Some(None), ..TriageUpdate::default() };
    state.apply_triage(id, &back, stamp(8, 0)).unwrap();
    assert_eq!(state.get(id).unwrap().effective_severity(), Severity::Low);
    assert!(matches!(
        state.apply_triage(FindingId(4), &update, stamp(9, 0)),
        Err(Error::Unknown { .. })
    ));
    let long =
        TriageUpdate { assignee: Some(Some("x".repeat(300).into())), ..TriageUpdate::default() };
    assert!(matches!(state.apply_triage(id, &long, stamp(9, 0)), Err(Error::Invalid { .. })));
}

#[test]
fn long_texts_are_truncated_and_long_entities_rejected() {
    let mut finding = finding_for(Entity::User("bob".into()));
    let long = "é".repeat(limits::MAX_TEXT_BYTES);
    finding.targets.add(&long, 1);
    finding.technique = Some((&*long).into());
    let count = SourceCount { source: 1, segment: 0, offset: 0, verdicts: 1 };
    let record = ReplicatedFinding::from_finding(&finding, count);
    let stored = record.targets.iter().next().unwrap();
    assert!(stored.len() <= limits::MAX_TEXT_BYTES && long.starts_with(&**stored));
    assert!(record.validate(None).is_ok());
    let endless = finding_for(Entity::User("x".repeat(limits::MAX_ENTITY_BYTES + 1).into()));
    assert!(state([]).merge_local(ReplicatedFinding::from_finding(&endless, count)).is_err());
}

proptest! {
    #[test]
    fn replicas_converge_whenever_they_erase(all in records(24), turns in [0..25u8, 0..25u8]) {
        let at = Timestamp::from_micros(9 * HOUR);
        let target = all.iter().flat_map(|it| it.targets.iter()).find(|it| it.len() >= 3);
        let subject = |name| erasure::Subject::new(name).unwrap();
        let erasure = |name| erasure::Erasure { subject: subject(name), at, until: at };
        let names = ["10.0.0.1"].into_iter().chain(target.map(|it| it.as_str()));
        let erasures = Arc::new(Erasures::new(&Vec::from_iter(names.map(erasure)), []));
        let mut replicas = turns.map(|turn| {
            let mut state = FindingReplica::new([1; 32]);
            let (before, after) = all.split_at(all.len().min(turn.into()));
            before.iter().for_each(|it| _ = state.merge_local(it.clone()).unwrap());
            state.set_erasures(Arc::clone(&erasures));
            state.erase(FindingId(0), FindingId(u128::MAX));
            after.iter().for_each(|it| _ = state.merge_local(it.clone()).unwrap());
            state
        });
        for (from, to) in [(0, 1), (1, 0)] {
            let sent: Vec<_> = replicas[from].iter().cloned().collect();
            sent.into_iter().for_each(|it| _ = replicas[to].merge_local(it).unwrap());
        }
        prop_assert_eq!(replicas[0].digests().root(), replicas[1].digests().root());
        for record in replicas[0].iter() {
            let names = record.targets.iter().map(ToString::to_string);
            let names = names.chain([record.entity.to_string()]);
            prop_assert!(!erasures.covers(names, record.first_seen));
        }
    }
}
