//! Tests of a node's early warnings: its log, certificate expiry and clock skew.

use crate::cluster::{Up, ports, processes, run, text, until};
use crate::command::{signal, watchfire};
use crate::nodes::World;
use admin::adapters::cluster_files::{credentials, node_config, write_made};
use admin::renewal::Renewal;
use cluster::tcp::Tcp;
use host::files::read;
use node::bootstrap::{Identity, Links, accepted, authority};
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
    fn start(at: &Path, arguments: &[&str], log: &str) -> Self {
        until("the one before ended", || processes(at, "eu-1").is_empty().then_some(()));
        let log = fs::File::create(at.join(log)).unwrap();
        let config = ["node", "--config", "watchfire-cluster/eu-1.toml", "--while-stdin"];
        let mut command = watchfire(at);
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
fn line(log: &Path, words: &str) -> String {
    until(words, || {
        let log = fs::read_to_string(log).ok()?;
        log.lines().find(|line| line.contains(words)).map(str::to_owned)
    })
}

#[test]
fn a_node_logs_what_it_warns_of_with_the_time_and_is_quiet_else() {
    let folder = tempfile::tempdir().unwrap();
    let at = &folder.path().canonicalize().unwrap();
    let port = ports(13);
    let up = Up::start(at, port, &["--regions", "eu", "--nodes", "2"]);
    let ca = ["ca", "issue", "ann", "--operator", "--folder", "watchfire-cluster"];
    assert!(run(at, &ca).status.success());
    let operator = at.join("watchfire-cluster/operator.toml");
    let ann = fs::read_to_string(operator).unwrap().replace("\"operator.", "\"ann.");
    fs::write(at.join("watchfire-cluster/ann.toml"), ann).unwrap();
    assert!(run(at, &["cluster", "bar", "ann", "--operator"]).status.success());
    let log = at.join("watchfire-cluster/eu-1.log");
    let refused = || run(at, &["cluster", "status", "--cluster", "watchfire-cluster/ann.toml"]);
    assert!(!refused().status.success());
    let warned = line(&log, "is barred");
    let (time, rest) = warned.split_once(' ').unwrap();
    let shape: String = time.chars().map(|c| if c.is_ascii_digit() { '0' } else { c }).collect();
    assert!(shape.starts_with("0000-00-00T00:00:00") && shape.ends_with('Z'), "{warned}");
    assert!(rest.trim_start().starts_with("WARN"), "{warned}");
    // Neither joining nor shutting down should log a warning.
    signal(&up.child, "TERM");
    for name in ["eu-1", "eu-2"] {
        until("it ends", || processes(at, name).is_empty().then_some(()));
        let log = fs::read_to_string(at.join(format!("watchfire-cluster/{name}.log"))).unwrap();
        let troubles = log.lines().filter(|l| l.contains("WARN") || l.contains("ERROR"));
        assert!(troubles.clone().all(|line| line.contains("is barred")), "{log}");
    }
    drop(up);
    // The same warning in JSON format.
    let _node = Node::start(at, &["--log-format", "json"], "json.log");
    until("it answers", || run(at, &["cluster", "members"]).status.success().then_some(()));
    assert!(!refused().status.success());
    let warned: Value = serde_json::from_str(&line(&at.join("json.log"), "is barred")).unwrap();
    assert_eq!(warned["level"], "WARN");
    assert!(warned["message"].is_string() && warned["timestamp"].is_string(), "{warned}");
}

/// Issues `name` a 90-day certificate that is backdated by `days`.
fn age(at: &Path, name: &str, days: u32) {
    let folder = at.join("watchfire-cluster");
    let identity = match name {
        "operator" => Identity::operator("dev", name),
        _ => Identity::node("dev", "eu", name),
    };
    let issued = SystemTime::now() - DAY * days;
    let key = read(&folder.join("ca.key")).unwrap();
    let made = authority::issue(&key, &identity.unwrap(), issued, DAY * 90).unwrap();
    let of = |extension: &str| folder.join(format!("{name}.{extension}"));
    write_made(&of("pem"), &of("key"), &made).unwrap();
}

/// Waits until eu-1 responds, and returns its status.
fn told(at: &Path) -> Value {
    until("it answers", || {
        let all = run(at, &["cluster", "status", "--output", "json"]);
        let all: Value = serde_json::from_slice(&all.stdout).ok()?;
        all["eu-1"]["certificate_days_left"].is_u64().then(|| all["eu-1"].clone())
    })
}

#[test]
fn a_certificate_is_told_of_before_and_after_its_end() {
    let folder = tempfile::tempdir().unwrap();
    let at = &folder.path().canonicalize().unwrap();
    let up = Up::start(at, ports(14), &["--regions", "eu"]);
    let now = told(at);
    assert_eq!((&now["certificate_days_left"], &now["warnings"]), (&json!(364), &json!([])));
    drop(up);
    age(at, "eu-1", 70);
    let node = Node::start(at, &[], "eu-1.log");
    let warned = line(&at.join("eu-1.log"), "ends in 19 days");
    assert!(warned.contains("WARN") && warned.contains("watchfire ca issue"), "{warned}");
    let now = told(at);
    assert_eq!(now["certificate_days_left"], 19);
    assert!(now["warnings"][0].as_str().unwrap().contains("ends in 19 days"), "{now}");
    let shown = text(&run(at, &["cluster", "status"]).stdout);
    assert!(shown.contains("eu-1             19 days  the certificate"), "{shown}");
    drop(node);
    age(at, "eu-1", 91);
    age(at, "operator", 91);
    let refused = |arguments: &[&str], command: &str| {
        let output = run(at, arguments);
        let error = text(&output.stderr);
        assert_eq!(output.status.code(), Some(1), "{error}");
        assert!(error.contains("this certificate ended on ") && error.contains(command), "{error}");
    };
    let config = ["node", "--config", "watchfire-cluster/eu-1.toml"];
    refused(&config, "`watchfire ca issue eu-1 --region eu`");
    refused(&["cluster", "status"], "`watchfire ca issue operator --operator --role admin`");
}

#[test]
fn a_clock_that_is_off_is_told_of_by_its_node_alone() {
    let mut world = World::start();
    let Some(_) = &world.shim else {
        eprintln!("skipped: there is no C compiler, so no clock can be off");
        return;
    };
    world.stop("us-1");
    let mut command = world.command("us-1");
    command.env("AHEAD", "20");
    world.spawn("us-1", command);
    world.ready("us-1");
    let warnings = until("it has heard the others", || {
        let all = world.status();
        (all["us-1"]["warnings"].as_array()?.len() == 1).then_some(all)
    });
    let told = warnings["us-1"]["warnings"][0].as_str().unwrap();
    assert!(told.contains("20 s ahead of") || told.contains("19 s ahead of"), "{told}");
    for other in ["eu-1", "ap-1"] {
        assert_eq!(warnings[other]["warnings"], json!([]), "{other}");
    }
}

/// Starts `watchfire ca serve` and returns the process and its address.
fn serve(at: &Path) -> (Node, String) {
    let mut child = watchfire(at)
        .args(["ca", "serve", "--folder", "watchfire-cluster", "--listen", "127.0.0.1:0"])
        .args(["--output", "json"])
        .stdout(Stdio::piped())
        .stderr(fs::File::create(at.join("ca.log")).unwrap())
        .spawn()
        .unwrap();
    let mut said = String::new();
    let mut out = BufReader::new(child.stdout.take().unwrap());
    while !said.ends_with("}\n") {
        assert!(out.read_line(&mut said).unwrap() > 0, "{said}");
    }
    let said: Value = serde_json::from_str(&said).unwrap();
    (Node(child), said["address"].as_str().unwrap().to_owned())
}

#[test]
fn a_node_renews_its_certificate_and_goes_on_with_it() {
    let folder = tempfile::tempdir().unwrap();
    let at = &folder.path().canonicalize().unwrap();
    drop(Up::start(at, ports(15), &["--regions", "eu"]));
    let (ca, address) = serve(at);
    let config = at.join("watchfire-cluster/eu-1.toml");
    let renews = |address: &str| {
        let text = fs::read_to_string(&config).unwrap();
        let renew = text.lines().find(|line| line.contains("renew = ")).unwrap().to_owned();
        fs::write(&config, text.replace(&renew, &format!("renew = {address:?}"))).unwrap();
    };
    // At first, nothing listens at the renewal address.
    renews("127.0.0.1:9");
    age(at, "eu-1", 61);
    let node = Node::start(at, &[], "eu-1.log");
    let warned = line(&at.join("eu-1.log"), "the certificate of this node is not renewed");
    assert!(warned.contains("127.0.0.1:9: connection"), "{warned}");
    assert_eq!(told(at)["certificate_days_left"], 28);
    drop(node);
    renews(&address);
    let configured = fs::read(at.join("watchfire-cluster/eu-1.pem")).unwrap();
    let node = Node::start(at, &[], "eu-1.log");
    until("it has a new one", || (told(at)["certificate_days_left"] == 89).then_some(()));
    assert_eq!(told(at)["warnings"], json!([]));
    line(&at.join("ca.log"), "spiffe://dev/node/eu/eu-1 has a new certificate");
    assert_eq!(fs::read(at.join("watchfire-cluster/eu-1.pem")).unwrap(), configured);
    let kept = fs::metadata(at.join("watchfire-cluster/eu-1/renewed.pem")).unwrap();
    assert_eq!(kept.permissions().mode() & 0o777, 0o600);
    // Non-members and barred names get no certificate.
    let mut stranger = node_config(&config).unwrap();
    stranger.data = at.join("stranger");
    for file in [&mut stranger.tls.certificate, &mut stranger.tls.key] {
        *file = at.join("watchfire-cluster/eu-9").with_extension(file.extension().unwrap());
    }
    age(at, "eu-9", 80);
    let renewal = Renewal { tls: stranger.tls.clone(), data: stranger.data };
    let refused = || {
        let links = Links::new(credentials(&stranger.tls).unwrap(), Arc::new(Tcp), None, 1);
        let runtime = tokio::runtime::Runtime::new().unwrap();
        runtime.block_on(renewal.renew(&links)).unwrap_err().to_string()
    };
    assert!(refused().contains("not a member"), "{}", refused());
    assert!(run(at, &["cluster", "bar", "eu-9"]).status.success());
    assert!(refused().contains("is barred"), "{}", refused());
    line(&at.join("ca.log"), "spiffe://dev/node/eu/eu-9 gets no new certificate");
    assert!(!renewal.data.exists());
    // After a CA rotation, renewed certificates are signed by the new CA.
    age(at, "eu-1", 61);
    drop(node);
    fs::remove_file(at.join("watchfire-cluster/eu-1/renewed.pem")).unwrap();
    let rotate = ["ca", "rotate", "--folder", "watchfire-cluster"];
    assert!(run(at, &rotate).status.success());
    let node = Node::start(at, &[], "eu-1.log");
    until("it has a new one", || (told(at)["certificate_days_left"] == 89).then_some(()));
    assert!(run(at, &[&rotate[..], &["--finish"]].concat()).status.success());
    let renewed = read(&at.join("watchfire-cluster/eu-1/renewed.pem")).unwrap();
    let authority = read(&at.join("watchfire-cluster/ca.pem")).unwrap();
    assert!(accepted(&authority, &renewed, SystemTime::now()).is_ok());
    age(at, "operator", 1);
    // The renewed certificate still works once the original has expired and the CA is offline.
    drop((node, ca));
    age(at, "eu-1", 91);
    let _node = Node::start(at, &[], "eu-1.log");
    assert_eq!(told(at)["certificate_days_left"], 89);
}
