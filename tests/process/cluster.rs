//! Tests of the errors in setting up a cluster.

use crate::support::command::{run, text};
use crate::support::ports::reserve_ports;
use serde_json::Value;

#[test]
fn setup_errors_are_actionable() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    let fails = |arguments: &[&str], expected: &str| {
        let output = run(dir, arguments);
        let error = text(&output.stderr);
        assert!(!output.status.success() && error.contains(expected), "{arguments:?}: {error}");
    };
    let works = |arguments: &[&str]| {
        let output = run(dir, arguments);
        assert!(output.status.success(), "{arguments:?}: {}", text(&output.stderr));
    };
    fails(&["ca", "issue", "eu-1", "--region", "eu"], "watchfire ca init");
    let json = |arguments: &[&str]| -> Value {
        let output = run(dir, &[arguments, &["--output", "json"]].concat());
        assert!(output.status.success(), "{arguments:?}: {output:?}");
        serde_json::from_slice(&output.stdout).unwrap()
    };
    let plan = json(&["ca", "init", "test", "--plan"]);
    assert_eq!(plan["plan"], "new certificate authority for test: ca/ca.pem and ca/ca.key");
    assert!(!dir.join("ca").exists(), "a plan must not change anything");
    fails(&["ca", "init", "Test", "--plan"], "lowercase");
    works(&["ca", "init", "test"]);
    fails(&["ca", "init", "test"], "already has a certificate authority");
    fails(&["ca", "issue", "EU", "--region", "eu"], "lowercase");
    works(&["ca", "issue", "eu-1", "--region", "eu"]);
    let issue = ["ca", "issue", "us-1", "--region", "us"];
    assert!(json(&[&issue[..], &["--plan"]].concat())["plan"].is_string());
    assert!(!dir.join("ca/us-1.pem").exists(), "a plan must not change anything");
    let issued = json(&issue);
    assert_eq!(
        (&issued["certificate"], &issued["key"]),
        (&"ca/us-1.pem".into(), &"ca/us-1.key".into())
    );
    works(&["config", "template", "3-region", "--out", "etc", "--cluster", "test"]);
    fails(&["config", "template", "3-region", "--out", "etc"], "already exists");
    let effective = json(&["config", "print", "etc/us-1.toml"]);
    assert_eq!(effective["threats"]["retention_days"], 400, "with defaults: {effective}");
    // Put the certificates next to the configurations and use a local address with no seeds.
    for file in ["ca.pem", "eu-1.pem", "eu-1.key"] {
        std::fs::copy(dir.join("ca").join(file), dir.join("etc").join(file)).unwrap();
    }
    let port = reserve_ports();
    let config = std::fs::read_to_string(dir.join("etc/eu-1.toml")).unwrap();
    let config = config.replace("0.0.0.0:7800", &format!("127.0.0.1:{port}"));
    let seeds = config.lines().find(|line| line.starts_with("seeds")).unwrap();
    std::fs::write(dir.join("etc/eu-1.toml"), config.replace(seeds, "seeds = []")).unwrap();
    fails(&["node", "--config", "etc/eu-1.toml"], "--found");
    std::fs::write(dir.join("etc/bad.toml"), config.replace("votes = true", "vote = 1")).unwrap();
    fails(&["config", "check", "etc/bad.toml"], "line 9");
    // The certificate belongs to another node.
    let other = config.replace("name = \"eu-1\"", "name = \"eu-2\"");
    std::fs::write(dir.join("etc/other.toml"), other.replace("\"eu-2.", "\"eu-1.")).unwrap();
    fails(&["node", "--config", "etc/other.toml", "--found"], "the certificate belongs to");
    // A node that has lost its log must not rejoin with its old identity.
    std::fs::create_dir_all(dir.join("etc/eu-1")).unwrap();
    let identity = r#"{"cluster":"test","name":"eu-1","id":1,"incarnation":3}"#;
    std::fs::write(dir.join("etc/eu-1/node.json"), identity).unwrap();
    fails(&["node", "--config", "etc/eu-1.toml"], "watchfire cluster remove eu-1");
    fails(&["cluster", "status", "--cluster", "nowhere.toml"], "nowhere.toml");
    // CA rotation takes two steps.
    fails(&["ca", "rotate", "--finish"], "no rotation is in progress");
    let before = std::fs::read(dir.join("ca/ca.pem")).unwrap();
    works(&["ca", "rotate", "--plan"]);
    assert_eq!(
        std::fs::read(dir.join("ca/ca.pem")).unwrap(),
        before,
        "a plan must not change anything"
    );
    works(&["ca", "rotate"]);
    fails(&["ca", "rotate"], "--finish");
    works(&["ca", "issue", "eu-1", "--region", "eu"]);
    works(&["ca", "rotate", "--finish"]);
    let trusted = std::fs::read_to_string(dir.join("ca/ca.pem")).unwrap();
    assert_eq!(trusted.matches("BEGIN CERTIFICATE").count(), 1);
}
