//! `hours`: (hour of event time, node) → that node's counts for the hour.
//!
//! Forecasts read the whole table, and replication reads pages. When full, the earliest hours go.

use crate::error::check_limit;
use crate::limits::{HOURS_PAGE_BYTES, MAX_HOURS, MAX_KEY_BYTES};
use crate::{Result, StoreView, record};
use domain::HourCounts;
use redb::{ReadableTable, ReadableTableMetadata, TableDefinition};
use redb::{Table, WriteTransaction};
use std::ops::{Bound, Range};

/// The hour and the node.
type Key = (i64, u64);

pub(crate) const TABLE: TableDefinition<Key, &[u8]> = TableDefinition::new("hours");
pub const VERSION: u8 = 1;

/// Returns the form of a key that the record's checksum covers.
fn key_bytes((hour, node): Key) -> [u8; 16] {
    let mut bytes = [0; 16];
    bytes[..8].copy_from_slice(&hour.to_le_bytes());
    bytes[8..].copy_from_slice(&node.to_le_bytes());
    bytes
}

fn decode(key: Key, stored: &[u8]) -> Result<HourCounts> {
    record::open("hours", VERSION, &key_bytes(key), stored)
}

/// Adds the `local` counts, which are increments. Those from `peers` are totals, and are merged by
/// taking the maximum.
pub(crate) fn write(
    txn: &WriteTransaction,
    local: &[HourCounts],
    peers: &[HourCounts],
) -> Result<()> {
    let mut table = txn.open_table(TABLE)?;
    for hour in local {
        update(&mut table, hour, |entry| {
            for ((source, kind), count) in &hour.counts {
                entry.add(source, *kind, *count);
            }
        })?;
    }
    for hour in peers {
        update(&mut table, hour, |entry| entry.merge(hour))?;
    }

    while table.len()? > MAX_HOURS {
        table.pop_first()?;
    }
    Ok(())
}

/// Applies a change to the stored counts with the same hour and node as `hour`, or to empty ones.
fn update(
    table: &mut Table<Key, &[u8]>,
    hour: &HourCounts,
    apply: impl FnOnce(&mut HourCounts),
) -> Result<()> {
    for (source, _) in hour.counts.keys() {
        check_limit("bytes in a source name", source.len(), MAX_KEY_BYTES)?;
    }

    let key = (hour.hour, hour.node);
    let mut entry = match table.get(key)? {
        Some(stored) => decode(key, stored.value())?,
        None => HourCounts { hour: hour.hour, node: hour.node, ..HourCounts::default() },
    };
    entry.region.clone_from(&hour.region);
    apply(&mut entry);

    let sealed = record::seal(VERSION, &key_bytes(key), &entry)?;
    table.insert(key, sealed.as_slice())?;
    Ok(())
}

impl StoreView {
    /// Calls `f` for each node's hourly counts from hour `from` on, in order.
    pub fn for_each_hour(&self, from: i64, mut f: impl FnMut(HourCounts)) -> Result<()> {
        for entry in self.txn.open_table(TABLE)?.range((from, 0)..)? {
            let (key, stored) = entry?;
            f(decode(key.value(), stored.value())?);
        }
        Ok(())
    }

    /// Returns a hash that changes with any count in these hours. It is cheap, because it covers
    /// only the rows' checksums.
    pub fn hours_fingerprint(&self, hours: Range<i64>) -> Result<[u8; blake3::OUT_LEN]> {
        let mut hasher = blake3::Hasher::new();
        for entry in self.txn.open_table(TABLE)?.range((hours.start, 0)..(hours.end, 0))? {
            let (_, stored) = entry?;
            if let Some(checksum) = stored.value().last_chunk::<{ record::CRC_BYTES }>() {
                hasher.update(checksum);
            }
        }
        Ok(hasher.finalize().into())
    }

    /// Returns up to `limit` `(hour, node, sum of counts)` tuples, starting at `from`. Nodes
    /// compare these sums to find the hours to fetch.
    pub fn hour_digests(&self, from: Bound<Key>, limit: usize) -> Result<Vec<(i64, u64, u64)>> {
        // redb rejects an empty range.
        if from == Bound::Excluded((i64::MAX, u64::MAX)) {
            return Ok(Vec::new());
        }

        let mut digests = Vec::new();
        for entry in self.txn.open_table(TABLE)?.range((from, Bound::Unbounded))?.take(limit) {
            let (key, stored) = entry?;
            let (hour, node) = key.value();
            digests.push((hour, node, decode((hour, node), stored.value())?.sum()));
        }
        Ok(digests)
    }

    /// Returns the counts that exist for the `(hour, node)` keys, up to about
    /// [`HOURS_PAGE_BYTES`].
    pub fn hours(&self, keys: &[(i64, u64)]) -> Result<Vec<HourCounts>> {
        let table = self.txn.open_table(TABLE)?;
        let mut found = Vec::new();
        let mut bytes = 0;
        for key in keys {
            let Some(stored) = table.get(key)? else { continue };
            bytes += stored.value().len();
            if bytes > HOURS_PAGE_BYTES && !found.is_empty() {
                break;
            }
            found.push(decode(*key, stored.value())?);
        }
        Ok(found)
    }
}

#[cfg(test)]
mod tests {
    use crate::{Commit, Store};
    use domain::{CounterKind, EventClass, HourCounts};
    use std::ops::Bound;

    fn hour(hour: i64, node: u64, count: u64) -> HourCounts {
        let mut counts = HourCounts { hour, node, region: "eu".into(), ..HourCounts::default() };
        counts.add("log", CounterKind::Events(EventClass::Flow), count);
        counts
    }

    #[test]
    fn fingerprint_changes_only_with_the_counts_of_its_hours() {
        let dir = tempfile::tempdir().unwrap();
        let store = Store::open(&dir.path().join("s.redb")).unwrap();
        let fingerprint = || store.view().unwrap().hours_fingerprint(5..8).unwrap();

        for (at, is_covered) in [(4, false), (5, true), (7, true), (7, true), (8, false)] {
            let before = fingerprint();
            store.commit(&Commit { hours: vec![hour(at, 0, 1)], ..Commit::default() }).unwrap();
            assert_eq!(fingerprint() != before, is_covered, "hour {at}");
        }
    }

    #[test]
    fn local_hours_add_and_peer_hours_take_maximum() {
        let dir = tempfile::tempdir().unwrap();
        let store = Store::open(&dir.path().join("s.redb")).unwrap();
        let local = |count| Commit { hours: vec![hour(7, 1, count)], ..Commit::default() };
        let from_peer = |count| Commit { peer_hours: vec![hour(6, 2, count)], ..Commit::default() };
        for commit in [local(3), local(4), from_peer(5), from_peer(2)] {
            store.commit(&commit).unwrap();
        }
        let view = store.view().unwrap();
        let mut all = Vec::new();
        view.for_each_hour(6, |h| all.push((h.hour, h.node, h.sum()))).unwrap();
        assert_eq!(all, [(6, 2, 5), (7, 1, 7)]);
        let mut late = 0;
        view.for_each_hour(7, |_| late += 1).unwrap();
        assert_eq!(late, 1);
        let some = view.hours(&[(7, 1), (8, 1)]).unwrap();
        assert_eq!(some, [hour(7, 1, 7)]);
        let digests = |from, limit| view.hour_digests(from, limit).unwrap();
        assert_eq!(digests(Bound::Unbounded, 9), [(6, 2, 5), (7, 1, 7)]);
        assert_eq!(digests(Bound::Unbounded, 1), [(6, 2, 5)]);
        assert_eq!(digests(Bound::Excluded((6, 2)), 9), [(7, 1, 7)]);
        assert_eq!(digests(Bound::Included((7, 1)), 9), [(7, 1, 7)]);
        assert_eq!(digests(Bound::Excluded((i64::MAX, u64::MAX)), 9), []);
    }
}
