//! O2: soon after healing, every workload has an owner with a valid lease.

use super::{Case, Finding, Invariant};
use crate::journal::What;
use crate::plan::{Micros, SECOND};
use cluster::coordinator::limits::{BEAT_EVERY, QUIET, ROUND_TIME};
use std::time::Duration;

pub(super) const INVARIANT: Invariant = Invariant {
    id: "O2",
    says: "every workload has one owner that may act, soon after the links are mended",
    source: "chaos O2; design 7, regions",
    bound: Some(Duration::from_secs(10)),
    check,
};

/// Maximum time that a workload may be without an owner during a handover, including a failover.
const HANDED_OVER: Micros = 8 * SECOND;

fn check(case: &Case<'_>) -> Finding {
    let Some(healed) = case.healed() else { return Finding::Held(0) };
    let deadline = healed
        + case.bound
        + gathering(case, healed).max(believed(case).saturating_sub(case.bound));
    if deadline > case.plan.end() {
        return Finding::Held(0);
    }
    let all = regions::spread::WORKLOADS;
    let mut acts = vec![0; case.plan.nodes.len()];
    let mut still = vec![false; case.plan.nodes.len()];
    let (mut most, mut last) = (0, healed);
    // The start of the current period with unowned workloads, and the number still owned.
    let mut lacks: Option<(Micros, u32)> = None;
    for (_, entry) in case.entries() {
        if entry.at > healed {
            let ran = acts.iter().zip(&still).filter(|(_, still)| !**still);
            let now = ran.map(|(acts, _)| *acts).sum();
            most = most.max(now);
            let since = lacks.map_or(last.max(healed), |(since, _)| since);
            lacks = (most >= all && now < all).then_some((since, now));
        }
        if entry.at > deadline && most < all {
            break;
        }
        last = entry.at;
        let Some(node) = entry.who.map(|w| w as usize).filter(|w| *w < acts.len()) else {
            continue;
        };
        match entry.what {
            What::Acts { workloads } => acts[node] = workloads,
            What::Down => (acts[node], still[node]) = (0, false),
            What::Paused => still[node] = true,
            What::Resumed => still[node] = false,
            _ => {}
        }
    }
    if let Some((since, now)) = lacks.filter(|(since, _)| since + HANDED_OVER < case.plan.end()) {
        let what = format!("{now} of {all} workloads have an owner that acts, and no more come");
        return Finding::broken(since, what, []);
    }
    if most >= all {
        return Finding::Held(1);
    }
    let what = format!("{most} of {all} workloads have an owner that acts");
    Finding::broken(deadline, what, [])
}

/// Returns the extra time needed to commit node failures after voters have lost their disks.
///
/// The quorum may then depend on a voter that only started at healing. That voter counts after a
/// few heartbeats, and the leader then waits once more in case others return.
fn gathering(case: &Case<'_>, healed: Micros) -> Micros {
    let votes = |who: Option<u32>| {
        who.and_then(|who| case.plan.nodes.get(who as usize)).is_some_and(|node| node.voter)
    };
    let (mut lost, mut started) = (false, false);
    for (_, entry) in case.entries().filter(|(_, entry)| votes(entry.who)) {
        match entry.what {
            What::Reborn => lost = true,
            What::Up => started |= entry.at >= healed,
            _ => {}
        }
    }
    if lost && started { QUIET.as_micros() as Micros } else { 0 }
}

/// Returns the time after healing that is needed to commit node failures when links flapped and no
/// voter can be spared.
///
/// The leader moves no workloads until enough voters trust each other again and have reported so in
/// a heartbeat. It then waits one quiet period and runs a round.
pub(super) fn believed(case: &Case<'_>) -> Micros {
    let owed = case.entries().find_map(|(_, entry)| match entry.what {
        What::Owed(beats) => Some(beats),
        _ => None,
    });
    let Some(beats) = owed else { return 0 };
    (BEAT_EVERY * (beats + 1) + QUIET + ROUND_TIME).as_micros() as Micros
}

#[cfg(test)]
mod tests {
    use super::super::test_bench::Bench;
    use super::*;

    #[test]
    fn a_workload_that_stays_without_an_owner_is_seen() {
        let heals = What::Heals { core: vec![0, 1] };
        let mut bench = Bench::default();
        bench.note(0, What::Acts { workloads: 32 }).note(1, What::Acts { workloads: 31 });
        bench.at(60_000_000).note(None, heals);
        bench.at(69_000_000).note(1, What::Acts { workloads: 30 });
        assert!(!bench.check(&INVARIANT).held());
        bench.note(1, What::Acts { workloads: 32 });
        bench.note(1, What::Acts { workloads: 32 });
        assert!(bench.check(&INVARIANT).held());
    }

    #[test]
    fn work_that_nobody_takes_up_when_it_moves_is_seen() {
        for (taken, held) in [(0, false), (1, true)] {
            let mut bench = Bench::default();
            bench.note(0, What::Acts { workloads: 64 });
            bench.at(60_000_000).note(None, What::Heals { core: vec![0, 1] });
            bench.at(65_000_000).note(0, What::Acts { workloads: 63 });
            bench.at(67_000_000).note(1, What::Acts { workloads: taken });
            bench.at(74_900_000).note(None, What::Doubt(String::new()));
            assert_eq!(bench.check(&INVARIANT).held(), held);
        }
    }

    #[test]
    fn a_majority_may_gather_first_where_voters_lost_their_disks() {
        let heals = What::Heals { core: vec![0, 1] };
        let mut bench = Bench::default();
        bench.note(0, What::Acts { workloads: 32 }).note(1, What::Reborn);
        bench.at(60_000_000).note(None, heals).note(0, What::Up);
        bench.at(71_000_000).note(1, What::Acts { workloads: 32 });
        assert!(!bench.check(&INVARIANT).held(), "it is not known to last");
        bench.note(1, What::Acts { workloads: 32 });
        assert!(bench.check(&INVARIANT).held());
    }

    #[test]
    fn voters_may_believe_each_other_first_where_none_can_be_spared() {
        for (owed, held) in [(8, false), (16, true)] {
            let mut bench = Bench::default();
            bench.note(0, What::Acts { workloads: 32 });
            bench.at(60_000_000).note(None, What::Owed(owed));
            bench.note(None, What::Heals { core: vec![0, 1] });
            bench.at(70_200_000).note(1, What::Acts { workloads: 32 });
            bench.at(71_000_000).note(None, What::Doubt(String::new()));
            assert_eq!(bench.check(&INVARIANT).held(), held, "{owed} beats");
        }
    }
}
