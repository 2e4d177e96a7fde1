//! Tests of the permissions and metrics of a new cluster.

use crate::rule_pages::{ID, User, read_rule};
use crate::support::cluster::Cluster;
use crate::support::command::{run, text};
use crate::support::http::{http_request, loss_count, metrics};
use crate::support::logs::log_cleared;
use crate::support::queries::{key, warnings};
use crate::support::scenarios::archive::search;
use crate::support::scenarios::reference::{cell, check_page};
use crate::support::wait::until;
use actors::losses::Loss;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::fs;

#[test]
fn search_needs_its_permission_and_is_audited() {
    let cluster = Cluster::start();
    let (dir, request) = (cluster.dir(), json!({ "query": "user:from-api" }));
    let status = |role| {
        let auth = key(dir, role);
        http_request(cluster.port, "POST /api/v1/search", &auth, &request).unwrap().0
    };
    assert_eq!((status("viewer"), status("analyst")), (403, 200));
    let (status, problem) = cluster.request(0, "POST /api/v1/search", &json!({ "query": "a AND" }));
    assert_eq!(status, 422, "{problem}");

    cluster.run("ca issue eve --operator --role viewer --folder watchfire-cluster");
    let operator = fs::read_to_string(dir.join("watchfire-cluster/operator.toml")).unwrap();
    fs::write(dir.join("watchfire-cluster/eve.toml"), operator.replace("\"operator.", "\"eve."))
        .unwrap();
    let refused = run(dir, &["search", "*", "--cluster", "watchfire-cluster/eve.toml"]);
    assert!(text(&refused.stderr).contains("events:search"), "{refused:?}");

    assert!(text(&run(dir, &["search", "*", "--site", "mars"]).stderr).contains("no site mars"));
    search(dir, "user:from-cli", &[]);
    cluster.settle();
    let log = cluster.get(0, "/api/v1/audit").to_string();
    assert!(log.contains("from-api") && log.contains("from-cli"), "{log}");
}

#[test]
fn new_cluster_exports_every_loss_counter_as_zero() {
    let cluster = Cluster::start();
    for node in cluster.port..cluster.port + 3 {
        let metrics = metrics(node, &cluster.auth);
        for kind in Loss::ALL {
            assert_eq!(loss_count(&metrics, kind.name()), Some(0.0), "{kind:?}");
        }
    }
    assert!(!warnings(cluster.dir()).contains("since start"));
}

#[test]
fn metrics_page_is_current() {
    let cluster = Cluster::start();
    let scrape =
        || (0..3).map(|node| metrics(cluster.port + node, &cluster.auth)).collect::<String>();
    // A histogram appears with its first value.
    cluster.sign_in(0, "ann", "viewer").send("POST /page-time", "path=/&ms=1");
    // These appear only after the first periodic check.
    let late = ["certificate_expiry", "silence_seconds"];
    let scraped = until("the nodes report all metrics", || {
        Some(scrape()).filter(|scraped| late.iter().all(|name| scraped.contains(name)))
    });
    let comments = |prefix: &str| -> BTreeMap<&str, &str> {
        scraped.lines().filter_map(|line| line.strip_prefix(prefix)?.split_once(' ')).collect()
    };
    let types = comments("# TYPE ");
    let mut page = "# Metrics\n\nEvery node serves these Prometheus metrics at `/metrics` of its \
                    [HTTP API](../guides/api.md). The built-in alerts have\n\
                    [runbooks](../operations/runbooks.md).\n\n\
                    | Name | Type | Description |\n|---|---|---|\n"
        .to_owned();
    for (name, help) in comments("# HELP ") {
        writeln!(page, "| `{name}` | {} | {} |", types[name], cell(help)).unwrap();
    }
    check_page("reference/metrics", &page);
}

#[test]
fn viewer_tests_rules_but_cannot_change_them() {
    let cluster = Cluster::start();
    let viewer = User::sign_in(&cluster, 1, "viewer");
    let [yaml, revision] = read_rule(&cluster, 1);
    let page = viewer.wait_for("/rules?rule=Security+event+log+cleared", "- 1102");
    assert!(page.contains("value=\"save\" disabled"), "{page}");
    viewer.wait_for("/rules?from=50", "51 to 100 of");

    let mut record = log_cleared("ws1", "2026-12-22T05:00:00Z");
    let test = |records: &str| viewer.edit("test", &[("yaml", &yaml), ("records", records)]);
    assert!(test(&record.to_string()).1.contains("Match: 1 of 1 record"));
    (record["EventID"], record["Note"]) = (json!(4616), json!("</textarea><script>"));
    let (status, page) = test(&record.to_string());
    assert!(status == 200 && page.contains("the record has 4616"), "{page}");
    assert!(page.contains("&lt;/textarea&gt;&lt;script&gt;"), "{page}");
    assert!(test("not a log").1.contains("Malformed record on line 1"));
    let (status, page) = test(&"x".repeat(200_000));
    assert!(status == 422 && page.contains("at most 128 KiB"));

    let changed = yaml.replace("1102", "1");
    assert_eq!(viewer.edit("save", &[("revision", &revision), ("yaml", &changed)]).0, 403);
    assert_eq!(viewer.send("POST /do/rule", &[("id", ID), ("act", "disable")]).0, 403);
    let tests = |rule: &str, body: Value| {
        let line = format!("POST /api/v1/rules/{rule}/tests");
        http_request(viewer.port, &line, &viewer.cookie, &body).unwrap()
    };
    assert_eq!(tests(ID, json!({ "records": "", "yaml": changed })).0, 403);

    // A correlation is tested with the rules that it counts.
    let timeout = "Dec 22 09:00:00 web1 sshd[9]: fatal: Timeout before authentication for \
                   203.0.113.9 port 50000\n";
    let correlation = "2f13f403-a015-449a-8f85-513dfd00d18e";
    let (_, _, result) = tests(correlation, json!({ "records": timeout.repeat(150) }));
    assert_eq!(result["counted"]["SSH authentication timeout"], 150, "{result}");
    assert_eq!(result["matches"], 1, "{result}");
    cluster.settle();
    assert_eq!(cluster.get(1, "/api/v1/documents"), json!({}));
    assert!(!cluster.get(1, "/api/v1/findings").to_string().contains("ws1"));
}
