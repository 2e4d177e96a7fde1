//! Tests of what crosses the links between regions, and of a region whose links are cut.

use crate::support::command::run;
use crate::support::conn::Conn;
use crate::support::http::http_request;
use crate::support::logs::{log_cleared, sshd};
use crate::support::nodes::NODE_NAMES;
use crate::support::queries::items;
use crate::support::scenarios::logons::{ODD_SESSION_FACTS, OUTSIDE, odd_session, usual_session};
use crate::support::three_nodes::ThreeNodes;
use crate::support::wait::until;
use serde_json::Value;
use std::collections::BTreeMap;

pub fn between_regions(from: &str, to: &str) -> bool {
    from != "me" && to != "me" && from != to
}

/// Returns the number of events that a node's findings count, by entity.
fn counts(world: &ThreeNodes, node: &str) -> BTreeMap<String, u64> {
    let list = world.json(&format!("findings list --limit 1000 --node {node}"));
    let mut counts = BTreeMap::new();
    for finding in items(&list["threats"]) {
        let entity = finding["entity"]["name"].as_str().unwrap().to_owned();
        *counts.entry(entity).or_default() += finding["verdicts"].as_u64().unwrap();
    }
    counts
}

fn wait_for_checkpoint(world: &ThreeNodes, after: tokio::time::Instant) {
    until("the checkpoint has reached the failover region", || {
        let elapsed = after.elapsed();
        let status = world.json("region status");
        let age = status["regions"]["us"]["nodes"]["us-1"]["checkpoint_sent_ms"].as_u64()?;
        (u128::from(age) < elapsed.as_millis()).then_some(())
    });
}

#[test]
fn known_values_follow_their_site_to_another_region() {
    let mut world = ThreeNodes::start();
    std::fs::write(world.dir().join("usual.log"), usual_session(0)).unwrap();
    std::fs::write(world.dir().join("odd.log"), odd_session(86_400, OUTSIDE)).unwrap();
    world.operate("send usual.log --site us --year 2026");
    // The first checkpoint to arrive may have been captured before the events.
    for _ in 0..2 {
        wait_for_checkpoint(&world, tokio::time::Instant::now());
    }

    world.stop("us-1");
    world.settle();
    world.operate("send odd.log --site us --year 2026");
    world.settle();

    let incidents = world.json("incidents list");
    let stranger = items(&incidents).find(|incident| incident["entity"] == "kim").unwrap();
    let id = stranger["id"].as_str().unwrap();
    let shown = world.operate(&format!("incidents show {id} --allow-incomplete"));
    let unwrapped = shown.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(
        unwrapped.contains(&format!("at this site: {}", ODD_SESSION_FACTS.join(" · "))),
        "{shown}"
    );
}

#[test]
fn raw_events_stay_in_their_region() {
    let (world, tap) = ThreeNodes::start_tapped();
    let flows =
        Conn::log(7, 0.2, true, 3_000).replace("\tC", "\tCflowmark").replace("\tS2", "\tSscanmark");
    let logon =
        |n| sshd(n, "gate", "Accepted keyboard-interactive/pam for loginmark from 10.0.0.7");
    std::fs::write(world.dir().join("conn.log"), flows).unwrap();
    std::fs::write(world.dir().join("auth.log"), (0..50).map(logon).collect::<String>()).unwrap();
    world.operate("send conn.log auth.log --to us-1 --durability global");
    let sent_at = tokio::time::Instant::now();
    world.settle();
    assert!(NODE_NAMES.iter().all(|node| counts(&world, node).contains_key("10.0.9.66")));
    wait_for_checkpoint(&world, sent_at);

    assert!(tap.count("flowmark", |_, to| to == "us-1") >= 2_900, "the tap sees the events");
    assert_eq!(tap.count("flowmark", |_, to| to != "us-1" && to != "me"), 0);
    // The exceptions: a finding has a few examples, and the identity site gets parts of logons.
    assert!(tap.count("scanmark", between_regions) < 100);
    assert!(tap.count("loginmark", |from, to| (from, to) == ("us-1", "eu-1")) >= 50);
    assert_eq!(tap.count("Accepted keyboard", between_regions), 0);
}

#[test]
fn cut_off_region_detects_on_its_own_and_merges_afterwards() {
    let (world, tap) = ThreeNodes::start_tapped();
    let key = world.operate("access key ops --role admin");
    let auth = format!("Authorization: Bearer {}", key.lines().next().unwrap());
    let call =
        |node: u16, line: &str, body: &Value| http_request(world.port + node, line, &auth, body);
    world.settle();

    tap.isolate(Some("us-1"));
    until("us-1 reports that it is detached", || {
        call(1, "GET /api/v1/health", &Value::Null).filter(|it| it.2["detached"] == true)
    });
    assert_eq!(call(1, "GET /readyz", &Value::Null).unwrap().0, 200);
    until("the operator sees it", || {
        (world.json("site list")["sites"]["us"]["detached"][0] == "us-1").then_some(())
    });
    until("the status points to the link", || {
        let status = run(world.dir(), &["cluster", "status", "--cluster", "operator.toml"]);
        String::from_utf8_lossy(&status.stdout).contains("check its link").then_some(())
    });
    for (node, host) in [(1, "inside"), (0, "outside")] {
        let record = log_cleared(host, "2026-12-22T05:00:00Z");
        let (status, head, body) = call(node, "POST /api/v1/logs", &record).unwrap();
        assert_eq!((status, head.contains("x-detached: true")), (200, node == 1), "{body}");
    }
    let record = log_cleared("beyond", "2026-12-22T05:00:00Z");
    let (status, _, refusal) = call(1, "POST /api/v1/logs?site=eu", &record).unwrap();
    assert!(status == 503 && refusal.to_string().contains("this region is cut off"), "{refusal}");

    std::fs::write(world.dir().join("conn.log"), Conn::log(7, 0.2, true, 2_200)).unwrap();
    let sent = world.json("send conn.log --to us-1 --durability region");
    assert_eq!(sent["conn.log"]["judged_by"]["us-1"], 2_200, "{sent}");
    let (status, _, own) = call(1, "GET /api/v1/incidents", &Value::Null).unwrap();
    assert!(status == 200 && own.to_string().contains("10.0.9.66"), "{own}");
    let (mut all, outside) = (counts(&world, "us-1"), counts(&world, "eu-1"));
    assert!(all["inside"] == 1 && !all.contains_key("outside"), "{all:?}");
    assert_eq!(outside, [("outside".into(), 1)].into());

    tap.isolate(None);
    all.extend(outside);
    world.settle_all();
    for node in NODE_NAMES {
        assert_eq!(counts(&world, node), all, "{node}");
    }
    let site = &world.json("site list")["sites"]["us"];
    assert!(site["detached"][0].is_null() && site["owner"] == "us-1", "{site}");
    world.operate("send conn.log --to us-1 --again");
    world.settle();
    assert_eq!(counts(&world, "us-1"), all);
}

#[test]
fn site_without_failover_waits_for_its_region() {
    let (mut world, tap) = ThreeNodes::start_tapped();
    world.operate("site add vault --home us --failover none");
    world.settle_all();
    let flows = Conn::log(7, 0.2, false, 100).replace("\tC", "\tCflowmark");
    std::fs::write(world.dir().join("conn.log"), flows).unwrap();
    world.stop("us-1");
    world.settle();
    let site = &world.json("site list")["sites"]["us"];
    assert!(site["owner"] != "us-1" && site["served"] == true, "{site}");
    let refused = world.json("send conn.log --site vault --timeout 3s");
    assert_eq!(refused["conn.log"]["acknowledged"], false, "{refused}");
    world.run("us-1");
    let sent = world.json("send conn.log --site vault");
    assert_eq!(sent["conn.log"]["judged_by"]["us-1"], 100, "{sent}");
    assert_eq!(tap.count("flowmark", |_, to| to != "us-1" && to != "me"), 0);
}
