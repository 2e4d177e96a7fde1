//! Syslog lines of logons.

pub const OUTSIDE: &str = "198.51.100.7";

/// Returns a syslog line of web1, `secs` seconds after the start of 5 January.
pub fn line(secs: i64, tag: &str, message: &str) -> String {
    let (day, hour, minute) = (5 + secs / 86_400, secs / 3_600 % 24, secs / 60 % 60);
    format!("Jan {day:2} {hour:02}:{minute:02}:{:02} web1 {tag}: {message}\n", secs % 60)
}

/// Returns a line of sshd about the connection that started at `start`.
pub fn sshd((start, delay): (i64, i64), result: &str, user: &str, from: &str) -> String {
    let message = format!("{result} for {user} from {from} port {} ssh2", 1_024 + start % 60_000);
    line(start + delay, &format!("sshd[{start}]"), &message)
}

pub fn failed(secs: i64, user: &str, from: &str) -> String {
    sshd((secs, 0), "Failed password", user, from)
}

pub fn accepted(secs: i64, user: &str, from: &str) -> String {
    sshd((secs, 0), "Accepted password", user, from)
}

pub fn repeat(count: i64, lines: impl Fn(i64) -> String) -> String {
    (0..count).map(lines).collect()
}

pub fn spray_with_success() -> String {
    repeat(30, |n| failed(n * 900, &format!("user{n}"), OUTSIDE))
        + &accepted(30_000, "kim", OUTSIDE)
}

/// Returns failed logons, one a second from `start`, that are enough for a High finding.
pub fn guesses(start: i64, user: &str, from: &str) -> String {
    repeat(70, |n| failed(start + n, user, from))
}

/// Returns guesses that end in a logon.
pub fn break_in(start: i64, user: &str, from: &str) -> String {
    guesses(start, user, from) + &accepted(start + 70, user, from)
}
