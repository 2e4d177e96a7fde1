//! Tests of `watchfire bench --jobs`.

use crate::bundle::run;

#[test]
fn each_job_is_measured_for_both_programs() {
    let folder = tempfile::tempdir().unwrap();
    let bench = |beside| {
        let small = ["bench", "--jobs", "--rounds", "1", "--hours", "0.5", "--beside", beside];
        run(folder.path(), &small)
    };
    let told = bench(env!("CARGO_BIN_EXE_watchfire")).unwrap();
    assert_eq!(told.matches("  this takes").count(), 4, "{told}");
    assert!(told.matches("CPU s").count() == 8 && !told.contains(" 0.00 CPU s"), "{told}");
    assert!(bench("/bin/false").unwrap_err().contains("false train good --output MODEL` failed"));
}
