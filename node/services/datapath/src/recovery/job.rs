//! The unit of work that the engine hands to the verdict writer.

use crate::protocol::message::{CopiedLog, DataResponse, Durability, SiteTarget, VerdictCopies};
use crate::recovery::finding_counts::CountScope;
use crate::recovery::layout::Layout;
use cluster::trace::TraceContext;
use detection::processor::DivisionNetworks;
use domain::{SiteId, SourceId, Text};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::oneshot;

/// A job that awaits its verdicts.
#[derive(Debug)]
pub struct Job {
    pub site: SiteId,
    pub source: Text,
    pub id: SourceId,
    /// The source range. The job holds all events in it that this node owns.
    pub range: Range<u64>,
    /// The dispatched events, by batch.
    pub events: Vec<Vec<CountedEvent>>,
    /// The ledger slice of all events. Findings count them by their own [`CountedEvent::slice`].
    pub slice: u32,
    /// `None` if findings must use cumulative counters.
    pub scope: Option<CountScope>,
    /// Keeps the layout in use until the verdicts are in the ledger.
    pub _layout: Option<Arc<Layout>>,
    /// Whether the job has copies from other parts of a divided site. The alerts on those are in no
    /// receipt.
    pub has_copies: bool,
    pub durability: Durability,
    /// Earlier results for retried events, whose replication may have failed.
    pub copies: VerdictCopies,
    pub origin: JobOrigin,
    pub reply: oneshot::Sender<Result<(), String>>,
}

/// The slice in which an event is counted, and its offset in the source.
#[derive(Clone, Copy, Debug)]
pub struct CountedEvent {
    pub slice: u32,
    pub offset: u64,
}

/// The arrival of a job's events at this node.
#[derive(Clone, Copy, Debug)]
pub struct JobOrigin {
    /// On the node's monotonic clock.
    pub received_at: Duration,
    pub trace: Option<TraceContext>,
}

/// The role in which this node analyzes the events of one message.
#[derive(Debug)]
pub struct Assignment {
    /// The site, with its slice in the ledger.
    pub target: SiteTarget,
    pub epoch: u64,
    /// The layout by which the events were routed, and the site's index in it. There is none for a
    /// division that the sender has named itself.
    pub part: Option<(Arc<Layout>, usize)>,
    /// The offset at which each source starts in the message.
    pub starts: BTreeMap<Text, u64>,
    /// The sources whose range was begun in another layout.
    pub begun_elsewhere: BTreeSet<Text>,
    /// The copies from the other parts of a linked layout. Without any, there is an empty list.
    pub copies: Option<Vec<CopiedLog>>,
}

impl Assignment {
    pub fn layout(&self) -> Option<&Layout> {
        self.part.as_ref().map(|(layout, _)| &**layout)
    }

    /// Returns the networks of the division, if the sender takes its matches to the parent site.
    pub fn passing_division(&self) -> Option<DivisionNetworks> {
        let (layout, index @ 1..) = self.part.as_ref()? else { return None };
        self.copies.is_some().then(|| layout.networks(*index).into())
    }

    pub fn start_of(&self, source: &str) -> u64 {
        self.starts.get(source).copied().unwrap_or(0)
    }
}

/// Waits until jobs have their requested durability.
pub async fn wait_for(jobs: Vec<oneshot::Receiver<Result<(), String>>>) -> DataResponse {
    for done in jobs {
        if let Err(reason) = done.await.unwrap_or(Err("this node is shutting down".into())) {
            return DataResponse::Retry(reason);
        }
    }
    DataResponse::Analyzed
}
