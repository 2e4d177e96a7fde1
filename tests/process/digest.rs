//! Tests how `detect` reports devices that are absent from a bundle's training data.

use serde_json::Value;
use std::path::Path;
use std::process::Command;

/// Returns the connections of one device. About one in a hundred goes to an unusual port.
pub fn log(device: &str, rows: usize) -> String {
    let line = |n: usize| {
        let (port, bytes) = if n % 101 == 100 { (23, 1_300) } else { (443, 300 + n * n % 997) };
        let record = serde_json::json!({
            "ts": 1_767_571_200 + n * 60 + n * n % 53, "uid": format!("C{n}"),
            "id.orig_h": device, "id.orig_p": 40_000 + n, "id.resp_h": "10.0.9.1",
            "id.resp_p": port, "proto": "tcp", "conn_state": "SF", "duration": 1 + n % 7,
            "orig_bytes": bytes, "resp_bytes": 2_000 + n * 31 % 800,
        });
        format!("{record}\n")
    };
    (0..rows).map(line).collect()
}

fn run(folder: &Path, arguments: &str) -> String {
    let mut command = Command::new(env!("CARGO_BIN_EXE_watchfire"));
    command.current_dir(folder).env("COLUMNS", "200").env("XDG_STATE_HOME", folder);
    let done = command.args(arguments.split(' ')).output().unwrap();
    assert!(done.status.success(), "{}", String::from_utf8_lossy(&done.stderr));
    String::from_utf8(done.stdout).unwrap()
}

#[test]
fn a_new_device_is_told_with_its_most_unusual_event_which_is_no_finding() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    std::fs::write(folder.join("good.log"), log("10.0.0.1", 2_400)).unwrap();
    std::fs::write(folder.join("new.log"), log("10.0.0.2", 200)).unwrap();
    run(folder, "train good.log --output site.bin");
    let detect =
        |more: &str| run(folder, &format!("detect --model site.bin --no-shipped-rules {more}"));
    let json =
        |log: &str| serde_json::from_str::<Value>(&detect(&format!("{log} --json"))).unwrap();
    assert_eq!(json("good.log")["new_devices"], serde_json::json!([]));
    let told = json("new.log");
    assert_eq!(told["findings"], 0, "{told}");
    assert_eq!(told["new_devices"][0]["device"], "10.0.0.2");
    assert_eq!(told["new_devices"][0]["unusual"].as_array().unwrap().len(), 1);
    let text = detect("new.log --report r.html --fail-on low");
    for told in [text, std::fs::read_to_string(folder.join("r.html")).unwrap()] {
        assert!(told.contains("this device is new: still learning"), "{told}");
        assert!(told.contains("not confirmed") && told.contains("10.0.9.1:23"), "{told}");
    }
}
