//! Tests of the incident pages and their forms, without script.

use crate::support::cluster::Cluster;
use crate::support::logs::log_cleared;
use crate::support::queries::items;
use crate::support::scenarios::incident_pages::Page;
use crate::support::session::{Session, between, invite};
use serde_json::json;
use std::time::{Duration, Instant};

#[test]
fn findings_list_agrees_with_the_incidents() {
    let cluster = Cluster::start();
    let sign_in =
        |node, name| Session::sign_in(cluster.port + node, &invite(cluster.dir(), name, "analyst"));
    let (ann, ben) = (sign_in(0, "ann"), sign_in(1, "ben"));
    cluster.attack("ws1");
    let mut page = Page::open(&ann, "ws1");
    let finding = page.field("findings");
    let triage = |choice| _ = ann.submit("triage", &[("findings", &finding), ("say", choice)]);
    let list = |user: &Session, query: &str, heading: &str| {
        user.wait_for(&format!("/threats?{query}"), &format!("<h1>{heading}"));
    };

    // A handover moves the findings too, including one that was taken on its own.
    triage("take");
    page.act("assign", &[("assignee", "ben"), ("was", "ann")]);
    list(&ben, "view=mine", "1 finding assigned to you");
    list(&ann, "view=mine", "No findings assigned to you");
    list(&ann, "q=assignee:ben", "1 open finding matches");
    list(&ann, "q=assignee:none", "No open findings match");
    page.act("unassign", &[("was", "ben")]);
    list(&ann, "q=assignee:none", "1 open finding matches");
    triage("take");
    ann.wait_for("/incidents?view=mine", "1 open incident assigned to you");

    let label = json!({ "classification": "false_positive" });
    assert_eq!(cluster.request(0, &format!("PATCH /api/v1/findings/{finding}"), &label).0, 200);
    list(&ann, "view=closed&q=status:closed", "1 closed finding matches");
    triage("reopen");
    ben.wait_for("/incidents", "1 open incident");

    // A row's buttons leave out a finding that arrived after the list was shown.
    let shown = ann.wait_for("/threats", "<h1>1 open finding");
    let later = log_cleared("ws1", "2026-12-22T06:00:00Z");
    assert_eq!(cluster.request(0, "POST /api/v1/logs", &later).0, 200);
    list(&ann, "", "2 open findings");
    let row = between(&shown, "name=\"findings\" value=\"", "\"");
    ann.submit("triage", &[("findings", row), ("say", "close")]);
    list(&ben, "view=closed", "1 closed finding");
    list(&ben, "", "1 open finding");
}

#[test]
fn stale_page_changes_only_what_it_showed() {
    let cluster = Cluster::start();
    let sign_in = |node, name, role| {
        Session::sign_in(cluster.port + node, &invite(cluster.dir(), name, role))
    };
    let (ann, ben, val) =
        (sign_in(0, "ann", "analyst"), sign_in(1, "ben", "analyst"), sign_in(2, "val", "viewer"));
    cluster.attack("ws1");
    let (mut anns, mut bens) = (Page::open(&ann, "ws1"), Page::open(&ben, "ws1"));
    let address = format!("/incidents/{}", anns.id);
    assert!(anns.html.contains("<option value=\"ben\"") && !anns.html.contains("value=\"val\""));
    let assign = [("act", "assign"), ("incident", &anns.id), ("assignee", "ben")];
    assert!(Page::open(&val, "ws1").panel("next").contains("<fieldset class=\"fields\" disabled"));
    assert_eq!(val.post("incident", &assign).status, 403);

    anns.assert_shows("why", &["href=\"/rules?rule="]);
    anns.act("acknowledge", &[]);
    anns.assert_shows("next", &["Assigned to <b>ann"]);
    ben.wait_for(&address, "Assigned to <b>ann");
    let refused =
        ben.post("incident", &[("act", "assign"), ("incident", &bens.id), ("assignee", "ben")]);
    assert!(refused.body.contains("just been assigned to ann"), "{refused:?}");
    bens.act("acknowledge", &[]);
    assert!(bens.html.contains("still assigned to ann"), "{}", bens.html);

    let later = log_cleared("ws1", "2026-12-22T06:00:00Z");
    assert_eq!(cluster.request(0, "POST /api/v1/logs", &later).0, 200);
    ann.wait_for(&address, "Close 2 findings");
    anns.act("close", &[("reason", "duplicate")]);
    anns.assert_shows("findings", &[">Open<", ">Closed<"]);
    anns.act("close", &[("reason", "duplicate")]);
    ben.wait_for(&address, "Closed as duplicate");

    let again = log_cleared("ws1", "2026-12-22T09:00:00Z");
    assert_eq!(cluster.request(0, "POST /api/v1/logs", &again).0, 200);
    ben.wait_for("/incidents", "1 open incident");
    Page::open(&ben, "ws1").assert_shows("related", &["Previous incident", &address]);
}

/// Prints the median and the maximum time of `run`.
fn measure(name: &str, runs: usize, mut run: impl FnMut(usize)) {
    let timed = |n| {
        std::thread::sleep(Duration::from_millis(200));
        let start = Instant::now();
        run(n);
        start.elapsed()
    };
    let mut times: Vec<Duration> = (0..runs).map(timed).collect();
    times.sort();
    println!("{name}: median {:.0?}, maximum {:.0?}", times[runs / 2], times[runs - 1]);
}

#[test]
#[ignore = "measures speed"]
fn pages_with_100_000_findings_in_5_000_incidents() {
    let cluster = Cluster::start();
    let line = |n: usize| {
        let time = format!("2026-01-05T{:02}:00:00Z", n / 5_000);
        format!("{}\n", log_cleared(&format!("ws{}", n % 5_000), &time))
    };
    let log: String = (0..100_000).map(line).collect();
    std::fs::write(cluster.dir().join("events.json"), log).unwrap();
    cluster.run("send events.json");
    let ann = Session::sign_in(cluster.port, &invite(cluster.dir(), "ann", "analyst"));
    ann.wait_for("/threats", "100,000 open findings");
    ann.wait_for("/", "5,000 open incidents");
    let all = cluster.get(0, "/api/v1/incidents?limit=100");
    let ids: Vec<&str> = items(&all).map(|it| it["id"].as_str().unwrap()).collect();
    let get = |path: &str, text: &str| assert!(ann.get(path).body.contains(text), "{path}");
    let pages = |load: &str, first: usize| {
        measure(&format!("queue, {load}"), 40, |_| get("/", "Work queue"));
        measure(&format!("incident, {load}"), 40, |n| {
            get(&format!("/incidents/{}", ids[first + n]), "Most severe evidence");
        });
    };
    pages("idle", 0);
    std::thread::scope(|scope| {
        let reader = scope.spawn(|| pages("with new findings", 40));
        for n in (0..).take_while(|_| !reader.is_finished()) {
            cluster.attack(&format!("new{n}"));
            std::thread::sleep(Duration::from_secs(1));
        }
    });
    measure("comment and the next page", 10, |n| {
        let back = format!("/incidents/{}", ids[80 + n]);
        let form = [("act", "comment"), ("incident", ids[80 + n]), ("back", &back)];
        get(&ann.submit("incident", &[&form[..], &[("text", "Isolated")]].concat()), "Isolated");
    });
}
