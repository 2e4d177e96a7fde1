//! Tests of automatic rules that subscribe to incidents.

use crate::support::cluster::Cluster;
use crate::support::command::try_run;
use crate::support::logs::{agent_silenced, now};
use crate::support::mock::MockService;
use crate::support::nodes::NODE_NAMES;
use crate::support::queries::items;
use crate::support::scenarios::incidents::string;
use crate::support::wait::until;
use jiff::Timestamp;
use serde_json::{Value, json};
use std::fs;

const RULE: &str = "[[automatic]]\non = 'incident'\nplaybook = 'contain'\napproval = false\n";
const ATTACKER: &str = "203.0.113.9";
const GATE: &str = "10.9.0.5";
const HOUR: i64 = 3_600;

/// A cluster whose playbook `contain` reports its inputs to `service`.
struct Site {
    cluster: Cluster,
    service: MockService,
}

impl Site {
    /// Starts a cluster whose playbook needs the variable `entity`. `filter` completes the rule.
    fn start(entity: &str, filter: &str) -> Self {
        let cluster = Cluster::start();
        let service = MockService::http(|service, head, _| {
            service.accept(head.split(' ').nth(1).unwrap());
            (200, String::new())
        });
        let request = json!({ "type": "http-api", "command": "POST /inputs HTTP/1.1" });
        cluster.add_playbook("contain", 0.9, &request, &service);

        let path = cluster.dir().join("playbook.json");
        let inputs = format!("/{entity}:value/__severity__:value/__incident__:value");
        let text = fs::read_to_string(&path).unwrap().replace("/inputs", &inputs);
        let mut playbook: Value = serde_json::from_str(&text).unwrap();
        for name in [entity, "__severity__", "__incident__"] {
            playbook["playbook_variables"][name] = json!({ "type": "string", "external": true });
        }
        playbook["modified"] = json!("2026-01-06T08:00:00.000Z");
        fs::write(&path, playbook.to_string()).unwrap();
        cluster.run("playbook publish playbook.json");
        cluster.run("playbook activate contain 2");

        cluster.set_up_responses(&format!("{RULE}{filter}"));
        Self { cluster, service }
    }

    fn run(&self, arguments: &str) {
        self.cluster.run(arguments);
        self.cluster.settle();
    }

    fn send(&self, name: &str, lines: impl IntoIterator<Item = String>) {
        let log: String = lines.into_iter().map(|line| line + "\n").collect();
        fs::write(self.cluster.dir().join(name), log).unwrap();
        self.run(&format!("send {name}"));
    }

    /// Causes a High finding about `host`.
    fn attack(&self, host: &str, hours_ago: i64) {
        let record = agent_silenced(host, &ago(hours_ago * HOUR).to_string());
        self.send(&format!("{host}-{hours_ago}.json"), [record.to_string()]);
    }

    /// Fills the control log with runs of the playbook `other`, which has no action to be quick.
    fn displace_runs(&self) {
        let id = |kind: &str| format!("{kind}--0b7f0c56-5a0c-4d0e-8c3d-1a2b3c4d5e6f");
        let playbook = json!({
            "type": "playbook", "spec_version": "cacao-2.0", "id": id("playbook"), "name": "other",
            "created": "2026-01-05T08:00:00.000Z", "modified": "2026-01-05T08:00:00.000Z",
            "created_by": id("identity"), "workflow_start": id("start"),
            "workflow": {
                id("start"): { "type": "start", "on_completion": id("end") },
                id("end"): { "type": "end" },
            },
        });
        fs::write(self.cluster.dir().join("other.json"), playbook.to_string()).unwrap();
        self.cluster.run("playbook publish other.json");
        self.run("playbook activate other 1");

        let body = json!({ "playbook": "other" });
        for _ in 0..260 {
            until("another run starts", || {
                let (status, _) = self.cluster.request(0, "POST /api/v1/responses", &body);
                (status < 300).then_some(())
            });
        }
    }

    fn incident_of(&self, entity: &str) -> String {
        string(&self.cluster.get(0, &format!("/api/v1/incidents?q=entity:{entity}"))[0]["id"])
    }

    /// Returns the entities for which the playbook has run, sorted.
    fn contained(&self) -> Vec<String> {
        let paths = self.service.accepted();
        let mut entities: Vec<String> =
            paths.iter().map(|path| path.split('/').nth(1).unwrap().to_owned()).collect();
        entities.sort();
        entities
    }
}

fn ago(secs: i64) -> Timestamp {
    Timestamp::from_second(now().as_second() - secs).unwrap()
}

fn break_in() -> impl Iterator<Item = String> {
    (0..=40).map(|n| {
        let time = ago(900 - n);
        let result = if n < 40 { "Failed" } else { "Accepted" };
        format!("{time} {GATE} sshd[7]: {result} password for ann from {ATTACKER} port 4000 ssh2")
    })
}

fn flow_from_gate(secs_ago: i64, target: &str, port: u16) -> String {
    let flow = json!({
        "ts": ago(secs_ago).as_second(), "uid": "C1", "id.orig_h": GATE, "id.orig_p": 40001,
        "id.resp_h": target, "id.resp_p": port, "proto": "tcp", "conn_state": "SF",
        "orig_bytes": 3000, "resp_bytes": 5000,
    });
    flow.to_string()
}

#[test]
fn rule_on_findings_blocks_no_address_that_may_be_the_victim() {
    let cluster = Cluster::start();
    let firewall = MockService::http(|service, head, _| {
        service.accept(head.split(' ').nth(1).unwrap());
        (200, String::new())
    });
    let request = json!({ "type": "http-api", "command": "POST /__address__:value HTTP/1.1" });
    cluster.add_playbook("block", 0.9, &request, &firewall);
    let rule = "[[automatic]]\nplaybook = 'block'\nseverity = 'medium'\napproval = false\n";
    cluster.set_up_responses(rule);

    for (source, destination) in [(GATE, "10.9.0.6"), (ATTACKER, "10.9.0.7")] {
        let alert = json!({
            "timestamp": ago(60).to_string(), "event_type": "alert", "proto": "TCP",
            "src_ip": source, "src_port": 80, "dest_ip": destination, "dest_port": 50_000,
            "alert": { "signature": "Output of id", "signature_id": 9, "severity": 1 },
        });
        cluster.post_log(0, &alert);
    }
    cluster.settle();

    assert!(cluster.run("findings list --severity medium").contains(GATE));
    assert_eq!(firewall.accepted(), [format!("/{ATTACKER}")]);
}

#[test]
fn attack_chain_starts_the_playbook_with_the_escalated_severity() {
    let site = Site::start("__address__", "severity = 'critical'\nquery = 'chain:*'");
    site.send("usual.json", [flow_from_gate(3 * HOUR, "10.9.0.1", 443)]);
    site.send("auth.log", break_in());
    assert!(site.contained().is_empty());

    let lateral = (1..=20).map(|n| flow_from_gate(600 - 5 * n, &format!("10.9.1.{n}"), 22));
    site.send("lateral.json", lateral);

    let incident = site.incident_of(ATTACKER);
    assert_eq!(site.contained(), [GATE, ATTACKER]);
    assert_eq!(site.service.count("/Critical/inc-"), 2);
    let replayed = site.cluster.run("playbook replay contain");
    assert_eq!(replayed.matches(&format!("automatic for {incident}")).count(), 2, "{replayed}");
}

#[test]
fn victims_and_entities_of_another_kind_are_left_alone() {
    let site = Site::start("__address__", "severity = 'high'");

    site.send("auth.log", break_in());
    site.attack("ws1", 0);

    assert_eq!(site.contained(), [ATTACKER]);
    assert!((0..3).all(|node| !site.cluster.log(node).contains("automatic response failed")));
}

#[test]
fn playbook_runs_once_despite_new_findings_merges_and_failover() {
    let site = Site::start("__host__", "severity = 'high'");
    site.attack("ws1", 0);
    site.attack("ws2", 0);
    let first = site.incident_of("ws1");
    let second = site.incident_of("ws2");

    site.run(&format!("incidents merge {first} {second}"));
    for (hours_ago, node) in (1..).zip(NODE_NAMES) {
        site.cluster.nodes.kill(node);
        site.cluster.settle();
        site.attack("ws2", hours_ago);
        site.attack(&format!("without-{node}"), 0);
        assert_eq!(site.service.count(node), 1);
        site.cluster.nodes.start(node);
        site.cluster.settle_all();
    }
    site.run(&format!("incidents unmerge {first} {second}"));

    assert_eq!(site.contained(), ["without-ap-1", "without-eu-1", "without-us-1", "ws1", "ws2"]);
}

#[test]
fn pruned_run_is_not_repeated() {
    let site = Site::start("__host__", "severity = 'high'");
    let cluster = &site.cluster;
    site.attack("ws1", 0);
    // A cancelled run leaves no outcome, so only its incident's history remembers it.
    cluster.set_up_responses(&format!("{}severity = 'high'", RULE.replace("false", "true")));
    site.attack("ws2", 0);
    let waiting = string(&cluster.json("respond list --output json")["runs"][0]["id"]);
    site.run(&format!("respond undo {waiting}"));

    site.displace_runs();
    for node in NODE_NAMES {
        cluster.nodes.restart(node);
    }
    cluster.settle_all();

    site.attack("ws1", 1);
    site.attack("ws2", 1);

    let list = cluster.json("respond list --output json");
    assert!(items(&list["runs"]).all(|run| run["playbook"] == "other"));
    assert_eq!(site.contained(), ["ws1"]);
}

#[test]
fn closed_and_contained_incidents_start_nothing() {
    let site = Site::start("__host__", "severity = 'high'");
    site.run("respond stop-all");
    for (host, change) in
        [("ws1", "--status closed"), ("ws2", "--contained"), ("ws3", "--status in-progress")]
    {
        site.attack(host, 0);
        site.run(&format!("incidents set {} {change}", site.incident_of(host)));
    }
    assert!(site.contained().is_empty());

    site.run("respond resume");

    assert_eq!(site.contained(), ["ws3"]);
}

#[test]
fn noise_starts_the_playbook_only_on_request() {
    let site = Site::start("__host__", "severity = 'critical'");
    for hours_ago in (2..14).rev() {
        site.attack("ws1", hours_ago);
    }
    let routine = site.incident_of("ws1");
    site.run(&format!("incidents set {routine} --status closed --reason false-positive"));
    site.attack("ws1", 0);

    for (filter, runs) in [
        ("", 0),
        ("include_noise = true\nquery = 'relevance>=0.5'", 0),
        ("include_noise = true\nquery = 'noise:true'", 1),
    ] {
        site.cluster.set_up_responses(&format!("{RULE}severity = 'high'\n{filter}"));
        assert_eq!(site.contained().len(), runs, "{filter}");
    }
}

#[test]
fn relevance_filter_passes_an_incident_without_labels() {
    let site = Site::start("__host__", "severity = 'high'\nquery = 'relevance>=0.5'");
    site.attack("ws1", 0);
    site.cluster.settle();
    assert_eq!(site.contained().len(), 1);
}

#[test]
fn invalid_rule_is_refused_with_its_reason() {
    let cluster = Cluster::start();
    for (settings, expected) in [
        ("on = 'alert'", "expected `finding` or `incident`"),
        ("query = 'chain:*'", "require on = \"incident\""),
        ("on = 'incident'\nquery = '(chain:*'", "not closed"),
    ] {
        let config = format!("[[automatic]]\nplaybook = 'any'\nseverity = 'high'\n{settings}");
        fs::write(cluster.dir().join("bad.toml"), config).unwrap();

        let error = try_run(cluster.dir(), &["respond", "setup", "bad.toml"]).unwrap_err();
        assert!(error.contains(expected), "{error}");
    }
}
