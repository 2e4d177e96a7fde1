//! Tests that any node inspects and controls the actors of the others.

use crate::support::cluster::Cluster;
use crate::support::command::{run, run_ok, signal_process, text, watchfire};
use crate::support::http::{http_request, value};
use crate::support::logs::log_cleared;
use crate::support::mock::MockService;
use crate::support::nodes::NODE_NAMES;
use crate::support::ports::reserve_ports;
use crate::support::queries::{items, key, leader};
use crate::support::three_nodes::ThreeNodes;
use crate::support::up::processes;
use crate::support::wait::until;
use pipeline::supervision_tree::is_restartable;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::io::Write as _;
use std::net::TcpStream;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::SeqCst;
use std::thread::{JoinHandle, sleep};
use std::time::Duration;

/// The hosts of the load, which are spread over all nodes.
const HOSTS: u64 = 12;

/// A log shipper that sends records one by one, and retries each until it is acknowledged.
struct Load {
    stop: Arc<AtomicBool>,
    sender: JoinHandle<u64>,
}

impl Load {
    fn start(cluster: &Cluster) -> Self {
        let (port, auth) = (cluster.port, key(cluster.dir(), "shipper"));
        let stop = Arc::<AtomicBool>::default();
        let is_stopped = Arc::clone(&stop);
        let sender = std::thread::spawn(move || {
            let (mut sent, mut nodes) = (0, (port..port + 3).cycle());
            while !is_stopped.load(SeqCst) {
                let record = log_cleared(&format!("ws{}", sent % HOSTS), "2026-12-22T05:00:00Z");
                let headers = format!("{auth}\r\nIdempotency-Key: {sent}");
                until("the record is acknowledged", || {
                    let response =
                        http_request(nodes.next()?, "POST /api/v1/logs", &headers, &record);
                    response.filter(|it| it.0 == 200)
                });
                sent += 1;
                sleep(Duration::from_millis(20));
            }
            sent
        });
        Self { stop, sender }
    }

    /// Returns the number of acknowledged records.
    fn finish(self) -> u64 {
        self.stop.store(true, SeqCst);
        self.sender.join().unwrap()
    }
}

/// An actor, as seen through the API of the next node.
struct RemoteActor<'a> {
    cluster: &'a Cluster,
    node: u16,
    path: &'a str,
}

impl RemoteActor<'_> {
    fn name(&self) -> &'static str {
        NODE_NAMES[usize::from(self.node)]
    }

    fn via(&self) -> u16 {
        (self.node + 1) % 3
    }

    fn wait_for(&self, description: &str, is_met: impl Fn(&Value) -> bool) -> Value {
        until(&format!("{} on {} {description}", self.path, self.name()), || {
            let all = actors(self.cluster, self.via(), self.name());
            all.into_iter().find(|it| it["path"] == self.path && is_met(it))
        })
    }

    fn send(&self, command: &str) {
        let body = json!({ "node": self.name(), "path": self.path, "act": command });
        // During an election, the API cannot audit a command and so does not execute it.
        let (status, error) = until("the command is audited", || {
            let response = self.cluster.request(self.via(), "POST /api/v1/actors/acts", &body);
            Some(response).filter(|(_, error)| !error.to_string().contains("quorum"))
        });
        assert_eq!(status, 204, "{body}: {error}");
    }

    fn assert_shown_in_console(&self) {
        let path = self.path.replace('[', "%5B").replace(']', "%5D");
        let url = format!("/actors?on={}/{path}", self.name());
        until(&format!("{url} shows a mailbox and a state"), || {
            let (_, page) = self.cluster.get_text(self.via(), &url)?;
            let panel = page.split_once(&format!("data-of=\"{}/{}\"", self.name(), self.path))?.1;
            (panel.contains("<dt>Queued</dt>") && panel.contains("<h3>State")).then_some(())
        });
    }

    fn suspend_and_resume(&self) {
        self.send("suspend");
        self.wait_for("is suspended", |it| it["status"] == "suspended");
        sleep(Duration::from_millis(100));
        self.send("resume");
        self.wait_for("is resumed", |it| it["status"] == "up");
    }

    fn kill(&self) {
        let nodes = &self.cluster.nodes;
        let before = self.wait_for("is up", |it| it["status"] == "up")["restarts"].as_u64();
        self.send("kill");
        if is_restartable(self.path) {
            self.wait_for("has restarted", |it| {
                it["status"] == "up" && it["restarts"].as_u64() > before
            });
        } else {
            assert_eq!(nodes.wait_for_exit(self.name()), Some(1), "{}", self.path);
            nodes.start(self.name());
        }
        self.cluster.wait_ready(self.node);
        wait_for_sessions(self.cluster, self.via());
    }
}

/// Returns the actors of a node, as the API of `via` lists them.
fn actors(cluster: &Cluster, via: u16, node: &str) -> Vec<Value> {
    let listed = cluster.get(via, "/api/v1/actors");
    items(&listed)
        .filter(|it| it["node"] == node)
        .flat_map(|it| items(&it["actors"]))
        .cloned()
        .collect()
}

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

/// Starts a cluster that has an actor of every kind: sources, a channel and an unfinished run.
fn start_with_all_actors() -> (Cluster, MockService) {
    let cluster = Cluster::start_with(|nodes| {
        std::fs::write(nodes.dir().join("auth.log"), "").unwrap();
        let syslog = format!("[[syslog]]\nlisten = \"127.0.0.1:{}\"\n", reserve_ports());
        nodes.configure("eu-1", &format!("{syslog}[[logs]]\npath = \"../auth.log\"\n"));
    });
    let service = MockService::recorder();

    cluster.set_up_responses("");
    cluster.add_playbook("check", 0.5, &json!({ "type": "manual", "command": "Check" }), &service);
    cluster.run("respond run check");
    cluster.run(&format!("notify add hook webhook http://{} --internal", service.address));
    cluster.settle();
    (cluster, service)
}

/// Returns the path of every actor, apart from further shards, with a node that has it.
fn all_paths(cluster: &Cluster) -> BTreeMap<String, u16> {
    let mut paths = BTreeMap::new();
    for (node, name) in (0..).zip(NODE_NAMES) {
        for actor in actors(cluster, 0, name) {
            paths.entry(actor["path"].as_str().unwrap().to_owned()).or_insert(node);
        }
    }
    paths.retain(|path, _| !path.contains("/shard[") || path.contains("/shard[0]"));
    paths
}

#[test]
fn every_actor_is_controlled_from_another_node_without_losing_events() {
    let (cluster, hook) = start_with_all_actors();
    let load = Load::start(&cluster);
    let kinds = ["logs/source[", "syslog/source[", "/channel[", "/run["];
    let paths = all_paths(&cluster);
    assert!(kinds.iter().all(|kind| paths.keys().any(|path| path.contains(kind))), "{paths:?}");
    (0..3).for_each(|node| wait_for_sessions(&cluster, node));
    let actor = |(path, node): (&'_ String, &u16)| (path.clone(), *node);
    // Killing a node or a supervisor moves or replaces its members, so those go first.
    let mut paths: Vec<_> = paths.iter().map(actor).collect();
    paths.sort_by_key(|(path, _)| {
        (!kinds.iter().any(|it| path.contains(it)), !is_restartable(path))
    });
    let all = paths.iter().map(|(path, node)| RemoteActor { cluster: &cluster, node: *node, path });
    let all: Vec<_> = all.collect();
    all.iter().for_each(RemoteActor::assert_shown_in_console);
    let before = steward(&cluster, 1)["remote_calls"].as_u64().unwrap();
    for actor in &all {
        actor.suspend_and_resume();
        actor.kill();
    }
    assert!(steward(&cluster, 1)["remote_calls"].as_u64().unwrap() > before + all.len() as u64);

    let acknowledged = load.finish();
    assert!(acknowledged > 2 * HOSTS, "{acknowledged}");
    cluster.settle_all();
    for name in NODE_NAMES {
        let list = cluster.json(&format!("findings list --node {name} --output json"));
        let counted: u64 = items(&list["threats"]).filter_map(|it| it["verdicts"].as_u64()).sum();
        assert_eq!(counted, acknowledged, "{name}");
    }
    for host in 0..HOSTS {
        assert!(hook.count(&format!("\"ws{host}\"")) > 0, "ws{host} was not delivered");
    }
    assert_eq!(cluster.json("respond list --output json")["runs"][0]["status"], "waiting");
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
fn cluster_keeps_analyzing_while_the_coordinator_of_its_leader_is_suspended() {
    let cluster = Cluster::start();
    let leader = leader(cluster.dir()).unwrap();
    let node = NODE_NAMES.iter().position(|name| *name == leader).unwrap() as u16;
    let coordinator = RemoteActor { cluster: &cluster, node, path: "node/cluster/coordinator" };
    coordinator.send("suspend");
    // All leases expire within this time.
    sleep(Duration::from_secs(3));
    for host in 0..HOSTS {
        let record = log_cleared(&format!("ws{host}"), "2026-12-22T05:00:00Z");
        until("the record is analyzed", || {
            (cluster.request((node + 1) % 3, "POST /api/v1/logs", &record).0 == 200).then_some(())
        });
    }
    coordinator.send("resume");
    cluster.wait_ready(node);
}

#[test]
fn resumed_channel_does_not_repeat_what_another_node_delivered() {
    let (cluster, hook) = start_with_all_actors();
    let path = "node/edge/channels/channel[hook]";
    let is_sender = |node: &&str| {
        cluster.json(&format!("actors inspect {node} {path}"))["state"]["is_sender"] == true
    };
    let sender = NODE_NAMES.into_iter().find(is_sender).unwrap();
    let region = &sender[..2];
    cluster.run(&format!("actors suspend {sender} {path}"));
    cluster.run(&format!("region drain {region}"));
    cluster.attack("first.example");
    hook.wait_for("first.example");
    cluster.run(&format!("region failback {region}"));
    until("the channel has returned", || {
        let regions = cluster.json("region status --output json");
        let returned = &regions["regions"][region];
        (returned["owned"] == returned["home"]).then_some(())
    });
    cluster.run(&format!("actors resume {sender} {path}"));
    cluster.attack("second.example");
    cluster.settle();
    assert_eq!(["first.example", "second.example"].map(|host| hook.count(host)), [1, 1]);
}

#[test]
fn syslog_connection_survives_a_restart_of_its_source() {
    let port = reserve_ports();
    let listener = format!("[[syslog]]\nlisten = \"127.0.0.1:{port}\"\n");
    let cluster = Cluster::start_with(|nodes| nodes.configure("eu-1", &listener));
    let path =
        all_paths(&cluster).into_keys().find(|path| path.contains("syslog/source[")).unwrap();
    let source = RemoteActor { cluster: &cluster, node: 0, path: &path };
    let mut stream = until("the port is open", || TcpStream::connect(("127.0.0.1", port)).ok());
    let line =
        "Jan  5 10:00:00 gate1 sshd[7]: Failed password for root from 198.51.100.7 port 4 ssh2\n";
    let wait_for_events = |count: f64| {
        let analyzed = || cluster.sum(|metrics| value(metrics, "watchfire_events_total"));
        until("the records are analyzed", || (analyzed() == count).then_some(()));
    };
    stream.write_all(line.as_bytes()).unwrap();
    wait_for_events(1.0);
    source.send("suspend");
    let (head, tail) = line.split_at(20);
    write!(stream, "{line}{head}").unwrap();
    source.send("restart");
    stream.write_all(tail.as_bytes()).unwrap();
    wait_for_events(3.0);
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

#[test]
fn nodes_of_an_older_feature_level_are_reached_without_a_session() {
    let world = ThreeNodes::start_at_level(Some(2));
    let actors = |arguments: &str| {
        let mut command = watchfire(world.dir());
        run_ok(
            command.arg("actors").args(arguments.split(' ')).args(["--cluster", "operator.toml"]),
        )
    };
    let inspect =
        |actor: &str| serde_json::from_str::<Value>(&actors(&format!("inspect {actor}"))).unwrap();
    actors("suspend us-1 node/edge/selector");
    assert_eq!(inspect("us-1 node/edge/selector")["status"], "suspended");
    let state = until("the call is counted", || {
        Some(inspect("eu-1 node/cluster/steward")["state"].clone())
            .filter(|it| it["control_calls"] != 0)
    });
    std::fs::write(
        world.dir().join("best.toml"),
        "[[automatic]]\nplaybook = 'best'\nseverity = 'high'",
    )
    .unwrap();
    let refused =
        run(world.dir(), &["respond", "setup", "best.toml", "--cluster", "operator.toml"]);
    assert!(text(&refused.stderr).contains("all members are upgraded"), "{refused:?}");
    assert_eq!((&state["sessions"], &state["remote_calls"]), (&json!([]), &json!(0)));
}
