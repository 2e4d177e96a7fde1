//! Tests explaining another node's findings and learning from their labels.

use super::*;
use crate::analytics::feedback::FeedbackService;
use crate::protocol::message::{DataRequest, DataResponse, decode_response, encode};
use ::coordination::clock::Stamp;
use ::coordination::findings::TriageState;
use actors::detection::models::BundleStore;
use cluster::transport::Lane;
use domain::Classification;
use pipeline::recorder::Bundles;
use pipeline::testing::trained;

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

/// Asks both nodes to explain a finding and checks that the explanations are verified.
async fn assert_explained(cluster: &TestCluster, id: domain::FindingId) {
    let operator = cluster.transport(&Identity::operator("acme", "me").unwrap());
    let mut explained = Vec::new();
    for node in ["1", "2"] {
        let request = DataRequest::Explain { id, budget: "10/million".into(), verify: true };
        let body = encode(&request, &[]).unwrap();
        let response = operator.call(node, 0, Lane::Data, body, HANG_TIMEOUT).await.unwrap();
        let DataResponse::Explained(verdicts) = decode_response(&response).unwrap() else {
            panic!()
        };
        explained.extend(verdicts);
    }
    assert!(
        !explained.is_empty() && explained.iter().all(|one| one.is_verified()),
        "{explained:?}"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn remote_finding_is_explained_and_its_label_applied() {
    let cluster = TestCluster::new(&[(1, "eu"), (2, "us")]);
    let nodes = [cluster.start(1).await, cluster.start(2).await];
    assert!(cluster.send(&scan(), &[1], Durability::Local, &mut SendProgress::default()).await);
    let mut records = Vec::new();
    for node in &nodes {
        records.extend(node.findings.list(&FindingQuery::default()).await.records);
    }
    let record = records.iter().find(|r| r.entity.to_string() == "10.0.0.7").unwrap().clone();
    let id = record.id;
    // The node that produced the finding explains it.
    assert_explained(&cluster, id).await;
    // A node that saw none of the events learns from the false positive label.
    let store = Arc::new(cluster.store(9));
    let transport = cluster.transport(&Identity::node("acme", "ap", "n-9").unwrap());
    transport.set_node_id(9);
    let replica = Replica { node: 9, incarnation: 1 };
    let wall = Arc::new(|| domain::Timestamp::from_micros(1_000_000));
    let findings =
        Replication::new("n-9".into(), replica, cluster.findings(9), wall, Arc::clone(&transport));
    let classified = |classification, wall| {
        let (mut record, mut triage) = (record.clone(), TriageState::default());
        let stamp = Stamp { wall: domain::Timestamp::from_micros(wall), counter: 0, replica };
        triage.classification.set(classification, stamp);
        record.merge_triage(&triage);
        record
    };
    findings.merge(vec![classified(Some(Classification::FalsePositive), 1)]).await.unwrap();
    let bundle = Arc::new(trained(1));
    let host = ModelHost::new(Some(Arc::clone(&bundle)));
    let bundle_store: Arc<dyn BundleStore> = Arc::new(Bundles(Some(Arc::clone(&store))));
    let feedback = FeedbackService {
        store: Arc::clone(&store),
        transport,
        view: Arc::new(FakeView { me: 9, log: cluster.log.clone() }),
        findings: Arc::clone(&findings),
        host: host.clone(),
        bundle_store,
        losses: Default::default(),
        threads: ThreadMode::default(),
        applied: Default::default(),
    };
    let running = tokio::spawn(async move { feedback.run().await });
    let wait_for_bundle = async |labelled: bool| {
        for () in attempts() {
            let other = host.current().unwrap().id() != bundle.id();
            if other == labelled {
                return store.view().unwrap().labels().unwrap();
            }
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
        panic!("labels applied: {}", !labelled)
    };
    let labels = wait_for_bundle(true).await;
    assert_eq!((labels.len(), labels[0].finding), (1, id));
    assert!(!labels[0].examples.is_empty());
    assert_eq!(host.base().unwrap().id(), bundle.id());
    // Remove the label.
    findings.merge(vec![classified(None, 2)]).await.unwrap();
    assert!(wait_for_bundle(false).await.is_empty());
    running.abort();
    for node in nodes {
        node.kill().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn explanation_may_wait_longer_than_a_connection_may_be_silent() {
    let cluster = TestCluster::new(&[(1, "eu"), (2, "us")]);
    let nodes = [cluster.start(1).await, cluster.start(2).await];
    assert!(cluster.send(&scan(), &[1], Durability::Local, &mut SendProgress::default()).await);
    let mut records = Vec::new();
    for node in &nodes {
        records.extend(node.findings.list(&FindingQuery::default()).await.records);
    }
    let finding = records.iter().find(|record| record.entity.to_string() == "10.0.0.7").unwrap();

    // Other explanations occupy the first node until the transport's five seconds have passed.
    let explanations = &nodes[0].data.running().unwrap().explanations;
    let all_permits = limits::MAX_CONCURRENT_EXPLANATIONS as u32;
    let occupied = explanations.acquire_many(all_permits).await.unwrap();
    let release = async {
        tokio::time::sleep(Duration::from_secs(6)).await;
        drop(occupied);
    };

    tokio::join!(assert_explained(&cluster, finding.id), release);

    for node in nodes {
        node.kill().await;
    }
}
