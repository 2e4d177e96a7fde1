//! Tests of the objects in a bucket.

use super::{NOW, encode, rows};
use crate::adapters::bucket::{BucketError, Destination, Sizes};
use crate::catalog::Catalog;
use crate::fanout::assign;
use crate::frame::JournalKind;
use crate::inventory::{Day, Holder, Inventory, Page};
use crate::segment::SegmentInfo;
use crate::segment::partition::MAX_PARTITIONS;
use crate::segment::partition::PartitionColumns::{self, Kept, Renamed};
use crate::upload::{
    CommittedErasures, ErasureFence, Failure, Object, Upload, is_left_to_holders, send,
    split_export,
};
use erasure::{Erasures, Subject};
use parquet::file::reader::{FileReader as _, SerializedFileReader};
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;
use vault::{MasterKeys, Policy, Scope, Vault};

#[derive(Default)]
struct MemoryBucket {
    objects: RefCell<BTreeMap<String, Vec<u8>>>,
    /// Makes the writes of all keys with this text fail.
    refused: Option<&'static str>,
    columns: PartitionColumns,
}

impl Destination for MemoryBucket {
    async fn put(&self, key: &str, content: Vec<u8>) -> Result<(), BucketError> {
        if self.refused.is_some_and(|text| key.contains(text)) {
            return Err(BucketError::HttpClient { reason: "refused".into() });
        }
        self.objects.borrow_mut().insert(key.to_owned(), content);
        Ok(())
    }

    async fn find(&self, start: &str, end: &str) -> Result<Sizes, BucketError> {
        let found = self.below(start).into_iter().filter(|object| object.key.ends_with(end));
        Ok(found.map(|object| (object.key, object.content.len() as u64)).collect())
    }
}

impl MemoryBucket {
    async fn of(catalog: &Catalog) -> Self {
        let bucket = Self::default();
        bucket.update(catalog).await.unwrap();
        bucket
    }

    async fn update(&self, catalog: &Catalog) -> Result<(), Failure> {
        self.update_in_cluster(catalog, Some(catalog.known_erasures())).await
    }

    /// Uploads while a quorum confirms the erasures with this digest, if there is one.
    async fn update_in_cluster(
        &self,
        catalog: &Catalog,
        digest: Option<u64>,
    ) -> Result<(), Failure> {
        let committed: CommittedErasures = Box::new(move || Box::pin(async move { digest }));
        let fence = ErasureFence { known: catalog.known_erasures(), committed: &committed };
        for info in catalog.next_uploads(0) {
            let upload = Upload::new(catalog, info.clone(), None).unwrap();
            let outdated = upload.find_outdated(self).await?;
            send(self, upload.prepare(catalog, outdated, self.columns).unwrap(), &fence).await?;
            catalog.mark_uploaded(&info).unwrap();
        }
        assert_eq!(catalog.unchecked(), 0);
        Ok(())
    }

    fn below(&self, start: &str) -> Vec<Object> {
        let all = self.objects.borrow().clone();
        let objects = all.into_iter().map(|(key, content)| Object { key, content });
        objects.filter(|object| object.key.starts_with(start)).collect()
    }

    fn texts(&self, start: &str) -> Vec<String> {
        texts(&restore(tempfile::tempdir().unwrap().path(), &self.below(start)))
    }
}

fn open_as(node: &str, dir: &Path) -> Catalog {
    let mut catalog = Catalog::new(dir.to_owned(), node.into(), 32 << 20, Default::default());
    catalog.has_bucket = true;
    catalog.load().unwrap();
    catalog
}

fn open(dir: &Path) -> Catalog {
    open_as("eu-1", dir)
}

fn encrypt(dir: &Path) -> Arc<Vault> {
    let keys = MasterKeys::parse(&vault::generate_key()).unwrap();
    Vault::mount(&[dir.into()], Policy { keys, scope: Scope::All, ..Policy::default() })
}

fn erase_mallory(catalog: &Catalog) {
    let before = texts(catalog).len();
    catalog.set_erasures(Arc::new(Erasures::only(&Subject::new("mallory").unwrap())));
    while catalog.erase_next().unwrap() {}
    assert_eq!(texts(catalog).len(), before - 1);
}

/// Returns a record that moves to another partition by [`add_parser`], if `app` is `till`.
fn sale(app: &str, user: &str) -> String {
    format!("{}\n", serde_json::json!({ "app": app, "time": "2026-01-02T08:00:00Z", "who": user }))
}

fn till_parser() -> parsers::Parsers {
    let till = "name: till\ndescription: A till.\nlogsource: {product: till, service: till}\n\
        reader: json\nmatch: {app: till}\nmap: {time: time}\nevents: [{class: generic}]\n";
    parsers::Parsers::new(vec![parsers::Parser::from_yaml(till).unwrap()])
}

fn add_parser(catalog: &Catalog) {
    let parsers = till_parser();
    while catalog.reparse_next(&parsers).unwrap() {}
}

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

fn prepare(catalog: &Catalog) -> Vec<Object> {
    let upload = Upload::new(catalog, infos(catalog).remove(0), Some("acme")).unwrap();
    upload.prepare(catalog, Sizes::new(), Kept).unwrap().into_values().flatten().collect()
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
    let objects = prepare(&catalog);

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
    let parts = infos(&restore(&temp.path().join("restored"), &prepare(&catalog)));

    for (restored, other) in [(&parts[..], parts.clone()), (&parts[..1], infos(&catalog))] {
        let tasks = assign(vec![("eu-1", restored.to_vec()), ("eu-2", other)]);
        assert!(tasks.values().flatten().all(|task| task.only.is_none()));
        assert_eq!(tasks.values().flatten().map(|task| task.rows).sum::<u64>(), 4);
    }
}

#[test]
fn retried_record_is_searched_once_if_any_restored_part_has_it() {
    let log = record("Security", 2, "ann") + &record("System", 2, "ben");
    let temp = tempfile::tempdir().unwrap();
    let segments = ["first", "retry"].map(|name| sealed(&temp.path().join(name), &log));
    let objects: Vec<_> = segments.iter().flat_map(prepare).collect();
    let parts = infos(&restore(&temp.path().join("restored"), &objects));
    assert_eq!(parts.len(), 4);

    for absent in 0..parts.len() {
        let mut restored = parts.clone();
        restored.remove(absent);
        let tasks = assign(vec![("eu-1", restored)]);
        assert_eq!(tasks["eu-1"].iter().map(|task| task.rows).sum::<u64>(), 2, "{absent}");
    }
}

#[tokio::test]
async fn holder_that_missed_an_erasure_writes_nothing() {
    let temp = tempfile::tempdir().unwrap();
    let origin = sealed(temp.path(), &(sale("till", "ann") + &sale("till", "mallory")));
    let bucket = MemoryBucket::of(&origin).await;
    let id = infos(&origin).remove(0).id;
    let holder = open_as("eu-2", &temp.path().join("holder"));
    holder.add_copy(&id, origin.dir.read(&id, "parquet").unwrap().into()).unwrap();
    erase_mallory(&origin);
    bucket.update(&origin).await.unwrap();

    add_parser(&holder);
    for committed in [None, Some(origin.known_erasures())] {
        let result = bucket.update_in_cluster(&holder, committed).await;
        assert_eq!(bucket.texts(""), texts(&origin));
        assert!(result.is_err());
    }

    erase_mallory(&holder);
    bucket.update_in_cluster(&holder, Some(origin.known_erasures())).await.unwrap();
    assert_eq!(bucket.texts("events/tenant=default/site=eu/log=till"), texts(&origin));
}

#[test]
fn first_upload_waits_for_a_due_erasure() {
    let temp = tempfile::tempdir().unwrap();
    let catalog = sealed(temp.path(), &interleaved_log());
    catalog.set_erasures(Arc::new(Erasures::only(&Subject::new("mallory").unwrap())));
    assert!(catalog.next_uploads(0).is_empty());

    assert_eq!(catalog.erase_next(), Ok(true));
    assert_eq!(catalog.next_uploads(0).len(), 1);
}

#[test]
fn split_export_has_the_keys_of_the_bucket() {
    let temp = tempfile::tempdir().unwrap();
    let catalog = sealed(temp.path(), &interleaved_log());
    let id = infos(&catalog).remove(0).id;
    let exported = split_export(&id, catalog.dir.read(&id, "parquet").unwrap(), Some("acme"), Kept);

    let keys = |objects: Vec<Object>| Vec::from_iter(objects.into_iter().map(|object| object.key));
    assert_eq!(keys(exported.unwrap()), keys(prepare(&catalog)));
    assert!(split_export(&id, b"damaged".to_vec(), None, Kept).is_err());
}

#[test]
fn split_export_keeps_the_records_of_version_1_and_of_parts() {
    for [first, second] in [[Kept, Kept], [Kept, Renamed], [Renamed, Kept]] {
        let content = include_bytes!("../../fixtures/1.parquet").to_vec();
        let mut objects = Vec::new();
        for part in split_export("1", content, None, first).unwrap() {
            let id = Path::new(&part.key).file_stem().unwrap().to_str().unwrap();
            objects.extend(split_export(id, part.content, None, second).unwrap());
        }
        assert_eq!(texts(&restore(tempfile::tempdir().unwrap().path(), &objects)).len(), 4);
        assert!(objects.iter().all(|object| has_partition_columns(object) == (second == Kept)));
    }
}

fn has_partition_columns(object: &Object) -> bool {
    let file = SerializedFileReader::new(bytes::Bytes::from(object.content.clone())).unwrap();
    let columns = file.metadata().file_metadata().schema_descr().columns();
    columns.iter().any(|column| ["tenant", "site", "log", "day"].contains(&column.name()))
}

#[tokio::test]
async fn parts_without_partition_columns_are_restored_and_erased() {
    let temp = tempfile::tempdir().unwrap();
    let bucket = MemoryBucket { columns: Renamed, ..MemoryBucket::default() };
    let origin = sealed(temp.path(), &interleaved_log());
    bucket.update(&origin).await.unwrap();
    let restored = restore(&temp.path().join("restored"), &bucket.below(""));
    assert_eq!(texts(&restored), texts(&origin));

    for catalog in [restored, origin] {
        erase_mallory(&catalog);
        bucket.update(&catalog).await.unwrap();
        assert_eq!(bucket.texts(""), texts(&catalog));
        assert!(!bucket.below("").iter().any(has_partition_columns));
    }
}

#[tokio::test]
async fn erasure_empties_a_part_after_a_restart() {
    let temp = tempfile::tempdir().unwrap();
    let bucket = MemoryBucket::of(&sealed(temp.path(), &interleaved_log())).await;
    erase_mallory(&open(temp.path()));

    let catalog = open(temp.path());
    assert_eq!(catalog.unchecked(), 1);
    bucket.update(&catalog).await.unwrap();
    assert_eq!(bucket.texts(""), texts(&catalog));
    assert!(open(temp.path()).next_uploads(0).is_empty());
}

#[tokio::test]
async fn holder_of_a_copy_replaces_parts_only_in_a_bucket_that_has_them() {
    let temp = tempfile::tempdir().unwrap();
    let origin = sealed(temp.path(), &interleaved_log());
    let id = infos(&origin).remove(0).id;

    for (bucket, records) in [(MemoryBucket::of(&origin).await, 3), (MemoryBucket::default(), 0)] {
        let dir = tempfile::tempdir().unwrap();
        std::fs::copy(origin.dir.path(&id, "parquet"), dir.path().join(format!("{id}.parquet")))
            .unwrap();
        let holder = open_as("eu-2", dir.path());
        erase_mallory(&holder);
        bucket.update(&holder).await.unwrap();
        assert_eq!(bucket.texts("").len(), records);
    }
}

#[tokio::test]
async fn erasure_of_a_restored_part_reaches_the_bucket() {
    for log in [interleaved_log(), sale("till", "ann") + &sale("till", "mallory")] {
        let temp = tempfile::tempdir().unwrap();
        let bucket = MemoryBucket::of(&sealed(temp.path(), &log)).await;
        let restored = restore(&temp.path().join("restored"), &bucket.below(""));
        add_parser(&restored);
        bucket.update(&restored).await.unwrap();

        erase_mallory(&restored);
        bucket.update(&restored).await.unwrap();
        assert_eq!(bucket.texts(""), texts(&restored));
    }
}

#[tokio::test]
async fn erasure_reaches_a_whole_object_after_encryption_has_ended() {
    let temp = tempfile::tempdir().unwrap();
    let catalog = sealed(temp.path(), &interleaved_log());
    let vault = encrypt(temp.path());
    let bucket = MemoryBucket::of(&catalog).await;
    drop(vault);

    erase_mallory(&catalog);
    bucket.update(&catalog).await.unwrap();
    assert_eq!(bucket.texts("eu-1/"), texts(&catalog));
}

#[tokio::test]
async fn erasure_keeps_the_other_records_in_parts_from_before_encryption() {
    let temp = tempfile::tempdir().unwrap();
    let catalog = sealed(temp.path(), &interleaved_log());
    let bucket = MemoryBucket::of(&catalog).await;
    let _vault = encrypt(temp.path());

    erase_mallory(&catalog);
    bucket.update(&catalog).await.unwrap();
    assert_eq!(bucket.texts("events/"), texts(&catalog));
}

#[tokio::test]
async fn erasure_leaves_an_encrypted_segment_whole() {
    let temp = tempfile::tempdir().unwrap();
    let _vault = encrypt(temp.path());
    let catalog = sealed(temp.path(), &interleaved_log());
    let bucket = MemoryBucket::of(&catalog).await;

    erase_mallory(&catalog);
    bucket.update(&catalog).await.unwrap();
    let objects = bucket.below("");
    assert!(objects.iter().all(|object| object.content.starts_with(b"WFSEAL")));
    assert_eq!(texts(&restore(&temp.path().join("restored"), &objects)), texts(&catalog));
}

#[tokio::test]
async fn record_stays_in_its_old_part_until_the_new_one_is_written() {
    let temp = tempfile::tempdir().unwrap();
    let catalog = sealed(temp.path(), &(sale("till", "ann") + &sale("shop", "ben")));
    let mut bucket = MemoryBucket::of(&catalog).await;
    add_parser(&catalog);

    for refused in [Some("log=till"), None] {
        bucket.refused = refused;
        assert_eq!(bucket.update(&catalog).await.is_ok(), refused.is_none());
        assert_eq!(bucket.texts(""), texts(&catalog));
    }
}

#[test]
fn outdated_segment_waits_for_a_due_erasure() {
    let temp = tempfile::tempdir().unwrap();
    let catalog = sealed(temp.path(), &(sale("till", "ann") + &sale("till", "mallory")));
    let digest = till_parser().digest();
    add_parser(&catalog);
    catalog.set_erasures(Arc::new(Erasures::only(&Subject::new("mallory").unwrap())));
    assert!(catalog.next_uploads(digest).is_empty());

    assert_eq!(catalog.erase_next(), Ok(true));
    assert_eq!(catalog.next_uploads(digest).len(), 1);
}

#[test]
fn holder_of_a_copy_waits_for_the_current_parsers() {
    let temp = tempfile::tempdir().unwrap();
    let origin = sealed(temp.path(), &(sale("till", "ann") + &sale("till", "mallory")));
    let digest = till_parser().digest();
    erase_mallory(&origin);
    assert_eq!(origin.next_uploads(digest).len(), 1);

    let holder = open_as("eu-2", temp.path());
    assert!(holder.next_uploads(digest).is_empty());
    add_parser(&holder);
    assert_eq!(holder.next_uploads(digest).len(), 1);
    assert_eq!(holder.next_uploads(0).len(), 1, "removed parsers hold up nothing");
}

#[test]
fn restored_part_is_left_only_to_a_reachable_holder() {
    let temp = tempfile::tempdir().unwrap();
    let origin = sealed(temp.path(), &interleaved_log());
    let part = infos(&restore(&temp.path().join("restored"), &prepare(&origin))).remove(0);
    let segments = infos(&origin).iter().map(Into::into).collect();
    let page = Page::new(Holder::default(), segments, &BTreeMap::new(), Day::MIN);
    let mut inventory = Inventory::default();
    inventory.update(vec![("eu-1", page)]);

    assert_eq!(is_left_to_holders(&part, &inventory, &["eu-1", "eu-2"]), Ok(true));
    assert!(is_left_to_holders(&part, &inventory, &["eu-2"]).is_err());
    inventory.retain_members(|_| true, NOW);
    assert_eq!(is_left_to_holders(&part, &inventory, &["eu-2"]), Ok(false));
}

#[test]
fn flood_of_logs_makes_a_bounded_number_of_objects_with_all_records() {
    let temp = tempfile::tempdir().unwrap();
    let flood: String =
        (0..MAX_PARTITIONS + 9).map(|number| record(&format!("a{number}"), 2, "eve")).collect();
    let catalog = sealed(temp.path(), &(flood + &interleaved_log()));
    let objects = prepare(&catalog);

    assert_eq!(objects.len(), MAX_PARTITIONS + 1);
    assert!(objects.iter().any(|object| object.key.contains("log=security/day=2026-01-02")));
    assert_eq!(texts(&restore(&temp.path().join("restored"), &objects)), texts(&catalog));
}

#[test]
fn segment_of_version_1_keeps_its_key() {
    let temp = tempfile::tempdir().unwrap();
    let content = include_bytes!("../../fixtures/1.parquet");
    std::fs::write(temp.path().join("1.parquet"), content).unwrap();

    let [object] = &prepare(&open(temp.path()))[..] else { panic!("it was split") };
    assert_eq!(object.key, "tenants/acme/eu-1/1.parquet");
    assert_eq!(object.content, content);
}
