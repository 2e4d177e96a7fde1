//! Flagged events, and the searches that must find them.

use crate::support::queries::items;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::path::Path;

pub const HOST: &str = "ws014.corp.example";

pub const SCANNER: &str = "198.51.100.7";

pub const EXPLOITER: &str = "203.0.113.9";

const SHA256: &str = "275A021BBFB6489E54D471899F7DB9D1663FC695EC2FE2A2C4538AABF651FD0F";

/// Searches, each with the entities whose findings it must return.
pub const SEARCHES: &[(&str, &[&str])] = &[
    ("nadia.d", &[HOST]),
    (r"user:CORP\Nadia.D", &[HOST]),
    ("user:ws014", &[]),
    ("upd.exe", &[HOST]),
    (r"C:\Users\Public\upd.exe", &[HOST]),
    ("process:rundll32", &[HOST]),
    ("file:d.dmp", &[HOST]),
    ("domain:granitepay49", &[HOST]),
    ("hunter2", &[]),
    (SHA256, &[HOST]),
    ("T1003", &[HOST]),
    ("technique:T1003.002", &[]),
    // The host's address finds its findings, and its name those of the address.
    ("10.20.32.24", &[HOST, "10.20.32.24"]),
    ("host:ws014.corp.example", &[HOST, "10.20.32.24"]),
    ("10.20.32.2", &[]),
    ("host:10.20.32.0/24", &[HOST, "10.20.32.24"]),
    ("ip:192.168.0.0/16", &[SCANNER, EXPLOITER]),
    ("2001:db8::/32", &[]),
    ("192.168.1.129:80", &[SCANNER, EXPLOITER]),
    ("D-Link", &[EXPLOITER]),
    ("2020899", &[EXPLOITER]),
    ("sid:202089", &[]),
    ("signature:\"poor reputation\"", &[SCANNER]),
    ("sid:2020899 OR user:nadia.d", &[HOST, EXPLOITER]),
    ("(CINS OR D-Link) severity:high", &[EXPLOITER]),
    ("class:signature -CINS -ws014", &[EXPLOITER]),
    ("last:24h", &[]),
    ("severity:>critical", &[]),
    ("class:signature NOT (CINS OR ws014)", &[EXPLOITER]),
    ("signature:(*cins* OR nothing) severity:>=low", &[SCANNER]),
    ("signature:cins* OR severity:>critical", &[]),
    ("last:9999w status:open assignee:none CINS", &[SCANNER]),
];

fn sysmon(id: u32, time: &str, mut fields: Value) -> Value {
    fields["EventID"] = json!(id);
    fields["EventTime"] = json!(format!("2025-03-04T{time}Z"));
    fields["Computer"] = json!(HOST);
    fields["Channel"] = json!("Microsoft-Windows-Sysmon/Operational");
    fields["SourceName"] = json!("Microsoft-Windows-Sysmon");
    fields
}

fn alert(time: &str, [src, dst]: [&str; 2], sid: u32, name: &str, severity: u8) -> Value {
    json!({
        "timestamp": format!("2025-03-04T{time}.000000+0000"), "event_type": "alert",
        "src_ip": src, "src_port": 40_000, "dest_ip": dst, "dest_port": 80, "proto": "TCP",
        "alert": { "signature_id": sid, "signature": name, "severity": severity },
    })
}

/// Writes `logs.json`: credential dumps on one host in two hours, and Suricata alerts.
pub fn write_logs(dir: &Path) {
    let dump = |time, user: &str| {
        let command = r"rundll32 C:\Windows\System32\comsvcs.dll, MiniDump 712 C:\T\d.dmp full";
        let fields = json!({
            "Image": r"C:\Windows\System32\rundll32.exe", "User": user,
            "CommandLine": format!("{command} https://me:hunter2@cdn.granitepay49.example/u"),
            "ParentImage": r"C:\Users\Public\upd.exe", "Hashes": format!("SHA256={SHA256}"),
        });
        sysmon(1, time, fields)
    };
    let connection = json!({
        "Image": r"C:\Windows\System32\svchost.exe", "Initiated": "true", "Protocol": "tcp",
        "SourceIp": "10.20.32.24", "SourcePort": 50_000,
        "DestinationIp": "10.20.0.10", "DestinationPort": 88,
    });
    let (victim, reputation) = ("192.168.1.129", "ET CINS Poor Reputation IP group 89");
    let records = [
        dump("05:00:00", r"CORP\nadia.d"),
        // The host's address becomes known only after its first finding.
        sysmon(3, "05:01:00", connection),
        alert("05:02:00", ["10.20.32.24", "192.0.2.1"], 9_000_001, "LOCAL <b>Odd</b> agent", 1),
        alert("05:03:00", [SCANNER, victim], 2_403_388, reputation, 2),
        alert("05:04:00", [EXPLOITER, victim], 2_020_899, "ET EXPLOIT D-Link HNAP", 1),
        dump("06:00:00", r"CORP\emil.m"),
    ];
    std::fs::write(dir.join("logs.json"), records.map(|it| format!("{it}\n")).concat()).unwrap();
}

pub fn entities(listing: &Value) -> BTreeSet<&str> {
    assert!(listing["threats"].is_array(), "{listing}");
    items(&listing["threats"]).map(|it| it["entity"]["name"].as_str().unwrap()).collect()
}
