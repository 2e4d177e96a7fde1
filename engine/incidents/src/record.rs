//! The replicated records and their joins. Their encoding is positional: only append variants.
//!
//! A join merges two versions of the record with one key. Its result does not depend on their
//! order, so replicas converge. A membership assigns a finding to an incident, and an entry is one
//! change in an incident's history.

use crate::investigation::Investigation;
use crate::{CommentId, IncidentId, Reach};
use coordination::clock::{Replica, Stamp};
use coordination::findings::TriageStatus;
use coordination::findings::limits::MAX_ASSIGNEE_BYTES;
use crdts::{CvRDT, LWWReg, VClock};
use domain::{FindingId, Severity, Text, Timestamp, codec};
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
use std::sync::Arc;
use strum::{IntoStaticStr, VariantArray};

/// A finding's ID for its membership, and a hash for other records.
pub type RecordKey = u128;

pub const MAX_COMMENT_BYTES: usize = 4_096;

/// Bounds a record from a peer: a comment, its author and their framing.
const MAX_RECORD_BYTES: usize = MAX_COMMENT_BYTES + 4 * MAX_ASSIGNEE_BYTES;

/// The same for an investigation, whose steps and visits have names of up to 256 bytes.
const MAX_INVESTIGATION_BYTES: usize = 256 << 10;

/// Why an incident was closed.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, IntoStaticStr, VariantArray,
)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum ClosingReason {
    /// An attack that has been handled.
    TruePositive,
    /// A wrong detection.
    FalsePositive,
    /// Authorized activity that was detected correctly.
    Expected,
    Duplicate,
    Undetermined,
}

impl ClosingReason {
    pub const ALL: [Self; 5] = domain::variants();

    /// Returns the name in JSON and on the command line.
    pub const fn name(self) -> &'static str {
        self.into_str()
    }

    /// Parses a name, with an underscore or a hyphen.
    pub fn parse(text: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|reason| reason.name() == text.replace('-', "_"))
    }
}

/// A step in an incident's history.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Change {
    /// `key` identifies what the findings were grouped by. Release 0.1.0 used it as the ID.
    Opened {
        key: IncidentId,
    },
    /// The status of this many findings was set.
    Status {
        status: TriageStatus,
        reason: Option<ClosingReason>,
        findings: u64,
    },
    /// A write to a multi-value register, which replaces the writes that `clock` covers.
    Assigned {
        assignee: Option<Text>,
        clock: VClock<Replica>,
    },
    Contained(bool),
    /// The latest of `Merged` and `Unmerged` for two incidents holds.
    Merged {
        other: IncidentId,
    },
    Unmerged {
        other: IncidentId,
    },
    /// Findings were moved, because they no longer belong with the others.
    Moved {
        to: IncidentId,
        findings: u64,
    },
    /// Merges an incident that a separation has left without findings.
    Absorbed {
        other: IncidentId,
    },
    /// The incident's severity, tactics and victims when it opened, or after it grew.
    Reached(Reach),
    /// The severity that an analyst chose, and the detected one at that time.
    Severity {
        chosen: Option<Severity>,
        detected: Severity,
    },
    /// Removes a tag or a pinned event. A concurrent addition survives.
    Withdrawn(CommentId),
    /// A step of a playbook run for one of the findings.
    Response {
        run: Text,
        playbook: Text,
        step: ResponseStep,
    },
    /// A notification channel has opened this ticket for the incident.
    Ticket {
        channel: Text,
        number: Text,
    },
}

/// A change in the state of a playbook run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ResponseStep {
    Started,
    Approved,
    Rejected,
    Succeeded,
    Failed,
    Stopped,
    Undone,
    PartlyUndone,
}

/// A step of a response that has yet to enter the history of its finding's incident.
#[derive(Clone, Debug)]
pub struct ResponseNote {
    pub finding: FindingId,
    pub at: Timestamp,
    pub author: Option<Text>,
    pub change: Change,
}

/// An immutable element of the grow-only set that is an incident's history.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Entry {
    pub incident: IncidentId,
    pub stamp: Stamp,
    /// `None` for automatic changes.
    pub author: Option<Text>,
    pub change: Change,
}

/// A comment. Its text is a register, so that it can be corrected or erased on every node.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Comment {
    pub incident: IncidentId,
    pub stamp: Stamp,
    pub author: Text,
    pub text: LWWReg<Option<String>, Stamp>,
}

impl Comment {
    fn key(&self) -> RecordKey {
        hash(&("comment", self.incident, self.stamp))
    }

    pub fn id(&self) -> CommentId {
        CommentId::from_hash(self.key())
    }

    fn join(&mut self, other: Self) {
        if self.text.marker != other.text.marker {
            return self.text.merge(other.text);
        }
        // The same edit differs between nodes that applied overlapping erasures in different
        // orders. All of them choose the shorter text, so that they converge.
        let length = |text: &Option<String>| text.as_ref().map(String::len);
        if (length(&other.text.val), &other.text.val) < (length(&self.text.val), &self.text.val) {
            self.text = other.text;
        }
    }
}

/// Orders the writes to a finding's incident. A person's outranks every automatic one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Marker {
    pub is_pinned: bool,
    pub stamp: Stamp,
}

/// The unit of storage and replication.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Record {
    /// The incident that a finding is filed under.
    Membership {
        finding: FindingId,
        incident: LWWReg<IncidentId, Marker>,
    },
    Entry(Box<Entry>),
    Comment(Box<Comment>),
    /// A tag or a pinned event. Like a comment, it may hold a name that must be erased.
    Attachment {
        kind: AttachmentKind,
        comment: Box<Comment>,
    },
    /// The latest investigation of an incident.
    Investigation {
        incident: IncidentId,
        result: LWWReg<Arc<Investigation>, Stamp>,
    },
}

/// The meaning of an attachment's text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum AttachmentKind {
    Tag,
    Pin,
}

pub(crate) fn encode(value: &impl Serialize) -> Vec<u8> {
    // 1 is the format version. Encoding fails only for a value larger than any message.
    codec::encode(1, value).unwrap_or_default()
}

fn hash(value: &impl Serialize) -> RecordKey {
    let hash = blake3::hash(&encode(value));
    u128::from_be_bytes(std::array::from_fn(|at| hash.as_bytes()[at]))
}

/// Returns `stamp`, or a later one if a clock that is ahead wrote `previous`.
pub fn after(stamp: Stamp, previous: Stamp) -> Stamp {
    let next = Timestamp::from_micros(previous.wall.micros().saturating_add(1));
    if stamp > previous { stamp } else { Stamp { wall: next, ..stamp } }
}

impl Record {
    pub(crate) fn entry(
        incident: IncidentId,
        stamp: Stamp,
        author: Option<&Text>,
        change: Change,
    ) -> Self {
        Self::Entry(Box::new(Entry { incident, stamp, author: author.cloned(), change }))
    }

    /// Returns the automatic entry that notes an incident's ticket.
    pub fn ticket(incident: IncidentId, stamp: Stamp, channel: Text, number: Text) -> Self {
        Self::entry(incident, stamp, None, Change::Ticket { channel, number })
    }

    /// Returns the entry by which a person reopens a settled incident.
    pub fn reopening(incident: IncidentId, stamp: Stamp, author: &Text, findings: u64) -> Self {
        let change = Change::Status { status: TriageStatus::Open, reason: None, findings };
        Self::entry(incident, stamp, Some(author), change)
    }

    pub fn investigation(incident: IncidentId, stamp: Stamp, result: Investigation) -> Self {
        Self::Investigation { incident, result: LWWReg { val: result.into(), marker: stamp } }
    }

    /// Returns an automatic membership.
    pub const fn membership(finding: FindingId, incident: IncidentId, stamp: Stamp) -> Self {
        let marker = Marker { is_pinned: false, stamp };
        Self::Membership { finding, incident: LWWReg { val: incident, marker } }
    }

    /// Returns the incident that the record was written to.
    pub fn incident(&self) -> IncidentId {
        match self {
            Self::Membership { incident, .. } => incident.val,
            Self::Entry(entry) => entry.incident,
            Self::Investigation { incident, .. } => *incident,
            Self::Comment(comment) | Self::Attachment { comment, .. } => comment.incident,
        }
    }

    /// Returns the incident that an entry merges with, separates from or moves findings to.
    pub fn other_incident(&self) -> Option<IncidentId> {
        let Self::Entry(entry) = self else { return None };
        match entry.change {
            Change::Merged { other }
            | Change::Absorbed { other }
            | Change::Unmerged { other }
            | Change::Moved { to: other, .. } => Some(other),
            _ => None,
        }
    }

    /// Returns whether a person's action has written the record.
    pub fn is_by_person(&self) -> bool {
        match self {
            Self::Membership { incident, .. } => incident.marker.is_pinned,
            Self::Entry(entry) => entry.author.is_some(),
            Self::Comment(_) | Self::Attachment { .. } => true,
            Self::Investigation { .. } => false,
        }
    }

    /// Returns the key. Nodes that open or merge the same incident write under the same key.
    pub fn key(&self) -> RecordKey {
        match self {
            Self::Membership { finding, .. } => finding.0,
            Self::Comment(comment) | Self::Attachment { comment, .. } => comment.key(),
            Self::Investigation { incident, .. } => hash(&("investigation", incident)),
            Self::Entry(entry) => match (&entry.author, &entry.change) {
                (None, Change::Opened { .. }) => hash(&("opened", entry.incident)),
                (None, Change::Merged { other }) => {
                    hash(&("merged", entry.incident.min(*other), entry.incident.max(*other)))
                }
                (None, Change::Reached(reach)) => hash(&("reached", entry.incident, reach)),
                (author, change @ (Change::Response { .. } | Change::Ticket { .. })) => {
                    hash(&(entry.incident, author, change))
                }
                _ => hash(entry),
            },
        }
    }

    /// Returns the part of the record that holds a person's text, if any.
    pub fn comment(&self) -> Option<&Comment> {
        match self {
            Self::Comment(comment) | Self::Attachment { comment, .. } => Some(comment),
            Self::Membership { .. } | Self::Entry(_) | Self::Investigation { .. } => None,
        }
    }

    /// Returns the record without its erased names, or `None` if the record has none.
    pub fn redacted(&self, erasures: &erasure::Erasures) -> Option<Self> {
        if let Self::Investigation { incident, result } = self {
            let kept = result.val.without_erased(erasures)?;
            return Some(Self::investigation(*incident, result.marker, kept));
        }

        let comment = self.comment()?;
        let LWWReg { val, marker } = &comment.text;
        let redacted = erasures.redact(val.as_ref()?, marker.wall)?;

        let text = LWWReg { val: Some(redacted), marker: *marker };
        let masked = Box::new(Comment { text, ..comment.clone() });
        Some(match self {
            Self::Attachment { kind, .. } => Self::Attachment { kind: *kind, comment: masked },
            _ => Self::Comment(masked),
        })
    }

    /// Returns the size of the record in a message.
    pub fn weight(&self) -> usize {
        encode(self).len()
    }

    pub(crate) fn is_within_limits(&self) -> bool {
        let is_investigation = matches!(self, Self::Investigation { .. });
        self.weight() <= if is_investigation { MAX_INVESTIGATION_BYTES } else { MAX_RECORD_BYTES }
    }

    /// Merges a record that has the same key.
    pub(crate) fn join(&mut self, other: Self) {
        match (self, other) {
            (Self::Membership { incident: own, .. }, Self::Membership { incident: other, .. }) => {
                own.merge(other)
            }
            (Self::Comment(own), Self::Comment(other))
            | (Self::Attachment { comment: own, .. }, Self::Attachment { comment: other, .. }) => {
                own.join(*other)
            }
            (
                Self::Investigation { result: own, .. },
                Self::Investigation { result: other, .. },
            ) => {
                // As with a comment, the shorter of two with one stamp has lost more names.
                let rank = |result: &LWWReg<Arc<Investigation>, Stamp>| {
                    let bytes = encode(&result.val);
                    (result.marker, Reverse((bytes.len(), bytes)))
                };
                if rank(&other) > rank(own) {
                    *own = other;
                }
            }
            // Several nodes wrote the same entry, and the earliest wins.
            (Self::Entry(own), Self::Entry(other)) if other.stamp < own.stamp => *own = other,
            _ => {}
        }
    }
}
