//! Queries over the replicated findings. They scan one *partition* at a time: the IDs that have the
//! same first byte.

use super::Replication;
use super::limits::{MAX_PAGE_BYTES, MAX_PAGE_RECORDS};
use crate::BoxFuture;
use coordination::digest::BucketId;
use coordination::findings::{ReplicatedFinding, SourceCount, TriageStatus};
use domain::lock;
use domain::{Classification, Filing, FindingId, Severity, Timestamp};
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

    pub const fn parts(self) -> (Severity, Timestamp, FindingId) {
        (self.severity.0, self.last_seen.0, self.id)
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
    /// Whether to exclude settled findings, which are closed. The kind of request conveys it,
    /// because the encoding has no room for another field.
    #[serde(skip)]
    pub skips_settled: bool,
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
        let ids = (FindingId(0), FindingId(u128::MAX));
        let limit = MAX_PAGE_RECORDS as u32;
        Self {
            ids,
            severity: None,
            open: false,
            skips_settled: false,
            entity: None,
            after: None,
            limit,
        }
    }
}

impl FindingQuery {
    /// Returns whether a record matches the filter, ignoring the page position.
    pub fn matches(&self, record: &ReplicatedFinding) -> bool {
        let (first_id, last_id) = self.ids;
        (first_id..=last_id).contains(&record.id)
            && self.severity.is_none_or(|min| record.effective_severity() >= min)
            && (!self.open || record.status() != TriageStatus::Closed)
            && self.entity.as_ref().is_none_or(|text| record.entity.to_string().contains(&**text))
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

/// Collects the best-ranked matches of a query, and counts all of them.
struct PageBuilder {
    after: Option<FindingRank>,
    limit: usize,
    best: BTreeMap<FindingRank, ReplicatedFinding>,
    matching: u64,
}

impl PageBuilder {
    fn new(query: &FindingQuery) -> Self {
        let limit = MAX_PAGE_RECORDS.min(query.limit as usize);
        Self { after: query.after, limit, best: BTreeMap::new(), matching: 0 }
    }

    fn add(&mut self, record: &ReplicatedFinding) {
        let rank = FindingRank::from_record(record);
        if self.after.is_some_and(|after| rank <= after) {
            return;
        }
        self.matching += 1;

        // Clone only the records that may end up on the page.
        let has_room = self.best.len() < self.limit;
        if has_room || self.best.last_key_value().is_some_and(|(worst, _)| rank < *worst) {
            self.best.insert(rank, record.clone());
            if self.best.len() > self.limit {
                self.best.pop_last();
            }
        }
    }

    /// Returns the records that fit into [`MAX_PAGE_BYTES`], and always the first.
    fn into_records(self) -> Vec<ReplicatedFinding> {
        let mut records = Vec::new();
        let mut bytes = 0;
        for record in self.best.into_values() {
            // A record whose size is unknown counts as a whole page.
            bytes += record.encode().map_or(MAX_PAGE_BYTES, |encoded| encoded.len());
            if bytes > MAX_PAGE_BYTES && !records.is_empty() {
                break;
            }
            records.push(record);
        }
        records
    }
}

/// An analyst's latest change to the classification of a finding.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Classified {
    pub id: FindingId,
    /// The new classification, or `None` if it was cleared.
    pub classification: Option<Classification>,
    pub at: Timestamp,
}

impl Replication {
    /// Returns each finding whose classification was set or cleared, with the time of that change.
    /// It scans incrementally, like [`Self::list`].
    pub fn classified(&self) -> BoxFuture<'_, Vec<Classified>> {
        Box::pin(async move {
            let mut all = Vec::new();
            self.for_each(|record| {
                if let Some(triage) = record.triage()
                    && let Some(label) = triage.classification.get()
                    && let Some(stamp) = triage.classification.stamp()
                {
                    all.push(Classified { id: record.id, classification: *label, at: stamp.wall });
                }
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
                for record in lock(&self.shared).state.range(first, last) {
                    f(record);
                }
                tokio::task::yield_now().await;
            }
        })
    }

    /// Returns the findings that have changed since the last call, with `None` for those that are
    /// gone. It serves the incident service, and no second reader.
    pub fn take_finding_changes(&self) -> Vec<(FindingId, Option<ReplicatedFinding>)> {
        let changed = lock(&self.shared).state.take_feed();
        changed.into_iter().map(|id| (id, lock(&self.shared).state.get(id).cloned())).collect()
    }

    /// Like [`Self::take_finding_changes`], for the filings.
    pub fn take_filing_changes(&self) -> Vec<(FindingId, Option<Filing>)> {
        let changed = self.filings().take_feed();
        changed.into_iter().map(|id| (id, self.filings().all().get(&id).cloned())).collect()
    }

    /// Returns a digest that changes whenever a finding does.
    pub fn digest(&self) -> u64 {
        lock(&self.shared).state.digests().root()
    }

    /// Returns the first page of matches. The lock is released between partitions, so a
    /// concurrently changed finding appears in either version.
    pub fn list<'a>(&'a self, query: &'a FindingQuery) -> BoxFuture<'a, FindingPage> {
        Box::pin(async move {
            let mut page = self.scan(query, |_| true).await;
            let settled = self.settled().filter(|settled| settled.count() > 0);
            let settled_count = settled.as_ref().map_or(0, |settled| settled.count());

            if let Some(settled) = settled.filter(|_| !query.open && !query.skips_settled) {
                let query = query.clone();
                let limit = page.limit;
                // The task fails only at shutdown.
                let read = platform::task::spawn_blocking(move || settled.page(&query, limit));
                let (records, matching) = read.await.unwrap_or_default();
                page.matching += matching - records.len() as u64;
                records.iter().for_each(|record| page.add(record));
            }
            self.finish(page, settled_count)
        })
    }

    /// Like [`Self::list`], but without the settled findings.
    pub async fn unsettled(&self, query: &FindingQuery) -> FindingPage {
        self.list(&FindingQuery { skips_settled: true, ..query.clone() }).await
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
        // A finding notes, for each source, the offset up to which it has counted events.
        let counted = move |count: &SourceCount| count.source == source && count.offset > start;
        self.page(query, move |record| record.counts().iter().any(counted))
    }

    fn page<'a>(
        &'a self,
        query: &'a FindingQuery,
        filter: impl Fn(&ReplicatedFinding) -> bool + Send + 'a,
    ) -> BoxFuture<'a, FindingPage> {
        Box::pin(async move { self.finish(self.scan(query, filter).await, 0) })
    }

    async fn scan(
        &self,
        query: &FindingQuery,
        filter: impl Fn(&ReplicatedFinding) -> bool + Send,
    ) -> PageBuilder {
        let (first_id, last_id) = query.ids;
        let partitions =
            BucketId::from_id(first_id).partition..=BucketId::from_id(last_id).partition;

        let mut page = PageBuilder::new(query);
        for partition in partitions {
            let min = BucketId { partition, bucket: 0 }.first().max(first_id);
            let max = BucketId { partition, bucket: u8::MAX }.last().min(last_id);
            for record in lock(&self.shared).state.range(min, max) {
                if query.matches(record) && filter(record) {
                    page.add(record);
                }
            }
            tokio::task::yield_now().await;
        }
        page
    }

    fn finish(&self, page: PageBuilder, settled: u64) -> FindingPage {
        let matching = page.matching;
        let known = lock(&self.shared).state.len() as u64 + settled;
        FindingPage { node: self.name.clone(), records: page.into_records(), matching, known }
    }
}
