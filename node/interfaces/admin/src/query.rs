//! Searches the findings of a store or cluster. The query language is in `search::findings`.

pub use search::findings::{FIELDS, Query, QueryError, quote};

use super::{Error, FindingList, FindingSource};
use cluster::replication::{FindingQuery, FindingRank, ReplicatedFinding};
use domain::FindingId;
use incident_service::SettledSearch;
use incidents::settled::SettledFinding;
use std::collections::BTreeSet;

impl FindingSource {
    /// Returns the IDs of the findings that match, or `None` if the query is empty.
    pub(super) async fn matching_ids(
        &self,
        query: &Query,
        includes_settled: bool,
    ) -> Result<Option<BTreeSet<FindingId>>, Error> {
        if query.is_empty() {
            return Ok(None);
        }
        let filter =
            FindingQuery { limit: u32::MAX, skips_settled: true, ..FindingQuery::default() };
        let matching = self.search(filter, query).await?;
        let mut ids: BTreeSet<_> = matching.records.iter().map(|record| record.id).collect();

        if includes_settled {
            let search = SettledSearch { query: query.source(), ..SettledSearch::default() };
            let add = |page: Vec<SettledFinding>| {
                ids.extend(page.iter().map(|finding| finding.record.id));
                true
            };
            self.search_settled(search, add).await?;
        }
        Ok(Some(ids))
    }

    /// Like [`Self::list`], but only for the findings that also match `query`. Unless the query is
    /// empty, this reads all findings.
    pub async fn search(&self, filter: FindingQuery, query: &Query) -> Result<FindingList, Error> {
        if query.is_empty() {
            return self.list(filter).await;
        }

        let settled_search = SettledSearch { query: query.source(), ..SettledSearch::default() };
        let mut query = query.clone();
        if query.needs_incidents() {
            // Terms about incidents are resolved against the full list. No earlier list is cached.
            query.resolve(&*self.incident_list(None).await?);
        }

        // Only the node's name and its total are taken from this list.
        let list = self.list(FindingQuery { limit: 1, ..FindingQuery::default() }).await?;
        let mut records = self.list_all().await?;
        let filings = self.filings().await?;

        let select = move || {
            records.retain(|record| query.matches(record, filings.get(&record.id)));
            records
        };
        let selected = platform::task::spawn_blocking(select).await;

        let mut list = FindingList { matching: 0, records: Vec::new(), ..list };
        add_matches(
            &mut list,
            selected.map_err(|error| Error::Unexpected(error.to_string()))?,
            &filter,
        );
        if !filter.open && !filter.skips_settled {
            let add = |page: Vec<SettledFinding>| {
                add_matches(&mut list, page.into_iter().map(|own| own.record).collect(), &filter);
                true
            };
            self.search_settled(settled_search, add).await?;
        }

        keep_best(&mut list, &filter);
        Ok(list)
    }
}

/// Adds the `records` that pass `filter`, and keeps the list from growing far beyond its limit.
fn add_matches(list: &mut FindingList, mut records: Vec<ReplicatedFinding>, filter: &FindingQuery) {
    records.retain(|record| {
        filter.matches(record)
            && filter.after.is_none_or(|after| FindingRank::from_record(record) > after)
    });
    list.matching += records.len() as u64;
    list.records.append(&mut records);
    if list.records.len() / 2 > filter.limit as usize {
        keep_best(list, filter);
    }
}

fn keep_best(list: &mut FindingList, filter: &FindingQuery) {
    list.records.sort_by_cached_key(FindingRank::from_record);
    list.records.truncate(filter.limit as usize);
}
