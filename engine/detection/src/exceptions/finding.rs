//! Proposes an exception for a finding, and tests whether an exception would suppress a finding.

use super::{HostPattern, covers_rule};
use crate::incidents::{target_account, target_host};
use domain::entity::Entity;
use domain::exception::{Exception, MODELS};
use domain::{Finding, Host, Text};
use std::collections::BTreeSet;

/// Returns the narrowest exception that suppresses a finding: its entity, the rules or models that
/// raised it, and its peer address if there is exactly one. The user supplies the reason and times.
pub fn propose(finding: &Finding) -> Exception {
    let mut rules: BTreeSet<Text> = finding.rules.counts.keys().cloned().collect();
    if !finding.voters.is_empty() || rules.is_empty() {
        rules.insert(MODELS.into());
    }
    let (mut host, mut account) = (None, None);
    match &finding.entity {
        Entity::Host(name) => host = Some(name.to_string().into()),
        // A flood is identified by its target alone.
        Entity::Source(_) if finding.entity.is_crowd() && sole_peer(finding).is_some() => {}
        Entity::Source(name) => host = Some(name.clone()),
        Entity::User(name) => account = Some(name.clone()),
    }
    Exception { host, account, address: sole_peer(finding), rules, ..Exception::default() }
}

/// Returns the finding's peer address, if all of its events share one.
fn sole_peer(finding: &Finding) -> Option<Text> {
    let targets = finding.targets.counts.keys().filter(|it| target_account(it).is_none());
    let mut peers = targets.map(|target| match target_host(target) {
        Some((Host::Ip(address), _)) => Some(address),
        _ => None,
    });
    let first = peers.next()??;
    let is_unique = finding.targets.overflow == 0 && peers.all(|peer| peer == Some(first));
    is_unique.then(|| first.to_string().into())
}

/// Returns `true` if `exception` would have suppressed the whole finding. This is approximate,
/// because a finding records rules by title and does not always record its accounts and peers.
pub fn suppresses(exception: &Exception, finding: &Finding) -> bool {
    let pattern = |text: &Text| HostPattern::parse(text);
    let host = |text: &Text| match &finding.entity {
        Entity::Host(host) => pattern(text).matches(host),
        Entity::Source(name) => pattern(text).matches(&Host::Name(name.clone())),
        Entity::User(_) => false,
    };
    let account = |text: &Text| match &finding.entity {
        Entity::User(name) => name.eq_ignore_ascii_case(text),
        _ => false,
    };
    let address = |text: &Text| {
        let pattern = pattern(text);
        let own = matches!(&finding.entity, Entity::Host(host) if pattern.matches(host));
        let peer =
            |target: &Text| target_host(target).is_some_and(|(host, _)| pattern.matches(&host));
        let peers = || {
            let targets = &finding.targets;
            !targets.counts.is_empty() && targets.overflow == 0 && targets.counts.keys().all(peer)
        };
        own || peers()
    };
    let by_models = !finding.voters.is_empty() || finding.rules.counts.is_empty();
    finding.last_seen < exception.until
        && exception.filter.is_none()
        && exception.host.as_ref().is_none_or(host)
        && exception.account.as_ref().is_none_or(account)
        && exception.address.as_ref().is_none_or(address)
        && finding.rules.counts.keys().all(|rule| covers_rule(exception, rule))
        && (!by_models || covers_rule(exception, MODELS))
}
