//! Tests the first command of the README.

use crate::support::command::{text, watchfire};

#[test]
fn readme_command_reports_the_sample_intrusion() {
    let root = env!("CARGO_MANIFEST_DIR");
    let readme = std::fs::read_to_string(format!("{root}/README.md")).unwrap();
    let arguments = readme.lines().find_map(|line| line.strip_prefix("cargo run -- ")).unwrap();
    let state = crate::os::tempdir();

    let mut command = watchfire(state.path());
    let output = command.current_dir(root).args(arguments.split(' ')).output().unwrap();

    assert!(output.status.success(), "{}", text(&output.stderr));
    let report = text(&output.stdout);
    for (severity, host) in [("CRITICAL", "ws002 and dc2"), ("LOW", "gate1")] {
        let is_title = |line: &str| line.starts_with(severity) && line.contains(host);
        assert!(report.lines().any(is_title), "{report}");
    }
}
