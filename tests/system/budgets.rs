//! Tests that small requests cannot take large resources from a node.

use crate::support::command::try_run;
use crate::support::scenarios::archive::{assert_records, search, start_region};
use serde_json::json;

#[test]
fn expensive_search_stops_within_a_row_group() {
    let cluster = start_region(1, "");
    let record = json!({ "time": "2026-01-05T08:00:00Z", "note": "a".repeat(200) });
    std::fs::write(cluster.dir().join("app.json"), format!("{record}\n").repeat(16_000)).unwrap();
    cluster.run("send app.json");
    assert_records(cluster.dir(), 16_000);
    let terms: Vec<String> = (0..500).map(|number| format!("note:*a?a*a?{number}*b")).collect();

    let found = search(cluster.dir(), &terms.join(" OR "), &["--timeout", "4"]);

    assert!(found["missing"].to_string().contains("reached its deadline"), "{found}");
    assert_records(cluster.dir(), 16_000);
}

/// Returns a short rule whose patterns take about 50 MB.
pub fn expensive_rule(title: &str) -> String {
    let patterns: Vec<String> = (0..10).map(|number| format!(r"'{number}\w{{100}}'")).collect();
    format!(
        "title: {title}\nlogsource: {{product: linux}}\nlevel: low\ndetection:\n  \
         selection: {{message|re: [{}]}}\n  condition: selection\n",
        patterns.join(", ")
    )
}

#[test]
fn backtest_of_several_expensive_rules_is_refused() {
    let cluster = start_region(1, "");
    let rules = ["A", "B", "C"].map(expensive_rule).join("---\n");
    std::fs::write(cluster.dir().join("rules.yml"), rules).unwrap();

    let refusal = try_run(cluster.dir(), &["rules", "backtest", "rules.yml"]).unwrap_err();

    assert!(refusal.contains("test fewer at once"), "{refusal}");
}
