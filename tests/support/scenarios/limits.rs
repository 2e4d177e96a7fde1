//! A record that matches more indicators than are kept.

use serde_json::json;
use std::path::Path;

/// Writes `list.txt` with eleven addresses, and `many.log` with one record that has all of them.
pub fn write_indicator_logs(dir: &Path) {
    let addresses: Vec<_> = (1..12).map(|host| format!("45.9.0.{host}")).collect();
    std::fs::write(dir.join("list.txt"), addresses.join("\n")).unwrap();
    let process = json!({
        "UtcTime": "2026-01-05 10:00:00.000", "Hostname": "ws1.example", "EventID": 1,
        "Channel": "Microsoft-Windows-Sysmon/Operational", "Image": "C:\\tool.exe",
        "CommandLine": addresses.join(" "),
    });
    std::fs::write(dir.join("many.log"), format!("{process}\n")).unwrap();
}
