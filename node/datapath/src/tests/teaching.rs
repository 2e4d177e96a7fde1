//! Tests explaining another node's findings and learning from their labels.

use super::*;
use crate::feedback::Teaching;
use crate::message::{DataRequest, DataResponse, decode_told, encode};
use ::regions::clock::Stamp;
use ::regions::threats::Handling;
use actors::detection::models::BundleKeeper;
use pipeline::recorder::Bundles;
use pipeline::testing::trained;
use threat::Classification;

/// Returns a Zeek connection log of a port scan.
fn scan() -> Vec<u8> {
    let mut text = String::from(
        "#separator \\x09\n#unset_field\t-\n#path\tconn\n#fields\tts\tuid\tid.orig_h\tid.orig_p\t\
         id.resp_h\tid.resp_p\tproto\tservice\tduration\torig_bytes\tresp_bytes\tconn_state\n",
    );
    for port in 1..600 {
        let time = 1_767_600_000.0 + f64::from(port) / 20.0;
        writeln!(
            text,
            "{time:.6}\tC{port}\t10.0.0.7\t50000\t10.0.1.1\t{port}\ttcp\t-\t0.001\t0\t0\tREJ"
        )
        .unwrap();
    }
    text.into_bytes()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_finding_of_another_node_is_explained_and_its_label_teaches() {
    let world = World::new(&[(1, "eu"), (2, "us")]);
    let nodes = [world.start(1).await, world.start(2).await];
    assert!(world.send(&scan(), &[1], Durability::Local, &mut Sent::default()).await);
    let mut records = Vec::new();
    for node in &nodes {
        records.extend(node.threats.list(&Query::default()).await.records);
    }
    let record = records.iter().find(|r| r.entity.to_string() == "10.0.0.7").unwrap().clone();
    let id = record.id;
    // The node that produced the finding explains it.
    let operator = world.fabric(&Identity::operator("acme", "me").unwrap());
    let mut explained = Vec::new();
    for node in ["1", "2"] {
        let request = DataRequest::Explain { id, budget: "10/million".into(), verify: true };
        let body = encode(&request, &[]).unwrap();
        let told = operator.ask(node, 0, Lane::Data, body, Duration::from_secs(10)).await.unwrap();
        let DataResponse::Explained(some) = decode_told(&told).unwrap() else { panic!() };
        explained.extend(some);
    }
    assert!(!explained.is_empty() && explained.iter().all(|one| one.holds()), "{explained:?}");
    // A node that saw none of the events learns from the false positive label.
    let store = Arc::new(world.store(9));
    let fabric = world.fabric(&Identity::node("acme", "ap", "n-9").unwrap());
    fabric.is_node(9);
    let replica = Replica { node: 9, incarnation: 1 };
    let wall = Arc::new(|| threat::Timestamp::from_micros(1_000_000));
    let threats =
        Replication::new("n-9".into(), replica, world.threats(9), wall, Arc::clone(&fabric));
    let classified = |word, wall| {
        let (mut record, mut said) = (record.clone(), Handling::default());
        let stamp = Stamp { wall: threat::Timestamp::from_micros(wall), counter: 0, replica };
        said.classification.set(word, stamp);
        record.handle(&said);
        record
    };
    threats.fold(vec![classified(Some(Classification::FalsePositive), 1)]).await.unwrap();
    let bundle = Arc::new(trained(1));
    let host = ModelHost::new(Some(Arc::clone(&bundle)));
    let keeper: Arc<dyn BundleKeeper> = Arc::new(Bundles(Some(Arc::clone(&store))));
    let teaching = Teaching {
        store: Arc::clone(&store),
        fabric,
        view: Arc::new(View { me: 9, log: world.log.clone() }),
        threats: Arc::clone(&threats),
        host: host.clone(),
        keeper,
        losses: Default::default(),
        threads: Threads::default(),
    };
    let running = tokio::spawn(async move { teaching.run().await });
    let uses = async |taught: bool| {
        for _ in 0..400 {
            let other = host.current().unwrap().id() != bundle.id();
            if other == taught {
                return store.view().unwrap().labels().unwrap();
            }
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
        panic!("taught: {}", !taught)
    };
    let labels = uses(true).await;
    assert_eq!((labels.len(), labels[0].finding), (1, id));
    assert!(!labels[0].examples.is_empty());
    assert_eq!(host.untaught().unwrap().id(), bundle.id());
    // Remove the label.
    threats.fold(vec![classified(None, 2)]).await.unwrap();
    assert!(uses(false).await.is_empty());
    running.abort();
    for node in nodes {
        node.kill().await;
    }
}
