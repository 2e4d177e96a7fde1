//! Tests of the web console's work queue, navigation and "not found" page.

use crate::browser::{Browser, Driver};
use crate::os::up::{TestCluster, kill};
use crate::support::command::output;
use crate::support::http::http_request;
use crate::support::ports::reserve_ports;
use crate::support::queries::findings;
use crate::support::session::invite;
use crate::support::wait::{settle, until};
use serde_json::{Value, json};
use std::fs;
use std::path::Path;

/// More hosts than the queue has rows for incidents.
const HOSTS: usize = 27;

const ATTACKER: &str = "198.51.100.7";

/// Sends logs from an earlier year, in which the security log of each host is cleared.
fn clear_logs(dir: &Path) {
    let line = |n| {
        let event = json!({
            "EventTime": "2021-06-06T05:07:00Z", "Hostname": format!("ws{n}.corp.example"),
            "EventID": 1102, "Channel": "Security", "SourceName": "Microsoft-Windows-Eventlog",
            "SubjectUserName": format!("user{n}"),
        });
        format!("{event}\n")
    };
    fs::write(dir.join("events.json"), (0..HOSTS).map(line).collect::<String>()).unwrap();
    output(dir, &["send", "events.json"]);
}

/// Sends a password-guessing attack, and starts a block that waits for approval.
fn request_block(dir: &Path) {
    let line = |n: u32| {
        let time = format!("2021-06-06T05:10:{:02}Z", n / 5);
        format!("{time} gate1 sshd[7]: Failed password for root from {ATTACKER} port 4000 ssh2\n")
    };
    fs::write(dir.join("auth.log"), (0..300).map(line).collect::<String>()).unwrap();
    output(dir, &["send", "auth.log"]);
    let config = "[site.actuators.edge]\ntype = \"nftables\"\nprogram = [\"true\"]\n\
                  [site.categories]\nfirewall = [\"edge\"]\n";
    fs::write(dir.join("response.toml"), config).unwrap();
    fs::write(dir.join("block.json"), output(dir, &["playbook", "sample", "block-address"]))
        .unwrap();
    output(dir, &["respond", "setup", "response.toml", "--allow-incomplete"]);
    output(dir, &["playbook", "publish", "block.json"]);
    output(dir, &["playbook", "activate", "block address", "1"]);
    settle(dir);
    let finding = findings(dir, &["--entity", ATTACKER])[0]["id"].as_str().unwrap().to_owned();
    let block = ["respond", "run", "block address", "--finding", &finding];
    output(dir, &[&block[..], &["--approval", "--allow-incomplete"]].concat());
}

fn check_counts(browser: &Browser<'_>, open: usize) {
    browser.wait_for_text("#head", &format!("{open} open incidents"));
    browser.wait_for_text("#open-count", &open.to_string());
}

#[test]
fn queue_lists_approvals_then_incidents_then_system_problems() {
    let driver = Driver::start();
    let temp = tempfile::tempdir().unwrap();
    let dir = &temp.path().canonicalize().unwrap();
    let _up = TestCluster::start(dir, reserve_ports(), &[]);
    let ann = driver.browser(dir);
    ann.open(&invite(dir, "ann", "admin"));
    ann.wait_for_text("h1", "No incidents yet");

    // The page and the navigation's counts follow without a reload.
    clear_logs(dir);
    request_block(dir);
    check_counts(&ann, HOSTS + 1);
    ann.wait_for_text("#approval-count", "1");
    ann.wait_for_text("#queue li:first-child", &format!("Block {ATTACKER}"));
    ann.wait_for_text("#queue li:first-child .due", " left");
    ann.wait_for_text("#more-incidents", "3 more");
    let first = ann.text("#queue li:nth-child(2)").unwrap();
    for expected in ["New", "Unassigned", "last seen 6 Jun 2021 05:"] {
        assert!(first.contains(expected), "{expected}: {first}");
    }
    let age = ann.text("#queue li:nth-child(2) .due b").unwrap();
    assert!(age.ends_with(" s") || age.ends_with(" min"), "the age is not the log's: {age}");

    ann.click("#queue li:nth-child(2) a");
    until("the incident opens", || ann.url().contains("/incidents/inc-").then_some(()));
    ann.navigate("/summary");
    check_counts(&ann, HOSTS + 1);
    ann.navigate("/");
    kill(dir, "ap-1");
    ann.wait_for_text("#more-incidents ~ #need-region-ap", "ap-1");
    ann.wait_for_text("#head", "system problem");
}

#[test]
fn navigation_reaches_every_page_and_unknown_addresses_are_not_found() {
    let driver = Driver::start();
    let temp = tempfile::tempdir().unwrap();
    let dir = &temp.path().canonicalize().unwrap();
    let port = reserve_ports();
    let _up = TestCluster::start(dir, port, &["--regions", "eu"]);
    let ann = driver.browser(dir);
    ann.open(&invite(dir, "ann", "admin"));
    ann.wait_for_text("#events figcaption", "Events per");
    let pages = "incidents threats responses sources rules exceptions playbooks notify users \
                 risk summary audit actors models forecast";
    for page in pages.split(' ') {
        ann.navigate(&format!("/{page}"));
        until(page, || ann.text(&format!("#nav a[href='/{page}'][aria-current]")));
    }
    ann.wait_for_text("#head", ":15 UTC");

    // Enter opens a menu, Tab moves into it and Escape closes it.
    ann.type_into("#nav details:last-child summary", "\u{e007}\u{e004}");
    ann.wait_for_text("#nav a:focus", "System health");
    ann.type_into("#nav a:focus", "\u{e00c}");
    ann.wait_for_text("#nav details:not([open]) summary:focus", "System");

    ann.open(&ann.url().replace("/forecast", "/no/such/page"));
    ann.wait_for_text("h1", "Page not found");
    for (path, kind) in [("/nothing", "text/html"), ("/api/v1/nothing", "application/problem")] {
        let request = format!("GET {path}");
        let (status, head, _) = http_request(port, &request, "X: 1", &Value::Null).unwrap();
        assert!(status == 404 && head.contains(kind), "{path}: {head}");
    }
}
