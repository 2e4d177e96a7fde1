//! In-process tests of complete members: bootstrap, join, removal and restart.

mod cuts;
mod identity;
mod restored;
mod threats;

use super::*;
use crate::fabric::Identity;
use ::regions::control_log::limits::CLIENTS;
use ::regions::control_log::{Client, ControlLog, Refusal, Request};
use ::regions::spread::WORKLOADS;
use std::sync::atomic::Ordering;
pub use threats::record;
use tokio::time::timeout;
use world::{LONG, World, until};

mod regions;
mod roles;
mod world;

fn flag(name: &str) -> Command {
    Command::SetFlag { name: name.into(), value: Some("1".into()) }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nodes_found_a_cluster_join_it_and_survive_its_leader() {
    let world = World::new();
    let eu = world.node("eu-1", 1, 1, &[]).await;
    timeout(LONG, eu.admitted()).await.unwrap();
    let us = world.join("us-1", "eu-1").await;
    let ap = world.join("ap-1", "us-1").await;
    assert_eq!((us.status().id, ap.status().id), (2, 3));
    until("three vote", || eu.status().voters.len() == 3).await;
    // Any node accepts commands, and operators may query any node.
    for member in [&eu, &us, &ap] {
        let reply = member.propose(flag(&member.status().name)).await.unwrap();
        assert_eq!(reply, Reply::Done);
    }
    let Ok(ControlResponse::Status(status)) =
        control::ask(&world.operator(), "us-1", &ControlRequest::Status { digest: false }, LONG)
            .await
    else {
        panic!("no status")
    };
    assert_eq!((status.id, status.members.len(), status.serving), (2, 3, true));
    assert!(status.durable);
    until("all have it", || {
        let digests = [&eu, &us, &ap].map(|m| m.status().digest);
        digests[0] == digests[1] && digests[1] == digests[2]
    })
    .await;
    // The leader stops. The others continue with all committed state, and it rejoins on restart.
    let leads = eu.status().leader.unwrap();
    assert_eq!(leads, 1);
    eu.shutdown().await.unwrap();
    assert_eq!(us.propose(flag("after")).await.unwrap(), Reply::Done);
    let eu = world.node("eu-1", 1, 2, &[]).await;
    timeout(LONG, eu.admitted()).await.unwrap();
    until("it has caught up", || eu.status().digest == us.status().digest).await;
    assert!(eu.read(|log| log.settings().flags().contains_key("after")).1);
    assert_eq!(eu.status().incarnation, 2);
}

/// An unreachable voter would weaken every quorum.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn who_cannot_be_reached_is_not_taken_in_and_costs_nobody_the_majority() {
    let world = World::new();
    let eu = world.node("eu-1", 1, 1, &[]).await;
    timeout(LONG, eu.admitted()).await.unwrap();
    world.cuts.cut_way("eu-1", "us-1");
    let fabric = world.fabric(&Identity::node("acme", "us", "us-1").unwrap());
    let id = ask_for_id(&fabric, &["eu-1".to_owned()], "us-1", LONG).await.unwrap();
    let us = world.node("us-1", id, 1, &["eu-1"]).await;
    sleep(AGREE_TIME).await;
    let agreed = timeout(AGREE_TIME, eu.propose(flag("on"))).await;
    assert_eq!(agreed.unwrap().unwrap(), Reply::Done);
    world.cuts.heal();
    timeout(LONG, us.admitted()).await.unwrap();
}

/// Each operator command is a separate client, and the reply cache is bounded.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_the_log_has_forgotten_still_proposes() {
    let world = World::new();
    let eu = world.node("eu-1", 1, 1, &[]).await;
    timeout(LONG, eu.admitted()).await.unwrap();
    // Until then the node keeps proposing, so it would not be the longest idle client.
    until("all work has an owner", || {
        let owned = |log: &ControlLog| {
            let all = log.workloads().all();
            all.len() == WORKLOADS as usize && all.values().all(|w| w.owner.is_some())
        };
        eu.read(owned).1
    })
    .await;
    for nonce in 0..=CLIENTS as u64 {
        let client = Client { opened: eu.status().applied, nonce };
        let request = Request { client, sequence: 1, command: flag("operator") };
        let reply = eu.inner.propose(request).await.unwrap();
        assert!(reply.refusal().is_none(), "{reply:?}");
    }
    let known = eu.inner.request(flag("node"));
    let refused = eu.inner.propose(known).await.unwrap();
    assert!(matches!(refused, Reply::Refused(Refusal::ForgottenClient(_))), "{refused:?}");
    assert_eq!(eu.propose(flag("node")).await.unwrap(), Reply::Done);
    // A new node starts with an empty log, so its first client is already too old.
    let us = world.join("us-1", "eu-1").await;
    assert_eq!(us.propose(flag("new")).await.unwrap(), Reply::Done);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn members_are_promoted_demoted_and_removed_by_name() {
    let world = World::new();
    let eu = world.node("eu-1", 1, 1, &[]).await;
    timeout(LONG, eu.admitted()).await.unwrap();
    let us = world.join("us-1", "eu-1").await;
    // An existing member's name does not get another id.
    let again = world.fabric(&Identity::node("acme", "us", "us-1").unwrap());
    let refused = ask_for_id(&again, &["eu-1".into()], "x", LONG).await;
    assert!(matches!(&refused, Err(Error::Refused(r)) if r.contains("cluster remove us-1")));
    // An operator cannot join. The error for an unknown name lists the members.
    assert!(matches!(
        world.ask(&["us-1"], ControlRequest::Id { address: "x".into() }).await,
        ControlResponse::Refused(_)
    ));
    let ControlResponse::Refused(reason) =
        world.ask(&["us-1"], ControlRequest::Promote("xx".into())).await
    else {
        panic!("promoted nobody")
    };
    assert!(reason.contains("eu-1, us-1"), "{reason}");
    assert!(matches!(
        world.ask(&["us-1"], ControlRequest::Demote("us-1".into())).await,
        ControlResponse::Done
    ));
    until("one votes", || eu.status().voters.len() == 1).await;
    assert!(matches!(
        world.ask(&["us-1"], ControlRequest::Promote("us-1".into())).await,
        ControlResponse::Done
    ));
    until("two vote", || eu.status().voters.len() == 2).await;
    assert!(matches!(
        world.ask(&["us-1"], ControlRequest::Remove("eu-1".into())).await,
        ControlResponse::Refused(_)
    ));
    assert!(matches!(
        world.ask(&["us-1"], ControlRequest::Remove("us-1".into())).await,
        ControlResponse::Done
    ));
    until("one is left", || eu.status().members.len() == 1).await;
    assert_eq!(eu.propose(flag("alone")).await.unwrap(), Reply::Done);
    us.shutdown().await.unwrap();
    // After losing its files, the node joins under a new id.
    std::fs::remove_dir_all(world.path("us-1")).unwrap();
    let us = world.join("us-1", "eu-1").await;
    assert_eq!(us.status().id, 3);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nodes_that_join_at_once_get_ids_of_their_own() {
    let world = World::new();
    let eu = world.node("eu-1", 1, 1, &[]).await;
    timeout(LONG, eu.admitted()).await.unwrap();
    // A retry after a lost response gets the same id.
    let us = world.fabric(&Identity::node("acme", "us", "us-1").unwrap());
    for _ in 0..2 {
        assert_eq!(ask_for_id(&us, &["eu-1".into()], "us-1", LONG).await.unwrap(), 2);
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
async fn who_founds_has_its_id_before_others_ask_for_one() {
    let world = World::new();
    let us = world.fabric(&Identity::node("acme", "us", "us-1").unwrap());
    let seeds = ["eu-1".to_owned()];
    let asking = ask_for_id(&us, &seeds, "us-1", LONG);
    let founding = async {
        sleep(Duration::from_millis(50)).await;
        let member = world.found("eu-1").await;
        // Simulate the time that a node takes to open its detection state.
        sleep(Duration::from_millis(500)).await;
        member
    };
    let (id, eu) = tokio::join!(asking, founding);
    assert_eq!((id.unwrap(), eu.status().members[&1].name.as_str()), (2, "eu-1"));
}

/// A node without known peers may look for a leader before it notices that it leads.
#[tokio::test]
async fn who_knows_no_address_is_told_so_at_once() {
    let world = World::new();
    let fabric = world.fabric(&Identity::operator("acme", "me").unwrap());
    let asked = control::ask_leader(&fabric, &[], &ControlRequest::Status { digest: false }, LONG);
    let told = timeout(LONG / 2, asked).await.unwrap();
    assert!(matches!(told, Err(control::Error::Unreachable(_))), "{told:?}");
}

#[tokio::test]
async fn garbage_on_the_control_lane_is_refused_with_a_word() {
    let world = World::new();
    let eu = world.node("eu-1", 1, 1, &[]).await;
    let operator = world.operator();
    let lane = crate::fabric::Lane::Control;
    for garbage in [&b""[..], &[1, 9, 9, 9], &[0xff; 100]] {
        let answer = operator.ask("eu-1", 0, lane, garbage.to_vec(), LONG).await.unwrap();
        let told: ControlResponse = control::decode(&answer).unwrap();
        assert!(matches!(told, ControlResponse::Refused(_)), "{told:?}");
    }
    eu.shutdown().await.unwrap();
}
