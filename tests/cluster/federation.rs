//! Tests federated training on three nodes whose links are tapped.

use crate::residency::between_regions;
use crate::support::command::{run_ok, watchfire};
use crate::support::conn::Conn;
use crate::support::nodes::NODE_NAMES;
use crate::support::three_nodes::ThreeNodes;
use cluster::rpc;
use cluster::tcp::TcpConnector;
use cluster::transport::{Credentials, Transport};
use model_service::retraining::Retraining;
use model_service::retraining::message::LearningRequest;
use std::sync::Arc;
use std::time::Duration;

/// The start of every client's address. Each training row has its client's name.
const CLIENTS: &str = "10.77.77.";

/// Asks `us-1` for its list of samples with the certificate of `eu-1`, as a central trainer would.
fn request_samples(world: &ThreeNodes) -> Result<Vec<u8>, rpc::Error> {
    let read = |file| std::fs::read_to_string(world.dir().join(file)).unwrap();
    let own = Credentials::from_pem(&read("ca.pem"), &read("eu-1.pem"), &read("eu-1.key")).unwrap();
    platform::task::Runtime::new().unwrap().block_on(async {
        let transport = Transport::new(own, Arc::new(TcpConnector), None, 0);
        transport.set_node_id(1);
        let (address, timeout) = (format!("127.0.0.1:{}", world.port + 1), Duration::from_secs(30));
        rpc::call::<Retraining>(&transport, &address, &LearningRequest::Shelves, timeout).await
    })
}

/// Activates a bundle without models for flows, so that any that work are an improvement.
fn activate_dns_models(world: &ThreeNodes) {
    for line in ["generate --out day --duration 3h", "train day/dns.log --out dns.model"] {
        run_ok(watchfire(world.dir()).args(line.split(' ')));
    }
    world.operate("bundle register dns.model");
    world.operate("bundle shadow 1");
    world.operate("bundle canary 1 --region eu");
    world.operate("bundle activate 1");
}

#[test]
fn regions_train_together_without_exchanging_rows() {
    let (world, tap) = ThreeNodes::start_tapped();
    activate_dns_models(&world);
    for (seed, node) in (10..).step_by(2).zip(NODE_NAMES) {
        let flows = Conn::log(seed, 10.0, false, 3_000).replace("10.0.0.", CLIENTS);
        std::fs::write(world.dir().join(format!("{node}.conn")), flows).unwrap();
        world.operate(&format!("send {node}.conn --to {node}"));
    }
    request_samples(&world).unwrap();
    assert!(world.operate("learning set --federated true --percent 100").contains("federated"));
    world.settle();
    let refusal = request_samples(&world).unwrap_err();
    assert!(refusal.to_string().contains("samples stay in their region"), "{refusal}");

    let before = tap.count(CLIENTS, between_regions);
    let status = world.json("learning run");
    let flows = &status["tried"][0];
    assert!(flows["federation"]["regions"] == 3 && flows["ruling"] == "better", "{status}");
    assert_eq!(status["cycles"][0]["bundle"], 2);
    assert_eq!(tap.count(CLIENTS, between_regions), before);
    // This fails if the stored bundle has no models for flows.
    world.operate("bundle compare 2 2 --on us-1.conn");

    world.operate("learning set --federated false");
    world.settle();
    request_samples(&world).unwrap();
    world.operate("learning run");
    assert!(tap.count(CLIENTS, between_regions) > before + 5_000, "the tap sees central training");
}
