//! Tests that `detect` counts its losses, and that unusable input is refused.

use crate::support::command::{json as json_output, output, run, text, watchfire};
use crate::support::logs::{failure, sshd};
use crate::support::scenarios::limits::write_indicator_logs;
use actors::losses::Loss;
use flate2::Compression;
use flate2::write::GzEncoder;
use serde_json::json;
use std::collections::BTreeSet;
use std::io::Write as _;

#[test]
fn limits_page_lists_exactly_the_kinds_of_loss() {
    let page = include_str!("../../docs/reference/limits.md");
    let section = page.split("\n## ").find(|s| s.starts_with("Counted losses")).unwrap();
    let rows = section.lines().filter_map(|line| line.strip_prefix("| `")?.split('`').next());
    let names: BTreeSet<&str> = Loss::ALL.iter().map(|kind| kind.name()).collect();
    assert_eq!(names.len(), Loss::ALL.len(), "two kinds have the same name");
    assert_eq!(rows.collect::<BTreeSet<_>>(), names);
}

#[test]
fn detect_summary_counts_its_losses() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    write_indicator_logs(dir);
    output(dir, &["indicators", "add", "feed", "list.txt"]);
    let summary = json_output(dir, &["detect", "--output=json", "many.log"]);
    assert_eq!(summary["losses"], json!({ "indicator_hit_dropped": 3 }));

    // Each day opens another timeline for the same address, on a host with its own clock.
    let days = (0..8).map(|day| {
        sshd(-day * 86_400, &format!("web{day}"), "Failed password for root from 45.2.0.3")
    });
    std::fs::write(dir.join("days.log"), failure(0, "45.2.0.3") + &days.collect::<String>())
        .unwrap();
    let mut detect = watchfire(dir);
    detect.args(["detect", "--no-state", "-"]);
    let summary =
        detect.stdin(std::fs::File::open(dir.join("days.log")).unwrap()).output().unwrap();
    assert!(text(&summary.stdout).contains("windows cleared"), "{summary:?}");
}

#[test]
fn global_options_work_before_or_after_subcommand() {
    let temp = tempfile::tempdir().unwrap();
    for command in [
        "notify add a webhook https://a.example --cluster missing.toml --output json",
        "notify add a --cluster missing.toml webhook https://a.example",
        "audit verify --cluster missing.toml",
        "audit --cluster missing.toml verify",
    ] {
        let output = run(temp.path(), &command.split(' ').collect::<Vec<_>>());
        let error = text(&output.stderr);
        assert!(error.starts_with("watchfire: missing.toml"), "{command}: {error}");
    }
}

#[test]
fn indicator_list_without_indicators_is_refused() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    let gzip = |bytes: &[u8]| {
        let mut encoder = GzEncoder::new(Vec::new(), Compression::fast());
        encoder.write_all(bytes).unwrap();
        encoder.finish().unwrap()
    };
    // Five GiB of zeros, as gzip members of one MiB each.
    let zeros = gzip(&vec![0; 1 << 20]).repeat(5 << 10);
    let hidden = [gzip(&b"203.0.113.9\n".repeat(1_000)), zeros.clone()].concat();
    for (content, reason) in [
        (&zeros[..], "zero bytes"),
        (&hidden, "zero bytes"),
        (b"# only a comment\n", "no usable indicator"),
        (b"10.0.0.1\n", "no usable indicators; skipped: 1 private"),
    ] {
        std::fs::write(dir.join("list"), content).unwrap();
        let output = run(dir, &["indicators", "add", "feed", "list"]);
        assert!(!output.status.success() && text(&output.stderr).contains(reason), "{output:?}");
    }
    assert!(text(&run(dir, &["indicators", "list"]).stdout).starts_with("no lists"));
}
