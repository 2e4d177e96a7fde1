//! A cluster of processes learns what it had no models for, whatever ends meanwhile.

use crate::api::{admin, ask, kill};
use crate::bundle::{list, run, uses};
use crate::cluster::{Up, ports, until};
use crate::conn::Conn;
use serde_json::{Value, json};
use std::path::Path;
use std::time::{Duration, Instant};

fn said(at: &Path, line: &str) -> String {
    run(at, &line.split(' ').collect::<Vec<_>>()).unwrap()
}

fn status(at: &Path) -> Value {
    let said = run(at, &["learning", "status", "--output", "json"]);
    serde_json::from_str(&said.unwrap_or_default()).unwrap_or_default()
}

/// A person activates a bundle that knows flows alone.
fn activate_by_hand(at: &Path) {
    std::fs::write(at.join("good.log"), Conn::log(8, 0.2, false, 3_000)).unwrap();
    said(at, "train good.log --output good.model");
    said(at, "bundle register good.model");
    said(at, "bundle shadow 1");
    until("a node is ready", || run(at, &["bundle", "canary", "1", "--region", "eu"]).ok());
    said(at, "bundle activate 1");
    until("all use it", || (uses(at) == [Some(1); 3]).then_some(()));
}

#[test]
fn a_better_bundle_is_learnt_and_reaches_all_whatever_ends() {
    let folder = tempfile::tempdir().unwrap();
    let (at, port) = (&folder.path().canonicalize().unwrap(), ports(4));
    let up = Up::start(at, port, &[]);
    let cookie = admin(at, port);
    assert!(said(at, "learning run").contains("no class of events has enough"));
    activate_by_hand(at);
    assert_eq!(status(at)["mode"], "pinned", "what a person chose stays");
    said(at, "learning resume");
    run(at, &["learning", "set", "--percent", "0"]).unwrap_err();
    said(at, "generate --out day --hours 6");
    said(at, "send day/dns.log --quiet");

    let asked = || ask(port, "POST /api/ml/retraining", &cookie, &Value::Null).unwrap().2;
    assert_eq!([asked(), asked()], [json!({ "cycle": 2 }), json!({ "cycle": 2 })]);
    let learner = until("it learns", || {
        Some(status(at)).filter(|it| it["doing"].is_string() || it["cycles"][0]["number"] == 2)
    });
    kill(at, learner["node"].as_str().unwrap());
    // Training gets what other tests leave of the processors.
    let began = Instant::now();
    while !matches!(list(at)["bundles"]["2"]["stage"].as_str(), Some("shadow" | "canary")) {
        assert!(began.elapsed() < Duration::from_secs(300), "nobody goes on: {}", status(at));
        std::thread::sleep(Duration::from_millis(500));
    }
    for node in ["ap-1", "eu-1", "us-1"] {
        kill(at, node);
    }
    drop(up);
    let _up = Up::start(at, port, &[]);
    let began = Instant::now();
    for round in 0.. {
        if uses(at) == [Some(2); 3] {
            break;
        }
        assert!(began.elapsed() < Duration::from_secs(240), "{}", list(at));
        said(
            at,
            &format!("generate --out more --hours 1 --start {}", 1_767_690_000 + round * 86_400),
        );
        said(at, &format!("send more/dns.log --quiet --source more{round}"));
        std::thread::sleep(Duration::from_secs(5));
    }
    assert!(said(at, "bundle compare 2 2 --on day/dns.log").contains("0 go away and 0 come"));
    let looser = said(at, "bundle compare 2 2 --budget-b 1% --on day/dns.log");
    assert!(looser.contains("B alone") && !looser.contains("A alone"), "{looser}");
    answers_about_its_models(at, port, &cookie);
}

fn answers_about_its_models(at: &Path, port: u16, cookie: &str) {
    let get =
        |route: &str| ask(port, &format!("GET /api/ml/{route}"), cookie, &Value::Null).unwrap().2;
    assert_eq!(get("model-status")["nodes"]["us-1"]["version"], 2);
    assert_eq!(get("drift-detection")["classes"][0]["class"], "dns");
    assert!(
        get("feature-importance")["classes"][0]["features"][0]["importance"].as_f64() > Some(0.0)
    );
    let log = std::fs::read_to_string(at.join("day/dns.log")).unwrap();
    let score = |bundle: u64| {
        let body = json!({ "records": log.lines().take(20).collect::<Vec<_>>(), "bundle": bundle });
        ask(port, "POST /api/ml/custom-scoring", cookie, &body).unwrap()
    };
    let [old, new] = [1, 2].map(|bundle| score(bundle).2["scores"][0].clone());
    assert!(old["line"] == 9 && old["score"].is_null() && new["score"].is_number(), "{old} {new}");
    assert_eq!(score(99).0, 422);
    let key = json!({ "name": "platform", "role": "platform-operator" });
    let key = ask(port, "POST /api/v1/keys", cookie, &key).unwrap().2;
    let key = format!("Authorization: Bearer {}", key["key"].as_str().unwrap());
    let clear = |flag: &str| {
        ask(port, &format!("DELETE /api/v1/flags/{flag}"), &key, &Value::Null).unwrap().0
    };
    until("it may change flags", || (clear("any") == 204).then_some(()));
    assert_eq!(["learning.mode", "responses-stopped"].map(clear), [403; 2]);
}

#[test]
fn the_first_day_of_a_month_ends_with_models() {
    let told = said(tempfile::tempdir().unwrap().path(), "learning month --days 1");
    assert!(told.contains("on schedule, flow: better"), "{told}");
}

#[test]
fn what_is_labelled_as_expected_is_not_told_again() {
    let folder = tempfile::tempdir().unwrap();
    let at = folder.path();
    said(at, "generate --out day --hours 0.2 --campaign scan");
    let told = said(at, "detect day/conn.log --state state");
    let finding = told.split_once("watchfire explain ").unwrap().1.split_whitespace().next();
    said(at, &format!("label {} expected --state state", finding.unwrap()));
    let again = said(at, "detect day/conn.log --state state");
    assert!(told.contains("scans ports") && !again.contains("scans ports"), "{told}{again}");
}
