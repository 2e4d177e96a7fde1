//! Tests on running nodes: the supervision tree recovers from any kill, and any node can list the
//! actors of all nodes.

mod nodes;

use admin::actor_admin::ask;
use admin::actor_admin::message::{NodeActors, StewardRequest};
use cluster::replication::Said;
use nodes::{Cluster, LONG, Live, send};
use regions::threats::Status;
use serde_json::json;
use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::sync::Arc;
use std::sync::atomic::Ordering::SeqCst;
use std::sync::atomic::{AtomicBool, AtomicU64};
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};
use store::Store;
use text::time;
use threat::{Classification, Timestamp};

/// The time within which a failed actor must be restarted.
const BACK_WITHIN: Duration = Duration::from_secs(1);

/// The time allowed for listing the actors of nine nodes.
const TOLD_WITHIN: Duration = Duration::from_millis(100);

/// Actors that hold unanalyzed events, and their supervisors. Killing one ends the node.
const FRAGILE: [&str; 6] = [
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
fn judged(cluster: &Cluster, nodes: &[&str]) -> u64 {
    let mut entries = BTreeMap::new();
    for node in nodes {
        let store = Store::open(&cluster.path(node).join("events.redb")).unwrap();
        let view = store.view().unwrap();
        for source in view.ledger_sources().unwrap() {
            for entry in view.ledger(&source).unwrap().entries {
                let known = entries.entry((source.clone(), entry.end)).or_insert(entry.events);
                assert_eq!(*known, entry.events, "two nodes count {source} alike");
            }
        }
    }
    entries.into_values().sum()
}

#[tokio::test(flavor = "multi_thread")]
async fn each_actor_that_is_killed_under_load_comes_back_and_nothing_acknowledged_is_lost() {
    let cluster = Cluster::new();
    let one = cluster.start("eu-1", &[]).await;
    let two = cluster.start("eu-2", &[&one.address]).await;
    let (operator, to) = (cluster.operator(), [one.address.clone()]);
    let (over, acknowledged) = (AtomicBool::new(false), AtomicU64::new(0));
    let load = async {
        let log = log(1_000);
        for number in 0.. {
            let events = send(&operator, &to, &format!("gate {number}"), &log).await;
            acknowledged.fetch_add(events, SeqCst);
            if over.load(SeqCst) {
                return;
            }
        }
    };
    // Waits until two more logs are acknowledged, so that at least one was sent after this call.
    let flows = async || {
        let (before, begun) = (acknowledged.load(SeqCst), Instant::now());
        while acknowledged.load(SeqCst) < before + 2_000 {
            assert!(begun.elapsed() < LONG, "nothing is acknowledged any more");
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
    };
    let killing = async {
        let mut two = two;
        flows().await;
        let all: Vec<String> = {
            let listed = two.directory().unwrap().list().into_iter();
            let back = |path: &str| {
                ["node/cluster/", "node/response/", "detectors/"].iter().any(|p| path.contains(p))
            };
            listed.map(|listing| listing.path).filter(|path| back(path)).collect()
        };
        assert_eq!(all.len(), 17, "{all:?}");
        for path in all {
            let directory = two.directory().unwrap().clone();
            directory.actor(&path).unwrap().kill();
            let (begun, restarted) = (Instant::now(), || {
                directory.list().iter().any(|l| l.path == path && l.restarts > 0)
            });
            while !restarted() {
                assert!(begun.elapsed() < BACK_WITHIN, "{path} does not come back");
                tokio::time::sleep(Duration::from_millis(1)).await;
            }
            two.whole(BACK_WITHIN).await;
            println!("{path}: back after {:?}", begun.elapsed());
            flows().await;
        }
        for path in FRAGILE {
            two.directory().unwrap().actor(path).unwrap().kill();
            let ended = tokio::time::timeout(LONG, &mut two.actors).await;
            let why = ended.expect("the node goes on").unwrap();
            assert!(why.contains(path), "{path}: {why}");
            let begun = Instant::now();
            two.end().await;
            two = cluster.start("eu-2", &[&to[0]]).await;
            println!("{path}: {why}; up again after {:?}", begun.elapsed());
            flows().await;
        }
        over.store(true, SeqCst);
        two
    };
    let ((), two) = tokio::join!(load, killing);
    one.end().await;
    two.end().await;
    assert_eq!(judged(&cluster, &["eu-1", "eu-2"]), acknowledged.load(SeqCst));
    println!("{acknowledged:?} events were acknowledged");
}

/// Returns all actor paths, and the paths of the actors that are not up.
fn tree(node: &NodeActors) -> (Vec<&str>, Vec<&str>) {
    let actors = node.actors.as_ref().unwrap();
    let down = actors.iter().filter(|a| a.status != flow::tree::Status::Up);
    (actors.iter().map(|a| &*a.path).collect(), down.map(|a| &*a.path).collect())
}

#[tokio::test(flavor = "multi_thread")]
async fn any_node_tells_of_the_actors_of_all_nine_in_time() {
    let cluster = Cluster::new();
    let mut nodes: Vec<Live> = vec![cluster.start("eu-1", &[]).await];
    for name in ["eu-2", "eu-3", "us-1", "us-2", "us-3", "ap-1", "ap-2", "ap-3"] {
        nodes.push(cluster.start(name, &[&nodes[0].address]).await);
    }
    let operator = cluster.operator();
    let all = StewardRequest::Everywhere { node: None, states: false };
    let (mut times, mut told) = (Vec::new(), Vec::new());
    for node in &nodes {
        let begun = Instant::now();
        told = ask(&operator, &node.address, &all, LONG).await.unwrap();
        times.push(begun.elapsed());
        assert_eq!(told.len(), 9);
    }
    times.sort_unstable();
    println!(
        "{} actors of nine nodes: {times:?}",
        told.iter().map(|n| tree(n).0.len()).sum::<usize>()
    );
    assert!(times[4] < TOLD_WITHIN, "{times:?}");
    let own = nodes[0].directory().unwrap().list();
    let own: Vec<&str> = own.iter().map(|listing| &*listing.path).collect();
    assert!(own.starts_with(&["node", "node/cluster", "node/cluster/membership"]), "{own:?}");
    for node in &told {
        assert_eq!(tree(node), (own.clone(), vec![]), "{}", node.node);
    }
    // A stopped node is listed with an error. Querying one node by name returns its states.
    nodes.pop().unwrap().end().await;
    let told = ask(&operator, &nodes[3].address, &all, LONG).await.unwrap();
    let gone: Vec<&str> = told.iter().filter(|n| n.actors.is_err()).map(|n| &*n.node).collect();
    assert_eq!(gone, ["ap-3"]);
    let one = StewardRequest::Everywhere { node: Some("us-2".into()), states: true };
    let told = ask(&operator, &nodes[0].address, &one, LONG).await.unwrap();
    let actors = told[0].actors.as_ref().unwrap();
    let state = |path: &str| actors.iter().find(|a| a.path == path).unwrap().state.clone().unwrap();
    assert!(state("node/cluster/coordinator").contains("\"workloads\""));
    assert!(state("node/cluster/membership").contains("\"us-2\""));
    let unknown = StewardRequest::Everywhere { node: Some("xx".into()), states: false };
    let refused = ask(&operator, &nodes[0].address, &unknown, LONG).await.unwrap_err();
    assert!(refused.to_string().contains("eu-1, eu-2"), "{refused}");
    for node in nodes {
        node.end().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_threat_that_goes_on_after_it_was_closed_is_open_again() {
    let cluster = Cluster::new();
    let node = cluster.start("eu-1", &[]).await;
    let (operator, to) = (cluster.operator(), [node.address.clone()]);
    let threats = Arc::clone(node.running.member.replication());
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
    threats.each(|record| found.push(record.clone())).await;
    assert_eq!(found.len(), 2);
    for record in &found {
        let is_known = record.entity.to_string() == "known";
        let said = is_known.then_some(Some(Classification::FalsePositive));
        let said = Said { status: Some(Status::Closed), classification: said, ..Said::default() };
        threats.handle(record.id, &said).await.unwrap();
    }
    send(&operator, &to, "later", both(now.max(hour) + 180).as_bytes()).await;
    for record in found {
        let record = threats.get(record.id).unwrap();
        let is_known = record.entity.to_string() == "known";
        let wanted = if is_known { Status::Closed } else { Status::Open };
        assert_eq!((record.verdicts(), record.status()), (2, wanted), "{}", record.entity);
    }
    node.end().await;
}
