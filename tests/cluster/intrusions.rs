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

#[test]
fn new_channel_is_not_told_of_an_earlier_attack_chain() {
    let cluster = Cluster::start();
    let process = |minute: u8, program: &str, arguments: &str| {
        let record = serde_json::json!({
            "EventTime": format!("2026-01-05T00:{minute}:00Z"), "Hostname": "earlier1",
            "Channel": "Microsoft-Windows-Sysmon/Operational", "EventID": 1, "User": "kim",
            "Image": format!(r"C:\Windows\System32\{program}"),
            "CommandLine": format!("{program} {arguments}"),
        });
        format!("{record}\n")
    };
    let log = process(10, "reg.exe", r"save HKLM\SAM sam.hiv")
        + &process(20, "cmd.exe", r"/c copy upd.exe \\dc1\ADMIN$\upd.exe");
    let incidents = Value::from(send(&cluster, "windows.json", &log));
    assert!(incidents.to_string().contains("Attack chain"), "{incidents}");
    assert!(incidents.to_string().contains(" involving "), "{incidents}");

    let chat = MockService::recorder();
    cluster.run(&format!("notify add chat slack http://{}/hook --internal", chat.address));
    cluster.attack("later1");
    chat.wait_for("later1");
    cluster.settle();

    assert_eq!(chat.count("earlier1"), 0, "{:?}", chat.accepted());
}

#[test]
fn logon_reopens_closed_guessing() {
    let (cluster, chat) = start();
    let guessing = send(&cluster, "guesses.log", &guesses(0, "kim", OUTSIDE)).remove(0);
    set(&cluster, &guessing, "--contained");
    set(&cluster, &guessing, "--status closed --reason false-positive");

    let incidents = send(&cluster, "logon.log", &accepted(80, "kim", OUTSIDE));

    let [reopened] = &incidents[..] else { panic!("{incidents:?}") };
    assert_eq!(reopened["severity_id"], 5);
    assert!(reopened["contained_at"].is_null(), "{reopened}");
    assert_eq!(chat.count("Attacker logged on as kim"), 1);
    let shown = cluster.run(&format!("incidents show {}", string(&guessing["id"])));
    assert!(shown.contains("reopened 1 finding"), "{shown}");
    assert!(string(&reopened["advice"]).starts_with("Reset the password"), "{reopened}");
}

#[test]
fn new_victim_ends_a_containment_but_repetition_does_not() {
    let (cluster, chat) = start();
    let incident = send(&cluster, "first.log", &break_in(0, "kim", OUTSIDE)).remove(0);
    set(&cluster, &incident, "--contained");
    let notices = chat.count(OUTSIDE);

    let repeated = send(&cluster, "guesses.log", &guesses(3_600, "root", OUTSIDE)).remove(0);
    assert!(repeated["contained_at"].is_object(), "{repeated}");
    assert_eq!(chat.count(OUTSIDE), notices);

    let log = guesses(7_200, "bob", OUTSIDE) + &accepted(10_800, "bob", OUTSIDE);
    let grown = send(&cluster, "second.log", &log).remove(0);
    assert_eq!(grown["id"], incident["id"]);
    assert!(grown["contained_at"].is_null(), "{grown}");
    assert_eq!(chat.count(OUTSIDE), notices + 1);
    let shown = cluster.run(&format!("incidents show {}", string(&incident["id"])));
    assert!(shown.contains("marked it as not contained"), "{shown}");

    set(&cluster, &incident, "--contained");
    assert!(open_incidents(&cluster)[0]["contained_at"].is_object());
}

#[test]
fn new_evidence_within_one_finding_overtakes_each_decision() {
    let (cluster, chat) = start();
    let incident = send(&cluster, "guesses.log", &guesses(0, "kim", OUTSIDE)).remove(0);
    cluster.run(&format!("findings set {} --severity low", string(&incident["findings"][0])));

    for (decision, user, log) in [
        ("--contained", "kim", accepted(80, "kim", OUTSIDE)),
        ("--contained", "bob", break_in(100, "bob", OUTSIDE)),
        ("--status closed", "eve", break_in(200, "eve", OUTSIDE)),
    ] {
        set(&cluster, &incident, decision);
        let notices = chat.count(OUTSIDE);

        let incidents = send(&cluster, &format!("{user}.log"), &log);

        let [grown] = &incidents[..] else { panic!("{user}: {incidents:?}") };
        assert_eq!(grown["severity_id"], 5, "{user}");
        assert!(grown["contained_at"].is_null(), "{user}: {grown}");
        assert_eq!(chat.count(OUTSIDE), notices + 1, "{user}");
    }
}

#[test]
fn new_victim_of_an_open_finding_notifies_once() {
    let (cluster, chat) = start();
    send(&cluster, "kim.log", &break_in(0, "kim", OUTSIDE));
    let notices = chat.count(OUTSIDE);

    send(&cluster, "bob.log", &break_in(100, "bob", OUTSIDE));
    assert_eq!(chat.count(OUTSIDE), notices + 1);

    send(&cluster, "again.log", &break_in(200, "bob", OUTSIDE));
    assert_eq!(chat.count(OUTSIDE), notices + 1);
}

#[test]
fn history_records_each_escalation_once() {
    let cluster = Cluster::start();
    let incident = send(&cluster, "guesses.log", &guesses(0, "kim", OUTSIDE)).remove(0);

    send(&cluster, "kim.log", &accepted(80, "kim", OUTSIDE));
    send(&cluster, "bob.log", &break_in(100, "bob", OUTSIDE));
    send(&cluster, "again.log", &break_in(200, "bob", OUTSIDE));

    let shown = cluster.run(&format!("incidents show {}", string(&incident["id"])));
    assert_eq!(shown.matches("escalation: severity now Critical").count(), 1, "{shown}");
    assert_eq!(shown.matches("3 accounts and hosts affected").count(), 1, "{shown}");
}
