//! Tests of incidents as records, through the API and the CLI, on a cluster and on a local store.

use crate::support::command::{run, text};
use crate::support::logs::log_cleared;
use crate::support::queries::items;
use crate::support::scenarios::incidents::{
    Cli, check_merging, check_splitting, check_triage, ids, string, write_attack,
};
use serde_json::{Value, json};

#[test]
fn cli_triages_and_merges_in_a_local_store() {
    let temp = tempfile::tempdir().unwrap();
    let (dir, cli) = (temp.path(), Cli { dir: temp.path(), place: ["--state", "state"] });
    let attack = |host: &str, hour| {
        let output = run(dir, &["detect", "--state", "state", &write_attack(dir, host, hour)]);
        let summary = text(&output.stdout);
        let all = cli.json("list");
        let id = string(&items(&all).find(|it| it["entity"] == host).unwrap()["id"]);
        let hint = format!("watchfire incidents show {id} --state=state\n");
        assert!(summary.contains(&hint), "{summary}");
    };
    let id = check_triage(&cli, &attack);
    check_merging(&cli, &attack, &id);
    check_splitting(&cli, &id);

    let finding = string(&cli.incident_on("ws2", 1)["findings"][0]);
    let set = ["findings", "set", &finding, "--status=in-progress", "--assignee=bo"];
    assert!(run(dir, &[&set[..], &["--state=state"]].concat()).status.success());
    assert_eq!(cli.json("list --status in-progress")[0]["assignees"], json!(["bo"]));

    // A run reports the incidents that an analyst has merged as one.
    cli.json(&format!("merge {id} {}", string(&cli.incident_on("ws2", 1)["id"])));
    let logs = ["ws1", "ws2"].map(|host| write_attack(dir, host, 11));
    let output = run(dir, &["detect", "--output=json", "--state", "state", &logs[0], &logs[1]]);
    let report: Value = serde_json::from_slice(&output.stdout).unwrap();
    let reported: Vec<_> = items(&report["incidents"]).collect();
    assert!(reported.len() == 1 && reported[0]["id"] == id, "{reported:?}");
    assert_eq!(items(&reported[0]["findings"]).count(), 2);
}

#[test]
fn attack_that_continues_reopens_its_incident_in_a_local_store() {
    let temp = tempfile::tempdir().unwrap();
    let (dir, cli) = (temp.path(), Cli { dir: temp.path(), place: ["--state", "state"] });
    // Both events belong to one finding, and the second is later than the closing.
    let next_hour = jiff::Timestamp::now() + jiff::SignedDuration::from_hours(1);
    let attack = |minute: u32| {
        let time = format!("{}:{minute:02}:00Z", next_hour.strftime("%Y-%m-%dT%H"));
        let name = format!("{minute}.json");
        std::fs::write(dir.join(&name), format!("{}\n", log_cleared("ws1", &time))).unwrap();
        assert!(run(dir, &["detect", "--state", "state", &name]).status.success());
    };
    attack(10);
    let id = string(&cli.incident_on("ws1", 1)["id"]);
    assert_eq!(cli.change(&format!("set {id} --status closed"))["status"], "closed");
    attack(30);
    assert_eq!(ids(&cli.json("list --status open")), [id.clone()].into());
    assert_eq!(cli.change(&format!("set {id} --status closed"))["status"], "closed");
}
