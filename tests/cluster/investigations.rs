//! Tests a team's work on three nodes: the queue, timelines, annotations, searches and reports.

use crate::support::cluster::Cluster;
use crate::support::command::try_run;
use crate::support::logs::{agent_silenced, log_cleared};
use crate::support::queries::{incident_id, items};
use crate::support::scenarios::incident_pages::Page;
use crate::support::scenarios::logons::{OUTSIDE, break_in};
use crate::support::session::{Session, between};
use crate::support::wait::until;
use serde_json::{Value, json};
use std::fs;

fn send(cluster: &Cluster, name: &str, log: &str) {
    fs::write(cluster.dir().join(name), log).unwrap();
    cluster.run(&format!("send {name} --year 2026"));
    cluster.settle();
}

/// Returns an incident as the last node sees it.
fn incident(cluster: &Cluster, id: &str) -> Value {
    cluster.settle();
    cluster.get(2, &format!("/api/v1/incidents/{id}"))
}

/// Parses a timeline, without the columns that depend on how its log was read.
fn rows(timeline: &str) -> Vec<Value> {
    let parse = |line: &str| {
        let mut row: Value = serde_json::from_str(line).unwrap();
        row["log"].take();
        row
    };
    timeline.lines().map(parse).filter(|row| row["incident"] != "").collect()
}

#[test]
fn incident_exports_the_timeline_of_detect_until_a_name_is_erased() {
    let cluster = Cluster::start();
    send(&cluster, "auth.log", &break_in(0, "kimberly", OUTSIDE));
    cluster.run("detect auth.log --year 2026 --no-state --timeline local.jsonl");
    let expected = rows(&fs::read_to_string(cluster.dir().join("local.jsonl")).unwrap());
    let ann = cluster.sign_in(1, "ann", "analyst");
    let mut page = Page::open(&ann, "kimberly");
    let path = format!("/api/v1/incidents/{}/timeline", page.id);

    let exported = cluster.run(&format!("incidents timeline {} --output jsonl", page.id));
    assert!(expected.len() > 30, "more than the examples");
    assert_eq!(rows(&exported), expected);
    assert_eq!(ann.get(&path).body.matches(",Rule match,").count(), expected.len());
    assert_eq!(cluster.sign_in(2, "vic", "viewer").get(&path).status, 403);
    page.assert_shows("story", &["web1, as kimberly", "logon success as kimberly", "Export CSV"]);
    cluster.settle();
    assert!(cluster.get(0, "/api/v1/audit").to_string().contains(&path));

    let event = json!({ "time": "2026-01-05T00:01:10Z", "summary": "logon", "raw": "by kimberly" });
    page.act("pin", &[("event", &event.to_string())]);
    page.act("tag", &[("tags", "kimberly")]);
    cluster.run("privacy erase kimberly --yes --force");

    let erased = ann.get(&path).body;
    assert!(!erased.contains("kimberly") && erased.contains("Incomplete timeline"), "{erased}");
    let details = incident(&cluster, &page.id).to_string();
    assert!(!details.contains("kimberly") && details.contains("by ***"), "{details}");
}

#[test]
fn annotations_reach_all_nodes_and_new_evidence_ends_a_lower_severity() {
    let cluster = Cluster::start();
    send(&cluster, "first.log", &break_in(0, "kim", OUTSIDE));
    let ann = cluster.sign_in(0, "ann", "analyst");
    let mut page = Page::open(&ann, "kim");
    let id = page.id.clone();

    page.act("tag", &[("tags", "Pentest, q1")]);
    cluster.run(&format!("incidents tag {id} --remove q1 --node eu-1"));
    page.act("severity", &[("severity", "low")]);
    let event = page.field("event").replace("&quot;", "\"").replace("&gt;", ">");
    page.act("pin", &[("event", &event)]);
    page.assert_shows("pins", &["Accepted password for kim", "Pinned by ann"]);
    page.assert_shows(
        "history",
        &["added the tag pentest", "removed the tag q1", "severity to Low"],
    );

    let shown = incident(&cluster, &id);
    assert_eq!(shown["tags"], json!(["pentest"]));
    assert_eq!(
        (&shown["severity_id"], &shown["detected_severity"]),
        (&json!(2), &json!("critical"))
    );
    assert!(cluster.run("incidents list --search tag=pentest").contains(&id));
    assert!(
        try_run(cluster.dir(), &["incidents", "tag", &id, "<b>"]).unwrap_err().contains("one word")
    );

    page.act("unpin", &[("pin", &page.field("pin"))]);
    assert!(items(&incident(&cluster, &id)["history"]).all(|entry| entry["event"].is_null()));

    send(&cluster, "second.log", &break_in(3_600, "bob", OUTSIDE));
    let grown = incident(&cluster, &id);
    assert_eq!(grown["severity_id"], 5);
    assert!(grown["history"].to_string().contains("Critical after new evidence"), "{grown}");
}

/// Returns the hosts in the order of the list.
fn listed(session: &Session, query: &str) -> Vec<&'static str> {
    let page = session.get(&format!("/incidents?{query}")).body;
    let host = |row: &str| {
        ["old1", "new1", "new2"]
            .into_iter()
            .find(|host| between(row, "c-what", "</a>").contains(host))
    };
    page.split("<tr id=").skip(1).filter_map(host).collect()
}

#[test]
fn queue_is_searched_sorted_and_triaged_in_bulk() {
    let targets = "[response_targets.high]\nacknowledge_minutes = 0.001\n";
    let cluster = Cluster::start_with(|nodes| nodes.configure_all(targets));
    // The old incident has the higher risk.
    for hour in 1..4 {
        cluster.post_log(0, &agent_silenced("old1", &format!("2025-03-01T0{hour}:00:00Z")));
    }
    cluster.post_log(0, &agent_silenced("new1", "2026-01-05T08:00:00Z"));
    cluster.post_log(0, &agent_silenced("new2", "2026-01-05T09:00:00Z"));
    cluster.settle();
    let ann = cluster.sign_in(1, "ann", "analyst");

    let page = ann.wait_for("/incidents?view=overdue&sort=incident", "3 overdue incidents");
    assert!(ann.get("/").body.contains("Overdue: acknowledge"));
    assert_eq!(listed(&ann, "")[2], "old1");
    assert_eq!(listed(&ann, "sort=last-seen"), ["new2", "new1", "old1"]);
    assert_eq!(listed(&ann, "sort=-last-seen&q=host%3D~%22^new%22"), ["new1", "new2"]);
    assert_eq!(listed(&ann, "q=severity%3E%3Dhigh+host!%3Dnew"), ["old1"]);
    assert!(listed(&ann, "severity=critical").is_empty());
    assert!(ann.get("/incidents?q=hots%3Dx").body.contains("Unknown field"));

    let boxes = page.split("name=\"incident\" ").skip(1);
    let selection: Vec<_> =
        boxes.map(|rest| ("incident", between(rest, "value=\"", "\""))).collect();
    let bulk = |fields: &[(&str, &str)]| {
        ann.submit("incidents", &[fields, &[("back", "/incidents")], &selection].concat())
    };
    bulk(&[("act", "tag"), ("tags", "sweep")]);

    // An incident that has grown since it was selected must stay open.
    cluster.post_log(0, &agent_silenced("new2", "2026-01-05T10:00:00Z"));
    cluster.settle();
    let next = bulk(&[("act", "close"), ("reason", "expected")]);
    assert!(ann.get(&next).body.contains("2 incidents closed; skipped 1"));
    assert_eq!(listed(&ann, "q=tag:sweep"), ["new2"]);
    ann.submit("undo", &[("token", next.split_once("done=").unwrap().1)]);
    ann.wait_for("/incidents", "3 open incidents");

    cluster.run(&format!("incidents set {} --assignee ann", incident_id(&cluster, "new2")));
    let overview = ann.wait_for("/", "1 incident is assigned to you");
    assert!(!between(&overview, "id=\"nav\"", "</nav>").contains("/actors"));
    assert!(
        between(&Session::admin(&cluster).get("/").body, "id=\"nav\"", "</nav>")
            .contains("/actors")
    );
}

#[test]
fn search_is_saved_and_becomes_an_incident_and_an_exception() {
    let cluster = Cluster::start();
    let cleared = |host: &str, tool: &str| {
        let mut record = log_cleared(host, "2026-01-05T08:00:00Z");
        record["Tool"] = tool.into();
        cluster.post_log(0, &record);
        cluster.settle();
    };
    cleared("ws1", "rotator");
    let ann = cluster.sign_in(0, "ann", "analyst");
    let bob = cluster.sign_in(2, "bob", "analyst");
    let query = ("q", "Tool=rotator | count");

    ann.submit("save-search", &[("name", "Log <rotation>/1"), query, ("since", "2026-01-01")]);
    let page = bob.wait_for("/events", "Log &lt;rotation&gt;/1");
    assert!(page.contains("q=Tool%3Drotator%20%7C%20count&amp;since=2026-01-01"));
    assert_eq!(ann.post("save-search", &[("name", "bad"), ("q", "(a")]).status, 422);
    bob.submit("delete-search", &[("name", "Log <rotation>/1")]);
    ann.wait_for("/events", "Run a search to save it");

    let next =
        ann.submit("open-incident", &[("title", "Odd rotation"), ("severity", "low"), query]);
    assert!(ann.get(&next).body.contains("Pinned events"));
    let id = between(&next, "/incidents/", "?");
    let opened = incident(&cluster, id);
    assert_eq!((&opened["title"], &opened["severity_id"]), (&json!("Odd rotation"), &json!(2)));
    assert_eq!(opened["assignees"], json!(["ann"]));
    assert!(opened["history"].to_string().contains("a search with 1 match"), "{opened}");
    cluster.run(&format!("incidents set {id} --status closed --reason true-positive"));
    assert_eq!(incident(&cluster, id)["status"], "closed");

    ann.submit("except", &[("filter", "Tool=rotator"), ("reason", "nightly"), ("days", "1")]);
    cluster.settle();
    cleared("ws2", "rotator");
    cleared("ws3", "wiper");
    let open = cluster.run("incidents list");
    assert!(!open.contains("ws2") && open.contains("ws3"), "{open}");
    assert_eq!(cluster.get(1, "/api/v1/exceptions")["exceptions"][0]["filter"], "Tool=rotator");
}

#[test]
fn report_names_the_open_incidents_and_counts_the_records_of_files() {
    let cluster = Cluster::start();
    fs::create_dir(cluster.dir().join("days")).unwrap();
    for (line, day) in break_in(0, "kim", OUTSIDE).lines().zip(20_260_100..) {
        fs::write(cluster.dir().join(format!("days/auth-{day}.log")), format!("{line}\n")).unwrap();
    }

    let sent = cluster.run("send days --year 2026");
    cluster.settle();

    assert_eq!(sent.trim(), "total: 71 events in 71 logs, 71 of them new");
    until("the report counts the records", || {
        (cluster.get(1, "/api/v1/report")["sources"]["received"] == 71).then_some(())
    });
    assert_eq!(items(&cluster.get(1, "/api/v1/sources")["sources"]).count(), 1);
    Session::admin(&cluster).wait_for("/summary", "0 closed, 1 open incident (1 critical).");
}
