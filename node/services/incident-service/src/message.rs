//! The messages of the incident service. Their encoding is positional: only append variants.

use crate::limits::MAX_RANKED_ENTITIES;
use cluster::rpc::{self};
use domain::activity::Trace;
use domain::codec::Retired;
use domain::timeline::{Match, MatchKey, Step};
use domain::{FindingId, Severity, Text, Timestamp, codec};
use incidents::investigation::Investigation;
use incidents::risk::{EntityRisk, RiskIndex};
use incidents::settled::{SettledFinding, SettledIncident};
use incidents::{
    Action, AttachmentKind, CommentId, Effects, HistoryItem, IncidentId, IncidentRecord, Record,
};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

const VERSION: u8 = 1;

/// A request to a node's incident service.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum IncidentRequest {
    Retired1(Retired),
    Retired2(Retired),
    Retired3(Retired),
    /// `author` is the user that a node's API acts for. An operator acts under their own name.
    Act {
        id: IncidentId,
        action: Action,
        author: Option<Text>,
    },
    /// Returns the buckets in which the node's records differ from these digests.
    Compare(Vec<u64>),
    Store(Vec<Record>),
    Risk(RiskQuery),
    /// Returns one page of the events that this node has stored for an incident's findings.
    Timeline {
        id: IncidentId,
        findings: Vec<FindingId>,
        after: Option<MatchKey>,
    },
    Retired4(Retired),
    Retired5(Retired),
    Retired6(Retired),
    /// Opens an incident for a user of a node's API.
    Open {
        title: String,
        severity: Severity,
    },
    /// Returns the first chunk of the encoded list, unless the caller has its version.
    List {
        known: Option<u64>,
    },
    Chunk {
        version: u64,
        offset: u64,
    },
    /// Returns the summaries of the settled incidents that follow `after`, as a `Chunk`.
    SettledList {
        after: Option<IncidentId>,
    },
    /// Returns the summary of one settled incident as a `Chunk`, which is empty if there is none.
    SettledSummary(SettledKey),
    SearchSettled(SettledSearch),
    /// Returns the digest of each day's settled incidents.
    SettledDays,
    /// Returns the settled incidents of a day that follow `after`.
    SettledHeads {
        day: i64,
        after: Option<IncidentId>,
    },
    /// Returns the first of these settled incidents, without the first `skip` findings.
    FetchSettled {
        ids: Vec<IncidentId>,
        skip: u64,
    },
    /// Returns the distinct steps among this node's events, beginning with the first finding.
    Steps(Vec<FindingId>),
    /// Returns one page of a history.
    History {
        id: IncidentId,
        offset: u64,
    },
    Investigation(IncidentId),
}

/// A way to name a settled incident.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum SettledKey {
    Incident(IncidentId),
    Finding(FindingId),
}

/// Selects settled findings. A response covers only some, and says where to continue.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct SettledSearch {
    /// Only the findings of this incident.
    pub incident: Option<IncidentId>,
    /// Only the incidents that have events from this time on.
    pub since: Option<Timestamp>,
    /// A search, and the time from which its periods count back.
    pub query: Option<(String, Timestamp)>,
    /// The incident at which to continue, and the number of its findings to skip.
    pub from: Option<(IncidentId, u64)>,
}

/// Some results of a [`SettledSearch`].
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct SettledPage {
    /// The matching findings, which are closed.
    pub findings: Vec<SettledFinding>,
    pub next: Option<(IncidentId, u64)>,
}

/// Encodes incidents together with the parts that their own serialization skips.
pub(crate) fn encode_list(incidents: &[IncidentRecord]) -> Result<Vec<u8>, codec::Error> {
    let mut bytes = Vec::new();
    for incident in incidents {
        let IncidentRecord { annotations, summary, details, .. } = incident;
        codec::append(&(incident, annotations, &summary.parties, details), &mut bytes)?;
    }
    Ok(bytes)
}

pub(crate) fn decode_list(mut bytes: &[u8]) -> Result<Vec<IncidentRecord>, codec::Error> {
    let mut incidents = Vec::new();
    while !bytes.is_empty() {
        let mut incident: IncidentRecord = codec::take(&mut bytes)?;
        (incident.annotations, incident.summary.parties, incident.details) =
            codec::take(&mut bytes)?;
        incidents.push(incident);
    }
    Ok(incidents)
}

/// A request for risk scores at a time.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum RiskQuery {
    /// Returns one host or account; see [`incidents::risk::RiskIndex::lookup`].
    Entity { name: String, is_account: Option<bool>, has_history: bool, at: Timestamp },
    /// Returns the riskiest hosts and accounts.
    Top { limit: u16, at: Timestamp },
}

impl RiskQuery {
    pub fn run(&self, index: &RiskIndex) -> Vec<EntityRisk> {
        match *self {
            Self::Top { limit, at } => index.top(limit.min(MAX_RANKED_ENTITIES).into(), at),
            Self::Entity { ref name, is_account, has_history, at } => {
                let mut risk = index.lookup(name, is_account, at);
                if has_history {
                    risk.history = index.history(&risk.entity, at);
                }
                vec![risk]
            }
        }
    }
}

/// The response to an [`IncidentRequest`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum IncidentResponse {
    Unchanged,
    Chunk {
        version: u64,
        total: u64,
        #[serde(with = "serde_bytes")]
        bytes: Vec<u8>,
    },
    /// The list that a chunk was requested of has been replaced.
    Expired,
    History(Vec<HistoryItem>),
    Acted(Outcome),
    Refused(incidents::Error),
    Buckets(Vec<u16>),
    Stored,
    Risk(Vec<EntityRisk>),
    Timeline(Vec<Match>),
    Retired(Retired),
    Opened(IncidentId),
    SettledPage(SettledPage),
    SettledDays(Vec<(i64, u64)>),
    /// The ID of each incident, its digest, and the time at which it settled.
    SettledHeads(Vec<(IncidentId, u64, Timestamp)>),
    /// Whole incidents, except that the last one has further findings if `is_cut`.
    Settled {
        incidents: Vec<SettledIncident>,
        is_cut: bool,
    },
    Steps(Vec<(Step, Option<Box<Trace>>)>),
    Investigation(Option<Arc<Investigation>>),
}

impl IncidentResponse {
    /// Returns the steps, each with its trace.
    pub(crate) fn into_steps(self) -> Result<Vec<Step>, rpc::Error> {
        match self {
            Self::Steps(steps) => {
                Ok(steps.into_iter().map(|(step, trace)| Step { trace, ..step }).collect())
            }
            other => Err(rpc::Error::unexpected(&other)),
        }
    }
}

/// What an action has changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outcome {
    /// Whether the incident was not already in the requested state.
    pub is_changed: bool,
    /// The number of findings whose status or label changed.
    pub findings: u64,
    /// The comment or pinned event that was written or changed.
    pub comment: Option<CommentId>,
}

impl Outcome {
    pub(crate) fn of(effects: &Effects) -> Self {
        let comment = effects.records.iter().find_map(|record| match record {
            Record::Comment(comment)
            | Record::Attachment { kind: AttachmentKind::Pin, comment } => Some(comment.id()),
            _ => None,
        });
        let with_status = effects.findings.iter().filter(|(_, update)| update.status.is_some());
        Self {
            is_changed: !effects.records.is_empty(),
            findings: with_status.count() as u64,
            comment,
        }
    }
}

cluster::binary_messages!(IncidentRequest, IncidentResponse; VERSION, codec::encode, codec::decode);
