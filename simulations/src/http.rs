//! HTTP for workloads: calls of a node's API, and the services that the cluster calls.
//! Unlike a library's server, those can drop a connection at any point.

use admin::ClusterClient;
use platform::net::{BoxStream, Listener};
use serde_json::{Value, json};
use std::io;
use std::sync::Arc;
use std::time::Duration;
use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufReader};

/// The key with which notifications are signed.
const SECRET: &str = "whsec_c2ltdWxhdGVkIHdlYmhvb2sgc2lnbmluZyBrZXk=";

pub struct Request {
    /// The host that sent it, on a simulated network.
    pub caller: usize,
    pub method: String,
    pub path: String,
    pub body: String,
}

pub struct Reply {
    pub delay: Duration,
    /// `None` closes the connection without a response.
    pub status: Option<u16>,
    pub body: String,
}

impl Reply {
    /// Returns an immediate reply without a body.
    pub const fn empty(status: Option<u16>) -> Self {
        Self { delay: Duration::ZERO, status, body: String::new() }
    }
}

type Handler = dyn Fn(Request) -> Reply + Send + Sync;

/// Serves requests for as long as the process runs, and returns the service's URL.
pub async fn serve(ip: &str, handler: Arc<Handler>) -> io::Result<String> {
    let listener = Listener::bind(&format!("{ip}:0")).await?;
    let url = format!("http://{}", listener.address()?);
    platform::task::spawn(async move {
        while let Ok((stream, peer)) = listener.accept().await {
            // The simulated network reports the caller's host number as its port.
            platform::task::spawn(respond(stream, peer.port().into(), Arc::clone(&handler)));
        }
    });
    Ok(url)
}

async fn respond(stream: BoxStream, caller: usize, handler: Arc<Handler>) -> Option<()> {
    let mut stream = BufReader::new(stream);
    let mut head = String::new();
    while !head.ends_with("\r\n\r\n") {
        stream.read_line(&mut head).await.ok().filter(|length| *length > 0)?;
    }
    let length = head.lines().find_map(|line| line.strip_prefix("content-length: ")?.parse().ok());
    let mut body = vec![0; length.unwrap_or(0)];
    stream.read_exact(&mut body).await.ok()?;

    let mut words = head.split(' ').map(str::to_owned);
    let body = String::from_utf8(body).ok()?;
    let reply = handler(Request { caller, method: words.next()?, path: words.next()?, body });

    tokio::time::sleep(reply.delay).await;
    let Reply { status, body, .. } = reply;
    let response = format!("HTTP/1.1 {} \r\ncontent-length: {}\r\n\r\n{body}", status?, body.len());
    stream.write_all(response.as_bytes()).await.ok()
}

/// Sends a request such as `GET /path`. Returns the JSON of a successful response.
pub async fn call(
    mut stream: BoxStream,
    headers: &str,
    line: &str,
    body: &Value,
) -> io::Result<Value> {
    let body = if body.is_null() { String::new() } else { body.to_string() };
    // With HTTP/1.0, the response is not chunked and ends with the connection.
    let request = format!(
        "{line} HTTP/1.0\r\nhost: node\r\n{headers}\r\n\
         content-type: application/json\r\ncontent-length: {}\r\n\r\n{body}",
        body.len()
    );
    stream.write_all(request.as_bytes()).await?;

    let mut response = String::new();
    stream.read_to_string(&mut response).await?;
    let (head, body) = response.split_once("\r\n\r\n").ok_or(io::ErrorKind::UnexpectedEof)?;
    match head.split(' ').nth(1) {
        Some("204") => Ok(Value::Null),
        Some(status) if status.starts_with('2') => Ok(serde_json::from_str(body)?),
        _ => Err(io::Error::other(format!("{line}: {body}"))),
    }
}

/// Makes a cluster send its findings to a service.
pub async fn add_webhook(cluster: &ClusterClient, url: &str) -> io::Result<()> {
    add_channel(cluster, "pager", json!({ "kind": "webhook", "url": url, "secret": SECRET })).await
}

/// Adds a notification channel, and waits until all nodes have it.
pub async fn add_channel(cluster: &ClusterClient, name: &str, target: Value) -> io::Result<()> {
    // The flags permit a private address and HTTP without TLS.
    let channel = json!({ "target": target, "internal": true, "plain": true });
    let added = cluster.put_channel(name, serde_json::from_value(channel)?, "clients").await;
    added.and(cluster.wait_for_documents().await).map(drop).map_err(io::Error::other)
}
