//! Messages between the actors of the detection pipeline.
//!
//! Batches and feature matrices are shared by reference. The [`MessageGuard`] of a dispatched batch
//! travels with it to the findings actor. Dropping it there returns the shard's credit to the
//! dispatcher.

use crate::mailbox::MessageGuard;
use detection::processor::DivisionNetworks;
use domain::verdict::Absence;
use domain::{DetectorKind, EventBatch, SiteId, Verdict};
use features::state::StateEntry;
use features::{EventContext, FeatureBatch, TableLosses};
use models::bundle::Bundle;
use models::detector::BatchScores;
use rules::{CorrelationInput, PassedMatch, RuleMatches, RuleSet};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::oneshot;

/// A message to a shard's features actor.
#[derive(Debug)]
pub enum FeaturesMessage {
    /// Extracts features from a batch and matches rules.
    Process(ShardBatch),
    /// Requests the entity state that changed since the previous request. It is handled between
    /// batches, so the reply covers every earlier batch and no later one. The first request enables
    /// change tracking.
    TakeChanges(oneshot::Sender<Vec<StateEntry>>),
    /// Restores entity state checkpointed by another process.
    Restore(Vec<StateEntry>),
    /// Resets the state of erased subjects.
    Forget(std::sync::Arc<erasure::Erasures>),
}

/// A batch dispatched to one shard.
#[derive(Debug)]
pub struct ShardBatch {
    /// The batch, numbered in the node's dispatch order.
    pub batch: Arc<EventBatch>,
    /// The cross-shard context of each event.
    pub contexts: Arc<Vec<EventContext>>,
    /// The losses of the node-wide tables since the last dispatch. Only one shard receives them, so
    /// they are counted once.
    pub discarded: TableLosses,
    /// The indices of the events that belong to this shard.
    pub rows: Vec<u32>,
    /// The number of shards that receive a part of this batch.
    pub parts: usize,
    pub bundle: Option<Arc<Bundle>>,
    pub rules: Arc<RuleSet>,
    /// The time at which the batch was read, on the node's monotonic clock.
    pub read_at: Duration,
}

/// One shard's part of a batch, with its features and rule matches.
#[derive(Debug)]
pub struct FeaturizedPart {
    pub features: Arc<FeatureBatch>,
    /// The rule matches of each row.
    pub matched: Vec<RuleMatches>,
    /// The number of shards that receive a part of this batch.
    pub parts: usize,
    /// The time at which the batch was read, on the node's monotonic clock.
    pub read_at: Duration,
    /// Holds the shard's credit.
    pub guard: MessageGuard,
}

/// A message to a shard's ensemble actor.
#[derive(Debug)]
pub enum EnsembleMessage {
    /// Scores a part and produces its verdicts.
    Decide(Box<FeaturizedPart>),
    /// A detector's response for the batch with the sequence number `ticket`.
    Scored { ticket: u64, detector: DetectorKind, result: Result<BatchScores, Absence> },
    /// A detector stopped or restarted, so its pending requests are lost.
    DetectorLost(DetectorKind),
    /// A deadline may have passed.
    CheckDeadlines,
    /// A timer tick for the status.
    PublishStatus,
}

/// A message to a detector actor.
#[derive(Debug)]
pub enum DetectorMessage {
    /// Scores the batch with the sequence number `ticket`.
    Score { ticket: u64, features: Arc<FeatureBatch> },
    /// Abandons the scoring thread because it is stuck.
    Abandon,
    /// The scoring thread panicked.
    Panicked(String),
}

/// A message about a divided site, which the findings actor handles between two batches.
#[derive(Debug)]
pub enum DivisionMessage {
    /// From now on, the site is a division with these networks, or passes no matches to a parent.
    Role(SiteId, Option<DivisionNetworks>),
    /// Copies of the events of other parts, and the matches that were passed for some of the rows.
    Copies(Arc<EventBatch>, Vec<(u32, PassedMatch)>),
}

/// One shard's part of a batch with its verdicts, as sent to the findings actor.
#[derive(Debug)]
pub struct DecidedPart {
    /// The features, for explanations and learning.
    pub features: Arc<FeatureBatch>,
    /// One verdict per row.
    pub verdicts: Vec<Verdict>,
    /// The input to correlation rules, per row.
    pub correlations: Vec<Option<CorrelationInput>>,
    /// The number of shards that receive a part of this batch.
    pub parts: usize,
    /// The time at which the batch was read, on the node's monotonic clock.
    pub read_at: Duration,
    /// Holds the shard's credit.
    pub guard: MessageGuard,
}
