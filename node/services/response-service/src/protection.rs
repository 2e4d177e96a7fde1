//! Adds the cluster's nodes and the addresses of protected host names to the safety policy.
//!
//! A failed lookup never removes protection: a name keeps its last known addresses, and no address
//! is blocked while a name has none.
//!
//! The safety policy lists what playbooks must never block, so that a response cannot cut off the
//! systems that the site depends on.

use super::ResponseService;
use coordination::control_log::ControlLog;
use domain::lock;
use response::actions::SiteConfig;
use response::safety::{ProtectedEntry, is_loopback};
use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

/// The result of looking up a protected name.
#[derive(Default)]
pub(super) struct Resolution {
    /// The addresses of the last successful lookup.
    addresses: Vec<IpAddr>,
    is_failing: bool,
}

pub(super) type Resolutions = BTreeMap<String, Resolution>;

/// The names to look up.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Lookup {
    All,
    /// Only the names that have not been looked up yet.
    New,
}

fn node_hosts(log: &ControlLog) -> BTreeSet<String> {
    log.nodes()
        .members()
        .values()
        .filter_map(|node| node.address.rsplit_once(':'))
        .map(|(host, _)| host.trim_matches(['[', ']']).to_owned())
        .collect()
}

impl ResponseService {
    /// Returns the actuator configuration with the complete safety policy, or `None` if a part of
    /// it cannot be read.
    pub(super) fn site(&self) -> Option<SiteConfig> {
        let mut site = self.config()?.site.clone();
        let hosts = self.deps.control_log.read(node_hosts)?;
        site.has_several_machines = hosts.iter().filter(|host| !is_loopback(host)).count() > 1;
        site.safety.nodes.extend(hosts.iter().filter_map(|host| host.parse().ok()));

        let resolutions = lock(&self.resolutions);
        let is_unresolved =
            |name: &&str| resolutions.get(*name).is_none_or(|known| known.addresses.is_empty());
        // The actuators' own hosts are not among these names, and need not resolve: they may be SSH
        // aliases, or lie behind a proxy.
        let unresolved = site.safety.names().find(is_unresolved).map(Into::into);
        site.safety.unresolved = unresolved;

        let addresses = resolutions.values().flat_map(|known| &known.addresses);
        site.safety.others.extend(addresses.copied().map(ProtectedEntry::from));
        Some(site)
    }

    /// Looks up protected names, and forgets those that have left the policy.
    pub(super) async fn resolve_protected(&self, lookup: Lookup) {
        let Some(site) = self.site() else { return };
        let mut names: BTreeSet<String> = site.policy().names().map(str::to_owned).collect();
        lock(&self.resolutions).retain(|name, _| names.contains(name));
        if lookup == Lookup::New {
            names.retain(|name| !lock(&self.resolutions).contains_key(name));
        }

        for name in names {
            let addresses = self.deps.io.resolve(name.clone()).await;
            let mut resolutions = lock(&self.resolutions);
            let known = resolutions.entry(name).or_default();
            known.is_failing = addresses.is_none();
            if let Some(addresses) = addresses {
                known.addresses = addresses;
            }
        }
    }

    /// Returns a warning for each protected name whose last lookup failed.
    pub(super) fn protection_warnings(&self) -> Vec<String> {
        let Some(site) = self.site() else { return Vec::new() };
        let resolutions = lock(&self.resolutions);
        let warning = |name: &str| {
            let known = resolutions.get(name).filter(|known| known.is_failing)?;
            let effect = if known.addresses.is_empty() {
                "no address can be blocked"
            } else {
                "only its last known addresses are protected"
            };
            Some(format!(
                "the protected name {name} does not resolve, so {effect}; correct DNS, or replace \
                 the name with its addresses"
            ))
        };
        site.safety.names().filter_map(warning).collect()
    }
}
