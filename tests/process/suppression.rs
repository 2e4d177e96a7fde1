//! Tests of the `exceptions` and `indicators` commands.

use crate::support::command::{json, output, try_run};
use crate::support::conn::{Conn, SCAN_EVERY};

#[test]
fn exception_suppresses_finding_until_removed() {
    let dir = tempfile::tempdir().unwrap();
    let dir = dir.path();
    std::fs::write(dir.join("scan.log"), Conn::log(7, 0.2, true, SCAN_EVERY + 200)).unwrap();
    let detect = || json(dir, &["detect", "--quiet", "--output=json", "scan.log"]);
    let before = detect();
    let listed = json(dir, &["findings", "list", "--state", "--output", "json"]);
    let id = listed["threats"][0]["id"].as_str().unwrap().to_owned();

    let proposed = output(dir, &["exceptions", "add", "--finding", &id]);
    assert!(proposed.contains("would have suppressed"), "{proposed}");
    assert!(output(dir, &["exceptions", "list"]).starts_with("no exceptions"));
    let added = ["exceptions", "add", "--finding", &id, "--reason", "our scanner"];
    let added = json(dir, &[&added[..], &["--output", "json"]].concat());

    let after = detect();
    let hidden = after["hidden"]["verdicts"].as_u64().unwrap();
    assert!(hidden > 0 && before["hidden"]["verdicts"] == 0);
    assert!(after["findings"].as_u64() < before["findings"].as_u64());
    let list = output(dir, &["exceptions", "list"]);
    assert!(list.contains("our scanner") && list.contains("suppressed"), "{list}");

    output(dir, &["exceptions", "remove", added["added"].as_str().unwrap()]);
    assert_eq!(detect()["findings"], before["findings"]);
}

#[test]
fn proposed_exception_covers_only_the_same_actor_and_object() {
    let dir = tempfile::tempdir().unwrap();
    let dir = dir.path();
    let findings_when_adding = |actor: &str, member: u32| {
        let record = serde_json::json!({
            "EventTime": "2026-01-05T08:00:00Z", "Hostname": "dc01", "Channel": "Security",
            "EventID": 4728, "SubjectUserName": actor, "TargetUserName": "Domain Admins",
            "TargetSid": "S-1-5-21-1-2-3-512", "MemberSid": format!("S-1-5-21-1-2-3-{member}"),
        });
        std::fs::write(dir.join("security.json"), format!("{record}\n")).unwrap();
        json(dir, &["detect", "--quiet", "--output=json", "security.json"])["findings"]
            .as_u64()
            .unwrap()
    };
    assert_eq!(findings_when_adding("helpdesk", 1104), 1);

    let listed = json(dir, &["findings", "list", "--state", "--output", "json"]);
    let id = listed["threats"][0]["id"].as_str().unwrap();
    output(dir, &["exceptions", "add", "--finding", id, "--reason", "a planned change"]);

    assert_eq!(findings_when_adding("helpdesk", 1104), 0);
    assert_eq!(findings_when_adding("intern", 1104), 1);
    assert_eq!(findings_when_adding("helpdesk", 1105), 1);
}

const DATABASE_PARSER: &str = r"
name: db
description: The audit log of a database.
logsource: {product: db, service: audit}
reader: regex
contains: ['[db]']
patterns: ['^(?<stamp>\S+) \[db\] (?<account>\S+) (?<client>\S+) (?<text>\S+)']
map: {time: stamp, user: account, src_ip: client}
events: [{class: api, map: {api.operation: text}}]
";

const EXPORT_RULE: &str = "
title: Database export
level: high
logsource: {product: db, service: audit}
detection: {selection: {api.operation: export}, condition: selection}
";

#[test]
fn proposed_exception_for_an_account_covers_only_its_addresses() {
    for known in [&["10.0.1.30"][..], &["10.0.1.30", "10.0.1.31"]] {
        let dir = tempfile::tempdir().unwrap();
        let dir = dir.path();
        std::fs::write(dir.join("db.yml"), DATABASE_PARSER).unwrap();
        std::fs::write(dir.join("rule.yml"), EXPORT_RULE).unwrap();
        let findings_for = |addresses: &[&str]| {
            let line = |address| format!("2026-01-05T08:00:00Z [db] backup {address} export\n");
            std::fs::write(dir.join("db.log"), String::from_iter(addresses.iter().map(line)))
                .unwrap();
            let detect =
                ["detect", "--output=json", "--parsers=db.yml", "--rules=rule.yml", "db.log"];
            json(dir, &detect)["findings"].as_u64().unwrap()
        };
        assert_eq!(findings_for(known), 1);

        let listed = json(dir, &["findings", "list", "--state", "--output", "json"]);
        let id = listed["threats"][0]["id"].as_str().unwrap();
        output(dir, &["exceptions", "add", "--finding", id, "--reason", "the nightly backup"]);

        assert_eq!(findings_for(known), 0);
        assert_eq!(findings_for(&["203.0.113.99"]), 1);
    }
}

#[test]
fn stored_indicator_list_is_used_by_detect() {
    let dir = tempfile::tempdir().unwrap();
    let dir = dir.path();
    std::fs::write(dir.join("feed.csv"), "ip,malware\n203.0.113.9,Emotet\n10.0.0.1,x\n").unwrap();
    let added = output(dir, &["indicators", "add", "feed", "feed.csv"]);
    assert!(added.contains("1 address\n") && added.contains("private"), "{added}");
    let log = "{\"_path\":\"conn\",\"ts\":1767600000.5,\"uid\":\"C1\",\"id.orig_h\":\"10.0.0.9\",\
               \"id.orig_p\":40000,\"id.resp_h\":\"203.0.113.9\",\"id.resp_p\":443,\
               \"proto\":\"tcp\",\"conn_state\":\"SF\"}\n";
    std::fs::write(dir.join("conn.log"), log).unwrap();
    let found = |more: &[&str]| {
        let run = json(dir, &[&["detect", "--quiet", "--output=json", "conn.log"], more].concat());
        run["findings"].as_u64().unwrap()
    };
    assert_eq!(found(&[]), 1);
    output(dir, &["indicators", "remove", "feed"]);
    assert_eq!(found(&[]), 0);
    assert_eq!(found(&["--indicators", "feed.csv"]), 1);

    let add = ["exceptions", "add", "--rule", "indicators/later", "--reason", "test"];
    assert!(try_run(dir, &add).unwrap_err().contains("there is no rule"));
    output(dir, &["indicators", "add", "later", "feed.csv"]);
    output(dir, &add);
}
