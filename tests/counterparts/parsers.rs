//! Tests of SigmaHQ's rules for cloud logs on public recordings.

use crate::support::command::{text, watchfire};
use serde_json::Value;

#[test]
fn community_rules_for_cloud_logs_work_unchanged() {
    let rules = testkit::data("../sigma-cloud");
    let logs = testkit::data("../recordings");
    let temp = tempfile::tempdir().unwrap();
    let sources =
        ["cloudtrail", "entra-signin-audit", "github-audit", "kubernetes", "m365-entra", "okta"];
    for source in sources {
        let mut detect = watchfire(temp.path());
        detect.args(["detect", "--no-state", "--output=json", "--no-built-in-rules", "--rules"]);
        let output = detect.arg(&rules).arg(logs.join(source)).output().unwrap();
        let warnings = text(&output.stderr);
        let about_rules: Vec<&str> = warnings
            .lines()
            .filter(|it| it.contains("rule") && !it.contains("recordings"))
            .collect();
        let unsupported = ": onelogin/onelogin.events";
        assert!(matches!(about_rules[..], [it] if it.ends_with(unsupported)), "{warnings}");
        let report: Value = serde_json::from_slice(&output.stdout).unwrap();
        assert!(report["findings"].as_u64() > Some(0), "{source}");
    }
}
