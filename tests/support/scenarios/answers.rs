//! Searches whose answers must be the same for a file and for a cluster's archive.

use serde_json::{Value, json};

/// Two wrong passwords with three records each, two API calls, and two connections.
pub const LOG: &str = include_str!("../../golden/search.log");

/// Checks the answers of `search`, which runs a query on [`LOG`] and returns the JSON response.
pub fn check(search: &dyn Fn(&str) -> Value) {
    let arn = "arn:aws:iam::111122223333:user/ann";
    let expected = [
        ("10.1.0.1 | stats count", json!([[1]])),
        ("10.1.0.1* | stats count", json!([[2]])),
        (&format!("{arn} | stats count"), json!([[2]])),
        ("COMMAND=/usr/bin | stats count", json!([[1]])),
        ("COMMAND=/usr/bi | stats count", json!([[0]])),
        ("status=failure | stats count, sum(failed_attempts)", json!([[6, 2]])),
        ("class=flow | stats sum(orig_bytes), count(orig_bytes)", json!([[100, 1]])),
        ("class=flow orig_bytes>0 | stats count", json!([[2]])),
        ("eventName:* | stats count by resources.type", json!([["Bucket", 2], ["Object", 1]])),
        ("eventName:* | count by resources.type | head", json!([["Bucket", 2], ["Object", 1]])),
        ("eventName:* | stats dc(resources.type)", json!([[2]])),
        ("* | stats values(eventName)", json!([[["GetObject", "ListObjects"]]])),
        (
            "status=failure | dedup pid | table pid, time",
            json!([[701, at("00:11")], [700, at("00:02")]]),
        ),
        ("status=failure | sort time | dedup user | table time", json!([[at("00:00")]])),
        ("status=failure | stats count by user, pid | dedup user", json!([["ann", "700", 3]])),
        (
            "eventName:* | timeline 30m by eventName",
            json!([[at("00:00"), "ListObjects", 1], [at("30:00"), "GetObject", 1]]),
        ),
    ];
    for (query, rows) in expected {
        assert_eq!(search(query)["rows"], rows, "{query}");
    }

    let hints = |query| search(query)["hints"].to_string();
    assert!(hints("status=failure | count by src_ip").contains("sum(failed_attempts)"));
    assert_eq!(search(r"Image=C:\Windows\*")["matched"], 1);
    assert_eq!(search(r"Image=C:\Windows\\*")["matched"], 1);
}

fn at(minute_and_second: &str) -> String {
    format!("2026-03-14T09:{minute_and_second}Z")
}
