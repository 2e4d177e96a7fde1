//! Tests of `watchfire bench --jobs`.

use crate::support::command::{text, try_run, watchfire};
use std::os::unix::fs::PermissionsExt as _;

const SMALL: [&str; 6] = ["bench", "--jobs", "--rounds", "1", "--duration", "0.4h"];

const RULE: &str = "title: Ping\nlogsource: {product: zeek}\ndetection:\n  it: {proto: icmp}\n  \
                    condition: it\n";

#[test]
#[ignore = "runs a benchmark for a minute"]
fn jobs_are_measured_for_both_binaries_and_the_peer() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    for rules in ["my rules/rules/windows", "my rules/rules/network/zeek"] {
        std::fs::create_dir_all(dir.join(rules)).unwrap();
        std::fs::write(dir.join(rules).join("ping.yml"), RULE).unwrap();
    }
    // The real peer takes a quarter of an hour to build, so this script records its arguments.
    let (peer, calls) = (dir.join("rsigma"), dir.join("calls"));
    std::fs::write(&peer, format!("#!/bin/sh\necho \"$@\" >> '{}'\n", calls.display())).unwrap();
    std::fs::set_permissions(&peer, std::fs::Permissions::from_mode(0o755)).unwrap();
    let mut bench = watchfire(dir);
    bench.args(SMALL).args(["--sigma", "my rules", "--beside", env!("CARGO_BIN_EXE_watchfire")]);
    let output = bench.env("PATH", dir).output().unwrap();
    assert!(output.status.success(), "{}", text(&output.stderr));
    let output = text(&output.stdout);
    assert_eq!(output.matches("relative to --beside").count(), 14, "{output}");
    assert_eq!(output.matches("relative to rsigma").count(), 2, "{output}");
    assert_eq!(output.matches("relative to detect").count(), 1, "{output}");
    assert_eq!(output.matches("bytes/event").count(), 2, "{output}");
    let (output, _) = output.split_once("size of the archive").unwrap();
    let own = output.lines().filter(|line| line.starts_with("  this "));
    assert_eq!(own.filter(|line| !line.contains(" 0.00 CPU s")).count(), 11, "{output}");
    let zeek = "engine eval -r sigma/rules/network/zeek --cross-rule-ac -e @zeek/conn.json\n";
    assert!(std::fs::read_to_string(calls).unwrap().ends_with(zeek));
}

#[test]
fn generated_evtx_has_the_events_of_generated_json() {
    let temp = tempfile::tempdir().unwrap();
    let run = |arguments: &[&str]| try_run(temp.path(), arguments).unwrap();
    run(&["generate", "--out=logs", "--duration=0.2h", "--format=windows", "--format=evtx"]);

    let query = "* | table time, EventID, Channel, user, src_ip, Image, CommandLine";
    let events = |log| run(&["search", query, log, "--all", "--output=csv"]);
    let from_evtx = events("logs/windows.evtx");

    assert!(from_evtx.lines().count() > 200, "{from_evtx}");
    assert_eq!(from_evtx, events("logs/windows.json"));
}

#[test]
fn unusable_arguments_are_named() {
    let temp = tempfile::tempdir().unwrap();
    let error = |more: [&str; 2]| try_run(temp.path(), &[&SMALL[..], &more].concat()).unwrap_err();
    assert!(error(["--sigma", "."]).contains("rules/windows"));
    assert!(error(["--beside", "/bin/false"]).contains("false detect sample --no-state"));
}
