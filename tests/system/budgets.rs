//! Tests that a search stops at its deadline, for which computation must take time.

use crate::support::scenarios::archive::{assert_records, search, start_region};
use serde_json::json;

#[test]
fn expensive_search_stops_within_a_row_group() {
    let cluster = start_region(1, "");
    // The notes differ, because a search tests each distinct value only once.
    let line = |number| {
        let note = format!("{} {number}", "a".repeat(800));
        format!("{}\n", json!({ "time": "2026-01-05T08:00:00Z", "note": note }))
    };
    let log: String = (0..16_000).map(line).collect();
    std::fs::write(cluster.dir().join("app.json"), log).unwrap();
    cluster.run("send app.json");
    assert_records(cluster.dir(), 16_000);
    let terms: Vec<String> = (0..500).map(|number| format!("note:*a?a*a?{number}*b")).collect();

    let found = search(cluster.dir(), &terms.join(" OR "), &["--timeout", "4"]);

    assert!(found["missing"].to_string().contains("reached its deadline"), "{found}");
    assert_records(cluster.dir(), 16_000);
}
