//! Compares searches over the archive with a plain filter over the input.

use crate::support::command::run_line;
use crate::support::queries::items;
use crate::support::scenarios::archive::complete_search;
use crate::support::scenarios::archive::{assert_records, files, search, start_region};
use crate::support::scenarios::archive_queries::{LOGS, Queries, count, generate};
use crate::support::wait::until;
use serde_json::{Value, json};
use std::path::Path;
use tokio::time::Instant;

const PIPELINES: [&str; 9] = [
    "CommandLine:*exe* OR EventID:4624 | stats count, dc(User), dc(ProcessGuid) by Image",
    "* | stats count, dc(dst_ip), max(dst_port), earliest(src_port), latest(time) by src_ip",
    "dst_port!=53 | stats sum(orig_bytes) as sent, avg(duration) by src_ip | where sent > 0",
    "log=~\"^(conn|http)$\" | sort -orig_bytes, uid | head 20 | table time, uid, summary",
    "* | sort time | head 300 | table time",
    "log_host:* | stats count, dc(log) by host",
    "origbytes>5 | stats count",
    // These groups are larger than one message.
    "* | stats count, min(raw_record) by raw_record",
    "* | rare 3 raw_record | table raw_record",
];

/// Returns the parts of a result that do not depend on where the records are.
fn essence(found: &Value) -> (Value, Value, Vec<String>) {
    let event = |it: &Value| format!("{} {} {}", it["time"], it["raw"], it["fields"]);
    let mut events: Vec<String> = items(&found["events"]).map(event).collect();
    events.sort();
    (found["matched"].clone(), found["table"].clone(), events)
}

fn assert_equal_results(dir: &Path, seed: u64) {
    let (mut queries, mut selective) = (Queries::new(dir, seed), 0);
    for index in 0..14 {
        let query = if index == 0 { "* | count by log".to_owned() } else { queries.query() };
        // A short period keeps the events within one page of the search over files.
        let minutes = 10 + queries.rng.below(40);
        let period = [minutes, minutes + 8].map(|minute| format!("2026-01-05T08:{minute}:00Z"));
        let options = ["--limit", "5000", "--since", &period[0], "--until", &period[1]];
        let options = if query.contains('|') { &[][..] } else { &options };
        let expected = search(dir, &query, &[options, &LOGS, &["--year", "2026"]].concat());
        assert!(essence(&complete_search(dir, &query, options)) == essence(&expected), "{query}");
        selective +=
            usize::from(expected["matched"] != 0 && expected["matched"] != expected["searched"]);
    }
    assert!(selective >= 4, "only {selective} queries were selective");

    for query in PIPELINES {
        let expected = search(dir, query, &[&LOGS[..], &["--year", "2026"]].concat());
        let found = complete_search(dir, query, &[]);
        assert_ne!(items(&expected["rows"]).count(), 0, "{query}");
        assert_eq!(found["approximate"], false, "{query}");
        for key in ["matched", "columns", "rows", "hints", "approximate"] {
            assert!(found[key] == expected[key], "{key} of {query}");
        }
    }
}

#[test]
fn one_node_finds_what_a_plain_filter_finds() {
    let region = start_region(1, "");
    generate(region.dir());
    region.run("send first --year 2026");
    assert_records(region.dir(), count(region.dir(), "first"));
    // The journal is recovered and sealed, and the second one stays open.
    region.nodes.restart("eu-1");
    region.run("send second");
    region.settle_all();
    assert_equal_results(region.dir(), 1);

    // Pages neither repeat nor skip an event.
    let all = run_line(region.dir(), "search class:* --all --output ndjson");
    let mut lines: Vec<&str> = all.lines().collect();
    lines.sort_unstable();
    lines.dedup();
    let total = search(region.dir(), "*", &LOGS)["matched"].as_u64().unwrap();
    assert!(total > 5_000 && lines.len() as u64 == total && all.lines().count() == lines.len());
}

#[test]
fn three_nodes_find_each_record_once_after_retries_and_a_failover() {
    let region = start_region(3, "[archive]\nseal_secs = 2\n");
    let dir = &region.dir().to_owned();
    generate(dir);
    region.run("send first --year 2026 --to eu-1 --state one");
    // A sender that has lost its positions repeats everything, here at another node.
    region.run("send first --year 2026 --to eu-2 --state two");
    assert_records(dir, count(dir, "first"));
    region.nodes.kill("eu-1");
    region.run("send second --to eu-3 --state one");
    region.nodes.start("eu-1");
    let stored = |node| {
        files(region.dir(), node, "parquet").len() + files(region.dir(), node, "journal").len()
    };
    assert!(["eu-1", "eu-2", "eu-3"].map(stored).iter().all(|count| *count > 0));
    assert_equal_results(dir, 2);

    // Only eu-3 has received `second`. Its copies answer for it, and the answer names the node.
    let names = |node| {
        Vec::from_iter(
            files(region.dir(), node, "parquet")
                .iter()
                .map(|it| it.file_name().unwrap().to_owned()),
        )
    };
    until("every segment has a copy", || {
        let others = [names("eu-1"), names("eu-2")].concat();
        let is_copied = names("eu-3").iter().all(|name| others.contains(name));
        (is_copied && files(region.dir(), "eu-3", "journal").is_empty()).then_some(())
    });
    region.nodes.kill("eu-3");
    let found = until("only that node is missing", || {
        Some(search(dir, "product:okta | count", &[]))
            .filter(|it| items(&it["missing"]).count() == 1)
    });
    assert_eq!(found["matched"], search(dir, "product:okta", &LOGS)["matched"]);
    let [gap] = &found["missing"].as_array().unwrap()[..] else { panic!("{found}") };
    assert!(
        gap["node"] == "eu-3" && gap["reason"].as_str().unwrap().contains("copies of"),
        "{gap}"
    );

    // A search needs no quorum.
    region.nodes.kill("eu-2");
    assert_eq!(items(&search(dir, "* | count", &[])["missing"]).count(), 2);
}

#[test]
fn search_names_a_frozen_node_without_waiting_for_it() {
    let cluster = start_region(3, "");
    cluster.attack("ws1");
    let search = || cluster.request(0, "POST /api/v1/search", &json!({ "query": "*" })).1;

    cluster.nodes.signal("eu-3", "STOP");
    for limit_ms in [3_500, 1_500, 1_500, 1_500] {
        // Simulated time, which does not depend on the machine.
        let started = Instant::now();
        assert_eq!(search()["missing"][0]["node"], "eu-3");
        assert!(started.elapsed().as_millis() < limit_ms, "{:?}", started.elapsed());
    }

    cluster.nodes.signal("eu-3", "CONT");
    cluster.settle_all();
    assert_eq!(search()["missing"], json!([]));
}
