//! Tests with the NetFlow that `softflowd` exports from a packet capture.

use crate::support::cluster::Cluster;
use crate::support::command::{json, run_ok};
use crate::support::nodes::NODE_NAMES;
use crate::support::ports::reserve_ports;
use crate::support::queries::{entities, findings, items};
use crate::support::scenarios::packets::{
    Pcap, SCANNED_PORTS, SESSIONS, add_rule, counter, listen, scanners, wait_for,
};
use crate::support::wait::until;
use std::fs;
use std::path::Path;
use std::process::Command;

/// Exports a capture of `network` to a loopback port.
fn export(dir: &Path, network: u8, port: u16, options: &str) {
    fs::write(dir.join("export.pcap"), Pcap::new(network).bytes).unwrap();
    let arguments = format!("-r export.pcap -a -d -p pid -c none -n 127.0.0.1:{port} {options}");
    run_ok(Command::new("softflowd").current_dir(dir).args(arguments.split(' ')));
}

#[test]
fn softflowd_exports_reveal_the_scanner_in_all_versions() {
    testkit::require_program("softflowd");
    let port = reserve_ports();
    let cluster = Cluster::start_with(|nodes| {
        for (node, port) in NODE_NAMES.into_iter().zip(port..) {
            listen(nodes, node, port, "senders = [\"127.0.0.0/8\"]");
        }
    });
    let exports = [(1, 0, "-v 5"), (2, 1, "-v 9"), (3, 2, "-v 10"), (4, 2, "-v 10 -b -A milli")];
    (0..3).for_each(|node| wait_for(&cluster, "received", port + node, "", 0));
    for (network, node, options) in exports {
        export(cluster.dir(), network, port + node, options);
    }
    // The two directions of each connection are one flow.
    for (node, captures) in [(0, 1), (1, 1), (2, 2)] {
        let flows = captures * (SCANNED_PORTS + SESSIONS + 2);
        wait_for(&cluster, "analyzed", port + node, "", flows);
        assert_eq!(counter(&cluster, "received", port + node, ""), Some(flows.into()));
    }
    cluster.settle();
    let found = scanners(cluster.dir(), &[]);
    assert_eq!(entities(&found), ["10.1.0.66", "10.2.0.66", "10.3.0.66", "10.4.0.66"]);
    let listed = json(cluster.dir(), &["findings", "list", "--output", "json"]).to_string();
    assert!(listed.contains("2026-01-05T10:00:"), "{listed}");
    let name = format!("netflow:127.0.0.1:{port}");
    until("the listener is a source", || {
        let sources = cluster.get(1, "/api/v1/sources");
        items(&sources["sources"]).any(|source| source["name"] == *name).then_some(())
    });
}

#[test]
fn sampling_rates_multiply_the_counts() {
    testkit::require_program("softflowd");
    let port = reserve_ports();
    let cluster = Cluster::start_with(|nodes| {
        listen(nodes, "eu-1", port, "senders = [\"127.0.0.1\"]");
        listen(nodes, "eu-1", port + 1, "senders = [\"127.0.0.1\"]\nsampling_rate = 7");
        let selection = "sampling_rate: 7, orig_pkts: 7, orig_ip_bytes: 280, dst_port: 1";
        add_rule(nodes.dir(), "Sampled", "flow", selection);
        nodes.edit_all_configs(|config| {
            config.replace("# rules = [\"rules\"]", "rules = [\"../rules\"]")
        });
    });
    (0..2).for_each(|listener| wait_for(&cluster, "received", port + listener, "", 0));
    let exports = [(1, 0, "-v 5 -s 7"), (2, 0, "-v 9 -s 7"), (3, 0, "-v 10 -s 7"), (4, 1, "-v 9")];
    for (network, listener, options) in exports {
        export(cluster.dir(), network, port + listener, options);
    }
    until("the rule matches in each export", || {
        let mut found = findings(cluster.dir(), &[]);
        found.retain(|finding| finding.to_string().contains("Sampled"));
        (entities(&found) == ["10.1.0.66", "10.2.0.66", "10.3.0.66", "10.4.0.66"]).then_some(())
    });
}
