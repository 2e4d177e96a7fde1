//! Tests of finding replication between members, across partitions and restarts.

use super::*;
use crate::consensus::FatalHandler;
use crate::replication::{self, FindingQuery};
use ::coordination::findings::{ReplicatedFinding, SourceCount, TriageStatus, TriageUpdate};
use ::domain::Timestamp;
use ::domain::entity::Entity;
use ::domain::{Finding, FindingClass, FindingId, Host, Severity, codec};
use std::path::Path;

pub fn storage(path: &Path) -> replication::ReplicaStorage {
    replication::ReplicaStorage::open(path, "acme", FatalHandler::new(|e| panic!("{e}"))).unwrap()
}

/// Returns a finding for host `n`.
pub fn record(n: u32) -> ReplicatedFinding {
    let entity = Entity::Host(Host::parse(&format!("10.{}.{}.{}", n >> 16, n >> 8 & 255, n & 255)));
    let (class, seen) = (FindingClass::Scan, Timestamp::from_micros(0));
    let finding = Finding {
        id: FindingId::new(&entity, class, 0),
        entity,
        class,
        technique: class.technique().map(Into::into),
        severity: Severity::ALL[n as usize % 5],
        score: 4.0,
        first_seen: seen,
        last_seen: seen,
        count: 1,
        targets: Default::default(),
        rules: Default::default(),
        voters: Default::default(),
        missing: Default::default(),
        labels: Default::default(),
    };
    ReplicatedFinding::from_finding(
        &finding,
        SourceCount { source: 1, segment: 0, offset: 9, verdicts: 2 },
    )
}

fn records(range: std::ops::Range<u32>) -> Vec<ReplicatedFinding> {
    range.map(record).collect()
}

async fn three(world: &World) -> [Member; 3] {
    let eu = world.node("eu-1", 1, 1, &[]).await;
    timeout(TIMEOUT, eu.wait_admitted()).await.unwrap();
    let us = world.join("us-1", "eu-1").await;
    let ap = world.join("ap-1", "eu-1").await;
    [eu, us, ap]
}

/// Waits until all members have the same `count` findings.
async fn wait_converged(members: &[&Member], count: u64) {
    until("the replicas converge", || {
        let all: Vec<_> = members.iter().map(|m| m.status().threats).collect();
        all.iter().all(|s| s.records == count && s.digest == all[0].digest)
    })
    .await;
}

/// Waits until each member has synced with both others.
async fn wait_synced(members: &[Member; 3]) {
    until("all peers are reachable", || {
        members.iter().all(|m| {
            let peers = m.status().threats.peers;
            peers.len() == 2 && peers.values().all(|p| p.reachable && p.compared_ms_ago.is_some())
        })
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn findings_replicate_and_survive_restart() {
    let world = World::new();
    let members = three(&world).await;
    wait_synced(&members).await;
    let [eu, us, ap] = &members;
    eu.replication().merge(records(0..100)).await.unwrap();
    wait_converged(&[eu, us, ap], 100).await;
    // A triage update on another node reaches all members.
    let id = record(7).id;
    let update = TriageUpdate { status: Some(TriageStatus::Closed), ..TriageUpdate::default() };
    let update = TriageUpdate {
        classification: Some(Some(::domain::Classification::FalsePositive)),
        ..update
    };
    let Ok(ControlResponse::Finding(updated)) = control::call(
        &world.operator(),
        "ap-1",
        &ControlRequest::Triage { id, update: Box::new(update.clone()) },
        TIMEOUT,
    )
    .await
    else {
        panic!("the triage update failed")
    };
    assert_eq!(updated.status(), TriageStatus::Closed);
    wait_converged(&[eu, us, ap], 100).await;
    assert_eq!(us.replication().get(id).unwrap(), *updated);
    // An unknown id is rejected, and listings are sorted.
    let request = ControlRequest::Triage { id: FindingId(5), update: Box::new(update) };
    let refused = control::call(&world.operator(), "ap-1", &request, TIMEOUT).await;
    assert!(
        matches!(&refused, Ok(ControlResponse::Refused(r)) if r.contains("not found on this node")),
        "{refused:?}"
    );
    let query =
        FindingQuery { severity: Some(Severity::High), open: true, ..FindingQuery::default() };
    let request = ControlRequest::ListFindings(Box::new(query));
    let Ok(ControlResponse::Findings(page)) =
        control::call(&world.operator(), "us-1", &request, TIMEOUT).await
    else {
        panic!("no page")
    };
    assert_eq!((page.known, page.matching, &*page.node), (100, 40, "us-1"));
    assert!(page.records.is_sorted_by_key(replication::FindingRank::from_record));
    // Everything survives a restart of all nodes.
    let digest = eu.status().threats.digest;
    for member in members {
        member.shutdown().await.unwrap();
    }
    let eu = world.node("eu-1", 1, 2, &[]).await;
    let status = eu.status().threats;
    assert_eq!((status.records, status.digest), (100, digest));
    eu.shutdown().await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn large_divergence_is_repaired() {
    repair_large_divergence().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "measures speed"]
async fn large_divergence_is_repaired_within_two_seconds() {
    let took = repair_large_divergence().await;
    assert!(took < Duration::from_secs(2), "{took:?}");
}

/// Heals a partition after writes on both sides, and returns the time until the members converge.
async fn repair_large_divergence() -> Duration {
    let world = World::new();
    let members = three(&world).await;
    wait_synced(&members).await;
    let [eu, us, ap] = &members;
    eu.replication().merge(records(0..5_000)).await.unwrap();
    wait_converged(&[eu, us, ap], 5_000).await;
    world.partitions.cut("eu-1", "ap-1");
    world.partitions.cut("us-1", "ap-1");
    // Both sides of the partition accept writes.
    ap.replication().merge(records(100_000..110_000)).await.unwrap();
    eu.replication().merge(records(200_000..210_000)).await.unwrap();
    wait_converged(&[eu, us], 15_000).await;
    until("the partition is detected", || {
        let all = [eu, us, ap].map(|m| m.status().threats);
        !all[0].peers[&3].reachable && !all[2].peers[&1].reachable && !all[2].peers[&2].reachable
    })
    .await;
    assert_eq!(ap.status().threats.records, 15_000);
    let digests = [eu, ap].map(|m| m.status().threats.digest);
    assert_ne!(digests[0], digests[1]);
    world.partitions.heal();
    let since = Instant::now();
    wait_converged(&[eu, us, ap], 25_000).await;
    let took = since.elapsed();
    eprintln!("equal {took:?} after the link healed");
    until("all changes are persisted", || {
        [eu, us, ap].iter().all(|m| m.status().threats.unstored == 0)
    })
    .await;
    took
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn replicated_write_waits_for_enough_durable_peers() {
    let world = World::new();
    let members = three(&world).await;
    wait_synced(&members).await;
    let [eu, us, ap] = &members;
    let own = eu.replication();
    let durable_on = own.merge_replicated(records(0..9_000), &[2, 3], 2, TIMEOUT).await;
    let mut durable_on = durable_on.unwrap();
    durable_on.sort_unstable();
    assert_eq!(durable_on, [2, 3]);
    for member in [us, ap] {
        let status = member.status().threats;
        assert_eq!((status.records, status.unstored), (9_000, 0));
    }
    // With one peer partitioned, a write can reach one peer but not two.
    world.partitions.cut("eu-1", "ap-1");
    let soon = Duration::from_secs(2);
    let one = own.merge_replicated(records(9_000..9_010), &[2, 3], 1, soon).await.unwrap();
    assert_eq!(one, [2]);
    let two = own.merge_replicated(records(9_010..9_020), &[2, 3], 2, soon).await;
    let Err(replication::Error::TooFewReplicas { durable, need: 2, .. }) = two else {
        panic!("{two:?}")
    };
    assert_eq!(durable, [2]);
    assert_eq!(eu.status().threats.records, 9_020);
}

/// Waits until the members have the same `count` findings. Meanwhile it advances the shared clock
/// by one floor step after each full round of syncs, as would happen in production.
async fn wait_collected(world: &World, members: &[&Member], count: u64) {
    let since = Instant::now();
    let mut moved = since;
    loop {
        let all: Vec<_> = members.iter().map(|m| m.status().threats).collect();
        if all.iter().all(|s| s.records == count && s.digest == all[0].digest) {
            return;
        }
        assert!(since.elapsed() < 6 * TIMEOUT, "closed findings are not collected: {all:?}");
        let since_then = moved.elapsed().as_millis() as u64;
        let peers = || all.iter().flat_map(|s| s.peers.values()).filter(|p| p.reachable);
        if peers().all(|p| p.compared_ms_ago.is_some_and(|ms| ms < since_then)) {
            world.wall.fetch_add(250_000, Ordering::SeqCst);
            moved = Instant::now();
        }
        sleep(Duration::from_millis(100)).await;
    }
}

/// Old closed findings are collected everywhere, and a node that was away for longer resurrects
/// none.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn absent_node_does_not_resurrect_collected_findings() {
    let mut world = World::new();
    world.retention = Duration::from_secs(3);
    world.sync_interval.min = Duration::from_millis(100);
    world.sync_interval.max = Duration::from_millis(300);
    let close = async |member: &Member, range: std::ops::Range<u32>| {
        let update = TriageUpdate { status: Some(TriageStatus::Closed), ..TriageUpdate::default() };
        for n in range {
            member.replication().apply_triage(record(n).id, &update).await.unwrap();
        }
    };
    let members = three(&world).await;
    wait_synced(&members).await;
    let [eu, us, ap] = &members;
    eu.replication().merge(records(0..20)).await.unwrap();
    wait_converged(&[eu, us, ap], 20).await;
    close(us, 0..5).await;
    wait_converged(&[eu, us, ap], 20).await;
    assert_eq!(eu.status().threats.floor, None, "recently closed findings remain");
    for (n, member) in (20..).zip(&members) {
        member.replication().merge(vec![record(n)]).await.unwrap();
    }
    wait_collected(&world, &[eu, us, ap], 18).await;
    for status in members.iter().map(|m| m.status().threats) {
        assert!(status.collected >= 5 && status.below_floor == 0, "{status:?}");
        assert!(status.floor.is_some() && status.closed_again == 0, "{status:?}");
    }
    // An isolated node creates findings, while the others close some that it has as open.
    world.partitions.isolate(&["ap-1"]);
    ap.replication().merge(records(30..33)).await.unwrap();
    eu.replication().merge(vec![record(23)]).await.unwrap();
    close(us, 5..10).await;
    wait_collected(&world, &[eu, us], 14).await;
    assert!(ap.status().threats.floor < eu.status().threats.floor);
    assert_eq!(ap.status().threats.records, 21);
    world.partitions.heal();
    // It reintroduces them as open, and the tombstones close them again.
    wait_converged(&[eu, us, ap], 22).await;
    let closed_again = [eu, us].map(|m| m.status().threats.closed_again);
    assert!(closed_again.iter().sum::<u64>() >= 5, "{closed_again:?}");
    let open = |m: &Member, n| {
        m.replication().get(record(n).id).is_some_and(|r| r.status() != TriageStatus::Closed)
    };
    assert!(members.iter().all(|m| !(0..10).any(|n| open(m, n))));
    wait_collected(&world, &[eu, us, ap], 17).await;
    let floor = eu.status().threats.floor;
    let gone = |m: &Member| (0..10).all(|n| m.replication().get(record(n).id).is_none());
    assert!(members.iter().all(|m| gone(m) && m.status().threats.floor == floor));
    // The result survives a restart.
    until("all changes are persisted", || ap.status().threats.unstored == 0).await;
    let [eu, us, ap] = members;
    ap.shutdown().await.unwrap();
    let ap = world.node("ap-1", 3, 2, &["eu-1"]).await;
    let status = ap.status().threats;
    assert_eq!((status.records, status.floor), (17, floor));
    wait_converged(&[&eu, &us, &ap], 17).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn non_members_and_forged_records_are_rejected() {
    let world = World::new();
    let [eu, us, ap] = three(&world).await;
    // A non-member with a valid certificate that claims a member's id.
    let outsider = world.transport(&Identity::node("acme", "us", "us-9").unwrap());
    outsider.set_node_id(2);
    let lane = crate::transport::Lane::Gossip;
    let body = |records: Vec<ReplicatedFinding>| {
        // Variant 0 of the gossip request, which pushes records.
        codec::encode_varint(3, &(0u32, None::<Timestamp>, records)).unwrap()
    };
    let send = |sender: &Arc<Transport>, body: Vec<u8>| {
        let sender = Arc::clone(sender);
        async move { sender.call("eu-1", 1, lane, body, TIMEOUT).await }
    };
    let (before, rejected_connections) =
        (eu.status().threats.refused, eu.status().connections.refused);
    assert!(send(&outsider, body(records(0..3))).await.is_err());
    assert_eq!((eu.status().threats.records, eu.status().threats.refused), (0, before));
    assert_eq!(eu.status().connections.refused, rejected_connections + 1);
    // A member may push records, but forged ones are dropped.
    us.shutdown().await.unwrap();
    let member = world.transport(&Identity::node("acme", "us", "us-1").unwrap());
    member.set_node_id(2);
    let mut forged = record(4);
    forged.id = FindingId(4);
    send(&member, body(vec![record(1), forged, record(2)])).await.unwrap();
    assert_eq!((eu.status().threats.records, eu.status().threats.refused), (2, before + 1));
    send(&member, vec![7; 50]).await.unwrap();
    assert_eq!((eu.status().threats.records, eu.status().threats.refused), (2, before + 2));
    wait_converged(&[&eu, &ap], 2).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn leader_keeps_findings_as_long_as_any_member_would() {
    const LONGEST_SECS: i64 = 3_600;
    let mut world = World::new();
    world.sync_interval.min = Duration::from_millis(100);
    world.sync_interval.max = Duration::from_millis(300);
    world.retention = Duration::from_secs(3);
    let leader = world.node("eu-1", 1, 1, &[]).await;
    timeout(TIMEOUT, leader.wait_admitted()).await.unwrap();
    world.retention = Duration::from_secs(LONGEST_SECS as u64);
    let follower = world.join("us-1", "eu-1").await;

    let closing = TriageUpdate { status: Some(TriageStatus::Closed), ..TriageUpdate::default() };
    leader.replication().merge(records(0..2)).await.unwrap();
    for (n, age_secs) in [(0, LONGEST_SECS), (1, 60)] {
        leader.replication().apply_triage(record(n).id, &closing).await.unwrap();
        wait_converged(&[&leader, &follower], 2).await;
        // The first finding is still within the longer period when the second is closed.
        world.wall.fetch_add((age_secs - 30) * 1_000_000, Ordering::SeqCst);
    }

    wait_collected(&world, &[&leader, &follower], 1).await;
    let now = Timestamp::from_micros(world.wall.load(Ordering::SeqCst));
    let floor = leader.status().threats.floor.unwrap();
    assert!(now.since(floor) >= LONGEST_SECS as f64, "{floor:?} at {now:?}");
}
