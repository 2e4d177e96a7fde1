//! Tests that `watchfire config check` notices a data directory that it cannot write.

use crate::support::command::{output, text, watchfire};
use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::process::Command;

#[test]
fn config_check_finds_a_read_only_data_dir() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    output(dir, &["config", "template", "3-region", "--out", "etc", "--cluster", "test"]);
    output(dir, &["ca", "init", "test", "--folder", "etc"]);
    output(dir, &["ca", "issue", "eu-1", "--region", "eu", "--folder", "etc"]);
    fs::create_dir(dir.join("etc/eu-1")).unwrap();
    fs::set_permissions(dir.join("etc/eu-1"), fs::Permissions::from_mode(0o500)).unwrap();

    let mut check = watchfire(dir);
    // Root ignores file permissions, so the check runs without the capability that allows it to.
    if fs::write(dir.join("etc/eu-1/try"), "").is_ok() {
        check = Command::new("setpriv");
        check.args(["--bounding-set=-dac_override", "--inh-caps=-dac_override"]);
        check.arg(env!("CARGO_BIN_EXE_watchfire")).current_dir(dir);
    }

    let report = check.args(["config", "check", "etc/eu-1.toml"]).output().unwrap();
    assert_eq!(report.status.code(), Some(1), "{report:?}");
    assert!(text(&report.stdout).contains("the data directory etc/eu-1"), "{report:?}");
}
