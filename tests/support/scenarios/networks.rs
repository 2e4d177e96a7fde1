//! Zeek logs of lateral movement, ping sweeps and beacons.

use serde_json::{Value, json};

/// Returns `count` Zeek records, `gap` seconds apart. `fields` replace the defaults.
pub fn log(count: u32, gap: f64, fields: impl Fn(u32) -> Value) -> String {
    let record = |n: u32| {
        let mut record = json!({
            "ts": 1_767_600_000.0 + f64::from(n) * gap, "uid": format!("C{n}"),
            "id.orig_h": "10.0.0.66", "id.orig_p": 40_000 + n, "id.resp_h": "10.0.0.5",
            "id.resp_p": 443,
        });
        record.as_object_mut().unwrap().extend(fields(n).as_object().unwrap().clone());
        format!("{record}\n")
    };
    (0..count).map(record).collect()
}

/// Returns the connections of a host with a public address that opens SMB on fifty others.
pub fn spread(network: &str, is_marked: Option<bool>) -> String {
    log(50, 2.0, |n| {
        json!({
            "id.orig_h": format!("{network}.200"), "id.resp_h": format!("{network}.{}", n + 1),
            "id.resp_p": 445, "proto": "tcp", "conn_state": if n % 3 == 0 { "REJ" } else { "SF" },
            "orig_bytes": 900, "resp_bytes": 900, "local_orig": is_marked, "local_resp": is_marked,
        })
    })
}

/// Returns `count` pings, `gap` seconds apart, that cycle through a hundred hosts.
pub fn pings(count: u32, gap: f64, is_answered: fn(u32) -> bool) -> String {
    log(count, gap, |n| {
        json!({
            "proto": "icmp", "conn_state": "OTH", "id.orig_p": 8, "id.resp_p": 0,
            "id.resp_h": format!("10.0.1.{}", n % 100 + 1), "orig_pkts": 1,
            "resp_pkts": u8::from(is_answered(n)),
        })
    })
}

/// Returns 35 requests to an internal web proxy, a minute apart. `fields` replace the defaults.
pub fn requests(host: &str, uri: &str, fields: &Value) -> String {
    log(35, 60.0, |_| {
        let mut request = json!({
            "id.resp_p": 3_128, "trans_depth": 1, "method": "GET", "host": host, "uri": uri,
        });
        request.as_object_mut().unwrap().extend(fields.as_object().cloned().unwrap_or_default());
        request
    })
}

pub fn proxied_beacon() -> String {
    requests("c2.example.com:443", "c2.example.com:443", &json!({ "method": "CONNECT" }))
}
