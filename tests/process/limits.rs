//! Tests that losses and reached limits appear in `/metrics`, `cluster status` and the summary of
//! `detect`.

use crate::api::{API_PORT_OFFSET, http_request};
use crate::cluster::{TestCluster, run, text, until};
use crate::command::watchfire;
use crate::floods::{failure, json as json_output, output, sshd};
use crate::ports::reserve_ports;
use actors::losses::Loss;
use flate2::Compression;
use flate2::write::GzEncoder;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::io::{Read as _, Write as _};
use std::net::{TcpListener, TcpStream};
use std::path::Path;
use std::process::Stdio;

/// Returns the `/metrics` text of the node at `port`. `auth` is a whole header line.
pub fn metrics(port: u16, auth: &str) -> String {
    until("the node serves its metrics", || {
        let mut stream = TcpStream::connect(("127.0.0.1", port + API_PORT_OFFSET)).ok()?;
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
pub fn loss_count(metrics: &str, kind: &str) -> Option<f64> {
    value(metrics, &format!("watchfire_losses_total{{kind=\"{kind}\"}}"))
}

/// Returns the warnings of all nodes in `cluster status`, one per line.
pub fn warnings(dir: &Path) -> String {
    let output = run(dir, &["cluster", "status", "--output", "json"]);
    let status: Value = serde_json::from_slice(&output.stdout).unwrap_or_default();
    let nodes = status.as_object().into_iter().flat_map(|nodes| nodes.values());
    let all = nodes.filter_map(|node| node["warnings"].as_array()).flatten();
    all.filter_map(Value::as_str).collect::<Vec<_>>().join("\n")
}

/// Creates an API key and returns its header line.
pub fn key(dir: &Path, role: &str) -> String {
    let output = run(dir, &["access", "key", role, "--role", role]);
    format!("Authorization: Bearer {}", text(&output.stdout).lines().next().unwrap())
}

#[test]
fn limits_page_lists_exactly_the_kinds_of_loss() {
    let page = include_str!("../../docs/reference/limits.md");
    let section = page.split("\n## ").find(|s| s.starts_with("Counted losses")).unwrap();
    let rows = section.lines().filter_map(|line| line.strip_prefix("| `")?.split('`').next());
    let names: BTreeSet<&str> = Loss::ALL.iter().map(|kind| kind.name()).collect();
    assert_eq!(names.len(), Loss::ALL.len(), "two kinds have the same name");
    assert_eq!(rows.collect::<BTreeSet<_>>(), names);
}

#[test]
fn new_cluster_exports_every_loss_counter_as_zero() {
    let temp = tempfile::tempdir().unwrap();
    let (dir, port) = (temp.path(), reserve_ports());
    let _up = TestCluster::start(dir, port, &[]);
    let auth = key(dir, "viewer");
    for node in port..port + 3 {
        let metrics = metrics(node, &auth);
        for kind in Loss::ALL {
            assert_eq!(loss_count(&metrics, kind.name()), Some(0.0), "{kind:?}");
        }
    }
    assert!(!warnings(dir).contains("since start"));
}

#[test]
fn losses_of_several_subsystems_reach_metrics_status_and_log() {
    let temp = tempfile::tempdir().unwrap();
    let (dir, port) = (temp.path(), reserve_ports());
    let mut up = TestCluster::start(dir, port, &["--regions", "eu"]);
    let auth = key(dir, "admin");
    crate::command::signal(&up.child, "TERM");
    up.child.wait().unwrap();

    // A collector that hangs up, an unreadable audit file, and a playbook that does not exist.
    let collector = TcpListener::bind("127.0.0.1:0").unwrap();
    let traces = format!("[traces]\nendpoint = \"http://{}\"\n", collector.local_addr().unwrap());
    std::thread::spawn(move || collector.incoming().for_each(drop));
    let file = |name: &str| dir.join("watchfire-cluster").join(name);
    let config = std::fs::read_to_string(file("eu-1.toml")).unwrap();
    std::fs::write(file("eu-1.toml"), config + &traces).unwrap();
    std::fs::write(file("eu-1/audit.jsonl"), "damaged\nlines\n").unwrap();
    let mut node = watchfire(dir);
    node.args(["node", "--while-stdin", "--config"]).arg(file("eu-1.toml"));
    node.env("OTEL_BSP_MAX_QUEUE_SIZE", "1").stdin(Stdio::piped());
    let log = std::fs::File::create(file("eu-1.log")).unwrap();
    let _node =
        TestCluster { child: node.stdout(log.try_clone().unwrap()).stderr(log).spawn().unwrap() };
    let automatic = "[[automatic]]\nplaybook = \"missing\"\nseverity = \"medium\"\n";
    std::fs::write(dir.join("response.toml"), automatic).unwrap();
    until("responses are set up", || {
        run(dir, &["respond", "setup", "response.toml"]).status.success().then_some(())
    });

    let kinds = ["trace_export_failed", "trace_span_dropped", "automatic_response_failed"];
    until("all losses are counted", || {
        let cleared = json!({
            "EventTime": jiff::Timestamp::now().to_string(), "Hostname": "ws1.example",
            "EventID": 1102, "Channel": "Security", "SourceName": "Microsoft-Windows-Eventlog",
        });
        http_request(port, "POST /api/v1/logs", &auth, &cleared)?;
        let metrics = metrics(port, &auth);
        kinds.iter().all(|kind| loss_count(&metrics, kind) > Some(0.0)).then_some(())
    });
    let (warnings, log) = (warnings(dir), std::fs::read_to_string(file("eu-1.log")).unwrap());
    assert!(warnings.contains("failed to write the audit file"), "{warnings}");
    for kind in kinds {
        assert!(warnings.contains(&format!("({kind})")), "{warnings}");
        assert_eq!(log.matches(kind).count(), 1, "{log}");
    }
}

#[test]
fn refusals_at_limits_reach_metrics_and_status() {
    let temp = tempfile::tempdir().unwrap();
    let (dir, port) = (temp.path(), reserve_ports());
    let _up = TestCluster::start(dir, port, &[]);
    let auth = key(dir, "admin");
    let create_key = |number: u16| {
        let body = json!({ "name": format!("key-{number}"), "role": "viewer" });
        let response = || http_request(port + number % 3, "POST /api/v1/keys", &auth, &body);
        until("the request is accepted or refused", || {
            response().filter(|it| ![401, 429].contains(&it.0))
        })
        .0
    };
    std::thread::scope(|scope| {
        for first in 1..8 {
            let create = move || (first..512).step_by(7).all(|number| create_key(number) < 300);
            scope.spawn(move || assert!(create()));
        }
    });
    assert_eq!(create_key(512), 409);
    let long = json!({ "password": "x".repeat(100_000) });
    until("a long body is refused", || {
        http_request(port, "POST /api/v1/sessions", &auth, &long).filter(|it| it.0 == 413)
    });
    let idle: Vec<_> = (0..300).map(|_| TcpStream::connect(("127.0.0.1", port)).unwrap()).collect();

    let total = |kind| -> f64 {
        (port..port + 3).filter_map(|node| loss_count(&metrics(node, &auth), kind)).sum()
    };
    let kinds = ["command_over_limit", "api_body_too_large", "peer_connection_dropped"];
    until("all losses are counted", || kinds.iter().all(|kind| total(kind) > 0.0).then_some(()));
    drop(idle);
    assert_eq!(total("command_over_limit"), 1.0);
    let warnings = warnings(dir);
    assert!(kinds.iter().all(|kind| warnings.contains(kind)), "{warnings}");
    assert!(warnings.contains("512 API keys exist (limit 512)"), "{warnings}");
}

/// Writes `list.txt` with eleven addresses, and `many.log` with one record that has all of them.
fn write_indicator_logs(dir: &Path) {
    let addresses: Vec<_> = (1..12).map(|host| format!("45.9.0.{host}")).collect();
    std::fs::write(dir.join("list.txt"), addresses.join("\n")).unwrap();
    let process = json!({
        "UtcTime": "2026-01-05 10:00:00.000", "Hostname": "ws1.example", "EventID": 1,
        "Channel": "Microsoft-Windows-Sysmon/Operational", "Image": "C:\\tool.exe",
        "CommandLine": addresses.join(" "),
    });
    std::fs::write(dir.join("many.log"), format!("{process}\n")).unwrap();
}

#[test]
fn detect_summary_counts_its_losses() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    write_indicator_logs(dir);
    output(dir, &["indicators", "add", "feed", "list.txt"]);
    let summary = json_output(dir, &["detect", "--json", "many.log"]);
    assert_eq!(summary["losses"], json!({ "indicator_hit_dropped": 3 }));

    // Each day opens another timeline for the same address, on a host with its own clock.
    let days = (0..8).map(|day| {
        sshd(-day * 86_400, &format!("web{day}"), "Failed password for root from 45.2.0.3")
    });
    std::fs::write(dir.join("days.log"), failure(0, "45.2.0.3") + &days.collect::<String>())
        .unwrap();
    let mut detect = watchfire(dir);
    detect.args(["detect", "--no-state", "-"]);
    let summary =
        detect.stdin(std::fs::File::open(dir.join("days.log")).unwrap()).output().unwrap();
    assert!(text(&summary.stdout).contains("windows cleared"), "{summary:?}");
}

#[test]
fn three_nodes_warn_of_dropped_hits_and_of_an_unusable_list() {
    let temp = tempfile::tempdir().unwrap();
    let (dir, port) = (temp.path(), reserve_ports());
    write_indicator_logs(dir);
    let _up = TestCluster::start(dir, port, &[]);
    let auth = key(dir, "admin");
    let add = |name| {
        let cluster = "watchfire-cluster/operator.toml";
        let arguments = ["indicators", "add", name, "list.txt", "--cluster", cluster];
        until("the list is added", || run(dir, &arguments).status.success().then_some(()));
    };
    add("feed");
    let record = serde_json::from_slice(&std::fs::read(dir.join("many.log")).unwrap()).unwrap();
    until("the dropped hits are reported", || {
        http_request(port, "POST /api/v1/logs", &auth, &record)?;
        warnings(dir).contains("(indicator_hit_dropped)").then_some(())
    });

    let blocked = dir.join("watchfire-cluster/ap-1/agreed/indicators/second.jsonl");
    std::fs::create_dir_all(blocked).unwrap();
    add("second");
    let expected = "this node cannot load indicators/second.jsonl";
    until("the list is reported", || warnings(dir).contains(expected).then_some(()));
}

#[test]
fn global_options_work_before_or_after_subcommand() {
    let temp = tempfile::tempdir().unwrap();
    for command in [
        "notify add a webhook https://a.example --cluster missing.toml --output json",
        "notify add a --cluster missing.toml webhook https://a.example",
        "audit verify --cluster missing.toml",
        "audit --cluster missing.toml verify",
    ] {
        let output = run(temp.path(), &command.split(' ').collect::<Vec<_>>());
        let error = text(&output.stderr);
        assert!(error.starts_with("watchfire: missing.toml"), "{command}: {error}");
    }
}

#[test]
fn indicator_list_without_indicators_is_refused() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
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
        (b"10.0.0.1\n", "no usable indicators; skipped: 1 private"),
    ] {
        std::fs::write(dir.join("list"), content).unwrap();
        let output = run(dir, &["indicators", "add", "feed", "list"]);
        assert!(!output.status.success() && text(&output.stderr).contains(reason), "{output:?}");
    }
    assert!(text(&run(dir, &["indicators", "list"]).stdout).starts_with("no lists"));
}
