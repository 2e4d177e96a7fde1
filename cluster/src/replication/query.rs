//! Queries over the replicated findings.

use super::Replication;
use super::limits::{MAX_PAGE_BYTES, MAX_PAGE_RECORDS};
use crate::BoxFuture;
use coordination::digest::BucketId;
use coordination::findings::{ReplicatedFinding, SourceCount, TriageStatus};
use domain::lock;
use domain::{Classification, FindingId, Severity, Timestamp};
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// The sort key of a listing: most severe first, then most recent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct FindingRank {
    #[serde(rename = "gravity")]
    severity: Reverse<Severity>,
    last_seen: Reverse<Timestamp>,
    id: FindingId,
}

impl FindingRank {
    pub fn from_record(record: &ReplicatedFinding) -> Self {
        let severity = Reverse(record.effective_severity());
        Self { severity, last_seen: Reverse(record.last_seen), id: record.id }
    }
}

/// The filter and page position of a listing.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FindingQuery {
    /// An inclusive id range.
    pub ids: (FindingId, FindingId),
    /// The minimum effective severity.
    pub severity: Option<Severity>,
    /// Whether to exclude closed findings.
    pub open: bool,
    /// A substring of the entity's text.
    pub entity: Option<String>,
    /// The rank of the last record on the previous page.
    pub after: Option<FindingRank>,
    /// Maximum number of records to return.
    #[serde(rename = "most")]
    pub limit: u32,
}

impl Default for FindingQuery {
    fn default() -> Self {
        let (ids, limit) = ((FindingId(0), FindingId(u128::MAX)), MAX_PAGE_RECORDS as u32);
        Self { ids, severity: None, open: false, entity: None, after: None, limit }
    }
}

impl FindingQuery {
    /// Returns whether a record matches the filter, ignoring the page position.
    pub fn matches(&self, record: &ReplicatedFinding) -> bool {
        (self.ids.0..=self.ids.1).contains(&record.id)
            && self.severity.is_none_or(|min| record.effective_severity() >= min)
            && (!self.open || record.status() != TriageStatus::Closed)
            && self.entity.as_ref().is_none_or(|e| record.entity.to_string().contains(&**e))
    }
}

/// One page of findings.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct FindingPage {
    /// The name of the responding node.
    pub node: String,
    /// Sorted by rank.
    pub records: Vec<ReplicatedFinding>,
    /// Number of matches on this and all later pages.
    pub matching: u64,
    /// Total number of findings in the replica.
    pub known: u64,
}

impl Replication {
    /// Returns each finding whose classification was set or cleared, with the time of that change.
    /// It scans incrementally, like [`Self::list`].
    pub fn classified(&self) -> BoxFuture<'_, Vec<(FindingId, Option<Classification>, Timestamp)>> {
        Box::pin(async move {
            let mut all = Vec::new();
            self.for_each(|record| {
                all.extend(record.triage().and_then(|triage| {
                    let register = &triage.classification;
                    Some((record.id, *register.get()?, register.stamp()?.wall))
                }));
            })
            .await;
            all
        })
    }

    /// Calls `f` for every finding, releasing the lock between partitions.
    pub fn for_each<'a>(
        &'a self,
        mut f: impl FnMut(&ReplicatedFinding) + Send + 'a,
    ) -> BoxFuture<'a, ()> {
        Box::pin(async move {
            for partition in 0..=u8::MAX {
                let first = BucketId { partition, bucket: 0 }.first();
                let last = BucketId { partition, bucket: u8::MAX }.last();
                lock(&self.shared).state.range(first, last).for_each(&mut f);
                tokio::task::yield_now().await;
            }
        })
    }

    /// Returns a digest that changes whenever a finding does.
    pub fn digest(&self) -> u64 {
        lock(&self.shared).state.digests().root()
    }

    /// Returns the first page of matches. The lock is released between partitions, so a
    /// concurrently changed finding appears in either version.
    pub fn list<'a>(&'a self, query: &'a FindingQuery) -> BoxFuture<'a, FindingPage> {
        self.page(query, |_| true)
    }

    /// Like [`Self::list`], but only for classified findings.
    pub fn labelled<'a>(&'a self, query: &'a FindingQuery) -> BoxFuture<'a, FindingPage> {
        self.page(query, |record| record.classification().is_some())
    }

    /// Like [`Self::list`], for the findings that `source` contributed to from offset `start`.
    pub fn found_in<'a>(
        &'a self,
        source: u64,
        start: u64,
        query: &'a FindingQuery,
    ) -> BoxFuture<'a, FindingPage> {
        let counted = move |count: &SourceCount| count.source == source && count.offset > start;
        self.page(query, move |record| record.counts().iter().any(counted))
    }

    fn page<'a>(
        &'a self,
        query: &'a FindingQuery,
        filter: impl Fn(&ReplicatedFinding) -> bool + Send + 'a,
    ) -> BoxFuture<'a, FindingPage> {
        Box::pin(async move {
            let limit = MAX_PAGE_RECORDS.min(query.limit as usize);
            let (mut best, mut matching) = (BTreeMap::new(), 0u64);
            let (first, last) = (BucketId::from_id(query.ids.0), BucketId::from_id(query.ids.1));
            for partition in first.partition..=last.partition {
                let min = BucketId { partition, bucket: 0 }.first().max(query.ids.0);
                let max = BucketId { partition, bucket: u8::MAX }.last().min(query.ids.1);
                {
                    let shared = lock(&self.shared);
                    let wanted = |r: &&ReplicatedFinding| query.matches(r) && filter(r);
                    for record in shared.state.range(min, max).filter(wanted) {
                        let rank = FindingRank::from_record(record);
                        if query.after.is_some_and(|after| rank <= after) {
                            continue;
                        }
                        matching += 1;
                        // Clone only the records that may end up on the page.
                        if best.len() < limit
                            || best.last_key_value().is_some_and(|(l, _)| rank < *l)
                        {
                            best.insert(rank, record.clone());
                            if best.len() > limit {
                                best.pop_last();
                            }
                        }
                    }
                }
                tokio::task::yield_now().await;
            }
            let mut bytes = 0;
            let fits = |record: &ReplicatedFinding| {
                bytes += record.encode().map_or(MAX_PAGE_BYTES, |e| e.len());
                bytes <= MAX_PAGE_BYTES
            };
            let all: Vec<ReplicatedFinding> = best.into_values().collect();
            let count = all.iter().map(fits).take_while(|fits| *fits).count().max(1);
            let records = all.into_iter().take(count).collect();
            let known = lock(&self.shared).state.len() as u64;
            FindingPage { node: self.name.clone(), records, matching, known }
        })
    }
}
