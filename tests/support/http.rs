//! Requests to the HTTP API, and its metrics.

use crate::os::TcpStream;
use crate::support::wait::until;
use serde_json::Value;
use std::io::{Read as _, Write as _};
use std::time::Duration;

/// Offset from a node's port to its API port.
pub const API_PORT_OFFSET: u16 = 500;

/// Sends an HTTP request to a node. Returns the status, headers and JSON body, or `None` if the
/// node does not respond.
pub fn http_request(
    node: u16,
    request_line: &str,
    headers: &str,
    body: &Value,
) -> Option<(u16, String, Value)> {
    let mut stream = TcpStream::connect(("127.0.0.1", node + API_PORT_OFFSET)).ok()?;
    stream.set_read_timeout(Some(Duration::from_secs(60))).unwrap();
    let body = if body.is_null() { String::new() } else { body.to_string() };
    let length = body.len();
    let head =
        format!("{request_line} HTTP/1.1\r\nHost: node\r\nConnection: close\r\n{headers}\r\n");
    let kind = "Content-Type: application/json\r\nContent-Length:";
    stream.write_all(format!("{head}{kind} {length}\r\n\r\n{body}").as_bytes()).ok()?;
    let mut response = String::new();
    stream.read_to_string(&mut response).ok()?;
    let (head, body) = response.split_once("\r\n\r\n")?;
    let status = head.split(' ').nth(1)?.parse().ok()?;
    Some((status, head.to_owned(), serde_json::from_str(body).unwrap_or_default()))
}

/// Returns the `/metrics` text of the node at `port`. `auth` is a whole header line.
pub fn metrics(port: u16, auth: &str) -> String {
    until("the node serves its metrics", || {
        let mut stream = TcpStream::connect(("127.0.0.1", port + API_PORT_OFFSET)).ok()?;
        let head = "GET /metrics HTTP/1.1\r\nHost: node\r\nConnection: close";
        stream.write_all(format!("{head}\r\n{auth}\r\n\r\n").as_bytes()).ok()?;
        let mut response = String::new();
        stream.read_to_string(&mut response).ok()?;
        let (head, body) = response.split_once("\r\n\r\n")?;
        head.starts_with("HTTP/1.1 200").then(|| body.to_owned())
    })
}

/// Returns the value of a series such as `watchfire_losses_total{kind="x"}`.
pub fn value(metrics: &str, series: &str) -> Option<f64> {
    metrics.lines().find_map(|line| line.strip_prefix(series)?.strip_prefix(' ')?.parse().ok())
}

/// Returns the loss counter of a kind.
pub fn loss_count(metrics: &str, kind: &str) -> Option<f64> {
    value(metrics, &format!("watchfire_losses_total{{kind=\"{kind}\"}}"))
}
