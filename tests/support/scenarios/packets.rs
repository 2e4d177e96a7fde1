//! A packet capture with a scan, and NetFlow listeners.

use crate::support::cluster::Cluster;
use crate::support::http::value;
use crate::support::nodes::NodeProcesses;
use crate::support::queries::findings;
use crate::support::wait::until;
use serde_json::Value;
use std::fs;
use std::path::Path;

/// 2026-01-05 10:00 UTC.
const START: u32 = 1_767_607_200;

pub const SCANNED_PORTS: u16 = 80;

pub const SESSIONS: u16 = 40;

const FIN: u8 = 1;
const SYN: u8 = 2;
const RST: u8 = 4;
const ACK: u8 = 16;

/// A host of a [`Pcap`], and its port.
type Endpoint = (u8, u16);

/// A capture of the network `10.N.0.0/24`, with ten packets a second.
pub struct Pcap {
    pub network: u8,
    pub packets: u32,
    pub bytes: Vec<u8>,
}

impl Pcap {
    /// Host 66 scans host 5, and host 20 uses a web server and a name server.
    pub fn new(network: u8) -> Self {
        let bytes = [0xa1b2_c3d4, 0x4_0002, 0, 0, 65_535, 1].map(u32::to_le_bytes).concat();
        let mut pcap = Self { network, packets: 0, bytes };
        for port in 1..=SCANNED_PORTS {
            pcap.tcp((66, 50_000), (5, port), SYN, b"");
            pcap.tcp((5, port), (66, 50_000), RST | ACK, b"");
        }
        for port in 40_000..40_000 + SESSIONS {
            let (client, server) = ((20, port), (8, 80));
            pcap.tcp(client, server, SYN, b"");
            pcap.tcp(server, client, SYN | ACK, b"");
            pcap.tcp(client, server, ACK, b"GET /news HTTP/1.1\r\nHost: web.example\r\n\r\n");
            pcap.tcp(server, client, FIN | ACK, b"HTTP/1.1 200 OK\r\n\r\n");
            pcap.tcp(client, server, FIN | ACK, b"");
        }
        let query = b"\0\x29\0\0\0\x07\x01\0\0\x01\0\0\0\0\0\0\x07queried\x07example\0\0\x01\0\x01";
        pcap.add(17, (20, 50_000), (9, 53), query);
        let name = b"\0\x17\0\0\0\x13\0\x11\0\0\x0eserver.example";
        let head = b"\x16\x03\x01\0\x46\x01\0\0\x42\x03\x03";
        let hello = [&head[..], &[7; 32], b"\0\0\x02\x13\x01\x01\0", name].concat();
        pcap.tcp((20, 50_000), (8, 443), ACK, &hello);
        pcap
    }

    pub fn tcp(&mut self, src: Endpoint, dst: Endpoint, flags: u8, data: &[u8]) {
        let sequence = u8::from(flags & SYN == 0);
        let header = [0, 0, 0, sequence, 0, 0, 0, 1, 0x50, flags, 1, 0, 0, 0, 0, 0];
        self.add(6, src, dst, &[&header, data].concat());
    }

    /// Adds a packet in which `rest` follows the ports.
    pub fn add(&mut self, protocol: u8, src: Endpoint, dst: Endpoint, rest: &[u8]) {
        let mut frame = [&[0; 12][..], b"\x08\0\x45\0"].concat();
        frame.extend((24 + rest.len() as u16).to_be_bytes());
        frame.extend([0, 0, 0, 0, 64, protocol, 0, 0]);
        frame.extend([10, self.network, 0, src.0, 10, self.network, 0, dst.0]);
        frame.extend([&src.1.to_be_bytes(), &dst.1.to_be_bytes(), rest].concat());
        let (tenths, length) = (self.packets, frame.len() as u32);
        let header = [START + tenths / 10, tenths % 10 * 100_000, length, length];
        self.bytes.extend(header.map(u32::to_le_bytes).concat());
        self.bytes.extend(frame);
        self.packets += 1;
    }
}

/// Writes a rule of high severity into the directory `rules`.
pub fn add_rule(dir: &Path, title: &str, category: &str, selection: &str) {
    let rule = format!(
        "title: {title}\nlevel: high\n\
         logsource: {{product: watchfire, category: {category}}}\n\
         detection:\n  selection: {{{selection}}}\n  condition: selection\n"
    );
    fs::create_dir_all(dir.join("rules")).unwrap();
    fs::write(dir.join(format!("rules/{title}.yml")), rule).unwrap();
}

pub fn scanners(dir: &Path, source: &[&str]) -> Vec<Value> {
    let all = findings(dir, source).into_iter();
    all.filter(|finding| finding["class"] == "scan").collect()
}

/// Returns a counter of the listener at `port`. `labels` follow that of the source.
pub fn counter(cluster: &Cluster, name: &str, port: u16, labels: &str) -> Option<f64> {
    let source = format!("source=\"netflow:127.0.0.1:{port}\"");
    let series = format!("watchfire_ingest_{name}_total{{{source}{labels}}}");
    (0..3).find_map(|node| value(&cluster.get_text(node, "/metrics")?.1, &series))
}

/// Adds a listener to a node's configuration.
pub fn listen(nodes: &NodeProcesses, node: &str, port: u16, settings: &str) {
    nodes.configure(node, &format!("[[netflow]]\nlisten = \"127.0.0.1:{port}\"\n{settings}\n"));
}

pub fn wait_for(cluster: &Cluster, name: &str, port: u16, labels: &str, expected: u16) {
    let description = format!("{name}{labels} is {expected} at port {port}");
    until(&description, || {
        counter(cluster, name, port, labels).filter(|n| *n == f64::from(expected))
    });
}
