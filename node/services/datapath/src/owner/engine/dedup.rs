//! Deduplicates events that a sender retries after a lost response, and records that a source
//! delivers twice.
//!
//! Findings count their verdicts by range, so that two owners who analyze the same range do not
//! count it twice. A range that contains another replaces it, so an owner may only report ranges
//! within its tenure.

use super::sources::Tenure;
use super::{DispatchLoop, Error};
use crate::analytics::inspection::SCORED_SUFFIX;
use crate::protocol::message::{CopiedBatch, Durability, OwnerBatch, SiteTarget, VerdictCopies};
use crate::recovery::finding_counts::CountScope;
use crate::recovery::job::Assignment;
use domain::entity::Entity;
use domain::mutants::{Mutant, is_live};
use domain::{Body, Event, FindingClass, FindingId, SiteId, Text};
use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::atomic::Ordering;

/// The entities and hours of the findings that may contain a request's retried events.
#[derive(Default)]
struct Retried(BTreeSet<(Entity, i64)>);

impl Retried {
    fn add(&mut self, event: &Event) {
        let user = event.user.clone().map(Entity::User);
        for entity in [event.entity(), event.actor()].into_iter().chain(user) {
            self.0.insert((entity, event.time.hour()));
        }
    }
}

impl DispatchLoop {
    /// Returns the offset up to which a source's events were dispatched for a slice.
    fn dispatched_offset(&self, source: &str, slice: u32) -> u64 {
        let ends = self.sources.get(source).map(|source| &source.ends);
        ends.and_then(|ends| ends.get(&slice)).copied().unwrap_or_default()
    }

    /// Returns the offset from which a slice's events are neither in the ledger nor dispatched.
    fn first_new_offset(&self, source: &str, slice: u32) -> Result<u64, Error> {
        let stored = self.deps.ledger.end(slice, source)?;
        Ok(stored.max(self.dispatched_offset(source, slice)))
    }

    /// Returns whether any of the events were already dispatched but have no durable verdict yet.
    pub(super) fn is_in_flight(
        &self,
        source: &str,
        slice: u32,
        batches: &[OwnerBatch],
    ) -> Result<bool, Error> {
        let dispatched = self.dispatched_offset(source, slice);
        let mut events = batches.iter().flat_map(|batch| &batch.events);
        let is_retry = events.any(|event| event.position.offset < dispatched);
        Ok(is_retry && self.deps.ledger.end(slice, source)? < dispatched)
    }

    /// Extends this node's tenure by a range that is about to be dispatched, or begins a new one.
    ///
    /// Returns the scope in which findings count the range, or `None` if it has nothing new or if
    /// they use cumulative counters instead of ranges.
    pub(super) fn count_scope(
        &mut self,
        work: &Assignment,
        source: &str,
        range: &Range<u64>,
    ) -> Result<Option<CountScope>, Error> {
        let view = &self.deps.view;
        let Some((layout, index)) = &work.part else { return Ok(None) };
        // A single owner needs no ranges, and it may be an edge node whose hub cannot merge them.
        let is_only_owner = !layout.is_divided() && view.peers().is_empty();
        if is_only_owner || is_live(Mutant::CountsIgnoreTakeover) {
            return Ok(None);
        }

        let first_new = range.start.max(self.first_new_offset(source, work.target.slice)?);
        if first_new >= range.end {
            return Ok(None);
        }
        let Some(state) = self.sources.get_mut(source) else { return Ok(None) };

        let part = layout.part(*index);
        let is_completion = work.begun_elsewhere.contains(source);
        let continues = |tenure: &&Tenure| {
            // A part gets no message for a range without its events, so a gap need not end the
            // tenure. While the epoch lasts and the region is not cut off, no other node can have
            // analyzed the part's events in that gap.
            let is_gap_empty =
                layout.is_divided() && tenure.epoch == work.epoch && !view.is_detached();
            tenure.part == part && !is_completion && (first_new <= tenure.end || is_gap_empty)
        };
        let start = match state.tenures.get(&work.target.workload).filter(continues) {
            Some(tenure) => tenure.start,
            // A range that completes the work of another layout starts one position late. With the
            // same start, it would be taken to repeat that layout's events, not add to them.
            None => first_new + u64::from(is_completion),
        };

        let tenure = Tenure { part, epoch: work.epoch, start, end: range.end };
        state.tenures.insert(work.target.workload, tenure);
        Ok(Some(CountScope { part, tenure_start: start, request_start: work.start_of(source) }))
    }

    /// Removes events that were already analyzed. Returns the ledger entries and findings of the
    /// retried ones for replication, because the retry may be due to a replication failure.
    pub(super) fn remove_duplicates(
        &mut self,
        SiteTarget { workload, slice, .. }: SiteTarget,
        source: &Text,
        range: &Range<u64>,
        durability: Durability,
        batches: &mut Vec<OwnerBatch>,
    ) -> Result<VerdictCopies, Error> {
        let first_new = self.first_new_offset(source, slice)?;
        let recent = self.recent.entry(SiteId(workload as u16)).or_default();
        // A caller who asks for scores gets one for each record, however often it was sent.
        let keeps_repeats = source.ends_with(SCORED_SUFFIX);
        let mut retried = Retried::default();

        for batch in batches.iter_mut() {
            batch.events.retain(|event| {
                if event.position.offset < first_new {
                    if durability > Durability::Local {
                        retried.add(event);
                    }
                    return false;
                }

                let is_kept = recent.insert_sent(source, event) || keeps_repeats;
                if !is_kept {
                    self.repeats.fetch_add(1, Ordering::Relaxed);
                }
                is_kept
            });
        }
        batches.retain(|batch| !batch.events.is_empty());

        if let Some(state) = self.sources.get_mut(source).filter(|_| !batches.is_empty()) {
            state.ends.insert(slice, range.end);
        }
        self.earlier_verdicts(source, slice, range.start, retried)
    }

    /// Removes the copies of events that a part has already counted, as copies or as its own. Call
    /// it before the part's own events are dispatched, whose range ends at `own_end`.
    pub(super) fn remove_duplicate_copies(
        &mut self,
        target: SiteTarget,
        source: &Text,
        own_end: u64,
        batches: &mut Vec<CopiedBatch>,
    ) -> Result<(), Error> {
        let analyzed_end = self.first_new_offset(source, target.slice)?;
        let Some(state) = self.sources.get_mut(source) else { return Ok(()) };
        let counted_end = state.counted_ends.entry(target.workload).or_default();
        let first_new = analyzed_end.max(*counted_end);
        *counted_end = own_end.max(*counted_end);

        let recent = self.recent_copies.entry(SiteId(target.workload as u16)).or_default();
        for batch in batches.iter_mut() {
            batch.retain(|event, has_match| {
                *counted_end = event.position.offset.saturating_add(1).max(*counted_end);
                // Only logons are counted one by one. A division passes no match for a repeat.
                let is_logon = matches!(event.body, Body::Authentication(_));
                event.position.offset >= first_new
                    && (!is_logon || recent.insert(event) || has_match)
            });
        }
        batches.retain(|batch| !batch.events.is_empty());
        Ok(())
    }

    /// Returns the ledger entries after the offset `from`, and the findings, of retried events.
    fn earlier_verdicts(
        &self,
        source: &str,
        slice: u32,
        from: u64,
        Retried(entity_hours): Retried,
    ) -> Result<VerdictCopies, Error> {
        let mut copies = VerdictCopies::default();
        if entity_hours.is_empty() {
            return Ok(copies);
        }

        let latest = self.deps.ledger.latest(slice, source)?;
        copies.ledger.extend(latest.into_iter().filter(|entry| entry.end > from));
        for (entity, hour) in entity_hours {
            let ids = FindingClass::ALL.map(|class| FindingId::new(&entity, class, hour));
            copies.findings.extend(ids.iter().filter_map(|id| self.deps.findings.get(*id)));
        }
        Ok(copies)
    }
}
