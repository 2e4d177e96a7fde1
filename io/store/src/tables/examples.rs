//! `examples`: (finding, index) → an example verdict with its explanation and model input.

use crate::error::check;
use crate::{Result, record};
use redb::{ReadTransaction, ReadableTable, TableDefinition, WriteTransaction};
use threat::evidence::Coverage;
use threat::limits::THREAT_EXAMPLES;
use threat::{Example, ThreatId};

pub(crate) const TABLE: TableDefinition<(u128, u32), &[u8]> = TableDefinition::new("examples");
/// The record format version.
pub const VERSION: u8 = 1;

fn key_bytes(id: ThreatId, n: u32) -> [u8; 20] {
    let mut key = [0; 20];
    key[..16].copy_from_slice(&id.0.to_le_bytes());
    key[16..].copy_from_slice(&n.to_le_bytes());
    key
}

/// Writes examples at their indices.
///
/// Indices restart when a finding is resumed, so a replaced example moves to the end if it was the
/// best evidence for a rule.
pub(crate) fn write(txn: &WriteTransaction, examples: &[(ThreatId, u32, Example)]) -> Result<()> {
    let mut table = txn.open_table(TABLE)?;
    let mut replaced = Vec::new();
    for (id, n, example) in examples {
        check("the number of an example", *n as usize, THREAT_EXAMPLES - 1)?;
        let key = key_bytes(*id, *n);
        let sealed = record::seal(VERSION, &key, example)?;
        if let Some(old) = table.insert((id.0, *n), sealed.as_slice())? {
            replaced.push((*id, record::open::<Example>("examples", VERSION, &key, old.value())?));
        }
    }
    for (id, old) in replaced {
        let (mut coverage, mut next) = (Coverage::default(), 0);
        for (n, example) in numbered(&table, id)? {
            coverage.add(&example.verdict);
            next = n + 1;
        }
        if coverage.lacks(&old.verdict) && (next as usize) < THREAT_EXAMPLES {
            let sealed = record::seal(VERSION, &key_bytes(id, next), &old)?;
            table.insert((id.0, next), sealed.as_slice())?;
        }
    }
    Ok(())
}

pub(crate) fn remove(txn: &WriteTransaction, threats: &[ThreatId]) -> Result<()> {
    let mut table = txn.open_table(TABLE)?;
    for id in threats {
        table.retain_in((id.0, 0)..=(id.0, u32::MAX), |_, _| false)?;
    }
    Ok(())
}

pub(crate) fn of(txn: &ReadTransaction, id: ThreatId) -> Result<Vec<Example>> {
    Ok(numbered(&txn.open_table(TABLE)?, id)?.into_iter().map(|(_, example)| example).collect())
}

fn numbered(
    table: &impl ReadableTable<(u128, u32), &'static [u8]>,
    id: ThreatId,
) -> Result<Vec<(u32, Example)>> {
    let mut examples = Vec::new();
    for entry in table.range((id.0, 0)..=(id.0, u32::MAX))? {
        let (key, stored) = entry?;
        let n = key.value().1;
        examples.push((n, record::open("examples", VERSION, &key_bytes(id, n), stored.value())?));
    }
    Ok(examples)
}
