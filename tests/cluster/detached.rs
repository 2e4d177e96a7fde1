//! Tests of notifications and responses in a region that is cut off from the quorum.

use crate::os::thread::sleep;
use crate::support::cluster::Cluster;
use crate::support::command::try_run;
use crate::support::http::http_request;
use crate::support::mock::MockService;
use crate::support::nodes::Layout;
use crate::support::queries::items;
use crate::support::three_nodes::ThreeNodes;
use crate::support::wait::until;
use crate::support::wiretap::Wiretap;
use serde_json::{Value, json};
use std::fs;
use std::time::Duration;

/// The index of node us-1, which the tests cut off, and of one that keeps the quorum.
const INSIDE: u16 = 1;
const OUTSIDE: u16 = 0;

const ATTACKER: &str = "45.9.0.11";
const SECOND_ATTACKER: &str = "46.9.0.12";
const OPERATOR: &str = "47.9.0.13";

const PLAYBOOK: &str = include_str!("../../content/playbooks/block-address.json");

const RULE: &str = "[[automatic]]\nplaybook = 'block address'\nseverity = 'medium'\n\
                    approval = false\ndetached = true\n";

/// Serves CrowdSec's API. It records each new alert, and the request line of each deletion.
fn crowdsec(service: &MockService, head: &str, body: &str) -> (u16, String) {
    let line = head.lines().next().unwrap_or_default();
    if line.starts_with("POST /v1/alerts") {
        service.accept(body);
    } else if line.starts_with("DELETE") {
        service.accept(line);
    } else if let Some((_, key)) = line.split_once("scenario=watchfire%2F") {
        let last = service.accepted().into_iter().rfind(|entry| entry.contains(&key[..32]));
        return (200, last.filter(|entry| entry.starts_with('[')).unwrap_or("[]".into()));
    }
    (200, json!({ "token": "t" }).to_string())
}

fn config(near: &MockService, far: &MockService, rest: &str) -> String {
    let actuator = |service: &MockService| {
        let url = format!("http://{}", service.address);
        format!("{{ type = 'crowdsec', url = '{url}', machine = 'm', password = 'p' }}")
    };
    format!(
        "site.actuators.near = {}\nsite.actuators.far = {}\n\
         site.actuators.people.type = 'accounts'\nsite.categories.firewall = ['near', 'far']\n\
         site.safety.operators = ['{OPERATOR}']\nregions.us = ['near']\n{rest}",
        actuator(near),
        actuator(far),
    )
}

/// Returns the records of password guessing that ends in a logon.
fn break_in(address: &str) -> Value {
    let time = formatting::time(host::clock::wall());
    let victim = address.replace('.', "x");
    let logon = |attempt: u32| {
        let event = if attempt < 40 { 4625 } else { 4624 };
        json!({
            "EventTime": time, "Hostname": format!("host{victim}"), "EventID": event,
            "Channel": "Security", "SourceName": "Microsoft-Windows-Security-Auditing",
            "TargetUserName": format!("user{victim}"), "LogonType": 3,
            "IpAddress": address, "IpPort": 4_000 + attempt,
        })
    };
    (0..=40).map(logon).collect()
}

/// Three regions, with one firewall inside us and one elsewhere.
struct Regions {
    world: ThreeNodes,
    tap: Wiretap,
    auth: String,
    near: MockService,
    far: MockService,
}

impl Regions {
    fn start() -> Self {
        let (world, tap) = ThreeNodes::start_tapped();
        let key = world.try_operate(&["access", "key", "test", "--role", "admin"]).unwrap();
        let auth = format!("Authorization: Bearer {}", key.lines().next().unwrap());
        let near = MockService::http(crowdsec);
        let far = MockService::http(crowdsec);

        let regions = Self { world, tap, auth, near, far };
        regions.activate("block address", PLAYBOOK);
        regions
    }

    fn activate(&self, name: &str, playbook: &str) {
        fs::write(self.world.dir().join("playbook.json"), playbook).unwrap();
        self.world.operate("playbook publish playbook.json");
        self.world.try_operate(&["playbook", "activate", name, "1"]).unwrap();
    }

    fn config(&self, rest: &str) -> String {
        config(&self.near, &self.far, rest)
    }

    fn set_up(&self, config: &str) -> Result<String, String> {
        fs::write(self.world.dir().join("response.toml"), config).unwrap();
        self.world.try_operate(&["respond", "setup", "response.toml", "--allow-incomplete"])
    }

    fn call(&self, node: u16, line: &str, body: &Value) -> Value {
        until(line, || {
            let (status, _, body) = http_request(self.world.port + node, line, &self.auth, body)?;
            (status < 300).then_some(body)
        })
    }

    fn cut(&self) {
        self.world.settle_all();
        self.tap.isolate(Some("us-1"));
    }

    fn heal(&self) {
        self.tap.isolate(None);
        self.world.settle_all();
    }

    fn restart_inside(&mut self) {
        let node = self.world.nodes.get_mut("us-1").unwrap();
        node.kill().and_then(|()| node.wait()).unwrap();
        self.world.run("us-1");
    }

    /// Reports a break-in after password guessing, and waits for any reaction. A cluster cannot
    /// settle while it is split.
    fn attack(&self, node: u16, address: &str) {
        self.call(node, "POST /api/v1/logs", &break_in(address));
        sleep(Duration::from_secs(25));
    }

    /// Returns the runs that region us has started on its own, as `node` lists them.
    fn detached_runs(&self, node: u16) -> Vec<Value> {
        let list = self.call(node, "GET /api/v1/responses", &Value::Null);
        items(&list["runs"]).filter(|run| run["detachedRegion"] == "us").cloned().collect()
    }

    fn warnings(&self) -> String {
        self.world.status()["us-1"]["warnings"].to_string()
    }

    fn add_channel(&self, name_and_kind: &str, options: &str) -> MockService {
        let service = MockService::recorder();
        let url = format!("http://{}", service.address);
        self.world.operate(format!("notify add {name_and_kind} {url} --internal {options}").trim());
        service
    }
}

#[test]
fn detached_region_sends_marked_notifications_that_are_not_repeated() {
    let mut regions = Regions::start();
    let channels = [
        (regions.add_channel("hook webhook", ""), r#""detachedRegion":"us""#),
        (regions.add_channel("cases webhook", "--incidents"), r#""detachedRegion":"us""#),
        (regions.add_channel("chat slack", ""), "[us detached]"),
    ];
    regions.cut();

    regions.attack(INSIDE, ATTACKER);
    regions.attack(OUTSIDE, SECOND_ATTACKER);
    for (channel, mark) in &channels {
        assert!(channel.count(ATTACKER) > 0 && channel.count(SECOND_ATTACKER) > 0, "{mark}");
        for message in channel.accepted() {
            let is_from_inside = message.contains(ATTACKER) || message.contains("45x9x0x11");
            assert_eq!(message.contains(mark), is_from_inside, "{message}");
        }
    }

    let messages = || channels.each_ref().map(|(channel, _)| channel.accepted());
    let during_cut = messages();
    regions.restart_inside();
    sleep(Duration::from_secs(20));
    regions.heal();
    assert_eq!(messages(), during_cut);
}

/// Checks the life of a run: it blocks locally, survives a restart, reaches the cluster, is
/// followed up on the other firewall, and is undone together with that follow-up.
fn check_containment(subscription: &str, is_to_undo: fn(&Value) -> bool) {
    let mut regions = Regions::start();
    regions.set_up(&regions.config(&format!("{RULE}on = '{subscription}'"))).unwrap();
    regions.cut();

    regions.attack(INSIDE, ATTACKER);
    let runs = regions.detached_runs(INSIDE);
    assert!(matches!(&runs[..], [run] if run["status"] == "succeeded"), "{runs:?}");
    assert_eq!([regions.near.count(ATTACKER), regions.far.count(ATTACKER)], [1, 0]);

    regions.restart_inside();
    sleep(Duration::from_secs(20));
    assert_eq!(regions.detached_runs(INSIDE), runs);
    assert!(regions.warnings().contains("run spool holds 1 of"));

    regions.heal();
    regions.far.wait_for(ATTACKER);
    regions.world.settle_all();
    for node in 0..3 {
        assert_eq!(regions.detached_runs(node), runs);
    }
    assert_eq!([regions.near.count(ATTACKER), regions.far.count(ATTACKER)], [1, 1]);
    assert!(!regions.warnings().contains("run spool"));
    assert!(regions.world.operate("respond list").contains("in detached region us"));

    let list = regions.world.json("respond list");
    let chosen = items(&list["runs"]).find(|run| is_to_undo(run)).unwrap();
    regions.world.operate(&format!("respond undo {}", chosen["id"].as_str().unwrap()));
    regions.world.settle_all();

    let list = regions.world.json("respond list");
    let undos: Vec<_> = items(&list["runs"]).map(|run| run["undo"]["status"].clone()).collect();
    assert_eq!(undos, ["undone", "undone"]);
    assert!(regions.near.count("DELETE") > 0);
    assert_eq!(regions.far.count("DELETE"), 1);
}

#[test]
fn detached_run_for_a_finding_survives_a_restart_and_is_reconciled() {
    check_containment("finding", |run| run["detachedRegion"].is_null());
}

#[test]
fn detached_run_for_an_incident_survives_a_restart_and_is_reconciled() {
    check_containment("incident", |run| run["detachedRegion"] == "us");
}

#[test]
fn undo_during_a_cut_reaches_the_stand_in_afterwards() {
    let regions = Regions::start();
    regions.set_up(&regions.config(RULE)).unwrap();
    regions.cut();
    let logs = break_in(ATTACKER);
    for node in [INSIDE, OUTSIDE] {
        regions.call(node, "POST /api/v1/logs", &logs);
    }

    until("the region starts a run", || regions.detached_runs(INSIDE).pop());
    let id = until("the cluster starts a run", || {
        let list = regions.call(OUTSIDE, "GET /api/v1/responses", &Value::Null);
        list["runs"][0]["id"].as_str().map(str::to_owned)
    });
    regions.call(OUTSIDE, &format!("POST /api/v1/responses/{id}/undo"), &json!({}));

    regions.heal();
    until("the stand-in is undone", || {
        regions.detached_runs(OUTSIDE).pop().filter(|run| run["undo"]["status"] == "undone")
    });
}

/// Starts nodes eu-1, us-1, eu-2 and us-2, of which eu has the quorum. Their playbook waits before
/// it blocks, for longer than eu takes to restart.
fn start_pairs_with_slow_playbook() -> Cluster {
    let layout = Layout { regions: &["eu", "us"], nodes_per_region: 2, ..Layout::THREE_REGIONS };
    let cluster = Cluster::start_in(layout, |_| {});
    let step = r#""name": "Block IPv4 address","#;
    let slow = PLAYBOOK.replace(step, &format!(r#"{step} "delay": 15000,"#));
    fs::write(cluster.dir().join("playbook.json"), slow).unwrap();
    cluster.run("playbook publish playbook.json");
    try_run(cluster.dir(), &["playbook", "activate", "block address", "1"]).unwrap();
    cluster
}

#[test]
fn unfinished_run_of_a_two_node_region_resumes_and_outlasts_a_failed_follow_up() {
    let cluster = start_pairs_with_slow_playbook();
    let near = MockService::http(crowdsec);
    let far = MockService::http(|_, _, _| (503, String::new()));
    cluster.set_up_responses(&config(&near, &far, RULE));
    let runs = |node: u16| -> Vec<Value> {
        items(&cluster.get(node, "/api/v1/responses")["runs"]).cloned().collect()
    };
    let runs_inside = || [runs(INSIDE), runs(INSIDE + 2)].concat();

    cluster.nodes.kill("eu-1");
    cluster.nodes.kill("eu-2");
    until("the region accepts the logs", || {
        let (status, _) = cluster.request(INSIDE + 2, "POST /api/v1/logs", &break_in(ATTACKER));
        (status == 200).then_some(())
    });
    until("the region starts a run", || runs_inside().pop());
    sleep(Duration::from_secs(2));
    assert_eq!(runs_inside().len(), 1, "only the delegate responds");

    cluster.nodes.start("eu-1");
    cluster.nodes.start("eu-2");
    cluster.wait_ready(OUTSIDE);
    let detached_run = || runs(OUTSIDE).into_iter().find(|run| run["detachedRegion"] == "us");
    assert_eq!(until("the run is handed over", detached_run)["status"], "running");

    let follow_up = until("the cluster's run fails on the far firewall", || {
        runs(OUTSIDE).into_iter().find(|run| run["status"] == "failed")
    });
    assert_eq!(detached_run().unwrap()["status"], "succeeded");
    assert_eq!([near.count(ATTACKER), near.count("DELETE")], [1, 0]);
    assert!(follow_up["says"].to_string().contains("on near stays"), "{follow_up}");
}

#[test]
fn guardrails_and_limits_hold_across_a_restart_while_detached() {
    let mut regions = Regions::start();
    regions.set_up(&regions.config(&format!("site.safety.effects_per_hour = 2\n{RULE}"))).unwrap();
    regions.cut();

    // A refused action also counts towards the limit.
    regions.attack(INSIDE, OPERATOR);
    regions.attack(INSIDE, ATTACKER);
    regions.restart_inside();
    regions.attack(INSIDE, SECOND_ATTACKER);

    let runs = json!(regions.detached_runs(INSIDE)).to_string();
    assert!(runs.contains("is protected") && runs.contains("`effects_per_hour` limit"), "{runs}");
    assert_eq!([regions.near.accepted().len(), regions.near.count(ATTACKER)], [1, 1]);
}

#[test]
fn emergency_stop_holds_across_a_restart_while_detached() {
    let mut regions = Regions::start();
    regions.set_up(&regions.config(RULE)).unwrap();
    regions.world.settle_all();
    // The API audits a change beforehand, so the stop is the last entry of the control log.
    regions.call(OUTSIDE, "PUT /api/v1/responses/stopped", &json!({ "stopped": true }));
    regions.cut();

    regions.attack(INSIDE, ATTACKER);
    regions.restart_inside();
    regions.attack(INSIDE, SECOND_ATTACKER);

    assert!(regions.detached_runs(INSIDE).is_empty() && regions.near.accepted().is_empty());
}

#[test]
fn damaged_spool_starts_no_runs_and_warns() {
    let mut regions = Regions::start();
    regions.set_up(&regions.config(RULE)).unwrap();
    regions.cut();
    let spool = regions.world.data("us-1").join("run-spool");
    fs::create_dir(&spool).and_then(|()| fs::write(spool.join("torn.json"), "{")).unwrap();

    regions.restart_inside();
    regions.attack(INSIDE, ATTACKER);

    assert!(regions.near.accepted().is_empty());
    assert!(regions.warnings().contains("torn.json"));
}

#[test]
fn unapproved_and_remote_playbooks_wait_for_the_quorum() {
    let regions = Regions::start();
    let remote = PLAYBOOK
        .replace("block address", "block remotely")
        .replace("playbook--3f", "playbook--4f")
        .replace("\"firewall\"", "\"router\"");
    regions.activate("block remotely", &remote);
    let rules = RULE.replace("detached = true", "") + &RULE.replace("address", "remotely");
    regions.set_up(&regions.config(&format!("site.categories.router = ['far']\n{rules}"))).unwrap();
    until("the node warns", || {
        regions.warnings().contains("will not start while region us is cut off").then_some(())
    });
    regions.cut();

    regions.attack(INSIDE, ATTACKER);
    assert!(regions.detached_runs(INSIDE).is_empty());
    assert!(regions.near.accepted().is_empty() && regions.far.accepted().is_empty());

    regions.heal();
    regions.near.wait_for(ATTACKER);
}

fn check_shadowing(subscription: &str) {
    let regions = Regions::start();
    let detached = format!("{RULE}on = '{subscription}'\n");
    let supervised = detached.replace("approval = false\ndetached = true", "approval = true");
    regions.set_up(&regions.config(&format!("{supervised}{detached}"))).unwrap();
    regions.cut();

    regions.attack(INSIDE, ATTACKER);

    assert!(regions.detached_runs(INSIDE).is_empty());
    assert!(regions.near.accepted().is_empty());
}

#[test]
fn finding_rule_with_approval_shadows_a_later_detached_rule() {
    check_shadowing("finding");
}

#[test]
fn incident_rule_with_approval_shadows_a_later_detached_rule() {
    check_shadowing("incident");
}

#[test]
fn setup_refuses_what_a_detached_region_could_not_do() {
    let regions = Regions::start();
    for (right, wrong, expected) in [
        ("regions.us", "regions.usa", "\"usa\", which has no node"),
        ("['near']", "['nearby']", "whose blocks expire"),
        ("['near']", "['people']", "whose blocks expire"),
        ("regions.us = ['near']", "", "requires [regions]"),
        ("approval = false", "", "requires approval = false"),
        ("block address", "best", "approves a certain playbook"),
    ] {
        let error = regions.set_up(&regions.config(RULE).replace(right, wrong)).unwrap_err();
        assert!(error.contains(expected), "{error}");
    }
}
