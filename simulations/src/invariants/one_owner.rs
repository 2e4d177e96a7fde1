//! O2: soon after healing, every workload has an owner with a valid lease.
//!
//! An `Acts` entry gives the number of a node's valid leases. The leader moves a failed node's
//! workloads only once enough voters agree on the failure, which can take longer after a disk
//! was lost.

use super::{CheckContext, CheckResult, Invariant};
use crate::journal::JournalEvent;
use crate::plan::{Micros, SECOND};
use cluster::coordinator::limits::QUIET_PERIOD;
use coordination::spread::WORKLOADS;
use std::time::Duration;

pub(super) const INVARIANT: Invariant = Invariant {
    id: "O2",
    description: "every workload has an owner with a valid lease soon after the faults end",
    bound: Some(Duration::from_secs(10)),
    check,
};

/// Maximum time that a workload may be without an owner during a handover, including a failover.
const HANDOVER_TIMEOUT: Micros = 8 * SECOND;

fn check(case: &CheckContext<'_>) -> CheckResult {
    let Some(healed) = case.healed_at() else { return CheckResult::Held(0) };
    let deadline = healed + case.bound + quorum_delay(case, healed);
    if deadline > case.plan.end() {
        return CheckResult::Held(0);
    }

    let Ownership { peak, shortfall } = track_ownership(case, healed, deadline);
    if let Some(Shortfall { since, owned }) = shortfall
        && since + HANDOVER_TIMEOUT < case.plan.end()
    {
        let message =
            format!("workloads lost their owner for too long: {owned} of {WORKLOADS} have one");
        return CheckResult::broken(since, message, []);
    }
    if peak < WORKLOADS {
        let message = format!("only {peak} of {WORKLOADS} workloads have an active owner");
        return CheckResult::broken(deadline, message, []);
    }
    CheckResult::Held(1)
}

/// The number of workloads that had an active owner after healing.
struct Ownership {
    peak: u32,
    /// The shortfall that lasts until the end, if any.
    shortfall: Option<Shortfall>,
}

/// A period with unowned workloads, after all of them had an owner.
#[derive(Clone, Copy)]
struct Shortfall {
    since: Micros,
    owned: u32,
}

/// Follows the journal to its end, or only to `deadline` if workloads have lacked an owner so far.
fn track_ownership(case: &CheckContext<'_>, healed: Micros, deadline: Micros) -> Ownership {
    let mut acts = vec![0; case.plan.nodes.len()];
    let mut paused = vec![false; case.plan.nodes.len()];
    let mut peak = 0;
    let mut shortfall: Option<Shortfall> = None;
    let mut previous_entry_at = healed;

    for (_, entry) in case.entries() {
        // Evaluate the state that held since the previous entry, before applying this one.
        if entry.at > healed {
            let running = acts.iter().zip(&paused).filter(|(_, paused)| !**paused);
            let owned = running.map(|(acts, _)| *acts).sum();
            peak = peak.max(owned);
            let since = shortfall.map_or(previous_entry_at.max(healed), |ongoing| ongoing.since);
            shortfall =
                (peak >= WORKLOADS && owned < WORKLOADS).then_some(Shortfall { since, owned });
        }
        if entry.at > deadline && peak < WORKLOADS {
            break;
        }
        previous_entry_at = entry.at;

        let Some(node) = entry.subject.map(|node| node as usize).filter(|node| *node < acts.len())
        else {
            continue;
        };
        match entry.event {
            JournalEvent::Acts { workloads } => acts[node] = workloads,
            JournalEvent::Down => {
                acts[node] = 0;
                paused[node] = false;
            }
            JournalEvent::Paused => paused[node] = true,
            JournalEvent::Resumed => paused[node] = false,
            _ => {}
        }
    }
    Ownership { peak, shortfall }
}

/// Returns the extra time needed to commit node failures after voters have lost their disks.
///
/// The quorum may then depend on a voter that only started at healing. That voter counts after a
/// few heartbeats, and the leader then waits once more in case others return.
fn quorum_delay(case: &CheckContext<'_>, healed: Micros) -> Micros {
    let voters = case.plan.voters();
    let votes =
        |subject: Option<u32>| subject.is_some_and(|node| voters.contains(&(node as usize)));

    let mut lost = false;
    let mut started = false;
    for (_, entry) in case.entries().filter(|(_, entry)| votes(entry.subject)) {
        match entry.event {
            JournalEvent::DiskReplaced => lost = true,
            JournalEvent::Up => started |= entry.at >= healed,
            _ => {}
        }
    }
    if lost && started { QUIET_PERIOD.as_micros() as Micros } else { 0 }
}

#[cfg(test)]
mod tests {
    use super::super::test_bench::JournalBuilder;
    use super::*;

    #[test]
    fn detects_unowned_workload() {
        let heals = JournalEvent::Heals { core: vec![0, 1] };
        let mut bench = JournalBuilder::default();
        bench
            .record(0, JournalEvent::Acts { workloads: 32 })
            .record(1, JournalEvent::Acts { workloads: 31 });
        bench.at(60_000_000).record(None, heals);
        bench.at(69_000_000).record(1, JournalEvent::Acts { workloads: 30 });
        assert!(!bench.check(&INVARIANT).is_held());
        bench.record(1, JournalEvent::Acts { workloads: 32 });
        bench.record(1, JournalEvent::Acts { workloads: 32 });
        assert!(bench.check(&INVARIANT).is_held());
    }

    #[test]
    fn detects_incomplete_handover() {
        for (taken, held) in [(0, false), (1, true)] {
            let mut bench = JournalBuilder::default();
            bench.record(0, JournalEvent::Acts { workloads: 64 });
            bench.at(60_000_000).record(None, JournalEvent::Heals { core: vec![0, 1] });
            bench.at(65_000_000).record(0, JournalEvent::Acts { workloads: 63 });
            bench.at(67_000_000).record(1, JournalEvent::Acts { workloads: taken });
            bench.at(74_900_000).record(None, JournalEvent::Inconclusive(String::new()));
            assert_eq!(bench.check(&INVARIANT).is_held(), held);
        }
    }

    #[test]
    fn bound_extends_after_voter_disk_loss() {
        let heals = JournalEvent::Heals { core: vec![0, 1] };
        let mut bench = JournalBuilder::default();
        bench.record(0, JournalEvent::Acts { workloads: 32 }).record(1, JournalEvent::DiskReplaced);
        bench.at(60_000_000).record(None, heals).record(0, JournalEvent::Up);
        bench.at(71_000_000).record(1, JournalEvent::Acts { workloads: 32 });
        assert!(!bench.check(&INVARIANT).is_held(), "durability is not confirmed");
        bench.record(1, JournalEvent::Acts { workloads: 32 });
        assert!(bench.check(&INVARIANT).is_held());
    }
}
