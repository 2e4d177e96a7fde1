//! Tests of the sessions through which nodes reach the actors of their peers.

use crate::os::signal_process;
use crate::os::up::processes;
use crate::support::cluster::Cluster;
use crate::support::command::{run, run_ok, text, watchfire};
use crate::support::http::http_request;
use crate::support::nodes::NODE_NAMES;
use crate::support::queries::items;
use crate::support::queries::key;
use crate::support::scenarios::actor_control::{RemoteActor, actors};
use crate::support::wait::until;
use serde_json::{Value, json};

fn steward(cluster: &Cluster, node: u16) -> Value {
    let name = NODE_NAMES[usize::from(node)];
    cluster.json(&format!("actors inspect {name} node/cluster/steward"))["state"].take()
}

/// Waits until a node holds a remote reference to both of its peers.
fn wait_for_sessions(cluster: &Cluster, node: u16) {
    until("both sessions are open", || {
        (items(&steward(cluster, node)["sessions"]).count() == 2).then_some(())
    });
}

#[test]
fn commands_pass_through_the_remote_mailbox_also_after_its_actor_is_killed() {
    let cluster = Cluster::start();
    let remote_calls = || steward(&cluster, 1)["remote_calls"].as_u64().unwrap();

    for path in ["node/cluster/steward", "node/cluster/listener", "node/cluster/replication"] {
        let actor = RemoteActor { cluster: &cluster, node: 0, path };
        wait_for_sessions(&cluster, 1);
        // The steward samples its status once a second, so the first rise may be from older calls.
        for _ in 0..2 {
            let before = remote_calls();
            until("commands pass through the session", || {
                actor.suspend_and_resume();
                (remote_calls() > before).then_some(())
            });
        }
        actor.kill();
    }
}

#[test]
fn queries_pass_through_the_remote_mailbox() {
    let cluster = Cluster::start();
    let selector = RemoteActor { cluster: &cluster, node: 1, path: "node/edge/selector" };
    wait_for_sessions(&cluster, selector.via());
    let query = || {
        cluster.request(selector.via(), "GET /api/v1/members/us-1/actors/selector", &Value::Null)
    };
    assert_eq!(query(), (200, json!({ "playbooks": {}, "rankings": 0 })));
    assert!(cluster.json("actors query us-1 coordinator")["links"].is_object());

    cluster.run("actors suspend us-1 node/edge/selector");
    let (status, problem) = query();
    assert!(status >= 400 && problem.to_string().contains("did not respond"), "{problem}");
    let inspected = cluster.json("actors inspect us-1 node/edge/selector");
    assert!(inspected["mailbox"]["depth"].as_u64() >= Some(1), "{inspected}");
    selector.send("resume");
    assert_eq!(query().0, 200);
    // The target logs who asked, although another node relayed the command.
    let log = cluster.log(1);
    assert!(log.contains("operator/operator") && log.contains("admin\""), "{log}");

    let refused = |arguments: &[&str]| text(&run(cluster.dir(), arguments).stderr);
    assert!(refused(&["actors", "kill", "us-1", "node/nothing"]).contains("not found"));
    assert!(refused(&["actors", "restart", "us-1", "node/dealer"]).contains("node would exit"));
    let (viewer, body) =
        (key(cluster.dir(), "viewer"), json!({ "node": "us-1", "path": "node", "act": "kill" }));
    let response = http_request(cluster.port, "POST /api/v1/actors/acts", &viewer, &body).unwrap();
    assert_eq!(response.0, 403);
}

#[test]
fn operator_who_was_once_barred_reaches_remote_actors() {
    let cluster = Cluster::start();
    cluster.run("cluster bar ann --operator");
    // Certificates are dated to the second.
    std::thread::sleep(std::time::Duration::from_secs(1));
    cluster.run("ca issue ann --operator --folder watchfire-cluster");
    cluster.run("cluster unbar ann --operator");
    cluster.settle();

    let folder = cluster.dir().join("watchfire-cluster");
    let config = std::fs::read_to_string(folder.join("operator.toml")).unwrap();
    std::fs::write(folder.join("ann.toml"), config.replace("operator.", "ann.")).unwrap();

    // Whichever node the command contacts, it relays two of these queries.
    for (node, name) in (0..).zip(NODE_NAMES) {
        wait_for_sessions(&cluster, node);
        let query = ["actors", "query", name, "selector", "--cluster", "ann.toml"];
        assert!(run_ok(watchfire(&folder).args(query)).contains("rankings"));
    }
}

#[test]
fn frozen_peer_times_out_and_its_session_recovers() {
    let cluster = Cluster::start();
    wait_for_sessions(&cluster, 0);
    let dir = cluster.dir().canonicalize().unwrap();
    let [process] = processes(&dir, "ap-1")[..] else { panic!("expected one process") };
    assert!(signal_process(process, "STOP"));
    let listed = cluster.get(0, "/api/v1/actors");
    until("the session ends", || {
        (steward(&cluster, 0)["sessions"] == json!(["us-1"])).then_some(())
    });
    assert!(signal_process(process, "CONT"));
    assert!(listed.to_string().contains("timed out"), "{listed}");
    wait_for_sessions(&cluster, 0);
    assert!(!actors(&cluster, 0, "ap-1").is_empty());
}
