//! In-process tests of complete members: bootstrap, join, removal and restart.

mod findings;
mod identity;
mod partitions;
mod recovery;

use super::*;
use crate::transport::Identity;
use ::coordination::control_log::limits::MAX_CLIENTS;
use ::coordination::control_log::{Client, CommandRequest, ControlLog, Rejection};
use ::coordination::spread::WORKLOADS;
pub use findings::record;
use std::sync::atomic::Ordering;
use tokio::time::timeout;
use world::{TIMEOUT, World, until};

mod placement;
mod roles;
mod world;

fn flag(name: &str) -> Command {
    Command::SetFlag { name: name.into(), value: Some("1".into()) }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn cluster_forms_and_survives_leader_restart() {
    let world = World::new();
    let eu = world.node("eu-1", 1, 1, &[]).await;
    timeout(TIMEOUT, eu.wait_admitted()).await.unwrap();
    let us = world.join("us-1", "eu-1").await;
    let ap = world.join("ap-1", "us-1").await;
    assert_eq!((us.status().id, ap.status().id), (2, 3));
    until("three voters", || eu.status().voters.len() == 3).await;
    // Any node accepts commands, and operators may query any node.
    for member in [&eu, &us, &ap] {
        let reply = member.propose(flag(&member.status().name)).await.unwrap();
        assert_eq!(reply, CommandReply::Done);
    }
    let Ok(ControlResponse::Status(status)) = control::call(
        &world.operator(),
        "us-1",
        &ControlRequest::Status { digest: false },
        TIMEOUT,
    )
    .await
    else {
        panic!("no status")
    };
    assert_eq!((status.id, status.members.len(), status.serving), (2, 3, true));
    assert!(status.durable);
    until("all nodes have applied it", || {
        let digests = [&eu, &us, &ap].map(|m| m.status().digest);
        digests[0] == digests[1] && digests[1] == digests[2]
    })
    .await;
    // The leader stops. The others continue with all committed state, and it rejoins on restart.
    let leader = eu.status().leader.unwrap();
    assert_eq!(leader, 1);
    eu.shutdown().await.unwrap();
    assert_eq!(us.propose(flag("after")).await.unwrap(), CommandReply::Done);
    let eu = world.node("eu-1", 1, 2, &[]).await;
    timeout(TIMEOUT, eu.wait_admitted()).await.unwrap();
    until("the node has caught up", || eu.status().digest == us.status().digest).await;
    assert!(eu.read(|log| log.settings().flags().contains_key("after")));
    assert_eq!(eu.status().incarnation, 2);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn committed_read_is_current_or_fails() {
    let world = World::new();
    let eu = world.node("eu-1", 1, 1, &[]).await;
    timeout(TIMEOUT, eu.wait_admitted()).await.unwrap();
    let us = world.join("us-1", "eu-1").await;
    let ap = world.join("ap-1", "eu-1").await;
    until("three voters", || eu.status().voters.len() == 3).await;
    world.partitions.isolate(&["ap-1"]);
    assert_eq!(eu.propose(flag("new")).await.unwrap(), CommandReply::Done);

    let has_flag = |log: &ControlLog| log.settings().flags().contains_key("new");
    for member in [&us, &eu] {
        // An election may interrupt a read.
        let read = async {
            loop {
                match member.reader().read_committed(has_flag).await {
                    Some(is_set) => break is_set,
                    None => tokio::time::sleep(Duration::from_millis(50)).await,
                }
            }
        };
        assert!(timeout(TIMEOUT, read).await.unwrap());
    }
    assert_eq!(ap.reader().read_committed(has_flag).await, None);
}

/// An unreachable voter would weaken every quorum.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn unreachable_node_is_not_admitted() {
    let world = World::new();
    let eu = world.node("eu-1", 1, 1, &[]).await;
    timeout(TIMEOUT, eu.wait_admitted()).await.unwrap();
    world.partitions.cut_one_way("eu-1", "us-1");
    let transport = world.transport(&Identity::node("acme", "us", "us-1").unwrap());
    let id = reserve_node_id(&transport, &["eu-1".to_owned()], "us-1", TIMEOUT).await.unwrap();
    let us = world.node("us-1", id, 1, &["eu-1"]).await;
    sleep(COMMIT_TIMEOUT).await;
    let committed = timeout(COMMIT_TIMEOUT, eu.propose(flag("on"))).await;
    assert_eq!(committed.unwrap().unwrap(), CommandReply::Done);
    world.partitions.heal();
    timeout(TIMEOUT, us.wait_admitted()).await.unwrap();
}

/// Each operator command is a separate client, and the reply cache is bounded.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn node_with_evicted_client_can_still_propose() {
    let world = World::new();
    let eu = world.node("eu-1", 1, 1, &[]).await;
    timeout(TIMEOUT, eu.wait_admitted()).await.unwrap();
    // Until then the node keeps proposing, so it would not be the longest idle client.
    until("all work has an owner", || {
        let owned = |log: &ControlLog| {
            let all = log.workloads().all();
            // Two sites follow the shared workloads.
            all.len() == WORKLOADS as usize + 2 && all.values().all(|w| w.owner.is_some())
        };
        eu.read(owned)
    })
    .await;
    for nonce in 0..=MAX_CLIENTS as u64 {
        let client = Client { opened: eu.status().applied, nonce };
        let request = CommandRequest { client, sequence: 1, command: flag("operator") };
        let reply = eu.inner.propose(request).await.unwrap();
        assert!(reply.rejection().is_none(), "{reply:?}");
    }
    let known = eu.inner.new_request(flag("node"));
    let refused = eu.inner.propose(known).await.unwrap();
    assert!(matches!(refused, CommandReply::Rejected(Rejection::ClientEvicted(_))), "{refused:?}");
    assert_eq!(eu.propose(flag("node")).await.unwrap(), CommandReply::Done);
    // A new node starts with an empty log, so its first client is already too old.
    let us = world.join("us-1", "eu-1").await;
    assert_eq!(us.propose(flag("new")).await.unwrap(), CommandReply::Done);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn members_are_promoted_demoted_and_removed_by_name() {
    let world = World::new();
    let eu = world.node("eu-1", 1, 1, &[]).await;
    timeout(TIMEOUT, eu.wait_admitted()).await.unwrap();
    let us = world.join("us-1", "eu-1").await;
    // An existing member's name does not get another id.
    let again = world.transport(&Identity::node("acme", "us", "us-1").unwrap());
    let refused = reserve_node_id(&again, &["eu-1".into()], "x", TIMEOUT).await;
    assert!(matches!(&refused, Err(Error::Refused(r)) if r.contains("cluster remove us-1")));
    // An operator cannot join. The error for an unknown name lists the members.
    assert!(matches!(
        world.call_leader(&["us-1"], ControlRequest::ReserveNodeId { address: "x".into() }).await,
        ControlResponse::Refused(_)
    ));
    let ControlResponse::Refused(reason) =
        world.call_leader(&["us-1"], ControlRequest::Promote("xx".into())).await
    else {
        panic!("promoted an unknown member")
    };
    assert!(reason.contains("eu-1, us-1"), "{reason}");
    assert!(matches!(
        world.call_leader(&["us-1"], ControlRequest::Demote("us-1".into())).await,
        ControlResponse::Done
    ));
    until("one voter", || eu.status().voters.len() == 1).await;
    assert!(matches!(
        world.call_leader(&["us-1"], ControlRequest::Promote("us-1".into())).await,
        ControlResponse::Done
    ));
    until("two voters", || eu.status().voters.len() == 2).await;
    assert!(matches!(
        world.call_leader(&["us-1"], ControlRequest::Remove("us-1".into())).await,
        ControlResponse::Done
    ));
    until("one is left", || eu.status().members.len() == 1).await;
    // The last voter cannot be removed.
    assert!(matches!(
        world.call_leader(&["eu-1"], ControlRequest::Remove("eu-1".into())).await,
        ControlResponse::Refused(_)
    ));
    assert_eq!(eu.propose(flag("alone")).await.unwrap(), CommandReply::Done);
    us.shutdown().await.unwrap();
    // After losing its files, the node joins under a new id.
    std::fs::remove_dir_all(world.path("us-1")).unwrap();
    let us = world.join("us-1", "eu-1").await;
    assert_eq!(us.status().id, 3);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn concurrent_joins_get_distinct_ids() {
    let world = World::new();
    let eu = world.node("eu-1", 1, 1, &[]).await;
    timeout(TIMEOUT, eu.wait_admitted()).await.unwrap();
    // A retry after a lost response gets the same id.
    let us = world.transport(&Identity::node("acme", "us", "us-1").unwrap());
    for _ in 0..2 {
        assert_eq!(reserve_node_id(&us, &["eu-1".into()], "us-1", TIMEOUT).await.unwrap(), 2);
    }
    let (us, ap, sa) = tokio::join!(
        world.join("us-1", "eu-1"),
        world.join("ap-1", "eu-1"),
        world.join("sa-1", "eu-1")
    );
    let mut ids = [us.status().id, ap.status().id, sa.status().id];
    ids.sort_unstable();
    assert_eq!(ids, [2, 3, 4]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn bootstrap_node_claims_id_before_serving() {
    let world = World::new();
    let us = world.transport(&Identity::node("acme", "us", "us-1").unwrap());
    let seeds = ["eu-1".to_owned()];
    let reservation = reserve_node_id(&us, &seeds, "us-1", TIMEOUT);
    let bootstrap = async {
        sleep(Duration::from_millis(50)).await;
        let member = world.bootstrap("eu-1").await;
        // Simulate the time that a node takes to open its detection state.
        sleep(Duration::from_millis(500)).await;
        member
    };
    let (id, eu) = tokio::join!(reservation, bootstrap);
    assert_eq!((id.unwrap(), eu.status().members[&1].name.as_str()), (2, "eu-1"));
}

/// A node without known peers may look for a leader before it notices that it leads.
#[tokio::test]
async fn leader_call_without_addresses_fails_immediately() {
    let world = World::new();
    let transport = world.transport(&Identity::operator("acme", "me").unwrap());
    let call =
        control::call_leader(&transport, &[], &ControlRequest::Status { digest: false }, TIMEOUT);
    let response = timeout(TIMEOUT / 2, call).await.unwrap();
    assert!(matches!(response, Err(control::Error::Unreachable(_))), "{response:?}");
}

#[tokio::test]
async fn garbage_on_control_lane_is_rejected() {
    let world = World::new();
    let eu = world.node("eu-1", 1, 1, &[]).await;
    let operator = world.operator();
    let lane = crate::transport::Lane::Control;
    for garbage in [&b""[..], &[1, 9, 9, 9], &[0xff; 100]] {
        let bytes = operator.call("eu-1", 0, lane, garbage.to_vec(), TIMEOUT).await.unwrap();
        let response: ControlResponse = control::decode(&bytes).unwrap();
        assert!(matches!(response, ControlResponse::Refused(_)), "{response:?}");
    }
    eu.shutdown().await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn proposal_reaches_a_leader_that_has_moved() {
    let world = World::new();
    let eu = world.node("eu-1", 1, 1, &[]).await;
    timeout(TIMEOUT, eu.wait_admitted()).await.unwrap();
    let us = world.join("us-1", "eu-1").await;
    // As the only voter, `eu-1` leads again after its restart.
    world.call_leader(&["eu-1"], ControlRequest::Demote("us-1".into())).await;
    until("one voter", || eu.status().voters.len() == 1).await;

    eu.shutdown().await.unwrap();
    world.set_address("eu-1", "eu-moved");
    let _eu = world.node("eu-1", 1, 2, &[]).await;
    until("the move is known", || us.read(|log| log.nodes().members()[&1].address == "eu-moved"))
        .await;

    assert_eq!(us.propose(flag("forwarded")).await.unwrap(), CommandReply::Done);
}
