//! Tests that logs are parsed on several threads if there are cores to spare.

use crate::support::cluster::Cluster;
use crate::support::http::API_PORT_OFFSET;
use std::io::Write as _;
use std::net::TcpStream;

/// Returns 1.2 MB of Windows events, of which the last but one clears the Security log.
fn windows_log(host: &str) -> String {
    let record = |n: u32| {
        let (id, time) = (if n == 2_998 { 1102 } else { 4672 }, 1_767_600_000 + n / 100);
        let record = serde_json::json!({
            "EventTime": time, "EventID": id, "Channel": "Security", "Computer": host,
            "SourceName": "Microsoft-Windows-Eventlog", "SubjectUserName": "ana",
            "Message": "Privileges:\tSeBackupPrivilege\r\n".repeat(8),
        });
        format!("{record}\n")
    };
    (0..3_000).map(record).collect()
}

#[test]
fn nodes_parse_sent_and_uploaded_logs_in_parallel() {
    let log_filter = "info,pipeline::parallel_decoding=debug";
    let cluster = Cluster::start_with(|nodes| {
        nodes.set_env("TOKIO_WORKER_THREADS", "4");
        nodes.set_env("RUST_LOG", log_filter);
    });
    let is_parallel = |source: &str| {
        let logs = (0..3).map(|node| cluster.log(node));
        let has = |line: &str| line.contains("parsed in parallel") && line.contains(source);
        logs.collect::<String>().lines().any(has)
    };
    std::fs::write(cluster.dir().join("sent.json"), windows_log("sent-host")).unwrap();
    let summary = cluster.run("send sent.json");
    assert!(summary.contains("3000 events") && is_parallel("sent.json"), "{summary}");

    let body = windows_log("uploaded-host");
    let mut stream = TcpStream::connect(("127.0.0.1", cluster.port + 1 + API_PORT_OFFSET)).unwrap();
    let head = "POST /api/v1/logs HTTP/1.1\r\nHost: node\r\nConnection: close";
    write!(stream, "{head}\r\n{}\r\nContent-Length: {}\r\n\r\n{body}", cluster.auth, body.len())
        .unwrap();
    let response = std::io::read_to_string(stream).unwrap();
    assert!(response.contains(":3000") && is_parallel("http:"), "{response}");

    cluster.settle();
    let findings = cluster.run("findings list");
    assert!(findings.contains("sent-host") && findings.contains("uploaded-host"), "{findings}");
}
