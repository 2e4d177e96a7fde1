//! Tests of whole captures, which [`builder`] writes.

mod builder;
mod encapsulation;
mod properties;

use crate::{Capture, Error, Problem};
use builder::{ACK, Endpoints, FIN, Frames, RST, SYN, client_hello, dns_query, pcap, pcapng};
use serde_json::{Value, json};

const WEB: Endpoints = Endpoints { client: ([10, 0, 0, 1], 40_000), server: ([192, 0, 2, 1], 80) };
const DNS: Endpoints = Endpoints { client: ([10, 0, 0, 1], 40_000), server: ([10, 0, 0, 2], 53) };

struct Converted {
    records: Vec<Value>,
    problems: Vec<(Problem, u64)>,
    error: Option<Error>,
}

fn parse(text: &[u8]) -> Vec<Value> {
    str::from_utf8(text).unwrap().lines().map(|line| serde_json::from_str(line).unwrap()).collect()
}

fn convert(bytes: &[u8]) -> Converted {
    let (mut capture, mut text) = (Capture::new(bytes), Vec::new());
    let error = loop {
        let before = text.len();
        let error = capture.read_lines(&mut text).err();
        if text.len() == before {
            break error;
        }
    };
    Converted { records: parse(&text), problems: capture.take_problems().collect(), error }
}

/// Returns the records of the log `path` for frames that are a tenth of a second apart.
fn records(path: &str, frames: impl IntoIterator<Item = Vec<u8>>) -> Vec<Value> {
    let frames: Frames = (0..).step_by(100_000).zip(frames).collect();
    let records = convert(&pcap(1, &frames)).records;
    records.into_iter().filter(|record| record["_path"] == path).collect()
}

fn assert_fields(record: &Value, expected: &Value) {
    for (name, value) in expected.as_object().unwrap() {
        assert_eq!(&record[name], value, "{name} in {record}");
    }
}

/// Returns a complete HTTP connection, a TLS hello and a DNS query.
fn sample() -> Frames {
    let tls = Endpoints { server: (WEB.server.0, 443), ..WEB };
    let frames = [
        WEB.tcp(0, SYN, 99, b""),
        WEB.tcp(1, SYN | ACK, 499, b""),
        WEB.tcp(0, ACK, 100, b""),
        WEB.tcp(0, ACK, 100, b"GET /a b HTTP/1.1\r\nHo"),
        WEB.tcp(0, ACK, 100, b"GET /a b HTTP/1.1\r\nHo"),
        WEB.tcp(0, ACK, 121, b"st: a.example:80\r\nUser-Agent: \"x\"\r\n\r\n"),
        WEB.tcp(1, ACK, 500, b"HTTP/1.1 404 No\r\nContent-Length: 0\r\n\r\n"),
        WEB.tcp(0, FIN | ACK, 158, b""),
        WEB.tcp(1, FIN | ACK, 538, b""),
        tls.tcp(0, ACK, 1, &client_hello("b.example")),
        DNS.udp(0, &dns_query(7, "c.example")),
    ];
    (0..).step_by(500_000).zip(frames).collect()
}

#[test]
fn complete_connection_has_counts_and_packet_features() {
    let records = convert(&pcap(1, &sample())).records;
    let expected = json!({
        "_path": "conn", "ts": 1_700_000_000.0, "id.orig_h": "10.0.0.1", "id.resp_p": 80,
        "service": "http", "conn_state": "SF", "history": "ShADTdFf", "duration": 4.0,
        "orig_bytes": 58, "resp_bytes": 38, "orig_pkts": 6, "resp_pkts": 3, "orig_ip_bytes": 319,
        "syn_pkts": 2, "fin_pkts": 2, "rst_pkts": 0, "pkt_size_min": 40.0, "pkt_size_max": 78.0,
        "pkt_size_mean": 53.0, "pkt_gap_mean": 0.5, "pkt_gap_std": 0.0,
    });
    assert_fields(&records[0], &expected);
    let expected = json!({
        "_path": "http", "method": "GET", "uri": "/a b", "host": "a.example", "user_agent": "\"x\"",
        "status_code": 404, "uid": records[0]["uid"],
    });
    assert_fields(&records[1], &expected);
}

#[test]
fn tcp_flags_determine_the_state() {
    let (open, accept) = ((0, SYN), (1, SYN | ACK));
    for (packets, state, history) in [
        (&[open, open][..], "S0", "S"),
        (&[open, (1, RST | ACK)], "REJ", "Sr"),
        (&[open, (0, RST)], "RSTOS0", "SR"),
        (&[open, accept, (0, RST)], "RSTO", "ShR"),
        (&[open, accept, (0, ACK), (1, RST)], "RSTR", "ShAr"),
        (&[open, accept, (0, ACK)], "S1", "ShA"),
        (&[open, accept, (0, FIN | ACK)], "S2", "ShF"),
        (&[open, accept, (1, FIN | ACK)], "S3", "Shf"),
        (&[(0, FIN)], "SH", "F"),
        (&[(0, ACK)], "OTH", "A"),
        (&[accept], "OTH", "^h"),
        (&[(1, ACK), (0, ACK)], "OTH", "^aA"),
    ] {
        let flows = records("conn", packets.iter().map(|it| WEB.tcp(it.0, it.1, 5, b"")));
        assert_eq!(flows.len(), 1, "{history}");
        assert_fields(
            &flows[0],
            &json!({ "conn_state": state, "history": history, "id.resp_p": 80 }),
        );
    }
}

#[test]
fn reused_ports_start_a_new_flow() {
    let attempt = [WEB.tcp(0, SYN, 5, b""), WEB.tcp(1, RST | ACK, 0, b"")];
    assert_eq!(records("conn", [attempt.clone(), attempt].concat()).len(), 2);
}

#[test]
fn dns_responses_are_matched_by_id() {
    let mut answered = dns_query(2, "Two.example");
    (answered[2], answered[7]) = (0x80, 2);
    answered.extend(b"\xc0\x0c\0\x05\0\x01\0\0\0\0\0\x04\x01c\xc0\x10");
    answered.extend(b"\xc0\x0c\0\x01\0\x01\0\0\0\0\0\x04\xc0\0\x02\x09");
    let mut missing = dns_query(1, "one.example");
    (missing[2], missing[3]) = (0x80, 3);
    let queries = [(1, "one.example"), (2, "Two.example"), (3, "three.example")];
    let queries = queries.map(|(id, name)| DNS.udp(0, &dns_query(id, name)));
    let found =
        records("dns", queries.into_iter().chain([answered, missing].map(|it| DNS.udp(1, &it))));
    assert_fields(&found[0], &json!({ "query": "one.example", "rcode_name": "NXDOMAIN" }));
    let answers = ["c.example", "192.0.2.9"];
    assert_fields(&found[1], &json!({ "query": "two.example", "answers": answers, "rtt": 0.2 }));
    assert_fields(&found[2], &json!({ "qtype_name": "A", "rcode_name": null }));
}

#[test]
fn server_name_is_read_across_segments() {
    let hello = client_hello("b.example");
    let frames = [WEB.tcp(0, ACK, 0, &hello[..30]), WEB.tcp(0, ACK, 30, &hello[30..])];
    assert_fields(&records("ssl", frames)[0], &json!({ "server_name": "b.example" }));
}

#[test]
fn later_fragments_count_for_their_flow() {
    let (mut first, mut second) = (DNS.udp(1, &[0; 16]), DNS.udp(1, &[0; 16]));
    first[20] = 0x20;
    (second[21], second[34]) = (3, 0xff);
    let expected = json!({ "id.orig_p": 53, "orig_pkts": 2, "orig_bytes": 40, "conn_state": "S0" });
    assert_fields(&records("conn", [first, second])[0], &expected);
}

#[test]
fn ipv6_ping_in_a_vlan_is_one_flow() {
    let ping = |kind: u8, src: u8, dst: u8| {
        let address = |last: u8| [&[0xfd; 1][..], &[0; 14], &[last]].concat();
        let headers = b"\x81\0\0\x07\x86\xdd\x60\0\0\0\0\x08\x3a\x40";
        [&[0; 12][..], headers, &address(src), &address(dst), &[kind], &[0; 7]].concat()
    };
    let expected =
        json!({ "proto": "icmp", "id.orig_h": "fd00::1", "id.orig_p": 128, "resp_pkts": 1 });
    assert_fields(&records("conn", [ping(128, 1, 2), ping(129, 2, 1)])[0], &expected);
}

#[test]
fn snapshot_length_does_not_change_counts() {
    let frames = sample().into_iter().map(|(_, frame)| frame[..frame.len().min(54)].to_vec());
    assert_fields(&records("conn", frames)[0], &json!({ "orig_bytes": 58, "orig_ip_bytes": 319 }));
}

#[test]
fn file_formats_and_link_types_give_the_same_records() {
    let expected = convert(&pcap(1, &sample())).records;
    assert_eq!(expected.len(), 6);
    for is_big_endian in [false, true] {
        assert_eq!(convert(&pcapng(is_big_endian, &sample())).records, expected);
    }
    let cooked = [&[0; 14][..], b"\x08\0"].concat();
    let cooked2 = [b"\x08\0", &[0; 18][..]].concat();
    for (link_type, header) in [(101, vec![]), (0, vec![2, 0, 0, 0]), (113, cooked), (276, cooked2)]
    {
        let relink = |(time, frame): (u64, Vec<u8>)| (time, [&header, &frame[14..]].concat());
        let frames: Frames = sample().into_iter().map(relink).collect();
        assert_eq!(convert(&pcap(link_type, &frames)).records, expected, "{link_type}");
    }
}

#[test]
fn skipped_packets_are_counted() {
    assert_eq!(convert(&pcap(127, &sample())).problems, [(Problem::LinkType(127), 11)]);
    let frames = vec![(0, vec![0x99; 60]), (0, WEB.tcp(0, SYN, 0, b"")[..40].to_vec())];
    assert_eq!(convert(&pcap(1, &frames)).problems, [(Problem::NotIp, 1), (Problem::Malformed, 1)]);
}

#[test]
fn truncated_file_yields_its_flows_before_the_error() {
    for file in [pcap(1, &sample()), pcapng(false, &sample())] {
        let converted = convert(&file[..file.len() - 5]);
        assert!(matches!(converted.error, Some(Error::Truncated)));
        assert_eq!(converted.records.len(), 4);
    }
}

#[test]
fn records_are_ordered_by_start_despite_different_timeouts() {
    let frame = |n: u16| {
        let endpoints = Endpoints { client: (WEB.client.0, 2_000 + n), ..WEB };
        (u64::from(n) * 7_000_000, endpoints.tcp(0, [ACK, SYN][usize::from(n % 2)], 0, b""))
    };
    let records = convert(&pcap(1, &(0..500).map(frame).collect())).records;
    assert_eq!(records.len(), 500);
    assert!(records.is_sorted_by_key(|record| record["id.orig_p"].as_u64()));
}

#[test]
fn windows_program_is_recognized_whatever_its_content_type() {
    let request = b"GET /a.png HTTP/1.1\r\nHost: a.example\r\n\r\n";
    let response = b"HTTP/1.1 200 OK\r\nContent-Type: image/png\r\n\r\nMZ\x90";
    let frames = [
        WEB.tcp(0, SYN, 0, b""),
        WEB.tcp(1, SYN | ACK, 0, b""),
        WEB.tcp(0, ACK, 1, request),
        WEB.tcp(1, ACK, 1, response),
    ];
    let records = convert(&pcap(1, &(0..).zip(frames).collect::<Vec<_>>())).records;

    let http = records.iter().find(|record| record["_path"] == "http").unwrap();
    assert_eq!(http["resp_mime_types"], "application/x-dosexec");
}
