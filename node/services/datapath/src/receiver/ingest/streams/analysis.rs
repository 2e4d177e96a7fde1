//! Archives and analyzes the parts of a stream, in order but overlapping in time.
//!
//! Each part has a task, which gets its *turn* when the engine has admitted the previous part. A
//! part that is not admitted never passes the turn on, so nothing after it is analyzed.

use super::decoding::Part;
use crate::protocol::message::{DataResponse, OwnerBatch, PartReceipt, SiteChoice, SiteTarget};
use crate::receiver::accounting::Tally;
use crate::receiver::ingest::{Ingest, ingest_span, tally, untyped_counts};
use archive::{PositionedBatch, Received};
use domain::{EventBatch, Text};
use futures_util::FutureExt as _;
use futures_util::future::{MaybeDone, maybe_done};
use std::collections::{BTreeMap, VecDeque};
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use tokio::sync::oneshot;
use tokio::task::JoinSet;
use tracing::Instrument as _;

/// The names under which a stream's records are counted, archived and analyzed.
pub(super) struct Destination {
    pub sender: String,
    pub source: Text,
    pub site: SiteChoice,
    pub target: SiteTarget,
}

/// A part whose events have durable verdicts.
pub(super) struct DurablePart {
    pub receipt: PartReceipt,
    pub tally: Tally,
    records: u64,
}

struct Turn {
    /// `None` for the first part.
    previous: Option<oneshot::Receiver<()>>,
    next: oneshot::Sender<()>,
}

/// The unacknowledged parts of a stream. Dropping it cancels those that are not admitted yet.
pub(super) struct PartQueue {
    tasks: JoinSet<()>,
    /// Oldest first. The task of a failed part drops its sender.
    results: VecDeque<MaybeDone<oneshot::Receiver<DurablePart>>>,
    last_admission: Option<oneshot::Receiver<()>>,
    has_failed: bool,
    unacknowledged_records: u64,
    /// The node's total of the records that were unacknowledged when their stream closed.
    abandoned_records: Arc<AtomicU64>,
}

impl Drop for PartQueue {
    fn drop(&mut self) {
        self.abandoned_records.fetch_add(self.unacknowledged_records, Ordering::Relaxed);
    }
}

impl PartQueue {
    pub fn new(abandoned_records: Arc<AtomicU64>) -> Self {
        Self {
            tasks: JoinSet::new(),
            results: VecDeque::new(),
            last_admission: None,
            has_failed: false,
            unacknowledged_records: 0,
            abandoned_records,
        }
    }

    pub fn len(&self) -> usize {
        self.results.len()
    }

    pub const fn has_failed(&self) -> bool {
        self.has_failed
    }

    pub fn start(&mut self, ingest: &Arc<Ingest>, destination: &Arc<Destination>, part: Part) {
        while self.tasks.try_join_next().is_some() {}
        let (next, admission) = oneshot::channel();
        let turn = Turn { previous: self.last_admission.replace(admission), next };
        let (reply, result) = oneshot::channel();
        self.results.push_back(maybe_done(result));
        self.unacknowledged_records += part.records;

        let ingest = Arc::clone(ingest);
        let destination = Arc::clone(destination);
        let span = ingest_span(part.batches.iter());
        let task = async move {
            if let Some(durable) = analyze(&ingest, &destination, part, turn).await {
                let _closed = reply.send(durable);
            }
        };
        self.tasks.spawn(task.instrument(span));
    }

    /// Waits until the oldest part, if any, is durable or has failed.
    pub async fn wait(&mut self) {
        if let Some(oldest) = self.results.front_mut() {
            oldest.await;
        }
    }

    /// Removes the oldest part if it is durable. After a failure, no later part counts as durable.
    pub fn pop_durable(&mut self) -> Option<DurablePart> {
        self.wait().now_or_never()?;
        let durable = Pin::new(&mut self.results.pop_front()?).take_output()?.ok();
        if let Some(part) = &durable {
            self.unacknowledged_records -= part.records;
        } else {
            self.has_failed = true;
            self.results.clear();
        }
        durable
    }
}

/// Returns `None` on a failure. The sender learns its reason from the append that it falls back to.
async fn analyze(
    ingest: &Ingest,
    destination: &Destination,
    part: Part,
    turn: Turn,
) -> Option<DurablePart> {
    let Destination { sender, source, site, target } = destination;
    let Part { batches, rejections, records, notes, mut outcome, clock } = part;
    let kinds = untyped_counts(&batches);
    let tally = tally(&batches, &rejections, &kinds, &ingest.rules.current());
    drop(rejections);

    if let Some(previous) = turn.previous {
        previous.await.ok()?;
    }
    if ingest.local_target(site) != Ok(Some(*target)) {
        return None;
    }

    // These steps come first, so that the engine can take the events instead of copies. The shards
    // are busy with earlier parts meanwhile.
    let received = [Received { source, batches: &batches, notes: &notes }];
    ingest.archive_only(site, &received).await.ok()?;
    ingest.stats.quality.observe_streamed(sender, source, &batches);

    let batches = for_owner(batches, site.sorted_until.get(source).copied().unwrap_or(0));
    let events: usize = batches.iter().map(|batch| batch.events.len()).sum();
    if events == 0 {
        let _is_last = turn.next.send(());
    } else {
        outcome.analyzed_by.push((ingest.view.node_id(), events as u64));
        let shares = vec![(source.clone(), batches)];
        let response = ingest.local.analyze_in_turn(*target, shares, turn.next).await;
        if !matches!(response, DataResponse::Analyzed) {
            return None;
        }
    }
    Some(DurablePart { receipt: PartReceipt { outcome, clock, kinds }, tally, records })
}

/// Returns the events from the offset `from` on, in batches that span the whole range of the part.
fn for_owner(batches: Vec<PositionedBatch>, from: u64) -> Vec<OwnerBatch> {
    let mut start = batches.first().map_or(0, |first| first.start);
    let mut kept: Vec<OwnerBatch> = Vec::new();

    for PositionedBatch { batch, .. } in batches {
        let EventBatch { mut events, bytes, end_offset: end, .. } = batch;
        events.retain(|event| event.position.offset >= from);
        if !events.is_empty() {
            kept.push(OwnerBatch { start, end, events, bytes, global: BTreeMap::new() });
        }
        if let Some(last) = kept.last_mut() {
            last.end = end;
            start = end;
        }
    }
    kept
}
