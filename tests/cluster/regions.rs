//! Tests of region failover, drain and failback with real processes.

use crate::os::tempdir;
use crate::support::cluster::Cluster;
use crate::support::command::{output, run};
use crate::support::nodes::{Layout, NodeProcesses};
use crate::support::ports::reserve_ports;
use crate::support::queries::leader;
use crate::support::scenarios::regions::{wait_until_home, workloads};
use crate::support::wait::until;
use serde_json::Value;

#[test]
fn killed_region_fails_over_and_fails_back() {
    let temp = tempdir();
    let dir = &temp.path().canonicalize().unwrap();
    let nodes = NodeProcesses::launch(dir, reserve_ports(), Layout::THREE_REGIONS);
    let before = wait_until_home(dir);
    let printed = output(dir, &["region", "status"]);
    assert!(printed.contains("balance 0.99"), "{printed}");
    // Kill the leader, which is also the only node of its region.
    let killed = leader(dir).unwrap();
    nodes.kill(&killed);
    until("the other nodes serve all workloads", || {
        let all = workloads(dir)?;
        let moved = |(number, previous): (&String, &Value)| {
            let current = &all[number];
            let later = current["epoch"].as_u64() > previous["epoch"].as_u64();
            current["served"] == true
                && current["owner"] != *killed
                && (previous["owner"] != *killed || later)
        };
        before.iter().all(moved).then_some(())
    });
    let status = run(dir, &["region", "status"]);
    let printed = String::from_utf8_lossy(&status.stdout).into_owned();
    assert!(
        !status.status.success() && printed.contains(&format!("{killed} unreachable")),
        "{printed}"
    );
    assert!(
        printed.contains(&format!("node {killed} has failed (confirmed by a quorum)")),
        "{printed}"
    );
    // After a restart, the node gets its home workloads back.
    nodes.start(&killed);
    let after = wait_until_home(dir);
    assert!(after.iter().all(|(n, w)| w["owner"] == before[n]["owner"]));
}

#[test]
fn region_commands_match_their_plans() {
    let temp = tempdir();
    let dir = &temp.path().canonicalize().unwrap();
    let _nodes = NodeProcesses::launch(dir, reserve_ports(), Layout::THREE_REGIONS);
    let before = wait_until_home(dir);
    for order in ["drain", "failover", "isolate"] {
        let plan = output(dir, &["region", order, "us", "--plan"]);
        let steps = plan.lines().filter(|l| l.contains(": us-1 -> ")).count();
        let theirs = before.values().filter(|w| w["owner"] == "us-1").count();
        assert_eq!(steps, theirs, "{plan}");
        let now = workloads(dir).unwrap();
        for (number, previous) in &before {
            let same = |key: &str| now[number][key] == previous[key];
            let stays = ["home", "failover", "owner"].into_iter().all(same);
            assert!(stays, "a plan must not change anything: {previous} {}", now[number]);
        }
        let outcome = output(dir, &["region", order, "us"]);
        assert!(
            outcome.contains(&format!("{theirs} of {theirs} workloads have moved")),
            "{outcome}"
        );
        for line in plan.lines().filter(|l| l.contains(" -> ")) {
            let mut words = line.split_whitespace().skip(1);
            let number = words.next().unwrap();
            let to = words.nth(2).unwrap();
            assert!(
                outcome.contains(&format!("workload {number} {to} is active")),
                "{line}: {outcome}"
            );
        }
        assert!(output(dir, &["region", "status"]).contains(order));
        output(dir, &["region", "failback", "us"]);
        let after = wait_until_home(dir);
        assert!(after.iter().all(|(n, w)| w["owner"] == before[n]["owner"]));
    }
    // A manually moved workload stays on its new node.
    let plan = output(dir, &["workload", "move", "1", "--to", "us-1", "--plan"]);
    assert!(plan.contains("workload 1: home"), "{plan}");
    assert!(output(dir, &["workload", "move", "1", "--to", "us-1"]).contains("us-1 is active"));
    assert_eq!(workloads(dir).unwrap()["1"]["home"], "us");
    let again = run(dir, &["workload", "move", "1", "--to", "us-1"]);
    assert!(String::from_utf8_lossy(&again.stderr).contains("already"));
    let unknown_region = run(dir, &["region", "drain", "xx"]);
    assert!(String::from_utf8_lossy(&unknown_region.stderr).contains("region xx not found"));
}

#[test]
fn drain_succeeds_if_the_leader_departs_from_the_plan() {
    let cluster = Cluster::start();
    let dir = cluster.dir();
    wait_until_home(dir);

    // The planned owner fails just before the drain, so the leader has not noticed it yet.
    let leader = leader(dir).unwrap();
    let region = leader.strip_suffix("-1").unwrap();
    let plan = cluster.run(&format!("region drain {region} --plan"));
    let is_planned = |node: &&String| plan.contains(&format!("-> {node} "));
    cluster.nodes.kill(cluster.nodes.names().iter().find(is_planned).unwrap());

    cluster.run(&format!("region drain {region}"));
    assert!(workloads(dir).unwrap().values().all(|workload| workload["owner"] != *leader));
}
