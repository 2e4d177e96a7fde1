//! Tests context tables: locations, assets, and their use in rules, exceptions and searches.

use crate::support::cluster::Cluster;
use crate::support::command::json;
use crate::support::queries::{findings, items};
use crate::support::scenarios::context::{
    BERLIN, TOKYO, add_tables, expected_context, logon, only_match,
};
use crate::support::session::Session;
use crate::support::wait::{until, wait_for_sites};
use serde_json::json;
use std::fs;
use std::net::TcpListener;

#[test]
fn cluster_reports_impossible_travel_across_sites() {
    let cluster = Cluster::start();
    let dir = cluster.dir();
    wait_for_sites(|| cluster.json("site list --output json"));
    add_tables(dir);
    cluster.run("exceptions add --account zone=automation --reason robots");
    assert_eq!(items(&cluster.json("context list --output json")).count(), 5);
    let channels = [("near", "zone=dmz"), ("far", "zone=moon")].map(|(name, about)| {
        let webhook = TcpListener::bind("127.0.0.1:0").unwrap();
        webhook.set_nonblocking(true).unwrap();
        let url = format!("http://{}/", webhook.local_addr().unwrap());
        cluster.run(&format!("notify add {name} webhook {url} --internal --about {about}"));
        webhook
    });
    for (node, secs, address) in [("eu-1", 0, BERLIN), ("ap-1", 900, TOKYO)] {
        let log = ["ann", "robot"].map(|user| logon(secs, user, address)).concat();
        fs::write(dir.join(node), log).unwrap();
        cluster.run(&format!("send {node} --to {node}"));
    }
    let query = "rule:impossible country:JP zone:dmz";
    until("another node finds it by its context", || {
        findings(dir, &["--node", "us-1", "--search", query]).pop()
    });
    let explained = json(dir, &["explain", "--verify", &only_match(dir, query), "--output=json"]);
    assert_eq!(explained["examples"][0]["verdict"]["context"], expected_context());

    let incident = until("the finding has an incident", || {
        Some(items(&cluster.get(0, "/api/v1/incidents")).next()?["id"].as_str()?.to_owned())
    });
    let page = Session::admin(&cluster).wait_for(&format!("/incidents/{incident}"), "q=zone");
    assert!(page.contains("&lt;Lee&gt;, Ann") && page.contains("source.geo.location.lat"));

    until("the channel for its zone is notified", || channels[0].accept().ok());

    let refused = cluster.request(0, "PUT /api/v1/documents/context%2Fbad.table", &json!("text"));
    assert!(refused.0 == 422 && refused.1.to_string().contains("line 1"), "{refused:?}");
    cluster.run("context remove city");
    let log = [(0, BERLIN), (900, TOKYO)].map(|it| logon(it.0, "ben", it.1)).concat();
    fs::write(dir.join("later"), log).unwrap();
    cluster.run("send later --to eu-1");
    assert!(findings(dir, &["--node", "eu-1", "--search", "user:ben"]).is_empty());
    assert!(channels[1].accept().is_err(), "the channel for another zone was notified");
}
