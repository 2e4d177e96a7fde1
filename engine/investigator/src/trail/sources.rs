//! Judges a logon or a call by where it came from.

use super::sessions::Sessions;
use super::{Certainty, Footprint};
use crate::case::{Case, is_internal};
use crate::sighting::service::is_anonymous;
use crate::sighting::{Action, Layer, Sighting, day};
use domain::party::PartyKind;
use domain::{Text, Timestamp};
use features::default_accounts::is_default_account;
use identity::{is_qualified_account, local_name, may_be_same_host};
use incidents::investigation::StepKind;
use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

/// The days before the first sign on which a network must have used a service, to be its owner's.
/// A stolen key is often used for a day before a rule notices.
const FAMILIAR_DAYS: usize = 2;

/// The accounts or hosts that an address must have served before, to be a gateway or a proxy.
const SHARED_USERS: usize = 4;

/// Addresses that one person may move between.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Network {
    /// The /24 or, in IPv6, the /48 of an outside address.
    Outside(u128),
    Inside(IpAddr),
}

impl Network {
    fn of(source: &str) -> Option<Self> {
        Some(match source.parse().ok()? {
            address if is_internal(source) => Self::Inside(address),
            IpAddr::V4(address) => Self::Outside(address.to_ipv6_mapped().to_bits() >> 8),
            IpAddr::V6(address) => Self::Outside(address.to_bits() >> 80),
        })
    }
}

/// The history of the sources, and the intruder's gains so far.
pub(super) struct Sources<'a> {
    case: &'a Case,
    /// The days before the first sign on which anyone used each network.
    history: BTreeMap<Network, BTreeSet<i64>>,
    /// The accounts and hosts that used each attacker's address before the incident.
    earlier_users: BTreeMap<&'a str, BTreeSet<&'a str>>,
    accounts: BTreeSet<Text>,
    hosts: BTreeSet<Text>,
    keys: BTreeSet<Text>,
    /// The outside addresses that have used a compromised account.
    suspects: BTreeSet<Text>,
}

fn is_same_account(one: &str, other: &str) -> bool {
    let have_realms = one.contains('@') && other.contains('@');
    if have_realms { one.eq_ignore_ascii_case(other) } else { local_name(one) == local_name(other) }
}

impl<'a> Sources<'a> {
    pub fn new(case: &'a Case, all: &[(&'a Action, &Sighting)]) -> Self {
        let mut history = BTreeMap::<Network, BTreeSet<i64>>::new();
        let mut earlier_users = BTreeMap::<&str, BTreeSet<&str>>::new();
        for &(action, seen) in all.iter().take_while(|(_, seen)| seen.first < case.first_sign) {
            let (address, user) = match action.layer {
                Layer::Network => (&action.destination, &action.source),
                _ => (&action.source, &action.account),
            };
            if seen.first < case.period().from && case.attackers.contains(address) {
                earlier_users.entry(address).or_default().insert(user);
            }

            let is_use = action.layer != Layer::Network && action.kind != StepKind::Attempt;
            if let Some(network) = Network::of(&action.source).filter(|_| is_use) {
                history.entry(network).or_default().insert(day(seen.first));
            }
        }

        Self {
            case,
            history,
            earlier_users,
            accounts: case.accounts.clone(),
            hosts: case.victims.clone(),
            keys: BTreeSet::new(),
            suspects: BTreeSet::new(),
        }
    }

    /// Returns whether an address or a domain is an attacker's own.
    pub fn is_attacker(&self, name: &str, time: Timestamp) -> bool {
        let is_shared = self.earlier_users.get(name).is_some_and(|all| all.len() >= SHARED_USERS);
        self.case.is_attacker(name, time) && !is_shared
    }

    pub fn is_suspect(&self, address: &str) -> bool {
        self.suspects.contains(address)
    }

    pub fn is_victim(&self, host: &str) -> bool {
        let is_address = host.parse::<IpAddr>().is_ok();
        self.hosts.contains(host)
            || (!is_address && self.hosts.iter().any(|own| may_be_same_host(own, host)))
    }

    pub fn is_compromised(&self, action: &Action) -> bool {
        let is_it = |known: &Text| {
            // A name such as `root` is a different account on each host, and in each cloud.
            let is_here = || match action.host.as_str() {
                "" => is_qualified_account(known) || self.case.victims.is_empty(),
                host => self.is_victim(host),
            };
            is_same_account(known, &action.account)
                && (!is_default_account(&action.account) || is_here())
        };
        !action.account.is_empty()
            && !is_anonymous(&action.account)
            && self.accounts.iter().any(is_it)
    }

    /// Returns `None` if a logon or a call is not the intruder's.
    pub fn judge(
        &self,
        action: &Action,
        seen: &Sighting,
        sessions: &Sessions<'_>,
    ) -> Option<Certainty> {
        if self.is_attacker(&action.source, seen.first) {
            return Some(Certainty::Certain);
        }
        if self.case.guessers.contains(&action.source) {
            return None;
        }
        if action.layer == Layer::Service && self.keys.contains(&action.session) {
            return Some(Certainty::Suspected);
        }

        let network = Network::of(&action.source)?;
        let earlier_days = self.history.get(&network).map_or(0, BTreeSet::len);
        let is_intruders = match network {
            Network::Outside(_) => {
                let may_precede = action.layer == Layer::Service && !self.case.is_guessed;
                let is_new = if may_precede {
                    earlier_days < FAMILIAR_DAYS
                } else {
                    earlier_days == 0 && seen.first >= self.case.first_sign
                };
                self.is_compromised(action) && is_new
            }
            // A hop from a host that the intruder is on.
            Network::Inside(_) => {
                let is_from_victim = self.is_victim(&action.source)
                    && (self.is_compromised(action) || sessions.has_intruder_at(seen.first));
                let is_from_session = sessions.is_in_use_by_intruder(&action.account, seen.first);
                action.is_interactive
                    && earlier_days == 0
                    && seen.first >= self.case.first_sign
                    && (is_from_victim || is_from_session)
            }
        };
        is_intruders.then_some(Certainty::Suspected)
    }

    /// Notes what the intruder has gained with a step.
    pub fn learn(&mut self, Footprint { action, creation, .. }: &Footprint<'_>) {
        if action.kind == StepKind::Attempt {
            return;
        }
        let is_access = action.kind == StepKind::Logon || action.layer == Layer::Service;
        if is_access {
            self.accounts.extend(Some(action.account.clone()).filter(|name| !name.is_empty()));
            self.hosts.extend(Some(action.host.clone()).filter(|name| !name.is_empty()));
            if matches!(Network::of(&action.source), Some(Network::Outside(_))) {
                self.suspects.insert(action.source.clone());
            }
        }

        self.keys.extend(action.granted_key.clone());
        match creation {
            Some((PartyKind::Account, name)) => _ = self.accounts.insert(name.clone()),
            Some((PartyKind::Key, key)) => _ = self.keys.insert(key.clone()),
            _ => {}
        }
    }
}
