//! Compares the encoding of every record kind with `tests/golden/records.txt`. A change to the
//! encoding needs a new version byte and a migration.

use super::*;
use crate::record::seal;
use crate::sim::SimDisk;
use crate::tables::{bundles, counts, examples, exceptions, findings, labels, ledger};
use crate::{BundleEntry, Store};
use domain::Classification::{self, FalsePositive, TruePositive};
use domain::Label;
use domain::exception::{Exception, SuppressionCounts};

const GOLDEN: &str = include_str!("../../tests/golden/records.txt");

fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|b| format!("{b:02x}")).collect()
}

fn label(finding: &Finding, classification: Classification) -> Label {
    Label {
        finding: finding.id,
        class: finding.class,
        classification,
        given: Timestamp::from_micros(7),
        examples: vec![example()],
    }
}

fn exception(reason: &str) -> Exception {
    Exception {
        host: Some("10.0.0.5".into()),
        rules: ["scan".into()].into(),
        reason: reason.into(),
        until: Timestamp::from_micros(9),
        ..Exception::default()
    }
}

const fn suppressed(last: i64) -> SuppressionCounts {
    SuppressionCounts { verdicts: 2, partly: 1, last: Timestamp::from_micros(last) }
}

#[test]
fn stored_license_does_not_reveal_the_url_of_its_source() {
    let store = Store::with_backend(SimDisk::new(1).backend()).unwrap();
    let licenses =
        ["as stated by https://a.example/rules.zip?token=hunter2", "https://a.example/DRL"];
    let mut stored = example();
    stored.verdict.rules[0].fields =
        Vec::from(licenses.map(|text| ("license".into(), text.into())));
    let mut commit = one_of_each();
    let id = commit.examples[0].0;
    commit.examples = vec![(id, 0, stored)];
    store.commit(&commit).unwrap();

    let read = store.view().unwrap().examples(id).unwrap().remove(0);

    let shown: Vec<&str> = read.verdict.rules[0].fields.iter().map(|(_, text)| &**text).collect();
    assert_eq!(shown, ["as stated by the rule's publisher", "https://a.example/DRL"]);
}

#[test]
fn exceptions_are_replaced_and_removed_with_their_counts() {
    let disk = SimDisk::new(4);
    let store = Store::with_backend(disk.backend()).unwrap();
    let view = || store.view().unwrap();
    store.put_exception(&exception("known")).unwrap();
    store.put_exception(&exception("still known")).unwrap();
    assert_eq!(view().exceptions().unwrap(), [exception("still known")]);
    let id = exception("").id();
    for last in [5, 3] {
        store
            .commit(&Commit { suppressed: [(id, suppressed(last))].into(), ..Commit::default() })
            .unwrap();
    }
    let sum = SuppressionCounts { verdicts: 4, partly: 2, last: Timestamp::from_micros(5) };
    assert_eq!(view().suppressed().unwrap(), [(id, sum)].into());
    assert!(store.remove_exception(id).unwrap());
    assert!(!store.remove_exception(id).unwrap());
    assert!(view().exceptions().unwrap().is_empty() && view().suppressed().unwrap().is_empty());
}

#[test]
fn record_encodings_match_golden_file() {
    let bundle = BundleEntry {
        version: 4,
        hash: [7; 32],
        metadata: "{}".into(),
        created: Timestamp::default(),
    };
    let records = [
        ("threat", seal(findings::VERSION, b"k", &finding(4, 3)).unwrap()),
        ("example", seal(examples::VERSION, b"k", &example()).unwrap()),
        ("count", seal(counts::VERSION, b"k", &(10u64, 3u64)).unwrap()),
        ("ledger", seal(ledger::VERSION, b"k", &entry("run1/a", 0, 10, 2)).unwrap()),
        ("bundle", seal(bundles::VERSION, b"k", &bundle).unwrap()),
        ("label", seal(labels::VERSION, b"k", &label(&finding(4, 3), FalsePositive)).unwrap()),
        ("exception", seal(exceptions::VERSION, b"k", &exception("known")).unwrap()),
        ("hidden", seal(exceptions::SUPPRESSED_VERSION, b"k", &suppressed(3)).unwrap()),
    ];
    let actual: String = records.iter().map(|(n, b)| format!("{n} {}\n", hex(b))).collect();
    if std::env::var_os("UPDATE_GOLDEN").is_some() {
        let path = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/golden/records.txt");
        std::fs::write(path, &actual).unwrap();
    } else {
        assert_eq!(actual, GOLDEN, "raise the record's version, add a migration, UPDATE_GOLDEN=1");
    }
}

#[test]
fn labels_are_replaceable_and_outlive_their_finding() {
    let disk = SimDisk::new(3);
    let store = Store::with_backend(disk.backend()).unwrap();
    let findings = [finding(1, 5), finding(2, 5)];
    store.commit(&Commit { findings: findings.to_vec(), ..Commit::default() }).unwrap();
    let labels = || store.view().unwrap().labels().unwrap();
    let [first, second] = &findings;
    store.put_label(&label(first, TruePositive)).unwrap();
    store.put_label(&label(second, FalsePositive)).unwrap();
    store.put_label(&label(first, FalsePositive)).unwrap();
    assert_eq!(labels().len(), 2);
    store.commit(&Commit { remove_findings: vec![first.id], ..Commit::default() }).unwrap();
    assert!(store.remove_label(second.id).unwrap());
    assert!(!store.remove_label(second.id).unwrap());
    assert_eq!(labels(), [label(first, FalsePositive)]);
}

#[test]
fn idle_ledger_shrinks_and_is_then_deleted() {
    let dir = tempfile::tempdir().unwrap();
    let store = Store::open(&dir.path().join("state.redb")).unwrap();
    let append = |source: &str, end: u64| {
        let ledger = vec![entry(source, end - 1, end, 1)];
        store.commit(&Commit { ledger, ..Commit::default() }).unwrap();
    };
    let expire_on_day = |day: u64| {
        append("active", day + 1);
        store.expire_ledgers(Timestamp::default().plus_secs(day as f64 * 86_400.0)).unwrap();
        store.view().unwrap().ledger("ended").unwrap()
    };
    (1..=300).for_each(|end| append("ended", end));

    assert_eq!(expire_on_day(0).entries.len(), 300);
    let folded = expire_on_day(8);
    assert_eq!((folded.entries.len(), folded.events(), folded.end()), (0, 300, 300));
    expire_on_day(401);

    let view = store.view().unwrap();
    assert_eq!(view.ledger_sources().unwrap(), ["active"]);
    assert_eq!(view.ledger("active").unwrap().entries.len(), 3);
    assert_eq!(view.checkpoint_names("").unwrap().len(), 1);
}
