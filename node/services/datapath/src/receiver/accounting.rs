//! Accounts for every record that a node receives, per source: it is analyzed, or rejected for a
//! reason. The counts feed `/metrics`, the warnings of `cluster status` and the node's log.
//!
//! A *program* is the software that wrote a record, such as `linux sshd`.

mod activity;
mod arrivals;
mod channels;
mod tally;
mod waiting;

pub use activity::{
    ActivityReport, Arrival, HOST_PREFIX, MAX_LOG_TYPES, RecordCounts, SourceActivity,
    SourceLimits, dated_series,
};
pub use arrivals::{Arrivals, LogType};
pub use channels::{ChannelSet, IMPORTANT_CHANNELS, MAX_WINDOWS_HOSTS};
use smart_default::SmartDefault;
pub use tally::{RejectReason, Tally};
pub use waiting::WaitingInput;

use crate::receiver::quality::SourceQuality;
use activity::{Activity, SentFile};
use domain::lock;
use formatting::{list, number, plural, visible};
use host::clock::{Clock, SystemClock};
use observability::calls::{Call, CallStats};
use observability::health::{DependencyKind, HealthDetails};
use observability::{Metrics, Reporter, counter};
use pipeline::recognition::is_routine;
use pipeline::relays::Relays;
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

/// The time a warning persists after the last rejection.
const WARNING_TIME: Duration = Duration::from_secs(3_600);

/// Sources with their own counters: all API keys, and as many listeners, streams and operators.
const MAX_SOURCES: usize = 1_024;

/// Programs of one source with their own counter. Senders choose these names.
const MAX_PROGRAMS: usize = 64;

/// Different errors of one source that are logged per [`WARNING_TIME`]. Senders can vary them.
const MAX_LOGGED_ERRORS: usize = 20;

const PROGRAMS_SHOWN: usize = 5;

/// The label of the sources and programs beyond the limits.
const OTHER: &str = "other";

/// A total, with the part of it that the current warning reports.
#[derive(Default)]
struct Counter {
    total: u64,
    recent: u64,
    warn_until: Duration,
    example: String,
}

impl Counter {
    /// Adds to the counter, and returns whether that starts a warning.
    fn add(&mut self, count: u64, example: &str, now: Duration) -> bool {
        let is_new = !self.is_recent(now);
        self.total += count;
        self.recent = if is_new { count } else { self.recent + count };
        self.warn_until = now + WARNING_TIME;
        self.example = visible(example);
        is_new
    }

    fn is_recent(&self, now: Duration) -> bool {
        now < self.warn_until
    }
}

#[derive(Default)]
struct SourceCounters {
    received: u64,
    analyzed: u64,
    rejected: BTreeMap<RejectReason, Counter>,
    programs: BTreeMap<String, Counter>,
    errors: Counter,
    /// The errors that were logged within [`WARNING_TIME`], and when.
    logged_errors: BTreeMap<String, Duration>,
    /// For a listener or stream: whether it is open, or the reason why not.
    connection: Option<Result<(), String>>,
    /// The web requests of the period that ends at `relays_until`.
    relays: Relays,
    relays_until: Duration,
}

/// Returns whether so many of the `received` records are `unanalyzed` that their log is evidently
/// not supported. Every host logs some programs that no rule covers.
pub const fn is_unrecognized(unanalyzed: u64, received: u64) -> bool {
    // A few test messages are not judged.
    const MIN_RECORDS: u64 = 20;
    const MAX_PERCENT: u64 = 95;
    received >= MIN_RECORDS && 100 * unanalyzed > MAX_PERCENT * received
}

impl SourceCounters {
    /// Counts an error, and returns whether to log it. One that recurs must not hide the others.
    fn add_error(&mut self, error: &str, now: Duration) -> bool {
        let starts_warning = self.errors.add(1, error, now);
        // A new warning starts afresh, so that the error that caused it is always logged.
        self.logged_errors.retain(|_, at| !starts_warning && now < *at + WARNING_TIME);

        let is_due = self.logged_errors.len() < MAX_LOGGED_ERRORS
            && !self.logged_errors.contains_key(&self.errors.example);
        if is_due {
            self.logged_errors.insert(self.errors.example.clone(), now);
        }
        is_due
    }

    fn warnings(&self, now: Duration) -> Vec<String> {
        let recent = self.rejected.iter().filter(|(_, counter)| counter.is_recent(now));
        let rejected = recent.filter_map(|(reason, counter)| describe(*reason, counter));
        let error = self.errors.is_recent(now).then(|| self.errors.example.clone());
        error.into_iter().chain(rejected).chain(self.describe_unsupported(now)).collect()
    }

    /// Returns a warning if nothing could analyze nearly all of the source's records. It names
    /// their programs, apart from routine housekeeping.
    fn describe_unsupported(&self, now: Duration) -> Option<String> {
        let unusual = || self.programs.iter().filter(|(name, _)| !is_routine(name));
        if !is_unrecognized(unusual().map(|(_, counter)| counter.total).sum(), self.received) {
            return None;
        }

        let mut programs: Vec<_> =
            unusual().filter(|(_, counter)| counter.is_recent(now)).collect();
        programs.sort_by_key(|(_, counter)| Reverse(counter.recent));
        let total = programs.iter().map(|(_, counter)| counter.recent).sum();
        if total == 0 {
            return None;
        }

        let named: Vec<_> = programs
            .iter()
            .take(PROGRAMS_SHOWN)
            .map(|(name, counter)| format!("{} ({})", visible(name), number(counter.recent)))
            .collect();
        Some(format!(
            "{} not analyzed, because no parser or rule covers logs from {}; add a Sigma rule, or \
             filter them at the sender",
            plural(total, "record", "records"),
            list(&named)
        ))
    }
}

/// Returns the warning about rejected records, unless the reason needs none of its own.
fn describe(reason: RejectReason, counter: &Counter) -> Option<String> {
    let advice = match reason {
        RejectReason::Malformed => "check the sender's output format",
        RejectReason::Oversized => "shorten them at the sender",
        RejectReason::MissingHeader => "send the log from its first line, or have Zeek write JSON",
        RejectReason::Truncated => "check the sender's connection",
        RejectReason::MissingTemplate => "have the exporter send its templates more often",
        RejectReason::Overload => "sample at the exporters, or spread them over more nodes",
        // Duplicates need no action, and `describe_unsupported` warns about the others by program.
        RejectReason::Duplicate | RejectReason::Unsupported => return None,
    };

    let records = plural(counter.recent, "record", "records");
    let example = &counter.example;
    Some(format!("{records} rejected as {} ({example}); {advice}", reason.name()))
}

/// The ingest counters of a node since its start.
#[derive(SmartDefault)]
pub struct IngestStats {
    #[default(Arc::new(SystemClock::start()))]
    clock: Arc<dyn Clock>,
    sources: Mutex<BTreeMap<String, SourceCounters>>,
    activity: Mutex<Activity>,
    /// The attempts to open each listener or stream.
    connections: CallStats,
    #[default(AtomicU64::new(0))]
    received: AtomicU64,
    pub quality: Arc<SourceQuality>,
    pub waiting: WaitingInput,
}

/// Returns the entry of `name`, or the shared one if the map is full.
fn bounded_entry<'a, T: Default>(
    map: &'a mut BTreeMap<String, T>,
    name: &str,
    limit: usize,
) -> &'a mut T {
    let name = if map.len() < limit || map.contains_key(name) { name } else { OTHER };
    map.entry(name.to_owned()).or_default()
}

impl IngestStats {
    pub(crate) fn limit_sources(&self, limits: SourceLimits) {
        lock(&self.activity).set_limits(limits);
    }

    /// Counts the records of a request that the sender will not repeat.
    pub fn record(&self, source: &str, tally: &Tally) {
        lock(&self.activity).record(source, None, tally, self.clock.wall());
        self.count(source, tally);
    }

    /// Like [`Self::record`], for a part of the file `log`. `is_replay` means that it is finished.
    pub fn record_log(&self, sender: &str, log: &str, is_replay: bool, tally: &Tally) {
        let file = SentFile { log, is_replay };
        lock(&self.activity).record(sender, Some(file), tally, self.clock.wall());
        self.count(sender, tally);
    }

    /// Returns the sources that this node has received in the last hour.
    pub fn activity(&self) -> ActivityReport {
        let report = lock(&self.activity).report(self.clock.wall());
        ActivityReport { waiting_secs: self.waiting.longest_wait().as_secs_f64(), ..report }
    }

    /// Returns the number of records received from all sources.
    pub fn received(&self) -> u64 {
        self.received.load(Ordering::Relaxed)
    }

    fn count(&self, source: &str, tally: &Tally) {
        self.received.fetch_add(tally.received, Ordering::Relaxed);

        let now = self.clock.now();
        let mut sources = lock(&self.sources);
        let counters = bounded_entry(&mut sources, source, MAX_SOURCES);
        counters.received += tally.received;
        counters.analyzed += tally.analyzed;

        for (reason, rejected) in &tally.rejected {
            let counter = counters.rejected.entry(*reason).or_default();
            if counter.add(rejected.count, &rejected.example, now)
                && let Some(warning) = describe(*reason, counter)
            {
                tracing::warn!(source, warning, "records rejected");
            }
        }
        for (program, count) in &tally.unsupported {
            bounded_entry(&mut counters.programs, program, MAX_PROGRAMS).add(*count, "", now);
        }

        if now >= counters.relays_until {
            counters.relays = Relays::default();
            counters.relays_until = now + WARNING_TIME;
        }
        counters.relays.add(&tally.relays);
    }

    /// Returns what `check` has to say about the recent web requests of each source.
    pub fn relay_warnings(&self, check: impl Fn(&Relays) -> Option<String>) -> Vec<String> {
        let now = self.clock.now();
        lock(&self.sources)
            .iter()
            .filter(|(_, counters)| now < counters.relays_until)
            .filter_map(|(source, counters)| {
                Some(format!("source {}: {}", visible(source), check(&counters.relays)?))
            })
            .collect()
    }

    /// Counts records that were rejected before they reached a decoder.
    pub fn reject(&self, source: &str, reason: RejectReason, count: u64, example: &str) {
        if count > 0 {
            let mut tally = Tally::default();
            tally.reject(reason, count, || example.to_owned());
            self.record(source, &tally);
        }
    }

    /// Counts a failure whose records cannot be counted, such as a refused request or a stream
    /// that cannot be read.
    pub fn record_error(&self, source: &str, error: &str) {
        let mut sources = lock(&self.sources);
        let counters = bounded_entry(&mut sources, source, MAX_SOURCES);
        if counters.add_error(error, self.clock.now()) {
            tracing::warn!(source, error = counters.errors.example, "ingest failed");
            if counters.logged_errors.len() == MAX_LOGGED_ERRORS {
                tracing::warn!(
                    source,
                    "logged {MAX_LOGGED_ERRORS} different errors in an hour; further ones are only \
                     counted in watchfire_ingest_errors_total"
                );
            }
        }
    }

    /// Records that a listener or stream is open, which ends the warning about its last failure.
    pub fn record_connected(&self, source: &str) {
        let mut sources = lock(&self.sources);
        let counters = bounded_entry(&mut sources, source, MAX_SOURCES);
        counters.errors.warn_until = Duration::ZERO;
        counters.connection = Some(Ok(()));
        self.connections.record(source, Call { latency: None, has_failed: false });
    }

    /// Like [`Self::record_error`], for a failure that leaves a listener or stream closed.
    pub fn record_disconnected(&self, source: &str, error: &str) {
        self.record_error(source, error);
        bounded_entry(&mut lock(&self.sources), source, MAX_SOURCES).connection =
            Some(Err(visible(error)));
        self.connections.record(source, Call { latency: None, has_failed: true });
    }
}

impl Reporter for IngestStats {
    fn warnings(&self) -> Vec<String> {
        let now = self.clock.now();
        let source_warnings = |(source, counters): (&String, &SourceCounters)| {
            let source = visible(source);
            counters.warnings(now).into_iter().map(move |text| format!("source {source}: {text}"))
        };
        lock(&self.sources).iter().flat_map(source_warnings).collect()
    }

    fn health(&self, out: &mut HealthDetails) {
        for (name, counters) in lock(&self.sources).iter() {
            if counters.connection.is_some() {
                out.add_dependency(
                    DependencyKind::Stream,
                    name,
                    counters.connection.clone().into(),
                );
            }
        }
        out.add_calls(DependencyKind::Stream, &self.connections);
    }

    fn metrics(&self, out: &mut Metrics) {
        let sources = lock(&self.sources);
        let by_source = |value: fn(&SourceCounters) -> u64| {
            sources
                .iter()
                .map(move |(name, source)| ([("source", name.as_str())], value(source) as f64))
        };

        let help = "Records received, excluding header, comment and blank lines.";
        out.add(counter("ingest_received_total", help), by_source(|source| source.received));
        let help = "Received records that were analyzed.";
        out.add(counter("ingest_analyzed_total", help), by_source(|source| source.analyzed));

        let rejected = sources.iter().flat_map(|(name, source)| {
            RejectReason::ALL.map(|reason| {
                let total = source.rejected.get(&reason).map_or(0, |counter| counter.total);
                ([("source", name.as_str()), ("reason", reason.name())], total as f64)
            })
        });
        let help = "Received records that were not analyzed, by reason.";
        out.add(counter("ingest_rejected_total", help), rejected);

        let programs = sources.iter().flat_map(|(name, source)| {
            source.programs.iter().map(move |(program, counter)| {
                ([("source", name.as_str()), ("program", program.as_str())], counter.total as f64)
            })
        });
        let help = "Records rejected as unsupported, by the program that wrote them.";
        out.add(counter("ingest_unsupported_total", help), programs);

        let help = "Rejected requests and failed attempts to read a source.";
        out.add(counter("ingest_errors_total", help), by_source(|source| source.errors.total));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn unsupported(programs: impl Iterator<Item = String>) -> Tally {
        Tally { unsupported: programs.map(|name| (name, 1)).collect(), ..Tally::default() }
    }

    #[test]
    fn programs_beyond_the_limit_share_one_counter() {
        let stats = IngestStats::default();
        stats.record("a", &unsupported((0..MAX_PROGRAMS + 9).map(|n| format!("linux p{n}"))));
        let programs = &lock(&stats.sources)["a"].programs;
        assert_eq!((programs.len(), programs[OTHER].total), (MAX_PROGRAMS + 1, 9));
    }

    #[test]
    fn routine_programs_raise_no_warning() {
        let stats = IngestStats::default();
        stats.record("a", &unsupported(["linux systemd-logind".to_owned()].into_iter()));
        assert_eq!(stats.warnings(), [""; 0]);
    }

    #[test]
    fn recurring_error_does_not_hide_others_from_the_log() {
        let mut counters = SourceCounters::default();
        let mut is_logged = |error: &str, now| counters.add_error(error, now);
        let logged =
            ["denied", "denied", "truncated", "denied"].map(|it| is_logged(it, Duration::ZERO));
        assert_eq!(logged, [true, false, true, false]);
        let others = (0..100).filter(|n| is_logged(&n.to_string(), WARNING_TIME / 2)).count();
        assert_eq!(others, MAX_LOGGED_ERRORS - 2);
        assert!(is_logged("denied", WARNING_TIME));
    }

    #[test]
    fn warning_expires_and_restarts_its_count() {
        let mut counter = Counter::default();
        assert!(counter.add(5, "", Duration::ZERO));
        assert!(!counter.add(1, "", WARNING_TIME / 2));
        assert!(!counter.is_recent(WARNING_TIME * 2));
        assert!(counter.add(2, "", WARNING_TIME * 2));
        assert_eq!((counter.total, counter.recent), (8, 2));
    }
}
