//! The built-in rules and their test cases. They live in the crate's `rules/` directory, one file
//! per topic, and `build.rs` generates the list.

/// File name suffix of the test cases for the adjacent rule file.
pub const CASES_SUFFIX: &str = ".cases.yml";

/// Embedded files as `(relative path, contents)` pairs.
pub type Files = &'static [(&'static str, &'static str)];

const FILES: (Files, Files) = include!(concat!(env!("OUT_DIR"), "/pack.rs"));

/// All built-in rule files, in load order.
pub const PACK: Files = FILES.0;

pub const CASES: Files = FILES.1;
