//! The CRDT for one finding. Every field has a join, so the result does not depend on the merge
//! order.

use super::handling::{Handling, Status};
use super::limits::{ASSIGNEE_BYTES, ENTITY_BYTES, TEXT_BYTES};
use super::sample::{Sample, cut};
use crate::clock::{Ahead, Stamp};
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::collections::BTreeMap;
use threat::entity::Entity;
use threat::mutants::{Mutant, is_live};
use threat::quota::Holder;
use threat::threats::Indicators;
use threat::{
    Classification, DetectorKind, Severity, Text, Threat, ThreatClass, ThreatId, Timestamp, codec,
};

/// The version of the record encoding.
const FORMAT: u8 = 1;

/// Maximum number of (source, segment) counters per finding. A log has one segment for each of the
/// 64 workloads that its events belong to: a host's finding uses one, and an account's up to one
/// per host. Excess counters are dropped, but the record is not.
pub const COUNTS: usize = 256;

/// The reason why a record or an update was rejected.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The id does not match the record's entity, class and hour.
    #[error("record {id} is of another threat than its id says")]
    Foreign {
        id: ThreatId,
    },
    /// A field has a value that no correct node writes.
    #[error("record {id}: {what}")]
    Invalid {
        id: ThreatId,
        what: &'static str,
    },
    /// The finding is not in this replica.
    #[error("no threat {id} is known here")]
    Unknown {
        id: ThreatId,
    },
    /// A triage stamp is too far in the future.
    #[error(transparent)]
    Ahead(#[from] Ahead),
    /// Encoding or decoding failed.
    #[error(transparent)]
    Codec(#[from] codec::Error),
}

/// The number of verdicts that one log contributed to a finding. Counts are tied to offsets, so
/// rereading a log never counts an event twice.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Count {
    /// The cluster-wide source id.
    pub source: u64,
    /// The part of the source: one file of a followed log, or a subset of its events.
    pub segment: u64,
    /// The byte offset reached.
    pub offset: u64,
    /// Number of verdicts up to `offset`.
    pub verdicts: u64,
}

/// The replicated state of one finding.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Record {
    /// Derived from the entity, class and hour.
    pub id: ThreatId,
    pub entity: Entity,
    pub class: ThreatClass,
    /// The lexicographically greatest ATT&CK technique reported. Any order works if all nodes use
    /// the same one.
    pub technique: Option<Text>,
    /// The highest severity of any verdict.
    pub severity: Severity,
    /// The highest score of any verdict; never negative.
    pub score: f32,
    /// Event time of the first verdict.
    pub first_seen: Timestamp,
    /// Event time of the last verdict.
    pub last_seen: Timestamp,
    /// A bit set of the detectors that flagged any event, by catalog number.
    pub voters: u16,
    /// The victims or counterparts.
    pub targets: Sample,
    pub rules: Sample,
    /// Sorted by source and segment.
    counts: Vec<Count>,
    /// Boxed and optional, because most findings are never triaged.
    handling: Option<Box<Handling>>,
}

impl From<Record> for Cow<'_, Record> {
    fn from(record: Record) -> Self {
        Cow::Owned(record)
    }
}

impl<'a> From<&'a Record> for Cow<'a, Record> {
    fn from(record: &'a Record) -> Self {
        Cow::Borrowed(record)
    }
}

/// Returns a detector's bit in [`ReplicatedFinding::voters`].
pub const fn bit(detector: DetectorKind) -> u16 {
    1 << detector as u16
}

impl Record {
    /// Creates the record of a finding whose verdicts all came from one log, up to `count.offset`.
    pub fn of(threat: &Threat, count: Count) -> Self {
        let all = |kept: &Indicators| {
            let mut sample = Sample::default();
            kept.kept.keys().for_each(|text| {
                sample.add(&cut(text));
            });
            sample
        };
        let voted = threat.voters.iter().filter(|v| *v.1 > 0);
        Self {
            id: threat.id,
            entity: threat.entity.clone(),
            class: threat.class,
            technique: threat.technique.as_ref().map(cut),
            severity: threat.severity,
            score: if threat.score > 0.0 { threat.score } else { 0.0 },
            first_seen: threat.first_seen,
            last_seen: threat.last_seen,
            voters: voted.fold(0, |bits, v| bits | bit(*v.0)),
            targets: all(&threat.targets),
            rules: all(&threat.rules),
            counts: vec![count],
            handling: None,
        }
    }

    /// Converts the record to the form that incidents use. Records have no counts per target, rule
    /// or detector, so each counts once.
    pub fn threat(&self) -> Threat {
        let all = |sample: &Sample| Indicators {
            kept: sample.iter().map(|text| (text.clone(), 1)).collect(),
            turned_away: sample.distinct().saturating_sub(sample.iter().count() as u64),
        };
        let voted = DetectorKind::ALL.into_iter().filter(|d| self.voters & bit(*d) != 0);
        Threat {
            id: self.id,
            entity: self.entity.clone(),
            class: self.class,
            technique: self.technique.clone(),
            severity: self.gravity(),
            score: self.score,
            first_seen: self.first_seen,
            last_seen: self.last_seen,
            count: self.verdicts(),
            targets: all(&self.targets),
            rules: all(&self.rules),
            voters: voted.map(|detector| (detector, 1)).collect(),
            missing: BTreeMap::new(),
            labels: Indicators::default(),
        }
    }

    /// Returns the total number of verdicts from all logs.
    pub fn verdicts(&self) -> u64 {
        self.counts.iter().fold(0, |sum, c| sum.saturating_add(c.verdicts))
    }

    /// Returns the quota holder, which is based on the record's first source.
    pub(super) fn holder(&self) -> Holder {
        Holder::new(self.counts.first().map_or(0, |count| count.source), self.class, self.severity)
    }

    /// Returns the counters, sorted by source and segment.
    pub fn counts(&self) -> &[Count] {
        &self.counts
    }

    pub fn handling(&self) -> Option<&Handling> {
        self.handling.as_deref()
    }

    pub fn status(&self) -> Status {
        self.handling().and_then(|h| h.status.get()).copied().unwrap_or(Status::Open)
    }

    pub fn classification(&self) -> Option<Classification> {
        self.handling()?.classification.get().copied().flatten()
    }

    /// Returns the analyst's severity override, or else the severity of the verdicts.
    pub fn gravity(&self) -> Severity {
        let said = self.handling().and_then(|h| h.severity.get()).copied().flatten();
        said.unwrap_or(self.severity)
    }

    /// Merges triage state and returns whether anything changed.
    pub fn handle(&mut self, said: &Handling) -> bool {
        // Never store an empty state: it must hash the same as `None`.
        *said != Handling::default() && self.handling.get_or_insert_default().join(said)
    }

    /// Closes the finding with the given stamp.
    pub(super) fn close(&mut self, stamp: Stamp) {
        self.handling.get_or_insert_default().status.set(Status::Closed, stamp);
    }

    /// Restamps the status to just after `floor`.
    pub(super) fn lift(&mut self, floor: Timestamp) {
        if let Some(handling) = &mut self.handling {
            handling.lift(floor);
        }
    }

    /// Returns the fields from which the id is derived.
    fn named(&self) -> (&Entity, ThreatClass, i64) {
        (&self.entity, self.class, self.first_seen.hour())
    }

    /// Validates an untrusted record. `existing` is an already validated record with the same id.
    pub(super) fn check(&self, known: Option<&Self>) -> Result<(), Error> {
        let id = self.id;
        // Comparing the id's inputs is cheaper than hashing them.
        let (entity, class, hour) = self.named();
        let same = known.is_some_and(|known| known.named() == (entity, class, hour));
        if !same && ThreatId::of(entity, class, hour) != id {
            return Err(Error::Foreign { id });
        }
        let what = if !(self.score.is_finite() && self.score.is_sign_positive()) {
            "the score is no amount"
        } else if self.last_seen < self.first_seen
            || self.last_seen.hour() != self.first_seen.hour()
        {
            "it ends before it begins, or in another hour"
        } else if self.counts.len() > COUNTS || !self.counts.is_sorted_by(|a, b| log(a) < log(b)) {
            "its counts are out of order"
        } else if !(self.targets.is_valid() && self.rules.is_valid()) {
            "a sample is none"
        } else if self.entity.with_text(str::len) > ENTITY_BYTES
            || self.technique.as_ref().is_some_and(|t| t.len() > TEXT_BYTES)
        {
            "a name is too long"
        } else if self.handling().is_some_and(|h| *h == Handling::default()) {
            "it was handled by nobody"
        } else if self.handling().and_then(|h| h.assignee.get()).is_some_and(too_long) {
            "the name of who works on it is too long"
        } else {
            return Ok(());
        };
        Err(Error::Invalid { id, what })
    }

    /// Merges another record of the same finding and returns whether anything changed.
    ///
    /// # Errors
    /// Returns [`Error::IdMismatch`] and changes nothing if the ids differ.
    pub fn join(&mut self, other: &Self) -> Result<bool, Error> {
        if self.id != other.id {
            return Err(Error::Foreign { id: other.id });
        }
        let mut changed = greatest(&mut self.technique, &other.technique);
        changed |= greatest(&mut self.severity, &other.severity);
        changed |= greatest(&mut self.last_seen, &other.last_seen);
        if other.first_seen < self.first_seen {
            (self.first_seen, changed) = (other.first_seen, true);
        }
        if other.score > self.score {
            (self.score, changed) = (other.score, true);
        }
        let voters = self.voters | other.voters;
        changed |= std::mem::replace(&mut self.voters, voters) != voters;
        changed |= self.targets.join(&other.targets);
        changed |= self.rules.join(&other.rules);
        changed |= other.counts.iter().fold(false, |any, count| {
            let known = self.counts.iter_mut().find(|known| log(known) == log(count));
            if let Some(known) = known.filter(|_| is_live(Mutant::CountsAreAdded)) {
                known.verdicts += count.verdicts;
                return true;
            }
            self.count(*count) | any
        });
        if let Some(theirs) = &other.handling {
            changed |= self.handle(theirs);
        }
        Ok(changed)
    }

    /// Merges a log's counter if it is further ahead than the current one, and returns whether it
    /// did.
    pub fn count(&mut self, count: Count) -> bool {
        match self.counts.binary_search_by(|c| log(c).cmp(&log(&count))) {
            Ok(at) => {
                let known = &mut self.counts[at];
                let farther = (count.offset, count.verdicts) > (known.offset, known.verdicts);
                if farther {
                    *known = count;
                }
                farther
            }
            // Evict the greatest keys, so that the result does not depend on the merge order.
            Err(at) if at < COUNTS => {
                self.counts.truncate(COUNTS - 1);
                self.counts.reserve_exact(1);
                self.counts.insert(at, count);
                true
            }
            Err(_) => false,
        }
    }

    /// Returns the canonical encoding, which is equal for equal records.
    ///
    /// # Errors
    /// Returns [`Error::Codec`] if encoding fails.
    pub fn encode(&self) -> Result<Vec<u8>, Error> {
        // Most records are smaller. Growing the buffer incrementally would dominate the cost.
        let mut bytes = Vec::with_capacity(256);
        codec::encode_into(FORMAT, self, &mut bytes)?;
        Ok(bytes)
    }

    /// Decodes and validates a record.
    ///
    /// # Errors
    /// Returns an [`Error`] if the bytes are corrupt or the record is invalid.
    pub fn decode(bytes: &[u8]) -> Result<Self, Error> {
        let record: Self = codec::decode(FORMAT, bytes)?;
        record.check(None)?;
        Ok(record)
    }
}

fn too_long(assignee: &Option<Text>) -> bool {
    assignee.as_ref().is_some_and(|name| name.len() > ASSIGNEE_BYTES)
}

/// Returns the key of the log that a counter belongs to.
const fn log(count: &Count) -> (u64, u64) {
    (count.source, count.segment)
}

fn greatest<T: Ord + Clone>(mine: &mut T, theirs: &T) -> bool {
    let greater = *theirs > *mine;
    if greater {
        mine.clone_from(theirs);
    }
    greater
}
