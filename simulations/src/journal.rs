//! The history of a run as observed by the harness.
//!
//! Invariants read only this journal, never the product's reports about itself. The entry format is
//! the same in both worlds, and identifies nodes and clients by index. An entry's `subject` is the
//! node or client that it is about, if any.

mod playbook;
mod probe;
mod verdict;

pub use playbook::{PlaybookAction, PlaybookEvent};
pub use probe::{Probe, Resources, Service};
pub use verdict::{GroundTruth, VerdictRecord};

use crate::plan::Micros;
use coordination::clock::Stamp;
use domain::FindingId;
use incidents::IncidentId;
use serde::Serialize;
use std::collections::BTreeSet;

/// A client operation.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Operation {
    Write {
        key: u32,
        /// A value that is unique to this write.
        value: u64,
    },
    /// Reads a key. The result must reflect every previously acknowledged command.
    Read {
        key: u32,
    },
    /// Replaces the active bundle if the epoch is as expected.
    Activate,
    /// Ingests a range of a source's events.
    Ingest {
        source: u32,
        /// The offset before the first event.
        start: u64,
        /// The offset after the last event.
        end: u64,
    },
    Triage {
        finding: FindingId,
        closes: bool,
    },
    /// Lists a node's incidents and comments on one. The text is the operation's ID.
    Comment,
}

/// The result of a client operation.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum OperationResult {
    /// Completed at a log index.
    At {
        index: u64,
        /// The value, for a read.
        value: Option<u64>,
    },
    /// The verdicts have the requested durability.
    Ingested,
    /// The triage update is durable on the node.
    Triaged {
        stamp: Stamp,
        /// Whether the update was the finding's latest immediately after the write.
        is_latest: bool,
        node: usize,
    },
    /// The comment is durable on the node.
    Commented { incident: IncidentId, node: usize },
    /// Refused for a reason that the client can act on.
    Refused,
    /// Definitely not performed.
    Failed,
    /// May or may not have been performed.
    Unknown,
}

impl OperationResult {
    pub const fn is_failed_or_unknown(&self) -> bool {
        matches!(self, Self::Failed | Self::Unknown)
    }
}

/// An observed event.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum JournalEvent {
    /// A fault started. Faults are identified by their index in the plan.
    FaultBegins {
        fault: usize,
        /// The affected nodes. Empty for link faults.
        nodes: Vec<usize>,
    },
    FaultEnds {
        fault: usize,
    },
    /// A fault had no matching target, or no effect.
    FaultMissed {
        fault: usize,
    },
    /// The liveness phase started with these healthy nodes.
    Heals {
        core: Vec<usize>,
    },
    /// Every running node has all findings that any node had at healing.
    Converged,
    Up,
    Down,
    Paused,
    Resumed,
    /// A node lost its disk and has a new identity.
    DiskReplaced,
    /// A node garbage-collected a closed finding whose latest triage update had this stamp.
    Collected(FindingId, Stamp),
    /// An unauthenticated peer sent a request to a node.
    Intrusion {
        /// The kind of invalid credential.
        credential: &'static str,
        served: bool,
    },
    /// A corrupted log was fully acknowledged.
    Damaged {
        records: u64,
        whole: u64,
        scored: u64,
        quarantined: u64,
    },
    /// A region started using this bundle version, which flags every event as an attack.
    BadModels(u64),
    /// The bad bundle was rolled back.
    BadModelsGone(u64),
    CertificateChanged {
        /// The highest index that any node was known to have applied at the time.
        applied: u64,
    },
    /// A node became the leader of a term.
    Leads {
        term: u64,
    },
    Applied {
        index: u64,
        /// Hash chain over this entry and all earlier ones.
        chain: u64,
    },
    /// A node installed a snapshot that ends at this log entry.
    Installed {
        index: u64,
        chain: u64,
    },
    /// A key was written. Recorded once, when the entry is first applied.
    Set {
        index: u64,
        key: u32,
        value: u64,
    },
    /// An assignment, activation or rollback received an epoch. Recorded once.
    Epoch {
        epoch: u64,
    },
    /// A workload's owner changed. Recorded once.
    Assigned {
        workload: u32,
        /// The owner's node index.
        owner: Option<usize>,
        epoch: u64,
    },
    /// The number of shared workloads for which a node holds a valid lease changed.
    Acts {
        workloads: u32,
    },
    Invoked {
        op: u64,
        operation: Operation,
    },
    Completed {
        op: u64,
        result: OperationResult,
    },
    /// A node started an external effect immediately after checking its lease.
    Effect {
        workload: u32,
        epoch: u64,
    },
    /// An effect reached a receiver that enforces fencing tokens.
    Received {
        workload: u32,
        epoch: u64,
        accepted: bool,
    },
    Verdict(VerdictRecord),
    /// A queue's high-water mark and limit.
    Queue {
        name: &'static str,
        peak: u64,
        limit: u64,
    },
    ActorDown {
        path: String,
    },
    /// The ensemble gave up a detector, which then replied.
    StaleReply {
        used: bool,
    },
    ActorUp {
        path: String,
    },
    /// A digest of a node's findings, with its GC floor and finding count.
    FindingsDigest {
        digest: u64,
        floor: Option<i64>,
        findings: u64,
    },
    /// Final state: a finding's latest triage stamp on a node.
    LatestTriage {
        finding: FindingId,
        stamp: Stamp,
    },
    /// A node listed an incident that it had not shown to this client before.
    IncidentShown {
        id: IncidentId,
        node: usize,
        findings: Vec<FindingId>,
    },
    /// A node showed a finding as closed, with the stamp of the closing.
    ShownClosed {
        finding: FindingId,
        stamp: Stamp,
        severity: domain::Severity,
    },
    /// Final state: a node resolves an ID that was shown. Comments are named by their operation.
    IncidentResolved {
        id: IncidentId,
        to: IncidentId,
        comments: Vec<u64>,
    },
    /// Final state: a node's verdict count for one source in one finding.
    Counted {
        /// The host, or `None` for a finding about an account.
        host: Option<u32>,
        source: u32,
        verdicts: u64,
    },
    /// Final state: a node's control log state machine.
    State {
        index: u64,
        digest: u64,
    },
    /// Final state: a difference between a node's supervision tree and the declared one.
    TreeDiffers(String),
    /// Final state: the number of Raft durability promises verified against the disks.
    Promised(u64),
    /// Final state: the end of a node's ledger for one source and workload.
    Ledger {
        workload: u32,
        source: u32,
        /// Offset after the last event.
        end: u64,
    },
    /// Final state: a range of a source's verdicts stored on a node's disk.
    StoredVerdicts {
        workload: u32,
        source: u32,
        /// The offset before the first event.
        start: u64,
        /// The offset after the last event.
        end: u64,
        /// Number of events in the range that belong to the workload.
        events: u64,
    },
    /// An event in the playbook run with this number.
    Response(u64, PlaybookEvent),
    /// A reason why the run is inconclusive, detected while it was running.
    Inconclusive(String),
    /// A coverage goal was reached.
    Sometimes(&'static str),
    Probed(Probe),
    Used(Resources),
    /// An inline check of this invariant passed.
    Checked(&'static str),
    /// An inline check found a violation.
    Broken {
        invariant: &'static str,
        #[serde(rename = "what")]
        message: String,
    },
}

impl JournalEvent {
    /// Returns whether this describes a node's final state for the invariants, and is no event.
    pub const fn is_final_state(&self) -> bool {
        matches!(
            self,
            Self::LatestTriage { .. }
                | Self::IncidentResolved { .. }
                | Self::Counted { .. }
                | Self::State { .. }
                | Self::TreeDiffers(_)
                | Self::Promised(_)
                | Self::Ledger { .. }
                | Self::StoredVerdicts { .. }
        )
    }
}

/// A journal entry.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct JournalEntry {
    pub at: Micros,
    /// The index of the node or client concerned, if any. Clients are numbered after the nodes.
    #[serde(rename = "who")]
    pub subject: Option<u32>,
    #[serde(rename = "what")]
    pub event: JournalEvent,
}

/// The ordered history of a run.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Journal {
    pub entries: Vec<JournalEntry>,
    /// The plan indexes of the faults that the host cannot inject. An `Inconclusive` entry gives
    /// the reason for each.
    pub unsupported_faults: BTreeSet<usize>,
}

impl Journal {
    pub fn record(&mut self, at: Micros, subject: impl Into<Option<usize>>, event: JournalEvent) {
        let subject = subject.into().map(|index| index as u32);
        self.entries.push(JournalEntry { at, subject, event });
    }
}
