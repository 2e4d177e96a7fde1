//! The result of the searches about an incident's parties, as it is stored with the incident.
//!
//! The crate `investigator` produces it. It is context: it raises no severity, and starts no
//! response. The encoding is positional.

use crate::party_lists;
use domain::party::Role;
use domain::timeline::Step;
use domain::{FindingId, Incident, Party, Severity, Text, Timestamp, codec};
use erasure::Erasures;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use strum::IntoStaticStr;

/// The steps and the visits that one investigation keeps.
pub const MAX_STEPS: usize = 100;
const MAX_VISITS: usize = 100;

/// The effect of a step, from the least significant.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, IntoStaticStr,
)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum StepKind {
    /// Read a page or a setting, or contacted an ordinary service.
    Look,
    /// Was refused.
    Attempt,
    Logoff,
    Connection,
    Command,
    Change,
    /// Fetched a program.
    Download,
    Logon,
    /// Moved data out.
    Transfer,
    /// Created something that outlasts the visit, such as an account, a key or a service.
    Addition,
}

impl StepKind {
    /// Returns the name in JSON.
    pub const fn name(self) -> &'static str {
        self.into_str()
    }
}

/// Events that did the same thing.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct FoundStep {
    /// The first of them.
    pub first: Step,
    pub last: Timestamp,
    pub count: u64,
    pub kind: StepKind,
    /// Whether it came from a known attacker. Otherwise it may be the owner's work.
    pub is_certain: bool,
}

impl FoundStep {
    pub fn is_covered_by(&self, erasures: &Erasures) -> bool {
        let Step { time, parties, summary, .. } = &self.first;
        erasures.covers(parties.names().into_iter().chain([summary.as_str()]), *time)
    }
}

/// A period in which an intruder used an account.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Visit {
    pub from: Timestamp,
    pub until: Timestamp,
    /// Empty for a cloud service.
    pub host: Text,
    pub account: Text,
    pub source: Text,
    /// Whether the source is a known attacker.
    pub is_certain: bool,
}

/// A log file that `detect` has found evidence in.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EvidenceFile {
    pub name: String,
    pub sha256: String,
}

/// The steps of an incident's attackers, accounts and victims, besides its findings.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Investigation {
    /// The incident's first significant finding, which the findings of the visits join.
    pub anchor: FindingId,
    /// The [`basis`] of the incident when it was investigated.
    pub basis: u64,
    /// The severity that the incident had then.
    pub severity: Severity,
    /// In order of time, like the visits.
    pub steps: Vec<FoundStep>,
    /// The number of less significant steps that there was no room for.
    pub omitted: u64,
    pub visits: Vec<Visit>,
    /// The suspects, and what the intruder has added.
    pub parties: Vec<Party>,
    /// The reasons why the searches were incomplete.
    pub gaps: Vec<String>,
    pub files: Vec<EvidenceFile>,
}

/// Returns the parties that an investigation starts from.
pub fn leads(incident: &Incident) -> impl Iterator<Item = &Party> {
    incident.parties.iter().filter(|party| party.role == Role::Attacker || party.role.is_breached())
}

/// Returns whether an incident is serious enough to investigate, and has a party to start from.
pub fn is_needed(incident: &Incident) -> bool {
    incident.severity >= Severity::Medium && leads(incident).next().is_some()
}

/// Returns a digest that changes when an incident must be investigated again.
pub fn basis(incident: &Incident) -> u64 {
    let mut names: Vec<_> = leads(incident).map(|party| (party.role, &party.name)).collect();
    names.sort_unstable();
    let period = (incident.first_seen, incident.last_seen.hour());
    let parts = codec::encode(1, &(names, period, incident.findings.len()));
    domain::entity::hash_bytes(&parts.unwrap_or_default())
}

impl Investigation {
    /// Adds the parties that the searches have found.
    pub fn add_parties_to(&self, incident: &mut Incident) {
        party_lists::merge(&mut incident.parties, self.parties.clone());
    }

    /// Keeps the first visits, which show the way in, and the last, which explain new findings.
    pub fn limit_visits(&mut self) {
        if self.visits.len() > MAX_VISITS {
            self.visits.drain(MAX_VISITS / 2..self.visits.len() - MAX_VISITS / 2);
        }
    }

    /// Keeps the visits of an `earlier` investigation, and the steps that this one may have missed
    /// because of its gaps.
    ///
    /// Visits change an incident, which changes the next investigation. If that could take them
    /// back, two incidents might join and part forever.
    pub fn build_on(&mut self, earlier: &Self) {
        let start = |visit: &Visit| (visit.from, visit.host.clone(), visit.account.clone());
        let known: BTreeSet<_> = self.visits.iter().map(start).collect();
        let missing = earlier.visits.iter().filter(|visit| !known.contains(&start(visit)));
        self.visits.extend(missing.cloned());
        self.visits.sort();
        self.limit_visits();
        if self.gaps.is_empty() {
            return;
        }

        for step in &earlier.steps {
            let is_same = |own: &&mut FoundStep| {
                (own.first.time, &own.first.summary) == (step.first.time, &step.first.summary)
            };
            let has_room = self.steps.len() < MAX_STEPS;
            match self.steps.iter_mut().find(is_same) {
                Some(own) if own.count < step.count => own.clone_from(step),
                None if has_room => self.steps.push(step.clone()),
                _ => {}
            }
        }
        self.steps.sort_by_key(|step| step.first.time);
        party_lists::merge(&mut self.parties, earlier.parties.clone());
    }

    /// Returns the investigation without what `erasures` cover, or `None` if they cover nothing.
    pub fn without_erased(&self, erasures: &Erasures) -> Option<Self> {
        if !erasures.reaches(erasure::UNDATED) {
            return None;
        }

        let start = self.steps.first().map_or(erasure::UNDATED, |step| step.first.time);
        let mut kept = self.clone();
        kept.steps.retain(|step| !step.is_covered_by(erasures));
        kept.visits
            .retain(|own| !erasures.covers([&own.host, &own.account, &own.source], own.from));
        kept.parties.retain(|party| !erasures.covers(party.names(), start));
        kept.files.retain(|file| !erasures.covers([&file.name], start));
        (kept != *self).then_some(kept)
    }
}
