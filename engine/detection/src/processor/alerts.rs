//! Adds the alerts of the window models and the pretrained models to the findings of a finalized
//! batch.
//!
//! `batch` may join several original batches, and `finalized` describes one of them, whose events
//! are `finalized.span.rows`. Its `explained` rows are those of floods and of retried passwords.
//! The *aggregator* holds the open findings, the *filer* their filings, and the *tally* the totals.

use super::timeline::describe;
use super::{FinalizedBatch, VerdictProcessor};
use crate::aggregation::FindingSubject;
use domain::activity::Trace;
use domain::entity::Entity;
use domain::evidence::Selection;
use domain::exception::SuppressionCounts;
use domain::filing::WeakSignal;
use domain::timeline::{Cause, Match};
use domain::{CounterKind, EventBatch, EventClass, Example, FindingClass, FindingId, Text};

/// An alert of a model that looks at more than one event.
#[derive(Clone, Debug, PartialEq)]
pub struct ModelAlert {
    /// The entity that the finding is about.
    pub entity: Entity,
    pub class: FindingClass,
    /// The verdict, with the record of the event that raised it. `source` is not set.
    pub example: Example,
    /// Whether it shows a new destination or command, and is worth keeping as another example.
    pub is_notable: bool,
    pub trace: Option<Trace>,
}

impl ModelAlert {
    pub const fn new(entity: Entity, class: FindingClass, example: Example) -> Self {
        Self { entity, class, example, is_notable: false, trace: None }
    }
}

impl VerdictProcessor {
    /// Records a score just below the alert threshold, from the event at `index` of `batch`. `row`
    /// is as in [`Self::add_alert`], and the signal is dropped in the same cases as an alert.
    pub fn add_weak_signal(
        &mut self,
        batch: &EventBatch,
        index: u32,
        row: Option<u32>,
        signal: WeakSignal,
        finalized: &FinalizedBatch,
    ) {
        let event = &batch.events[index as usize];
        if !finalized.is_explained(row)
            && self.exceptions.covering_models(event, batch.raw(event), &signal.entity).is_none()
        {
            self.filer.add_signal(batch.site, signal);
        }
    }

    /// Reports an alert on an event of `batch`, unless an exception covers the models there. It is
    /// also dropped if the event is part of a flood or a device's retry of an old password, which
    /// have their own findings.
    ///
    /// `row` is the event's place among `finalized.span.rows`, or `None` if it was in an earlier
    /// batch.
    pub fn add_alert(
        &mut self,
        batch: &EventBatch,
        row: Option<u32>,
        alert: ModelAlert,
        finalized: &mut FinalizedBatch,
    ) {
        let index = alert.example.verdict.event;
        let event = &batch.events[index as usize];
        if finalized.is_explained(row) {
            return;
        }
        if let Some(id) = self.exceptions.covering_models(event, batch.raw(event), &alert.entity) {
            let hidden = SuppressionCounts { verdicts: 1, partly: 0, last: event.time };
            finalized.hidden.entry(id).or_default().add(&hidden);
            self.tally.hidden.entry(id).or_default().add(&hidden);
            self.tally.hidden_verdicts += 1;
            return;
        }

        // Stored rows count from the start of the original batch.
        let row = row.map(|row| row - finalized.span.rows.start);
        let own_id = FindingId::new(&alert.entity, alert.class, event.time.hour());
        // The event's own verdict may already have added it to this finding.
        let is_member = row.is_some_and(|row| finalized.aggregated.contains(&(own_id, row)));
        let row = row.or_else(|| finalized.spare_row());
        let id = if is_member {
            self.aggregator.add_votes(own_id, &alert.example.verdict);
            own_id
        } else {
            let Some(id) = self.count_alert(batch, row, &alert, finalized) else { return };
            id
        };

        let ModelAlert { mut example, is_notable, trace, .. } = alert;
        if let Some(finding) = self.aggregator.get(id) {
            self.filer.add(batch.site, finding, event, &example.verdict);
        }
        let is_window = example.class == EventClass::Window;
        if is_window || !is_member {
            let matched = Match {
                finding: Some(id),
                causes: Cause::all_of(&example.verdict, true),
                is_window,
                summary: example.summary.clone(),
                trace: trace.map(Box::new),
                ..describe(batch, index, &self.sources)
            };
            self.publish(matched, self.wanted_matches.stored, finalized);
        }

        // A finding keeps a limited number of examples.
        let coverage = self.examples.entry(id).or_default();
        let verdict = &example.verdict;
        let selection =
            if is_notable { coverage.select_notable(verdict) } else { coverage.select(verdict) };
        self.lost_examples += u64::from(selection == Selection::LimitReached);
        if selection == Selection::Keep {
            example.verdict.event = row.unwrap_or_default();
            example.source =
                self.sources.get(batch.source_of(index)).as_deref().unwrap_or("?").into();
            finalized.examples.push((id, example));
        }
    }

    /// Counts an alert at `row` of the original batch, and returns its finding if there is room.
    fn count_alert(
        &mut self,
        batch: &EventBatch,
        row: Option<u32>,
        alert: &ModelAlert,
        finalized: &mut FinalizedBatch,
    ) -> Option<FindingId> {
        let ModelAlert { entity, class, example: Example { verdict, .. }, .. } = alert;
        let event = &batch.events[verdict.event as usize];
        let hour = event.time.hour();

        // An alert has no count of repeats. The aggregator may choose a finding that stands for
        // many sources.
        let technique = class.technique().map(Text::from);
        let subject = FindingSubject { entity: entity.clone(), class: *class, technique };
        let source = batch.source_of(verdict.event);
        let outcome = self.aggregator.add_as(subject, source, event, verdict, 0);
        let id = finalized.record_outcome(outcome, hour, *class)?;

        let Some(row) = row else {
            finalized.late_hits.push(id);
            return Some(id);
        };
        finalized.aggregated.push((id, row));
        // Count the event as flagged, unless its own verdict already was.
        if let Err(index) = finalized.flagged.binary_search(&row) {
            finalized.flagged.insert(index, row);
            finalized.count(hour, CounterKind::Attacks(*class));
            self.tally.add_flagged(event, verdict);
        }
        Some(id)
    }
}

impl FinalizedBatch {
    fn is_explained(&self, row: Option<u32>) -> bool {
        row.is_some_and(|row| self.explained.contains(&(row - self.span.rows.start)))
    }

    /// Returns a row in whose place an event of an earlier batch can be counted, if there is any.
    /// A cluster counts each verdict at an offset of the request, so that a retry adds none.
    fn spare_row(&self) -> Option<u32> {
        let mut rows = 0..self.span.rows.len() as u32;
        rows.clone().find(|row| self.flagged.binary_search(row).is_err()).or_else(|| rows.next())
    }
}
