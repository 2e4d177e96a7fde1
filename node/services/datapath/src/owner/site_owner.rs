//! Handles the messages that reach the owner of a site.
//!
//! Before the engine analyzes a share's events, the owner drops those that other nodes have
//! analyzed, and adds to logons their counts across all sites. The site records each range after
//! its divisions, in the slice `WHOLE_SOURCE`.

use crate::owner::engine::{Admission, Engine, source_range};
use crate::owner::identity::IdentitySite;
use crate::protocol::message::{
    AnalyzedRange, CopiedLog, DataResponse, Durability, OwnerBatch, Share, SiteTarget,
    VerdictCopies,
};
use crate::recovery::job::{Assignment, wait_for};
use crate::recovery::layout::Layout;
use crate::recovery::ledger::{WHOLE_SOURCE, ledger_key};
use crate::recovery::peer_ledgers::PeerLedgers;
use actors::detection::provider::ValueProvider;
use cluster::topology::ClusterView;
use cluster::trace;
use domain::SiteId;
use rules::RuleSet;
use std::collections::BTreeSet;
use std::sync::Arc;
use store::LedgerEntry;
use tokio::sync::oneshot;
use tracing::{Instrument as _, info_span};

/// The steps between the arrival of events at their owner and the engine.
pub struct SiteOwner {
    pub engine: Engine,
    pub view: Arc<dyn ClusterView>,
    pub identity: Arc<IdentitySite>,
    pub peer_ledgers: PeerLedgers,
    pub rules: Arc<dyn ValueProvider<RuleSet>>,
}

impl SiteOwner {
    /// Analyzes events of a site.
    pub async fn analyze(
        &self,
        target: SiteTarget,
        durability: Durability,
        shares: Vec<Share>,
    ) -> DataResponse {
        self.submit_traced(target, durability, shares, None, None).await
    }

    /// Like [`Self::analyze`] for a part of a divided site, which also counts the `copies` of other
    /// parts' events. A division responds with the matches for its parent.
    pub async fn analyze_with_copies(
        &self,
        target: SiteTarget,
        durability: Durability,
        shares: Vec<Share>,
        copies: Vec<CopiedLog>,
    ) -> DataResponse {
        let range_of = |(source, batches): &Share| (source.clone(), source_range(batches));
        let ranges = shares.iter().map(range_of).collect();

        let response = self.submit_traced(target, durability, shares, Some(copies), None).await;
        match (response, Layout::parse_slice(target.slice)) {
            (DataResponse::Analyzed, Some((_, 1..))) => {
                let passed = &self.peer_ledgers.copies.writer.passed;
                DataResponse::Passed(passed.read(SiteId(target.workload as u16), ranges))
            }
            (response, _) => response,
        }
    }

    /// Like [`Self::analyze`] with `local` durability. It signals `next` as soon as the sources'
    /// later events can be submitted without reaching the ledger before these.
    pub async fn analyze_in_turn(
        &self,
        target: SiteTarget,
        shares: Vec<Share>,
        next: oneshot::Sender<()>,
    ) -> DataResponse {
        self.submit_traced(target, Durability::Local, shares, None, Some(next)).await
    }

    async fn submit_traced(
        &self,
        target: SiteTarget,
        durability: Durability,
        shares: Vec<Share>,
        copies: Option<Vec<CopiedLog>>,
        next: Option<oneshot::Sender<()>>,
    ) -> DataResponse {
        let batches = shares.iter().flat_map(|(_, batches)| batches);
        let events = || batches.map(|batch| batch.events.len() as i64).sum::<i64>();
        let span =
            trace::child_span(|| info_span!(target: trace::TARGET, "analyze", events = events()));

        let submitted = self.submit(target, durability, shares, copies, next);
        let response = submitted.instrument(span.clone()).await;
        if let DataResponse::Retry(reason) | DataResponse::Refused(reason) = &response {
            trace::record_error(&span, reason);
        }
        response
    }

    async fn submit(
        &self,
        target: SiteTarget,
        durability: Durability,
        mut shares: Vec<Share>,
        copies: Option<Vec<CopiedLog>>,
        next: Option<oneshot::Sender<()>>,
    ) -> DataResponse {
        let Some(mut work) = self.assignment(target, &shares) else {
            return DataResponse::NotOwner;
        };
        work.copies = copies;
        if let Err(reason) = self.prepare(&mut work, durability, &mut shares).await {
            return DataResponse::Retry(reason);
        }

        // A site records every range, even one whose events its former divisions have all analyzed.
        let mut finished = finished_by_former_divisions(&work, &shares);
        // Those ranges bypass the engine, so later events could overtake them.
        let next = next.filter(|_| finished.is_empty());
        let mut response = self.run_engine(work, durability, shares, next).await;
        while let (DataResponse::Analyzed, Some(range)) = (&response, finished.pop()) {
            response = self.record_range(target, durability, range).await;
        }
        response
    }

    /// Returns `None` unless this node owns the site, and agrees with the sender on its layout.
    fn assignment(&self, target: SiteTarget, shares: &[Share]) -> Option<Assignment> {
        let epoch = self.epoch(target)?;
        let is_routed_by_layout = Layout::parse_slice(target.slice).is_some()
            || (target.slice == WHOLE_SOURCE && Layout::is_tracked());
        let part = if is_routed_by_layout {
            let held = self.peer_ledgers.hold_layout(target.workload);
            Some(held.filter(|(layout, index)| layout.slice(*index) == target.slice)?)
        } else {
            None
        };

        let start = |(source, batches): &Share| Some((source.clone(), batches.first()?.start));
        Some(Assignment {
            target: SiteTarget { slice: Layout::ledger_slice(target.slice), ..target },
            epoch,
            part,
            starts: shares.iter().filter_map(start).collect(),
            begun_elsewhere: BTreeSet::new(),
            copies: None,
        })
    }

    /// Runs the steps that wait for other nodes, which must not happen in the engine's loop.
    async fn prepare(
        &self,
        work: &mut Assignment,
        durability: Durability,
        shares: &mut [Share],
    ) -> Result<(), String> {
        // A division first publishes the layout, so that later owners can interpret its entries.
        if let Some((layout, 1..)) = &work.part {
            self.peer_ledgers.layouts.publish(layout).await.map_err(|error| error.to_string())?;
        }
        work.begun_elsewhere = self.peer_ledgers.remove_analyzed(work, durability, shares).await?;

        let tables = self.rules.current().context.current();
        self.identity.annotate(SiteId(work.target.workload as u16), shares, &tables).await;
        Ok(())
    }

    async fn run_engine(
        &self,
        work: Assignment,
        durability: Durability,
        shares: Vec<Share>,
        next: Option<oneshot::Sender<()>>,
    ) -> DataResponse {
        match self.engine.submit(work, durability, shares).await {
            Admission::Accepted(jobs) => {
                if let Some(next) = next {
                    let _is_last = next.send(());
                }
                wait_for(jobs).await
            }
            Admission::NotOwner => DataResponse::NotOwner,
            Admission::Refused(reason) => DataResponse::Refused(reason),
        }
    }

    /// Returns the epoch in which this node owns the target, or `None` if it does not.
    fn epoch(&self, target: SiteTarget) -> Option<u64> {
        self.view.analysis_epochs().get(&target.workload).copied()
    }

    /// Records a range in the ledger without analyzing anything.
    pub async fn mark(
        &self,
        target: SiteTarget,
        durability: Durability,
        mut range: AnalyzedRange,
    ) -> DataResponse {
        if self.epoch(target).is_none() {
            return DataResponse::NotOwner;
        }

        // The site is marking a range whose events all went to divisions. In an earlier layout,
        // another owner may have recorded events in that range. A ledger ignores entries for ranges
        // that it has, so an empty entry would displace that count. Hence only what no peer has
        // recorded is marked.
        if range.events == 0 && matches!(Layout::parse_slice(target.slice), Some((_, 0))) {
            let empty = OwnerBatch { start: range.start, end: range.end, ..OwnerBatch::default() };
            let mut shares = [(range.source.clone(), vec![empty])];
            let Some(work) = self.assignment(target, &shares) else {
                return DataResponse::NotOwner;
            };
            if let Err(reason) =
                self.peer_ledgers.remove_analyzed(&work, durability, &mut shares).await
            {
                return DataResponse::Retry(reason);
            }
            let [(_, remaining)] = shares;
            let Some(remaining) = remaining.first() else { return DataResponse::Analyzed };
            range.start = remaining.start;
        }
        self.record_range(target, durability, range).await
    }

    /// Stores a ledger entry that marks `range` as analyzed without findings, and replicates it as
    /// `durability` requires.
    async fn record_range(
        &self,
        target: SiteTarget,
        durability: Durability,
        range: AnalyzedRange,
    ) -> DataResponse {
        let AnalyzedRange { source, start, end, events } = range;
        let source = ledger_key(Layout::ledger_slice(target.slice), &source);
        let entry = LedgerEntry { source, start, end, events, flagged: 0, verdicts: [0; 32] };
        let copies = VerdictCopies { ledger: vec![entry], findings: Vec::new() };
        self.peer_ledgers.copies.adopt(copies, durability).await
    }
}

/// Returns a site's ranges that have no events left, because another layout has analyzed them.
fn finished_by_former_divisions(work: &Assignment, shares: &[Share]) -> Vec<AnalyzedRange> {
    if work.target.slice != WHOLE_SOURCE {
        return Vec::new();
    }

    let mut finished = Vec::new();
    for (source, batches) in shares {
        if work.begun_elsewhere.contains(source)
            && batches.iter().all(|batch| batch.events.is_empty())
            && let Some((first, last)) = batches.first().zip(batches.last())
        {
            let source = source.clone();
            finished.push(AnalyzedRange { source, start: first.start, end: last.end, events: 0 });
        }
    }
    finished
}
