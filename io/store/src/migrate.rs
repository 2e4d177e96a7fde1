//! Schema migration, in one transaction: a power cut leaves the file unchanged or fully migrated.
//!
//! To change a table, append a [`MigrationStep`] that rewrites it. Never edit or remove a step.

use crate::any_table::AnyTable;
use crate::tables::{self, meta};
use crate::{Error, Result};
use redb::{Database, ReadTransaction, TableHandle as _, WriteTransaction};

/// A function that migrates a file from one schema version to the next.
pub type MigrationStep = fn(&WriteTransaction) -> Result<()>;

/// The tables of a file and the migrations that lead to them.
#[derive(Clone, Copy)]
pub struct Schema {
    /// The schema version before the first step.
    pub first: u32,
    /// Step `i` migrates from version `first + i` to the next.
    pub steps: &'static [MigrationStep],
    /// All tables. Missing ones are created, so that reads succeed on an empty file.
    pub tables: &'static [&'static dyn AnyTable],
}

impl Schema {
    pub(crate) fn create(&self, txn: &WriteTransaction) -> Result<()> {
        self.all_tables().try_for_each(|table| table.create(txn))
    }

    /// Copies the content of a file with this schema into an empty one.
    pub(crate) fn copy(&self, from: &ReadTransaction, to: &WriteTransaction) -> Result<()> {
        // The copy would lose a table that a newer release has added.
        let is_known = |name: &str| self.all_tables().any(|table| table.table_name() == name);
        if let Some(unknown) = from.list_tables()?.find(|table| !is_known(table.name())) {
            return Err(Error::NewerRecord { detail: format!("table {}", unknown.name()) });
        }
        self.all_tables().try_for_each(|table| table.copy(from, to))
    }

    fn all_tables(&self) -> impl Iterator<Item = &'static dyn AnyTable> {
        self.tables.iter().copied().chain([&meta::TABLE as &dyn AnyTable])
    }
}

pub(crate) const SCHEMA: Schema = Schema { first: 1, steps: &[], tables: tables::ALL };

/// Creates a new file's tables or migrates an older one, and returns the next incarnation, which
/// counts how often the file was opened. Versions beyond the last step, up to `newest`, come from
/// `raise_schema`, and are accepted and kept as they are.
pub(crate) fn migrate(db: &Database, schema: &Schema, newest: u32) -> Result<u64> {
    let Schema { first, steps, .. } = *schema;
    let migrated = first + steps.len() as u32;
    let known = migrated.max(newest);

    let mut txn = db.begin_write()?;
    txn.set_two_phase_commit(true);
    let found = match meta::get(&txn.open_table(meta::TABLE)?, meta::SCHEMA)? {
        Some(version) => {
            u32::try_from(version).map_err(|_| Error::Newer { found: u32::MAX, known })?
        }
        // A new file needs no migration.
        None => migrated,
    };
    if found > known {
        return Err(Error::Newer { found, known });
    }

    let applied = found
        .checked_sub(first)
        .ok_or_else(|| Error::Corrupt { detail: format!("unknown schema version {found}") })?;
    for step in steps.iter().skip(applied as usize) {
        step(&txn)?;
    }
    schema.create(&txn)?;

    let incarnation = {
        let mut table = txn.open_table(meta::TABLE)?;
        let next = meta::get(&table, meta::INCARNATION)?.unwrap_or(0) + 1;
        meta::put(&mut table, meta::SCHEMA, u64::from(migrated.max(found)))?;
        meta::put(&mut table, meta::INCARNATION, next)?;
        next
    };
    txn.commit()?;
    Ok(incarnation)
}

/// Raises the file's schema version to at least `schema`, so that older builds report the file as
/// newer instead of failing on its records.
pub fn raise_schema(txn: &WriteTransaction, schema: u32) -> Result<()> {
    let mut table = txn.open_table(meta::TABLE)?;
    if meta::get(&table, meta::SCHEMA)? < Some(u64::from(schema)) {
        meta::put(&mut table, meta::SCHEMA, u64::from(schema))?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::SimDisk;
    use crate::{record, tables::checkpoints};
    use redb::{ReadableDatabase, ReadableTable};

    /// Writes this test's schema 0: checkpoints as raw bytes, without version or checksum.
    fn write_schema_0(db: &Database) {
        let txn = db.begin_write().unwrap();
        {
            let mut t = txn.open_table(checkpoints::TABLE).unwrap();
            t.insert("a", b"one".as_slice()).unwrap();
            t.insert("b", b"two".as_slice()).unwrap();
            meta::put(&mut txn.open_table(meta::TABLE).unwrap(), meta::SCHEMA, 0).unwrap();
        }
        txn.commit().unwrap();
    }

    fn rewrite(txn: &WriteTransaction, f: impl Fn(&str, &[u8]) -> (String, Vec<u8>)) -> Result<()> {
        let mut table = txn.open_table(checkpoints::TABLE)?;
        let mut old = Vec::new();
        for entry in table.iter()? {
            let (k, v) = entry?;
            old.push((k.value().to_owned(), f(k.value(), v.value())));
        }
        for (name, (new, bytes)) in old {
            table.remove(name.as_str())?;
            table.insert(new.as_str(), bytes.as_slice())?;
        }
        Ok(())
    }

    /// 0 → 1: adds the version and checksum.
    fn seal(txn: &WriteTransaction) -> Result<()> {
        rewrite(txn, |k, v| (k.to_owned(), record::seal_bytes(1, k.as_bytes(), v)))
    }

    /// 1 → 2: prefixes each name with its owner's kind.
    fn rename(txn: &WriteTransaction) -> Result<()> {
        rewrite(txn, |k, v| {
            let value = record::open_bytes("checkpoints", 1, k.as_bytes(), v).unwrap();
            let name = format!("source/{k}");
            let sealed = record::seal_bytes(1, name.as_bytes(), value);
            (name, sealed)
        })
    }

    const fn schema_with(steps: &'static [MigrationStep]) -> Schema {
        Schema { first: 0, steps, tables: tables::ALL }
    }

    fn names(db: &Database) -> Vec<String> {
        crate::StoreView { txn: db.begin_read().unwrap().into() }.checkpoint_names("").unwrap()
    }

    #[test]
    fn each_migration_step_runs_once() {
        let disk = SimDisk::new(1);
        let db = Database::builder().create_with_backend(disk.backend()).unwrap();
        write_schema_0(&db);
        assert_eq!(migrate(&db, &schema_with(&[seal]), 0).unwrap(), 1);
        assert_eq!(names(&db), ["a", "b"]);
        assert_eq!(migrate(&db, &schema_with(&[seal, rename]), 0).unwrap(), 2);
        assert_eq!(migrate(&db, &schema_with(&[seal, rename]), 0).unwrap(), 3);
        assert_eq!(names(&db), ["source/a", "source/b"]);
        let view = crate::StoreView { txn: db.begin_read().unwrap().into() };
        assert_eq!(view.checkpoint("source/b").unwrap().unwrap(), b"two");
        let newer = migrate(&db, &schema_with(&[seal]), 0).unwrap_err();
        assert!(matches!(newer, Error::Newer { found: 2, known: 1 }), "{newer}");
    }

    #[test]
    fn migration_is_atomic_under_power_cuts() {
        let (mut old, mut new) = (0, 0);
        for seed in 0..60 {
            let disk = SimDisk::new(seed);
            let db = Database::builder().create_with_backend(disk.backend()).unwrap();
            write_schema_0(&db);
            disk.cut_after(seed % 30);
            let _ = migrate(&db, &schema_with(&[seal, rename]), 0);
            disk.power_cut();
            drop(db);
            let db = Database::builder().create_with_backend(disk.backend()).unwrap();
            if names(&db) == ["a", "b"] {
                old += 1;
                let read = db.begin_read().unwrap();
                let table = read.open_table(checkpoints::TABLE).unwrap();
                assert_eq!(table.get("a").unwrap().unwrap().value(), b"one");
            } else {
                new += 1;
                assert_eq!(names(&db), ["source/a", "source/b"], "seed {seed}");
            }
            migrate(&db, &schema_with(&[seal, rename]), 0).unwrap();
            assert_eq!(names(&db), ["source/a", "source/b"]);
        }
        assert!(old > 0 && new > 0, "power cuts must hit both sides: {old} old, {new} new");
    }
}
