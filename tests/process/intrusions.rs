//! Tests that `detect` tells break-ins from the internet's background, and from each other.

use crate::support::command::{json, run, run_line};
use crate::support::logs::log_cleared;
use crate::support::queries::items;
use crate::support::scenarios::incidents::{Cli, string};
use crate::support::scenarios::logons::{
    OUTSIDE, accepted, break_in, failed, guesses, line, repeat,
};
use serde_json::Value;

const HOUR: i64 = 3_600;
const DAY: i64 = 24 * HOUR;

const DETECT: [&str; 6] = ["detect", "auth.log", "--no-state", "--output=json", "--year", "2026"];

fn incidents(log: &str) -> Value {
    let temp = tempfile::tempdir().unwrap();
    std::fs::write(temp.path().join("auth.log"), log).unwrap();
    json(temp.path(), &DETECT)["incidents"].take()
}

/// Returns each incident's severity and title.
fn headlines(incidents: &Value) -> Vec<String> {
    let headline = |incident: &Value| {
        ["severity", "title"].map(|key| incident[key].as_str().unwrap()).join(": ")
    };
    items(incidents).map(headline).collect()
}

fn new_account(secs: i64) -> String {
    line(secs, "useradd[5]", "new user: name=eve, UID=1001, GID=1001, home=/srv/eve, shell=/bin/sh")
}

#[test]
fn failed_guessing_is_one_low_incident_per_target_and_week_and_comes_last() {
    let log = guesses(0, "root", "203.0.113.1")
        + &guesses(DAY, "invalid user kim", "203.0.113.2")
        + &guesses(2 * DAY, "root", "203.0.113.3").replace("web1", "web2")
        + &new_account(3 * DAY)
        + &guesses(8 * DAY, "root", "203.0.113.1");

    let mut found = headlines(&incidents(&log));

    found[1..].sort();
    let expected = [
        "Low: Host web1: Linux user account created",
        "Low: Failed logons at web1 from 2 hosts",
        "Low: Failed logons at web1 from 203.0.113.1",
        "Low: Failed logons at web2 from 203.0.113.3",
    ];
    assert_eq!(found, expected);
}

#[test]
fn background_fails_a_run_only_with_the_severity_of_its_findings() {
    let temp = tempfile::tempdir().unwrap();
    std::fs::write(temp.path().join("auth.log"), guesses(0, "root", OUTSIDE)).unwrap();

    for (choice, exit_code) in [("low", 0), ("findings", 3), ("loud", 2)] {
        let options = ["--fail-on", "high", "--background-severity", choice];
        let output = run(temp.path(), &[&DETECT[..], &options].concat());
        assert_eq!(output.status.code(), Some(exit_code), "{choice}");
    }
}

#[test]
fn targeted_or_successful_guessing_is_not_background() {
    let dictionary = || guesses(0, "root", OUTSIDE);
    for (case, log) in [
        ("from inside", guesses(0, "root", "10.0.0.66")),
        ("a real account", guesses(0, "kim", OUTSIDE)),
        ("a real account later", dictionary() + &guesses(5 * HOUR, "kim", OUTSIDE)),
        ("a list of users", repeat(20, |n| failed(n, &format!("user{n}"), OUTSIDE))),
        ("a later logon", dictionary() + &accepted(5 * HOUR, "kim", OUTSIDE)),
    ] {
        let found = headlines(&incidents(&log));
        assert!(matches!(&found[..], [only] if only.starts_with("High")), "{case}: {found:?}");
    }
}

#[test]
fn outside_device_with_an_old_password_is_background() {
    let log = accepted(0, "kim", OUTSIDE) + &repeat(200, |n| failed(HOUR + n * 60, "kim", OUTSIDE));

    assert_eq!(headlines(&incidents(&log)), [format!("Low: Failed logons at web1 from {OUTSIDE}")]);
}

#[test]
fn break_in_among_many_targets_is_not_lost() {
    let attack = |host| guesses(host, "root", OUTSIDE).replace("web1", &format!("web{host}"));
    let log = repeat(40, attack) + &accepted(200, "root", OUTSIDE);

    let expected = format!("Critical: Attacker logged on as root from {OUTSIDE}");
    assert_eq!(headlines(&incidents(&log)), [expected]);
}

#[test]
fn risk_names_a_break_in_by_its_logon_instead_of_its_guesses() {
    let temp = tempfile::tempdir().unwrap();
    std::fs::write(temp.path().join("auth.log"), break_in(0, "root", OUTSIDE)).unwrap();
    run_line(temp.path(), "detect auth.log --state state");

    let risk = run_line(temp.path(), "risk web1 --state state");

    assert!(risk.contains("Successful logon after"), "{risk}");
}

#[test]
fn each_break_in_has_its_own_incident() {
    let log = break_in(0, "kim", "203.0.113.1")
        + &break_in(600, "bob", "203.0.113.2")
        + &guesses(1_200, "root", "203.0.113.3")
        + &break_in(18 * DAY, "ann", "203.0.113.1");

    let mut found = headlines(&incidents(&log));

    found.sort();
    let expected = [
        "Critical: Attacker logged on as ann from 203.0.113.1",
        "Critical: Attacker logged on as bob from 203.0.113.2",
        "Critical: Attacker logged on as kim from 203.0.113.1",
        "Low: Failed logons at web1 from 203.0.113.3",
    ];
    assert_eq!(found, expected);
}

#[test]
fn incident_follows_the_intruder_and_nobody_else() {
    let command = "TTY=pts/0 ; PWD=/home ; USER=root ; COMMAND=/usr/bin/make";
    let log = new_account(0)
        + &break_in(DAY, "kim", OUTSIDE)
        + &line(DAY + 100, "sudo", &format!("kim : {command}"))
        + &new_account(DAY + 200)
        + &line(DAY + 300, "sudo", &format!("bob : user NOT in sudoers ; {command}"));

    let incidents = incidents(&log);

    let mut actors: Vec<&str> =
        items(&incidents[0]["actors"]).map(|actor| actor["name"].as_str().unwrap()).collect();
    actors.sort_unstable();
    assert_eq!(actors, [OUTSIDE, "kim", "web1"]);
    let sizes: Vec<usize> =
        items(&incidents).map(|incident| items(&incident["findings"]).count()).collect();
    assert_eq!(sizes, [3, 1, 1], "{:?}", headlines(&incidents));
}

#[test]
fn rdp_client_is_not_taken_for_its_server() {
    let logon = serde_json::json!({
        "TimeCreated": "2026-01-05T10:00:00Z", "Channel": "Security", "EventID": 4624,
        "Computer": "srv1.example", "WorkstationName": "SRV1", "IpAddress": OUTSIDE,
        "LogonType": 10, "TargetUserName": "Administrator",
    });
    let cleared = log_cleared("srv1.example", "2026-01-05T10:05:00Z");

    let found = headlines(&incidents(&format!("{logon}\n{cleared}\n")));

    let expected = format!("{OUTSIDE} logged on as Administrator");
    assert!(matches!(&found[..], [only] if only.contains(&expected)), "{found:?}");
}

#[test]
fn guessing_without_a_target_host_is_background_unless_it_is_at_a_cloud_tenant() {
    let router = repeat(30, |n| {
        format!(
            "Mon Jan  5 09:00:{n:02} 2026 authpriv.info sshd[{n}]: Failed password for root from \
             {OUTSIDE} port 400{n:02} ssh2\n"
        )
    });
    assert_eq!(incidents(&router)[0]["severity"], "Low");

    let tenant = repeat(30, |n| {
        let record = serde_json::json!({
            "eventTime": format!("2026-01-05T09:00:{n:02}Z"), "eventName": "ConsoleLogin",
            "eventSource": "signin.amazonaws.com", "sourceIPAddress": OUTSIDE,
            "userIdentity": { "type": "IAMUser", "userName": "kim" },
            "responseElements": { "ConsoleLogin": "Failure" },
        });
        format!("{record}\n")
    });
    assert_eq!(incidents(&tenant)[0]["severity"], "Medium");
}

#[test]
fn new_evidence_overtakes_decisions_in_the_local_state() {
    let temp = tempfile::tempdir().unwrap();
    let cli = Cli { dir: temp.path(), place: ["--state", "state"] };
    let mut log = String::new();
    let mut detect = |more: String| {
        log += &more;
        std::fs::write(temp.path().join("auth.log"), &log).unwrap();
        json(
            temp.path(),
            &["detect", "auth.log", "--state", "state", "--output=json", "--year", "2026"],
        );
        cli.json("list")
    };
    let id = string(&detect(guesses(0, "kim", OUTSIDE))[0]["id"]);

    cli.json(&format!("set {id} --status closed --reason false-positive"));
    assert!(detect(failed(75, "kim", OUTSIDE))[0].is_null(), "repetition is not new evidence");
    assert_eq!(detect(accepted(80, "kim", OUTSIDE))[0]["id"], id);

    let contained = cli.change(&format!("set {id} --assignee ann --contained"));
    assert!(contained["status"] == "open" && contained["contained_at"].is_object(), "{contained}");
    let grown = detect(break_in(100, "bob", OUTSIDE));
    assert!(grown[0]["id"] == id && grown[0]["contained_at"].is_null(), "{grown}");
}

#[test]
fn misuse_of_an_account_on_a_host_stays_in_the_incident_of_that_host() {
    let cleared = log_cleared("ws1", "2026-01-05T05:00:00Z");
    let guest_enabled = serde_json::json!({
        "Channel": "Security", "EventID": 4722, "Computer": "ws1",
        "TimeCreated": "2026-01-05T05:01:00Z", "SubjectUserName": "kim",
        "TargetUserName": "Guest", "TargetSid": "S-1-5-21-1-2-3-501",
    });

    let found = incidents(&format!("{cleared}\n{guest_enabled}\n"));

    assert_eq!(items(&found[0]["findings"]).count(), 2, "{:?}", headlines(&found));
}
