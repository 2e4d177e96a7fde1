//! Logs for the tests of the archive's storage.

use crate::support::logs::failure;

pub fn guesses(from: i64, count: i64) -> String {
    (from..from + count).map(|secs| failure(secs, "203.0.113.9")).collect()
}
