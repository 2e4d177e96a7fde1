//! The port through which scored batches are persisted and published.

use crate::ports::{BoxFuture, Error};
use domain::exception::{ExceptionId, SuppressionCounts};
use domain::timeline::Match;
use domain::{CounterKind, Example, Filings, Finding, FindingId, SourceId, Timestamp};
use features::state::StateEntry;
use rules::PassedMatch;
use std::collections::BTreeMap;

/// The receipt for one scored batch, which proves that each of its events has a verdict.
#[derive(Clone, Debug, PartialEq)]
pub struct BatchReceipt {
    pub source: SourceId,
    /// The segment of the source. A followed log is a chain of files, one per segment.
    pub segment: u64,
    /// The offset in the segment after this batch.
    pub end_offset: u64,
    pub events: u64,
    /// The batch indices of the events that were flagged.
    pub flagged: Vec<u32>,
    /// The finding that each flagged event was folded into, with the event's batch index. Events
    /// rejected by a full finding table are omitted.
    pub folded: Vec<(FindingId, u32)>,
    /// The matches that a division passes to its parent site, with their events' batch indices.
    pub passed: Vec<(u32, PassedMatch)>,
    /// The hash of all verdicts, in event order.
    pub verdicts: u64,
}

/// All results since the previous record, which are committed atomically.
#[derive(Clone, Debug, Default)]
pub struct DetectionRecord {
    /// The checkpoint of each source, by name.
    pub checkpoints: BTreeMap<String, Vec<u8>>,
    /// The batch receipts, in order.
    pub receipts: Vec<BatchReceipt>,
    /// The full state of each finding that changed, including those listed in `new`.
    pub findings: Vec<Finding>,
    /// The findings created since the previous record.
    pub new: Vec<FindingId>,
    /// The finding of each alert that was raised after its batch, and so is in no receipt.
    pub late_hits: Vec<FindingId>,
    /// The full state of each finding that was closed because its hour ended.
    pub closed: Vec<Finding>,
    /// The filings that changed.
    pub filings: Filings,
    /// Example events, with their index within the finding.
    pub examples: Vec<(FindingId, u32, Example)>,
    /// The events for the findings' timelines, if the recorder stores them.
    pub matches: Vec<Match>,
    /// Counts per source and hour of event time.
    pub hours: BTreeMap<(SourceId, i64, CounterKind), u64>,
    /// The matches suppressed by each exception.
    pub suppressed: BTreeMap<ExceptionId, SuppressionCounts>,
    /// The changed state of entity-window detection, if the run can be resumed.
    pub windows: Vec<StateEntry>,
    /// The event-time watermark, which determined the findings in `closed`.
    pub watermark: Option<Timestamp>,
    /// Whether this is the last record of the run.
    pub is_last: bool,
}

/// Persists records in order and publishes their contents.
pub trait Recorder: Send + Sync {
    /// Persists `record`, which is durable once the future resolves. An error stops the node.
    fn record(&self, record: DetectionRecord) -> BoxFuture<'_, Result<(), Error>>;

    /// Returns whether the recorder needs [`DetectionRecord::matches`].
    fn stores_matches(&self) -> bool {
        false
    }
}
