//! Tests of role permissions and sessions.

use crate::os::TcpStream;
use crate::os::tempdir;
use crate::support::cluster::Cluster;
use crate::support::command::{run, text};
use crate::support::http::{API_PORT_OFFSET, http_request};
use crate::support::nodes::{Layout, NodeProcesses};
use crate::support::ports::reserve_ports;
use crate::support::queries::key;
use serde_json::{Value, json};
use std::io::{Read as _, Write as _};
use std::path::Path;

/// Posts `body` with the given content type and returns the status code.
fn post(port: u16, path: &str, auth: &str, content_type: &str, body: &str) -> u16 {
    let mut stream = TcpStream::connect(("127.0.0.1", port + API_PORT_OFFSET)).unwrap();
    let head = format!("POST {path} HTTP/1.1\r\nHost: node\r\nConnection: close\r\n{auth}");
    let length = body.len();
    write!(
        stream,
        "{head}\r\nContent-Type: {content_type}\r\nContent-Length: {length}\r\n\r\n{body}"
    )
    .unwrap();
    let mut response = String::new();
    stream.read_to_string(&mut response).unwrap();
    response.split(' ').nth(1).unwrap().parse().unwrap()
}

#[test]
fn shipper_key_can_only_send_logs() {
    let temp = tempdir();
    let (dir, port) = (temp.path(), reserve_ports());
    let _nodes = NodeProcesses::launch(dir, port, Layout::THREE_REGIONS);

    let auth = key(dir, "shipper");
    let line =
        "Jan 10 10:00:00 web sshd[7]: Accepted publickey for bob from 10.7.0.1 port 4 ssh2\n";
    assert_eq!(post(port, "/api/v1/logs", &auth, "text/plain", line), 200);
    for request in [
        "DELETE /api/v1/members/ap-1",
        "PUT /api/v1/regions/us/order",
        "PUT /api/v1/me/password",
        "GET /api/v1/audit",
        "GET /api/v1/findings",
        "GET /api/v1/events",
        "GET /metrics",
        "GET /",
    ] {
        assert_eq!(http_request(port, request, &auth, &Value::Null).unwrap().0, 403, "{request}");
    }
    assert_eq!(post(port, "/do/triage", &auth, "application/x-www-form-urlencoded", ""), 403);
    assert_eq!(text(&run(dir, &["cluster", "members"]).stdout).matches("127.0.0.1:").count(), 3);
}

/// Signs in and returns the session's `Cookie` header.
fn sign_in(port: u16, credentials: &Value) -> String {
    let (status, head, body) =
        http_request(port, "POST /api/v1/sessions", "X: 1", credentials).unwrap();
    assert_eq!(status, 201, "{body}");
    format!("Cookie: {}", head.split("set-cookie: ").nth(1).unwrap().split(';').next().unwrap())
}

fn sign_in_by_link(dir: &Path, port: u16) -> String {
    let printed = text(&run(dir, &["access", "invite", "ann"]).stdout);
    let link = printed[printed.find("wfl_").unwrap()..].split_whitespace().next().unwrap();
    sign_in(port, &json!({ "link": link }))
}

#[test]
fn new_link_for_the_first_administrator_keeps_the_role() {
    let cluster = Cluster::start();

    let link = cluster.json("access invite admin --output json");
    let secret = link["link"].as_str().unwrap().split('#').nth(1).unwrap();
    sign_in(cluster.port, &json!({ "link": secret }));

    assert_eq!(cluster.json("access list --output json")["people"][0]["role"], "admin");
    assert!(cluster.run("access invite ann").contains("for ann (viewer)"));
    assert!(cluster.run("access invite admin").contains("for admin (admin)"));
}

#[test]
fn link_never_grants_more_than_was_asked_for() {
    let cluster = Cluster::start();
    cluster.sign_in(0, "ann", "admin");

    for options in ["--role viewer", "--region eu"] {
        let refused = cluster.exits_with(1, &format!("access invite ann {options}"));
        assert!(refused.contains("already exists") && !refused.contains("wfl_"), "{refused}");
    }
    let invite =
        |role| cluster.request(0, "POST /api/v1/links", &json!({ "name": "ann", "role": role })).0;
    assert_eq!(["viewer", "admin"].map(invite), [409, 201]);
}

#[test]
fn password_change_requires_current_password_or_new_link() {
    let temp = tempdir();
    let (dir, port) = (temp.path(), reserve_ports());
    let _nodes = NodeProcesses::launch(dir, port, Layout::one_region(1));

    let set = |session: &str, body| {
        http_request(port, "PUT /api/v1/me/password", session, &body).unwrap().0
    };
    let (first, second) = ("the first password", "the second password");
    assert_eq!(set(&sign_in_by_link(dir, port), json!({ "password": first })), 204);

    let session = sign_in(port, &json!({ "name": "ann", "password": first }));
    assert_eq!(set(&session, json!({ "password": second })), 403);
    assert_eq!(set(&session, json!({ "password": second, "current_password": second })), 403);
    let form = "password=the+second+password&again=the+second+password&current=the+first+password";
    assert_eq!(
        post(port, "/do/password", &session, "application/x-www-form-urlencoded", form),
        303
    );

    assert_eq!(set(&sign_in_by_link(dir, port), json!({ "password": first })), 204);
}

#[test]
fn clients_behind_a_proxy_are_limited_and_audited_separately() {
    const GUESSER: &str = "X-Forwarded-For: 192.0.2.1, 203.0.113.9";
    const OWNER: &str = "X-Forwarded-For: 198.51.100.7\r\nX-Forwarded-Proto: https";

    let cluster = Cluster::start_in(Layout::one_region(1), |nodes| {
        nodes.configure_all("[api]\ntrusted_proxies = ['127.0.0.1']\n");
    });
    let send = |line, headers: &str, body: &Value| {
        http_request(cluster.port, line, headers, body).unwrap()
    };
    let invitation = cluster.run("access invite ann --role admin");
    let link = invitation.split('#').nth(1).unwrap().split_whitespace().next().unwrap();
    let cookie = sign_in(cluster.port, &json!({ "link": link }));
    let right = json!({ "name": "ann", "password": "a long password" });
    assert_eq!(send("PUT /api/v1/me/password", &cookie, &right).0, 204);

    let wrong = json!({ "name": "ann", "password": "a wrong password" });
    assert!((0..100).any(|_| send("POST /api/v1/sessions", GUESSER, &wrong).0 == 429));
    for _ in 0..300 {
        send("GET /api/v1/health", GUESSER, &Value::Null);
    }
    let (status, head, _) = send("POST /api/v1/sessions", OWNER, &right);

    assert_eq!(status, 201);
    assert!(head.contains("; Secure"), "{head}");
    let audit = cluster.run("audit");
    for expected in [
        "ann tried to sign in with password, but was refused (401 Unauthorized) (from 203.0.113.9)",
        "ann signed in with password (from 198.51.100.7)",
    ] {
        assert!(audit.contains(expected), "{audit}");
    }
}

#[test]
fn failed_join_leaves_the_edge_token_usable() {
    let cluster = Cluster::start();
    let url = format!("http://127.0.0.1:{}", cluster.port + API_PORT_OFFSET);
    let [lyon, oslo] = ["lyon", "oslo"].map(|name| {
        let invited = cluster.json(&format!("edge invite {name} --url {url} --output json"));
        let token = uplink::EdgeToken::decode(invited["token"].as_str().unwrap()).unwrap();
        format!("Authorization: Bearer {}", token.key)
    });
    cluster.settle();
    let join = |auth: &str, byte: &str| {
        let hash = byte.repeat(32);
        post(cluster.port, "/api/v1/uplink/join", auth, "application/octet-stream", &hash)
    };

    assert_eq!(join(&lyon, "a"), 204);
    assert_eq!(join(&oslo, "a"), 409, "the key of a cloned machine is refused");
    assert_eq!(join(&oslo, "b"), 204);
    assert_eq!(join(&oslo, "c"), 401, "a token works once");
}
