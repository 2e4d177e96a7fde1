//! Tests that losses and reached limits appear in `/metrics` and `cluster status`.

use crate::os::up::TestCluster;
use crate::support::command::{ChildGuard, output, watchfire};
use crate::support::http::{http_request, loss_count, metrics};
use crate::support::ports::reserve_ports;
use crate::support::queries::{key, warnings};
use crate::support::wait::{settle, until};
use serde_json::json;
use std::net::TcpListener;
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
