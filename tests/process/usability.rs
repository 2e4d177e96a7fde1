//! Tests of command names, the choice between a cluster and local state, and the `detect` summary.

use crate::cluster::TestCluster;
use crate::command::watchfire;
use crate::conn::{Conn, SCAN_EVERY};
use crate::nodes::run_ok;
use crate::ports::reserve_ports;
use std::path::Path;

/// Runs a command line that must succeed, and returns its standard output and standard error.
fn run(dir: &Path, line: &str) -> String {
    run_ok(watchfire(dir).args(line.split(' ')))
}

/// Runs `detect` on a scan with the default state, and returns the ID that it offers to explain.
fn detect_scan(dir: &Path) -> String {
    std::fs::write(dir.join("scan.log"), Conn::log(7, 0.2, true, SCAN_EVERY + 200)).unwrap();
    let summary = run(dir, "detect scan.log");
    summary.split_once("watchfire explain ").unwrap().1[..12].to_owned()
}

#[test]
fn corrupt_state_error_names_the_file() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    std::fs::write(dir.join("conn.log"), Conn::log(7, 0.2, false, 10)).unwrap();
    std::fs::write(dir.join("state.redb"), "not a database\n".repeat(10_000)).unwrap();
    let output = watchfire(dir).args(["detect", "conn.log", "--state", "."]).output().unwrap();
    let error = String::from_utf8_lossy(&output.stderr);
    assert_eq!(output.status.code(), Some(1), "{error}");
    assert!(error.contains("state.redb: the state is corrupt"), "{error}");
}

#[test]
fn threats_is_an_alias_of_findings() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    let id = detect_scan(dir);
    let listed = run(dir, "findings list --state");
    assert!(listed.contains(&id), "{listed}");
    assert_eq!(run(dir, "threats list --state"), listed);
    let help = run(dir, "--help");
    assert!(help.contains("\n  findings ") && !help.contains("\n  threats "), "{help}");
}

#[test]
fn commands_use_the_local_cluster_only_while_it_runs() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    let expect = |line: &str, expected: &str| {
        let printed = run(dir, line);
        assert!(printed.contains(expected), "{line}: {printed}");
    };
    let id = detect_scan(dir);
    std::fs::write(dir.join("feed.txt"), "203.0.113.9\n").unwrap();
    let up = TestCluster::start(dir, reserve_ports(), &["--no-api"]);
    let changes =
        ["exceptions add --host 10.9.9.9 --reason shared", "indicators add feed feed.txt"];
    for change in changes {
        expect(change, "applied to the cluster");
    }
    expect("exceptions list", "shared");
    expect("exceptions list --state", "no exceptions");
    expect("indicators list --state", "no lists");
    expect("indicators add other feed.txt --state own", "applied to the local state (own)");
    // Only the local state has the finding that `detect` printed.
    expect(&format!("explain {id}"), "Example 1");
    expect(&format!("label {id} tp"), "applied to the local state");

    up.stop();
    expect("exceptions list", "no exceptions");
    expect("rules list --off", "cannot reach ./watchfire-cluster");
    let listed = watchfire(dir).args(["findings", "list"]).output().unwrap();
    assert_eq!(listed.status.code(), Some(1), "an outage is not an empty list: {listed:?}");
    expect("findings list --state", &id);
    for change in changes {
        expect(change, "applied to the local state");
    }
    let explicit = ["exceptions", "list", "--cluster", "watchfire-cluster/operator.toml"];
    assert!(!watchfire(dir).args(explicit).output().unwrap().status.success());
}

#[test]
fn routine_diagnostics_need_verbose_but_input_warnings_do_not() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    run(dir, "generate --out sample --campaign scan --campaign beacon");
    std::fs::write(dir.join("cut.log"), Conn::log(8, 0.2, false, 40) + "truncated\n").unwrap();
    let summary = run(dir, "detect --no-state sample");
    let verbose = run(dir, "detect --no-state sample -v");
    assert!(summary.contains("\nCRITICAL ") && summary.contains("watchfire explain "), "{summary}");
    for diagnostic in ["\nDrift ", "\nNew ", "(still learning)"] {
        assert!(!summary.contains(diagnostic), "{summary}");
    }
    assert!(verbose.contains("\nDrift ") && verbose.contains("\nModels "), "{verbose}");
    let malformed = run(dir, "detect --no-state cut.log");
    assert!(malformed.contains("quarantined as malformed"), "{malformed}");
}

#[test]
fn rules_are_found_by_common_terms_and_techniques() {
    let temp = tempfile::tempdir().unwrap();
    let list = |text: &str| run_ok(watchfire(temp.path()).args(["rules", "list", text]));
    for term in ["LSASS", "Mimikatz", "Kerberoasting", "DCSync", "beacon", "brute force"] {
        assert!(list(&term.to_uppercase()).contains(term), "{term}");
    }
    for technique in ["t1003.006", "Credential Dumping"] {
        let listed = list(technique);
        assert!(listed.contains("DCSync by a non-machine account  [DCSync]"), "{listed}");
    }
}

#[test]
fn previous_rule_titles_still_work() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    let run_args = |args: &[&str]| run_ok(watchfire(dir).args(args));
    let (previous, current) = ("Port range of one host swept", "Large port scan of one host");
    detect_scan(dir);
    let reports = |state: &str| run(dir, &format!("detect scan.log --json --state {state}"));
    assert!(reports("plain").contains(current));
    for (title, state) in [(previous, "whole"), ("range of one host swept", "part")] {
        assert!(run_args(&["rules", "off", title, "--state", state]).contains(current));
        assert!(!reports(state).contains(current));
    }
    let added = run_args(&["exceptions", "add", "--rule", previous, "--reason", "our scanner"]);
    assert!(!added.contains("not built in"), "{added}");
    let findings = run(dir, "detect scan.log --quiet --output -");
    assert!(findings.contains("Port scan of one host"), "{findings}");
    assert!(!findings.contains(&format!("\"{current}\"")), "{findings}");
}
