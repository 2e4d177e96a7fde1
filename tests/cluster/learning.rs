//! Tests that a multi-process cluster trains models for new event classes, even when nodes are
//! killed along the way.

use crate::os::tempdir;
use crate::support::command::run_line;
use crate::support::http::http_request;
use crate::support::nodes::{Layout, NodeProcesses};
use crate::support::ports::reserve_ports;
use crate::support::queries::items;
use crate::support::scenarios::digest::log;
use crate::support::scenarios::learning::{activate_manually, status};
use crate::support::session::admin_cookie;
use crate::support::wait::{settle, until};
use serde_json::{Value, json};

#[test]
fn schedule_and_labels_trigger_cycles() {
    let temp = tempdir();
    let (dir, port) = (&temp.path().canonicalize().unwrap(), reserve_ports());
    let _nodes = NodeProcesses::launch(dir, port, Layout::THREE_REGIONS);
    let cookie = admin_cookie(dir, port);
    let ask = |request_line: &str, body| http_request(port, request_line, &cookie, &body).unwrap();
    activate_manually(dir);
    std::fs::write(dir.join("new.log"), log("10.77.0.2", 200)).unwrap();
    run_line(dir, "send new.log --quiet");
    let printed = run_line(dir, "learning inspect");
    assert!(printed.contains("10.77.0.2 (200 events): this device is new"), "{printed}");

    // Backdate the last cycle.
    let expect_cycle_after = |hours: i64, cause: &str| {
        let mut last = status(dir)["cycles"][0].clone();
        let number = last["number"].as_u64().unwrap();
        last["began"] = json!(last["began"].as_i64().unwrap() - hours * 3_600_000_000);
        let flag = format!("PUT /api/v1/flags/learning.cycle.{number}");
        assert!(ask(&flag, json!({ "value": last.to_string() })).0 < 300);
        let next =
            || Some(status(dir)["cycles"][0].clone()).filter(|it| it["number"] == number + 1);
        assert_eq!(until("the next cycle", next)["cause"], cause);
    };
    run_line(dir, "learning run");
    expect_cycle_after(25, "schedule");
    run_line(dir, "generate --out day --duration 0.2h --campaign scan");
    run_line(dir, "send day/conn.log --quiet");
    settle(dir);
    let all = ask("GET /api/v1/findings", Value::Null).2;
    let scan = items(&all["threats"]).find(|finding| finding.to_string().contains("T1046"));
    let finding = scan.unwrap()["id"].as_str().unwrap();
    run_line(dir, &format!("label {finding} tp --cluster watchfire-cluster/operator.toml"));
    run_line(dir, "learning set --labels 1");
    until("the label is known", || (status(dir)["truePositives"] == 1).then_some(()));
    expect_cycle_after(2, "labels");

    let expected = |host| json!({ "finding": finding, "host": host, "reason": "our scanner" });
    assert_eq!(ask("POST /api/v1/exceptions", expected(Some("10.0.0.1"))).0, 422);
    let (code, _, added) = ask("POST /api/v1/exceptions", expected(None));
    assert!(code == 201 && added["scope"].as_str().unwrap().contains("10.20."), "{added}");
}
