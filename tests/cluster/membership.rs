//! Tests of removing members and revoking credentials.

use crate::os::thread;
use crate::support::cluster::Cluster;
use crate::support::command::try_run;
use crate::support::http::http_request;
use crate::support::ports::reserve_ports;
use crate::support::queries::{all_status, key, leader};
use crate::support::wait::until;
use serde_json::Value;
use std::fs;
use std::time::Duration;

#[test]
fn demoted_leader_hands_over_and_its_successor_can_be_removed() {
    let cluster = Cluster::start();
    let dir = cluster.dir();
    let first = leader(dir).unwrap();

    cluster.run(&format!("cluster demote {first}"));
    until("it is a learner", || (all_status(dir)[&first]["role"] == "learner").then_some(()));
    cluster.run(&format!("cluster promote {first}"));
    cluster.settle();

    let second = leader(dir).unwrap();
    cluster.run(&format!("cluster remove {second}"));
    cluster.nodes.kill(&second);
    cluster.settle();
    assert!(!cluster.run("cluster members").contains(&second));
}

#[test]
fn cluster_resumes_after_all_nodes_have_moved_at_once() {
    let mut cluster = Cluster::start();

    let new_port = reserve_ports();
    let moved = |config: String| {
        (0..3).fold(config, |config, node| {
            config.replace(&format!(":{}", cluster.port + node), &format!(":{}", new_port + node))
        })
    };
    cluster.nodes.edit_all_configs(moved);
    cluster.nodes.edit_config("operator", moved);
    cluster.port = new_port;
    for name in cluster.nodes.names() {
        cluster.nodes.kill(name);
    }
    for name in cluster.nodes.names() {
        cluster.nodes.start(name);
    }

    until("the control log has the new addresses", || {
        let members = try_run(cluster.dir(), &["cluster", "members"]).ok()?;
        (0..3).all(|node| members.contains(&format!(":{}", new_port + node))).then_some(())
    });
    cluster.settle_all();
    cluster.attack("ws-1");
    cluster.settle_all();
    assert!(cluster.run("findings list --node ap-1").contains("ws-1"));
}

#[test]
fn new_node_waits_for_the_leader_to_regain_its_quorum() {
    let cluster = Cluster::start();
    let leader = leader(cluster.dir()).unwrap();
    let mut followers = cluster.nodes.names().iter().filter(|name| **name != leader);
    let replaced = followers.next().unwrap();
    let absent = followers.next().unwrap();

    cluster.nodes.kill(replaced);
    cluster.run(&format!("cluster remove {replaced}"));
    fs::remove_dir_all(cluster.dir().join("watchfire-cluster").join(replaced)).unwrap();

    cluster.nodes.kill(absent);
    cluster.nodes.start(replaced);
    thread::sleep(Duration::from_secs(30));
    cluster.nodes.start(absent);

    until("the new node is a member", || {
        let members = try_run(cluster.dir(), &["cluster", "members"]).ok()?;
        members.contains(replaced).then_some(())
    });
}

#[test]
fn unbarring_admits_only_newer_certificates() {
    let cluster = Cluster::start();
    let folder = cluster.dir().join("watchfire-cluster");
    let issue = |file: &str| {
        cluster.run("ca issue ann --operator --folder watchfire-cluster");
        for extension in ["pem", "key"] {
            let path = |name: &str| folder.join(name).with_extension(extension);
            fs::rename(path("ann"), path(file)).unwrap();
        }
        let config = fs::read_to_string(folder.join("operator.toml")).unwrap();
        let config = config.replace("operator.", &format!("{file}."));
        fs::write(folder.join(file).with_extension("toml"), config).unwrap();
    };
    let list_members = |file: &str| {
        let config = format!("watchfire-cluster/{file}.toml");
        try_run(cluster.dir(), &["cluster", "members", "--cluster", &config])
    };
    issue("stolen");
    list_members("stolen").unwrap();

    cluster.run("cluster bar ann --operator");
    // Certificates are dated to the second.
    thread::sleep(Duration::from_secs(1));
    issue("new");
    cluster.run("cluster unbar ann --operator");
    cluster.settle();
    cluster.run("cluster snapshot eu-1");
    cluster.nodes.restart("eu-1");
    cluster.settle_all();

    list_members("new").unwrap();
    let refusal = list_members("stolen").unwrap_err();
    assert!(refusal.contains("is revoked"), "{refusal}");
}

#[test]
fn node_that_is_behind_does_not_call_a_key_invalid() {
    let cluster = Cluster::start();
    let status = |auth: &str| {
        until("us-1 answers", || {
            http_request(cluster.port + 1, "GET /api/v1/me", auth, &Value::Null)
        })
        .0
    };
    assert_eq!(status("Authorization: Bearer wfk_0"), 401);

    cluster.nodes.kill("us-1");
    let auth = key(cluster.dir(), "viewer");
    cluster.nodes.kill("eu-1");
    cluster.nodes.kill("ap-1");
    cluster.nodes.start("us-1");

    assert_eq!(status(&auth), 503);
}

#[test]
fn system_health_leads_with_a_dead_node() {
    let cluster = Cluster::start();
    cluster.nodes.kill("ap-1");

    let page = until("the page notices", || {
        Some(cluster.get_text(0, "/actors")?.1).filter(|page| page.contains("cannot be reached"))
    });

    assert!(page.contains("<h1>ap-1 cannot be reached</h1>") && !page.contains("No problems"));
}
