//! The measured load of all nodes and the round-trip times between them, by which sites are placed.

use super::limits::{DEFAULT_CORE_CAPACITY, MAX_WORKLOADS, ROUND_TRIP_SAMPLES};
use coordination::balancer::RegionLatency;
use coordination::control_log::ControlLog;
use coordination::control_log::limits::MAX_NODES;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

/// A node's measured load and capacity.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MeasuredLoad {
    pub cores: u32,
    /// The events per second that the node can analyze. `None` until it has analyzed enough.
    pub capacity: Option<u64>,
    /// The events per second of each site that the node has recently analyzed, by workload.
    pub rates: BTreeMap<u32, u64>,
}

/// The measurements that a node sends to its peers.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LoadReport {
    pub load: MeasuredLoad,
    /// The round-trip time to each peer.
    pub round_trips: BTreeMap<u64, Duration>,
}

/// The latest report of each member, including this one.
#[derive(Debug, Default)]
pub(super) struct LoadReports {
    pub by_node: BTreeMap<u64, LoadReport>,
    /// The durations of this node's latest heartbeats, by peer.
    samples: BTreeMap<u64, VecDeque<Duration>>,
}

impl LoadReports {
    /// Stores a peer's report, unless it lists more workloads or nodes than can exist.
    pub fn record(&mut self, from: u64, report: LoadReport) {
        if report.load.rates.len() <= MAX_WORKLOADS && report.round_trips.len() <= MAX_NODES {
            self.by_node.insert(from, report);
        }
    }

    pub fn record_round_trip(&mut self, me: u64, peer: u64, time: Duration) {
        let samples = self.samples.entry(peer).or_default();
        samples.truncate(ROUND_TRIP_SAMPLES - 1);
        samples.push_front(time);

        // The minimum excludes handshakes and the scheduling delays of a busy node.
        let fastest = samples.iter().fold(time, |fastest, sample| fastest.min(*sample));
        self.by_node.entry(me).or_default().round_trips.insert(peer, fastest);
    }

    pub fn remove(&mut self, node: u64) {
        self.samples.remove(&node);
        self.by_node.remove(&node);
        for report in self.by_node.values_mut() {
            report.round_trips.remove(&node);
        }
    }

    /// Returns a node's capacity in events per second. The cores of a node that has not measured
    /// it are assumed to be as fast as those of the others.
    pub fn capacity(&self, node: u64) -> u64 {
        let load = self.by_node.get(&node).map(|report| &report.load);
        let cores = load.map_or(1, |load| u64::from(load.cores.max(1)));
        let measured = load.and_then(|load| load.capacity);
        measured.unwrap_or_else(|| self.mean_core_capacity() * cores).max(1)
    }

    fn mean_core_capacity(&self) -> u64 {
        let per_core: Vec<u64> = self
            .by_node
            .values()
            .filter_map(|report| Some(report.load.capacity? / u64::from(report.load.cores.max(1))))
            .collect();
        let total: u64 = per_core.iter().sum();
        total.checked_div(per_core.len() as u64).unwrap_or(DEFAULT_CORE_CAPACITY)
    }

    /// Returns a site's events per second, summed over the nodes for which `is_counted` holds.
    /// Rates cover the last minute, so after a move the old and the new owner each report a part.
    pub fn rate(&self, workload: u32, is_counted: impl Fn(u64) -> bool) -> u64 {
        let reports = self.by_node.iter().filter(|(node, _)| is_counted(**node));
        reports.filter_map(|(_, report)| report.load.rates.get(&workload)).sum()
    }

    /// Returns the shortest round-trip time between the nodes of each pair of regions.
    pub fn latency(&self, log: &ControlLog) -> RegionLatency {
        let region = |node: &u64| log.nodes().members().get(node).map(|node| node.region.clone());
        let mut latency = RegionLatency::default();
        for (node, report) in &self.by_node {
            for (peer, time) in &report.round_trips {
                let Some((from, to)) = region(node).zip(region(peer)) else { continue };
                for pair in [(from.clone(), to.clone()), (to, from)] {
                    let known = latency.between.entry(pair).or_insert(*time);
                    *known = (*known).min(*time);
                }
            }
        }
        latency
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unmeasured_node_is_as_fast_per_core_as_the_others() {
        let mut reports = LoadReports::default();
        for (node, cores, capacity) in [(1, 2, Some(90_000)), (2, 4, None)] {
            let load = MeasuredLoad { cores, capacity, rates: BTreeMap::new() };
            reports.record(node, LoadReport { load, round_trips: BTreeMap::new() });
        }
        assert_eq!([1, 2].map(|node| reports.capacity(node)), [90_000, 180_000]);
    }

    #[test]
    fn round_trip_ignores_outliers_and_follows_lasting_changes() {
        let mut reports = LoadReports::default();
        let mut record = |ms, times| {
            (0..times).for_each(|_| reports.record_round_trip(1, 2, Duration::from_millis(ms)));
            reports.by_node[&1].round_trips[&2].as_millis()
        };
        assert_eq!([record(20, 1), record(900, 3), record(80, ROUND_TRIP_SAMPLES)], [20, 20, 80]);
    }
}
