//! Losses and reached limits appear in `/metrics`, `cluster status` and the summary of `detect`.

use crate::api::{API, ask};
use crate::cluster::{Up, ports, run, text, until};
use flate2::Compression;
use flate2::write::GzEncoder;
use node::monitor::Loss;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::io::{Read as _, Write as _};
use std::net::{TcpListener, TcpStream};
use std::path::Path;

/// Returns the `/metrics` text of the node at `port`. `auth` is a whole header line.
pub fn metrics(port: u16, auth: &str) -> String {
    until("the node serves its metrics", || {
        let mut stream = TcpStream::connect(("127.0.0.1", port + API)).ok()?;
        let head = "GET /metrics HTTP/1.1\r\nHost: node\r\nConnection: close";
        stream.write_all(format!("{head}\r\n{auth}\r\n\r\n").as_bytes()).ok()?;
        let mut response = String::new();
        stream.read_to_string(&mut response).ok()?;
        let (head, body) = response.split_once("\r\n\r\n")?;
        head.starts_with("HTTP/1.1 200").then(|| body.to_owned())
    })
}

/// Returns the value of a series such as `watchfire_losses_total{kind="x"}`.
pub fn value(metrics: &str, series: &str) -> Option<f64> {
    metrics.lines().find_map(|line| line.strip_prefix(series)?.strip_prefix(' ')?.parse().ok())
}

/// Returns the loss counter of a kind.
pub fn lost(metrics: &str, kind: &str) -> Option<f64> {
    value(metrics, &format!("watchfire_losses_total{{kind=\"{kind}\"}}"))
}

/// Returns the warnings of all nodes in `cluster status`, one on each line.
pub fn warnings(at: &Path) -> String {
    let output = run(at, &["cluster", "status", "--output", "json"]);
    let status: Value = serde_json::from_slice(&output.stdout).unwrap_or_default();
    let nodes = status.as_object().into_iter().flat_map(|nodes| nodes.values());
    let all = nodes.filter_map(|node| node["warnings"].as_array()).flatten();
    all.filter_map(Value::as_str).collect::<Vec<_>>().join("\n")
}

/// Creates an API key and returns its header line.
pub fn key(at: &Path, role: &str) -> String {
    let output = run(at, &["access", "key", role, "--role", role]);
    format!("Authorization: Bearer {}", text(&output.stdout).lines().next().unwrap())
}

#[test]
fn limits_page_lists_exactly_the_kinds_of_loss() {
    let page = include_str!("../../docs/limits.md");
    let section = page.split("\n## ").find(|s| s.starts_with("Counted losses")).unwrap();
    let rows = section.lines().filter_map(|line| line.strip_prefix("| `")?.split('`').next());
    let names: BTreeSet<&str> = Loss::ALL.iter().map(|kind| kind.name()).collect();
    assert_eq!(names.len(), Loss::ALL.len(), "two kinds have the same name");
    assert_eq!(rows.collect::<BTreeSet<_>>(), names);
}

#[test]
fn new_cluster_exports_every_loss_counter_as_zero() {
    let folder = tempfile::tempdir().unwrap();
    let (at, port) = (folder.path(), ports(14));
    let _up = Up::start(at, port, &[]);
    let auth = key(at, "viewer");
    for node in port..port + 3 {
        let metrics = metrics(node, &auth);
        for kind in Loss::ALL {
            assert_eq!(lost(&metrics, kind.name()), Some(0.0), "{kind:?}");
        }
    }
    assert!(!warnings(at).contains("since start"));
}

#[test]
fn losses_of_several_subsystems_reach_metrics_status_and_log() {
    let folder = tempfile::tempdir().unwrap();
    let (at, port) = (folder.path(), ports(14));
    let mut up = Up::start(at, port, &["--regions", "eu"]);
    let auth = key(at, "admin");
    crate::command::signal(&up.child, "TERM");
    up.child.wait().unwrap();

    // A collector that hangs up, an unreadable audit file, and a playbook that does not exist.
    let collector = TcpListener::bind("127.0.0.1:0").unwrap();
    let traces = format!("[traces]\nendpoint = \"http://{}\"\n", collector.local_addr().unwrap());
    std::thread::spawn(move || collector.incoming().for_each(drop));
    let file = |name: &str| at.join("watchfire-cluster").join(name);
    let config = std::fs::read_to_string(file("eu-1.toml")).unwrap();
    std::fs::write(file("eu-1.toml"), config + &traces).unwrap();
    std::fs::write(file("eu-1/audit.jsonl"), "damaged\nlines\n").unwrap();
    let _up = Up::start(at, port, &["--regions", "eu"]);
    let automatic = "[[automatic]]\nplaybook = \"missing\"\nseverity = \"medium\"\n";
    std::fs::write(at.join("response.toml"), automatic).unwrap();
    until("responses are set up", || {
        run(at, &["respond", "setup", "response.toml"]).status.success().then_some(())
    });

    let kinds = ["trace_export_failed", "automatic_response_failed"];
    until("both are counted", || {
        let cleared = json!({
            "EventTime": jiff::Timestamp::now().to_string(), "Hostname": "ws1.example",
            "EventID": 1102, "Channel": "Security", "SourceName": "Microsoft-Windows-Eventlog",
        });
        ask(port, "POST /api/v1/logs", &auth, &cleared)?;
        let metrics = metrics(port, &auth);
        kinds.iter().all(|kind| lost(&metrics, kind) > Some(0.0)).then_some(())
    });
    let (warnings, log) = (warnings(at), std::fs::read_to_string(file("eu-1.log")).unwrap());
    assert!(warnings.contains("the audit file cannot be written"), "{warnings}");
    for kind in kinds {
        assert!(warnings.contains(&format!("({kind})")), "{warnings}");
        assert_eq!(log.matches(kind).count(), 1, "{log}");
    }
}

#[test]
fn options_of_a_command_may_follow_its_subcommand_or_precede_it() {
    let folder = tempfile::tempdir().unwrap();
    for command in [
        "notify add a webhook https://a.example --cluster missing.toml --output json",
        "notify add a --cluster missing.toml webhook https://a.example",
        "audit verify --cluster missing.toml",
        "audit --cluster missing.toml verify",
    ] {
        let output = run(folder.path(), &command.split(' ').collect::<Vec<_>>());
        let error = text(&output.stderr);
        assert!(error.starts_with("watchfire: missing.toml"), "{command}: {error}");
    }
}

#[test]
fn indicator_list_without_indicators_is_refused() {
    let folder = tempfile::tempdir().unwrap();
    let at = folder.path();
    let gzip = |bytes: &[u8]| {
        let mut encoder = GzEncoder::new(Vec::new(), Compression::fast());
        encoder.write_all(bytes).unwrap();
        encoder.finish().unwrap()
    };
    // Five GiB of zeros, as gzip members of one MiB each.
    let zeros = gzip(&vec![0; 1 << 20]).repeat(5 << 10);
    let hidden = [gzip(&b"203.0.113.9\n".repeat(1_000)), zeros.clone()].concat();
    for (content, reason) in [
        (&zeros[..], "zero bytes"),
        (&hidden, "zero bytes"),
        (b"# only a comment\n", "no usable indicator"),
        (b"10.0.0.1\n", "no usable indicator; left out: 1 private"),
    ] {
        std::fs::write(at.join("list"), content).unwrap();
        let output = run(at, &["indicators", "add", "feed", "list"]);
        assert!(!output.status.success() && text(&output.stderr).contains(reason), "{output:?}");
    }
    assert!(text(&run(at, &["indicators", "list"]).stdout).starts_with("no lists"));
}
