//! Tests that counts open few segments, however many the archive has.

use crate::support::cluster::Cluster;
use crate::support::http::value;
use crate::support::scenarios::archive::{files, search, start_region};
use crate::support::wait::until;
use serde_json::{Value, json};
use std::ops::Range;

const NODES: [&str; 3] = ["eu-1", "eu-2", "eu-3"];

/// Returns two logons and a start of a service, within one hour of a day in January.
fn day_log(day: usize) -> String {
    let line = |(minute, channel, id, user): (u8, &str, u32, &str)| {
        let record = json!({
            "EventTime": format!("2026-01-{day:02}T08:{minute}:00Z"), "Hostname": "ws1",
            "Channel": channel, "EventID": id, "TargetUserName": user,
        });
        format!("{record}\n")
    };
    [(10, "Security", 4624, "ann"), (20, "Security", 4624, "mallory"), (30, "System", 7036, "ben")]
        .map(line)
        .concat()
}

/// Sends each day's log into a segment of its own, and waits for the copies.
fn send_days(region: &Cluster, days: Range<usize>) {
    for day in days {
        std::fs::write(region.dir().join(format!("{day}.json")), day_log(day)).unwrap();
        region.run(&format!("send {day}.json --to eu-1"));
        until("the segment is sealed and copied", || {
            let segments = NODES.map(|node| files(region.dir(), node, "parquet").len());
            (segments.iter().sum::<usize>() == 2 * day).then_some(())
        });
    }
    region.settle_all();
}

/// Returns the response to a search, and the number of segments that all nodes opened for it.
fn measure(region: &Cluster, query: &str, options: &[&str]) -> (Value, f64) {
    let opened = || region.sum(|metrics| value(metrics, "watchfire_archive_segments_opened_total"));
    let before = opened();
    let found = search(region.dir(), query, options);
    (found, opened() - before)
}

#[track_caller]
fn assert_count(region: &Cluster, query: &str, options: &[&str], matched: usize, opened: usize) {
    let (found, actual) = measure(region, query, options);
    assert_eq!((&found["matched"], actual), (&json!(matched), opened as f64), "{query}: {found}");
}

#[test]
fn count_over_ten_times_the_archive_opens_no_more_segments() {
    let region = start_region(3, "[archive]\nseal_secs = 1\n");
    for (days, total) in [(1..3, 2), (3..21, 20)] {
        send_days(&region, days);

        assert_count(&region, "* | count", &[], 3 * total, 0);
        assert_count(&region, "* | count", &["--site", "eu"], 3 * total, 0);
        assert_count(&region, "log:security | count", &[], 2 * total, 0);
        assert_count(&region, "log:sshd user:ann", &[], 0, 0);
        // One segment shows that the field is not a typing error.
        assert_count(&region, "EventID:4624 | count", &[], 2 * total, 1);
        // The range cuts through the first day.
        assert_count(&region, "* | count", &["--since", "2026-01-01T08:15:00Z"], 3 * total - 1, 1);
        assert_count(&region, "user:ann | count", &[], total, total);

        let (found, opened) = measure(&region, "* | count by log", &[]);
        let rows = json!([[["security"], 2 * total], [["system"], total]]);
        assert_eq!((&found["table"]["rows"], opened), (&rows, 0.0), "{found}");
    }
}

#[test]
fn counts_without_opening_follow_an_erasure_and_a_restart() {
    let region = start_region(3, "[archive]\nseal_secs = 1\n");
    send_days(&region, 1..4);

    region.run("privacy erase mallory --yes --force");
    region.settle_all();
    assert_count(&region, "* | count", &[], 6, 0);
    assert_count(&region, "log:security | count", &[], 3, 0);

    region.nodes.restart("eu-1");
    region.settle_all();
    assert_count(&region, "log:security | count", &[], 3, 0);
}
