//! Tests that confidence and precision follow the analysts' labels, and that an account's risk
//! agrees with its level.

use crate::support::cluster::Cluster;
use crate::support::conn::Conn;
use crate::support::http::value;
use crate::support::logs::log_cleared;
use crate::support::mock::MockService;
use crate::support::queries::{findings, items};
use serde_json::{Value, json};

/// Clears the security log of `host`, and returns the result for that event.
fn analyze(cluster: &Cluster, host: &str) -> Value {
    let request = json!({ "events": [log_cleared(host, "2026-12-22T05:00:00Z")] });
    let (_, mut response) = cluster.request(0, "POST /api/threat/detect-realtime", &request);
    cluster.settle();
    response["results"][0].take()
}

fn label(cluster: &Cluster, finding: &Value, label: &str) {
    cluster.run(&format!("label {} {label}", finding.as_str().unwrap()));
    cluster.settle();
}

/// Returns the JSON line that mentions `host`.
fn line_about(lines: &str, host: &str) -> Value {
    serde_json::from_str(lines.lines().find(|line| line.contains(host)).unwrap()).unwrap()
}

fn exported(cluster: &Cluster, node: u16, host: &str) -> Value {
    let (_, lines) = cluster.get_text(node, "/api/threat/export?format=ocsf").unwrap();
    line_about(&lines, host)
}

fn metric(cluster: &Cluster, node: u16, series: &str) -> Option<f64> {
    let (_, metrics) = cluster.get_text(node, "/metrics").unwrap();
    value(&metrics, &format!("watchfire_{series}"))
}

#[test]
fn confidence_is_unknown_until_similar_findings_are_labelled() {
    let cluster = Cluster::start();
    let siem = MockService::recorder();
    cluster
        .run(&format!("notify add siem splunk http://{} --token t0ken --internal", siem.address));

    let earlier = ["ws1", "ws2", "ws3"].map(|host| analyze(&cluster, host));
    assert!(earlier[0]["confidence"].is_null(), "{earlier:?}");
    assert_eq!(exported(&cluster, 1, "ws1")["confidence"], "Unknown");

    for result in &earlier {
        label(&cluster, &result["finding"], "tp");
    }
    let estimate = analyze(&cluster, "ws4")["confidence"].as_f64().unwrap();
    assert!((0.6..1.0).contains(&estimate), "{estimate}");

    let score = (estimate * 100.0).round();
    siem.wait_for("ws4");
    assert_eq!(line_about(&siem.accepted().join("\n"), "ws4")["event"]["confidence_score"], score);
    for node in 0..3 {
        assert_eq!(exported(&cluster, node, "ws4")["confidence_score"], score);
        assert_eq!(exported(&cluster, node, "ws1")["confidence_score"], 100);
    }

    for result in &earlier {
        label(&cluster, &result["finding"], "fp");
    }
    assert_eq!(exported(&cluster, 2, "ws4")["confidence"], "Low");
}

#[test]
fn precision_of_a_rule_follows_its_labels_on_every_node() {
    let cluster = Cluster::start();
    let results = ["ws1", "ws2", "ws3"].map(|host| analyze(&cluster, host));
    let rule = &results[0]["rules"][0];
    let precision = format!("rule_precision_ratio{{rule={rule}}}");
    let labelled = format!("rule_labelled_findings{{rule={rule}}}");
    assert_eq!(metric(&cluster, 0, &precision), None);

    label(&cluster, &results[0]["finding"], "tp");
    label(&cluster, &results[1]["finding"], "fp");
    for node in 0..3 {
        assert_eq!(metric(&cluster, node, &precision), Some(0.5));
        assert_eq!(metric(&cluster, node, &labelled), Some(2.0));
    }

    label(&cluster, &results[1]["finding"], "none");
    assert_eq!(metric(&cluster, 1, &precision), Some(1.0));
}

#[test]
fn label_counts_for_each_model_that_flagged_the_finding() {
    let cluster = crate::monitoring::start_with_models();
    std::fs::write(cluster.dir().join("scan.log"), Conn::log(9, 0.2, true, 6_000)).unwrap();
    cluster.run("send scan.log --quiet");
    cluster.settle();

    let all = findings(cluster.dir(), &[]);
    let flagged = all.iter().find(|finding| finding["voters"][0].is_string()).unwrap();
    label(&cluster, &flagged["id"], "tp");

    for model in items(&flagged["voters"]) {
        let precision = format!("model_precision_ratio{{model={model}}}");
        assert_eq!(metric(&cluster, 2, &precision), Some(1.0));
    }
}

#[test]
fn account_has_the_same_score_and_level_in_all_routes() {
    let cluster = Cluster::start();
    let logon = |success: bool| {
        json!({
            "eventType": "login", "sourceIp": "45.2.0.3", "host": "web1", "success": success,
        })
    };
    let mut events = vec![logon(false); 60];
    events.push(logon(true));
    let analyze = |events: &[Value]| {
        let request = json!({ "userId": "ann", "events": events });
        cluster.request(0, "POST /api/threat/analyze-behavior", &request).1["user"].take()
    };
    analyze(&events);
    cluster.settle();

    let entity = cluster.get(2, "/api/v1/entities/ann/risk?kind=user");
    assert!(entity["score"].as_f64() > Some(0.0), "{entity}");
    for account in [analyze(&[]), cluster.get(1, "/api/v1/accounts/ann")] {
        assert_eq!((&account["score"], &account["level"]), (&entity["score"], &entity["level"]));
    }
}
