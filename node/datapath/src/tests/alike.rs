//! Tests that `detect` and a cluster produce the same findings for the same log.

use super::conn::{Conn, HEADER};
use super::*;
use crate::client::{self, Entrance};
use detect::{Request, run};
use host::Place;
use learning::{CLASS_MIN_ROWS, Settings};
use std::path::Path;
use threat::{Example, Threat, ThreatClass, ThreatId};

/// Findings by ID, with their stored examples.
type Found = BTreeMap<ThreatId, (Threat, Vec<Example>)>;

/// Clears event indices, which differ because each owner receives only part of a batch.
fn without_place(mut examples: Vec<Example>) -> Vec<Example> {
    examples.iter_mut().for_each(|example| example.verdict.event = 0);
    examples
}

fn options() -> intake::Options {
    intake::Options { reference_year: 2026, ..intake::Options::default() }
}

/// Generates over three hours of office traffic with port scans and a host that beacons every four
/// minutes.
fn connections() -> String {
    let log = Conn::log(7, 2.0, true, 6_000);
    let begins = |line: &str| line.split('\t').next().and_then(|time| time.parse::<f64>().ok());
    let calls = (0..50).map(|n| {
        let time = 1_767_600_000.5 + f64::from(n) * 240.0;
        let ends = format!("10.0.0.77\t{}\t203.0.113.9\t443\ttcp\tssl", 50_000 + n);
        format!("{time:.6}\tB{n}\t{ends}\t0.2\t500\t900\tSF\t6\t740\t6\t1140")
    });
    let flows = log[HEADER.len()..].lines().map(ToOwned::to_owned);
    let mut lines: Vec<String> = flows.chain(calls).collect();
    lines.sort_by(|a, b| begins(a).partial_cmp(&begins(b)).unwrap());
    format!("{HEADER}{}\n", lines.join("\n"))
}

async fn learnt(folder: &Path) -> Arc<Bundle> {
    let path = folder.join("benign.log");
    std::fs::write(&path, Conn::log(3, 2.0, false, 6_000)).unwrap();
    let (origin, class_rows) = ("benign".to_owned(), CLASS_MIN_ROWS);
    let settings = Settings { seed: 1, version: 1, origin, class_rows };
    let made = pipeline::training::bundle(&[Place::File(path)], &options(), settings).await;
    Arc::new(made.unwrap().0)
}

async fn by_detect(logs: &[PathBuf], bundle: Arc<Bundle>) -> Found {
    let rules = Arc::new(RuleSet::load(true, &[]).0);
    let places = logs.iter().map(|log| (Place::File(log.clone()), None)).collect();
    let request = Request {
        bundle: Some(bundle),
        options: options(),
        ..Request::new(places, rules, Budget::PerMillion(10.0))
    };
    let (_stop, stopped) = watch::channel(false);
    let mut report = run(request, stopped, |_| {}).await.unwrap();
    let mut examples = |id| without_place(report.examples.remove(&id).unwrap_or_default());
    report.threats.into_iter().map(|t| (t.id, (t.clone(), examples(t.id)))).collect()
}

async fn by_nodes(logs: &[PathBuf], bundle: Arc<Bundle>, nodes: &[(u64, &str)]) -> Found {
    let mut world = World::new(nodes);
    world.bundle = Some(bundle);
    let mut running = Vec::new();
    for (node, _) in nodes {
        running.push(world.start(*node).await);
    }
    let fabric = world.fabric(&Identity::operator("acme", "me").unwrap());
    // The second pass has nothing left to analyze.
    for _ in 0..2 {
        let (nodes, patience) = (vec!["1".to_owned()], Duration::from_secs(12));
        let mut entrance = Entrance::new(&fabric, nodes, Durability::Local, patience);
        let open = |path: &PathBuf| {
            let source = path.display().to_string();
            let mut log = client::Log::new(source, &options(), Sent::default());
            log.push(&std::fs::read(path).unwrap());
            log.end(true);
            log
        };
        let mut sent: Vec<client::Log> = logs.iter().map(open).collect();
        let mut sent: Vec<&mut client::Log> = sent.iter_mut().collect();
        while !entrance.turn(&mut sent).await.unwrap().is_empty() {}
    }
    for node in running {
        node.kill().await;
    }
    let mut found = Found::new();
    for (node, _) in nodes {
        let store = world.store(*node);
        let view = store.view().unwrap();
        for threat in view.threats(&store::Query::default()).unwrap() {
            let examples = without_place(view.examples(threat.id).unwrap());
            assert!(found.insert(threat.id, (threat, examples)).is_none(), "it has one owner");
        }
    }
    found
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_finds_what_detect_finds_in_the_same_log() {
    let folder = tempfile::tempdir().unwrap();
    let bundle = learnt(folder.path()).await;
    let guesses = String::from_utf8(log(6_000)).unwrap();
    let (alone, three) = ([(1, "eu")], [(1, "eu"), (2, "us"), (3, "ap")]);
    let logs = [
        ("conn.log", connections(), [ThreatClass::Scan, ThreatClass::CommandAndControl].as_slice()),
        ("auth.log", guesses, &[ThreatClass::BruteForce]),
    ];
    for (name, text, classes) in logs {
        let log = [folder.path().join(name)];
        std::fs::write(&log[0], text).unwrap();
        let wanted = by_detect(&log, Arc::clone(&bundle)).await;
        for class in classes {
            assert!(wanted.values().any(|(t, _)| t.class == *class), "{name}: {class:?}");
        }
        assert_eq!(by_nodes(&log, Arc::clone(&bundle), &alone).await, wanted, "{name}");
        // Each owner sees only its own hosts' part of an attack on one account, so only the flow
        // log must match.
        if name == "conn.log" {
            assert_eq!(by_nodes(&log, Arc::clone(&bundle), &three).await, wanted, "three nodes");
        }
    }
}

/// Events that two sensors recorded for one host are analyzed together, as in `detect`.
#[tokio::test(flavor = "multi_thread")]
async fn a_cluster_finds_what_detect_finds_in_the_logs_of_two_sensors() {
    let folder = tempfile::tempdir().unwrap();
    let bundle = learnt(folder.path()).await;
    let text = connections();
    let logs = ["one.log", "other.log"].map(|name| folder.path().join(name));
    let mut parts = [HEADER.to_owned(), HEADER.to_owned()];
    for (n, line) in (0_u64..).zip(text[HEADER.len()..].lines()) {
        // Assign each flow to a random sensor.
        let part = &mut parts[(threat::entropy::mix64(n) % 2) as usize];
        part.push_str(line);
        part.push('\n');
    }
    logs.iter().zip(parts).for_each(|(log, part)| std::fs::write(log, part).unwrap());
    let ids = |found: Found| found.into_keys().collect::<Vec<_>>();
    let wanted = by_detect(&logs, Arc::clone(&bundle)).await;
    assert!(wanted.values().any(|(t, _)| t.class == ThreatClass::CommandAndControl));
    assert_eq!(ids(by_nodes(&logs, bundle, &[(1, "eu")]).await), ids(wanted));
}
