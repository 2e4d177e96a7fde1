//! Finds the external IPv6 networks that scan many hosts from changing addresses. Grouped by
//! target, such a scan would open one incident for each host.

use super::MIN_SWEEP_HOSTS;
use domain::entity::Entity;
use domain::targets::replicated_hosts;
use domain::{Finding, FindingClass, Host};
use features::floods;
use ipnet::IpNet;
use std::collections::{BTreeMap, BTreeSet};

/// Returns the /64 of a scanner with an IPv6 address.
pub(crate) fn scanner_network(finding: &Finding) -> Option<IpNet> {
    let Entity::Host(Host::Ip(address)) = finding.entity else { return None };
    (address.is_ipv6() && finding.class == FindingClass::Scan).then(|| floods::network(address))
}

/// Returns the /64 networks in which several addresses together scan at least `MIN_SWEEP_HOSTS`.
/// Scanners in `internal` are ignored. Only the targets that are replicated with a finding count,
/// which are those that every node knows.
pub(super) fn find(findings: &[&Finding], internal: &BTreeSet<&Entity>) -> BTreeSet<IpNet> {
    let mut networks: BTreeMap<IpNet, (BTreeSet<&Entity>, BTreeSet<Host>)> = BTreeMap::new();
    for finding in findings {
        if let Some(network) = scanner_network(finding)
            && !internal.contains(&finding.entity)
        {
            let (sources, targets) = networks.entry(network).or_default();
            sources.insert(&finding.entity);
            targets.extend(replicated_hosts(finding));
        }
    }

    networks.retain(|_, (sources, targets)| sources.len() > 1 && targets.len() >= MIN_SWEEP_HOSTS);
    networks.into_keys().collect()
}
