//! I2: every incident ID that a node has shown resolves on all nodes at the end.

use super::{CheckContext, CheckResult, Invariant};
use crate::journal::JournalEvent;
use crate::plan::Micros;
use incidents::IncidentId;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

pub(super) const INVARIANT: Invariant = Invariant {
    id: "I2",
    description: "every incident ID that a node has shown still resolves",
    bound: Some(Duration::from_secs(10)),
    check,
};

/// What the nodes must have at the end, and what they have.
pub(super) struct FinalIncidents<'a> {
    /// The nodes that have been up and connected for at least the bound.
    settled: BTreeSet<u32>,
    /// The comments of each ID that a node resolves.
    pub resolved: BTreeMap<(u32, IncidentId), &'a [u64]>,
    /// An incident expires with its findings.
    expired: BTreeSet<IncidentId>,
    disk_lost_at: BTreeMap<u32, Micros>,
    /// Later writes may not have reached the other nodes. With `None`, that holds for all writes.
    cutoff: Micros,
}

impl<'a> FinalIncidents<'a> {
    pub(super) fn new(case: &CheckContext<'a>) -> Self {
        let mut resolved = BTreeMap::new();
        let mut disk_lost_at = BTreeMap::new();
        let mut collected = BTreeSet::new();
        let mut shown = Vec::new();
        for entry in &case.journal.entries {
            match (&entry.event, entry.subject) {
                (JournalEvent::IncidentResolved { id, comments, .. }, Some(node)) => {
                    resolved.insert((node, *id), comments.as_slice());
                }
                (JournalEvent::IncidentShown { id, findings, .. }, _) => shown.push((id, findings)),
                (JournalEvent::Collected(finding, _), _) => _ = collected.insert(finding),
                (JournalEvent::DiskReplaced, Some(node)) => _ = disk_lost_at.insert(node, entry.at),
                _ => {}
            }
        }

        shown.retain(|(_, findings)| findings.iter().any(|finding| collected.contains(finding)));
        let expired = shown.into_iter().map(|(id, _)| *id).collect();
        let cutoff = case.plan.end().saturating_sub(case.bound);
        Self { settled: case.settled_nodes(), resolved, expired, disk_lost_at, cutoff }
    }

    /// Returns the nodes that must have what `origin` had of an incident at time `at`.
    pub(super) fn holders(&self, id: IncidentId, origin: usize, at: Micros) -> Vec<u32> {
        let origin = origin as u32;
        // The origin may have held the only copy.
        let is_lost = self.disk_lost_at.get(&origin).is_some_and(|lost| *lost >= at);
        if is_lost || !self.settled.contains(&origin) || self.expired.contains(&id) {
            return Vec::new();
        }

        let spreads = at <= self.cutoff;
        self.settled.iter().copied().filter(|node| spreads || *node == origin).collect()
    }
}

fn check(case: &CheckContext<'_>) -> CheckResult {
    let end = FinalIncidents::new(case);
    let mut checked = 0;
    // The time of each client's latest request. The node built its list after that.
    let mut requested = BTreeMap::new();

    for (position, entry) in case.entries() {
        match entry.event {
            JournalEvent::Invoked { .. } => _ = requested.insert(entry.subject, entry.at),
            JournalEvent::IncidentShown { id, node: origin, .. } => {
                let since = requested.get(&entry.subject).copied().unwrap_or(entry.at);
                for node in end.holders(id, origin, since) {
                    if !end.resolved.contains_key(&(node, id)) {
                        let message = format!("node {node} lacks {id}, which node {origin} showed");
                        return CheckResult::broken(case.plan.end(), message, [position]);
                    }
                    checked += 1;
                }
            }
            _ => {}
        }
    }
    CheckResult::Held(checked)
}

#[cfg(test)]
mod tests {
    use super::super::test_bench::JournalBuilder;
    use super::*;
    use coordination::clock::Stamp;
    use domain::FindingId;

    #[test]
    fn detects_incident_id_that_no_longer_resolves() {
        let [id, to] = ["inc-000000000010", "inc-000000000020"].map(|it| it.parse().unwrap());
        let resolved = |id| JournalEvent::IncidentResolved { id, to, comments: Vec::new() };
        let lost_on_node_1 = || {
            let mut bench = JournalBuilder::default();
            bench.record(0, JournalEvent::Up).record(1, JournalEvent::Up);
            let findings = vec![FindingId(7)];
            bench.record(9, JournalEvent::IncidentShown { id, node: 0, findings });
            bench.at(60_000_000).record(None, JournalEvent::Heals { core: vec![0, 1] });
            bench.record(0, resolved(id)).record(1, resolved(to));
            bench
        };
        assert!(lost_on_node_1().check(&INVARIANT).is_broken());
        let with = |node, event| lost_on_node_1().record(node, event).check(&INVARIANT);
        assert_eq!(with(1, resolved(id)), CheckResult::Held(2), "an alias resolves");
        let collected = |n| JournalEvent::Collected(FindingId(n), Stamp::default());
        assert!(with(1, collected(7)).is_held(), "it expired with its finding");
        assert!(with(1, collected(8)).is_broken());
        assert!(with(0, JournalEvent::DiskReplaced).is_held(), "the only copy was lost");
        assert!(with(1, JournalEvent::DiskReplaced).is_broken());
    }
}
