//! An office's flows, in which one host starts to upload data.

use crate::support::command::output;
use crate::support::conn::HEADER;
use std::fs;
use std::ops::Range;
use std::path::Path;

/// Monday, 5 January 2026.
const MONDAY: i64 = 1_767_571_200;

pub fn flow(minute: i64, host: i64, to: &str, sent: u64) -> String {
    let time = MONDAY + minute * 60;
    format!(
        "{time}.0\tC{minute}x{host}\t10.0.0.{host}\t50000\t{to}\t443\ttcp\tssl\t\
         1.0\t{sent}\t9000\tSF\t8\t1220\t12\t9480\n"
    )
}

/// Returns the flows of thirty hosts that use one server. From Tuesday on, one of them uploads
/// `megabytes` to a new address each morning.
pub fn office(hours: Range<i64>, megabytes: u64) -> String {
    let mut log = String::new();
    for minute in hours.start * 60..hours.end * 60 {
        log.extend(
            (1..=30).filter(|n| (n + minute) % 15 == 0).map(|n| flow(minute, n, "10.0.1.1", 900)),
        );
        if minute > 1_440 && minute % 1_440 == 600 {
            log += &flow(minute, 7, &format!("45.9.0.{}", minute / 1_440), megabytes * 1_000_000);
        }
    }
    log
}

pub fn write(dir: &Path, name: &str, hours: Range<i64>) {
    fs::write(dir.join(name), HEADER.to_owned() + &office(hours, 90)).unwrap();
}

pub fn assert_verified(dir: &Path, id: &str) {
    let explained = output(dir, &["explain", "--verify", id]);
    for expected in [
        "Possible data exfiltration by 10.0.0.7",
        "90 MB sent to one rare address in 1 h; previously at most 0; peers at most 0",
        "verify pca",
        "verify mixture",
        "verify inputs: identical",
    ] {
        assert!(explained.contains(expected), "{expected}\n{explained}");
    }
}
