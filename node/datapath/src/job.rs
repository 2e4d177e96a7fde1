//! The unit of work that the engine hands to the verdict writer.

use super::message::{Durability, VerdictCopies};
use domain::{SourceId, Text};
use tokio::sync::oneshot;

/// A job that awaits its verdicts.
#[derive(Debug)]
pub struct Job {
    pub source: Text,
    pub id: SourceId,
    /// The source range. The job holds all events in it that this node owns.
    pub range: (u64, u64),
    /// The workload and source offset of each dispatched event, by batch.
    pub events: Vec<Vec<(u32, u64)>>,
    pub durability: Durability,
    /// Earlier results for retried events, whose replication may have failed.
    pub copies: VerdictCopies,
    pub reply: oneshot::Sender<Result<(), String>>,
}
