//! Tests that state which ages out of full tables is not counted as a loss.

use crate::support::command::json;
use crate::support::logs::sshd;
use serde_json::{Value, json};

const HOUR: i64 = 3_600;
const MONTH: i64 = 720 * HOUR;

/// A harmless command that scores high enough for its process tree to be followed.
const COMMAND: &str =
    r"powershell.exe -NoProfile -ExecutionPolicy Bypass -File C:\ProgramData\IT\inventory.ps1";

fn losses(log: String) -> Value {
    let temp = tempfile::tempdir().unwrap();
    std::fs::write(temp.path().join("log"), log).unwrap();
    json(temp.path(), &["detect", "log", "--no-state", "--output=json"])["losses"].take()
}

#[test]
fn hourly_script_on_fifty_hosts_loses_nothing() {
    let start = |number: i64| {
        let host = number % 50;
        let secs = 1_767_603_600 + number / 50 * HOUR + host;
        let record = json!({
            "Channel": "Microsoft-Windows-Sysmon/Operational", "EventID": 1,
            "Computer": format!("ws{host}.corp.example"),
            "TimeCreated": formatting::time(domain::Timestamp::from_micros(secs * 1_000_000)),
            "User": r"NT AUTHORITY\SYSTEM", "LogonId": "0x3e7",
            "ProcessGuid": format!("{{00000000-0000-0000-0001-{number:012}}}"),
            "Image": r"C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe",
            "CommandLine": COMMAND,
            "ParentProcessGuid": format!("{{00000000-0000-0000-0002-{host:012}}}"),
            "ParentImage": r"C:\Windows\System32\svchost.exe",
        });
        format!("{record}\n")
    };

    assert_eq!(losses((0..50 * 720).map(start).collect()), json!({}));
}

#[test]
fn guesses_from_ever_new_addresses_lose_nothing() {
    const ADDRESSES: i64 = 70_000;
    let guess = |number: i64| {
        let address = std::net::Ipv4Addr::from_bits(0x2d00_0001 + 256 * number as u32);
        let message = format!("Failed password for root from {address}");
        sshd(number * MONTH / ADDRESSES - MONTH, "web1", &message)
    };

    assert_eq!(losses((0..ADDRESSES).map(guess).collect()), json!({}));
}
