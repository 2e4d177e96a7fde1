//! Browser tests of the web console on a multi-process cluster.

use crate::browser::{Browser, Driver};
use crate::os::signal_process;
use crate::os::up::{TestCluster, processes};
use crate::support::cluster::Cluster;
use crate::support::command::{run, text};
use crate::support::conn::Conn;
use crate::support::http::API_PORT_OFFSET;
use crate::support::ports::reserve_ports;
use crate::support::queries::incident_id;
use crate::support::scenarios::approvals::{crowdsec, request_block};
use crate::support::session::invite;
use crate::support::wait::until;

#[test]
fn analyst_sees_new_finding_and_labels_it() {
    let driver = Driver::start();
    let temp = tempfile::tempdir().unwrap();
    let dir = &temp.path().canonicalize().unwrap();
    let first = reserve_ports();
    let _up = TestCluster::start(dir, first, &[]);
    let (ann, ben) = (driver.browser(dir), driver.browser(dir));
    for (browser, name) in [(&ann, "ann"), (&ben, "ben")] {
        browser.open(&invite(dir, name, "analyst"));
        browser.wait_for_text("h1", "No incidents yet");
        browser.navigate("/threats");
        browser.wait_for_text("h1", "No open findings");
    }

    // An attacker clears a host's security log.
    let line = r#"{"EventTime":"2026-12-22T05:00:00Z","Hostname":"ws1.corp.example","EventID":1102,
        "Channel":"Security","SourceName":"Microsoft-Windows-Eventlog",
        "SubjectUserName":"<b>ann"}"#;
    std::fs::write(dir.join("windows.json"), line.replace('\n', "") + "\n").unwrap();
    let sent = run(dir, &["send", "windows.json"]);
    assert!(sent.status.success(), "{}", text(&sent.stderr));
    ann.wait_for_text("h1", "1 open finding");

    // The list was empty, so the new finding can be opened directly, with its explanation.
    ann.click("#rows a");
    ann.wait_for_text("h1", "ws1.corp.example");
    ann.wait_for_text("#why", "log");
    ann.wait_for_text("#raw", "<b>ann");
    ann.click("#closing summary");
    ann.click("#closing label:has([value=false_positive])");
    ann.click("#closing .btn");
    ben.wait_for_text("h1", "No open findings");
    ann.wait_for_text("#told", "closed as false positive");

    // When the serving node dies, the page fails over to another node.
    let here = ann.url();
    for id in processes(dir, "eu-1") {
        assert!(signal_process(id, "KILL"));
    }
    until("another node serves the page", || (ann.url() != here).then_some(()));
    ann.wait_for_text("h1", "ws1.corp.example");
    ann.wait_for_text("#findings", "False positive");
}

/// Opens a browser in which an invited user is signed in at the node with this number.
fn sign_in<'a>(driver: &'a Driver, cluster: &Cluster, node: u16, user: [&str; 2]) -> Browser<'a> {
    let link = invite(cluster.dir(), user[0], user[1]);
    let (browser, port) = (driver.browser(cluster.dir()), cluster.port + node + API_PORT_OFFSET);
    browser.open(&format!("http://127.0.0.1:{port}/sign-in#{}", link.split_once('#').unwrap().1));
    browser.wait_for_text("h1", "attention");
    browser
}

/// Opens the incident of `host` from the list, and returns its ID.
fn open_incident(browser: &Browser<'_>, cluster: &Cluster, host: &str) -> String {
    let id = incident_id(cluster, host);
    browser.navigate("/incidents");
    browser.click(&format!("#{id} a"));
    browser.wait_for_text("h1", host);
    id
}

fn undo(browser: &Browser<'_>, confirmation: &str) {
    browser.wait_for_text("#told", confirmation);
    browser.click("#told .btn");
    browser.wait_for_text("#told", "Action undone");
}

#[test]
fn two_analysts_work_a_shift_on_different_nodes() {
    let driver = Driver::start();
    let cluster = Cluster::start();
    ["ws1", "ws2", "lab3"].into_iter().for_each(|host| cluster.attack(host));
    let ann = sign_in(&driver, &cluster, 0, ["ann", "analyst"]);
    let ben = sign_in(&driver, &cluster, 1, ["ben", "admin"]);
    triage_and_hand_over(&cluster, &ann, &ben);
    merge_and_undo(&cluster, &ben, &ann);
    suppress_and_undo(&cluster, &ann, &ben);
    approve_and_undo(&cluster, &ben, &ann);
    edit_rule(&cluster, &ben, &ann);
    invite_colleague(&driver, &cluster, &ben);
}

fn triage_and_hand_over(cluster: &Cluster, ann: &Browser<'_>, ben: &Browser<'_>) {
    open_incident(ann, cluster, "ws1");
    open_incident(ben, cluster, "ws1");
    ann.click("[value=acknowledge]");
    ben.wait_for_text("#assignee", "Assigned to ann");
    // A colleague's comment arrives without disturbing one that is being written.
    ben.type_into("#comment textarea", "Which account?");
    ann.type_into("#comment textarea", "Isolated <b>ws1</b>");
    ann.click("#comment .btn");
    ben.wait_for_text("#activity", "Isolated <b>ws1</b>");
    ben.click("#comment .btn");
    ann.wait_for_text("#activity", "Which account?");
    ann.click("[value=contain]");
    ann.wait_for_text("#told", "Marked as contained");
    ann.click("#assign option[value=ben]");
    ann.click("[value=assign]");
    ben.wait_for_text("#activity", "ann assigned it to ben");
    ben.navigate("/incidents");
    ben.click(".views a[href$=mine]");
    ben.wait_for_text("h1", "1 open incident assigned to you");
    ben.wait_for_text("#incident-rows", "In progress, contained");
}

fn merge_and_undo(cluster: &Cluster, actor: &Browser<'_>, observer: &Browser<'_>) {
    observer.navigate("/incidents");
    observer.wait_for_text("h1", "3 open incidents");
    open_incident(actor, cluster, "ws1");
    actor.click("#merging summary");
    actor.type_into("#merge [name=other]", &incident_id(cluster, "ws2"));
    actor.click("#merge .btn");
    actor.wait_for_text("#findings", "ws2");
    observer.wait_for_text("h1", "2 open incidents");
    undo(actor, "Merged with");
    observer.wait_for_text("h1", "3 open incidents");
}

fn suppress_and_undo(cluster: &Cluster, actor: &Browser<'_>, observer: &Browser<'_>) {
    let exceptions = || cluster.get(2, "/api/v1/exceptions")["exceptions"].to_string();
    observer.navigate("/incidents");
    open_incident(actor, cluster, "lab3");
    actor.click("#suppressing summary");
    actor.wait_for_text("#suppressing .plan", "host lab3");
    actor.type_into("#suppressing textarea", "weekly reset");
    actor.click("[value=suppress]");
    actor.wait_for_text("#head", "Closed as expected");
    observer.wait_for_text("h1", "2 open incidents");
    assert!(exceptions().contains("weekly reset"), "{}", exceptions());
    undo(actor, "1 exception added");
    observer.wait_for_text("h1", "3 open incidents");
    assert_eq!(exceptions(), "[]");
}

fn approve_and_undo(cluster: &Cluster, actor: &Browser<'_>, observer: &Browser<'_>) {
    let bans = crowdsec();
    let run = request_block(cluster, &bans)["id"].as_str().unwrap().to_owned();
    actor.navigate("/responses");
    actor.type_into(".approval [name=reason]", "confirmed");
    actor.click(".approval [value=approve]");
    let port = cluster.port + API_PORT_OFFSET;
    observer.open(&format!("http://127.0.0.1:{port}/responses?run={run}"));
    observer.wait_for_text("main", "Approved by ben");
    actor.click("main [value=undo]");
    observer.wait_for_text("main", "Undone by ben");
    until("the ban is lifted", || (bans.accepted() == ["POST", "DELETE"]).then_some(()));
}

fn edit_rule(cluster: &Cluster, editor: &Browser<'_>, observer: &Browser<'_>) {
    open_incident(editor, cluster, "lab3");
    editor.click("#why .rules a");
    editor.type_into("#rule-yaml", "\n# Reviewed by ben");
    editor.click("#rule-editor [value=save]");
    editor.wait_for_text("#told", "Saved");
    open_incident(observer, cluster, "lab3");
    observer.click("#why .rules a");
    observer.wait_for_text("#head", "Revert edit");
}

fn invite_colleague(driver: &Driver, cluster: &Cluster, admin: &Browser<'_>) {
    admin.navigate("/users");
    admin.type_into("#invite [name=name]", "cleo");
    admin.click("#invite .btn");
    let link = until("the link is shown", || admin.text("#secret"));
    let cleo = driver.browser(cluster.dir());
    cleo.open(&link);
    cleo.wait_for_text("h1", "attention");
}

#[test]
fn operator_actions_are_visible_to_other_users() {
    let driver = Driver::start();
    let temp = tempfile::tempdir().unwrap();
    let dir = &temp.path().canonicalize().unwrap();
    std::fs::write(dir.join("good.log"), Conn::log(8, 0.2, false, 4_000)).unwrap();
    let trained = run(dir, &["train", "good.log", "--out", "good.model"]);
    assert!(trained.status.success(), "{}", text(&trained.stderr));
    let _up = TestCluster::start(dir, reserve_ports(), &[]);
    for step in ["register good.model", "shadow 1"] {
        let arguments: Vec<&str> = ["bundle"].into_iter().chain(step.split(' ')).collect();
        assert!(run(dir, &arguments).status.success(), "{step}");
    }
    let (ann, ben) = (driver.browser(dir), driver.browser(dir));
    for (browser, name) in [(&ann, "ann"), (&ben, "ben")] {
        browser.open(&invite(dir, name, "admin"));
        browser.wait_for_text("h1", "No incidents yet");
    }

    // A stopped detector stays stopped until a user undoes the action.
    ann.type_into("body", "\u{e009}k\u{e000}");
    ann.type_into("#find input", "eu-1 bayes");
    ann.click("#find a[href*='shard%5B0%5D']");
    ann.wait_for_text("#inspect", "up");
    ann.click("#inspect details:has([value=stop]) summary");
    ann.type_into("#inspect details[open] [name=reason]", "too loud");
    ann.click("#inspect details[open] .btn");
    ann.wait_for_text("#inspect .say", "Stopped");
    ben.navigate("/actors");
    ben.wait_for_text("#lints", "Stopped");
    ann.click("#told .btn");
    ben.wait_for_text("h1", " healthy");

    // A region is drained after its plan has been shown.
    ann.navigate("/cluster");
    ann.click("#orders label:has([value=drain])");
    ann.wait_for_text("#orders .plan", "Record the operation");
    ann.type_into("#orders [name=reason]", "new kernel");
    // A menu that is opened before the response arrives stays open.
    ann.execute(
        "document.querySelector('#orders .btn.main').click();
         document.querySelector('#nav details').open = true;",
    );
    ann.wait_for_text("#told", "drain");
    assert!(ann.text("#nav details[open]").is_some(), "the response closed the menu");
    ben.navigate("/cluster");
    ben.wait_for_text("#head", "is drained");

    ann.navigate("/models");
    ann.wait_for_text("h1", "Bundle 1 is in shadow");
    ann.click("#steps label:has([value=rolled-back])");
    ann.type_into("#steps [name=reason]", "not needed");
    ann.click("#steps .btn.main");
    ben.navigate("/models");
    ben.wait_for_text("#bundle-1", "rolled back");
}

#[cfg(feature = "simulate")]
#[test]
fn user_runs_experiment_and_opens_its_report() {
    let driver = Driver::start();
    let temp = tempfile::tempdir().unwrap();
    let dir = &temp.path().canonicalize().unwrap();
    let _up = TestCluster::start(dir, reserve_ports(), &["--regions", "eu"]);
    let ann = driver.browser(dir);
    ann.open(&invite(dir, "ann", "chaos-operator"));
    ann.wait_for_text("h1", "No incidents yet");
    ann.navigate("/chaos");
    ann.wait_for_text("h1", "No experiment runs yet");
    ann.click("#experiment-strangers a");
    // Select the field's default value first, so that typing replaces it.
    ann.type_into("#experiment-strangers [name=seeds]", "\u{e009}a\u{e000}2");
    ann.click("#experiment-strangers .btn");
    ann.wait_for_text("h1", "2 seeds passed");

    ann.click("#seed-1 a");
    ann.wait_for_text("h1", "strangers, seed 1");
    ann.wait_for_text("table", "the control log is linearizable");
    // The CLI can replay the same report from the node's directory.
    let report = "watchfire-cluster/eu-1/experiments/1/strangers-1.json";
    let again = run(dir, &["simulate", "replay", report]);
    assert!(text(&again.stdout).contains("events again"), "{again:?}");
}
