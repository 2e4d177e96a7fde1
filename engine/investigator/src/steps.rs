//! Reduces a trail to its distinct steps and its new parties.

use crate::case::{Case, is_internal};
use crate::question::Lead;
use crate::sighting::service::is_anonymous;
use crate::sighting::{Layer, day};
use crate::trail::{Certainty, Footprint};
use domain::party::{PartyKind, Role};
use domain::timeline::{Cause, Parties, Step};
use domain::{Party, Text};
use identity::{local_name, may_be_same_host};
use incidents::investigation::{FoundStep, MAX_STEPS, StepKind};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// The new parties of each role and kind. An account with more sources than this is no person's.
const MAX_PARTIES: usize = 8;

/// The fields that the events of one step share.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct StepKey<'a> {
    kind: StepKind,
    host: &'a str,
    account: Text,
    source: &'a str,
    destination: &'a str,
    object: &'a str,
    /// Whether it repeats a logon of an earlier day.
    is_return: bool,
}

impl<'a> StepKey<'a> {
    fn of(Footprint { action, account, .. }: &Footprint<'a>) -> Self {
        // Malware tries many servers on one port.
        let is_one_of_many = action.layer == Layer::Network && !is_internal(&action.destination);
        let is_logon = action.kind == StepKind::Logon;
        Self {
            kind: action.kind,
            host: &action.host,
            account: local_name(account),
            source: if action.layer == Layer::Host && !is_logon { "" } else { &action.source },
            destination: if is_one_of_many { "" } else { &action.destination },
            object: &action.object,
            is_return: false,
        }
    }
}

fn step(Footprint { action, seen, certainty, account, .. }: &Footprint<'_>) -> FoundStep {
    let first = Step {
        time: seen.first,
        parties: Parties { account: (*account).clone(), ..action.parties() },
        cause: Cause::related(),
        summary: seen.summary.clone(),
        trace: None,
        record: seen.record.clone(),
    };
    let is_certain = *certainty == Certainty::Certain;
    FoundStep { first, last: seen.last, count: seen.count, kind: action.kind, is_certain }
}

/// Returns the most significant steps in order of time, and the number of the others.
pub(crate) fn distinct(footprints: &[Footprint<'_>]) -> (Vec<FoundStep>, u64) {
    let mut steps = BTreeMap::<StepKey<'_>, FoundStep>::new();
    for footprint in footprints {
        let Footprint { action, seen, .. } = footprint;
        let mut key = StepKey::of(footprint);
        key.is_return = action.kind == StepKind::Logon
            && steps.get(&key).is_some_and(|first| day(first.first.time) < day(seen.first));

        match steps.get_mut(&key) {
            // Of the logoffs, only the last says something.
            Some(known) if action.kind != StepKind::Logoff => {
                known.count += seen.count;
                known.last = known.last.max(seen.last);
                known.is_certain |= footprint.certainty == Certainty::Certain;
            }
            _ => _ = steps.insert(key, step(footprint)),
        }
    }

    let total = steps.len();
    let mut kept = most_significant(steps.into_values().collect());
    kept.sort_by(|one, other| {
        (one.first.time, &one.first.summary).cmp(&(other.first.time, &other.first.summary))
    });
    let omitted = (total - kept.len()) as u64;
    (kept, omitted)
}

/// Takes steps from each kind in turn, so that a long enumeration displaces nothing else. Within a
/// kind, the first step comes first, and then the rare ones.
fn most_significant(mut steps: Vec<FoundStep>) -> Vec<FoundStep> {
    steps.sort_by_key(|step| (step.kind, step.first.time));
    let mut ranked = Vec::new();
    for same_kind in steps.chunk_by_mut(|one, next| one.kind == next.kind) {
        same_kind[1..].sort_by_key(|step| (!step.is_certain, step.count));
        ranked.extend(same_kind.iter().enumerate());
    }

    ranked.sort_by_key(|(turn, step)| (*turn, Reverse(step.kind)));
    ranked.into_iter().take(MAX_STEPS).map(|(_, step)| step.clone()).collect()
}

/// Returns the names of a footprint, each with the role that it has if it is no party yet.
fn names<'a>(footprint: &Footprint<'a>, case: &Case) -> Vec<(Role, PartyKind, &'a Text)> {
    let Footprint { action, seen, creation, .. } = footprint;
    let mut names = Vec::from_iter(creation.map(|(kind, name)| (Role::Added, *kind, name)));

    if action.layer == Layer::Network {
        if case.is_attacker(&action.destination, seen.first) && is_internal(&action.source) {
            names.push((Role::Suspect, PartyKind::Host, &action.source));
        }
    } else if action.kind == StepKind::Logon || action.layer == Layer::Service {
        if !is_anonymous(&action.account) {
            names.push((Role::Suspect, PartyKind::Account, &action.account));
        }
        names.push((Role::Suspect, PartyKind::Host, &action.host));
        // Before the first sign, an unusual network is as likely to be the owner's.
        let has_used = seen.last >= case.first_sign && action.kind != StepKind::Attempt;
        if has_used && incidents::story::is_outside_address(&action.source) {
            names.push((Role::Suspect, PartyKind::Address, &action.source));
        }
    }
    names
}

fn is_party(case: &Case, kind: PartyKind, name: &str) -> bool {
    match kind {
        PartyKind::Host => case.victims.iter().any(|victim| may_be_same_host(victim, name)),
        PartyKind::Account => case.accounts.iter().any(|own| local_name(own) == local_name(name)),
        PartyKind::Key => case.keys.contains(name),
        _ => case.attackers.contains(name),
    }
}

/// Returns the parties that only the searches have found, in order of their appearance.
pub(crate) fn new_parties(footprints: &[Footprint<'_>], case: &Case) -> Vec<Party> {
    let mut parties = Vec::new();
    let mut seen = BTreeSet::new();
    let mut counts = BTreeMap::<(Role, PartyKind), usize>::new();
    for (role, kind, name) in footprints.iter().flat_map(|footprint| names(footprint, case)) {
        if name.is_empty()
            || !seen.insert((kind, name.to_lowercase()))
            || is_party(case, kind, name)
        {
            continue;
        }
        let count = counts.entry((role, kind)).or_default();
        *count += 1;
        if *count <= MAX_PARTIES {
            let findings = vec![case.anchor];
            parties.push(Party { role, kind, name: name.clone(), aliases: Vec::new(), findings });
        }
    }
    parties
}

/// Returns the leads that a trail adds.
pub(crate) fn new_leads(footprints: &[Footprint<'_>], case: &Case) -> Vec<Lead> {
    let lead = |party: Party| match party.kind {
        PartyKind::Host => Some(Lead::of_host(&party.name)),
        PartyKind::Address | PartyKind::Domain => Some(Lead::of_attacker(&party.name)),
        PartyKind::Account => Some(Lead::Account(local_name(&party.name))),
        PartyKind::Key => Some(Lead::Key(party.name)),
        PartyKind::Credential => None,
    };
    let granted = footprints.iter().filter_map(|footprint| footprint.action.granted_key.clone());
    let parties = new_parties(footprints, case).into_iter().filter_map(lead);
    parties.chain(granted.take(MAX_PARTIES).map(Lead::Key)).collect()
}
