//! Invitations to join a cluster.

use crate::support::command::{run, text, watchfire};
use std::io::{BufRead as _, BufReader};
use std::path::Path;
use std::process::{Child, Output, Stdio};

/// A running `ca invite` process and its token.
pub struct Invitation {
    pub child: Child,
    pub out: BufReader<std::process::ChildStdout>,
    pub token: String,
}

impl Invitation {
    pub fn start(dir: &Path, ca_dir: &str, more: &[&str]) -> Self {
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
    pub fn finish(mut self) -> (bool, String) {
        let mut printed = String::new();
        std::io::Read::read_to_string(&mut self.out, &mut printed).unwrap();
        let output = self.child.wait_with_output().unwrap();
        (output.status.success(), printed + &text(&output.stderr))
    }
}

pub fn try_join(dir: &Path, token: &str, node_dir: &str) -> Output {
    run(dir, &["join", token, "--folder", node_dir, "--listen", "127.0.0.1:1", "--prepare"])
}

/// Asserts that joining fails with the `expected` message and writes nothing.
pub fn assert_refused(dir: &Path, token: &str, expected: &str) {
    let output = try_join(dir, token, "nothing");
    let error = text(&output.stderr);
    assert!(!output.status.success() && error.contains(expected), "{expected}: {error}");
    assert!(!dir.join("nothing").exists(), "{expected}: something was written");
}
