//! Browser tests of the web console on a multi-process cluster.

use crate::browser::Driver;
use crate::cluster::{Up, ports, processes, run, text, until};
use crate::conn::Conn;
use std::path::Path;
use std::process::Command;
use std::time::{Duration, Instant};

/// Time limit for a log line to appear as a finding, and for one user's action to be visible to
/// others. On an idle machine, these take two seconds and one second.
const SOON: Duration = Duration::from_secs(8);

/// Invites a user and returns the sign-in link.
fn invited(at: &Path, name: &str, role: &str) -> String {
    let said = text(&run(at, &["access", "invite", name, "--role", role]).stdout);
    let link = said.split_whitespace().find(|word| word.contains("/sign-in#"));
    link.unwrap_or_else(|| panic!("no link: {said}")).to_owned()
}

#[test]
fn a_person_sees_a_threat_arrive_reads_why_and_labels_it() {
    let Some(driver) = Driver::start() else {
        println!("skipped: there is no chromedriver");
        return;
    };
    let folder = tempfile::tempdir().unwrap();
    let at = &folder.path().canonicalize().unwrap();
    let first = ports(8);
    let _up = Up::start(at, first, &[]);
    let (ann, ben) = (driver.browser(at), driver.browser(at));
    for (browser, name) in [(&ann, "ann"), (&ben, "ben")] {
        browser.open(&invited(at, name, "analyst"));
        browser.sees("h1", "Nothing needs you");
        browser.click("nav a[href='/threats']");
        browser.sees("h1", "No open threats");
    }

    // An attacker clears a host's security log.
    let line = r#"{"EventTime":"2026-12-22T05:00:00Z","Hostname":"ws1.corp.example","EventID":1102,
        "Channel":"Security","SourceName":"Microsoft-Windows-Eventlog",
        "SubjectUserName":"<b>ann"}"#;
    std::fs::write(at.join("windows.json"), line.replace('\n', "") + "\n").unwrap();
    let since = Instant::now();
    let sent = run(at, &["send", "windows.json"]);
    assert!(sent.status.success(), "{}", text(&sent.stderr));
    ann.sees("h1", "1 open threat");
    assert!(since.elapsed() < SOON, "{:?}", since.elapsed());

    // The list was empty, so the new finding can be opened directly, with its explanation.
    ann.click("#rows a");
    ann.sees("h1", "ws1.corp.example");
    ann.sees("#why", "log");
    ann.sees("#raw", "<b>ann");
    // Labelling a finding as expected adds an exception, and undoing the label removes it.
    let exceptions = || {
        let cluster = "watchfire-cluster/operator.toml";
        text(&run(at, &["exceptions", "list", "--cluster", cluster]).stdout)
    };
    ann.click("#label label:has([value=expected])");
    ann.click("#label .btn");
    ben.sees("h1", "No open threats");
    assert!(exceptions().contains("ws1.corp.example"));
    ann.click("#told .btn");
    ann.sees("#told", "Taken back");
    ben.sees("h1", "1 open threat");
    assert!(exceptions().starts_with("no exceptions"));

    ann.click("#label label:has([value=fp])");
    let since = Instant::now();
    ann.click("#label .btn");
    ben.sees("h1", "No open threats");
    assert!(since.elapsed() < SOON, "{:?}", since.elapsed());
    ann.sees("#told", "labelled as false positive");

    // When the serving node dies, the page fails over to another node.
    let here = ann.url();
    for id in processes(at, "eu-1") {
        let killed = Command::new("kill").args(["-9", &id.to_string()]).status().unwrap();
        assert!(killed.success());
    }
    until("another node has the page", || (ann.url() != here).then_some(()));
    ann.sees("h1", "ws1.corp.example");
    ann.sees("#label", "False positive");
}

#[test]
fn an_operator_stops_drains_and_rolls_back_and_others_see_it() {
    let Some(driver) = Driver::start() else {
        println!("skipped: there is no chromedriver");
        return;
    };
    let folder = tempfile::tempdir().unwrap();
    let at = &folder.path().canonicalize().unwrap();
    std::fs::write(at.join("good.log"), Conn::log(8, 0.2, false, 4_000)).unwrap();
    let trained = run(at, &["train", "good.log", "--output", "good.model"]);
    assert!(trained.status.success(), "{}", text(&trained.stderr));
    let _up = Up::start(at, ports(8), &[]);
    for step in ["register good.model", "shadow 1"] {
        let arguments: Vec<&str> = ["bundle"].into_iter().chain(step.split(' ')).collect();
        assert!(run(at, &arguments).status.success(), "{step}");
    }
    let (ann, ben) = (driver.browser(at), driver.browser(at));
    for (browser, name) in [(&ann, "ann"), (&ben, "ben")] {
        browser.open(&invited(at, name, "admin"));
        browser.sees("h1", "Nothing needs you");
    }

    // A stopped detector stays stopped until a user undoes the action.
    ann.types("body", "\u{e009}k\u{e000}");
    ann.types("#find input", "eu-1 bayes");
    ann.click("#find a[href*='shard%5B0%5D']");
    ann.sees("#inspect", "up");
    ann.click("#inspect details:has([value=stop]) summary");
    ann.types("#inspect details[open] [name=reason]", "too loud");
    ann.click("#inspect details[open] .btn");
    ann.sees("#inspect .say", "Stopped");
    ben.click("nav a[href='/actors']");
    ben.sees("#lints", "Stopped");
    ann.click("#told .btn");
    ben.sees("h1", "are well");

    // A region is drained after its plan has been shown.
    ann.click("nav a[href='/cluster']");
    ann.click("#orders label:has([value=drain])");
    ann.sees("#orders .plan", "Note the order");
    ann.types("#orders [name=reason]", "new kernel");
    ann.click("#orders .btn.main");
    ben.click("nav a[href='/cluster']");
    ben.sees("#head", "has the order drain");

    ann.click("nav a[href='/models']");
    ann.sees("h1", "Bundle 1 is in shadow");
    ann.click("#steps label:has([value=rolled-back])");
    ann.types("#steps [name=reason]", "not needed");
    ann.click("#steps .btn.main");
    ben.click("nav a[href='/models']");
    ben.sees("#bundle-1", "rolled back");
}

#[cfg(feature = "simulate")]
#[test]
fn a_person_runs_an_experiment_and_reads_its_report() {
    let Some(driver) = Driver::start() else {
        println!("skipped: there is no chromedriver");
        return;
    };
    let folder = tempfile::tempdir().unwrap();
    let at = &folder.path().canonicalize().unwrap();
    let _up = Up::start(at, ports(7), &["--regions", "eu"]);
    let ann = driver.browser(at);
    ann.open(&invited(at, "ann", "chaos-operator"));
    ann.sees("h1", "Nothing needs you");
    ann.click("nav a[href='/chaos']");
    ann.sees("h1", "No experiment has run here");
    ann.click("#experiment-leader-loss a");
    // Select the field's default value first, so that typing replaces it.
    ann.types("#experiment-leader-loss [name=seeds]", "\u{e009}a\u{e000}2");
    ann.click("#experiment-leader-loss .btn");
    ann.sees("h1", "2 seeds passed");

    ann.click("#seed-1 a");
    ann.sees("h1", "leader-loss, seed 1");
    ann.sees("table", "the control log is linearizable");
    // The CLI can replay the same report from the node's directory.
    let report = "watchfire-cluster/eu-1/experiments/1/leader-loss-1.json";
    let again = run(at, &["simulate", "replay", report]);
    assert!(text(&again.stdout).contains("events again"), "{again:?}");
}
