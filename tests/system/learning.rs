//! Tests that a multi-process cluster trains models for new event classes, even when nodes are
//! killed along the way.

use crate::os::up::{TestCluster, admin_session, kill, processes};
use crate::support::command::{run_line, try_run, watchfire};
use crate::support::http::http_request;
use crate::support::ports::reserve_ports;
use crate::support::queries::leader;
use crate::support::scenarios::bundle::{list, versions_in_use};
use crate::support::scenarios::learning::{activate_manually, status};
use crate::support::wait::{settle, until};
use serde_json::{Value, json};
use std::fs::File;
use std::io::{Seek as _, SeekFrom};
use std::path::Path;
use std::process::{Child, Stdio};
use std::time::{Duration, Instant};

const NODES: [&str; 3] = ["ap-1", "eu-1", "us-1"];

/// Generous, because training gets only the CPU time that other tests leave.
const TRAINING_TIMEOUT: Duration = Duration::from_secs(300);

/// Readers for the logs of all nodes. Some steps take milliseconds, too short to observe by polling
/// the status.
struct Logs([File; 3]);

impl Logs {
    fn tail(dir: &Path) -> Self {
        Self(NODES.map(|node| {
            let mut log = File::open(dir.join(format!("watchfire-cluster/{node}.log"))).unwrap();
            log.seek(SeekFrom::End(0)).unwrap();
            log
        }))
    }

    fn first_to_log(&mut self, needle: &str) -> &'static str {
        let since = Instant::now();
        loop {
            for (node, log) in NODES.into_iter().zip(&mut self.0) {
                if std::io::read_to_string(log).unwrap().contains(needle) {
                    return node;
                }
            }
            assert!(since.elapsed() < TRAINING_TIMEOUT, "no node logged: {needle}");
            std::thread::sleep(Duration::from_millis(2));
        }
    }
}

/// Kills a node and waits for its last thread to exit, which frees its ports and files. That can
/// take a while, because a training thread yields to all other threads on the machine.
fn kill_and_wait(dir: &Path, node: &str) {
    let ids = processes(dir, node);
    kill(dir, node);
    let threads =
        |id: &u32| std::fs::read_dir(format!("/proc/{id}/task")).map_or(0, Iterator::count);
    let is_gone = |id: &u32| {
        let stat = std::fs::read_to_string(format!("/proc/{id}/stat"));
        stat.ok().is_none_or(|stat| stat.contains(") Z ")) && threads(id) <= 1
    };
    until("the process exits", || ids.iter().all(is_gone).then_some(()));
}

/// Kills a node and restarts it. The new process exits when its standard input closes.
fn restart(dir: &Path, node: &str) -> Child {
    kill_and_wait(dir, node);
    let log = dir.join(format!("watchfire-cluster/{node}.log"));
    let config = format!("watchfire-cluster/{node}.toml");
    let mut command = watchfire(dir);
    command.args(["node", "--while-stdin", "--config", &config]).stdin(Stdio::piped());
    command.stdout(Stdio::null()).stderr(File::options().append(true).open(log).unwrap());
    command.spawn().unwrap()
}

#[test]
fn retrained_bundle_rolls_out_despite_kills() {
    let temp = tempfile::tempdir().unwrap();
    let (dir, port) = (&temp.path().canonicalize().unwrap(), reserve_ports());
    let up = TestCluster::start(dir, port, &[]);
    let cookie = admin_session(dir, port);
    assert!(run_line(dir, "learning run").contains("not enough benign events of any one type"));
    activate_manually(dir);
    assert_eq!(status(dir)["mode"], "pinned", "manual activation must pin the bundle");
    run_line(dir, "learning resume");
    try_run(dir, &["learning", "set", "--percent", "0"]).unwrap_err();
    run_line(dir, "generate --out day --duration 6h");
    run_line(dir, "send day/dns.log --quiet");

    let mut logs = Logs::tail(dir);
    let trigger =
        || http_request(port, "POST /api/ml/retraining", &cookie, &Value::Null).unwrap().2;
    assert_eq!([trigger(), trigger()], [json!({ "cycle": 2 }), json!({ "cycle": 2 })]);
    let mut started = Vec::new();
    for step in ["collecting samples", "training on dns", "registering the bundle"] {
        let needle = format!("training cycle progress step=\"{step}");
        started.push(restart(dir, logs.first_to_log(&needle)));
        logs = Logs::tail(dir);
    }
    let since = Instant::now();
    // A bundle that was registered just before a kill may be abandoned.
    let version = loop {
        if let Some(version) = status(dir)["rollingOut"].as_u64() {
            break version;
        }
        assert!(since.elapsed() < TRAINING_TIMEOUT, "no node resumed the cycle: {}", status(dir));
        std::thread::sleep(Duration::from_millis(500));
    };
    assert_eq!(status(dir)["active"], 1);
    for node in NODES {
        kill_and_wait(dir, node);
    }
    drop(up);
    let _up = TestCluster::start(dir, port, &[]);
    started.extend(drive_rollout(dir, version));
    let compare =
        |more| run_line(dir, &format!("bundle compare {version} {version} --on day/dns.log{more}"));
    assert!(compare("").contains(&format!("; 0 only by A ({version}), 0 only by B")));
    let looser = compare(" --budget-b 1%");
    assert!(looser.contains("B only") && !looser.contains("A only"), "{looser}");
    check_model_api(dir, port, &cookie, version);
}

/// Feeds the cluster until all nodes use the bundle, killing the leader at each further stage.
fn drive_rollout(dir: &Path, version: u64) -> Vec<Child> {
    let (since, mut stages, mut started) = (Instant::now(), vec!["canary", "active"], Vec::new());
    for round in 0.. {
        let stage = list(dir)["bundles"][version.to_string()]["stage"].clone();
        if let Some((index, node)) = stages.iter().position(|it| stage == *it).zip(leader(dir)) {
            if stages.remove(index) == "active" {
                // Pin the bundle, because a cycle whose completion was not recorded would run
                // again.
                run_line(dir, "learning pin");
            }
            started.push(restart(dir, &node));
        }
        if !stages.contains(&"active") && versions_in_use(dir) == [Some(version); 3] {
            break;
        }
        assert!(since.elapsed() < TRAINING_TIMEOUT, "{}", list(dir));
        let start = 1_767_690_000 + round * 86_400;
        run_line(dir, &format!("generate --out more --duration 1h --start {start}"));
        run_line(dir, &format!("send more/dns.log --quiet --source more{round}"));
        std::thread::sleep(Duration::from_secs(5));
    }
    started
}

fn check_model_api(dir: &Path, port: u16, cookie: &str, version: u64) {
    let get = |route: &str| {
        http_request(port, &format!("GET /api/ml/{route}"), cookie, &Value::Null).unwrap().2
    };
    assert_eq!(get("model-status")["nodes"]["us-1"]["version"], version);
    assert_eq!(get("drift-detection")["classes"][0]["class"], "dns");
    assert!(
        get("feature-importance")["classes"][0]["features"][0]["importance"].as_f64() > Some(0.0)
    );
    let log = std::fs::read_to_string(dir.join("day/dns.log")).unwrap();
    let score = |bundle: u64| {
        let body = json!({ "records": log.lines().take(20).collect::<Vec<_>>(), "bundle": bundle });
        http_request(port, "POST /api/ml/custom-scoring", cookie, &body).unwrap()
    };
    let [old, new] = [1, version].map(|bundle| score(bundle).2["scores"][0].clone());
    assert!(old["line"] == 9 && old["score"].is_null() && new["score"].is_number(), "{old} {new}");
    assert_eq!(score(99).0, 422);
    let key = json!({ "name": "platform", "role": "platform-operator" });
    let key = http_request(port, "POST /api/v1/keys", cookie, &key).unwrap().2;
    let key = format!("Authorization: Bearer {}", key["key"].as_str().unwrap());
    let clear = |flag: &str| {
        http_request(port, &format!("DELETE /api/v1/flags/{flag}"), &key, &Value::Null).unwrap().0
    };
    settle(dir);
    assert_eq!(clear("any"), 204);
    assert_eq!(["learning.mode", "responses-stopped"].map(clear), [403; 2]);
}
