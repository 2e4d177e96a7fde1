//! Tests records near and above the request size limit.

use super::*;

/// Returns a failed login with a user name of `bytes` bytes.
fn record(n: usize, bytes: usize) -> String {
    let user = "x".repeat(bytes);
    format!(
        "Jan 10 10:00:00 gate sshd[{n}]: Failed password for {user} from 10.1.0.7 port 9 ssh2\n"
    )
}

#[tokio::test(flavor = "multi_thread")]
async fn log_with_long_records_is_fully_ingested() {
    let cluster = TestCluster::new(&[(1, "eu"), (2, "eu")]);
    let nodes = [cluster.start(1).await, cluster.start(2).await];
    // Covers records that fill a request before a batch is full, two oversized records in one
    // request, and records larger than any request, in the middle and at the end.
    let sizes = [vec![20_000; 300], vec![600_000, 4, 1_500_000, 4], vec![5_000_000, 4, 3_000_000]];
    let log: String = sizes.concat().iter().enumerate().map(|(n, size)| record(n, *size)).collect();
    for log in [log.as_str(), log.trim_end(), &log[log.len() - 3_000_050..]] {
        let mut sent = SendProgress::default();
        let sending = cluster.send(log.as_bytes(), &[1], Durability::Local, &mut sent);
        assert!(tokio::time::timeout(HANG_TIMEOUT, sending).await.unwrap(), "{sent:?}");
        let max_record_bytes = limits::MAX_RECORD_BYTES;
        let options = parsers::DecoderOptions {
            reference_year: 2026,
            max_record_bytes,
            ..Default::default()
        };
        let mut decoder = parsers::Decoder::new(domain::SourceId(0), options);
        decoder.push(log.as_bytes());
        decoder.finish();
        while decoder.flush_batch().is_some() {}
        assert_eq!(sent.counts, decoder.counts());
        assert_eq!(sent.at.unwrap().offset, log.len() as u64);
        assert!(sent.quarantined.iter().any(|sample| sample.reason.contains("bytes")));
    }
    for node in nodes {
        node.kill().await;
    }
}

/// Returns a line of a few kilobytes that parses to a megabyte, because every member inherits the
/// long parent key.
fn expanding_record(n: usize) -> String {
    let parent = "x".repeat(1_000);
    let members: Vec<String> = (0..900).map(|m| format!("\"{m}\":1")).collect();
    let members = members.join(",");
    format!(
        "{{\"timestamp\":\"2026-01-10T10:00:00Z\",\"src_ip\":\"10.1.0.7\",\"pid\":{n},\
         \"{parent}\":{{{members}}}}}\n"
    )
}

#[tokio::test(flavor = "multi_thread")]
async fn records_that_expand_when_parsed_reach_their_owner() {
    let cluster = TestCluster::new(&[(1, "eu"), (2, "eu")]);
    let nodes = [cluster.start(1).await, cluster.start(2).await];
    let log: String = (0..60).map(expanding_record).collect();
    let mut sent = SendProgress::default();
    let sending = cluster.send(log.as_bytes(), &[1], Durability::Local, &mut sent);
    assert!(tokio::time::timeout(HANG_TIMEOUT, sending).await.unwrap(), "{sent:?}");
    assert_eq!((sent.counts.events, sent.at.unwrap().offset), (60, log.len() as u64));
    for node in nodes {
        node.kill().await;
    }
}
