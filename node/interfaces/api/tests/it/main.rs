//! Tests of the API. Most use a real socket, as a client would.

#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

mod issuer;
mod oidc;
mod openid;
mod precision;
mod region_scope;
mod responses;
mod tenant_routing;
mod tokens;
mod trends;

use admin::{FindingSource, issue_token};
use api::internals::{self, POLL_INTERVAL, api_routes};
use api::{Api, ApiState, ControlLogHandle, Scheme, guard, limits, openapi};
use coordination::control_log::access::TokenKind;
use coordination::roles::{Permission, Role};
use domain::{CounterKind, FindingClass, HourCounts, Timestamp};
use futures_util::{SinkExt as _, StreamExt as _};
use http_server::hub;
use node_config::api::ApiConfig;
use serde_json::{Value, json};
use std::io::{Read as _, Write as _};
use std::net::{SocketAddr, TcpStream};
use std::sync::Arc;
use std::time::Duration;
use store::{Commit, Store};
use tokio::time::sleep;
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::tungstenite::client::IntoClientRequest as _;
use tokio_tungstenite::{WebSocketStream, client_async};

/// A standalone API server with an in-memory control log.
struct TestServer {
    api: Arc<Api>,
    address: SocketAddr,
    _dir: tempfile::TempDir,
}

#[derive(Debug)]
struct TestResponse {
    status: u16,
    head: String,
    body: Value,
}

impl TestServer {
    async fn start() -> Self {
        Self::with_config(ApiConfig::default()).await
    }

    async fn with_config(config: ApiConfig) -> Self {
        Self::with_state(config, &Commit::default()).await
    }

    async fn with_state(config: ApiConfig, initial: &Commit) -> Self {
        let dir = tempfile::tempdir().unwrap();
        let store = Store::open(&dir.path().join("state.redb")).unwrap();
        store.commit(initial).unwrap();
        let findings = FindingSource::Local(store);
        let listen_address = "127.0.0.1:0".parse().unwrap();
        let state = ApiState::new(
            ControlLogHandle::Standalone(Box::default()),
            findings,
            "test",
            None,
            Scheme::Http,
        );
        let api = Arc::new(Api::new(state, config, Some(listen_address)));
        let serving = Arc::clone(&api);
        tokio::spawn(async move { serving.run().await.unwrap() });
        let address = api.address().await.unwrap().strip_prefix("http://").unwrap().parse();
        Self { api, address: address.unwrap(), _dir: dir }
    }

    fn state(&self) -> &ApiState {
        internals::state(&self.api)
    }

    /// Creates an API key with `role` and returns its `Authorization` header line.
    async fn create_key(&self, role: Role) -> String {
        let issued = issue_token(TokenKind::Key, role.name(), role, "test", 60.0);
        self.state().control.propose(issued.command).await.unwrap();
        format!("Authorization: Bearer {}", issued.secret)
    }

    async fn request(&self, route: &str, headers: &[&str], body: &Value) -> TestResponse {
        let body = if body.is_null() { String::new() } else { body.to_string() };
        let mut request = format!("{route} HTTP/1.1\r\nHost: {}\r\n", self.address);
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
        let received = platform::task::spawn_blocking(move || {
            let (mut stream, mut received) = (TcpStream::connect(address).unwrap(), Vec::new());
            stream.set_read_timeout(Some(Duration::from_secs(20))).unwrap();
            stream.write_all(request.as_bytes()).unwrap();
            while !String::from_utf8_lossy(&received).contains(&until) {
                let mut more = [0; 4096];
                let read = stream.read(&mut more).unwrap();
                assert!(
                    read > 0,
                    "the stream ended before {until}: {}",
                    String::from_utf8_lossy(&received)
                );
                received.extend(&more[..read]);
            }
            String::from_utf8(received).unwrap()
        });
        received.await.unwrap()
    }

    async fn send(&self, request: String) -> TestResponse {
        let address = self.address;
        let received = platform::task::spawn_blocking(move || {
            let (mut stream, mut received) = (TcpStream::connect(address).unwrap(), Vec::new());
            stream.write_all(request.as_bytes()).unwrap();
            stream.read_to_end(&mut received).unwrap();
            String::from_utf8_lossy(&received).into_owned()
        });
        let received = received.await.unwrap();
        let (head, body) = received.split_once("\r\n\r\n").unwrap();
        let status = head.split(' ').nth(1).unwrap().parse().unwrap();
        let body = serde_json::from_str(body).unwrap_or_default();
        TestResponse { status, head: head.to_owned(), body }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn every_route_enforces_its_permission() {
    let server = TestServer::start().await;
    let mut keys = Vec::new();
    for (role, ..) in Role::ALL {
        keys.push((role, server.create_key(role).await));
    }
    let (_, openapi) = api_routes(false, false).split_for_parts();
    let requirements = guard::route_requirements(&openapi).unwrap();
    assert!(requirements.len() > 10);
    for ((path, method), requirement) in requirements {
        let guard::Requirement::Permission(permission) = requirement else { continue };
        let route = format!("{method} {}", path.replace(['{', '}'], ""));
        assert_eq!(server.request(&route, &[], &json!({})).await.status, 401, "{route}");
        let wrong = ["Authorization: Bearer wfk_0"];
        assert_eq!(server.request(&route, &wrong, &json!({})).await.status, 401, "{route}");
        // GET routes are always reads, of findings or events. Reads with a long query use POST.
        let reads = matches!(permission, Permission::Read | Permission::Search);
        assert!(reads || method != "GET", "{route}");
        assert!(!reads || ["GET", "POST"].contains(&method), "{route}");
        // Skip the event stream, which never ends for an authorized reader.
        for (role, key) in keys.iter().filter(|_| path != "/api/v1/events") {
            let response = server.request(&route, &[key], &json!({})).await;
            assert_eq!(
                response.status == 403,
                !role.allows(permission),
                "{route} as {role}: {response:?}"
            );
            assert!(
                response.status < 500 && response.status != 401,
                "{route} as {role}: {response:?}"
            );
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn user_signs_in_with_single_use_link_then_password() {
    let server = TestServer::start().await;
    let mut links = Vec::new();
    for _ in 0..2 {
        let link = server.api.create_bootstrap_link().await.unwrap();
        links.push(json!({ "link": link.strip_prefix("/sign-in#").unwrap() }));
    }
    let (other, link) = (links.remove(0), links.remove(0));
    let elsewhere = ["Origin: https://evil.example"];
    assert_eq!(server.request("POST /api/v1/sessions", &elsewhere, &link).await.status, 403);
    let response = server.request("POST /api/v1/sessions", &[], &link).await;
    assert_eq!((response.status, &response.body["role"]), (201, &json!("admin")));
    assert!(response.head.contains("HttpOnly; SameSite=Strict"), "{}", response.head);
    for used in [&link, &other] {
        assert_eq!(server.request("POST /api/v1/sessions", &[], used).await.status, 401);
    }
    assert_eq!(server.api.create_bootstrap_link().await, None, "an administrator exists");
    let cookie = response.head.split("set-cookie: ").nth(1).unwrap().split(';').next().unwrap();
    let cookie = format!("Cookie: other=1; {cookie}");

    let new = json!({ "password": "a long password" });
    let other_port = "Sec-Fetch-Site: same-site";
    let refused = server.request("PUT /api/v1/me/password", &[&cookie, other_port], &new).await;
    assert_eq!(refused.status, 403);
    assert_eq!(server.request("PUT /api/v1/me/password", &[&cookie], &new).await.status, 204);
    let mut credentials = json!({ "name": "admin", "password": "a long passwort" });
    assert_eq!(server.request("POST /api/v1/sessions", &[], &credentials).await.status, 401);
    credentials["password"] = new["password"].clone();
    assert_eq!(server.request("POST /api/v1/sessions", &[], &credentials).await.status, 201);

    assert_eq!(server.request("GET /api/v1/me", &[&cookie], &Value::Null).await.status, 200);
    let out = server.request("DELETE /api/v1/sessions/current", &[&cookie], &Value::Null).await;
    assert_eq!(out.status, 204);
    assert_eq!(server.request("GET /api/v1/me", &[&cookie], &Value::Null).await.status, 401);
    // The change is audited, but the password is not.
    let audit = server.state().control.read(|log| format!("{:?}", log.audit())).unwrap();
    assert!(audit.contains("PUT /api/v1/me/password") && !audit.contains("long pass"), "{audit}");
}

#[tokio::test(flavor = "multi_thread")]
async fn invalid_requests_return_problem_details() {
    let server = TestServer::start().await;
    let key = server.create_key(Role::Admin).await;
    for (route, body, status) in [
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
        ("POST /api/v1/keys", json!("x".repeat(limits::MAX_BODY_BYTES)), 413),
    ] {
        let response = server.request(route, &[&key], &body).await;
        assert_eq!(
            (response.status, &response.body["status"]),
            (status, &json!(status)),
            "{route}"
        );
        assert!(response.head.contains("application/problem+json"), "{route}: {}", response.head);
        assert!(response.body["detail"].as_str().is_some_and(|detail| detail.len() > 3), "{route}");
    }
    let mut many = 0;
    while server.request("GET /api/v1/me", &[&key], &Value::Null).await.status == 200 {
        many += 1;
        assert!(many < 10_000, "the rate limit never applied");
    }
    assert_eq!(server.request("GET /api/v1/health", &[], &Value::Null).await.status, 200);
    server.api.shutdown().await;
    assert!(TcpStream::connect(server.address).is_err(), "the listener is still open");
}

#[tokio::test(flavor = "multi_thread")]
async fn stream_resumes_from_position_or_reports_gap() {
    let server = TestServer::start().await;
    let (key, hub) = (server.create_key(Role::Viewer).await, &server.state().hub);
    let publish = |n: usize| hub.publish("audit", &json!({ "n": n }));
    // Wait for the hub to sample the clock.
    let start = server.state().wall().millis();
    sleep(2 * POLL_INTERVAL).await;
    (1..=3).for_each(publish);
    let position = hub.position(1, None);
    let received = server.stream(&position.to_string(), &key, r#"{"n":3}"#).await;
    assert!(received.contains(r#"{"n":2}"#) && !received.contains(r#"{"n":1}"#), "{received}");
    // A client from another node receives everything since its watermark.
    let elsewhere = hub::StreamPosition { run: "0".into(), number: 9, watermark: start };
    let received = server.stream(&elsewhere.to_string(), &key, r#"{"n":3}"#).await;
    assert!(received.contains(r#"{"n":1}"#) && !received.contains("resync"), "{received}");
    let before = hub::StreamPosition { watermark: start - 3_600_000, ..elsewhere.clone() };
    for unknown in [&before.to_string(), "0-1"] {
        let received = server.stream(unknown, &key, "snapshot").await;
        assert!(received.contains("event: resync") && !received.contains(r#"{"n":"#), "{received}");
    }
    (4..=limits::MAX_BUFFERED_EVENTS + 10).for_each(publish);
    let position = hub::StreamPosition { number: 2, ..position };
    let received = server.stream(&position.to_string(), &key, r#"{"n":11}"#).await;
    assert!(received.contains("event: lagged") && received.contains(r#""missed":8"#), "{received}");
    // The events since the watermark have been evicted.
    let received = server.stream(&elsewhere.to_string(), &key, "snapshot").await;
    assert!(received.contains("event: resync"), "{received}");
}

#[tokio::test(flavor = "multi_thread")]
async fn websocket_channels_respect_priority_and_credit() {
    let server = TestServer::start().await;
    let (key, hub) = (server.create_key(Role::Viewer).await, &server.state().hub);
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
    let to_message = |command: Value| Message::text(command.to_string());
    let few = json!({ "do": "subscribe", "channel": "few", "priority": 1, "credit": 1 });
    let all = json!({ "do": "subscribe", "channel": "all", "wants": { "topics": "audit" } });
    for command in [few, all, json!({ "do": "subscribe" })] {
        socket.send(to_message(command)).await.unwrap();
    }
    let received = async |socket: &mut WebSocketStream<_>| loop {
        let text = socket.next().await.unwrap().unwrap().into_text().unwrap();
        let received: Value = serde_json::from_str(&text).unwrap();
        if received["event"] != "ping" {
            return received;
        }
    };
    assert!(received(&mut socket).await["error"].as_str().unwrap().contains("channel"));
    (1..=2).for_each(|n| hub.publish("audit", &json!({ "n": n })));
    let mut events = Vec::new();
    for _ in 0..3 {
        let one = received(&mut socket).await;
        events.push((one["channel"].as_str().unwrap().to_owned(), one["data"]["n"].clone()));
    }
    let named = |name: &str, n: u64| (name.to_owned(), json!(n));
    assert_eq!(events, [named("few", 1), named("all", 1), named("all", 2)]);
    socket.send(to_message(json!({ "do": "credit", "channel": "few", "more": 1 }))).await.unwrap();
    assert_eq!(received(&mut socket).await["data"]["n"], 2);
}

#[tokio::test(flavor = "multi_thread")]
async fn retry_with_idempotency_key_executes_once() {
    let server = TestServer::start().await;
    let key = server.create_key(Role::Admin).await;
    let headers = [&*key, "Idempotency-Key: 1"];
    let new = json!({ "name": "a", "role": "viewer" });
    let first = server.request("POST /api/v1/keys", &headers, &new).await;
    let again = server.request("POST /api/v1/keys", &headers, &new).await;
    assert_eq!((first.status, &first.body), (201, &again.body));
    let other = json!({ "name": "b", "role": "viewer" });
    assert_eq!(server.request("POST /api/v1/keys", &headers, &other).await.status, 422);
    let keys = server.request("GET /api/v1/keys", &[&key], &Value::Null).await;
    assert_eq!(keys.body.as_array().map(Vec::len), Some(2), "the admin key and the new key");
}

#[tokio::test(flavor = "multi_thread")]
async fn export_has_single_correct_content_type() {
    let server = TestServer::start().await;
    let key = server.create_key(Role::Viewer).await;
    for (format, kind) in [("csv", "text/csv"), ("json", "application/json")] {
        let route = format!("GET /api/threat/export?format={format}");
        let head = server.request(&route, &[&key], &Value::Null).await.head;
        let kinds: Vec<&str> = head.lines().filter(|l| l.starts_with("content-type")).collect();
        assert_eq!(kinds, [format!("content-type: {kind}")]);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn trend_analysis_returns_daily_counts_with_direction() {
    let first = Timestamp::from_micros(1_775_001_600_000_000).hour(); // 2026-04-01
    let hours = (0..30 * 24).map(|hour| {
        let mut counts = HourCounts { hour: first + hour, ..HourCounts::default() };
        counts.add("log", CounterKind::Findings(FindingClass::Scan), 1 + hour as u64 / 24);
        counts
    });
    let known = Commit { hours: hours.collect(), ..Commit::default() };
    let server = TestServer::with_state(ApiConfig::default(), &known).await;
    let key = server.create_key(Role::Viewer).await;
    let range = json!({ "start": "2026-04-01T00:00:00Z", "end": "2026-05-01T00:00:00Z" });
    let query = json!({ "timeRange": range, "granularity": "daily" });
    let received = server.request("POST /api/threat/trend-analysis", &[&key], &query).await.body;
    let trend = &received["trends"][0];
    assert_eq!((&trend["category"], &trend["direction"]), (&json!("scan"), &json!("rising")));
    assert_eq!((&trend["perStep"], &trend["total"]), (&json!(24.0), &json!(24 * 465)));
    let last = json!({ "time": "2026-04-30T00:00:00Z", "count": 720 });
    assert_eq!((trend["points"].as_array().unwrap().len(), &trend["points"][29]), (30, &last));
    // A read sent as POST is not audited.
    assert_eq!(server.state().control.read(|log| log.audit().count()).unwrap(), 0);

    let range = json!({ "start": "1970-01-01T00:00:00Z", "end": "2026-05-01T00:00:00Z" });
    for wrong in [json!({ "timeRange": range }), json!({})] {
        let response = server.request("POST /api/threat/trend-analysis", &[&key], &wrong).await;
        assert_eq!(response.status, 422, "{response:?}");
    }
}

#[test]
fn openapi_has_valid_references_and_unique_operation_ids() {
    let (_, openapi) = api_routes(true, true).split_for_parts();
    let all = openapi::openapi_document(&openapi).unwrap();
    let text = all.to_string();
    let named = text.split("#/components/schemas/").skip(1).map(|rest| rest.split('"').next());
    for name in named.flatten() {
        assert!(all["components"]["schemas"].get(name).is_some(), "missing schema {name}");
    }
    // The documentation page only shows the routes of known tags.
    for tag in text.split("\"tags\":[\"").skip(1).filter_map(|rest| rest.split('"').next()) {
        assert!(openapi::TAGS.iter().any(|(known, _)| *known == tag), "{tag} is not in TAGS");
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
    assert_eq!(names.len(), count, "duplicate operation IDs: {names:?}");
}

testkit::install_content!();
