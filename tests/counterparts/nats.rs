//! Tests against a real NATS server that every message is counted once.

use crate::shippers::publish;
use crate::support::command::ChildGuard;
use crate::support::http::{metrics, value};
use crate::support::ports::reserve_ports;
use crate::support::queries::{key, warnings};
use crate::support::scenarios::archive::{lose_unwritten, search, start_region};
use crate::support::scenarios::ingest::{HEC, LOGS, Site, attack, failure, post};
use crate::support::wait::until;
use serde_json::{Value, json};
use std::io::Write as _;
use std::net::TcpStream;
use std::process::{Command, Stdio};
use tempfile::TempDir;

const BATCHES: u64 = 6;

/// The expected outcomes for the records of one [`batch`].
const EXPECTED: [(&str, u64); 5] =
    [("received", 56), ("analyzed", 50), ("malformed", 3), ("oversized", 1), ("unsupported", 2)];

/// Returns 40 current and 10 late logons, 3 malformed lines, an oversized line, and 2 lines from a
/// program that has no parser.
fn batch(sender: u8, number: u64) -> Vec<String> {
    let address = format!("198.51.100.{sender}");
    let logon = |second: u64| failure(&address, second as u32).trim_end().to_owned();
    let current = (0..40).map(|n| logon(1_800 + number * 40 + n));
    let late = (0..10).map(logon);
    let malformed = (0..3).map(|n| format!("unreadable line {n}"));
    let ldap = "Jan  5 10:30:00 ldap1 slapd[9]: conn=1000 fd=12 closed".to_owned();
    let other = [ldap.clone(), format!("{} {}", logon(1_800), "x".repeat(600_000)), ldap];
    current.chain(malformed).chain(other).chain(late).collect()
}

/// Returns the number of a source's records with the given outcome, summed over all nodes.
fn count(all: &[String], source: &str, outcome: &str) -> u64 {
    let series = match outcome {
        "received" | "analyzed" => {
            format!("watchfire_ingest_{outcome}_total{{source=\"{source}\"}}")
        }
        _ => format!("watchfire_ingest_rejected_total{{source=\"{source}\",reason=\"{outcome}\"}}"),
    };
    all.iter().filter_map(|metrics| value(metrics, &series)).sum::<f64>() as u64
}

#[test]
fn received_equals_analyzed_plus_rejected_for_each_source() {
    let syslog = reserve_ports();
    let bus = NatsServer::start("", 60);
    let listener = format!("[[syslog]]\nlisten = \"127.0.0.1:{syslog}\"\n");
    let site = Site::start_with(|nodes| nodes.configure("eu-1", &(listener + &bus.table())));
    let splunk = key(site.cluster.dir(), "platform-operator");
    let (site, bus, splunk) = (&site, &bus, &format!("{splunk}\r\n"));
    std::thread::scope(|scope| {
        for number in 0..BATCHES {
            let node = number as u16 % 3;
            scope.spawn(move || {
                let (status, _) = site.post(node, LOGS, "", batch(1, number).join("\n").as_bytes());
                assert_eq!(status, 200);
            });
            scope.spawn(move || {
                let events = batch(2, number).into_iter().map(|it| json!({ "event": it }));
                let body: String = events.map(|event| event.to_string()).collect();
                until("HEC accepts the batch", || {
                    post(site.cluster.port + node, HEC, splunk, body.as_bytes())
                        .filter(|r| r.0 == 200)
                });
            });
            scope.spawn(move || {
                let mut stream = until("the syslog port is open", || {
                    TcpStream::connect(("127.0.0.1", syslog)).ok()
                });
                stream.write_all(batch(3, number).join("\n").as_bytes()).unwrap();
            });
            scope.spawn(move || bus.publish(batch(4, number).into_iter()));
        }
    });

    let syslog = format!("syslog:127.0.0.1:{syslog}");
    let sources = ["http:shipper", "http:platform-operator", &syslog, "nats:logs"];
    let all = until("all records are counted", || {
        let all: Vec<_> =
            (0..3).map(|node| metrics(site.cluster.port + node, &site.cluster.auth)).collect();
        sources.iter().all(|it| count(&all, it, "received") >= 56 * BATCHES).then_some(all)
    });
    let warnings = warnings(site.cluster.dir());
    for source in &sources {
        for (outcome, expected) in EXPECTED {
            assert_eq!(count(&all, source, outcome), expected * BATCHES, "{source}: {outcome}");
        }
        let has_warning =
            |text| warnings.lines().any(|it| it.contains(source) && it.contains(text));
        assert!(["malformed", "oversized"].into_iter().all(has_warning), "{warnings}");
        assert!(!has_warning("slapd"), "a few records without a parser are normal: {warnings}");
    }
    // The pipeline's own count confirms the accounting. It includes the unsupported records.
    site.expect_events(52 * BATCHES * sources.len() as u64);
}

/// A NATS server with the stream `logs` and the consumer `watchfire`.
struct NatsServer {
    port: u16,
    _server: ChildGuard,
    _dir: TempDir,
}

impl NatsServer {
    fn start(config: &str, ack_wait_secs: u64) -> Self {
        testkit::require_program("nats-server");
        let dir = tempfile::tempdir().unwrap();
        let port = reserve_ports();
        let file = dir.path().join("nats.conf");
        std::fs::write(&file, format!("max_payload: 8MB\n{config}")).unwrap();
        let mut server = Command::new("nats-server");
        server.args(["-js", "-a", "127.0.0.1", "-p", &port.to_string(), "-c"]).arg(file);
        let server = server.arg("-sd").arg(dir.path().join("bus")).stderr(Stdio::null()).spawn();
        let bus = Self { port, _server: ChildGuard(server.unwrap()), _dir: dir };
        let stream = json!({ "name": "logs", "subjects": ["logs.>"], "storage": "file" });
        bus.create("STREAM.CREATE.logs", &stream, "logs");
        let consumer = json!({ "stream_name": "logs", "config": {
            "durable_name": "watchfire", "ack_policy": "explicit",
            "ack_wait": ack_wait_secs * 1_000_000_000,
        }});
        bus.create("CONSUMER.DURABLE.CREATE.logs.watchfire", &consumer, "logs/obs/watchfire");
        bus
    }

    /// Returns the table with which a node reads the stream.
    fn table(&self) -> String {
        format!("[[nats]]\nserver = \"nats://127.0.0.1:{}\"\nstream = \"logs\"\n", self.port)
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
    let bus = NatsServer::start("", 60);
    let wide = |n| failure("198.51.100.7", n).replace('\n', &(" ".repeat(70_000) + "\n"));
    bus.publish((0..300).map(wide));
    let site = Site::start_with(|nodes| nodes.configure("eu-1", &bus.table()));
    until("the backlog is read", || (site.analyzed_events() >= 300).then_some(()));
    site.expect_events(300);
    assert_eq!(site.metric(0, "watchfire_ingest_errors_total{source=\"nats:logs\"}"), 0);
}

#[test]
fn redelivered_messages_count_once_after_a_kill() {
    // The server never receives an acknowledgement, so it redelivers everything.
    let deny_acks = "no_auth_user: u\nauthorization { users: [\n\
                { user: u, password: p, permissions: { publish: { deny: \"$JS.ACK.>\" } } }\n] }";
    let bus = NatsServer::start(deny_acks, 1);
    bus.publish(attack("198.51.100.7", 100).lines().map(str::to_owned));
    let site = Site::start_with(|nodes| nodes.configure("eu-1", &bus.table()));
    until("the backlog is read", || (site.analyzed_events() >= 100).then_some(()));
    site.expect_events(100);
    let verdicts = |address| site.findings(address)[0]["verdicts"].as_u64().unwrap();

    site.cluster.nodes.restart("eu-1");
    let received = "watchfire_ingest_received_total{source=\"nats:logs\"}";
    until("the batch is replayed", || (site.metric(0, received) >= 100).then_some(()));
    bus.publish(attack("198.51.100.8", 100).lines().map(str::to_owned));
    until("the second attack is complete", || (verdicts("198.51.100.8") > 70).then_some(()));
    assert!(verdicts("198.51.100.7") <= 100);
}

#[test]
fn messages_are_redelivered_if_the_archive_did_not_store_them() {
    let bus = NatsServer::start("", 5);
    let cluster = start_region(1, &bus.table());

    lose_unwritten(&cluster, || {
        bus.publish(attack("198.51.100.7", 100).lines().map(str::to_owned))
    });

    let archived = || search(cluster.dir(), "*", &[])["matched"].as_u64();
    until("the messages are archived", || archived().filter(|count| *count == 100));
}
