//! Tests that committed data is read back in order, within limits, and without double counting.

use super::*;
use crate::limits::{LEDGER_FOLD_ENTRIES, MAX_LEDGER_ENTRIES, MAX_PREFIX_MATCHES};
use crate::sim::SimDisk;
use crate::tables::findings;
use crate::{
    BundleEntry, CommitOutcome, EntityPage, Error, FindingKey, FindingOrder, FindingQuery, Store,
};
use proptest::prelude::*;

fn store() -> Store {
    Store::with_backend(SimDisk::new(1).backend()).unwrap()
}

#[test]
fn every_record_kind_survives_restart() {
    let disk = SimDisk::new(1);
    let s = Store::with_backend(disk.backend()).unwrap();
    let c = one_of_each();
    assert_eq!(s.commit(&c).unwrap(), CommitOutcome::default());
    let bundle = BundleEntry {
        version: 4,
        hash: [0; 32],
        metadata: "{}".into(),
        created: Timestamp::default(),
    };
    let hash = s.put_bundle(bundle.clone(), b"weights").unwrap();
    assert_eq!(s.incarnation(), 1);
    s.close().unwrap();

    let s = Store::with_backend(disk.backend()).unwrap();
    assert_eq!(s.incarnation(), 2);
    let v = s.view().unwrap();
    let id = c.findings[0].id;
    assert_eq!(v.checkpoint("source/a").unwrap().unwrap(), b"position 10");
    assert_eq!(v.checkpoint_names("source/").unwrap(), ["source/a"]);
    assert_eq!(v.checkpoint_names("x").unwrap(), [""; 0]);
    assert_eq!(v.finding(id).unwrap().as_ref(), Some(&c.findings[0]));
    assert_eq!(v.findings(&FindingQuery::default()).unwrap(), c.findings);
    assert_eq!(v.examples(id).unwrap(), [example(), example()]);
    assert_eq!(v.counts(id).unwrap(), c.counts);
    assert_eq!(v.ledger("run1/a").unwrap().entries, c.ledger);
    assert_eq!(v.ledger_sources().unwrap(), ["run1/a"]);
    assert_eq!(v.blob(hash).unwrap().unwrap(), b"weights");
    assert_eq!(v.bundles().unwrap().pop(), Some(BundleEntry { hash, ..bundle }));
    assert_eq!(v.schema().unwrap(), 1);
}

#[test]
fn view_ignores_later_commits() {
    let s = store();
    let before = s.view().unwrap();
    s.commit(&one_of_each()).unwrap();
    assert_eq!(before.finding_count().unwrap(), 0);
    assert_eq!(s.view().unwrap().finding_count().unwrap(), 1);
}

#[test]
fn replayed_commit_is_idempotent() {
    let s = store();
    let mut c = one_of_each();
    s.commit(&c).unwrap();
    assert_eq!(
        s.commit(&c).unwrap(),
        CommitOutcome { stale_counts: 1, stale_ledger: 1, evicted: 0 }
    );
    c.counts[0].offset = 20;
    c.counts[0].count = 5;
    c.ledger[0] = entry("run1/a", 10, 20, 2);
    assert_eq!(s.commit(&c).unwrap(), CommitOutcome::default());
    let v = s.view().unwrap();
    assert_eq!(v.counts(c.findings[0].id).unwrap()[0].count, 5);
    assert_eq!(v.ledger("run1/a").unwrap().events(), 4);
}

#[test]
fn rejected_commit_writes_nothing() {
    let s = store();
    s.commit(&one_of_each()).unwrap();
    let overlap = Commit {
        checkpoints: vec![("source/a".into(), b"position 15".to_vec())],
        ledger: vec![entry("run1/a", 5, 15, 2)],
        ..Commit::default()
    };
    assert!(matches!(s.commit(&overlap), Err(Error::Overlap { accounted: 10, .. })));
    let id = finding(4, 3).id;
    let out_of_range = Commit {
        checkpoints: overlap.checkpoints,
        examples: vec![(id, 256, example())],
        ..Commit::default()
    };
    assert!(matches!(s.commit(&out_of_range), Err(Error::Limit { found: 256, limit: 255, .. })));
    assert_eq!(s.view().unwrap().checkpoint("source/a").unwrap().unwrap(), b"position 10");
    // Neither error was fatal.
    s.commit(&Commit { durable: true, ..Commit::default() }).unwrap();
}

#[test]
fn newest_entity_state_wins_per_workload() {
    let s = store();
    let put = |entities: Vec<EntityState>| Commit { entities, ..Commit::default() };
    s.commit(&put(vec![entity(7, 3, 1), entity(7, 4, 1), entity(8, 3, 1)])).unwrap();
    s.commit(&put(vec![entity(7, 4, 2)])).unwrap();
    s.commit(&put(vec![entity(7, 4, 1)])).unwrap();
    let entities_of = |workload| {
        let mut all = Vec::new();
        s.view().unwrap().for_each_entity(workload, |state| all.push(state)).unwrap();
        all
    };
    assert_eq!(entities_of(7), [entity(7, 3, 1), entity(7, 4, 2)]);
    assert_eq!(entities_of(8), [entity(8, 3, 1)]);
    assert_eq!(entities_of(9), []);
    let page = |after, bytes| s.view().unwrap().entities(7, after, bytes).unwrap();
    assert_eq!(page(None, 1), EntityPage { states: vec![entity(7, 3, 1)], is_last: false });
    assert_eq!(page(Some((2, 3)), 1), EntityPage { states: vec![entity(7, 4, 2)], is_last: true });
    assert_eq!(page(Some((u8::MAX, u64::MAX)), 1), EntityPage { states: vec![], is_last: true });
    assert_eq!(page(None, 10_000).states.len(), 2);
    let removal = Commit {
        remove_entities: vec![entity(7, 3, 1).id(), entity(7, 99, 1).id()],
        ..Commit::default()
    };
    s.commit(&removal).unwrap();
    assert_eq!(entities_of(7), [entity(7, 4, 2)]);
    let mut large = entity(7, 5, 1);
    large.bytes = vec![0; crate::limits::MAX_ENTITY_BYTES + 1];
    assert!(matches!(s.commit(&put(vec![large])), Err(Error::Limit { .. })));
}

#[test]
fn removed_finding_leaves_no_counts_or_examples() {
    let s = store();
    let c = one_of_each();
    s.commit(&c).unwrap();
    let id = c.findings[0].id;
    s.commit(&Commit {
        remove_findings: vec![id, FindingId(1)],
        remove_checkpoints: vec!["source/a".into()],
        ..Commit::default()
    })
    .unwrap();
    let v = s.view().unwrap();
    assert_eq!(v.finding(id).unwrap(), None);
    assert!(v.findings(&FindingQuery::default()).unwrap().is_empty());
    assert!(v.counts(id).unwrap().is_empty() && v.examples(id).unwrap().is_empty());
    assert_eq!(v.checkpoint("source/a").unwrap(), None);
}

#[test]
fn packed_examples_can_be_read_and_extended() {
    let store = store();
    let id = FindingId(1);
    let numbered = |index: u32| (id, index, Example { raw: index.to_string(), ..example() });
    let stored = || Vec::from_iter(store.view().unwrap().examples(id).unwrap());
    let pack = Commit { pack_examples: vec![id, FindingId(2)], ..Commit::default() };

    store.commit(&Commit { examples: [0, 1].map(numbered).into(), ..Commit::default() }).unwrap();
    store.commit(&pack).unwrap();
    store.commit(&pack).unwrap();
    assert_eq!(stored(), [0, 1].map(|index| numbered(index).2));

    store.commit(&Commit { examples: vec![numbered(2)], ..Commit::default() }).unwrap();
    assert_eq!(stored(), [0, 1, 2].map(|index| numbered(index).2));
}

#[test]
fn eviction_selects_least_recently_seen() {
    let disk = SimDisk::new(2);
    let db = redb::Database::builder().create_with_backend(disk.backend()).unwrap();
    let txn = db.begin_write().unwrap();
    let all: Vec<Finding> = (0..9).map(|n| finding(8 - n, 1)).collect();
    findings::write(&txn, &all).unwrap();
    let oldest = |capacity| findings::oldest(&txn, capacity).unwrap();
    assert_eq!(oldest(9), []);
    assert_eq!(oldest(6), [0, 1, 2].map(|n| finding(n, 1).id));
    findings::remove(&txn, &oldest(6)).unwrap();
    assert_eq!(oldest(6), []);
    assert_eq!(oldest(5), [finding(3, 1).id]);
}

#[test]
fn ledger_folding_preserves_totals() {
    let s = store();
    let n = MAX_LEDGER_ENTRIES + 2 * LEDGER_FOLD_ENTRIES + 7;
    for part in (0..n).collect::<Vec<_>>().chunks(500) {
        let ledger = part.iter().map(|i| entry("s", i * 10, (i + 1) * 10, 3)).collect();
        s.commit(&Commit { ledger, ..Commit::default() }).unwrap();
    }
    let l = s.view().unwrap().ledger("s").unwrap();
    assert_eq!((l.events(), l.flagged(), l.end()), (3 * n, n, 10 * n));
    assert!(l.entries.len() as u64 <= MAX_LEDGER_ENTRIES + LEDGER_FOLD_ENTRIES);
    let folded = l.folded.unwrap();
    assert_eq!(folded.start, 0);
    assert_eq!(folded.end, l.entries[0].start);
    assert_eq!(folded.end % (10 * LEDGER_FOLD_ENTRIES), 0);
}

#[test]
fn blob_is_removed_with_its_last_bundle() {
    let s = store();
    let bundle = |version| BundleEntry {
        version,
        hash: [0; 32],
        metadata: "{}".into(),
        created: Timestamp::default(),
    };
    let hash = s.put_bundle(bundle(1), b"same").unwrap();
    assert_eq!(s.put_bundle(bundle(2), b"same").unwrap(), hash);
    assert_eq!(*blake3::hash(b"same").as_bytes(), hash);
    assert!(s.remove_bundle(2).unwrap());
    assert_eq!(s.view().unwrap().bundles().unwrap().pop().unwrap().version, 1);
    assert!(s.view().unwrap().blob(hash).unwrap().is_some());
    assert!(s.remove_bundle(1).unwrap() && !s.remove_bundle(1).unwrap());
    assert!(s.view().unwrap().blob(hash).unwrap().is_none());
    assert!(s.view().unwrap().bundles().unwrap().is_empty());
    let standalone = s.put_blob(b"alone").unwrap();
    assert!(s.remove_blob(standalone).unwrap() && !s.remove_blob(standalone).unwrap());
}

#[test]
fn ids_are_found_by_prefix() {
    let s = store();
    let findings: Vec<_> = (0..200).map(|n| finding(n, 1)).collect();
    s.commit(&Commit { findings: findings.clone(), ..Commit::default() }).unwrap();
    let v = s.view().unwrap();
    for t in &findings {
        let text = t.id.to_string();
        assert_eq!(v.finding_ids_with_prefix(&text).unwrap(), [t.id]);
        assert!(v.finding_ids_with_prefix(&text[..1]).unwrap().len() <= MAX_PREFIX_MATCHES);
        let found = v.finding_ids_with_prefix(&text[..6].to_uppercase()).unwrap();
        assert!(found.contains(&t.id) && found.iter().all(|f| f.to_string()[..6] == text[..6]));
    }
    for none in ["", "x", "+1", "é", &"0".repeat(33)] {
        assert!(v.finding_ids_with_prefix(none).unwrap().is_empty(), "{none}");
    }
}

fn sort_key(order: FindingOrder) -> impl Fn(&Finding) -> (i64, i64, u128) {
    move |t| match order {
        FindingOrder::MostSevere => (i64::from(t.severity.id()), t.last_seen.micros(), t.id.0),
        FindingOrder::Latest => (t.last_seen.micros(), i64::from(t.severity.id()), t.id.0),
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(24))]
    #[test]
    fn lists_are_sorted_filtered_and_paged(
        moves in proptest::collection::vec((0u32..30, 0usize..5, 0i64..6), 1..60),
        min_severity in 0usize..5, since in proptest::option::of(0i64..6),
        page in 1usize..7, latest: bool,
    ) {
        let s = store();
        let mut model = std::collections::BTreeMap::new();
        for (n, severity, time) in moves {
            let t = Finding {
                severity: Severity::ALL[severity],
                last_seen: Timestamp::from_micros(time),
                ..finding(n, 1)
            };
            s.commit(&Commit { findings: vec![t.clone()], ..Commit::default() }).unwrap();
            model.insert(t.id, t);
        }
        let order = if latest { FindingOrder::Latest } else { FindingOrder::MostSevere };
        let since = since.map(Timestamp::from_micros);
        let mut query = FindingQuery {
            order, severity: Severity::ALL[min_severity], since, after: None, limit: page,
        };
        let mut expected: Vec<Finding> = model.into_values()
            .filter(|t| t.severity >= query.severity && since.is_none_or(|s| t.last_seen >= s))
            .collect();
        expected.sort_by_key(sort_key(order));
        expected.reverse();
        let (v, mut got) = (s.view().unwrap(), Vec::new());
        loop {
            let part = v.findings(&query).unwrap();
            let Some(last) = part.last() else { break };
            prop_assert!(part.len() <= page);
            query.after = Some(FindingKey::from(last));
            got.extend(part);
        }
        prop_assert_eq!(got, expected);
    }
}
