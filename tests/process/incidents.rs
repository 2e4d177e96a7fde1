//! Tests of incidents as records, through the API and the CLI, on a cluster and on a local store.

use crate::api::http_request;
use crate::cluster::{run, text, until};
use crate::fixtures::{Cluster, items, log_cleared};
use crate::limits::key;
use crate::nodes::NODE_NAMES;
use serde_json::{Value, json};
use std::cell::Cell;
use std::collections::BTreeSet;
use std::path::Path;

/// The ID that release 0.1.0 gave to every incident on `ws1`.
const RELEASED_ID: &str = "inc-f493136c1172";

/// Runs `watchfire incidents` on one node or one local store.
struct Cli<'a> {
    dir: &'a Path,
    place: [&'a str; 2],
}

impl<'a> Cli<'a> {
    fn on_node(cluster: &'a Cluster, node: usize) -> Self {
        Self { dir: cluster.dir(), place: ["--node", NODE_NAMES[node]] }
    }

    /// Returns the standard output, or the error. The arguments are separated by spaces.
    fn try_run(&self, arguments: &str) -> Result<String, String> {
        let all = ["incidents"].into_iter().chain(arguments.split(' ')).chain(self.place);
        let output = run(self.dir, &all.collect::<Vec<_>>());
        if output.status.success() { Ok(text(&output.stdout)) } else { Err(text(&output.stderr)) }
    }

    fn json(&self, arguments: &str) -> Value {
        serde_json::from_str(&self.try_run(&format!("{arguments} --output json")).unwrap()).unwrap()
    }

    /// Makes a change and returns the incident.
    fn change(&self, arguments: &str) -> Value {
        self.json(arguments)["incident"].take()
    }

    /// Waits until the incident on `host` has this many open findings.
    fn wait_for(&self, host: &str, findings: usize) -> Value {
        until(&format!("{host} has {findings} findings"), || {
            let is_wanted =
                |it: &&Value| it["entity"] == host && items(&it["findings"]).count() == findings;
            items(&self.json("list")).find(is_wanted).cloned()
        })
    }

    fn assert_refused(&self, arguments: &str, expected: &str) {
        let error = self.try_run(arguments).unwrap_err();
        assert!(error.contains(expected), "{arguments}: {error}");
    }
}

fn string(value: &Value) -> String {
    value.as_str().unwrap_or_else(|| panic!("{value} is not a string")).to_owned()
}

fn ids(incidents: &Value) -> BTreeSet<String> {
    items(incidents).map(|it| string(&it["id"])).collect()
}

/// Writes a log that causes a finding on `host` in `hour`, and returns its file name.
fn write_attack(dir: &Path, host: &str, hour: u32) -> String {
    let name = format!("{host}-{hour}.json");
    let record = log_cleared(host, &format!("2026-12-22T{hour:02}:00:00Z"));
    std::fs::write(dir.join(&name), format!("{record}\n")).unwrap();
    name
}

/// Takes an incident from its first finding to closing and reopening. Returns its ID.
fn check_triage(cli: &Cli<'_>, attack: &dyn Fn(&str, u32)) -> String {
    attack("ws1", 5);
    let first = cli.wait_for("ws1", 1);
    let (id, seen) = (string(&first["id"]), string(&first["findings"][0]));
    assert!(first["status"] == "open" && first["acknowledged_at"].is_null(), "{first}");
    assert_eq!(cli.json(&format!("show {RELEASED_ID}"))["id"], id);

    cli.json(&format!("set {id} --status closed --plan"));
    let taken = cli.change(&format!("set {id} --status in-progress --assignee ann --contained"));
    assert_eq!((&taken["status"], &taken["assignees"]), (&json!("in-progress"), &json!(["ann"])));
    assert!(taken["acknowledged_at"].is_object() && taken["contained_at"].is_object(), "{taken}");
    assert_eq!(ids(&cli.json("list --assignee ann")), [id.clone()].into());
    assert_eq!(cli.json("list --unassigned"), json!([]));
    let comment = string(&cli.json(&format!("comment {id} isolated"))["comment"]);
    cli.json(&format!("comment {id} reimaged\u{1b}[2J --edit {comment}"));

    // Neither a later nor an earlier finding changes the ID.
    attack("ws1", 6);
    attack("ws1", 4);
    assert_eq!(cli.wait_for("ws1", 3)["id"], id);
    let partly = cli.change(&format!("set {id} --status closed --finding {seen}"));
    assert_eq!((&partly["status"], &partly["closed_findings"]), (&json!("open"), &json!([seen])));

    cli.assert_refused(&format!("set {id} --status open --reason expected"), "status closed");
    let closed = cli.change(&format!("set {id} --status closed --reason false-positive"));
    assert!(closed["closing_reason"] == "false_positive" && closed["closed_at"].is_object());
    assert_eq!(cli.json("list"), json!([]));
    assert_eq!(ids(&cli.json("list --status closed")), [id.clone()].into());
    let reopened = cli.change(&format!("set {id} --status open"));
    assert!(reopened["status"] == "open" && reopened["closing_reason"].is_null(), "{reopened}");
    assert_eq!((items(&reopened["findings"]).count(), &reopened["comment_count"]), (3, &json!(1)));

    let shown = cli.try_run(&format!("show {id}")).unwrap();
    for expected in ["assigned it to ann", "| reimaged␛[2J", "as false positive", "reopened 3"] {
        assert!(shown.contains(expected), "{expected}: {shown}");
    }
    id
}

/// Merges a second incident into `id` and separates it again, then lets an attack recur.
fn check_merging(cli: &Cli<'_>, attack: &dyn Fn(&str, u32), id: &str) {
    attack("ws2", 7);
    let other = string(&cli.wait_for("ws2", 1)["id"]);
    cli.json(&format!("comment {other} second"));
    let merged = cli.change(&format!("merge {other} {id}"));
    assert_eq!((&merged["id"], &merged["aliases"]), (&json!(id), &json!([other])));
    assert_eq!((items(&merged["findings"]).count(), &merged["comment_count"]), (4, &json!(2)));
    assert_eq!(ids(&cli.json("list")), [id.to_owned()].into());
    assert_eq!(cli.json(&format!("show {other}"))["id"], id);
    cli.assert_refused(&format!("merge {id} {other}"), "already part of this incident");

    cli.json(&format!("unmerge {id} {other}"));
    let separate = cli.wait_for("ws2", 1);
    assert_eq!((&separate["id"], &separate["comment_count"]), (&json!(other), &json!(1)));

    cli.json(&format!("set {other} --status closed --reason true-positive"));
    attack("ws2", 9);
    assert_eq!(cli.wait_for("ws2", 1)["previous"], other);
    assert_eq!(cli.json(&format!("show {other}"))["status"], "closed");
    cli.assert_refused("show inc-000000000000", "not found");
}

#[test]
fn cli_triages_and_merges_in_a_cluster() {
    let cluster = Cluster::start();
    let (dir, cli) = (cluster.dir(), Cli::on_node(&cluster, 1));
    cluster.run("access invite ann --role analyst");
    // Reading makes the filing node file. If it lacked a record, or saw a closing before it had
    // filed the other findings, it would open a second incident, and so add an alias.
    let wait_for_all_nodes = |findings: usize| {
        until("all nodes have filed the findings", || {
            let all = [0, 1, 2].map(|node| cluster.get(node, "/api/v1/incidents?status=all"));
            let count =
                |it: &Value| items(&it["findings"]).chain(items(&it["closed_findings"])).count();
            let is_complete = items(&all[0]).map(count).sum::<usize>() == findings;
            (is_complete && all.iter().all(|it| *it == all[0])).then_some(())
        });
    };
    let sent = Cell::new(0);
    let attack = |host: &str, hour| {
        wait_for_all_nodes(sent.get());
        cluster.run(&format!("send {}", write_attack(dir, host, hour)));
        sent.set(sent.get() + 1);
        wait_for_all_nodes(sent.get());
    };
    let id = check_triage(&cli, &attack);
    check_merging(&cli, &attack, &id);

    cli.assert_refused(&format!("set {id} --assignee nobody"), "\"nobody\" is not a user");
    let finding = string(&cli.wait_for("ws1", 3)["findings"][0]);
    let refused = run(dir, &["findings", "set", &finding, "--assignee", "nobody"]);
    assert!(text(&refused.stderr).contains("is not a user"), "{refused:?}");
    assert_eq!(cli.change(&format!("set {id} --assignee operator"))["assignees"][0], "operator");

    for node in [0, 2] {
        until("the nodes agree, and the API agrees with the CLI", || {
            let all = cluster.get(node, "/api/v1/incidents?status=all");
            let one = cluster.get(node, &format!("/api/v1/incidents/{id}"));
            (all == cli.json("list --status all") && one == cli.json(&format!("show {id}")))
                .then_some(())
        });
    }
    assert_eq!(ids(&cluster.json("findings incidents --output json")), ids(&cli.json("list")));
    let audit = cluster.run("audit");
    assert!(audit.contains(&id) && !audit.contains("isolated"), "{audit}");
}

#[test]
fn cli_triages_and_merges_in_a_local_store() {
    let temp = tempfile::tempdir().unwrap();
    let (dir, cli) = (temp.path(), Cli { dir: temp.path(), place: ["--state", "state"] });
    let attack = |host: &str, hour| {
        let output = run(dir, &["detect", "--state", "state", &write_attack(dir, host, hour)]);
        let summary = text(&output.stdout);
        let all = cli.json("list");
        let id = string(&items(&all).find(|it| it["entity"] == host).unwrap()["id"]);
        let hint = format!("watchfire incidents show {id} --state=state\n");
        assert!(summary.contains(&hint), "{summary}");
    };
    let id = check_triage(&cli, &attack);
    check_merging(&cli, &attack, &id);

    let finding = string(&cli.wait_for("ws2", 1)["findings"][0]);
    let set = ["findings", "set", &finding, "--status=in-progress", "--assignee=bo"];
    assert!(run(dir, &[&set[..], &["--state=state"]].concat()).status.success());
    assert_eq!(cli.json("list --status in-progress")[0]["assignees"], json!(["bo"]));

    // A run reports the incidents that an analyst has merged as one.
    cli.json(&format!("merge {id} {}", string(&cli.wait_for("ws2", 1)["id"])));
    let logs = ["ws1", "ws2"].map(|host| write_attack(dir, host, 11));
    let output = run(dir, &["detect", "--json", "--state", "state", &logs[0], &logs[1]]);
    let report: Value = serde_json::from_slice(&output.stdout).unwrap();
    let reported: Vec<_> = items(&report["incidents"]).collect();
    assert!(reported.len() == 1 && reported[0]["id"] == id, "{reported:?}");
    assert_eq!(items(&reported[0]["findings"]).count(), 2);
}

#[test]
fn attack_that_continues_reopens_its_incident_in_a_local_store() {
    let temp = tempfile::tempdir().unwrap();
    let (dir, cli) = (temp.path(), Cli { dir: temp.path(), place: ["--state", "state"] });
    // Both events belong to one finding, and the second is later than the closing.
    let next_hour = jiff::Timestamp::now() + jiff::SignedDuration::from_hours(1);
    let attack = |minute: u32| {
        let time = format!("{}:{minute:02}:00Z", next_hour.strftime("%Y-%m-%dT%H"));
        let name = format!("{minute}.json");
        std::fs::write(dir.join(&name), format!("{}\n", log_cleared("ws1", &time))).unwrap();
        assert!(run(dir, &["detect", "--state", "state", &name]).status.success());
    };
    attack(10);
    let id = string(&cli.wait_for("ws1", 1)["id"]);
    assert_eq!(cli.change(&format!("set {id} --status closed"))["status"], "closed");
    attack(30);
    assert_eq!(ids(&cli.json("list --status open")), [id.clone()].into());
    assert_eq!(cli.change(&format!("set {id} --status closed"))["status"], "closed");
}

/// Starts a cluster with an incident on `ws1`, and returns its path once every node has it.
fn cluster_with_incident() -> (Cluster, String) {
    let cluster = Cluster::start();
    cluster.attack("ws1");
    let ids = [0, 1, 2].map(|node| string(&Cli::on_node(&cluster, node).wait_for("ws1", 1)["id"]));
    assert!(ids.iter().all(|id| *id == ids[0]), "{ids:?}");
    (cluster, format!("/api/v1/incidents/{}", ids[0]))
}

#[test]
fn api_triages_only_the_findings_that_were_shown() {
    let (cluster, path) = cluster_with_incident();
    let patch = |body: Value| cluster.request(0, &format!("PATCH {path}"), &body);
    let seen = cluster.get(0, &path)["findings"].take();
    cluster.run(&format!("send {}", write_attack(cluster.dir(), "ws1", 6)));
    Cli::on_node(&cluster, 0).wait_for("ws1", 2);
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
    let other = string(&Cli::on_node(&cluster, 0).wait_for("ws2", 1)["id"]);
    let list =
        http_request(cluster.port, "GET /api/v1/incidents?limit=1", &cluster.auth, &Value::Null);
    let (_, head, page) = list.unwrap();
    assert!(head.contains("x-total-count: 2") && items(&page).count() == 1, "{head}");
    let merged = cluster.request(0, &format!("POST {path}/aliases"), &json!({ "id": other }));
    assert_eq!((merged.0, &merged.1["aliases"]), (200, &json!([other])));
    for id in [&other, RELEASED_ID] {
        let path = format!("/api/v1/incidents/{id}");
        until("the ID resolves", || (cluster.get(2, &path)["id"] == merged.1["id"]).then_some(()));
    }
    let separated = cluster.request(2, &format!("DELETE {path}/aliases/{other}"), &Value::Null);
    assert_eq!((separated.0, &separated.1["aliases"]), (200, &json!([])));
}

#[test]
fn api_assigns_only_to_users() {
    let (cluster, path) = cluster_with_incident();
    let finding = string(&cluster.get(0, &path)["findings"][0]);
    let invite = |name: &str| {
        let user = json!({ "name": name, "role": "analyst" });
        string(&cluster.request(0, "POST /api/v1/links", &user).1["link"])
    };
    invite("invited");
    for name in ["ann", "gone"] {
        let link = json!({ "link": invite(name).split_once('#').unwrap().1 });
        until("the user signs in", || {
            http_request(cluster.port, "POST /api/v1/sessions", "X: 1", &link)
                .filter(|it| it.0 == 201)
        });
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
    for (name, status) in [("nobody", 422), ("gone", 422), ("invited", 200), ("ann", 200)] {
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
    let (mut cluster, path) = cluster_with_incident();
    let (analyst, viewer) = (key(cluster.dir(), "analyst"), key(cluster.dir(), "viewer"));
    let mut nodes = cluster.take_over();
    let send = |auth: &str, line: &str, text: Option<&str>| {
        let body = text.map_or(Value::Null, |text| json!({ "text": text }));
        let (status, _, body) = until("the node responds", || {
            http_request(cluster.port + 1, line, auth, &body).filter(|it| it.0 != 401)
        });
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
    for node in 0..3 {
        until("the node has the comments", || {
            let incident = cluster.get(node, &path);
            let comments = items(&incident["history"]).filter(|it| it["kind"] == "comment");
            let comments: Value = comments.map(|it| json!([it["author"], it["text"]])).collect();
            (comments == expected).then_some(())
        });
    }
    let audit = cluster.run("audit --output json");
    assert!(audit.contains("/comments") && !audit.contains("hunter2"), "{audit}");
}

#[test]
fn simultaneous_intrusions_are_separate_critical_incidents() {
    const INTRUSIONS: usize = 26;
    let cluster = Cluster::start();
    let campaigns = " --campaign intrusion".repeat(INTRUSIONS);
    let size = "--hours 3 --hosts 200 --users 150 --rate 0.01";
    cluster.run(&format!("generate --out logs --format windows {size}{campaigns}"));
    // The servers that the intruders move on to have incidents of their own.
    let critical = |all: &Value| -> Value {
        let workstations = items(all).filter(|it| string(&it["entity"]).starts_with("ws"));
        workstations.filter(|it| it["severity"] == "Critical").cloned().collect()
    };
    let reported = critical(&cluster.json("detect --json --state state logs")["incidents"]);
    let hosts: BTreeSet<String> = items(&reported).map(|it| string(&it["entity"])).collect();
    assert_eq!((hosts.len(), ids(&reported).len()), (INTRUSIONS, INTRUSIONS), "{hosts:?}");
    let local = Cli { dir: cluster.dir(), place: ["--state", "state"] };
    assert_eq!(ids(&critical(&local.json("list"))), ids(&reported));

    cluster.run("send logs");
    until("all nodes have the same incidents", || {
        let all = [0, 1, 2].map(|node| ids(&critical(&cluster.get(node, "/api/v1/incidents"))));
        (all[0].len() == INTRUSIONS && all.iter().all(|ids| *ids == all[0])).then_some(())
    });
}
