//! Follows an intruder: the attempts before a hostile logon, and the sessions that come from the
//! same source, belong to the incident of that source.
//!
//! This needs no search, so it holds at once. [`super::visits`] adds what only a search can show.

use super::subjects::Subjects;
use domain::entity::Entity;
use domain::targets::{replicated_targets, target_account};
use domain::terms::TermKind;
use domain::{Filings, Finding, FindingClass, FindingId, Host, Severity};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The time before and after a logon in which the other findings of its source belong to it.
pub(super) const SOURCE_SECS: f64 = 86_400.0;

/// Returns the accounts that logged on in a finding about guessing or about remote access.
pub(super) fn logged_on_accounts<'a>(finding: &'a Finding, filings: &'a Filings) -> Vec<&'a str> {
    let mut accounts: Vec<&str> =
        replicated_targets(finding).filter_map(|target| target_account(target)).collect();

    let may_hold_logon = match finding.class {
        // Only a sample of many targets is replicated, which may omit the account.
        FindingClass::BruteForce => accounts.is_empty() && super::has_many_targets(finding),
        FindingClass::InitialAccess | FindingClass::LateralMovement => true,
        _ => false,
    };
    // A filing's top users are those of successful logons and of critical events.
    if may_hold_logon && let Some(filing) = filings.get(&finding.id) {
        accounts.extend(filing.terms.top_users());
    }
    accounts
}

/// The place of an incident among those of the same severity. The greatest comes first.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub enum Precedence {
    Background,
    #[default]
    Ordinary,
    /// An attacker has logged on, or runs a program.
    Intrusion,
    /// An attacker has logged on from an internal host, and so already controls that one too.
    InternalIntrusion,
}

/// A finding in which a source logged on.
struct Logon<'a> {
    finding: &'a Finding,
    is_external: bool,
    accounts: Vec<Entity>,
}

impl<'a> Logon<'a> {
    /// Returns `None` unless the finding shows a hostile logon and names its account.
    fn new(finding: &'a Finding, subjects: &Subjects<'_>, filings: &Filings) -> Option<Self> {
        let is_external = super::is_external_source(finding, filings);
        // An internal source counts only if it guessed a password, which is a critical finding.
        // Administrators set off the rules for remote access every day.
        let is_guessed = finding.class == FindingClass::BruteForce
            && finding.severity == Severity::Critical
            && matches!(finding.entity, Entity::Host(_))
            && !super::is_self_reported(finding);
        if !is_external && !is_guessed {
            return None;
        }

        let accounts: Vec<Entity> = logged_on_accounts(finding, filings)
            .into_iter()
            .map(|name| subjects.account(finding, name))
            .collect();
        if accounts.is_empty() {
            return None;
        }
        Some(Self { finding, is_external, accounts })
    }

    const fn precedence(&self) -> Precedence {
        if self.is_external { Precedence::Intrusion } else { Precedence::InternalIntrusion }
    }
}

/// The logons of each source, in time order.
type LogonIndex<'a> = BTreeMap<&'a Entity, Vec<&'a Logon<'a>>>;

/// Returns the last logon from `source` within a day of `finding`.
fn logon_near<'a>(
    index: &LogonIndex<'a>,
    source: &Entity,
    finding: &Finding,
) -> Option<&'a Logon<'a>> {
    let logons = index.get(source)?;
    let until = finding.last_seen.plus_secs(SOURCE_SECS);
    let latest = logons[..logons.partition_point(|own| own.finding.first_seen <= until)].last()?;
    (finding.first_seen.since(latest.finding.last_seen) <= SOURCE_SECS).then_some(latest)
}

/// Returns the logon whose source has opened the session of `finding`.
fn logon_of_session<'a>(
    finding: &Finding,
    index: &LogonIndex<'a>,
    subjects: &Subjects<'_>,
) -> Option<&'a Logon<'a>> {
    let kinds = [TermKind::Origin, TermKind::Peer].into_iter();
    let origins = kinds.flat_map(|kind| subjects.terms(finding, kind));
    let uses_account_of = |logon: &Logon<'_>| {
        let mut accounts = subjects.acting_accounts(finding).chain([subjects.of_finding(finding)]);
        accounts.any(|account| logon.accounts.contains(&account))
    };

    origins
        .filter_map(|origin| logon_near(index, &Entity::Host(Host::parse(origin)), finding))
        // A mild logon claims no sessions, and an internal source may be a gateway.
        .filter(|logon| logon.finding.severity >= Severity::Medium)
        .filter(|logon| logon.is_external || uses_account_of(logon))
        .filter(|logon| finding.is_untrusted() || !logon.finding.is_untrusted())
        .max_by_key(|logon| (logon.finding.first_seen, logon.finding.id))
}

/// The findings that belong to intrusions.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Intrusions {
    /// The source of the logon that each finding belongs with.
    intruders: BTreeMap<FindingId, Entity>,
    /// The findings of those logons.
    logons: BTreeMap<FindingId, Precedence>,
}

impl Intrusions {
    /// Finds the intrusions among `findings`, which are in time order.
    pub(super) fn new(findings: &[&Finding], subjects: &Subjects<'_>, filings: &Filings) -> Self {
        let logons: Vec<Logon<'_>> =
            findings.iter().filter_map(|finding| Logon::new(finding, subjects, filings)).collect();
        if logons.is_empty() {
            return Self::default();
        }

        let mut intruders = BTreeMap::new();
        let mut index = LogonIndex::new();
        for logon in &logons {
            intruders.insert(logon.finding.id, logon.finding.entity.clone());
            index.entry(&logon.finding.entity).or_default().push(logon);
        }

        for finding in findings {
            let logon = if super::is_external_source(finding, filings) {
                logon_near(&index, &finding.entity, finding).filter(|logon| logon.is_external)
            } else {
                logon_of_session(finding, &index, subjects)
            };
            if let Some(logon) = logon {
                intruders.entry(finding.id).or_insert_with(|| logon.finding.entity.clone());
            }
        }
        let logons = logons.iter().map(|logon| (logon.finding.id, logon.precedence())).collect();
        Self { intruders, logons }
    }

    pub(super) fn intruder(&self, finding: FindingId) -> Option<&Entity> {
        self.intruders.get(&finding)
    }

    /// Returns the precedence of a logon's finding, and `None` for other findings.
    pub(super) fn precedence(&self, finding: FindingId) -> Option<Precedence> {
        self.logons.get(&finding).copied()
    }
}
