//! Tests internal networks, and the scans and beacons that connection states alone do not show.

use crate::support::command::{json, run, run_line, text};
use crate::support::queries::items;
use crate::support::scenarios::networks::{log, pings, proxied_beacon, requests, spread};
use serde_json::{Value, json};

/// Returns the titles of the incidents.
fn detect(log: &str, options: &[&str]) -> Vec<String> {
    let temp = tempfile::tempdir().unwrap();
    std::fs::write(temp.path().join("zeek.json"), log).unwrap();
    let report = json(
        temp.path(),
        &[&["detect", "zeek.json", "--no-state", "--output=json"], options].concat(),
    );
    items(&report["incidents"]).map(|it| it["title"].as_str().unwrap().to_owned()).collect()
}

#[test]
fn public_addresses_are_internal_if_listed_or_marked() {
    let title = ["Host 192.0.2.200: Lateral movement: remote administration of 30 or more hosts"];
    assert_eq!(detect(&spread("192.0.2", None), &[]), [""; 0]);
    assert_eq!(detect(&spread("192.0.2", None), &["--internal-networks", "192.0.2.0/24"]), title);
    assert_eq!(detect(&spread("192.0.2", Some(true)), &[]), title);
    assert!(detect(&spread("100.64.0", None), &[])[0].contains("Lateral movement"));
    let temp = tempfile::tempdir().unwrap();
    let refused = run(temp.path(), &["detect", "x", "--internal-networks", "192.0.2/24"]);
    assert!(text(&refused.stderr).contains("is not a network such as"));
}

#[test]
fn ordinary_hours_with_public_addresses_raise_no_incident() {
    let temp = tempfile::tempdir().unwrap();
    // Suricata does not mark local addresses.
    let generate = "generate --out day --duration 2h --public-addresses --format eve --format auth";
    run_line(temp.path(), generate);
    let log = std::fs::read_to_string(temp.path().join("day/auth.log")).unwrap();
    assert!(log.contains("pam_sss(sshd:auth): authentication failure") && log.contains(" 240.20."));
    run_line(
        temp.path(),
        "detect day --no-state --fail-on medium --internal-networks 240.20.0.0/16",
    );
}

#[test]
fn training_learns_the_baselines_of_listed_networks() {
    let temp = tempfile::tempdir().unwrap();
    let flows = log(3_000, 60.0, |n| {
        json!({
            "id.orig_h": format!("192.0.2.{}", n % 20 + 1), "id.resp_h": "192.0.2.99",
            "proto": "tcp", "conn_state": "SF", "orig_bytes": 500 + n % 97, "resp_bytes": 900,
        })
    });
    std::fs::write(temp.path().join("conn.json"), flows).unwrap();
    run_line(temp.path(), "train conn.json --out own --internal-networks 192.0.2.0/24");
    run_line(temp.path(), "train conn.json --out other");
    let size = |name| temp.path().join(name).metadata().unwrap().len();
    assert!(size("own") > size("other"));
}

#[test]
fn scans_are_told_from_traffic_that_only_looks_failed() {
    let probe = |protocol: &str, state: &str, history: &str, mut more: Value| {
        let common = json!({
            "proto": protocol, "conn_state": state, "history": history, "orig_pkts": 1,
            "resp_pkts": 0,
        });
        more.as_object_mut().unwrap().extend(common.as_object().unwrap().clone());
        more
    };
    let host = |n: u32| format!("10.0.1.{n}");
    let cases: [(&str, bool, &dyn Fn(u32) -> Value); 9] = [
        ("pings", true, &|n| {
            probe("icmp", "OTH", "", json!({ "id.orig_p": 8, "id.resp_h": host(n) }))
        }),
        ("ACKs", true, &|n| probe("tcp", "OTH", "A", json!({ "id.resp_p": n + 1 }))),
        ("keep-alives", false, &|n| {
            probe("tcp", "OTH", "A", json!({ "id.orig_p": 443, "id.resp_p": 50_000 + n }))
        }),
        ("no flags", true, &|n| {
            json!({
                "proto": "tcp", "conn_state": "OTH", "orig_pkts": 1, "resp_pkts": 0,
                "id.resp_p": n + 1,
            })
        }),
        ("empty from 53", true, &|n| {
            let fields = json!({ "id.orig_p": 53, "id.resp_p": 50_000 + n, "orig_ip_bytes": 28 });
            probe("udp", "S0", "D", fields)
        }),
        ("unreachable", false, &|n| {
            probe("icmp", "OTH", "", json!({ "id.orig_p": 3, "id.resp_h": host(n) }))
        }),
        ("from 53", true, &|n| {
            probe("udp", "S0", "D", json!({ "id.orig_p": 53, "id.resp_p": n + 1 }))
        }),
        ("replies", false, &|n| {
            probe("udp", "S0", "D", json!({ "id.orig_p": 53, "id.resp_p": 50_000 + n }))
        }),
        ("checksums", false, &|n| probe("tcp", "SH", "ScADcF", json!({ "id.resp_h": host(n) }))),
    ];
    for (case, is_scan, fields) in cases {
        let titles = detect(&log(150, 0.1, fields), &[]);
        assert_eq!(titles.iter().any(|it| it.contains("scans")), is_scan, "{case}: {titles:?}");
    }
}

#[test]
fn scans_are_found_in_flow_tables() {
    let cases: [(bool, &dyn Fn(u32) -> String); 8] = [
        (true, &|n| format!("40000,10.0.0.5,{n},tcp,1,40,0")),
        (true, &|n| format!("40000,10.0.0.5,{n},tcp,1,40,1")),
        (true, &|n| format!("40000,10.0.0.5,{n},tcp,1,40,41")),
        (true, &|n| format!("53,10.0.0.5,{n},udp,1,28,0")),
        (true, &|n| format!("0,10.0.1.{n},2048,icmp,1,84,0")),
        (false, &|n| format!("0,10.0.1.{n},0,icmp,1,84,0")),
        (false, &|n| format!("40000,10.0.1.{n},161,udp,1,90,0")),
        (false, &|n| format!("443,10.0.0.5,{},tcp,1,52,16", 50_000 + n)),
    ];
    let header = "timestamp,src_ip,src_port,dst_ip,dst_port,protocol,packets,bytes,tcp_flags\n";
    for (is_scan, cells) in cases {
        let row = |n| format!("2026-01-05T08:00:{:02}Z,10.0.0.66,{}\n", n / 10, cells(n));
        let titles = detect(&(header.to_owned() + &(1..150).map(row).collect::<String>()), &[]);
        assert_eq!(!titles.is_empty(), is_scan, "{}: {titles:?}", cells(1));
    }
}

#[test]
fn ping_sweep_is_told_from_monitoring_and_errors() {
    let suricata = |kind: u8| {
        let record = |n: u32| {
            let record = json!({
                "timestamp": format!("2026-01-05T08:00:{:02}.000000+0000", n / 2), "flow_id": n,
                "event_type": "flow", "src_ip": "10.0.0.66", "dest_ip": format!("10.0.1.{n}"),
                "proto": "ICMP", "icmp_type": kind,
                "flow": { "pkts_toserver": 1, "pkts_toclient": 0 },
            });
            format!("{record}\n")
        };
        (1..100).map(record).collect::<String>()
    };
    for (case, incidents, log) in [
        ("slow sweep", 1, pings(100, 30.0, |_| false)),
        ("outage", 0, pings(600, 0.5, |n| n < 300)),
        ("echo requests", 1, suricata(8)),
        ("unreachable", 0, suricata(3)),
    ] {
        assert_eq!(detect(&log, &[]).len(), incidents, "{case}");
    }
}

#[test]
fn requests_through_a_proxy_are_a_beacon_if_the_name_is_external() {
    let header = |name: &str| json!({ "proxied": [format!("{name} -> x")] });
    for (host, uri, fields, incidents) in [
        ("c2.example.com", "https://c2.example.com/", Value::Null, 1),
        ("c2.example.com", "/", header("PROXY-CONNECTION"), 1),
        ("app.example.com", "/", header("X-FORWARDED-FOR"), 0),
        ("app.corp.local", "http://app.corp.local/", Value::Null, 0),
        ("nas.home.arpa", "http://nas.home.arpa/", Value::Null, 0),
        ("ctldl.windowsupdate.com", "http://ctldl.windowsupdate.com/", Value::Null, 0),
        ("windowsupdate.com.example.com", "http://windowsupdate.com.example.com/", Value::Null, 1),
        ("captive.apple.com", "http://captive.apple.com/", Value::Null, 0),
    ] {
        assert_eq!(detect(&requests(host, uri, &fields), &[]).len(), incidents, "{host} {uri}");
    }
}

#[test]
fn popular_hosting_service_does_not_hide_a_beacon() {
    let count = |domain: &str| {
        let sessions = log(70, 60.0, |n| {
            let (client, name) = if n < 10 { (n + 1, "www") } else { (66, "rare") };
            json!({
                "_path": "ssl", "id.orig_h": format!("10.0.0.{client}"), "id.resp_h": "203.0.113.9",
                "version": "TLSv13", "server_name": format!("{name}.{domain}"), "established": true,
            })
        });
        detect(&sessions, &[]).len()
    };
    assert_eq!([count("cloudfront.net"), count("example.com")], [1, 0]);
}

#[test]
fn beacon_is_recognized_by_its_server_name() {
    let session = |network: &str| {
        log(60, 60.0, |n| {
            json!({
                "_path": "ssl", "id.resp_h": format!("{network}.{}", n % 9 + 1),
                "version": "TLSv13", "server_name": "c2.example.com", "established": true,
            })
        })
    };
    let title = |protocol| {
        [format!("Host 10.0.0.66: Possible C2 beaconing to one server name over {protocol}")]
    };
    assert_eq!(detect(&proxied_beacon(), &[]), title("HTTP"));
    assert_eq!(detect(&session("203.0.113"), &[]), title("TLS"));
    assert_eq!(detect(&session("10.0.2"), &[]), [""; 0]);
}

#[test]
fn long_connection_is_reported_unless_it_is_tls() {
    for (port, service, received, incidents) in [
        (4_444, None, 200_000, 1),
        (4_444, Some("ssl"), 200_000, 0),
        (443, None, 200_000, 0),
        (993, None, 200_000, 0),
        (443, Some("http"), 200_000, 1),
        (443, None, 18_000, 1),
    ] {
        let fields = json!({
            "id.resp_h": "203.0.113.9", "id.resp_p": port, "proto": "tcp", "conn_state": "SF",
            "duration": 40_000, "service": service, "orig_bytes": 18_000, "resp_bytes": received,
        });
        assert_eq!(detect(&log(1, 0.0, |_| fields.clone()), &[]).len(), incidents, "{fields}");
    }
}

#[test]
fn scanner_that_rotates_through_an_ipv6_network_is_one_scan() {
    let connections = |state: &str, target: fn(u32) -> (u32, u32)| {
        log(140, 0.5, |n| {
            let (host, port) = target(n);
            json!({
                "id.orig_h": format!("2001:db8:7:7::{}", n % 17 + 1), "proto": "tcp",
                "id.resp_h": format!("2001:db8:1::{host}"), "id.resp_p": port, "conn_state": state,
            })
        })
    };
    let internal = ["--internal-networks", "2001:db8:1::/48"];

    assert_eq!(detect(&connections("REJ", |n| (5, n + 1)), &[]).len(), 1);
    assert_eq!(detect(&connections("S0", |n| (n + 1, 443)), &internal).len(), 1);

    // These may be the clients of an office whose network was not declared.
    assert_eq!(detect(&connections("SF", |n| (5, n + 1)), &[]), [""; 0]);
    assert_eq!(detect(&connections("S0", |n| (n + 1, 443)), &[]), [""; 0]);
}

/// Returns a Zeek log in which one host looks up each of the names.
fn lookups(names: impl Iterator<Item = String>, kind: &str, answer: &str) -> String {
    let record = |(number, name): (u32, String)| {
        let record = json!({
            "ts": 1_767_600_000 + number / 2, "uid": format!("C{number}"), "proto": "udp",
            "id.orig_h": "10.0.0.5", "id.orig_p": 40_000 + number,
            "id.resp_h": "10.0.0.53", "id.resp_p": 53,
            "query": name, "qtype_name": kind, "rcode_name": answer,
        });
        format!("{record}\n")
    };
    (0..).zip(names).map(record).collect()
}

#[test]
fn short_domain_is_not_taken_for_a_public_suffix() {
    let mut rng = domain::entropy::Rng::new(1);
    let mut data = || format!("{:016x}", rng.next_u64());
    let tunnel = (0..600).map(|_| format!("{}{}{}.abc.io", data(), data(), data()));
    let printers = (0..60).map(|number| format!("printer{number}.abc.de"));

    let title = ["Host 10.0.0.5: DNS tunneling: data encoded in subdomains"];
    assert_eq!(detect(&lookups(tunnel, "TXT", "NOERROR"), &[]), title);
    assert_eq!(detect(&lookups(printers, "A", "NXDOMAIN"), &[]), [""; 0]);
}
