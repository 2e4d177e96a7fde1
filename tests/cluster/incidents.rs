//! Tests of incidents as records, through the API and the CLI, on a cluster and on a local store.

use crate::support::cluster::Cluster;
use crate::support::command::{run, text};
use crate::support::http::http_request;
use crate::support::nodes::NODE_NAMES;
use crate::support::queries::{items, key};
use crate::support::scenarios::incidents::{
    Cli, RELEASED_ID, check_merging, check_splitting, check_triage, ids, string, write_attack,
};
use serde_json::{Value, json};
use std::collections::BTreeSet;

#[test]
fn cli_triages_and_merges_in_a_cluster() {
    let cluster = Cluster::start();
    let (dir, cli) = (cluster.dir(), Cli::on_node(&cluster, 1));
    cluster.run("access invite ann --role analyst");
    // If the filing node saw a closing before it had filed the other findings, it would open a
    // second incident.
    let attack = |host: &str, hour| {
        cluster.settle();
        cluster.run(&format!("send {}", write_attack(dir, host, hour)));
        cluster.settle();
    };
    let id = check_triage(&cli, &attack);
    check_merging(&cli, &attack, &id);
    check_splitting(&cli, &id);

    let finding = string(&cli.incident_on("ws1", 3)["findings"][0]);
    for (command, id) in [("incidents", &id), ("findings", &finding)] {
        let assigned = run(dir, &[command, "set", id, "--assignee", "night shift"]);
        assert!(assigned.status.success(), "{assigned:?}");
        assert!(text(&assigned.stderr).contains("is not a user"), "{assigned:?}");
    }
    // A handover replaces only the assignments that its node has seen.
    cluster.settle();
    let incident = cli.change(&format!("set {id} --assignee operator"));
    assert_eq!(incident["assignees"], json!(["operator"]));

    cluster.settle();
    for node in [0, 2] {
        assert_eq!(
            cluster.get(node, "/api/v1/incidents?status=all"),
            cli.json("list --status all")
        );
        assert_eq!(
            cluster.get(node, &format!("/api/v1/incidents/{id}")),
            cli.json(&format!("show {id}"))
        );
    }
    assert_eq!(ids(&cluster.json("incidents list --output json")), ids(&cli.json("list")));
    let audit = cluster.run("audit");
    assert!(audit.contains(&id) && !audit.contains("isolated"), "{audit}");
}

/// Starts a cluster with an incident on `ws1`, and returns its path once every node has it.
fn cluster_with_incident() -> (Cluster, String) {
    let cluster = Cluster::start();
    cluster.attack("ws1");
    let ids =
        [0, 1, 2].map(|node| string(&Cli::on_node(&cluster, node).incident_on("ws1", 1)["id"]));
    assert!(ids.iter().all(|id| *id == ids[0]), "{ids:?}");
    (cluster, format!("/api/v1/incidents/{}", ids[0]))
}

#[test]
fn api_triages_only_the_findings_that_were_shown() {
    let (cluster, path) = cluster_with_incident();
    let patch = |body: Value| cluster.request(0, &format!("PATCH {path}"), &body);
    let seen = cluster.get(0, &path)["findings"].take();
    cluster.run(&format!("send {}", write_attack(cluster.dir(), "ws1", 6)));
    Cli::on_node(&cluster, 0).incident_on("ws1", 2);
    let (status, partly) = patch(json!({ "status": "closed", "findings": seen }));
    assert_eq!(
        (status, &partly["status"], &partly["closed_findings"]),
        (200, &json!("open"), &seen)
    );
    let closed = patch(json!({ "status": "closed", "reason": "expected", "contained": true })).1;
    assert!(closed["closing_reason"] == "expected" && closed["contained_at"].is_object());
    assert_eq!(cluster.get(0, "/api/v1/incidents"), json!([]));
    assert_eq!(patch(json!({ "status": "open" })).1["status"], "open");
    for invalid in [json!({}), json!({ "reason": "expected" }), json!({ "comment": "x" })] {
        assert_eq!(patch(invalid.clone()).0, 422, "{invalid}");
    }
    for (path, expected) in [("?status=new", 400), ("/nonsense", 400), ("/inc-000000000000", 404)] {
        let request = format!("GET /api/v1/incidents{path}");
        assert_eq!(cluster.request(0, &request, &Value::Null).0, expected, "{path}");
    }

    cluster.attack("ws2");
    let other = string(&Cli::on_node(&cluster, 0).incident_on("ws2", 1)["id"]);
    let list =
        http_request(cluster.port, "GET /api/v1/incidents?limit=1", &cluster.auth, &Value::Null);
    let (_, head, page) = list.unwrap();
    assert!(head.contains("x-total-count: 2") && items(&page).count() == 1, "{head}");
    let merged = cluster.request(0, &format!("POST {path}/aliases"), &json!({ "id": other }));
    assert_eq!((merged.0, &merged.1["aliases"]), (200, &json!([other])));
    cluster.settle();
    for id in [&other, RELEASED_ID] {
        let path = format!("/api/v1/incidents/{id}");
        assert_eq!(cluster.get(2, &path)["id"], merged.1["id"]);
    }
    let separated = cluster.request(2, &format!("DELETE {path}/aliases/{other}"), &Value::Null);
    assert_eq!((separated.0, &separated.1["aliases"]), (200, &json!([])));

    let (_, whole) = cluster.request(2, &format!("POST {path}/aliases"), &json!({ "id": other }));
    let selection = json!({ "findings": [whole["findings"][0]] });
    let (status, new) = cluster.request(2, &format!("POST {path}/splits"), &selection);
    assert_eq!((status, &new["findings"]), (201, &selection["findings"]), "{new}");
    cluster.settle();
    let elsewhere = cluster.get(0, &format!("/api/v1/incidents/{}", string(&new["id"])));
    assert_eq!(elsewhere["findings"], selection["findings"]);
}

#[test]
fn api_refuses_only_disabled_assignees() {
    let (cluster, path) = cluster_with_incident();
    let finding = string(&cluster.get(0, &path)["findings"][0]);
    let invite = |name: &str| {
        let user = json!({ "name": name, "role": "analyst" });
        string(&cluster.request(0, "POST /api/v1/links", &user).1["link"])
    };
    invite("invited");
    for name in ["ann", "gone"] {
        let link = json!({ "link": invite(name).split_once('#').unwrap().1 });
        cluster.settle();
        let session = http_request(cluster.port, "POST /api/v1/sessions", "X: 1", &link);
        assert_eq!(session.unwrap().0, 201);
    }
    let disabled = json!({ "role": "analyst", "locked": true });
    assert_eq!(cluster.request(0, "PUT /api/v1/people/gone", &disabled).0, 204);
    let assign = |name: &str| {
        let change = json!({ "assignee": name });
        let many = json!({ "ids": [finding], "change": change });
        [
            cluster.request(0, &format!("PATCH {path}"), &change).0,
            cluster.request(0, &format!("PATCH /api/v1/findings/{finding}"), &change).0,
            cluster.request(0, "POST /api/v1/findings/changes", &many).0,
        ]
    };
    for (name, status) in [("nobody", 200), ("gone", 422), ("invited", 200), ("ann", 200)] {
        assert_eq!(assign(name), [status; 3], "{name}");
    }
    assert_eq!(cluster.get(0, "/api/v1/incidents?assignee=ann")[0]["assignees"][0], "ann");
    assert_eq!(cluster.get(0, "/api/v1/incidents?assignee="), json!([]));

    // An operator has no account. Their assignment can be restated, as an undo does.
    let id = path.rsplit('/').next().unwrap();
    cluster.run(&format!("findings set {finding} --assignee operator --node eu-1"));
    cluster.run(&format!("incidents set {id} --assignee operator --node eu-1"));
    assert_eq!(assign("operator"), [200; 3]);
    let cleared = cluster.request(0, &format!("PATCH {path}"), &json!({ "assignee": null }));
    assert_eq!(cleared.1["assignees"], json!([]));
}

#[test]
fn comments_survive_the_loss_of_all_nodes() {
    let (cluster, path) = cluster_with_incident();
    let (analyst, viewer) = (key(cluster.dir(), "analyst"), key(cluster.dir(), "viewer"));
    let nodes = &cluster.nodes;
    let send = |auth: &str, line: &str, text: Option<&str>| {
        let body = text.map_or(Value::Null, |text| json!({ "text": text }));
        let (status, _, body) = http_request(cluster.port + 1, line, auth, &body).unwrap();
        (status, body)
    };
    let post = format!("POST {path}/comments");
    let comment = |auth: &str, text: &str| {
        let (status, body) = send(auth, &post, Some(text));
        assert_eq!(status, 201, "{body}");
        format!("{path}/comments/{}", string(&body["id"]))
    };
    let (own, mistake) = (comment(&cluster.auth, "first"), comment(&analyst, "hunter2"));
    assert_eq!(send(&viewer, &post, Some("no")).0, 403);
    assert_eq!(send(&analyst, &post, Some(" ")).0, 422);
    assert_eq!(send(&analyst, &format!("PUT {own}"), Some("forged")).0, 403);
    assert_eq!(send(&analyst, &format!("DELETE {own}"), None).0, 403);
    assert_eq!(send(&cluster.auth, &format!("PUT {own}"), Some("corrected")).0, 200);
    assert_eq!(send(&cluster.auth, &format!("DELETE {mistake}"), None).0, 204);
    comment(&analyst, "last");

    NODE_NAMES.iter().rev().for_each(|name| nodes.kill(name));
    NODE_NAMES.iter().for_each(|name| nodes.start(name));
    let expected = json!([["admin", "corrected"], ["analyst", null], ["analyst", "last"]]);
    cluster.settle_all();
    for node in 0..3 {
        let incident = cluster.get(node, &path);
        let comments = items(&incident["history"]).filter(|it| it["kind"] == "comment");
        let comments: Value = comments.map(|it| json!([it["author"], it["text"]])).collect();
        assert_eq!(comments, expected, "node {node}");
    }
    let audit = cluster.run("audit --output json");
    assert!(audit.contains("/comments") && !audit.contains("hunter2"), "{audit}");
}

#[test]
fn simultaneous_intrusions_are_separate_critical_incidents() {
    const INTRUSIONS: usize = 26;
    let cluster = Cluster::start();
    let campaigns = " --campaign intrusion".repeat(INTRUSIONS);
    let size = "--duration 3h --hosts 200 --users 150 --rate 0.01";
    cluster.run(&format!("generate --out logs --format windows {size}{campaigns}"));
    let critical = |all: &Value| -> Value {
        let workstations = items(all).filter(|it| string(&it["entity"]).starts_with("ws"));
        workstations.filter(|it| it["severity"] == "Critical").cloned().collect()
    };
    let reported = critical(&cluster.json("detect --output json --state state logs")["incidents"]);
    let workstations = |incident: &Value| {
        let names = items(&incident["parties"]).map(|party| string(&party["name"]));
        names.filter(|name| name.starts_with("ws")).collect::<Vec<_>>()
    };
    let hosts: BTreeSet<String> = items(&reported).flat_map(workstations).collect();
    assert_eq!(hosts.len(), INTRUSIONS, "{hosts:?}");
    // Intruders share an incident only if they have gone on to damage the same server.
    for incident in items(&reported).filter(|incident| workstations(incident).len() > 1) {
        assert_eq!((workstations(incident).len(), &incident["class"]), (2, &json!("impact")));
    }
    let local = Cli { dir: cluster.dir(), place: ["--state", "state"] };
    assert_eq!(ids(&critical(&local.json("list"))), ids(&reported));

    cluster.run("send logs");
    cluster.settle();
    let all = [0, 1, 2].map(|node| ids(&critical(&cluster.get(node, "/api/v1/incidents"))));
    assert!(
        all[0].len() == ids(&reported).len() && all.iter().all(|ids| *ids == all[0]),
        "{all:?}"
    );
}
