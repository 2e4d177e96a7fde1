//! Tests that a cluster's policy can be exported, compared and applied.

use crate::support::cluster::Cluster;
use crate::support::command::{run, run_line, run_ok, text, try_run, watchfire};
use crate::support::logs::{log_cleared, now};
use crate::support::mock::MockService;
use crate::support::scenarios::archive::{assert_records, files};
use crate::support::scenarios::parsers::write_example;
use crate::support::three_nodes::ThreeNodes;
use crate::support::wait::until;
use serde_json::json;
use std::fs;
use std::path::Path;

const RULE_ID: &str = "6f1c1c0e-5d0a-4b7e-9d55-0a1b2c3d4e5f";
const RULE: &str = "\
title: Own rule
id: 6f1c1c0e-5d0a-4b7e-9d55-0a1b2c3d4e5f
logsource: {product: windows, service: security}
detection: {selection: {EventID: 4999}, condition: selection}
level: high
";
const REQUEST_LINE: &str = "POST /playbook-hunter2 HTTP/1.1";
const RESPONSE_CONFIG: &str = r#"
site.actuators.people = { type = "okta", url = "https://127.0.0.1:1", token = "hunter2" }
automatic = [{ playbook = "page", severity = "medium" }]
"#;

fn write(dir: &Path, file: &str, content: &str) {
    let path = dir.join(file);
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    fs::write(path, content).unwrap();
}

fn edit(dir: &Path, file: &str, old: &str, new: &str) {
    let content = fs::read_to_string(dir.join(file)).unwrap();
    assert!(content.contains(old), "{content}");
    write(dir, file, &content.replace(old, new));
}

/// Returns the variable of a file's first placeholder.
fn variable(dir: &Path, file: &str) -> String {
    let content = fs::read_to_string(dir.join(file)).unwrap();
    content.split_once("${").unwrap().1.split_once('}').unwrap().0.to_owned()
}

/// Exports the policy, and returns the names and texts of all files.
fn export(cluster: &Cluster, to: &str) -> String {
    let exported = cluster.json(&format!("policy export {to} --output json"));
    let mut all = String::new();
    for file in exported["files"].as_array().unwrap() {
        let file = file.as_str().unwrap();
        let content = fs::read_to_string(cluster.dir().join(to).join(file)).unwrap();
        all += &format!("# {file}\n{content}");
    }
    all
}

/// Gives the cluster one item of each kind. The returned service records the heads of requests.
fn populate(cluster: &Cluster) -> MockService {
    let service = MockService::http(|service, head, _| {
        service.accept(head);
        (200, String::new())
    });
    write_example(cluster.dir());
    write(cluster.dir(), "own/rule.yml", RULE);

    cluster.run("parsers add shop.yml");
    cluster.run("rules add own --license MIT");
    cluster.run(&format!("rules off {RULE_ID}"));
    cluster.run("exceptions add --host 10.0.0.5 --reason scanner");
    cluster.run(&format!("notify add soc slack http://{}/hunter2 --internal", service.address));
    cluster.sign_in(1, "ann", "analyst");
    let command = json!({ "type": "http-api", "command": REQUEST_LINE });
    cluster.add_playbook("page", 0.9, &command, &service);
    service
}

#[test]
fn edited_export_is_applied_and_keeps_the_secrets() {
    let cluster = Cluster::start();
    let dir = cluster.dir();
    let service = populate(&cluster);
    cluster.set_up_responses(RESPONSE_CONFIG);
    let exported = export(&cluster, "p");
    assert!(!exported.contains("hunter2"), "{exported}");
    assert_eq!(cluster.run("policy diff p"), "0 differences\n");

    cluster.run("access lock ann");
    write(dir, &format!("p/rules/edited/{RULE_ID}.yml"), &RULE.replace("Own", "Edited"));
    write(dir, "p/exceptions/new.yml", "{host: lab, reason: test, until: 2099-01-01T00:00:00Z}");
    edit(dir, "p/playbooks/page.json", "\"impact\"", "\"description\": \"Pages\", \"impact\"");
    edit(dir, "p/playbooks/automatic.yml", "approval: true", "approval: false");
    edit(dir, "p/channels/soc.yml", "filter: {}", "filter: {severity: low}");
    edit(dir, "p/roles/users/ann.yml", "analyst", "responder");
    edit(dir, "p/roles/pseudonyms.yml", "[]", "[viewer]");
    edit(dir, "p/retention.yml", "archive_days: 30", "archive_days: 90");
    let diff = run(dir, &["policy", "diff", "p", "--prune"]);
    assert_eq!(diff.status.code(), Some(3), "{diff:?}");
    assert!(text(&diff.stdout).contains("  - role: analyst\n  + role: responder\n"));
    assert_eq!(export(&cluster, "again"), exported);

    assert!(cluster.run("policy apply p --prune").contains("applied 8 changes"));
    cluster.settle_all();
    assert!(cluster.run("access list").contains("responder, locked"));
    assert!(cluster.run("rules list").contains("Edited rule"));
    assert!(!cluster.run("privacy retention").contains("30 days after arrival"));
    assert_eq!(cluster.json("playbook list --output json")["page"]["active"], 2);
    // Only a recent finding starts a playbook.
    cluster.post_log(0, &log_cleared("web1", &now().to_string()));
    service.wait_for("POST /hunter2 ");
    service.wait_for("POST /playbook-hunter2 ");
    // No difference remains, even from the playbook's original secret.
    let secret = variable(dir, "p/playbooks/page.json");
    run_ok(watchfire(dir).args(["policy", "diff", "p"]).env(secret, REQUEST_LINE));
}

#[test]
fn invalid_file_prevents_all_changes() {
    let cluster = Cluster::start();
    let dir = cluster.dir();
    let before = export(&cluster, "p");
    write(dir, "p/rules/added/own/rule.yml", RULE);

    for (file, content, reason) in [
        ("rules/added/own/bad.yml", "title: Bad", "own/bad.yml"),
        ("rules/off/typo.txt", "", "rules/off/typo.txt"),
        ("parsers/bad.yml", "name: bad", "parsers/bad.yml"),
        ("exceptions/all.yml", "{reason: x, until: 2099-01-01T00:00:00Z}", "requires a host"),
        ("playbooks/bad.json", "{}", "playbooks/bad.json"),
        ("playbooks/automatic.yml", "[{playbook: a, severity: high}]", "respond setup"),
        ("channels/a.yml", "{target: {kind: file}, filter: {level: low}}", "unknown field"),
        ("channels/a.yaml", "", "no file of a policy"),
        ("roles/users/bob.yml", "{role: viewer, regions: [mars]}", "mars"),
        ("roles/pseudonyms.yml", "roles: [admin]", "roles/pseudonyms.yml"),
        ("retention.yml", "archive_days: 0", "0 days"),
        ("policy.yml", "format: 2", "newer version"),
    ] {
        write(&dir.join("p"), file, content);
        let refusal = try_run(dir, &["policy", "apply", "p", "--prune"]).unwrap_err();
        assert!(refusal.contains(reason), "{refusal}");
        fs::remove_file(dir.join("p").join(file)).unwrap();
    }
    assert_eq!(export(&cluster, "after"), before);
}

#[test]
fn only_prune_deletes() {
    let cluster = Cluster::start();
    export(&cluster, "empty");
    edit(cluster.dir(), "empty/retention.yml", "archive_days: 30", "archive_days: 7");
    populate(&cluster);
    let full = export(&cluster, "p");

    assert!(cluster.run("policy apply empty").contains("keep channels/soc.yml"));
    assert_eq!(export(&cluster, "p"), full);

    cluster.run("policy apply empty --prune");
    assert_eq!(cluster.run("policy diff empty"), "0 differences\n");
    export(&cluster, "p");
    assert!(!cluster.dir().join("p/channels/soc.yml").exists());

    // The last administrator can be replaced, but not removed.
    write(cluster.dir(), "p/roles/users/ann.yml", "role: admin");
    cluster.run("policy apply p");
    write(cluster.dir(), "p/roles/users/ann.yml", "role: viewer");
    write(cluster.dir(), "p/roles/users/bob.yml", "role: admin");
    cluster.run("policy apply p");
    let refusal = try_run(cluster.dir(), &["policy", "apply", "empty", "--prune"]).unwrap_err();
    assert!(refusal.contains("bob.yml: this is the last administrator"), "{refusal}");
}

#[test]
fn other_tenant_needs_its_own_secrets() {
    let cluster = Cluster::start();
    let dir = cluster.dir();
    let service = populate(&cluster);
    export(&cluster, "p");
    cluster.run("tenants add acme --host-access true");
    let apply = ["--tenant", "acme", "policy", "apply", "p"];
    let url = variable(dir, "p/channels/soc.yml");
    let line = variable(dir, "p/playbooks/page.json");

    let refusal = try_run(dir, &apply).unwrap_err();
    assert!(refusal.contains(&url) && refusal.contains(&line), "{refusal}");

    let own_url = format!("http://{}/acme", service.address);
    run_ok(watchfire(dir).args(apply).env(url, own_url).env(line, REQUEST_LINE));
    assert_eq!(cluster.run("--tenant acme policy diff p"), "0 differences\n");
    cluster.run("--tenant acme notify test soc");
    service.wait_for("POST /acme ");

    // A tenant's retention does not reach the provider's data.
    edit(dir, "p/retention.yml", "archive_days: 30", "archive_days: 7");
    cluster.run("--tenant acme policy apply p --prune");
    cluster.settle();
    assert!(cluster.run("--tenant acme privacy retention").contains("7 days after arrival"));
    assert!(!cluster.run("privacy retention").contains("7 days after arrival"));
}

#[test]
fn archive_follows_the_retention_of_the_policy() {
    let cluster = Cluster::start();
    let dir = cluster.dir();
    export(&cluster, "p");
    edit(dir, "p/retention.yml", "archive_days: 30", "archive_days: 90");
    cluster.run("policy apply p --prune");
    cluster.attack("web1");
    assert_records(dir, 1);

    // A journal's name begins with the time of its creation.
    cluster.nodes.kill("eu-1");
    let created = host::clock::wall().plus_secs(-60.0 * 86_400.0).micros();
    let journal = files(dir, "eu-1", "journal").pop().unwrap();
    fs::rename(&journal, journal.with_file_name(format!("{created}-0.journal"))).unwrap();
    cluster.nodes.start("eu-1");
    until("the journal is sealed", || files(dir, "eu-1", "parquet").pop());
    assert_records(dir, 1);

    edit(dir, "p/retention.yml", "archive_days: 90", "archive_days: 45");
    cluster.run("policy apply p --prune");
    until("the segment expires", || files(dir, "eu-1", "parquet").is_empty().then_some(()));
}

#[test]
fn only_administrators_read_the_policy_or_set_retention() {
    let nodes = ThreeNodes::start();
    run_line(nodes.dir(), "ca issue ops --operator --role platform-operator --folder .");
    edit(nodes.dir(), "operator.toml", "\"me.", "\"ops.");

    for command in [&["policy", "export", "p"][..], &["cluster", "flag", "policy.retention", "{}"]]
    {
        let refusal = nodes.try_operate(command).unwrap_err();
        assert!(refusal.contains("people:write"), "{refusal}");
    }
}

#[test]
fn changed_playbook_needs_its_secrets_again() {
    let cluster = Cluster::start();
    let dir = cluster.dir();
    populate(&cluster);
    export(&cluster, "p");
    let secret = variable(dir, "p/playbooks/page.json");
    let added = r#""type": "http-api"}, {"command": "POST / HTTP/1.1","#;
    let end = format!("{secret}}}\",");
    edit(dir, "p/playbooks/page.json", &end, &format!("{end}{added}"));

    let refusal = try_run(dir, &["policy", "apply", "p"]).unwrap_err();

    assert!(refusal.contains("a changed playbook") && refusal.contains(&secret), "{refusal}");
    run_ok(watchfire(dir).args(["policy", "apply", "p"]).env(secret, REQUEST_LINE));
}

#[test]
fn first_retention_needs_prune() {
    let cluster = Cluster::start();
    let dir = cluster.dir();
    export(&cluster, "p");
    edit(dir, "p/retention.yml", "archive_days: 30", "archive_days: 90");

    let refusal = try_run(dir, &["policy", "apply", "p"]).unwrap_err();
    assert!(refusal.contains("first cluster-wide retention"), "{refusal}");

    cluster.run("policy apply p --prune");
    edit(dir, "p/retention.yml", "archive_days: 90", "archive_days: 120");
    assert!(cluster.run("policy apply p").contains("applied 1 change"));
}

#[test]
fn encoded_request_line_and_body_are_hidden() {
    let cluster = Cluster::start();
    let dir = cluster.dir();
    populate(&cluster);
    export(&cluster, "p");
    // `POST /hunter2 HTTP/1.1`
    let encoded = "UE9TVCAvaHVudGVyMiBIVFRQLzEuMQ==";
    let placeholder = format!("${{{}}}", variable(dir, "p/playbooks/page.json"));
    let both = format!(r#"POST / HTTP/1.1", "content": "hunter2", "command_b64": "{encoded}"#);
    edit(dir, "p/playbooks/page.json", &placeholder, &both);
    cluster.run("policy apply p");

    let exported = export(&cluster, "again");

    assert!(exported.contains("command_b64") && !exported.contains(encoded), "{exported}");
    assert!(!exported.contains("hunter2"), "{exported}");
}
