//! `hits`: (finding, source, sequence number) → the offsets of events that this node has counted,
//! and `hits_order`: sequence number → (finding, source), for evicting the oldest lists.
//!
//! When several nodes may have counted the same events, their lists allow an exact recount.

use crate::{Result, StoreView, record};
use domain::FindingId;
use redb::{ReadableTable as _, ReadableTableMetadata as _, TableDefinition, WriteTransaction};
use serde::{Deserialize, Serialize};

type Key = (u128, u64, u64);

pub(crate) const TABLE: TableDefinition<Key, &[u8]> = TableDefinition::new("hits");
pub(crate) const ORDER: TableDefinition<u64, (u128, u64)> = TableDefinition::new("hits_order");
pub const VERSION: u8 = 1;

/// Records of one source whose verdicts were merged into one finding.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HitList {
    pub finding: FindingId,
    /// The cluster-wide source ID.
    pub source: u64,
    /// The divisor that converts these offsets to the positions in the finding's range counters.
    pub unit: u64,
    /// Identifies how the site was split into divisions when the records were analyzed.
    pub layout: u16,
    /// The division that analyzed them, from 1, or 0 for the site itself.
    pub index: u8,
    /// The offset of each record, with the number of its verdicts.
    pub records: Vec<(u64, u32)>,
}

/// Appends lists, and evicts the oldest until at most `capacity` remain.
pub(crate) fn write(txn: &WriteTransaction, lists: &[HitList], capacity: u64) -> Result<()> {
    let mut table = txn.open_table(TABLE)?;
    let mut order = txn.open_table(ORDER)?;

    let next = order.last()?.map_or(0, |(number, _)| number.value() + 1);
    for (number, list) in (next..).zip(lists) {
        let sealed = record::seal(VERSION, &number.to_le_bytes(), list)?;
        table.insert((list.finding.0, list.source, number), sealed.as_slice())?;
        order.insert(number, (list.finding.0, list.source))?;
    }

    while order.len()? > capacity {
        let Some((number, owner)) = order.pop_first()? else { break };
        let (finding, source) = owner.value();
        table.remove((finding, source, number.value()))?;
    }
    Ok(())
}

pub(crate) fn remove(txn: &WriteTransaction, findings: &[FindingId]) -> Result<()> {
    let mut table = txn.open_table(TABLE)?;
    let mut order = txn.open_table(ORDER)?;

    for &FindingId(id) in findings {
        let entries = table.range((id, 0, 0)..=(id, u64::MAX, u64::MAX))?;
        let keys: Vec<Key> = entries
            .map(|entry| {
                let (key, _) = entry?;
                Ok(key.value())
            })
            .collect::<Result<_>>()?;
        for key @ (_, _, number) in keys {
            table.remove(key)?;
            order.remove(number)?;
        }
    }
    Ok(())
}

impl StoreView {
    /// Returns up to `limit` lists with their sequence numbers, starting at the number `from`.
    pub fn hit_lists(
        &self,
        finding: FindingId,
        source: u64,
        from: u64,
        limit: usize,
    ) -> Result<Vec<(u64, HitList)>> {
        let table = self.txn.open_table(TABLE)?;
        let keys = (finding.0, source, from)..=(finding.0, source, u64::MAX);

        let mut lists = Vec::new();
        for entry in table.range(keys)?.take(limit) {
            let (key, stored) = entry?;
            let (_, _, number) = key.value();
            let list = record::open("hits", VERSION, &number.to_le_bytes(), stored.value())?;
            lists.push((number, list));
        }
        Ok(lists)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use redb::backends::InMemoryBackend;

    #[test]
    fn eviction_and_removal_clear_both_tables() {
        let database = redb::Builder::new().create_with_backend(InMemoryBackend::new()).unwrap();
        let txn = database.begin_write().unwrap();
        let lists = [9, 8, 7, 8].map(|id| HitList {
            finding: FindingId(id),
            source: 1,
            unit: 1,
            layout: 0,
            index: 0,
            records: vec![(0, 1)],
        });

        write(&txn, &lists, 3).unwrap();
        remove(&txn, &[FindingId(8)]).unwrap();

        let table = txn.open_table(TABLE).unwrap();
        let keys: Vec<Key> = table.iter().unwrap().map(|entry| entry.unwrap().0.value()).collect();
        assert_eq!(keys, [(7, 1, 2)]);
        assert_eq!(txn.open_table(ORDER).unwrap().len().unwrap(), 1);
    }
}
