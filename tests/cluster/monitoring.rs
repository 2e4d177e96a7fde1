//! Tests of the health endpoints, latency histograms, log level and model switch of a cluster.

use crate::support::cluster::Cluster;
use crate::support::command::{run, text};
use crate::support::conn::{Conn, HEADER};
use crate::support::http::{http_request, metrics, value};
use crate::support::mock::MockService;
use crate::support::nodes::NODE_NAMES;
use crate::support::queries::{findings, items, warnings};
use crate::support::wait::{until, wait_for_health, wait_for_model};
use serde_json::{Value, json};

const FOREST: &str = "node/detection/shard[0]/detectors/forest";

/// Starts a cluster in which every node uses trained models.
pub fn start_with_models() -> Cluster {
    let cluster = Cluster::start();
    activate_models(&cluster);
    cluster
}

fn activate_models(cluster: &Cluster) {
    std::fs::write(cluster.dir().join("good.log"), Conn::log(8, 0.2, false, 4_000)).unwrap();
    cluster.run("train good.log --out good.model");
    cluster.run("bundle register good.model");
    cluster.run("bundle shadow 1");
    cluster.run("bundle canary 1 --region eu");
    cluster.run("bundle activate 1");
    cluster.settle();
}

fn wait_for_dependency(cluster: &Cluster, kind: &str, name: &str, status: &str) -> Value {
    until(&format!("{kind} {name} is {status}"), || {
        (0..2).find_map(|node| {
            let health = cluster.get(node, "/api/v1/health");
            let is_met =
                |it: &&Value| it["kind"] == kind && it["name"] == name && it["status"] == status;
            items(&health["dependencies"]).find(is_met).cloned()
        })
    })
}

/// Sends flows to the site of each region.
fn send_flows(cluster: &Cluster, seed: u64) {
    std::fs::write(cluster.dir().join(format!("{seed}.log")), Conn::log(seed, 0.2, false, 600))
        .unwrap();
    for node in NODE_NAMES {
        cluster.run(&format!("send {seed}.log --quiet --to {node} --source {node}-{seed}"));
    }
}

/// Returns the number of batches that a model has scored on each node.
fn inferences(cluster: &Cluster, model: &str) -> [u64; 3] {
    let series = format!("watchfire_model_inference_seconds_count{{model=\"{model}\"}}");
    [0, 1, 2].map(|node| {
        value(&metrics(cluster.port + node, &cluster.auth), &series).unwrap_or_default() as u64
    })
}

#[test]
fn health_follows_detectors_and_required_actors() {
    let cluster = start_with_models();
    send_flows(&cluster, 9);
    let health = wait_for_health(&cluster, 1, "the node is healthy", |it| it["status"] == "ok");
    let breaker = items(&health["circuitBreakers"]).find(|it| it["model"] == "forest").unwrap();
    assert_eq!(breaker["state"], "closed");
    assert!(breaker["failureRate"].is_f64() && breaker["responseTime"].is_f64(), "{breaker}");
    assert!(breaker.get("lastFailure").is_some(), "{breaker}");
    let anonymous = http_request(cluster.port + 1, "GET /api/v1/health", "X: 1", &Value::Null);
    assert_eq!(
        anonymous.unwrap().2,
        json!({ "status": "ok", "serving": true, "durable": true, "detached": false })
    );

    cluster.run(&format!("actors stop us-1 {FOREST}"));
    wait_for_model(&cluster, 1, "forest", "down");
    let health = cluster.get(1, "/api/v1/health");
    assert_eq!(
        (&health["status"], &health["impairedActors"][0]["path"]),
        (&json!("degraded"), &json!(FOREST))
    );
    assert_eq!(cluster.get_text(1, "/readyz").unwrap().0, 200, "the other models still vote");
    cluster.run(&format!("actors start us-1 {FOREST}"));
    wait_for_model(&cluster, 1, "forest", "available");

    cluster.run("actors suspend us-1 node/dealer");
    let status = |path| cluster.get_text(1, path).unwrap().0;
    until("the node is unready", || (status("/readyz") == 503).then_some(()));
    assert_eq!(status("/livez"), 200);
    assert_eq!(cluster.get(1, "/api/v1/health")["status"], "unavailable");
    cluster.run("actors resume us-1 node/dealer");
    cluster.wait_ready(1);
}

#[test]
fn health_lists_failing_dependencies() {
    let service = MockService::http(|_, _, _| (503, String::new()));
    let url = format!("http://{}", service.address);
    let occupied = format!("[[syslog]]\nlisten = \"{}\"\n", service.address);
    let cluster = Cluster::start_with(|nodes| nodes.configure("eu-1", &occupied));
    wait_for_dependency(&cluster, "stream", &format!("syslog:{}", service.address), "down");
    wait_for_dependency(&cluster, "peer", "ap-1", "up");
    cluster.nodes.kill("ap-1");
    cluster.settle();
    let peer = wait_for_dependency(&cluster, "peer", "ap-1", "down");
    assert!(peer["error"].as_str().unwrap().contains("no heartbeat"), "{peer}");

    cluster.run(&format!("notify add hook webhook {url}/path-secret --internal"));
    cluster.attack("ws1");
    let channel = wait_for_dependency(&cluster, "channel", "hook", "down").to_string();
    assert!(channel.contains("503") && !channel.contains("path-secret"), "{channel}");

    // The cluster cannot settle while a channel fails.
    cluster.run("notify remove hook");

    let bans = format!("type = 'crowdsec'\nurl = '{url}'\nmachine = 'm'\npassword = 'p'\n");
    cluster.set_up_responses(&format!(
        "[site.actuators.bans]\n{bans}[site.categories]\nfirewall = ['bans']\n"
    ));
    // The check of the new integration is its first call.
    wait_for_dependency(&cluster, "actuator", "bans", "down");
}

#[test]
fn field_that_disappears_from_a_log_is_reported() {
    let cluster = Cluster::start();
    let log = Conn::log(5, 0.2, false, 6_000);
    let records = log.strip_prefix(HEADER).unwrap().lines().enumerate().map(|(n, line)| {
        let mut fields: Vec<&str> = line.split('\t').collect();
        if n >= 3_000 {
            fields[9] = "-";
        }
        fields.join("\t") + "\n"
    });
    std::fs::write(
        cluster.dir().join("conn.log"),
        HEADER.to_owned() + &records.collect::<String>(),
    )
    .unwrap();
    cluster.run("send conn.log --to eu-1 --quiet");
    let issues = &cluster.get(0, "/api/v1/health")["dataQuality"];
    assert!(
        issues[0]["description"].as_str().is_some_and(|it| it.contains("`orig_bytes` missing")),
        "{issues}"
    );
    assert_eq!(cluster.sum(|metrics| value(metrics, "watchfire_data_quality_issues")), 1.0);
    until("the issue is a warning", || {
        warnings(cluster.dir()).contains("`orig_bytes` missing").then_some(())
    });
}

#[test]
fn explanations_use_the_configured_budget() {
    let cluster = Cluster::start_with(|nodes| {
        nodes.edit_all_configs(|config| config.replace("10/million", "50%"));
    });
    activate_models(&cluster);
    std::fs::write(cluster.dir().join("conn.log"), Conn::log(3, 0.2, false, 20)).unwrap();
    cluster.run("send conn.log --to eu-1 --quiet");
    cluster.settle();

    let found = findings(cluster.dir(), &[]);
    let id = found[0]["id"].as_str().unwrap();
    let changed_columns = |explanation: Value| -> Vec<Value> {
        let dossier = &explanation["examples"][0]["models"]["decided"]["dossier"];
        items(&dossier["counterfactual"]).map(|change| change["column"].clone()).collect()
    };
    let explain = |options: &str| changed_columns(cluster.json(&format!("explain {id} {options}")));
    let configured = explain("--output json --budget 50%");
    assert_ne!(explain("--output json --budget 10/million"), configured);
    assert_eq!(explain("--output json"), configured);
    let served = cluster.get(1, &format!("/api/v1/findings/{id}/explanation"));
    assert_eq!(changed_columns(served), configured);
}

#[test]
fn field_that_a_log_never_had_is_counted_by_nodes_and_detect() {
    let cluster = Cluster::start();
    let complete = Conn::log(5, 0.2, false, 200);
    let renamed = complete.replace("orig_bytes", "volume").replace("orig_ip_bytes", "wire_volume");
    std::fs::write(cluster.dir().join("complete.log"), complete).unwrap();
    std::fs::write(cluster.dir().join("renamed.log"), renamed).unwrap();

    cluster.run("send complete.log renamed.log --to eu-1 --quiet");
    let health = cluster.get(0, "/api/v1/health");
    let counts: Vec<_> =
        items(&health["missingFields"]).filter(|count| count["field"] == "orig_bytes").collect();
    assert_eq!(counts.len(), 1, "{health}");
    assert!(counts[0]["source"].to_string().contains("renamed.log"), "{health}");
    assert_eq!(counts[0]["missing"], 200);

    let flow = json!({ "timestamp": 1_767_600_000, "sourceIp": "10.0.0.1",
        "destinationIp": "10.0.0.2", "destinationPort": 443 });
    cluster.post_log(1, &flow);
    let pushed = cluster.get(1, "/api/v1/health");
    assert!(items(&pushed["missingFields"]).any(|count| count["field"] == "duration"), "{pushed}");

    let session = cluster.sign_in(2, "vera", "viewer");
    let page = session.wait_for("/sources?q=renamed", "<code>orig_bytes</code>");
    assert!(page.contains("200 of 200 flow events"), "{page}");
    assert!(!page.contains("<code>duration</code>"), "the filter applies: {page}");

    let summary = cluster.run("detect --no-state renamed.log");
    assert!(summary.contains("renamed.log: all flow events lack `orig_bytes`"), "{summary}");
}

#[test]
fn models_are_switched_by_name_and_region_while_rules_decide() {
    let cluster = start_with_models();
    assert_eq!(
        cluster.run("cluster ml off --model forest --region eu"),
        "off: the forest model in region eu\n"
    );
    wait_for_model(&cluster, 0, "forest", "disabled");
    wait_for_model(&cluster, 1, "forest", "available");
    send_flows(&cluster, 10);
    assert_eq!(inferences(&cluster, "bayes").map(|n| n > 0), [true; 3]);
    assert_eq!(inferences(&cluster, "forest").map(|n| n > 0), [false, true, true]);

    assert_eq!(cluster.request(1, "PUT /api/v1/ml", &json!({ "enabled": false })).0, 204);
    (0..3).for_each(|node| wait_for_model(&cluster, node, "bayes", "disabled"));
    let before = inferences(&cluster, "bayes");
    send_flows(&cluster, 2);
    cluster.attack("ws1");
    cluster.settle();
    assert_eq!(findings(cluster.dir(), &["--entity", "ws1"]).len(), 1);
    assert_eq!(inferences(&cluster, "bayes"), before);
    assert!(warnings(cluster.dir()).contains("models are turned off"));

    assert_eq!(cluster.run("cluster ml on"), "all models are on\n");
    wait_for_model(&cluster, 0, "forest", "available");
    send_flows(&cluster, 4);
    assert!(inferences(&cluster, "forest")[0] > 0);
    let unknown = text(&run(cluster.dir(), &["cluster", "ml", "off", "--region", "mars"]).stderr);
    assert!(unknown.contains("mars"), "{unknown}");
}

#[test]
fn latencies_are_exported_as_histograms() {
    let cluster = Cluster::start();
    cluster.attack("ws1");
    cluster.settle();
    for series in [
        "watchfire_api_request_seconds_count{method=\"POST\",route=\"/api/v1/logs\"}",
        "watchfire_ingest_to_finding_seconds_count",
        "watchfire_actor_mailbox_wait_seconds_count{actor=\"features\"}",
    ] {
        assert!(cluster.sum(|metrics| value(metrics, series)) >= 1.0, "{series}");
    }
}

#[test]
fn active_users_count_people_within_each_window() {
    let cluster = Cluster::start();
    let active = || {
        let metrics = metrics(cluster.port, &cluster.auth);
        assert!(!metrics.contains("annika"), "{metrics}");
        ["5m", "1h", "24h"].map(|window| {
            value(&metrics, &format!("watchfire_active_users{{window=\"{window}\"}}")).unwrap()
        })
    };
    assert_eq!(active(), [0.0; 3], "an API key is not a user");

    let annika = cluster.sign_in(0, "annika", "analyst");
    cluster.sign_in(0, "ben", "viewer");
    cluster.sign_in(1, "cid", "viewer");
    assert_eq!(active(), [2.0; 3]);

    crate::os::thread::sleep(std::time::Duration::from_secs(301));
    annika.get("/incidents");
    assert_eq!(active(), [1.0, 2.0, 2.0]);
}

#[test]
fn page_times_are_labelled_by_route_and_capped() {
    let cluster = Cluster::start();
    let ann = cluster.sign_in(0, "ann", "viewer");
    let report = |body: &str| ann.send("POST /page-time", body).status;

    assert_eq!(report("path=/incidents/inc-3fa92b01c770&ms=500"), 204);
    assert_eq!(report("path=/incidents/inc-3fa92b01c771&ms=99999999"), 204);
    for invalid in ["path=/nowhere&ms=1", "path=/incidents/ann&ms=1", "path=/&ms=-1"] {
        assert!((400..500).contains(&report(invalid)), "{invalid}");
    }

    let metrics = metrics(cluster.port, &cluster.auth);
    let sums =
        metrics.lines().filter(|line| line.starts_with("watchfire_console_page_seconds_sum"));
    let expected = r#"watchfire_console_page_seconds_sum{page="/incidents/{id}"} 60.5"#;
    assert_eq!(Vec::from_iter(sums), [expected]);
}
