//! Tests of command names, the choice between a cluster and local state, and the `detect` summary.

use crate::support::command::{run_ok, watchfire};
use crate::support::conn::Conn;
use crate::support::scenarios::usability::{detect_scan, run};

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
    let help = run(dir, "help --all");
    assert!(help.contains("\n  findings ") && !help.contains("\n  threats "), "{help}");
}

#[test]
fn routine_diagnostics_need_verbose_but_input_warnings_do_not() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    run(dir, "generate --out sample --rate 1 --campaign scan --campaign beacon");
    std::fs::write(dir.join("cut.log"), Conn::log(8, 0.2, false, 40) + "truncated\n").unwrap();
    let summary = run(dir, "detect --no-state sample");
    let verbose = run(dir, "detect --no-state sample -v");
    assert!(summary.contains("\nHIGH ") && !summary.contains("watchfire explain "), "{summary}");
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
fn exception_with_a_previous_rule_title_applies() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    let run_args = |args: &[&str]| run_ok(watchfire(dir).args(args));
    let (previous, current) = ("Port range of one host swept", "Large port scan of one host");
    detect_scan(dir);
    let reports = |state: &str| run(dir, &format!("detect scan.log --output json --state {state}"));
    assert!(reports("plain").contains(current));

    let added = run_args(&["exceptions", "add", "--rule", previous, "--reason", "our scanner"]);
    assert!(!added.contains("not built in"), "{added}");
    let findings = run(dir, "detect scan.log --quiet --out -");
    assert!(findings.contains("Port scan of one host"), "{findings}");
    assert!(!findings.contains(&format!("\"{current}\"")), "{findings}");
}
