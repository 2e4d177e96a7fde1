//! A cluster that `watchfire up` runs.

use crate::os::signal_process;
use crate::support::command::{text, watchfire};
use crate::support::http::http_request;
use crate::support::wait::{settle, until};
use serde_json::json;
use std::fs::File;
use std::path::Path;
use std::process::Child;

/// Signs in with the link that `up` printed and returns the session's `Cookie` header.
pub fn admin_session(dir: &Path, first: u16) -> String {
    let printed = up_output(dir);
    let link = printed.split_once("/sign-in#").unwrap().1.lines().next().unwrap();
    let sent = json!({ "link": link });
    let (status, head, me) = http_request(first, "POST /api/v1/sessions", "X: 1", &sent).unwrap();
    assert_eq!((status, &me["role"]), (201, &json!("admin")), "{head}");
    let cookie = head.split("set-cookie: ").nth(1).unwrap().split(';').next().unwrap();
    format!("Cookie: {cookie}")
}

/// Kills a node with SIGKILL.
pub fn kill(dir: &Path, node: &str) {
    for id in processes(dir, node) {
        assert!(signal_process(id, "KILL"));
    }
}

/// A `watchfire up` cluster. Dropping it stops the nodes and waits until they have exited.
pub struct TestCluster {
    pub child: Child,
}

impl TestCluster {
    /// Starts or resumes the cluster in `dir`, and waits until it has settled.
    pub fn start(dir: &Path, port: u16, options: &[&str]) -> Self {
        let mut up = Self::spawn(dir, port, options);
        until("`up` is ready", || {
            let printed = up_output(dir);
            assert!(up.child.try_wait().unwrap().is_none(), "`up` exited: {printed}");
            printed.contains("\nready.").then_some(())
        });
        settle(dir);
        up
    }

    /// Starts `up` without waiting for it.
    pub fn spawn(dir: &Path, port: u16, options: &[&str]) -> Self {
        let mut command = watchfire(dir);
        command.args(["up", "--port", &port.to_string()]).args(options);
        // This selects the profile `wan80`. With `lan`, a busy machine causes elections.
        if !options.contains(&"--wan") {
            command.args(["--wan", "12ms"]);
        }

        let out = File::create(dir.join("up.out")).unwrap();
        Self { child: command.stderr(out.try_clone().unwrap()).stdout(out).spawn().unwrap() }
    }

    pub fn stop(self) {
        drop(self);
    }
}

impl Drop for TestCluster {
    fn drop(&mut self) {
        // `up` exits after its nodes have.
        if let Ok(None) = self.child.try_wait() {
            let _exited_meanwhile = signal_process(self.child.id(), "TERM");
            let _ = self.child.wait();
        }
    }
}

/// Returns what `up` has printed.
pub fn up_output(dir: &Path) -> String {
    std::fs::read_to_string(dir.join("up.out")).unwrap()
}

/// Returns the IDs of the processes that run in `dir` with this node's configuration.
pub fn processes(dir: &Path, name: &str) -> Vec<u32> {
    let config = format!("watchfire-cluster/{name}.toml");
    let mut found = Vec::new();
    for entry in std::fs::read_dir("/proc").unwrap().flatten() {
        let id = entry.file_name().to_str().and_then(|n| n.parse().ok());
        let line = std::fs::read(entry.path().join("cmdline")).unwrap_or_default();
        let here = std::fs::read_link(entry.path().join("cwd")).is_ok_and(|cwd| cwd == dir);
        if let (Some(id), true) = (id, here && text(&line).contains(&config)) {
            found.push(id);
        }
    }
    found
}
