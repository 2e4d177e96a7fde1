//! Relates the steps that searches have found to those of the findings.

use crate::investigation::{FoundStep, Investigation, Visit};
use domain::Timestamp;
use domain::timeline::Step;
use identity::{local_name, may_be_same_host};
use std::collections::BTreeMap;

/// The steps of an investigation, if there is one.
#[derive(Default)]
pub struct FoundSteps<'a> {
    by_time: BTreeMap<Timestamp, Vec<&'a FoundStep>>,
    visits: &'a [Visit],
}

/// Returns whether two simultaneous steps differ only by a remark at the end of a summary.
fn is_same_event(one: &Step, other: &Step) -> bool {
    let extends = |long: &Step, short: &Step| {
        long.summary.strip_prefix(&short.summary).is_some_and(|rest| rest.starts_with(" ("))
    };
    extends(one, other) || extends(other, one)
}

impl<'a> FoundSteps<'a> {
    pub fn new(investigation: Option<&'a Investigation>) -> Self {
        let Some(Investigation { steps, visits, .. }) = investigation else {
            return Self::default();
        };
        let mut by_time = BTreeMap::<_, Vec<_>>::new();
        for step in steps {
            by_time.entry(step.first.time).or_default().push(step);
        }
        Self { by_time, visits }
    }

    pub fn is_empty(&self) -> bool {
        self.by_time.is_empty()
    }

    /// Returns the found step that begins with the event of `step`.
    pub fn of(&self, step: &Step) -> Option<&'a FoundStep> {
        let simultaneous = self.by_time.get(&step.time)?;
        let identical = simultaneous.iter().find(|found| found.first.summary == step.summary);
        identical
            .or_else(|| simultaneous.iter().find(|own| is_same_event(&own.first, step)))
            .copied()
    }

    /// Returns the first events of the found steps that are not among `known`.
    pub fn besides(&self, known: &[&Step]) -> Vec<&'a Step> {
        let told: Vec<&FoundStep> = known.iter().filter_map(|step| self.of(step)).collect();
        let is_new = |found: &&FoundStep| !told.iter().any(|own| std::ptr::eq(*own, *found));
        self.by_time.values().flatten().copied().filter(is_new).map(|found| &found.first).collect()
    }

    /// Returns whether an account made this step on a host after the intruder had logged off, and
    /// so is back with its owner.
    pub(super) fn is_outside_visits(&self, step: &Step) -> bool {
        let is_own = |visit: &&Visit| {
            !visit.host.is_empty()
                && may_be_same_host(&visit.host, &step.parties.host)
                && local_name(&visit.account) == local_name(&step.parties.account)
        };
        let mut begun = self.visits.iter().filter(is_own).filter(|own| own.from <= step.time);
        // A process that the intruder started may outlive the session.
        let has_cause = step.trace.as_ref().is_some_and(|trace| trace.process.is_some());
        !has_cause
            && step.parties.source.is_empty()
            && begun.clone().next().is_some()
            && begun.all(|visit| visit.until < step.time)
    }
}
