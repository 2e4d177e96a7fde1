//! Recognizes events that other nodes have analyzed, by consulting their ledgers.
//!
//! A log may be sent again after its site has moved, to another site, or after an upgrade. The new
//! owner has no ledger entries for it, and would count its events a second time. So an owner
//! queries its peers when it first sees a source, and again whenever the source goes back. The
//! ledger of an unreachable peer is unknown; findings still count each event once, by its offset.

use super::lane::call;
use super::ledger::{self, WHOLE_SOURCE, entity_slice};
use super::limits::{LEDGER_QUERY_TIMEOUT, MAX_TRACKED_SOURCES};
use super::message::{DataRequest, DataResponse, Durability, Share, SiteTarget};
use actors::ports::ThreadMode;
use cluster::topology::ClusterView;
use cluster::transport::Transport;
use domain::{Event, Text, lock};
use futures_util::future::join_all;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};
use store::Store;

/// The end offsets of a source, by slice.
type Ends = BTreeMap<u32, u64>;

/// The analyzed offsets of a source at the time of the query.
struct KnownSource {
    /// The site's epoch at that time.
    epoch: u64,
    /// The end of the source's latest range at this node.
    next: u64,
    /// The ends that have each [`Durability`].
    ends: [Ends; Durability::ALL.len()],
}

pub struct PeerLedgers {
    transport: Arc<Transport>,
    view: Arc<dyn ClusterView>,
    store: Arc<Store>,
    threads: ThreadMode,
    /// By site and source.
    known: Mutex<BTreeMap<(u32, Text), KnownSource>>,
}

impl PeerLedgers {
    pub fn new(
        transport: Arc<Transport>,
        view: Arc<dyn ClusterView>,
        store: Arc<Store>,
        threads: ThreadMode,
    ) -> Self {
        Self { transport, view, store, threads, known: Mutex::default() }
    }

    /// Returns this node's ledger ends for a site with the given slice.
    pub async fn serve(&self, slice: u32, sources: Vec<Text>) -> DataResponse {
        let store = Arc::clone(&self.store);
        let read = move || {
            let view = store.view()?;
            sources
                .iter()
                .map(|source| ledger::ends(&view, source, slice))
                .collect::<store::Result<_>>()
        };
        super::lane::respond(self.threads.run_blocking(read).await, DataResponse::LedgerEnds)
    }

    /// Removes the events whose verdicts already have the requested durability.
    pub async fn remove_analyzed(
        &self,
        (target, epoch): (SiteTarget, u64),
        durability: Durability,
        shares: &mut [Share],
    ) {
        let key = |source: &Text| (target.workload, source.clone());
        let is_unknown = |(source, batches): &&Share| {
            let start = batches.first().map_or(0, |batch| batch.start);
            lock(&self.known)
                .get(&key(source))
                .is_none_or(|it| it.epoch != epoch || start < it.next)
        };
        let unknown: Vec<Text> = shares.iter().filter(is_unknown).map(|it| it.0.clone()).collect();
        let found = self.query(target.slice, &unknown).await;
        let (mut known, shards) = (lock(&self.known), self.view.shards());
        known.extend(
            unknown
                .iter()
                .zip(found)
                .map(|(it, ends)| (key(it), KnownSource { epoch, next: 0, ends })),
        );
        for (source, batches) in shares {
            let Some(known) = known.get_mut(&key(source)) else { continue };
            known.next = batches.last().map_or(known.next, |batch| batch.end);
            let end =
                |slice: u32| known.ends[durability as usize].get(&slice).copied().unwrap_or(0);
            let all = end(WHOLE_SOURCE).max(end(target.slice));
            let any = known.ends[durability as usize].values().copied().max().unwrap_or(0);
            for batch in batches.iter_mut().filter(|batch| batch.start < any) {
                let is_new =
                    |it: &Event| it.position.offset >= all.max(end(entity_slice(it, shards)));
                batch.events.retain(is_new);
                batch.start = all.clamp(batch.start, batch.end.max(batch.start));
            }
            let skipped = batches.iter().take_while(|batch| batch.end <= all).count();
            batches.drain(..skipped);
        }
        if known.len() >= MAX_TRACKED_SOURCES {
            // Forgetting a source costs one more query.
            known.clear();
        }
    }

    /// Queries all reachable nodes, and returns each source's ends by durability.
    async fn query(&self, slice: u32, sources: &[Text]) -> Vec<[Ends; Durability::ALL.len()]> {
        if sources.is_empty() {
            return Vec::new();
        }
        let request = &DataRequest::LedgerEnds { slice, sources: sources.to_vec() };
        let query = |peer| async move {
            let response = call(&self.transport, &peer, request, LEDGER_QUERY_TIMEOUT).await;
            Some((peer.region, response.ok()?))
        };
        let remote = join_all(self.view.live_peers().into_iter().map(query));
        let (own, remote) = tokio::join!(self.serve(slice, sources.to_vec()), remote);
        let responses: Vec<_> =
            remote.into_iter().flatten().chain([(self.view.region(), own)]).collect();
        let mut sizes: BTreeMap<String, usize> = BTreeMap::new();
        let regions = self.view.peers().into_iter().map(|it| it.region).chain([self.view.region()]);
        regions.for_each(|region| *sizes.entry(region).or_default() += 1);
        let source_ends = |index: usize| {
            let held = responses.iter().filter_map(|(region, response)| match response {
                DataResponse::LedgerEnds(all) => Some((region.as_str(), all.get(index)?)),
                _ => None,
            });
            let held: Vec<_> = held.collect();
            Durability::ALL.map(|durability| durable_ends(&held, &sizes, durability))
        };
        (0..sources.len()).map(source_ends).collect()
    }
}

/// Returns the ends that have `durability`. `held` has the region and the ends of each node that
/// responded, and `sizes` the number of nodes in each region.
fn durable_ends(
    held: &[(&str, &Ends)],
    sizes: &BTreeMap<String, usize>,
    durability: Durability,
) -> Ends {
    let is_durable = |slice: u32, end: u64| {
        let holders = held.iter().filter(|(_, ends)| ends.get(&slice) >= Some(&end));
        let regions: Vec<&str> = holders.map(|(region, _)| *region).collect();
        let has_majority = sizes
            .iter()
            .any(|(region, size)| 2 * regions.iter().filter(|it| *it == region).count() > *size);
        match durability {
            Durability::Local => true,
            Durability::Region => has_majority,
            Durability::Global => has_majority && regions.iter().any(|it| *it != regions[0]),
        }
    };
    let all: BTreeSet<(u32, u64)> = held.iter().flat_map(|(_, ends)| (*ends).clone()).collect();
    // The greatest end of each slice comes last and so remains.
    all.into_iter().filter(|(slice, end)| is_durable(*slice, *end)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn end_counts_only_with_the_requested_durability() {
        let [first, second, third] = [900, 500, 200].map(|end| Ends::from([(WHOLE_SOURCE, end)]));
        let held = [("eu", &first), ("eu", &second), ("us", &third)];
        let sizes = [("eu".to_owned(), 3), ("us".to_owned(), 3)].into();
        let ends = Durability::ALL.map(|it| durable_ends(&held, &sizes, it)[&WHOLE_SOURCE]);
        assert_eq!(ends, [900, 500, 200]);
    }
}
