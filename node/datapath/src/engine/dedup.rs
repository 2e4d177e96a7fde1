//! Deduplicates events that a sender retries after a lost response, and records that a source
//! delivers twice.

use super::{DispatchLoop, Error};
use crate::inspection::SCORED_SUFFIX;
use crate::message::{Durability, OwnerBatch, VerdictCopies};
use domain::entity::Entity;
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
