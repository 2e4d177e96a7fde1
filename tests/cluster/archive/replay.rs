//! Tests backtests, look-backs, deferred analysis, and who may search.

use crate::support::cluster::Cluster;
use crate::support::command::json;
use crate::support::logs::{failure, sshd};
use crate::support::queries::{findings, items};
use crate::support::scenarios::archive::assert_records;
use serde_json::Value;
use std::fs;

const DAY: i64 = 86_400;

/// Three logons of one account within a minute, which no built-in rule reports.
const CORRELATION: &str = "title: Logon\nid: logon\nname: logon
logsource: {product: watchfire, category: authentication}
detection: {it: {status: success}, condition: it}\n---\ntitle: Busy account\nid: busy
correlation: {type: event_count, rules: [logon], group-by: [user], timespan: 1m,
  condition: {gte: 3}}\n";

const WINDOW: &str =
    "title: Fifth failure\nlogsource: {product: watchfire, category: authentication}
detection: {it: {window.auth.failures_src_10m|gte: 4.5}, condition: it}\n";

fn counts(list: &Value) -> Vec<(&str, u64)> {
    items(list).map(|it| (it["name"].as_str().unwrap(), it["hits"].as_u64().unwrap())).collect()
}

#[test]
fn correlation_keeps_its_count_while_other_content_changes() {
    let cluster = Cluster::start();
    let change = |name: &str, text: &str, command: &str| {
        fs::write(cluster.dir().join(name), text).unwrap();
        cluster.run(&format!("{command} {name}"));
        cluster.settle();
    };
    let logon = |secs| sshd(secs, "web1", "Accepted publickey for ann from 10.0.0.7");
    change("busy.yml", &format!("{CORRELATION}level: high\n"), "rules add");

    change("1.log", &logon(0), "send");
    change("another.yml", WINDOW, "rules add");
    change("2.log", &logon(1), "send");
    change("assets.csv", "host,owner\nweb1,ann\n", "context add assets");
    change("3.log", &logon(2), "send");

    let found = Value::from(findings(cluster.dir(), &[])).to_string();
    assert!(found.contains("Busy account"), "{found}");
}

#[test]
fn rules_and_indicators_are_tried_on_the_past_without_findings() {
    let cluster = Cluster::start();
    let dir = cluster.dir();
    let logon = |secs, user: &str| {
        sshd(secs, "web1", &format!("Accepted password for {user} from 45.2.0.7"))
    };
    let busy = [0, 10, 20, DAY, DAY + 10, DAY + 20].map(|secs| logon(secs, "ann")).concat();
    let typos: String = (0..5).map(|secs| failure(secs, "10.0.0.9")).collect();
    for (name, content) in [
        ("eu-1", busy),
        ("us-1", typos + &logon(100, "ben")),
        ("busy.yml", CORRELATION.into()),
        ("window.yml", WINDOW.into()),
        ("bad.txt", "45.2.0.7\n45.2.0.8\n".into()),
    ] {
        fs::write(dir.join(name), content).unwrap();
    }
    ["eu-1", "us-1"].iter().for_each(|node| _ = cluster.run(&format!("send {node} --to {node}")));
    assert_records(dir, 12);

    let backtest =
        |more: &[&str]| json(dir, &[&["rules", "backtest", "--output", "json"], more].concat());
    let report = backtest(&["busy.yml"]);
    assert_eq!(counts(&report["days"]), [("2026-01-05", 1), ("2026-01-06", 1)], "{report}");
    assert_eq!(counts(&report["entities"]), [("45.2.0.7", 2)]);
    assert_eq!(backtest(&["busy.yml", "--since", "2026-01-06"])["hits"], 1);
    assert_eq!(counts(&backtest(&["window.yml"])["entities"]), [("10.0.0.9", 1)]);
    cluster.run("rules add busy.yml");
    assert_eq!(backtest(&["Busy account"])["hits"], 2);

    let added = cluster.json("indicators add feed bad.txt --look-back 2026-01-01 --output json");
    let [(title, 7)] = counts(&added["look_back"]["titles"])[..] else { panic!("{added}") };
    assert!(title.contains("45.2.0.7"), "{title}");
    cluster.settle();
    let reported = Value::from(findings(dir, &[])).to_string();
    assert!(["Busy", "Fifth", "feed"].iter().all(|it| !reported.contains(it)), "{reported}");
}
