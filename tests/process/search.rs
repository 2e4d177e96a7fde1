//! Tests of finding search in the console, the API and the CLI.

use crate::cluster::{run, text, until};
use crate::fixtures::{Cluster, items};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::path::Path;

const HOST: &str = "ws014.corp.example";
const SCANNER: &str = "198.51.100.7";
const EXPLOITER: &str = "203.0.113.9";
const SHA256: &str = "275A021BBFB6489E54D471899F7DB9D1663FC695EC2FE2A2C4538AABF651FD0F";

/// Searches, each with the entities whose findings it must return.
const SEARCHES: &[(&str, &[&str])] = &[
    ("nadia.d", &[HOST]),
    (r"user:CORP\Nadia.D", &[HOST]),
    ("user:ws014", &[]),
    ("upd.exe", &[HOST]),
    (r"C:\Users\Public\upd.exe", &[HOST]),
    ("process:rundll32", &[HOST]),
    ("file:d.dmp", &[HOST]),
    ("domain:granitepay49", &[HOST]),
    ("hunter2", &[]),
    (SHA256, &[HOST]),
    ("T1003", &[HOST]),
    ("technique:T1003.002", &[]),
    // The host's address finds its findings, and its name those of the address.
    ("10.20.32.24", &[HOST, "10.20.32.24"]),
    ("host:ws014.corp.example", &[HOST, "10.20.32.24"]),
    ("10.20.32.2", &[]),
    ("host:10.20.32.0/24", &[HOST, "10.20.32.24"]),
    ("ip:192.168.0.0/16", &[SCANNER, EXPLOITER]),
    ("2001:db8::/32", &[]),
    ("192.168.1.129:80", &[SCANNER, EXPLOITER]),
    ("D-Link", &[EXPLOITER]),
    ("2020899", &[EXPLOITER]),
    ("sid:202089", &[]),
    ("signature:\"poor reputation\"", &[SCANNER]),
    ("sid:2020899 OR user:nadia.d", &[HOST, EXPLOITER]),
    ("(CINS OR D-Link) severity:high", &[EXPLOITER]),
    ("class:signature -CINS -ws014", &[EXPLOITER]),
    ("last:24h", &[]),
    ("severity:>critical", &[]),
    ("class:signature NOT (CINS OR ws014)", &[EXPLOITER]),
    ("signature:(*cins* OR nothing) severity:>=low", &[SCANNER]),
    ("signature:cins* OR severity:>critical", &[]),
    ("last:9999w status:open assignee:none CINS", &[SCANNER]),
];

/// Invalid searches, each with a part of its error message.
const ERRORS: &[(&str, &str)] = &[
    ("usr:nadia.d", "Unknown field"),
    ("src.ip:10.20.32.24", "Unknown field"),
    ("user: nadia.d", "needs a value"),
    ("user=nadia.d", "Comparisons"),
    ("status:op*", "wildcards"),
    ("(a OR b c", "not closed"),
    ("usr:(user:a)", "Unknown field"),
    ("a) b", "has no"),
    ("!nadia.d", "To exclude"),
    ("nadia.d OR", "a word on each side"),
    ("rule:\"log cleared", "not closed"),
    ("10.20.0.0/99", "not a network"),
    ("last:yesterday", "a period"),
    ("severity:urgent", "critical"),
    ("is:open", "brute_force"),
];

fn sysmon(id: u32, time: &str, mut fields: Value) -> Value {
    fields["EventID"] = json!(id);
    fields["EventTime"] = json!(format!("2025-03-04T{time}Z"));
    fields["Computer"] = json!(HOST);
    fields["Channel"] = json!("Microsoft-Windows-Sysmon/Operational");
    fields["SourceName"] = json!("Microsoft-Windows-Sysmon");
    fields
}

fn alert(time: &str, [src, dst]: [&str; 2], sid: u32, name: &str, severity: u8) -> Value {
    json!({
        "timestamp": format!("2025-03-04T{time}.000000+0000"), "event_type": "alert",
        "src_ip": src, "src_port": 40_000, "dest_ip": dst, "dest_port": 80, "proto": "TCP",
        "alert": { "signature_id": sid, "signature": name, "severity": severity },
    })
}

/// Writes `logs.json`: credential dumps on one host in two hours, and Suricata alerts.
fn write_logs(dir: &Path) {
    let dump = |time, user: &str| {
        let command = r"rundll32 C:\Windows\System32\comsvcs.dll, MiniDump 712 C:\T\d.dmp full";
        let fields = json!({
            "Image": r"C:\Windows\System32\rundll32.exe", "User": user,
            "CommandLine": format!("{command} https://me:hunter2@cdn.granitepay49.example/u"),
            "ParentImage": r"C:\Users\Public\upd.exe", "Hashes": format!("SHA256={SHA256}"),
        });
        sysmon(1, time, fields)
    };
    let connection = json!({
        "Image": r"C:\Windows\System32\svchost.exe", "Initiated": "true", "Protocol": "tcp",
        "SourceIp": "10.20.32.24", "SourcePort": 50_000,
        "DestinationIp": "10.20.0.10", "DestinationPort": 88,
    });
    let (victim, reputation) = ("192.168.1.129", "ET CINS Poor Reputation IP group 89");
    let records = [
        dump("05:00:00", r"CORP\nadia.d"),
        // The host's address becomes known only after its first finding.
        sysmon(3, "05:01:00", connection),
        alert("05:02:00", ["10.20.32.24", "192.0.2.1"], 9_000_001, "LOCAL <b>Odd</b> agent", 1),
        alert("05:03:00", [SCANNER, victim], 2_403_388, reputation, 2),
        alert("05:04:00", [EXPLOITER, victim], 2_020_899, "ET EXPLOIT D-Link HNAP", 1),
        dump("06:00:00", r"CORP\emil.m"),
    ];
    std::fs::write(dir.join("logs.json"), records.map(|it| format!("{it}\n")).concat()).unwrap();
}

fn entities(listing: &Value) -> BTreeSet<&str> {
    assert!(listing["threats"].is_array(), "{listing}");
    items(&listing["threats"]).map(|it| it["entity"]["name"].as_str().unwrap()).collect()
}

fn encode(query: &str) -> String {
    query.bytes().map(|byte| format!("%{byte:02X}")).collect()
}

#[test]
fn every_node_finds_the_names_in_flagged_events() {
    let cluster = Cluster::start();
    write_logs(cluster.dir());
    cluster.run("send logs.json");
    let api =
        |node, query: &str| cluster.get(node, &format!("/api/v1/findings?q={}", encode(query)));
    // One node analyzed the logs, and the other two have only what it replicated.
    for node in 0..3 {
        until("all findings and their filings arrive", || {
            (api(node, "10.20.32.24 OR sid:2020899 OR CINS")["matching"] == 5).then_some(())
        });
        for (query, expected) in SEARCHES {
            let expected: BTreeSet<&str> = expected.iter().copied().collect();
            assert_eq!(entities(&api(node, query)), expected, "{query} on node {node}");
        }
    }
    let page = |path: &str, query: &str, expected: &str| {
        until(&format!("{path}q={query} shows {expected}"), || {
            let (_, html) = cluster.get_text(2, &format!("{path}q={}", encode(query)))?;
            html.contains(expected).then_some(html)
        })
    };
    for (query, problem) in ERRORS {
        let path = format!("GET /api/v1/findings?q={}", encode(query));
        let (status, body) = cluster.request(1, &path, &Value::Null);
        assert!(status == 400 && body["detail"].as_str().unwrap().contains(problem), "{body}");
        assert!(page("/threats?", query, problem).contains("<h1>Invalid search</h1>"));
        assert!(!page("/search?", query, problem).contains("No results"));
    }

    // Only the matching hour of the host is listed, and so only it can be selected.
    let id = api(2, "nadia.d")["threats"][0]["id"].as_str().unwrap().to_owned();
    let html = page("/threats?", "nadia.d", "<h1>1 open finding matches the filter</h1>");
    assert!(html.contains(&format!("name=\"findings\" value=\"{id}\"")), "{html}");
    page("/threats?", "", "ET EXPLOIT D-Link HNAP (SID 2020899)</a>");
    assert!(!page("/threats?", "sid:9000001", "&lt;b&gt;Odd").contains("<b>Odd"));
    page("/threats?view=closed&", "", "<h1>No closed findings</h1>");
    cluster.run("access invite ann --role analyst");
    cluster.run(&format!("findings set {id} --assignee ann"));
    // The other findings of an unassigned incident follow the one that was assigned.
    page("/threats?", "assignee:Ann nadia.d", "<h1>1 open finding matches the filter</h1>");
    until("the assignee reaches the node", || {
        (entities(&api(2, "assignee:Ann")) == [HOST, "10.20.32.24"].into()).then_some(())
    });
    page("/threats?view=mine&", "", "<h1>No findings assigned to you</h1>");

    // The global search also finds incidents, and the IDs that pages display.
    let title = "ET EXPLOIT D-Link HNAP (SID 2020899) and 1 other signature from 2 hosts";
    let html = page("/search?", "CINS", title);
    let incident = &html[html.find("/incidents/inc-").unwrap() + "/incidents/".len()..][..16];
    page("/search?", incident, title);
    assert_eq!(entities(&api(2, incident)), [SCANNER, EXPLOITER].into());
    page("/search?", &id[..12], &format!("href=\"/threats/{id}\""));
}

#[test]
fn findings_of_detect_can_be_searched() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    write_logs(dir);
    let summary = text(&run(dir, &["detect", "logs.json", "--state=state"]).stdout);
    assert!(summary.contains("(SID 2020899)"), "{summary}");
    let list = |query: &str, format: &str| {
        run(dir, &["findings", "list", "--state=state", "--search", query, "--output", format])
    };
    for (query, expected) in SEARCHES {
        let output = list(query, "json");
        assert!(output.status.success(), "{query}: {}", text(&output.stderr));
        let listing = serde_json::from_slice(&output.stdout).unwrap();
        assert_eq!(entities(&listing), expected.iter().copied().collect(), "{query}");
    }
    let lines = text(&list("-CINS", "text").stdout);
    assert!(lines.contains("ET EXPLOIT D-Link HNAP (SID 2020899)"), "{lines}");
    let refused = list("usr:nadia.d", "text");
    let message = text(&refused.stderr);
    assert!(!refused.status.success() && message.contains("Fields: user, host"), "{message}");
}
