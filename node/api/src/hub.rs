//! A ring buffer of recent events, shared by all streams. Each stream reads at its own pace, so a
//! slow client blocks no other.
//!
//! An event ID holds the event's position in this run of the node, and a watermark: the time up to
//! which the node had seen everything its peers had. A client can therefore resume on any node; a
//! different node replays from the watermark.

use super::events::Wanted;
use super::folding::{Change, Folding, Group, Kind};
use super::limits::{FOLD, RING, RING_BYTES, SETTLED, STREAMS};
use cluster::replication::Record;
use pipeline::findings::view::{ThreatView, classification, level, status};
use serde::Serialize;
use serde_json::json;
use std::collections::VecDeque;
use std::fmt;
use std::str::FromStr;
use std::sync::atomic::{AtomicI64, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use text::time;
use threat::{Severity, ThreatClass, Timestamp, lock};
use tokio::sync::{Semaphore, watch};

/// The sentinel sequence number that closes all streams at shutdown.
pub const OVER: u64 = u64::MAX;

/// The subscribers that receive an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Whom {
    All,
    /// Subscribers that receive similar findings as groups.
    Folded,
    /// Subscribers that receive each finding separately.
    Unfolded,
}

/// An event in the ring buffer.
pub struct Told {
    pub name: &'static str,
    /// The finding's severity. Other events are critical, so that no severity filter drops them.
    pub severity: Severity,
    /// The class, for finding events.
    pub class: Option<ThreatClass>,
    /// The affected entity, for single-finding events.
    pub entity: String,
    pub whom: Whom,
    /// The JSON payload.
    pub data: String,
    /// The publication time by this node's clock, in Unix milliseconds.
    at: i64,
    /// The node's watermark at publication.
    whole: i64,
}

/// A resumable position in the stream, used as the event ID.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Position {
    /// Identifies one run of one node.
    pub run: String,
    /// The number of events consumed in that run.
    pub number: u64,
    /// The client has seen all events, from any node, before this time in Unix milliseconds.
    pub whole: i64,
}

impl fmt::Display for Position {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{}-{}", self.run, self.number, self.whole)
    }
}

impl FromStr for Position {
    type Err = ();

    fn from_str(text: &str) -> Result<Self, ()> {
        let mut parts = text.splitn(3, '-');
        let mut next = || parts.next().ok_or(());
        let run = next()?.to_owned();
        let number = next()?.parse().map_err(drop)?;
        Ok(Self { run, number, whole: next()?.parse().map_err(drop)? })
    }
}

/// The most recent events, bounded by count and size.
struct Ring {
    /// The sequence number of the oldest retained event.
    first: u64,
    kept: VecDeque<Arc<Told>>,
    bytes: usize,
    /// All events since this time, in Unix milliseconds, are retained.
    since: i64,
}

/// Fans out events to all open streams.
pub struct Hub {
    run: String,
    ring: Mutex<Ring>,
    folding: Mutex<Folding>,
    /// The sequence number of the next event.
    next: watch::Sender<u64>,
    /// The time of the last tick, in Unix milliseconds.
    now: AtomicI64,
    whole: AtomicI64,
    /// Limits the number of concurrent streams.
    pub room: Arc<Semaphore>,
}

impl Hub {
    /// Creates the hub for the run named `run`, which starts at `now`.
    pub fn new(run: String, now: Timestamp) -> Self {
        let ring = Ring { first: 0, kept: VecDeque::new(), bytes: 0, since: now.millis() };
        Self {
            run,
            ring: Mutex::new(ring),
            folding: Mutex::default(),
            next: watch::Sender::new(0),
            now: AtomicI64::new(now.millis()),
            whole: AtomicI64::new(0),
            room: Arc::new(Semaphore::new(STREAMS)),
        }
    }

    /// Publishes an event other than a finding to all subscribers.
    pub fn tell(&self, name: &'static str, data: &impl Serialize) {
        self.push(name, Severity::Critical, None, String::new(), Whom::All, data);
    }

    fn push(
        &self,
        name: &'static str,
        severity: Severity,
        class: Option<ThreatClass>,
        entity: String,
        whom: Whom,
        data: &impl Serialize,
    ) {
        let data = serde_json::to_string(data).unwrap_or_default();
        let (at, whole) = (self.now.load(Ordering::Relaxed), self.whole.load(Ordering::Relaxed));
        let mut ring = lock(&self.ring);
        ring.bytes += data.len();
        let told = Told { name, severity, class, entity, whom, data, at, whole };
        ring.kept.push_back(Arc::new(told));
        while ring.kept.len() > RING || ring.bytes > RING_BYTES {
            let Some(gone) = ring.kept.pop_front() else { break };
            (ring.first, ring.bytes) = (ring.first + 1, ring.bytes - gone.data.len());
            // Other events with the same timestamp may have been evicted too.
            ring.since = gone.at + 1;
        }
        let next = ring.first + ring.kept.len() as u64;
        drop(ring);
        self.next.send_replace(next);
    }

    /// Waits until the hub is closed.
    pub async fn over(&self) {
        let _dropped = self.next.subscribe().wait_for(|next| *next == OVER).await.is_err();
    }

    /// Closes all streams.
    pub fn end(&self) {
        self.next.send_replace(OVER);
    }

    /// Publishes changed findings, subject to coalescing.
    pub fn changed(&self, records: Vec<Record>, now: Duration) {
        lock(&self.folding).changed(records, now, |change| self.change(change));
    }

    /// Advances the watermark and flushes coalesced changes that are due. `stale` is the longest
    /// time in milliseconds that any member may have been partitioned, or `None` if some member has
    /// never been reached.
    pub fn tick(&self, now: Duration, wall: Timestamp, stale: Option<u64>) {
        let late = stale.map(|ms| ms as i64 + (SETTLED + FOLD).as_millis() as i64);
        self.now.store(wall.millis(), Ordering::Relaxed);
        self.whole.store(late.map_or(0, |late| wall.millis() - late), Ordering::Relaxed);
        lock(&self.folding).tick(now, |change| self.change(change));
    }

    fn change(&self, change: Change) {
        let (record, whom) = match change {
            Change::First(record) => (record, Whom::All),
            Change::Each(record) => (record, Whom::Unfolded),
            Change::Only(record) => (record, Whom::Folded),
            Change::Many(kind, group) => return self.many(&kind, &group),
        };
        let (class, entity) = (Some(record.class), record.entity.to_string());
        let view = ThreatView::from(&record);
        self.push("finding", record.gravity(), class, entity, whom, &view);
    }

    fn many(&self, kind: &Kind, group: &Group) {
        let data = json!({
            "count": group.ids.len(),
            "class": kind.class.name(),
            "technique": kind.technique,
            "severity": level(kind.severity),
            "status": status(kind.status),
            "classification": kind.classification.map(|said| classification(Some(said))),
            "first_seen": time(group.first_seen),
            "last_seen": time(group.last_seen),
            "ids": group.ids,
        });
        let class = Some(kind.class);
        self.push("findings", kind.severity, class, String::new(), Whom::Folded, &data);
    }

    /// Returns the number of open streams.
    pub fn open(&self) -> usize {
        STREAMS - self.room.available_permits()
    }

    /// Returns a receiver that is notified of each new event.
    pub fn news(&self) -> watch::Receiver<u64> {
        self.next.subscribe()
    }

    /// Returns the position of a client that has consumed `number` events, ending with `last`. Pass
    /// `None` for a client that has just caught up.
    pub fn position(&self, number: u64, last: Option<&Told>) -> Position {
        let whole = last.map_or_else(|| self.whole.load(Ordering::Relaxed), |told| told.whole);
        Position { run: self.run.clone(), number, whole }
    }

    /// Returns the sequence number at which to resume after `position`, or `None` if the events
    /// have been evicted or the position is invalid.
    pub fn resume(&self, known: &Position) -> Option<u64> {
        let ring = lock(&self.ring);
        let next = ring.first + ring.kept.len() as u64;
        if known.run == self.run {
            return (known.number <= next).then_some(known.number);
        }
        let later = ring.kept.iter().position(|told| told.at >= known.whole);
        (ring.since <= known.whole).then(|| later.map_or(next, |later| ring.first + later as u64))
    }

    /// Advances `next` to just past the first event that matches `filter`. Returns the number of
    /// events evicted before they were read, and the matching event with the new value of `next`.
    pub fn after(&self, next: &mut u64, wanted: &Wanted) -> (u64, Option<(u64, Arc<Told>)>) {
        let ring = lock(&self.ring);
        let missed = ring.first.saturating_sub(*next);
        *next = (*next).max(ring.first);
        while let Some(told) = ring.kept.get((*next - ring.first) as usize) {
            *next += 1;
            if wanted.wants(told) {
                return (missed, Some((*next, Arc::clone(told))));
            }
        }
        (missed, None)
    }
}
