//! The contributions to the risk of each host and account, from which it follows at any time.

use crate::grouping::parties::claims;
use crate::grouping::subjects::Subjects;
use crate::grouping::{Escalations, is_attempt, worst_rule};
use crate::risk::score::{self, Evidence, HALF_LIFE_SECS, MAX_SCORE};
use domain::entity::Entity;
use domain::filing::{RISK_HORIZON_SECS, WeakSignal};
use domain::party::{PartyKind, Role};
use domain::{Filings, Finding, FindingId, Host, Severity, Text, Timestamp};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

const MAX_PARTS: usize = 20;

/// The history has one score per hour for a week.
const HISTORY_HOURS: i32 = 7 * 24;

/// The points of a model score just below the threshold: half of those of a Low finding.
const SIGNAL_POINTS: f64 = 5.0;

/// The share of a host's finding for an account that acted in it.
const ACTOR_SHARE: f64 = 0.5;

/// The levels of OpenID CAEP.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum RiskLevel {
    Low,
    Medium,
    High,
}

impl RiskLevel {
    pub fn from_score(score: f64) -> Self {
        match score {
            60.0.. => Self::High,
            25.0.. => Self::Medium,
            _ => Self::Low,
        }
    }

    pub const fn name(self) -> &'static str {
        match self {
            Self::Low => "low",
            Self::Medium => "medium",
            Self::High => "high",
        }
    }

    pub const fn severity(self) -> Severity {
        match self {
            Self::Low => Severity::Low,
            Self::Medium => Severity::Medium,
            Self::High => Severity::High,
        }
    }
}

/// One part of a risk score.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct RiskPart {
    /// The finding behind the points, or `None` for a score below the threshold.
    pub finding: Option<RiskFinding>,
    pub title: Text,
    pub time: Timestamp,
    /// The factor for the criticality of the assets involved.
    pub criticality: f64,
    pub points: f64,
}

/// A finding that adds to a risk score.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RiskFinding {
    pub id: FindingId,
    /// The severity after escalation.
    pub severity: Severity,
}

/// The risk of a host or account at one time.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct EntityRisk {
    pub entity: Entity,
    pub at: Timestamp,
    /// From 0 to 100.
    pub score: f64,
    /// The largest parts, largest first.
    pub parts: Vec<RiskPart>,
    /// The hourly scores up to `at`, oldest first, if they were requested.
    pub history: Vec<f64>,
}

impl EntityRisk {
    pub fn level(&self) -> RiskLevel {
        RiskLevel::from_score(self.score)
    }
}

/// A finding with the effect of its triage.
pub struct TriagedFinding<'a> {
    pub finding: &'a Finding,
    /// The time at which it joined its incident, by the wall clock.
    pub filed_at: Timestamp,
    /// The time at which it was closed, and stopped counting.
    pub closed_at: Option<Timestamp>,
    /// Whether it is a false positive or folded as noise, and so never counted.
    pub is_benign: bool,
}

#[derive(Clone, Debug)]
struct Contribution {
    /// A hash of the class and the rules. Only the strongest contribution of a kind counts.
    kind: u64,
    /// With the points at the time of the last event.
    part: RiskPart,
    since: Timestamp,
    until: Option<Timestamp>,
}

impl Contribution {
    fn is_active(&self, at: Timestamp) -> bool {
        self.since <= at && self.until.is_none_or(|until| at < until)
    }

    /// Returns the points that are left at time `at`.
    fn decayed_points(&self, at: Timestamp) -> f64 {
        let age = at.since(self.part.time).max(0.0);
        self.part.points * (-age / HALF_LIFE_SECS).exp2()
    }
}

#[derive(Debug, Default)]
struct Profile {
    is_internal: bool,
    contributions: Vec<Contribution>,
}

/// The hosts and accounts with recent findings or signals.
#[derive(Debug, Default)]
pub struct RiskIndex {
    profiles: BTreeMap<Entity, Profile>,
    escalations: Arc<Escalations>,
    /// The time before which findings and signals no longer count.
    horizon: Timestamp,
}

fn round(points: f64) -> f64 {
    (points * 10.0).round() / 10.0
}

/// Adds up weighed parts to a score from 0 to [`MAX_SCORE`].
fn total(parts: &[Evidence<&RiskPart>]) -> f64 {
    let sum = parts.iter().fold(0.0, |sum, part| sum + part.points);
    round(sum.min(MAX_SCORE))
}

impl RiskIndex {
    /// Indexes the findings and signals of the two weeks before the newest finding, or before `now`
    /// if that is earlier. Failed attempts from outside do not count as the newest.
    pub fn new(
        all: &[TriagedFinding<'_>],
        filings: &Filings,
        escalations: &Arc<Escalations>,
        now: Timestamp,
    ) -> Self {
        let findings = all.iter().map(|triaged| triaged.finding);
        let mut newest = Timestamp::default();
        for finding in findings {
            if finding.last_seen > newest && !is_attempt(finding) {
                newest = finding.last_seen;
            }
        }

        let horizon = newest.min(now).plus_secs(-RISK_HORIZON_SECS);
        let empty =
            Self { profiles: BTreeMap::new(), escalations: Arc::clone(escalations), horizon };
        empty.for_findings(all, filings)
    }

    /// Returns an index of other findings, with the escalations and the horizon of this one.
    pub(crate) fn for_findings(&self, all: &[TriagedFinding<'_>], filings: &Filings) -> Self {
        let Self { escalations, horizon, .. } = self;
        let mut recent: Vec<_> =
            all.iter().filter(|triaged| triaged.finding.last_seen >= *horizon).collect();
        recent.sort_unstable_by_key(|triaged| triaged.finding.id);

        let subjects = Subjects { names: &escalations.names, filings };
        let mut index = Self {
            profiles: BTreeMap::new(),
            escalations: Arc::clone(escalations),
            horizon: *horizon,
        };
        for triaged in &recent {
            index.add_finding(triaged, &subjects, filings, escalations);
        }

        let has_finding =
            |id| recent.binary_search_by_key(&id, |triaged| triaged.finding.id).is_ok();
        for (&id, filing) in filings {
            if let Some(signal) = &filing.signal
                && signal.time >= *horizon
                && !has_finding(id)
            {
                index.add_signal(id, signal, &subjects);
            }
        }
        index
    }

    fn add_signal(&mut self, id: FindingId, signal: &WeakSignal, subjects: &Subjects<'_>) {
        // A signal's strength runs from 1 to 10.
        let part = RiskPart {
            finding: None,
            title: signal.class.hypothesis().into(),
            time: signal.time,
            criticality: 1.0,
            points: SIGNAL_POINTS * f64::from(signal.strength) / 10.0,
        };
        // A finding of the models has the same kind, and so replaces the signal.
        let kind = signal.class as u64;
        let contribution = Contribution { kind, part, since: signal.time, until: None };

        let is_internal = subjects.is_internal(id, &signal.entity);
        self.add(subjects.of_signal(id, signal), is_internal, contribution);
    }

    /// Adds a finding to its own entity, to its victims, and to the accounts that it compromised
    /// or that acted.
    fn add_finding(
        &mut self,
        &TriagedFinding { finding, filed_at, closed_at, is_benign }: &TriagedFinding<'_>,
        subjects: &Subjects<'_>,
        filings: &Filings,
        escalations: &Escalations,
    ) {
        let id = finding.id;
        let severity = escalations.severity(finding);
        let criticality = score::criticality(filings.get(&id));
        let rule = worst_rule(finding);

        // A benign finding ends before any time, so it never counts. Its entity is still listed,
        // with a score that has fallen.
        let contribution = |share: f64| Contribution {
            kind: score::kind(finding),
            part: RiskPart {
                finding: Some(RiskFinding { id, severity }),
                title: rule.cloned().unwrap_or_else(|| finding.name().into()),
                time: finding.last_seen.min(filed_at.plus_secs(3_600.0)),
                criticality,
                points: score::points(finding, severity) * criticality * share,
            },
            // This and `time` are capped by the filing time, since a log's clock may be ahead.
            since: Timestamp::from_micros(finding.first_seen.min(filed_at).hour() * 3_600_000_000),
            until: if is_benign { Some(Timestamp::from_micros(i64::MIN)) } else { closed_at },
        };

        let is_internal = subjects.is_internal(id, &finding.entity);
        self.add(subjects.of_finding(finding), is_internal, contribution(1.0));
        for account in subjects.compromised_accounts(finding) {
            self.add_own(account, contribution(1.0));
        }
        for claim in claims(finding, escalations, *subjects) {
            if (claim.role, claim.kind) == (Role::Victim, PartyKind::Host) {
                self.add_own(Entity::Host(Host::parse(&claim.identity)), contribution(1.0));
            }
        }
        // Only trust the accounts of internal activity: an outsider can claim any name.
        if is_internal {
            for account in subjects.acting_accounts(finding) {
                self.add_own(account, contribution(ACTOR_SHARE));
            }
        }
    }

    /// Adds a contribution to one of the organization's hosts or accounts.
    fn add_own(&mut self, subject: Entity, contribution: Contribution) {
        let is_internal = true;
        self.add(subject, is_internal, contribution);
    }

    fn add(&mut self, subject: Entity, is_internal: bool, contribution: Contribution) {
        if !matches!(subject, Entity::Source(_)) {
            let profile = self.profiles.entry(subject).or_default();
            profile.is_internal |= is_internal;
            profile.contributions.push(contribution);
        }
    }

    /// Returns the parts of an entity's risk at time `at`, strongest first. The n-th has 1/n of its
    /// points, so that many weak kinds of evidence cannot outweigh a strong one.
    fn weigh(&self, entity: &Entity, at: Timestamp) -> Vec<Evidence<&RiskPart>> {
        let Some(profile) = self.profiles.get(entity) else { return Vec::new() };

        let active = profile.contributions.iter().filter(|contribution| contribution.is_active(at));
        score::weigh(active.map(|contribution| Evidence {
            kind: contribution.kind,
            points: contribution.decayed_points(at),
            item: &contribution.part,
        }))
    }

    fn score(&self, entity: &Entity, at: Timestamp) -> f64 {
        total(&self.weigh(entity, at))
    }

    /// Returns the risk of an entity in canonical form, without its history.
    pub fn risk(&self, entity: &Entity, at: Timestamp) -> EntityRisk {
        let weighed = self.weigh(entity, at);
        let score = total(&weighed);
        let parts = weighed
            .into_iter()
            .map(|evidence| RiskPart { points: round(evidence.points), ..evidence.item.clone() })
            .filter(|part| part.points > 0.0)
            .take(MAX_PARTS)
            .collect();

        EntityRisk { entity: entity.clone(), at, score, parts, history: Vec::new() }
    }

    /// Returns the risk of the host or account `name`. If `is_account` does not say which it is,
    /// the higher risk is returned. An unknown name has none.
    pub fn lookup(&self, name: &str, is_account: Option<bool>, at: Timestamp) -> EntityRisk {
        let directory = &self.escalations.names.directory;
        let host = &Entity::Host(directory.find_host(&Host::parse(name)));
        let account = Entity::User(directory.account(name, None));

        let rank = |entity: &Entity| (self.score(entity, at), self.profiles.contains_key(entity));
        let is_account = is_account
            .unwrap_or_else(|| identity::is_qualified_account(name) || rank(&account) > rank(host));
        self.risk(if is_account { &account } else { host }, at)
    }

    /// Returns the hourly scores of the week up to `at`, oldest first.
    pub fn history(&self, entity: &Entity, at: Timestamp) -> Vec<f64> {
        let score = |hours: i32| self.score(entity, at.plus_secs(f64::from(hours) * -3_600.0));
        (0..=HISTORY_HOURS).rev().map(score).collect()
    }

    /// Returns the organization's hosts and accounts with their scores, which may have fallen to 0.
    pub fn scores(&self, at: Timestamp) -> impl Iterator<Item = (&Entity, f64)> {
        let internal = self.profiles.iter().filter(|(_, profile)| profile.is_internal);
        internal.map(move |(entity, _)| (entity, self.score(entity, at)))
    }

    /// Returns the addresses that now go by a host's name, with that host.
    pub fn renamed(&self) -> impl Iterator<Item = (Entity, Entity)> {
        let directory = &self.escalations.names.directory;
        let addresses: BTreeSet<Host> =
            directory.addresses().map(|(address, _)| Host::Ip(address)).collect();
        addresses
            .into_iter()
            .map(|address| {
                (Entity::Host(address.clone()), Entity::Host(directory.find_host(&address)))
            })
            .filter(|(address, _)| !self.profiles.contains_key(address))
    }

    /// Returns the organization's riskiest hosts and accounts, riskiest first.
    pub fn top(&self, limit: usize, at: Timestamp) -> Vec<EntityRisk> {
        // The bits of positive floats sort as their values do.
        let ranked: BTreeSet<_> = self
            .scores(at)
            .filter(|&(_, score)| score > 0.0)
            .map(|(entity, score)| (std::cmp::Reverse(score.to_bits()), entity))
            .collect();
        ranked.into_iter().take(limit).map(|(_, entity)| self.risk(entity, at)).collect()
    }
}
