//! Proposes a division for a site that nears the capacity of its node.
//!
//! Moving such a site to a node of the same size would not help. The proposal names the network
//! that has closest to half of the site's events, according to a sample of their addresses.

use crate::limits::LOAD_WINDOW;
use crate::recovery::layout::deciding_endpoints;
use cluster::coordinator::MeasuredLoad;
use cluster::topology::ClusterView;
use domain::{Event, Host, SiteId};
use ipnet::IpNet;
use std::cmp::Reverse;
use std::collections::{BTreeMap, VecDeque};
use std::net::IpAddr;
use std::ops::RangeInclusive;

/// The share of its node's capacity from which a site should be divided.
const BUSY_PERCENT: u64 = 80;

/// The sampled events of each site. They give a network's share to within three points.
const SAMPLE_SIZE: usize = 1_024;

/// The shares of a site's events for which a division is worth proposing.
const USEFUL_PERCENT: RangeInclusive<usize> = 15..=85;

/// The recent events of one site, each by the address that would select its division.
#[derive(Default)]
struct Sample {
    /// `None` for an event that no division could take.
    addresses: VecDeque<Option<IpAddr>>,
    /// The mean number of events between two that are sampled.
    gap: usize,
    /// The number of events to skip before the next sample.
    skipped: usize,
    /// The number of events sampled so far.
    taken: u64,
}

impl Sample {
    fn record(&mut self, events: &[Event]) {
        while let Some(event) = events.get(self.skipped) {
            if self.addresses.len() == SAMPLE_SIZE {
                self.addresses.pop_front();
            }
            self.addresses.push_back(movable_address(event));

            // A fixed gap could fall in step with a log that takes turns between its hosts.
            self.taken += 1;
            self.skipped += 1 + domain::entropy::mix64(self.taken) as usize % (2 * self.gap + 1);
        }
        self.skipped -= events.len();
    }

    /// Returns the narrowest network that is closest to half of the events, and its percentage.
    fn best_network(&self) -> Option<(IpNet, usize)> {
        let mut counts: BTreeMap<IpNet, usize> = BTreeMap::new();
        for address in self.addresses.iter().flatten() {
            let lengths = if address.is_ipv4() { 8..=28 } else { 40..=64 };
            for network in lengths.filter_map(|length| IpNet::new(*address, length).ok()) {
                *counts.entry(network.trunc()).or_default() += 1;
            }
        }

        let total = self.addresses.len();
        let shares = counts.into_iter().map(|(network, count)| (network, count * 100 / total));
        shares
            .filter(|(_, percent)| USEFUL_PERCENT.contains(percent))
            .min_by_key(|(network, percent)| (percent.abs_diff(50), Reverse(network.prefix_len())))
    }
}

/// Returns the site's own address by which a division could take an event.
fn movable_address(event: &Event) -> Option<IpAddr> {
    let endpoint = match deciding_endpoints(event) {
        [Some(_), Some(dst)] if !event.is_src_internal() => event.is_dst_internal().then_some(dst),
        [first, second] => first.or(second),
    };
    match endpoint?.host {
        Host::Ip(address) => Some(address),
        _ => None,
    }
}

/// The samples of this node's sites, by workload.
#[derive(Default)]
pub(super) struct AddressSamples(BTreeMap<u32, Sample>);

impl AddressSamples {
    pub fn record(&mut self, site: SiteId, events: &[Event]) {
        self.0.entry(site.0.into()).or_default().record(events);
    }

    /// Adapts the samples to the `load`, and returns a warning for each site that should be
    /// divided.
    pub fn propose(&mut self, load: &MeasuredLoad, view: &dyn ClusterView) -> Vec<String> {
        self.0.retain(|workload, _| load.rates.contains_key(workload));

        let mut warnings = Vec::new();
        for (workload, sample) in &mut self.0 {
            let rate = load.rates[workload];
            sample.gap = (rate * LOAD_WINDOW.as_secs()) as usize / SAMPLE_SIZE;

            let percent = load.capacity.map_or(0, |capacity| rate * 100 / capacity.max(1));
            if percent >= BUSY_PERCENT && view.is_assigned(*workload) {
                warnings.extend(warning(*workload, percent, sample, view));
            }
        }
        warnings
    }
}

fn warning(workload: u32, percent: u64, sample: &Sample, view: &dyn ClusterView) -> Option<String> {
    let parent = view.top_site(workload)?;
    let routes = view.site_routes(&parent);
    let name = &routes.iter().find(|route| route.workload == workload)?.name;
    let problem = format!("site {name} uses {percent}% of its node's capacity");

    let Some((network, share)) = sample.best_network() else {
        return Some(format!(
            "{problem}, and no network has a suitable share of its events; send some of its logs \
            to another site, or move it to a larger node"
        ));
    };
    let mut names = (1..).map(|number| format!("{parent}-part{number}"));
    let division = names.find(|name| view.site_routes(name).is_empty())?;
    Some(format!(
        "{problem}; to let another node analyze about {share}% of its events, run `watchfire site \
        add {division} --parent {parent} --network {network}`"
    ))
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::event::Origin;
    use domain::{Body, Endpoint, Timestamp};

    fn best_network(product: &str, pairs: &[(&str, &str)]) -> Option<String> {
        let event = |(src, dst): &(&str, &str)| {
            let mut event =
                Event::new(Timestamp::default(), Origin::new(product, ""), Body::Generic);
            [event.src, event.dst] =
                [src, dst].map(|name| Some(Endpoint { host: Host::parse(name), port: None }));
            event
        };
        let events: Vec<Event> = pairs.iter().map(event).collect();

        let mut sample = Sample { gap: pairs.len() - 1, ..Sample::default() };
        for _ in 0..2 * SAMPLE_SIZE {
            sample.record(&events);
        }
        sample.best_network().map(|(network, _)| network.to_string())
    }

    #[test]
    fn proposed_network_has_half_of_the_events() {
        let pairs = [
            ("10.1.0.5", "203.0.113.9"),
            ("198.51.100.7", "10.1.1.5"),
            ("172.16.0.5", "10.1.0.5"),
            ("192.168.0.5", "203.0.113.9"),
        ];
        assert_eq!(best_network("zeek", &pairs).as_deref(), Some("10.1.0.0/23"));
    }

    #[test]
    fn nothing_is_proposed_for_one_host_or_for_logs_that_stay_with_the_site() {
        assert_eq!(best_network("zeek", &[("10.1.0.5", "203.0.113.9")]), None);
        let logons = [("10.1.0.5", "10.2.0.5"), ("10.3.0.5", "10.4.0.5")];
        assert_eq!(best_network("windows", &logons), None);
    }
}
