//! Tests that traffic gives the same records behind link-layer headers and inside tunnels.

use super::builder::{Endpoints, Frames, pcap};
use super::{DNS, convert, records, sample};
use crate::Problem;

const MIRROR: [u8; 4] = [10, 9, 0, 1];
const SENSOR: [u8; 4] = [10, 9, 0, 2];

type Wrap = fn(&[u8]) -> Vec<u8>;

fn ethernet(header: &[u8], payload: &[u8]) -> Vec<u8> {
    [&[0; 12], header, payload].concat()
}

fn ip(protocol: u8, header: &[u8], payload: &[u8]) -> Vec<u8> {
    let length = (20 + header.len() + payload.len()) as u16;
    let fields = [0, 0, 0, 0, 64, protocol, 0, 0];
    let packet = [&length.to_be_bytes()[..], &fields, &MIRROR, &SENSOR, header, payload].concat();
    ethernet(b"\x08\0\x45\0", &packet)
}

fn udp(port: u16, header: &[u8], payload: &[u8]) -> Vec<u8> {
    let ends = Endpoints { client: (MIRROR, 50_000), server: (SENSOR, port) };
    ends.udp(0, &[header, payload].concat())
}

fn vxlan(frame: &[u8]) -> Vec<u8> {
    udp(4_789, &[8, 0, 0, 0, 0, 0, 1, 0], frame)
}

fn erspan_3(flag: u8, subheader: &[u8], frame: &[u8]) -> Vec<u8> {
    ip(47, &[b"\x10\0\x22\xeb", &[0; 15][..], &[flag], subheader].concat(), frame)
}

fn wrapped(wrap: Wrap) -> Frames {
    sample().into_iter().map(|(time, frame)| (time, wrap(&frame))).collect()
}

#[test]
fn encapsulated_traffic_gives_the_same_records() {
    let wrappers: [(&str, Wrap); 15] = [
        ("VXLAN", vxlan),
        ("Geneve", |frame| udp(6_081, b"\x01\0\x65\x58\0\0\x01\0opt.", frame)),
        ("Geneve with IP", |frame| udp(6_081, b"\0\0\x08\0\0\0\x01\0", &frame[14..])),
        ("GRE", |frame| ip(47, b"\0\0\x08\0", &frame[14..])),
        ("GRE with a key", |frame| ip(47, b"\x20\0\x65\x58key.", frame)),
        ("ERSPAN I", |frame| ip(47, b"\0\0\x88\xbe", frame)),
        ("ERSPAN II", |frame| ip(47, b"\x10\0\x88\xbeseq.\x10header.", frame)),
        ("ERSPAN III", |frame| erspan_3(0, &[], frame)),
        ("ERSPAN III with a subheader", |frame| erspan_3(1, &[7; 8], frame)),
        ("IP in IP", |frame| ip(4, &[], &frame[14..])),
        ("nested tunnels", |frame| vxlan(&vxlan(frame))),
        ("MPLS", |frame| ethernet(b"\x88\x47\0\x10\0\x40\0\x20\x01\x40", &frame[14..])),
        ("pseudowire", |frame| ethernet(b"\x88\x47\0\x20\x01\x40\0\0\0\0", frame)),
        ("PPPoE", |frame| ethernet(b"\x81\0\0\x07\x88\x64\x11\0\0\x01\0\0\0\x21", &frame[14..])),
        ("SNAP", |frame| ethernet(b"\x01\0\xaa\xaa\x03\0\0\0", &frame[12..])),
    ];
    let expected = convert(&pcap(1, &sample())).records;

    for (name, wrap) in wrappers {
        let converted = convert(&pcap(1, &wrapped(wrap)));
        assert_eq!(converted.records, expected, "{name}");
        assert_eq!(converted.problems, [], "{name}");
    }
}

#[test]
fn nflog_is_read_in_either_byte_order() {
    fn message(frame: &[u8], write: fn(u16) -> [u8; 2]) -> Vec<u8> {
        let packet = &frame[14..];
        let prefix = [&write(6)[..], &write(10), b"a\0\0\0"].concat();
        [&[2, 0, 0, 0][..], &prefix, &write(4 + packet.len() as u16), &write(9), packet].concat()
    }
    let little: Wrap = |frame| message(frame, u16::to_le_bytes);
    let big: Wrap = |frame| message(frame, u16::to_be_bytes);

    for wrap in [little, big] {
        assert_eq!(
            convert(&pcap(239, &wrapped(wrap))).records,
            convert(&pcap(1, &sample())).records
        );
    }
}

#[test]
fn tunnel_to_the_internet_remains_a_flow() {
    let ends = Endpoints { client: (MIRROR, 50_000), server: ([203, 0, 113, 9], 4_789) };
    let disguised = ends.udp(0, &[&[8; 8], &DNS.udp(0, b"stolen")[..]].concat());

    let flows = records("conn", [disguised]);

    assert_eq!(flows.len(), 2);
    assert!(flows.iter().any(|flow| flow["id.resp_h"] == "203.0.113.9"), "{flows:?}");
}

#[test]
fn other_datagram_on_a_tunnel_port_remains_a_flow() {
    let flows = records("conn", [udp(4_789, &[0xff; 40], &[])]);

    assert_eq!(flows[0]["id.resp_p"], 4_789);
}

#[test]
fn tunnel_that_cannot_be_opened_is_counted() {
    let pptp = ip(47, b"\x30\x01\x88\x0b", &[0; 20]);

    let converted = convert(&pcap(1, &vec![(0, pptp)]));

    assert_eq!(converted.problems, [(Problem::Tunnel, 1)]);
    assert_eq!(converted.records.len(), 1);
}
