//! A parser and logs of the API calls of an invented cloud.

use crate::os::tempdir;
use crate::support::queries::items;
use serde_json::{Value, json};
use std::fs;
use tempfile::TempDir;

/// Monday, 5 January 2026.
const MONDAY: i64 = 1_767_571_200;
pub const WEDNESDAY: i64 = 2 * 86_400;

pub const PARSER: &str = "
name: nimbus
logsource: {product: nimbus, service: audit}
reader: json
match: {nimbus: '*'}
map: {time: at, user: who, src_ip: from}
events:
  - when: {nimbus: SignIn}
    class: authentication
    map: {status: result}
  - when: {nimbus: Request}
    class: http
    logsource: {product: web, service: access}
    map: {dst_ip: server, host: site, uri: path, method: {value: GET}, user_agent: client}
  - class: api
    map:
      {api.operation: nimbus, api.service: part, api.region: zone, api.status: result,
       user_agent: client}
";

const RULES: &str = "
title: Sign-in without MFA
tags: [attack.t1556]
logsource: {product: nimbus}
detection: {selection: {factor: none}, condition: selection}
level: low
---
title: Audit log stopped
tags: [attack.t1562.008]
logsource: {product: nimbus}
detection: {selection: {api.operation: StopAudit}, condition: selection}
level: high
";

pub const STOLEN: &str = "Account user3: Unfamiliar API activity from a new network and client";

/// Returns an ordinary call of `user3` at `secs`. `fields` replace the defaults.
pub fn call(secs: i64, fields: &Value) -> String {
    let mut record = json!({
        "at": MONDAY + secs, "nimbus": "GetObject", "who": "user3", "from": "192.0.2.10",
        "part": "storage", "zone": "eu-1", "result": "success", "client": "nimbus-cli/2.1",
    });
    record.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
    format!("{record}\n")
}

/// Returns two days in which ten accounts work from one office and upgrade their client.
pub fn ordinary_days(calls: i64) -> String {
    let one = |n: i64| {
        let mixed = domain::entropy::mix64(n as u64);
        let operation = ["GetObject", "PutObject", "ListObjects"][mixed as usize % 3];
        let (who, client) = (format!("user{}", mixed / 3 % 10), format!("nimbus-cli/2.{}", n / 99));
        call(n * WEDNESDAY / calls, &json!({ "nimbus": operation, "who": who, "client": client }))
    };
    (0..calls).map(one).collect()
}

pub fn stolen_key() -> String {
    let fields = json!({
        "nimbus": "CreateKey", "from": "198.51.100.7", "zone": "ap-9", "client": "curl/8",
    });
    call(WEDNESDAY + 60, &fields)
}

pub fn directory() -> TempDir {
    let temp = tempdir();
    fs::write(temp.path().join("nimbus.yml"), PARSER).unwrap();
    fs::write(temp.path().join("rules.yml"), RULES).unwrap();
    temp
}

/// Returns the titles of the incidents of at least medium severity.
pub fn titles(incidents: &Value) -> Vec<&str> {
    let notable = items(incidents).filter(|it| it["severity_id"].as_u64() >= Some(3));
    notable.map(|it| it["title"].as_str().unwrap()).collect()
}
