//! Selects findings for lists, streams and notification channels. The syntax is that of event
//! searches in `search`, but a finding has other fields, and text matches any part of a value.
//!
//! A [`Query`] reads only what a cluster replicates, a finding with its filing and incident, so
//! all nodes return the same results. Start with [`Query::parse`].

mod parser;

pub use parser::{FIELDS, QueryError, quote};

use coordination::findings::{ReplicatedFinding, TriageStatus};
use detection::incidents::{target_account, target_call, target_host};
use domain::entity::Entity;
use domain::terms::TermKind;
use domain::{Filing, FindingClass, FindingId, Host, Severity, Text, Timestamp, technique};
use incidents::{IncidentList, IncidentRecord, finding_status};
use ipnet::IpNet;
use regex::Regex;
use std::borrow::Cow;
use std::cell::{LazyCell, OnceCell};
use std::collections::BTreeSet;
use std::net::IpAddr;

/// A group of a finding's values that a search can be limited to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Field {
    /// All values except hashes, which contain almost any short number.
    Any,
    Entity,
    Host,
    User,
    Target,
    Domain,
    Process,
    File,
    Hash,
    Signature,
    Rule,
    Technique,
    Class,
}

/// One test of a finding. All text is in lower case.
#[derive(Clone, Debug)]
enum Test {
    Text(Field, String),
    /// A regular expression, or a value with wildcards that must match as a whole.
    Pattern(Field, Regex),
    /// Any value of this kind of context.
    HasContext(TermKind),
    Network(Field, IpNet),
    Context(TermKind, String),
    Severity(Severity),
    Status(TriageStatus),
    /// A user or nobody, and the findings whose incident is assigned to that user, or to anyone.
    Assignee(Option<String>, BTreeSet<FindingId>),
    Since(Timestamp),
    /// An inclusive range of finding IDs.
    Ids(FindingId, FindingId),
    /// An incident ID or its prefix, and the findings that it was resolved to.
    Incident(String, BTreeSet<FindingId>),
    /// A tag, and the findings of the incidents that have it.
    Tag(Text, BTreeSet<FindingId>),
}

#[derive(Clone, Debug)]
enum Condition {
    /// The index of a test.
    Test(usize),
    Not(Box<Self>),
    All(Vec<Self>),
    Any(Vec<Self>),
}

impl Condition {
    fn holds(&self, passes: &impl Fn(usize) -> bool) -> bool {
        match self {
            Self::Test(index) => passes(*index),
            Self::Not(inner) => !inner.holds(passes),
            Self::All(parts) => parts.iter().all(|part| part.holds(passes)),
            Self::Any(parts) => parts.iter().any(|part| part.holds(passes)),
        }
    }
}

/// A parsed search. The default one matches every finding.
#[derive(Clone, Debug, Default)]
pub struct Query {
    tests: Vec<Test>,
    condition: Option<Condition>,
}

/// A searchable value of a finding.
struct Value<'a> {
    fields: &'static [Field],
    text: Cow<'a, str>,
    address: Option<IpAddr>,
}

impl Value<'_> {
    fn is_in(&self, field: Field) -> bool {
        self.fields.contains(&field) || (field == Field::Any && self.fields != [Field::Hash])
    }
}

/// A finding that is being tested. Its values are listed when a test first needs them.
struct Candidate<'a> {
    record: &'a ReplicatedFinding,
    filing: Option<&'a Filing>,
    values: OnceCell<Vec<Value<'a>>>,
}

impl Candidate<'_> {
    fn passes(&self, test: &Test) -> bool {
        let Self { record, filing, .. } = *self;
        let values = || self.values.get_or_init(|| values(record, filing));
        match test {
            Test::Text(field, text) => {
                values().iter().any(|value| value.is_in(*field) && contains(&value.text, text))
                    || (matches!(field, Field::Any | Field::Entity | Field::Host)
                        && filing.is_some_and(|filing| is_qualified_name(filing, text)))
            }
            Test::Pattern(field, pattern) => {
                values().iter().any(|value| value.is_in(*field) && pattern.is_match(&value.text))
            }
            Test::HasContext(kind) => {
                filing.is_some_and(|filing| filing.terms.of(*kind).next().is_some())
            }
            Test::Network(field, network) => values().iter().any(|value| {
                value.address.is_some_and(|address| network.contains(&address))
                    && value.is_in(*field)
            }),
            Test::Context(kind, text) => {
                filing.iter().flat_map(|filing| filing.terms.of(*kind)).any(|term| {
                    if *kind == TermKind::Asn { term == text } else { contains(term, text) }
                })
            }
            Test::Severity(severity) => record.effective_severity() == *severity,
            Test::Status(status) => finding_status(record.triage()) == *status,
            Test::Assignee(name, inherited) => {
                match record.triage().and_then(|triage| triage.assignee.get()?.as_ref()) {
                    Some(own) => name.as_ref().is_some_and(|name| is_user(name, own)),
                    None => inherited.contains(&record.id) == name.is_some(),
                }
            }
            Test::Since(time) => record.last_seen >= *time,
            Test::Ids(from, to) => (from..=to).contains(&&record.id),
            Test::Incident(_, findings) | Test::Tag(_, findings) => findings.contains(&record.id),
        }
    }
}

impl Query {
    pub const fn is_empty(&self) -> bool {
        self.condition.is_none()
    }

    /// Looks up the incidents that the query names or that have an assignee. Until then, they match
    /// no finding.
    pub fn resolve(&mut self, list: &IncidentList) {
        for test in &mut self.tests {
            let all = list.incidents.iter();
            let (incidents, findings): (Vec<_>, _) = match test {
                Test::Incident(id, findings) => match id.parse() {
                    Ok(id) => (list.resolve(id).into_iter().collect(), findings),
                    Err(_) => (
                        all.filter(|incident| incident.id.to_string().starts_with(&**id)).collect(),
                        findings,
                    ),
                },
                Test::Assignee(name, findings) => {
                    let is_wanted =
                        |user: &Text| name.as_ref().is_none_or(|name| is_user(name, user));
                    (
                        all.filter(|incident| incident.assignees.iter().any(is_wanted)).collect(),
                        findings,
                    )
                }
                Test::Tag(tag, findings) => (
                    all.filter(|incident| incident.annotations.tags.contains(tag)).collect(),
                    findings,
                ),
                _ => continue,
            };
            *findings = incidents.into_iter().flat_map(|incident| incident.findings()).collect();
        }
    }

    /// Returns whether the query must be [resolved](Self::resolve) before it is used.
    pub fn needs_incidents(&self) -> bool {
        self.tests
            .iter()
            .any(|test| matches!(test, Test::Incident(..) | Test::Assignee(..) | Test::Tag(..)))
    }

    pub fn matches(&self, record: &ReplicatedFinding, filing: Option<&Filing>) -> bool {
        let finding = Candidate { record, filing, values: OnceCell::new() };
        self.holds(|test| finding.passes(test))
    }

    /// Tests an incident as a whole: each term may hold for another of its findings, and `NOT`
    /// excludes it if any finding matches. Severity, status and assignee are the incident's own.
    pub fn matches_incident<'a>(
        &self,
        incident: &IncidentRecord,
        findings: impl Iterator<Item = (&'a ReplicatedFinding, Option<&'a Filing>)>,
    ) -> bool {
        let candidate = |(record, filing)| Candidate { record, filing, values: OnceCell::new() };
        let findings = LazyCell::new(|| findings.map(candidate).collect::<Vec<_>>());
        let tags = incident.annotations.tags.iter().map(Text::as_str);
        let labels = tags.chain([incident.summary.title.as_str()]);

        self.holds(|test| match test {
            Test::Severity(severity) => incident.summary.severity == *severity,
            Test::Status(status) => incident.status == *status,
            Test::Assignee(None, _) => incident.assignees.is_empty(),
            Test::Assignee(Some(name), _) => {
                incident.assignees.iter().any(|user| is_user(name, user))
            }
            Test::Text(Field::Any, text) if labels.clone().any(|label| contains(label, text)) => {
                true
            }
            _ => findings.iter().any(|finding| finding.passes(test)),
        })
    }

    fn holds(&self, passes: impl Fn(&Test) -> bool) -> bool {
        let passes_at = |index: usize| passes(&self.tests[index]);
        self.condition.as_ref().is_none_or(|condition| condition.holds(&passes_at))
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
        let is_asked = |name: &&&str| {
            self.tests.iter().any(|test| {
                matches!(test, Test::Text(Field::Any | Field::Signature, it) if contains(name, it))
            })
        };
        let first = all.iter().find(is_asked).or(all.first())?;
        Some(match all.len() - 1 {
            0 => (*first).to_owned(),
            more => format!("{first} and {more} more"),
        })
    }
}

/// Returns whether `name` is the name of `user`, with or without the suffix of an OIDC user.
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
    let is_equal =
        |it: &[u8]| it[0].to_ascii_lowercase() == part[0] && it.eq_ignore_ascii_case(part);
    text.as_bytes().windows(part.len()).any(is_equal)
}

/// Returns whether `text` is the filed host name followed by a domain, which filings omit.
fn is_qualified_name(filing: &Filing, text: &str) -> bool {
    let rest = filing.host_name.as_ref().and_then(|(_, name)| text.strip_prefix(name.as_str()));
    rest.is_some_and(|rest| rest.starts_with('.'))
}

const fn address_of(host: &Host) -> Option<IpAddr> {
    if let Host::Ip(address) = host { Some(*address) } else { None }
}

fn values<'a>(record: &'a ReplicatedFinding, filing: Option<&'a Filing>) -> Vec<Value<'a>> {
    const OWN_HOST: &[Field] = &[Field::Entity, Field::Host];
    let mut all = Vec::with_capacity(32);
    let mut add = |fields: &'static [Field], text: Cow<'a, str>, address: Option<IpAddr>| {
        all.push(Value { fields, text, address });
    };
    match &record.entity {
        Entity::Host(host) => {
            add(OWN_HOST, record.entity.with_text(str::to_owned).into(), address_of(host));
        }
        Entity::User(name) => add(&[Field::Entity, Field::User], name.as_str().into(), None),
        Entity::Source(name) => {
            let target = record.entity.crowd_target();
            add(OWN_HOST, name.as_str().into(), target.as_ref().and_then(address_of));
        }
    }
    for name in [record.class.title(), record.class.name(), record.name()] {
        add(&[Field::Class], name.into(), None);
    }
    record.rules.iter().for_each(|title| add(&[Field::Rule], title.as_str().into(), None));
    for id in record.technique.iter() {
        add(&[Field::Technique], technique::label(id).into(), None);
    }
    for target in record.targets.iter().map(|target| target.as_str()) {
        match (target_account(target), target_host(target).and_then(|host| address_of(&host.0))) {
            (Some(name), _) => add(&[Field::Target, Field::User], name.into(), None),
            (None, None) if target_call(target).is_none() => {
                add(&[Field::Target, Field::Domain], target.into(), None)
            }
            (None, address) => add(&[Field::Target], target.into(), address),
        }
    }
    let Some(filing) = filing else { return all };
    filing.host_name.iter().for_each(|(_, name)| add(OWN_HOST, name.as_str().into(), None));
    for (_, host) in filing.victim.iter() {
        add(&[Field::Target], host.to_string().into(), address_of(host));
    }
    for (kind, text) in filing.terms.iter() {
        match kind {
            TermKind::User => add(&[Field::User], text.into(), None),
            TermKind::Alias => add(OWN_HOST, text.into(), text.parse().ok()),
            TermKind::Peer => add(&[], text.into(), text.parse().ok()),
            TermKind::Domain => add(&[Field::Domain], text.into(), text.parse().ok()),
            TermKind::Process => add(&[Field::Process, Field::File], text.into(), None),
            TermKind::File => add(&[Field::File], text.into(), None),
            TermKind::Hash => add(&[Field::Hash], text.into(), None),
            TermKind::Signature => add(&[Field::Signature], text.into(), None),
            TermKind::Flood => {}
            TermKind::Technique => add(&[Field::Technique], technique::label(text).into(), None),
            TermKind::Criticality | TermKind::Country | TermKind::Asn => {}
            TermKind::Asset | TermKind::Network | TermKind::Owner | TermKind::Zone => {
                add(&[], text.into(), None);
            }
        }
    }
    all
}
