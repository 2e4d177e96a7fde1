//! Tests that common log shippers work without any additional software.

use crate::os::up::TestCluster;
use crate::support::command::{ChildGuard, run, text, watchfire};
use crate::support::http::{API_PORT_OFFSET, http_request};
use crate::support::ports::reserve_ports;
use crate::support::wait::until;
use serde_json::{Value, json};
use std::io::{BufRead as _, BufReader, Write as _};
use std::net::TcpStream;
use std::process::{Command, Stdio};

#[test]
fn attack_shipped_by_rsyslog_is_detected() {
    testkit::require_program("rsyslogd");
    let temp = tempfile::tempdir().unwrap();
    let dir = &temp.path().canonicalize().unwrap();
    let first = reserve_ports();
    let _up = TestCluster::start(dir, first, &[]);
    let created =
        text(&run(dir, &["access", "key", "shipper", "--role", "platform-operator"]).stdout);
    let key = created.lines().next().unwrap();
    let line = |n: u32| {
        let (minute, second) = (n / 60, n % 60);
        format!(
            "Jan  5 10:{minute:02}:{second:02} gate1 sshd[7]: Failed password for root from \
             198.51.100.7 port 40001 ssh2\n"
        )
    };
    std::fs::write(dir.join("auth.log"), (0..600).map(line).collect::<String>()).unwrap();
    let (here, port) = (dir.display(), first + API_PORT_OFFSET);
    let config = format!(
        r#"global(workDirectory="{here}")
module(load="imfile")
module(load="omelasticsearch")
template(name="whole" type="list" option.jsonf="on") {{
  property(outname="@timestamp" name="timereported" dateFormat="rfc3339" format="jsonf")
  property(outname="message" name="rawmsg" format="jsonf")
}}
input(type="imfile" File="{here}/auth.log" Tag="auth")
action(type="omelasticsearch" server="127.0.0.1" serverport="{port}" bulkmode="on" template="whole"
       uid="any" pwd="{key}" action.resumeRetryCount="-1")
"#
    );
    std::fs::write(dir.join("rsyslog.conf"), config).unwrap();
    let mut shipper = Command::new("rsyslogd");
    shipper.args(["-n", "-f", "rsyslog.conf", "-i"]).arg(dir.join("rsyslog.pid")).current_dir(dir);
    let _shipper = ChildGuard(shipper.spawn().unwrap());

    let bearer = format!("Authorization: Bearer {key}");
    let found = until("the attacker is found", || {
        let response =
            http_request(first, "GET /api/v1/findings?entity=198.51.100.7", &bearer, &Value::Null)?;
        response.2["threats"].get(0).cloned()
    });
    assert_eq!(found["class"], "brute_force");

    // Splunk clients use a different authorization scheme.
    let splunk = format!("Authorization: Splunk {key}");
    let event = json!({ "host": "ws1", "event": {
        "EventTime": "2026-12-22T05:00:00Z", "Hostname": "ws1.corp.example", "EventID": 1102,
        "Channel": "Security", "SourceName": "Microsoft-Windows-Eventlog",
    }});
    let (status, _, response) =
        http_request(first, "POST /services/collector/event", &splunk, &event).unwrap();
    assert_eq!((status, response), (200, json!({ "text": "Success", "code": 0 })));
    until("the HEC event is found", || {
        let response =
            http_request(first, "GET /api/v1/findings?entity=ws1.corp", &bearer, &Value::Null)?;
        response.2["threats"].get(0).cloned()
    });
}

#[test]
fn syslog_is_accepted_over_tcp_and_tls() {
    testkit::require_program("openssl");
    let temp = tempfile::tempdir().unwrap();
    let dir = &temp.path().canonicalize().unwrap();
    let (first, syslog_port) = (reserve_ports(), reserve_ports());
    TestCluster::start(dir, first, &["--regions", "eu"]).stop();
    // The cluster's own CA issued the certificates of both the server and the client.
    let listeners = format!(
        "[[syslog]]\nlisten = \"127.0.0.1:{syslog_port}\"\n[[syslog]]\nlisten = \"127.0.0.1:{}\"\n\
         certificate = \"eu-1.pem\"\nkey = \"eu-1.key\"\nclients = \"ca.pem\"\n",
        syslog_port + 1
    );
    let config = dir.join("watchfire-cluster/eu-1.toml");
    let existing = std::fs::read_to_string(&config).unwrap();
    std::fs::write(&config, existing + &listeners).unwrap();
    let mut node = watchfire(dir);
    node.args(["node", "--config", "watchfire-cluster/eu-1.toml"]).stderr(Stdio::null());
    let _node = ChildGuard(node.spawn().unwrap());

    let failed = |address: &str, n: u32| {
        let (minute, second) = (n / 60, n % 60);
        format!(
            "<38>Jan  5 10:{minute:02}:{second:02} gate1 sshd[7]: Failed password for root from \
             {address} port 40001 ssh2"
        )
    };
    let lines: String = (0..600).map(|n| failed("198.51.100.7", n) + "\n").collect();
    let mut plain =
        until("the port is open", || TcpStream::connect(("127.0.0.1", syslog_port)).ok());
    plain.write_all(lines.as_bytes()).unwrap();

    let counted = (0..600).map(|n| failed("198.51.100.8", n));
    let counted: String = counted.map(|one| format!("{} {one}", one.len())).collect();
    let mut sender = Command::new("openssl");
    sender.args(["s_client", "-quiet", "-connect", &format!("127.0.0.1:{}", syslog_port + 1)]);
    sender.args(["-cert", "eu-1.pem", "-key", "eu-1.key"]).stdin(Stdio::piped());
    sender.current_dir(dir.join("watchfire-cluster")).stderr(Stdio::null());
    let mut sender = ChildGuard(sender.spawn().unwrap());
    sender.0.stdin.as_mut().unwrap().write_all(counted.as_bytes()).unwrap();

    for attacker in ["198.51.100.7", "198.51.100.8"] {
        until(&format!("{attacker} is found"), || {
            let response = text(&run(dir, &["findings", "list", "--entity", attacker]).stdout);
            response.contains("brute_force").then_some(())
        });
    }
}

/// Publishes messages to a NATS server and waits until it has processed them.
pub fn publish(port: u16, messages: &[(&str, String)]) -> Option<()> {
    let mut server = TcpStream::connect(("127.0.0.1", port)).ok()?;
    let mut commands = "CONNECT {\"verbose\":false}\r\n".to_owned();
    for (subject, payload) in messages {
        commands += &format!("PUB {subject} {}\r\n{payload}\r\n", payload.len());
    }
    server.write_all((commands + "PING\r\n").as_bytes()).ok()?;
    let mut lines = BufReader::new(server).lines();
    lines.find(|line| line.as_ref().is_ok_and(|line| line == "PONG")).map(drop)
}

#[test]
fn records_are_consumed_from_nats_stream() {
    testkit::require_program("nats-server");
    let temp = tempfile::tempdir().unwrap();
    let dir = &temp.path().canonicalize().unwrap();
    let (first, bus) = (reserve_ports(), reserve_ports());
    TestCluster::start(dir, first, &["--regions", "eu"]).stop();
    let config = dir.join("watchfire-cluster/eu-1.toml");
    let existing = std::fs::read_to_string(&config).unwrap();
    let stream = format!("\n[[nats]]\nserver = \"nats://127.0.0.1:{bus}\"\nstream = \"logs\"\n");
    std::fs::write(&config, existing + &stream).unwrap();
    let up = TestCluster::start(dir, first, &["--regions", "eu"]);

    let failed = |attacker_id: u32, n: u32| {
        format!(
            "Jan  5 10:{:02}:{:02} gate1 sshd[7]: Failed password for root from \
             198.51.100.{attacker_id} port 40001 ssh2",
            n / 60,
            n % 60
        )
    };
    let all = |attacker_id: u32| {
        (0..300).map(|n| ("logs.auth", failed(attacker_id, n))).collect::<Vec<_>>()
    };
    let found = |attacker_id: u32| {
        until("the attacker is found", || {
            let attacker = format!("198.51.100.{attacker_id}");
            let response = text(&run(dir, &["findings", "list", "--entity", &attacker]).stdout);
            response.contains("brute_force").then_some(())
        });
    };
    // The server starts after the node.
    let server = || {
        let mut server = Command::new("nats-server");
        server.args(["-js", "-a", "127.0.0.1", "-p", &bus.to_string(), "-sd"]).arg(dir.join("bus"));
        ChildGuard(server.stderr(Stdio::null()).spawn().unwrap())
    };
    let running = server();
    let created = json!({ "name": "logs", "subjects": ["logs.>"], "storage": "file" }).to_string();
    until("the stream exists", || publish(bus, &[("$JS.API.STREAM.CREATE.logs", created.clone())]));
    publish(bus, &all(7)).unwrap();
    found(7);
    // Nothing is lost when either the server or the node restarts.
    drop(running);
    let _running = server();
    drop(up);
    until("NATS accepts messages", || publish(bus, &all(8)));
    let _up = TestCluster::start(dir, first, &["--regions", "eu"]);
    found(8);
}
