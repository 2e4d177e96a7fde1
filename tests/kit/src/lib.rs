//! Checks for the programs and data sets that a test needs, and the size of randomized tests.
//!
//! libtest cannot skip a test at run time, so a test that returned early would count as passed. A
//! test that lacks something therefore fails, and such tests stay out of the default tier.

pub mod content;

use std::path::{Path, PathBuf};

/// Returns whether costly tests run in full. `.ci/run full` sets the variable.
#[must_use]
pub fn is_thorough() -> bool {
    std::env::var_os("WATCHFIRE_THOROUGH_TESTS").is_some()
}

/// Returns the number of cases or seeds of a costly test: `thorough`, or a quarter of it.
#[must_use]
pub fn cases(thorough: u32) -> u32 {
    if is_thorough() { thorough } else { thorough / 4 }
}

/// Returns the step of a costly test that tries every position of an input. It is odd, so that the
/// test reaches every byte of an aligned word.
#[must_use]
pub fn stride() -> usize {
    if is_thorough() { 1 } else { 5 }
}

/// Checks that `program` is in `PATH`.
///
/// # Panics
///
/// Panics if it is not.
#[track_caller]
pub fn require_program(program: &str) {
    let path = std::env::var_os("PATH").unwrap_or_default();
    let is_installed = std::env::split_paths(&path).any(|dir| dir.join(program).is_file());
    assert!(is_installed, "{program} is not installed; `.ci/run full` installs it");
}

/// Returns the path of a file or directory of the public data sets in `../shared/data`.
///
/// # Panics
///
/// Panics if it is missing.
#[must_use]
#[track_caller]
pub fn data(name: &str) -> PathBuf {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../shared/data").join(name);
    assert!(
        path.exists(),
        "this test needs the public data set ../shared/data/{name}; \
         \"Public data\" in benchmarks/README.md says where to download it"
    );
    path
}

/// Returns all files with `extension` under `dir`, sorted.
pub fn files_under(dir: &Path, extension: &str) -> Vec<PathBuf> {
    let mut found = Vec::new();
    let mut pending = vec![dir.to_owned()];
    while let Some(dir) = pending.pop() {
        for entry in std::fs::read_dir(dir).unwrap() {
            let path = entry.unwrap().path();
            if path.is_dir() {
                pending.push(path);
            } else if path.extension().is_some_and(|e| e == extension) {
                found.push(path);
            }
        }
    }
    found.sort();
    found
}
