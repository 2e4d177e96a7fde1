//! Tests of flood detection. The floods exist only as log records.

use crate::support::command::{json, output};
use crate::support::queries::findings;
use crate::support::scenarios::ddos::{Log, VICTIM, busy_server, datagrams, outsider, titles};
use serde_json::{Value, json};

fn merged(mut fields: Value, more: Value) -> Value {
    fields.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    fields
}

#[test]
fn syn_flood_is_one_finding_about_the_victim() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    // The probes after the flood must not be counted together with its sources.
    Log::syn_flood().with(100..103, 1, |_| json!({})).write(dir);
    let title = "SYN flood against 10.0.0.80: 300 packets/s (usually none)";
    assert_eq!(titles(&json(dir, &["detect", "conn.log", "--output=json"])["incidents"]), [title]);
    let [finding] = &findings(dir, &["--state"])[..] else { panic!("expected one finding") };
    assert_eq!(finding["entity"]["name"], "many sources against 10.0.0.80");
    let explained = output(dir, &["explain", finding["id"].as_str().unwrap()]);
    for part in ["Denial of Service by", "T1498.001", "flood_target=10.0.0.80", "300 packets/s"] {
        assert!(explained.contains(part), "{part}: {explained}");
    }
}

#[test]
fn each_vector_is_named_with_its_rate() {
    // Fifty reflectors answer to ever new ports, as a port scan would.
    let reflected = |n: u32, port| {
        let ends = json!({ "id.orig_h": outsider(n % 50), "id.resp_p": 2_000 + n });
        merged(datagrams(port, 5), merged(ends, json!({ "conn_state": "S0", "resp_pkts": 0 })))
    };
    let reversed = |n: u32| {
        json!({
            "id.orig_h": VICTIM, "id.resp_h": outsider(n), "id.resp_p": 53, "proto": "udp",
            "conn_state": "SHR", "orig_pkts": 0, "resp_pkts": 5, "resp_ip_bytes": 5_000,
        })
    };
    let ping = json!({
        "proto": "icmp", "conn_state": "OTH", "id.orig_p": 8, "id.resp_p": 0, "orig_pkts": 5,
        "orig_ip_bytes": 5_000, "resp_pkts": 5,
    });
    let cases: [(&str, &dyn Fn(u32) -> Value); 7] = [
        ("UDP flood", &|n| reflected(n, 4_000)),
        ("DNS amplification attack", &|n| reflected(n, 53)),
        ("DNS amplification attack", &reversed),
        ("NTP amplification attack", &|n| reflected(n, 123)),
        ("Memcached amplification attack", &|n| reflected(n, 11_211)),
        ("UDP amplification attack", &|n| reflected(n, 389)),
        ("ICMP flood", &|_| ping.clone()),
    ];
    for (vector, fields) in cases {
        // A long title has no room for the bandwidth.
        let bandwidth = if vector.ends_with("flood") { ", 8 Mbit/s" } else { "" };
        let title = format!("{vector} against {VICTIM}: 1,000 packets/s (usually none){bandwidth}");
        assert_eq!(Log::default().with(0..10, 200, fields).detect(), (1, vec![title]));
    }
}

#[test]
fn flood_is_measured_against_the_usual_rate() {
    assert_eq!(busy_server().with(180..210, 5, |_| datagrams(4_000, 1_000)).detect(), (0, vec![]));
    let title = "UDP flood against 10.0.0.80: 50,000 packets/s (usually at most 1,000)";
    let flooded = busy_server().with(180..210, 50, |_| datagrams(4_000, 1_000));
    assert_eq!(flooded.detect(), (1, vec![title.into()]));
}

#[test]
fn sampled_syns_are_a_flood_only_above_the_usual_rate() {
    let sampled =
        |state| json!({ "conn_state": state, "orig_pkts": 1_000, "sampling_rate": 1_000 });
    let server =
        || Log::default().with(0..200, 8, |_| sampled("OTH")).with(0..200, 1, |_| sampled("S0"));
    let is_flood = |title: &String| title.contains("flood");
    assert!(!server().detect().1.iter().any(is_flood));
    let (_, found) = server().with(180..200, 49, |_| sampled("S0")).detect();
    let title = "SYN flood against 10.0.0.80: 50,000 packets/s (usually at most 1,000)";
    assert_eq!(found.into_iter().filter(is_flood).collect::<Vec<_>>(), [title]);
}

#[test]
fn carpet_bombing_is_one_finding_about_the_network() {
    let spread = |n: u32| {
        let target = json!({ "id.resp_h": format!("10.0.0.{}", 1 + n % 250) });
        merged(datagrams(123, 50), target)
    };
    let title = "NTP amplification attack against 10.0.0.0/24: 10,000 packets/s (usually none)";
    assert_eq!(Log::default().with(0..10, 200, spread).detect(), (1, vec![title.into()]));
}

#[test]
fn transfers_are_not_floods() {
    let quiet = || Log::default().with(0..150, 1, |_| json!({ "conn_state": "SF" }));
    let backup = json!({
        "id.orig_h": "10.0.1.7", "conn_state": "SF", "duration": 60, "orig_pkts": 5_000_000,
        "orig_bytes": 7_000_000_000u64, "resp_pkts": 900_000,
    });
    let stream = |_| merged(datagrams(443, 90_000), json!({ "id.orig_h": outsider(1) }));
    let acknowledgement = |n: u32| {
        let ends =
            json!({ "id.orig_h": VICTIM, "id.resp_h": outsider(n % 40), "id.resp_p": 6_881 });
        merged(datagrams(6_881, 100), ends)
    };
    let piece = |n: u32| merged(datagrams(6_881, 400), json!({ "id.orig_h": outsider(n % 40) }));
    for (case, log) in [
        ("backup", quiet().with(150..151, 4, |_| backup.clone())),
        ("download", quiet().with(150..170, 1, stream).with(150..170, 3, |_| datagrams(4_000, 1))),
        ("peers", quiet().with(150..170, 40, piece).with(150..170, 40, acknowledgement)),
    ] {
        let (_, found) = log.detect();
        assert!(!found.iter().any(|it| it.contains("flood")), "{case}: {found:?}");
    }
}

#[test]
fn fast_scan_amid_background_noise_stays_a_scan() {
    let probe = |n: u32| json!({ "id.orig_h": "45.2.0.3", "id.resp_p": n + 1 });
    let log = Log::default().with(0..10, 400, probe).with(0..10, 5, |_| json!({}));
    // The scanner has its own finding beside that of the noise.
    assert_eq!(log.detect(), (2, vec!["Many sources scan 10.0.0.80".into()]));
}

#[test]
fn flood_from_one_source_names_the_source() {
    let log = Log::default().with(0..13, 1_000, |_| json!({ "id.orig_h": "45.2.0.3" }));
    let title = "Single-source SYN flood from 45.2.0.3 against 10.0.0.80";
    assert_eq!(log.detect(), (1, vec![title.into()]));
}
