//! Tests that parsers and rules find a field however a record nests and spells its name.

use crate::support::cluster::Cluster;
use serde_json::{Value, json};

const PARSER: &str = "name: vault
logsource: {product: vault, service: audit}
reader: json
match: {request.app: vault}
map: {time: at}
events:
  - when: {request.action: read}
    class: api
    map: {api.operation: request.action, user: request.user}
";

const RULE: &str = "title: Root key read
id: root-key-read
logsource: {product: vault}
level: high
detection: {it: {api.operation: read, request.key: root}, condition: it}
";

/// Returns a record in each layout, with a user who is named after it.
fn records() -> [(&'static str, Value); 5] {
    let request = |user| json!({"app": "vault", "action": "read", "user": user, "key": "root"});
    let dotted = json!({"request.app": "vault", "request.action": "read",
        "request.user": "dotted", "request.key": "root"});
    let upper = json!({"APP": "vault", "Action": "read", "USER": "capitals", "Key": "root"});
    [
        ("nested", json!({"request": request("nested")})),
        ("dotted", dotted),
        ("capitals", json!({"REQUEST": upper})),
        ("listed", json!({"request": [{"key": "other"}, request("listed")]})),
        ("batched", json!({"request": [[{"key": "other"}], [request("batched")]]})),
    ]
}

#[test]
fn parser_and_rule_read_a_field_in_every_layout() {
    let cluster = Cluster::start();
    let write = |name: &str, text: &str| std::fs::write(cluster.dir().join(name), text).unwrap();
    write("vault.yml", PARSER);
    write("rule.yml", RULE);
    cluster.run("parsers add vault.yml");
    cluster.run("rules add rule.yml");
    cluster.settle();
    for (user, mut record) in records() {
        record["at"] = json!("2026-01-05T08:00:00Z");
        write("audit.json", &format!("{record}\n"));
        let report =
            cluster.run("detect audit.json --no-state --parsers vault.yml --rules rule.yml");
        assert!(report.contains("Root key read") && report.contains(user), "{report}");
        cluster.run("send audit.json");
        cluster.settle();
        assert!(cluster.run("findings list").contains(user), "{user}");
    }
}
