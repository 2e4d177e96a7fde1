//! Tests of the incident pages and their forms, without script.

use crate::support::cluster::Cluster;
use crate::support::logs::log_cleared;
use crate::support::scenarios::incident_pages::Page;
use crate::support::session::{Session, between, invite};
use serde_json::json;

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
    ann.wait_for(&address, "Close the incident, with its 2 findings");
    anns.act("close", &[("reason", "duplicate")]);
    anns.assert_shows("findings", &[">Open<", ">Closed<"]);
    anns.act("close", &[("reason", "duplicate")]);
    ben.wait_for(&address, "Closed as duplicate");

    let again = log_cleared("ws1", "2026-12-22T09:00:00Z");
    assert_eq!(cluster.request(0, "POST /api/v1/logs", &again).0, 200);
    ben.wait_for("/incidents", "1 open incident");
    Page::open(&ben, "ws1").assert_shows("related", &["Previous incident", &address]);
}
