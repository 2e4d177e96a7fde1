//! Tests of a node's early warnings: its log, certificate expiry and clock skew.

use crate::os::up::TestCluster;
use crate::support::command::{run, text, watchfire};
use crate::support::ports::reserve_ports;
use crate::support::three_nodes::ThreeNodes;
use crate::support::wait::{settle, until};
use bootstrap::{Identity, Links, authority, verify_certificate};
use cluster::tcp::TcpConnector;
use host::files::read;
use node_config::adapters::cluster_files::{credentials, node_config, write_key_pair};
use node_health::renewal::CertificateRenewer;
use serde_json::{Value, json};
use std::fs;
use std::io::{BufRead as _, BufReader};
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::process::{Child, Stdio};
use std::sync::Arc;
use std::time::{Duration, SystemTime};

const DAY: Duration = Duration::from_secs(24 * 3_600);

/// A node that logs to a file and is killed on drop.
struct Node(Child);

impl Node {
    fn start(dir: &Path, arguments: &[&str], log: &str) -> Self {
        let log = fs::File::create(dir.join(log)).unwrap();
        let config = ["node", "--config", "watchfire-cluster/eu-1.toml", "--while-stdin"];
        let mut command = watchfire(dir);
        command.args(config).args(arguments).stdin(Stdio::piped()).stdout(Stdio::null());
        Self(command.stderr(log).spawn().unwrap())
    }
}

impl Drop for Node {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// Waits for the first log line that contains `needle`, and returns it.
fn wait_for_line(log: &Path, needle: &str) -> String {
    until(needle, || {
        let log = fs::read_to_string(log).ok()?;
        log.lines().find(|line| line.contains(needle)).map(str::to_owned)
    })
}

#[test]
fn node_logs_only_timestamped_warnings() {
    let temp = tempfile::tempdir().unwrap();
    let dir = &temp.path().canonicalize().unwrap();
    let port = reserve_ports();
    let up = TestCluster::start(dir, port, &["--regions", "eu", "--nodes", "2"]);
    let ca = ["ca", "issue", "ann", "--operator", "--folder", "watchfire-cluster"];
    assert!(run(dir, &ca).status.success());
    let operator = dir.join("watchfire-cluster/operator.toml");
    let ann = fs::read_to_string(operator).unwrap().replace("\"operator.", "\"ann.");
    fs::write(dir.join("watchfire-cluster/ann.toml"), ann).unwrap();
    assert!(run(dir, &["cluster", "bar", "ann", "--operator"]).status.success());
    let log = dir.join("watchfire-cluster/eu-1.log");
    let refused = || run(dir, &["cluster", "status", "--cluster", "watchfire-cluster/ann.toml"]);
    assert!(!refused().status.success());
    let warned = wait_for_line(&log, "is on the deny list");
    let (time, rest) = warned.split_once(' ').unwrap();
    let shape: String = time.chars().map(|c| if c.is_ascii_digit() { '0' } else { c }).collect();
    assert!(shape.starts_with("0000-00-00T00:00:00") && shape.ends_with('Z'), "{warned}");
    assert!(rest.trim_start().starts_with("WARN"), "{warned}");
    // Neither joining nor shutting down should log a warning.
    up.stop();
    for name in ["eu-1", "eu-2"] {
        let log = fs::read_to_string(dir.join(format!("watchfire-cluster/{name}.log"))).unwrap();
        let warnings = log.lines().filter(|l| l.contains("WARN") || l.contains("ERROR"));
        assert!(warnings.clone().all(|line| line.contains("is on the deny list")), "{log}");
    }

    // The same warning in JSON format.
    let _node = Node::start(dir, &["--log-format", "json"], "json.log");
    settle(dir);
    assert!(!refused().status.success());
    let warned: Value =
        serde_json::from_str(&wait_for_line(&dir.join("json.log"), "is on the deny list")).unwrap();
    assert_eq!(warned["level"], "WARN");
    assert!(warned["message"].is_string() && warned["timestamp"].is_string(), "{warned}");
}

/// Issues `name` a 90-day certificate that is backdated by `days`.
fn issue_backdated(dir: &Path, name: &str, days: u32) {
    let cluster_dir = dir.join("watchfire-cluster");
    let identity = match name {
        "operator" => Identity::operator("dev", name),
        _ => Identity::node("dev", "eu", name),
    };
    let issued = SystemTime::now() - DAY * days;
    let key = read(&cluster_dir.join("ca.key")).unwrap();
    let certificate = authority::issue(&key, &identity.unwrap(), issued, DAY * 90).unwrap();
    let path = |extension: &str| cluster_dir.join(format!("{name}.{extension}"));
    write_key_pair(&path("pem"), &path("key"), &certificate).unwrap();
}

/// Waits until eu-1 responds, and returns its status.
fn node_status(dir: &Path) -> Value {
    until("the node responds", || {
        let all = run(dir, &["cluster", "status", "--output", "json"]);
        let all: Value = serde_json::from_slice(&all.stdout).ok()?;
        all["eu-1"]["certificate_days_left"].is_u64().then(|| all["eu-1"].clone())
    })
}

#[test]
fn certificate_expiry_is_reported_before_and_after() {
    let temp = tempfile::tempdir().unwrap();
    let dir = &temp.path().canonicalize().unwrap();
    let up = TestCluster::start(dir, reserve_ports(), &["--regions", "eu"]);
    let now = node_status(dir);
    assert_eq!((&now["certificate_days_left"], &now["warnings"]), (&json!(364), &json!([])));
    up.stop();
    issue_backdated(dir, "eu-1", 70);
    let node = Node::start(dir, &[], "eu-1.log");
    let warned = wait_for_line(&dir.join("eu-1.log"), "expires in 19 days");
    assert!(warned.contains("WARN") && warned.contains("watchfire ca issue"), "{warned}");
    let now = node_status(dir);
    assert_eq!(now["certificate_days_left"], 19);
    assert!(now["warnings"][0].as_str().unwrap().contains("expires in 19 days"), "{now}");
    let table = text(&run(dir, &["cluster", "status"]).stdout);
    assert!(table.contains("eu-1             19 days  node certificate"), "{table}");
    drop(node);
    issue_backdated(dir, "eu-1", 91);
    issue_backdated(dir, "operator", 91);
    let refused = |arguments: &[&str], command: &str| {
        let output = run(dir, arguments);
        let error = text(&output.stderr);
        assert_eq!(output.status.code(), Some(1), "{error}");
        assert!(
            error.contains("the certificate expired on ") && error.contains(command),
            "{error}"
        );
    };
    let config = ["node", "--config", "watchfire-cluster/eu-1.toml"];
    refused(&config, "`watchfire ca issue eu-1 --region eu`");
    refused(&["cluster", "status"], "`watchfire ca issue operator --operator --role admin`");
}

#[test]
fn only_the_skewed_node_warns_of_clock_skew() {
    let mut world = ThreeNodes::start();
    world.stop("us-1");
    let mut command = world.command("us-1");
    command.env("AHEAD", "20");
    world.spawn("us-1", command);
    world.wait_ready("us-1");
    let warnings = until("the node detects its clock skew", || {
        let all = world.status();
        (all["us-1"]["warnings"].as_array()?.len() == 1).then_some(all)
    });
    let warning = warnings["us-1"]["warnings"][0].as_str().unwrap();
    assert!(warning.contains("20 s ahead of") || warning.contains("19 s ahead of"), "{warning}");
    for other in ["eu-1", "ap-1"] {
        assert_eq!(warnings[other]["warnings"], json!([]), "{other}");
    }
}

/// Starts `watchfire ca serve` and returns the process and its address.
fn serve(dir: &Path) -> (Node, String) {
    let mut child = watchfire(dir)
        .args(["ca", "serve", "--folder", "watchfire-cluster", "--listen", "127.0.0.1:0"])
        .args(["--output", "json"])
        .stdout(Stdio::piped())
        .stderr(fs::File::create(dir.join("ca.log")).unwrap())
        .spawn()
        .unwrap();
    let mut printed = String::new();
    let mut out = BufReader::new(child.stdout.take().unwrap());
    while !printed.ends_with("}\n") {
        assert!(out.read_line(&mut printed).unwrap() > 0, "{printed}");
    }
    let printed: Value = serde_json::from_str(&printed).unwrap();
    (Node(child), printed["address"].as_str().unwrap().to_owned())
}

#[test]
fn node_renews_and_uses_its_certificate() {
    let temp = tempfile::tempdir().unwrap();
    let dir = &temp.path().canonicalize().unwrap();
    TestCluster::start(dir, reserve_ports(), &["--regions", "eu"]).stop();
    let (ca, address) = serve(dir);
    let config = dir.join("watchfire-cluster/eu-1.toml");
    let set_renewal_address = |address: &str| {
        let text = fs::read_to_string(&config).unwrap();
        let renew = text.lines().find(|line| line.contains("renew = ")).unwrap().to_owned();
        fs::write(&config, text.replace(&renew, &format!("renew = {address:?}"))).unwrap();
    };
    // At first, nothing listens at the renewal address.
    set_renewal_address("127.0.0.1:9");
    issue_backdated(dir, "eu-1", 61);
    let node = Node::start(dir, &[], "eu-1.log");
    let warned = wait_for_line(&dir.join("eu-1.log"), "failed to renew the node certificate");
    assert!(warned.contains("127.0.0.1:9: connection failed"), "{warned}");
    assert_eq!(node_status(dir)["certificate_days_left"], 28);
    drop(node);
    set_renewal_address(&address);
    let configured = fs::read(dir.join("watchfire-cluster/eu-1.pem")).unwrap();
    let node = Node::start(dir, &[], "eu-1.log");
    until("the certificate is renewed", || {
        (node_status(dir)["certificate_days_left"] == 89).then_some(())
    });
    assert_eq!(node_status(dir)["warnings"], json!([]));
    wait_for_line(&dir.join("ca.log"), "certificate renewed node=spiffe://dev/node/eu/eu-1");
    assert_eq!(fs::read(dir.join("watchfire-cluster/eu-1.pem")).unwrap(), configured);
    let metadata = fs::metadata(dir.join("watchfire-cluster/eu-1/renewed.pem")).unwrap();
    assert_eq!(metadata.permissions().mode() & 0o777, 0o600);
    // Non-members and barred names get no certificate.
    let mut outsider = node_config(&config).unwrap();
    outsider.data = dir.join("stranger");
    for file in [&mut outsider.tls.certificate, &mut outsider.tls.key] {
        *file = dir.join("watchfire-cluster/eu-9").with_extension(file.extension().unwrap());
    }
    issue_backdated(dir, "eu-9", 80);
    let renewal = CertificateRenewer { tls: outsider.tls.clone(), data_dir: outsider.data };
    let refused = || {
        let links =
            Links::new(credentials(&outsider.tls).unwrap(), Arc::new(TcpConnector), None, 1);
        let runtime = tokio::runtime::Runtime::new().unwrap();
        runtime.block_on(renewal.renew(&links)).unwrap_err().to_string()
    };
    assert!(refused().contains("not a member"), "{}", refused());
    assert!(run(dir, &["cluster", "bar", "eu-9", "--allow-unknown"]).status.success());
    assert!(refused().contains("is on the deny list"), "{}", refused());
    wait_for_line(&dir.join("ca.log"), "renewal refused node=spiffe://dev/node/eu/eu-9");
    assert!(!renewal.data_dir.exists());
    // After a CA rotation, renewed certificates are signed by the new CA.
    issue_backdated(dir, "eu-1", 61);
    drop(node);
    fs::remove_file(dir.join("watchfire-cluster/eu-1/renewed.pem")).unwrap();
    let rotate = ["ca", "rotate", "--folder", "watchfire-cluster"];
    assert!(run(dir, &rotate).status.success());
    let node = Node::start(dir, &[], "eu-1.log");
    until("the certificate is renewed", || {
        (node_status(dir)["certificate_days_left"] == 89).then_some(())
    });
    assert!(run(dir, &[&rotate[..], &["--finish"]].concat()).status.success());
    let (file, key) = ("watchfire-cluster/eu-1/renewed.pem", "watchfire-cluster/eu-1.vault-key");
    let renewed =
        String::from_utf8(run(dir, &["vault", "decrypt", file, "--key-file", key]).stdout).unwrap();
    let authority = read(&dir.join("watchfire-cluster/ca.pem")).unwrap();
    assert!(verify_certificate(&authority, &renewed, SystemTime::now()).is_ok());
    issue_backdated(dir, "operator", 1);
    // The renewed certificate still works once the original has expired and the CA is offline.
    drop((node, ca));
    issue_backdated(dir, "eu-1", 91);
    let _node = Node::start(dir, &[], "eu-1.log");
    assert_eq!(node_status(dir)["certificate_days_left"], 89);
}
