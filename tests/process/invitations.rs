//! Tests of joining a multi-process cluster with an invitation token.

use crate::cluster::{TestCluster, run, text, until};
use crate::command::watchfire;
use crate::ports::reserve_ports;
use admin::adapters::enrollment::JoinToken;
use serde_json::Value;
use std::fs;
use std::io::{BufRead as _, BufReader, Write as _};
use std::net::{TcpListener, TcpStream};
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::process::{Child, Output, Stdio};

/// A running `ca invite` process and its token.
struct Invitation {
    child: Child,
    out: BufReader<std::process::ChildStdout>,
    token: String,
}

impl Invitation {
    fn start(dir: &Path, ca_dir: &str, more: &[&str]) -> Self {
        let mut child = watchfire(dir)
            .args(["ca", "invite", "eu-2", "--region", "eu", "--folder", ca_dir])
            .args(["--listen", "127.0.0.1:0"])
            .args(more)
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .unwrap();
        let mut out = BufReader::new(child.stdout.take().unwrap());
        let token = loop {
            let mut line = String::new();
            assert!(out.read_line(&mut line).unwrap() > 0, "no token was printed");
            if let Some(token) = line.trim().strip_prefix("watchfire join ") {
                break token.to_owned();
            }
        };
        Self { child, out, token }
    }

    /// Waits for the process to exit, and returns whether it succeeded and its output.
    fn finish(mut self) -> (bool, String) {
        let mut printed = String::new();
        std::io::Read::read_to_string(&mut self.out, &mut printed).unwrap();
        let output = self.child.wait_with_output().unwrap();
        (output.status.success(), printed + &text(&output.stderr))
    }
}

fn try_join(dir: &Path, token: &str, node_dir: &str) -> Output {
    run(dir, &["join", token, "--folder", node_dir, "--listen", "127.0.0.1:1", "--prepare"])
}

/// Asserts that joining fails with the `expected` message and writes nothing.
fn assert_refused(dir: &Path, token: &str, expected: &str) {
    let output = try_join(dir, token, "nothing");
    let error = text(&output.stderr);
    assert!(!output.status.success() && error.contains(expected), "{expected}: {error}");
    assert!(!dir.join("nothing").exists(), "{expected}: something was written");
}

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

#[test]
fn invalid_token_is_rejected_without_writing_files() {
    let temp = tempfile::tempdir().unwrap();
    let dir = &temp.path().canonicalize().unwrap();
    assert!(run(dir, &["ca", "init", "test"]).status.success());
    let lone = run(dir, &["ca", "invite", "eu-2", "--region", "eu"]);
    assert!(text(&lone.stderr).contains("--seeds"), "{}", text(&lone.stderr));
    let seeds = ["--seeds", "127.0.0.1:9"];
    let invitation = Invitation::start(dir, "ca", &seeds);
    let token = invitation.token.clone();
    assert_refused(dir, &token[..token.len() - 2], "incomplete");
    assert_refused(dir, "hello", "incomplete");
    // Send garbage to the inviter's listener, and hold an idle connection open.
    let address = token.parse::<JoinToken>().unwrap().address;
    let mut garbage = TcpStream::connect(&address).unwrap();
    garbage.write_all(&[0x16; 4_000]).unwrap();
    let _silent = TcpStream::connect(&address).unwrap();
    let changed = |change: &dyn Fn(&mut JoinToken)| {
        let mut parsed: JoinToken = token.parse().unwrap();
        change(&mut parsed);
        parsed.to_string()
    };
    assert_refused(dir, &changed(&|t| t.pin[3] ^= 1), "does not match the token's");
    assert_refused(dir, &changed(&|t| t.secret.0[3] ^= 1), "another invitation");
    // A different server listens at the token's address.
    let other = TcpListener::bind(("127.0.0.1", 0)).unwrap();
    let elsewhere = other.local_addr().unwrap().to_string();
    let impostor = std::thread::spawn(move || {
        let (mut stream, _) = other.accept().unwrap();
        stream.write_all(b"HTTP/1.1 400 Bad Request\r\n\r\n").unwrap();
    });
    assert_refused(
        dir,
        &changed(&|t| t.address.clone_from(&elsewhere)),
        "does not match the token's",
    );
    impostor.join().unwrap();
    // The token is still valid, but only once.
    let output = try_join(dir, &token, "good");
    assert!(output.status.success(), "{}", text(&output.stderr));
    assert!(text(&output.stdout).contains("spiffe://test/node/eu/eu-2"));
    assert!(invitation.finish().0);
    let repeated = try_join(dir, &token, "good");
    assert!(text(&repeated.stderr).contains("already exists"), "{}", text(&repeated.stderr));
    // Repeated wrong tokens cancel the invitation.
    let invitation = Invitation::start(dir, "ca", &seeds);
    let mut wrong: JoinToken = invitation.token.parse().unwrap();
    wrong.secret.0[0] ^= 1;
    let wrong = wrong.to_string();
    for _ in 0..5 {
        assert_refused(dir, &wrong, "another invitation");
    }
    let (succeeded, printed) = invitation.finish();
    assert!(!succeeded && printed.contains("cancelled after 5 invalid tokens"), "{printed}");
    // The invitation expires unused, and a late attempt gets an expiry error.
    let invitation = Invitation::start(dir, "ca", &["--seeds", "127.0.0.1:9", "--for", "1s"]);
    let late = invitation.token.clone();
    let (succeeded, printed) = invitation.finish();
    assert!(!succeeded && printed.contains("the token expired before"), "{printed}");
    until("a second has passed", || {
        let output = try_join(dir, &late, "nothing");
        text(&output.stderr).contains("token expired").then_some(())
    });
    assert!(!dir.join("nothing").exists());
}
