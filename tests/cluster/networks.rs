//! Tests of internal networks, ping sweeps and beacons in a cluster.

use crate::support::cluster::Cluster;
use crate::support::command::{run, text};
use crate::support::scenarios::networks::{pings, proxied_beacon, spread};

#[test]
fn cluster_applies_its_internal_networks() {
    let cluster = Cluster::start();
    assert_eq!(cluster.run("cluster networks"), "no public networks are internal\n");
    assert_eq!(cluster.run("cluster networks 192.0.2.9/24"), "192.0.2.0/24\n");
    std::fs::write(cluster.dir().join("conn.json"), spread("192.0.2", None)).unwrap();
    assert_eq!(cluster.run("cluster networks"), "192.0.2.0/24\n");
    cluster.settle();
    cluster.run("send conn.json");
    cluster.settle();
    assert!(cluster.run("findings list --output json").contains("lateral_movement"));
    let refused = run(cluster.dir(), &["cluster", "flag", "internal-networks", "192.0.2/24"]);
    assert!(text(&refused.stderr).contains("is not a network such as"), "{refused:?}");
    assert_eq!(cluster.run("cluster networks --clear"), "no public networks are internal\n");
}

#[test]
fn cluster_reports_a_ping_sweep_and_a_proxied_beacon() {
    let cluster = Cluster::start();
    for (file, log, rule) in [
        ("conn.json", pings(100, 0.1, |_| false), "Fast host sweep"),
        ("http.json", proxied_beacon(), "C2 beaconing to one server name over HTTP"),
    ] {
        std::fs::write(cluster.dir().join(file), log).unwrap();
        cluster.run(&format!("send {file} --source {}", file.trim_end_matches(".json")));
        cluster.settle();
        assert!(cluster.run("findings list --output json").contains(rule), "{rule}");
    }
}
