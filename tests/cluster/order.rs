//! Tests that the order in which records are delivered hides no break-in.

use crate::noise::{line, send};
use crate::support::scenarios::ingest::Site;
use domain::entropy::mix64;
use serde_json::Value;
use std::collections::BTreeSet;

const BREAK_INS: u64 = 20;

/// Returns break-ins of 15 failures in two minutes, among people who mistype a password twice.
fn records(round: u64) -> Vec<String> {
    let mut timed = Vec::new();
    for n in 0..BREAK_INS {
        let end = 60 * n as i64;
        for (network, user, failures) in [(45, "victim", 15), (46, "person", 2)] {
            let account = format!("{user}{round}x{n} from {network}.{round}.{n}.9");
            for attempt in 0..=failures {
                let outcome = if attempt == 0 { "Accepted" } else { "Failed" };
                let age = end + 8 * attempt;
                let host = format!("{user}host{round}x{n}");
                timed.push((-age, line(age, &host, &format!("{outcome} password for {account}"))));
            }
        }
    }
    timed.sort();
    timed.into_iter().map(|(_, record)| record).collect()
}

/// Returns the entities of the Critical findings in a JSON document.
fn critical_entities(document: &Value) -> BTreeSet<String> {
    let findings = document["threats"].as_array().unwrap().iter();
    let critical = findings.filter(|finding| finding["severity"] == "critical");
    critical.map(|finding| finding["entity"]["name"].as_str().unwrap().to_owned()).collect()
}

#[test]
fn any_delivery_gives_the_break_ins_of_an_ordered_log() {
    let site = Site::start();
    let mut expected = BTreeSet::new();

    // Each round has its own entities, order and size of requests.
    for (round, request_records) in (0..).zip([1_000, 1_000, 1_000, 100, 30, 7, 7, 1]) {
        let mut records = records(round);
        match round {
            0 => {}
            1 | 5 => records.reverse(),
            _ => records.sort_by_key(|record| mix64(domain::entity::hash_bytes(record.as_bytes()))),
        }
        for request in records.chunks(request_records) {
            send(&site, &request.concat());
        }
        site.cluster.settle();

        expected.extend((0..BREAK_INS).map(|n| format!("45.{round}.{n}.9")));
        let found = critical_entities(&site.cluster.get(0, "/api/v1/findings?limit=1000"));
        assert_eq!(found, expected, "round {round}");
    }
}

#[test]
fn request_with_the_newest_record_first_is_analyzed_in_order() {
    let site = Site::start();
    let mut records = records(0);
    records.reverse();

    send(&site, &records.concat());
    site.cluster.settle();

    let findings = site.cluster.get(0, "/api/v1/findings?limit=1000");
    assert_eq!(critical_entities(&findings).len(), BREAK_INS as usize);
    assert!(!findings.to_string().contains("out of order"), "{findings}");
}
