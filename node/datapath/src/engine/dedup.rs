//! Deduplicates events that a sender retries after a lost response, and records that a source
//! delivers twice.

use super::sources::Tenure;
use super::{DispatchLoop, Error};
use crate::finding_counts::CountScope;
use crate::inspection::SCORED_SUFFIX;
use crate::job::Assignment;
use crate::message::{Durability, OwnerBatch, VerdictCopies};
use domain::entity::Entity;
use domain::mutants::{Mutant, is_live};
use domain::{FindingClass, FindingId, SiteId, Text};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::Ordering;

impl DispatchLoop {
    /// Returns the offset up to which a source's events were dispatched for a slice.
    fn dispatched_offset(&self, source: &str, slice: u32) -> u64 {
        let ends = self.sources.get(source).map(|source| &source.ends);
        ends.and_then(|ends| ends.get(&slice)).copied().unwrap_or_default()
    }

    /// Returns whether any of the events were already dispatched but have no durable verdict yet.
    pub(super) fn is_in_flight(
        &self,
        source: &str,
        batches: &[OwnerBatch],
        slices: &[Vec<u32>],
    ) -> Result<bool, Error> {
        let events = batches.iter().zip(slices).flat_map(|(it, all)| it.events.iter().zip(all));
        let retried = events.filter(|(event, slice)| {
            event.position.offset < self.dispatched_offset(source, **slice)
        });
        for slice in retried.map(|(_, slice)| *slice).collect::<BTreeSet<_>>() {
            if self.deps.ledger.end(slice, source)? < self.dispatched_offset(source, slice) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Extends this node's tenure by a range that is about to be dispatched, or begins a new one.
    pub(super) fn count_scope(
        &mut self,
        work: &Assignment,
        source: &str,
        (from, to): (u64, u64),
    ) -> Result<Option<CountScope>, Error> {
        let view = &self.deps.view;
        let Some((layout, index)) = &work.part else { return Ok(None) };
        // A single owner needs no ranges, and it may be an edge node whose hub cannot merge them.
        let is_only_owner = !layout.is_divided() && view.peers().is_empty();
        if is_only_owner || is_live(Mutant::CountsIgnoreTakeover) {
            return Ok(None);
        }

        let slice = work.target.slice;
        let first_new = from
            .max(self.deps.ledger.end(slice, source)?)
            .max(self.dispatched_offset(source, slice));
        let Some(state) = self.sources.get_mut(source).filter(|_| first_new < to) else {
            return Ok(None);
        };

        let part = layout.part(*index);
        let is_completion = work.begun_elsewhere.contains(source);
        let continues = |tenure: &&Tenure| {
            // A part gets no message for a range without its events. While its lease lasts, no
            // other node gets one either.
            let is_gap_empty =
                layout.is_divided() && tenure.epoch == work.epoch && !view.is_detached();
            tenure.part == part && !is_completion && (first_new <= tenure.end || is_gap_empty)
        };
        let start = match state.tenures.get(&work.target.workload).filter(continues) {
            Some(tenure) => tenure.start,
            // The same start would mean that this layout repeats the other one's events.
            None => first_new + u64::from(is_completion),
        };
        state
            .tenures
            .insert(work.target.workload, Tenure { part, epoch: work.epoch, start, end: to });
        Ok(Some(CountScope { part, tenure_start: start, request_start: work.start_of(source) }))
    }

    /// Removes events that were already analyzed. Returns the ledger entries and findings of the
    /// retried ones for replication, because the retry may be due to a replication failure.
    pub(super) fn remove_duplicates(
        &mut self,
        site: SiteId,
        (source, (from, to)): (&Text, (u64, u64)),
        durability: Durability,
        batches: &mut Vec<OwnerBatch>,
        slices: Vec<Vec<u32>>,
    ) -> Result<(VerdictCopies, Vec<Vec<u32>>), Error> {
        let distinct: BTreeSet<u32> = slices.iter().flatten().copied().collect();
        let mut before = BTreeMap::new();
        for slice in distinct {
            let stored = self.deps.ledger.end(slice, source)?;
            before.insert(slice, stored.max(self.dispatched_offset(source, slice)));
        }

        let recent = self.recent.entry(site).or_default();
        // A caller who asks for scores gets one for each record, however often it was sent.
        let keeps_repeats = source.ends_with(SCORED_SUFFIX);
        let mut retried = BTreeSet::new();
        let mut entity_hours = BTreeSet::new();
        let mut remaining = Vec::with_capacity(batches.len());
        let mut remaining_slices = Vec::with_capacity(batches.len());
        for (mut batch, slices) in std::mem::take(batches).into_iter().zip(slices) {
            let (mut all, mut new) = (slices.into_iter(), Vec::with_capacity(batch.events.len()));
            batch.events.retain(|event| {
                let slice = all.next().unwrap_or_default();
                if before.get(&slice).is_none_or(|end| event.position.offset >= *end) {
                    let is_kept = recent.insert(event) || keeps_repeats;
                    if is_kept {
                        new.push(slice);
                    } else {
                        self.repeats.fetch_add(1, Ordering::Relaxed);
                    }
                    return is_kept;
                }
                retried.insert(slice);
                if durability > Durability::Local {
                    let user = event.user.clone().map(Entity::User);
                    let entities = [event.entity(), event.actor()].into_iter().chain(user);
                    entity_hours.extend(entities.map(|entity| (entity, event.time.hour())));
                }
                false
            });
            if let Some(source) = self.sources.get_mut(source) {
                source.ends.extend(new.chunk_by(|a, b| a == b).map(|same| (same[0], to)));
            }
            if !new.is_empty() {
                remaining.push(batch);
                remaining_slices.push(new);
            }
        }
        *batches = remaining;
        let mut copies = VerdictCopies::default();
        if durability > Durability::Local {
            for slice in retried {
                let latest = self.deps.ledger.latest(slice, source)?;
                copies.ledger.extend(latest.into_iter().filter(|e| e.end > from));
            }
            for (entity, hour) in entity_hours {
                let ids = FindingClass::ALL.map(|class| FindingId::new(&entity, class, hour));
                copies.findings.extend(ids.iter().filter_map(|id| self.deps.findings.get(*id)));
            }
        }
        Ok((copies, remaining_slices))
    }
}
