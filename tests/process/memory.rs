//! Tests of the memory that `detect` needs for its findings.

use crate::support::command::{text, watchfire};
use crate::support::logs::sshd;

#[test]
fn examples_of_many_findings_move_to_a_file_without_changing_the_results() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    let guess = |n: i64| {
        let (host, address) = (n / 30 % 50, format!("45.2.{}.{}", n / 6_000, n / 30 % 200));
        sshd(n, &format!("web{host}"), &format!("Failed password for root from {address}"))
    };
    std::fs::write(dir.join("auth.log"), (0..18_000).map(guess).collect::<String>()).unwrap();
    let detect = |temporary: &str| {
        let mut command = watchfire(dir);
        command.args([
            "detect",
            "auth.log",
            "--no-state",
            "--output=json",
            "--out",
            "findings.json",
        ]);
        let output = command.env("TMPDIR", dir.join(temporary)).output().unwrap();
        assert!(output.status.success(), "{}", text(&output.stderr));
        let summary: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
        let findings = std::fs::read_to_string(dir.join("findings.json")).unwrap();
        ((findings, summary["incidents"].clone()), text(&output.stderr))
    };
    std::fs::create_dir(dir.join("tmp")).unwrap();
    let (from_file, messages) = detect("tmp");
    assert!(!messages.contains("TMPDIR"), "{messages}");
    assert_eq!(std::fs::read_dir(dir.join("tmp")).unwrap().count(), 0);
    let (from_memory, messages) = detect("missing");
    assert_eq!(messages.matches("set TMPDIR").count(), 1, "{messages}");
    assert!(from_file.0.lines().count() >= 600 && from_file == from_memory);
}
