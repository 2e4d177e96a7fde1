//! Calls a node's incident service.
//!
//! In a nested result, the outer error is a failed call, and the inner one is the service's
//! refusal, as for an unknown incident.

use crate::limits::{CLIENT_TIMEOUT, MAX_RECORDS_PER_MESSAGE};
use crate::message::decode_list;
use crate::{
    IncidentRequest, IncidentResponse, IncidentService, Outcome, RiskQuery, SettledKey,
    SettledPage, SettledSearch,
};
use cluster::rpc;
use cluster::transport::Transport;
use domain::timeline::{Match, MatchKey, Step};
use domain::{FindingId, Severity, Text};
use incidents::investigation::Investigation;
use incidents::risk::EntityRisk;
use incidents::{Action, HistoryItem, IncidentId, IncidentList, IncidentRecord};
use std::sync::Arc;

/// The attempts to fetch a list. One fails if the node replaces the list between two chunks.
const MAX_ATTEMPTS: usize = 5;

/// A connection to the incident service of one node.
#[derive(Clone, Copy)]
pub struct IncidentClient<'a> {
    pub transport: &'a Transport,
    pub address: &'a str,
}

impl IncidentClient<'_> {
    async fn call(self, request: IncidentRequest) -> Result<IncidentResponse, rpc::Error> {
        rpc::call::<IncidentService>(self.transport, self.address, &request, CLIENT_TIMEOUT).await
    }

    /// Returns all incidents, or `None` if their version is still `known`.
    ///
    /// It downloads the list in chunks, and starts over if the node replaces it in between.
    pub async fn list(self, known: Option<u64>) -> Result<Option<IncidentList>, rpc::Error> {
        for _ in 0..MAX_ATTEMPTS {
            let mut request = IncidentRequest::List { known };
            let mut encoded = Vec::new();
            loop {
                match self.call(request).await? {
                    IncidentResponse::Unchanged => return Ok(None),
                    IncidentResponse::Expired => break,
                    IncidentResponse::Chunk { version, total, bytes } => {
                        encoded.extend(bytes);
                        if encoded.len() as u64 >= total {
                            let incidents = decode_list(&encoded).map_err(rpc::Error::malformed)?;
                            return Ok(Some(IncidentList { version, incidents }));
                        }
                        request = IncidentRequest::Chunk { version, offset: encoded.len() as u64 };
                    }
                    other => return Err(rpc::Error::unexpected(&other)),
                }
            }
        }
        Err(rpc::Error::rejected("the incidents change faster than they can be fetched; retry"))
    }

    /// Returns the history of the incident that `id` resolves to, oldest first.
    pub async fn history(
        self,
        id: IncidentId,
    ) -> Result<Result<Vec<HistoryItem>, incidents::Error>, rpc::Error> {
        let mut history = Vec::new();
        loop {
            match self.call(IncidentRequest::History { id, offset: history.len() as u64 }).await? {
                IncidentResponse::History(page) => {
                    let is_last = page.len() < MAX_RECORDS_PER_MESSAGE;
                    history.extend(page);
                    if is_last {
                        return Ok(Ok(history));
                    }
                }
                IncidentResponse::Refused(error) => return Ok(Err(error)),
                other => return Err(rpc::Error::unexpected(&other)),
            }
        }
    }

    pub async fn investigation(
        self,
        id: IncidentId,
    ) -> Result<Option<Arc<Investigation>>, rpc::Error> {
        match self.call(IncidentRequest::Investigation(id)).await? {
            IncidentResponse::Investigation(result) => Ok(result),
            other => Err(rpc::Error::unexpected(&other)),
        }
    }

    /// Returns the summaries in the response to `request`.
    async fn summaries(self, request: IncidentRequest) -> Result<Vec<IncidentRecord>, rpc::Error> {
        match self.call(request).await? {
            IncidentResponse::Chunk { bytes, .. } => {
                decode_list(&bytes).map_err(rpc::Error::malformed)
            }
            other => Err(rpc::Error::unexpected(&other)),
        }
    }

    /// Returns all settled incidents, in the order of their IDs.
    pub async fn settled_list(self) -> Result<Vec<IncidentRecord>, rpc::Error> {
        let mut all = Vec::<IncidentRecord>::new();
        loop {
            let after = all.last().map(|incident| incident.id);
            match self.summaries(IncidentRequest::SettledList { after }).await? {
                page if page.is_empty() => return Ok(all),
                page => all.extend(page),
            }
        }
    }

    pub async fn settled(self, key: SettledKey) -> Result<Option<IncidentRecord>, rpc::Error> {
        Ok(self.summaries(IncidentRequest::SettledSummary(key)).await?.pop())
    }

    pub async fn search_settled(self, search: SettledSearch) -> Result<SettledPage, rpc::Error> {
        match self.call(IncidentRequest::SearchSettled(search)).await? {
            IncidentResponse::SettledPage(page) => Ok(page),
            other => Err(rpc::Error::unexpected(&other)),
        }
    }

    pub async fn risk(self, query: RiskQuery) -> Result<Vec<EntityRisk>, rpc::Error> {
        match self.call(IncidentRequest::Risk(query)).await? {
            IncidentResponse::Risk(risks) => Ok(risks),
            other => Err(rpc::Error::unexpected(&other)),
        }
    }

    /// Returns the next of the events that the node has stored, or none at the end.
    pub async fn timeline_page(
        self,
        id: IncidentId,
        findings: Vec<FindingId>,
        after: Option<MatchKey>,
    ) -> Result<Vec<Match>, rpc::Error> {
        match self.call(IncidentRequest::Timeline { id, findings, after }).await? {
            IncidentResponse::Timeline(page) => Ok(page),
            other => Err(rpc::Error::unexpected(&other)),
        }
    }

    pub async fn steps(self, findings: Vec<FindingId>) -> Result<Vec<Step>, rpc::Error> {
        self.call(IncidentRequest::Steps(findings)).await?.into_steps()
    }

    /// Opens an incident by hand, without a detection.
    pub async fn open(self, title: String, severity: Severity) -> Result<IncidentId, rpc::Error> {
        match self.call(IncidentRequest::Open { title, severity }).await? {
            IncidentResponse::Opened(id) => Ok(id),
            other => Err(rpc::Error::unexpected(&other)),
        }
    }

    /// Carries out an action, which is on the node's disk when this returns.
    pub async fn act(
        self,
        id: IncidentId,
        action: Action,
        author: Option<Text>,
    ) -> Result<Result<Outcome, incidents::Error>, rpc::Error> {
        match self.call(IncidentRequest::Act { id, action, author }).await {
            Ok(IncidentResponse::Acted(outcome)) => Ok(Ok(outcome)),
            Ok(IncidentResponse::Refused(error)) => Ok(Err(error)),
            Ok(other) => Err(rpc::Error::unexpected(&other)),
            Err(rpc::Error::Transport(error)) if error.may_have_arrived() => {
                Err(rpc::Error::outcome_unknown(error))
            }
            Err(error) => Err(error),
        }
    }
}
