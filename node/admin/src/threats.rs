//! Queries and triage of findings on a node, and their JSON representation.

use super::asking::{ask, unexpected};
use super::{Error, Node};
use cluster::control::{CONFLICT, ControlRequest, ControlResponse};
use cluster::replication::{Page, Query, Rank, Record, Said};
use pipeline::findings::FindingRef;
use pipeline::findings::view::{classification, level, status};
use std::time::Duration;
use text::visible;
use threat::{Severity, Text, ThreatId};

/// The time allowed for a node to scan its findings or write an update.
const NODE_TIME: Duration = Duration::from_secs(5);

/// The number of matches listed for an ambiguous ID prefix.
const NAMED: u32 = 16;

/// The findings that match a query, with counts.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ThreatList {
    /// The node or local store that served the query.
    pub node: String,
    /// The total number of findings it holds.
    pub known: u64,
    /// The number of findings that match the query.
    pub matching: u64,
    /// The requested matches, most severe first.
    pub records: Vec<Record>,
}

/// Describes the changes that a triage update would make.
pub fn changes(r: &Record, said: &Said) -> Vec<String> {
    let handling = r.handling().cloned().unwrap_or_default();
    let mut all = Vec::new();
    let mut from_to = |what: &str, before: String, after: String| {
        if before != after {
            all.push(format!("{what}: {before} -> {after}"));
        }
    };
    if let Some(new) = said.status {
        from_to("status", status(r.status()).into(), status(new).into());
    }
    if let Some(new) = &said.assignee {
        let name = |who: Option<&Text>| who.map_or_else(|| "nobody".into(), |n| visible(n));
        let before = handling.assignee.get().and_then(Option::as_ref);
        from_to("assignee", name(before), name(new.as_ref()));
    }
    if let Some(new) = said.classification {
        let before = handling.classification.get().copied().flatten();
        from_to("classification", classification(before).into(), classification(new).into());
    }
    if let Some(new) = said.severity {
        let word = |s: Option<Severity>| s.map_or_else(|| "from verdicts".into(), level);
        let before = handling.severity.get().copied().flatten();
        from_to("severity", word(before), word(new));
    }
    all
}

/// Returns the range of IDs that match an ID or prefix.
pub(super) fn ids(named: &FindingRef) -> (ThreatId, ThreatId) {
    match named {
        FindingRef::Id(id) => (*id, *id),
        FindingRef::Prefix(digits) => {
            let filled = |fill: &str| {
                let rest = fill.repeat(32usize.saturating_sub(digits.len()));
                format!("{digits}{rest}").parse()
            };
            // Parsing cannot fail, because the prefix is hexadecimal.
            (filled("0").unwrap_or(ThreatId(0)), filled("f").unwrap_or(ThreatId(u128::MAX)))
        }
    }
}

/// Returns a query for the findings that match an ID or prefix.
pub(super) fn query(named: &FindingRef) -> Query {
    Query { ids: ids(named), most: NAMED, ..Query::default() }
}

/// Extracts the single result of a [`prefix_query`].
pub(super) fn only(list: ThreatList, named: &FindingRef) -> Result<Record, Error> {
    let (matching, known, node) = (list.matching, list.known, list.node);
    let text = match named {
        FindingRef::Id(id) => id.to_string(),
        FindingRef::Prefix(digits) => digits.clone(),
    };
    let some = list.records.iter().map(|r| r.id.to_string()).collect();
    match list.records.into_iter().next() {
        Some(record) if matching == 1 => Ok(record),
        Some(_) => Err(Error::Ambiguous { what: "threats", prefix: text, matching, some }),
        None => Err(Error::NoThreat { prefix: text, place: node, known }),
    }
}

impl Node {
    /// Returns up to [`Query::most`] findings that match `query`, fetching as many pages as needed.
    ///
    /// # Errors
    /// Fails if the node cannot be reached or rejects the request.
    pub async fn threats(&self, query: Query) -> Result<ThreatList, Error> {
        self.pages(query, ControlRequest::Threats).await
    }

    /// Like [`Self::list_findings`], but only for findings that an analyst has classified.
    ///
    /// # Errors
    /// Fails if the node cannot be reached or rejects the request.
    pub async fn labelled(&self, query: Query) -> Result<ThreatList, Error> {
        self.pages(query, ControlRequest::Labelled).await
    }

    /// Like [`Self::list_findings`], but only for findings from records of `source` at offset
    /// `start` or later.
    ///
    /// # Errors
    /// Fails if the node cannot be reached or rejects the request.
    pub(super) async fn found_in(
        &self,
        source: u64,
        start: u64,
        query: Query,
    ) -> Result<ThreatList, Error> {
        self.pages(query, |query| ControlRequest::FoundIn { source, start, query }).await
    }

    async fn pages(
        &self,
        mut query: Query,
        request: impl Fn(Box<Query>) -> ControlRequest,
    ) -> Result<ThreatList, Error> {
        let wanted = u64::from(query.most);
        let first = self.page(request(Box::new(query.clone()))).await?;
        let Page { node, known, matching, mut records } = first;
        while (records.len() as u64) < matching.min(wanted) {
            query.after = records.last().map(Rank::of);
            query.most = (wanted - records.len() as u64) as u32;
            let page = self.page(request(Box::new(query.clone()))).await?;
            if page.records.is_empty() {
                break;
            }
            records.extend(page.records);
        }
        Ok(ThreatList { node, known, matching, records })
    }

    async fn page(&self, request: ControlRequest) -> Result<Page, Error> {
        match ask(&self.fabric, &self.address, &request, NODE_TIME).await? {
            ControlResponse::Threats(page) => Ok(*page),
            other => unexpected(&other),
        }
    }

    /// Applies a triage update, and returns the finding as persisted on the node's disk.
    ///
    /// # Errors
    /// Fails if the node rejects the update. After [`Error::OutcomeUnknown`], it is safe to retry.
    pub async fn handle(&self, id: ThreatId, said: &Said) -> Result<Record, Error> {
        self.triage(&ControlRequest::Handle { id, said: Box::new(said.clone()) }).await
    }

    /// Applies a triage update unless any node has conditionally changed the finding since it was
    /// `seen`. Returns `None` in that case.
    ///
    /// # Errors
    /// See [`Self::triage`].
    pub async fn handle_if(&self, seen: Record, said: &Said) -> Result<Option<Record>, Error> {
        let request =
            ControlRequest::HandleIf { seen: Box::new(seen), said: Box::new(said.clone()) };
        match self.triage(&request).await {
            Err(Error::Declined(reason)) if reason == CONFLICT => Ok(None),
            result => result.map(Some),
        }
    }

    async fn triage(&self, request: &ControlRequest) -> Result<Record, Error> {
        match ask(&self.fabric, &self.address, request, NODE_TIME).await {
            Ok(ControlResponse::Threat(record)) => Ok(*record),
            Ok(other) => unexpected(&other),
            Err(Error::Control(error)) => Err(Error::OutcomeUnknown(error.to_string())),
            Err(error) => Err(error),
        }
    }
}
