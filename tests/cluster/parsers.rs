//! Tests that a cluster uses a parser that is added while it runs.

use crate::os::Stdio;
use crate::support::cluster::Cluster;
use crate::support::command::{run, text, watchfire};
use crate::support::http::value;
use crate::support::queries::findings;
use crate::support::scenarios::parsers::{attack, guide_block, write_example};
use crate::support::session::Session;
use crate::support::wait::until;
use serde_json::json;
use std::io::Write as _;

#[test]
fn cluster_uses_an_added_parser_without_a_restart() {
    let cluster = Cluster::start();
    let dir = cluster.dir();
    write_example(dir);
    // This sender starts before the parser exists.
    std::fs::write(dir.join("live.log"), "Jan  5 07:00:00 web1 cron[1]: started\n").unwrap();
    let mut follow = watchfire(dir);
    follow.args(["send", "--follow", "live.log"]).stdout(Stdio::null()).stderr(Stdio::null());
    let mut sender = follow.spawn().unwrap();
    let events = |metrics: &str| value(metrics, "watchfire_events_total");
    until("the first line is analyzed", || (cluster.sum(events) > 0.0).then_some(()));

    let added = run(dir, &["parsers", "add", "shop.yml"]);
    assert!(text(&added.stderr).contains("active on 3 of 3 nodes"), "{added:?}");
    assert!(cluster.run("parsers list").contains("shop/app: api, authentication"));
    cluster.run("send attack.log");
    let mut live = std::fs::File::options().append(true).open(dir.join("live.log")).unwrap();
    live.write_all(attack("203.0.113.8").as_bytes()).unwrap();
    for line in attack("203.0.113.9").lines() {
        assert_eq!(cluster.request(2, "POST /api/v1/logs", &json!({ "log": line })).0, 200);
    }
    for address in ["203.0.113.7", "203.0.113.8", "203.0.113.9"] {
        until(address, || {
            let list = cluster.run("incidents list");
            list.lines()
                .any(|it| it.contains(address) && it.to_lowercase().contains("critical"))
                .then_some(())
        });
    }
    check_rule_for_added_parser(&cluster);
    check_unsorted_log_is_masked(&cluster);
    sender.kill().unwrap();
    sender.wait().unwrap();
    cluster.run("parsers remove shop");
    assert!(!cluster.run("parsers list").contains("shop"));
}

#[test]
fn added_parser_makes_earlier_records_searchable() {
    let cluster = Cluster::start();
    let dir = cluster.dir();
    write_example(dir);
    // So many rejected lines are joined in the archive.
    let log = attack("203.0.113.7").repeat(40) + "unknown to every parser\n" + &guide_block("text");
    std::fs::write(dir.join("early.log"), log).unwrap();
    cluster.run("send early.log --timezone +02:00 --allow-incomplete");
    cluster.post_log(1, &json!({ "time": "2026-01-05T08:00:00Z", "app": "till", "who": "bea" }));
    std::fs::write(dir.join("till.csv"), "time,app,who\n2026-01-05T08:00:00Z,till,cem\n").unwrap();
    cluster.run("send till.csv");
    cluster.settle();
    let count =
        |query: &str| cluster.json(&format!("search {query} --output json"))["matched"].clone();
    assert_eq!(count("product:shop"), 0);

    let till = "name: till\ndescription: A till.\nlogsource: {product: till, service: app}\n\
                reader: json\nmatch: {app: till}\nmap: {time: time, user: who}\n\
                events: [{class: generic}]\n";
    std::fs::write(dir.join("till.yml"), till).unwrap();
    cluster.run("parsers add shop.yml");
    cluster.run("parsers add till.yml");
    cluster.settle();

    let local_hour = "--since 2026-01-05T06:00:00Z --until 2026-01-05T07:00:00Z";
    assert_eq!(count(&format!("product:shop {local_hour}")), 1_643);
    assert_eq!(count("status:success"), 41);
    assert_eq!(count("product:unparsed"), 1);
    assert_eq!(count("user:bea"), 1);
    assert_eq!(count("user:cem"), 1);
    assert_eq!(count("7f3a9c"), 0, "the parser's mask applies");
    let repeated = cluster.run("send early.log --timezone +02:00 --allow-incomplete");
    assert!(repeated.contains("--again analyzes them"));
    cluster.run("send early.log --timezone +02:00 --again");
    cluster.settle();
    assert_eq!(count("product:shop"), 1_643);

    let admin = Session::admin(&cluster);
    assert!(admin.get("/parsers").body.contains("/parsers?name=aws-cloudtrail"));
    assert!(admin.get("/parsers?name=shop").body.contains("(?&lt;account&gt;"));
}

#[test]
fn custom_scoring_reads_the_records_of_an_added_parser() {
    let cluster = crate::monitoring::start_with_models();
    write_example(cluster.dir());
    cluster.run("parsers add shop.yml");
    cluster.settle();

    let log = attack("203.0.113.7");
    let body = json!({ "records": log.lines().collect::<Vec<_>>() });
    let (status, scored) = cluster.request(0, "POST /api/ml/custom-scoring", &body);

    assert_eq!((status, &scored["unread"]), (200, &json!(0)), "{scored}");
    assert_eq!(scored["scores"].as_array().unwrap().len(), log.lines().count());
}

fn check_rule_for_added_parser(cluster: &Cluster) {
    let rule = "title: Export\nid: export\nlogsource: {product: shop}\nlevel: high\n\
                detection: {it: {text|startswith: export}, condition: it}\n";
    std::fs::write(cluster.dir().join("rule.yml"), rule).unwrap();
    let added = cluster.run("rules add rule.yml");
    assert!(!added.contains("never fire"), "{added}");
    let body = json!({ "records": guide_block("text") });
    let (_, tested) = cluster.request(0, "POST /api/v1/rules/export/tests", &body);
    assert_eq!(tested["matches"], 1, "{tested}");
}

/// Sorting needs the cluster's parsers, and the sender's role cannot read documents.
fn check_unsorted_log_is_masked(cluster: &Cluster) {
    let dir = cluster.dir();
    cluster.run("ca issue agent --operator --role shipper --folder watchfire-cluster");
    let operator = std::fs::read_to_string(dir.join("watchfire-cluster/operator.toml")).unwrap();
    let agent = operator.replace("\"operator.", "\"agent.");
    std::fs::write(dir.join("watchfire-cluster/agent.toml"), agent).unwrap();
    let line = |n| {
        let time = format!("2026-01-05 {:02}:{:02}:00", 20 - n / 60, 59 - n % 60);
        format!("{time} [admin] eve from 203.0.113.5: export all, session s3cret\n")
    };
    std::fs::write(dir.join("reversed.log"), (0..600).map(line).collect::<String>()).unwrap();
    let sent = run(dir, &["send", "reversed.log", "--cluster", "watchfire-cluster/agent.toml"]);
    assert!(sent.status.success() && !text(&sent.stderr).contains("parsers"), "{sent:?}");
    cluster.settle();
    let finding = findings(dir, &["--search", "user:eve"]).pop().unwrap();
    let explained = cluster.run(&format!("explain {}", finding["id"].as_str().unwrap()));
    assert!(explained.contains("export all, ***") && !explained.contains("s3cret"), "{explained}");
}
