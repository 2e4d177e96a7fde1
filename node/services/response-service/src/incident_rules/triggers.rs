//! Matches incidents with the automatic rules, and chooses the entities that playbooks act on.
//!
//! An incident's own entity is often the victim, so a playbook never gets it as such. It gets each
//! entity that one of the incident's findings *implicates*: an attacker, or a host or account that
//! has acted for one.

use crate::ResponseService;
use crate::config::{AutomaticRule, Error};
use cluster::replication::ReplicatedFinding;
use domain::entity::Entity;
use domain::targets::target_host;
use domain::{Filing, FindingClass, Host, Severity, Text, Timestamp};
use incidents::{IncidentRecord, Snapshot, TriageStatus, finding_status};
use std::collections::BTreeSet;

/// The span of the built-in attack chains. An entity that has been quiet for longer is left alone,
/// because its address may have a new user by now.
const MAX_EVIDENCE_AGE_SECS: f64 = 86_400.0;

/// The findings of an incident that count.
#[derive(Clone, Copy)]
pub(crate) enum Scope {
    /// The open and recent ones.
    Current,
    /// All of them, for a replay.
    Past,
}

impl Scope {
    fn includes(self, finding: &ReplicatedFinding, now: Timestamp) -> bool {
        match self {
            Self::Current => {
                finding_status(finding.triage()) != TriageStatus::Closed
                    && now.since(finding.last_seen) < MAX_EVIDENCE_AGE_SECS
            }
            Self::Past => true,
        }
    }
}

/// A rule's match with one entity of an incident.
pub(crate) struct Trigger<'a> {
    pub rule: &'a AutomaticRule,
    pub incident: &'a IncidentRecord,
    /// The earliest finding that implicates the entity. Later ones do not change the choice, so two
    /// nodes that overlap in a failover propose the same run.
    pub finding: ReplicatedFinding,
}

impl Trigger<'_> {
    pub fn playbook(&self) -> &str {
        self.rule.arm(self.finding.entity.id())
    }
}

/// One of an incident's findings.
struct Evidence {
    finding: ReplicatedFinding,
    filing: Option<Filing>,
}

impl Evidence {
    /// Returns whether the finding may be about something that was done to its entity.
    fn may_name_victim(&self) -> bool {
        let finding = &self.finding;
        let is_own_target = |host: &Host| finding.targets.iter().any(|name| is_host(name, host));

        match (finding.class, &finding.entity) {
            // If a log omits the source, the finding names the guessed account or the server.
            (FindingClass::BruteForce, Entity::User(_)) => true,
            (FindingClass::BruteForce, Entity::Host(host)) => is_own_target(host),
            // A network signature often matches the victim's reply.
            (FindingClass::Signature, Entity::Host(host @ Host::Ip(_))) => {
                host.is_internal() || self.filing.as_ref().is_some_and(|filing| filing.is_internal)
            }
            _ => false,
        }
    }

    fn implicates_entity(&self, incident: &IncidentRecord, snapshot: &Snapshot) -> bool {
        let finding = &self.finding;
        // Minor findings can add up to a severe incident about their entity. Those of a bystander
        // must not inherit the severity of someone else's attack.
        let is_central =
            finding.entity == incident.summary.entity && finding.class != FindingClass::Anomaly;
        let is_significant = finding.effective_severity() >= Severity::Medium
            || snapshot.assessment.escalations.involves(finding.id);
        (is_central || is_significant) && !self.may_name_victim()
    }
}

/// Returns whether a target, such as `web1` or `10.0.0.5:22/tcp`, is on `host`.
fn is_host(target: &Text, host: &Host) -> bool {
    target_host(target).map_or_else(|| Host::parse(target), |(named, _port)| named) == *host
}

impl ResponseService {
    /// Returns one trigger for each incident, entity and playbook. The first matching rule wins.
    pub(crate) fn triggers<'a>(
        &self,
        rules: &[&'a AutomaticRule],
        incidents: impl Iterator<Item = &'a IncidentRecord>,
        snapshot: &Snapshot,
        scope: Scope,
    ) -> Result<Vec<Trigger<'a>>, Error> {
        let now = self.deps.clock.wall();
        let queries = rules.iter().map(|rule| rule.query(now)).collect::<Result<Vec<_>, _>>()?;

        let mut triggers = Vec::new();
        for incident in incidents {
            let severity = incident.summary.severity;
            if !rules.iter().any(|rule| rule.accepts_severity(severity)) {
                continue;
            }

            let evidence = self.evidence(incident);
            let mut seen = BTreeSet::new();
            for (&rule, query) in rules.iter().zip(&queries) {
                let searched = evidence.iter().map(|item| (&item.finding, item.filing.as_ref()));
                if !rule.accepts_severity(severity) || !query.matches_incident(incident, searched) {
                    continue;
                }

                for item in &evidence {
                    let finding = &item.finding;
                    let is_wanted = rule.accepts_class(finding.class)
                        && (rule.includes_noise() || !snapshot.assessment.is_noise(finding.id))
                        && scope.includes(finding, now)
                        && item.implicates_entity(incident, snapshot);
                    if is_wanted && seen.insert((&finding.entity, rule.arm(finding.entity.id()))) {
                        triggers.push(Trigger { rule, incident, finding: finding.clone() });
                    }
                }
            }
        }
        Ok(triggers)
    }

    /// Returns whether a finding is about an address that may be the victim. A rule on findings
    /// skips it, because playbooks block addresses.
    pub(crate) fn names_victim_address(&self, finding: &ReplicatedFinding) -> bool {
        matches!(finding.entity, Entity::Host(Host::Ip(_)))
            && self.with_filing(finding.clone()).may_name_victim()
    }

    fn with_filing(&self, finding: ReplicatedFinding) -> Evidence {
        let filing = self.deps.findings.filings().all().get(&finding.id).cloned();
        Evidence { finding, filing }
    }

    /// Reads an incident's findings, the earliest first.
    fn evidence(&self, incident: &IncidentRecord) -> Vec<Evidence> {
        let findings = incident.findings().filter_map(|id| self.deps.findings.get(id));
        let mut evidence: Vec<_> = findings.map(|finding| self.with_filing(finding)).collect();
        evidence.sort_by_key(|item| (item.finding.first_seen, item.finding.id));
        evidence
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn may_name_victim(class: FindingClass, entity: Entity, target: &str) -> bool {
        let mut finding =
            incidents::manual::finding("any", Severity::High, Timestamp::default()).unwrap();
        finding.class = class;
        finding.entity = entity;
        finding.targets.add(&target.into());
        Evidence { finding, filing: None }.may_name_victim()
    }

    fn host(name: &str) -> Entity {
        Entity::Host(Host::parse(name))
    }

    #[test]
    fn guessing_implicates_only_its_source() {
        let guessing = FindingClass::BruteForce;

        assert!(may_name_victim(guessing, Entity::User("ann".into()), "web1"));
        assert!(may_name_victim(guessing, host("web1"), "web1"));
        assert!(may_name_victim(guessing, host("10.0.0.5"), "10.0.0.5:22/tcp"));
        assert!(!may_name_victim(guessing, host("10.0.0.6"), "10.0.0.5:22/tcp"));
    }

    #[test]
    fn signature_does_not_implicate_an_internal_address() {
        assert!(may_name_victim(FindingClass::Signature, host("10.0.0.5"), "203.0.113.9"));
        assert!(!may_name_victim(FindingClass::Signature, host("203.0.113.9"), "10.0.0.5"));
    }
}
