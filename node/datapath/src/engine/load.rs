//! Measures the load of a node's sites, and the node's capacity from the CPU time of an event.

use crate::limits::{LOAD_WINDOW, MIN_EVENTS_FOR_CAPACITY};
use cluster::coordinator::MeasuredLoad;
use domain::SiteId;
use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

/// The weight that earlier busy intervals retain with each new one. They fade within minutes.
const DECAY: f64 = 0.98;

/// The inputs for a node's capacity.
#[derive(Clone, Copy)]
pub struct NodeCapacity {
    pub cores: u32,
    /// Returns the CPU time used by this process.
    pub cpu_time: fn() -> Duration,
    /// An operator's figure in events per second, which replaces the measurement.
    pub configured: Option<u64>,
}

pub(super) struct LoadMeter {
    node: NodeCapacity,
    /// The start of each recent interval with its events by site. The last one is in progress.
    intervals: VecDeque<(Duration, BTreeMap<u32, u64>)>,
    /// The CPU time at the start of the last interval.
    cpu_before: Duration,
    /// The decayed sums of events and CPU seconds in busy intervals.
    busy: (f64, f64),
}

impl LoadMeter {
    pub fn new(node: NodeCapacity, now: Duration) -> Self {
        let intervals = [(now, BTreeMap::new())].into();
        Self { node, intervals, cpu_before: (node.cpu_time)(), busy: (0.0, 0.0) }
    }

    pub fn record(&mut self, site: SiteId, events: usize) {
        if let Some((_, counts)) = self.intervals.back_mut() {
            *counts.entry(site.0.into()).or_default() += events as u64;
        }
    }

    /// Ends the current interval and returns the measurements.
    pub fn measure(&mut self, now: Duration) -> MeasuredLoad {
        let events: u64 = self.intervals.back().iter().flat_map(|it| it.1.values()).sum();
        let cpu = (self.node.cpu_time)();
        let used = cpu.saturating_sub(std::mem::replace(&mut self.cpu_before, cpu)).as_secs_f64();
        if events >= MIN_EVENTS_FOR_CAPACITY {
            self.busy = (self.busy.0 * DECAY + events as f64, self.busy.1 * DECAY + used);
        }
        self.intervals.push_back((now, BTreeMap::new()));
        while self.intervals.get(1).is_some_and(|(next, _)| *next + LOAD_WINDOW <= now) {
            self.intervals.pop_front();
        }
        let mut rates: BTreeMap<u32, u64> = BTreeMap::new();
        for (site, count) in self.intervals.iter().flat_map(|(_, counts)| counts) {
            *rates.entry(*site).or_default() += count;
        }
        rates.values_mut().for_each(|count| *count = count.div_ceil(LOAD_WINDOW.as_secs()));
        let (cores, (events, seconds)) = (self.node.cores, self.busy);
        let measured = (seconds > 0.0).then(|| (f64::from(cores) * events / seconds) as u64);
        MeasuredLoad { cores, capacity: self.node.configured.or(measured), rates }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::cell::Cell;

    thread_local!(static CPU: Cell<Duration> = const { Cell::new(Duration::ZERO) });

    #[test]
    fn rate_covers_a_minute_and_idle_time_does_not_lower_capacity() {
        let node = NodeCapacity { cores: 4, cpu_time: || CPU.get(), configured: None };
        let mut meter = LoadMeter::new(node, Duration::ZERO);
        assert_eq!(meter.measure(Duration::ZERO).capacity, None);
        meter.record(SiteId(65), 60_000);
        for (second, rate) in [(2, Some(1_000)), (30, Some(1_000)), (62, None)] {
            CPU.set(CPU.get() + Duration::from_secs(2));
            let load = meter.measure(Duration::from_secs(second));
            assert_eq!((load.rates.get(&65).copied(), load.capacity), (rate, Some(120_000)));
        }
    }
}
