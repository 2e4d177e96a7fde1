//! Threats as analysts see and triage them.

use super::asking::{ask, unexpected};
use super::{Error, Node};
use crate::findings::FindingRef;
use crate::report::words::{time, visible};
use cluster::control::{CONFLICT, ControlRequest, ControlResponse};
use cluster::replication::{Page, Query, Rank, Record, Said};
use regions::threats::{Handling, Status};
use serde::Serialize;
use std::time::Duration;
use threat::{Classification, DetectorKind, Severity, Text, ThreatId};
use utoipa::ToSchema;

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

/// A threat for programs.
#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
pub struct ThreatView {
    /// Its id, of 32 digits.
    #[schema(value_type = String)]
    id: ThreatId,
    /// What it is about.
    entity: EntityView,
    /// The kind of events that it was found in.
    class: &'static str,
    /// The technique of MITRE ATT&CK.
    #[schema(value_type = Option<String>)]
    technique: Option<Text>,
    /// As an analyst set it, or as the verdicts have it.
    severity: String,
    /// As the verdicts have it.
    severity_of_verdicts: String,
    /// How far from ordinary the events are; 0 where rules alone decided.
    score: f32,
    /// The time of the first event.
    first_seen: String,
    /// The time of the last event.
    last_seen: String,
    /// How many events were judged to be a threat.
    verdicts: u64,
    /// The detectors that did.
    voters: Vec<&'static str>,
    /// Some of the targets.
    #[schema(value_type = Object)]
    targets: regions::threats::Sample,
    /// About how many there are.
    distinct_targets: u64,
    /// The rules that matched.
    #[schema(value_type = Object)]
    rules: regions::threats::Sample,
    /// `open`, `in-progress` or `closed`.
    status: &'static str,
    /// Who works on it.
    #[schema(value_type = Option<String>)]
    assignee: Option<Text>,
    /// What an analyst classified it as.
    #[schema(value_type = Option<String>)]
    classification: Option<Classification>,
    /// What analysts said, and when.
    #[schema(value_type = Option<Object>)]
    handled: Option<Handling>,
}

impl ThreatView {
    /// What analysts said, and when.
    pub const fn handled(&self) -> Option<&Handling> {
        self.handled.as_ref()
    }
}

/// An entity for programs.
#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
struct EntityView {
    /// A host, an account or a source.
    kind: &'static str,
    /// Its name or address.
    name: String,
}

impl From<&Record> for ThreatView {
    fn from(r: &Record) -> Self {
        let handling = r.handling().cloned().unwrap_or_default();
        Self {
            id: r.id,
            entity: EntityView { kind: r.entity.kind(), name: r.entity.to_string() },
            class: r.class.name(),
            technique: r.technique.clone(),
            severity: level(r.gravity()),
            severity_of_verdicts: level(r.severity),
            score: r.score,
            first_seen: time(r.first_seen),
            last_seen: time(r.last_seen),
            verdicts: r.verdicts(),
            voters: voters(r),
            targets: r.targets.clone(),
            distinct_targets: r.targets.distinct(),
            rules: r.rules.clone(),
            status: status(r.status()),
            assignee: handling.assignee.get().cloned().flatten(),
            classification: handling.classification.get().copied().flatten(),
            handled: r.handling().cloned(),
        }
    }
}

/// A severity as it is typed.
pub fn level(severity: Severity) -> String {
    severity.name().to_lowercase()
}

/// A status as it is typed.
pub const fn status(status: Status) -> &'static str {
    match status {
        Status::Open => "open",
        Status::InProgress => "in-progress",
        Status::Closed => "closed",
    }
}

/// An analyst's classification, in words.
pub const fn classification(label: Option<Classification>) -> &'static str {
    match label {
        Some(Classification::TruePositive) => "true positive",
        Some(Classification::FalsePositive) => "false positive",
        None => "none",
    }
}

/// The detectors that judged some of its events to be threats.
pub fn voters(r: &Record) -> Vec<&'static str> {
    let voted = |d: &&DetectorKind| r.voters & (1 << **d as u16) != 0;
    DetectorKind::ALL.iter().filter(voted).map(|d| d.name()).collect()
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
