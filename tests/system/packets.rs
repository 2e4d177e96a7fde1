//! Tests of packet captures and unusable NetFlow datagrams in a cluster.

use crate::support::cluster::Cluster;
use crate::support::command::output;
use crate::support::ports::reserve_ports;
use crate::support::queries::{entities, warnings};
use crate::support::scenarios::packets::{Pcap, listen, scanners, wait_for};
use flate2::Compression;
use flate2::write::GzEncoder;
use serde_json::Value;
use std::fs;
use std::io::Write as _;
use std::net::UdpSocket;

#[test]
fn compressed_capture_gives_the_same_scan_in_detect_and_in_a_cluster() {
    let cluster = Cluster::start();
    let (dir, mut gzip) = (cluster.dir(), GzEncoder::new(Vec::new(), Compression::fast()));
    gzip.write_all(&Pcap::new(1).bytes).unwrap();
    fs::write(dir.join("a.pcap.gz"), gzip.finish().unwrap()).unwrap();
    output(dir, &["detect", "a.pcap.gz"]);
    let alone = scanners(dir, &["--state"]);
    assert_eq!(entities(&alone), ["10.1.0.66"]);
    // The second run must recognize the file.
    for _ in 0..2 {
        cluster.run("send a.pcap.gz");
    }
    let summary = |all: &[Value]| -> Vec<_> {
        all.iter().map(|it| ["entity", "verdicts"].map(|key| it[key].clone())).collect()
    };
    cluster.settle();
    assert_eq!(summary(&scanners(dir, &["--node", "us-1"])), summary(&alone));
}

#[test]
fn unusable_datagrams_are_counted_and_explained() {
    let port = reserve_ports();
    let cluster = Cluster::start_with(|nodes| {
        listen(nodes, "eu-1", port, "senders = [\"127.0.0.1\"]");
        listen(nodes, "eu-1", port + 1, "senders = [\"192.0.2.0/24\"]");
    });
    (0..2).for_each(|listener| wait_for(&cluster, "received", port + listener, "", 0));
    let without_template = [&[0, 10, 0, 24][..], &[0; 12], &[1, 0, 0, 8], &[0; 4]].concat();
    let socket = UdpSocket::bind("127.0.0.1:0").unwrap();
    for (datagram, port) in [(&without_template[..], port), (b"text", port), (b"text", port + 1)] {
        socket.send_to(datagram, ("127.0.0.1", port)).unwrap();
    }
    wait_for(&cluster, "rejected", port, ",reason=\"missing_template\"", 1);
    wait_for(&cluster, "rejected", port, ",reason=\"malformed\"", 1);
    wait_for(&cluster, "errors", port + 1, "", 1);
    let warnings = warnings(cluster.dir());
    for advice in ["send its templates more often", "127.0.0.1, which is not in `senders`"] {
        assert!(warnings.contains(advice), "{warnings}");
    }
}
