//! The starting point of an investigation: an incident's parties and its period.

use domain::party::{PartyKind, Role};
use domain::{Finding, FindingClass, FindingId, Host, Incident, Party, Severity, Text, Timestamp};
use incidents::investigation::{basis, is_needed};
use search::TimeRange;
use std::collections::BTreeSet;
use std::sync::Arc;

const HOUR_SECS: f64 = 3_600.0;
const DAY_SECS: f64 = 86_400.0;

/// The time before and after an incident in which its attackers and accounts are followed.
const HORIZON_SECS: f64 = 14.0 * DAY_SECS;

/// The time before an incident from which a victim's usual peers are known.
const BASELINE_SECS: f64 = 7.0 * DAY_SECS;

/// One of an incident's findings.
#[derive(Clone, Copy, Debug)]
pub struct Sign {
    pub id: FindingId,
    pub class: FindingClass,
    pub severity: Severity,
    pub first_seen: Timestamp,
}

impl From<&Finding> for Sign {
    fn from(&Finding { id, class, severity, first_seen, .. }: &Finding) -> Self {
        Self { id, class, severity, first_seen }
    }
}

/// The attackers who have guessed a password. Each has a way in of its own, so its logons are not
/// those of another incident's intruder.
#[derive(Clone, Debug, Default)]
pub struct Guessers(Arc<BTreeSet<Text>>);

impl Guessers {
    pub fn among<'a>(incidents: impl IntoIterator<Item = &'a Incident>) -> Self {
        let has_guessed = |incident: &&Incident| {
            let mut classes = incident.techniques.iter().map(|id| FindingClass::from_technique(id));
            incident.parties.iter().any(|party| party.role == Role::Compromised)
                && classes.any(|class| class == Some(FindingClass::BruteForce))
        };
        let parties = incidents.into_iter().filter(has_guessed).flat_map(|own| &own.parties);
        let attackers = parties.filter(|party| party.role == Role::Attacker);
        Self(Arc::new(attackers.map(|party| party.name.clone()).collect()))
    }

    pub(crate) fn contains(&self, source: &str) -> bool {
        self.0.contains(source)
    }
}

pub(crate) struct Case {
    pub anchor: FindingId,
    pub basis: u64,
    pub severity: Severity,
    /// The start of the anchor.
    pub first_sign: Timestamp,
    pub last_sign: Timestamp,
    /// Whether the incident began with guessing, so that nobody else had the password before.
    pub is_guessed: bool,
    /// The addresses and domains of the attackers, in lower case.
    pub attackers: BTreeSet<Text>,
    /// The names and addresses of the victims.
    pub victims: BTreeSet<Text>,
    /// The hosts that were attacked without a sign of success.
    pub targets: BTreeSet<Text>,
    pub accounts: BTreeSet<Text>,
    pub keys: BTreeSet<Text>,
    pub guessers: Guessers,
}

impl Case {
    /// Returns `None` if the incident needs no investigation.
    pub fn new(
        incident: &Incident,
        signs: impl IntoIterator<Item = Sign>,
        guessers: &Guessers,
    ) -> Option<Self> {
        if !is_needed(incident) {
            return None;
        }
        // A host may have had minor findings for weeks.
        let rank = |sign: &Sign| (sign.severity < Severity::Medium, sign.first_seen, sign.id);
        let anchor = signs.into_iter().min_by_key(rank)?;

        let names = |is_wanted: fn(&Party) -> bool| {
            let parties = incident.parties.iter().filter(|party| is_wanted(party));
            parties.flat_map(Party::names).cloned().collect::<BTreeSet<Text>>()
        };
        let attackers = names(|party| party.role == Role::Attacker);
        Some(Self {
            anchor: anchor.id,
            basis: basis(incident),
            severity: incident.severity,
            first_sign: anchor.first_seen,
            last_sign: incident.last_seen,
            is_guessed: anchor.class == FindingClass::BruteForce,
            attackers: attackers.iter().map(Text::to_lowercase).collect(),
            victims: names(|party| party.role == Role::Victim),
            targets: names(|party| (party.role, party.kind) == (Role::Target, PartyKind::Host)),
            accounts: names(|party| party.role.is_breached() && party.kind == PartyKind::Account),
            keys: names(|party| party.role.is_breached() && party.kind == PartyKind::Key),
            guessers: guessers.clone(),
        })
    }

    /// Returns the time in which attackers and accounts are followed.
    pub fn horizon(&self) -> TimeRange {
        self.around(HORIZON_SECS, HORIZON_SECS)
    }

    /// Returns the time in which the organization's own hosts are followed.
    pub fn period(&self) -> TimeRange {
        self.around(HOUR_SECS, DAY_SECS)
    }

    pub fn period_with_baseline(&self) -> TimeRange {
        self.around(BASELINE_SECS, DAY_SECS)
    }

    fn around(&self, before: f64, after: f64) -> TimeRange {
        TimeRange { from: self.first_sign.plus_secs(-before), to: self.last_sign.plus_secs(after) }
    }

    /// An access log does not name its server, so an empty name counts too.
    pub fn is_attacked(&self, host: &str) -> bool {
        host.is_empty() || self.victims.contains(host) || self.targets.contains(host)
    }

    /// Returns whether `name` was an attacker at `time`. An internal one has an ordinary life too.
    pub fn is_attacker(&self, name: &str, time: Timestamp) -> bool {
        self.attackers.contains(name) && (!is_internal(name) || self.period().contains(time))
    }
}

/// Returns whether an address or a name belongs to the organization.
pub(crate) fn is_internal(name: &str) -> bool {
    Host::parse(name).is_internal()
}
