//! Tests the exit codes of `send`, searches and backtests when logs or nodes are missing.

use crate::support::cluster::Cluster;
use crate::support::command::{run, run_line, text};
use crate::support::logs::failure;
use crate::support::scenarios::archive::start_region;
use std::fs;

const RULE: &str = "title: Root\nlevel: high\nlogsource: {product: linux}\n\
                    detection: {logon: {user: root}, condition: logon}\n";

/// Runs commands, and compares all of their exit codes at once.
#[track_caller]
fn assert_exits(cluster: &Cluster, expected: &[(&str, i32)]) {
    let mut printed = String::new();
    let mut actual = Vec::new();
    for (line, _) in expected {
        let output = run(cluster.dir(), &line.split(' ').collect::<Vec<_>>());
        printed += &format!("{line}:\n{}", text(&output.stderr));
        actual.push((*line, output.status.code().unwrap()));
    }
    assert_eq!(actual, expected, "{printed}");
}

fn guesses(count: i64, source: &str) -> String {
    (0..count).map(|secs| failure(secs, source)).collect()
}

#[test]
fn send_succeeds_only_if_the_logs_were_read() {
    let cluster = start_region(3, "");
    let write = |name: &str, log: &[u8]| fs::write(cluster.dir().join(name), log).unwrap();
    let junk = |count| "\u{1}junk\n".repeat(count);
    write("junk.log", junk(30).as_bytes());
    write("many.log", (guesses(30, "45.2.0.3") + &junk(11)).as_bytes());
    fs::create_dir(cluster.dir().join("case")).unwrap();
    write("case/.auth.log", (guesses(30, "45.2.0.4") + &junk(2)).as_bytes());
    write("case/tool", b"\x7fELF\x02\x01\0\0");

    assert_exits(
        &cluster,
        &[
            ("send junk.log", 5),
            ("send many.log", 5),
            ("send case", 0),
            ("send case missing.log", 5),
            ("send many.log missing.log --allow-incomplete", 0),
        ],
    );
}

#[test]
fn results_are_whole_until_a_node_is_down() {
    let cluster = start_region(3, "");
    let dir = cluster.dir();
    fs::write(dir.join("auth.log"), guesses(150, "45.2.0.3")).unwrap();
    fs::write(dir.join("root.yml"), RULE).unwrap();
    fs::write(dir.join("bad.txt"), "45.2.0.3\n").unwrap();
    cluster.run("send auth.log");
    cluster.settle_all();
    let rows = run_line(dir, "search user:root --output csv").lines().count();

    assert_exits(&cluster, &[("rules backtest root.yml", 0)]);
    cluster.nodes.kill("eu-3");
    cluster.settle();
    assert_exits(
        &cluster,
        &[
            ("search user:root", 5),
            ("search user:root --allow-incomplete", 0),
            ("rules backtest root.yml", 5),
            ("indicators add bad bad.txt --look-back 2026-01-01", 5),
        ],
    );
    assert_eq!(rows, 1 + 150);
}
