//! Tests of `forecast --findings`, with the counts of a cluster node or of a standalone state file.

use crate::cluster::TestCluster;
use crate::command::watchfire;
use crate::ports::reserve_ports;
use std::fmt::Write as _;
use std::fs;
use std::path::Path;
use std::process::{Output, Stdio};

/// Returns ten days of logons, with quiet nights and one hour of password guessing per day.
fn log() -> String {
    let mut text = String::new();
    for hour in 0..240 {
        let (day, hour) = (10 + hour / 24, hour % 24);
        let guesses = if hour == 14 { 40 } else { 0 };
        let logons = if hour < 7 { 3 } else { 12 + hour % 4 };
        for n in 0..logons + guesses {
            let (minute, id) = (n * 59 / (logons + guesses), 1_000 + n);
            let outcome = if n < guesses { "Failed" } else { "Accepted" };
            let host = if n < guesses { 200 + day % 5 } else { n % 9 };
            writeln!(
                text,
                "Jan {day} {hour:02}:{minute:02}:00 gate sshd[{id}]: {outcome} password for root \
                 from 10.0.0.{host} port {} ssh2",
                2_000 + n
            )
            .unwrap();
        }
    }
    text
}

/// The hour after the last one in the log.
const END: &str = "2026-01-20T00:00:00Z";

fn run(dir: &Path, arguments: &[&str]) -> Output {
    watchfire(dir).args(arguments).stdin(Stdio::null()).output().unwrap()
}

fn stdout_of(output: &Output) -> String {
    let printed = String::from_utf8(output.stdout.clone()).unwrap();
    assert!(output.status.success(), "{printed}{}", String::from_utf8_lossy(&output.stderr));
    printed
}

#[test]
fn node_forecasts_from_its_hourly_counts() {
    let temp = tempfile::tempdir().unwrap();
    let dir = &temp.path().canonicalize().unwrap();
    let up = TestCluster::start(dir, reserve_ports(), &["--regions", "eu", "--nodes", "1"]);
    fs::write(dir.join("auth.log"), log()).unwrap();
    let sent = run(dir, &["send", "auth.log", "--source", "gate", "--year", "2026"]);
    stdout_of(&sent);
    let forecast =
        |more: &[&str]| run(dir, &[&["forecast", "--findings", "--until", END], more].concat());
    let printed = stdout_of(&forecast(&[]));
    for part in ["events ", "findings ", "capacity ", "day 3", "assumed"] {
        assert!(printed.contains(part), "{part}: {printed}");
    }
    let printed =
        stdout_of(&forecast(&["--region", "eu", "--class", "brute_force", "--hours", "24"]));
    assert!(printed.contains("attacks brute_force in eu"), "{printed}");
    assert!(!printed.contains("capacity "), "{printed}");
    let printed = stdout_of(&forecast(&["--source", "gate", "--output", "-", "--levels", "80,90"]));
    assert!(printed.starts_with("series,origin,t,mean,lo80,hi80,lo90,hi90\n"), "{printed}");
    assert_eq!(printed.lines().filter(|line| line.starts_with("events of gate,")).count(), 72);
    assert!(printed.contains(",2026-01-20T00:00:00Z,"), "{printed}");
    let unknown_region = forecast(&["--region", "mars"]);
    assert!(!unknown_region.status.success());
    let error = String::from_utf8_lossy(&unknown_region.stderr).into_owned();
    assert!(error.contains("has no counts for region mars"), "{error}");
    // There are no counts for the weeks before the current time.
    let now = run(dir, &["forecast", "--threats"]);
    let error = String::from_utf8_lossy(&now.stderr).into_owned();
    assert!(!now.status.success() && error.contains("--until TIME"), "{error}");
    drop(up);
}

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
