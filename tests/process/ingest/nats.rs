//! Tests against a real NATS server that redelivered messages are counted once.

use super::{Site, attack, failure};
use crate::cluster::until;
use crate::kills::NodeProcesses;
use crate::ports::reserve_ports;
use crate::shippers::{ChildGuard, publish};
use serde_json::{Value, json};
use std::process::{Command, Stdio};

/// A NATS server with the stream `logs` and the consumer `watchfire`.
pub struct NatsServer {
    port: u16,
    _server: ChildGuard,
}

impl NatsServer {
    /// Starts a server and configures the site's first node for it. Returns `None` if
    /// `nats-server` is not installed.
    pub fn start(site: &Site, config: &str, ack_wait_secs: u64) -> Option<Self> {
        testkit::require_program("nats-server").then_some(())?;
        let (port, file) = (reserve_ports(), site.dir.join("nats.conf"));
        std::fs::write(&file, format!("max_payload: 8MB\n{config}")).unwrap();
        let mut server = Command::new("nats-server");
        server.args(["-js", "-a", "127.0.0.1", "-p", &port.to_string(), "-c"]).arg(file);
        let server = server.arg("-sd").arg(site.dir.join("bus")).stderr(Stdio::null()).spawn();
        let bus = Self { port, _server: ChildGuard(server.unwrap()) };
        let stream = json!({ "name": "logs", "subjects": ["logs.>"], "storage": "file" });
        bus.create("STREAM.CREATE.logs", &stream, "logs");
        let consumer = json!({ "stream_name": "logs", "config": {
            "durable_name": "watchfire", "ack_policy": "explicit",
            "ack_wait": ack_wait_secs * 1_000_000_000,
        }});
        bus.create("CONSUMER.DURABLE.CREATE.logs.watchfire", &consumer, "logs/obs/watchfire");
        site.configure(&format!(
            "[[nats]]\nserver = \"nats://127.0.0.1:{port}\"\nstream = \"logs\"\n"
        ));
        Some(bus)
    }

    /// Calls the JetStream API and waits for the response.
    fn create(&self, subject: &str, body: &Value, description: &str) {
        use std::io::{BufRead as _, BufReader, Write as _};
        let body = body.to_string();
        until(description, || {
            let mut server = std::net::TcpStream::connect(("127.0.0.1", self.port)).ok()?;
            server.set_read_timeout(Some(std::time::Duration::from_secs(5))).unwrap();
            let head = "CONNECT {\"verbose\":false}\r\nSUB reply 1\r\nPUB $JS.API";
            write!(server, "{head}.{subject} reply {}\r\n{body}\r\n", body.len()).ok()?;
            let mut lines = BufReader::new(server).lines().map_while(Result::ok);
            lines.find(|line| line.starts_with('{')).filter(|line| !line.contains("\"error\""))
        });
    }

    pub fn publish(&self, payloads: impl Iterator<Item = String>) {
        let messages: Vec<_> = payloads.map(|payload| ("logs.auth", payload)).collect();
        publish(self.port, &messages).unwrap();
    }
}

#[test]
fn backlog_over_the_byte_limit_of_a_pull_counts_once() {
    let (site, up) = Site::start();
    let Some(bus) = NatsServer::start(&site, "", 60) else { return };
    let wide = |n| failure("198.51.100.7", n).replace('\n', &(" ".repeat(70_000) + "\n"));
    bus.publish((0..300).map(wide));
    let _nodes = NodeProcesses::take_over(up, &site.dir);
    site.expect_events(300);
    assert_eq!(site.metric(0, "watchfire_ingest_errors_total{source=\"nats:logs\"}"), 0);
}

#[test]
fn redelivered_messages_count_once_after_a_kill() {
    let (site, up) = Site::start();
    // The server never receives an acknowledgement, so it redelivers everything.
    let deny_acks = "no_auth_user: u\nauthorization { users: [\n\
                { user: u, password: p, permissions: { publish: { deny: \"$JS.ACK.>\" } } }\n] }";
    let Some(bus) = NatsServer::start(&site, deny_acks, 1) else { return };
    bus.publish(attack("198.51.100.7", 100).lines().map(str::to_owned));
    let mut nodes = NodeProcesses::take_over(up, &site.dir);
    site.expect_events(100);
    let verdicts = |address| site.findings(address)[0]["verdicts"].as_u64().unwrap();

    nodes.kill("eu-1");
    nodes.start("eu-1");
    let received = "watchfire_ingest_received_total{source=\"nats:logs\"}";
    until("the batch is replayed", || (site.metric(0, received) >= 100).then_some(()));
    bus.publish(attack("198.51.100.8", 100).lines().map(str::to_owned));
    until("the second attack is complete", || (verdicts("198.51.100.8") > 70).then_some(()));
    assert!(verdicts("198.51.100.7") <= 100);
}
