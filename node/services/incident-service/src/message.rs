//! The messages of the incident service. Their encoding is positional: only append variants.

use crate::limits::MAX_RANKED_ENTITIES;
use cluster::rpc::{self, Message};
use domain::activity::Trace;
use domain::timeline::{Match, MatchKey, Step};
use domain::{FindingId, Severity, Text, Timestamp, codec};
use incidents::risk::{EntityRisk, RiskIndex};
use incidents::settled::{SettledFinding, SettledIncident};
use incidents::{
    Action, AttachmentKind, CommentId, Effects, HistoryItem, IncidentId, IncidentRecord, Record,
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

const VERSION: u8 = 1;

/// A request to a node's incident service.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum IncidentRequest {
    /// Returns the first chunk of the encoded list, unless the caller has its version.
    List {
        known: Option<u64>,
    },
    Chunk {
        version: u64,
        offset: u64,
    },
    /// Returns one page of a history.
    History {
        id: IncidentId,
        offset: u64,
    },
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
    /// Returns the distinct steps among those events, beginning with the first finding.
    Steps(Vec<FindingId>),
    /// Like `List` and `Chunk`, with each incident followed by its annotations.
    AnnotatedList {
        known: Option<u64>,
    },
    AnnotatedChunk {
        version: u64,
        offset: u64,
    },
    /// Opens an incident for a user of a node's API.
    Open {
        title: String,
        severity: Severity,
    },
    /// Like `AnnotatedList` and `AnnotatedChunk`, with the parties and the details too.
    FullList {
        known: Option<u64>,
    },
    FullChunk {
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
    /// Like `Steps`, with the trace of each.
    TracedSteps(Vec<FindingId>),
    /// Like [`Self::History`], with every kind of activity. Nodes up to 0.3.0 reject it.
    FullHistory {
        id: IncidentId,
        offset: u64,
    },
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

/// The layout of an encoded list of incidents.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ListFormat {
    /// Without annotations, as nodes and clients of release 0.2.0 expect.
    Plain,
    /// Without parties and details, as those of release 0.3.0 expect.
    Annotated,
    Full,
}

impl ListFormat {
    pub const fn list_request(self, known: Option<u64>) -> IncidentRequest {
        match self {
            Self::Plain => IncidentRequest::List { known },
            Self::Annotated => IncidentRequest::AnnotatedList { known },
            Self::Full => IncidentRequest::FullList { known },
        }
    }

    pub const fn chunk_request(self, version: u64, offset: u64) -> IncidentRequest {
        match self {
            Self::Plain => IncidentRequest::Chunk { version, offset },
            Self::Annotated => IncidentRequest::AnnotatedChunk { version, offset },
            Self::Full => IncidentRequest::FullChunk { version, offset },
        }
    }

    pub fn encode(self, incidents: &[IncidentRecord]) -> Result<Vec<u8>, codec::Error> {
        let mut bytes = Vec::new();
        for incident in incidents {
            codec::append(incident, &mut bytes)?;
            if self != Self::Plain {
                codec::append(&incident.annotations, &mut bytes)?;
            }
            if self == Self::Full {
                codec::append(&(&incident.summary.parties, &incident.details), &mut bytes)?;
            }
        }
        Ok(bytes)
    }

    pub fn decode(self, mut bytes: &[u8]) -> Result<Vec<IncidentRecord>, codec::Error> {
        let mut incidents = Vec::new();
        while !bytes.is_empty() {
            let mut incident: IncidentRecord = codec::take(&mut bytes)?;
            match self {
                Self::Plain => incident.annotations.chains = legacy_chains(&incident),
                Self::Annotated | Self::Full => incident.annotations = codec::take(&mut bytes)?,
            }
            if self == Self::Full {
                (incident.summary.parties, incident.details) = codec::take(&mut bytes)?;
            }
            incidents.push(incident);
        }
        Ok(incidents)
    }
}

/// Returns the titles of the attack chains of an incident from release 0.2.0, which sends them only
/// in sentences. That wording can no longer change, and the title precedes any text from logs.
fn legacy_chains(incident: &IncidentRecord) -> BTreeSet<Text> {
    let reasons = incident.summary.escalations.iter();
    reasons
        .filter_map(|reason| reason.strip_prefix("Attack chain \"")?.split_once("\": "))
        .map(|(title, _steps)| title.into())
        .collect()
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
    Steps(Vec<Step>),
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
    TracedSteps(Vec<(Step, Option<Box<Trace>>)>),
}

impl IncidentResponse {
    /// Returns the steps of either response that has them.
    pub(crate) fn into_steps(self) -> Result<Vec<Step>, rpc::Error> {
        match self {
            Self::TracedSteps(steps) => {
                Ok(steps.into_iter().map(|(step, trace)| Step { trace, ..step }).collect())
            }
            Self::Steps(steps) => Ok(steps),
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

macro_rules! binary_message {
    ($($name:ty),*) => {$(
        impl Message for $name {
            fn encode(&self) -> Result<Vec<u8>, rpc::Error> {
                codec::encode(VERSION, self).map_err(rpc::Error::malformed)
            }

            fn decode(bytes: &[u8]) -> Result<Self, rpc::Error> {
                codec::decode(VERSION, bytes).map_err(rpc::Error::malformed)
            }
        }
    )*};
}

binary_message!(IncidentRequest, IncidentResponse);

#[cfg(test)]
mod tests {
    use super::*;
    use coordination::clock::Stamp;
    use incidents::{Derivation, Records, manual};
    use std::collections::BTreeMap;

    #[test]
    fn list_of_an_older_node_has_its_chains() {
        let stamp = Stamp::default();
        let finding = manual::finding("Intrusion", Severity::High, stamp.wall).unwrap();
        let mut list =
            Derivation::new(&[finding], &BTreeMap::new(), Records::default(), stamp).list;
        list.incidents[0].summary.escalations = vec![
            r#"Attack chain "Theft": Scan by "ws1": at noon."#.into(),
            r#"Seen on Attack chain "Forged": twice."#.into(),
        ];

        let bytes = ListFormat::Plain.encode(&list.incidents).unwrap();
        assert_eq!(ListFormat::Plain.decode(&bytes).unwrap()[0].chains(), ["Theft"].into());
    }
}
