//! Tests of `evaluate tabular`: scores, verdicts, exit codes and messages.

use std::fmt::Write as _;
use std::path::Path;
use std::process::{Command, Output};

/// Returns a synthetic table. If `attacks` is set, every tenth row is an attack.
fn table(rows: usize, from: usize, attacks: bool) -> String {
    let mut text = String::from("row,bytes,packets,proto,label\n");
    for i in from..from + rows {
        let attack = attacks && i % 10 == 0;
        let bytes = if attack { 900_000 + i } else { 100 + i * 7 % 50 };
        let (packets, proto) = (1 + i * 13 % 9, ["tcp", "udp"][i % 2]);
        let label = if attack { "theft" } else { "ok" };
        writeln!(text, "{i},{bytes},{packets},{proto},{label}").unwrap();
    }
    text
}

fn evaluate(dir: &Path, more: &[&str]) -> Output {
    Command::new(env!("CARGO_BIN_EXE_watchfire"))
        .current_dir(dir)
        .args(["evaluate", "tabular", "--train", "train.csv", "--test", "test.csv"])
        .args(["--benign", "ok", "--scores", "scores.csv"])
        .args(more)
        .output()
        .unwrap()
}

fn fixture() -> tempfile::TempDir {
    let dir = tempfile::tempdir().unwrap();
    std::fs::write(dir.path().join("train.csv"), table(900, 0, false)).unwrap();
    std::fs::write(dir.path().join("test.csv"), table(300, 5_000, true)).unwrap();
    dir
}

fn error(output: &Output) -> String {
    String::from_utf8_lossy(&output.stderr).into_owned()
}

#[test]
fn every_row_is_scored_deterministically() {
    let dir = fixture();
    let output = evaluate(dir.path(), &["--label", "label", "--report", "r.html"]);
    assert!(output.status.success(), "{}", error(&output));
    let scores = std::fs::read_to_string(dir.path().join("scores.csv")).unwrap();
    let lines: Vec<&str> = scores.lines().collect();
    assert_eq!(lines[0], "row,label,score,verdict,forest,bayes,neighbours");
    assert_eq!(lines.len(), 301);
    let cells = |line: &str| line.split(',').map(str::to_owned).collect::<Vec<_>>();
    let found = lines[1..].iter().map(|l| cells(l)).filter(|c| c[1] == "theft" && c[3] == "1");
    assert_eq!(found.count(), 30);
    assert_eq!(&cells(lines[1])[..2], ["5000", "theft"]);
    let printed = String::from_utf8_lossy(&output.stdout).into_owned();
    assert!(printed.contains("300 rows: 270 benign, 30 attacks"), "{printed}");
    assert!(std::fs::read_to_string(dir.path().join("r.html")).unwrap().contains("ROC"));
    let again = evaluate(dir.path(), &["--label", "label"]);
    assert_eq!(std::fs::read_to_string(dir.path().join("scores.csv")).unwrap(), scores);
    assert_eq!(again.stdout, output.stdout);
}

#[test]
fn input_errors_name_their_location() {
    let dir = fixture();
    let output = evaluate(dir.path(), &["--label", "class"]);
    assert_eq!(output.status.code(), Some(1));
    assert!(error(&output).contains("train.csv: column \"class\" not found"), "{}", error(&output));

    let output = evaluate(dir.path(), &["--label", "label", "--benign", "normal"]);
    assert_eq!(output.status.code(), Some(2), "a repeated option is a usage error");

    let test = dir.path().join("test.csv");
    std::fs::write(&test, table(5, 0, true) + "7,1,2\n").unwrap();
    let output = evaluate(dir.path(), &["--label", "label"]);
    let printed = error(&output);
    assert_eq!(output.status.code(), Some(1));
    assert!(printed.contains("test.csv: line 7: 3 cells, but the header has 5"), "{printed}");

    std::fs::write(dir.path().join("train.csv"), table(90, 0, false)).unwrap();
    let output = evaluate(dir.path(), &["--label", "label"]);
    assert!(error(&output).contains("needs at least 400 rows"), "{}", error(&output));
}

#[test]
fn spreadsheet_export_evaluates_like_plain_csv() {
    let dir = fixture();
    let measured = |more: &[&str]| {
        let output = evaluate(dir.path(), &[&["--label", "label"], more].concat());
        assert!(output.status.success(), "{}", error(&output));
        (String::from_utf8_lossy(&output.stdout).into_owned(), error(&output))
    };
    let (plain, stderr) = measured(&[]);
    assert!(stderr.contains("features: bytes, packets, proto\n"), "{stderr}");
    assert!(stderr.contains("excluded: row (an identifier), label (label)"), "{stderr}");
    let test = table(300, 5_000, true).replace("label", "Label").replace(",ok", ", OK ");
    let test = format!("sep=;\r\n{}", test.replace(',', ";").replace('\n', "\r\n"));
    std::fs::write(dir.path().join("test.csv"), test.replace("theft", "th\u{e9}ft")).unwrap();
    assert_eq!(measured(&[]).0, plain.replace("theft", "th\u{e9}ft"));

    // One non-numeric cell does not disqualify a column, and an identifier is a feature only on
    // request.
    let row = "\n7,Infinity,1,tcp,ok\n";
    let train = table(900, 0, false).replacen("\n7,149,2,udp,ok\n", row, 1);
    assert!(train.contains(row));
    std::fs::write(dir.path().join("train.csv"), train).unwrap();
    let (_, stderr) = measured(&["--feature", "row"]);
    assert!(stderr.contains("features: row, bytes, packets, proto\n"), "{stderr}");
    assert!(stderr.contains("on 1 lines (first: line 9)"), "{stderr}");
}

#[test]
fn cicflowmeter_identifiers_are_not_features() {
    let dir = tempfile::tempdir().unwrap();
    let names = "Flow ID, Source IP, Source Port, Destination IP, Timestamp, Flow Duration, Label";
    let row = |i: usize| {
        let (host, label) = if i > 900 && i.is_multiple_of(5) { (66, "DoS") } else { (5, "ok") };
        let (port, duration) = (30_000 + i, i * 37 % 101);
        format!("f{i},192.0.2.{host},{port},192.0.2.9,14/12/2026 09:00,{duration},{label}\n")
    };
    for (file, rows) in [("train.csv", 0..900), ("test.csv", 900..1_000)] {
        let rows: String = rows.map(row).collect();
        std::fs::write(dir.path().join(file), format!("{names}\n{rows}")).unwrap();
    }
    let output = evaluate(dir.path(), &["--label", "Label"]);
    assert!(output.status.success(), "{}", error(&output));
    assert!(error(&output).contains("features: Flow Duration\n"), "{}", error(&output));
}

#[test]
fn windows_1252_label_is_decoded() {
    let dir = fixture();
    let test = table(300, 5_000, true).replace("theft", "Web Attack ~ XSS");
    let test: Vec<u8> = test.bytes().map(|byte| if byte == b'~' { 0x96 } else { byte }).collect();
    std::fs::write(dir.path().join("test.csv"), test).unwrap();
    let output = evaluate(dir.path(), &["--label", "label"]);
    assert!(output.status.success(), "{}", error(&output));
    let scores = std::fs::read_to_string(dir.path().join("scores.csv")).unwrap();
    assert_eq!(scores.matches(",Web Attack \u{2013} XSS,").count(), 30);
}

#[test]
fn supervised_detector_needs_ten_labelled_attacks() {
    let dir = fixture();
    for (attacks, used) in [(9, false), (10, true)] {
        let labelled = table(attacks * 10, 1_000, true);
        let train = table(900, 0, false) + labelled.split_once('\n').unwrap().1;
        std::fs::write(dir.path().join("train.csv"), train).unwrap();
        let output = evaluate(dir.path(), &["--label", "label"]);
        assert!(output.status.success(), "{}", error(&output));
        let scores = std::fs::read_to_string(dir.path().join("scores.csv")).unwrap();
        assert_eq!(scores.contains(",labelled"), used, "{attacks}");
    }
}

#[test]
fn linfa_baselines_are_measured_beside_the_ensemble() {
    let dir = fixture();
    let auc = |name: &str| {
        let output = evaluate(dir.path(), &["--label", "label"]);
        let printed = String::from_utf8_lossy(&output.stdout).into_owned();
        let row = printed.lines().find_map(|line| line.strip_prefix(name))?;
        row.split_whitespace().next()?.parse::<f64>().ok()
    };
    assert!(auc("linfa-pca").is_some() && auc("linfa-kmeans") > Some(0.9));
    assert_eq!(auc("linfa-logistic"), None, "it needs labelled attacks");
    std::fs::write(dir.path().join("train.csv"), table(1_000, 0, true)).unwrap();
    assert!(auc("linfa-logistic") > Some(0.9));
}

#[test]
fn federated_models_detect_attacks_that_one_region_calls_benign() {
    let dir = fixture();
    let caught = |more: &[&str]| {
        let output = evaluate(dir.path(), &[&["--label", "label"], more].concat());
        assert!(output.status.success(), "{}", error(&output));
        let scores = std::fs::read_to_string(dir.path().join("scores.csv")).unwrap();
        let is_caught =
            |line: &&str| line.contains(",theft,") && line.split(',').nth(3) == Some("1");
        scores.lines().filter(is_caught).count()
    };
    let too_small = evaluate(dir.path(), &["--label", "label", "--regions", "3"]);
    assert!(error(&too_small).contains("3 regions need 1200 benign rows, but there are 900"));
    let poisoned = table(1_000, 2_000, true).replace("theft", "ok");
    let train = table(2_000, 0, false) + poisoned.split_once('\n').unwrap().1;
    std::fs::write(dir.path().join("train.csv"), train).unwrap();
    assert!(caught(&[]) < 15, "the poison works on central training");
    assert_eq!(caught(&["--regions", "3", "--consecutive"]), 30);
}
