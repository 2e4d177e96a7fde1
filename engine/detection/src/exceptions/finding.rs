//! Proposes an exception for a finding, and tests whether an exception would suppress a finding.
//!
//! A finding's *peers* are the addresses among its targets, and those from which its API calls
//! came.

use super::{HostPattern, covers_rule};
use domain::entity::Entity;
use domain::exception::{Exception, MODELS};
use domain::targets::{target_account, target_call, target_host};
use domain::{Finding, Host, Text};
use std::collections::BTreeSet;

/// Returns the narrowest exception that suppresses a finding: its entity, the rules or models that
/// raised it, and its peer address if there is exactly one. The user supplies the reason and times.
pub fn propose(finding: &Finding) -> Exception {
    let mut rules: BTreeSet<Text> = finding.rules.counts.keys().cloned().collect();
    // `MODELS` is the name by which an exception's rule list refers to the models' vote.
    if !finding.voters.is_empty() || rules.is_empty() {
        rules.insert(MODELS.into());
    }

    let mut host = None;
    let mut account = None;
    match &finding.entity {
        Entity::Host(name) => host = Some(name.to_string().into()),
        // A flood's entity stands for many sources, so the exception names only its target address.
        Entity::Source(_) if finding.entity.is_crowd() && sole_peer(finding).is_some() => {}
        Entity::Source(name) => host = Some(name.clone()),
        Entity::User(name) => account = Some(name.clone()),
    }

    Exception { host, account, address: sole_peer(finding), rules, ..Exception::default() }
}

fn peer(target: &str) -> Option<Host> {
    match target_call(target) {
        Some(call) => call.source.map(Host::parse),
        None => target_host(target).map(|(host, _)| host),
    }
}

/// Returns the finding's peer address, if all of its events share one.
fn sole_peer(finding: &Finding) -> Option<Text> {
    let targets = finding.targets.counts.keys().filter(|target| target_account(target).is_none());
    let mut peers = targets.map(|target| match peer(target) {
        Some(Host::Ip(address)) => Some(address),
        _ => None,
    });

    let first = peers.next()??;
    // `overflow` counts what did not fit into the list, and may hide other peers.
    let is_unique = finding.targets.overflow == 0 && peers.all(|peer| peer == Some(first));
    is_unique.then(|| first.to_string().into())
}

/// Returns `true` if `exception` would have suppressed the whole finding. This is approximate,
/// because a finding records rules by title and does not always record its accounts and peers.
pub fn suppresses(exception: &Exception, finding: &Finding) -> bool {
    let by_models = !finding.voters.is_empty() || finding.rules.counts.is_empty();

    // The finding about an account's logons does not record where they came from.
    let is_logon = |target: &Text| target_call(target).is_none();
    let lacks_sources = exception.account.is_some() && finding.targets.counts.keys().all(is_logon);

    // A filter applies to single events, so it cannot be evaluated on a finding.
    finding.last_seen < exception.until
        && exception.filter.is_none()
        && exception.host.as_ref().is_none_or(|host| has_host(finding, host))
        && exception.account.as_ref().is_none_or(|account| has_account(finding, account))
        && (lacks_sources || exception.address.iter().all(|address| has_address(finding, address)))
        && finding.rules.counts.keys().all(|rule| covers_rule(exception, rule))
        && (!by_models || covers_rule(exception, MODELS))
}

fn has_host(finding: &Finding, pattern: &Text) -> bool {
    match &finding.entity {
        Entity::Host(host) => HostPattern::parse(pattern).matches(host),
        Entity::Source(name) => HostPattern::parse(pattern).matches(&Host::Name(name.clone())),
        Entity::User(_) => false,
    }
}

fn has_account(finding: &Finding, account: &Text) -> bool {
    matches!(&finding.entity, Entity::User(name) if name.eq_ignore_ascii_case(account))
}

/// Returns whether `pattern` matches the finding's own host, or else all of its targets.
fn has_address(finding: &Finding, pattern: &Text) -> bool {
    let pattern = HostPattern::parse(pattern);
    if matches!(&finding.entity, Entity::Host(host) if pattern.matches(host)) {
        return true;
    }

    let is_match = |target: &Text| peer(target).is_some_and(|host| pattern.matches(&host));
    let targets = &finding.targets;
    !targets.counts.is_empty() && targets.overflow == 0 && targets.counts.keys().all(is_match)
}
