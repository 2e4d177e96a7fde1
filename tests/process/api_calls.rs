//! Tests the event class of cloud API calls, and the findings on sign-ins and access logs.

use crate::support::command::{json, output};
use crate::support::queries::items;
use crate::support::scenarios::api_calls::{
    STOLEN, WEDNESDAY, call, directory, ordinary_days, stolen_key, titles,
};
use serde_json::{Value, json};
use std::fs;
use std::path::Path;

fn detect(dir: &Path, log: &str, options: &str) -> Value {
    fs::write(dir.join("audit.json"), log).unwrap();
    let line = format!("detect audit.json --parsers nimbus.yml --output json {options}");
    json(dir, &line.split_whitespace().collect::<Vec<_>>())
}

#[test]
fn stolen_key_is_reported_for_its_account() {
    let temp = directory();
    let report = detect(temp.path(), &(ordinary_days(400) + &stolen_key()), "--out out.json");
    assert_eq!(titles(&report["incidents"]), [STOLEN]);
    assert_eq!(items(&report["incidents"]).count(), 1);
    let advice = report["incidents"][0]["advice"].as_str().unwrap();
    assert!(advice.contains("access keys") && !advice.contains("host"), "{advice}");
    let id = report["incidents"][0]["findings"][0].as_str().unwrap();
    let explained = output(temp.path(), &["explain", id]);
    assert!(explained.contains("user3 called CreateKey from 198.51.100.7 (nimbus storage, ap-9)"));
    let written = fs::read_to_string(temp.path().join("out.json")).unwrap();
    let finding: Value = serde_json::from_str(written.lines().last().unwrap()).unwrap();
    let evidence = &finding["evidences"];
    assert_eq!(evidence[0]["data"]["event_class_uid"], 6_003);
    assert_eq!(evidence[1]["api"]["operation"], "CreateKey");
    assert_eq!(evidence[1]["src_endpoint"]["ip"], "198.51.100.7");
}

#[test]
fn nothing_is_new_to_an_account_without_history() {
    let temp = directory();
    let report = detect(temp.path(), &(call(WEDNESDAY, &json!({})) + &stolen_key()), "--no-state");
    assert_eq!(report["incidents"], json!([]));
}

#[test]
fn bursts_of_new_or_denied_operations_are_discovery() {
    let temp = directory();
    for (result, count, rule) in [("success", 45, "burst of new"), ("denied", 16, "probing")] {
        let one = |n: i64| {
            let (operation, part) = (format!("List{n}"), format!("service{}", n % 12));
            call(WEDNESDAY + n, &json!({ "nimbus": operation, "part": part, "result": result }))
        };
        let log = ordinary_days(400) + &(0..count).map(one).collect::<String>();
        let report = detect(temp.path(), &log, "--no-state");
        let [title] = titles(&report["incidents"])[..] else { panic!("{}", report["incidents"]) };
        assert!(title.starts_with("Account user3: ") && title.contains(rule), "{title}");
        assert_eq!(report["incidents"][0]["class"], "discovery");
    }
}

#[test]
fn sign_ins_join_the_calls_of_their_account() {
    let temp = directory();
    let log = call(0, &json!({ "nimbus": "SignIn", "factor": "none" }))
        + &call(60, &json!({ "nimbus": "StopAudit" }))
        + &call(90, &json!({ "nimbus": "StopAudit", "who": null, "from": "203.0.113.9" }));
    let report = detect(temp.path(), &log, "--no-state --rules rules.yml");
    let mut found = titles(&report["incidents"]);
    found.sort_unstable();
    assert_eq!(found, ["Account user3: Audit log stopped", "Audit log stopped from 203.0.113.9"]);
    assert_eq!(report["incidents"][0]["findings"].as_array().unwrap().len(), 2);
}

#[test]
fn models_flag_unusual_calls_without_rules() {
    let temp = directory();
    let one = |n: i64| {
        let fields = json!({ "nimbus": format!("Wipe{n}"), "zone": "ap-9", "result": "denied" });
        call(WEDNESDAY + n, &fields)
    };
    let log = ordinary_days(3_000) + &(0..60).map(one).collect::<String>();
    let report = detect(temp.path(), &log, "--no-state --no-built-in-rules");
    let found: Vec<_> = items(&report["incidents"]).map(|it| it["title"].to_string()).collect();
    assert!(found.len() == 1 && found[0].contains("user3: Anomalous Activity"), "{found:?}");
}

#[test]
fn visitors_of_a_web_server_are_not_infected_clients() {
    let temp = directory();
    let request = |n: i64, from: &str, site: String, client: &str| {
        let fields = json!({
            "nimbus": "Request", "who": null, "from": from, "server": "www.example.com",
            "site": site, "path": "/", "client": client,
        });
        call(n * 60, &fields)
    };
    let minute = |n: i64| {
        let sites = (0..9).map(|site| format!("s{n}-{site}.example.com"));
        request(n, "10.0.0.9", "www.example.com".into(), "uptime/1")
            + &request(n, "203.0.113.4", "www.example.com".into(), "MSIE 4.0; Windows NT")
            + &sites.map(|site| request(n, "203.0.113.5", site, "crawler/1")).collect::<String>()
    };
    let report = detect(temp.path(), &(0..50).map(minute).collect::<String>(), "--no-state");
    assert_eq!((&report["intake"]["events"], &report["incidents"]), (&json!(550), &json!([])));
}
