//! Tests that bit flips are detected: by page checksums on open, and by record checksums at
//! runtime.

use super::*;
use crate::sim::SimDisk;
use crate::{Error, FindingQuery, Store, tables};
use redb::{Database, ReadableDatabase, ReadableTable, TableDefinition};

/// Flips a bit in the middle of every record of a table, bypassing the store.
fn damage<K>(disk: &SimDisk, table: TableDefinition<K, &'static [u8]>)
where
    for<'a> K: redb::Key + redb::Value<SelfType<'a> = K> + 'static,
{
    let db = Database::builder().create_with_backend(disk.backend()).unwrap();
    let records: Vec<(K, Vec<u8>)> = {
        let table = db.begin_read().unwrap().open_table(table).unwrap();
        table
            .iter()
            .unwrap()
            .map(Result::unwrap)
            .map(|(k, v)| (k.value(), v.value().into()))
            .collect()
    };
    assert!(!records.is_empty());
    let txn = db.begin_write().unwrap();
    for (key, mut bytes) in records {
        let middle = bytes.len() / 2;
        bytes[middle] ^= 4;
        txn.open_table(table).unwrap().insert(key, bytes.as_slice()).unwrap();
    }
    txn.commit().unwrap();
}

#[test]
fn bit_flip_in_value_is_detected_on_read() {
    let disk = SimDisk::new(3);
    let s = Store::with_backend(disk.backend()).unwrap();
    let c = one_of_each();
    let id = c.findings[0].id;
    s.commit(&c).unwrap();
    let hash = s.put_blob(b"weights of a model").unwrap();
    drop(s);
    damage(&disk, tables::findings::TABLE);
    damage(&disk, tables::examples::TABLE);
    damage(&disk, tables::blobs::TABLE);
    damage(&disk, tables::entities::TABLE);
    let s = Store::with_backend(disk.backend()).unwrap();
    let v = s.view().unwrap();
    for error in [
        v.finding(id).unwrap_err(),
        v.findings(&FindingQuery::default()).unwrap_err(),
        v.for_each_finding(|_| ()).unwrap_err(),
        v.examples(id).unwrap_err(),
        v.blob(hash).unwrap_err(),
        v.for_each_entity(7, |_| ()).unwrap_err(),
    ] {
        assert!(matches!(error, Error::Corrupt { .. }) && error.is_fatal(), "{error}");
    }
    // Overwriting reads the old record, which fails the store permanently.
    assert!(s.commit(&c).unwrap_err().is_fatal());
    assert!(s.flush().unwrap_err().is_fatal());
}

#[test]
fn bit_flip_at_runtime_is_detected_on_read() {
    let disk = SimDisk::new(4);
    let s = Store::with_backend(disk.backend()).unwrap();
    let secret = b"a checkpoint that stands out".repeat(8);
    let put = |name: &str, bytes: &[u8]| Commit {
        checkpoints: vec![(name.into(), bytes.to_vec())],
        durable: true,
        ..Commit::default()
    };
    s.commit(&put("mine", &secret)).unwrap();
    drop(s);
    // Disable the cache, which would hide the corruption.
    let offsets = disk.find(&secret);
    assert!(!offsets.is_empty());
    let db = Database::builder().set_cache_size(0).create_with_backend(disk.backend()).unwrap();
    for offset in offsets {
        disk.flip(offset + 5, 3);
    }
    let view = crate::StoreView { txn: db.begin_read().unwrap().into() };
    let error = view.checkpoint("mine").unwrap_err();
    assert!(matches!(error, Error::Corrupt { .. }), "{error}");
}

#[test]
fn bit_flip_in_closed_file_is_detected_on_open() {
    let disk = SimDisk::new(5);
    let s = Store::with_backend(disk.backend()).unwrap();
    let bytes = b"a checkpoint that stands out".repeat(8);
    s.commit(&Commit {
        checkpoints: vec![("mine".into(), bytes.clone())],
        durable: true,
        ..Commit::default()
    })
    .unwrap();
    drop(s);
    for offset in disk.find(&bytes) {
        disk.flip(offset + 9, 0);
    }
    let error = Store::with_backend(disk.backend()).unwrap_err();
    assert!(matches!(error, Error::Corrupt { .. }), "{error}");
    assert!(error.to_string().contains("directory aside"), "{error}");
}

#[test]
fn bit_rot_is_detected_or_harmless() {
    let (mut refused, mut intact) = (0, 0);
    for seed in 0..150 {
        let disk = SimDisk::new(seed);
        let s = Store::with_backend(disk.backend()).unwrap();
        let c = one_of_each();
        s.commit(&c).unwrap();
        let before = s.view().unwrap().findings(&FindingQuery::default()).unwrap();
        drop(s);
        disk.rot(1);
        let read =
            || Store::with_backend(disk.backend())?.view()?.findings(&FindingQuery::default());
        match read() {
            Ok(after) => {
                assert_eq!(format!("{after:?}"), format!("{before:?}"), "seed {seed}");
                intact += 1;
            }
            Err(error) => {
                assert!(matches!(error, Error::Corrupt { .. }), "seed {seed}: {error}");
                refused += 1;
            }
        }
    }
    assert!(refused > 10 && intact > 10, "{refused} rejected, {intact} intact");
}
