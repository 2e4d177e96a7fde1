//! Tests of a node's memory budget.

use crate::os::up::processes;
use crate::support::cluster::Cluster;
use crate::support::conn::{Conn, HEADER};
use crate::support::http::{API_PORT_OFFSET, loss_count};
use crate::support::nodes::{Layout, NODE_NAMES};
use crate::support::queries::key;
use crate::support::scenarios::archive_storage::guesses;
use crate::support::scenarios::ingest::{LOGS, post};
use crate::support::three_nodes::ThreeNodes;
use crate::support::wait::until;
use flate2::Compression;
use flate2::write::GzEncoder;
use std::fmt::Write as _;
use std::io::Write as _;
use std::net::TcpStream;

/// Returns a log with one connection from each of `count` addresses, half of them internal.
fn many_sources(count: u32) -> String {
    let mut log = HEADER.to_owned();
    for n in 0..count {
        let ([_, a, b, c], first) = (n.to_be_bytes(), if n % 2 == 0 { 10 } else { 61 });
        let (time, server) = (1_767_500_000.0 + f64::from(n) / 50.0, n % 250 + 1);
        let ends = format!("{first}.{}.{b}.{c}\t40000\t10.0.1.{server}\t443", a + 100);
        writeln!(log, "{time:.6}\tM{n}\t{ends}\ttcp\tssl\t0.5\t400\t900\tSF\t9\t760\t9\t1260")
            .unwrap();
    }
    log
}

fn start_with_budget(mebibytes: u32) -> Cluster {
    Cluster::start_with(|nodes| {
        nodes.edit_all_configs(|config| format!("memory_mb = {mebibytes}\n{config}"))
    })
}

/// Sends `count` addresses and then a port scan. Returns the highest peak memory of a node in MiB.
fn peak_memory_after(cluster: &Cluster, count: u32) -> u32 {
    std::fs::write(cluster.dir().join("many.log"), many_sources(count)).unwrap();
    std::fs::write(cluster.dir().join("scan.log"), Conn::log(1, 0.1, true, 2_500)).unwrap();
    cluster.run("send many.log --quiet");
    assert!(evictions(cluster) > 0.0);
    cluster.run("send scan.log --quiet");
    cluster.settle();
    assert!(cluster.run("findings list").contains("10.0.9.66"));
    NODE_NAMES.iter().flat_map(|name| processes(cluster.dir(), name)).map(peak_mib).max().unwrap()
}

fn peak_mib(process: u32) -> u32 {
    let status = std::fs::read_to_string(format!("/proc/{process}/status")).unwrap();
    let line = status.lines().find_map(|line| line.strip_prefix("VmHWM:")).unwrap();
    line.trim().trim_end_matches(" kB").parse::<u32>().unwrap() / 1_024
}

fn evictions(cluster: &Cluster) -> f64 {
    cluster.sum(|metrics| loss_count(metrics, "entity_state_evicted"))
}

#[test]
fn small_budget_evicts_entities_and_still_detects() {
    let cluster = Cluster::start();
    std::fs::write(cluster.dir().join("first.log"), many_sources(6_000)).unwrap();
    cluster.run("send first.log --quiet");
    assert_eq!(evictions(&cluster), 0.0, "the default budget has room");
    drop(cluster);

    let peak = peak_memory_after(&start_with_budget(320), 12_000);
    assert!(peak <= 320, "{peak} MiB");
}

#[test]
fn waiting_requests_stay_within_the_budget_and_leave_room_for_another_tenant() {
    let cluster = Cluster::start_in(Layout::one_region(1), |nodes| {
        nodes.edit_all_configs(|config| format!("memory_mb = 320\n{config}"));
    });
    cluster.run("tenants add quiet");
    cluster.settle();
    let quiet = cluster.run("--tenant quiet access key shipper --role shipper");
    let quiet = format!("Authorization: Bearer {}\r\n", quiet.lines().next().unwrap());
    let busy = [cluster.auth.clone(), key(cluster.dir(), "shipper")];

    // Each batch has 1.7 MiB, and fits into the socket's buffer once it is compressed.
    let mut batch = GzEncoder::new(Vec::new(), Compression::default());
    batch.write_all(guesses(0, 17_000).as_bytes()).unwrap();
    let batch = batch.finish().unwrap();
    let send = |auth: &String| {
        let mut stream = TcpStream::connect(("127.0.0.1", cluster.port + API_PORT_OFFSET)).unwrap();
        let length = batch.len();
        let head = format!("POST {LOGS} HTTP/1.1\r\nHost: node\r\nContent-Length: {length}");
        write!(stream, "{head}\r\n{auth}\r\n\r\n").unwrap();
        stream.write_all(&batch).unwrap();
        stream
    };
    cluster.run("actors suspend eu-1 node/dealer");
    let _waiting: Vec<TcpStream> = busy.iter().cycle().take(100).map(send).collect();

    for secs in 0..20 {
        let response = post(cluster.port, LOGS, &quiet, guesses(secs, 1).as_bytes());
        assert_eq!(response.unwrap().0, 200);
    }
    let peak = processes(cluster.dir(), "eu-1").into_iter().map(peak_mib).max().unwrap();
    assert!(peak <= 320, "{peak} MiB");
}

#[test]
fn node_warns_when_it_exceeds_its_budget() {
    let mut nodes = ThreeNodes::start();
    nodes.stop("us-1");
    let path = nodes.dir().join("us-1.toml");
    let config = std::fs::read_to_string(&path).unwrap();
    std::fs::write(&path, format!("memory_mb = 320\n{config}")).unwrap();
    let mut command = nodes.command("us-1");
    command.arg("-v").env("BALLAST", "330");
    nodes.spawn("us-1", command);
    nodes.wait_ready("us-1");
    let warns = |name: &str| nodes.status()[name]["warnings"].to_string().contains("budget of 320");
    until("the node warns", || warns("us-1").then_some(()));
    assert!(!warns("eu-1"));
    assert!(nodes.output("us-1").contains("lowered `archive.seal_mb`"));
}

#[test]
#[ignore = "takes minutes"]
fn budget_holds_for_a_million_addresses() {
    let peak = peak_memory_after(&start_with_budget(512), 1_100_000);
    assert!(peak <= 512, "{peak} MiB");
}
