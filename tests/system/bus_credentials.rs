//! Tests that a node sends no password or token without TLS, unless it is told to.

use crate::support::command::try_run;
use crate::support::scenarios::archive::start_region;
use crate::support::wait::until;
use std::fs;
use std::io::{Read as _, Write as _};
use std::net::TcpListener;
use std::time::Duration;

const SECRET: &str = "correct-horse";

/// The first byte of a TLS handshake.
const HANDSHAKE: u8 = 0x16;

/// The greeting of a NATS server that offers TLS, but does not require it.
const NATS_GREETING: &str = "INFO {\"auth_required\":true,\"tls_available\":true}\r\n";

/// A port that records how a client begins its connection.
struct Port(TcpListener);

impl Port {
    fn open() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        listener.set_nonblocking(true).unwrap();
        Self(listener)
    }

    fn address(&self) -> String {
        self.0.local_addr().unwrap().to_string()
    }

    fn is_addressed_with_tls(&self, greeting: &str) -> bool {
        until("the node connects", || {
            let (mut client, _) = self.0.accept().ok()?;
            client.set_read_timeout(Some(Duration::from_secs(10))).unwrap();
            client.write_all(greeting.as_bytes()).ok()?;
            let mut first = [0];
            client.read_exact(&mut first).ok()?;
            Some(first == [HANDSHAKE])
        })
    }
}

#[test]
fn password_or_token_implies_tls() {
    let secret = tempfile::NamedTempFile::new().unwrap();
    fs::write(&secret, SECRET).unwrap();
    let login = format!("user = 'ann'\npassword = {:?}", secret.path());
    let token = format!("token = {:?}", secret.path());

    let kafka = |port: &Port, topic: &str, more: &str| {
        format!("[[kafka]]\nbrokers = ['{}']\ntopic = '{topic}'\n{login}\n{more}\n", port.address())
    };
    let nats = |port: &Port, stream: &str, account: &str, more: &str| {
        let server = format!("nats://{account}{}", port.address());
        format!("[[nats]]\nserver = '{server}'\nstream = '{stream}'\n{more}\n")
    };
    let kafka_ports = [(); 2].map(|()| Port::open());
    let nats_ports = [(); 4].map(|()| Port::open());
    let tables = [
        kafka(&kafka_ports[0], "a", ""),
        kafka(&kafka_ports[1], "b", "tls = false"),
        nats(&nats_ports[0], "a", "", &login),
        nats(&nats_ports[1], "b", "", &token),
        nats(&nats_ports[2], "c", &format!("ann:{SECRET}@"), ""),
        nats(&nats_ports[3], "d", "", ""),
    ];
    let region = start_region(1, &tables.concat());

    assert_eq!(kafka_ports.map(|port| port.is_addressed_with_tls("")), [true, false]);
    let of_nats = nats_ports.map(|port| port.is_addressed_with_tls(NATS_GREETING));
    assert_eq!(of_nats, [true, true, true, false]);

    // `config check` does not contact the collector.
    let check = || try_run(region.dir(), &["config", "check", "watchfire-cluster/eu-1.toml"]);
    let traces = format!("[traces]\nendpoint = 'http://ann:{SECRET}@collector.example:4318'\n");
    region.nodes.configure("eu-1", &traces);
    let refusal = check().unwrap_err();
    assert!(refusal.contains("must use HTTPS") && !refusal.contains(SECRET), "{refusal}");
    region.nodes.configure("eu-1", "tls = false");
    check().unwrap();
}
