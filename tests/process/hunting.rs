//! Tests the commands, comparisons and hints of `search` on records with known answers.

use crate::support::command::{output, run, text};
use crate::support::scenarios::archive::search;
use serde_json::{Value, json};
use tempfile::TempDir;

const LOG: &str = "events.json";

fn write(records: impl IntoIterator<Item = Value>) -> TempDir {
    let temp = tempfile::tempdir().unwrap();
    let log: String = records.into_iter().map(|record| format!("{record}\n")).collect();
    std::fs::write(temp.path().join(LOG), log).unwrap();
    temp
}

fn connection(secs: f64, source: &str, port: u16, bytes: Option<u64>) -> Value {
    json!({
        "ts": 1_767_600_000.0 + secs, "uid": "C1", "id.orig_h": source, "id.orig_p": 40_000,
        "id.resp_h": "10.0.1.1", "id.resp_p": port, "proto": "tcp", "conn_state": "SF",
        "orig_bytes": bytes, "duration": 0.25,
    })
}

/// Neither the order in the file nor the order as text is the right one for any field.
fn connections() -> TempDir {
    write([
        connection(0.5, "10.0.0.10", 443, Some(1_000)),
        connection(0.0, "10.0.0.10", 80, Some(9)),
        connection(3.0, "10.0.0.9", 22, None),
        connection(2.0, "10.0.0.10", 80, None),
    ])
}

fn rows(temp: &TempDir, query: &str) -> Value {
    search(temp.path(), query, &[LOG])["rows"].take()
}

#[test]
fn each_function_skips_absent_values() {
    let temp = connections();
    for (function, first, second) in [
        ("count", json!(1), json!(3)),
        ("count(orig_bytes)", json!(0), json!(2)),
        ("dc(dst_port)", json!(1), json!(2)),
        ("sum(orig_bytes)", Value::Null, json!(1_009)),
        ("sum(duration)", json!(0.25), json!(0.75)),
        ("avg(orig_bytes)", Value::Null, json!(504.5)),
        ("max(dst_port)", json!(22), json!(443)),
        ("min(time)", json!("2026-01-05T08:00:03Z"), json!("2026-01-05T08:00:00Z")),
        ("earliest(orig_bytes)", Value::Null, json!(9)),
        ("latest(orig_bytes)", Value::Null, json!(1_000)),
    ] {
        let found = rows(&temp, &format!("* | stats {function} by src_ip"));
        assert_eq!(found, json!([["10.0.0.9", first], ["10.0.0.10", second]]), "{function}");
    }
}

#[test]
fn commands_apply_in_order() {
    let temp = connections();
    for (query, expected) in [
        ("* | table dst_port", json!([[22], [80], [443], [80]])),
        ("* | sort time | head 2 | table dst_port", json!([[80], [443]])),
        ("* | sort -orig_bytes | head 3 | table orig_bytes", json!([[1_000], [9], [null]])),
        ("* | sort src_ip, dst_port desc | table dst_port", json!([[22], [443], [80], [80]])),
        ("* | stats dc(dst_port) by src_ip | where dc(dst_port) > 1", json!([["10.0.0.10", 2]])),
        ("* | stats count as port by src_ip | where port=1 | table src_ip", json!([["10.0.0.9"]])),
        ("* | count by dst_port | where count<2 AND dst_port>=100", json!([["443", 1]])),
        ("* | top src_ip | where src_ip=~\"(8|9)$\" | head 1", json!([["10.0.0.9", 1]])),
        ("dst_port=1 | stats count, max(duration)", json!([[0, null]])),
    ] {
        assert_eq!(rows(&temp, query), expected, "{query}");
    }
}

#[test]
fn rows_are_printed_in_every_format() {
    let temp = write([json!({ "time": "2026-01-05T08:00:00Z", "who": "=a,b", "delta": -12 })]);
    let print =
        |format| output(temp.path(), &["search", "* | table delta who", LOG, "--all", format]);

    assert_eq!(print("--output=text"), "delta  who\n  -12  =a,b\n");
    assert_eq!(print("--output=csv"), "delta,who\r\n-12,\"'=a,b\"\r\n");
    assert_eq!(print("--output=ndjson"), "{\"delta\":-12,\"who\":\"=a,b\"}\n");
}

#[test]
fn equals_sign_tests_the_field_or_else_the_text() {
    let temp = write([
        json!({ "time": "2026-01-05T08:00:00Z", "n": 1, "item": 7 }),
        json!({ "time": "2026-01-05T08:00:01Z", "n": 2, "item": 8, "link": "/?item=7" }),
        json!({ "time": "2026-01-05T08:00:02Z", "n": 3, "link": "/?item=7&key=YQ==" }),
    ]);

    assert_eq!(rows(&temp, "item=7 | table n"), json!([[3], [1]]));
    assert_eq!(rows(&temp, "YQ== link | table n"), json!([[3]]));
    assert_eq!(search(temp.path(), "key=YQ", &[LOG])["hints"], json!([]));
}

#[test]
fn misspelled_field_gets_a_hint_wherever_it_is_used() {
    let temp = connections();
    for query in ["origbytes>1", "|top origbytes", "|stats sum(origbytes)", "|table origbytes"] {
        let result = run(temp.path(), &["search", query, LOG]);
        assert!(text(&result.stderr).contains("Did you mean `orig_bytes`?"), "{query}: {result:?}");
    }
    assert_eq!(search(temp.path(), "orig_bytes=5", &[LOG])["hints"], json!([]));
}

#[test]
fn filter_is_read_as_analysts_write_it_in_a_search_and_in_a_rule() {
    let process = |id: u8, image: &str, source: &str| {
        json!({
            "EventTime": "2026-01-05T08:00:00Z", "Computer": "ws1", "EventID": id, "Image": image,
            "Channel": "Microsoft-Windows-Sysmon/Operational", "SourceIp": source,
            "User": "CORP\\ann",
        })
    };
    let temp = write([
        process(1, r"C:\Windows\System32\cmd.exe", "10.2.0.5"),
        process(3, r"C:\Program Files\App\a.exe", "10.1.0.5"),
        process(1, r"C:\Users\ann\update.exe", "10.2.0.5"),
        process(5, r"\\files\share\setup.exe", "10.2.0.5"),
    ]);
    let dir = temp.path();

    for (query, count) in [
        (r"Image=C:\Windows\*", 1),
        (r"Image=C:\Windows\\*", 1),
        (r"NOT Image=C:\Users\*", 3),
        (r"Image:*\Users\*\update.exe", 1),
        (r#"Image="\\files\share\setup.exe""#, 1),
        (r"Image IN ('C:\Program Files\*', “\\files\*”)", 2),
        (r"User=CORP\* && -EventID:1", 2),
        ("EventID NOT IN (1, 3) || EventID=3", 2),
        (r#"SourceIp="10.1.0.0/24""#, 1),
    ] {
        assert_eq!(search(dir, query, &[LOG])["matched"], count, "{query}");
    }
    assert_eq!(rows(&connections(), "10.0.0.8/31 | table dst_port"), json!([[22]]));

    let rule = output(dir, &["search", r"Image=C:\Users\*", "--as-rule", "In a profile"]);
    std::fs::write(dir.join("rule.yml"), rule).unwrap();
    let detected = output(dir, &["detect", LOG, "--rules=rule.yml", "--no-state", "--out=-"]);
    assert!(detected.contains("In a profile"), "{detected}");

    let refused = run(dir, &["search", r"NOT Image=C:\Program Files\*", LOG]);
    assert!(!refused.status.success() && text(&refused.stderr).contains("put it in quotes"));
}

#[test]
fn sorted_export_says_that_it_is_cut() {
    let temp = write((0..10_001).map(|n| connection(0.0, "10.0.0.1", 80, Some(n))));

    let result = run(temp.path(), &["search", "* | sort -orig_bytes", LOG, "--all"]);

    assert_eq!(text(&result.stdout).lines().count(), 10_000);
    assert!(text(&result.stderr).contains("at most 10000 events"));
    assert_eq!(result.status.code(), Some(5));
}

#[test]
fn event_has_a_summary_and_its_nested_fields() {
    let temp = write([json!({
        "eventVersion": "1.08", "eventTime": "2026-01-05T08:00:00Z", "eventName": "DeleteTrail",
        "eventSource": "cloudtrail.amazonaws.com", "sourceIPAddress": "203.0.113.9",
        "awsRegion": "eu-west-1", "userIdentity": { "type": "IAMUser", "userName": "ann" },
    })]);
    let print = |format| output(temp.path(), &["search", "*", LOG, "--output", format]);

    for format in ["summary", "csv", "ndjson"] {
        assert!(print(format).contains("ann called DeleteTrail from 203.0.113.9"), "{format}");
    }
    let piped = output(temp.path(), &["search", "*", LOG]);
    assert!(piped.contains(r#""eventName":"DeleteTrail""#));
    let found = search(temp.path(), "*", &[LOG, "--all-fields"]);
    assert_eq!(found["events"][0]["all_fields"]["userIdentity.type"], json!(["IAMUser"]));
    assert_eq!(found["events"][0]["all_fields"]["class"], json!(["api"]));
}

#[test]
fn windows_events_without_a_rule_say_what_happened() {
    let record = |id: u32, channel: &str, data: Value| {
        let time = json!({ "#attributes": { "SystemTime": "2026-01-05T08:00:00Z" } });
        let system = json!({
            "EventID": id, "Channel": channel, "Computer": "dc1", "Level": 4, "TimeCreated": time,
        });
        json!({ "Event": { "System": system, "EventData": data } })
    };
    let temp = write([
        record(7036, "System", json!({ "param1": "Spooler", "param2": "stopped" })),
        record(4634, "Security", json!({ "TargetUserName": "ann", "LogonType": 3 })),
    ]);

    let found = rows(&temp, "* | sort EventID | table summary");

    assert_eq!(found[0][0], "dc1: windows network logoff success as ann");
    assert_eq!(found[1][0], "dc1: system 7036, param1 Spooler, param2 stopped");
}
