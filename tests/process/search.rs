//! Tests of the search in the findings of `detect`.

use crate::support::command::{run, text};
use crate::support::scenarios::search::{SEARCHES, entities, write_logs};

#[test]
fn findings_of_detect_can_be_searched() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    write_logs(dir);
    let summary = text(&run(dir, &["detect", "logs.json", "--state=state"]).stdout);
    assert!(summary.contains("(SID 2020899)"), "{summary}");
    let list = |query: &str, format: &str| {
        run(dir, &["findings", "list", "--state=state", "--search", query, "--output", format])
    };
    for (query, expected) in SEARCHES {
        let output = list(query, "json");
        assert!(output.status.success(), "{query}: {}", text(&output.stderr));
        let listing = serde_json::from_slice(&output.stdout).unwrap();
        assert_eq!(entities(&listing), expected.iter().copied().collect(), "{query}");
    }
    let lines = text(&list("-CINS", "text").stdout);
    assert!(lines.contains("ET EXPLOIT D-Link HNAP (SID 2020899)"), "{lines}");
    let refused = list("usr:nadia.d", "text");
    let message = text(&refused.stderr);
    assert!(!refused.status.success() && message.contains("Fields: user, host"), "{message}");
}
