//! Log records that several tests send.

use serde_json::{Value, json};

pub const DAY: i64 = 86_400;

/// A Unix time at the start of an hour.
pub const START: i64 = 1_767_600_000;

/// Returns a record of the Windows event "log cleared", which always matches a rule.
pub fn log_cleared(host: &str, time: &str) -> Value {
    json!({
        "EventTime": time, "Hostname": host, "EventID": 1102,
        "Channel": "Security", "SourceName": "Microsoft-Windows-Eventlog",
    })
}

/// Returns a record of a tool that cuts off a host's security agent, which is a High finding.
pub fn agent_silenced(host: &str, time: &str) -> Value {
    json!({
        "EventTime": time, "Hostname": host, "EventID": 5447, "Channel": "Security",
        "FilterName": "Custom Outbound Filter",
    })
}

/// Returns an sshd syslog line from `host`, `secs` seconds after [`START`].
pub fn sshd(secs: i64, host: &str, message: &str) -> String {
    let time = formatting::time(domain::Timestamp::from_micros((START + secs) * 1_000_000));
    format!("<38>1 {time} {host} sshd 7 - - {message} port 4000 ssh2\n")
}

/// Returns a log line for a failed logon as root on web1.
pub fn failure(secs: i64, address: &str) -> String {
    sshd(secs, "web1", &format!("Failed password for root from {address}"))
}

/// Returns the nodes' wall time. In a simulation, the host's clock would make every run different.
pub fn now() -> jiff::Timestamp {
    jiff::Timestamp::from_microsecond(platform::clock::wall().micros()).unwrap()
}
