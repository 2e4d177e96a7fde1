//! Tests that a cluster reads logs as they arrive: repeated, relayed, shipped late or nested.

use crate::support::cluster::Cluster;
use crate::support::http::value;
use crate::support::queries::{entities, findings, warnings};
use crate::support::scenarios::archive::search;
use crate::support::scenarios::logons::{OUTSIDE, failed, repeat};
use crate::support::scenarios::sign_ins::{HOME, sign_in, typos};
use serde_json::{Value, json};

fn send(cluster: &Cluster, log: &str, options: &str) {
    std::fs::write(cluster.dir().join("sent.log"), log).unwrap();
    cluster.run(format!("send sent.log {options}").trim_end());
    cluster.settle();
}

#[test]
fn records_that_two_nodes_receive_count_once() {
    let cluster = Cluster::start();
    let logon = vec![sign_in(70, "ann", HOME)];

    for (node, records) in [(0, [typos(), typos()].concat()), (1, typos()), (2, logon)] {
        let (status, body) = cluster.request(node, "POST /api/v1/logs?site=eu", &records.into());
        assert_eq!(status, 200, "{body}");
    }
    cluster.settle();

    assert_eq!(findings(cluster.dir(), &[]), [Value::Null; 0]);
    assert_eq!(cluster.sum(|metrics| value(metrics, "watchfire_events_repeated_total")), 6.0);
    assert_eq!(search(cluster.dir(), "status:failure", &[])["matched"], 18);

    let rule = cluster.run("search status:failure --as-rule Failures");
    std::fs::write(cluster.dir().join("rule.yml"), rule).unwrap();
    let report = cluster.run("rules backtest rule.yml");
    assert!(report.starts_with("6 hits"), "{report}");
}

#[test]
fn undeclared_cdn_raises_a_warning_until_it_is_declared() {
    let cluster = Cluster::start();
    let request = |second| {
        format!(
            "198.51.100.7 - - [05/Jan/2026:08:00:{second:02} +0000] \"GET / HTTP/1.1\" 200 12 \
             \"-\" \"curl\" \"203.0.113.{second}\"\n"
        )
    };

    send(&cluster, &repeat(30, request), "");
    assert!(warnings(cluster.dir()).contains("zone `proxy`"));

    std::fs::write(cluster.dir().join("cdn.csv"), "network,zone\n198.51.100.0/24,proxy\n").unwrap();
    cluster.run("context add cdn cdn.csv");
    cluster.settle();
    assert!(!warnings(cluster.dir()).contains("zone `proxy`"));
}

#[test]
fn shipping_time_does_not_override_the_utc_of_send() {
    let cluster = Cluster::start();
    let shipped_five_hours_late = |second| {
        let time = format!("2026-01-05T07:00:{second:02}Z");
        let message = failed(7_200 + second, "root", OUTSIDE);
        format!("{}\n", json!({ "@timestamp": time, "message": message }))
    };

    send(&cluster, &repeat(40, shipped_five_hours_late), "--timezone UTC --year 2026");

    let listed = cluster.run("findings list --output json");
    assert!(listed.contains("2026-01-05T02:00:") && !listed.contains("2026-01-05T07:"), "{listed}");
}

#[test]
fn azure_record_that_exceeds_a_request_gives_every_flow() {
    const FLOWS: u64 = 25_000;
    let cluster = Cluster::start();
    let probe = |n: u64| {
        let time = 1_767_600_000_000 + n * 100;
        format!("{time},10.0.0.66,10.0.0.5,40000,{},6,I,D,NX,0,0,0,0", n + 1)
    };
    let group = json!({ "rule": "Deny", "flowTuples": (0..FLOWS).map(probe).collect::<Value>() });
    let record = json!({ "flowRecords": { "flows": [{ "aclID": "1", "flowGroups": [group] }] } });

    send(&cluster, &format!("{}\n", json!({ "records": [record] })), "");

    assert!(entities(&findings(cluster.dir(), &[])).contains(&"10.0.0.66"));
    for series in
        ["watchfire_events_total", "watchfire_ingest_received_total{source=\"send:operator\"}"]
    {
        assert_eq!(cluster.sum(|metrics| value(metrics, series)), FLOWS as f64, "{series}");
    }
}
