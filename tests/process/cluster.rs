//! Tests of multi-process clusters: consensus, surviving SIGKILL of the leader, and resuming after
//! a full shutdown. Also holds the helpers that start such clusters.

use crate::command::{signal, signal_process, watchfire};
use crate::ports::reserve_ports;
use serde_json::Value;
use std::collections::BTreeSet;
use std::fs::File;
use std::io::Read as _;
use std::path::Path;
use std::process::{Child, Output, Stdio};
use std::thread::sleep;
use std::time::{Duration, Instant};

/// Ends a test that hangs. It is generous, because no test may depend on the speed of the machine.
pub const WAIT_TIMEOUT: Duration = Duration::from_secs(180);

pub fn run(dir: &Path, arguments: &[&str]) -> Output {
    watchfire(dir).args(arguments).output().unwrap()
}

pub fn text(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}

/// Runs a `cluster` subcommand. Returns its standard output on success, or all output on failure.
fn cluster(dir: &Path, arguments: &[&str]) -> Result<String, String> {
    let mut all = vec!["cluster"];
    all.extend(arguments);
    let output = run(dir, &all);
    let printed = text(&output.stdout);
    if output.status.success() { Ok(printed) } else { Err(printed + &text(&output.stderr)) }
}

pub fn until<T>(description: &str, mut poll: impl FnMut() -> Option<T>) -> T {
    let since = Instant::now();
    loop {
        if let Some(found) = poll() {
            return found;
        }
        assert!(since.elapsed() < WAIT_TIMEOUT, "timed out waiting until: {description}");
        sleep(Duration::from_millis(50));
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
        crate::command::signal(&self.child, "TERM");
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

fn all_status(dir: &Path) -> Value {
    let output = run(dir, &["cluster", "status", "--output", "json"]);
    serde_json::from_slice(&output.stdout).unwrap_or_default()
}

pub fn leader(dir: &Path) -> Option<String> {
    let all = all_status(dir);
    let nodes = all.as_object()?;
    nodes.iter().find(|(_, n)| n["role"] == "leader").map(|(name, _)| name.clone())
}

#[test]
fn cluster_survives_leader_kill_and_full_restart() {
    let temp = tempfile::tempdir().unwrap();
    let dir = &temp.path().canonicalize().unwrap();
    let port = reserve_ports();
    let up = TestCluster::start(dir, port, &[]);
    // A second `up` reports the running process and changes nothing.
    let config = || std::fs::read(dir.join("watchfire-cluster/eu-1.toml")).unwrap();
    let before = config();
    let again = run(dir, &["up", "--port", "9"]);
    let expected = format!("watchfire-cluster is already running as process {}", up.child.id());
    assert!(text(&again.stderr).contains(&expected), "{again:?}");
    assert_eq!((again.status.code(), config()), (Some(1), before));
    assert_eq!(cluster(dir, &["flag", "first", "1"]).unwrap(), "done\n");
    // Any node serves finding queries, and errors for unknown names are actionable.
    let findings = |arguments: &[&str]| run(dir, &[&["findings"], arguments].concat());
    assert_eq!(text(&findings(&["list"]).stdout), "0 of 0; eu-1 has 0 findings\n");
    let unknown = findings(&["set", "abcdef", "--status", "closed", "--node", "us-1"]);
    let expected = "no finding ID starts with abcdef (us-1 has 0 findings)";
    assert!(text(&unknown.stderr).contains(expected));
    let unknown_node = findings(&["show", "abcdef", "--node", "xx"]);
    assert!(text(&unknown_node.stderr).contains("member xx not found; available:"));
    let statuses = until("all nodes have compared their findings", || {
        let all = all_status(dir);
        let peers = |n: &Value| n["threats"]["peers"].as_object().cloned().unwrap_or_default();
        let equal =
            |n: &Value| peers(n).len() == 2 && peers(n).values().all(|p| p["equal"] == true);
        all.as_object()?.values().all(equal).then_some(all)
    });
    assert_eq!(statuses["ap-1"]["threats"]["digest"], "0000000000000000");
    // After the leader is killed, the others still commit and report the missing node.
    let killed = leader(dir).unwrap();
    let [process] = processes(dir, &killed)[..] else { panic!("expected one process") };
    assert!(signal_process(process, "KILL"));
    until("the remaining nodes commit", || cluster(dir, &["flag", "second", "2"]).ok());
    let printed = cluster(dir, &["status"]).unwrap_err();
    assert!(printed.contains(&format!("{killed:12} unreachable")), "{printed}");
    // Demoting a voter would leave two, one of them dead, so there would be no quorum. Afterwards,
    // the killed node returns with its old identity and catches up on its own.
    let other = ["eu-1", "us-1", "ap-1"].into_iter().find(|name| *name != killed).unwrap();
    let refused = until("the leader detects the failure", || {
        let plan = run(dir, &["cluster", "demote", other, "--plan"]);
        text(&plan.stdout).contains("THE CLUSTER WOULD LOSE QUORUM").then_some(())?;
        Some(run(dir, &["cluster", "demote", other]))
    });
    assert!(text(&refused.stderr).contains(&format!("unreachable voters: {killed}")));
    assert!(cluster(dir, &["flag", "second", "2"]).is_ok());
    let config = format!("watchfire-cluster/{killed}.toml");
    let mut restarted = watchfire(dir)
        .args(["node", "--while-stdin", "--config", &config])
        .stdin(Stdio::piped())
        .stdout(File::create(dir.join("back.out")).unwrap())
        .stderr(Stdio::null())
        .spawn()
        .unwrap();
    until("equal logs on three members", || {
        std::fs::read_to_string(dir.join("back.out")).ok()?.find("ready: ")?;
        let all = all_status(dir);
        let nodes: Vec<&Value> = all.as_object()?.values().collect();
        let digests: BTreeSet<&str> = nodes.iter().filter_map(|n| n["digest"].as_str()).collect();
        let there = nodes.iter().all(|n| n["digest"].is_string());
        (nodes.len() == 3 && there && digests.len() == 1).then_some(())
    });
    assert!(cluster(dir, &["status"]).is_ok());
    signal(&restarted, "TERM");
    assert!(restarted.wait().unwrap().success());
    // Committed state survives a shutdown of all nodes.
    signal(&up.child, "TERM");
    until("all nodes exit", || {
        let names = ["eu-1", "us-1", "ap-1"];
        names.iter().all(|n| processes(dir, n).is_empty()).then_some(())
    });
    drop(up);
    let up = TestCluster::start(dir, port, &[]);
    let flags = cluster(dir, &["flag"]).unwrap();
    assert_eq!(flags, "first = 1\nsecond = 2\n");
    // No node outlives `up`, even when `up` is killed.
    drop(up);
    until("no process is left", || processes(dir, "us-1").is_empty().then_some(()));
}

#[test]
fn first_node_rejoins_after_losing_its_disk() {
    let temp = tempfile::tempdir().unwrap();
    let dir = &temp.path().canonicalize().unwrap();
    let port = reserve_ports();
    let stop = |mut up: TestCluster| {
        signal(&up.child, "TERM");
        up.child.wait().unwrap();
    };
    let up = TestCluster::start(dir, port, &[]);
    cluster(dir, &["flag", "kept", "1"]).unwrap();
    stop(up);
    std::fs::remove_dir_all(dir.join("watchfire-cluster/eu-1")).unwrap();
    // The others continue without the node, so that it can be removed as its error message advises.
    let up = TestCluster::start(dir, port, &[]);
    until("the recovery command is printed", || {
        let printed = std::fs::read_to_string(dir.join("up.out")).unwrap();
        printed.contains("watchfire cluster remove eu-1").then_some(())
    });
    until("the node is removed", || cluster(dir, &["remove", "eu-1"]).ok());
    stop(up);
    let _up = TestCluster::start(dir, port, &[]);
    assert_eq!(cluster(dir, &["flag"]).unwrap(), "kept = 1\n");
    assert_eq!(all_status(dir).as_object().unwrap().len(), 3);
}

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
    assert_eq!(effective["threats"]["retention_days"], 30, "with defaults: {effective}");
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
