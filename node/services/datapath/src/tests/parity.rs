//! Tests that `detect` and a cluster produce the same findings for the same log.

use super::conn::{Conn, HEADER};
use super::*;
use crate::sender::{self, IngestClient};
use domain::{Example, Finding, FindingClass, FindingId};
use host::InputLocation;
use learning::{CLASS_MIN_ROWS, TrainingConfig};
use standalone::{RunInput, RunRequest, run};
use std::path::Path;

/// Findings by ID, with their stored examples.
type FindingsById = BTreeMap<FindingId, (Finding, Vec<Example>)>;

/// Clears event indices, which depend on how a log is divided into batches.
fn without_event_index(mut examples: Vec<Example>) -> Vec<Example> {
    examples.iter_mut().for_each(|example| example.verdict.event = 0);
    examples
}

fn options() -> parsers::DecoderOptions {
    parsers::DecoderOptions { reference_year: 2026, ..parsers::DecoderOptions::default() }
}

/// Generates over three hours of office traffic with port scans and a host that beacons every four
/// minutes.
fn connections() -> String {
    let log = Conn::log(7, 2.0, true, 6_000);
    let begins = |line: &str| line.split('\t').next().and_then(|time| time.parse::<f64>().ok());
    let beacons = (0..50).map(|n| {
        let time = 1_767_600_000.5 + f64::from(n) * 240.0;
        let ends = format!("10.0.0.77\t{}\t203.0.113.9\t443\ttcp\tssl", 50_000 + n);
        format!("{time:.6}\tB{n}\t{ends}\t0.2\t500\t900\tSF\t6\t740\t6\t1140")
    });
    let flows = log[HEADER.len()..].lines().map(ToOwned::to_owned);
    let mut lines: Vec<String> = flows.chain(beacons).collect();
    lines.sort_by(|a, b| begins(a).partial_cmp(&begins(b)).unwrap());
    format!("{HEADER}{}\n", lines.join("\n"))
}

async fn train(dir: &Path) -> Arc<Bundle> {
    let path = dir.join("benign.log");
    std::fs::write(&path, Conn::log(3, 2.0, false, 6_000)).unwrap();
    let (origin, class_rows) = ("benign".to_owned(), CLASS_MIN_ROWS);
    let settings = TrainingConfig { seed: 1, version: 1, origin, class_rows };
    let trained = pipeline::training::train_bundle(
        &[InputLocation::File(path)],
        &options(),
        &Default::default(),
        &Default::default(),
        settings,
    )
    .await;
    Arc::new(trained.unwrap().bundle)
}

async fn by_detect(logs: &[PathBuf], bundle: Arc<Bundle>) -> FindingsById {
    let rules = Arc::clone(&RULES);
    let places = logs.iter().map(|log| RunInput::file(log.clone())).collect();
    let request = RunRequest {
        bundle: Some(bundle),
        options: options(),
        ..RunRequest::new(places, rules, Budget::PerMillion(10.0))
    };
    let (_stop, stopped) = watch::channel(false);
    let report = run(request, stopped, |_| {}).await.unwrap();
    let examples = |id| without_event_index(report.examples.get(id).into_owned());
    report.findings.into_iter().map(|t| (t.id, (t.clone(), examples(t.id)))).collect()
}

async fn by_nodes(logs: &[PathBuf], bundle: Arc<Bundle>, nodes: &[(u64, &str)]) -> FindingsById {
    let mut cluster = TestCluster::new(nodes);
    cluster.bundle = Some(bundle);
    let mut running = Vec::new();
    for (node, _) in nodes {
        running.push(cluster.start(*node).await);
    }
    let transport = cluster.transport(&Identity::operator("acme", "me").unwrap());
    // The second pass has nothing left to analyze.
    for _ in 0..2 {
        let nodes = vec!["1".to_owned()];
        let mut client = IngestClient::new(&transport, nodes, Durability::Local, HANG_TIMEOUT);
        let open = |path: &PathBuf| {
            let source = path.display().to_string();
            let mut log = sender::LogBuffer::new(source, &options(), SendProgress::default());
            log.push(&std::fs::read(path).unwrap());
            log.end();
            log
        };
        let mut sent: Vec<sender::LogBuffer> = logs.iter().map(open).collect();
        let mut sent: Vec<&mut sender::LogBuffer> = sent.iter_mut().collect();
        while !client.send_round(&mut sent).await.unwrap().is_empty() {}
    }
    for node in running {
        node.kill().await;
    }
    let mut found = FindingsById::new();
    for (node, _) in nodes {
        let store = cluster.store(*node);
        let view = store.view().unwrap();
        for finding in view.findings(&store::FindingQuery::default()).unwrap() {
            let examples = without_event_index(view.examples(finding.id).unwrap());
            assert!(
                found.insert(finding.id, (finding, examples)).is_none(),
                "expected a single owner"
            );
        }
    }
    found
}

#[tokio::test(flavor = "multi_thread")]
async fn cluster_matches_detect_on_one_log() {
    let dir = tempfile::tempdir().unwrap();
    let bundle = train(dir.path()).await;
    let auth_log = String::from_utf8(log(6_000)).unwrap();
    let (alone, three) = ([(1, "eu")], [(1, "eu"), (2, "us"), (3, "ap")]);
    let logs = [
        (
            "conn.log",
            connections(),
            [FindingClass::Scan, FindingClass::CommandAndControl].as_slice(),
        ),
        ("auth.log", auth_log, &[FindingClass::BruteForce]),
    ];
    for (name, text, classes) in logs {
        let log = [dir.path().join(name)];
        std::fs::write(&log[0], text).unwrap();
        let expected = by_detect(&log, Arc::clone(&bundle)).await;
        for class in classes {
            assert!(expected.values().any(|(t, _)| t.class == *class), "{name}: {class:?}");
        }
        assert_eq!(by_nodes(&log, Arc::clone(&bundle), &alone).await, expected, "{name}");
        assert_eq!(by_nodes(&log, Arc::clone(&bundle), &three).await, expected, "{name}");
    }
}

/// Events that two sensors recorded for one host are analyzed together, as in `detect`.
#[tokio::test(flavor = "multi_thread")]
async fn cluster_matches_detect_on_two_sensor_logs() {
    let dir = tempfile::tempdir().unwrap();
    let bundle = train(dir.path()).await;
    let text = connections();
    let logs = ["one.log", "other.log"].map(|name| dir.path().join(name));
    let mut parts = [HEADER.to_owned(), HEADER.to_owned()];
    for (n, line) in (0_u64..).zip(text[HEADER.len()..].lines()) {
        // Assign each flow to a random sensor.
        let part = &mut parts[(domain::entropy::mix64(n) % 2) as usize];
        part.push_str(line);
        part.push('\n');
    }
    logs.iter().zip(parts).for_each(|(log, part)| std::fs::write(log, part).unwrap());
    let ids = |found: FindingsById| found.into_keys().collect::<Vec<_>>();
    let expected = by_detect(&logs, Arc::clone(&bundle)).await;
    assert!(expected.values().any(|(t, _)| t.class == FindingClass::CommandAndControl));
    assert_eq!(ids(by_nodes(&logs, bundle, &[(1, "eu")]).await), ids(expected));
}
