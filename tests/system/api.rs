//! Tests of the HTTP API on a multi-process cluster, as used by API clients and browsers.

use crate::os::up::{TestCluster, admin_session, kill};
use crate::support::command::{run, text};
use crate::support::http::{API_PORT_OFFSET, http_request};
use crate::support::ports::reserve_ports;
use crate::support::wait::settle;
use serde_json::{Value, json};
use std::io::{Read as _, Write as _};
use std::net::TcpStream;
use std::path::Path;

/// Checks that a region-scoped API key created on one node is enforced by another.
fn check_region_scoped_key(dir: &Path, session: &str, second: u16, third: u16) {
    let key = json!({ "name": "drain", "role": "chaos-operator", "regions": ["eu"] });
    let (_, _, created) = http_request(second, "POST /api/v1/keys", session, &key).unwrap();
    let key = format!("Authorization: Bearer {}", created["key"].as_str().unwrap());
    let order = json!({ "order": "drain", "plan": true });
    settle(dir);
    assert_eq!(http_request(third, "PUT /api/v1/regions/eu/order", &key, &order).unwrap().0, 200);
    let other = http_request(third, "PUT /api/v1/regions/us/order", &key, &order).unwrap();
    assert_eq!(other.0, 403, "{}", other.2);
}

/// Returns the body of a GET response as text.
fn get_text(node: u16, path: &str, headers: &str) -> String {
    let mut stream = TcpStream::connect(("127.0.0.1", node + API_PORT_OFFSET)).unwrap();
    let head =
        format!("GET {path} HTTP/1.1\r\nHost: node\r\nConnection: close\r\n{headers}\r\n\r\n");
    stream.write_all(head.as_bytes()).unwrap();
    let mut response = String::new();
    stream.read_to_string(&mut response).unwrap();
    response.split_once("\r\n\r\n").unwrap().1.to_owned()
}

fn check_metrics(metrics: &str) {
    assert!(metrics.contains("\nwatchfire_raft_is_leader "), "{metrics}");
    assert!(metrics.contains("watchfire_actor_up{actor=\"node\"} 1\n"), "{metrics}");
}

fn check_assets_are_compressed(node: u16) {
    for path in ["/console.css", "/console.js"] {
        let mut stream = TcpStream::connect(("127.0.0.1", node + API_PORT_OFFSET)).unwrap();
        let headers = "Host: node\r\nConnection: close\r\nAccept-Encoding: gzip";
        stream.write_all(format!("GET {path} HTTP/1.1\r\n{headers}\r\n\r\n").as_bytes()).unwrap();
        let mut response = Vec::new();
        stream.read_to_end(&mut response).unwrap();
        let response = String::from_utf8_lossy(&response);
        let (head, _) = response.split_once("\r\n\r\n").unwrap();
        assert!(head.contains("content-encoding: gzip"), "{head}");
    }
}

#[test]
fn any_node_serves_the_api_even_after_the_first_fails() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    let first = reserve_ports();
    let _up = TestCluster::start(dir, first, &[]);
    let cookie = admin_session(dir, first);
    check_assets_are_compressed(first);

    // A session created on one node works on all of them.
    let (second, third) = (first + 1, first + 2);
    let key = json!({ "name": "nightly", "role": "analyst" });
    settle(dir);
    let created = http_request(second, "POST /api/v1/keys", &cookie, &key).unwrap();
    let key = format!("Authorization: Bearer {}", created.2["key"].as_str().unwrap());
    let excepted = json!({ "host": "10.0.0.5", "reason": "our own scanner" });
    settle(dir);
    assert_eq!(http_request(third, "POST /api/v1/exceptions", &key, &excepted).unwrap().0, 201);
    let members = http_request(third, "DELETE /api/v1/people/admin", &key, &Value::Null).unwrap();
    assert_eq!(members.0, 403, "an analyst must not remove users");
    check_region_scoped_key(dir, &cookie, second, third);

    // A log's findings exist once the log is acknowledged.
    let cleared = json!({
        "EventTime": "2026-12-22T05:00:00Z", "Hostname": "ws1.corp.example", "EventID": 1102,
        "Channel": "Security", "SourceName": "Microsoft-Windows-Eventlog",
        "SubjectUserName": "ann",
    });
    let refused = http_request(third, "POST /api/v1/logs", &key, &cleared).unwrap();
    assert_eq!(refused.0, 403, "an analyst must not send logs");
    let retried = format!("{cookie}\r\nIdempotency-Key: 1");
    for _ in 0..2 {
        let (status, _, accepted) =
            http_request(second, "POST /api/v1/logs", &retried, &cleared).unwrap();
        assert_eq!(
            (status, &accepted["events"], &accepted["set_aside"]),
            (200, &json!(1), &json!(0))
        );
    }
    // The response includes the findings and incidents, whichever node scored the events.
    let (status, _, response) =
        http_request(second, "POST /api/threat/detect-realtime", &retried, &cleared).unwrap();
    assert_eq!(
        (status, &response["threats"][0]["entity"]["name"]),
        (200, &json!("ws1.corp.example"))
    );
    assert!(response["incidents"][0]["advice"].is_string(), "{response}");
    settle(dir);
    let listed = http_request(third, "GET /api/v1/findings", &key, &Value::Null).unwrap().2;
    let finding = &listed["threats"][0];
    assert_eq!(
        (&finding["entity"]["name"], &finding["verdicts"]),
        (&json!("ws1.corp.example"), &json!(1))
    );

    check_metrics(&get_text(third, "/metrics", &key));

    kill(dir, "eu-1");
    settle(dir);
    let all = http_request(second, "GET /api/v1/exceptions", &key, &Value::Null).unwrap();
    assert_eq!(all.2["exceptions"][0]["by"], "nightly", "{}", all.2);
    let delete =
        format!("DELETE /api/v1/exceptions/{}", all.2["exceptions"][0]["id"].as_str().unwrap());
    assert_eq!(http_request(third, &delete, &key, &Value::Null).unwrap().0, 204);
    assert!(
        run(dir, &["cluster", "flag", "maintenance", "eu", "--allow-unknown"]).status.success()
    );
    let verified = run(dir, &["audit", "verify", "--file", "watchfire-cluster/us-1/audit.jsonl"]);
    assert!(verified.status.success(), "{}{}", text(&verified.stdout), text(&verified.stderr));
    let audit_log = text(&run(dir, &["audit"]).stdout);
    assert!(audit_log.contains("nightly added an exception"), "{audit_log}");
    assert!(audit_log.contains("used the CLI to set flag maintenance to eu"), "{audit_log}");
}
