//! Applies erasures to findings and to what belongs to them.
//!
//! A legal hold on another name in the same record overrides an erasure. The erasures *reach* a
//! time if any of them can cover data of that time or later.

use crate::{Erasures, UNDATED};
use domain::entity::Entity;
use domain::{Example, Filing, Finding, Label, Text, Timestamp};

const MICROS_PER_HOUR: i64 = 3_600_000_000;

/// Returns the texts of an example that may contain a name.
fn texts(example: &Example) -> impl Iterator<Item = &str> {
    let fields = example.verdict.rules.iter().flat_map(|rule| &rule.fields).map(|(_, value)| value);
    let observed = example.contributions.iter().map(|contribution| &contribution.observed);
    let details = fields.chain(observed).chain(example.context.values()).map(Text::as_str);
    [&*example.raw, &example.summary].into_iter().chain(details)
}

impl Erasures {
    /// Returns the time at which erasures are tested against a finding: the start of its hour.
    /// Replicas may differ in `first_seen`, but not in the hour, so all decide alike.
    pub const fn finding_time(first_seen: Timestamp) -> Timestamp {
        Timestamp::from_micros(first_seen.hour().saturating_mul(MICROS_PER_HOUR))
    }

    /// Returns whether a finding is about an erased subject, and must be deleted.
    pub fn covers_finding<'a>(
        &self,
        entity: &Entity,
        mut targets: impl Iterator<Item = &'a Text>,
        first_seen: Timestamp,
    ) -> bool {
        let time = Self::finding_time(first_seen);
        self.reaches(time)
            && entity.with_text(|name| self.covers([name], time))
            && !targets.any(|target| self.is_held(target))
    }

    /// Returns whether a target must be removed from a finding about someone else.
    pub fn covers_target(&self, entity: &Entity, target: &str, first_seen: Timestamp) -> bool {
        self.covers([target], Self::finding_time(first_seen))
            && !entity.with_text(|name| self.is_held(name))
    }

    /// Removes erased targets from a finding. Returns `false` if all of it must be deleted.
    pub fn filter_finding(&self, finding: &mut Finding) -> bool {
        let Finding { entity, targets, first_seen, .. } = finding;
        let is_kept = !self.covers_finding(entity, targets.counts.keys(), *first_seen);
        targets.counts.retain(|target, _| !self.covers_target(entity, target, *first_seen));
        is_kept
    }

    pub fn covers_example(&self, example: &Example) -> bool {
        self.covers(texts(example), example.time)
    }

    /// Returns whether an example must outlive its erased finding.
    pub fn holds_example(&self, example: &Example) -> bool {
        texts(example).any(|text| self.is_held(text))
    }

    pub fn filter_label(&self, label: &mut Label) {
        label.examples.retain(|example| !self.covers_example(example));
    }

    /// Removes erased names from a filing. Its terms have no time, so they are always removed.
    ///
    /// A filing holds the names by which a finding is searched.
    pub fn filter_filing(&self, filing: &mut Filing) {
        // Every erasure reaches this time, so this tests whether there is any.
        if !self.reaches(UNDATED) {
            return;
        }

        filing.host_name.take_if(|(time, name)| self.covers([&*name], *time));
        filing.victim.take_if(|(_, host)| self.covers([host.to_string()], UNDATED));
        // A signal is treated as a finding without targets.
        filing
            .signal
            .take_if(|signal| self.covers_finding(&signal.entity, [].into_iter(), signal.time));
        filing.terms.retain(|text| !self.covers([text], UNDATED));
    }
}
