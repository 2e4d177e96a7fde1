//! Tests of response actions against a real firewall, in a dedicated network namespace.

use crate::os::signal_process;
use crate::os::up::processes;
use crate::support::command::{run_ok, text};
use crate::support::scenarios::ddos::Log;
use crate::support::wait::until;
use serde_json::Value;
use std::fs::{self, File};
use std::os::unix::fs::PermissionsExt as _;
use std::path::PathBuf;
use std::process::{Child, Command, Output};

const BINARY: &str = env!("CARGO_BIN_EXE_watchfire");

/// A single-node cluster in a network namespace, where it may change the firewall.
struct Site {
    name: String,
    dir: PathBuf,
    up: Option<Child>,
    _temp: tempfile::TempDir,
}

impl Drop for Site {
    fn drop(&mut self) {
        self.kill();
        let _gone = Command::new("ip").args(["netns", "del", &self.name]).status();
    }
}

impl Site {
    fn new(number: u32) -> Self {
        let name = format!("watchfire-test-{}-{number}", std::process::id());
        testkit::require_program("nft");
        run_ok(Command::new("ip").args(["netns", "add", &name]));

        let temp = tempfile::tempdir().unwrap();
        let dir = temp.path().canonicalize().unwrap();
        let mut site = Self { name, dir, up: None, _temp: temp };
        assert!(site.inside("ip").args(["link", "set", "lo", "up"]).status().unwrap().success());
        site.start();
        site.run(&["playbook", "publish", "block.json"]);
        site.run(&["playbook", "activate", "block address", "1"]);
        site
    }

    fn inside(&self, program: &str) -> Command {
        let mut command = Command::new("ip");
        command.args(["netns", "exec", &self.name, program]).current_dir(&self.dir);
        command
    }

    fn start(&mut self) {
        let out = File::create(self.dir.join("up.out")).unwrap();
        let mut up = self.inside(BINARY);
        up.args(["up", "--port", "7800", "--regions", "eu"]).stdout(out.try_clone().unwrap());
        self.up = Some(up.stderr(out).spawn().unwrap());
        until("ready", || {
            let printed = fs::read_to_string(self.dir.join("up.out")).unwrap();
            printed.contains("ready.").then_some(())
        });
        if !self.dir.join("block.json").exists() {
            let sample = self.try_run(&["playbook", "sample", "block-address"]);
            fs::write(self.dir.join("block.json"), sample.stdout).unwrap();
        }
    }

    /// Kills the node with SIGKILL.
    fn kill(&mut self) {
        for id in processes(&self.dir, "eu-1") {
            let _gone = signal_process(id, "KILL");
        }
        if let Some(mut up) = self.up.take() {
            let _ended = up.kill().and_then(|()| up.wait());
        }
    }

    fn try_run(&self, arguments: &[&str]) -> Output {
        self.inside(BINARY).args(arguments).output().unwrap()
    }

    fn run(&self, arguments: &[&str]) -> String {
        let output = self.try_run(arguments);
        let printed = text(&output.stdout) + &text(&output.stderr);
        assert!(output.status.success(), "{arguments:?}: {printed}");
        printed
    }

    fn settle(&self) {
        self.run(&["cluster", "wait"]);
    }

    /// Returns the status of the latest run once the node has nothing left to do.
    fn settled_status(&self) -> Value {
        self.settle();
        self.latest()["status"].take()
    }

    fn configure(&self, config: &str) {
        fs::write(self.dir.join("response.toml"), config).unwrap();
        self.run(&["respond", "setup", "response.toml", "--allow-incomplete"]);
        self.settle();
    }

    /// Sends a password-guessing attack from `attacker`, timestamped in the last minute.
    fn attack(&self, attacker: &str) {
        let now = jiff::Timestamp::now().as_second();
        // An attack that spans the top of the hour would produce two findings.
        let now = if now % 3_600 < 60 { now - now % 3_600 } else { now };
        let line = |n: i64| {
            let time = jiff::Timestamp::from_second(now - 60 + n / 5).unwrap();
            format!(
                "{time} gate1 sshd[7]: Failed password for root from {attacker} port 4000 ssh2\n"
            )
        };
        fs::write(self.dir.join("auth.log"), (0..300).map(line).collect::<String>()).unwrap();
        self.run(&["send", "auth.log", "--source", attacker]);
    }

    fn finding(&self, attacker: &str) -> String {
        self.settle();
        let response = self.run(&["findings", "list", "--entity", attacker, "--output", "json"]);
        let response: Value = serde_json::from_str(&response).unwrap();
        response["threats"][0]["id"].as_str().unwrap().to_owned()
    }

    /// Returns the number of actions that currently block `address`.
    fn blocks(&self, address: &str) -> usize {
        let list = ["list", "set", "inet", "watchfire", "owners"];
        let response = self.inside("nft").args(list).output().unwrap();
        text(&response.stdout).matches(&format!("\"deny {address}\"")).count()
    }

    fn latest(&self) -> Value {
        let response = self.run(&["respond", "list", "--output", "json"]);
        serde_json::from_str::<Value>(&response).unwrap()["runs"][0].clone()
    }
}

const EDGE: &str = "[site.actuators.edge]\ntype = \"nftables\"\n\
                    [site.categories]\nfirewall = [\"edge\"]\n";

#[test]
fn block_applies_once_despite_kill_and_can_be_undone() {
    let mut site = Site::new(1);
    let attacker = "198.51.100.7";
    // Use a slow firewall, so that the node is killed in the middle of a change.
    let slow = site.dir.join("slow-nft");
    fs::write(
        &slow,
        "#!/bin/sh\ncase \"$*\" in *-f*) touch changing; sleep 2;; esac\nexec nft \"$@\"\n",
    )
    .unwrap();
    fs::set_permissions(&slow, fs::Permissions::from_mode(0o755)).unwrap();
    let program = format!("program = [{slow:?}]\n[site.categories]");
    site.configure(&EDGE.replace("[site.categories]", &program));
    site.attack(attacker);
    let finding = site.finding(attacker);
    let proposed = site.run(&["respond", "propose", &finding]);
    assert!(proposed.contains("Block 198.51.100.7 for 60 minutes on edge"), "{proposed}");
    assert_eq!(site.blocks(attacker), 0, "a plan changes nothing");

    // The command waits for the change, so it runs beside the test.
    let mut block = site.inside(BINARY);
    block.args(["respond", "run", "block address", "--finding", &finding]);
    let mut block = block.spawn().unwrap();
    until("the firewall is being changed", || site.dir.join("changing").exists().then_some(()));
    site.kill();
    assert_eq!(block.wait().unwrap().code(), Some(5), "the result is unknown");
    site.start();
    assert_eq!(site.settled_status(), "succeeded");
    assert_eq!(site.blocks(attacker), 1);
    // The block persists while the node is down, and only the node removes it.
    site.kill();
    assert_eq!(site.blocks(attacker), 1);
    site.start();
    let run = site.latest()["id"].as_str().unwrap().to_owned();
    site.run(&["respond", "undo", &run]);
    assert_eq!(site.settled_status(), "stopped");
    assert_eq!(site.blocks(attacker), 0);
}

#[test]
fn approvals_and_protected_addresses_are_enforced() {
    let site = Site::new(2);
    let console = "console = \"https://soc.example/\"\n";
    site.configure(&format!("{console}[site.safety]\noperators = [\"198.51.100.8\"]\n{EDGE}"));
    for attacker in ["198.51.100.7", "198.51.100.8"] {
        site.attack(attacker);
    }
    site.finding("198.51.100.8");
    let replayed = site.run(&["playbook", "replay", "block.json"]);
    assert!(replayed.contains("Block 198.51.100.7 for 60 minutes on edge"), "{replayed}");
    assert!(replayed.contains("not possible: 198.51.100.8 is protected"), "{replayed}");
    assert_eq!((site.blocks("198.51.100.7"), site.latest()), (0, Value::Null));
    let replayed = site.run(&["playbook", "replay", "block address", "--since", "0d"]);
    assert!(replayed.contains("matched 0 of 0 findings"), "{replayed}");
    // None of these runs gets as far as a block.
    let start_run = |attacker: &str, more: &[&str]| {
        let finding = site.finding(attacker);
        let block = ["respond", "run", "block address", "--finding", &finding];
        assert!(!site.try_run(&[&block, more].concat()).status.success());
        site.latest()["id"].as_str().unwrap().to_owned()
    };
    let run = start_run("198.51.100.8", &[]);
    assert_eq!(site.settled_status(), "failed");
    let printed = site.run(&["respond", "show", &run]);
    assert!(printed.contains("198.51.100.8 is protected"), "{printed}");
    assert!(printed.contains(&format!("https://soc.example/responses?run={run}")), "{printed}");

    let run = start_run("198.51.100.7", &["--approval"]);
    assert_eq!(site.settled_status(), "waiting");
    assert!(
        !site.try_run(&["respond", "done", &run]).status.success(),
        "`done` must not approve a run"
    );
    assert_eq!(site.blocks("198.51.100.7"), 0);
    site.run(&["respond", "stop-all"]);
    assert_eq!(site.try_run(&["respond", "approve", &run]).status.code(), Some(5));
    site.settle();
    assert_eq!(site.blocks("198.51.100.7"), 0, "all responses are stopped");
    // Undo does not wait for an action that was never dispatched.
    let held = start_run("198.51.100.7", &[]);
    site.run(&["respond", "undo", &held]);
    assert_eq!(site.latest()["status"], "stopped");
    site.run(&["respond", "resume"]);
    site.settle();
    assert_eq!(site.blocks("198.51.100.7"), 1);
    assert_eq!(site.blocks("198.51.100.8"), 0);
}

#[test]
fn automatic_playbook_runs_once_per_finding() {
    let site = Site::new(3);
    let automatic = "[[automatic]]\nplaybook = \"block address\"\nseverity = \"high\"\n\
                     classes = [\"brute_force\"]\napproval = false\n";
    site.configure(&format!("{EDGE}{automatic}"));
    site.attack("198.51.100.7");
    site.settle();
    assert_eq!(site.blocks("198.51.100.7"), 1);
    // A continuing attack belongs to the same finding.
    site.attack("198.51.100.7");
    site.settle();
    let response = site.run(&["respond", "list", "--output", "json"]);
    let response: Value = serde_json::from_str(&response).unwrap();
    assert_eq!(response["runs"].as_array().unwrap().len(), 1, "{response}");
    let printed = site.run(&["playbook", "compare", "block address", "block address"]);
    assert!(printed.contains("1 of 1 runs succeeded\nneither"), "{printed}");
}

#[test]
fn rate_limit_is_approved_expires_and_can_be_undone() {
    let site = Site::new(9);
    site.configure(&format!("[site.safety]\noperators = [\"10.0.0.9\"]\n{EDGE}"));
    let sample = site.run(&["playbook", "sample", "limit-rate"]);
    fs::write(site.dir.join("limit.json"), sample).unwrap();
    site.run(&["playbook", "publish", "limit.json"]);
    site.run(&["playbook", "activate", "limit rate", "1"]);
    Log::syn_flood().write(&site.dir);
    site.run(&["send", "conn.log"]);
    let finding = site.finding("many sources against 10.0.0.80");
    let proposed = site.run(&["respond", "propose", &finding]);
    let plan = "Limit SYNs, UDP and pings to 10.0.0.80 to 1000 packets/s each for 30 minutes";
    assert!(proposed.contains(plan) && !proposed.contains("Block 10.0.0.80"), "{proposed}");

    let limits = || text(&site.inside("nft").args(["list", "ruleset"]).output().unwrap().stdout);
    let approve = |inputs: &[&str], status: &str| {
        let before = limits().matches("limit rate").count();
        site.run(&[&["respond", "run", "limit rate", "--allow-incomplete"], inputs].concat());
        assert_eq!(site.settled_status(), "waiting");
        assert_eq!(limits().matches("limit rate").count(), before);
        let run = site.latest()["id"].as_str().unwrap().to_owned();
        let approved = site.try_run(&["respond", "approve", &run]);
        assert_eq!(site.settled_status(), status);
        assert_eq!(approved.status.success(), status == "succeeded");
        run
    };
    let first = approve(&["--finding", &finding], "succeeded");
    let listing = limits();
    assert!(listing.contains("10.0.0.80 timeout 30m"), "{listing}");
    assert_eq!(listing.matches("limit rate over 1000/second").count(), 3, "{listing}");
    let refused = approve(&["--set", "target=10.0.0.9"], "failed");
    assert!(site.run(&["respond", "show", &refused]).contains("10.0.0.9 is protected"));

    // Undoing one limit leaves the others.
    approve(&["--set", "target=2001:db8::/64", "--set", "rate=200"], "succeeded");
    site.run(&["respond", "undo", &first]);
    site.settle();
    assert!(!limits().contains("10.0.0.80"));
    assert_eq!(limits().matches("limit rate over 200/second").count(), 3);
    assert_eq!(limits().matches("limit rate").count(), 3);
}
