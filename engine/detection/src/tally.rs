//! Verdict statistics for reports: by severity, source, missing voter, event time, score, entity
//! and ground-truth label. Scores are tails. All counters are bounded.

mod accounts;
mod digest;
pub use accounts::{AccountRisk, RiskyAccounts};
pub use digest::{NewDevice, NewDeviceDigest, UnusualEvent};
pub use features::account::RiskLevel;
use smart_default::SmartDefault;

use domain::entity::Entity;
use domain::exception::{ExceptionId, SuppressionCounts};
use domain::verdict::Absence;
use domain::{
    Ballot, DetectorKind, Event, EventClass, Severity, Text, Timestamp, Verdict, VerdictSource,
};
use features::table::StateTable;
use models::drift::DriftMonitor;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Width of a histogram bin, in decades of tail probability.
pub const BIN_WIDTH: f32 = 0.25;
/// Number of histogram bins. The last holds all tails of 10 and above.
pub const BINS: usize = 41;
/// Maximum number of timeline buckets. On overflow, adjacent ones merge and the width doubles.
pub const MAX_BUCKETS: usize = 240;
/// Maximum number of entities counted individually. The least recently seen are evicted.
pub const MAX_ENTITIES: usize = 20_000;
/// Maximum number of ground-truth labels. Captures have a few dozen.
pub const MAX_LABELS: usize = 256;

/// The counts of one event-time bucket.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct TimeBucket {
    pub events: u64,
    /// Flagged verdicts by severity.
    #[serde(rename = "threats")]
    pub flagged: BTreeMap<Severity, u64>,
}

/// Event counts over time, in at most [`MAX_BUCKETS`] buckets of equal width.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Timeline {
    /// Bucket width in seconds: a power of two, or the initial 0, which stands for 1.
    pub seconds: i64,
    /// Buckets by index since the epoch.
    pub stretches: BTreeMap<i64, TimeBucket>,
}

impl Timeline {
    fn add(&mut self, time: Timestamp, flagged: Option<Severity>) {
        let width = self.seconds.max(1);
        let number = time.secs().div_euclid(width);
        // Events mostly arrive in order, so the last bucket is tried before searching.
        let bucket = match self.stretches.last_entry() {
            Some(last) if *last.key() == number => last.into_mut(),
            _ => self.stretches.entry(number).or_default(),
        };

        bucket.events += 1;
        if let Some(severity) = flagged {
            *bucket.flagged.entry(severity).or_default() += 1;
        }

        let is_new = bucket.events == 1;
        while is_new && self.span() > MAX_BUCKETS as i64 {
            self.widen();
        }
    }

    /// Returns the number of buckets from the first to the last, including empty ones.
    fn span(&self) -> i64 {
        let first = self.stretches.first_key_value().map_or(0, |(&number, _)| number);
        let last = self.stretches.last_key_value().map_or(0, |(&number, _)| number);
        last - first + 1
    }

    fn widen(&mut self) {
        self.seconds = self.seconds.max(1) * 2;
        for (number, bucket) in std::mem::take(&mut self.stretches) {
            let wider = self.stretches.entry(number.div_euclid(2)).or_default();
            wider.events += bucket.events;
            for (severity, count) in bucket.flagged {
                *wider.flagged.entry(severity).or_default() += count;
            }
        }
    }
}

/// Histograms of the tail scores of benign and flagged verdicts.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, SmartDefault)]
pub struct ScoreHistogram {
    #[default(vec![0; BINS])]
    pub benign: Vec<u64>,
    #[serde(rename = "threats")]
    #[default(vec![0; BINS])]
    pub flagged: Vec<u64>,
}

impl ScoreHistogram {
    fn add(&mut self, tail: f32, flagged: bool) {
        let bin = ((tail.max(0.0) / BIN_WIDTH) as usize).min(BINS - 1);
        let bins = if flagged { &mut self.flagged } else { &mut self.benign };
        bins[bin] += 1;
    }
}

/// The counts of one entity.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct EntityCount {
    /// `None` before the first event.
    pub entity: Option<Entity>,
    pub events: u64,
    #[serde(rename = "threats")]
    pub flagged: u64,
    pub max_score: f32,
}

/// The counts of one ground-truth label.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LabelCount {
    pub rows: u64,
    /// Number of rows that were flagged.
    pub found: u64,
}

/// All statistics of a run.
#[derive(SmartDefault)]
pub struct Tally {
    pub total: u64,
    /// Number of verdicts decided by the voters.
    pub by_voters: u64,
    /// Flagged verdicts by severity.
    pub flagged: BTreeMap<Severity, u64>,
    /// Missing votes by detector and reason.
    pub missing: BTreeMap<(DetectorKind, &'static str), (Absence, u64)>,
    pub timeline: Timeline,
    /// Score histograms by class: that of the ensemble, and then one per detector.
    scores: BTreeMap<EventClass, [Option<ScoreHistogram>; 1 + DetectorKind::ALL.len()]>,
    pub labels: BTreeMap<Text, LabelCount>,
    pub drift: DriftMonitor,
    pub accounts: RiskyAccounts,
    pub digest: NewDeviceDigest,
    /// Number of verdicts suppressed by exceptions. The other counters treat them as benign.
    pub hidden_verdicts: u64,
    /// Suppression counts per exception. Several exceptions may count the same verdict.
    pub hidden: BTreeMap<ExceptionId, SuppressionCounts>,
    pub first: Option<Timestamp>,
    pub last: Option<Timestamp>,
    #[default(StateTable::new(MAX_ENTITIES))]
    entities: StateTable<EntityCount>,
}

const fn absence_name(absence: Absence) -> &'static str {
    match absence {
        Absence::Learning => "learning",
        Absence::Down => "down",
        Absence::Late => "late",
        Absence::Failed => "failed",
        Absence::NotANumber => "not a number",
        Absence::BreakerOpen => "breaker open",
        Absence::Disabled => "turned off",
    }
}

impl Tally {
    pub fn add(&mut self, event: &Event, verdict: &Verdict) {
        self.total += 1;
        self.first = Some(self.first.map_or(event.time, |first| first.min(event.time)));
        self.last = Some(self.last.map_or(event.time, |last| last.max(event.time)));

        let flagged = verdict.flagged.then_some(verdict.severity);
        if let Some(severity) = flagged {
            *self.flagged.entry(severity).or_default() += 1;
        }
        self.timeline.add(event.time, flagged);

        self.count_votes(event.class(), verdict);
        self.drift.observe(event.class(), event.entity_id(), event.time, verdict);
        if let Some(label) = &event.label {
            self.count_label(label, verdict.flagged);
        }
        self.count_entity(event, verdict);
    }

    /// Counts an event as flagged after [`Self::add`] counted it as benign.
    pub fn add_flagged(&mut self, event: &Event, verdict: &Verdict) {
        *self.flagged.entry(verdict.severity).or_default() += 1;
        let stretch = event.time.secs().div_euclid(self.timeline.seconds.max(1));
        if let Some(bucket) = self.timeline.stretches.get_mut(&stretch) {
            *bucket.flagged.entry(verdict.severity).or_default() += 1;
        }

        if let Some(count) = event.label.as_ref().and_then(|label| self.labels.get_mut(label)) {
            count.found += 1;
        }
        if let Some(count) = self.entities.get(event.entity_id().0) {
            count.flagged += 1;
        }
    }

    fn count_votes(&mut self, class: EventClass, verdict: &Verdict) {
        let scores = self.scores.entry(class).or_default();
        if verdict.source == VerdictSource::Ml {
            self.by_voters += 1;
            scores[0].get_or_insert_default().add(verdict.score, verdict.flagged);
        }

        for vote in &verdict.votes {
            match vote.ballot {
                Ballot::Voted { tail, .. } => {
                    let bins = scores[1 + vote.detector as usize].get_or_insert_default();
                    bins.add(tail, verdict.flagged);
                }
                Ballot::Missing(reason) => {
                    let key = (vote.detector, absence_name(reason));
                    let (_, count) = self.missing.entry(key).or_insert((reason, 0));
                    *count += 1;
                }
                Ballot::Abstained(_) => {}
            }
        }
    }

    fn count_label(&mut self, label: &Text, found: bool) {
        if self.labels.len() < MAX_LABELS || self.labels.contains_key(label) {
            let count = self.labels.entry(label.clone()).or_default();
            count.rows += 1;
            count.found += u64::from(found);
        }
    }

    fn count_entity(&mut self, event: &Event, verdict: &Verdict) {
        // Key by ID, because building an `Entity` allocates for users and host names.
        let id = event.entity_id().0;
        let count = self.entities.touch(id);
        if count.entity.is_none() {
            count.entity = Some(event.entity());
        }

        count.events += 1;
        count.flagged += u64::from(verdict.flagged);
        count.max_score = count.max_score.max(verdict.score);
    }

    /// Returns the score histograms by class and detector. `None` is the ensemble.
    pub fn scores(
        &self,
    ) -> impl Iterator<Item = (EventClass, Option<DetectorKind>, &ScoreHistogram)> {
        self.scores.iter().flat_map(|(class, histograms)| {
            let detectors = std::iter::once(None).chain(DetectorKind::ALL.map(Some));
            detectors
                .zip(histograms)
                .filter_map(|(detector, bins)| Some((*class, detector, bins.as_ref()?)))
        })
    }

    /// Returns the top `n` entities by flagged events, then by total events.
    pub fn top_entities(&self, n: usize) -> Vec<EntityCount> {
        let mut entities: Vec<EntityCount> = self.entities.values().cloned().collect();
        entities.sort_by(|a, b| {
            (b.flagged.cmp(&a.flagged)).then(b.events.cmp(&a.events)).then(a.entity.cmp(&b.entity))
        });
        entities.truncate(n);
        entities
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::event::Origin;
    use domain::{Body, Endpoint, Host, Vote};

    #[test]
    fn top_entities_include_one_that_arrives_at_a_full_table() {
        let absent = |detector| Vote { detector, ballot: Ballot::Missing(Absence::Learning) };
        let mut verdict = Verdict {
            event: 0,
            flagged: false,
            score: 0.0,
            severity: Severity::High,
            source: VerdictSource::Ml,
            votes: [DetectorKind::Bayes; 3].map(absent),
            rules: Vec::new(),
            bundle: 0,
            inputs: 0,
        };
        let mut event = Event::new(Timestamp::default(), Origin::new("zeek", "x"), Body::Generic);
        let mut tally = Tally::default();

        for number in 0..=MAX_ENTITIES {
            let host = Host::parse(&format!("10.0.{}.{}", number / 256, number % 256));
            event.src = Some(Endpoint { host, port: None });
            verdict.flagged = number == MAX_ENTITIES;
            tally.count_entity(&event, &verdict);
        }

        assert_eq!(tally.top_entities(1)[0].entity, Some(event.entity()));
    }

    #[test]
    fn timeline_is_bounded_and_loses_no_events() {
        let mut t = Timeline::default();
        for i in 0..50_000i64 {
            let severity = (i % 100 == 0).then_some(Severity::High);
            t.add(Timestamp::from_micros(i * 7_000_000), severity);
        }
        assert!(t.span() <= MAX_BUCKETS as i64);
        assert_eq!(t.stretches.values().map(|s| s.events).sum::<u64>(), 50_000);
        let flagged: u64 = t.stretches.values().flat_map(|s| s.flagged.values()).sum();
        assert_eq!(flagged, 500);
    }

    #[test]
    fn out_of_range_tails_are_clamped() {
        let mut b = ScoreHistogram::default();
        for tail in [0.0, 0.3, 9.99, 10.0, 300.0, -1.0] {
            b.add(tail, false);
        }
        assert_eq!((b.benign[0], b.benign[1], b.benign[39], b.benign[40]), (2, 1, 1, 2));
    }
}
