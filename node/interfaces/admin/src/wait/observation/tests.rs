use super::*;
use cluster::control::{ConnectionCounts, MemberView};
use cluster::replication::ReplicationStatus;

const NAMES: [&str; 3] = ["eu-1", "us-1", "ap-1"];

/// Returns a poll of three idle voters. Node 0 leads, and each node serves one workload.
fn idle_cluster() -> Observation {
    let member = |name: &str| MemberView {
        name: name.into(),
        region: name[..2].into(),
        address: format!("{name}:7800"),
        admitted: true,
    };
    let node = |(id, name): (u64, &str)| NodeObservation {
        status: NodeStatus {
            id,
            name: name.into(),
            region: name[..2].into(),
            address: format!("{name}:7800"),
            incarnation: 1,
            role: if id == 0 { "leader" } else { "follower" }.into(),
            term: 1,
            leader: Some(0),
            last_log: 9,
            applied: 9,
            snapshot: None,
            serving: true,
            durable: true,
            voters: (0..3).collect(),
            digest: None,
            members: (0..).zip(NAMES.map(member)).collect(),
            connections: ConnectionCounts::default(),
            threats: ReplicationStatus::default(),
        },
        progress: NodeProgress {
            incidents: Some(7),
            live_peers: (0..3).filter(|peer| *peer != id).collect(),
            leases: [id as u32].into(),
            placeable: if id == 0 { (0..3).collect() } else { BTreeSet::new() },
            ..NodeProgress::default()
        },
    };
    Observation { reachable: (0..).zip(NAMES).map(node).collect(), errors: BTreeMap::new() }
}

/// Returns a poll in which the last node does not respond, and the others have noticed.
fn after_failover() -> Observation {
    let mut cluster = idle_cluster();
    cluster.reachable.pop();
    cluster.errors.insert("ap-1".into(), "connection refused".into());
    for node in &mut cluster.reachable {
        node.progress.live_peers.remove(&2);
    }
    cluster.reachable[1].progress.leases.insert(2);
    cluster
}

#[test]
fn idle_cluster_is_settled() {
    let state = idle_cluster().assess(WaitFor::AllNodes).unwrap();

    assert_eq!(state.nodes, NAMES);
    assert_eq!(state.applied, 9);
    assert!(state.quorum && state.unreachable.is_empty());
}

#[test]
fn each_difference_or_queue_is_named() {
    let cases: [(fn(&mut NodeObservation), &str); 10] = [
        (|node| node.status.applied = 7, "us-1: control log entries to apply: 2"),
        (|node| node.status.last_log = 10, "us-1: control log entries to apply: 1"),
        (|node| node.status.leader = None, "the nodes do not agree on a leader"),
        (|node| node.status.threats.digest = "1".into(), "the nodes hold different findings"),
        (|node| node.status.threats.unsent = 3, "us-1: findings to replicate: 3"),
        (|node| node.progress.incidents = Some(8), "the nodes hold different incidents"),
        (|node| node.progress.leases.clear(), "workloads that wait for an owner: 1"),
        (|node| node.progress.backlog.add_queue("batches", 2), "us-1: batches: 2"),
        (|node| node.progress.backlog.starting.push("no API".into()), "us-1: no API"),
        (
            |node| _ = node.progress.live_peers.remove(&2),
            "ap-1 is joining, or some peers do not hear from it",
        ),
    ];
    for (change, expected) in cases {
        let mut cluster = idle_cluster();
        change(&mut cluster.reachable[1]);
        assert_eq!(cluster.assess(WaitFor::ReachableNodes).unwrap_err(), [expected]);
    }
}

#[test]
fn dead_node_is_left_out_unless_all_are_required() {
    let state = after_failover().assess(WaitFor::ReachableNodes).unwrap();
    assert_eq!(state.unreachable, ["ap-1"]);

    let reasons = after_failover().assess(WaitFor::AllNodes).unwrap_err();
    assert_eq!(reasons, ["ap-1 does not respond: connection refused"]);
}

#[test]
fn silent_node_is_waited_for_while_a_peer_hears_it() {
    let mut cluster = after_failover();
    cluster.reachable[1].progress.live_peers.insert(2);

    let reasons = cluster.assess(WaitFor::ReachableNodes).unwrap_err();
    assert_eq!(reasons, ["ap-1 does not respond, but may be alive: connection refused"]);
}

#[test]
fn minority_settles_without_a_leader_or_leases() {
    let mut cluster = idle_cluster();
    cluster.reachable.truncate(1);
    let node = &mut cluster.reachable[0];
    node.status.durable = false;
    node.status.last_log = 12;
    node.progress.live_peers.clear();
    node.progress.leases.clear();

    assert!(!cluster.assess(WaitFor::ReachableNodes).unwrap().quorum);
}

#[test]
fn removed_node_that_still_runs_is_ignored() {
    let mut cluster = after_failover();
    for node in &mut cluster.reachable {
        node.status.members.remove(&2);
        node.status.voters.remove(&2);
    }
    let mut removed = idle_cluster().reachable.remove(2);
    removed.status.applied = 5;
    cluster.reachable.push(removed);

    assert_eq!(cluster.assess(WaitFor::AllNodes).unwrap().nodes, ["eu-1", "us-1"]);
}
