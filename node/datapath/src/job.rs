//! The unit of work that the engine hands to the verdict writer.

use super::message::{Durability, VerdictCopies};
use cluster::trace::TraceContext;
use domain::{SourceId, Text};
use std::time::Duration;
use tokio::sync::oneshot;

/// A job that awaits its verdicts.
#[derive(Debug)]
pub struct Job {
    pub source: Text,
    pub id: SourceId,
    /// The source range. The job holds all events in it that this node owns.
    pub range: (u64, u64),
    /// The slice in which each dispatched event is counted, and its source offset, by batch.
    pub events: Vec<Vec<(u32, u64)>>,
    /// The ledger slice of all events, if they belong to a site. Findings still count them by the
    /// slice of their entity, so that counts from before an upgrade are recognized.
    pub slice: Option<u32>,
    pub durability: Durability,
    /// Earlier results for retried events, whose replication may have failed.
    pub copies: VerdictCopies,
    pub origin: JobOrigin,
    pub reply: oneshot::Sender<Result<(), String>>,
}

/// The arrival of a job's events at this node.
#[derive(Clone, Copy, Debug)]
pub struct JobOrigin {
    /// On the node's monotonic clock.
    pub received_at: Duration,
    pub trace: Option<TraceContext>,
}
