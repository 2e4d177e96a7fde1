//! Tests context tables: locations, assets, and their use in rules, exceptions and searches.

use crate::support::cluster::Cluster;
use crate::support::command::json;
use crate::support::conn::Conn;
use crate::support::logs::failure;
use crate::support::mock::MockService;
use crate::support::queries::{findings, items};
use crate::support::scenarios::context::{
    BERLIN, TOKYO, VAGUE, add_tables, expected_context, logon, only_match,
};
use crate::support::session::{Session, between};
use serde_json::json;
use std::fs;

#[test]
fn cluster_reports_impossible_travel_across_sites() {
    let cluster = Cluster::start();
    let dir = cluster.dir();
    add_tables(dir);
    cluster.run("exceptions add --account zone=automation --reason robots");
    assert_eq!(items(&cluster.json("context list --output json")).count(), 5);
    let channels = [("near", "zone=dmz"), ("far", "zone=moon")].map(|(name, about)| {
        let webhook = MockService::recorder();
        let url = format!("http://{}/", webhook.address);
        cluster.run(&format!("notify add {name} webhook {url} --internal --about {about}"));
        webhook
    });
    cluster.settle();
    assert!(cluster.run("notify list").contains(", about zone=dmz"));
    for (node, secs, address) in [("eu-1", 0, BERLIN), ("ap-1", 900, TOKYO)] {
        let log = ["ann", "robot"].map(|user| logon(secs, user, address)).concat();
        fs::write(dir.join(node), log).unwrap();
        cluster.run(&format!("send {node} --to {node}"));
    }
    let query = "rule:impossible country:JP zone:dmz";
    cluster.settle();
    assert_eq!(findings(dir, &["--node", "us-1", "--search", query]).len(), 1);
    let explained = json(dir, &["explain", "--verify", &only_match(dir, query), "--output=json"]);
    assert_eq!(explained["examples"][0]["verdict"]["context"], expected_context());

    let incident = cluster.get(0, "/api/v1/incidents")[0]["id"].as_str().unwrap().to_owned();
    let page = Session::admin(&cluster).wait_for(&format!("/incidents/{incident}"), "q=zone");
    assert!(page.contains("&lt;Lee&gt;, Ann") && page.contains("source.geo.location.lat"));

    assert!(!channels[0].accepted().is_empty());

    let refused = cluster.request(0, "PUT /api/v1/documents/context%2Fbad.table", &json!("text"));
    assert!(refused.0 == 422 && refused.1.to_string().contains("line 1"), "{refused:?}");
    cluster.run("context remove city");
    cluster.settle();
    let log = [(0, BERLIN), (900, TOKYO)].map(|it| logon(it.0, "ben", it.1)).concat();
    fs::write(dir.join("later"), log).unwrap();
    cluster.run("send later --to eu-1");
    cluster.settle();
    assert!(findings(dir, &["--node", "eu-1", "--search", "user:ben"]).is_empty());
    assert!(channels[1].accepted().is_empty(), "the channel for another zone was notified");
}

#[test]
fn map_locates_the_listed_incidents() {
    let cluster = Cluster::start();
    add_tables(cluster.dir());
    cluster.attack("ws1");
    cluster.settle();
    let session = cluster.sign_in(2, "vera", "viewer");
    session.wait_for("/incidents?map=on", "No listed incident has a country");

    let log: String = (0..60).map(|secs| failure(secs, TOKYO)).collect();
    fs::write(cluster.dir().join("auth.log"), log).unwrap();
    cluster.run("send auth.log --to us-1");
    cluster.settle();
    let page = session.wait_for("/incidents?map=on", "Japan: 1 incident");
    let map = between(&page, "id=\"world\"", "</section>");
    assert!(map.contains("1 without a country"), "{map}");
    assert_eq!(map.matches("<circle").count(), 1);

    let link = between(map, "href=\"", "\"").replace("&amp;", "&");
    session.wait_for(&link, "1 open incident with this filter");
    session.wait_for("/incidents?map=on&view=closed", "No listed incident has a country");

    // Germany is only a destination, of scans from inside, outside and an unlocated address.
    for scanner in ["10.0.9.66", VAGUE, "198.18.0.7"] {
        fs::write(cluster.dir().join(scanner), Conn::scan(scanner, BERLIN)).unwrap();
        cluster.run(&format!("send {scanner} --to us-1"));
    }
    cluster.settle();
    let page = session.wait_for("/incidents?map=on&q=country:DE", "country%3AUS");
    let map = between(&page, "id=\"world\"", "</section>");
    assert!(!map.contains("Germany"), "{map}");
    assert!(map.contains("without a country"), "{map}");
    for (search, count) in [("source_country:DE", 0), ("source_country:us class:scan", 1)] {
        assert_eq!(findings(cluster.dir(), &["--search", search]).len(), count, "{search}");
    }
}
