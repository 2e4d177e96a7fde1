//! Tests that a multi-process cluster trains models for new event classes, even when nodes are
//! killed along the way.

use crate::api::{admin, ask, kill};
use crate::bundle::{list, run, uses};
use crate::cluster::{Up, leader, ports, processes, until};
use crate::command::watchfire;
use crate::conn::Conn;
use crate::digest;
use serde_json::{Value, json};
use std::fs::File;
use std::io::{Seek, SeekFrom};
use std::path::Path;
use std::process::{Child, Stdio};
use std::time::{Duration, Instant};

const NODES: [&str; 3] = ["ap-1", "eu-1", "us-1"];

/// Generous, because training gets only the CPU time that other tests leave.
const PATIENCE: Duration = Duration::from_secs(300);

/// Readers for the logs of all nodes. Some steps take milliseconds, too short to observe by polling
/// the status.
struct Logs([File; 3]);

impl Logs {
    fn from_now_on(at: &Path) -> Self {
        Self(NODES.map(|node| {
            let mut log = File::open(at.join(format!("watchfire-cluster/{node}.log"))).unwrap();
            log.seek(SeekFrom::End(0)).unwrap();
            log
        }))
    }

    fn first_to_say(&mut self, words: &str) -> &'static str {
        let began = Instant::now();
        loop {
            for (node, log) in NODES.into_iter().zip(&mut self.0) {
                if std::io::read_to_string(log).unwrap().contains(words) {
                    return node;
                }
            }
            assert!(began.elapsed() < PATIENCE, "nobody says: {words}");
            std::thread::sleep(Duration::from_millis(2));
        }
    }
}

/// Kills a node and waits for its last thread to exit, which frees its ports and files. That can
/// take a while, because a training thread yields to all other threads on the machine.
fn end(at: &Path, node: &str) {
    let ids = processes(at, node);
    kill(at, node);
    let threads =
        |id: &u32| std::fs::read_dir(format!("/proc/{id}/task")).map_or(0, Iterator::count);
    let is_gone = |id: &u32| {
        let stat = std::fs::read_to_string(format!("/proc/{id}/stat"));
        stat.ok().is_none_or(|stat| stat.contains(") Z ")) && threads(id) <= 1
    };
    until("it is gone", || ids.iter().all(is_gone).then_some(()));
}

/// Kills a node and restarts it. The new process exits when its standard input closes.
fn restart(at: &Path, node: &str) -> Child {
    end(at, node);
    let log = at.join(format!("watchfire-cluster/{node}.log"));
    let config = format!("watchfire-cluster/{node}.toml");
    let mut again = watchfire(at);
    again.args(["node", "--while-stdin", "--config", &config]).stdin(Stdio::piped());
    again.stdout(Stdio::null()).stderr(File::options().append(true).open(log).unwrap());
    again.spawn().unwrap()
}

fn said(at: &Path, line: &str) -> String {
    run(at, &line.split(' ').collect::<Vec<_>>()).unwrap()
}

fn status(at: &Path) -> Value {
    let said = run(at, &["learning", "status", "--output", "json"]);
    serde_json::from_str(&said.unwrap_or_default()).unwrap_or_default()
}

/// Manually activates a bundle that has models only for flows.
fn activate_by_hand(at: &Path) {
    std::fs::write(at.join("good.log"), Conn::log(8, 0.2, false, 3_000)).unwrap();
    said(at, "train good.log --output good.model");
    said(at, "bundle register good.model");
    said(at, "bundle shadow 1");
    until("a node is ready", || run(at, &["bundle", "canary", "1", "--region", "eu"]).ok());
    said(at, "bundle activate 1");
    until("all use it", || (uses(at) == [Some(1); 3]).then_some(()));
}

#[test]
fn a_better_bundle_is_learnt_and_reaches_all_whatever_ends() {
    let folder = tempfile::tempdir().unwrap();
    let (at, port) = (&folder.path().canonicalize().unwrap(), ports(4));
    let up = Up::start(at, port, &[]);
    let cookie = admin(at, port);
    assert!(said(at, "learning run").contains("no class of events has enough"));
    activate_by_hand(at);
    assert_eq!(status(at)["mode"], "pinned", "what a person chose stays");
    said(at, "learning resume");
    run(at, &["learning", "set", "--percent", "0"]).unwrap_err();
    said(at, "generate --out day --hours 6");
    said(at, "send day/dns.log --quiet");

    let mut logs = Logs::from_now_on(at);
    let asked = || ask(port, "POST /api/ml/retraining", &cookie, &Value::Null).unwrap().2;
    assert_eq!([asked(), asked()], [json!({ "cycle": 2 }), json!({ "cycle": 2 })]);
    let mut started = Vec::new();
    for step in ["gathering rows", "training on dns", "registering its bundle"] {
        started.push(restart(at, logs.first_to_say(&format!("the learning cycle is {step}"))));
        logs = Logs::from_now_on(at);
    }
    let began = Instant::now();
    // A bundle that was registered just before a kill may be abandoned.
    let version = loop {
        if let Some(version) = status(at)["rollingOut"].as_u64() {
            break version;
        }
        assert!(began.elapsed() < PATIENCE, "nobody goes on: {}", status(at));
        std::thread::sleep(Duration::from_millis(500));
    };
    assert_eq!(status(at)["active"], 1);
    for node in NODES {
        end(at, node);
    }
    drop(up);
    let _up = Up::start(at, port, &[]);
    started.extend(reaches_all(at, version));
    let compare =
        |more| said(at, &format!("bundle compare {version} {version} --on day/dns.log{more}"));
    assert!(compare("").contains("0 go away and 0 come"));
    let looser = compare(" --budget-b 1%");
    assert!(looser.contains("B alone") && !looser.contains("A alone"), "{looser}");
    answers_about_its_models(at, port, &cookie, version);
}

/// Feeds the cluster until all nodes use the bundle, killing the leader at each further stage.
fn reaches_all(at: &Path, version: u64) -> Vec<Child> {
    let (began, mut stages, mut started) = (Instant::now(), vec!["canary", "active"], Vec::new());
    for round in 0.. {
        let stage = list(at)["bundles"][version.to_string()]["stage"].clone();
        if let Some((place, node)) = stages.iter().position(|it| stage == *it).zip(leader(at)) {
            if stages.remove(place) == "active" {
                // Pin the bundle, because a cycle whose completion was not recorded would run
                // again.
                said(at, "learning pin");
            }
            started.push(restart(at, &node));
        }
        if !stages.contains(&"active") && uses(at) == [Some(version); 3] {
            break;
        }
        assert!(began.elapsed() < PATIENCE, "{}", list(at));
        let start = 1_767_690_000 + round * 86_400;
        said(at, &format!("generate --out more --hours 1 --start {start}"));
        said(at, &format!("send more/dns.log --quiet --source more{round}"));
        std::thread::sleep(Duration::from_secs(5));
    }
    started
}

fn answers_about_its_models(at: &Path, port: u16, cookie: &str, version: u64) {
    let get =
        |route: &str| ask(port, &format!("GET /api/ml/{route}"), cookie, &Value::Null).unwrap().2;
    assert_eq!(get("model-status")["nodes"]["us-1"]["version"], version);
    assert_eq!(get("drift-detection")["classes"][0]["class"], "dns");
    assert!(
        get("feature-importance")["classes"][0]["features"][0]["importance"].as_f64() > Some(0.0)
    );
    let log = std::fs::read_to_string(at.join("day/dns.log")).unwrap();
    let score = |bundle: u64| {
        let body = json!({ "records": log.lines().take(20).collect::<Vec<_>>(), "bundle": bundle });
        ask(port, "POST /api/ml/custom-scoring", cookie, &body).unwrap()
    };
    let [old, new] = [1, version].map(|bundle| score(bundle).2["scores"][0].clone());
    assert!(old["line"] == 9 && old["score"].is_null() && new["score"].is_number(), "{old} {new}");
    assert_eq!(score(99).0, 422);
    let key = json!({ "name": "platform", "role": "platform-operator" });
    let key = ask(port, "POST /api/v1/keys", cookie, &key).unwrap().2;
    let key = format!("Authorization: Bearer {}", key["key"].as_str().unwrap());
    let clear = |flag: &str| {
        ask(port, &format!("DELETE /api/v1/flags/{flag}"), &key, &Value::Null).unwrap().0
    };
    until("it may change flags", || (clear("any") == 204).then_some(()));
    assert_eq!(["learning.mode", "responses-stopped"].map(clear), [403; 2]);
}

#[test]
fn time_and_labels_begin_cycles_and_new_devices_are_told() {
    let folder = tempfile::tempdir().unwrap();
    let (at, port) = (&folder.path().canonicalize().unwrap(), ports(5));
    let _up = Up::start(at, port, &[]);
    let cookie = admin(at, port);
    let ask = |what: &str, body| ask(port, what, &cookie, &body).unwrap();
    activate_by_hand(at);
    std::fs::write(at.join("new.log"), digest::log("10.77.0.2", 200)).unwrap();
    said(at, "send new.log --quiet");
    let told = said(at, "learning inspect");
    assert!(told.contains("10.77.0.2 (200 events): this device is new"), "{told}");

    // Backdate the last cycle.
    let begins_after = |hours: i64, cause: &str| {
        let mut last = status(at)["cycles"][0].clone();
        let number = last["number"].as_u64().unwrap();
        last["began"] = json!(last["began"].as_i64().unwrap() - hours * 3_600_000_000);
        let flag = format!("PUT /api/v1/flags/learning.cycle.{number}");
        assert!(ask(&flag, json!({ "value": last.to_string() })).0 < 300);
        let next = || Some(status(at)["cycles"][0].clone()).filter(|it| it["number"] == number + 1);
        assert_eq!(until("the next cycle", next)["cause"], cause);
    };
    said(at, "learning run");
    begins_after(25, "schedule");
    said(at, "generate --out day --hours 0.2 --campaign scan");
    said(at, "send day/conn.log --quiet");
    // Findings from other nodes may arrive first.
    let finding = until("the scan is known", || {
        let all = ask("GET /api/v1/findings", Value::Null).2;
        let is_scan = |it: &&Value| it.to_string().contains("T1046");
        all["threats"].as_array()?.iter().find(is_scan)?["id"].as_str().map(str::to_owned)
    });
    said(at, &format!("label {finding} tp --cluster watchfire-cluster/operator.toml"));
    said(at, "learning set --labels 1");
    until("the label is known", || (status(at)["truePositives"] == 1).then_some(()));
    begins_after(2, "labels");

    let expected = |host| json!({ "finding": finding, "host": host, "reason": "our own" });
    assert_eq!(ask("POST /api/v1/exceptions", expected(Some("10.0.0.1"))).0, 422);
    let (code, _, added) = ask("POST /api/v1/exceptions", expected(None));
    assert!(code == 201 && added["scope"].as_str().unwrap().contains("10.20."), "{added}");
}

#[test]
fn the_first_day_of_a_month_ends_with_models() {
    let told = said(tempfile::tempdir().unwrap().path(), "learning month --days 1");
    assert!(told.contains("on schedule, flow: better"), "{told}");
}

#[test]
fn what_is_labelled_as_expected_is_not_told_again() {
    let folder = tempfile::tempdir().unwrap();
    let at = folder.path();
    said(at, "generate --out day --hours 0.2 --campaign scan");
    let told = said(at, "detect day/conn.log --state state");
    let finding = told.split_once("watchfire explain ").unwrap().1.split_whitespace().next();
    said(at, &format!("label {} expected --state state", finding.unwrap()));
    let again = said(at, "detect day/conn.log --state state");
    assert!(told.contains("scans ports") && !again.contains("scans ports"), "{told}{again}");
}
