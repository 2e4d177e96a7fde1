//! Queries over the replicated findings.

use super::Replication;
use super::limits::{PAGE, PAGE_BYTES};
use crate::BoxFuture;
use regions::digest::Place;
use regions::threats::{Count, Record, Status};
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
use std::collections::BTreeMap;
use threat::lock;
use threat::{Classification, Severity, ThreatId, Timestamp};

/// The sort key of a listing: most severe first, then most recent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Rank {
    gravity: Reverse<Severity>,
    last_seen: Reverse<Timestamp>,
    id: ThreatId,
}

impl Rank {
    pub fn of(record: &Record) -> Self {
        let (gravity, last_seen) = (Reverse(record.gravity()), Reverse(record.last_seen));
        Self { gravity, last_seen, id: record.id }
    }
}

/// The filter and page position of a listing.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Query {
    /// An inclusive id range.
    pub ids: (ThreatId, ThreatId),
    /// The minimum effective severity.
    pub severity: Option<Severity>,
    /// Whether to exclude closed findings.
    pub open: bool,
    /// A substring of the entity's text.
    pub entity: Option<String>,
    /// The rank of the last record on the previous page.
    pub after: Option<Rank>,
    /// Maximum number of records to return.
    pub most: u32,
}

impl Default for Query {
    fn default() -> Self {
        let ids = (ThreatId(0), ThreatId(u128::MAX));
        Self { ids, severity: None, open: false, entity: None, after: None, most: PAGE as u32 }
    }
}

impl Query {
    /// Returns whether a record matches the filter, ignoring the page position.
    pub fn holds(&self, record: &Record) -> bool {
        (self.ids.0..=self.ids.1).contains(&record.id)
            && self.severity.is_none_or(|least| record.gravity() >= least)
            && (!self.open || record.status() != Status::Closed)
            && self.entity.as_ref().is_none_or(|e| record.entity.to_string().contains(&**e))
    }
}

/// One page of findings.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Page {
    /// The name of the responding node.
    pub node: String,
    /// Sorted by rank.
    pub records: Vec<Record>,
    /// Number of matches on this and all later pages.
    pub matching: u64,
    /// Total number of findings in the replica.
    pub known: u64,
}

impl Replication {
    /// Returns each finding whose classification was set or cleared, with the time of that change.
    /// It scans incrementally, like [`Self::list`].
    pub fn classified(&self) -> BoxFuture<'_, Vec<(ThreatId, Option<Classification>, Timestamp)>> {
        Box::pin(async move {
            let mut all = Vec::new();
            for partition in 0..=u8::MAX {
                let first = Place { partition, bucket: 0 }.first();
                let last = Place { partition, bucket: u8::MAX }.last();
                {
                    let held = lock(&self.held);
                    all.extend(held.state.range(first, last).filter_map(|record| {
                        let word = &record.handling()?.classification;
                        Some((record.id, *word.get()?, word.stamp()?.wall))
                    }));
                }
                tokio::task::yield_now().await;
            }
            all
        })
    }

    /// Calls `f` for every finding, releasing the lock between partitions.
    pub fn each<'a>(&'a self, mut look: impl FnMut(&Record) + Send + 'a) -> BoxFuture<'a, ()> {
        Box::pin(async move {
            for partition in 0..=u8::MAX {
                let first = Place { partition, bucket: 0 }.first();
                let last = Place { partition, bucket: u8::MAX }.last();
                lock(&self.held).state.range(first, last).for_each(&mut look);
                tokio::task::yield_now().await;
            }
        })
    }

    /// Returns a digest that changes whenever a finding does.
    pub fn digest(&self) -> u64 {
        lock(&self.held).state.digests().all()
    }

    /// Returns the first page of matches. The lock is released between partitions, so a
    /// concurrently changed finding appears in either version.
    pub fn list<'a>(&'a self, query: &'a Query) -> BoxFuture<'a, Page> {
        self.page(query, |_| true)
    }

    /// Like [`Self::list`], but only for classified findings.
    pub fn labelled<'a>(&'a self, query: &'a Query) -> BoxFuture<'a, Page> {
        let word =
            |r: &Record| r.handling().and_then(|h| h.classification.get()).copied().flatten();
        self.page(query, move |record| word(record).is_some())
    }

    /// Like [`Self::list`], but only for findings that log `source` contributed to from offset
    /// `start` onward.
    pub fn found_in<'a>(
        &'a self,
        source: u64,
        start: u64,
        query: &'a Query,
    ) -> BoxFuture<'a, Page> {
        let counted = move |count: &Count| count.source == source && count.offset > start;
        self.page(query, move |record| record.counts().iter().any(counted))
    }

    fn page<'a>(
        &'a self,
        query: &'a Query,
        also: impl Fn(&Record) -> bool + Send + 'a,
    ) -> BoxFuture<'a, Page> {
        Box::pin(async move {
            let most = PAGE.min(query.most as usize);
            let (mut best, mut matching) = (BTreeMap::new(), 0u64);
            let (first, last) = (Place::of(query.ids.0), Place::of(query.ids.1));
            for partition in first.partition..=last.partition {
                let least = Place { partition, bucket: 0 }.first().max(query.ids.0);
                let greatest = Place { partition, bucket: u8::MAX }.last().min(query.ids.1);
                {
                    let held = lock(&self.held);
                    let wanted = |r: &&Record| query.holds(r) && also(r);
                    for record in held.state.range(least, greatest).filter(wanted) {
                        let rank = Rank::of(record);
                        if query.after.is_some_and(|after| rank <= after) {
                            continue;
                        }
                        matching += 1;
                        // Clone only the records that may end up on the page.
                        if best.len() < most
                            || best.last_key_value().is_some_and(|(l, _)| rank < *l)
                        {
                            best.insert(rank, record.clone());
                            if best.len() > most {
                                best.pop_last();
                            }
                        }
                    }
                }
                tokio::task::yield_now().await;
            }
            let mut bytes = 0;
            let fits = |record: &Record| {
                bytes += record.encode().map_or(PAGE_BYTES, |e| e.len());
                bytes <= PAGE_BYTES
            };
            let all: Vec<Record> = best.into_values().collect();
            let count = all.iter().map(fits).take_while(|fits| *fits).count().max(1);
            let records = all.into_iter().take(count).collect();
            let known = lock(&self.held).state.len() as u64;
            Page { node: self.name.clone(), records, matching, known }
        })
    }
}
