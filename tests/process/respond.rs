//! Tests of response actions against a real firewall, in a dedicated network namespace.

use crate::cluster::{text, until};
use serde_json::Value;
use std::fs::{self, File};
use std::os::unix::fs::PermissionsExt as _;
use std::path::PathBuf;
use std::process::{Child, Command, Output};

const BINARY: &str = env!("CARGO_BIN_EXE_watchfire");

/// A single-node cluster in a network namespace, where it may change the firewall.
struct Site {
    name: String,
    at: PathBuf,
    up: Option<Child>,
    _folder: tempfile::TempDir,
}

impl Drop for Site {
    fn drop(&mut self) {
        self.kill();
        let _gone = Command::new("ip").args(["netns", "del", &self.name]).status();
    }
}

impl Site {
    /// Returns `None` if network namespaces or nftables are unavailable.
    fn new(number: u32) -> Option<Self> {
        let name = format!("watchfire-test-{}-{number}", std::process::id());
        let is_there = |program: &str| Command::new(program).arg("-V").output().is_ok();
        let made = is_there("nft")
            && is_there("ip")
            && Command::new("ip").args(["netns", "add", &name]).status().unwrap().success();
        if !made {
            println!("left out: there is no nft, or no namespace can be made");
            return None;
        }
        let folder = tempfile::tempdir().unwrap();
        let at = folder.path().canonicalize().unwrap();
        let mut site = Self { name, at, up: None, _folder: folder };
        assert!(site.inside("ip").args(["link", "set", "lo", "up"]).status().unwrap().success());
        site.start();
        site.run(&["playbook", "publish", "block.json"]);
        site.run(&["playbook", "activate", "block address", "1"]);
        Some(site)
    }

    fn inside(&self, program: &str) -> Command {
        let mut command = Command::new("ip");
        command.args(["netns", "exec", &self.name, program]).current_dir(&self.at);
        command
    }

    fn start(&mut self) {
        let out = File::create(self.at.join("up.out")).unwrap();
        let mut up = self.inside(BINARY);
        up.args(["up", "--port", "7800", "--regions", "eu"]).stdout(out.try_clone().unwrap());
        self.up = Some(up.stderr(out).spawn().unwrap());
        until("ready", || {
            let said = fs::read_to_string(self.at.join("up.out")).unwrap();
            said.contains("ready.").then_some(())
        });
        if !self.at.join("block.json").exists() {
            let sample = self.try_run(&["playbook", "sample", "block-address"]);
            fs::write(self.at.join("block.json"), sample.stdout).unwrap();
        }
    }

    /// Kills the node with SIGKILL.
    fn kill(&mut self) {
        for id in crate::cluster::processes(&self.at, "eu-1") {
            let _gone = Command::new("kill").args(["-9", &id.to_string()]).status();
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
        let said = text(&output.stdout) + &text(&output.stderr);
        assert!(output.status.success(), "{arguments:?}: {said}");
        said
    }

    fn configure(&self, config: &str) {
        fs::write(self.at.join("response.toml"), config).unwrap();
        self.run(&["respond", "setup", "response.toml"]);
    }

    /// Sends a password-guessing attack from `attacker`, timestamped in the last minute.
    fn attack(&self, by: &str) {
        let now = jiff::Timestamp::now().as_second();
        // An attack that spans the top of the hour would produce two findings.
        let now = if now % 3_600 < 60 { now - now % 3_600 } else { now };
        let line = |n: i64| {
            let time = jiff::Timestamp::from_second(now - 60 + n / 5).unwrap();
            format!("{time} gate1 sshd[7]: Failed password for root from {by} port 4000 ssh2\n")
        };
        fs::write(self.at.join("auth.log"), (0..300).map(line).collect::<String>()).unwrap();
        self.run(&["send", "auth.log", "--source", by]);
    }

    fn finding(&self, by: &str) -> String {
        until("the attacker is found", || {
            let told = self.run(&["threats", "list", "--entity", by, "--output", "json"]);
            let told: Value = serde_json::from_str(&told).unwrap();
            Some(told["threats"][0]["id"].as_str()?.to_owned())
        })
    }

    /// Returns the number of actions that currently block `address`.
    fn blocks(&self, address: &str) -> usize {
        let list = ["list", "set", "inet", "watchfire", "owners"];
        let told = self.inside("nft").args(list).output().unwrap();
        text(&told.stdout).matches(&format!("\"deny {address}\"")).count()
    }

    fn latest(&self) -> Value {
        let told = self.run(&["respond", "list", "--output", "json"]);
        serde_json::from_str::<Value>(&told).unwrap()["runs"][0].clone()
    }
}

const EDGE: &str = "[site.actuators.edge]\ntype = \"nftables\"\n\
                    [site.categories]\nfirewall = [\"edge\"]\n";

#[test]
fn an_attacker_is_blocked_once_whatever_ends_and_let_in_again() {
    let Some(mut site) = Site::new(1) else { return };
    let attacker = "198.51.100.7";
    // Use a slow firewall, so that the node is killed in the middle of a change.
    let slow = site.at.join("slow-nft");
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
    assert!(proposed.contains("edge: deny 198.51.100.7 for 60 minutes"), "{proposed}");
    assert_eq!(site.blocks(attacker), 0, "a plan changes nothing");

    site.run(&["respond", "run", "block address", "--finding", &finding]);
    until("the firewall is being changed", || site.at.join("changing").exists().then_some(()));
    site.kill();
    site.start();
    until("the run goes on", || (site.latest()["status"] == "succeeded").then_some(()));
    assert_eq!(site.blocks(attacker), 1);
    // The block persists while the node is down, and only the node removes it.
    site.kill();
    assert_eq!(site.blocks(attacker), 1);
    site.start();
    let run = site.latest()["id"].as_str().unwrap().to_owned();
    site.run(&["respond", "undo", &run]);
    until("the block is undone", || (site.blocks(attacker) == 0).then_some(()));
    until("the run says so", || (site.latest()["status"] == "stopped").then_some(()));
}

#[test]
fn people_are_asked_and_what_is_protected_stays_open() {
    let Some(site) = Site::new(2) else { return };
    let console = "console = \"https://soc.example/\"\n";
    site.configure(&format!("{console}[site.safety]\noperators = [\"198.51.100.8\"]\n{EDGE}"));
    for attacker in ["198.51.100.7", "198.51.100.8"] {
        site.attack(attacker);
    }
    site.finding("198.51.100.8");
    let replayed = site.run(&["playbook", "replay", "block.json"]);
    assert!(replayed.contains("edge: deny 198.51.100.7 for 60 minutes"), "{replayed}");
    assert!(replayed.contains("not possible: 198.51.100.8 is protected"), "{replayed}");
    assert_eq!((site.blocks("198.51.100.7"), site.latest()), (0, Value::Null));
    let replayed = site.run(&["playbook", "replay", "block address", "--days", "0"]);
    assert!(replayed.contains("it meets 0 of 0 findings"), "{replayed}");
    let begin = |by: &str, more: &[&str]| {
        let finding = site.finding(by);
        site.run(&[&["respond", "run", "block address", "--finding", &finding], more].concat());
        site.latest()["id"].as_str().unwrap().to_owned()
    };
    let run = begin("198.51.100.8", &[]);
    until("it is refused", || (site.latest()["status"] == "failed").then_some(()));
    let said = site.run(&["respond", "show", &run]);
    assert!(said.contains("198.51.100.8 is protected"), "{said}");
    assert!(said.contains(&format!("https://soc.example/responses?run={run}")), "{said}");

    let run = begin("198.51.100.7", &["--approval"]);
    until("it waits", || (site.latest()["status"] == "waiting").then_some(()));
    assert!(!site.try_run(&["respond", "done", &run]).status.success(), "no such answer");
    assert_eq!(site.blocks("198.51.100.7"), 0);
    site.run(&["respond", "stop-all"]);
    site.run(&["respond", "approve", &run]);
    std::thread::sleep(std::time::Duration::from_secs(1));
    assert_eq!(site.blocks("198.51.100.7"), 0, "all responses are stopped");
    // Undo does not wait for an action that was never dispatched.
    let held = begin("198.51.100.7", &[]);
    site.run(&["respond", "undo", &held]);
    assert_eq!(site.latest()["status"], "stopped");
    site.run(&["respond", "resume"]);
    until("it is blocked", || (site.blocks("198.51.100.7") == 1).then_some(()));
    assert_eq!(site.blocks("198.51.100.8"), 0);
}

#[test]
fn an_allowed_playbook_begins_by_itself_once() {
    let Some(site) = Site::new(3) else { return };
    let automatic = "[[automatic]]\nplaybook = \"block address\"\nseverity = \"high\"\n\
                     classes = [\"brute_force\"]\napproval = false\n";
    site.configure(&format!("{EDGE}{automatic}"));
    site.attack("198.51.100.7");
    until("it is blocked", || (site.blocks("198.51.100.7") == 1).then_some(()));
    // A continuing attack belongs to the same finding.
    site.attack("198.51.100.7");
    std::thread::sleep(std::time::Duration::from_secs(1));
    let told = site.run(&["respond", "list", "--output", "json"]);
    let told: Value = serde_json::from_str(&told).unwrap();
    assert_eq!(told["runs"].as_array().unwrap().len(), 1, "{told}");
    until("its outcome is known", || {
        let said = site.run(&["playbook", "compare", "block address", "block address"]);
        said.contains("1 of 1 runs succeeded\nneither").then_some(())
    });
}

#[test]
fn a_playbook_is_read_however_it_was_saved() {
    let folder = tempfile::tempdir().unwrap();
    let run = |arguments: &[&str]| crate::bundle::run(folder.path(), arguments);
    let marked = format!("\u{feff}{}", run(&["playbook", "sample", "block-address"]).unwrap());
    let wide: Vec<u8> = marked.encode_utf16().flat_map(u16::to_le_bytes).collect();
    for bytes in [marked.as_bytes(), &wide] {
        std::fs::write(folder.path().join("it.json"), bytes).unwrap();
        assert!(run(&["playbook", "check", "it.json"]).unwrap().contains("it can be run"));
    }
    let refused = run(&["bundle", "compare", "it.json", "it.json", "--on", "."]).unwrap_err();
    assert!(refused.contains("not a usable bundle"), "{refused}");
}
