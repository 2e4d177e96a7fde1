//! Tests of `search` over files.

use crate::support::command::{json, output, run, text, try_run};
use crate::support::logs::failure;
use crate::support::scenarios::archive::search;
use crate::support::scenarios::archive_queries::{LOGS, Queries, count, generate};
use crate::support::scenarios::sign_ins::{HOME, sign_in};

#[test]
fn saved_rule_matches_what_its_search_finds() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    generate(dir);
    let mut queries = Queries::new(dir, 3);
    for _ in 0..8 {
        let filter = queries.filter(3);
        std::fs::write(
            dir.join("rule.yml"),
            output(dir, &["search", &filter, "--as-rule", "Saved: 1"]),
        )
        .unwrap();
        let explained = json(
            dir,
            &[&["rules", "explain", "Saved: 1", "--rules", "rule.yml", "--output=json"][..], &LOGS]
                .concat(),
        );
        assert_eq!(explained["matches"], search(dir, &filter, &LOGS)["matched"], "{filter}");
    }
}

#[test]
fn aggregation_is_not_saved_as_a_rule_without_its_threshold() {
    let temp = tempfile::tempdir().unwrap();
    let query = "EventID=4625 | stats count by user | where count > 10";

    let saved = try_run(temp.path(), &["search", query, "--as-rule", "Guessing"]);

    let refusal = saved.unwrap_err();
    assert!(refusal.contains("correlation rule"), "{refusal}");
}

#[test]
fn log_text_stays_text_and_mistakes_are_explained() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    let record = serde_json::json!({
        "time": "2026-01-05T08:00:00Z", "user": "=cmd|\u{1b}[2J\u{9b}2J", "path": r"C:\Temp\a*b"
    });
    std::fs::write(dir.join("app.json"), format!("{record}\n{{\"cut\n")).unwrap();
    for query in [r"C:\Temp\a", r"path:*\\temp\\a\*b", "product:unparsed"] {
        assert_eq!(search(dir, query, &["app.json"])["matched"], 1, "{query}");
    }
    assert!(
        output(dir, &["search", "user:* | top user", "app.json", "--output", "csv"])
            .contains("\n'=cmd")
    );
    for query in ["*", "* | top user", "* | table user", "* | stats max(user)"] {
        for format in ["summary", "text", "csv", "json", "ndjson"] {
            let printed = output(dir, &["search", query, "app.json", "--output", format]);
            assert!(!printed.contains(['\u{1b}', '\u{9b}']), "{format}: {printed:?}");
        }
    }
    std::fs::write(dir.join("junk.log"), "x y\n".repeat(50_000)).unwrap();
    assert!((1_000..5_000).contains(&count(dir, "junk.log")), "rejected lines are not joined");
    let failed = run(dir, &["search", "user:(ann", "app.json"]);
    assert_eq!(failed.status.code(), Some(1));
    assert!(text(&failed.stderr).contains("parenthesis is not closed"));
}

#[test]
fn export_of_all_matches_is_sorted_across_files() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    for (name, first) in [("a.log", 0), ("b.log", 1)] {
        let log: String = (0..700).map(|n| failure(first + 2 * n, "203.0.113.9")).collect();
        std::fs::write(dir.join(name), log).unwrap();
    }

    let csv =
        output(dir, &["search", "*", "a.log", "b.log", "--all", "--oldest-first", "--output=csv"]);

    assert_eq!(csv.lines().count(), 1 + 1_400);
    assert!(csv.lines().skip(1).is_sorted());
}

#[test]
fn repeated_record_is_found_with_its_fields() {
    let temp = tempfile::tempdir().unwrap();
    let record = sign_in(0, "ann", HOME);
    std::fs::write(temp.path().join("twice.json"), format!("{record}\n{record}\n")).unwrap();

    assert_eq!(search(temp.path(), "account:ann", &["twice.json"])["matched"], 2);
}
