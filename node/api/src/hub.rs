//! The latest of what happened, for all streams: each reads it at its own pace, so that a slow one
//! holds up nobody.
//!
//! An event's id says where it is in this run of this node, and up to when the node knew all that
//! the others did. So a client can go on at any node: another one begins with that time.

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

/// The number after which nothing comes: the node ends.
pub const OVER: u64 = u64::MAX;

/// Who is told of an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Whom {
    /// Everybody.
    All,
    /// Those who want similar ones together.
    Folded,
    /// Those who want each by itself.
    Unfolded,
}

/// What happened.
pub struct Told {
    /// The name of the event.
    pub name: &'static str,
    /// Of findings how severe they are; of what people must know it is the greatest.
    pub severity: Severity,
    /// Of findings their class.
    pub class: Option<ThreatClass>,
    /// Of one finding whom it is about.
    pub entity: String,
    /// Who is told.
    pub whom: Whom,
    /// In JSON.
    pub data: String,
    /// When, by the clock of this node, in milliseconds.
    at: i64,
    /// Up to when everything was known here.
    whole: i64,
}

/// A place in what happened.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Position {
    /// The run of a node.
    pub run: String,
    /// Events of it that are known.
    pub number: u64,
    /// Everything before this is known, whichever node it comes from: milliseconds since the Unix
    /// epoch.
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

/// The latest of it.
struct Ring {
    /// The number of the first that is kept.
    first: u64,
    kept: VecDeque<Arc<Told>>,
    bytes: usize,
    /// What happened since then is here, in milliseconds.
    since: i64,
}

/// Where everybody reads what happened.
pub struct Hub {
    run: String,
    ring: Mutex<Ring>,
    folding: Mutex<Folding>,
    /// The number of the next.
    next: watch::Sender<u64>,
    /// Now, in milliseconds, and up to when everything is known.
    now: AtomicI64,
    whole: AtomicI64,
    /// For streams.
    pub room: Arc<Semaphore>,
}

impl Hub {
    /// Of the run with this name, which begins now.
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

    /// Tells all who listen of something that is no finding.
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
            // Others of the same moment may be gone, too.
            ring.since = gone.at + 1;
        }
        let next = ring.first + ring.kept.len() as u64;
        drop(ring);
        self.next.send_replace(next);
    }

    /// Waits until all streams end.
    pub async fn over(&self) {
        let _dropped = self.next.subscribe().wait_for(|next| *next == OVER).await.is_err();
    }

    /// Ends all streams.
    pub fn end(&self) {
        self.next.send_replace(OVER);
    }

    /// Findings have changed.
    pub fn changed(&self, records: Vec<Record>, now: Duration) {
        lock(&self.folding).changed(records, now, |change| self.change(change));
    }

    /// Tells what has waited long enough. `wall` is the time, and `stale` for how long a member may
    /// have been cut off, in milliseconds; nothing if one was never heard of.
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

    /// Streams that are open.
    pub fn open(&self) -> usize {
        STREAMS - self.room.available_permits()
    }

    /// Hears of new events.
    pub fn news(&self) -> watch::Receiver<u64> {
        self.next.subscribe()
    }

    /// Where somebody is who knows so many events of this run, the last of them this one; or who
    /// has just looked at everything.
    pub fn position(&self, number: u64, last: Option<&Told>) -> Position {
        let whole = last.map_or_else(|| self.whole.load(Ordering::Relaxed), |told| told.whole);
        Position { run: self.run.clone(), number, whole }
    }

    /// The number from which somebody goes on who knows everything up to a position; nothing if
    /// too much has happened since, or it is not known here.
    pub fn resume(&self, known: &Position) -> Option<u64> {
        let ring = lock(&self.ring);
        let next = ring.first + ring.kept.len() as u64;
        if known.run == self.run {
            return (known.number <= next).then_some(known.number);
        }
        let later = ring.kept.iter().position(|told| told.at >= known.whole);
        (ring.since <= known.whole).then(|| later.map_or(next, |later| ring.first + later as u64))
    }

    /// The first after a number that is wanted, with its own; and how many are gone before it.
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
