//! Tests that small rules and parsers cannot take large resources.

use crate::support::command::try_run;

/// Returns YAML lists that would take much time or memory, each with the expected refusal.
fn expensive_lists() -> [(String, &'static str); 3] {
    let patterns: Vec<String> = (0..20).map(|n| format!(r"'(?<a>\w{{150}}){n}'")).collect();
    [
        ("[".repeat(20_000) + &"]".repeat(20_000), "nested more than 128 levels"),
        (format!("[&a {}{}]", "x".repeat(5_000), ", *a".repeat(200)), "aliases expand"),
        (format!("[{}]", patterns.join(", ")), "would take over 128 MiB"),
    ]
}

fn assert_refused(command: &[&str], yaml: &str, expected: &str) {
    let temp = tempfile::tempdir().unwrap();
    std::fs::write(temp.path().join("content.yml"), yaml).unwrap();
    let refusal = try_run(temp.path(), &[command, &["content.yml"]].concat()).unwrap_err();
    assert!(refusal.contains(expected), "{refusal:.500}");
}

#[test]
fn expensive_rules_are_refused() {
    let rule = |field: &str, values: &str| {
        let detection = format!("  s:\n    {field}: {values}\n  condition: s\n");
        format!("title: t\nlogsource: {{product: zeek}}\ndetection:\n{detection}")
    };
    for (values, expected) in expensive_lists() {
        assert_refused(&["rules", "test"], &rule("a|re", &values), expected);
    }
    let dashes = rule("a|windash", "a-b-c-d-e-f-g-h-i");
    assert_refused(&["rules", "test"], &dashes, "would take over");
}

#[test]
fn expensive_parsers_are_refused() {
    const HEAD: &str =
        "name: p\nlogsource: {product: p, service: s}\nreader: regex\nmap: {time: a}";

    for (patterns, expected) in expensive_lists() {
        assert_refused(&["parsers", "test"], &format!("{HEAD}\npatterns: {patterns}\n"), expected);
    }
}
