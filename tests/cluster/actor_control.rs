//! Tests that any node inspects and controls the actors of the others.

use crate::os::TcpStream;
use crate::os::thread;
use crate::os::thread::{JoinHandle, sleep};
use crate::support::cluster::Cluster;
use crate::support::http::{http_request, value};
use crate::support::logs::log_cleared;
use crate::support::mock::MockService;
use crate::support::nodes::NODE_NAMES;
use crate::support::ports::reserve_ports;
use crate::support::queries::{items, key, leader};
use crate::support::scenarios::actor_control::{RemoteActor, actors};
use crate::support::wait::until;
use pipeline::supervision_tree::is_restartable;
use serde_json::json;
use std::collections::BTreeMap;
use std::io::Write as _;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::SeqCst;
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
        let sender = thread::spawn(move || {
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
    cluster.exits_with(5, "respond run check");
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
    let actor = |(path, node): (&'_ String, &u16)| (path.clone(), *node);
    // Killing a node or a supervisor moves or replaces its members, so those go first.
    let mut paths: Vec<_> = paths.iter().map(actor).collect();
    paths.sort_by_key(|(path, _)| {
        (!kinds.iter().any(|it| path.contains(it)), !is_restartable(path))
    });
    let all = paths.iter().map(|(path, node)| RemoteActor { cluster: &cluster, node: *node, path });
    let all: Vec<_> = all.collect();
    all.iter().for_each(RemoteActor::assert_shown_in_console);
    for actor in &all {
        actor.suspend_and_resume();
        actor.kill();
    }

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
