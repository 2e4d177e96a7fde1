//! A ring buffer of recent events, shared by all streams. Each stream reads at its own pace, so a
//! slow client blocks no other.
//!
//! An event ID holds the event's position in this run of the node, and a watermark: the time up to
//! which the node had seen everything its peers had. A client can therefore resume on any node; a
//! different node replays from the watermark.
//!
//! Changes of similar findings are coalesced into groups. A stream with a search also reads each
//! finding's filing, which holds the names by which the finding is searched.

use super::limits::{CONVERGENCE_TIME, MAX_BUFFERED_BYTES, MAX_BUFFERED_EVENTS, MAX_STREAMS};
use super::stream_filter::FindingFacts;
use admin::coalescer::{COALESCE_WINDOW, CoalescedChange, Coalescer, FindingGroup, GroupKey};
use cluster::replication::ReplicatedFinding;
use derive_more::Display;
use domain::{FindingClass, FindingId, Severity, Timestamp, lock};
use formatting::time;
use incidents::IncidentRecord;
use pipeline::findings::view::{FindingView, classification_name, severity_name, status_name};
use serde::Serialize;
use serde_json::json;
use std::collections::{BTreeMap, VecDeque};
use std::str::FromStr;
use std::sync::atomic::{AtomicBool, AtomicI64, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::sync::{Semaphore, watch};

/// The sentinel sequence number that closes all streams at shutdown.
pub const CLOSED: u64 = u64::MAX;

/// The time for which a search waits for a finding's filing, which is replicated separately.
const FILING_DELAY_MS: i64 = 1_000;

/// The subscribers that receive an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Audience {
    All,
    /// Subscribers that receive similar findings as groups.
    Grouped,
    /// Subscribers that receive each finding separately.
    Ungrouped,
    /// Subscribers with a search, which may only match once a late filing has arrived.
    Searching,
}

/// An event in the ring buffer.
pub struct StreamEvent {
    pub name: &'static str,
    /// The finding's severity. Other events are critical, so that no severity filter drops them.
    pub severity: Severity,
    /// The class, for finding events.
    pub class: Option<FindingClass>,
    pub audience: Audience,
    /// The finding of a single-finding event, for filters.
    pub finding: Option<FindingFacts>,
    /// The same finding, for searches.
    pub record: Option<ReplicatedFinding>,
    /// An incident after and before its change. A filter passes the event if either state matches,
    /// so that a client also learns when an incident stops matching.
    pub incident_states: Vec<IncidentRecord>,
    pub data: String,
    /// The publication time by this node's clock, in Unix milliseconds.
    published_at: i64,
    /// The node's watermark at publication.
    watermark: i64,
}

impl StreamEvent {
    /// Estimates the bytes of the parts that vary in size.
    fn size(&self) -> usize {
        let state_size = |state: &IncidentRecord| {
            self.data.len()
                + (state.findings().count() + state.noise.len()) * size_of::<FindingId>()
        };
        self.data.len() + self.incident_states.iter().map(state_size).sum::<usize>()
    }
}

/// A resumable position in the stream, used as the event ID.
#[derive(Clone, Debug, PartialEq, Eq, Display)]
#[display("{}-{}-{}", self.run, self.number, self.watermark)]
pub struct StreamPosition {
    /// Identifies one run of one node.
    pub run: String,
    /// The number of events consumed in that run.
    pub number: u64,
    /// The client has seen all events, from any node, before this time in Unix milliseconds.
    pub watermark: i64,
}

impl FromStr for StreamPosition {
    type Err = ();

    /// Parses `RUN-NUMBER-WATERMARK`, as in `3fa92b01c770-42-1767600000000`.
    fn from_str(text: &str) -> Result<Self, ()> {
        let mut parts = text.splitn(3, '-');
        let mut next = || parts.next().ok_or(());
        let run = next()?.to_owned();
        let number = next()?.parse().map_err(drop)?;
        Ok(Self { run, number, watermark: next()?.parse().map_err(drop)? })
    }
}

/// The events that a stream may read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReadMode {
    Immediate,
    /// Only those old enough for their finding's filing to have arrived, which a search needs.
    Settled,
}

/// The result of looking for a stream's next event.
pub struct NextEvent {
    /// The number of events that were evicted before the stream read them.
    pub missed: u64,
    pub event: Option<Arc<StreamEvent>>,
}

/// The most recent events, bounded by count and size.
struct Ring {
    /// The sequence number of the oldest retained event.
    first: u64,
    events: VecDeque<Arc<StreamEvent>>,
    bytes: usize,
    /// All events since this time, in Unix milliseconds, are retained.
    since: i64,
}

impl Ring {
    /// Returns the sequence number that the next event will get.
    fn next_number(&self) -> u64 {
        self.first + self.events.len() as u64
    }

    /// Appends an event, and evicts the oldest ones until the limits hold.
    fn push(&mut self, event: StreamEvent) {
        self.bytes += event.size();
        self.events.push_back(Arc::new(event));

        while self.events.len() > MAX_BUFFERED_EVENTS || self.bytes > MAX_BUFFERED_BYTES {
            let Some(evicted) = self.events.pop_front() else { break };
            self.first += 1;
            self.bytes -= evicted.size();
            // Other events with the same timestamp may have been evicted too.
            self.since = evicted.published_at + 1;
        }
    }
}

/// Fans out events to all open streams.
pub struct EventHub {
    run: String,
    ring: Mutex<Ring>,
    coalescer: Mutex<Coalescer>,
    /// The sequence number of the next event.
    next: watch::Sender<u64>,
    /// The time of the last tick, in Unix milliseconds.
    now: AtomicI64,
    watermark: AtomicI64,
    /// Limits the number of concurrent streams.
    pub stream_permits: Arc<Semaphore>,
    /// Whether a search waits for an event that is too recent.
    has_waiting_search: AtomicBool,
}

impl EventHub {
    /// Creates the hub for the run named `run`, which starts at `now`.
    pub fn new(run: String, now: Timestamp) -> Self {
        let ring = Ring { first: 0, events: VecDeque::new(), bytes: 0, since: now.millis() };
        Self {
            run,
            ring: Mutex::new(ring),
            coalescer: Mutex::default(),
            next: watch::Sender::new(0),
            now: AtomicI64::new(now.millis()),
            watermark: AtomicI64::new(0),
            has_waiting_search: AtomicBool::new(false),
            stream_permits: Arc::new(Semaphore::new(MAX_STREAMS)),
        }
    }

    /// Publishes an event other than a finding to all subscribers.
    pub fn publish(&self, name: &'static str, data: &impl Serialize) {
        self.append(self.event(name, data));
    }

    /// Publishes the change of an incident, with the `states` that filters read.
    pub fn publish_incident(&self, states: Vec<IncidentRecord>, data: &impl Serialize) {
        self.append(StreamEvent { incident_states: states, ..self.event("incident", data) });
    }

    fn push(
        &self,
        name: &'static str,
        severity: Severity,
        class: Option<FindingClass>,
        record: Option<&ReplicatedFinding>,
        audience: Audience,
        data: &impl Serialize,
    ) {
        self.append(StreamEvent {
            severity,
            class,
            audience,
            finding: record.map(FindingFacts::from),
            record: record.cloned(),
            ..self.event(name, data)
        });
    }

    /// Returns an event of the present for all subscribers.
    fn event(&self, name: &'static str, data: &impl Serialize) -> StreamEvent {
        StreamEvent {
            name,
            severity: Severity::Critical,
            class: None,
            audience: Audience::All,
            data: serde_json::to_string(data).unwrap_or_default(),
            published_at: self.now.load(Ordering::Relaxed),
            watermark: self.watermark.load(Ordering::Relaxed),
            finding: None,
            record: None,
            incident_states: Vec::new(),
        }
    }

    fn append(&self, event: StreamEvent) {
        let mut ring = lock(&self.ring);
        ring.push(event);
        let next = ring.next_number();
        drop(ring);

        // An event that is published during the shutdown must not reopen the streams.
        self.next.send_modify(|current| {
            if *current != CLOSED {
                *current = next;
            }
        });
    }

    /// Waits until [`Self::close`] is called.
    pub async fn closed(&self) {
        let _dropped = self.next.subscribe().wait_for(|next| *next == CLOSED).await.is_err();
    }

    pub fn close(&self) {
        self.next.send_replace(CLOSED);
    }

    /// Publishes changed findings, subject to coalescing.
    pub fn publish_findings(&self, records: Vec<ReplicatedFinding>, now: Duration) {
        lock(&self.coalescer).push(records, now, |change| self.publish_change(change));
    }

    /// Advances the watermark and flushes coalesced changes that are due. `stale` is the longest
    /// time in milliseconds that any member may have been partitioned, or `None` if some member has
    /// never been reached.
    pub fn tick(&self, now: Duration, wall: Timestamp, stale: Option<u64>) {
        // A change on another node may be held up by a partition, by replication and by coalescing.
        // Anything older has been published here. A watermark of 0 promises nothing.
        let lag =
            stale.map(|ms| ms as i64 + (CONVERGENCE_TIME + COALESCE_WINDOW).as_millis() as i64);
        self.now.store(wall.millis(), Ordering::Relaxed);
        self.watermark.store(lag.map_or(0, |lag| wall.millis() - lag), Ordering::Relaxed);

        lock(&self.coalescer).tick(now, |change| self.publish_change(change));
        if self.has_waiting_search.swap(false, Ordering::Relaxed) {
            // Wakes the streams, because the event that a search waits for may have settled.
            self.wake();
        }
    }

    /// Makes the waiting streams look for events again.
    pub fn wake(&self) {
        self.next.send_modify(|_| ());
    }

    /// Returns whether an event is old enough for its filing to have arrived.
    fn is_settled(&self, event: &StreamEvent) -> bool {
        // The age is negative if the clock was set back. That must not hold up the stream.
        let age = self.now.load(Ordering::Relaxed) - event.published_at;
        !(0..FILING_DELAY_MS).contains(&age)
    }

    /// Offers findings to the searches again, because their filings have changed.
    pub fn publish_refiled(&self, mut records: BTreeMap<FindingId, ReplicatedFinding>) {
        // The searches have yet to read the unsettled events, and will then see the new filings.
        let ring = lock(&self.ring);
        for event in ring.events.iter().rev().take_while(|event| !self.is_settled(event)) {
            if event.audience != Audience::Grouped
                && let Some(record) = &event.record
            {
                records.remove(&record.id);
            }
        }
        drop(ring);

        for record in records.values() {
            self.publish_finding(record, Audience::Searching);
        }
    }

    fn publish_change(&self, change: CoalescedChange) {
        // The first of several similar findings goes to everyone. Grouping subscribers get the
        // later ones as a group (`Many`), or singly if just one follows (`Only`).
        let (record, audience) = match change {
            CoalescedChange::First(record) => (record, Audience::All),
            CoalescedChange::Each(record) => (record, Audience::Ungrouped),
            CoalescedChange::Only(record) => (record, Audience::Grouped),
            CoalescedChange::Many { key, group } => return self.publish_group(&key, &group),
        };
        self.publish_finding(&record, audience);
    }

    fn publish_finding(&self, record: &ReplicatedFinding, audience: Audience) {
        let class = Some(record.class);
        let view = FindingView::from(record);
        self.push("finding", record.effective_severity(), class, Some(record), audience, &view);
    }

    fn publish_group(&self, key: &GroupKey, group: &FindingGroup) {
        let data = json!({
            "count": group.ids.len(),
            "class": key.class.name(),
            "technique": key.technique,
            "severity": severity_name(key.severity),
            "status": status_name(key.status),
            "classification": key.classification.map(|label| classification_name(Some(label))),
            "first_seen": time(group.first_seen),
            "last_seen": time(group.last_seen),
            "ids": group.ids,
        });

        let class = Some(key.class);
        self.push("findings", key.severity, class, None, Audience::Grouped, &data);
    }

    /// Evicts all events, so that a client that resumes earlier must list the findings again.
    pub fn clear(&self) {
        let mut ring = lock(&self.ring);
        let first = ring.next_number();
        let since = self.now.load(Ordering::Relaxed);
        *ring = Ring { first, events: VecDeque::new(), bytes: 0, since };
    }

    pub fn open_streams(&self) -> usize {
        MAX_STREAMS - self.stream_permits.available_permits()
    }

    /// Returns the number of the next event, which wakes a stream when it changes, or [`CLOSED`].
    pub fn subscribe(&self) -> watch::Receiver<u64> {
        self.next.subscribe()
    }

    /// Returns the position of a client that has consumed `number` events, ending with `last`. Pass
    /// `None` for a client that has just caught up.
    pub fn position(&self, number: u64, last: Option<&StreamEvent>) -> StreamPosition {
        let watermark =
            last.map_or_else(|| self.watermark.load(Ordering::Relaxed), |event| event.watermark);
        StreamPosition { run: self.run.clone(), number, watermark }
    }

    /// Returns the sequence number at which to resume after `position`, or `None` if the events
    /// have been evicted or the position is invalid.
    pub fn resume(&self, position: &StreamPosition) -> Option<u64> {
        let ring = lock(&self.ring);
        let next = ring.next_number();
        if position.run == self.run {
            return (position.number <= next).then_some(position.number);
        }

        // The numbers of another run mean nothing here, so replay from the client's watermark.
        if position.watermark < ring.since {
            return None;
        }
        let index = ring.events.iter().position(|event| event.published_at >= position.watermark);
        Some(index.map_or(next, |index| ring.first + index as u64))
    }

    /// Advances `next` to just past the first event that matches `filter`. Without a match, it
    /// stops at the first event that cannot be read yet.
    pub fn next_matching(
        &self,
        next: &mut u64,
        mode: ReadMode,
        filter: impl Fn(&StreamEvent) -> bool,
    ) -> NextEvent {
        let ring = lock(&self.ring);
        let missed = ring.first.saturating_sub(*next);
        *next = (*next).max(ring.first);

        while let Some(event) = ring.events.get((*next - ring.first) as usize) {
            if mode == ReadMode::Settled && !self.is_settled(event) {
                self.has_waiting_search.store(true, Ordering::Relaxed);
                break;
            }
            *next += 1;
            if filter(event) {
                return NextEvent { missed, event: Some(Arc::clone(event)) };
            }
        }
        NextEvent { missed, event: None }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hub_stays_closed_after_a_late_event() {
        let hub = EventHub::new("run".into(), Timestamp::from_micros(0));
        hub.close();
        hub.publish("late", &());
        assert_eq!(*hub.subscribe().borrow(), CLOSED);
    }
}
