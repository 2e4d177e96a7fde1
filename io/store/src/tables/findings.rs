//! `threats`: ID → finding, and `threats_index`: (severity, last seen, ID) for listing.
//!
//! One index serves both orders: a reverse scan by severity, or a merge of five ranges by time.

use crate::limits::{MAX_LISTED_FINDINGS, MAX_PREFIX_MATCHES};
use crate::{Error, Result, StoreView, record};
use domain::{Finding, FindingId, Severity, Timestamp};
use redb::{ReadableTable, ReadableTableMetadata, TableDefinition, WriteTransaction};
use smart_default::SmartDefault;
use std::iter::Peekable;
use std::ops::Bound;

/// The hexadecimal digits of a finding ID.
const ID_DIGITS: usize = 32;

/// The stored form of a [`FindingKey`]: the severity, the time last seen and the ID.
type Key = (u8, i64, u128);

pub(crate) const TABLE: TableDefinition<u128, &[u8]> = TableDefinition::new("threats");
pub(crate) const INDEX: TableDefinition<Key, ()> = TableDefinition::new("threats_index");
pub const VERSION: u8 = 1;

/// The index key of a finding. The last one of a page is the next [`FindingQuery::after`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FindingKey {
    pub severity: Severity,
    /// The event time of the last verdict.
    pub last_seen: Timestamp,
    pub id: FindingId,
}

impl From<&Finding> for FindingKey {
    fn from(finding: &Finding) -> Self {
        Self { severity: finding.severity, last_seen: finding.last_seen, id: finding.id }
    }
}

impl FindingKey {
    const fn raw(self) -> Key {
        (self.severity.id(), self.last_seen.micros(), self.id.0)
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum FindingOrder {
    /// Most severe first, then most recently seen.
    #[default]
    MostSevere,
    /// Most recently seen first, then most severe.
    Latest,
}

/// The filter, order and pagination for listing findings.
#[derive(Clone, Copy, Debug, SmartDefault)]
pub struct FindingQuery {
    #[default(FindingOrder::MostSevere)]
    pub order: FindingOrder,
    /// The minimum severity.
    #[default(Severity::Informational)]
    pub severity: Severity,
    /// Only findings with a verdict at or after this event time.
    pub since: Option<Timestamp>,
    /// The last key of the previous page, which must have used the same order.
    pub after: Option<FindingKey>,
    /// The page size, capped at [`MAX_LISTED_FINDINGS`].
    #[default(MAX_LISTED_FINDINGS)]
    pub limit: usize,
}

pub(crate) fn decode(id: u128, stored: &[u8]) -> Result<Finding> {
    record::open("threats", VERSION, &id.to_le_bytes(), stored)
}

pub(crate) fn write(txn: &WriteTransaction, findings: &[Finding]) -> Result<()> {
    let mut table = txn.open_table(TABLE)?;
    let mut index = txn.open_table(INDEX)?;
    for finding in findings {
        let key = finding.id.0;
        let sealed = record::seal(VERSION, &key.to_le_bytes(), finding)?;
        let old_key = match table.insert(key, sealed.as_slice())? {
            Some(old) => Some(FindingKey::from(&decode(key, old.value())?)),
            None => None,
        };

        let new_key = FindingKey::from(finding);
        if old_key == Some(new_key) {
            continue;
        }
        if let Some(old_key) = old_key {
            index.remove(old_key.raw())?;
        }
        index.insert(new_key.raw(), ())?;
    }
    Ok(())
}

pub(crate) fn remove(txn: &WriteTransaction, findings: &[FindingId]) -> Result<()> {
    let mut table = txn.open_table(TABLE)?;
    let mut index = txn.open_table(INDEX)?;
    for id in findings {
        let key = match table.remove(id.0)? {
            Some(old) => FindingKey::from(&decode(id.0, old.value())?),
            None => continue,
        };
        index.remove(key.raw())?;
    }
    Ok(())
}

/// Returns the least recently seen findings that must be evicted to leave `capacity`. A large
/// excess takes several calls.
pub(crate) fn oldest(txn: &WriteTransaction, capacity: u64) -> Result<Vec<FindingId>> {
    let stored = txn.open_table(TABLE)?.len()?;
    let excess = stored.saturating_sub(capacity).min(MAX_LISTED_FINDINGS as u64);
    if excess == 0 {
        return Ok(Vec::new());
    }

    // The index is ordered by severity first, so take the oldest of each severity.
    let index = txn.open_table(INDEX)?;
    let mut candidates = Vec::new();
    for severity in Severity::ALL.map(Severity::id) {
        let range = (severity, i64::MIN, 0)..=(severity, i64::MAX, u128::MAX);
        for entry in index.range(range)?.take(excess as usize) {
            let (key, _) = entry?;
            let (_, last_seen, id) = key.value();
            candidates.push((last_seen, id));
        }
    }

    candidates.sort_unstable();
    Ok(candidates.into_iter().take(excess as usize).map(|(_, id)| FindingId(id)).collect())
}

/// Returns the bounds of the query within one severity's index range, or `None` if they are empty.
/// Listings scan backward, so the previous page's last key sets the upper bound.
fn severity_bounds(query: &FindingQuery, severity: Severity) -> Option<(Bound<Key>, Bound<Key>)> {
    let level = severity.id();
    let low = (level, query.since.map_or(i64::MIN, Timestamp::micros), 0);
    let unbounded = Bound::Included((level, i64::MAX, u128::MAX));
    let high = match (query.after, query.order) {
        (None, _) => unbounded,
        (Some(after), _) if severity == after.severity => Bound::Excluded(after.raw()),
        (Some(after), FindingOrder::MostSevere) if severity > after.severity => return None,
        (Some(_), FindingOrder::MostSevere) => unbounded,
        // Ties in time are ordered by severity, so more severe ones were already listed.
        (Some(after), FindingOrder::Latest) if severity > after.severity => {
            Bound::Excluded((level, after.last_seen.micros(), 0))
        }
        (Some(after), FindingOrder::Latest) => {
            Bound::Included((level, after.last_seen.micros(), u128::MAX))
        }
    };

    // redb rejects a range that ends before it starts.
    let (Bound::Included(end) | Bound::Excluded(end)) = high else { return None };
    (low <= end).then_some((Bound::Included(low), high))
}

/// Takes the next key from the index ranges of the severities, which are given most severe first.
/// By severity, that is from the first non-empty range; by time, from the one with the latest key.
fn next_key(
    ranges: &mut [Peekable<impl Iterator<Item = Result<Key>>>],
    order: FindingOrder,
) -> Option<Result<Key>> {
    let mut best = None;
    for (position, range) in ranges.iter_mut().enumerate() {
        let time = match range.peek() {
            Some(Ok((_, last_seen, _))) => *last_seen,
            // Select this range, so that its error is returned.
            Some(Err(_)) => i64::MAX,
            None => continue,
        };
        if best.is_none_or(|(_, latest)| order == FindingOrder::Latest && time > latest) {
            best = Some((position, time));
        }
    }

    let (position, _) = best?;
    ranges[position].next()
}

/// Reads the finding to which an index key refers, and checks that the two agree.
fn read_indexed(table: &impl ReadableTable<u128, &'static [u8]>, key: Key) -> Result<Finding> {
    let (_, _, id) = key;
    let inconsistent =
        || Error::Corrupt { detail: format!("the index does not match finding {}", FindingId(id)) };

    let stored = table.get(id)?.ok_or_else(inconsistent)?;
    let finding = decode(id, stored.value())?;
    if FindingKey::from(&finding).raw() != key {
        return Err(inconsistent());
    }
    Ok(finding)
}

impl StoreView {
    pub fn finding(&self, id: FindingId) -> Result<Option<Finding>> {
        self.txn
            .open_table(TABLE)?
            .get(id.0)?
            .map(|stored| decode(id.0, stored.value()))
            .transpose()
    }

    pub fn finding_count(&self) -> Result<u64> {
        Ok(self.txn.open_table(TABLE)?.len()?)
    }

    /// Returns one page of findings, at most
    /// [`MAX_LISTED_FINDINGS`].
    pub fn findings(&self, query: &FindingQuery) -> Result<Vec<Finding>> {
        let table = self.txn.open_table(TABLE)?;
        let index = self.txn.open_table(INDEX)?;

        let mut ranges = Vec::new();
        for severity in
            Severity::ALL.into_iter().rev().filter(|&severity| severity >= query.severity)
        {
            if let Some(bounds) = severity_bounds(query, severity) {
                let latest_first = index.range(bounds)?.rev();
                let keys = latest_first.map(|entry| {
                    let (key, _) = entry?;
                    Ok(key.value())
                });
                ranges.push(keys.peekable());
            }
        }

        let mut found = Vec::new();
        while found.len() < query.limit.min(MAX_LISTED_FINDINGS) {
            let Some(key) = next_key(&mut ranges, query.order) else { break };
            found.push(read_indexed(&table, key?)?);
        }
        Ok(found)
    }

    /// Calls `f` for each finding, in ID order.
    pub fn for_each_finding(&self, mut f: impl FnMut(Finding)) -> Result<()> {
        for entry in self.txn.open_table(TABLE)?.iter()? {
            let (key, stored) = entry?;
            f(decode(key.value(), stored.value())?);
        }
        Ok(())
    }

    /// Returns up to [`MAX_PREFIX_MATCHES`] IDs whose
    /// hexadecimal form starts with `prefix`.
    pub fn finding_ids_with_prefix(&self, prefix: &str) -> Result<Vec<FindingId>> {
        let is_hex = prefix.bytes().all(|byte| byte.is_ascii_hexdigit());
        if !is_hex || prefix.len() > ID_DIGITS {
            return Ok(Vec::new());
        }
        let Ok(value) = u128::from_str_radix(prefix, 16) else { return Ok(Vec::new()) };

        // An empty prefix does not parse, so fewer than 128 bits are free.
        let free_bits = 4 * (ID_DIGITS - prefix.len());
        let low = value << free_bits;
        let high = low | ((1 << free_bits) - 1);

        let mut ids = Vec::new();
        for entry in self.txn.open_table(TABLE)?.range(low..=high)?.take(MAX_PREFIX_MATCHES) {
            let (id, _) = entry?;
            ids.push(FindingId(id.value()));
        }
        Ok(ids)
    }
}
