//! `examples`: (finding, index) → an example verdict with its explanation and model input.
//!
//! The examples of a settled finding are *packed* into one compressed record, under the index
//! [`PACKED`]. They are unpacked before any of them changes.

use crate::error::check_limit;
use crate::{Error, Result, StoreView, record};
use domain::evidence::ExampleCoverage;
use domain::limits::MAX_FINDING_EXAMPLES;
use domain::{Example, FindingId, codec};
use redb::{ReadableTable, TableDefinition, WriteTransaction};

pub(crate) const TABLE: TableDefinition<(u128, u32), &[u8]> = TableDefinition::new("examples");
pub const VERSION: u8 = 1;

const PACKED: u32 = u32::MAX;
const PACKED_VERSION: u8 = 2;

type Table<'txn> = redb::Table<'txn, (u128, u32), &'static [u8]>;

/// Returns the form of a key that the record's checksum covers.
fn key_bytes(id: FindingId, index: u32) -> [u8; 20] {
    let mut key = [0; 20];
    key[..16].copy_from_slice(&id.0.to_le_bytes());
    key[16..].copy_from_slice(&index.to_le_bytes());
    key
}

/// Writes examples at their indices.
///
/// Indices are reused when a finding is resumed after a restart, so a write may replace an example.
/// That one moves to the end if none of the remaining examples is as good evidence for its rules.
pub(crate) fn write(txn: &WriteTransaction, examples: &[(FindingId, u32, Example)]) -> Result<()> {
    let mut table = txn.open_table(TABLE)?;
    let mut replaced = Vec::new();
    for (id, index, example) in examples {
        check_limit("example index", *index as usize, MAX_FINDING_EXAMPLES - 1)?;
        unpack(&mut table, *id)?;
        let sealed = record::seal(VERSION, &key_bytes(*id, *index), example)?;
        if let Some(old) = table.insert((id.0, *index), sealed.as_slice())? {
            replaced.push((*id, decode(*id, *index, old.value())?));
        }
    }

    for (id, old) in replaced {
        let mut coverage = ExampleCoverage::default();
        let mut next = 0;
        for (index, example) in indexed(&table, id)? {
            coverage.add(&example.verdict);
            next = index + 1;
        }

        if coverage.lacks(&old.verdict) && (next as usize) < MAX_FINDING_EXAMPLES {
            let sealed = record::seal(VERSION, &key_bytes(id, next), &old)?;
            table.insert((id.0, next), sealed.as_slice())?;
        }
    }
    Ok(())
}

pub(crate) fn remove(txn: &WriteTransaction, findings: &[FindingId]) -> Result<()> {
    let mut table = txn.open_table(TABLE)?;
    for id in findings {
        table.retain_in((id.0, 0)..=(id.0, u32::MAX), |_, _| false)?;
    }
    Ok(())
}

pub(crate) fn remove_one(txn: &WriteTransaction, id: FindingId, index: u32) -> Result<()> {
    let mut table = txn.open_table(TABLE)?;
    unpack(&mut table, id)?;
    table.remove((id.0, index))?;
    Ok(())
}

/// Packs the examples of each of `findings` that has any.
pub(crate) fn pack(txn: &WriteTransaction, findings: &[FindingId]) -> Result<()> {
    let mut table = txn.open_table(TABLE)?;
    let mut compressor = zstd::bulk::Compressor::default();

    for &id in findings {
        let examples = indexed(&table, id)?;
        if examples.is_empty() {
            continue;
        }

        for (index, _) in &examples {
            table.remove((id.0, *index))?;
        }
        let plain = codec::encode(VERSION, &examples)?;
        let packed = compressor.compress(&plain).map_err(corrupt)?;
        let sealed = record::seal_bytes(PACKED_VERSION, &key_bytes(id, PACKED), &packed);
        table.insert((id.0, PACKED), sealed.as_slice())?;
    }
    Ok(())
}

fn unpack(table: &mut Table<'_>, id: FindingId) -> Result<()> {
    let examples = match table.remove((id.0, PACKED))? {
        Some(stored) => decode_record(id, PACKED, stored.value())?,
        None => return Ok(()),
    };

    for (index, example) in examples {
        let sealed = record::seal(VERSION, &key_bytes(id, index), &example)?;
        table.insert((id.0, index), sealed.as_slice())?;
    }
    Ok(())
}

fn corrupt(error: impl std::fmt::Display) -> Error {
    Error::Corrupt { detail: format!("packed examples: {error}") }
}

fn decode(id: FindingId, index: u32, stored: &[u8]) -> Result<Example> {
    let mut example = record::open("examples", VERSION, &key_bytes(id, index), stored)?;
    hide_source_url(&mut example);
    Ok(example)
}

/// Replaces a stored license that quotes the URL of the rule's source, which may have a token. The
/// text may be truncated within a password, so not even the host is kept.
pub(super) fn hide_source_url(example: &mut Example) {
    for (name, value) in example.verdict.rules.iter_mut().flat_map(|hit| &mut hit.fields) {
        if *name == "license" && value.starts_with("as stated by https://") {
            *value = "as stated by the rule's publisher".into();
        }
    }
}

/// Returns the examples in the record under `index`, each with its own index.
pub(crate) fn decode_record(
    id: FindingId,
    index: u32,
    stored: &[u8],
) -> Result<Vec<(u32, Example)>> {
    if index != PACKED {
        return Ok(vec![(index, decode(id, index, stored)?)]);
    }

    let packed = record::open_bytes("examples", PACKED_VERSION, &key_bytes(id, PACKED), stored)?;
    let plain = zstd::decode_all(packed).map_err(corrupt)?;
    let mut examples: Vec<(u32, Example)> = codec::decode(VERSION, &plain).map_err(corrupt)?;
    for (_, example) in &mut examples {
        hide_source_url(example);
    }
    Ok(examples)
}

/// Returns a finding's examples with their indices, in order.
pub(crate) fn indexed(
    table: &impl ReadableTable<(u128, u32), &'static [u8]>,
    id: FindingId,
) -> Result<Vec<(u32, Example)>> {
    let mut examples = Vec::new();
    for entry in table.range((id.0, 0)..=(id.0, u32::MAX))? {
        let (key, stored) = entry?;
        let (_, index) = key.value();
        examples.extend(decode_record(id, index, stored.value())?);
    }
    Ok(examples)
}

impl StoreView {
    /// Returns a finding's examples, in index order.
    pub fn examples(&self, id: FindingId) -> Result<Vec<Example>> {
        let examples = indexed(&self.txn.open_table(TABLE)?, id)?;
        Ok(examples.into_iter().map(|(_, example)| example).collect())
    }
}
