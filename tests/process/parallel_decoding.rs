//! Tests that `detect` parses a file on several threads when it has many shards.

use crate::command::watchfire;
use crate::nodes::run_ok;

#[test]
fn many_shards_parse_in_parallel_and_report_the_same_findings() {
    let temp = tempfile::tempdir().unwrap();
    let run = |line: &str| run_ok(watchfire(temp.path()).args(line.split(' ')));
    run("generate --out logs --format zeek-json --hours 3 --campaign scan");
    let [(one, expected), (four, findings)] = [1, 4].map(|shards| {
        let log =
            run(&format!("detect logs/conn.json -v --no-state --shards {shards} --output out"));
        (log, std::fs::read_to_string(temp.path().join("out")).unwrap())
    });
    assert!(!one.contains("parsed in parallel") && four.contains("parsed in parallel"), "{four}");
    assert!(!expected.is_empty());
    assert_eq!(findings, expected);
}
