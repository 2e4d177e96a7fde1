//! Context tables of locations and assets, and logons that they describe.

use crate::support::command::run_line;
use crate::support::logs::{START, sshd};
use crate::support::queries::findings;
use serde_json::{Value, json};
use std::fs;
use std::path::Path;

pub const BERLIN: &str = "192.0.2.7";

pub const TOKYO: &str = "198.51.100.7";

/// An address that the database places somewhere in the United States.
pub const VAGUE: &str = "203.0.113.7";

const NETWORKS: &str = "\u{feff}Network;Name;Zone\r\n10.1.0.0/16;Servers;dmz\r\n\
    10.9.0.0/16;Test bench;lab\r\n10.5.0.0/16;Visitors;guest\r\n";

const HOSTS: &str = "Host Name,IP,Owner,Criticality,Rack\nweb1,10.1.0.5,\"<Lee>, Ann\",High,4\n";
const ACCOUNTS: &str = "account,name,zone\nann,Ann Lee,staff\nrobot,,automation\n";

/// A rule for logons to important hosts, and a filter that exempts guests from it.
const RULES: &str = "\
title: Logon to an important host
id: 0b7f0c56-5a0c-4d0e-8c3d-000000000001
logsource: { product: watchfire, category: authentication }
detection:
  selection: { status: success, asset.destination.criticality: [high, critical] }
  condition: selection
level: high
---
title: Guests
logsource: { product: watchfire, category: authentication }
filter:
  rules: [0b7f0c56-5a0c-4d0e-8c3d-000000000001]
  selection: { asset.source.zone: guest }
  condition: not selection
";

/// Appends a value in the encoding of MaxMind DB. `key` decides the width of an integer.
fn encode(key: &str, value: &Value, out: &mut Vec<u8>) {
    match value {
        Value::String(text) => {
            let len = text.len() as u8;
            out.extend(if len < 29 { vec![0x40 | len] } else { vec![0x40 | 29, len - 29] });
            out.extend(text.bytes());
        }
        Value::Object(members) => {
            out.push(0xe0 | members.len() as u8);
            for (key, member) in members {
                encode("", &json!(key), out);
                encode(key, member, out);
            }
        }
        Value::Array(_) => out.extend([0, 4]),
        _ => {
            let (head, width): (&[u8], usize) = match key {
                "latitude" | "longitude" => (&[0x68], 8),
                "build_epoch" => (&[8, 2], 8),
                "node_count" | "autonomous_system_number" => (&[0xc4], 4),
                _ => (&[0xa2], 2),
            };
            let bits = value.as_u64().unwrap_or_else(|| value.as_f64().unwrap().to_bits());
            out.extend([head, &bits.to_be_bytes()[8 - width..]].concat());
        }
    }
}

/// Returns an IPv4 database with a record for the /24 network of each address.
pub fn database(records: &[(&str, Value)]) -> Vec<u8> {
    #[derive(Clone, Copy)]
    enum Link {
        Empty,
        Node(usize),
        Data(usize),
    }
    let (mut nodes, mut data) = (vec![[Link::Empty; 2]], Vec::new());
    for (address, record) in records {
        let bits = address.parse::<std::net::Ipv4Addr>().unwrap().to_bits();
        let (mut at, bit) = (0, |depth: u32| ((bits >> (31 - depth)) & 1) as usize);
        for depth in 0..23 {
            if let Link::Empty = nodes[at][bit(depth)] {
                nodes[at][bit(depth)] = Link::Node(nodes.len());
                nodes.push([Link::Empty; 2]);
            }
            let Link::Node(next) = nodes[at][bit(depth)] else { unreachable!() };
            at = next;
        }
        nodes[at][bit(23)] = Link::Data(data.len());
        encode("", record, &mut data);
    }
    let number = |link: &Link| match link {
        Link::Empty => nodes.len(),
        Link::Node(index) => *index,
        Link::Data(offset) => nodes.len() + 16 + offset,
    };
    let tree = nodes.iter().flatten().flat_map(|link| (number(link) as u32).to_be_bytes());
    let mut file: Vec<u8> = tree.chain([0; 16]).chain(data).collect();
    file.extend(b"\xab\xcd\xefMaxMind.com");
    let metadata = json!({
        "binary_format_major_version": 2, "binary_format_minor_version": 0, "ip_version": 4,
        "build_epoch": START, "database_type": "Test-City", "description": { "en": "Test" },
        "languages": [], "node_count": nodes.len(), "record_size": 32,
    });
    encode("", &metadata, &mut file);
    file
}

pub fn write_tables(dir: &Path) {
    let place = |country: &str, latitude: f64, longitude: f64, radius: u16| {
        json!({
            "country": { "iso_code": country, "names": { "de": "Land" } },
            "location": { "latitude": latitude, "longitude": longitude, "accuracy_radius": radius },
        })
    };
    let city = database(&[
        (BERLIN, place("DE", 52.5, 13.4, 20)),
        (TOKYO, place("JP", 35.7, 139.7, 50)),
        (VAGUE, place("US", 37.7, -97.8, 1_000)),
    ]);
    let asn = json!({
        "autonomous_system_number": 64_500, "autonomous_system_organization": "Example Net",
    });
    fs::write(dir.join("city"), city).unwrap();
    fs::write(dir.join("asn"), database(&[(TOKYO, asn)])).unwrap();
    for (name, table) in [("networks", NETWORKS), ("hosts", HOSTS), ("accounts", ACCOUNTS)] {
        fs::write(dir.join(name), table).unwrap();
    }
    fs::write(dir.join("rules.yml"), RULES).unwrap();
}

pub fn add_tables(dir: &Path) {
    write_tables(dir);
    for name in ["city", "asn", "networks", "hosts", "accounts"] {
        run_line(dir, &format!("context add {name} {name}"));
    }
}

pub fn logon(secs: i64, user: &str, address: &str) -> String {
    sshd(secs, "web1", &format!("Accepted password for {user} from {address}"))
}

/// Returns the context of ann's logon from Tokyo.
pub fn expected_context() -> Value {
    json!({
        "source.geo.country_iso_code": "JP", "source.geo.location.lat": "35.7",
        "source.geo.location.lon": "139.7", "source.as.number": "64500",
        "source.as.organization.name": "Example Net", "asset.destination.name": "web1",
        "asset.destination.network": "Servers", "asset.destination.owner": "<Lee>, Ann",
        "asset.destination.zone": "dmz", "asset.destination.criticality": "high",
        "asset.user.name": "Ann Lee", "asset.user.zone": "staff",
    })
}

/// Returns the ID of the only finding that matches `query`.
pub fn only_match(dir: &Path, query: &str) -> String {
    let all = findings(dir, &["--search", query]);
    assert_eq!(all.len(), 1, "{query}: {all:?}");
    all[0]["id"].as_str().unwrap().to_owned()
}
