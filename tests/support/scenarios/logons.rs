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

/// Returns a command that kim ran with sudo.
pub fn sudo(secs: i64, command: &str) -> String {
    line(secs, "sudo", &format!("kim : TTY=pts/0 ; PWD=/srv ; USER=root ; COMMAND={command}"))
}

/// Returns a session in which kim works as on any day.
pub fn usual_session(start: i64) -> String {
    accepted(start, "kim", "203.0.113.5") + &sudo(start + 10, "/usr/bin/uptime")
}

/// Returns a session with a refused command, a usual one and an unknown one.
pub fn odd_session(start: i64, from: &str) -> String {
    accepted(start, "kim", from)
        + &sudo(start + 10, "/usr/bin/stat").replace("TTY=", "command not allowed ; TTY=")
        + &sudo(start + 20, "/usr/bin/uptime")
        + &sudo(start + 30, "/opt/tool --password hunter2")
}

/// The first-seen facts of an [`odd_session`] from [`OUTSIDE`].
pub const ODD_SESSION_FACTS: [&str; 3] =
    ["network 198.51.0.0/16", "refused sudo /usr/bin/stat", "program /opt/tool"];
