//! Browser tests of the web console on a multi-process cluster.

use crate::browser::Driver;
use crate::cluster::{TestCluster, processes, run, text, until};
use crate::command::signal_process;
use crate::conn::Conn;
use crate::ports::reserve_ports;
use std::path::Path;

/// Invites a user and returns the sign-in link.
pub fn invite(dir: &Path, name: &str, role: &str) -> String {
    let printed = text(&run(dir, &["access", "invite", name, "--role", role]).stdout);
    let link = printed.split_whitespace().find(|word| word.contains("/sign-in#"));
    link.unwrap_or_else(|| panic!("no link: {printed}")).to_owned()
}

#[test]
fn analyst_sees_new_finding_and_labels_it() {
    let Some(driver) = Driver::start() else { return };
    let temp = tempfile::tempdir().unwrap();
    let dir = &temp.path().canonicalize().unwrap();
    let first = reserve_ports();
    let _up = TestCluster::start(dir, first, &[]);
    let (ann, ben) = (driver.browser(dir), driver.browser(dir));
    for (browser, name) in [(&ann, "ann"), (&ben, "ben")] {
        browser.open(&invite(dir, name, "analyst"));
        browser.wait_for_text("h1", "Nothing needs attention");
        browser.click("nav a[href='/threats']");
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
    // Labelling a finding as expected adds an exception, and undoing the label removes it.
    let exceptions = || {
        let cluster = "watchfire-cluster/operator.toml";
        text(&run(dir, &["exceptions", "list", "--cluster", cluster]).stdout)
    };
    ann.click("#label label:has([value=expected])");
    ann.click("#label .btn");
    ben.wait_for_text("h1", "No open findings");
    assert!(exceptions().contains("ws1.corp.example"));
    ann.click("#told .btn");
    ann.wait_for_text("#told", "Action undone");
    ben.wait_for_text("h1", "1 open finding");
    assert!(exceptions().starts_with("no exceptions"));

    ann.click("#label label:has([value=fp])");
    ann.click("#label .btn");
    ben.wait_for_text("h1", "No open findings");
    ann.wait_for_text("#told", "labelled as false positive");

    // When the serving node dies, the page fails over to another node.
    let here = ann.url();
    for id in processes(dir, "eu-1") {
        assert!(signal_process(id, "KILL"));
    }
    until("another node serves the page", || (ann.url() != here).then_some(()));
    ann.wait_for_text("h1", "ws1.corp.example");
    ann.wait_for_text("#label", "False positive");
}

#[test]
fn operator_actions_are_visible_to_other_users() {
    let Some(driver) = Driver::start() else { return };
    let temp = tempfile::tempdir().unwrap();
    let dir = &temp.path().canonicalize().unwrap();
    std::fs::write(dir.join("good.log"), Conn::log(8, 0.2, false, 4_000)).unwrap();
    let trained = run(dir, &["train", "good.log", "--output", "good.model"]);
    assert!(trained.status.success(), "{}", text(&trained.stderr));
    let _up = TestCluster::start(dir, reserve_ports(), &[]);
    for step in ["register good.model", "shadow 1"] {
        let arguments: Vec<&str> = ["bundle"].into_iter().chain(step.split(' ')).collect();
        assert!(run(dir, &arguments).status.success(), "{step}");
    }
    let (ann, ben) = (driver.browser(dir), driver.browser(dir));
    for (browser, name) in [(&ann, "ann"), (&ben, "ben")] {
        browser.open(&invite(dir, name, "admin"));
        browser.wait_for_text("h1", "Nothing needs attention");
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
    ben.click("nav a[href='/actors']");
    ben.wait_for_text("#lints", "Stopped");
    ann.click("#told .btn");
    ben.wait_for_text("h1", " healthy");

    // A region is drained after its plan has been shown.
    ann.click("nav a[href='/cluster']");
    ann.click("#orders label:has([value=drain])");
    ann.wait_for_text("#orders .plan", "Record the operation");
    ann.type_into("#orders [name=reason]", "new kernel");
    ann.click("#orders .btn.main");
    ben.click("nav a[href='/cluster']");
    ben.wait_for_text("#head", "is drained");

    ann.click("nav a[href='/models']");
    ann.wait_for_text("h1", "Bundle 1 is in shadow");
    ann.click("#steps label:has([value=rolled-back])");
    ann.type_into("#steps [name=reason]", "not needed");
    ann.click("#steps .btn.main");
    ben.click("nav a[href='/models']");
    ben.wait_for_text("#bundle-1", "rolled back");
}

#[cfg(feature = "simulate")]
#[test]
fn user_runs_experiment_and_opens_its_report() {
    let Some(driver) = Driver::start() else { return };
    let temp = tempfile::tempdir().unwrap();
    let dir = &temp.path().canonicalize().unwrap();
    let _up = TestCluster::start(dir, reserve_ports(), &["--regions", "eu"]);
    let ann = driver.browser(dir);
    ann.open(&invite(dir, "ann", "chaos-operator"));
    ann.wait_for_text("h1", "Nothing needs attention");
    ann.click("nav a[href='/chaos']");
    ann.wait_for_text("h1", "No experiment runs yet");
    ann.click("#experiment-leader-loss a");
    // Select the field's default value first, so that typing replaces it.
    ann.type_into("#experiment-leader-loss [name=seeds]", "\u{e009}a\u{e000}2");
    ann.click("#experiment-leader-loss .btn");
    ann.wait_for_text("h1", "2 seeds passed");

    ann.click("#seed-1 a");
    ann.wait_for_text("h1", "leader-loss, seed 1");
    ann.wait_for_text("table", "the control log is linearizable");
    // The CLI can replay the same report from the node's directory.
    let report = "watchfire-cluster/eu-1/experiments/1/leader-loss-1.json";
    let again = run(dir, &["simulate", "replay", report]);
    assert!(text(&again.stdout).contains("events again"), "{again:?}");
}
