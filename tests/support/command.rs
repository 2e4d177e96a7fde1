//! Runs the binary and other processes.

use crate::os::{Child, Command, Output};
use crate::support::wait::until;
use serde_json::Value;
use std::path::Path;

/// The zones that tests may name, so that they do not need the host's `tzdata`. The files are from
/// release 2025b of the IANA time zone database, which is in the public domain.
const ZONE_DIR: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/zoneinfo");

/// Runs a command. Returns its standard output on success, or all output on failure.
pub fn try_run(dir: &Path, arguments: &[&str]) -> Result<String, String> {
    let output = watchfire(dir).args(arguments).output().unwrap();
    let stdout = text(&output.stdout);
    if output.status.success() { Ok(stdout) } else { Err(stdout + &text(&output.stderr)) }
}

pub fn run(dir: &Path, arguments: &[&str]) -> Output {
    watchfire(dir).args(arguments).output().unwrap()
}

pub fn text(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}

/// Returns a command for the binary that keeps its state in `dir`.
pub fn watchfire(dir: &Path) -> Command {
    let mut command = crate::os::program();
    command.env("XDG_STATE_HOME", dir).env("TZDIR", ZONE_DIR).current_dir(dir);
    command
}

/// Runs a command that must succeed, and returns only its standard output.
pub fn run_for_stdout(command: &mut Command) -> String {
    let output = command.output().unwrap();
    let printed = String::from_utf8_lossy(&output.stdout).into_owned();
    let error = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{command:?}\n{printed}{error}");
    printed
}

/// Runs a command that must succeed, and returns its output.
pub fn output(dir: &Path, arguments: &[&str]) -> String {
    let output = run(dir, arguments);
    assert!(output.status.success(), "{arguments:?}: {output:?}");
    String::from_utf8(output.stdout).unwrap()
}

/// Runs a command that must exit with `code`, and returns all of its output.
#[track_caller]
pub fn exits_with(dir: &Path, code: i32, arguments: &[&str]) -> String {
    let output = run(dir, arguments);
    let printed = text(&output.stdout) + &text(&output.stderr);
    assert_eq!(output.status.code(), Some(code), "{arguments:?}\n{printed}");
    printed
}

/// Runs a command that must succeed, and parses its output as JSON.
pub fn json(dir: &Path, arguments: &[&str]) -> Value {
    serde_json::from_str(&output(dir, arguments)).unwrap()
}

/// Waits for `child` to exit, and returns its output.
pub fn wait_for_exit(mut child: Child) -> Output {
    until("the process exits", || child.try_wait().unwrap());
    child.wait_with_output().unwrap()
}

/// Runs a command with space-separated arguments, which must succeed, and returns its output.
pub fn run_line(dir: &Path, line: &str) -> String {
    try_run(dir, &line.split(' ').collect::<Vec<_>>()).unwrap()
}

/// Runs a command that must succeed, and returns all of its output.
pub fn run_ok(command: &mut Command) -> String {
    let output = command.output().unwrap();
    let printed = text(&output.stdout) + &text(&output.stderr);
    assert!(output.status.success(), "{command:?}\n{printed}");
    printed
}

/// A process that is killed on drop.
pub struct ChildGuard(pub Child);

impl Drop for ChildGuard {
    fn drop(&mut self) {
        let _ended = self.0.kill().and_then(|()| self.0.wait());
    }
}
