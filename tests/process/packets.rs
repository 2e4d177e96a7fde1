//! Tests that a packet capture reveals a scan, and that its unreadable parts are reported.

use crate::support::command::{output, run, text};
use crate::support::scenarios::packets::{Pcap, add_rule};
use std::fs;

#[test]
fn rules_match_names_and_packet_features_of_a_capture() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    fs::write(dir.join("a.pcap"), Pcap::new(1).bytes).unwrap();
    let rules = [
        ("QueryRule", "dns", "query: queried.example"),
        ("NameRule", "tls", "server_name: server.example"),
        ("UriRule", "http", "uri: /news, status_code: 200"),
        ("PacketRule", "flow", "syn_pkts: 2, pkt_size_max|gt: 80, pkt_gap_max|lt: 0.2"),
    ];
    rules.iter().for_each(|rule| add_rule(dir, rule.0, rule.1, rule.2));
    output(dir, &["detect", "a.pcap", "--no-state", "--rules", "rules", "--out", "found"]);
    let found = fs::read_to_string(dir.join("found")).unwrap();
    for (title, ..) in rules {
        assert!(found.contains(title), "{title}: {found}");
    }
}

#[test]
fn unreadable_parts_of_a_capture_are_reported() {
    let temp = tempfile::tempdir().unwrap();
    let detect = |bytes: &[u8]| {
        fs::write(temp.path().join("a.pcap"), bytes).unwrap();
        let output = run(temp.path(), &["detect", "a.pcap", "--no-state"]);
        let printed = text(&[output.stdout, output.stderr].concat());
        (output.status.success(), printed.split_whitespace().collect::<Vec<_>>().join(" "))
    };
    let mut bytes = Pcap::new(1).bytes;
    let (_, printed) = detect(&bytes[..bytes.len() - 9]);
    assert!(printed.contains("packet capture data is truncated"), "{printed}");
    assert!(printed.contains("10.1.0.66"), "{printed}");
    bytes[20] = 127;
    let (is_success, printed) = detect(&bytes);
    assert!(!is_success && printed.contains("unsupported link type 127"), "{printed}");
}

#[test]
fn packets_without_events_leave_a_capture_complete() {
    let temp = tempfile::tempdir().unwrap();
    let mut bytes = Pcap::new(1).bytes;
    let arp = [&[0xff; 12][..], &[0x08, 0x06], &[0; 28]].concat();
    let length = (arp.len() as u32).to_le_bytes();
    let first_time = bytes[24..32].to_vec();
    bytes.extend([&first_time[..], &length, &length, &arp].concat());
    fs::write(temp.path().join("a.pcap"), bytes).unwrap();

    let output = run(temp.path(), &["detect", "a.pcap", "--no-state"]);

    assert!(output.status.success() && text(&output.stdout).contains("non-IP"), "{output:?}");
}
