//! Tests that wrong clocks and backfills neither hide attacks nor cause false ones.

use crate::os::up::TestCluster;
use crate::support::command::{output, run_ok, watchfire};
use crate::support::http::{loss_count, metrics};
use crate::support::logs::{DAY, failure, sshd};
use crate::support::nodes::NODE_NAMES;
use crate::support::ports::reserve_ports;
use crate::support::queries::{entities, findings, key, warnings};
use crate::support::wait::settle;
use std::path::Path;

fn send(dir: &Path, name: &str, lines: impl Iterator<Item = String>) {
    std::fs::write(dir.join(name), lines.collect::<String>()).unwrap();
    output(dir, &["send", name]);
}

/// Returns a password-guessing attack on web1, mixed with logons on a host whose clock is `ahead`
/// seconds fast.
fn guessing_with_skewed_host(ahead: i64, attacker: &str) -> impl Iterator<Item = String> {
    // Use the same address and account, so that both hosts share the same windows.
    let logon = format!("Accepted publickey for root from {attacker}");
    (0..40).map(move |secs| match secs % 10 {
        0 => sshd(secs + ahead, "switch1", &logon),
        _ => failure(secs, attacker),
    })
}

/// Returns three mistyped passwords per day for 23 days, starting at `day`.
fn typos(day: i64, address: &str) -> impl Iterator<Item = String> {
    let message = format!("Failed password for user{day} from {address}");
    (0..70).map(move |n| sshd(day * DAY + n * DAY / 3, "web1", &message))
}

#[test]
fn cluster_finds_only_real_attacks_despite_clock_skew() {
    let temp = tempfile::tempdir().unwrap();
    let (dir, port) = (temp.path(), reserve_ports());
    let _up = TestCluster::start(dir, port, &[]);
    let attackers = ["45.0.0.1", "45.0.0.2", "45.0.0.3", "45.0.0.4"];
    for (ahead, attacker) in [90, 7_200, 365 * DAY].into_iter().zip(attackers) {
        send(dir, &format!("{ahead}.log"), guessing_with_skewed_host(ahead, attacker));
    }
    assert!(!warnings(dir).contains("event_late"), "every host was in order");

    send(dir, "live.log", [failure(DAY, "45.1.0.5"), failure(DAY, attackers[3])].into_iter());
    send(dir, "backfill.log", typos(-30, "45.1.0.5"));
    let future = std::iter::once(failure(365 * DAY, "45.1.0.6"));
    send(dir, "future.log", future.chain(typos(2, "45.1.0.6")));
    // A real attack in old lines that follow a live one of the same host.
    let old_attack = (0..30).map(|secs| failure(secs - 9 * DAY, attackers[3]));
    let mixed: String = std::iter::once(failure(DAY, attackers[3])).chain(old_attack).collect();
    std::fs::write(dir.join("mixed.log"), mixed).unwrap();
    // A file would be sorted first.
    let stdin = std::fs::File::open(dir.join("mixed.log")).unwrap();
    run_ok(watchfire(dir).args(["send", "-", "--source", "mixed"]).stdin(stdin));

    settle(dir);
    for node in NODE_NAMES {
        let found = findings(dir, &["--node", node]);
        let mut names = entities(&found);
        names.dedup();
        assert_eq!(names, attackers, "{node}");
    }
    let auth = key(dir, "viewer");
    let late = (port..port + 3).filter_map(|node| loss_count(&metrics(node, &auth), "event_late"));
    assert!(late.sum::<f64>() >= 30.0);
    assert!(warnings(dir).contains("event_late"));
}
