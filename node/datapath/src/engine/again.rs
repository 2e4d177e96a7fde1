//! Deduplicates events that a sender retries after a lost response.

use super::{Dealing, Error};
use crate::message::{Batch, Copies, Durability};
use std::collections::{BTreeMap, BTreeSet};
use threat::entity::Entity;
use threat::{Text, ThreatClass, ThreatId};

impl Dealing {
    /// Returns the offset up to which a source's events were dispatched for a workload.
    fn dealt(&self, source: &str, workload: u32) -> u64 {
        let ends = self.sources.get(source).map(|source| &source.ends);
        ends.and_then(|ends| ends.get(&workload)).copied().unwrap_or_default()
    }

    /// Returns whether any of the events were already dispatched but have no durable verdict yet.
    pub(super) fn is_under_way(
        &self,
        source: &str,
        batches: &[Batch],
        workloads: &[Vec<u32>],
    ) -> Result<bool, Error> {
        let events = batches.iter().zip(workloads).flat_map(|(batch, workloads)| {
            batch.events.iter().map(|event| event.position.offset).zip(workloads)
        });
        let again = events.filter(|(offset, workload)| *offset < self.dealt(source, **workload));
        for workload in again.map(|(_, workload)| *workload).collect::<BTreeSet<_>>() {
            if self.making.ledger.end(workload, source)? < self.dealt(source, workload) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Removes events that were already analyzed. Returns their ledger entries and findings for
    /// replication, because the retry may be due to a replication failure.
    pub(super) fn leave_out(
        &mut self,
        (source, (from, to)): (&Text, (u64, u64)),
        durability: Durability,
        batches: &mut Vec<Batch>,
        workloads: Vec<Vec<u32>>,
    ) -> Result<(Copies, Vec<Vec<u32>>), Error> {
        let distinct: BTreeSet<u32> = workloads.iter().flatten().copied().collect();
        let mut before = BTreeMap::new();
        for workload in distinct {
            let stored = self.making.ledger.end(workload, source)?;
            let dealt = self.dealt(source, workload);
            before.insert(workload, stored.max(dealt));
        }
        let (mut again, mut known) = (BTreeSet::new(), BTreeSet::new());
        let mut left = Vec::with_capacity(batches.len());
        let mut left_workloads = Vec::with_capacity(batches.len());
        for (mut batch, workloads) in std::mem::take(batches).into_iter().zip(workloads) {
            let judged = |(event, workload): &(threat::Event, u32)| {
                before.get(workload).is_some_and(|end| event.position.offset < *end)
            };
            let events = std::mem::take(&mut batch.events).into_iter().zip(workloads);
            let (old, new): (Vec<_>, Vec<_>) = events.partition(judged);
            for (event, workload) in old {
                again.insert(workload);
                if durability > Durability::Local {
                    let user = event.user.clone().map(Entity::User);
                    let entities = [event.entity(), event.actor()].into_iter().chain(user);
                    known.extend(entities.map(|entity| (entity, event.time.hour())));
                }
            }
            let (events, workloads): (Vec<_>, Vec<u32>) = new.into_iter().unzip();
            if let Some(source) = self.sources.get_mut(source) {
                source.ends.extend(workloads.iter().map(|workload| (*workload, to)));
            }
            if !events.is_empty() {
                batch.events = events;
                left.push(batch);
                left_workloads.push(workloads);
            }
        }
        *batches = left;
        let mut copies = Copies::default();
        if durability > Durability::Local {
            for workload in again {
                let latest = self.making.ledger.latest(workload, source)?;
                copies.ledger.extend(latest.into_iter().filter(|e| e.end > from));
            }
            for (entity, hour) in known {
                let ids = ThreatClass::ALL.map(|class| ThreatId::of(&entity, class, hour));
                copies.threats.extend(ids.iter().filter_map(|id| self.making.threats.get(*id)));
            }
        }
        Ok((copies, left_workloads))
    }
}
