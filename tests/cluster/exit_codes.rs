//! Tests that administrative commands exit with 0 only if they have done all that was asked.

use crate::os::thread::sleep;
use crate::support::cluster::Cluster;
use crate::support::command::{run, text};
use crate::support::mock::MockService;
use crate::support::nodes::Layout;
use crate::support::queries::{findings, incident_id, items};
use serde_json::{Value, json};
use std::fs;
use std::time::Duration;
use vault::signing::SigningKey;

const FAILED: i32 = 1;
const INCOMPLETE: i32 = 5;

/// Runs each command, and asserts its exit code and a part of its output. Reports all mismatches.
#[track_caller]
fn assert_results(cluster: &Cluster, cases: &[(&str, i32, &str)]) {
    let mut mismatches = String::new();
    for (line, code, expected) in cases {
        let output = run(cluster.dir(), &line.split(' ').collect::<Vec<_>>());
        let printed = text(&output.stdout) + &text(&output.stderr);
        if output.status.code() != Some(*code) || !printed.contains(expected) {
            mismatches += &format!("\n{line}: {:?}\n{printed}", output.status.code());
        }
    }
    assert!(mismatches.is_empty(), "{mismatches}");
}

/// Activates a playbook whose action, and undo if it has one, post to these paths of `firewall`.
fn add_playbook(
    cluster: &Cluster,
    firewall: &MockService,
    name: &str,
    paths: (&str, Option<&str>),
) {
    let post = |path| json!({ "type": "http-api", "command": format!("POST {path} HTTP/1.1") });
    let (action, undo) = paths;
    cluster.add_playbook(name, 0.9, &post(action), firewall);
    let Some(undo) = undo else { return };

    let path = cluster.dir().join("playbook.json");
    let mut playbook: Value = serde_json::from_slice(&fs::read(&path).unwrap()).unwrap();
    let mut steps = playbook["workflow"].as_object_mut().unwrap().values_mut();
    steps.find(|step| step["type"] == "action").unwrap()["step_extensions"] = json!({
        "extension-definition--79df7a37-4a48-4824-8baa-5382a5415bc2": { "undo": post(undo) },
    });
    playbook["modified"] = json!("2026-01-06T08:00:00.000Z");
    fs::write(&path, playbook.to_string()).unwrap();
    cluster.run("playbook publish playbook.json");
    cluster.run(&format!("playbook activate {name} 2"));
    cluster.settle();
}

#[test]
fn response_that_failed_or_is_pending_does_not_exit_with_0() {
    let cluster = Cluster::start();
    let firewall = MockService::http(|_, head, _| {
        (if head.starts_with("POST /refuse") { 403 } else { 200 }, String::new())
    });
    fs::write(cluster.dir().join("response.toml"), "").unwrap();
    cluster.run("respond setup response.toml");
    add_playbook(&cluster, &firewall, "works", ("/block", Some("/unblock")));
    add_playbook(&cluster, &firewall, "refused", ("/refuse", None));
    add_playbook(&cluster, &firewall, "sticks", ("/block", Some("/refuse")));
    add_playbook(&cluster, &firewall, "final", ("/block", None));
    let command_for = |verb: &str, run: &str| {
        let started = cluster.json(&format!("respond run {run} --output json"));
        cluster.settle();
        format!("respond {verb} {}", started["run"].as_str().unwrap())
    };

    assert_results(
        &cluster,
        &[
            ("respond run works", 0, "the run succeeded"),
            ("respond run works --output json", 0, "\"status\": \"succeeded\""),
            ("respond run refused", FAILED, "the run failed"),
            (
                "respond run refused --output json --allow-incomplete",
                FAILED,
                "\"status\": \"failed\"",
            ),
            ("respond run works --approval", INCOMPLETE, "waiting for an answer"),
            ("respond run works --approval --output json", INCOMPLETE, "\"status\": \"pending\""),
            ("respond run works --approval --allow-incomplete", 0, "waiting for an answer"),
            (&command_for("approve", "works --approval"), 0, "the run succeeded"),
            (&command_for("approve", "refused --approval"), FAILED, "the run failed"),
            (&command_for("undo", "works"), 0, "actions were undone"),
            (&command_for("undo", "works --approval"), 0, "the run was stopped"),
            (&command_for("undo", "sticks"), FAILED, "could not be undone"),
            (&(command_for("undo", "sticks") + " --output json"), FAILED, "\"status\": \"failed\""),
            (&command_for("undo", "final"), FAILED, "be undone"),
            ("respond stop-all", 0, ""),
            ("respond run works", INCOMPLETE, "on hold"),
        ],
    );
}

#[test]
fn replacement_of_something_else_needs_confirmation() {
    let cluster = Cluster::start();
    let service = MockService::http(|_, head, _| {
        (if head.starts_with("GET /list") { 200 } else { 403 }, "203.0.113.9\n".into())
    });
    let url = format!("http://{}", service.address);
    let by_name = url.replace("127.0.0.1", "localhost");
    let okta = format!("[site.actuators.people]\ntype = 'okta'\nurl = '{url}'\ntoken = 't'");
    fs::write(cluster.dir().join("okta.toml"), okta).unwrap();
    fs::write(cluster.dir().join("empty.toml"), "").unwrap();
    let channel = |rest: &str| format!("notify add soc {rest} --internal");
    let feed = |rest: &str| format!("subscriptions add indicators feed {rest} --internal");
    let collector =
        |rest: &str| format!("collectors add okta --name idp --token t --internal {rest}");

    assert_results(
        &cluster,
        &[
            ("respond setup okta.toml", INCOMPLETE, "not ready: people"),
            ("respond setup okta.toml --allow-incomplete", 0, "saved for all nodes"),
            ("respond setup empty.toml", FAILED, "the cluster has: people"),
            ("respond check", FAILED, "not ready: people"),
            ("respond setup empty.toml --replace", 0, "saved for all nodes"),
            ("respond check", 0, "no integrations"),
            (&channel(&format!("slack {url}/old")), 0, "added channel soc"),
            (&channel(&format!("slack {url}/new")), 0, "updated channel soc"),
            (&channel(&format!("webhook {url}")), FAILED, "already exists, as slack"),
            (&channel(&format!("slack {by_name}")), FAILED, "already exists, as slack"),
            ("notify list", 0, "slack at 127.0.0.1"),
            (&channel(&format!("webhook {url} --replace")), 0, "updated channel soc"),
            (&feed(&format!("{url}/list")), 0, "from 127.0.0.1"),
            (&feed(&format!("{by_name}/list")), FAILED, "downloads from 127.0.0.1"),
            (&feed(&format!("{by_name}/list --replace")), 0, "from localhost"),
            // The service refuses the token, so the collectors are saved but fail their test.
            (&collector(&format!("--url {url}")), FAILED, "saved collector idp"),
            (&collector(&format!("--url {by_name}")), FAILED, "already reads okta"),
            (&collector(&format!("--url {by_name} --replace")), FAILED, "saved collector idp"),
        ],
    );
}

#[test]
fn misspelled_name_is_refused() {
    let cluster = Cluster::start_in(Layout::one_region(1), |_| {});
    cluster.attack("pc1");
    let incident = incident_id(&cluster, "pc1");
    let key = SigningKey::parse(&vault::generate_key()).unwrap().sign(&[0; 32]).signer;

    assert_results(
        &cluster,
        &[
            ("cluster flag backgroud-quiet never", FAILED, "background-quiet"),
            ("cluster flag backgroud-quiet --unset", FAILED, "has no flag"),
            ("cluster flag backgroud-quiet", FAILED, ""),
            ("cluster flag background-quiet never", 0, "done"),
            ("cluster flag maintenance eu --allow-unknown", 0, "done"),
            ("cluster flag maintenance --unset", 0, "done"),
            ("cluster bar ann", FAILED, "--operator"),
            ("cluster bar eu-9 --allow-unknown", 0, "done"),
            ("cluster unbar eu9", FAILED, "not on the deny list"),
            ("cluster ml on --region ue", FAILED, "region ue not found"),
            ("notify log sco", FAILED, "sco not found"),
            (&format!("incidents tag {incident} --remove pentets"), FAILED, "pentets not found"),
            (&format!("bundle trust {key} --remove"), FAILED, "is not trusted"),
            ("bundle inspect --state nowhere", FAILED, "not a directory"),
        ],
    );
}

#[test]
fn result_without_a_node_is_incomplete() {
    let cluster = Cluster::start();
    cluster.attack("pc1");
    let incident = incident_id(&cluster, "pc1");
    let finding = findings(cluster.dir(), &[])[0]["id"].as_str().unwrap().to_owned();
    fs::write(cluster.dir().join("response.toml"), "").unwrap();
    cluster.run("respond setup response.toml");
    cluster.nodes.kill("ap-1");
    cluster.settle();

    let commands = [
        "notify list",
        "notify log",
        "collectors list",
        "tenants list",
        "learning inspect",
        "respond check",
        "cluster log-level",
        "vault status",
        "privacy status",
        "privacy retention",
        "privacy export pc1",
        "archive export --out segments",
        "evidence --controls soc2",
        &format!("findings show {finding}"),
        &format!("incidents show {incident}"),
    ];
    assert_results(&cluster, &commands.map(|line| (line, INCOMPLETE, "ap-1")));
    for line in commands {
        cluster.run(&format!("{line} --allow-incomplete"));
    }
}

#[test]
fn privacy_commands_name_what_they_leave_out() {
    let cluster = Cluster::start_in(Layout::one_region(1), |_| {});
    cluster.attack("pc1");
    cluster.run("privacy erase mallory --yes");
    let saved = cluster.json("privacy list --output json");
    fs::write(cluster.dir().join("erasures.json"), saved.to_string()).unwrap();
    cluster.run("privacy export pc1");

    cluster.run("tenants add acme");
    cluster.nodes.kill("eu-1");
    fs::write(cluster.nodes.data("eu-1").join("archive/gaps.json"), "damaged").unwrap();
    cluster.nodes.start("eu-1");
    cluster.settle_all();

    assert_results(
        &cluster,
        &[
            ("privacy export pc1", INCOMPLETE, "not exported: eu-1"),
            ("privacy export pc1 --allow-incomplete", 0, "\"kind\":\"gap\""),
            ("privacy apply erasures.json", INCOMPLETE, "does not cover tenant acme"),
        ],
    );
}

#[test]
fn json_list_has_all_findings() {
    let cluster = Cluster::start_in(Layout::one_region(1), |_| {});
    for host in 0..51 {
        cluster.attack(&format!("pc{host}"));
    }
    cluster.settle();

    let listed = cluster.json("findings list --output json");

    assert_eq!(items(&listed["threats"]).count(), 51);
}

#[test]
fn audit_entries_that_have_left_the_control_log_are_incomplete() {
    let cluster = Cluster::start_in(Layout::one_region(1), |_| {});
    while cluster.get(0, "/api/v1/audit?after=9999")["count"].as_u64() < Some(1_030) {
        // A refused request has two entries.
        for _ in 0..40 {
            cluster.request(0, "DELETE /api/v1/keys/none", &Value::Null);
        }
        sleep(Duration::from_secs(2));
    }

    assert_results(
        &cluster,
        &[
            ("audit --after 1 --output json", INCOMPLETE, "entries 2 to "),
            ("audit --after 1000", 0, ""),
            ("audit", 0, ""),
        ],
    );
}

#[test]
fn change_does_not_go_to_the_local_state_while_the_cluster_is_down() {
    let cluster = Cluster::start_in(Layout::one_region(1), |_| {});
    fs::write(cluster.dir().join("hosts.csv"), "host,owner\nweb1,ann\n").unwrap();
    cluster.nodes.kill("eu-1");

    assert_results(
        &cluster,
        &[
            ("context add hosts hosts.csv", FAILED, "--state"),
            ("exceptions add --host 10.9.9.9 --reason scanner", FAILED, "--state"),
            ("context add hosts hosts.csv --state", 0, "applied to the local state"),
        ],
    );
}
