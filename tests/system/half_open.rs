//! Tests a node's peer listener against thousands of unauthenticated connections that send nothing,
//! garbage or half a handshake.

use crate::support::command::run_ok;
use crate::support::three_nodes::ThreeNodes;
use crate::support::wait::until;
use serde_json::Value;
use std::io::Write as _;
use std::net::{SocketAddr, TcpStream};
use std::process::Command;
use std::time::Duration;

/// Number of simultaneous unauthenticated connections.
const CONNECTIONS: usize = 3_000;

/// Allowed growth of the node's memory in KiB: 256 handshakes of a few tens of KiB each, plus
/// allocator overhead.
const MAX_GROWTH_KIB: u64 = 64 << 10;

/// A truncated TLS 1.3 first flight: a handshake record with a ClientHello that is shorter than its
/// announced length.
const HALF_HELLO: [u8; 48] = {
    let mut hello = [0x5a; 48];
    let head = [0x16, 3, 1, 0, 0x80, 1, 0, 0, 0x7c, 3, 3];
    let mut at = 0;
    while at < head.len() {
        hello[at] = head[at];
        at += 1;
    }
    hello
};

/// Raises this process's open file limit to `files`.
fn raise_file_limit(files: usize) {
    let own = std::process::id().to_string();
    let limit = format!("--nofile={files}:{files}");
    run_ok(Command::new("prlimit").args(["--pid", &own, &limit]));
}

/// Returns the resident memory of a process in KiB.
fn resident_kib(process: u32) -> u64 {
    let status = std::fs::read_to_string(format!("/proc/{process}/status")).unwrap();
    let line = status.lines().find(|l| l.starts_with("VmRSS:")).unwrap();
    line.split_whitespace().nth(1).unwrap().parse().unwrap()
}

#[test]
fn half_open_flood_has_bounded_memory_and_spares_members() {
    // Start the nodes before raising the file limit, so that they run with the original one.
    let mut world = ThreeNodes::start();
    world.commit_flag("before");
    raise_file_limit(CONNECTIONS + 2_000);
    let name = "eu-1";
    let member = |world: &ThreeNodes| world.status()[name].clone();
    let before = member(&world);
    let address: SocketAddr = before["address"].as_str().unwrap().parse().unwrap();
    let process = world.nodes[name].id();
    let rss = resident_kib(process);
    let mut peak = rss;
    let mut connections = Vec::with_capacity(CONNECTIONS);
    while connections.len() < CONNECTIONS {
        for n in 0..500 {
            let connected = TcpStream::connect_timeout(&address, Duration::from_secs(10));
            let mut stream = connected.expect("the listener accepts connections");
            // The write fails if the node has already evicted this connection.
            let _evicted = match n % 3 {
                0 => Ok(()),
                1 => stream.write_all(&[0xa5; 600]),
                _ => stream.write_all(&HALF_HELLO),
            };
            connections.push(stream);
        }
        peak = peak.max(resident_kib(process));
        // The cluster keeps committing in the meantime.
        if connections.len() % 1_000 == 0 {
            world.commit_flag(&format!("with-{}", connections.len()));
        }
    }
    let after = until("all unauthenticated connections are refused", || {
        let now = member(&world);
        let refused = |s: &Value| s["connections"]["refused"].as_u64();
        let connections = refused(&now)? - refused(&before)?;
        // The last connections are counted only when their handshake times out.
        (connections >= CONNECTIONS as u64).then_some(now)
    });
    peak = peak.max(resident_kib(process));
    let grown = peak - rss;
    eprintln!("{CONNECTIONS} connections: RSS {rss} KiB, peak {peak} KiB (+{grown})");
    assert!(grown < MAX_GROWTH_KIB, "{grown} KiB");
    assert_eq!(after["members"], before["members"]);
    assert_eq!(after["voters"], before["voters"]);
    drop(connections);
    world.assert_converged();
}
