//! Deduplicates events that a sender retries after a lost response.

use super::{DispatchLoop, Error};
use crate::message::{Durability, OwnerBatch, VerdictCopies};
use domain::entity::Entity;
use domain::{FindingClass, FindingId, Text};
use std::collections::{BTreeMap, BTreeSet};

impl DispatchLoop {
    /// Returns the offset up to which a source's events were dispatched for a workload.
    fn dispatched_offset(&self, source: &str, workload: u32) -> u64 {
        let ends = self.sources.get(source).map(|source| &source.ends);
        ends.and_then(|ends| ends.get(&workload)).copied().unwrap_or_default()
    }

    /// Returns whether any of the events were already dispatched but have no durable verdict yet.
    pub(super) fn is_in_flight(
        &self,
        source: &str,
        batches: &[OwnerBatch],
        workloads: &[Vec<u32>],
    ) -> Result<bool, Error> {
        let events = batches.iter().zip(workloads).flat_map(|(it, all)| it.events.iter().zip(all));
        let retried = events.filter(|(event, workload)| {
            event.position.offset < self.dispatched_offset(source, **workload)
        });
        for workload in retried.map(|(_, workload)| *workload).collect::<BTreeSet<_>>() {
            if self.deps.ledger.end(workload, source)? < self.dispatched_offset(source, workload) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Removes events that were already analyzed. Returns their ledger entries and findings for
    /// replication, because the retry may be due to a replication failure.
    pub(super) fn remove_duplicates(
        &mut self,
        (source, (from, to)): (&Text, (u64, u64)),
        durability: Durability,
        batches: &mut Vec<OwnerBatch>,
        workloads: Vec<Vec<u32>>,
    ) -> Result<(VerdictCopies, Vec<Vec<u32>>), Error> {
        let distinct: BTreeSet<u32> = workloads.iter().flatten().copied().collect();
        let mut before = BTreeMap::new();
        for workload in distinct {
            let stored = self.deps.ledger.end(workload, source)?;
            before.insert(workload, stored.max(self.dispatched_offset(source, workload)));
        }
        let (mut retried, mut entity_hours) = (BTreeSet::new(), BTreeSet::new());
        let mut remaining = Vec::with_capacity(batches.len());
        let mut remaining_workloads = Vec::with_capacity(batches.len());
        for (mut batch, workloads) in std::mem::take(batches).into_iter().zip(workloads) {
            let is_analyzed = |(event, workload): &(domain::Event, u32)| {
                before.get(workload).is_some_and(|end| event.position.offset < *end)
            };
            let events = std::mem::take(&mut batch.events).into_iter().zip(workloads);
            let (old, new): (Vec<_>, Vec<_>) = events.partition(is_analyzed);
            for (event, workload) in old {
                retried.insert(workload);
                if durability > Durability::Local {
                    let user = event.user.clone().map(Entity::User);
                    let entities = [event.entity(), event.actor()].into_iter().chain(user);
                    entity_hours.extend(entities.map(|entity| (entity, event.time.hour())));
                }
            }
            let (events, workloads): (Vec<_>, Vec<u32>) = new.into_iter().unzip();
            if let Some(source) = self.sources.get_mut(source) {
                source.ends.extend(workloads.iter().map(|workload| (*workload, to)));
            }
            if !events.is_empty() {
                batch.events = events;
                remaining.push(batch);
                remaining_workloads.push(workloads);
            }
        }
        *batches = remaining;
        let mut copies = VerdictCopies::default();
        if durability > Durability::Local {
            for workload in retried {
                let latest = self.deps.ledger.latest(workload, source)?;
                copies.ledger.extend(latest.into_iter().filter(|e| e.end > from));
            }
            for (entity, hour) in entity_hours {
                let ids = FindingClass::ALL.map(|class| FindingId::new(&entity, class, hour));
                copies.findings.extend(ids.iter().filter_map(|id| self.deps.findings.get(*id)));
            }
        }
        Ok((copies, remaining_workloads))
    }
}
