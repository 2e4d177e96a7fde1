//! Connects verdicts with their [activities], and weighs their rules as evidence.
//!
//! A match of a dual-use rule is at most Medium in its finding, and Low if it is routine. The
//! finding's filing keeps its full level, which the incident uses if the activity is confirmed.

use super::timeline::describe;
use super::{FinalizedBatch, ShardVerdict, VerdictProcessor};
use crate::ensemble::{finalize_verdict, min_rule_severity};
use activities::{Activities, Evidence, FiledTerm, Placement, Routines, SavedEntry};
use domain::activity::{Action, ActivityId, Observation, Trace, Weight};
use domain::event::AuthOutcome;
use domain::terms::{TermKind, TermRank};
use domain::{
    Body, Event, EventBatch, FindingId, MemoryBudget, RuleHit, Severity, SiteId, Verdict, codec,
};
use features::state::{StateEntry, StateKind};
use rules::Intent;

/// Returns the level from which a rule that declares no intent counts as hostile. Many community
/// rules of level High also match ordinary work, but such a match on a logon is a break-in.
fn hostile_level(event: &Event) -> Severity {
    match &event.body {
        Body::Authentication(logon) if logon.outcome == AuthOutcome::Success => Severity::High,
        _ => Severity::Critical,
    }
}

/// The weight of a verdict as evidence against its activity.
pub(super) struct WeighedVerdict {
    /// The verdict as its finding shows it, if that is less severe.
    pub lowered: Option<Verdict>,
    full_severity: Severity,
    weight: Weight,
}

/// A process start on Windows, unless the rules have already confirmed its activity as serious. The
/// story of such an activity shows its commands anyway.
#[derive(Clone, Debug)]
pub struct PlacedStart {
    /// The index of the event in the batch, which may join several.
    pub index: u32,
    pub trace: Trace,
    /// The activity that has become part of this start's.
    pub merged: Option<ActivityId>,
}

impl VerdictProcessor {
    #[inline]
    pub(super) fn is_undecided_start(&self, site: SiteId, event: &Event, trace: &Trace) -> bool {
        matches!(trace.action, Action::Command { .. })
            && event.origin.product == "windows"
            && !(trace.is_confirmed && self.activities.is_serious(site, trace.activity))
    }

    /// Sizes the tables of activities and routines, which must still be empty.
    pub fn limit_memory(&mut self, memory: MemoryBudget) {
        self.activities = Activities::within(memory);
        self.routines = Routines::within(memory);
    }

    /// Finds the activity of a row. If the log lacks the start of its parent, the hostile rules
    /// that match the parent are added to the row's verdict.
    #[inline]
    pub(super) fn place(&mut self, row: u32, scored: &mut ShardVerdict) -> Option<Placement> {
        let ShardVerdict { features, position, verdict, .. } = scored;
        let event = &features.batch.events[row as usize];
        let mut placement = self.activities.place(features.batch.site, event, &verdict.rules)?;
        let Some(parent) = placement.unlogged_parent.take() else { return Some(placement) };

        let mut hits = self.rules.judge_parent(&parent);
        hits.retain(|hit| verdict.rules.iter().all(|own| own.id != hit.id));
        if hits.is_empty() {
            return Some(placement);
        }

        for (name, _) in hits.iter_mut().flat_map(|hit| &mut hit.fields) {
            name.insert_str(0, "Parent");
        }
        verdict.rules.extend(hits);
        let min_severity = min_rule_severity(event, &features.windows[*position as usize]);
        finalize_verdict(verdict, self.threshold(features, event.class()), min_severity);
        Some(placement)
    }

    /// Returns the weight of a hit, and learns routines from it unless it may be an attacker's.
    fn weigh_hit(
        &mut self,
        site: SiteId,
        event: &Event,
        hit: &RuleHit,
        is_confirmed: bool,
    ) -> (Weight, Severity) {
        match self.rules.intent(hit, event) {
            Some(Intent::Hostile) => (Weight::Hostile, hit.severity),
            None if hit.severity >= hostile_level(event) => (Weight::Hostile, hit.severity),
            None => (Weight::Unusual, hit.severity),
            Some(Intent::DualUse) => {
                let is_usual = self.routines.is_usual(site, event, &hit.id);
                if !is_confirmed && !event.is_untrusted() {
                    self.routines.learn(site, event, &hit.id);
                }
                if is_usual {
                    (Weight::Routine, hit.severity.min(Severity::Low))
                } else {
                    (Weight::Unusual, hit.severity.min(Severity::Medium))
                }
            }
        }
    }

    /// Weighs the rules of a flagged verdict. Returns `None` if no rule has flagged it.
    #[inline]
    pub(super) fn weigh(
        &mut self,
        scored: &ShardVerdict,
        verdict: &Verdict,
        placement: Option<&Placement>,
    ) -> Option<WeighedVerdict> {
        if !verdict.flagged {
            return None;
        }
        let features = &scored.features;
        let event = &features.batch.events[verdict.event as usize];
        let is_confirmed = placement.is_some_and(Placement::is_confirmed);

        let mut strongest = None;
        let mut lowered: Option<Verdict> = None;
        for (index, hit) in verdict.rules.iter().enumerate() {
            if hit.severity < Severity::Low {
                continue;
            }
            let (weight, severity) = self.weigh_hit(features.batch.site, event, hit, is_confirmed);
            strongest = strongest.max(Some(weight));
            if severity < hit.severity {
                lower(&mut lowered.get_or_insert_with(|| verdict.clone()).rules[index], severity);
            }
        }

        if let Some(lowered) = &mut lowered {
            let min_severity =
                min_rule_severity(event, &features.windows[scored.position as usize]);
            lowered.severity = Severity::default();
            finalize_verdict(lowered, self.threshold(features, event.class()), min_severity);
        }
        Some(WeighedVerdict { lowered, full_severity: verdict.severity, weight: strongest? })
    }

    /// Records that a flagged event has joined `finding`, and returns its trace.
    #[inline]
    pub(super) fn add_evidence(
        &mut self,
        finding: Option<FindingId>,
        event: &Event,
        placement: Option<Placement>,
        weighed: Option<&WeighedVerdict>,
    ) -> Option<Trace> {
        let is_lowered = weighed.is_some_and(|weighed| weighed.lowered.is_some());
        if placement.is_none() && !is_lowered {
            return None;
        }

        let finding = self.aggregator.get(finding?)?;
        let evidence = weighed.map(|weighed| Evidence {
            finding: finding.id,
            class: finding.class,
            time: event.time,
            severity: weighed.full_severity,
            weight: weighed.weight,
        });
        if let Some(placement) = placement {
            return Some(self.activities.add_match(placement, evidence));
        }

        // The event has no known cause, but a hostile logon may still turn out to explain it.
        let Evidence { finding, time, severity, weight, .. } = evidence?;
        let text = Observation { activity: None, severity, weight, remote_start: None }.to_string();
        let rank = TermRank::new(severity, time);
        self.filer.add_term(&FiledTerm { finding, kind: TermKind::Activity, rank, text });
        None
    }

    pub(super) fn add_plain_step(&mut self, placement: Placement, batch: &EventBatch, row: u32) {
        self.activities.add_plain_step(placement, || describe(batch, row, &self.sources));
    }

    /// Files the terms, and publishes the related events, that a batch has given rise to.
    pub(super) fn publish_news(&mut self, finalized: &mut FinalizedBatch) {
        let news = self.activities.take_news();
        for term in &news.terms {
            self.filer.add_term(term);
        }
        for related in news.related {
            self.publish(related, self.wanted_matches.stored, finalized);
        }
    }

    /// Returns the activities and routines that have changed since the last call.
    pub fn take_changed_activities(&mut self) -> Vec<StateEntry> {
        let of_kind = |kind: StateKind| {
            move |SavedEntry { site, key, owner, bytes }| StateEntry {
                site,
                kind: kind as u8,
                key,
                owner,
                bytes,
            }
        };
        let activities = self.activities.take_changed().into_iter();
        let routines = self.routines.take_changed().into_iter();
        let routines = routines.map(of_kind(StateKind::Routine));
        activities.map(of_kind(StateKind::Activity)).chain(routines).collect()
    }

    /// Restores an entry from [`Self::take_changed_activities`].
    pub fn restore_activity(&mut self, entry: StateEntry) -> Result<(), codec::Error> {
        let StateEntry { site, kind, key, owner, bytes } = entry;
        let saved = SavedEntry { site, key, owner, bytes };
        if kind == StateKind::Routine as u8 {
            self.routines.restore(&saved)
        } else {
            self.activities.restore(&saved)
        }
    }
}

/// Lowers a hit, and notes its rule's level among its fields.
fn lower(hit: &mut RuleHit, severity: Severity) {
    let reason = if severity == Severity::Low { "routine" } else { "dual use" };
    let note = format!("from {} ({reason})", hit.severity.name());
    hit.fields.push(("lowered".into(), note.into()));
    hit.severity = severity;
}
