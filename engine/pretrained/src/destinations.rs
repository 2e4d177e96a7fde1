//! Finds an attacker's servers by the traits of the connections to them, from the first one on
//! (after Oprea et al., "Detection of early-stage enterprise infection", DSN 2015).
//!
//! A *contact* is a host's traffic to one TCP port of an address that few hosts use. Each of its
//! traits adds the bits by which it is rare at the site. A contact whose traits can justify an
//! alert becomes a *candidate*, which waits until the other logs have caught up: the lookup or the
//! handshake that names its address may be in another file.

mod lookup;
mod model;
mod sighting;
mod state;
mod tables;
mod traits;

pub use model::{DestinationInputs, DestinationModel};
#[cfg(test)]
pub(crate) use traits::TRAITS;

use crate::alert::{Judgment, Outcome};
use crate::threshold::Thresholds;
use detection::summary::summarize;
use domain::entropy::mix64;
use domain::event::RawRef;
use domain::{
    DetectorKind, Event, EventBatch, FindingClass, MemoryBudget, Severity, SiteId, SourceId,
    Timestamp,
};
use features::cross_shard::Freshness;
use features::state::StateEntry;
use sighting::{Connection, Sighting, address_key};
use state::Suspicion;
use std::collections::{BTreeMap, VecDeque};
use std::f32::consts::LOG10_2;
use std::ops::Range;
use tables::Tables;
use traits::{Trait, Traits};

/// The score of a low finding, in bits. With the priors, that is an address which was never looked
/// up together with an uncommon port or a missing server name.
const THRESHOLD: f32 = 9.5;

/// The further bits that make a finding medium. A second suspicious address does so too.
const MEDIUM_MARGIN: f32 = 3.0;

/// The time by which a handshake or request may follow the start of its connection, in seconds.
const HANDSHAKE_SECS: f64 = 2.0;

/// The time by which a live DNS log may lag behind the other logs, in seconds.
const MAX_LAG_SECS: f64 = 120.0;

/// The candidates of one site that can wait. Further ones end the wait of the oldest.
const MAX_WAITING: usize = 1_024;

/// A connection that waits for its score.
#[derive(Clone)]
pub struct Candidate {
    /// A batch with only the event.
    pub batch: EventBatch,
    /// The event's index in the batch that was observed, if it did not have to wait.
    pub index: Option<u32>,
    connection: Connection,
}

impl Candidate {
    fn new(batch: &EventBatch, index: u32, connection: Connection) -> Self {
        let event = &batch.events[index as usize];
        let copy = Event { raw: RawRef { start: 0, ..event.raw }, ..event.clone() };
        let batch = EventBatch {
            site: batch.site,
            source: batch.source_of(index),
            events: vec![copy],
            bytes: batch.raw(event).to_vec(),
            ..EventBatch::default()
        };
        Self { batch, index: Some(index), connection }
    }

    fn event(&self) -> &Event {
        &self.batch.events[0]
    }
}

/// The candidates of one site, and the progress of its DNS log.
#[derive(Default)]
struct Queue {
    waiting: VecDeque<Candidate>,
    /// The source and time of the latest DNS answer.
    latest_answer: Option<(SourceId, Timestamp)>,
}

impl Queue {
    /// Returns whether no event that could name a candidate's address is still to come. Logs are
    /// merged by time, and `merged_until` is the time that all of them have reached.
    fn is_due(&self, candidate: &Candidate, merged_until: Timestamp, wall: Timestamp) -> bool {
        let start = candidate.event().time;
        let Some((source, answered_at)) = self.latest_answer else { return true };

        let has_lookups = answered_at >= start || wall.since(start).abs() > MAX_LAG_SECS;
        source == candidate.batch.source
            || (has_lookups && merged_until.since(start) >= HANDSHAKE_SECS)
    }
}

/// Follows the destinations of all sites of a node.
pub struct Destinations {
    tables: Tables,
    thresholds: Thresholds,
    queues: BTreeMap<SiteId, Queue>,
}

impl Destinations {
    /// `budget` is the accepted number of false incidents per 100 hosts and day.
    pub fn new(budget: f64, memory: MemoryBudget) -> Self {
        Self {
            tables: Tables::within(memory),
            thresholds: Thresholds::new(DetectorKind::Destinations, budget, memory),
            queues: BTreeMap::new(),
        }
    }

    fn set_site(&mut self, site: SiteId) {
        self.tables.set_site(site);
        self.thresholds.set_site(site);
    }

    /// Follows the events at `rows`, and returns the site's candidates that are due, with their
    /// inputs. Pass their scores to [`Self::decide`]. `wall` is the time by the node's clock.
    pub fn observe(
        &mut self,
        batch: &EventBatch,
        rows: Range<u32>,
        wall: Timestamp,
    ) -> Vec<(Candidate, DestinationInputs)> {
        self.set_site(batch.site);
        let queue = self.queues.entry(batch.site).or_default();
        for index in rows.clone() {
            let event = &batch.events[index as usize];
            self.tables.set_time(event.time);
            match Sighting::of(event) {
                None => {}
                Some(Sighting::Lookup(lookup)) => {
                    self.tables.add_lookup(event, &lookup);
                    if lookup.is_complete {
                        queue.latest_answer = Some((batch.source_of(index), event.time));
                    }
                }
                Some(Sighting::Object(id, own)) => self.tables.add_object(id, own),
                Some(Sighting::Connection(connection)) => {
                    self.thresholds.count_host(connection.client, event.time);
                    if self.tables.add_connection(&connection, event.time) {
                        queue.waiting.push_back(Candidate::new(batch, index, connection));
                    }
                }
            }
        }
        if queue.waiting.is_empty() {
            return Vec::new();
        }

        let events = &batch.events[rows.start as usize..rows.end as usize];
        let merged_until = domain::batch::merge_time(events).unwrap_or_default();
        let mut due = Vec::new();
        for _ in 0..queue.waiting.len() {
            let Some(candidate) = queue.waiting.pop_front() else { break };
            if queue.waiting.len() >= MAX_WAITING || queue.is_due(&candidate, merged_until, wall) {
                due.push(candidate);
            } else {
                queue.waiting.push_back(Candidate { index: None, ..candidate });
            }
        }
        due.into_iter().filter_map(|candidate| self.with_inputs(candidate)).collect()
    }

    /// Follows copies of events that another part of a divided site analyzes. They name addresses
    /// and make them popular, but their own part judges them.
    pub fn observe_copies(&mut self, batch: &EventBatch) {
        self.set_site(batch.site);
        let queue = self.queues.entry(batch.site).or_default();
        for event in &batch.events {
            self.tables.set_time(event.time);
            match Sighting::of(event) {
                None => {}
                Some(Sighting::Lookup(lookup)) => {
                    self.tables.add_lookup(event, &lookup);
                    if lookup.is_complete {
                        queue.latest_answer = Some((batch.source, event.time));
                    }
                }
                Some(Sighting::Object(id, own)) => self.tables.add_object(id, own),
                Some(Sighting::Connection(connection)) => _ = self.tables.add_user(&connection),
            }
        }
    }

    /// Returns the candidates that still wait at the selected sites, whose logs have ended.
    pub fn take_waiting(
        &mut self,
        is_selected: impl Fn(SiteId) -> bool,
    ) -> Vec<(Candidate, DestinationInputs)> {
        let queues = self.queues.iter_mut().filter(|(site, _)| is_selected(**site));
        let waiting: Vec<_> = queues.flat_map(|(_, queue)| queue.waiting.drain(..)).collect();
        waiting.into_iter().filter_map(|candidate| self.with_inputs(candidate)).collect()
    }

    /// Returns `None` if the candidate has been cleared while it waited.
    fn with_inputs(&mut self, candidate: Candidate) -> Option<(Candidate, DestinationInputs)> {
        self.set_site(candidate.batch.site);
        let traits = self.tables.end_wait(&candidate.connection)?;
        let site = self.tables.site();
        let inputs = DestinationInputs {
            traits,
            service: candidate.connection.service(),
            total: site.total as f32,
            counts: site.counts.map(|count| count as f32),
            threshold: THRESHOLD,
        };
        Some((candidate, inputs))
    }

    /// Compares a candidate's score with its site's threshold. Returns `None` if it is benign.
    /// `bundle` is the ID of the bundle with the `model`.
    pub fn decide(
        &mut self,
        candidate: &Candidate,
        mut inputs: DestinationInputs,
        score: f32,
        model: &DestinationModel,
        bundle: u64,
    ) -> Option<Outcome> {
        self.set_site(candidate.batch.site);
        let connection = &candidate.connection;
        let event = candidate.event();
        let is_new = self.tables.record_score(connection, inputs.traits);
        if model.is_benign(&inputs) {
            // Its traits stay out of the site's counts, so that a label excuses no other server.
            return None;
        }
        if score < THRESHOLD {
            self.tables.learn(connection);
            return None;
        }

        // Forged events must not raise the threshold.
        if !event.is_untrusted() {
            let margin = score - THRESHOLD;
            inputs.threshold += self.thresholds.record(connection.client, event.time, margin);
        }
        let class = class_of(inputs.traits);
        if score < inputs.threshold {
            self.tables.learn(connection);
            return Some(Outcome::signal(event, class));
        }

        let address = connection.server();
        let earlier = self.tables.client(connection.client).suspicion_at(event.time);
        let is_strong = score >= inputs.threshold + MEDIUM_MARGIN
            || earlier.is_some_and(|earlier| earlier.is_strong || earlier.address != address);
        self.tables.record_alert(connection, Suspicion { time: event.time, address, is_strong });

        let contributions = model.contributions(&inputs);
        let reasons: Vec<&str> = contributions.iter().map(|own| own.observed.as_str()).collect();
        let judgment = Judgment {
            detector: DetectorKind::Destinations,
            class,
            severity: if is_strong { Severity::Medium } else { Severity::Low },
            score,
            tail: score * LOG10_2,
            summary: format!("{} ({})", summarize(event), reasons.join(", ")),
            contributions,
            replay: inputs.to_replay(),
            bundle,
        };
        let mut alert = judgment.into_alert(&candidate.batch, 0);
        alert.is_notable = is_new;
        Some(Outcome::Alert(Box::new(alert)))
    }

    /// Returns whether the destination of a connection has been reported or was never looked up.
    pub fn is_suspicious(&mut self, site: SiteId, event: &Event) -> bool {
        self.set_site(site);
        let Some(Sighting::Connection(connection)) = Sighting::of(event) else { return false };
        self.tables.is_suspicious(&connection)
    }

    /// Returns the state that has changed since the last call. The first call returns nothing.
    pub fn take_changed(&mut self) -> Vec<StateEntry> {
        let mut entries = Vec::new();
        self.tables.append_changed(&mut entries);
        self.thresholds.append_changed(&mut entries);
        entries
    }

    /// Restores an entry from a checkpoint, unless it belongs to another model.
    pub fn restore(&mut self, entry: &StateEntry) -> Result<(), features::state::Error> {
        self.set_site(entry.site);
        self.tables.restore(entry)?;
        self.thresholds.restore(entry)
    }

    /// Returns the number of candidates since the last call that were waiting in a restored
    /// checkpoint. It lacks their records, so they are judged only if they connect again.
    pub fn take_abandoned(&mut self) -> u64 {
        std::mem::take(&mut self.tables.abandoned)
    }

    /// Returns the number of entries that full tables have dropped since the last call.
    pub fn take_evictions(&mut self) -> u64 {
        self.tables.take_evictions() + self.thresholds.take_evictions()
    }

    /// Resets the hosts whose hashes are selected, and drops the candidates whose records are.
    pub fn forget(
        &mut self,
        is_host: &dyn Fn(u64) -> bool,
        is_record: impl Fn(&str, Timestamp) -> bool,
    ) {
        self.tables.forget(is_host);
        for queue in self.queues.values_mut() {
            queue.waiting.retain(|candidate| {
                !is_record(&String::from_utf8_lossy(&candidate.batch.bytes), candidate.event().time)
            });
        }
    }
}

/// Returns a key that is equal for events which say the same about a destination, or `None` for an
/// event that says nothing. The other parts of a divided site need only one event with each key.
pub fn news_key(event: &Event) -> Option<u64> {
    Some(match Sighting::of(event)? {
        Sighting::Lookup(lookup) => {
            let addresses = lookup.addresses.iter().map(|address| address_key(*address));
            // A resolver rotates the order of its answers.
            let fact = addresses.fold(lookup.is_complete.into(), u64::wrapping_add);
            // Candidates wait for a recent answer.
            Freshness::Minutes.key(fact, event)
        }
        Sighting::Object(id, _) => Freshness::Hours.key(id, event),
        Sighting::Connection(connection) => {
            let client = mix64(connection.client ^ u64::from(connection.is_named));
            Freshness::Hours.key(!client ^ connection.server(), event)
        }
    })
}

const fn class_of(traits: Traits) -> FindingClass {
    if traits.has(Trait::RemoteAdministration) {
        FindingClass::LateralMovement
    } else if traits.has(Trait::Upload) {
        FindingClass::Exfiltration
    } else {
        FindingClass::CommandAndControl
    }
}

#[cfg(test)]
mod tests;
