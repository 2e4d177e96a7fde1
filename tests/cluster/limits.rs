//! Tests that losses and reached limits appear in `/metrics` and `cluster status`.

use crate::os::TcpStream;
use crate::os::tempdir;
use crate::os::thread;
use crate::support::command::output;
use crate::support::http::{http_request, loss_count, metrics};
use crate::support::nodes::{Layout, NodeProcesses};
use crate::support::ports::reserve_ports;
use crate::support::queries::{key, warnings};
use crate::support::scenarios::limits::write_indicator_logs;
use crate::support::wait::{settle, until};
use serde_json::json;

#[test]
fn refusals_at_limits_reach_metrics_and_status() {
    let temp = tempdir();
    let (dir, port) = (temp.path(), reserve_ports());
    let _nodes = NodeProcesses::launch(dir, port, Layout::THREE_REGIONS);
    let auth = key(dir, "admin");
    let create_key = |number: u16| {
        let body = json!({ "name": format!("key-{number}"), "role": "viewer" });
        let response = || http_request(port + number % 3, "POST /api/v1/keys", &auth, &body);
        until("the request is accepted or refused", || response().filter(|it| it.0 != 429)).0
    };
    thread::scope(|scope| {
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
    let temp = tempdir();
    let (dir, port) = (temp.path(), reserve_ports());
    write_indicator_logs(dir);
    let _nodes = NodeProcesses::launch(dir, port, Layout::THREE_REGIONS);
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
