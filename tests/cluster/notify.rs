//! Tests that a webhook receives every finding in a signed request, even across outages.

use crate::os::TcpListener;
use crate::os::tempdir;
use crate::support::command::{output, run, text};
use crate::support::http::http_request;
use crate::support::nodes::{Layout, NodeProcesses};
use crate::support::ports::reserve_ports;
use crate::support::wait::{settle, until};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use ring::hmac;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::io::{Read as _, Write as _};
use std::path::Path;

/// A request received by the mock webhook.
struct Delivery {
    id: String,
    body: Value,
}

impl Delivery {
    fn host(&self) -> &str {
        self.body["data"]["entity"]["name"].as_str().unwrap()
    }
}

/// Accepts the next webhook request and verifies its signature. Unless `respond` is set, closes the
/// connection without a response.
fn next_delivery(webhook: &TcpListener, secret: &str, respond: bool) -> Delivery {
    let mut stream = webhook.accept().unwrap();
    let (mut read, mut buffer) = (Vec::new(), [0; 4096]);
    let (head, body) = loop {
        let count = stream.read(&mut buffer).unwrap();
        read.extend(&buffer[..count]);
        let request = text(&read);
        let Some((head, body)) = request.split_once("\r\n\r\n") else { continue };
        let length: usize = field(head, "content-length").parse().unwrap();
        if body.len() >= length {
            break (head.to_owned(), body.to_owned());
        }
    };
    let id = field(&head, "webhook-id");
    let signed = format!("{id}.{}.{body}", field(&head, "webhook-timestamp"));
    let key = STANDARD.decode(secret.strip_prefix("whsec_").unwrap()).unwrap();
    let signature = field(&head, "webhook-signature");
    let signature = STANDARD.decode(signature.strip_prefix("v1,").unwrap()).unwrap();
    let key = hmac::Key::new(hmac::HMAC_SHA256, &key);
    hmac::verify(&key, signed.as_bytes(), &signature).expect("the signature is valid");
    if respond {
        stream.write_all(b"HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n").unwrap();
    }
    Delivery { id, body: serde_json::from_str(&body).unwrap() }
}

fn field(head: &str, name: &str) -> String {
    let mut fields = head.lines().filter_map(|line| line.split_once(": "));
    fields.find(|(header, _)| header.eq_ignore_ascii_case(name)).unwrap().1.to_owned()
}

/// Sends a "security log cleared" event for `host`.
fn clear_log(node: u16, key: &str, host: &str) {
    let cleared = json!({
        "EventTime": "2026-12-22T05:00:00Z", "Hostname": host, "EventID": 1102,
        "Channel": "Security", "SourceName": "Microsoft-Windows-Eventlog",
    });
    let (status, _, response) = http_request(node, "POST /api/v1/logs", key, &cleared).unwrap();
    assert_eq!(status, 200, "{response}");
}

/// Checks that channels can be added through the API, and that the API never returns their secrets.
fn check_api_hides_secrets(dir: &Path, node: u16) {
    let created = run(dir, &["access", "key", "engineer", "--role", "detection-engineer"]);
    let key = text(&created.stdout).lines().next().unwrap().to_owned();
    let key = format!("Authorization: Bearer {key}");
    settle(dir);
    let duty = json!({
        "target": { "kind": "pagerduty", "key": "key-secret" },
        "filter": { "severity": "critical" },
    });
    let put = "PUT /api/v1/notify/targets/duty";
    let wrong = json!({ "target": { "kind": "pagerduty", "key": { "a": "key-secret" } } });
    let refused = http_request(node, put, &key, &wrong).unwrap();
    assert_eq!(refused.0, 422);
    assert_eq!(http_request(node, put, &key, &duty).unwrap().0, 204);
    settle(dir);
    let all = http_request(node, "GET /api/v1/notify/targets", &key, &Value::Null).unwrap().2;
    assert_eq!(all["targets"][0]["kind"], "pagerduty", "{all}");
    assert_eq!(all["targets"][0]["by"], "engineer", "{all}");
    let document = "GET /api/v1/documents/notify%2Fduty.json";
    let hidden = http_request(node, document, &key, &Value::Null).unwrap();
    assert_eq!(hidden.0, 404, "{}", hidden.2);
    for response in [refused.2, all, hidden.2] {
        assert!(!response.to_string().contains("key-secret"), "{response}");
    }
    let audit = text(&run(dir, &["audit"]).stdout);
    assert!(audit.contains("pagerduty at events.pagerduty.com"), "{audit}");
    let remove = "DELETE /api/v1/notify/targets/duty";
    assert_eq!(http_request(node, remove, &key, &Value::Null).unwrap().0, 204);
}

/// Asserts that no secret appears in any command output or log.
fn assert_no_secret_leaks(dir: &Path, secrets: &[&str]) {
    let list = run(dir, &["notify", "list", "--output", "json"]);
    let log = run(dir, &["notify", "log", "--output", "json"]);
    let audit = run(dir, &["audit", "--output", "json"]);
    let rules = run(dir, &["rules", "list", "--cluster", "watchfire-cluster/operator.toml"]);
    let mut outputs: Vec<String> =
        [list, log, audit, rules].iter().map(|o| text(&o.stdout) + &text(&o.stderr)).collect();
    for file in std::fs::read_dir(dir.join("watchfire-cluster")).unwrap().flatten() {
        outputs.extend(std::fs::read(file.path()).map(|log| text(&log)));
    }
    assert!(outputs[0].contains("soar"), "{}", outputs[0]);
    for secret in secrets {
        assert!(!outputs.iter().any(|outputs| outputs.contains(secret)), "{secret}");
    }
}

#[test]
fn signed_webhook_gets_every_finding_despite_outage() {
    let temp = tempdir();
    let dir = &temp.path().canonicalize().unwrap();
    // The webhook closes its port for a while, so an ephemeral one could be taken in the meantime.
    let (first, webhook_port) = (reserve_ports(), reserve_ports());
    let _nodes = NodeProcesses::launch(dir, first, Layout::THREE_REGIONS);
    let created =
        text(&run(dir, &["access", "key", "shipper", "--role", "platform-operator"]).stdout);
    let key = format!("Authorization: Bearer {}", created.lines().next().unwrap());
    settle(dir);
    // Findings that predate the channel are not sent.
    clear_log(first, &key, "before.example");

    settle(dir);
    let webhook = TcpListener::bind(("127.0.0.1", webhook_port)).unwrap();
    let address = webhook.local_addr().unwrap();
    let url = format!("http://{address}/path-secret");
    let refused = run(dir, &["notify", "add", "soar", "webhook", &url]);
    assert!(text(&refused.stderr).contains("--internal"), "{refused:?}");
    assert!(text(&refused.stderr).contains("a tenant needs host access"), "{refused:?}");
    let added = run(dir, &["notify", "add", "soar", "webhook", &url, "--internal"]);
    let added = text(&added.stdout);
    let secret = added.lines().next().unwrap();

    // If the response is lost, the same request is retried.
    clear_log(first, &key, "ws1.example");
    let lost = next_delivery(&webhook, secret, false);
    let again = next_delivery(&webhook, secret, true);
    assert_eq!((&lost.id, lost.host()), (&again.id, again.host()));
    assert_eq!((again.host(), &again.body["type"]), ("ws1.example", &json!("finding.created")));

    // Nothing is lost while the webhook is down, and nothing already delivered is sent again.
    drop(webhook);
    clear_log(first, &key, "ws2.example");
    clear_log(first + 1, &key, "ws3.example");
    until("the outage is reported", || {
        let list = text(&run(dir, &["notify", "list"]).stdout);
        list.contains("refused").then_some(())
    });
    let webhook = TcpListener::bind(address).unwrap();
    let deliveries = [next_delivery(&webhook, secret, true), next_delivery(&webhook, secret, true)];
    let hosts: BTreeSet<&str> = deliveries.iter().map(Delivery::host).collect();
    assert_eq!(hosts, ["ws2.example", "ws3.example"].into());
    settle(dir);
    let log = output(dir, &["notify", "log", "soar"]);
    assert_eq!(log.matches(" sent ").count(), 3, "{log}");
    check_api_hides_secrets(dir, first);
    assert_no_secret_leaks(dir, &[secret, "path-secret", "key-secret"]);
}
