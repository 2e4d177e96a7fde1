//! The life of an incident, which is the same in a cluster and in a local store.

use crate::support::cluster::Cluster;
use crate::support::command::{run, text};
use crate::support::logs::log_cleared;
use crate::support::nodes::NODE_NAMES;
use crate::support::queries::items;
use crate::support::wait::settle;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::path::Path;

/// The ID that release 0.1.0 gave to every incident on `ws1`.
pub const RELEASED_ID: &str = "inc-f493136c1172";

/// Runs `watchfire incidents` on one node or one local store.
pub struct Cli<'a> {
    pub dir: &'a Path,
    pub place: [&'a str; 2],
}

impl<'a> Cli<'a> {
    pub fn on_node(cluster: &'a Cluster, node: usize) -> Self {
        Self { dir: cluster.dir(), place: ["--node", NODE_NAMES[node]] }
    }

    /// Returns the standard output, or the error. The arguments are separated by spaces.
    pub fn try_run(&self, arguments: &str) -> Result<String, String> {
        let all = ["incidents"].into_iter().chain(arguments.split(' ')).chain(self.place);
        let output = run(self.dir, &all.collect::<Vec<_>>());
        if output.status.success() { Ok(text(&output.stdout)) } else { Err(text(&output.stderr)) }
    }

    pub fn json(&self, arguments: &str) -> Value {
        serde_json::from_str(&self.try_run(&format!("{arguments} --output json")).unwrap()).unwrap()
    }

    /// Makes a change and returns the incident.
    pub fn change(&self, arguments: &str) -> Value {
        self.json(arguments)["incident"].take()
    }

    /// Returns the incident on `host`, which must have this many open findings.
    #[track_caller]
    pub fn incident_on(&self, host: &str, findings: usize) -> Value {
        self.settle();
        let all = self.json("list");
        let is_wanted = |incident: &&Value| {
            incident["entity"] == host && items(&incident["findings"]).count() == findings
        };
        let found = items(&all).find(is_wanted);
        found.unwrap_or_else(|| panic!("{host} should have {findings} findings: {all}")).clone()
    }

    fn settle(&self) {
        if self.place[0] == "--node" {
            settle(self.dir);
        }
    }

    pub fn assert_refused(&self, arguments: &str, expected: &str) {
        let error = self.try_run(arguments).unwrap_err();
        assert!(error.contains(expected), "{arguments}: {error}");
    }
}

pub fn string(value: &Value) -> String {
    value.as_str().unwrap_or_else(|| panic!("{value} is not a string")).to_owned()
}

pub fn ids(incidents: &Value) -> BTreeSet<String> {
    items(incidents).map(|it| string(&it["id"])).collect()
}

/// Writes a log that causes a finding on `host` in `hour`, and returns its file name.
pub fn write_attack(dir: &Path, host: &str, hour: u32) -> String {
    let name = format!("{host}-{hour}.json");
    let record = log_cleared(host, &format!("2026-12-22T{hour:02}:00:00Z"));
    std::fs::write(dir.join(&name), format!("{record}\n")).unwrap();
    name
}

/// Takes an incident from its first finding to closing and reopening. Returns its ID.
pub fn check_triage(cli: &Cli<'_>, attack: &dyn Fn(&str, u32)) -> String {
    attack("ws1", 5);
    let first = cli.incident_on("ws1", 1);
    let (id, seen) = (string(&first["id"]), string(&first["findings"][0]));
    assert!(first["status"] == "open" && first["acknowledged_at"].is_null(), "{first}");
    assert_eq!(cli.json(&format!("show {RELEASED_ID}"))["id"], id);

    cli.json(&format!("set {id} --status closed --plan"));
    let taken = cli.change(&format!("set {id} --status in-progress --assignee ann --contained"));
    assert_eq!((&taken["status"], &taken["assignees"]), (&json!("in-progress"), &json!(["ann"])));
    assert!(taken["acknowledged_at"].is_object() && taken["contained_at"].is_object(), "{taken}");
    assert_eq!(ids(&cli.json("list --assignee ann")), [id.clone()].into());
    assert_eq!(cli.json("list --unassigned"), json!([]));
    let comment = string(&cli.json(&format!("comment {id} isolated"))["comment"]);
    cli.json(&format!("comment {id} reimaged\u{1b}[2J --edit {comment}"));

    // Neither a later nor an earlier finding changes the ID.
    attack("ws1", 6);
    attack("ws1", 4);
    assert_eq!(cli.incident_on("ws1", 3)["id"], id);
    let partly = cli.change(&format!("set {id} --status closed --finding {seen}"));
    assert_eq!((&partly["status"], &partly["closed_findings"]), (&json!("open"), &json!([seen])));

    cli.assert_refused(&format!("set {id} --status open --reason expected"), "status closed");
    let closed = cli.change(&format!("set {id} --status closed --reason false-positive"));
    assert!(closed["closing_reason"] == "false_positive" && closed["closed_at"].is_object());
    assert_eq!(cli.json("list"), json!([]));
    assert_eq!(ids(&cli.json("list --status closed")), [id.clone()].into());
    let reopened = cli.change(&format!("set {id} --status open"));
    assert!(reopened["status"] == "open" && reopened["closing_reason"].is_null(), "{reopened}");
    assert_eq!((items(&reopened["findings"]).count(), &reopened["comment_count"]), (3, &json!(1)));

    let shown = cli.try_run(&format!("show {id}")).unwrap();
    for expected in ["assigned it to ann", "| reimaged␛[2J", "as false positive", "reopened 3"] {
        assert!(shown.contains(expected), "{expected}: {shown}");
    }
    id
}

/// Merges a second incident into `id` and separates it again, then lets an attack recur.
pub fn check_merging(cli: &Cli<'_>, attack: &dyn Fn(&str, u32), id: &str) {
    attack("ws2", 7);
    let other = string(&cli.incident_on("ws2", 1)["id"]);
    cli.json(&format!("comment {other} second"));
    let merged = cli.change(&format!("merge {other} {id}"));
    assert_eq!((&merged["id"], &merged["aliases"]), (&json!(id), &json!([other])));
    assert_eq!((items(&merged["findings"]).count(), &merged["comment_count"]), (4, &json!(2)));
    assert_eq!(ids(&cli.json("list")), [id.to_owned()].into());
    assert_eq!(cli.json(&format!("show {other}"))["id"], id);
    cli.assert_refused(&format!("merge {id} {other}"), "already part of this incident");

    cli.json(&format!("unmerge {id} {other}"));
    let separate = cli.incident_on("ws2", 1);
    assert_eq!((&separate["id"], &separate["comment_count"]), (&json!(other), &json!(1)));

    cli.json(&format!("set {other} --status closed --reason true-positive"));
    attack("ws2", 9);
    assert_eq!(cli.incident_on("ws2", 1)["previous"], other);
    assert_eq!(cli.json(&format!("show {other}"))["status"], "closed");
    cli.assert_refused("show inc-000000000000", "not found");
}

/// Splits one of the three findings off the incident `id`, and merges the two again.
pub fn check_splitting(cli: &Cli<'_>, id: &str) {
    let before = cli.incident_on("ws1", 3);
    let findings: Vec<String> = items(&before["findings"]).map(string).collect();
    cli.assert_refused(&format!("split {id} {}", findings.join(" ")), "leave at least one");

    let new = cli.change(&format!("split {id} {}", &findings[0][..12]));
    assert_eq!(new["findings"], json!([findings[0]]));
    assert_eq!(new["comment_count"], 0);
    assert_eq!(cli.incident_on("ws1", 1)["id"], new["id"]);
    let rest = cli.incident_on("ws1", 2);
    for key in ["id", "assignees", "comment_count"] {
        assert_eq!(rest[key], before[key], "{key}");
    }

    let new = string(&new["id"]);
    let shown = cli.try_run(&format!("show {new}")).unwrap();
    assert!(shown.contains(&format!("moved 1 finding from {id} to {new}")), "{shown}");
    cli.assert_refused(&format!("split {id} {}", findings[0]), "is not part of");

    cli.json(&format!("merge {id} {new}"));
    assert_eq!(cli.incident_on("ws1", 3)["id"], id);
}
