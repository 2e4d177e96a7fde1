//! Tests that labelling a finding affects the next run and can be undone.

use crate::support::command::{output, watchfire};
use crate::support::conn::Conn;
use serde_json::Value;
use std::path::Path;

/// An event that is unlike any in the benign log and matches no rule.
const ANOMALY: &str = "1767600900.000000\tODD1\t10.0.0.7\t50123\t10.0.1.77\t47808\tudp\t-\t\
    4000.5\t77\t9000111\tSHR\t900\t99000\t9000\t9990000\n";

/// The line number of that event in the log.
const ANOMALY_LINE: usize = 208;

/// Runs `detect` and returns the anomalous event's finding ID, bundle and score.
fn detect(dir: &Path, file: &str) -> (String, String, f64) {
    let run = ["detect", "--baseline", "good.log", "--state", "st", "--budget", "0.1%", "--quiet"];
    output(dir, &[&run[..], &["--out", file, "odd.log"]].concat());
    let written = std::fs::read_to_string(dir.join(file)).unwrap();
    let findings = written.lines().map(|line| serde_json::from_str::<Value>(line).unwrap());
    let example = |f: &Value| f["unmapped"]["watchfire"]["examples"][0].clone();
    let mut ours = findings.filter(|f| example(f)["line"] == ANOMALY_LINE);
    let finding = ours.next().unwrap();
    let (uid, example) = (&finding["finding_info"]["uid"], example(&finding));
    let text = |v: &Value| v.as_str().unwrap().to_owned();
    assert_eq!(example["decided_by"], "ml");
    (text(uid), text(&example["bundle"]), example["score"].as_f64().unwrap())
}

#[test]
fn false_positive_label_lowers_score_until_removed() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    std::fs::write(dir.join("good.log"), Conn::log(8, 0.2, false, 4_000)).unwrap();
    let odd = Conn::log(9, 0.2, false, 200) + ANOMALY;
    assert_eq!(odd.lines().count(), ANOMALY_LINE);
    std::fs::write(dir.join("odd.log"), odd).unwrap();
    let before = detect(dir, "before.ndjson");
    let (finding, bundle, score) = &before;

    let printed = output(dir, &["label", finding, "fp", "--state", "st", "--budget", "0.1%"]);
    let numbers = |line: &str| -> Vec<f64> {
        let line = printed.lines().find(|l| l.contains(line)).unwrap();
        line.split([' ', ',']).filter_map(|w| w.parse().ok()).collect()
    };
    let (bayes, threshold) = (numbers("Bayes detector score:"), numbers("detector threshold"));
    assert!(bayes[1] < bayes[0] && threshold[1] > threshold[0], "{printed}");
    assert!(output(dir, &["label", "--list", "--state", "st"]).contains(finding.as_str()));
    let after = detect(dir, "after.ndjson");
    assert!(after.2 < *score && after.1 != *bundle, "{after:?}");
    // The explanation uses the retrained models.
    let verified = output(dir, &["explain", "--verify", finding, "--state", "st"]);
    assert!(verified.contains("verify inputs: identical"), "{verified}");
    assert!(verified.contains(after.1.as_str()), "{verified}");

    output(dir, &["label", finding, "tp", "--state", "st"]);
    assert_eq!(detect(dir, "true.ndjson"), before, "a true positive must not change the score");
    output(dir, &["label", finding, "none", "--state", "st"]);
    assert!(output(dir, &["label", "--list", "--state", "st"]).contains("no labels yet"));
    assert_eq!(detect(dir, "none.ndjson"), before, "removing the label must restore the score");
}

#[test]
fn invalid_label_requests_are_rejected() {
    let temp = tempfile::tempdir().unwrap();
    std::fs::write(temp.path().join("good.log"), Conn::log(8, 0.2, false, 400)).unwrap();
    output(temp.path(), &["detect", "--state", "st", "--quiet", "good.log"]);
    for (arguments, reason) in [
        (&["label", "3f2a9c", "fp", "--state", "nowhere"][..], "no state"),
        (&["label", "3f2a9c", "fp", "--state", "st"], "no finding ID starts with 3f2a9c"),
        (&["label", "3f2a9c", "maybe", "--state", "st"], "invalid value 'maybe'"),
    ] {
        let output = watchfire(temp.path()).args(arguments).output().unwrap();
        let error = String::from_utf8_lossy(&output.stderr).into_owned();
        assert!(!output.status.success() && error.contains(reason), "{arguments:?}: {error}");
    }
}
