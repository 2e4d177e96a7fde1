//! Tests that common log shippers work without any additional software.

use crate::api::{API, ask};
use crate::cluster::{Up, ports, run, text, until};
use crate::command::watchfire;
use serde_json::{Value, json};
use std::io::{BufRead as _, BufReader, Write as _};
use std::net::TcpStream;
use std::process::{Child, Command, Stdio};

/// A process that is killed on drop.
pub struct Running(pub Child);

impl Drop for Running {
    fn drop(&mut self) {
        let _ended = self.0.kill().and_then(|()| self.0.wait());
    }
}

#[test]
fn rsyslog_sends_a_log_and_its_attack_is_found() {
    if Command::new("rsyslogd").arg("-v").output().is_err() {
        println!("left out: there is no rsyslogd");
        return;
    }
    let folder = tempfile::tempdir().unwrap();
    let at = &folder.path().canonicalize().unwrap();
    let first = ports(7);
    let _up = Up::start(at, first, &[]);
    let made = text(&run(at, &["access", "key", "shipper", "--role", "platform-operator"]).stdout);
    let key = made.lines().next().unwrap();
    let line = |n: u32| {
        let (minute, second) = (n / 60, n % 60);
        format!(
            "Jan  5 10:{minute:02}:{second:02} gate1 sshd[7]: Failed password for root from \
             198.51.100.7 port 40001 ssh2\n"
        )
    };
    std::fs::write(at.join("auth.log"), (0..600).map(line).collect::<String>()).unwrap();
    let (here, port) = (at.display(), first + API);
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
    std::fs::write(at.join("rsyslog.conf"), config).unwrap();
    let mut shipper = Command::new("rsyslogd");
    shipper.args(["-n", "-f", "rsyslog.conf", "-i"]).arg(at.join("rsyslog.pid")).current_dir(at);
    let _shipper = Running(shipper.spawn().unwrap());

    let bearer = format!("Authorization: Bearer {key}");
    let found = until("the attacker is found", || {
        let told = ask(first, "GET /api/v1/findings?entity=198.51.100.7", &bearer, &Value::Null)?;
        told.2["threats"].get(0).cloned()
    });
    assert_eq!(found["class"], "brute_force");

    // Splunk clients use a different authorization scheme.
    let splunk = format!("Authorization: Splunk {key}");
    let event = json!({ "host": "ws1", "event": {
        "EventTime": "2026-12-22T05:00:00Z", "Hostname": "ws1.corp.example", "EventID": 1102,
        "Channel": "Security", "SourceName": "Microsoft-Windows-Eventlog",
    }});
    let (status, _, told) = ask(first, "POST /services/collector/event", &splunk, &event).unwrap();
    assert_eq!((status, told), (200, json!({ "text": "Success", "code": 0 })));
    until("its event is found", || {
        let told = ask(first, "GET /api/v1/findings?entity=ws1.corp", &bearer, &Value::Null)?;
        told.2["threats"].get(0).cloned()
    });
}

#[test]
fn devices_send_syslog_by_tcp_and_by_tls() {
    let folder = tempfile::tempdir().unwrap();
    let at = &folder.path().canonicalize().unwrap();
    let (first, own) = (ports(7), ports(9));
    drop(Up::start(at, first, &["--regions", "eu"]));
    // The cluster's own CA issued the certificates of both the server and the client.
    let listeners = format!(
        "[[syslog]]\nlisten = \"127.0.0.1:{own}\"\n[[syslog]]\nlisten = \"127.0.0.1:{}\"\n\
         certificate = \"eu-1.pem\"\nkey = \"eu-1.key\"\nclients = \"ca.pem\"\n",
        own + 1
    );
    let config = at.join("watchfire-cluster/eu-1.toml");
    let known = std::fs::read_to_string(&config).unwrap();
    std::fs::write(&config, known + &listeners).unwrap();
    let mut node = watchfire(at);
    node.args(["node", "--config", "watchfire-cluster/eu-1.toml"]).stderr(Stdio::null());
    let _node = Running(node.spawn().unwrap());

    let failed = |by: &str, n: u32| {
        let (minute, second) = (n / 60, n % 60);
        format!(
            "<38>Jan  5 10:{minute:02}:{second:02} gate1 sshd[7]: Failed password for root from \
             {by} port 40001 ssh2"
        )
    };
    let lines: String = (0..600).map(|n| failed("198.51.100.7", n) + "\n").collect();
    let mut plain = until("it listens", || TcpStream::connect(("127.0.0.1", own)).ok());
    plain.write_all(lines.as_bytes()).unwrap();

    let counted = (0..600).map(|n| failed("198.51.100.8", n));
    let counted: String = counted.map(|one| format!("{} {one}", one.len())).collect();
    let mut sender = Command::new("openssl");
    sender.args(["s_client", "-quiet", "-connect", &format!("127.0.0.1:{}", own + 1)]);
    sender.args(["-cert", "eu-1.pem", "-key", "eu-1.key"]).stdin(Stdio::piped());
    sender.current_dir(at.join("watchfire-cluster")).stderr(Stdio::null());
    let mut sender = Running(sender.spawn().unwrap());
    sender.0.stdin.as_mut().unwrap().write_all(counted.as_bytes()).unwrap();

    for attacker in ["198.51.100.7", "198.51.100.8"] {
        until(&format!("{attacker} is found"), || {
            let told = text(&run(at, &["threats", "list", "--entity", attacker]).stdout);
            told.contains("brute_force").then_some(())
        });
    }
}

/// Publishes messages to a NATS server and waits until it has processed them.
pub fn publish(port: u16, messages: &[(&str, String)]) -> Option<()> {
    let mut server = TcpStream::connect(("127.0.0.1", port)).ok()?;
    let mut said = "CONNECT {\"verbose\":false}\r\n".to_owned();
    for (subject, payload) in messages {
        said += &format!("PUB {subject} {}\r\n{payload}\r\n", payload.len());
    }
    server.write_all((said + "PING\r\n").as_bytes()).ok()?;
    let mut lines = BufReader::new(server).lines();
    lines.find(|line| line.as_ref().is_ok_and(|line| line == "PONG")).map(drop)
}

#[test]
fn records_come_from_a_stream_of_nats() {
    if Command::new("nats-server").arg("--version").output().is_err() {
        println!("left out: there is no nats-server");
        return;
    }
    let folder = tempfile::tempdir().unwrap();
    let at = &folder.path().canonicalize().unwrap();
    let (first, bus) = (ports(7), ports(9));
    drop(Up::start(at, first, &["--regions", "eu"]));
    let config = at.join("watchfire-cluster/eu-1.toml");
    let known = std::fs::read_to_string(&config).unwrap();
    let stream = format!("\n[[nats]]\nserver = \"nats://127.0.0.1:{bus}\"\nstream = \"logs\"\n");
    std::fs::write(&config, known + &stream).unwrap();
    let up = Up::start(at, first, &["--regions", "eu"]);

    let failed = |by: u32, n: u32| {
        format!(
            "Jan  5 10:{:02}:{:02} gate1 sshd[7]: Failed password for root from 198.51.100.{by} \
             port 40001 ssh2",
            n / 60,
            n % 60
        )
    };
    let all = |by: u32| (0..300).map(|n| ("logs.auth", failed(by, n))).collect::<Vec<_>>();
    let found = |by: u32| {
        until("the attacker is found", || {
            let attacker = format!("198.51.100.{by}");
            let told = text(&run(at, &["threats", "list", "--entity", &attacker]).stdout);
            told.contains("brute_force").then_some(())
        });
    };
    // The server starts after the node.
    let server = || {
        let mut server = Command::new("nats-server");
        server.args(["-js", "-a", "127.0.0.1", "-p", &bus.to_string(), "-sd"]).arg(at.join("bus"));
        Running(server.stderr(Stdio::null()).spawn().unwrap())
    };
    let running = server();
    let made = json!({ "name": "logs", "subjects": ["logs.>"], "storage": "file" }).to_string();
    until("there is a stream", || publish(bus, &[("$JS.API.STREAM.CREATE.logs", made.clone())]));
    publish(bus, &all(7)).unwrap();
    found(7);
    // Nothing is lost when either the server or the node restarts.
    drop(running);
    let _running = server();
    drop(up);
    until("it listens", || publish(bus, &all(8)));
    let _up = Up::start(at, first, &["--regions", "eu"]);
    found(8);
}
