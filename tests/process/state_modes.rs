//! Tests that only its owner can read a state directory, which holds log records.

use crate::support::command::output;
use crate::support::logs::failure;
use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;

const RULE: &str = "title: Logon of ann
level: high
logsource: {product: linux}
detection: {selection: {user: ann}, condition: selection}
";

fn mode(path: &Path) -> u32 {
    fs::metadata(path).unwrap().permissions().mode() & 0o777
}

#[test]
fn state_is_private_whichever_command_creates_it() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    fs::write(dir.join("rule.yml"), RULE).unwrap();
    fs::write(dir.join("feed.txt"), "203.0.113.9\n").unwrap();
    fs::write(dir.join("auth.log"), failure(0, "203.0.113.9")).unwrap();

    output(dir, &["rules", "add", "rule.yml", "--state", "of-rules"]);
    output(dir, &["indicators", "add", "feed", "feed.txt", "--state", "of-lists"]);
    output(dir, &["detect", "auth.log", "--state", "of-rules"]);

    assert_eq!(["of-rules", "of-lists"].map(|name| mode(&dir.join(name))), [0o700; 2]);
    let database = dir.join("of-rules/state.redb");
    assert_eq!(mode(&database), 0o600);

    fs::set_permissions(&database, Permissions::from_mode(0o644)).unwrap();
    output(dir, &["findings", "list", "--state=of-rules"]);
    assert_eq!(mode(&database), 0o600);
}
