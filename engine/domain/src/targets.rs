//! Reads the hosts and accounts in a finding's targets.
//!
//! A finding lists each target as a text, or *indicator*: a host such as `10.0.0.5:22/tcp`, a
//! domain, an API call, or an account after `ACCOUNT_PREFIX`.

mod calls;

pub use calls::{TargetCall, call_target, target_call};

use crate::entity::hash_bytes;
use crate::findings::ACCOUNT_PREFIX;
use crate::limits::REPLICATED_INDICATORS;
use crate::{Finding, Host, Text};
use std::collections::BTreeMap;

/// Returns the account in a target indicator, if it names one.
pub fn target_account(target: &str) -> Option<&str> {
    target.strip_prefix(ACCOUNT_PREFIX)
}

/// Parses the host and port from a target indicator such as `host:port/proto` or an address.
/// Returns `None` for a bare name, which may be an account or a domain.
pub fn target_host(target: &str) -> Option<(Host, Option<u16>)> {
    if target_account(target).is_some() || target_call(target).is_some() {
        return None;
    }

    // Strip a protocol, as in `[2001:db8::1]:443/tcp`.
    let body = match target.rsplit_once('/') {
        Some((body, proto)) if proto.starts_with(|c: char| c.is_ascii_alphabetic()) => body,
        _ => target,
    };
    // The end of an IPv6 address looks like a port. The whole text is tried as an address unless it
    // has both a protocol and a colon.
    let plain = body.trim_start_matches('[').trim_end_matches(']');
    let portless = body.len() == target.len() || !body.contains(':');
    if portless && let Ok(ip) = plain.parse() {
        return Some((Host::Ip(ip), None));
    }

    let (host, port) = body.rsplit_once(':')?;
    let port = port.parse().ok()?;
    let host = host.trim_start_matches('[').trim_end_matches(']');
    (!host.is_empty()).then(|| (Host::parse(host), Some(port)))
}

/// Returns the targets that a finding's replicated record retains: those with the smallest hashes.
/// Other nodes see only this sample, so grouping reads it to get the same result on every node.
pub fn replicated_targets(finding: &Finding) -> impl Iterator<Item = &Text> {
    let mut targets: Vec<&Text> = finding.targets.counts.keys().collect();
    if targets.len() > REPLICATED_INDICATORS {
        targets.sort_by_cached_key(|target| hash_bytes(target.as_bytes()));
    }
    targets.into_iter().take(REPLICATED_INDICATORS)
}

/// Returns the number of events per target host.
pub fn target_counts<'a>(findings: impl IntoIterator<Item = &'a Finding>) -> BTreeMap<Host, u64> {
    let mut counts = BTreeMap::new();
    for finding in findings {
        for (target, &count) in &finding.targets.counts {
            if let Some((host, _)) = target_host(target) {
                *counts.entry(host).or_insert(0) += count;
            }
        }
    }
    counts
}

pub fn replicated_hosts(finding: &Finding) -> impl Iterator<Item = Host> {
    replicated_targets(finding).filter_map(|target| target_host(target)).map(|(host, _)| host)
}

/// Returns the host with the greatest count, preferring internal hosts. Ties go to the smallest.
pub fn most_targeted(counts: BTreeMap<Host, u64>) -> Option<Host> {
    let rank = |(host, count): &(Host, u64)| (host.is_internal(), *count);
    // Among equals, `max_by_key` returns the last.
    counts.into_iter().rev().max_by_key(rank).map(|(host, _)| host)
}

pub fn most_frequent_target(finding: &Finding) -> Option<Host> {
    most_targeted(target_counts([finding]))
}

/// Returns the host that the most targets of a finding's replicated record name.
pub fn replicated_victim(finding: &Finding) -> Option<Host> {
    let mut counts = BTreeMap::new();
    for host in replicated_hosts(finding) {
        *counts.entry(host).or_default() += 1;
    }
    most_targeted(counts)
}
