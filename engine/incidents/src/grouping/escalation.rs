//! Escalates findings that are part of a confirmed activity, an attack chain, a cascade or a slow
//! intrusion, and records which belong to an intruder and which to the background.
//!
//! Escalations are derived and never stored. Leaving out a finding, as a false positive label does,
//! therefore takes back everything that it caused, and all nodes agree without coordination.
//!
//! *Precedence* orders incidents of equal severity.

use super::background::{Background, BackgroundSeverity};
use super::connections::{self, Connection, Connections};
use super::intrusions::{Intrusions, Precedence};
use super::subjects::{Names, Subjects};
use super::visits::Visitors;
use super::{cascade, weak_signals};
use crate::investigation::Investigation;
use domain::entity::Entity;
use domain::terms::TermKind;
use domain::{Filings, Finding, FindingId, Severity, Text, technique};
use formatting::{severity_key, time};
use rules::{Chains, EventValue, Step};
use std::collections::{BTreeMap, BTreeSet};

/// The most chains that are followed when the last step of one is an earlier step of the next.
const MAX_LINKED_CHAINS: usize = 8;

/// The severity of a finding in its context.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Escalation {
    /// The finding's own severity.
    pub from: Severity,
    pub severity: Severity,
    /// A sentence with text from logs, which may need escaping.
    pub reason: String,
    /// The title of the attack chain that causes the escalation, if one does.
    pub chain: Option<Text>,
}

/// A finding with the severity that other findings give it.
pub(super) struct RaisedFinding<'a> {
    pub finding: &'a Finding,
    pub severity: Severity,
    pub reason: String,
}

/// The effect of other findings on a finding. While it is unchanged, so is the incident.
#[derive(PartialEq, Eq)]
pub(crate) struct Judgement<'a> {
    escalation: Option<&'a Escalation>,
    chain_end: Option<FindingId>,
    connection: Option<Connection>,
    intruder: Option<&'a Entity>,
    visitor: Option<FindingId>,
    precedence: Option<Precedence>,
    is_background: Option<bool>,
}

/// The false positives, and the findings that resemble them.
#[derive(Default)]
pub struct Benign {
    pub false_positives: BTreeSet<FindingId>,
    /// These cause nothing by themselves, but can follow a real attack.
    pub noise: BTreeSet<FindingId>,
}

impl Benign {
    pub fn contains(&self, finding: FindingId) -> bool {
        self.false_positives.contains(&finding) || self.noise.contains(&finding)
    }
}

/// The escalations, attack chains, intrusions and background among some findings.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Escalations {
    pub(crate) names: Names,
    by_finding: BTreeMap<FindingId, Escalation>,
    /// The last step of the chain that each finding is part of. A last step maps to itself, unless
    /// it is also an earlier step of another chain.
    chain_ends: BTreeMap<FindingId, FindingId>,
    pub(super) connections: Connections,
    pub(super) intrusions: Intrusions,
    pub(super) visitors: Visitors,
    pub(super) background: Background,
    pub background_severity: BackgroundSeverity,
}

impl Escalations {
    /// Evaluates the built-in and the `custom` chains, the activities, the cascade and the weak
    /// signals. They do not add up: a finding has the highest severity that one of them gives it.
    pub fn new(findings: &[&Finding], filings: &Filings, custom: &Chains, benign: &Benign) -> Self {
        let mut findings = findings.to_vec();
        findings.retain(|finding| !benign.false_positives.contains(&finding.id));
        findings.sort_unstable_by_key(|finding| (finding.first_seen, finding.id));
        let names = Names::learn(&findings, filings);
        let subjects = Subjects { names: &names, filings };

        let mut escalations = Self::default();
        for chains in [Chains::built_in(), custom] {
            escalations.add_chains(chains, &findings, &subjects, filings, benign);
        }
        let (connections, connected) =
            Connections::new(&findings, subjects, &|id| benign.contains(id));
        escalations.connections = connections;
        let cascades = cascade::escalate(&findings, &subjects, &|id| benign.contains(id));
        let weak = weak_signals::escalate(&findings, &subjects, filings, &|id| benign.contains(id));
        for raised in connected.into_iter().chain(cascades).chain(weak) {
            escalations.raise(raised, None);
        }

        escalations.intrusions = Intrusions::new(&findings, &subjects, filings);
        for &finding in &findings {
            let severity = connections::full_severity(finding, subjects);
            if severity > finding.severity && escalations.intrusions.intruder(finding.id).is_some()
            {
                let reason = "The events followed a hostile logon.".to_owned();
                escalations.raise(RaisedFinding { finding, severity, reason }, None);
            }
        }

        let is_involved =
            |id| escalations.involves(id) || escalations.intrusions.intruder(id).is_some();
        escalations.background = Background::new(&findings, filings, custom, is_involved);
        Self { names, ..escalations }
    }

    /// Notes which of `findings` arose during the visits that `investigations` have found. That
    /// decides their incident, and raises no severity. Returns whether anything has changed.
    pub fn follow_visits(
        &mut self,
        findings: &[&Finding],
        filings: &Filings,
        investigations: &[&Investigation],
    ) -> bool {
        let visitors = match investigations {
            [] => Visitors::default(),
            _ => Visitors::new(findings, investigations, Subjects { names: &self.names, filings }),
        };
        let is_changed = visitors != self.visitors;
        self.visitors = visitors;
        is_changed
    }

    /// Returns all that other findings change about one.
    pub(crate) fn judgement(&self, id: FindingId) -> Judgement<'_> {
        Judgement {
            escalation: self.get(id),
            chain_end: self.chain_end(id),
            connection: self.connections.get(id),
            intruder: self.intrusions.intruder(id),
            visitor: self.visitors.get(id),
            precedence: self.intrusions.precedence(id),
            is_background: self.background.override_of(id),
        }
    }

    /// Returns a finding's severity after escalation.
    pub fn severity(&self, finding: &Finding) -> Severity {
        self.get(finding.id).map_or(finding.severity, |escalation| escalation.severity)
    }

    /// Returns whether a finding's cause is known, and is not known to be an attacker. Such a
    /// finding says nothing about the others on its host.
    pub(super) fn stands_alone(&self, finding: &Finding, filings: &Filings) -> bool {
        let subjects = Subjects { names: &self.names, filings };
        connections::observations(finding, subjects).any(|own| own.activity.is_some())
            && self.intrusions.intruder(finding.id).is_none()
            && !self.connections.get(finding.id).is_some_and(|own| own.is_hostile)
    }

    pub fn is_background(&self, finding: &Finding) -> bool {
        self.background.contains(finding)
    }

    /// Returns whether a finding is background, and therefore counts as at most Low for people.
    pub fn is_demoted(&self, finding: &Finding) -> bool {
        self.background_severity == BackgroundSeverity::Low && self.background.contains(finding)
    }

    /// Returns the precedence of an incident with these findings.
    pub fn precedence<'a>(&self, findings: impl Iterator<Item = &'a Finding>) -> Precedence {
        let of_finding = |finding: &Finding| {
            if let Some(precedence) = self.intrusions.precedence(finding.id) {
                precedence
            } else if self.connections.get(finding.id).is_some_and(|own| own.is_hostile) {
                Precedence::Intrusion
            } else if self.is_demoted(finding) {
                Precedence::Background
            } else {
                Precedence::Ordinary
            }
        };
        findings.map(of_finding).max().unwrap_or(Precedence::Ordinary)
    }

    pub fn get(&self, finding: FindingId) -> Option<&Escalation> {
        self.by_finding.get(&finding)
    }

    /// Returns whether a finding is escalated or part of a chain.
    pub fn involves(&self, finding: FindingId) -> bool {
        self.by_finding.contains_key(&finding) || self.chain_ends.contains_key(&finding)
    }

    /// Takes back a finding's escalation or demotion, because an analyst has chosen its severity.
    pub fn remove(&mut self, finding: FindingId) {
        self.by_finding.remove(&finding);
        self.background.remove(finding);
    }

    /// Returns the finding whose incident a step of a chain belongs to.
    pub(super) fn chain_end(&self, step: FindingId) -> Option<FindingId> {
        let next = |id: &FindingId| self.chain_ends.get(id).copied();
        std::iter::successors(next(&step), next).take(MAX_LINKED_CHAINS).last()
    }

    /// Records an escalation, unless the finding already has one that is at least as severe.
    fn raise(&mut self, raised: RaisedFinding<'_>, chain: Option<Text>) {
        let RaisedFinding { finding, severity, reason } = raised;
        let from = finding.severity;
        let severity = severity.max(from);
        if self.get(finding.id).is_none_or(|known| known.severity < severity) {
            self.by_finding.insert(finding.id, Escalation { from, severity, reason, chain });
        }
    }

    /// Matches `chains` against the findings. The steps of each match are linked to its last one,
    /// which is raised to the rule's level. A match that consists only of noise is ignored.
    fn add_chains(
        &mut self,
        chains: &Chains,
        findings: &[&Finding],
        subjects: &Subjects<'_>,
        filings: &Filings,
        benign: &Benign,
    ) {
        let periods: Vec<Step> = findings
            .iter()
            .map(|finding| Step { first: finding.first_seen, last: finding.last_seen })
            .collect();
        let field = |index: usize, name: &str| field(findings[index], name, subjects, filings);

        for found in chains.find(&periods, &field) {
            let steps: Vec<&Finding> = found.steps.iter().map(|index| findings[*index]).collect();
            let Some((end, earlier)) = steps.split_last() else { continue };
            if steps.iter().all(|step| benign.contains(step.id)) {
                continue;
            }

            for step in earlier {
                // A step stays in its first chain. If it was the end of that chain, it links to
                // this one, so that both join one incident.
                let link = self.chain_ends.entry(step.id).or_insert(end.id);
                if *link == step.id {
                    *link = end.id;
                }
            }
            self.chain_ends.entry(end.id).or_insert(end.id);

            // The entity may be the attacker, or the victim that logged the attack.
            let describe = |step: &&Finding| {
                format!(
                    "{} involving {} at {}",
                    step.display_name(),
                    step.entity,
                    time(step.first_seen)
                )
            };
            let steps = steps.iter().map(describe).collect::<Vec<_>>().join(", then ");
            let reason = format!("Attack chain \"{}\": {steps}.", found.title);
            let raised = RaisedFinding { finding: end, severity: found.level, reason };
            self.raise(raised, Some(found.title.into()));
        }
    }
}

/// Returns whether a finding, taken by itself, could be a step of one of `chains`.
pub(crate) fn may_be_step(chains: &Chains, finding: &Finding, filings: &Filings) -> bool {
    let subjects = Subjects { names: &Names::default(), filings };
    chains.may_select(&|name| field(finding, name, &subjects, filings))
}

/// Returns a field of a finding, as the rules of a chain see it.
fn field<'a>(
    finding: &'a Finding,
    name: &str,
    subjects: &Subjects<'_>,
    filings: &'a Filings,
) -> Option<EventValue<'a>> {
    fn list<'a>(values: impl Iterator<Item = EventValue<'a>>) -> Option<EventValue<'a>> {
        let values: Vec<_> = values.collect();
        if values.is_empty() { None } else { Some(EventValue::Array(values)) }
    }

    let text = |text: &'a str| EventValue::Str(text.into());
    let name_of = |entity: Entity| EventValue::Str(entity.to_string().into());
    let terms =
        |kind| filings.get(&finding.id).into_iter().flat_map(move |filing| filing.terms.of(kind));
    let subject = || subjects.of_finding(finding);

    match name {
        "class" => Some(text(finding.class.name())),
        "tactic" => Some(text(technique::class_tactic(finding.class)?)),
        "severity" => Some(text(severity_key(finding.severity))),
        "technique" => {
            list(terms(TermKind::Technique).chain(finding.technique.as_deref()).map(text))
        }
        "rule" => list(finding.rules.counts.keys().map(Text::as_str).map(text)),
        "host" => matches!(finding.entity, Entity::Host(_)).then(|| name_of(subject())),
        "target" => list(subjects.targets(finding).into_iter().map(name_of)),
        "account" => {
            let own = matches!(finding.entity, Entity::User(_)).then(subject);
            list(subjects.acting_accounts(finding).chain(own).map(name_of))
        }
        "compromised_account" => list(subjects.compromised_accounts(finding).map(name_of)),
        _ => None,
    }
}
