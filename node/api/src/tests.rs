//! API tests that use a real socket, as a client would.

mod issuer;
mod openid;
mod reach;
mod tokens;

use super::*;
use ::threat::{Counted, HourCounts, ThreatClass, Timestamp};
use futures_util::{SinkExt as _, StreamExt as _};
use regions::roles::Permission;
use serde_json::{Value, json};
use std::io::{Read as _, Write as _};
use std::net::TcpStream;
use store::{Commit, Store};
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::tungstenite::client::IntoClientRequest as _;
use tokio_tungstenite::{WebSocketStream, client_async};

/// A standalone API server with an in-memory control log.
struct Server {
    api: Arc<Api>,
    address: SocketAddr,
    _folder: tempfile::TempDir,
}

#[derive(Debug)]
struct Said {
    status: u16,
    head: String,
    body: Value,
}

impl Server {
    async fn start() -> Self {
        Self::with(Settings::default()).await
    }

    async fn with(settings: Settings) -> Self {
        Self::that_knows(settings, &Commit::default()).await
    }

    async fn that_knows(settings: Settings, known: &Commit) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let store = Store::open(&folder.path().join("state.redb")).unwrap();
        store.commit(known).unwrap();
        let findings = Findings::State(store);
        let wanted = "127.0.0.1:0".parse().unwrap();
        let shared = Shared::new(Agreement::Alone(Box::default()), findings, "test", None, false);
        let api = Arc::new(Api::new(shared, settings, Some(wanted)));
        let serving = Arc::clone(&api);
        tokio::spawn(async move { serving.run().await.unwrap() });
        let address = api.address().await.unwrap().strip_prefix("http://").unwrap().parse();
        Self { api, address: address.unwrap(), _folder: folder }
    }

    /// Creates an API key with `role` and returns its `Authorization` header line.
    async fn key(&self, role: Role) -> String {
        let made = pass(Kind::Key, role.name(), role, "test", 60.0);
        self.api.shared.agreement.propose(made.command).await.unwrap();
        format!("Authorization: Bearer {}", made.secret)
    }

    async fn ask(&self, what: &str, headers: &[&str], body: &Value) -> Said {
        let body = if body.is_null() { String::new() } else { body.to_string() };
        let mut request = format!("{what} HTTP/1.1\r\nHost: {}\r\n", self.address);
        for header in headers {
            request += &format!("{header}\r\n");
        }
        request += &format!("Content-Type: application/json\r\nContent-Length: {}\r\n", body.len());
        request += &format!("Connection: close\r\n\r\n{body}");
        self.send(request).await
    }

    /// Reads the event stream until it contains `until`.
    async fn stream(&self, after: &str, key: &str, until: &str) -> String {
        let (address, until) = (self.address, until.to_owned());
        let request =
            format!("GET /api/v1/events?after={after} HTTP/1.1\r\nHost: a\r\n{key}\r\n\r\n");
        let told = tokio::task::spawn_blocking(move || {
            let (mut stream, mut told) = (TcpStream::connect(address).unwrap(), Vec::new());
            stream.set_read_timeout(Some(Duration::from_secs(20))).unwrap();
            stream.write_all(request.as_bytes()).unwrap();
            while !String::from_utf8_lossy(&told).contains(&until) {
                let mut more = [0; 4096];
                let read = stream.read(&mut more).unwrap();
                assert!(read > 0, "it ended before {until}: {}", String::from_utf8_lossy(&told));
                told.extend(&more[..read]);
            }
            String::from_utf8(told).unwrap()
        });
        told.await.unwrap()
    }

    async fn send(&self, request: String) -> Said {
        let address = self.address;
        let told = tokio::task::spawn_blocking(move || {
            let (mut stream, mut told) = (TcpStream::connect(address).unwrap(), Vec::new());
            stream.write_all(request.as_bytes()).unwrap();
            stream.read_to_end(&mut told).unwrap();
            String::from_utf8_lossy(&told).into_owned()
        });
        let told = told.await.unwrap();
        let (head, body) = told.split_once("\r\n\r\n").unwrap();
        let status = head.split(' ').nth(1).unwrap().parse().unwrap();
        let body = serde_json::from_str(body).unwrap_or_default();
        Said { status, head: head.to_owned(), body }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn each_route_refuses_who_may_not_use_it() {
    let server = Server::start().await;
    let mut keys = Vec::new();
    for (role, ..) in Role::ALL {
        keys.push((role, server.key(role).await));
    }
    let (_, described) = described(false, false).split_for_parts();
    let needs = guard::needs(&described).unwrap();
    assert!(needs.len() > 10);
    for ((path, method), need) in needs {
        let guard::Need::May(permission) = need else { continue };
        let what = format!("{method} {}", path.replace(['{', '}'], ""));
        assert_eq!(server.ask(&what, &[], &json!({})).await.status, 401, "{what}");
        let wrong = ["Authorization: Bearer wfk_0"];
        assert_eq!(server.ask(&what, &wrong, &json!({})).await.status, 401, "{what}");
        // GET routes are always reads. Reads with a long query use POST.
        let reads = permission == Permission::Read;
        assert!(reads || method != "GET", "{what}");
        assert!(!reads || ["GET", "POST"].contains(&method), "{what}");
        // Skip the event stream, which never ends for an authorized reader.
        for (role, key) in keys.iter().filter(|_| path != "/api/v1/events") {
            let said = server.ask(&what, &[key], &json!({})).await;
            assert_eq!(said.status == 403, !role.may(permission), "{what} as {role}: {said:?}");
            assert!(said.status < 500 && said.status != 401, "{what} as {role}: {said:?}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_person_signs_in_by_a_link_once_and_then_by_a_password() {
    let server = Server::start().await;
    let mut links = Vec::new();
    for _ in 0..2 {
        let link = server.api.first_link().await.unwrap();
        links.push(json!({ "link": link.strip_prefix("/sign-in#").unwrap() }));
    }
    let (other, link) = (links.remove(0), links.remove(0));
    let elsewhere = ["Origin: https://evil.example"];
    assert_eq!(server.ask("POST /api/v1/sessions", &elsewhere, &link).await.status, 403);
    let said = server.ask("POST /api/v1/sessions", &[], &link).await;
    assert_eq!((said.status, &said.body["role"]), (201, &json!("admin")));
    assert!(said.head.contains("HttpOnly; SameSite=Strict"), "{}", said.head);
    for used in [&link, &other] {
        assert_eq!(server.ask("POST /api/v1/sessions", &[], used).await.status, 401);
    }
    assert_eq!(server.api.first_link().await, None, "there is an administrator");
    let cookie = said.head.split("set-cookie: ").nth(1).unwrap().split(';').next().unwrap();
    let cookie = format!("Cookie: other=1; {cookie}");

    let new = json!({ "password": "a long password" });
    let other_port = "Sec-Fetch-Site: same-site";
    let refused = server.ask("PUT /api/v1/me/password", &[&cookie, other_port], &new).await;
    assert_eq!(refused.status, 403);
    assert_eq!(server.ask("PUT /api/v1/me/password", &[&cookie], &new).await.status, 204);
    let mut shown = json!({ "name": "admin", "password": "a long passwort" });
    assert_eq!(server.ask("POST /api/v1/sessions", &[], &shown).await.status, 401);
    shown["password"] = new["password"].clone();
    assert_eq!(server.ask("POST /api/v1/sessions", &[], &shown).await.status, 201);

    assert_eq!(server.ask("GET /api/v1/me", &[&cookie], &Value::Null).await.status, 200);
    let out = server.ask("DELETE /api/v1/sessions/current", &[&cookie], &Value::Null).await;
    assert_eq!(out.status, 204);
    assert_eq!(server.ask("GET /api/v1/me", &[&cookie], &Value::Null).await.status, 401);
    // The change is audited, but the password is not.
    let noted = server.api.shared.agreement.read(|log| format!("{:?}", log.audit())).unwrap();
    assert!(noted.contains("PUT /api/v1/me/password") && !noted.contains("long pass"), "{noted}");
}

#[tokio::test(flavor = "multi_thread")]
async fn what_is_wrong_with_a_request_is_told_in_one_form() {
    let server = Server::start().await;
    let key = server.key(Role::Admin).await;
    for (what, body, status) in [
        ("GET /nothing", Value::Null, 404),
        ("PATCH /api/v1/keys", Value::Null, 405),
        ("POST /api/v1/keys", json!({ "name": "a" }), 422),
        ("POST /api/v1/keys", json!({ "name": "", "role": "viewer" }), 422),
        ("POST /api/v1/keys", json!({ "name": "a", "role": "viewer", "days": 0 }), 422),
        ("POST /api/v1/keys", json!({ "name": "a", "role": "viewer", "day": 1 }), 422),
        ("POST /api/v1/keys", json!(["a", "viewer", 5]), 422),
        ("POST /api/v1/findings/changes", json!({ "ids": ["2bdeed"], "change": {} }), 422),
        ("POST /api/v1/findings/changes", json!({ "ids": [], "change": ["closed"] }), 422),
        ("POST /api/v1/exceptions", json!({ "reason": "x", "host": "" }), 422),
        ("GET /api/v1/events?topics=bogus", Value::Null, 400),
        ("DELETE /api/v1/keys/none", Value::Null, 404),
        ("POST /api/v1/keys", json!("x".repeat(limits::BODY_BYTES)), 413),
    ] {
        let said = server.ask(what, &[&key], &body).await;
        assert_eq!((said.status, &said.body["status"]), (status, &json!(status)), "{what}");
        assert!(said.head.contains("application/problem+json"), "{what}: {}", said.head);
        assert!(said.body["detail"].as_str().is_some_and(|detail| detail.len() > 3), "{what}");
    }
    let mut many = 0;
    while server.ask("GET /api/v1/me", &[&key], &Value::Null).await.status == 200 {
        many += 1;
        assert!(many < 10_000, "nobody is held back");
    }
    assert_eq!(server.ask("GET /api/v1/health", &[], &Value::Null).await.status, 200);
    server.api.end().await;
    assert!(TcpStream::connect(server.address).is_err(), "it takes no more connections");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_stream_goes_on_where_it_was_and_tells_what_it_missed() {
    let server = Server::start().await;
    let (key, hub) = (server.key(Role::Viewer).await, &server.api.shared.hub);
    let tell = |n: usize| hub.tell("audit", &json!({ "n": n }));
    // Wait for the hub to sample the clock.
    let begun = server.api.shared.clock.wall().millis();
    sleep(2 * LOOK_EVERY).await;
    (1..=3).for_each(tell);
    let known = hub.position(1, None);
    let told = server.stream(&known.to_string(), &key, r#"{"n":3}"#).await;
    assert!(told.contains(r#"{"n":2}"#) && !told.contains(r#"{"n":1}"#), "{told}");
    // A client from another node receives everything since its watermark.
    let elsewhere = hub::Position { run: "0".into(), number: 9, whole: begun };
    let told = server.stream(&elsewhere.to_string(), &key, r#"{"n":3}"#).await;
    assert!(told.contains(r#"{"n":1}"#) && !told.contains("resync"), "{told}");
    let before = hub::Position { whole: begun - 3_600_000, ..elsewhere.clone() };
    for unknown in [&before.to_string(), "0-1"] {
        let told = server.stream(unknown, &key, "snapshot").await;
        assert!(told.contains("event: resync") && !told.contains(r#"{"n":"#), "{told}");
    }
    (4..=limits::RING + 10).for_each(tell);
    let known = hub::Position { number: 2, ..known };
    let told = server.stream(&known.to_string(), &key, r#"{"n":11}"#).await;
    assert!(told.contains("event: lagged") && told.contains(r#""missed":8"#), "{told}");
    // The events since the watermark have been evicted.
    let told = server.stream(&elsewhere.to_string(), &key, "snapshot").await;
    assert!(told.contains("event: resync"), "{told}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_socket_has_channels_with_priority_and_credit() {
    let server = Server::start().await;
    let (key, hub) = (server.key(Role::Viewer).await, &server.api.shared.hub);
    let request = |more: &[(&'static str, String)]| {
        let mut request = format!("ws://{}/api/v1/socket", server.address).into_client_request();
        let headers = request.as_mut().unwrap().headers_mut();
        headers.insert("authorization", key["Authorization: ".len()..].parse().unwrap());
        more.iter().for_each(|(name, value)| drop(headers.insert(*name, value.parse().unwrap())));
        request.unwrap()
    };
    let connect = || async { tokio::net::TcpStream::connect(server.address).await.unwrap() };
    // In a browser, any page can open a WebSocket with the user's cookies.
    let foreign = request(&[("origin", "http://other.example".into())]);
    assert!(client_async(foreign, connect().await).await.is_err());

    let (mut socket, _) = client_async(request(&[]), connect().await).await.unwrap();
    let say = |what: Value| Message::text(what.to_string());
    let few = json!({ "do": "subscribe", "channel": "few", "priority": 1, "credit": 1 });
    let all = json!({ "do": "subscribe", "channel": "all", "wants": { "topics": "audit" } });
    for what in [few, all, json!({ "do": "subscribe" })] {
        socket.send(say(what)).await.unwrap();
    }
    let told = async |socket: &mut WebSocketStream<_>| loop {
        let text = socket.next().await.unwrap().unwrap().into_text().unwrap();
        let told: Value = serde_json::from_str(&text).unwrap();
        if told["event"] != "ping" {
            return told;
        }
    };
    assert!(told(&mut socket).await["error"].as_str().unwrap().contains("channel"));
    (1..=2).for_each(|n| hub.tell("audit", &json!({ "n": n })));
    let mut heard = Vec::new();
    for _ in 0..3 {
        let one = told(&mut socket).await;
        heard.push((one["channel"].as_str().unwrap().to_owned(), one["data"]["n"].clone()));
    }
    let named = |name: &str, n: u64| (name.to_owned(), json!(n));
    assert_eq!(heard, [named("few", 1), named("all", 1), named("all", 2)]);
    socket.send(say(json!({ "do": "credit", "channel": "few", "more": 1 }))).await.unwrap();
    assert_eq!(told(&mut socket).await["data"]["n"], 2);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_request_that_comes_again_with_its_key_is_done_once() {
    let server = Server::start().await;
    let key = server.key(Role::Admin).await;
    let headers = [&*key, "Idempotency-Key: 1"];
    let new = json!({ "name": "a", "role": "viewer" });
    let first = server.ask("POST /api/v1/keys", &headers, &new).await;
    let again = server.ask("POST /api/v1/keys", &headers, &new).await;
    assert_eq!((first.status, &first.body), (201, &again.body));
    let other = json!({ "name": "b", "role": "viewer" });
    assert_eq!(server.ask("POST /api/v1/keys", &headers, &other).await.status, 422);
    let keys = server.ask("GET /api/v1/keys", &[&key], &Value::Null).await;
    assert_eq!(keys.body.as_array().map(Vec::len), Some(2), "the admin's and the new one");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_file_says_what_it_is() {
    let server = Server::start().await;
    let key = server.key(Role::Viewer).await;
    for (format, kind) in [("csv", "text/csv"), ("json", "application/json")] {
        let what = format!("GET /api/threat/export?format={format}");
        let head = server.ask(&what, &[&key], &Value::Null).await.head;
        let kinds: Vec<&str> = head.lines().filter(|l| l.starts_with("content-type")).collect();
        assert_eq!(kinds, [format!("content-type: {kind}")]);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn what_pages_load_is_packed_and_kept_by_browsers() {
    let server = Server::start().await;
    let packed = ["Accept-Encoding: gzip"];
    for (path, keep) in [("/console.css?1", "immutable"), ("/console.css", "no-store")] {
        let head = server.ask(&format!("GET {path}"), &packed, &Value::Null).await.head;
        assert!(head.contains("content-encoding: gzip") && head.contains(keep), "{head}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn counts_are_told_by_day_with_where_they_go() {
    let first = Timestamp::from_micros(1_775_001_600_000_000).hour(); // 2026-04-01
    let hours = (0..30 * 24).map(|hour| {
        let mut counts = HourCounts { hour: first + hour, ..HourCounts::default() };
        counts.add("log", Counted::Threats(ThreatClass::Scan), 1 + hour as u64 / 24);
        counts
    });
    let known = Commit { hours: hours.collect(), ..Commit::default() };
    let server = Server::that_knows(Settings::default(), &known).await;
    let key = server.key(Role::Viewer).await;
    let range = json!({ "start": "2026-04-01T00:00:00Z", "end": "2026-05-01T00:00:00Z" });
    let wanted = json!({ "timeRange": range, "granularity": "daily" });
    let told = server.ask("POST /api/threat/trend-analysis", &[&key], &wanted).await.body;
    let trend = &told["trends"][0];
    assert_eq!((&trend["category"], &trend["direction"]), (&json!("scan"), &json!("rising")));
    assert_eq!((&trend["perStep"], &trend["total"]), (&json!(24.0), &json!(24 * 465)));
    let last = json!({ "time": "2026-04-30T00:00:00Z", "count": 720 });
    assert_eq!((trend["points"].as_array().unwrap().len(), &trend["points"][29]), (30, &last));
    // A read sent as POST is not audited.
    assert_eq!(server.api.shared.agreement.read(|log| log.audit().count()).unwrap(), 0);

    let range = json!({ "start": "1970-01-01T00:00:00Z", "end": "2026-05-01T00:00:00Z" });
    for wrong in [json!({ "timeRange": range }), json!({})] {
        let said = server.ask("POST /api/threat/trend-analysis", &[&key], &wrong).await;
        assert_eq!(said.status, 422, "{said:?}");
    }
}

#[test]
fn the_description_of_the_api_names_only_what_it_has() {
    let (_, described) = described(true, true).split_for_parts();
    let all = openapi::describe(&described).unwrap();
    let text = all.to_string();
    let named = text.split("#/components/schemas/").skip(1).map(|rest| rest.split('"').next());
    for name in named.flatten() {
        assert!(all["components"]["schemas"].get(name).is_some(), "there is no {name}");
    }
    // Generated clients derive their method names from operation IDs.
    let mut names: Vec<&str> = text
        .split("\"operationId\":\"")
        .skip(1)
        .filter_map(|rest| rest.split('"').next())
        .collect();
    let count = names.len();
    names.sort_unstable();
    names.dedup();
    assert_eq!(names.len(), count, "two operations have one name: {names:?}");
}
