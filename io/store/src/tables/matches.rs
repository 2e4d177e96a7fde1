//! `matches`: (finding, time, event) → an event of a finding's timeline, and `matches_order`:
//! sequence number → finding, for evicting the timelines that were begun first.
//!
//! The *outline* summarizes a finding's matches.

use crate::{Result, StoreView, record};
use domain::timeline::{Match, MatchKey, Outline};
use domain::{FindingId, Timestamp};
use redb::{ReadableTable as _, ReadableTableMetadata as _, TableDefinition, WriteTransaction};
use std::collections::BTreeMap;
use std::ops::RangeInclusive;

/// The finding, and then the event's time, offset, digest and whether it is a window.
type Key = (u128, i64, u64, u64, bool);

pub(crate) const TABLE: TableDefinition<Key, &[u8]> = TableDefinition::new("matches");
pub(crate) const ORDER: TableDefinition<u64, u128> = TableDefinition::new("matches_order");
pub const VERSION: u8 = 1;

/// The version of a match that is followed by its trace.
const TRACED_VERSION: u8 = 2;

/// The first events of a finding that its outline reads, besides those of its examples.
const OUTLINED_MATCHES: usize = 64;

/// The same for a finding in a confirmed activity, each of whose commands is a step.
const OUTLINED_CONFIRMED_MATCHES: usize = 1_024;

type Matches = Box<dyn Iterator<Item = Result<Match>>>;

const fn table_key(id: FindingId, key: MatchKey) -> Key {
    (id.0, key.time.micros(), key.offset, key.digest, key.is_window)
}

/// Returns the keys of a finding from an event on.
const fn keys_from(id: FindingId, time: Timestamp, offset: u64) -> RangeInclusive<Key> {
    (id.0, time.micros(), offset, 0, false)..=(id.0, i64::MAX, u64::MAX, u64::MAX, true)
}

const fn all_keys(id: FindingId) -> RangeInclusive<Key> {
    keys_from(id, Timestamp::from_micros(i64::MIN), 0)
}

fn encode(finding: FindingId, matched: &Match) -> Result<Vec<u8>> {
    let key = finding.0.to_le_bytes();
    match &matched.trace {
        Some(trace) => record::seal(TRACED_VERSION, &key, &(matched, trace)),
        None => record::seal(VERSION, &key, matched),
    }
}

fn decode(finding: u128, stored: &[u8]) -> Result<Match> {
    let key = finding.to_le_bytes();
    if stored.first() == Some(&VERSION) {
        return record::open("matches", VERSION, &key, stored);
    }
    let (matched, trace) = record::open("matches", TRACED_VERSION, &key, stored)?;
    Ok(Match { trace: Some(trace), ..matched })
}

/// Writes matches, and evicts the oldest timelines until at most `capacity` matches remain.
pub(crate) fn write(txn: &WriteTransaction, matches: &[Match], capacity: u64) -> Result<()> {
    let mut table = txn.open_table(TABLE)?;
    let mut order = txn.open_table(ORDER)?;

    for run in matches.chunk_by(|one, next| one.finding == next.finding) {
        let Some(id) = run[0].finding else { continue };
        // A finding's first match gives it a place in the eviction order.
        if table.range(all_keys(id))?.next().is_none() {
            let next = order.last()?.map_or(0, |(number, _)| number.value() + 1);
            order.insert(next, id.0)?;
        }
        for matched in run {
            table.insert(table_key(id, matched.key()), encode(id, matched)?.as_slice())?;
        }
    }

    // Deleting a finding leaves its entry in `order`, so that table needs the bound too.
    while table.len()?.max(order.len()?) > capacity {
        let Some((_, oldest)) = order.pop_first()? else { break };
        clear(&mut table, FindingId(oldest.value()))?;
    }
    Ok(())
}

/// Removes the keys one by one, because `retain_in` copies a page for each.
fn clear(table: &mut redb::Table<Key, &[u8]>, id: FindingId) -> Result<()> {
    let keys = table.range(all_keys(id))?.map(|entry| {
        let (key, _) = entry?;
        Ok(key.value())
    });
    for key in keys.collect::<Result<Vec<Key>>>()? {
        table.remove(key)?;
    }
    Ok(())
}

pub(crate) fn remove(txn: &WriteTransaction, findings: &[FindingId]) -> Result<()> {
    let mut table = txn.open_table(TABLE)?;
    for id in findings {
        clear(&mut table, *id)?;
    }
    Ok(())
}

/// Removes single events from their timelines, whereas `remove` deletes whole timelines.
pub(crate) fn remove_keys(txn: &WriteTransaction, keys: &[MatchKey]) -> Result<()> {
    let mut table = txn.open_table(TABLE)?;
    for key in keys {
        if let Some(id) = key.finding {
            table.remove(table_key(id, *key))?;
        }
    }
    Ok(())
}

impl StoreView {
    /// Returns the matches of `findings` that follow `after`, in order, until they weigh
    /// `max_bytes`. The page is empty at the end.
    pub fn timeline_page(
        &self,
        findings: &[FindingId],
        after: Option<MatchKey>,
        max_bytes: usize,
    ) -> Result<Vec<Match>> {
        let mut page = BTreeMap::<MatchKey, Match>::new();
        let mut bytes = 0;
        // The first key that did not fit. No later one may be on the page.
        let mut cutoff = None;

        // The timelines are merged one by one. A later finding may have earlier events, which then
        // push the latest ones off the page.
        for &id in findings {
            let keys = after.map_or(all_keys(id), |key| keys_from(id, key.time, key.offset));
            for matched in self.timeline(id, keys)? {
                let matched = matched?;
                let key = matched.key();
                if cutoff.is_some_and(|cutoff| key >= cutoff) {
                    break;
                }

                // `keys` can start slightly too early, so compare with the whole of `after`.
                if Some(key) > after && !page.contains_key(&key) {
                    bytes += matched.weight();
                    page.insert(key, matched);
                }

                while bytes > max_bytes
                    && page.len() > 1
                    && let Some((key, last)) = page.pop_last()
                {
                    bytes -= last.weight();
                    cutoff = Some(key);
                }
            }
        }

        Ok(page.into_values().collect())
    }

    /// Returns the distinct steps of a finding, without reading all of its events.
    pub fn outline(&self, id: FindingId) -> Result<Outline> {
        let mut outline = Outline::default();
        let mut limit = OUTLINED_MATCHES;
        for (matched, count) in self.timeline(id, all_keys(id))?.zip(1..) {
            let matched = matched?;
            outline.add(&matched);
            if matched.trace.is_some_and(|trace| trace.is_confirmed) {
                limit = OUTLINED_CONFIRMED_MATCHES;
            }
            if count == limit {
                break;
            }
        }

        // A rule may first match after those events. Every rule has an example, which locates one
        // of its matches.
        for example in self.examples(id)? {
            let keys = keys_from(id, example.time, example.position.offset);
            if let Some(matched) = self.stored_matches(keys)?.next() {
                outline.add(&matched?);
            }
        }
        Ok(outline)
    }

    pub(crate) fn all_matches(&self) -> Result<Matches> {
        let first = *all_keys(FindingId(0)).start();
        self.stored_matches(first..=*all_keys(FindingId(u128::MAX)).end())
    }

    /// Returns a finding's matches in `keys`. If it has none at all, as after their eviction, all
    /// its examples stand in, regardless of `keys`.
    fn timeline(&self, id: FindingId, keys: RangeInclusive<Key>) -> Result<Matches> {
        if self.txn.open_table(TABLE)?.range(all_keys(id))?.next().is_some() {
            return self.stored_matches(keys);
        }

        let mut substitutes = Vec::new();
        if let Some(finding) = self.finding(id)? {
            let examples = self.examples(id)?.into_iter();
            substitutes.extend(examples.map(|example| Match::from_example(&finding, example)));
        }
        substitutes.sort_by_cached_key(Match::key);
        Ok(Box::new(substitutes.into_iter().map(Ok)))
    }

    fn stored_matches(&self, keys: RangeInclusive<Key>) -> Result<Matches> {
        let entries = self.txn.open_table(TABLE)?.range_owned(keys)?;
        Ok(Box::new(entries.map(|entry| {
            let (key, stored) = entry?;
            let (finding, ..) = key.value();
            decode(finding, stored.value())
        })))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Commit, Store};
    use domain::activity::{Action, Trace};
    use domain::timeline::Cause;
    use redb::backends::InMemoryBackend;

    fn event(finding: u128, micros: i64) -> Match {
        Match {
            finding: Some(FindingId(finding)),
            time: Timestamp::from_micros(micros),
            record: "x".repeat(micros as usize * 37 % 900),
            ..Match::default()
        }
    }

    #[test]
    fn pages_hold_each_match_once_and_in_order_even_after_a_replay() {
        let matches: Vec<Match> = (0..300).map(|n| event(n % 7, n as i64 / 2)).collect();
        let mut commit = Commit { matches, ..Commit::default() };
        let store = Store::with_backend(InMemoryBackend::new()).unwrap();
        store.commit(&commit).unwrap();
        store.commit(&commit).unwrap();

        let view = store.view().unwrap();
        let findings: Vec<FindingId> = (0..7).map(FindingId).collect();
        let mut read: Vec<Match> = Vec::new();
        loop {
            let page = view.timeline_page(&findings, read.last().map(Match::key), 3_000).unwrap();
            if page.is_empty() {
                break;
            }
            assert!(page.iter().map(Match::weight).sum::<usize>() <= 3_000);
            read.extend(page);
        }
        commit.matches.sort_by_key(Match::key);
        assert_eq!(read, commit.matches);
    }

    #[test]
    fn outline_of_a_confirmed_activity_has_all_of_its_commands() {
        let command = |number: i64| {
            let action = Action::Command { program: "net".into(), line: format!("net {number}") };
            let trace = Trace { is_confirmed: true, action, ..Trace::default() };
            Match { causes: vec![Cause::related()], trace: Some(trace.into()), ..event(1, number) }
        };
        let commit = Commit { matches: (0..200).map(command).collect(), ..Commit::default() };
        let store = Store::with_backend(InMemoryBackend::new()).unwrap();
        store.commit(&commit).unwrap();

        let steps = store.view().unwrap().outline(FindingId(1)).unwrap().steps;
        assert_eq!(steps.len(), 200);
        assert_eq!(steps[199].trace, commit.matches[199].trace);
    }

    #[test]
    fn a_full_table_evicts_by_arrival_and_not_by_event_time() {
        let database = redb::Builder::new().create_with_backend(InMemoryBackend::new()).unwrap();
        let txn = database.begin_write().unwrap();
        write(&txn, &[event(9, 500), event(9, 501), event(5, 400)], 4).unwrap();
        write(&txn, &[event(1, 0), event(1, 1)], 4).unwrap();

        let table = txn.open_table(TABLE).unwrap();
        let left = table.iter().unwrap().map(|entry| entry.unwrap().0.value().0);
        assert_eq!(left.collect::<Vec<_>>(), [1, 1, 5]);
    }
}
