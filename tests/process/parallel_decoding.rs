//! Tests that logs are parsed on several threads if there are cores to spare.

use crate::support::command::{run_ok, watchfire};

#[test]
fn many_shards_parse_in_parallel_and_report_the_same_findings() {
    let temp = tempfile::tempdir().unwrap();
    let run = |line: &str| run_ok(watchfire(temp.path()).args(line.split(' ')));
    run("generate --out logs --format zeek-json --format csv --duration 3h --campaign scan");
    let failure = |n: u32| {
        let time = format!("2026-01-05T08:{:02}:{:02}Z", n / 120, n / 2 % 60);
        format!("{time} web sshd[{n}]: Failed password for root from 203.0.113.9 port 4 ssh2\n")
    };
    std::fs::write(temp.path().join("auth.log"), (0..7_000).map(failure).collect::<String>())
        .unwrap();
    for file in ["logs/conn.json", "logs/flows.csv", "auth.log"] {
        let [(one, expected), (four, findings)] = [1, 4].map(|shards| {
            let log = run(&format!("detect {file} -v --no-state --shards {shards} --out out"));
            (log, std::fs::read_to_string(temp.path().join("out")).unwrap())
        });
        assert!(!one.contains("in parallel") && four.contains("parsed in parallel"), "{four}");
        assert!(!expected.is_empty(), "{file}");
        assert_eq!(findings, expected, "{file}");
    }
}
