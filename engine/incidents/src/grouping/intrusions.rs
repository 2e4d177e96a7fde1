//! Follows an intruder: the attempts before a hostile logon, and what its account and its host do
//! next, belong to the incident of the logon's source.

use super::subjects::Subjects;
use domain::entity::Entity;
use domain::targets::{replicated_targets, target_account};
use domain::{Filings, Finding, FindingClass, FindingId, Severity, Timestamp};
use features::default_accounts::is_default_account;
use identity::{is_qualified_account, local_name};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The time before and after a logon in which the other findings of its source belong to it.
pub(super) const SOURCE_SECS: f64 = 86_400.0;

/// The time after a logon in which activity on its host is attributed to the intruder. Later
/// activity is as likely to be the owner's.
const SESSION_SECS: f64 = 6.0 * 3_600.0;

/// The time by which other logs' records of the same break-in may precede the logon's finding.
const LEAD_SECS: f64 = 300.0;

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
    /// The hosts that the source tried. The finding does not say which of them let it in.
    hosts: Vec<Entity>,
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
        Some(Self { finding, is_external, accounts, hosts: subjects.targets(finding) })
    }

    const fn precedence(&self) -> Precedence {
        if self.is_external { Precedence::Intrusion } else { Precedence::InternalIntrusion }
    }

    /// Returns whether activity of `accounts` on `hosts` may be this logon's session.
    fn explains(&self, accounts: &[Entity], hosts: &[Entity]) -> bool {
        let is_on_host = hosts.iter().any(|host| self.hosts.contains(host));
        // On the logon's own host, a name without a domain is that of the account that logged on.
        let is_short_form = |account: &Entity| {
            let local = |entity: &Entity| entity.with_text(local_name);
            let is_bare = |entity: &Entity| !entity.with_text(is_qualified_account);
            let matches = |own| (is_bare(own) || is_bare(account)) && local(own) == local(account);
            is_on_host && self.accounts.iter().any(matches)
        };
        let is_own = |account: &&Entity| self.accounts.contains(account) || is_short_form(account);

        match accounts.iter().find(is_own) {
            // A default name such as `root` is a different account on each host, so the host must
            // match too.
            Some(account) => is_on_host || !account.with_text(is_default_account),
            // Activity without an account is attributed only if the logon's host is certain.
            None => accounts.is_empty() && is_on_host && self.hosts.len() == 1,
        }
    }
}

/// The logons of each source, account or host, in time order.
type LogonIndex<'a> = BTreeMap<&'a Entity, Vec<&'a Logon<'a>>>;

/// Returns the last logon of `entity` that had begun by `time`.
fn latest<'a>(index: &LogonIndex<'a>, entity: &Entity, time: Timestamp) -> Option<&'a Logon<'a>> {
    let logons = index.get(entity)?;
    let begun = logons.partition_point(|logon| logon.finding.first_seen <= time);
    logons[..begun].last().copied()
}

/// Returns the latest logon whose session may have caused `finding`.
fn session_of<'a>(
    finding: &Finding,
    sessions: &LogonIndex<'a>,
    subjects: &Subjects<'_>,
) -> Option<&'a Logon<'a>> {
    let subject = subjects.of_finding(finding);
    let (accounts, hosts) = match subject {
        Entity::User(_) => (vec![subject], subjects.targets(finding)),
        _ => (subjects.acting_accounts(finding).collect(), vec![subject]),
    };

    let until = finding.last_seen.plus_secs(LEAD_SECS);
    accounts
        .iter()
        .chain(&hosts)
        .filter_map(|entity| latest(sessions, entity, until))
        .filter(|logon| finding.first_seen.since(logon.finding.last_seen) <= SESSION_SECS)
        .filter(|logon| logon.explains(&accounts, &hosts))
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

        // `sources` finds a logon by the external address that made it. `sessions` finds it by its
        // accounts and hosts, and omits mild logons, so that those claim no later activity.
        let mut intruders = BTreeMap::new();
        let mut sources = LogonIndex::new();
        let mut sessions = LogonIndex::new();
        for logon in &logons {
            intruders.insert(logon.finding.id, logon.finding.entity.clone());
            if logon.is_external {
                sources.entry(&logon.finding.entity).or_default().push(logon);
            }
            if logon.finding.severity >= Severity::Medium {
                for entity in logon.accounts.iter().chain(&logon.hosts) {
                    sessions.entry(entity).or_default().push(logon);
                }
            }
        }

        // An external source's finding joins a logon of the same source within a day. Any other
        // finding joins the session that may have caused it.
        for finding in findings {
            let logon = if super::is_external_source(finding, filings) {
                latest(&sources, &finding.entity, finding.last_seen.plus_secs(SOURCE_SECS)).filter(
                    |logon| finding.first_seen.since(logon.finding.last_seen) <= SOURCE_SECS,
                )
            } else {
                session_of(finding, &sessions, subjects)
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
