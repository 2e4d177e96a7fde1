//! Tests that `up` resumes a cluster with the user's edits and without removed nodes.

use crate::os::up::{TestCluster, kill, up_output};
use crate::support::command::{run, run_line, text};
use crate::support::http::{API_PORT_OFFSET, http_request};
use crate::support::ports::reserve_ports;
use crate::support::queries::leader;
use crate::support::wait::until;
use serde_json::Value;
use std::fs;
use std::net::TcpListener;

#[test]
fn edits_survive_a_restart() {
    let temp = tempfile::tempdir().unwrap();
    let (dir, port) = (temp.path(), reserve_ports());
    TestCluster::start(dir, port, &["--regions", "eu", "--wan", "0ms"]).stop();
    let files = ["eu-1.toml", "operator.toml"].map(|name| dir.join("watchfire-cluster").join(name));
    let read = || files.each_ref().map(|path| fs::read_to_string(path).unwrap());
    let edited = read().map(|text| format!("# mine\n{}", text.replace("\"lan\"", "\"wan80\"")));
    files.iter().zip(&edited).for_each(|(path, text)| fs::write(path, text).unwrap());
    TestCluster::start(dir, port, &["--regions", "eu", "--wan", "0ms"]).stop();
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
    let leader = leader(dir).unwrap();
    let name = if leader == "us-1" { "ap-1" } else { "us-1" };
    run_line(dir, &format!("cluster remove {name}"));
    up.stop();
    let _up = TestCluster::start(dir, port, &[]);
    let output = fs::read_to_string(dir.join("up.out")).unwrap();
    assert!(output.contains(&format!("{name} was removed from the cluster")), "{output}");
    let status = run(dir, &["cluster", "status"]);
    assert!(status.status.success() && !text(&status.stdout).contains(name), "{status:?}");

    kill(dir, &leader);
    let hint = "To restart it, run `watchfire node --config";
    until("up explains how to restart the node", || up_output(dir).contains(hint).then_some(()));
}

#[test]
fn readiness_is_reported_only_when_every_api_answers() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    let port = reserve_ports();
    let occupied = TcpListener::bind(("127.0.0.1", port + 1 + API_PORT_OFFSET)).unwrap();
    let _up = TestCluster::spawn(dir, port, &[]);

    let reason = format!("us-1: the API cannot listen on {}", occupied.local_addr().unwrap());
    until("`up` names the occupied address", || {
        let printed = up_output(dir);
        assert!(!printed.contains("\nready."), "{printed}");
        printed.contains(&reason).then_some(())
    });

    drop(occupied);
    until("`up` is ready", || up_output(dir).contains("\nready.").then_some(()));
    assert!(up_output(dir).contains("/sign-in#"));
    for node in port..port + 3 {
        assert_eq!(http_request(node, "GET /readyz", "X: 1", &Value::Null).unwrap().0, 200);
    }
}
