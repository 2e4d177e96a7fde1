//! Tests how `detect` reports devices that are absent from a bundle's training data.

use crate::support::scenarios::digest::log;
use serde_json::Value;
use std::path::Path;
use std::process::Command;

fn run(dir: &Path, arguments: &str) -> String {
    let mut command = Command::new(env!("CARGO_BIN_EXE_watchfire"));
    command.current_dir(dir).env("COLUMNS", "200").env("XDG_STATE_HOME", dir);
    let output = command.args(arguments.split(' ')).output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).unwrap()
}

#[test]
fn new_device_shows_unusual_event_without_a_finding() {
    let dir = tempfile::tempdir().unwrap();
    let dir = dir.path();
    std::fs::write(dir.join("good.log"), log("10.0.0.1", 2_400)).unwrap();
    std::fs::write(dir.join("new.log"), log("10.0.0.2", 200)).unwrap();
    run(dir, "train good.log --out site.bin");
    let detect =
        |more: &str| run(dir, &format!("detect --model site.bin --no-built-in-rules {more}"));
    let json = |log: &str| {
        serde_json::from_str::<Value>(&detect(&format!("{log} --output json"))).unwrap()
    };
    assert_eq!(json("good.log")["new_devices"], serde_json::json!([]));
    let report = json("new.log");
    assert_eq!(report["findings"], 0, "{report}");
    assert_eq!(report["new_devices"][0]["device"], "10.0.0.2");
    assert_eq!(report["new_devices"][0]["unusual"].as_array().unwrap().len(), 1);
    let text = detect("new.log --report r.html --fail-on low");
    for report in [text, std::fs::read_to_string(dir.join("r.html")).unwrap()] {
        assert!(report.contains("this device is new: still learning"), "{report}");
        assert!(report.contains("not confirmed") && report.contains("10.0.9.1:23"), "{report}");
    }
}
