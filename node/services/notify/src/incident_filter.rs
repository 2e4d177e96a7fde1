//! Applies a channel's or a stream's filter to incidents.
//!
//! The severity is the incident's own, after escalation. Classes and names select an incident if
//! one of its findings has them.

use crate::filter::{ChannelFilter, matches_entity};
use cluster::replication::{ReplicatedFinding, Replication};
use domain::context::Selector;
use domain::entity::Entity;
use domain::{Filing, Timestamp};
use incidents::IncidentRecord;
use search::findings::{Query, QueryError};
use std::cell::OnceCell;

/// A filter with its search parsed.
pub struct IncidentFilter {
    filter: ChannelFilter,
    selectors: Vec<Selector>,
    search: Query,
}

/// One finding of an incident.
struct Member {
    record: ReplicatedFinding,
    filing: Option<Filing>,
}

impl IncidentFilter {
    /// Parses the filter's search, in which `last:` counts back from `now`.
    pub fn new(filter: &ChannelFilter, now: Timestamp) -> Result<Self, QueryError> {
        Ok(Self {
            filter: filter.clone(),
            selectors: filter.selectors().collect(),
            search: filter.search(now)?,
        })
    }

    pub fn matches(&self, incident: &IncidentRecord, findings: &Replication) -> bool {
        let ChannelFilter { severity, classes, about, .. } = &self.filter;
        // An incident can have thousands of findings, and most filters read none of them.
        let loaded = OnceCell::new();
        let members = || loaded.get_or_init(|| load_members(incident, findings)).iter();
        let searched = std::iter::once_with(members)
            .flatten()
            .map(|member| (&member.record, member.filing.as_ref()));

        severity.is_none_or(|minimum| incident.summary.severity >= minimum)
            && (classes.is_empty()
                || members().any(|member| classes.contains(&member.record.class)))
            && (about.is_empty()
                || self.names(&incident.summary.entity)
                || members().any(|member| self.is_about(member)))
            && self.search.matches_incident(incident, searched)
    }

    fn names(&self, entity: &Entity) -> bool {
        self.filter.about.iter().any(|pattern| matches_entity(pattern, entity))
    }

    fn is_about(&self, member: &Member) -> bool {
        let has_context = |filing: &Filing| {
            self.selectors.iter().any(|selector| selector.matches_terms(&filing.terms))
        };
        self.names(&member.record.entity) || member.filing.as_ref().is_some_and(has_context)
    }
}

fn load_members(incident: &IncidentRecord, findings: &Replication) -> Vec<Member> {
    let load = |id| {
        let record = findings.get(id)?;
        let filing = findings.filings().all().get(&id).cloned();
        Some(Member { record, filing })
    };
    incident.findings().filter_map(load).collect()
}
