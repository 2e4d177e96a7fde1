//! Queries and triage of findings on a node, and their JSON representation.

use super::client::unexpected;
use super::{Error, NodeClient};
use cluster::control::{ControlRequest, ControlResponse};
use cluster::replication::{
    FindingPage, FindingQuery, FindingRank, ReplicatedFinding, TriageUpdate,
};
use domain::{FindingId, Severity, Text};
use formatting::visible;
use pipeline::findings::FindingRef;
use pipeline::findings::view::{classification_name, severity_name, status_name};
use std::time::Duration;

/// The time allowed for a node to scan its findings or write an update.
const NODE_TIMEOUT: Duration = Duration::from_secs(5);

/// The number of matches listed for an ambiguous ID prefix.
const MAX_AMBIGUOUS_MATCHES: u32 = 16;

/// The findings that match a query, with counts.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct FindingList {
    /// The node or local store that served the query.
    pub node: String,
    /// The total number of findings it holds.
    pub total: u64,
    pub matching: u64,
    /// The requested matches, most severe first.
    pub records: Vec<ReplicatedFinding>,
}

/// Describes the changes that a triage update would make.
pub fn describe_changes(record: &ReplicatedFinding, update: &TriageUpdate) -> Vec<String> {
    let state = record.triage().cloned().unwrap_or_default();
    let mut all = Vec::new();
    let mut record_change = |field: &str, before: &str, after: &str| {
        if before != after {
            all.push(format!("{field}: {before} -> {after}"));
        }
    };

    if let Some(new) = update.status {
        record_change("status", status_name(record.status()), status_name(new));
    }
    if let Some(new) = &update.assignee {
        let name = |assignee: Option<&Text>| {
            assignee.map_or_else(|| "unassigned".into(), |user| visible(user))
        };
        let before = state.assignee.get().and_then(Option::as_ref);
        record_change("assignee", &name(before), &name(new.as_ref()));
    }
    if let Some(new) = update.classification {
        let before = state.classification.get().copied().flatten();
        record_change("classification", classification_name(before), classification_name(new));
    }
    if let Some(new) = update.severity {
        let word =
            |severity: Option<Severity>| severity.map_or_else(|| "automatic".into(), severity_name);
        let before = state.severity.get().copied().flatten();
        record_change("severity", &word(before), &word(new));
    }
    all
}

/// Returns a query for the findings that match an ID or prefix.
pub(super) fn prefix_query(reference: &FindingRef) -> FindingQuery {
    let ids = match reference {
        FindingRef::Id(id) => (*id, *id),
        FindingRef::Prefix(digits) => {
            // An ID has 32 hex digits, so `3f2a` covers the range from `3f2a00…` to `3f2aff…`.
            let filled = |fill: &str| {
                let rest = fill.repeat(32usize.saturating_sub(digits.len()));
                format!("{digits}{rest}").parse()
            };
            // Parsing cannot fail, because the prefix is hexadecimal.
            (filled("0").unwrap_or(FindingId(0)), filled("f").unwrap_or(FindingId(u128::MAX)))
        }
    };
    FindingQuery { ids, limit: MAX_AMBIGUOUS_MATCHES, ..FindingQuery::default() }
}

/// Extracts the single result of a [`prefix_query`].
pub(super) fn single_match(
    list: FindingList,
    reference: &FindingRef,
) -> Result<ReplicatedFinding, Error> {
    let FindingList { matching, total: known, node, records } = list;
    let text = match reference {
        FindingRef::Id(id) => id.to_string(),
        FindingRef::Prefix(digits) => digits.clone(),
    };
    let examples = records.iter().map(|record| record.id.to_string()).collect();

    match records.into_iter().next() {
        Some(record) if matching == 1 => Ok(record),
        Some(_) => Err(Error::Ambiguous { kind: "findings", prefix: text, matching, examples }),
        None => Err(Error::FindingNotFound { prefix: text, location: node, known }),
    }
}

impl NodeClient {
    /// Returns up to [`FindingQuery::limit`] findings that match `query`, fetching as many pages as
    /// needed.
    pub async fn list_findings(&self, query: FindingQuery) -> Result<FindingList, Error> {
        if query.skips_settled {
            self.pages(query, ControlRequest::ListUnsettledFindings).await
        } else {
            self.pages(query, ControlRequest::ListFindings).await
        }
    }

    /// Like [`Self::list_findings`], but only for findings that an analyst has classified.
    pub async fn labelled(&self, query: FindingQuery) -> Result<FindingList, Error> {
        self.pages(query, ControlRequest::ListLabelledFindings).await
    }

    /// Fetches pages until `query.limit` findings or all matches have arrived.
    pub(super) async fn pages(
        &self,
        mut query: FindingQuery,
        request: impl Fn(Box<FindingQuery>) -> ControlRequest,
    ) -> Result<FindingList, Error> {
        let limit = u64::from(query.limit);
        let first = self.page(request(Box::new(query.clone()))).await?;
        let FindingPage { node, known: total, matching, mut records } = first;

        while (records.len() as u64) < matching.min(limit) {
            query.after = records.last().map(FindingRank::from_record);
            query.limit = (limit - records.len() as u64) as u32;
            let page = self.page(request(Box::new(query.clone()))).await?;
            if page.records.is_empty() {
                break;
            }
            records.extend(page.records);
        }
        Ok(FindingList { node, total, matching, records })
    }

    async fn page(&self, request: ControlRequest) -> Result<FindingPage, Error> {
        match self.call(&request, NODE_TIMEOUT).await? {
            ControlResponse::Findings(page) => Ok(*page),
            other => unexpected(&other),
        }
    }

    /// Applies a triage update, and returns the finding as persisted on the node's disk.
    ///
    /// # Errors
    /// Fails if the node rejects the update. After [`Error::OutcomeUnknown`], it is safe to retry.
    pub async fn triage(
        &self,
        id: FindingId,
        update: &TriageUpdate,
    ) -> Result<ReplicatedFinding, Error> {
        let request = ControlRequest::Triage { id, update: Box::new(update.clone()) };
        match self.send_triage(&request).await? {
            ControlResponse::Finding(record) => Ok(*record),
            other => unexpected(&other),
        }
    }

    /// Applies a triage update unless any node has conditionally changed the finding since it was
    /// `seen`. Returns `None` in that case.
    pub async fn triage_if_unchanged(
        &self,
        seen: ReplicatedFinding,
        update: &TriageUpdate,
    ) -> Result<Option<ReplicatedFinding>, Error> {
        let request = ControlRequest::TriageIfUnchanged {
            seen: Box::new(seen),
            update: Box::new(update.clone()),
        };
        match self.send_triage(&request).await? {
            ControlResponse::Finding(record) => Ok(Some(*record)),
            ControlResponse::Conflict => Ok(None),
            other => unexpected(&other),
        }
    }

    /// Sends an update. If the connection fails, the node may still have applied it.
    async fn send_triage(&self, request: &ControlRequest) -> Result<ControlResponse, Error> {
        match self.call(request, NODE_TIMEOUT).await {
            Err(Error::Control(error)) => Err(Error::OutcomeUnknown(error.to_string())),
            result => result,
        }
    }
}
