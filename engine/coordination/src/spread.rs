//! Defines the cluster's shared workloads and assigns their home and failover regions.
//!
//! There are [`WORKLOADS`] workloads with equal, contiguous shard ranges in the control log's
//! routing table. A region is *open* if it has an admitted node. A region receives an equal share
//! of the workloads when it opens. Homes are not rebalanced afterwards, so manual placements
//! persist. A workload's failover region is another open region, varied within each home region so
//! that its load spreads out on failure. A workload keeps its home even if that region closes:
//! failover places it elsewhere, and the region may return.
//!
//! *Shared* workloads are those that belong to no site.

use crate::control_log::{Command, ControlLog, Workload};
use domain::Text;
use std::collections::BTreeMap;

pub use crate::control_log::limits::{SHARDS, WORKLOADS};

pub const SHARDS_PER_WORKLOAD: u32 = SHARDS / WORKLOADS;

/// Returns the commands that establish the layout, or none if it already holds.
pub fn commands(log: &ControlLog) -> Vec<Command> {
    let nodes = log.nodes();
    let is_open = |region: &&Text| {
        nodes.members().values().any(|node| node.admitted && node.region == **region)
    };
    let open: Vec<&Text> = nodes.regions().iter().filter(is_open).collect();
    if open.is_empty() || is_settled(log, &open) {
        return Vec::new();
    }

    let homes = plan_homes(log, &open);
    let command = |(number, home): (&u32, &&Text)| match log.workloads().all().get(number) {
        Some(workload) => rehome(*number, workload, home, &open),
        None => Some(Command::DefineWorkload {
            workload: *number,
            shards: free_shards(log, *number).collect(),
            home: (*home).clone(),
            failover: pick_failover(*number, home, &open).clone(),
        }),
    };
    homes.iter().filter_map(command).collect()
}

/// Returns the home region that each shared workload should have, including the missing ones.
fn plan_homes<'a>(log: &'a ControlLog, open: &[&'a Text]) -> BTreeMap<u32, &'a Text> {
    let mut homes: BTreeMap<u32, &Text> =
        log.shared_workloads().map(|(number, workload)| (*number, &workload.home)).collect();
    let newly_opened: Vec<&Text> =
        open.iter().copied().filter(|region| count(&homes, region) == 0).collect();

    let is_missing = |number: &u32| {
        !log.workloads().all().contains_key(number) && free_shards(log, *number).next().is_some()
    };
    for number in (0..WORKLOADS).filter(is_missing) {
        if let Some(least_loaded) = open.iter().min_by_key(|region| count(&homes, region)) {
            homes.insert(number, least_loaded);
        }
    }

    // A new region may have received some missing workloads above, for example if their definition
    // was interrupted. It takes the rest of its share from other regions.
    for region in newly_opened {
        assign_share(&mut homes, region, open.len());
    }
    homes
}

/// The fast path: the layout usually holds, and the leader checks it constantly.
fn is_settled(log: &ControlLog, open: &[&Text]) -> bool {
    let shared = || log.shared_workloads().map(|(_, workload)| workload);
    let is_home = |region: &&Text| shared().any(|workload| workload.home == **region);
    let are_all_defined = log.workloads().all().range(..WORKLOADS).count() == WORKLOADS as usize;

    are_all_defined
        && open.iter().all(is_home)
        && (open.len() < 2 || shared().all(|workload| workload.failover != workload.home))
}

/// Returns a workload's default shards, minus those that an operator assigned elsewhere.
fn free_shards(log: &ControlLog, number: u32) -> impl Iterator<Item = u32> + '_ {
    let shards = number * SHARDS_PER_WORKLOAD..(number + 1) * SHARDS_PER_WORKLOAD;
    shards.filter(|shard| log.workloads().for_shard(*shard).is_none())
}

/// Counts the workloads whose home is `region`.
fn count(homes: &BTreeMap<u32, &Text>, region: &Text) -> usize {
    homes.values().filter(|home| **home == region).count()
}

/// Completes a newly opened region's share, taking each workload from the region with the most.
fn assign_share<'a>(homes: &mut BTreeMap<u32, &'a Text>, region: &'a Text, open: usize) {
    for _ in count(homes, region)..homes.len() / open {
        let home_count = |number: &u32| count(homes, homes[number]);
        // `max_by_key` returns the last maximum, so `rev` selects the lowest workload number.
        let Some(donor) = homes.keys().rev().copied().max_by_key(home_count) else { return };
        homes.insert(donor, region);
    }
}

/// Picks another open region, or `home` if there is none.
fn pick_failover<'a>(number: u32, home: &'a Text, open: &[&'a Text]) -> &'a Text {
    let others: Vec<&Text> = open.iter().copied().filter(|region| *region != home).collect();

    // Homes are dealt out in turn, so this quotient approximates the workload's rank in its home
    // region. The true rank is not used, because it shifts whenever another workload moves.
    let at = (number / open.len() as u32) as usize % others.len().max(1);
    others.get(at).copied().unwrap_or(home)
}

/// Returns a command if the home has changed, or if the failover region equals the home although
/// other regions are open.
fn rehome(number: u32, current: &Workload, home: &Text, open: &[&Text]) -> Option<Command> {
    let has_moved = current.home != *home;
    let lacks_failover = current.failover == *home && open.len() > 1;
    if !has_moved && !lacks_failover {
        return None;
    }

    // The old home has the state, so it makes the best failover region.
    let can_use_old_home = has_moved && open.contains(&&current.home);
    let failover = if can_use_old_home { &current.home } else { pick_failover(number, home, open) };
    Some(Command::RehomeWorkload {
        workload: number,
        home: home.clone(),
        failover: failover.clone(),
        expected_home: current.home.clone(),
        expected_failover: current.failover.clone(),
        expected_epoch: current.epoch,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_bench::Bench;

    fn apply(bench: &mut Bench) -> usize {
        let commands = commands(&bench.log);
        let count = commands.len();
        commands.into_iter().for_each(|c| drop(bench.run(c)));
        assert_eq!(super::commands(&bench.log), [], "the rule does not hold after it was applied");
        count
    }

    fn homes(bench: &Bench) -> BTreeMap<&str, usize> {
        let mut homes = BTreeMap::new();
        for workload in bench.log.workloads().all().values() {
            *homes.entry(&*workload.home).or_default() += 1;
        }
        homes
    }

    fn join(bench: &mut Bench, node: u64, region: &str) {
        bench.run(Command::AddRegion { region: region.into() });
        let (name, address) = (format!("n{node}").into(), "h:1".into());
        let region = region.into();
        bench.run(Command::JoinNode { node, name, region, address, incarnation: 1 });
        bench.run(Command::AdmitNode { node });
    }

    #[test]
    fn layout_covers_all_shards_evenly() {
        let mut bench = Bench::with_nodes(&[(1, "a"), (2, "b"), (3, "b"), (4, "c")]);
        assert_eq!(apply(&mut bench), WORKLOADS as usize);
        assert!((0..SHARDS).all(|s| bench.log.workloads().for_shard(s).is_some()));
        assert_eq!(bench.log.workloads().for_shard(SHARDS), None);
        assert_eq!(homes(&bench), [("a", 22), ("b", 21), ("c", 21)].into());
        // One region's workloads fail over to both others in roughly equal parts.
        let of_a = bench.log.workloads().all().values().filter(|w| w.home == "a");
        let to_b = of_a.clone().filter(|w| w.failover == "b").count();
        assert!((8..=14).contains(&to_b), "{to_b} of 22");
        assert!(of_a.clone().all(|w| w.failover != "a"));
    }

    #[test]
    fn new_region_gets_its_share_with_minimal_moves() {
        let mut bench = Bench::with_nodes(&[(1, "a")]);
        apply(&mut bench);
        assert_eq!(homes(&bench), [("a", 64)].into());
        join(&mut bench, 2, "b");
        // 32 workloads change their home, and the rest get a failover region.
        assert_eq!(apply(&mut bench), 64);
        join(&mut bench, 3, "c");
        assert_eq!(apply(&mut bench), 21);
        assert_eq!(homes(&bench), [("a", 22), ("b", 21), ("c", 21)].into());
        assert!(bench.log.workloads().all().values().all(|w| w.failover != w.home));
        // Adding a node to an open region changes nothing.
        join(&mut bench, 4, "c");
        assert_eq!(apply(&mut bench), 0);
    }

    #[test]
    fn new_regions_get_their_share_after_an_interrupted_layout() {
        for defined in 0..=WORKLOADS as usize {
            let mut bench = Bench::with_nodes(&[(1, "a")]);
            commands(&bench.log).into_iter().take(defined).for_each(|c| drop(bench.run(c)));
            join(&mut bench, 2, "b");
            join(&mut bench, 3, "c");
            apply(&mut bench);
            let counts: Vec<usize> = homes(&bench).into_values().collect();
            assert!(
                counts.len() == 3 && counts.iter().all(|it| *it >= 21),
                "{defined}: {counts:?}"
            );
        }
    }

    #[test]
    fn manual_placement_is_preserved() {
        let mut bench = Bench::with_nodes(&[(1, "a"), (2, "b"), (3, "c")]);
        bench.run(Command::DefineWorkload {
            workload: 900,
            shards: [5].into(),
            home: "c".into(),
            failover: "c".into(),
        });
        apply(&mut bench);
        let current = &bench.log.workloads().all()[&900];
        assert_eq!((current.home.as_str(), current.failover.as_str()), ("c", "a"));
        assert_eq!(bench.log.workloads().for_shard(5).unwrap().home, "c");
        assert!((0..SHARDS).all(|s| bench.log.workloads().for_shard(s).is_some()));
        for workload in 0..10 {
            if bench.log.workloads().all().contains_key(&workload) {
                let (home, failover) = ("b".into(), "a".into());
                bench.run(Command::PlaceWorkload { workload, home, failover });
            }
        }
        assert_eq!(apply(&mut bench), 0);
    }

    #[test]
    fn concurrent_plans_apply_once() {
        let mut bench = Bench::with_nodes(&[(1, "a")]);
        apply(&mut bench);
        join(&mut bench, 2, "b");
        let plan = commands(&bench.log);
        apply(&mut bench);
        let before = bench.log.workloads().clone();
        for (n, command) in (10_000..).zip(plan) {
            let client = crate::control_log::Client { opened: 0, nonce: 9 };
            let request = crate::control_log::CommandRequest { client, sequence: n, command };
            assert!(bench.log.apply(n, &request).rejection().is_some());
        }
        assert_eq!(*bench.log.workloads(), before);
    }
}
