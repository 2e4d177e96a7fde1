//! Tests on running nodes: the supervision tree recovers from any kill, and any node can list the
//! actors of all nodes.

mod nodes;

use actor_admin::fetch_actors;
use actor_admin::message::{ActorAdminRequest, NodeActors};
use cluster::replication::TriageUpdate;
use cluster::transport::Transport;
use coordination::findings::TriageStatus;
use domain::{Classification, Timestamp};
use formatting::time;
use nodes::{LONG_TIMEOUT, TestCluster, TestNode, send};
use serde_json::json;
use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::sync::Arc;
use std::sync::atomic::Ordering::SeqCst;
use std::sync::atomic::{AtomicBool, AtomicU64};
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};
use store::Store;

/// Actors that hold unanalyzed events, and their supervisors. Killing one ends the node.
const CRITICAL_ACTORS: [&str; 6] = [
    "node/dealer",
    "node/detection/threats",
    "node/detection/shard[0]/features",
    "node/detection/shard[0]/ensemble",
    "node/detection/shard[0]/detectors",
    "node/cluster",
];

/// Generates failed logons from many hosts.
fn log(events: usize) -> Vec<u8> {
    let mut text = String::new();
    for n in 0..events {
        let (host, minute, second) = (n * 31 % 200, n / 600 % 60, n / 10 % 60);
        writeln!(
            text,
            "Jan 10 10:{minute:02}:{second:02} gate sshd[{n}]: Failed password for root from \
             10.1.0.{host} port {} ssh2",
            1_024 + n % 60_000
        )
        .unwrap();
    }
    text.into_bytes()
}

/// Counts the events with a verdict on the disks of stopped nodes, without duplicates.
fn persisted_events(cluster: &TestCluster, nodes: &[&str]) -> u64 {
    let mut entries = BTreeMap::new();
    for node in nodes {
        let config = cluster.config(node, &[]);
        let _vault = node_config::adapters::cluster_files::open_vault(&config).unwrap();
        // A node's process would exit. Here, its background tasks hold the store until they end.
        let (path, start) = (cluster.path(node).join("events.redb"), Instant::now());
        let store = loop {
            match Store::open(&path) {
                Err(store::Error::InUse { .. }) if start.elapsed() < LONG_TIMEOUT => {
                    std::thread::sleep(Duration::from_millis(20));
                }
                opened => break opened.unwrap(),
            }
        };
        let view = store.view().unwrap();
        for source in view.ledger_sources().unwrap() {
            for entry in view.ledger(&source).unwrap().entries {
                let known = entries.entry((source.clone(), entry.end)).or_insert(entry.events);
                assert_eq!(*known, entry.events, "nodes disagree on the count of {source}");
            }
        }
    }
    entries.into_values().sum()
}

#[tokio::test(flavor = "multi_thread")]
async fn killing_any_actor_under_load_loses_no_acknowledged_event() {
    kill_each_actor_under_load(LONG_TIMEOUT).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "measures speed"]
async fn killed_actors_restart_within_a_second() {
    kill_each_actor_under_load(Duration::from_secs(1)).await;
}

async fn kill_each_actor_under_load(restart_timeout: Duration) {
    let cluster = TestCluster::new();
    let one = cluster.start("eu-1", &[]).await;
    let two = cluster.start("eu-2", &[&one.address]).await;
    let (operator, to) = (cluster.operator(), [one.address.clone()]);
    let (is_done, acknowledged) = (AtomicBool::new(false), AtomicU64::new(0));
    let load = async {
        let log = log(1_000);
        for number in 0.. {
            let events = send(&operator, &to, &format!("gate {number}"), &log).await;
            acknowledged.fetch_add(events, SeqCst);
            if is_done.load(SeqCst) {
                return;
            }
        }
    };
    // Waits until two more logs are acknowledged, so that at least one was sent after this call.
    let wait_for_progress = async || {
        let (before, start) = (acknowledged.load(SeqCst), Instant::now());
        while acknowledged.load(SeqCst) < before + 2_000 {
            assert!(start.elapsed() < LONG_TIMEOUT, "acknowledgements stopped");
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
    };
    let killing = async {
        let mut two = two;
        wait_for_progress().await;
        let all: Vec<String> = {
            let listed = two.directory().unwrap().list().into_iter();
            let is_restartable = |path: &str| {
                ["node/cluster/", "node/response/", "detectors/"].iter().any(|p| path.contains(p))
            };
            listed.map(|listing| listing.path).filter(|path| is_restartable(path)).collect()
        };
        assert_eq!(all.len(), 26, "{all:?}");
        for path in all {
            let directory = two.directory().unwrap().clone();
            directory.actor(&path).unwrap().kill();
            let (start, restarted) = (Instant::now(), || {
                directory.list().iter().any(|l| l.path == path && l.restarts > 0)
            });
            while !restarted() {
                assert!(start.elapsed() < restart_timeout, "{path} did not restart");
                tokio::time::sleep(Duration::from_millis(1)).await;
            }
            two.wait_until_healthy(restart_timeout).await;
            println!("{path}: restarted after {:?}", start.elapsed());
            wait_for_progress().await;
        }
        for path in CRITICAL_ACTORS {
            two.directory().unwrap().actor(path).unwrap().kill();
            let ended = tokio::time::timeout(LONG_TIMEOUT, &mut two.actors).await;
            let reason = ended.expect("the node did not exit").unwrap();
            assert!(reason.contains(path), "{path}: {reason}");
            let start = Instant::now();
            two.shutdown().await;
            two = cluster.start("eu-2", &[&to[0]]).await;
            println!("{path}: {reason}; restarted after {:?}", start.elapsed());
            wait_for_progress().await;
        }
        is_done.store(true, SeqCst);
        two
    };
    let ((), two) = tokio::join!(load, killing);
    one.shutdown().await;
    two.shutdown().await;
    assert_eq!(persisted_events(&cluster, &["eu-1", "eu-2"]), acknowledged.load(SeqCst));
    println!("{acknowledged:?} events were acknowledged");
}

/// Returns all actor paths, and the paths of the actors that are not up.
fn tree(node: &NodeActors) -> (Vec<&str>, Vec<&str>) {
    let actors = node.actors.as_ref().unwrap();
    let down = actors.iter().filter(|a| a.status != flow_control::tree::LifecycleStatus::Up);
    (actors.iter().map(|a| &*a.path).collect(), down.map(|a| &*a.path).collect())
}

#[tokio::test(flavor = "multi_thread")]
async fn any_node_lists_actors_of_nine_nodes() {
    list_actors_of_nine_nodes().await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "measures speed"]
async fn listing_nine_nodes_takes_under_100_ms() {
    let median = list_actors_of_nine_nodes().await;
    assert!(median < Duration::from_millis(100), "{median:?}");
}

/// Lists actors until all nodes but the `stopped` ones have answered. A listing waits only briefly
/// for each node, and reports one that is slower as unreachable.
async fn complete_listing(
    operator: &Transport,
    address: &str,
    request: &ActorAdminRequest,
    stopped: &[&str],
) -> Vec<NodeActors> {
    let start = Instant::now();
    loop {
        let listing = fetch_actors(operator, address, request, LONG_TIMEOUT).await.unwrap();
        let unreachable: Vec<&str> =
            listing.iter().filter(|node| node.actors.is_err()).map(|node| &*node.node).collect();
        if unreachable == stopped {
            return listing;
        }
        assert!(start.elapsed() < LONG_TIMEOUT, "unreachable: {unreachable:?}");
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
}

/// Checks the actor listings of a nine-node cluster. Returns the median time of a full listing.
async fn list_actors_of_nine_nodes() -> Duration {
    let cluster = TestCluster::new();
    let mut nodes: Vec<TestNode> = vec![cluster.start("eu-1", &[]).await];
    for name in ["eu-2", "eu-3", "us-1", "us-2", "us-3", "ap-1", "ap-2", "ap-3"] {
        nodes.push(cluster.start(name, &[&nodes[0].address]).await);
    }
    let operator = cluster.operator();
    let all = ActorAdminRequest::ListCluster { node: None, states: false };
    let (mut times, mut listing_by_node) = (Vec::new(), Vec::new());
    for node in &nodes {
        let start = Instant::now();
        listing_by_node = complete_listing(&operator, &node.address, &all, &[]).await;
        times.push(start.elapsed());
        assert_eq!(listing_by_node.len(), 9);
    }
    times.sort_unstable();
    println!(
        "{} actors of nine nodes: {times:?}",
        listing_by_node.iter().map(|n| tree(n).0.len()).sum::<usize>()
    );
    let own = nodes[0].directory().unwrap().list();
    let own: Vec<&str> = own.iter().map(|listing| &*listing.path).collect();
    assert!(own.starts_with(&["node", "node/consensus", "node/cluster"]), "{own:?}");
    for node in &listing_by_node {
        assert_eq!(tree(node), (own.clone(), vec![]), "{}", node.node);
    }
    // A stopped node is listed with an error. Querying one node by name returns its states.
    nodes.pop().unwrap().shutdown().await;
    let listing_by_node = complete_listing(&operator, &nodes[3].address, &all, &["ap-3"]).await;
    assert_eq!(listing_by_node.len(), 9);
    let one = ActorAdminRequest::ListCluster { node: Some("us-2".into()), states: true };
    let listing_by_node = complete_listing(&operator, &nodes[0].address, &one, &[]).await;
    let actors = listing_by_node[0].actors.as_ref().unwrap();
    let state = |path: &str| actors.iter().find(|a| a.path == path).unwrap().state.clone().unwrap();
    assert!(state("node/cluster/coordinator").contains("\"workloads\""));
    assert!(state("node/cluster/membership").contains("\"us-2\""));
    let unknown = ActorAdminRequest::ListCluster { node: Some("xx".into()), states: false };
    let refused =
        fetch_actors(&operator, &nodes[0].address, &unknown, LONG_TIMEOUT).await.unwrap_err();
    assert!(refused.to_string().contains("eu-1, eu-2"), "{refused}");
    for node in nodes {
        node.shutdown().await;
    }
    times[4]
}

#[tokio::test(flavor = "multi_thread")]
async fn closed_finding_reopens_on_new_events_unless_false_positive() {
    let cluster = TestCluster::new();
    let node = cluster.start("eu-1", &[]).await;
    let (operator, to) = (cluster.operator(), [node.address.clone()]);
    let replication = Arc::clone(node.running.member.replication());
    // Both events fall in the same hour, the second a few minutes after the finding is closed.
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_secs();
    let hour = (now + 200) / 3_600 * 3_600;
    let cleared = |host: &str, at: u64| {
        let at = Timestamp::from_micros(at as i64 * 1_000_000);
        let event = json!({
            "EventTime": time(at), "Hostname": host, "EventID": 1102, "Channel": "Security",
            "SourceName": "Microsoft-Windows-Eventlog",
        });
        format!("{event}\n")
    };
    let both = |at: u64| cleared("stolen", at) + &cleared("known", at);
    send(&operator, &to, "first", both(now.max(hour)).as_bytes()).await;
    let mut found = Vec::new();
    replication.for_each(|record| found.push(record.clone())).await;
    assert_eq!(found.len(), 2);
    for record in &found {
        let is_known = record.entity.to_string() == "known";
        let update = is_known.then_some(Some(Classification::FalsePositive));
        let update = TriageUpdate {
            status: Some(TriageStatus::Closed),
            classification: update,
            ..TriageUpdate::default()
        };
        replication.apply_triage(record.id, &update).await.unwrap();
    }
    send(&operator, &to, "later", both(now.max(hour) + 180).as_bytes()).await;
    for record in found {
        let record = replication.get(record.id).unwrap();
        let is_known = record.entity.to_string() == "known";
        let expected = if is_known { TriageStatus::Closed } else { TriageStatus::Open };
        assert_eq!((record.verdicts(), record.status()), (2, expected), "{}", record.entity);
    }
    node.shutdown().await;
}
