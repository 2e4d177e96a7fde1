//! Tests of the objects in a bucket.

use super::{NOW, encode, open, rows};
use crate::catalog::Catalog;
use crate::fanout::assign;
use crate::frame::JournalKind;
use crate::segment::SegmentInfo;
use crate::segment::partition::MAX_PARTITIONS;
use crate::upload::{Object, Upload};
use erasure::{Erasures, Subject};
use std::path::Path;
use std::sync::Arc;

fn record(channel: &str, day: u32, user: &str) -> String {
    let time = format!("2026-01-{day:02}T08:00:00Z");
    let fields = serde_json::json!({
        "EventTime": time, "EventID": 7, "Channel": channel, "TargetUserName": user,
    });
    format!("{fields}\n")
}

fn interleaved_log() -> String {
    record("Security", 2, "ann")
        + &record("System", 2, "ben")
        + &record("Security", 2, "cid")
        + &record("Security", 3, "mallory")
}

fn sealed(dir: &Path, log: &str) -> Catalog {
    let catalog = open(dir);
    let (frames, _) = encode(log.as_bytes(), false);
    catalog.append(&frames, JournalKind::Analyzed, NOW).unwrap();
    catalog.close_journals();
    assert_eq!(catalog.seal_next(), Ok(true));
    catalog
}

fn infos(catalog: &Catalog) -> Vec<SegmentInfo> {
    catalog.select_all(|entry| Some(entry.info.clone()))
}

fn prepare(catalog: &Catalog) -> Upload {
    Upload::prepare(catalog, &infos(catalog)[0], Some("acme")).unwrap()
}

/// Copies objects into the archive at `dir`, as an operator does.
fn restore(dir: &Path, objects: &[Object]) -> Catalog {
    std::fs::create_dir_all(dir).unwrap();
    for Object { key, content } in objects {
        std::fs::write(dir.join(Path::new(key).file_name().unwrap()), content).unwrap();
    }
    let catalog = open(dir);
    assert!(catalog.problems().is_empty(), "{:?}", catalog.problems());
    catalog
}

fn texts(catalog: &Catalog) -> Vec<String> {
    rows(catalog).into_iter().map(|row| row.raw).collect()
}

#[test]
fn segment_is_split_by_log_and_day() {
    let temp = tempfile::tempdir().unwrap();
    let catalog = sealed(temp.path(), &interleaved_log());
    let objects = prepare(&catalog).current;

    let expected = ["security/day=2026-01-02", "security/day=2026-01-03", "system/day=2026-01-02"];
    assert_eq!(
        Vec::from_iter(objects.iter().map(|object| object.key.rsplit_once('/').unwrap().0)),
        expected.map(|end| format!("events/tenant=acme/site=eu/log={end}"))
    );
    assert_eq!(texts(&restore(&temp.path().join("restored"), &objects)), texts(&catalog));
}

#[test]
fn restored_parts_are_searched_once_beside_their_copies_and_their_segment() {
    let temp = tempfile::tempdir().unwrap();
    let catalog = sealed(temp.path(), &interleaved_log());
    let parts = infos(&restore(&temp.path().join("restored"), &prepare(&catalog).current));

    for (restored, other) in [(&parts[..], parts.clone()), (&parts[..1], infos(&catalog))] {
        let tasks = assign(vec![("eu-1", restored.to_vec()), ("eu-2", other)]);
        assert!(tasks.values().flatten().all(|task| task.only.is_none()));
        assert_eq!(tasks.values().flatten().map(|task| task.rows).sum::<u64>(), 4);
    }
}

#[test]
fn erasure_empties_a_part_that_was_uploaded_before_a_crash() {
    let temp = tempfile::tempdir().unwrap();
    let bucket = temp.path().join("bucket");
    restore(&bucket, &prepare(&sealed(temp.path(), &interleaved_log())).current);

    let catalog = open(temp.path());
    catalog.set_erasures(Arc::new(Erasures::only(&Subject::new("mallory").unwrap())));
    assert_eq!(catalog.erase_next(), Ok(true));
    assert_eq!(texts(&catalog).len(), 3);

    let upload = prepare(&catalog);
    restore(&bucket, &upload.current);
    assert_eq!(texts(&restore(&bucket, &upload.emptied)), texts(&catalog));
}

#[test]
fn flood_of_logs_makes_a_bounded_number_of_objects_with_all_records() {
    let temp = tempfile::tempdir().unwrap();
    let flood: String =
        (0..MAX_PARTITIONS + 9).map(|number| record(&format!("a{number}"), 2, "eve")).collect();
    let catalog = sealed(temp.path(), &(flood + &interleaved_log()));
    let objects = prepare(&catalog).current;

    assert_eq!(objects.len(), MAX_PARTITIONS + 1);
    assert!(objects.iter().any(|object| object.key.contains("log=security/day=2026-01-02")));
    assert_eq!(texts(&restore(&temp.path().join("restored"), &objects)), texts(&catalog));
}

#[test]
fn segment_of_version_1_keeps_its_key() {
    let temp = tempfile::tempdir().unwrap();
    let content = include_bytes!("../../fixtures/1.parquet");
    std::fs::write(temp.path().join("1.parquet"), content).unwrap();

    let [object] = &prepare(&open(temp.path())).current[..] else { panic!("it was split") };
    assert_eq!(object.key, "tenants/acme/eu-1/1.parquet");
    assert_eq!(object.content, content);
}
