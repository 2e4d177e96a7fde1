//! Recognizes events that other nodes have analyzed, by consulting their ledgers.
//!
//! A log may be sent again after its site has moved or been divided, to another site, or after an
//! upgrade. The new owner has no ledger entries for it, and would count its events a second time.
//! So an owner queries its peers when it first sees a source, and again whenever the source goes
//! back or the [layout](crate::recovery::layout) changes. The ledger of an unreachable peer is
//! unknown; its events are analyzed again, and their findings are
//! [recounted](crate::recovery::recount) if necessary.
//!
//! The site records a range only after its divisions have, so its slice, `WHOLE_SOURCE`, covers all
//! events. Events whose verdicts are on too few nodes are not skipped.

use crate::limits::{LEDGER_QUERY_TIMEOUT, MAX_TRACKED_SOURCES, REPLICATION_TIMEOUT};
use crate::protocol::lane::call;
use crate::protocol::message::{DataRequest, DataResponse, Durability, OwnerBatch, Share};
use crate::recovery::job::Assignment;
use crate::recovery::layout::{Layout, LayoutHistory};
use crate::recovery::ledger::{self, WHOLE_SOURCE, entity_slice};
use crate::recovery::verdict_copies::CopyStore;
use cluster::topology::{ClusterView, Peer};
use cluster::transport::Transport;
use domain::{Event, SiteId, Text, lock};
use futures_util::future::join_all;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, Weak};

/// The end offsets of a source, by slice.
type Ends = BTreeMap<u32, u64>;

/// One node's ledger for a source. This node has no `peer`.
struct Holder {
    peer: Option<Peer>,
    ends: Ends,
}

/// A division of another layout that had analyzed its events beyond the point that its site had
/// reached. Those events must be skipped one by one.
struct FormerDivision {
    layout: Layout,
    index: usize,
    end: u64,
}

impl FormerDivision {
    fn has_analyzed(&self, event: &Event) -> bool {
        event.position.offset < self.end && self.layout.index_of(event) == self.index
    }
}

/// The events of a source that had verdicts at the time of a query.
#[derive(Default)]
struct Analyzed {
    ends: Ends,
    former_divisions: Vec<FormerDivision>,
    /// The end of the site's own entries, whatever their durability. Up to there, it has correlated
    /// the matches of its divisions.
    correlated_end: u64,
    /// The end up to which the querying owner skips its events, if it is a division.
    division_end: u64,
}

impl Analyzed {
    fn end(&self, slice: u32) -> u64 {
        self.ends.get(&slice).copied().unwrap_or(0)
    }

    /// Returns the offsets of the events that a division has analyzed, and whose matches its parent
    /// has yet to correlate.
    fn uncorrelated(&self, batches: &[OwnerBatch]) -> Vec<u64> {
        let is_analyzed = |event: &Event| {
            event.position.offset < self.division_end
                || self.former_divisions.iter().any(|division| division.has_analyzed(event))
        };
        let events = batches.iter().flat_map(|batch| &batch.events);
        let offsets = events.filter(|event| is_analyzed(event)).map(|event| event.position.offset);
        offsets.filter(|offset| *offset >= self.correlated_end).collect()
    }

    /// Removes the analyzed events. Returns whether a former division has analyzed its own events
    /// in the range that remains, so that this owner only completes that range.
    fn remove_from(&self, batches: &mut Vec<OwnerBatch>, work: &Assignment, shards: usize) -> bool {
        // Each of these slices includes all events of this owner. A division's workload serves as
        // its slice when events reach it without a layout.
        let complete = self
            .end(WHOLE_SOURCE)
            .max(self.end(work.target.slice))
            .max(self.end(work.target.workload));
        let farthest = self.ends.values().copied().max().unwrap_or(0);
        // A ledger from before sites has the event under its entity's slice.
        let is_new = |event: &Event| {
            event.position.offset >= complete.max(self.end(entity_slice(event, shards)))
                && !self.former_divisions.iter().any(|division| division.has_analyzed(event))
        };

        for batch in batches.iter_mut().filter(|batch| batch.start < farthest) {
            batch.events.retain(is_new);
            batch.start = complete.clamp(batch.start, batch.end.max(batch.start));
        }

        let skipped = batches.iter().take_while(|batch| batch.end <= complete).count();
        batches.drain(..skipped);
        let Some(first) = batches.first() else { return false };
        self.former_divisions.iter().any(|division| first.start < division.end)
    }
}

/// The circumstances of a query. Its result is valid while they stay the same.
#[derive(Clone, Copy, PartialEq)]
struct QueryScope {
    epoch: u64,
    layout: Option<u32>,
    durability: Durability,
}

struct KnownSource {
    scope: QueryScope,
    /// The end of the source's latest range at this node.
    next: u64,
    analyzed: Arc<Analyzed>,
}

pub struct PeerLedgers {
    transport: Arc<Transport>,
    view: Arc<dyn ClusterView>,
    pub copies: CopyStore,
    pub layouts: LayoutHistory,
    /// By site and source.
    known: Mutex<BTreeMap<(u32, Text), KnownSource>>,
    /// The layouts of the messages whose verdicts are not in the ledger yet.
    in_use: Mutex<Vec<Weak<Layout>>>,
}

impl PeerLedgers {
    pub fn new(
        transport: Arc<Transport>,
        view: Arc<dyn ClusterView>,
        copies: CopyStore,
        layouts: LayoutHistory,
    ) -> Self {
        Self { transport, view, copies, layouts, known: Mutex::default(), in_use: Mutex::default() }
    }

    /// Returns the current layout of a site or division, and its index there. Until the layout is
    /// dropped, this node answers no query in another one.
    pub fn hold_layout(&self, workload: u32) -> Option<(Arc<Layout>, usize)> {
        let mut in_use = lock(&self.in_use);
        let (layout, index) = Layout::containing(&*self.view, workload)?;
        let layout = Arc::new(layout);
        in_use.retain(|layout| layout.strong_count() > 0);
        in_use.push(Arc::downgrade(&layout));
        Some((layout, index))
    }

    /// Returns this node's ledger ends.
    pub async fn serve(&self, sources: Vec<Text>) -> DataResponse {
        let store = Arc::clone(&self.copies.store);
        let read = move || {
            let view = store.view()?;
            let slices = ledger::slices(&view)?;
            sources
                .iter()
                .map(|source| ledger::ends(&view, source, &slices))
                .collect::<store::Result<_>>()
        };
        crate::protocol::lane::respond(
            self.copies.threads.run_blocking(read).await,
            DataResponse::LedgerEnds,
        )
    }

    /// Returns this node's ledger ends to an owner that uses the layout `id`. While this node
    /// accepts or analyzes the site's events in another layout, the ends may still grow. It then
    /// answers `NotOwner`, and the caller retries.
    pub async fn serve_in_layout(&self, site: u32, id: u32, sources: Vec<Text>) -> DataResponse {
        let Some((current, _)) = Layout::containing(&*self.view, site) else {
            return self.serve(sources).await;
        };
        let owned = self.view.analysis_epochs();
        let accepts_other =
            current.id() != id && current.workloads().any(|part| owned.contains_key(&part));
        let is_other = |layout: Arc<Layout>| layout.site() == site && layout.id() != id;
        if accepts_other || lock(&self.in_use).iter().filter_map(Weak::upgrade).any(is_other) {
            return DataResponse::NotOwner;
        }

        // Forget what was cached under another layout. If the site returns to that layout before
        // this node sees the sources again, the outdated results would look valid.
        for workload in current.workloads() {
            let mut known = lock(&self.known);
            for key in sources.iter().map(|source| (workload, source.clone())) {
                if known.get(&key).is_some_and(|source| source.scope.layout != Some(id)) {
                    known.remove(&key);
                }
            }
        }
        self.serve(sources).await
    }

    /// Removes the events whose verdicts already have the requested durability. Returns the sources
    /// whose remaining range was begun in another layout, or the reason for a retry.
    pub async fn remove_analyzed(
        &self,
        work: &Assignment,
        durability: Durability,
        shares: &mut [Share],
    ) -> Result<BTreeSet<Text>, String> {
        let scope =
            QueryScope { epoch: work.epoch, layout: work.layout().map(Layout::id), durability };
        let key = |source: &Text| (work.target.workload, source.clone());

        let mut results = BTreeMap::new();
        let mut unknown = Vec::new();
        for (source, _) in &*shares {
            match lock(&self.known).get(&key(source)) {
                Some(known) if known.scope == scope && known.next <= work.start_of(source) => {
                    results.insert(source.clone(), Arc::clone(&known.analyzed));
                }
                _ => unknown.push(source.clone()),
            }
        }
        for (source, holders) in unknown.iter().zip(self.query(work, &unknown).await?) {
            let analyzed = self.evaluate(work, durability, source, &holders).await?;
            results.insert(source.clone(), Arc::new(analyzed));
        }

        let shards = self.view.shards();
        let mut begun = BTreeSet::new();
        let mut known = lock(&self.known);
        for (source, batches) in shares {
            let Some(analyzed) = results.remove(source) else { continue };
            let next = batches.last().map_or(0, |batch| batch.end);
            let site = SiteId(work.target.workload as u16);
            self.copies.writer.passed.count_missing(site, source, analyzed.uncorrelated(batches));

            if analyzed.remove_from(batches, work, shards) {
                begun.insert(source.clone());
            }
            known.insert(key(source), KnownSource { scope, next, analyzed });
        }
        if known.len() >= MAX_TRACKED_SOURCES {
            // Forgetting a source costs one more query.
            known.clear();
        }
        Ok(begun)
    }

    /// Queries all reachable nodes, and returns their ledgers for each source.
    async fn query(&self, work: &Assignment, sources: &[Text]) -> Result<Vec<Vec<Holder>>, String> {
        if sources.is_empty() {
            return Ok(Vec::new());
        }

        let request = &match work.layout() {
            Some(layout) => DataRequest::LedgerEndsInLayout {
                site: layout.site(),
                layout: layout.id(),
                sources: sources.to_vec(),
            },
            None => DataRequest::LedgerEnds { slice: work.target.slice, sources: sources.to_vec() },
        };
        let own = async {
            match work.layout() {
                Some(layout) => {
                    self.serve_in_layout(layout.site(), layout.id(), sources.to_vec()).await
                }
                None => self.serve(sources.to_vec()).await,
            }
        };
        let query = |peer| async move {
            let response = call(&self.transport, &peer, request, LEDGER_QUERY_TIMEOUT).await;
            Some((Some(peer), response.ok()?))
        };
        let (own, remote) =
            tokio::join!(own, join_all(self.view.live_peers().into_iter().map(query)));

        let mut by_source: Vec<Vec<Holder>> = sources.iter().map(|_| Vec::new()).collect();
        for (peer, response) in remote.into_iter().flatten().chain([(None, own)]) {
            let ends_by_source = match response {
                DataResponse::LedgerEnds(ends_by_source) => ends_by_source,
                DataResponse::NotOwner => return Err("the site's divisions are changing".into()),
                _ => continue,
            };
            for (holders, ends) in by_source.iter_mut().zip(ends_by_source) {
                holders.push(Holder { peer: peer.clone(), ends });
            }
        }
        Ok(by_source)
    }

    /// Decides which events of a source need no analysis.
    async fn evaluate(
        &self,
        work: &Assignment,
        durability: Durability,
        source: &Text,
        holders: &[Holder],
    ) -> Result<Analyzed, String> {
        let mut ends = self.ends_with(holders, durability);
        let Some(layout) = work.layout() else {
            return Ok(Analyzed { ends, ..Analyzed::default() });
        };
        let start = work.start_of(source).max(ends.get(&WHOLE_SOURCE).copied().unwrap_or(0));
        let former_part = |slice| Layout::parse_slice(slice).filter(|(id, _)| *id != layout.id());

        // Verdicts that lack the requested durability are normally replicated by their owner on a
        // retry. After a change of layout, the retry goes to other owners, so they are stranded.
        // All new owners must skip the same events, so they adopt and replicate those verdicts.
        for holder in holders {
            let is_stranded = |(&slice, &end): (&u32, &u64)| {
                let may_have_moved =
                    former_part(slice).is_some() || (slice == WHOLE_SOURCE && layout.is_divided());
                may_have_moved && end > start && Some(&end) > ends.get(&slice)
            };
            if holder.ends.iter().any(is_stranded)
                && self.adopt(holder, source, start, durability).await?
            {
                for (&slice, &end) in &holder.ends {
                    let known = ends.entry(slice).or_default();
                    *known = end.max(*known);
                }
            }
        }

        let mut former_divisions = Vec::new();
        for (&slice, &end) in ends.iter().filter(|(_, end)| **end > start) {
            let Some((id, index)) = former_part(slice) else { continue };
            let former = self.layouts.get(id).await.map_err(|error| error.to_string())?;
            if let Some(layout) = former {
                former_divisions.push(FormerDivision { layout, index, end });
            }
        }

        let of_site = holders.iter().filter_map(|holder| holder.ends.get(&WHOLE_SOURCE));
        let correlated_end = of_site.copied().max().unwrap_or(0);
        // An owner also skips what is only in its own ledger.
        let own = holders.iter().filter(|holder| holder.peer.is_none()).map(|holder| &holder.ends);
        let skipped = own.chain([&ends]).filter_map(|ends| ends.get(&work.target.slice)).copied();
        let division_end = skipped.max().filter(|_| work.passing_division().is_some()).unwrap_or(0);
        Ok(Analyzed { ends, former_divisions, correlated_end, division_end })
    }

    /// Gives a node's verdicts the requested durability. Returns `false` if it does not send them.
    async fn adopt(
        &self,
        holder: &Holder,
        source: &Text,
        from: u64,
        durability: Durability,
    ) -> Result<bool, String> {
        let request = DataRequest::Verdicts { source: source.clone(), from };
        let response = match &holder.peer {
            Some(peer) => call(&self.transport, peer, &request, REPLICATION_TIMEOUT).await,
            None => Ok(self.copies.read(source.clone(), from).await),
        };
        let Ok(DataResponse::Verdicts(copies)) = response else { return Ok(false) };
        match self.copies.adopt(copies, durability).await {
            DataResponse::Retry(reason) | DataResponse::Refused(reason) => Err(reason),
            _ => Ok(true),
        }
    }

    /// Returns the ends that enough of the holders have reached for `durability`.
    fn ends_with(&self, holders: &[Holder], durability: Durability) -> Ends {
        let home = self.view.region();
        // The peers do not include this node, so its region starts at 1.
        let mut sizes = BTreeMap::from([(home.clone(), 1)]);
        for peer in self.view.peers() {
            *sizes.entry(peer.region).or_default() += 1;
        }

        let held: Vec<_> = holders
            .iter()
            .map(|holder| (holder.peer.as_ref().map_or(&*home, |peer| &peer.region), &holder.ends))
            .collect();
        durable_ends(&held, &sizes, durability)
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
        let holders_in = |region: &str| regions.iter().filter(|holder| **holder == region).count();
        let has_majority = sizes.iter().any(|(region, size)| 2 * holders_in(region) > *size);
        match durability {
            Durability::Local => true,
            Durability::Region => has_majority,
            Durability::Global => {
                has_majority && regions.iter().any(|region| *region != regions[0])
            }
        }
    };

    let candidates: BTreeSet<(u32, u64)> =
        held.iter().flat_map(|(_, ends)| (*ends).clone()).collect();
    // The greatest end of each slice comes last and so remains.
    candidates.into_iter().filter(|(slice, end)| is_durable(*slice, *end)).collect()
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
