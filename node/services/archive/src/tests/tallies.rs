//! Compares the counts from tallies with those of a scan.

use super::{NOW, encode_as, open, sample_logs};
use crate::catalog::Catalog;
use crate::frame::{JournalKind, Version};
use crate::scan::{Scanner, Selector};
use erasure::{Erasures, Subject};
use rules::RuleSet;
use search::{Filter, Search, SearchRequest};
use serde_json::{Value, json};
use std::sync::{Arc, LazyLock};

static RULES: LazyLock<RuleSet> = LazyLock::new(|| RuleSet::load_only(&[]).0);

fn add_segment(catalog: &Catalog, version: Version, log: &[u8]) {
    catalog.append(&encode_as(version, log, false).0, JournalKind::Analyzed, NOW).unwrap();
    catalog.close_journals();
    catalog.seal_next().unwrap();
}

fn windows_log(ids: impl Iterator<Item = u32>) -> Vec<u8> {
    let line = |id: u32| {
        let record = json!({
            "EventTime": "2026-01-05T08:00:00Z", "Hostname": "ws1", "Channel": "Security",
            "EventID": id, "TargetUserName": format!("user{id}"),
        });
        format!("{record}\n")
    };
    ids.map(line).collect::<String>().into_bytes()
}

/// The response to a search, and the number of segments that it opened.
struct Outcome {
    response: Value,
    opened: usize,
}

fn search(catalog: &Catalog, request: &SearchRequest, uses_tallies: bool) -> Outcome {
    let search = Search::new(request, NOW).unwrap();
    let selector = Selector::Filter(Filter::compile(&search.query).unwrap());
    let mut scanner = Scanner::new(&selector, &search.goal, &RULES, &|| false);

    let mut opened = 0;
    for id in catalog.select_all(|entry| Some(entry.info.id.clone())) {
        let tally = catalog.tally(&id).filter(|_| uses_tallies);
        if !tally.is_some_and(|(tally, times)| scanner.count_tally(&tally, times)) {
            opened += 1;
            let erased = catalog.row_filter(&id);
            scanner.scan(&*catalog.open(&id).unwrap(), None, erased.as_ref()).unwrap();
        }
    }
    Outcome { response: json!(search.respond(scanner.found, Vec::new(), &|_| ())), opened }
}

fn query(text: &str) -> SearchRequest {
    SearchRequest { query: text.into(), limit: Some(3), ..Default::default() }
}

#[test]
fn tallies_of_every_format_give_the_response_of_a_scan() {
    let temp = tempfile::tempdir().unwrap();
    let catalog = open(temp.path());
    for (index, (_, log)) in sample_logs().iter().enumerate() {
        add_segment(&catalog, if index % 8 == 0 { Version::V1 } else { Version::V2 }, log);
    }
    while catalog.tally_next() {}

    let filters = [
        "*",
        "product:windows",
        "NOT log:conn",
        "log:*s* OR class:flow",
        "EventID:4624",
        "EventID:>4000 class!=process",
        "NOT EventID:*",
        "EventID=1",
        "log:sshd user:root",
        "log:sshd Failed",
        "EventID:99999 nonesuch:1",
    ];
    let commands = [
        "",
        "| count",
        "| count by product, log",
        "| top EventID",
        "| rare class",
        "| count by user",
        "| stats count, dc(log), max(EventID), sum(EventID), values(class) by product",
        "| stats latest(log) by product",
        "| timeline",
    ];
    let mut requests = Vec::new();
    for filter in filters {
        requests.extend(commands.map(|command| query(&format!("{filter} {command}"))));
        let count = query(&format!("{filter} | count"));
        for site in ["eu", "us"] {
            requests.push(SearchRequest { site: Some(site.into()), ..count.clone() });
        }
        requests.push(SearchRequest { since: Some("2026-01-05T08:00:01Z".into()), ..count });
    }

    for request in requests {
        let expected = search(&catalog, &request, false).response;
        assert_eq!(search(&catalog, &request, true).response, expected, "{}", request.query);
    }
    assert_eq!(search(&catalog, &query("* | count"), true).opened, 0);
}

#[test]
fn segment_of_too_many_kinds_is_counted_only_as_a_whole() {
    let temp = tempfile::tempdir().unwrap();
    let catalog = open(temp.path());
    add_segment(&catalog, Version::V2, &windows_log(10_000..12_000));
    assert!(catalog.tally_next());
    assert_eq!(catalog.awaiting_tally(), 0);

    for (text, opened) in [("* | count", 0), ("log:security | count", 1)] {
        let outcome = search(&catalog, &query(text), true);
        assert_eq!((&outcome.response["matched"], outcome.opened), (&json!(2_000), opened));
    }
}

#[test]
fn erased_records_are_not_counted_before_or_after_the_rewrite() {
    let temp = tempfile::tempdir().unwrap();
    let catalog = open(temp.path());
    add_segment(&catalog, Version::V2, &windows_log(10_000..10_005));
    assert!(catalog.tally_next());
    let assert_count = |opened| {
        let outcome = search(&catalog, &query("log:security | count"), true);
        assert_eq!((&outcome.response["matched"], outcome.opened), (&json!(4), opened));
    };

    catalog.set_erasures(Arc::new(Erasures::only(&Subject::new("user10003").unwrap())));
    assert_count(1);
    assert_eq!(catalog.erase_next(), Ok(true));
    assert_count(1);
    assert!(catalog.tally_next());
    assert_count(0);
}
