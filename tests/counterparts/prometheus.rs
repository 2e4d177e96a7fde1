//! Tests that a real Prometheus can scrape a cluster using the configuration in `deploy`.

use crate::os::up::TestCluster;
use crate::support::command::{run, text};
use crate::support::conn::Conn;
use crate::support::http::{API_PORT_OFFSET, http_request, metrics};
use crate::support::ports::reserve_ports;
use crate::support::wait::until;
use serde_json::Value;
use std::collections::BTreeSet;
use std::fs;
use std::io::{BufRead as _, BufReader, Write as _};
use std::path::Path;
use std::process::{Child, Command, Stdio};

/// A Prometheus process and its port. The process is killed on drop.
struct Prometheus(Child, u16);

impl Drop for Prometheus {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

impl Prometheus {
    /// Starts Prometheus on an ephemeral port, with the configuration in `dir`.
    fn start(dir: &Path) -> Self {
        let mut command = Command::new("prometheus");
        command.args(["--config.file=prometheus.yml", "--storage.tsdb.path=samples"]);
        command.arg("--web.listen-address=127.0.0.1:0").current_dir(dir).stderr(Stdio::piped());
        let mut child = command.spawn().unwrap();
        let mut lines = BufReader::new(child.stderr.take().unwrap()).lines();
        let port = lines.find_map(|line| {
            let line = line.unwrap();
            let address = line.split_once("\"Listening on\" address=127.0.0.1:")?.1;
            address.split_whitespace().next()?.parse().ok()
        });
        std::thread::spawn(move || lines.for_each(drop));
        Self(child, port.expect("Prometheus logs its port"))
    }

    /// Returns the number of series that an expression yields.
    fn count(&self, expression: &str) -> Option<u64> {
        let query = format!("count({expression})");
        let query: String = query.bytes().map(|byte| format!("%{byte:02X}")).collect();
        let request_line = format!("GET /api/v1/query?query={query}");
        let (status, _, response) =
            http_request(self.1 - API_PORT_OFFSET, &request_line, "", &Value::Null)?;
        // Prometheus responds with 503 while it starts.
        assert!([200, 503].contains(&status), "{expression}: {status}");
        response["data"]["result"][0]["value"][1].as_str()?.parse().ok()
    }
}

/// Returns the Watchfire metric names that occur in `text`.
fn metric_names(text: &str) -> BTreeSet<&str> {
    let words = text.split(|c: char| !c.is_ascii_alphanumeric() && !"_:".contains(c));
    words.filter(|word| word.trim_start_matches("slo:").starts_with("watchfire_")).collect()
}

fn assert_promtool_accepts(metrics: &str) {
    let mut promtool =
        Command::new("promtool").args(["check", "metrics"]).stdin(Stdio::piped()).spawn().unwrap();
    promtool.stdin.take().unwrap().write_all(metrics.as_bytes()).unwrap();
    assert!(promtool.wait().unwrap().success(), "{metrics}");
}

#[test]
fn prometheus_has_data_for_each_panel_and_each_alert() {
    testkit::require_program("promtool");
    testkit::require_program("prometheus");
    let deploy = Path::new(env!("CARGO_MANIFEST_DIR")).join("deploy");
    let alerts = deploy.join("prometheus");
    let mut tested = Command::new("promtool");
    tested.args(["test", "rules", "alerts.test.yml"]).current_dir(&alerts);
    let tested = tested.output().unwrap();
    assert!(tested.status.success(), "{}", text(&tested.stderr));

    let temp = tempfile::tempdir().unwrap();
    let dir = &temp.path().canonicalize().unwrap();
    let first = reserve_ports();
    let _up = TestCluster::start(dir, first, &[]);
    // Delivery metrics exist per channel.
    assert!(run(dir, &["notify", "add", "archive", "file"]).status.success());
    // Ingest metrics exist per source.
    fs::write(dir.join("conn.log"), Conn::log(7, 0.2, false, 10)).unwrap();
    assert!(run(dir, &["send", "conn.log"]).status.success());
    let key = run(dir, &["access", "key", "prometheus", "--role", "viewer"]);
    fs::write(dir.join("watchfire.key"), text(&key.stdout).lines().next().unwrap()).unwrap();
    let mut config = fs::read_to_string(alerts.join("prometheus.yml")).unwrap();
    for (node, default_port) in (first..).zip(["8300", "8301", "8302"]) {
        config = config.replace(default_port, &(node + API_PORT_OFFSET).to_string());
    }
    fs::write(dir.join("prometheus.yml"), config.replace("15s", "1s")).unwrap();
    for file in ["alerts.yml", "objectives.yml"] {
        fs::copy(alerts.join(file), dir.join(file)).unwrap();
    }
    let prometheus = Prometheus::start(dir);
    until("all nodes are scraped", || (prometheus.count("up == 1") == Some(3)).then_some(()));

    let auth = format!("Authorization: Bearer {}", text(&key.stdout).lines().next().unwrap());
    assert_promtool_accepts(&metrics(first, &auth));

    let read = |file| fs::read_to_string(dir.join(file)).unwrap();
    let alerts = read("alerts.yml") + &read("objectives.yml");
    for name in metric_names(&alerts) {
        until(&format!("{name} has data"), || prometheus.count(name));
    }
    let dashboards = ["grafana/watchfire.json", "grafana/objectives.json"].map(|file| {
        serde_json::from_slice::<Value>(&fs::read(deploy.join(file)).unwrap()).unwrap()
    });
    for panel in dashboards.iter().flat_map(|it| it["panels"].as_array().unwrap()) {
        for target in panel["targets"].as_array().unwrap() {
            let expression = target["expr"].as_str().unwrap().replace("$__rate_interval", "10s");
            until(&format!("{expression} has data"), || prometheus.count(&expression));
        }
    }
}
