//! Tests that ordinary logs raise no warning, and that broken ones do.

use crate::support::cluster::Cluster;
use crate::support::logs::sshd;
use crate::support::nodes::Layout;
use crate::support::queries::warnings;
use serde_json::json;

/// Returns a record of the System log, whose `fields` depend on its event ID.
fn system_event(secs: i64, id: u32, fields: &[&str]) -> String {
    let time = formatting::time(domain::Timestamp::from_micros((1_767_600_000 + secs) * 1_000_000));
    let mut record =
        json!({ "Channel": "System", "EventID": id, "Computer": "ws1", "TimeCreated": time });
    for field in fields {
        record[*field] = json!("Windows Update");
    }
    format!("{record}\n")
}

/// Returns a System log that changes from one kind of record to another.
fn system_log(later_id: u32, later_fields: &[&str]) -> String {
    let services = (0..10_000).map(|secs| system_event(secs, 7036, &["param1", "param2"]));
    services
        .chain((10_000..13_000).map(|secs| system_event(secs, later_id, later_fields)))
        .collect()
}

#[test]
fn ordinary_logs_raise_no_warning_but_a_lost_field_does() {
    let cluster = Cluster::start_in(Layout::one_region(1), |_| {});
    let send = |name: &str, log: String| {
        std::fs::write(cluster.dir().join(name), log).unwrap();
        cluster.run(&format!("send {name} --quiet"));
    };
    let logons = (0..30).map(|secs| sshd(secs, "web1", "Accepted publickey for ann from 10.0.0.5"));
    let uncovered = sshd(30, "web1", "Registered Authentication Agent").replace("sshd", "polkitd");

    send("system.jsonl", system_log(16, &["HiveName"]));
    send("auth.log", logons.chain([uncovered]).collect());

    assert_eq!(warnings(cluster.dir()).trim(), "");

    send("broken.jsonl", system_log(7036, &["param1"]).replace("ws1", "ws2"));

    assert!(warnings(cluster.dir()).contains("`param2` missing"));
}
