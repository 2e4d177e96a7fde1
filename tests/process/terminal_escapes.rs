//! Tests that logs and rules cannot send commands to the user's terminal.

use crate::support::command::{run, text};
use serde_json::json;
use std::fs;

const CONTROLS: [char; 4] = ['\u{1b}', '\u{7}', '\u{9b}', '\u{202e}'];

#[test]
fn control_characters_of_logs_and_rules_are_escaped() {
    let temp = tempfile::tempdir().unwrap();
    let hostile = String::from_iter(CONTROLS) + "marker";
    let record = json!({
        "Channel": "Microsoft-Windows-Sysmon/Operational", "EventID": 1, "Computer": hostile,
        "TimeCreated": "2026-01-05T08:00:00Z", "Image": r"C:\a.exe", "CommandLine": hostile,
    });
    fs::write(temp.path().join("log.json"), format!("{record}\n")).unwrap();
    let rules = r#"
title: "\e[2Jmarker"
id: valid
logsource: {product: windows, category: process_creation}
detection: {selection: {CommandLine|contains: marker}, condition: selection}
level: high
---
title: "\e[2Jinvalid"
"#;
    fs::write(temp.path().join("rules.yml"), rules).unwrap();

    for command in [
        "detect log.json --no-state",
        "detect log.json --no-state --output json",
        "detect log.json --no-state --out -",
        "rules explain valid log.json",
    ] {
        let arguments: Vec<&str> = command.split(' ').chain(["--rules", "rules.yml"]).collect();
        let output = run(temp.path(), &arguments);

        let printed = text(&output.stdout) + &text(&output.stderr);
        assert!(
            printed.contains("marker") && !printed.contains(CONTROLS),
            "{command}: {printed:?}"
        );
    }
}
