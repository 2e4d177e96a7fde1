//! Logs in which many rules match and many hosts are attacked.

use crate::support::logs::{failure, sshd};
use crate::support::queries::findings;
use serde_json::{Value, json};
use std::path::Path;

/// Number of rules that match in one finding, which exceeds the number that a replicated record
/// lists.
pub const RULES: usize = 40;

/// Number of hosts whose log is cleared, which exceeds the number that the summary and the console
/// show at once.
pub const HOSTS: usize = 30;

pub const SUCCESS: &str = "Successful logon after brute force";

pub fn windows(second: usize, host: &str, id: usize) -> String {
    let time = format!("2026-01-05T08:{:02}:{:02}Z", second / 60, second % 60);
    // Events are routed by account, so that one finding has examples on several nodes.
    let user = format!("user{second}");
    let record = json!({
        "EventTime": time, "Hostname": host, "EventID": id, "Channel": "Security",
        "SourceName": "Microsoft-Windows-Eventlog", "SubjectUserName": user,
    });
    format!("{record}\n")
}

/// Writes the logs and their rules. The log of ws0 is cleared four times before `RULES` other rules
/// match on that host, every other host's log is cleared once, and a password-guessing attack
/// finally succeeds.
pub fn write_logs(dir: &Path) {
    let cleared = (0..3).map(|n| windows(n, "ws0", 1102));
    let hosts = (0..HOSTS).map(|n| windows(10 + n, &format!("ws{n}"), 1102));
    let attack = (0..RULES).map(|n| windows(100 + n, "ws0", 9_000 + n));
    let log: String = cleared.chain(hosts).chain(attack).collect();
    std::fs::write(dir.join("windows.json"), log).unwrap();
    let rule = |n| {
        format!(
            "---\ntitle: Step {n:02}\ntags: [attack.t1562.{n:03}]\nlevel: medium\n\
             logsource: {{ product: windows }}\n\
             detection: {{ selection: {{ EventID: {} }}, condition: selection }}\n",
            9_000 + n
        )
    };
    std::fs::write(dir.join("steps.yml"), (0..RULES).map(rule).collect::<String>()).unwrap();
    let guesses: String = (0..100).map(|secs| failure(secs, "45.2.0.3")).collect();
    let success = sshd(100, "web1", "Accepted password for root from 45.2.0.3");
    std::fs::write(dir.join("auth.log"), guesses + &success).unwrap();
}

pub fn assert_names_every_step(text: &str) {
    for n in 0..RULES {
        assert!(text.contains(&format!("Step {n:02}")), "rule {n}: {text}");
        assert!(text.contains(&format!("T1562.{n:03}")), "technique {n}: {text}");
    }
}

pub fn finding_id(dir: &Path, entity: &str, store_args: &[&str]) -> String {
    let found = findings(dir, &[&["--entity", entity], store_args].concat());
    found[0]["id"].as_str().unwrap().to_owned()
}

/// Asserts that each host has its own Medium incident, and the attacker a Critical one.
pub fn assert_separate(incidents: &Value) {
    let incidents = incidents.as_array().unwrap();
    assert_eq!(incidents.len(), HOSTS + 1);
    assert!(incidents.iter().all(|one| one["actor_count"] == 1));
    let count = |severity: &str| incidents.iter().filter(|one| one["severity"] == severity).count();
    assert_eq!([count("Medium"), count("Critical")], [HOSTS, 1]);
}
