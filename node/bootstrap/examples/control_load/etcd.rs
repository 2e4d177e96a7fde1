//! The same load against etcd: sequential puts over gRPC.
//!
//! A gRPC call is an HTTP/2 request whose body is a length-prefixed protobuf message. See gRPC's
//! `PROTOCOL-HTTP2.md` and the `etcdserverpb.KV` service in etcd's `rpc.proto`.

use super::{CLIENTS_PER_LINK, ClientStats, PADDING};
use h2::client::SendRequest;
use std::collections::BTreeMap;
use std::io::Cursor;
use std::time::{Duration, Instant};
use tokio::net::TcpStream;

type Sender = SendRequest<Cursor<Vec<u8>>>;

/// Runs `clients` writers against a member's client address for `seconds`, then reads their keys
/// back.
pub async fn run(address: &str, clients: usize, seconds: u64) -> Vec<ClientStats> {
    let deadline = Instant::now() + Duration::from_secs(seconds);
    let mut tasks = Vec::new();
    let mut link = None;
    for client in 0..clients {
        if client % CLIENTS_PER_LINK == 0 {
            link = Some(connect(address).await);
        }
        let sender = link.clone().expect("cannot connect");
        tasks.push(tokio::spawn(run_client(sender, address.to_owned(), client, deadline)));
    }
    let mut all = Vec::new();
    for task in tasks {
        all.push(task.await.expect("a client failed"));
    }
    let sender = connect(address).await;
    for stats in &all {
        let mut key = Vec::new();
        encode_bytes_field(&mut key, 1, key_name(stats.client).as_bytes());
        let response = call(&sender, address, "Range", &key).await;
        let value = decode_bytes_field(&response, 2)
            .and_then(|kv| decode_bytes_field(kv, 5))
            .expect("missing key");
        let stored: u64 = String::from_utf8_lossy(value).trim().parse().expect("invalid number");
        assert_eq!(stored, stats.acknowledged, "client {}", stats.client);
    }
    all
}

fn key_name(client: usize) -> String {
    format!("load-{client}")
}

async fn connect(address: &str) -> Sender {
    let tcp = TcpStream::connect(address).await.expect("cannot reach etcd");
    tcp.set_nodelay(true).expect("socket error");
    let (sender, connection) = h2::client::Builder::new().handshake(tcp).await.expect("HTTP/2");
    tokio::spawn(connection);
    sender
}

async fn run_client(
    sender: Sender,
    address: String,
    client: usize,
    deadline: Instant,
) -> ClientStats {
    let mut stats =
        ClientStats { client, acknowledged: 0, latencies: vec![], acknowledged_at: vec![] };
    while Instant::now() < deadline {
        let value = format!("{} {:PADDING$}", stats.acknowledged + 1, "");
        let mut put = Vec::new();
        encode_bytes_field(&mut put, 1, key_name(client).as_bytes());
        encode_bytes_field(&mut put, 2, value.as_bytes());
        let sent_at = Instant::now();
        call(&sender, &address, "Put", &put).await;
        stats.record_ack(sent_at);
    }
    stats
}

/// Appends a length-delimited protobuf field to `out`.
fn encode_bytes_field(out: &mut Vec<u8>, number: u8, bytes: &[u8]) {
    out.push(number << 3 | 2);
    let mut length = bytes.len();
    while length > 127 {
        out.push(length as u8 | 128);
        length >>= 7;
    }
    out.push(length as u8);
    out.extend(bytes);
}

/// Decodes a protobuf varint and returns it with the remaining bytes.
fn decode_varint(bytes: &[u8]) -> Option<(u64, &[u8])> {
    let end = bytes.iter().position(|b| b & 128 == 0)?;
    let value = bytes[..=end].iter().rev().fold(0, |n, b| n << 7 | u64::from(b & 127));
    Some((value, &bytes[end + 1..]))
}

/// Returns the length-delimited field with the given number from a protobuf message.
fn decode_bytes_field(mut bytes: &[u8], field_number: u64) -> Option<&[u8]> {
    let mut fields = BTreeMap::new();
    while !bytes.is_empty() {
        let (tag, rest) = decode_varint(bytes)?;
        let (value, rest) = decode_varint(rest)?;
        let skipped = if tag & 7 == 2 { value as usize } else { 0 };
        if tag & 7 == 2 {
            fields.insert(tag >> 3, rest.get(..skipped)?);
        }
        bytes = &rest[skipped..];
    }
    fields.remove(&field_number)
}

async fn call(sender: &Sender, address: &str, method: &str, message: &[u8]) -> Vec<u8> {
    let request = http::Request::post(format!("http://{address}/etcdserverpb.KV/{method}"))
        .header("content-type", "application/grpc")
        .header("te", "trailers")
        .body(())
        .expect("invalid request");
    let mut sender = sender.clone().ready().await.expect("connection failed");
    let (response, mut body) = sender.send_request(request, false).expect("stream failed");
    // The gRPC frame header: a zero compression flag, then the length.
    let mut framed = vec![0];
    framed.extend((message.len() as u32).to_be_bytes());
    framed.extend(message);
    body.send_data(Cursor::new(framed), true).expect("stream failed");
    let mut body = response.await.expect("invalid response").into_body();
    let mut payload = Vec::new();
    while let Some(chunk) = body.data().await {
        let chunk = chunk.expect("invalid response");
        body.flow_control().release_capacity(chunk.len()).expect("stream failed");
        payload.extend_from_slice(&chunk);
    }
    let trailers = body.trailers().await.expect("invalid response").expect("missing status");
    assert_eq!(trailers["grpc-status"], "0", "{trailers:?}");
    payload.split_off(5)
}
