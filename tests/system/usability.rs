//! Tests of the choice between a cluster and local state.

use crate::os::up::TestCluster;
use crate::support::command::watchfire;
use crate::support::ports::reserve_ports;
use crate::support::scenarios::usability::{detect_scan, run};

#[test]
fn commands_use_the_local_cluster_only_while_it_runs() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    let expect = |line: &str, expected: &str| {
        let printed = run(dir, line);
        assert!(printed.contains(expected), "{line}: {printed}");
    };
    let id = detect_scan(dir);
    std::fs::write(dir.join("feed.txt"), "203.0.113.9\n").unwrap();
    let up = TestCluster::start(dir, reserve_ports(), &["--no-api"]);
    let changes =
        ["exceptions add --host 10.9.9.9 --reason shared", "indicators add feed feed.txt"];
    for change in changes {
        expect(change, "applied to the cluster");
    }
    expect("exceptions list", "shared");
    expect("exceptions list --state", "no exceptions");
    expect("indicators list --state", "no lists");
    expect("indicators add other feed.txt --state own", "applied to the local state (own)");
    // Only the local state has the finding that `detect` printed.
    expect(&format!("explain {id}"), "Example 1");
    expect(&format!("label {id} tp"), "applied to the local state");

    up.stop();
    expect("exceptions list --state", "no exceptions");
    expect("rules list --off", "cannot reach ./watchfire-cluster");
    let listed = watchfire(dir).args(["findings", "list"]).output().unwrap();
    assert_eq!(listed.status.code(), Some(1), "an outage is not an empty list: {listed:?}");
    expect("findings list --state", &id);
    for change in changes {
        expect(&format!("{change} --state"), "applied to the local state");
    }
    let explicit = ["exceptions", "list", "--cluster", "watchfire-cluster/operator.toml"];
    assert!(!watchfire(dir).args(explicit).output().unwrap().status.success());
}
