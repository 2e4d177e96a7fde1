//! Tests that `watchfire config check` reports problems in a node's files, with a suggested fix.

use crate::cluster::{run, text};
use serde_json::Value;
use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;

fn works(at: &Path, line: &str) {
    let output = run(at, &line.split(' ').collect::<Vec<_>>());
    assert!(output.status.success(), "{line}: {output:?}");
}

/// Returns the problems that `config check` finds for eu-1, and its exit code.
fn problems(at: &Path) -> (Vec<String>, i32) {
    let output = run(at, &["config", "check", "etc/eu-1.toml", "--output", "json"]);
    let said: Value = serde_json::from_slice(&output.stdout).unwrap();
    assert_eq!((&said["node"], &said["cluster"]), (&"eu-1".into(), &"test".into()));
    let problems = serde_json::from_value(said["problems"].clone()).unwrap();
    (problems, output.status.code().unwrap())
}

#[test]
fn a_configuration_is_checked_with_what_the_node_needs() {
    let folder = tempfile::tempdir().unwrap();
    let at = folder.path();
    let wrong = |told: &[&str]| {
        let (problems, code) = problems(at);
        assert_eq!((problems.len(), code), (1, 1), "{problems:?}");
        assert!(told.iter().all(|told| problems[0].contains(told)), "{told:?}: {problems:?}");
    };
    works(at, "config template 3-region --out etc --cluster test");
    wrong(&["etc/ca.pem is not there", "watchfire ca init test"]);
    // The output also confirms the parts that are valid.
    let said = run(at, &["config", "check", "etc/eu-1.toml"]);
    assert!(text(&said.stdout).contains("the settings are valid, node eu-1 of cluster test, but"));
    works(at, "ca init test --folder etc");
    let issue = "watchfire ca issue eu-1 --region eu --folder DIR";
    wrong(&["etc/eu-1.pem is not there", issue]);
    works(at, "ca issue eu-1 --region eu --folder etc");
    assert_eq!(problems(at), (vec![], 0));
    let said = run(at, &["config", "check", "etc/eu-1.toml"]);
    assert_eq!(text(&said.stdout), "etc/eu-1.toml: valid, node eu-1 of cluster test\n");

    // Try a mismatched key, another node's certificate, and a certificate from another CA.
    let copy = |from: &str, to: &str| fs::copy(at.join(from), at.join(to)).unwrap();
    works(at, "ca issue us-1 --region us --folder etc");
    copy("etc/eu-1.pem", "eu-1.pem");
    copy("etc/us-1.pem", "etc/eu-1.pem");
    wrong(&["etc/eu-1.pem", issue]);
    copy("etc/eu-1.key", "eu-1.key");
    copy("etc/us-1.key", "etc/eu-1.key");
    wrong(&["etc/eu-1.pem is of spiffe://test/node/us/us-1", issue]);
    works(at, "ca init test --folder other");
    works(at, "ca issue eu-1 --region eu --folder other");
    copy("other/eu-1.pem", "etc/eu-1.pem");
    copy("other/eu-1.key", "etc/eu-1.key");
    wrong(&["etc/eu-1.pem: certificate: another authority has signed it", issue]);
    copy("eu-1.pem", "etc/eu-1.pem");
    copy("eu-1.key", "etc/eu-1.key");
    assert_eq!(problems(at), (vec![], 0));

    // A file with the same name prevents the directory from being created.
    fs::write(at.join("etc/eu-1"), "").unwrap();
    wrong(&["the data folder etc/eu-1", "not a directory"]);
    fs::remove_file(at.join("etc/eu-1")).unwrap();
    fs::create_dir(at.join("etc/eu-1")).unwrap();
    fs::set_permissions(at.join("etc/eu-1"), fs::Permissions::from_mode(0o500)).unwrap();
    // Root can write anywhere, so skip the check in that case.
    if fs::write(at.join("etc/eu-1/try"), "").is_err() {
        wrong(&["the data folder etc/eu-1"]);
    }
}
