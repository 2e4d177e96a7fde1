//! Tests of `watchfire bench --jobs`.

use crate::bundle::run;

#[test]
fn jobs_are_measured_for_both_binaries() {
    let temp = tempfile::tempdir().unwrap();
    let bench = |beside| {
        let small = ["bench", "--jobs", "--rounds", "1", "--hours", "0.5", "--beside", beside];
        run(temp.path(), &small)
    };
    let output = bench(env!("CARGO_BIN_EXE_watchfire")).unwrap();
    assert_eq!(output.matches("relative to --beside").count(), 4, "{output}");
    assert!(output.matches("CPU s").count() == 8 && !output.contains(" 0.00 CPU s"), "{output}");
    assert!(bench("/bin/false").unwrap_err().contains("false train good --output MODEL` failed"));
}
