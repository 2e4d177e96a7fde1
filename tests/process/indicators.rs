//! Tests of the local indicator lists.

use crate::support::command::{run, run_line, text};
use std::fs;

#[test]
fn unreadable_list_does_not_hide_the_others() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    fs::write(dir.join("feed.txt"), "bad.example.org\n").unwrap();
    run_line(dir, "indicators add good feed.txt --state state");
    fs::write(dir.join("state/indicators/broken.jsonl"), "{\n").unwrap();

    let listed = run(dir, &["indicators", "list", "--state", "state"]);

    assert!(text(&listed.stdout).starts_with("good "), "{listed:?}");
    assert!(text(&listed.stderr).contains("broken.jsonl") && !listed.status.success());
}
