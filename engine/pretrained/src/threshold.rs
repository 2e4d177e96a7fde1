//! Raises a model's threshold at a site where it would report more hosts than the budget allows.
//!
//! The false alarm rate of a pretrained model on a fleet is unknown. Each site therefore counts the
//! highest recent score of each host, its *peak*, for a week. The *rise* is the least amount by
//! which the threshold must grow so that those peaks fit into the incident budget. A host has only
//! one peak, so a long intrusion does not hide itself.

use domain::entropy::mix64;
use domain::{DetectorKind, MemoryBudget, SiteId, Timestamp};
use features::state::{self, Checkpointed, StateEntry, StateKind, append_changed, decode_entry};
use features::table::{Hour, StateTable, Table as _};
use serde::{Deserialize, Serialize};

/// The hosts of all sites whose peak is known. A forgotten host counts twice on that day.
const MAX_HOSTS: usize = 65_536;

/// Every number that a site can have.
pub(crate) const MAX_SITES: usize = 1_024;

const DAYS: usize = 7;

/// Peaks are counted in steps of one above the model's threshold. The last step has no end.
const STEPS: usize = 32;

/// The part of the incident budget that each model may use.
const BUDGET_SHARE: f64 = 0.5;

/// The peaks in a week that never raise the threshold. At a small site, one intrusion would
/// otherwise use up the budget and hide its own next steps.
const MIN_ALLOWED_PEAKS: f64 = 6.0;

#[derive(Clone, Copy, Default, Serialize, Deserialize)]
struct HostPeak {
    /// The latest day on which the host was counted.
    day: Option<i64>,
    /// The day and step of its peak.
    peak: Option<(i64, u8)>,
}

impl Checkpointed for HostPeak {
    const KIND: StateKind = StateKind::HostPeak;

    fn is_valid(&self) -> bool {
        self.peak.is_none_or(|(_, step)| usize::from(step) < STEPS)
    }
}

#[derive(Clone, Copy, Default, Serialize, Deserialize)]
struct DayPeaks {
    day: i64,
    hosts: u32,
    hosts_by_step: [u32; STEPS],
}

/// The peaks of a site, by day of the week.
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
struct SitePeaks([DayPeaks; DAYS]);

impl Checkpointed for SitePeaks {
    const KIND: StateKind = StateKind::SitePeaks;
}

impl SitePeaks {
    fn of_day(&mut self, day: i64) -> &mut DayPeaks {
        let peaks = &mut self.0[day.rem_euclid(DAYS as i64) as usize];
        if peaks.day != day {
            *peaks = DayPeaks { day, ..DayPeaks::default() };
        }
        peaks
    }

    /// Removes a peak, unless its day has left the week.
    fn withdraw(&mut self, day: i64, step: u8) {
        if let Some(peaks) = self.0.iter_mut().find(|peaks| peaks.day == day) {
            let count = &mut peaks.hosts_by_step[usize::from(step)];
            *count = count.saturating_sub(1);
        }
    }

    /// Returns the rise on `day`, under a `budget` of false incidents per 100 hosts and day.
    fn rise(&self, day: i64, budget: f64) -> f32 {
        let week = || self.0.iter().filter(|peaks| peaks.day.abs_diff(day) < DAYS as u64);
        let host_days: f64 = week().map(|peaks| f64::from(peaks.hosts)).sum();
        let allowed = (BUDGET_SHARE * budget * host_days / 100.0).max(MIN_ALLOWED_PEAKS);

        let mut above = 0.0;
        for step in (0..STEPS).rev() {
            above += week().map(|peaks| f64::from(peaks.hosts_by_step[step])).sum::<f64>();
            if above >= allowed {
                return (step + 1) as f32;
            }
        }
        0.0
    }
}

/// The thresholds of one model at all sites of a node.
pub(crate) struct Thresholds {
    detector: DetectorKind,
    /// The accepted false incidents per 100 hosts and day.
    budget: f64,
    hosts: StateTable<HostPeak>,
    sites: StateTable<SitePeaks>,
}

impl Thresholds {
    pub fn new(detector: DetectorKind, budget: f64, memory: MemoryBudget) -> Self {
        let hosts = StateTable::new(memory.scale(MAX_HOSTS));
        Self { detector, budget, hosts, sites: StateTable::new(MAX_SITES) }
    }

    pub fn set_site(&mut self, site: SiteId) {
        self.hosts.set_site(site);
        self.sites.set_site(site);
    }

    /// The lowest bits of a key name the model, because both save the same kinds of entries.
    const fn key(&self, host: u64) -> u64 {
        mix64(host) << u8::BITS | self.detector as u64
    }

    /// Counts a host that the model watches on the day of `time`.
    pub fn count_host(&mut self, host: u64, time: Timestamp) {
        let day = day(time);
        let key = self.key(host);
        self.hosts.set_hour(Hour::of(time));
        if self.hosts.get(key).is_some_and(|peak| peak.day == Some(day)) {
            return;
        }

        self.hosts.touch_by(key, host).day = Some(day);
        let peaks = self.sites.touch_by(self.key(0), 0).of_day(day);
        peaks.hosts = peaks.hosts.saturating_add(1);
    }

    /// Records a score that lies `margin` above the model's threshold, and returns the rise that
    /// applies to it. The host's own peak does not count against it.
    pub fn record(&mut self, host: u64, time: Timestamp, margin: f32) -> f32 {
        self.count_host(host, time);
        let day = day(time);
        let site_key = self.key(0);
        let own = self.hosts.touch_by(self.key(host), host);
        let site = self.sites.touch_by(site_key, 0);

        let mut step = (margin as u8).min(STEPS as u8 - 1);
        if let Some((earlier_day, earlier_step)) = own.peak {
            site.withdraw(earlier_day, earlier_step);
            if earlier_day == day {
                step = step.max(earlier_step);
            }
        }
        let rise = site.rise(day, self.budget);

        own.peak = Some((day, step));
        let count = &mut site.of_day(day).hosts_by_step[usize::from(step)];
        *count = count.saturating_add(1);
        rise
    }

    pub fn take_evictions(&mut self) -> u64 {
        self.hosts.take_losses().evicted
    }

    pub fn append_changed(&mut self, entries: &mut Vec<StateEntry>) {
        append_changed(&mut self.hosts, entries);
        append_changed(&mut self.sites, entries);
    }

    /// Restores an entry of the selected site, unless it belongs to another table or model.
    pub fn restore(&mut self, entry: &StateEntry) -> Result<(), state::Error> {
        match entry.kind()? {
            _ if entry.key as u8 != self.detector as u8 => {}
            StateKind::HostPeak => *self.hosts.touch(entry.key) = decode_entry(entry)?,
            StateKind::SitePeaks => *self.sites.touch(entry.key) = decode_entry(entry)?,
            _ => {}
        }
        Ok(())
    }
}

const fn day(time: Timestamp) -> i64 {
    time.hour().div_euclid(24)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn on_day(day: i64) -> Timestamp {
        Timestamp::from_micros((20_000 + day) * 86_400_000_000)
    }

    fn fleet(hosts: u64) -> Thresholds {
        let mut thresholds = Thresholds::new(DetectorKind::ProcessTrees, 1.0, Default::default());
        for host in 1..=hosts {
            thresholds.count_host(host, on_day(0));
        }
        thresholds
    }

    /// Returns the number of `hosts` that a score with this margin is reported for.
    fn reported(thresholds: &mut Thresholds, hosts: u64, day: i64, margin: f32) -> usize {
        (1..=hosts).filter(|host| margin >= thresholds.record(*host, on_day(day), margin)).count()
    }

    #[test]
    fn script_of_a_whole_fleet_stays_within_the_budget() {
        let mut thresholds = fleet(5_000);
        assert_eq!(reported(&mut thresholds, 5_000, 0, 2.3), 25);
        assert_eq!(reported(&mut thresholds, 5_000, 1, 2.3), 0);
        assert_eq!(reported(&mut thresholds, 1, 1, 3.0), 1, "a higher score is still reported");
    }

    #[test]
    fn one_host_cannot_raise_the_threshold() {
        let mut thresholds = fleet(1);
        for hour in 0..200 {
            assert_eq!(reported(&mut thresholds, 1, hour / 24, 12.0), 1);
        }
        assert_eq!(reported(&mut thresholds, 2, 8, 0.0), 2);
    }

    #[test]
    fn threshold_returns_after_a_week() {
        let mut thresholds = fleet(100);
        reported(&mut thresholds, 100, 0, 2.3);
        assert_eq!(reported(&mut thresholds, 1, 6, 0.5), 0);
        assert_eq!(reported(&mut thresholds, 1, 7, 0.5), 1);
    }
}
