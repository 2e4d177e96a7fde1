//! Finds members that are alive but no longer accept the control log, for example because their
//! release cannot decode an entry. They cannot hold leases, so their workloads have to move.
//!
//! The leader's replication progress is the only input, so this works for nodes of any release.

use super::Coordinator;
use super::limits::STALL_TIMEOUT;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// The last index that a lagging member acknowledged, and since when it is unchanged.
#[derive(Clone, Copy, Debug)]
struct Lag {
    index: u64,
    since: Duration,
}

/// The members that are behind the leader.
#[derive(Debug, Default)]
pub(super) struct Progress {
    behind: BTreeMap<u64, Lag>,
    pub stalled: BTreeSet<u64>,
}

impl Progress {
    /// Replaces the members that are behind, each with its last acknowledged index.
    fn update(&mut self, now: Duration, behind: impl Iterator<Item = (u64, u64)>) {
        let with_start = |(id, index): (u64, u64)| {
            let unmoved = self.behind.get(&id).filter(|lag| lag.index == index);
            (id, unmoved.copied().unwrap_or(Lag { index, since: now }))
        };
        self.behind = behind.map(with_start).collect();

        let overdue = self.behind.iter().filter(|(_, lag)| now >= lag.since + STALL_TIMEOUT);
        let stalled: BTreeSet<u64> = overdue.map(|(id, _)| *id).collect();
        for node in stalled.difference(&self.stalled) {
            tracing::warn!(
                node,
                "member stopped applying the control log; reassigning its workloads"
            );
        }
        self.stalled = stalled;
    }
}

impl Coordinator {
    /// Records how far each member has acknowledged the log, which this node has applied up to
    /// `applied`. Silent members are left to the failure detector.
    pub fn track_replication(
        &mut self,
        now: Duration,
        applied: u64,
        acknowledged: &BTreeMap<u64, u64>,
    ) {
        let is_behind = |(id, index): &(u64, u64)| {
            *id != self.me
                && *index < applied
                && self.heartbeats.contains_key(id)
                && self.is_alive(*id)
        };
        let behind: Vec<_> =
            acknowledged.iter().map(|(id, index)| (*id, *index)).filter(is_behind).collect();
        self.progress.update(now, behind.into_iter());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn member_without_progress_is_stalled() {
        let mut progress = Progress::default();
        progress.update(Duration::ZERO, [(2, 10), (3, 10)].into_iter());
        assert!(progress.stalled.is_empty());
        progress.update(STALL_TIMEOUT, [(2, 10), (3, 11)].into_iter());
        assert_eq!(progress.stalled, [2].into());
        progress.update(STALL_TIMEOUT, [(2, 12)].into_iter());
        assert!(progress.stalled.is_empty());
    }
}
