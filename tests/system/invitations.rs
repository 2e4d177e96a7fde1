//! Tests of joining a multi-process cluster with an invitation token.

use crate::os::invitations::{Invitation, assert_refused};
use crate::os::up::TestCluster;
use crate::support::command::{run, text, watchfire};
use crate::support::ports::reserve_ports;
use crate::support::wait::until;
use serde_json::Value;
use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::process::Stdio;

#[test]
fn node_joins_with_single_use_token() {
    let temp = tempfile::tempdir().unwrap();
    let dir = &temp.path().canonicalize().unwrap();
    let port = reserve_ports();
    let _up = TestCluster::start(dir, port, &["--regions", "eu"]);
    let own = format!("127.0.0.1:{}", port + 1);
    let invitation = Invitation::start(dir, "watchfire-cluster", &[]);
    let token = invitation.token.clone();
    let mut node = watchfire(dir)
        .args(["join", &token, "--folder", "new", "--listen", &own, "--while-stdin"])
        .stdin(Stdio::piped())
        .stdout(Stdio::null())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    let (succeeded, printed) = invitation.finish();
    assert!(succeeded && printed.contains("eu-2 has its certificate"), "{printed}");
    // The token cannot be reused, because the inviter has exited. Meanwhile the node becomes a
    // member.
    assert_refused(dir, &token, "cannot reach");
    until("the node is a member", || {
        let all = run(dir, &["cluster", "members", "--output", "json"]);
        let all: Value = serde_json::from_slice(&all.stdout).ok()?;
        let member = all.as_object()?.values().find(|m| m["name"] == "eu-2")?.clone();
        (member["admitted"] == true && member["address"] == *own).then_some(())
    });
    let mode = fs::metadata(dir.join("new/eu-2.key")).unwrap().permissions().mode();
    assert_eq!(mode & 0o777, 0o600);
    let check = run(dir, &["config", "check", "new/node.toml"]);
    assert!(check.status.success(), "{}", text(&check.stderr));
    // The node generated its own key, so the CA directory has no copy.
    assert!(!dir.join("watchfire-cluster/eu-2.key").exists());
    drop(node.stdin.take());
    let ended = node.wait_with_output().unwrap();
    assert!(ended.status.success(), "{}", text(&ended.stderr));
}
