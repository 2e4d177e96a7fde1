//! Tests of learning without a cluster: a simulated month, and labels in a local store.

use crate::support::command::run_line;

#[test]
fn simulated_month_has_models_after_first_day() {
    let printed = run_line(tempfile::tempdir().unwrap().path(), "learning month --duration 1d");
    assert!(printed.contains("on schedule, flow: better"), "{printed}");
}

#[test]
fn finding_labelled_expected_is_not_reported_again() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    run_line(dir, "generate --out day --duration 0.2h --campaign scan");
    let printed = run_line(dir, "detect day/conn.log --state state");
    let finding = printed.split_once("watchfire explain ").unwrap().1.split_whitespace().next();
    run_line(dir, &format!("label {} expected --state state", finding.unwrap()));
    let command = run_line(dir, "detect day/conn.log --state state");
    assert!(
        printed.contains("scans ports") && !command.contains("scans ports"),
        "{printed}{command}"
    );
}
