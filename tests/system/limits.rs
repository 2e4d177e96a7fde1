//! Tests that losses and reached limits appear in `/metrics` and `cluster status`.

use crate::support::command::{ChildGuard, output, watchfire};
use crate::support::http::{http_request, loss_count, metrics};
use crate::support::ports::reserve_ports;
use crate::support::queries::{key, warnings};
use crate::support::scenarios::limits::write_indicator_logs;
use crate::support::up::TestCluster;
use crate::support::wait::{settle, until};
use serde_json::json;
use std::net::{TcpListener, TcpStream};
use std::process::Stdio;

#[test]
fn losses_of_several_subsystems_reach_metrics_status_and_log() {
    let temp = tempfile::tempdir().unwrap();
    let (dir, port) = (temp.path(), reserve_ports());
    let up = TestCluster::start(dir, port, &["--regions", "eu"]);
    let auth = key(dir, "admin");
    up.stop();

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
    let _node = ChildGuard(node.stdout(log.try_clone().unwrap()).stderr(log).spawn().unwrap());
    let automatic = "[[automatic]]\nplaybook = \"missing\"\nseverity = \"medium\"\n";
    std::fs::write(dir.join("response.toml"), automatic).unwrap();
    settle(dir);
    output(dir, &["respond", "setup", "response.toml"]);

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
        until("the request is accepted or refused", || response().filter(|it| it.0 != 429)).0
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
        output(dir, &arguments);
    };
    add("feed");
    let record = serde_json::from_slice(&std::fs::read(dir.join("many.log")).unwrap()).unwrap();
    settle(dir);
    assert_eq!(http_request(port, "POST /api/v1/logs", &auth, &record).unwrap().0, 200);
    settle(dir);
    assert!(warnings(dir).contains("(indicator_hit_dropped)"));

    let blocked = dir.join("watchfire-cluster/ap-1/agreed/indicators/second.jsonl");
    std::fs::create_dir_all(blocked).unwrap();
    add("second");
    let expected = "this node cannot load indicators/second.jsonl";
    settle(dir);
    assert!(warnings(dir).contains(expected));
}
