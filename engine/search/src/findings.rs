//! Selects findings for lists, streams and notification channels. The syntax is that of event
//! searches, but a finding has other fields, and text matches any part of a value.
//!
//! A [`Query`] reads only what a cluster replicates, a finding with its filing and incident, so
//! all nodes return the same results. Start with [`Query::parse`].
//!
//! A finding's *context* comes from tables of assets and locations.

mod assessed;
mod event_names;
mod misreadings;
mod parser;
mod values;

pub use parser::{FIELDS, QueryError, quote};

use assessed::AssessmentTest;
use coordination::findings::{ReplicatedFinding, TriageStatus};
use domain::terms::TermKind;
use domain::{Filing, FindingClass, FindingId, Severity, Text, Timestamp};
use incidents::{IncidentList, IncidentRecord, finding_status};
use ipnet::IpNet;
use regex::Regex;
use std::cell::{LazyCell, OnceCell};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;
use values::{Field, Values};

/// One test of a finding. All text is in lower case.
#[derive(Clone, Debug)]
enum Test {
    Text(Field, String),
    /// A regular expression, or a value with wildcards that must match as a whole.
    Pattern(Field, Regex),
    /// Any value of this kind of context.
    HasContext(TermKind),
    Network(Field, IpNet),
    /// The ports of a target.
    Ports(RangeInclusive<u16>),
    Context(TermKind, String),
    /// This country of a source, or any for `None`.
    SourceCountry(Option<String>),
    Severity(Severity),
    Status(TriageStatus),
    /// A user, and the findings of that user's incidents.
    Assignee(String, BTreeSet<FindingId>),
    /// `assignee:none`, which excludes the findings of all incidents that have an assignee.
    Unassigned {
        excluded: BTreeSet<FindingId>,
    },
    Since(Timestamp),
    /// An inclusive range of finding IDs.
    Ids(FindingId, FindingId),
    /// An incident ID or its prefix, and the findings that it was resolved to.
    Incident(String, BTreeSet<FindingId>),
    /// A tag, and the findings of the incidents that have it.
    Tag(Text, BTreeSet<FindingId>),
    /// A test of incidents, and the findings of those that pass it.
    Assessment(AssessmentTest, BTreeSet<FindingId>),
}

impl Test {
    /// Returns whether this is a test of names that one of `values` passes.
    fn matches_value(&self, values: &Values<'_>) -> bool {
        match self {
            Self::Text(field, text) => values.of(*field).any(|value| contains(&value.text, text)),
            Self::Pattern(field, pattern) => {
                values.of(*field).any(|value| pattern.is_match(&value.text))
            }
            Self::Network(field, network) => values
                .of(*field)
                .filter_map(|value| value.address)
                .any(|address| network.contains(&address)),
            Self::Ports(ports) => values.ports().any(|port| ports.contains(&port)),
            _ => false,
        }
    }
}

/// A combination of tests, which are given by their indices.
type Condition = domain::boolean::Expression<usize>;

/// A parsed search. The default one matches every finding.
#[derive(Clone, Debug, Default)]
pub struct Query {
    tests: Vec<Test>,
    condition: Option<Condition>,
    /// The text and the time from which it was parsed.
    source: Option<(String, Timestamp)>,
    /// The severity of each finding's incident, if that counts as the finding's too.
    inherited_severities: BTreeMap<FindingId, Severity>,
}

/// A finding that is being tested. Its values are listed when a test first needs them.
struct Candidate<'a> {
    record: &'a ReplicatedFinding,
    filing: Option<&'a Filing>,
    values: OnceCell<Values<'a>>,
}

impl Candidate<'_> {
    fn passes(&self, test: &Test) -> bool {
        let Self { record, filing, .. } = *self;
        match test {
            Test::Text(Field::Any | Field::Entity | Field::Host, text)
                if filing.is_some_and(|filing| is_filed_host(filing, text)) =>
            {
                true
            }
            Test::Text(..) | Test::Pattern(..) | Test::Network(..) | Test::Ports(_) => {
                test.matches_value(self.values.get_or_init(|| Values::new(record, filing)))
            }
            Test::HasContext(kind) => {
                filing.is_some_and(|filing| filing.terms.of(*kind).next().is_some())
            }
            // An AS number must match whole, so that 645 does not find 64500.
            Test::Context(kind, text) => {
                filing.iter().flat_map(|filing| filing.terms.of(*kind)).any(|term| {
                    if *kind == TermKind::Asn { term == text } else { contains(term, text) }
                })
            }
            Test::SourceCountry(wanted) => filing
                .iter()
                .flat_map(|filing| filing.terms.source_countries())
                .any(|code| wanted.as_ref().is_none_or(|wanted| code.eq_ignore_ascii_case(wanted))),
            Test::Severity(severity) => record.effective_severity() == *severity,
            Test::Status(status) => finding_status(record.triage()) == *status,
            Test::Assignee(name, inherited) => {
                match record.triage().and_then(|triage| triage.assignee.get()?.as_ref()) {
                    Some(own) => is_user(name, own),
                    // The incident's assignee applies.
                    None => inherited.contains(&record.id),
                }
            }
            Test::Unassigned { excluded } => {
                let own = record.triage().and_then(|triage| triage.assignee.get()?.as_ref());
                own.is_none() && !excluded.contains(&record.id)
            }
            Test::Since(time) => record.last_seen >= *time,
            Test::Ids(from, to) => (from..=to).contains(&&record.id),
            Test::Incident(_, findings)
            | Test::Tag(_, findings)
            | Test::Assessment(_, findings) => findings.contains(&record.id),
        }
    }
}

impl Query {
    pub const fn is_empty(&self) -> bool {
        self.condition.is_none()
    }

    /// Returns the arguments from which another node can parse the query, unless it is empty.
    pub fn source(&self) -> Option<(String, Timestamp)> {
        self.source.clone()
    }

    /// Looks up the incidents that the query names or that have an assignee. Until then, they match
    /// no finding.
    pub fn resolve(&mut self, list: &IncidentList) {
        for test in &mut self.tests {
            match test {
                Test::Incident(id, findings) => {
                    *findings = match id.parse() {
                        Ok(id) => list
                            .resolve(id)
                            .into_iter()
                            .flat_map(|incident| incident.findings())
                            .collect(),
                        // The text is only a prefix of an ID.
                        Err(_) => findings_of(list, |incident| {
                            incident.id.to_string().starts_with(id.as_str())
                        }),
                    };
                }
                Test::Assignee(name, findings) => {
                    let is_wanted = |user: &Text| is_user(name, user);
                    *findings =
                        findings_of(list, |incident| incident.assignees.iter().any(is_wanted));
                }
                Test::Unassigned { excluded } => {
                    *excluded = findings_of(list, |incident| !incident.assignees.is_empty());
                }
                Test::Tag(tag, findings) => {
                    *findings =
                        findings_of(list, |incident| incident.annotations.tags.contains(tag));
                }
                Test::Assessment(test, findings) => {
                    *findings = findings_of(list, |incident| test.passes(incident));
                }
                _ => {}
            }
        }
    }

    /// Lets a finding also match with the severity of its incident, which may exceed that of all
    /// its findings. This is for queries that select incidents by their findings.
    pub fn inherit_severities(&mut self, list: &IncidentList) {
        if !self.tests.iter().any(|test| matches!(test, Test::Severity(_))) {
            return;
        }
        for incident in &list.incidents {
            let severity = incident.summary.severity;
            self.inherited_severities.extend(incident.findings().map(|id| (id, severity)));
        }
    }

    /// Returns whether the query must be [resolved](Self::resolve) before it is used.
    pub fn needs_incidents(&self) -> bool {
        self.tests.iter().any(|test| {
            matches!(
                test,
                Test::Incident(..)
                    | Test::Assignee(..)
                    | Test::Unassigned { .. }
                    | Test::Tag(..)
                    | Test::Assessment(..)
            )
        })
    }

    pub fn matches(&self, record: &ReplicatedFinding, filing: Option<&Filing>) -> bool {
        let finding = Candidate { record, filing, values: OnceCell::new() };
        let holds_with = |inherited: &Severity| {
            self.holds(|test| match test {
                Test::Severity(severity) => severity == inherited,
                _ => finding.passes(test),
            })
        };
        self.holds(|test| finding.passes(test))
            || self.inherited_severities.get(&record.id).is_some_and(holds_with)
    }

    /// Tests an incident as a whole: each term may hold for another of its findings, and `NOT`
    /// excludes it if any finding matches. Severity, status and assignee are the incident's own.
    ///
    /// The query need not be [resolved](Self::resolve), except for IDs that were replaced.
    pub fn matches_incident<'a>(
        &self,
        incident: &IncidentRecord,
        findings: impl Iterator<Item = (&'a ReplicatedFinding, Option<&'a Filing>)>,
    ) -> bool {
        let candidate = |(record, filing)| Candidate { record, filing, values: OnceCell::new() };
        let findings = LazyCell::new(|| findings.map(candidate).collect::<Vec<_>>());
        let parties = LazyCell::new(|| Values::of_parties(&incident.summary.parties));
        let tags = incident.annotations.tags.iter().map(Text::as_str);
        let labels = tags.chain([incident.summary.title.as_str()]);

        self.holds(|test| match test {
            Test::Severity(severity) => incident.summary.severity == *severity,
            Test::Status(status) => incident.status == *status,
            Test::Unassigned { .. } => incident.assignees.is_empty(),
            Test::Assignee(name, _) => incident.assignees.iter().any(|user| is_user(name, user)),
            Test::Assessment(test, _) => test.passes(incident),
            Test::Tag(tag, _) => incident.annotations.tags.contains(tag),
            Test::Incident(prefix, _) if has_id(incident, prefix) => true,
            Test::Text(Field::Any, text) if labels.clone().any(|label| contains(label, text)) => {
                true
            }
            _ => {
                test.matches_value(&parties) || findings.iter().any(|finding| finding.passes(test))
            }
        })
    }

    fn holds(&self, passes: impl Fn(&Test) -> bool) -> bool {
        let passes_at = |index: usize| passes(&self.tests[index]);
        self.condition.as_ref().is_none_or(|condition| condition.holds(|&index| passes_at(index)))
    }

    /// Names the alerts of another product that make up a finding, such as
    /// `ET SCAN Nmap (SID 2009582) and 2 more`. An alert that the query asks for comes first.
    pub fn signatures(
        &self,
        record: &ReplicatedFinding,
        filing: Option<&Filing>,
    ) -> Option<String> {
        let filing = filing.filter(|_| record.class == FindingClass::Signature)?;
        let all: Vec<&str> = filing.terms.of(TermKind::Signature).collect();
        let first = all.iter().find(|name| self.asks_for_signature(name)).or(all.first())?;
        Some(match all.len() - 1 {
            0 => (*first).to_owned(),
            more => format!("{first} and {more} more"),
        })
    }

    fn asks_for_signature(&self, name: &str) -> bool {
        self.tests.iter().any(|test| match test {
            Test::Text(Field::Any | Field::Signature, text) => contains(name, text),
            _ => false,
        })
    }
}

/// Returns whether the ID of `incident`, or of one that was merged into it, begins with `prefix`.
fn has_id(incident: &IncidentRecord, prefix: &str) -> bool {
    incident.aliases.iter().chain([&incident.id]).any(|id| id.to_string().starts_with(prefix))
}

fn findings_of(
    list: &IncidentList,
    is_wanted: impl Fn(&IncidentRecord) -> bool,
) -> BTreeSet<FindingId> {
    let wanted = list.incidents.iter().filter(|incident| is_wanted(incident));
    wanted.flat_map(|incident| incident.findings()).collect()
}

/// Returns whether `name` is the name of `user`, with or without the suffix of an OIDC user.
///
/// That suffix is `~` and some digits of a hash.
pub fn is_name_of(name: &str, user: &str) -> bool {
    user == name || user.rsplit_once('~').is_some_and(|(short, _)| short == name)
}

/// Returns whether `name`, which is in lower case, means `user`.
fn is_user(name: &str, user: &str) -> bool {
    is_name_of(name, &user.to_lowercase())
}

/// Returns whether `text` contains `part`, which is in lower case and not empty.
fn contains(text: &str, part: &str) -> bool {
    if !part.is_ascii() {
        return text.to_lowercase().contains(part);
    }

    let part = part.as_bytes();
    let is_equal = |window: &[u8]| {
        window[0].to_ascii_lowercase() == part[0] && window.eq_ignore_ascii_case(part)
    };
    text.as_bytes().windows(part.len()).any(is_equal)
}

/// Returns whether `text` names the finding's host, whose filed name has no domain.
fn is_filed_host(filing: &Filing, text: &str) -> bool {
    filing.host_name.as_ref().is_some_and(|(_, name)| identity::may_be_same_host(name, text))
}
