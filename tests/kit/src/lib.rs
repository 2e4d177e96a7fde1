//! Reports tests that are skipped for lack of a tool, a privilege or a data set.
//!
//! libtest cannot skip a test at run time, so a test that returns early counts as passed. Such a
//! test must call [`skip`], directly or through [`require_program`] or [`data`]. Fixtures belong to
//! the crates that use them.

use std::io::Write as _;
use std::path::{Path, PathBuf};

/// Reports that the current test, or a part of it, is skipped. Call it on the test's own thread,
/// which carries the test's name.
///
/// # Panics
///
/// Panics if `WATCHFIRE_FAIL_ON_SKIP` is `1`, as it is in CI.
#[track_caller]
pub fn skip(reason: &str) {
    let is_fatal = std::env::var_os("WATCHFIRE_FAIL_ON_SKIP").is_some_and(|value| value == "1");
    assert!(!is_fatal, "cannot skip with WATCHFIRE_FAIL_ON_SKIP=1: {reason}");
    report(reason);
}

/// Returns whether `program` is in `PATH`, and calls [`skip`] if it is not.
#[must_use]
#[track_caller]
pub fn require_program(program: &str) -> bool {
    let path = std::env::var_os("PATH").unwrap_or_default();
    let is_installed = std::env::split_paths(&path).any(|dir| dir.join(program).is_file());
    if !is_installed {
        skip(&format!("{program} is not installed"));
    }
    is_installed
}

/// Returns the path of a file or directory of the public data sets in `../shared/data`, or calls
/// [`skip`] if it is missing.
///
/// CI cannot install the data sets, so the absence of the whole directory is reported but is never
/// a failure.
#[must_use]
#[track_caller]
pub fn data(name: &str) -> Option<PathBuf> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../shared/data");
    let path = root.join(name);
    if path.exists() {
        return Some(path);
    }
    let reason = format!("../shared/data/{name} is missing");
    if root.is_dir() {
        skip(&reason);
    } else {
        report(&reason);
    }
    None
}

fn report(reason: &str) {
    let thread = std::thread::current();
    let line = format!("skipped {}: {reason}\n", thread.name().unwrap_or("a test"));
    // libtest captures `eprintln!` and discards the output of passing tests.
    let _ = std::io::stderr().write_all(line.as_bytes());
}
