//! Tests the cross-node traces that an OTLP collector receives.

use crate::cluster::{TestCluster, run, until};
use crate::ports::reserve_ports;
use opentelemetry_proto::tonic::collector::trace::v1::ExportTraceServiceRequest;
use opentelemetry_proto::tonic::common::v1::any_value::Value;
use opentelemetry_proto::tonic::common::v1::{AnyValue, KeyValue};
use prost::Message as _;
use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::{TcpListener, TcpStream};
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
        Some(AnyValue { value: Some(Value::StringValue(text)) }) => text,
        _ => String::new(),
    }
}

#[test]
fn trace_spans_two_nodes_from_ingest_to_finding() {
    let temp = tempfile::tempdir().unwrap();
    let dir = &temp.path().canonicalize().unwrap();
    let first = reserve_ports();
    let two = ["--regions", "eu,us"];
    TestCluster::start(dir, first, &two).stop();
    let collector = TcpListener::bind("127.0.0.1:0").unwrap();
    let port = collector.local_addr().unwrap().port();
    for node in ["eu-1", "us-1"] {
        let config = dir.join(format!("watchfire-cluster/{node}.toml"));
        let existing = std::fs::read_to_string(&config).unwrap();
        let traces = format!("\n[traces]\nendpoint = \"http://127.0.0.1:{port}\"\n");
        std::fs::write(&config, existing + &traces).unwrap();
    }
    let spans = Arc::<Mutex<Vec<Span>>>::default();
    let reported = Arc::clone(&spans);
    // The thread ends with the test process.
    std::thread::spawn(move || {
        for stream in collector.incoming().flatten() {
            reported.lock().unwrap().extend(export(stream).unwrap_or_default());
        }
    });

    // The edits to the configurations survive the restart.
    let _up = TestCluster::start(dir, first, &two);
    let line = |n: u32, first: u32| {
        format!(
            "Jan  5 10:{:02}:{:02} gate1 sshd[7]: Failed password for root from 198.51.100.{} \
             port 40001 ssh2\n",
            n / 60,
            n % 60,
            first + n % 9
        )
    };
    // Send through both nodes, because this soon after startup one of them may own all entities.
    for (node, first) in [("eu-1", 7), ("us-1", 107)] {
        let (name, log) = (format!("{node}.log"), (0..1_800).map(|n| line(n, first)));
        std::fs::write(dir.join(&name), log.collect::<String>()).unwrap();
        assert!(run(dir, &["send", &name, "--to", node]).status.success());
    }

    let (scored, reported, root) = until("a trace has all steps over two nodes", || {
        let spans = spans.lock().unwrap();
        let after = |span: &Span, name: &str| {
            let next = |s: &&Span| s.name == name && s.trace == span.trace && s.parent == span.id;
            spans.iter().filter(next).cloned().collect::<Vec<_>>()
        };
        let roots = spans.iter().filter(|span| span.name == "ingest" && span.parent.is_empty());
        roots.cloned().find_map(|root| {
            let scored = after(&root, "judge").into_iter().find(|one| one.node != root.node)?;
            Some((scored, after(&root, "tell").pop()?, root))
        })
    });
    assert_eq!((root.trace.len(), root.id.len()), (16, 8));
    assert!(["eu-1", "us-1"].contains(&&*scored.node) && !reported.node.is_empty());
}
