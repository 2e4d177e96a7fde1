//! Authorization tests with forged ids, removed nodes and barred names.

use super::*;
use crate::BoxFuture;
use crate::consensus::vote_request;
use crate::transport::{Caller, Error as LinkError, Lane, RequestHandler, TransportServer};
use std::sync::atomic::AtomicUsize;

const LANES: [Lane; 5] = [Lane::Control, Lane::Raft, Lane::Gossip, Lane::Data, Lane::Bulk];

/// Returns a request that would change state if the lane accepted it.
fn mutating_request(lane: Lane) -> Vec<u8> {
    match lane {
        Lane::Control => {
            let client = Client { opened: 0, nonce: 77 };
            let request = Box::new(CommandRequest { client, sequence: 1, command: flag("forged") });
            control::encode(&ControlRequest::Propose(request)).unwrap()
        }
        Lane::Raft => vote_request(1_000, 2),
        _ => vec![1; 9],
    }
}

/// Sends a request on each lane and returns the rejection reasons.
async fn rejections_per_lane(world: &World, identity: &Identity, id: u64, at: &str) -> Vec<String> {
    let transport = world.transport(identity);
    transport.set_node_id(id);
    let mut reasons = Vec::new();
    for lane in LANES {
        match transport.call(at, 0, lane, mutating_request(lane), TIMEOUT).await {
            Err(LinkError::Refused(reason)) => reasons.push(reason),
            other => panic!("{identity} as node {id} on {lane:?}: {other:?}"),
        }
    }
    reasons
}

fn node(region: &str, name: &str) -> Identity {
    Identity::node("acme", region, name).unwrap()
}

async fn three(world: &World) -> [Member; 3] {
    let eu = world.node("eu-1", 1, 1, &[]).await;
    timeout(TIMEOUT, eu.wait_admitted()).await.unwrap();
    let us = world.join("us-1", "eu-1").await;
    let ap = world.join("ap-1", "eu-1").await;
    until("three voters", || eu.status().voters.len() == 3).await;
    [eu, us, ap]
}

async fn propose(world: &World, to: &str, command: Command) -> ControlResponse {
    let request = CommandRequest { client: Client { opened: 0, nonce: 5 }, sequence: 0, command };
    let opened = world.call_leader(&[to], ControlRequest::Status { digest: false }).await;
    let ControlResponse::Status(status) = opened else { panic!("{opened:?}") };
    let client = Client { opened: status.applied, ..request.client };
    world
        .call_leader(&[to], ControlRequest::Propose(Box::new(CommandRequest { client, ..request })))
        .await
}

fn bar(name: &str, operator: bool) -> Command {
    Command::BarName { name: name.into(), operator }
}

fn unbar(name: &str, operator: bool) -> Command {
    Command::UnbarName { name: name.into(), operator }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn forged_id_is_rejected_on_every_lane() {
    let world = World::new();
    let [eu, us, _ap] = three(&world).await;
    let before = eu.status();
    // A wrong name, a wrong region, and the right name with another node's id.
    for (identity, id) in
        [(node("us", "us-9"), 2), (node("eu", "us-1"), 2), (node("us", "us-1"), 1)]
    {
        let reasons = rejections_per_lane(&world, &identity, id, "eu-1").await;
        let owner = if id == 2 { "us-1 in us" } else { "eu-1 in eu" };
        assert!(reasons.iter().all(|r| r.contains(owner)), "{reasons:?}");
    }
    let after = eu.status();
    assert_eq!(after.connections.refused, before.connections.refused + 15);
    assert_eq!(after.term, before.term);
    assert!(!eu.read(|log| log.settings().flags().contains_key("forged")));
    // A member that impersonates another over its own connection.
    let member = world.transport(&node("us", "us-1"));
    member.set_node_id(2);
    let arrive = ControlRequest::Join { id: 3, address: "x".into(), incarnation: 99, votes: true };
    let response = control::call(&member, "eu-1", &arrive, TIMEOUT).await.unwrap();
    assert!(
        matches!(&response, ControlResponse::Refused(r) if r.contains("cannot join as node 3")),
        "{response:?}"
    );
    let other = vote_request(1_000, 3);
    assert!(member.call("eu-1", 1, Lane::Raft, other, TIMEOUT).await.unwrap().is_empty());
    assert_eq!(eu.status().term, before.term);
    // An unknown node may only request to join.
    let unknown_node = world.transport(&node("us", "us-9"));
    let response = unknown_node
        .call("eu-1", 0, Lane::Control, mutating_request(Lane::Control), TIMEOUT)
        .await
        .unwrap();
    let response: ControlResponse = control::decode(&response).unwrap();
    assert!(
        matches!(&response, ControlResponse::Refused(r) if r.contains("is not a cluster member")),
        "{response:?}"
    );
    assert_eq!(us.propose(flag("honest")).await.unwrap(), CommandReply::Done);
}

/// A handler that counts its requests.
#[derive(Default)]
struct Counting(AtomicUsize);

impl RequestHandler for Counting {
    fn handle_request<'a>(&'a self, _: &'a Caller, _: Vec<u8>) -> BoxFuture<'a, Vec<u8>> {
        self.0.fetch_add(1, Ordering::SeqCst);
        Box::pin(std::future::ready(Vec::new()))
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn impostor_at_member_address_gets_no_requests() {
    let world = World::new();
    let [eu, us, _ap] = three(&world).await;
    us.shutdown().await.unwrap();
    let imposter = world.transport(&node("us", "us-9"));
    imposter.set_node_id(2);
    let requests = Arc::new(Counting::default());
    let server =
        TransportServer::start(&imposter, Box::new(world.listen("us-1")), requests.clone());
    until("the false id is detected", || {
        let trouble = eu.status().threats.peers.remove(&2).and_then(|peer| peer.error);
        trouble.is_some_and(|t| t.contains("peer is not authorized") && t.contains("us-1 in us"))
    })
    .await;
    assert!(server.stats().established > 0);
    assert_eq!(requests.0.load(Ordering::SeqCst), 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn removed_node_is_rejected_under_old_id() {
    let world = World::new();
    let [eu, us, _ap] = three(&world).await;
    us.shutdown().await.unwrap();
    remove_us_1(&world, &eu).await;
    let reasons = rejections_per_lane(&world, &node("us", "us-1"), 2, "eu-1").await;
    assert!(reasons.iter().all(|r| r.contains("permanently removed")), "{reasons:?}");
    // A removed node that returns gets an explanation.
    let transport = world.transport(&node("us", "us-1"));
    transport.set_node_id(2);
    let (to, request) = (["eu-1".into(), "ap-1".into()], ControlRequest::Status { digest: false });
    let response = control::call_leader(&transport, &to, &request, Duration::from_secs(1)).await;
    let response = response.unwrap_err().to_string();
    assert!(response.contains("delete its data directory"), "{response}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn barred_node_is_rejected_until_unbarred() {
    let world = World::new();
    let [eu, us, _ap] = three(&world).await;
    assert!(matches!(
        propose(&world, "eu-1", bar("us-1", false)).await,
        ControlResponse::Reply(CommandReply::Done)
    ));
    // Both new and existing connections are rejected.
    let reasons = rejections_per_lane(&world, &node("us", "us-1"), 2, "eu-1").await;
    assert!(reasons.iter().all(|r| r.contains("cluster unbar us-1")), "{reasons:?}");
    assert!(us.propose(flag("barred")).await.is_err());
    assert!(!eu.read(|log| log.settings().flags().contains_key("barred")));
    // Barring a second of three voters would destroy the quorum.
    let response = propose(&world, "eu-1", bar("ap-1", false)).await;
    assert!(
        matches!(&response, ControlResponse::Refused(r) if r.contains("1 of 3 voters")),
        "{response:?}"
    );
    assert!(matches!(
        propose(&world, "eu-1", unbar("us-1", false)).await,
        ControlResponse::Reply(_)
    ));
    until("the node keeps its identity", || us.status().digest == eu.status().digest).await;
    // After removal, the certificate allows rejoining only once the bar is lifted.
    propose(&world, "eu-1", bar("us-1", false)).await;
    remove_us_1(&world, &eu).await;
    us.shutdown().await.unwrap();
    std::fs::remove_dir_all(world.path("us-1")).unwrap();
    let again = world.transport(&node("us", "us-1"));
    let soon = Duration::from_secs(1);
    let refused = reserve_node_id(&again, &["eu-1".into()], "us-1", soon).await.unwrap_err();
    assert!(refused.to_string().contains("us-1 is on the deny list"), "{refused}");
    let ControlResponse::Barred { nodes, operators } =
        world.call_leader(&["eu-1"], ControlRequest::Barred).await
    else {
        panic!("no list")
    };
    assert_eq!((nodes, operators), (vec!["us-1".to_owned()], vec![]));
    propose(&world, "eu-1", unbar("us-1", false)).await;
    let us = world.join("us-1", "eu-1").await;
    assert_eq!(us.status().id, 4);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn barred_operator_is_rejected_until_unbarred() {
    let world = World::new();
    let eu = world.node("eu-1", 1, 1, &[]).await;
    timeout(TIMEOUT, eu.wait_admitted()).await.unwrap();
    let ann = world.transport(&Identity::operator("acme", "ann").unwrap());
    assert!(
        control::call(&ann, "eu-1", &ControlRequest::Status { digest: false }, TIMEOUT)
            .await
            .is_ok()
    );
    assert!(matches!(
        propose(&world, "eu-1", bar("ann", true)).await,
        ControlResponse::Reply(CommandReply::Done)
    ));
    // Rejected on both the existing connection and a new one.
    for _ in 0..2 {
        let refused =
            control::call(&ann, "eu-1", &ControlRequest::Status { digest: false }, TIMEOUT).await;
        assert!(refused.is_err(), "{refused:?}");
    }
    let data = ann.call("eu-1", 0, Lane::Data, vec![1], TIMEOUT).await;
    assert!(matches!(&data, Err(LinkError::Refused(r)) if r.contains("--operator")), "{data:?}");
    propose(&world, "eu-1", unbar("ann", true)).await;
    until_async(|| async {
        control::call(&ann, "eu-1", &ControlRequest::Status { digest: false }, TIMEOUT)
            .await
            .is_ok()
    })
    .await;
}

/// Removes `us-1`, with retries because draining it can exceed one request's timeout.
async fn remove_us_1(world: &World, eu: &Member) {
    until_async(|| async {
        let _ = world.call_leader(&["eu-1", "ap-1"], ControlRequest::Remove("us-1".into())).await;
        eu.status().members.values().all(|m| m.name != "us-1")
    })
    .await;
}

/// Polls an async condition, to ride out the reconnect backoff.
async fn until_async<F: Future<Output = bool>>(mut condition: impl FnMut() -> F) {
    let since = Instant::now();
    while !condition().await {
        assert!(since.elapsed() < TIMEOUT, "the condition was not reached");
        sleep(Duration::from_millis(10)).await;
    }
}

/// In the other tests, the cluster's clock is far behind that of the CA, so every certificate is
/// newer than a bar.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn node_certificate_from_before_a_bar_stays_revoked() {
    const YEAR_2200_MICROS: i64 = 7_258_118_400_000_000;

    let world = World::new();
    world.wall.store(YEAR_2200_MICROS, std::sync::atomic::Ordering::SeqCst);
    let _eu = world.node("eu-1", 1, 1, &[]).await;

    propose(&world, "eu-1", bar("us-1", false)).await;
    propose(&world, "eu-1", unbar("us-1", false)).await;

    let reasons = rejections_per_lane(&world, &node("us", "us-1"), 0, "eu-1").await;
    assert!(reasons.iter().all(|reason| reason.contains("is revoked")), "{reasons:?}");
}
