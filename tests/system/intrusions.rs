//! Tests that a cluster is quiet about the internet's background, and never hides a break-in.

use crate::support::cluster::Cluster;
use crate::support::command::try_run;
use crate::support::mock::MockService;
use crate::support::queries::items;
use crate::support::scenarios::incidents::string;
use crate::support::scenarios::logons::{OUTSIDE, accepted, break_in, guesses};
use serde_json::Value;

/// Starts a cluster that notifies a chat channel.
fn start() -> (Cluster, MockService) {
    let cluster = Cluster::start();
    let chat = MockService::recorder();
    cluster.run(&format!("notify add chat slack http://{}/hook --internal", chat.address));
    cluster.settle();
    (cluster, chat)
}

/// Sends a log, and returns the open incidents once all nodes agree on them.
fn send(cluster: &Cluster, name: &str, log: &str) -> Vec<Value> {
    std::fs::write(cluster.dir().join(name), log).unwrap();
    cluster.run(&format!("send {name} --year 2026"));
    open_incidents(cluster)
}

fn open_incidents(cluster: &Cluster) -> Vec<Value> {
    cluster.settle();
    let incidents = cluster.get(0, "/api/v1/incidents");
    for node in [1, 2] {
        assert_eq!(cluster.get(node, "/api/v1/incidents"), incidents);
    }
    items(&incidents).cloned().collect()
}

fn set(cluster: &Cluster, incident: &Value, options: &str) {
    cluster.run(&format!("incidents set {} {options}", string(&incident["id"])));
    cluster.settle();
}

#[test]
fn background_notifies_only_with_the_severity_of_its_findings() {
    let (cluster, chat) = start();

    let incidents = send(&cluster, "guesses.log", &guesses(0, "root", OUTSIDE));
    assert_eq!(incidents[0]["severity_id"], 2);
    assert_eq!(cluster.get(0, "/api/v1/findings")["threats"][0]["severity"], "high");
    assert_eq!(chat.count(OUTSIDE), 0);

    let refused = try_run(cluster.dir(), &["cluster", "flag", "background-severity", "loud"]);
    assert!(refused.unwrap_err().contains("use `low` or `findings`"));
    cluster.run("cluster flag background-severity findings");
    assert_eq!(open_incidents(&cluster)[0]["severity_id"], 4);
    assert_eq!(chat.count(OUTSIDE), 1);
}

#[test]
fn break_in_never_joins_a_contained_incident_of_others() {
    let (cluster, chat) = start();
    let log = guesses(0, "root", "203.0.113.1") + &guesses(100, "root", OUTSIDE);
    let background = send(&cluster, "guesses.log", &log).remove(0);
    set(&cluster, &background, "--assignee operator --contained");

    for (user, log) in
        [("root", accepted(200, "root", OUTSIDE)), ("kim", break_in(300, "kim", "203.0.113.2"))]
    {
        let incidents = send(&cluster, &format!("{user}.log"), &log);

        let title = format!("Attacker logged on as {user} from");
        let new = incidents.iter().find(|incident| string(&incident["title"]).starts_with(&title));
        let new = new.unwrap_or_else(|| panic!("{user}: {incidents:?}"));
        assert!(new["contained_at"].is_null() && new["assignees"][0].is_null(), "{new}");
        assert_eq!(incidents.last().unwrap()["id"], background["id"]);
        assert!(chat.count(&title) > 0, "{:?}", chat.accepted());
        set(&cluster, new, "--assignee operator --contained");
    }
}
