//! Tests that noise does not use up the limits that a break-in needs.

use crate::support::logs::{START, now, sshd};
use crate::support::mock::MockService;
use crate::support::scenarios::ingest::{LOGS, Site};
use serde_json::json;

pub const INTRUDER: &str = "203.0.113.88";

/// Returns a line that sshd has logged `age` seconds ago.
pub fn line(age: i64, host: &str, message: &str) -> String {
    sshd(now().as_second() - START - age, host, message)
}

/// Returns one failed logon for each of the last `count` seconds.
pub fn guesses(source: &str, user: &str, host: &str, count: i64) -> String {
    let message = format!("Failed password for {user} from {source}");
    (1..=count).rev().map(|age| line(age, host, &message)).collect()
}

pub fn break_in() -> String {
    let logon = line(0, "db1", &format!("Accepted password for root from {INTRUDER}"));
    guesses(INTRUDER, "root", "db1", 30) + &logon
}

pub fn send(site: &Site, log: &str) {
    let (status, response) = site.post(0, LOGS, "", log.as_bytes());
    assert_eq!(status, 200, "{response}");
}

#[test]
fn break_in_is_notified_after_the_rate_limit_is_used_up() {
    let site = Site::start();
    let chat = MockService::recorder();
    site.cluster.add(&format!("soc slack http://{}/ --plain", chat.address));
    site.cluster.settle();

    let stale_password =
        |n: u8| guesses(&format!("10.1.{n}.7"), &format!("job{n}"), &format!("app{n}"), 25);
    send(&site, &(0..12).map(stale_password).collect::<String>());
    chat.wait_for("more incidents");
    send(&site, &break_in());

    chat.wait_for(INTRUDER);
    assert_eq!(chat.accepted().len(), 11, "{:#?}", chat.accepted());
}

/// Returns the failed guessing of 45 sources on the internet.
fn background() -> String {
    let mut log = String::new();
    for source in 0..45 {
        for user in "root admin test guest oracle postgres ubuntu user pi ftp".split(' ') {
            log +=
                &guesses(&format!("45.0.{source}.9"), &format!("invalid user {user}"), "gate1", 1);
        }
    }
    log
}

#[test]
fn break_in_is_answered_after_background_has_used_its_share() {
    for (limits, background_runs) in [
        ("", 20),
        ("site.safety = { effects_per_playbook = 1000, effects_per_hour = 1000 }", 32),
        ("site.safety.effects_per_hour = 8", 4),
        ("automatic_runs_per_hour = 12", 6),
    ] {
        let site = Site::start();
        let firewall = MockService::recorder();
        let block = json!({ "type": "http-api", "command": "POST / HTTP/1.1" });
        site.cluster.add_playbook("block", 0.9, &block, &firewall);
        site.cluster.set_up_responses(&format!(
            "{limits}\n[[automatic]]\nplaybook = 'block'\nseverity = 'high'\n\
             classes = ['brute_force']\napproval = false"
        ));
        send(&site, &background());
        site.cluster.settle();
        let before = firewall.accepted().len();

        send(&site, &break_in());
        site.cluster.settle();

        let runs = site.cluster.run("respond list");
        let has_answered = |run: &str| run.contains(INTRUDER) && run.contains("succeeded");
        assert!(runs.lines().any(has_answered), "{limits}: {runs}");
        // Each of the other two nodes may take the last place at the same time.
        assert!((background_runs..=background_runs + 2).contains(&before), "{limits}: {before}");
    }
}
