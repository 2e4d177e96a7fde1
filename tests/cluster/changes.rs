//! Tests of the outcomes of changes: concurrent triage, timeouts, and the limits and secrets of
//! playbook runs.

use crate::os::tempdir;
use crate::os::thread;
use crate::support::command::{output, run, text};
use crate::support::http::{http_request, loss_count, metrics, value};
use crate::support::nodes::{Layout, NodeProcesses};
use crate::support::ports::reserve_ports;
use crate::support::queries::{key, leader, warnings};
use crate::support::wait::{settle, until};
use serde_json::{Value, json};
use std::path::Path;

#[test]
fn exactly_one_conditional_change_wins_across_nodes() {
    let temp = tempdir();
    let (dir, port) = (temp.path(), reserve_ports());
    let _nodes = NodeProcesses::launch(dir, port, Layout::THREE_REGIONS);
    for user in 0..6 {
        output(dir, &["access", "invite", &format!("user-{user}"), "--role", "analyst"]);
    }
    let auth = key(dir, "analyst");
    let line = |n| {
        format!(
            "Jan 10 10:00:{:02} a sshd[{n}]: Failed password for root from 10.7.0.1 port 4 ssh2\n",
            n / 2
        )
    };
    std::fs::write(dir.join("auth.log"), (0..100).map(line).collect::<String>()).unwrap();
    output(dir, &["send", "auth.log"]);
    let get = |node, path: &str| http_request(node, &format!("GET {path}"), &auth, &Value::Null);
    settle(dir);
    let page = get(port, "/api/v1/findings").unwrap().2;
    let path = format!("/api/v1/findings/{}", page["threats"][0]["id"].as_str().unwrap());
    let tag = |node| Some(get(node, &path)?.1.split("etag: ").nth(1)?.lines().next()?.to_owned());
    for round in 0..5 {
        settle(dir);
        let tag = tag(port).unwrap();
        let (request, headers) = (format!("PATCH {path}"), format!("{auth}\r\nIf-Match: {tag}"));
        let assign = |node| {
            let change = json!({ "assignee": format!("user-{}", round % 2 * 3 + node - port) });
            http_request(node, &request, &headers, &change).unwrap().0
        };
        let mut statuses = thread::scope(|scope| {
            [0, 1, 2].map(|n| scope.spawn(move || assign(port + n))).map(|it| it.join().unwrap())
        });
        statuses.sort_unstable();
        assert_eq!(statuses, [200, 412, 412], "round {round}");
    }
}

/// Writes `hook.json`, a playbook that posts to a secret path at a closed port of this machine.
fn write_playbook(dir: &Path, port: u16) {
    let id = |kind| format!("{kind}--0b7f0c56-5a0c-4d0e-8c3d-1a2b3c4d5e6f");
    let sample = output(dir, &["playbook", "sample", "block-address"]);
    let mut playbook: Value = serde_json::from_str(&sample).unwrap();
    playbook["name"] = json!("hook");
    playbook.as_object_mut().unwrap().remove("playbook_variables");
    playbook["workflow_start"] = json!(id("start"));
    playbook["workflow"] = json!({
        id("start"): { "type": "start", "on_completion": id("action") },
        id("action"): {
            "type": "action",
            "commands": [{ "type": "http-api", "command": "POST /services/SECRET HTTP/1.1" }],
            "agent": id("http-api"),
            "on_completion": id("end"),
        },
        id("end"): { "type": "end" },
    });
    let address = json!({ "url": [format!("http://127.0.0.1:{port}")] });
    playbook["agent_definitions"] =
        json!({ id("http-api"): { "type": "http-api", "name": "chat", "address": address } });
    std::fs::write(dir.join("hook.json"), playbook.to_string()).unwrap();
}

#[test]
fn change_that_times_out_has_an_unknown_outcome() {
    let temp = tempdir();
    let (dir, port) = (&temp.path().canonicalize().unwrap(), reserve_ports());
    let nodes = NodeProcesses::launch(dir, port, Layout::THREE_REGIONS);
    write_playbook(dir, port);
    std::fs::write(dir.join("list.txt"), "203.0.113.9\n").unwrap();
    let leader = leader(dir).unwrap();
    for name in ["eu-1", "us-1", "ap-1"].into_iter().filter(|name| *name != leader) {
        nodes.kill(name);
    }
    // The commands run together, so that all reach the leader before it notices the failures.
    thread::scope(|scope| {
        for command in [
            "playbook publish hook.json",
            "indicators add feed list.txt --cluster watchfire-cluster/operator.toml",
            "access key late --role viewer",
            "cluster flag background-quiet never",
        ] {
            scope.spawn(move || {
                let error = text(&run(dir, &command.split(' ').collect::<Vec<_>>()).stderr);
                let is_unknown = error.contains("outcome unknown") && !error.contains("refused:");
                assert!(is_unknown, "{command}: {error}");
            });
        }
    });
}

#[test]
fn waiting_runs_hide_secrets_and_leave_room_for_urgent_ones() {
    let temp = tempdir();
    let (dir, port) = (temp.path(), reserve_ports());
    let _nodes = NodeProcesses::launch(dir, port, Layout::one_region(1));
    // The single node leaves the second reserved port unused.
    write_playbook(dir, port + 1);
    let setup = output(dir, &["respond", "setup", "--example"]);
    std::fs::write(
        dir.join("response.toml"),
        setup.replace("operators = []", "operators = [\"192.0.2.1\"]"),
    )
    .unwrap();
    output(dir, &["respond", "setup", "response.toml", "--allow-incomplete"]);
    output(dir, &["playbook", "publish", "hook.json"]);
    output(dir, &["playbook", "activate", "hook", "1"]);
    let (responder, viewer) = (key(dir, "responder"), key(dir, "viewer"));
    let start = |id: &str, approval: bool| {
        let body = json!({ "id": id, "playbook": "hook", "approval": approval });
        let response = || http_request(port, "POST /api/v1/responses", &responder, &body);
        until("the request is not rate-limited", || {
            response().filter(|(status, ..)| *status != 429)
        })
    };
    assert!(start("run-0", true).0 < 300);
    let details = http_request(port, "GET /api/v1/responses/run-0", &viewer, &Value::Null)
        .unwrap()
        .2
        .to_string();
    assert!(details.contains("POST http://127.0.0.1") && !details.contains("SECRET"), "{details}");

    for number in 1..192 {
        assert!(start(&format!("run-{number}"), true).0 < 300);
    }
    let (status, _, refusal) = start("one-too-many", true);
    assert!(status >= 400 && refusal.to_string().contains("respond list"), "{refusal}");
    let exported = metrics(port, &viewer);
    assert_eq!(value(&exported, "watchfire_runs_unfinished"), Some(192.0));
    assert_eq!(value(&exported, "watchfire_api_keys"), Some(2.0));
    assert_eq!(loss_count(&exported, "command_over_limit"), Some(1.0));
    assert!(warnings(dir).contains("192 playbook runs are unfinished (limit 256)"));
    assert!(start("urgent", false).0 < 300);
}
