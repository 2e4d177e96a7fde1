//! Tests that `up` resumes a cluster with the user's edits and without removed nodes.

use crate::support::command::{run, signal, text};
use crate::support::ports::reserve_ports;
use crate::support::queries::leader;
use crate::support::up::TestCluster;
use crate::support::wait::until;
use std::fs;

fn stop(mut up: TestCluster) {
    signal(&up.child, "TERM");
    up.child.wait().unwrap();
}

#[test]
fn edits_survive_a_restart() {
    let temp = tempfile::tempdir().unwrap();
    let (dir, port) = (temp.path(), reserve_ports());
    stop(TestCluster::start(dir, port, &["--regions", "eu"]));
    let files = ["eu-1.toml", "operator.toml"].map(|name| dir.join("watchfire-cluster").join(name));
    let read = || files.each_ref().map(|path| fs::read_to_string(path).unwrap());
    let edited = read().map(|text| format!("# mine\n{}", text.replace("\"lan\"", "\"wan80\"")));
    files.iter().zip(&edited).for_each(|(path, text)| fs::write(path, text).unwrap());
    stop(TestCluster::start(dir, port, &["--regions", "eu"]));
    assert_eq!(read(), edited);

    // A changed option overrides an edit, and the override is reported.
    let _up = TestCluster::start(dir, port, &["--regions", "eu", "--wan", "100ms"]);
    let [node, _] = read();
    assert!(node.contains("# mine\n") && node.contains("profile = \"wan150\""), "{node}");
    let output = fs::read_to_string(dir.join("up.out")).unwrap();
    assert!(output.contains("change `profile` from \"wan80\" to \"wan150\""), "{output}");
}

#[test]
fn cluster_resumes_without_a_removed_node() {
    let temp = tempfile::tempdir().unwrap();
    let (dir, port) = (temp.path(), reserve_ports());
    let up = TestCluster::start(dir, port, &[]);
    // A leader cannot be removed.
    let leader = until("there is a leader", || leader(dir));
    let name = if leader == "us-1" { "ap-1" } else { "us-1" };
    until("the node is removed", || {
        run(dir, &["cluster", "remove", name]).status.success().then_some(())
    });
    stop(up);
    let _up = TestCluster::start(dir, port, &[]);
    let output = fs::read_to_string(dir.join("up.out")).unwrap();
    assert!(output.contains(&format!("{name} was removed from the cluster")), "{output}");
    let status = run(dir, &["cluster", "status"]);
    assert!(status.status.success() && !text(&status.stdout).contains(name), "{status:?}");
}
