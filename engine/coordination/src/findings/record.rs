//! The CRDT for one finding. Every field has a join, so the result does not depend on the merge
//! order.
//!
//! For each triage field, the write with the latest stamp wins. Verdicts are counted per source and
//! *segment*, here a part of a log such as one file, and tied to an offset, so rereading counts
//! nothing twice.

use super::counts::{self, MAX_COUNTS, SourceCount, log_key};
use super::limits::{MAX_ASSIGNEE_BYTES, MAX_ENTITY_BYTES, MAX_TEXT_BYTES};
use super::sample::{TextSample, truncate};
use super::triage::{TriageState, TriageStatus};
use crate::clock::{Stamp, StampTooFarAhead};
use domain::entity::Entity;
use domain::findings::{ACCOUNT_PREFIX, Indicators};
use domain::mutants::{Mutant, is_live};
use domain::quota::QuotaHolder;
use domain::{
    Classification, DetectorKind, Finding, FindingClass, FindingId, Severity, Text, Timestamp,
    codec,
};
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::collections::BTreeMap;

const FORMAT: u8 = 1;

/// The time for which events may still be in flight when a finding is closed, in seconds.
const REOPEN_GRACE_SECS: f64 = 60.0;

/// The reason why a record or an update was rejected.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("finding {id} has the ID of another finding (different entity, class or hour)")]
    IdMismatch { id: FindingId },
    #[error("invalid finding {id}: {reason}")]
    Invalid { id: FindingId, reason: &'static str },
    #[error("finding {id} not found on this node")]
    Unknown { id: FindingId },
    #[error(transparent)]
    Ahead(#[from] StampTooFarAhead),
    #[error(transparent)]
    Codec(#[from] codec::Error),
}

/// The replicated state of one finding.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ReplicatedFinding {
    /// Derived from the entity, class and hour.
    pub id: FindingId,
    pub entity: Entity,
    pub class: FindingClass,
    /// The lexicographically greatest ATT&CK technique reported, so that all nodes pick the same.
    pub technique: Option<Text>,
    /// The highest severity of any verdict.
    pub severity: Severity,
    /// The highest score of any verdict; never negative.
    pub score: f32,
    /// Event time of the first verdict.
    pub first_seen: Timestamp,
    /// Event time of the last verdict.
    pub last_seen: Timestamp,
    /// A bit set of the detectors that flagged any event, by catalog number. The highest bit marks
    /// [untrusted](Self::is_untrusted) evidence.
    pub voters: u16,
    /// The victims or counterparts.
    pub targets: TextSample,
    pub rules: TextSample,
    /// Sorted by source and segment.
    counts: Vec<SourceCount>,
    /// Boxed and optional, because most findings are never triaged.
    #[serde(rename = "handling")]
    triage: Option<Box<TriageState>>,
}

impl From<ReplicatedFinding> for Cow<'_, ReplicatedFinding> {
    fn from(record: ReplicatedFinding) -> Self {
        Cow::Owned(record)
    }
}

impl<'a> From<&'a ReplicatedFinding> for Cow<'a, ReplicatedFinding> {
    fn from(record: &'a ReplicatedFinding) -> Self {
        Cow::Borrowed(record)
    }
}

/// The bit in [`ReplicatedFinding::voters`] that marks untrusted evidence. It thus reaches each
/// node together with the severity that it qualifies, and nodes of every release merge it.
const UNTRUSTED_BIT: u16 = 1 << 15;

/// Returns a detector's bit in [`ReplicatedFinding::voters`].
pub const fn detector_bit(detector: DetectorKind) -> u16 {
    1 << detector as u16
}

/// Keeps a bounded sample of a finding's targets or rules, without their counts.
fn to_sample(indicators: &Indicators) -> TextSample {
    let mut sample = TextSample::default();
    for text in indicators.counts.keys() {
        sample.add(&truncate(text));
    }
    sample
}

/// Counts each sampled text once. The overflow estimates the texts that the sample left out.
fn to_indicators(sample: &TextSample) -> Indicators {
    Indicators {
        counts: sample.iter().map(|text| (text.clone(), 1)).collect(),
        overflow: sample.distinct().saturating_sub(sample.iter().count() as u64),
    }
}

impl ReplicatedFinding {
    /// Creates the record of a finding whose verdicts all came from one log, up to `count.offset`.
    pub fn from_finding(finding: &Finding, count: SourceCount) -> Self {
        let voters = finding
            .voters
            .iter()
            .filter(|(_, votes)| **votes > 0)
            .fold(0, |bits, (detector, _)| bits | detector_bit(*detector));

        Self {
            id: finding.id,
            entity: finding.entity.clone(),
            class: finding.class,
            technique: finding.technique.as_ref().map(truncate),
            severity: finding.severity,
            // This also replaces NaN and -0.0, which validation would reject.
            score: if finding.score > 0.0 { finding.score } else { 0.0 },
            first_seen: finding.first_seen,
            last_seen: finding.last_seen,
            voters: voters | if finding.is_untrusted() { UNTRUSTED_BIT } else { 0 },
            targets: to_sample(&finding.targets),
            rules: to_sample(&finding.rules),
            counts: vec![count],
            triage: None,
        }
    }

    /// Converts the record to the form that incidents use. Records have no counts per target, rule
    /// or detector, so each counts once.
    pub fn to_finding(&self) -> Finding {
        let voted = DetectorKind::ALL.into_iter().filter(|detector| self.has_voted(*detector));
        Finding {
            id: self.id,
            entity: self.entity.clone(),
            class: self.class,
            technique: self.technique.clone(),
            severity: self.effective_severity(),
            score: self.score,
            first_seen: self.first_seen,
            last_seen: self.last_seen,
            count: self.verdicts(),
            targets: to_indicators(&self.targets),
            rules: to_indicators(&self.rules),
            voters: voted.map(|detector| (detector, 1)).collect(),
            missing: BTreeMap::new(),
            labels: Indicators::default(),
        }
    }

    /// See [`Finding::is_untrusted`].
    pub const fn is_untrusted(&self) -> bool {
        self.voters & UNTRUSTED_BIT != 0
    }

    const fn has_voted(&self, detector: DetectorKind) -> bool {
        self.voters & detector_bit(detector) != 0
    }

    /// Returns the name of the activity; see [`Finding::name`].
    pub fn name(&self) -> &'static str {
        // Without a matching rule, the models only know that the activity is unusual. It then gets
        // a tentative name, such as `Possible network scan`.
        let is_suggested =
            |detector: DetectorKind| self.has_voted(detector) && detector.suggests_class();
        if DetectorKind::ALL.into_iter().any(is_suggested) && self.rules.distinct() == 0 {
            self.class.hypothesis()
        } else {
            self.class.title_with(self.technique.as_deref())
        }
    }

    /// Returns [`Self::name`] as people see it.
    pub fn display_name(&self) -> &'static str {
        self.to_finding().display_name()
    }

    pub fn verdicts(&self) -> u64 {
        counts::total(&self.counts)
    }

    /// Returns each source with the number of verdicts that it contributed.
    pub fn verdicts_by_source(&self) -> impl Iterator<Item = (u64, u64)> {
        let sources = self.counts.chunk_by(|a, b| a.source == b.source);
        sources.map(|source| (source[0].source, counts::total(source)))
    }

    /// Returns the quota share that the record counts toward: its first source, class and severity.
    pub(super) fn holder(&self) -> QuotaHolder {
        let source = self.counts.first().map_or(0, |count| count.source);
        QuotaHolder::new(source, self.class, self.severity)
    }

    /// Returns the counters, sorted by source and segment.
    pub fn counts(&self) -> &[SourceCount] {
        &self.counts
    }

    /// Returns the record without triage, and with source IDs that are specific to `origin`. Its
    /// counts then cannot replace those of a log with the same name elsewhere.
    /// The cluster applies this to the findings that an edge node reports.
    #[must_use]
    pub fn reported_by(mut self, origin: u64) -> Self {
        for count in &mut self.counts {
            count.source = domain::entropy::mix64(count.source ^ origin);
        }
        self.counts.sort_unstable();
        Self { triage: None, ..self }
    }

    pub fn triage(&self) -> Option<&TriageState> {
        self.triage.as_deref()
    }

    /// Returns the stamp of the last triage update.
    pub fn last_triaged(&self) -> Option<Stamp> {
        self.triage()?.last_stamp()
    }

    pub fn status(&self) -> TriageStatus {
        self.triage().and_then(|triage| triage.status.get()).copied().unwrap_or(TriageStatus::Open)
    }

    pub fn classification(&self) -> Option<Classification> {
        self.triage()?.classification.get().copied().flatten()
    }

    /// Returns whether the finding is closed but has had events since. A false positive is exempt.
    pub fn needs_reopening(&self) -> bool {
        let closed = self.triage().and_then(|triage| triage.status.stamp());
        self.status() == TriageStatus::Closed
            && self.classification() != Some(Classification::FalsePositive)
            && closed.is_some_and(|at| self.last_seen.since(at.wall) > REOPEN_GRACE_SECS)
    }

    /// Returns the analyst's severity override, or else the severity of the verdicts. After new
    /// evidence, an override can only raise the severity.
    pub fn effective_severity(&self) -> Severity {
        let Some(triage) = self.triage() else { return self.severity };
        let chosen = triage.severity.get().copied().flatten().unwrap_or(self.severity);
        triage.current_severity().unwrap_or(chosen.max(self.severity))
    }

    /// Returns the accounts and hosts that the attacker has reached. A Low finding has none,
    /// because administrators reach new hosts all day.
    pub fn victims(&self) -> impl Iterator<Item = &Text> {
        self.targets.iter().filter(|target| {
            self.severity >= Severity::Medium
                && (self.class == FindingClass::LateralMovement
                    || target.starts_with(ACCOUNT_PREFIX))
        })
    }

    /// Returns the writes that take back this record's triage, if `other` has evidence that its
    /// analyst could not see: a higher severity or a new victim.
    fn reopening_by(&self, other: &Self) -> Option<TriageState> {
        let triage = self.triage().filter(|_| !is_live(Mutant::ClosingHidesRise))?;
        // `targets` is a bounded sample. A victim for which it has no room is never stored, and
        // would reopen the finding after every closing, so only one that it accepts is new.
        let is_new = |victim| self.targets.accepts(victim);
        // A record with the same triage stems from the version that the analyst saw. An extra
        // victim in it is one that has been erased here but not there yet, and is no new evidence.
        let has_new_victim = other.triage() != Some(triage) && other.victims().any(is_new);

        (other.severity > self.severity || has_new_victim).then(|| triage.reopening())
    }

    /// Merges triage state and returns whether anything changed.
    pub fn merge_triage(&mut self, triage: &TriageState) -> bool {
        // Never store an empty state: it must hash the same as `None`.
        *triage != TriageState::default() && self.triage.get_or_insert_default().join(triage)
    }

    pub(super) fn close(&mut self, stamp: Stamp) {
        self.triage.get_or_insert_default().status.set(TriageStatus::Closed, stamp);
    }

    /// Restamps the status to just after `floor`, so that garbage collection keeps the record.
    pub(super) fn lift(&mut self, floor: Timestamp) {
        if let Some(triage) = &mut self.triage {
            triage.lift(floor);
        }
    }

    fn id_inputs(&self) -> (&Entity, FindingClass, i64) {
        (&self.entity, self.class, self.first_seen.hour())
    }

    /// Validates an untrusted record. `existing` is an already validated record with the same id.
    pub(super) fn validate(&self, existing: Option<&Self>) -> Result<(), Error> {
        let id = self.id;
        // Comparing the id's inputs is cheaper than hashing them.
        let (entity, class, hour) = self.id_inputs();
        let matches_existing =
            existing.is_some_and(|existing| existing.id_inputs() == (entity, class, hour));
        if !matches_existing && FindingId::new(entity, class, hour) != id {
            return Err(Error::IdMismatch { id });
        }

        match self.first_defect() {
            Some(reason) => Err(Error::Invalid { id, reason }),
            None => Ok(()),
        }
    }

    /// Describes the first field that is malformed or exceeds its limit.
    fn first_defect(&self) -> Option<&'static str> {
        if !self.score.is_finite() || self.score.is_sign_negative() {
            return Some("score is negative or not finite");
        }
        if self.last_seen < self.first_seen || self.last_seen.hour() != self.first_seen.hour() {
            return Some("last seen is before first seen or in another hour");
        }
        if self.counts.len() > MAX_COUNTS
            || !self.counts.is_sorted_by(|a, b| log_key(a) < log_key(b))
        {
            return Some("its event counts per source are out of order or exceed the limit");
        }
        if !self.targets.is_valid() || !self.rules.is_valid() {
            return Some("its list of targets or rules is malformed");
        }
        if self.entity.with_text(str::len) > MAX_ENTITY_BYTES
            || self.technique.as_ref().is_some_and(|technique| technique.len() > MAX_TEXT_BYTES)
        {
            return Some("entity or technique is too long");
        }

        let triage = self.triage()?;
        if *triage == TriageState::default() {
            return Some("triage state is empty");
        }
        if triage.assignee.get().is_some_and(is_too_long) {
            return Some("assignee is too long");
        }
        None
    }

    /// Merges another record with the same id and returns whether anything changed.
    pub fn join(&mut self, other: &Self) -> Result<bool, Error> {
        if self.id != other.id {
            return Err(Error::IdMismatch { id: other.id });
        }

        // Reopen first, while it is still known which evidence each side had.
        let mut changed = false;
        for writes in [self.reopening_by(other), other.reopening_by(self)].iter().flatten() {
            changed |= self.merge_triage(writes);
        }

        changed |= merge_max(&mut self.technique, &other.technique);
        changed |= merge_max(&mut self.severity, &other.severity);
        changed |= merge_max(&mut self.last_seen, &other.last_seen);
        if other.first_seen < self.first_seen {
            self.first_seen = other.first_seen;
            changed = true;
        }
        if other.score > self.score {
            self.score = other.score;
            changed = true;
        }

        let voters = self.voters | other.voters;
        changed |= std::mem::replace(&mut self.voters, voters) != voters;
        changed |= self.targets.join(&other.targets);
        changed |= self.rules.join(&other.rules);

        for count in &other.counts {
            if is_live(Mutant::CountsAreAdded)
                && let Some(existing) =
                    self.counts.iter_mut().find(|existing| log_key(existing) == log_key(count))
            {
                existing.verdicts += count.verdicts;
                changed = true;
            } else {
                changed |= self.merge_count(*count);
            }
        }

        if let Some(theirs) = &other.triage {
            changed |= self.merge_triage(theirs);
        }
        Ok(changed)
    }

    /// Merges a log's counter if it is ahead of the current one, and returns whether it was.
    pub fn merge_count(&mut self, count: SourceCount) -> bool {
        counts::merge(&mut self.counts, count)
    }

    /// Returns the canonical encoding, which is equal for equal records.
    pub fn encode(&self) -> Result<Vec<u8>, Error> {
        // Most records are smaller. Growing the buffer incrementally would dominate the cost.
        let mut bytes = Vec::with_capacity(256);
        codec::encode_into(FORMAT, self, &mut bytes)?;
        Ok(bytes)
    }

    /// Decodes and validates a record.
    pub fn decode(bytes: &[u8]) -> Result<Self, Error> {
        let record: Self = codec::decode(FORMAT, bytes)?;
        record.validate(None)?;
        Ok(record)
    }
}

fn is_too_long(assignee: &Option<Text>) -> bool {
    assignee.as_ref().is_some_and(|name| name.len() > MAX_ASSIGNEE_BYTES)
}

fn merge_max<T: Ord + Clone>(mine: &mut T, theirs: &T) -> bool {
    let greater = *theirs > *mine;
    if greater {
        mine.clone_from(theirs);
    }
    greater
}
