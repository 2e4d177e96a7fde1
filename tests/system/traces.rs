//! Tests the cross-node traces that an OTLP collector receives.

use crate::support::cluster::Cluster;
use crate::support::http::http_request;
use crate::support::logs::log_cleared;
use crate::support::mock::MockService;
use crate::support::wait::until;
use opentelemetry_proto::tonic::collector::trace::v1::ExportTraceServiceRequest;
use opentelemetry_proto::tonic::common::v1::any_value::Value::StringValue;
use opentelemetry_proto::tonic::common::v1::{AnyValue, KeyValue};
use prost::Message as _;
use serde_json::{Value, json};
use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::{Arc, Mutex};

#[derive(Clone, Debug)]
struct Span {
    node: String,
    trace: Vec<u8>,
    id: Vec<u8>,
    parent: Vec<u8>,
    name: String,
}

/// Reads one export request and returns its spans.
fn export(stream: TcpStream) -> Option<Vec<Span>> {
    let mut reader = BufReader::new(stream.try_clone().ok()?);
    let mut length = 0;
    loop {
        let mut line = String::new();
        reader.read_line(&mut line).ok()?;
        let line = line.trim().to_ascii_lowercase();
        match line.strip_prefix("content-length:") {
            Some(content) => length = content.trim().parse().ok()?,
            None if line.is_empty() => break,
            None => {}
        }
    }
    let mut body = vec![0; length];
    reader.read_exact(&mut body).ok()?;
    let mut stream = stream;
    stream.write_all(b"HTTP/1.1 200 OK\r\ncontent-length: 0\r\nconnection: close\r\n\r\n").ok()?;
    let content = ExportTraceServiceRequest::decode(&body[..]).ok()?;
    let spans = content.resource_spans.into_iter().flat_map(|resource| {
        let node = text(&resource.resource.unwrap_or_default().attributes, "service.instance.id");
        resource.scope_spans.into_iter().flat_map(|scope| scope.spans).map(move |span| Span {
            node: node.clone(),
            trace: span.trace_id,
            id: span.span_id,
            parent: span.parent_span_id,
            name: span.name,
        })
    });
    Some(spans.collect())
}

fn text(attributes: &[KeyValue], key: &str) -> String {
    match attributes.iter().find(|one| one.key == key).and_then(|one| one.value.clone()) {
        Some(AnyValue { value: Some(StringValue(text)) }) => text,
        _ => String::new(),
    }
}

/// Starts a collector, and returns its address and the spans that it has received.
fn collector() -> (SocketAddr, Arc<Mutex<Vec<Span>>>) {
    let (listener, spans) =
        (TcpListener::bind("127.0.0.1:0").unwrap(), Arc::<Mutex<Vec<Span>>>::default());
    let (address, received) = (listener.local_addr().unwrap(), Arc::clone(&spans));
    // The thread ends with the test process.
    std::thread::spawn(move || {
        for stream in listener.incoming().flatten() {
            received.lock().unwrap().extend(export(stream).unwrap_or_default());
        }
    });
    (address, spans)
}

fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect::<Vec<_>>().concat()
}

/// The span of the client, from which every trace in these tests descends.
const CLIENT_SPAN: &str = "00f067aa0ba902b7";

/// Sends a request as part of the trace with this number, and returns the trace's ID.
fn send_traced(cluster: &Cluster, number: u16, line: &str, body: &Value) -> String {
    let trace = format!("{number:032x}");
    let headers = format!("{}\r\ntraceparent: 00-{trace}-{CLIENT_SPAN}-01", cluster.auth);
    let (status, _, response) = http_request(cluster.port, line, &headers, body).unwrap();
    assert!(status < 300, "{response}");
    trace
}

/// Returns the spans from the client to a span called `name`, once all have been exported.
fn path_to(spans: &Mutex<Vec<Span>>, trace: &str, name: &str) -> Vec<Span> {
    until(&format!("trace {trace} reaches {name}"), || {
        let spans = spans.lock().unwrap();
        let mut all = spans.iter().filter(|span| hex(&span.trace) == trace && span.name == name);
        all.find_map(|last| {
            let parent = |span: &&Span| {
                spans.iter().find(|it| it.id == span.parent && it.trace == span.trace)
            };
            let mut path: Vec<Span> = std::iter::successors(Some(last), parent).cloned().collect();
            path.reverse();
            (hex(&path[0].parent) == CLIENT_SPAN).then_some(path)
        })
    })
}

fn start_traced() -> (Cluster, Arc<Mutex<Vec<Span>>>) {
    let (address, spans) = collector();
    let table = format!("\n[traces]\nendpoint = \"http://{address}\"\n");
    (Cluster::start_with(|nodes| nodes.configure_all(&table)), spans)
}

#[test]
fn trace_follows_a_record_across_nodes_to_a_webhook_and_a_playbook() {
    let (cluster, spans) = start_traced();
    let service = MockService::http(|service, head, body| {
        service.accept(&format!("{head}{body}"));
        (200, String::new())
    });
    cluster.run(&format!("notify add hook webhook http://{}/hook --internal", service.address));
    cluster.add_playbook(
        "act",
        0.9,
        &json!({ "type": "http-api", "command": "POST /act HTTP/1.1" }),
        &service,
    );
    cluster.set_up_responses(
        "[[automatic]]\nplaybook = 'act'\nseverity = 'medium'\napproval = false\n",
    );
    let record = log_cleared("ws1", &jiff::Timestamp::now().to_string());
    let trace = send_traced(&cluster, 1, "POST /api/v1/logs?site=us", &record);
    let path = path_to(&spans, &trace, "deliver");
    assert!(path.iter().any(|it| it.name == "analyze" && it.node == "us-1"), "{path:?}");
    let names: Vec<&str> = path.iter().map(|span| &*span.name).collect();
    assert_eq!(
        names,
        ["POST /api/v1/logs", "ingest", "rpc", "rpc", "analyze", "deliver"],
        "{path:?}"
    );
    assert_eq!(path[0].node, "eu-1");
    path_to(&spans, &trace, "publish");
    let step = path_to(&spans, &trace, "playbook step");
    for (route, span) in [("POST /hook", &path), ("POST /act", &step)] {
        let header = format!("traceparent: 00-{trace}-{}-01", hex(&span.last().unwrap().id));
        let requests = service.accepted();
        assert!(
            requests.iter().any(|it| it.starts_with(route) && it.contains(&header)),
            "{header}: {requests:?}"
        );
    }
}

#[test]
fn changes_are_traced_through_raft_and_into_the_logs_of_other_nodes() {
    let (cluster, spans) = start_traced();
    let trace = send_traced(&cluster, 1, "PUT /api/v1/ml", &json!({ "enabled": false }));
    path_to(&spans, &trace, "raft proposal");
    let command = json!({ "node": "us-1", "path": "node/edge/selector", "act": "resume" });
    let trace = send_traced(&cluster, 2, "POST /api/v1/actors/acts", &command);
    let log = cluster.log(1);
    let line = log.lines().find(|line| line.contains("actor command received")).unwrap();
    assert_eq!(serde_json::from_str::<Value>(line).unwrap()["trace_id"], trace, "{line}");
}
