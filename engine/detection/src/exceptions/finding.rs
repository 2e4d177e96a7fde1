//! Proposes an exception for a finding, and tests whether an exception would suppress a finding.

use super::Place;
use crate::incidents::target_host;
use std::collections::BTreeSet;
use threat::entity::Entity;
use threat::exception::{Exception, MODELS};
use threat::{Host, Text, Threat};

/// Returns the narrowest exception that suppresses a finding: its entity, the rules or models that
/// raised it, and its peer address if there is exactly one. The user supplies the reason and times.
pub fn proposed(threat: &Threat) -> Exception {
    let mut rules: BTreeSet<Text> = threat.rules.kept.keys().cloned().collect();
    if !threat.voters.is_empty() || rules.is_empty() {
        rules.insert(MODELS.into());
    }
    let (mut host, mut account) = (None, None);
    match &threat.entity {
        Entity::Host(name) => host = Some(name.to_string().into()),
        // A flood is identified by its target alone.
        Entity::Source(_) if threat.entity.is_crowd() && peer(threat).is_some() => {}
        Entity::Source(name) => host = Some(name.clone()),
        Entity::User(name) => account = Some(name.clone()),
    }
    Exception { host, account, address: peer(threat), rules, ..Exception::default() }
}

/// Returns the finding's peer address, if all of its events share one.
fn peer(threat: &Threat) -> Option<Text> {
    let mut peers = threat.targets.kept.keys().map(|target| match target_host(target) {
        Some((Host::Ip(address), _)) => Some(address),
        _ => None,
    });
    let first = peers.next()??;
    let alone = threat.targets.turned_away == 0 && peers.all(|peer| peer == Some(first));
    alone.then(|| first.to_string().into())
}

/// Returns `true` if `exception` would have suppressed the whole finding. This is approximate,
/// because a finding records rules by title and does not always record its accounts and peers.
pub fn hides(exception: &Exception, threat: &Threat) -> bool {
    let place = |text: &Text| Place::of(text);
    let host = |text: &Text| match &threat.entity {
        Entity::Host(host) => place(text).holds(host),
        Entity::Source(name) => place(text).holds(&Host::Name(name.clone())),
        Entity::User(_) => false,
    };
    let account = |text: &Text| match &threat.entity {
        Entity::User(name) => name.eq_ignore_ascii_case(text),
        _ => false,
    };
    let address = |text: &Text| {
        let place = place(text);
        let own = matches!(&threat.entity, Entity::Host(host) if place.holds(host));
        let peer = |target: &Text| target_host(target).is_some_and(|(host, _)| place.holds(&host));
        let peers = || {
            let targets = &threat.targets;
            !targets.kept.is_empty() && targets.turned_away == 0 && targets.kept.keys().all(peer)
        };
        own || peers()
    };
    let named = |rule: &str| {
        let rules = &exception.rules;
        rules.is_empty() || rules.iter().any(|named| named.eq_ignore_ascii_case(rule))
    };
    let by_models = !threat.voters.is_empty() || threat.rules.kept.is_empty();
    threat.last_seen < exception.until
        && exception.host.as_ref().is_none_or(host)
        && exception.account.as_ref().is_none_or(account)
        && exception.address.as_ref().is_none_or(address)
        && threat.rules.kept.keys().all(|rule| named(rule))
        && (!by_models || named(MODELS))
}
