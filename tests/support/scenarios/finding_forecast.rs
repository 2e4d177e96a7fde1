//! Ten days of logons from which to forecast.

use crate::os::{Output, Stdio};
use crate::support::command::watchfire;
use std::fmt::Write as _;
use std::path::Path;

/// Returns ten days of logons, with quiet nights and one hour of password guessing per day.
pub fn log() -> String {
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

pub fn run(dir: &Path, arguments: &[&str]) -> Output {
    watchfire(dir).args(arguments).stdin(Stdio::null()).output().unwrap()
}

pub fn stdout_of(output: &Output) -> String {
    let printed = String::from_utf8(output.stdout.clone()).unwrap();
    assert!(output.status.success(), "{printed}{}", String::from_utf8_lossy(&output.stderr));
    printed
}
