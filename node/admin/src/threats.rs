//! Threats as analysts see and triage them.

use super::asking::{ask, unexpected};
use super::{Error, Node};
use cluster::control::{CONFLICT, ControlRequest, ControlResponse};
use cluster::replication::{Page, Query, Rank, Record, Said};
use pipeline::findings::FindingRef;
use pipeline::findings::view::{classification, level, status};
use std::time::Duration;
use text::visible;
use threat::{Severity, Text, ThreatId};

/// How long a node may take to look through its threats, or to write.
const NODE_TIME: Duration = Duration::from_secs(5);

/// Ids of an ambiguous beginning that are named.
const NAMED: u32 = 16;

/// The threats that match a query, and their number.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ThreatList {
    /// Who knows them: a node, or a folder of state.
    pub node: String,
    /// All that are known there.
    pub known: u64,
    /// All that the query asks for.
    pub matching: u64,
    /// Those of them that were wanted, the most severe first.
    pub records: Vec<Record>,
}

/// The effect of an analyst's changes to a threat, in words.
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

/// The ids that begin as somebody typed.
pub(super) fn ids(named: &FindingRef) -> (ThreatId, ThreatId) {
    match named {
        FindingRef::Id(id) => (*id, *id),
        FindingRef::Prefix(digits) => {
            let filled = |fill: &str| {
                let rest = fill.repeat(32usize.saturating_sub(digits.len()));
                format!("{digits}{rest}").parse()
            };
            // They are hexadecimal digits.
            (filled("0").unwrap_or(ThreatId(0)), filled("f").unwrap_or(ThreatId(u128::MAX)))
        }
    }
}

/// A query for the threats that begin as somebody typed.
pub(super) fn query(named: &FindingRef) -> Query {
    Query { ids: ids(named), most: NAMED, ..Query::default() }
}

/// The one threat of a list that [`query`] asked for.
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
    /// The threats that match a query, page by page, at most [`Query::most`].
    ///
    /// # Errors
    /// Any [`Error`].
    pub async fn threats(&self, query: Query) -> Result<ThreatList, Error> {
        self.pages(query, ControlRequest::Threats).await
    }

    /// The same of the threats that an analyst classified.
    ///
    /// # Errors
    /// Any [`Error`].
    pub async fn labelled(&self, query: Query) -> Result<ThreatList, Error> {
        self.pages(query, ControlRequest::Labelled).await
    }

    /// The same of the threats that the records of a log tell of which begin at `start` or later.
    ///
    /// # Errors
    /// Any [`Error`].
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

    /// Stores an analyst's changes to a threat; returns the threat as it then is on the node's
    /// disk.
    ///
    /// # Errors
    /// Any [`Error`]. After [`Error::OutcomeUnknown`] it is safe to repeat the request.
    pub async fn handle(&self, id: ThreatId, said: &Said) -> Result<Record, Error> {
        self.triage(&ControlRequest::Handle { id, said: Box::new(said.clone()) }).await
    }

    /// Applies a change unless any node has conditionally changed the finding since it was `seen`.
    /// Returns none in that case.
    ///
    /// # Errors
    /// As [`Self::handle`].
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
