use super::*;
use crate::actions::tests::{key, run_to_end};
use crate::document::{Authentication, Secret};
use serde_json::json;

fn server(text: serde_json::Value) -> Target {
    serde_json::from_value(text).unwrap()
}

fn call(command: &str, address: serde_json::Value, port: Option<&str>) -> Result<HttpCall, String> {
    let mut server = server(json!({ "type": "http-api", "name": "api", "address": address }));
    server.port = port.map(String::from);
    let http = Http { command: command.into(), ..Http::default() };
    HttpCall::new(&http, &server, &key("one"), "application/json")
}

#[test]
fn url_is_resolved_for_each_address_style() {
    for (command, address, port, url) in [
        ("GET get HTTP1.1", json!({ "dname": ["api.example"] }), None, "https://api.example/get"),
        ("GET /a HTTP/1.1", json!({ "ipv4": ["192.0.2.1"] }), Some("80"), "http://192.0.2.1:80/a"),
        ("GET /a HTTP/1.1", json!({ "ipv6": ["2001:db8::1"] }), None, "https://[2001:db8::1]/a"),
        (
            "GET / HTTP/1.1",
            json!({ "url": ["https://a.example/v1/x"] }),
            None,
            "https://a.example/v1/x",
        ),
        (
            "GET /x?b=1 HTTP/1.1",
            json!({ "url": ["https://a.example/v1/"] }),
            None,
            "https://a.example/v1/x?b=1",
        ),
        (
            "GET /v1/x HTTP/1.1",
            json!({ "url": ["https://a.example/v1"] }),
            None,
            "https://a.example/v1/x",
        ),
        ("GET /x HTTP/1.1", json!({ "url": ["https://a.example"] }), None, "https://a.example/x"),
        ("GET https://a.example/x HTTP/1.1", json!({}), None, "https://a.example/x"),
        (
            "GET https://a.example/x HTTP/1.1",
            json!({ "url": ["https://a.example"] }),
            None,
            "https://a.example/x",
        ),
    ] {
        assert_eq!(call(command, address, port).map(|call| call.url), Ok(url.to_owned()));
    }
}

#[test]
fn foreign_or_invalid_url_is_rejected() {
    for (command, address, port) in [
        ("GET /a HTTP/1.1", json!({}), None),
        ("GET", json!({ "dname": ["a.example"] }), None),
        ("GET /a HTTP/1.1", json!({ "dname": ["a.example/b"] }), None),
        ("GET /a HTTP/1.1", json!({ "dname": ["a.example@b.example"] }), None),
        ("GET /a HTTP/1.1", json!({ "dname": ["a.example"] }), Some("80/x")),
        ("GET /a HTTP/1.1", json!({ "url": ["ftp://a.example"] }), None),
        ("GET /a HTTP/1.1", json!({ "url": ["a.example"] }), None),
        ("GET https://b.example/ HTTP/1.1", json!({ "url": ["https://a.example"] }), None),
        (
            "GET https://a.example.b.example/ HTTP/1.1",
            json!({ "url": ["https://a.example"] }),
            None,
        ),
    ] {
        let built = call(command, address, port).map(|call| call.url);
        assert!(built.is_err(), "{built:?}");
    }
}

#[test]
fn invalid_absolute_url_on_the_server_is_rejected() {
    for (base, path) in [
        ("ftp://a.example", "ftp://a.example/x"),
        ("https://a.example", "https://a.example/x\u{7}"),
    ] {
        let server = server(json!({ "type": "http-api", "address": { "url": [base] } }));
        assert!(url(&server, path).is_err(), "{path:?}");
    }
}

#[test]
fn mutating_request_has_headers_and_idempotency_key() {
    let mut server = server(json!({ "type": "http-api", "address": { "dname": ["a.example"] } }));
    let mut http = Http { command: "POST /block HTTP/1.1".into(), ..Http::default() };
    http.content = Some(r#"{"account":"$(touch x)"}"#.into());
    http.headers.insert("X-A".into(), vec!["1".into(), "2".into()]);
    server.authentication = Some(Authentication {
        username: Some("anna".into()),
        password: Some(Secret("pass".into())),
        ..Authentication::default()
    });
    let built = HttpCall::new(&http, &server, &key("one"), "application/json").unwrap();
    let one = key("one");
    let expected = [
        ("X-A", "1"),
        ("X-A", "2"),
        ("authorization", "Basic YW5uYTpwYXNz"),
        ("content-type", "application/json"),
        ("idempotency-key", one.as_str()),
    ];
    let headers: Vec<_> = built.headers.iter().map(|(n, v)| (n.as_str(), v.as_str())).collect();
    assert_eq!(headers, expected);
    assert_eq!(built.body, br#"{"account":"$(touch x)"}"#);
    // The debug output contains no secrets.
    assert_eq!(format!("{:?}", built.request()), "POST https://a.example/…");
    http.headers.insert("X-B".into(), vec!["1\r\nHost: b".into()]);
    assert!(HttpCall::new(&http, &server, &key("one"), "application/json").is_err());
}

#[test]
fn non_idempotent_request_is_sent_at_most_once() {
    let address = || json!({ "dname": ["a.example"] });
    let send = |command: &str, is_retry: bool, reply: IoReply| {
        let call = call(command, address(), None).unwrap();
        run_to_end(|replies| call.send(is_retry, replies), |_| reply.clone())
    };
    let response = |status| IoReply::Http { status, body: "ok".into() };
    let (post, put, get) = ("POST /a HTTP/1.1", "PUT /a HTTP/1.1", "GET /a HTTP/1.1");
    assert_eq!(send(post, false, response(201)), Progress::Done("ok".into()));
    assert_eq!(send(post, false, response(500)), Progress::Failed("status 500: ok".into()));
    assert!(matches!(send(post, false, response(504)), Progress::Unknown(_)));
    assert!(matches!(send(post, false, IoReply::Lost("reset".into())), Progress::Unknown(_)));
    assert!(matches!(send(post, false, IoReply::Unsent("refused".into())), Progress::Failed(_)));
    assert!(matches!(send(post, true, response(200)), Progress::Unknown(_)));
    assert_eq!(send(put, true, response(200)), Progress::Done("ok".into()));
    assert_eq!(send(get, true, response(200)), Progress::Done("ok".into()));
    assert!(matches!(send(get, false, IoReply::Lost("reset".into())), Progress::Failed(_)));
}

#[test]
fn credentials_go_without_tls_only_if_the_url_says_so() {
    let http = Http { command: "GET /a HTTP/1.1".into(), ..Http::default() };
    for (address, port, is_allowed) in [
        (json!({ "dname": ["api.example"] }), "8080", false),
        (json!({ "ipv4": ["192.0.2.1"] }), "80", false),
        (json!({ "dname": ["api.example"] }), "8443", true),
        (json!({ "ipv4": ["127.0.0.1"] }), "8080", true),
        (json!({ "dname": ["api.example"], "url": ["http://api.example:8080"] }), "8080", true),
    ] {
        let mut server = server(json!({ "type": "http-api", "name": "api", "address": address }));
        server.port = Some(port.into());
        let token = Some(Secret("t".into()));
        server.authentication = Some(Authentication { token, ..Authentication::default() });

        let built = HttpCall::new(&http, &server, &key("one"), "application/json");

        assert_eq!(built.is_ok(), is_allowed, "{address}, port {port}");
    }
}
