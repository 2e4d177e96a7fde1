//! Tests of first-seen facts and of the rule for strangers.

use crate::support::command::output;
use crate::support::scenarios::logons::{
    ODD_SESSION_FACTS, OUTSIDE, accepted, odd_session, sudo, usual_session,
};
use serde_json::{Value, json};

const HOUR: i64 = 3_600;
const STRANGER: &str = "First-time ";

fn detect(log: &str, options: &[&str]) -> String {
    let temp = tempfile::tempdir().unwrap();
    std::fs::write(temp.path().join("log"), log).unwrap();
    output(temp.path(), &[&["detect", "log", "--no-state", "--year", "2026"], options].concat())
}

fn incidents(log: &str) -> Value {
    serde_json::from_str::<Value>(&detect(log, &["--output=json"])).unwrap()["incidents"].take()
}

#[test]
fn stranger_is_low_and_lists_the_steps_that_matched_no_rule() {
    let log = usual_session(0) + &odd_session(24 * HOUR, OUTSIDE);

    let found = incidents(&log).as_array().unwrap().clone();

    let stranger = found.iter().find(|incident| incident.to_string().contains(STRANGER)).unwrap();
    assert_eq!(stranger["severity"], "Low");
    assert_eq!(stranger["first_seen_facts"]["at_site"], json!(ODD_SESSION_FACTS));
    assert!(
        stranger["matched_rules"].to_string().contains("kim ran through sudo: /opt/tool"),
        "{stranger}"
    );
    assert!(detect(&log, &[]).contains("at this site: network 198.51.0.0/16"));
}

#[test]
fn new_activity_is_no_stranger_without_a_visit_from_a_new_network() {
    let arrival = || accepted(24 * HOUR, "kim", OUTSIDE);
    for (case, log) in [
        ("no history", odd_session(600, OUTSIDE)),
        ("a known network", odd_session(24 * HOUR, "203.0.113.200")),
        ("one kind of news", arrival() + &sudo(24 * HOUR + 5, "/opt/tool")),
        ("hours after the arrival", arrival() + &odd_session(27 * HOUR, OUTSIDE)),
        (
            "known on another host",
            odd_session(2 * HOUR, "203.0.113.5").replace("web1", "web2")
                + &odd_session(24 * HOUR, OUTSIDE),
        ),
    ] {
        let found = incidents(&(usual_session(0) + &log)).to_string();
        assert!(!found.contains(STRANGER), "{case}: {found}");
    }
}

fn aws_call(time: &str, name: &str, from: &str, error: Option<&str>) -> String {
    let record = json!({
        "eventVersion": "1.08", "eventTime": format!("2026-01-05T{time}:00Z"), "eventName": name,
        "eventSource": "sqs.amazonaws.com", "awsRegion": "eu-west-1", "sourceIPAddress": from,
        "userIdentity": { "type": "IAMUser", "userName": "kim" }, "errorCode": error,
    });
    format!("{record}\n")
}

#[test]
fn cloud_visit_includes_only_the_calls_from_the_new_network() {
    for (from, is_stranger) in [(OUTSIDE, true), ("203.0.113.5", false)] {
        let log = aws_call("01:00", "ListQueues", "203.0.113.5", None)
            + &aws_call("09:00", "TagQueue", OUTSIDE, Some("AccessDenied"))
            + &aws_call("09:05", "CreateQueue", from, None);

        assert_eq!(incidents(&log).to_string().contains(STRANGER), is_stranger, "{from}");
    }
}

#[test]
fn forgotten_and_omitted_values_are_reported() {
    // Numbers in a path do not make it new.
    let program =
        |n: i64| format!("/opt/{}-{}", "x".repeat(n as usize / 20), "y".repeat(n as usize % 20));
    let commands: String = (0..400).map(|n| sudo(24 * HOUR + 40 + n, &program(n))).collect();
    let log = usual_session(0) + &odd_session(24 * HOUR, OUTSIDE) + &commands;

    let summary: Value = serde_json::from_str(&detect(&log, &["--output=json"])).unwrap();

    assert!(summary["losses"]["known_value_evicted"].as_u64() > Some(0), "{}", summary["losses"]);
    assert!(summary["incidents"].to_string().contains("further values, not listed"));
}
