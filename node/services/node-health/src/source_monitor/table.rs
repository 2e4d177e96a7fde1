//! The cluster's memory of its sources, and the decision which of them are silent.
//!
//! A source is a file, a host or a sender: the API key, listener or stream that delivers records. A
//! sender's entry names itself as its sender. `min_secs` is always the shortest pause that can
//! count as silence.
//!
//! An *arrival* is a delivery of records.

use super::windows_hosts::WindowsHosts;
use datapath::receiver::accounting::{
    ActivityReport, Arrival, HOST_PREFIX, LogType, MAX_LOG_TYPES, SourceLimits,
};
use domain::Timestamp;
use notify::outages::{Outage, OutageEnd, SourceAlert};
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

const DAY_SECS: f64 = 24.0 * 3_600.0;

/// The time for which an outage, a source without a rhythm or a log type is remembered. A weekly
/// job just fits.
const RETENTION_SECS: f64 = 8.0 * DAY_SECS;

/// The time for which a pause shapes the rhythm. It always includes two weekends.
const PAUSE_MEMORY_SECS: f64 = 22.0 * DAY_SECS;

/// A source is silent after this many times its usual pause.
const PAUSE_FACTOR: f64 = 3.0;

/// The arrivals that establish a rhythm. Together they span at least the minimum silence, so that
/// one upload in many requests does not.
const MIN_ARRIVALS: u8 = 6;

/// A host that pauses for this long has slept. One that has then sent for [`ALWAYS_ON_SECS`] is
/// taken for a server, whose silence is a problem.
const SLEEP_SECS: f64 = 4.0 * 3_600.0;
const ALWAYS_ON_SECS: f64 = 2.0 * DAY_SECS;

/// The longest regular update of the table, which waits for an unreachable node twice. A gap up to
/// this length does not mean that the cluster was down.
const MAX_ROUND_SECS: f64 = 6.0;

/// A node whose records have waited this long for verdicts holds up their senders.
const MAX_WAITING_SECS: f64 = 10.0;

/// The reports of the reachable nodes, by name.
pub type Reports = BTreeMap<String, ActivityReport>;

/// The regularity of a source. Only one with `MIN_ARRIVALS` has a rhythm, and can be silent.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
struct Rhythm {
    /// The number of arrivals, not counting those that closely follow a counted one.
    arrivals: u8,
    /// The time of the last arrival that was counted.
    counted_at: Timestamp,
    /// The three longest recent pauses in seconds, longest first, each with its end.
    pauses: Vec<(u32, Timestamp)>,
    /// The first arrival since the source last slept.
    #[serde(default)]
    awake_since: Timestamp,
}

impl Rhythm {
    /// Records an arrival at `at`, and the pause since the `previous` one.
    fn observe(&mut self, previous: Timestamp, at: Timestamp, min_secs: f64) {
        if self.arrivals == 0 || at.since(previous) >= SLEEP_SECS {
            self.awake_since = at;
        }
        if self.arrivals > 0 {
            self.pauses.retain(|(_, end)| at.since(*end) < PAUSE_MEMORY_SECS);
            self.pauses.push((at.since(previous) as u32, at));
            self.pauses.sort_by_key(|pause| Reverse(*pause));
            self.pauses.truncate(3);
        }
        // With this spacing, `MIN_ARRIVALS` arrivals span at least `min_secs`.
        if at.since(self.counted_at) >= min_secs / f64::from(MIN_ARRIVALS - 1) {
            self.arrivals = self.arrivals.saturating_add(1);
            self.counted_at = at;
        }
    }
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct SourceEntry {
    pub latest: Arrival,
    /// The node of the latest arrival.
    pub node: String,
    rhythm: Rhythm,
    outage: Option<Outage>,
    /// Whether the source was dismissed or has expired. The entry stays for a while, so that the
    /// end of its outage can still be notified.
    pub is_hidden: bool,
}

impl SourceEntry {
    /// Returns the seconds after which the source is silent, if it has a rhythm. The longest pause
    /// is ignored, so that one outage does not hide the next.
    pub fn threshold(&self, min_secs: f64) -> Option<f64> {
        let usual = self.rhythm.pauses.get(1).map_or(0.0, |(secs, _)| f64::from(*secs));
        (self.rhythm.arrivals >= MIN_ARRIVALS).then(|| min_secs.max(usual * PAUSE_FACTOR))
    }

    pub fn has_outage(&self) -> bool {
        self.outage.as_ref().is_some_and(|outage| outage.end.is_none())
    }

    fn ended_at(&self) -> Option<Timestamp> {
        let (ended_at, _reason) = self.outage.as_ref()?.end?;
        Some(ended_at)
    }

    fn end_outage(&mut self, at: Timestamp, reason: OutageEnd) {
        if let Some(outage) = &mut self.outage {
            outage.end.get_or_insert((at, reason));
        }
    }

    /// Hides the source. If it sends again, it is a new one.
    pub fn hide(&mut self, now: Timestamp, reason: OutageEnd) {
        self.end_outage(now, reason);
        self.is_hidden = true;
        self.rhythm = Rhythm::default();
    }

    fn receive(&mut self, node: &str, arrival: &Arrival, min_secs: f64) {
        // A replay is the upload of a finished file, which promises no further records.
        if !arrival.is_replay {
            self.rhythm.observe(self.latest.at, arrival.at, min_secs);
        }
        self.end_outage(arrival.at, OutageEnd::Resumed);
        self.latest = arrival.clone();
        self.node = node.to_owned();
        self.is_hidden = false;
    }
}

/// The sources of a cluster. One node updates the table, and every node stores a copy.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct SourceTable {
    /// The time of the last change. The later of two copies wins.
    pub version: Timestamp,
    /// The time since which the sources have been watched without a break.
    watched_since: Timestamp,
    /// The time at which each node last held up its senders.
    #[serde(default)]
    held_up_at: BTreeMap<String, Timestamp>,
    pub sources: BTreeMap<String, SourceEntry>,
    pub log_types: Vec<(LogType, Timestamp)>,
    /// The senders with files or hosts beyond the limits.
    pub over_limit: BTreeSet<String>,
    #[serde(default)]
    pub windows_hosts: WindowsHosts,
}

impl SourceTable {
    /// Returns the types of the logs that have delivered within a day. That includes their rare
    /// events of earlier days.
    pub fn arriving_log_types(&self, now: Timestamp) -> Vec<LogType> {
        let recent = self.log_types.iter().filter(|(_, at)| now.since(*at) < DAY_SECS);
        let logs: BTreeSet<_> = recent.map(|(log, _)| (&log.product, &log.service)).collect();
        let all = self.log_types.iter().map(|(log, _)| log);
        all.filter(|log| logs.contains(&(&log.product, &log.service))).cloned().collect()
    }

    /// Adds the latest arrival of each source, at whichever node.
    pub fn merge(
        &mut self,
        reports: &Reports,
        now: Timestamp,
        min_secs: f64,
        limits: SourceLimits,
    ) {
        self.merge_arrivals(reports, now, min_secs);
        self.merge_log_types(reports, now);
        self.windows_hosts.merge(reports, now);
        self.over_limit = reports.values().flat_map(|report| report.over_limit.clone()).collect();
        self.trim(now, min_secs, limits);
    }

    fn merge_arrivals(&mut self, reports: &Reports, now: Timestamp, min_secs: f64) {
        let mut all: Vec<_> = reports
            .iter()
            .flat_map(|(node, report)| report.sources.iter().map(move |source| (node, source)))
            .collect();
        // Newest first, so that only each source's latest arrival passes the check below.
        all.sort_by_key(|(_, source)| Reverse(source.latest.at));

        let mut abandoned = BTreeSet::new();
        for (node, source) in all {
            let entry = self.sources.entry(source.name.clone()).or_default();
            if source.latest.at > entry.latest.at {
                if entry.latest.sender != source.latest.sender {
                    abandoned.insert(entry.latest.sender.clone());
                }
                entry.receive(node, &source.latest, min_secs);
            }
        }

        // A listener whose last host has moved to another one is not expected to receive more.
        for (_, host) in self.sources.iter().filter(|(name, _)| name.starts_with(HOST_PREFIX)) {
            if !host.is_hidden {
                abandoned.remove(&host.latest.sender);
            }
        }
        for (_, sender) in self.sources.iter_mut().filter(|(name, _)| abandoned.contains(*name)) {
            sender.end_outage(now, OutageEnd::Resumed);
            sender.rhythm = Rhythm::default();
        }
    }

    fn merge_log_types(&mut self, reports: &Reports, now: Timestamp) {
        let mut log_types: BTreeMap<_, _> = self.log_types.drain(..).collect();
        for (log_type, at) in reports.values().flat_map(|report| &report.log_types) {
            if log_types.len() < MAX_LOG_TYPES || log_types.contains_key(log_type) {
                let latest = log_types.entry(log_type.clone()).or_default();
                *latest = (*at).max(*latest);
            }
        }

        log_types.retain(|_, last_seen| now.since(*last_seen) < RETENTION_SECS);
        self.log_types.extend(log_types);
    }

    /// Forgets old sources and applies the limits. Senders come first, and a source with a rhythm
    /// is never displaced by a newer one.
    fn trim(&mut self, now: Timestamp, min_secs: f64, limits: SourceLimits) {
        let is_watched = |entry: &SourceEntry| entry.threshold(min_secs).is_some();
        let mut all: Vec<_> = std::mem::take(&mut self.sources).into_iter().collect();
        all.retain(|(_, entry)| {
            let changed = entry.latest.at.max(entry.ended_at().unwrap_or_default());
            is_watched(entry) || now.since(changed) < RETENTION_SECS
        });
        all.sort_by_key(|(name, entry)| {
            (*name != entry.latest.sender, !is_watched(entry), Reverse(entry.latest.at))
        });

        let mut used = BTreeMap::<String, usize>::new();
        let mut total = 0;
        for (name, entry) in all {
            let used = used.entry(entry.latest.sender.clone()).or_default();
            let places = SourceLimits::places(&name);
            *used += if name == entry.latest.sender { 0 } else { places };
            if *used <= limits.per_sender && total + places <= limits.total {
                total += places;
                self.sources.insert(name, entry);
            } else if entry.latest.at > self.version {
                // Only a source that has sent since the last update causes a warning.
                self.over_limit.insert(entry.latest.sender);
            }
        }
    }

    /// Returns the entry of the listener, stream or API key through which a host's records arrive.
    pub fn sender_of(&self, name: &str) -> Option<&SourceEntry> {
        let host = self.sources.get(name).filter(|_| name.starts_with(HOST_PREFIX))?;
        self.sources.get(&host.latest.sender)
    }

    /// Starts and expires outages. `reports` tells which nodes are reachable.
    pub fn update_outages(&mut self, reports: &Reports, now: Timestamp, min_secs: f64) {
        // After the cluster was down, its senders need time to reconnect.
        if now.since(self.version) > (min_secs / 2.0).max(MAX_ROUND_SECS) {
            self.watched_since = now;
        }

        self.note_waiting_records(reports, now, min_secs);

        // Senders come first, because the outage of a host depends on that of its sender.
        let mut names: Vec<String> = self.sources.keys().cloned().collect();
        names.sort_by_key(|name| name.starts_with(HOST_PREFIX));
        for name in names {
            // The outage of a sender stands for those of its hosts, until they had time to return.
            let sender = self.sender_of(&name);
            let is_covered = sender.is_some_and(SourceEntry::has_outage);
            let expected_since =
                self.watched_since.max(sender.and_then(SourceEntry::ended_at).unwrap_or_default());

            let Some(entry) = self.sources.get_mut(&name) else { continue };
            let Some(threshold) = entry.threshold(min_secs) else { continue };
            let overdue = now.since(entry.latest.at) - threshold;
            if overdue > RETENTION_SECS {
                entry.hide(now, OutageEnd::Expired);
            } else if overdue > 0.0
                && now.since(expected_since) > min_secs
                && !is_covered
                && !self.held_up_at.contains_key(&entry.node)
                && !entry.has_outage()
            {
                entry.outage = Some(Outage {
                    since: now,
                    last_received: entry.latest.at,
                    threshold_secs: threshold as u64,
                    unreachable_node: Some(entry.node.clone())
                        .filter(|node| !reports.contains_key(node)),
                    end: None,
                    may_be_asleep: name.starts_with(HOST_PREFIX)
                        && entry.latest.at.since(entry.rhythm.awake_since) < ALWAYS_ON_SECS,
                });
            }
        }
    }

    /// Remembers the nodes that have held up their senders within `min_secs`. Their sources only
    /// look silent, and need that time to catch up.
    fn note_waiting_records(&mut self, reports: &Reports, now: Timestamp, min_secs: f64) {
        self.held_up_at.retain(|_, at| now.since(*at) <= min_secs);
        for (node, report) in reports {
            if report.waiting_secs >= MAX_WAITING_SECS.min(min_secs / 2.0) {
                self.held_up_at.insert(node.clone(), now);
            }
        }
    }

    /// Dismisses a source. A sender takes with it the hosts that are not active elsewhere.
    pub fn dismiss(&mut self, name: &str, now: Timestamp) {
        for (other, entry) in &mut self.sources {
            if other == name || (entry.latest.sender == name && other.starts_with(HOST_PREFIX)) {
                entry.hide(now, OutageEnd::Dismissed);
            }
        }
    }

    /// Returns the latest outage of each source.
    pub fn alerts(&self) -> Vec<SourceAlert> {
        let alert = |(source, entry): (&String, &SourceEntry)| {
            let outage = entry.outage.clone()?;
            Some(SourceAlert {
                source: source.clone(),
                sender: entry.latest.sender.clone(),
                outage,
            })
        };
        self.sources.iter().filter_map(alert).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use datapath::receiver::accounting::SourceActivity;

    const MIN_SECS: f64 = 900.0;

    /// Runs one round per minute, with the arrivals that `sends` returns as source and sender.
    /// Returns the start of each outage.
    fn all_outages(
        minutes: i64,
        sends: impl Fn(i64) -> Vec<(&'static str, &'static str)>,
    ) -> Vec<(i64, SourceAlert)> {
        let (mut table, mut started) = (SourceTable::default(), Vec::new());
        for minute in 0..minutes {
            let now = Timestamp::from_micros((1_782_000_000 + minute * 60) * 1_000_000);
            let source = |(name, sender): (&str, &str)| SourceActivity {
                name: name.into(),
                latest: Arrival { sender: sender.into(), at: now, ..Arrival::default() },
                rate: 0.0,
                counts: Default::default(),
            };
            let sources = sends(minute).into_iter().map(source).collect();
            let reports =
                [("eu-1".into(), ActivityReport { sources, ..Default::default() })].into();
            table.merge(&reports, now, MIN_SECS, SourceLimits::default());
            table.update_outages(&reports, now, MIN_SECS);
            table.version = now;
            let new = table.alerts().into_iter().filter(|it| it.outage.since == now);
            started.extend(new.map(|alert| (minute, alert)));
        }
        started
    }

    fn outages(
        minutes: i64,
        sends: impl Fn(i64) -> Vec<(&'static str, &'static str)>,
    ) -> Vec<(i64, String)> {
        all_outages(minutes, sends).into_iter().map(|(minute, it)| (minute, it.source)).collect()
    }

    fn key_if(sends: bool) -> Vec<(&'static str, &'static str)> {
        if sends { vec![("http:a", "http:a")] } else { Vec::new() }
    }

    #[test]
    fn rare_events_count_while_their_log_arrives() {
        let log = |service: &str, event_id| LogType {
            product: "windows".into(),
            service: service.into(),
            categories: Vec::new(),
            class: domain::EventClass::Generic,
            event_id: Some(event_id),
        };
        let now = Timestamp::from_micros(1_782_000_000_000_000);
        let earlier = now.plus_secs(-25.0 * 3_600.0);
        let log_types = vec![
            (log("security", 1102), earlier),
            (log("security", 4624), now),
            (log("sysmon", 1), earlier),
        ];
        let table = SourceTable { log_types, ..SourceTable::default() };

        assert_eq!(table.arriving_log_types(now), [log("security", 1102), log("security", 4624)]);
    }

    #[test]
    fn hourly_source_is_silent_after_three_hours() {
        let found = outages(1_000, |minute| key_if(minute % 60 == 0 && minute <= 600));
        assert_eq!(found, [(600 + 181, "http:a".into())]);
    }

    #[test]
    fn short_upload_is_never_silent() {
        assert_eq!(outages(500, |minute| key_if(minute < 10)), []);
    }

    #[test]
    fn one_outage_does_not_raise_the_threshold() {
        let found = outages(500, |minute| key_if(minute <= 30 || (300..=330).contains(&minute)));
        assert_eq!(found, [(46, "http:a".into()), (346, "http:a".into())]);
    }

    #[test]
    fn silent_sender_stands_for_its_hosts_until_it_resumes() {
        let found = outages(200, |minute| match minute {
            ..=30 => vec![("http:a", "http:a"), ("host:x", "http:a"), ("host:y", "http:a")],
            100.. => vec![("http:a", "http:a"), ("host:x", "http:a")],
            _ => Vec::new(),
        });
        assert_eq!(found, [(46, "http:a".into()), (116, "host:y".into())]);
    }

    #[test]
    fn listener_is_not_silent_after_its_hosts_have_moved() {
        let found = outages(200, |minute| {
            let listener = if minute < 50 { "syslog:a" } else { "syslog:b" };
            vec![(listener, listener), ("host:x", listener)]
        });
        assert_eq!(found, []);
    }

    #[test]
    fn expired_source_is_reported_once() {
        assert_eq!(outages(20 * 24 * 60, |minute| key_if(minute <= 30)).len(), 1);
    }

    #[test]
    fn laptop_sleeps_but_server_fails() {
        const DAY: i64 = 24 * 60;
        let found = all_outages(5 * DAY, |minute| {
            let mut sources = vec![("http:a", "http:a")];
            sources.extend((minute % DAY < 8 * 60).then_some(("host:laptop", "http:a")));
            sources.extend((minute < 4 * DAY).then_some(("host:server", "http:a")));
            sources
        });

        let (asleep, failed): (Vec<_>, Vec<_>) =
            found.iter().partition(|(_, alert)| alert.outage.may_be_asleep);
        assert!(
            !asleep.is_empty() && asleep.iter().all(|(_, alert)| alert.source == "host:laptop")
        );
        assert_eq!(Vec::from_iter(failed.iter().map(|(_, alert)| &alert.source)), ["host:server"]);
    }
}
