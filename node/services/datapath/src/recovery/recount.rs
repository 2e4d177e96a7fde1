//! Makes the count of a finding exact after several owners have counted overlapping ranges.
//!
//! An owner skips the events that a reachable peer has analyzed, and analyzes the others again. If
//! the site was divided differently in between, the counters cannot tell which events they share.
//! Waiting for every former owner would stop ingest, so the finding has an estimate at first.
//!
//! Each owner stores the offsets of the events that it counts. The reachable node with the lowest
//! ID gathers them, and adds the size of their union to the finding. That needs no lease, because a
//! union only grows and the greater recount wins.
//!
//! A *hit list* holds the offsets that one part has counted for a finding.

use crate::limits::{
    MAX_HIT_LISTS_PER_PAGE, RECOUNT_INTERVAL, RECOUNT_RETRY_INTERVAL, REPLICATION_TIMEOUT,
};
use crate::protocol::lane::call;
use crate::protocol::message::{DataRequest, DataResponse};
use actors::ports::{Clock, ThreadMode};
use actors::service::{Service, observe_state};
use cluster::replication::Replication;
use cluster::topology::{ClusterView, Peer};
use cluster::transport::Transport;
use coordination::findings::{Overlap, RangeCount, ReplicatedFinding, SitePart};
use domain::FindingId;
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;
use store::{HitList, Store};
use tokio::time::sleep;

/// The retry delay from which failures are logged. Earlier ones are usual while a node restarts.
const WARNING_DELAY: Duration = Duration::from_secs(60);

/// The overlaps of all findings, by finding and source.
type Tasks = BTreeMap<(FindingId, u64), Task>;

struct Task {
    overlap: Overlap,
    /// The time of the next attempt, or `None` once this process has recounted it.
    due: Option<Duration>,
    delay: Duration,
}

/// Finds overlapping counts and replaces them with exact ones.
#[derive(Clone)]
pub struct Recounter {
    pub transport: Arc<Transport>,
    pub view: Arc<dyn ClusterView>,
    pub findings: Arc<Replication>,
    pub store: Arc<Store>,
    pub threads: ThreadMode,
    pub clock: Arc<dyn Clock>,
}

impl Recounter {
    pub fn service(self) -> Service {
        let pending = Arc::new(AtomicUsize::new(0));
        let observed = Arc::clone(&pending);
        let state = move || Some(BTreeMap::from([("pending", observed.load(Ordering::Relaxed))]));

        Service::new("recounts", move |_| {
            let recounter = self.clone();
            let pending = Arc::clone(&pending);
            Box::pin(async move { recounter.run(&pending).await })
        })
        .with_observer(observe_state(state))
    }

    /// Recounts forever, while this node has the lowest ID. It scans the findings only after their
    /// digest or the set of peers has changed.
    async fn run(&self, pending: &AtomicUsize) -> ! {
        let mut tasks = Tasks::new();
        let mut scanned_digest = None;
        let mut known_peers = Vec::new();
        loop {
            let unfinished = tasks.values().filter(|task| task.due.is_some());
            pending.store(unfinished.count(), Ordering::Relaxed);
            sleep(RECOUNT_INTERVAL).await;

            let peers: Vec<u64> = self.view.live_peers().iter().map(|peer| peer.node).collect();
            let is_responsible = peers.iter().all(|peer| *peer > self.view.node_id());
            if peers != known_peers {
                // A node that has returned may have the missing offsets.
                tasks.retain(|_, task| task.due.is_none());
                scanned_digest = None;
                known_peers = peers;
            }
            if !is_responsible {
                continue;
            }

            let digest = self.findings.digest();
            if scanned_digest.replace(digest) != Some(digest) {
                tasks = self.find_overlaps(tasks).await;
            }
            self.run_due(&mut tasks).await;
        }
    }

    /// Returns a task for each overlap. It is due once the overlap has stopped changing, because a
    /// recount of ranges that still grow would be outdated on arrival.
    async fn find_overlaps(&self, mut previous: Tasks) -> Tasks {
        let due = Some(self.clock.now() + RECOUNT_INTERVAL);
        let mut tasks = Tasks::new();
        let collect = |finding: &ReplicatedFinding| {
            for overlap in Overlap::all_in(finding.counts()) {
                let key = (finding.id, overlap.source);
                let unchanged = previous.remove(&key).filter(|task| task.overlap == overlap);
                let new = Task { overlap, due, delay: RECOUNT_INTERVAL };
                tasks.insert(key, unchanged.unwrap_or(new));
            }
        };
        self.findings.for_each(collect).await;
        tasks
    }

    async fn run_due(&self, tasks: &mut Tasks) {
        for (&(finding, _), task) in tasks {
            if task.due.is_none_or(|due| self.clock.now() < due) {
                continue;
            }
            task.due = match self.recount(finding, &task.overlap).await {
                Some(()) => None,
                None => Some(self.clock.now() + task.delay),
            };
            if task.due.is_some() && task.delay >= WARNING_DELAY {
                tracing::warn!(
                    %finding,
                    "a finding's count is an estimate; some offsets are unavailable"
                );
            }
            task.delay = RECOUNT_RETRY_INTERVAL.min(2 * task.delay);
        }
    }

    /// Adds the exact count to a finding. Returns `None` if that must be tried again.
    async fn recount(&self, id: FindingId, overlap: &Overlap) -> Option<()> {
        let peers = self.view.live_peers();
        let mut lists = Vec::new();
        for holder in peers.iter().map(Some).chain([None]) {
            // `count_distinct` notices if a node that fails to respond was needed.
            let mut from = 0;
            while let Some(page) = self.fetch_page(holder, id, overlap.source, from).await
                && let Some(&(last, _)) = page.last()
            {
                let is_last_page = page.len() < MAX_HIT_LISTS_PER_PAGE;
                lists.extend(page.into_iter().map(|(_, list)| list));
                if is_last_page {
                    break;
                }
                from = last + 1;
            }
        }

        let ranges = overlap.clone();
        let count = move || count_distinct(lists, &ranges);
        let verdicts = self.threads.run_blocking(count).await.ok()??;

        let mut finding = self.findings.get(id)?;
        if finding.merge_count(overlap.recount(verdicts)) {
            self.findings.merge(vec![finding]).await.ok()?;
        }
        Some(())
    }

    /// Reads hit lists from a peer or, without one, from this node.
    async fn fetch_page(
        &self,
        holder: Option<&Peer>,
        finding: FindingId,
        source: u64,
        from: u64,
    ) -> Option<Vec<(u64, HitList)>> {
        let Some(peer) = holder else {
            let store = Arc::clone(&self.store);
            let read =
                move || store.view()?.hit_lists(finding, source, from, MAX_HIT_LISTS_PER_PAGE);
            return self.threads.run_blocking(read).await.ok()?.ok();
        };

        let request = DataRequest::HitLists { finding, source, from };
        match call(&self.transport, peer, &request, REPLICATION_TIMEOUT).await {
            Ok(DataResponse::HitLists(page)) => Some(page),
            _ => None,
        }
    }
}

/// The verdicts that one part of a site has counted for one record.
struct Hit {
    offset: u64,
    part: SitePart,
    verdicts: u32,
}

fn sum<'a>(hits: impl IntoIterator<Item = &'a Hit>) -> u64 {
    hits.into_iter().map(|hit| u64::from(hit.verdicts)).sum()
}

/// Returns the number of distinct verdicts up to the end of an overlap, or `None` if the lists lack
/// some of those that its ranges have counted.
fn count_distinct(lists: Vec<HitList>, overlap: &Overlap) -> Option<u64> {
    let unit = lists.first()?.unit.max(1);
    let mut hits = Vec::new();
    for HitList { layout, index, records, .. } in lists {
        let part = SitePart { layout, index };
        hits.extend(records.into_iter().map(|(offset, verdicts)| Hit { offset, part, verdicts }));
    }
    // A part may have counted a record more than once. Keep its greatest count.
    hits.sort_unstable_by_key(|hit| (hit.offset, hit.part, Reverse(hit.verdicts)));
    hits.dedup_by_key(|hit| (hit.offset, hit.part));

    // Ranges are in positions, each of which spans `unit` offsets.
    let index_of = |position: u64| hits.partition_point(|hit| hit.offset / unit < position);
    let is_complete = |range: &RangeCount| {
        // A range that completes the work of another layout starts one position late.
        let within = index_of(range.start.saturating_sub(1))..index_of(range.end);
        let own = hits.get(within).into_iter().flatten().filter(|hit| hit.part == range.part);
        sum(own) >= range.verdicts
    };
    if !overlap.ranges.iter().all(is_complete) {
        return None;
    }

    // One record may hold events for several parts, whose counts add up. Different layouts have
    // counted the same events, so the greatest sum applies.
    let verdicts_of =
        |record: &[Hit]| record.chunk_by(|a, b| a.part.layout == b.part.layout).map(sum).max();
    let records = hits[..index_of(overlap.end)].chunk_by(|a, b| a.offset == b.offset);
    Some(records.filter_map(verdicts_of).sum())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns what an owner stores and counts for the hits at `offsets` in `start..end`.
    fn attempt(part: SitePart, start: u64, end: u64, offsets: &[u64]) -> (HitList, RangeCount) {
        let list = HitList {
            finding: FindingId(1),
            source: 1,
            unit: 1,
            layout: part.layout,
            index: part.index,
            records: offsets.iter().map(|&offset| (offset, 1)).collect(),
        };
        (list, RangeCount { part, start, end, verdicts: offsets.len() as u64 })
    }

    /// One new owner has skipped its share of the first attempt, and the other has repeated it.
    fn retry_with_different_views() -> (Vec<HitList>, Overlap) {
        let attempts = [
            attempt(SitePart { layout: 5, index: 1 }, 0, 50, &[10, 20, 30, 40]),
            attempt(SitePart { layout: 6, index: 1 }, 0, 80, &[30, 40, 70]),
            attempt(SitePart { layout: 6, index: 0 }, 1, 80, &[0, 60]),
        ];
        let (lists, ranges) = attempts.into_iter().unzip();
        (lists, Overlap { source: 1, end: 80, ranges })
    }

    #[test]
    fn events_that_two_layouts_share_count_once() {
        let (mut lists, overlap) = retry_with_different_views();
        lists[1].records.push((80, 1));
        lists.push(lists[0].clone());
        assert_eq!(count_distinct(lists, &overlap), Some(7));
    }

    #[test]
    fn missing_offsets_prevent_a_recount() {
        let (mut lists, overlap) = retry_with_different_views();
        lists[0].records.remove(0);
        assert_eq!(count_distinct(lists, &overlap), None);
    }
}
