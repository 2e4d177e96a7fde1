//! The schema. Each table has a module that defines its key, record and version byte.
//!
//! To change a record, raise the version in its module and add a step to `migrate.rs`.

pub mod blobs;
pub mod bundles;
pub mod checkpoints;
pub mod counts;
pub mod entities;
pub mod examples;
pub mod exceptions;
pub mod filings;
pub mod findings;
pub mod hits;
pub mod hours;
pub mod incidents;
pub mod labels;
pub mod ledger;
pub mod matches;
pub mod meta;

use crate::Result;
use crate::any_table::AnyTable;
use redb::{Key, ReadableTable, Value};

/// Decodes every record of a table, in key order.
fn collect<K, T, C: FromIterator<T>>(
    table: &impl ReadableTable<K, &'static [u8]>,
    decode: impl Fn(K, &[u8]) -> Result<T>,
) -> Result<C>
where
    K: Key + for<'a> Value<SelfType<'a> = K> + 'static,
{
    table
        .iter()?
        .map(|entry| {
            let (key, stored) = entry?;
            decode(key.value(), stored.value())
        })
        .collect()
}

pub(crate) const ALL: &[&dyn AnyTable] = &[
    &checkpoints::TABLE,
    &ledger::TABLE,
    &ledger::HEADS,
    &findings::TABLE,
    &findings::INDEX,
    &counts::TABLE,
    &entities::TABLE,
    &examples::TABLE,
    &exceptions::TABLE,
    &exceptions::SUPPRESSED,
    &filings::TABLE,
    &hits::TABLE,
    &hits::ORDER,
    &hours::TABLE,
    &incidents::TABLE,
    &incidents::TRIAGE,
    &incidents::REVIEWED,
    &labels::TABLE,
    &matches::TABLE,
    &matches::ORDER,
    &blobs::TABLE,
    &bundles::TABLE,
];
