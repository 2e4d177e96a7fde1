//! A cluster that `watchfire up` runs.

use crate::support::command::{signal, signal_process, text, watchfire};
use crate::support::http::http_request;
use crate::support::wait::until;
use serde_json::json;
use std::fs::File;
use std::io::Read as _;
use std::path::Path;
use std::process::Child;

/// Signs in with the link that `up` printed and returns the session's `Cookie` header.
pub fn admin_session(dir: &Path, first: u16) -> String {
    let link = until("a link", || {
        let output = std::fs::read_to_string(dir.join("up.out")).unwrap();
        let (_, link) = output.split_once("/sign-in#")?;
        Some(link.lines().next()?.to_owned()).filter(|_| link.contains('\n'))
    });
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

/// A `watchfire up` cluster that is killed on drop.
pub struct TestCluster {
    pub child: Child,
}

impl TestCluster {
    /// Stops the cluster and waits until its nodes have released their ports and files. After a
    /// drop, the nodes are still exiting.
    pub fn stop(mut self) {
        signal(&self.child, "TERM");
        self.child.wait().unwrap();
    }

    pub fn start(dir: &Path, port: u16, extra_args: &[&str]) -> Self {
        Self::start_with_env(dir, port, extra_args, &[])
    }

    /// Starts a cluster whose nodes have the environment variables `env`.
    pub fn start_with_env(
        dir: &Path,
        port: u16,
        extra_args: &[&str],
        env: &[(&str, &str)],
    ) -> Self {
        let out = File::create(dir.join("up.out")).unwrap();
        let error = out.try_clone().unwrap();
        let child = watchfire(dir)
            .args(["up", "--port", &port.to_string()])
            .args(extra_args)
            .envs(env.iter().copied())
            .stdout(out)
            .stderr(error)
            .spawn()
            .unwrap();
        let mut up = Self { child };
        until("ready", || {
            let mut printed = String::new();
            File::open(dir.join("up.out")).unwrap().read_to_string(&mut printed).unwrap();
            assert!(up.child.try_wait().unwrap().is_none(), "`up` exited: {printed}");
            printed.contains("ready.").then_some(())
        });
        up
    }
}

impl Drop for TestCluster {
    fn drop(&mut self) {
        // The nodes exit when `up` does.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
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
