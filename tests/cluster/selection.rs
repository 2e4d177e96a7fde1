//! Tests of the playbook selector and the response optimizer.

use crate::support::cluster::Cluster;
use crate::support::command::{run, text};
use crate::support::logs::{log_cleared, now};
use crate::support::mock::MockService;
use crate::support::nodes::NODE_NAMES;
use crate::support::queries::{findings, items};
use serde_json::{Value, json};

/// Starts a cluster with the playbooks `favourite`, which claims more but always fails, and
/// `underdog`, which always succeeds.
fn start(config: &str) -> (Cluster, MockService) {
    let cluster = Cluster::start();
    let service = MockService::http(|service, head, _| {
        service.accept(head);
        (if head.contains("/underdog") { 200 } else { 400 }, String::new())
    });
    for (name, success) in [("favourite", 0.8), ("underdog", 0.7)] {
        let command = json!({ "type": "http-api", "command": format!("POST /{name} HTTP/1.1") });
        cluster.add_playbook(name, success, &command, &service);
    }
    cluster.set_up_responses(config);
    (cluster, service)
}

/// Triggers a current finding about `host`, and returns its ID.
fn attack(cluster: &Cluster, host: &str) -> String {
    let record = log_cleared(host, &now().to_string());
    cluster.post_log(0, &record);
    cluster.settle();
    findings(cluster.dir(), &["--entity", host])[0]["id"].as_str().unwrap().to_owned()
}

/// Triggers a finding, and returns the playbook and the result of its automatic run.
fn respond(cluster: &Cluster, host: &str) -> (String, bool) {
    let finding = attack(cluster, host);
    let list = cluster.json("respond list --output json");
    let run = items(&list["runs"]).find(|run| run["finding"] == *finding).unwrap();
    assert!(run["status"] == "succeeded" || run["status"] == "failed", "{run}");
    (run["playbook"].as_str().unwrap().into(), run["status"] == "succeeded")
}

const BEST: &str = "[[automatic]]\nplaybook = 'best'\nseverity = 'medium'\napproval = false\n";

#[test]
fn selector_switches_to_the_playbook_with_better_outcomes() {
    let (cluster, service) = start(BEST);
    let runs: Vec<_> = (10..18).map(|n| respond(&cluster, &format!("ws{n}"))).collect();
    let failures = runs.iter().take_while(|run| **run == ("favourite".into(), false)).count();
    assert!((1..=5).contains(&failures), "{runs:?}");
    assert!(runs[failures..].iter().all(|run| *run == ("underdog".into(), true)), "{runs:?}");
    assert_eq!(service.accepted().len(), runs.len());
    let expected = json!({
        "favourite": { "runs": failures, "succeeded": 0 },
        "underdog": { "runs": 8 - failures, "succeeded": 8 - failures },
    });
    for node in ["eu-1", "us-1", "ap-1"] {
        assert_eq!(cluster.json(&format!("actors query {node} selector"))["playbooks"], expected);
    }
}

#[test]
fn nothing_starts_below_the_minimum_success_probability() {
    let (cluster, service) = start(&format!("{BEST}min_success = 0.95\n"));
    attack(&cluster, "ws1");
    let rankings =
        |node: &&str| cluster.json(&format!("actors query {node} selector"))["rankings"].as_u64();
    assert!(NODE_NAMES.iter().any(|node| rankings(node) > Some(0)));
    assert_eq!(
        (service.accepted().len(), &cluster.json("respond list --output json")["runs"]),
        (0, &json!([]))
    );

    std::fs::write(cluster.dir().join("bad.toml"), format!("{BEST}min_success = 80\n")).unwrap();
    let refused = text(&run(cluster.dir(), &["respond", "setup", "bad.toml"]).stderr);
    assert!(refused.contains("a probability from 0 to 1, not 80"), "{refused}");
}

#[test]
fn optimizer_schedules_the_most_severe_findings_within_the_hours() {
    let (cluster, _service) = start("");
    let findings = ["ws1", "ws2", "ws3"].map(|host| attack(&cluster, host));
    let urgent = &findings[2];
    cluster.run(&format!("findings set {urgent} --severity critical"));
    cluster.settle();
    let queue = cluster.json("respond queue --analyst-time 1h --output json");
    assert_eq!(queue["scheduled"][0]["finding"], **urgent);
    let count = |key: &str| items(&queue[key]).count();
    assert_eq!((count("scheduled"), count("deferred")), (2, 1), "{queue}");
    assert_eq!(queue["scheduled"][0]["playbook"], "favourite");
    assert!(
        cluster
            .run("respond queue --analyst-time 2h")
            .contains("scheduled, 1.50 of 2 analyst hours")
    );
    let (status, problem) =
        cluster.request(1, "GET /api/v1/responses/queue?hours=-1", &Value::Null);
    assert!(status == 422 && problem.to_string().contains("must be from 0 to"), "{problem}");
}
