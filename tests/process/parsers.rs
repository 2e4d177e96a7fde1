//! Tests parsers that are defined in YAML: the guide's example and the built-in ones.

use crate::support::command::{json, run, run_line, text};
use crate::support::queries::items;
use crate::support::scenarios::parsers::{guide_block, write_example};
use serde_json::Value;
use std::path::Path;

fn refused(dir: &Path, line: &str) -> String {
    let output = run(dir, &line.split(' ').collect::<Vec<_>>());
    assert_eq!(output.status.code(), Some(1), "{line}: {output:?}");
    text(&output.stdout) + &text(&output.stderr)
}

#[test]
fn parser_of_the_guide_detects_password_guessing() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    write_example(dir);
    let shown =
        json(dir, &["parsers", "explain", "shop.log", "--parsers", "shop.yml", "--output=json"]);
    let classes: Vec<&Value> = items(&shown).map(|it| &it["typed"]["class"]).collect();
    assert_eq!(classes, ["authentication", "authentication", "api"]);
    assert!(run_line(dir, "parsers test shop.yml").contains("1 of 1 tests passed"));
    assert_eq!(run_line(dir, "parsers add shop.yml"), "added the parser shop (1 test)\n");
    assert_eq!(run_line(dir, "parsers show shop"), guide_block("yaml"));

    let report = json(dir, &["detect", "attack.log", "--output=json", "--out", "found.json"]);
    assert_eq!(report["incidents"][0]["severity"], "Critical", "{report}");
    let found = std::fs::read_to_string(dir.join("found.json")).unwrap();
    assert!(found.contains("signed in, ***") && !found.contains("7f3a9c"), "{found}");

    run_line(dir, "parsers remove shop");
    assert!(refused(dir, "parsers remove shop").contains("no added parser is named shop"));
    assert!(!run_line(dir, "parsers list").contains("shop"));
}

#[test]
fn faulty_parser_is_explained_and_not_added() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    write_example(dir);
    let write = |from: &str, to: &str| {
        std::fs::write(dir.join("shop.yml"), guide_block("yaml").replace(from, to)).unwrap();
    };
    write("user: account", "usr: account");
    assert!(refused(dir, "parsers test shop.yml").contains("shop.yml: map: `usr` is not a typed"));
    write("'wrong password': failure", "'wrong password': success");
    let failure = r#"shop, test 1: `status` is "success", expected "failure""#;
    assert!(refused(dir, "parsers test shop.yml").contains(failure));
    assert!(refused(dir, "parsers add shop.yml").contains("nothing was added"));
    assert!(!run_line(dir, "parsers list").contains("shop"));
    write("'[auth]', ", "");
    let explained = run_line(dir, "parsers explain shop.log --parsers shop.yml");
    assert!(explained.contains("not recognized by shop: the line has none of the"), "{explained}");
}

#[test]
fn built_in_parsers_pass_their_tests_and_are_in_the_guide() {
    let temp = tempfile::tempdir().unwrap();
    run_line(temp.path(), "parsers test");
    let listed = json(temp.path(), &["parsers", "list", "--output=json"]);
    assert!(items(&listed).count() >= 24);
    for name in items(&listed).map(|it| it["name"].as_str().unwrap()) {
        assert!(
            include_str!("../../docs/guides/parsers.md").contains(&format!("`{name}`")),
            "{name}"
        );
    }
}

#[test]
fn rule_for_the_earlier_log_source_of_fortigate_matches() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    let record = "Jan  5 08:00:01 fg1 CEF:0|Fortinet|Fortigate|v7.2.8|39426|event:vpn \
                  ssl-login-fail|7|FTNTFGTlogid=0101039426 cat=event:vpn FTNTFGTsubtype=vpn \
                  act=ssl-login-fail FTNTFGTremip=203.0.113.9 duser=ann\n";
    let rule = "title: Failed VPN logon\nlevel: high\nlogsource: {product: cef, service: events}\n\
                detection:\n  \
                vpn: {cef.vendor: Fortinet, FTNTFGTsubtype: vpn, act: ssl-login-fail}\n  \
                condition: vpn\n";
    std::fs::write(dir.join("fg1.log"), record).unwrap();
    std::fs::write(dir.join("vpn.yml"), rule).unwrap();

    run_line(dir, "detect fg1.log --year 2026 --no-state --rules vpn.yml --out found.json");
    let found = std::fs::read_to_string(dir.join("found.json")).unwrap();
    assert!(found.contains("Failed VPN logon"), "{found}");
    for query in ["FTNTFGTsubtype:vpn|count", "subtype:vpn|count"] {
        assert_eq!(run_line(dir, &format!("search {query} fg1.log")), "1\n", "{query}");
    }
}
