//! The last hour of each source at this node: senders, their files, and the hosts in their records.
//!
//! Files and hosts are named without their sender or node, so that they keep their name when they
//! move. Merging the nodes and remembering older sources is left to `admin`.
//!
//! A *sender* is an API key, listener, stream or operator, and its *parts* are its files and hosts.
//! A *tally* holds the counts of one request. The *log types* that arrive show which rules can
//! fire.

use super::arrivals::{EventKind, LogType};
use super::channels::{ChannelSet, MAX_WINDOWS_HOSTS};
use super::{RejectReason, Tally};
use domain::entity::hash_bytes;
use domain::event::Origin;
use domain::{EventClass, MemoryBudget, Timestamp};
use formatting::visible;
use pipeline::recognition::is_routine;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// The prefix of the name of a followed or sent file.
const FILE_PREFIX: &str = "file:";

/// The prefix of the name of a host whose records arrive through a listener, stream or API key.
pub const HOST_PREFIX: &str = "host:";

/// The places for sources of all kinds. Their compressed reports must fit into one frame.
const MAX_SOURCES: usize = 32_000;

/// The places for the files and hosts of one sender, which chooses their names.
pub(super) const MAX_PER_SENDER: usize = 24_000;

/// A name takes one place for every so many bytes.
const BYTES_PER_PLACE: usize = 64;

/// Senders, which only administrators can create. Files and hosts cannot take their places.
const MAX_SENDERS: usize = 1_000;

pub const MAX_LOG_TYPES: usize = 2_048;
const MAX_LOG_TYPES_PER_SENDER: usize = 1_024;
const MAX_CACHED_KINDS: usize = 4_096;

const MAX_NAME_BYTES: usize = 160;

/// The bytes of a shortened name that are reserved for its hash and the ellipsis.
const SHORTENING_BYTES: usize = 12;

const WINDOW_SECS: f64 = 3_600.0;
const BUCKET_SECS: f64 = 300.0;
const RATE_WINDOW_SECS: f64 = 600.0;

/// The shortest time over which a rate is averaged, so that a first request is not a spike.
const MIN_RATE_SECS: f64 = 10.0;

/// The places for watched sources, which follow the memory budget.
#[derive(Clone, Copy, Debug)]
pub struct SourceLimits {
    pub total: usize,
    pub per_sender: usize,
}

impl SourceLimits {
    pub fn new(memory: MemoryBudget) -> Self {
        Self {
            total: memory.scale(MAX_SOURCES).max(4 * MAX_SENDERS),
            per_sender: memory.scale(MAX_PER_SENDER),
        }
    }

    /// Returns the places that the source with this name takes.
    pub const fn places(name: &str) -> usize {
        name.len().div_ceil(BYTES_PER_PLACE)
    }
}

impl Default for SourceLimits {
    fn default() -> Self {
        Self::new(MemoryBudget::default())
    }
}

/// Counts of records, without duplicates.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecordCounts {
    pub received: u64,
    /// Malformed, oversized or truncated records, and rows without a header.
    pub failed: u64,
    /// Parsed records that no parser or rule covers.
    pub unsupported: u64,
    /// The unsupported records that come from routine programs.
    #[serde(default)]
    pub routine: u64,
}

impl RecordCounts {
    fn from_tally(tally: &Tally) -> Self {
        let count = |reason| tally.rejected.get(&reason).map_or(0, |rejected| rejected.count);
        let received = tally.received - count(RejectReason::Duplicate);
        let unsupported = count(RejectReason::Unsupported);
        let failed = received - tally.analyzed - unsupported;

        let routine = tally.unsupported.iter().filter(|(program, _)| is_routine(program));
        let routine: u64 = routine.map(|(_, records)| records).sum();
        Self { received, failed, unsupported, routine }
    }

    pub const fn add(&mut self, other: Self) {
        self.received += other.received;
        self.failed += other.failed;
        self.unsupported += other.unsupported;
        self.routine += other.routine;
    }
}

/// The latest request with records of a source.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Arrival {
    /// The name under which the records are accounted for, such as `http:shipper`.
    pub sender: String,
    pub at: Timestamp,
    /// The time of its newest event, by the source's clock.
    pub newest_event: Option<Timestamp>,
    /// Whether the records came from a finished file.
    pub is_replay: bool,
}

/// One source in an [`ActivityReport`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct SourceActivity {
    pub name: String,
    pub latest: Arrival,
    /// Records per second, over the last five to ten minutes.
    pub rate: f64,
    pub counts: RecordCounts,
}

/// The sources and log types that a node has received in the last hour.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct ActivityReport {
    /// A host appears once for each of its senders.
    pub sources: Vec<SourceActivity>,
    /// Each type with the time at which it was last received.
    pub log_types: Vec<(LogType, Timestamp)>,
    /// The senders with files or hosts beyond the limits.
    pub over_limit: Vec<String>,
    /// The channels of each Windows host, by its name without the domain.
    #[serde(default)]
    pub windows_hosts: BTreeMap<String, ChannelSet>,
    /// The time for which records have been waiting for verdicts. They count only once they have.
    #[serde(default)]
    pub waiting_secs: f64,
}

/// The longest label in a DNS name.
const MAX_HOST_CHARS: usize = 63;

/// The log that a request is part of.
#[derive(Clone, Copy)]
pub(super) struct SentFile<'a> {
    pub log: &'a str,
    /// Whether the file is finished.
    pub is_replay: bool,
}

impl SentFile<'_> {
    fn source_name(self) -> String {
        let path = without_fingerprint(self.log);
        source_name(FILE_PREFIX, if self.is_replay { dated_series(path) } else { path })
    }
}

/// The last hour of one source.
#[derive(Default)]
struct Window {
    latest: Arrival,
    /// Each bucket with its start time, oldest first.
    buckets: VecDeque<(Timestamp, RecordCounts)>,
}

impl Window {
    fn add(&mut self, arrival: Arrival, counts: RecordCounts) {
        match self.buckets.back_mut() {
            Some((start, bucket)) if arrival.at.since(*start) < BUCKET_SECS => bucket.add(counts),
            _ => self.buckets.push_back((arrival.at, counts)),
        }
        let newest_event = arrival.newest_event.or(self.latest.newest_event);
        self.latest = Arrival { newest_event, ..arrival };
    }

    /// Drops old buckets, and returns whether any remain.
    fn expire(&mut self, now: Timestamp) -> bool {
        self.buckets.retain(|(start, _)| now.since(*start) < WINDOW_SECS);
        !self.buckets.is_empty()
    }

    fn report(&self, name: &str, now: Timestamp) -> SourceActivity {
        let mut counts = RecordCounts::default();
        let mut recent = 0;
        let mut secs = MIN_RATE_SECS;
        for (start, bucket) in &self.buckets {
            counts.add(*bucket);
            if now.since(*start) < RATE_WINDOW_SECS {
                recent += bucket.received;
                secs = secs.max(now.since(*start));
            }
        }

        let rate = recent as f64 / secs;
        SourceActivity { name: name.to_owned(), latest: self.latest.clone(), rate, counts }
    }
}

#[derive(Default)]
struct SenderActivity {
    /// The pushed records, and those of files beyond the limits.
    own: Window,
    /// Its files and hosts, by name.
    parts: BTreeMap<String, Window>,
    /// The places that they take.
    places: usize,
    log_types: BTreeMap<LogType, Timestamp>,
    over_limit_at: Option<Timestamp>,
}

impl SenderActivity {
    /// Returns the window of a file or host, unless it is new and there is no `room`.
    fn part(&mut self, name: String, room: &mut Room, now: Timestamp) -> Option<&mut Window> {
        if !self.parts.contains_key(&name) {
            let places = SourceLimits::places(&name);
            if places > room.free || self.places + places > room.limits.per_sender {
                self.over_limit_at = Some(now);
                return None;
            }
            room.free -= places;
            self.places += places;
        }
        Some(self.parts.entry(name).or_default())
    }

    fn add_log_type(&mut self, log_type: &LogType, now: Timestamp) {
        if let Some(seen) = self.log_types.get_mut(log_type) {
            *seen = now;
        } else if self.log_types.len() < MAX_LOG_TYPES_PER_SENDER {
            self.log_types.insert(log_type.clone(), now);
        }
    }
}

/// Returns a printable name of bounded length. Long names stay distinct.
fn source_name(prefix: &str, name: &str) -> String {
    let name = visible(name);
    if name.len() <= MAX_NAME_BYTES {
        return format!("{prefix}{name}");
    }

    let hash = hash_bytes(name.as_bytes()) as u32;
    let tail_start = name.ceil_char_boundary(name.len() + SHORTENING_BYTES - MAX_NAME_BYTES);
    format!("{prefix}{hash:08x}…{}", &name[tail_start..])
}

/// Removes the fingerprint that distinguishes the files of a rotated log, as in
/// `auth.log#1a2b3c4d`. Anything after a dash in the fingerprint goes with it.
fn without_fingerprint(log: &str) -> &str {
    let is_fingerprint = |suffix: &str| {
        let hash = suffix.split('-').next().unwrap_or_default();
        hash.len() == 8 && hash.bytes().all(|byte| byte.is_ascii_hexdigit())
    };
    match log.rsplit_once('#') {
        Some((path, suffix)) if is_fingerprint(suffix) => path,
        _ => log,
    }
}

/// Returns the directory that holds a series of dated files, such as CloudTrail's, or else `path`.
///
/// Directories that are part of the date are dropped: `trail/2026/01/05/log_20260105.json` gives
/// `trail/`.
pub fn dated_series(path: &str) -> &str {
    let Some((mut directory, name)) = path.rsplit_once('/') else { return path };
    let mut numbers = name.split(|c: char| !c.is_ascii_digit() && c != '-');
    let is_date =
        |number: &str| number.bytes().filter(u8::is_ascii_digit).count() >= "YYYYMMDD".len();
    if !numbers.any(is_date) {
        return path;
    }

    while let Some((parent, last)) = directory.rsplit_once('/')
        && last.bytes().all(|byte| byte.is_ascii_digit() || byte == b'-')
    {
        directory = parent;
    }
    &path[..=directory.len()]
}

#[derive(Default)]
struct Room {
    limits: SourceLimits,
    /// The places that files and hosts can take until the next expiry.
    free: usize,
}

#[derive(Default)]
pub(super) struct Activity {
    senders: BTreeMap<String, SenderActivity>,
    room: Room,
    expired_at: Timestamp,
    known_kinds: BTreeMap<EventKind, LogType>,
    /// The channels of each Windows host, with the time at which that set was begun.
    windows_hosts: BTreeMap<String, (ChannelSet, Timestamp)>,
}

impl Activity {
    pub const fn set_limits(&mut self, limits: SourceLimits) {
        self.room.limits = limits;
    }

    /// Counts a request for its file, or else for its sender and the hosts in its records.
    pub fn record(
        &mut self,
        sender: &str,
        file: Option<SentFile<'_>>,
        tally: &Tally,
        now: Timestamp,
    ) {
        // The wall clock may also jump back.
        if now.since(self.expired_at).abs() >= BUCKET_SECS {
            self.expire(now);
        }

        let counts = RecordCounts::from_tally(tally);
        let is_full = self.senders.len() >= MAX_SENDERS && !self.senders.contains_key(sender);
        if counts.received == 0 || is_full {
            return;
        }

        let is_replay = file.is_some_and(|file| file.is_replay);
        if !is_replay {
            self.record_channels(tally, now);
        }
        let arrival =
            |newest_event| Arrival { sender: sender.to_owned(), at: now, newest_event, is_replay };
        let programs = tally.unsupported.iter().map(|(program, _)| program.as_str());
        let unsupported: BTreeSet<&str> = programs.collect();
        let unsupported_program = |Origin { product, service }: &Origin| {
            if unsupported.is_empty() {
                return None;
            }
            unsupported.get(&*format!("{product} {service}")).copied()
        };

        let activity = self.senders.entry(sender.to_owned()).or_default();
        let room = &mut self.room;
        match file.and_then(|file| activity.part(file.source_name(), room, now)) {
            Some(window) => window.add(arrival(tally.arrivals.newest), counts),
            None => activity.own.add(arrival(tally.arrivals.newest), counts),
        }

        if file.is_none() {
            for (host, seen) in &tally.arrivals.hosts {
                let name = source_name(HOST_PREFIX, &host.to_string().to_lowercase());
                let Some(window) = activity.part(name, room, now) else { continue };
                let mut counts = RecordCounts { received: seen.events, ..RecordCounts::default() };
                for (origin, records) in &seen.untyped {
                    let Some(program) = unsupported_program(origin) else { continue };
                    counts.unsupported += records;
                    if is_routine(program) {
                        counts.routine += records;
                    }
                }
                window.add(arrival(seen.newest), counts);
            }
        }

        // The tally has one sample event of each kind, from which its log type is derived once.
        for (kind, event) in &tally.arrivals.samples {
            // Routine lines still show that a host's syslog arrives.
            if kind.class == EventClass::Generic
                && unsupported_program(&kind.origin).is_some_and(|name| !is_routine(name))
            {
                continue;
            }
            if self.known_kinds.len() >= MAX_CACHED_KINDS {
                self.known_kinds.clear();
            }
            let known = self.known_kinds.entry(kind.clone());
            let log_type = known.or_insert_with(|| LogType::from_event(event));
            activity.add_log_type(log_type, now);
        }
    }

    fn record_channels(&mut self, tally: &Tally, now: Timestamp) {
        for (host, seen) in &tally.arrivals.hosts {
            let Some(channels) = seen.channels else { continue };
            // Some channels name the host with its domain, and others without.
            let name = host.to_string().to_lowercase();
            let name =
                formatting::truncate(name.split('.').next().unwrap_or_default(), MAX_HOST_CHARS);
            if self.windows_hosts.len() < MAX_WINDOWS_HOSTS
                || self.windows_hosts.contains_key(&name)
            {
                self.windows_hosts.entry(name).or_insert((channels, now)).0.add(channels);
            }
        }
    }

    fn expire(&mut self, now: Timestamp) {
        // A set outlasts many rounds of the monitor, which remembers each channel for days.
        self.windows_hosts.retain(|_, (_, since)| now.since(*since) < WINDOW_SECS);
        self.senders.retain(|_, sender| {
            sender.parts.retain(|_, window| window.expire(now));
            sender.places = sender.parts.keys().map(|name| SourceLimits::places(name)).sum();
            sender.log_types.retain(|_, at| now.since(*at) < WINDOW_SECS);
            sender.over_limit_at.take_if(|at| now.since(*at) >= WINDOW_SECS);
            sender.own.expire(now) || !sender.parts.is_empty()
        });

        let taken: usize = self.senders.values().map(|sender| sender.places).sum();
        self.room.free = self.room.limits.total.saturating_sub(MAX_SENDERS + taken);
        self.expired_at = now;
    }

    pub fn report(&mut self, now: Timestamp) -> ActivityReport {
        self.expire(now);

        let mut report = ActivityReport::default();
        let mut log_types = BTreeMap::new();
        for (name, sender) in &self.senders {
            if !sender.own.buckets.is_empty() {
                report.sources.push(sender.own.report(name, now));
            }
            for (part, window) in &sender.parts {
                report.sources.push(window.report(part, now));
            }
            if sender.over_limit_at.is_some() {
                report.over_limit.push(name.clone());
            }
            for (log_type, at) in &sender.log_types {
                let latest = log_types.entry(log_type.clone()).or_insert(*at);
                *latest = (*at).max(*latest);
            }
        }

        let hosts = self.windows_hosts.iter();
        report.windows_hosts =
            hosts.map(|(host, (channels, _))| (host.clone(), *channels)).collect();
        report.log_types = log_types.into_iter().take(MAX_LOG_TYPES).collect();
        report
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW: Timestamp = Timestamp::from_micros(1_782_000_000_000_000);

    fn send(activity: &mut Activity, sender: &str, log: &str) {
        let tally = Tally { received: 1, analyzed: 1, ..Tally::default() };
        activity.record(sender, Some(SentFile { log, is_replay: false }), &tally, NOW);
    }

    #[test]
    fn routine_lines_are_counted_among_the_unsupported() {
        let unsupported = vec![("linux systemd".to_owned(), 30), ("json generic".to_owned(), 2)];
        let mut tally = Tally { unsupported, ..Tally::default() };
        tally.reject(RejectReason::Unsupported, 32, String::new);

        let expected = RecordCounts { received: 32, failed: 0, unsupported: 32, routine: 30 };
        assert_eq!(RecordCounts::from_tally(&tally), expected);
    }

    #[test]
    fn rotated_files_are_one_source() {
        let mut activity = Activity::default();
        for log in ["h:/conn.log#0123abcd", "h:/conn.log#ffff0000-2"] {
            send(&mut activity, "send:a", log);
        }
        let [source] = &activity.report(NOW).sources[..] else { panic!("expected one source") };
        assert_eq!((&*source.name, source.counts.received), ("file:h:/conn.log", 2));
        assert!(activity.report(NOW.plus_secs(WINDOW_SECS)).sources.is_empty());
    }

    #[test]
    fn dated_files_are_named_after_their_directory() {
        let trail = "h:/trail/eu-west-1/2026/01/05/1_CloudTrail_20260105T0800Z_aB.json.gz";
        assert_eq!(dated_series(trail), "h:/trail/eu-west-1/");
        assert_eq!(dated_series("h:/web/access-2026-01-05.log"), "h:/web/");
        assert_eq!(dated_series("h:/2026/auth.log.1"), "h:/2026/auth.log.1");
    }

    #[test]
    fn one_sender_cannot_use_up_the_limit() {
        let mut activity = Activity::default();
        (0..MAX_SOURCES).for_each(|n| send(&mut activity, "send:a", &n.to_string()));
        send(&mut activity, "send:b", "late");
        let report = activity.report(NOW);
        assert_eq!(report.sources.len(), MAX_PER_SENDER + 2);
        assert_eq!(report.over_limit, ["send:a"]);
    }

    #[test]
    fn long_names_are_bounded_and_distinct() {
        let name = |first: &str| source_name("", &(first.to_owned() + &"ä".repeat(500)));
        assert!(name("a").len() <= MAX_NAME_BYTES);
        assert_ne!(name("a"), name("b"));
    }
}
