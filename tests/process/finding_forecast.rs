//! Tests of `forecast --findings` with the counts of a state file.

use crate::support::scenarios::finding_forecast::{log, run, stdout_of};
use std::fs;

#[test]
fn long_capture_is_forecast_in_report_and_from_state() {
    let temp = tempfile::tempdir().unwrap();
    let dir = &temp.path().canonicalize().unwrap();
    fs::write(dir.join("auth.log"), log()).unwrap();
    let arguments = ["--state", "kept", "--report", "r.html", "--year", "2026"];
    let detected = run(dir, &[&["detect", "auth.log"], &arguments[..]].concat());
    assert!(detected.status.code().is_some_and(|code| code <= 1), "{detected:?}");
    let page = fs::read_to_string(dir.join("r.html")).unwrap();
    assert!(page.contains("Three-day forecast") && page.contains("in the first day"));
    let forecast = || stdout_of(&run(dir, &["forecast", "--findings", "--state", "kept"]));
    let first = forecast();
    let again = run(dir, &["detect", "auth.log", "--state", "kept", "--year", "2026"]);
    assert!(again.status.code().is_some_and(|code| code <= 1), "{again:?}");
    assert_eq!(forecast(), first, "a file that is read again counts once");
    let printed =
        stdout_of(&run(dir, &["forecast", "--findings", "--state", "kept", "--report", "f.html"]));
    assert!(printed.contains("kept/state.redb before 2026-01-20T00:00:00Z"), "{printed}");
    assert!(printed.contains("assumed") && printed.contains("capacity "), "{printed}");
    let page = fs::read_to_string(dir.join("f.html")).unwrap();
    assert!(page.contains("Required capacity") && page.contains("<svg"));
    let missing = run(dir, &["forecast", "--findings", "--state", "none"]);
    assert!(!missing.status.success() && !dir.join("none").exists());
}
