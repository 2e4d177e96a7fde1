//! Tests of `forecast`: input tables, intervals, invalid rows and backtests.

use std::fmt::Write as _;
use std::io::Write as _;
use std::path::Path;
use std::process::{Command, Output, Stdio};

/// Returns a table of hourly counts that are low at night.
fn table(days: usize, name: &str) -> String {
    let mut text = String::from("series,t,value\n");
    for hour in 0..days * 24 {
        let value = if hour % 24 < 8 { 3 + hour % 3 } else { 30 + hour * 7 % 11 };
        let (day, hour) = (1 + hour / 24, hour % 24);
        writeln!(text, "{name},2026-03-{day:02}T{hour:02}:00:00Z,{value}").unwrap();
    }
    text
}

fn forecast(dir: &Path, arguments: &[&str]) -> Output {
    let mut command = Command::new(env!("CARGO_BIN_EXE_watchfire"));
    command.current_dir(dir).arg("forecast").args(arguments).output().unwrap()
}

fn stderr(output: &Output) -> String {
    String::from_utf8_lossy(&output.stderr).into_owned()
}

#[test]
fn forecast_is_deterministic_with_ordered_intervals() {
    let dir = tempfile::tempdir().unwrap();
    std::fs::write(dir.path().join("in.csv"), table(21, "gate")).unwrap();
    let arguments = ["--input", "in.csv", "--horizon", "48", "--out", "out.csv"];
    let page = ["--report", "r.html"];
    let output = forecast(dir.path(), &[&arguments[..], &page].concat());
    assert!(output.status.success(), "{}", stderr(&output));
    let read = || std::fs::read_to_string(dir.path().join("out.csv")).unwrap();
    let first = read();
    let lines: Vec<&str> = first.lines().collect();
    assert_eq!(lines[0], "series,origin,t,mean,lo80,hi80,lo95,hi95");
    assert_eq!(lines.len(), 49);
    assert!(lines[1].starts_with("gate,,2026-03-22T00:00:00Z,"), "{}", lines[1]);
    for line in &lines[1..] {
        let numbers: Vec<f64> = line.split(',').skip(3).map(|n| n.parse().unwrap()).collect();
        let [mean, lo80, hi80, lo95, hi95] = numbers[..] else { panic!("{line}") };
        assert!(lo95 <= lo80 && lo80 <= mean && mean <= hi80 && hi80 <= hi95, "{line}");
    }
    assert!(forecast(dir.path(), &arguments).status.success());
    assert_eq!(read(), first);
    let page = std::fs::read_to_string(dir.path().join("r.html")).unwrap();
    assert!(page.contains("<svg") && page.contains("gate") && !page.contains("<script"));
}

#[test]
fn reads_stdin_and_prints_text_table() {
    let dir = tempfile::tempdir().unwrap();
    let mut child = Command::new(env!("CARGO_BIN_EXE_watchfire"))
        .current_dir(dir.path())
        .args(["forecast", "--input", "-", "--horizon", "24", "--above", "20"])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    child.stdin.take().unwrap().write_all(table(14, "gate").as_bytes()).unwrap();
    let output = child.wait_with_output().unwrap();
    assert!(output.status.success());
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    // Daytime counts exceed 20 per hour.
    assert!(text.contains("gate") && text.contains("critical"), "{text}");
}

#[test]
fn encoding_and_line_endings_do_not_affect_forecast() {
    let dir = tempfile::tempdir().unwrap();
    let text = table(14, "gate");
    let utf16 = |text: &str| -> Vec<u8> {
        "\u{feff}".encode_utf16().chain(text.encode_utf16()).flat_map(u16::to_le_bytes).collect()
    };
    let encodings =
        [text.clone().into_bytes(), utf16(&text), text.replace('\n', "\r").into_bytes()];
    let results = encodings.map(|bytes| {
        std::fs::write(dir.path().join("in.csv"), bytes).unwrap();
        let output = forecast(dir.path(), &["--input", "in.csv", "--horizon", "24"]);
        assert!(output.status.success(), "{}", stderr(&output));
        output.stdout
    });
    assert!(!results[0].is_empty());
    assert!(results.iter().all(|result| *result == results[0]));
}

#[test]
fn invalid_rows_are_reported_with_line_number() {
    let dir = tempfile::tempdir().unwrap();
    let good = table(14, "gate");
    let cases = [
        (good.replacen(",3\n", ",three\n", 1), "line 2: value: `three`"),
        (good.replacen(",3\n", ",-3\n", 1), "series gate, line 2: -3 is negative"),
        (good.replacen(",3\n", ",\n", 1), "line 2"),
        (good.replacen(",3\n", ",3,4\n", 1), "line 2: expected 3 columns, found 4"),
        (
            good.replacen("2026-03-01T00", "2026-13-01T00", 1),
            "line 2: t: invalid timestamp `2026-13",
        ),
        ("series,t,value\ngate,1,5\n".into(), "not enough data"),
        (good.replacen("value", "count", 1), "column \"value\" not found"),
        (String::new(), "no data rows"),
    ];
    for (text, expected) in cases {
        std::fs::write(dir.path().join("in.csv"), text).unwrap();
        let output = forecast(dir.path(), &["--input", "in.csv", "--horizon", "24"]);
        assert_eq!(output.status.code(), Some(1), "{expected}");
        assert!(stderr(&output).contains(expected), "{expected}: {}", stderr(&output));
    }
    let output = forecast(dir.path(), &["--input", "nowhere.csv"]);
    assert_eq!(output.status.code(), Some(1));
    assert!(stderr(&output).contains("nowhere.csv"), "{}", stderr(&output));
}

#[test]
fn backtest_reports_metrics_per_horizon() {
    let dir = tempfile::tempdir().unwrap();
    std::fs::write(dir.path().join("in.csv"), table(28, "gate")).unwrap();
    let arguments = ["--backtest", "in.csv", "--horizon", "36", "--origins", "4"];
    let output = forecast(dir.path(), &arguments);
    assert!(output.status.success(), "{}", stderr(&output));
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    assert!(text.starts_with("4 forecasts of 1 series"), "{text}");
    for expected in [" 24 chosen", " 36 chosen", "MASE", "in 80%"] {
        assert!(text.contains(expected), "{expected}: {text}");
    }
}
