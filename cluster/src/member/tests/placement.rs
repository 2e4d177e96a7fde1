//! Workload ownership across three regions under partitions.

use super::*;
use crate::coordinator::PlacementStatus;
use ::coordination::directives::{self, RegionDirective};
use ::coordination::spread::{SHARDS, WORKLOADS};

struct ThreeRegions {
    world: World,
    nodes: [Member; 3],
}

const NAMES: [&str; 3] = ["eu-1", "us-1", "ap-1"];

/// The shared workloads, the sites of three regions and the identity site.
const ALL_WORKLOADS: usize = WORKLOADS as usize + 4;

impl ThreeRegions {
    /// Starts three single-node regions and waits until each has its share of the workloads.
    async fn start() -> Self {
        let world = World::new();
        let eu = world.node("eu-1", 1, 1, &[]).await;
        timeout(TIMEOUT, eu.wait_admitted()).await.unwrap();
        let us = world.join("us-1", "eu-1").await;
        let ap = world.join("ap-1", "eu-1").await;
        let three = Self { world, nodes: [eu, us, ap] };
        three.wait_for_shares(&[22, 21, 21]).await;
        three
    }

    /// Waits until the nodes hold these numbers of shared workloads, in descending order, and every
    /// site is at home and has a failover region.
    async fn wait_for_shares(&self, counts: &[usize]) {
        self.poll_until("the workloads are distributed", || {
            let leases = self.nodes.each_ref().map(|n| n.ownership().active_leases());
            let mut acting = leases.each_ref().map(|all| all.range(..WORKLOADS).count());
            acting.sort_unstable_by(|a, b| b.cmp(a));
            let is_settled = |node: usize| {
                let sites = self.view(node).workloads.split_off(&WORKLOADS);
                sites.values().all(|site| site.failover != site.home)
                    && leases[node].range(WORKLOADS..).count() == [2, 1, 1][node]
            };
            acting[..counts.len()] == *counts && (0..3).all(is_settled)
        })
        .await;
    }

    /// Polls until `condition` holds, asserting that no workload has two active owners.
    async fn poll_until(&self, description: &str, mut condition: impl FnMut() -> bool) {
        let since = Instant::now();
        while !condition() {
            let all = self.nodes.each_ref().map(|n| n.ownership());
            for workload in 0..WORKLOADS {
                // Nodes are polled in sequence, so recheck to rule out a handover between two
                // reads.
                let epochs: Vec<u64> = all.iter().filter_map(|o| o.lease_epoch(workload)).collect();
                let still = all.iter().filter(|o| o.lease_epoch(workload).is_some()).count();
                assert!(epochs.len() < 2 || still < 2, "{workload}: {epochs:?} act at once");
            }
            if since.elapsed() > TIMEOUT {
                let views = self.nodes.each_ref().map(|n| format!("{:?}", n.placement_status()));
                panic!("not within {TIMEOUT:?}: {description}: {views:#?}");
            }
            sleep(Duration::from_millis(5)).await;
        }
    }

    fn view(&self, node: usize) -> PlacementStatus {
        self.nodes[node].placement_status()
    }

    fn leader(&self) -> usize {
        self.nodes.iter().position(|n| n.placement_status().leads).unwrap()
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn dead_nodes_workloads_fail_over_with_higher_epochs() {
    let three = ThreeRegions::start().await;
    // Fail a follower. A separate test fails the leader.
    let isolated = (three.leader() + 1) % 3;
    let before = three.view(three.leader()).workloads;
    let theirs: Vec<u32> = three.nodes[isolated].ownership().active_leases().into_keys().collect();
    assert!(theirs.len() >= 21, "{theirs:?}");
    three.world.partitions.isolate(&[NAMES[isolated]]);
    let others: Vec<_> = (0..3).filter(|n| *n != isolated).collect();
    let owners = others.iter().map(|n| three.nodes[*n].ownership()).collect::<Vec<_>>();
    three
        .poll_until("other nodes take over all its workloads", || {
            theirs.iter().all(|w| {
                let epoch = owners.iter().find_map(|o| o.lease_epoch(*w));
                epoch.is_some_and(|epoch| epoch > before[w].epoch)
            })
        })
        .await;
    // Each survivor got about half, and nothing else moved.
    let after = three.view(others[0]).workloads;
    for node in &others {
        let id = three.nodes[*node].status().id;
        let got = theirs.iter().filter(|w| after[w].owner == Some(id)).count();
        assert!((6..=15).contains(&got), "node {id} got {got}");
    }
    assert!(before.iter().all(|(w, b)| theirs.contains(w) || after[w] == *b));
    // The old owner is fenced.
    let fence = three.nodes[others[0]].fence();
    assert!(fence.admit(theirs[0], before[&theirs[0]].epoch).is_err());
    assert!(fence.admit(theirs[0], after[&theirs[0]].epoch).is_ok());
    // The isolated node saw no change, but its leases have expired.
    assert_eq!(three.view(isolated).workloads, before);
    assert!(three.nodes[isolated].ownership().active_leases().is_empty());
    // After healing, its workloads fail back.
    three.world.partitions.heal();
    three.wait_for_shares(&[22, 21, 21]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn failover_completes_despite_coordinator_restarts() {
    let three = ThreeRegions::start().await;
    let leader = three.leader();
    let (isolated, other) = ((leader + 1) % 3, (leader + 2) % 3);
    let before = three.view(leader).workloads;
    let theirs: Vec<u32> = three.nodes[isolated].ownership().active_leases().into_keys().collect();
    three.world.partitions.isolate(&[NAMES[isolated]]);
    let fail = async |node: usize, pause| {
        for _ in 0..8 {
            sleep(Duration::from_millis(pause)).await;
            let coordinator = three.nodes[node].services().into_iter().next_back().unwrap();
            assert_eq!(coordinator.name, "coordinator");
            three.world.start_service(&three.nodes[node], coordinator);
        }
    };
    // Restart the coordinators of the leader and of a receiving node, from before the failure is
    // detected until after the last move.
    let failing = async { tokio::join!(fail(leader, 370), fail(other, 410)) };
    let survivors = [leader, other].map(|n| three.nodes[n].ownership());
    let takeover = three.poll_until("other nodes take over all its workloads", || {
        theirs.iter().all(|w| {
            let epoch = survivors.iter().find_map(|o| o.lease_epoch(*w));
            epoch.is_some_and(|epoch| epoch > before[w].epoch)
        })
    });
    tokio::join!(failing, takeover);
    let after = three.view(leader).workloads;
    assert!(
        before.iter().all(|(w, b)| theirs.contains(w) || after[w] == *b),
        "other workloads moved too"
    );
    three.world.partitions.heal();
    three.wait_for_shares(&[22, 21, 21]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn isolated_leader_moves_nothing_and_loses_leases() {
    let three = ThreeRegions::start().await;
    let leader = three.leader();
    let before = three.view(leader).workloads;
    three.world.partitions.isolate(&[NAMES[leader]]);
    let others = (0..3).filter(|n| *n != leader);
    let owners: Vec<_> = others.map(|n| three.nodes[n].ownership()).collect();
    three
        .poll_until("the other nodes own all workloads", || {
            owners.iter().map(|o| o.active_leases().len()).sum::<usize>() == ALL_WORKLOADS
        })
        .await;
    assert_eq!(three.view(leader).workloads, before, "a minority moved something");
    assert!(three.nodes[leader].ownership().active_leases().is_empty());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn full_partition_expires_leases_but_keeps_owners() {
    let three = ThreeRegions::start().await;
    // A site's failover region follows the measured latency, which a busy machine changes.
    let owners = |node: usize| -> Vec<_> {
        let workloads = three.view(node).workloads.into_iter();
        workloads.map(|(number, it)| (number, it.home, it.owner, it.epoch)).collect()
    };
    let before = owners(0);
    three.world.partitions.isolate(&NAMES);
    three
        .poll_until("all leases lapse", || {
            three.nodes.iter().all(|n| n.ownership().active_leases().is_empty())
        })
        .await;
    sleep(Duration::from_secs(3)).await;
    assert!((0..3).all(|node| owners(node) == before), "a workload moved without a quorum");
    three.world.partitions.heal();
    three.wait_for_shares(&[22, 21, 21]).await;
    assert_eq!(owners(0), before, "owners changed although no single node failed");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn drain_and_failback_match_preview() {
    let three = ThreeRegions::start().await;
    let request =
        |directive| ControlRequest::PreviewMoves { region: "us".into(), order: directive };
    let planned = async |directive| match three.world.call_leader(&NAMES, request(directive)).await
    {
        ControlResponse::MovePreview(moves) => moves,
        other => panic!("{other:?}"),
    };
    let owners = || {
        let workloads = three.view(three.leader()).workloads;
        workloads.into_iter().map(|(w, v)| (w, v.owner.unwrap())).collect::<BTreeMap<u32, u64>>()
    };
    assert!(matches!(
        three
            .world
            .call_leader(&NAMES, ControlRequest::PreviewMoves { region: "xx".into(), order: None })
            .await,
        ControlResponse::Refused(_)
    ));
    for directive in [RegionDirective::Drain, RegionDirective::Isolate] {
        let before = owners();
        let plan = planned(Some(directive)).await;
        assert_eq!((plan.steps.len(), plan.unplaced.len()), (22, 0), "with the site us");
        let mut expected = before.clone();
        expected.extend(plan.steps.iter().map(|s| (s.workload, s.to)));
        three.nodes[1].propose(directives::command("us", Some(directive))).await.unwrap();
        three.poll_until("the region is drained", || owners() == expected).await;
        let others = [&three.nodes[0], &three.nodes[2]].map(Member::ownership);
        three
            .poll_until("the other nodes own all workloads", || {
                others.iter().map(|o| o.active_leases().len()).sum::<usize>() == ALL_WORKLOADS
            })
            .await;
        assert!(three.nodes[1].ownership().active_leases().is_empty());
        // Nothing remains to move, and clearing the directive causes failback.
        assert_eq!(planned(Some(directive)).await.steps, []);
        let home = planned(None).await;
        assert_eq!(home.steps.len(), 22);
        three.nodes[1].propose(directives::command("us", None)).await.unwrap();
        three.poll_until("all workloads are in their home regions", || owners() == before).await;
        three.wait_for_shares(&[22, 21, 21]).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_node_routes_each_shard_to_its_owner() {
    let three = ThreeRegions::start().await;
    let mut changes = three.nodes[0].ownership().changes();
    changes.mark_unchanged();
    let all = three.nodes.each_ref().map(|n| n.ownership());
    for shard in 0..SHARDS {
        let owned = all[0].owner_of(shard).unwrap();
        assert_eq!(all[0].workload_of(shard), Some(owned.workload));
        assert_eq!((all[1].owner_of(shard), all[2].owner_of(shard)), {
            let same = Some(Arc::clone(&owned));
            (same.clone(), same)
        });
        let owner = NAMES.iter().position(|n| *n == owned.name).unwrap();
        assert_eq!(all[owner].lease_epoch(owned.workload), Some(owned.epoch));
        assert_eq!(owned.address, owned.name, "members here listen at their names");
    }
    assert_eq!(all[0].owner_of(SHARDS + 4), None, "only the four sites follow");
    three.nodes[0].propose(directives::command("eu", Some(RegionDirective::Drain))).await.unwrap();
    timeout(TIMEOUT, changes.changed()).await.unwrap().unwrap();
}
