//! Tests logs that are sent undecoded, and the fallback to appends.

use super::*;
use crate::protocol::lane;
use crate::protocol::message::{
    DataRequest, DataResponse, DecoderStart, SiteChoice, StreamChunk, StreamStart,
};
use crate::sender::{IngestClient, LogBuffer};
use coordination::control_log::tenants::Quotas;
use host::Fingerprint;
use parsers::DecoderOptions;

/// Returns a cluster in which node 1 owns the site.
fn two_nodes() -> TestCluster {
    let cluster = TestCluster::new(&[(1, "eu"), (2, "eu")]);
    cluster.assign(IDENTITY, 2);
    cluster.assign(SITE, 1);
    cluster
}

/// Returns a cluster in which node 1 owns the site, and node 3 the identity site.
pub fn three_nodes() -> TestCluster {
    let cluster = two_nodes();
    {
        let mut state = cluster.log.0.lock().unwrap();
        state.nodes.insert(3, "eu".into());
        state.owners.insert(64, 3);
    }
    cluster
}

pub fn options() -> DecoderOptions {
    DecoderOptions { reference_year: 2026, ..DecoderOptions::default() }
}

struct Sender<'a> {
    client: IngestClient<'a>,
    log: LogBuffer,
    unread: std::slice::Chunks<'a, u8>,
    /// The events that were acknowledged without having been decoded here.
    streamed: u64,
}

impl<'a> Sender<'a> {
    fn new(transport: &'a Transport, nodes: &[&str], text: &'a [u8]) -> Self {
        let mut client = IngestClient::new(transport, Vec::new(), Durability::Local, HANG_TIMEOUT);
        let nodes = nodes.iter().map(ToString::to_string).collect();
        client.set_destination(nodes, Some(SiteChoice::new("eu")));
        let log = file_buffer("auth", &options());
        Self { client, log, unread: text.chunks(100_003), streamed: 0 }
    }

    async fn send_until(&mut self, is_enough: fn(&LogBuffer) -> bool) {
        self.merge_until(&mut [], is_enough).await;
    }

    async fn merge_until(&mut self, others: &mut [LogBuffer], is_enough: fn(&LogBuffer) -> bool) {
        while !is_enough(&self.log) {
            while self.log.wants_more() {
                match self.unread.next() {
                    Some(bytes) => self.log.push(bytes),
                    None => self.log.end(),
                }
            }

            let is_streaming = self.log.is_undecoded();
            let before = self.log.sent.counts.events;
            let mut logs = vec![&mut self.log];
            logs.extend(others.iter_mut().filter(|log| !log.is_done()));
            let round = self.client.send_round(&mut logs).await.unwrap();
            assert_eq!(round.refused, []);
            if is_streaming {
                self.streamed += self.log.sent.counts.events - before;
            }
        }
    }
}

fn file_buffer(source: &str, options: &DecoderOptions) -> LogBuffer {
    let mut log = LogBuffer::new(source.into(), options, SendProgress::default());
    log.allow_streaming();
    log
}

/// Returns failed logins at one time. A kilobyte each fills parts with few events.
pub fn long_lines(date: &str, count: usize) -> String {
    let line = format!("{date} gate sshd[1]: Failed password for root from 10.1.0.7 port 22 ssh2");
    format!("{line:1023}\n").repeat(count)
}

pub fn operator(cluster: &TestCluster, name: &str) -> Arc<Transport> {
    cluster.transport(&Identity::operator("acme", name).unwrap())
}

struct Outcome {
    sent: SendProgress,
    streamed: u64,
    findings: Vec<domain::Finding>,
}

/// Sends a log through one node, and checks that the owner has analyzed each event once.
async fn send_through(node: &str, text: &[u8]) -> Outcome {
    send_with(two_nodes(), node, text, options()).await
}

async fn send_with(
    cluster: TestCluster,
    node: &str,
    text: &[u8],
    options: DecoderOptions,
) -> Outcome {
    let nodes = [cluster.start(1).await, cluster.start(2).await];
    let transport = operator(&cluster, "me");
    let mut sender = Sender::new(&transport, &[node], text);
    sender.log = file_buffer("auth", &options);
    sender.send_until(LogBuffer::is_done).await;
    for node in nodes {
        node.kill().await;
    }

    let sent = sender.log.sent;
    assert_eq!(sent.offset(), text.len() as u64);
    assert_eq!(sent.tail, Fingerprint::from_tail(text));
    assert_eq!(sent.analyzed_by, [(1, sent.counts.events)].into());
    assert_eq!(cluster.analyzed(&[1]).values().sum::<u64>(), sent.counts.events);
    let store = cluster.store(1);
    let findings = store.view().unwrap().findings(&store::FindingQuery::default()).unwrap();
    Outcome { sent, streamed: sender.streamed, findings }
}

#[tokio::test(flavor = "multi_thread")]
async fn stream_has_the_results_of_appends() {
    let text = [b"{broken\n", log(17_000).trim_ascii_end()].concat();
    let by_stream = send_through("1", &text).await;
    let by_appends = send_through("2", &text).await;

    assert_eq!((by_stream.streamed, by_appends.streamed), (17_000, 0));
    assert_eq!(by_stream.sent.at, by_appends.sent.at);
    assert_eq!(by_stream.sent.quarantined, by_appends.sent.quarantined);
    assert!(!by_stream.findings.is_empty());
    assert!(by_stream.findings == by_appends.findings);
}

#[tokio::test(flavor = "multi_thread")]
async fn new_year_right_after_a_part_is_recognized() {
    let lines = |date: &str, count| {
        format!("{date} gate sshd[1]: Failed password for root from 10.1.0.7 port 22 ssh2\n")
            .repeat(count)
    };
    let text = lines("Dec 31 23:59:59", limits::MAX_PART_EVENTS) + &lines("Jan  1 00:00:01", 3_000);
    let outcome = send_through("1", text.as_bytes()).await;

    assert_eq!(outcome.streamed, outcome.sent.counts.events);
    let latest = outcome.findings.iter().map(|finding| finding.last_seen.secs()).max();
    assert_eq!(latest, Some(1_798_761_601), "expected 2027-01-01T00:00:01Z");
}

#[tokio::test(flavor = "multi_thread")]
async fn year_survives_an_oversized_record() {
    let text = long_lines("Dec 31 23:59:59", 300)
        + &long_lines("Jan  1 00:00:01", 300)
        + &"x".repeat(2 * limits::MAX_APPEND_BYTES)
        + "\n"
        + &long_lines("Jan  2 00:00:00", 300);
    for node in ["1", "2"] {
        let outcome = send_through(node, text.as_bytes()).await;
        let latest = outcome.findings.iter().map(|finding| finding.last_seen.secs()).max();
        assert_eq!(latest, Some(1_798_848_000), "expected 2027-01-02T00:00:00Z");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn oversized_record_in_a_stream_is_quarantined() {
    for length in [limits::MAX_RECORD_BYTES + 9, 3 * limits::MAX_APPEND_BYTES] {
        let text = [log(300), vec![b'x'; length], vec![b'\n'], log(300)].concat();
        let counts = send_through("1", &text).await.sent.counts;
        assert_eq!((counts.events, counts.quarantined), (600, 1));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn restart_with_parts_in_flight_counts_each_event_once() {
    let cluster = two_nodes();
    let one = cluster.start(1).await;
    let two = cluster.start(2).await;
    let transport = operator(&cluster, "me");
    let text = log(EVENTS as usize);
    let mut sender = Sender::new(&transport, &["1", "2"], &text);

    sender.send_until(|log| log.sent.offset() > 0).await;
    one.kill().await;
    let one = cluster.start(1).await;
    sender.send_until(LogBuffer::is_done).await;
    one.kill().await;
    two.kill().await;

    assert!((1..EVENTS).contains(&sender.streamed));
    assert_eq!(sender.log.sent.counts.events, EVENTS);
    assert_eq!(cluster.analyzed(&[1]).values().sum::<u64>(), EVENTS);
}

#[tokio::test(flavor = "multi_thread")]
async fn stream_continues_at_the_next_owner_after_a_crash() {
    let cluster = three_nodes();
    let one = cluster.start(1).await;
    let others = [cluster.start(2).await, cluster.start(3).await];
    let transport = operator(&cluster, "me");
    let text = long_lines("Jan 10 10:00:00", 12_000);
    let mut sender = Sender::new(&transport, &["1", "2", "3"], text.as_bytes());

    sender.send_until(|log| log.sent.offset() > 0).await;
    let before_crash = sender.streamed;
    one.kill().await;
    cluster.log.0.lock().unwrap().owners.insert(SITE, 2);
    sender.send_until(LogBuffer::is_done).await;
    for node in others {
        node.kill().await;
    }

    assert!((1..sender.streamed).contains(&before_crash), "both owners take a stream");
    assert_eq!(sender.log.sent.analyzed_by, [(1, before_crash), (2, 12_000 - before_crash)].into());
    assert!(cluster.analyzed(&[1]).values().sum::<u64>() >= before_crash);
    assert_eq!(cluster.analyzed(&[2]).values().sum::<u64>(), 12_000 - before_crash);
}

#[test]
fn flush_during_a_stream_ignores_the_unfinished_batch_of_the_sender() {
    let mut log = file_buffer("auth", &options());
    log.stop_streaming();
    log.push(long_lines("Jan 10 10:00:00", 3).as_bytes());
    log.resume_stream(None);
    log.flush();
    assert_eq!(log.next_time(), None);

    log.stop_streaming();
    log.flush();
    assert_eq!(log.next_chunk(None).len(), 3 * 1_024);
}

#[tokio::test(flavor = "multi_thread")]
async fn repeating_log_is_counted_but_not_analyzed() {
    let cluster = two_nodes();
    let nodes = [cluster.start(1).await, cluster.start(2).await];
    let transport = operator(&cluster, "me");
    let text = log(7_000);
    let mut sender = Sender::new(&transport, &["1"], &text);
    sender.log.sorted_until = log(6_900).len() as u64;

    sender.send_until(LogBuffer::is_done).await;
    for node in nodes {
        node.kill().await;
    }
    assert_eq!(sender.streamed, 6_900, "the new records may need merging");
    assert_eq!(sender.log.sent.counts.events, 7_000);
    assert_eq!(cluster.analyzed(&[1]).values().sum::<u64>(), 100);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs tzdata"]
async fn named_zone_is_streamed_through_its_repeated_hour() {
    let mut options = options();
    let zone: host::timezone::Timezone = "Europe/Berlin".parse().unwrap();
    zone.configure(&mut options, domain::Timestamp::from_micros(0));
    let text = long_lines("Oct 24 12:00:00", 2_100)
        + &long_lines("Oct 25 02:50:00", 300)
        + &long_lines("Oct 25 02:10:00", 3_000)
        + &long_lines("Oct 25 12:00:00", 3_000);

    let by_stream = send_with(two_nodes(), "1", text.as_bytes(), options.clone()).await;
    let by_appends = send_with(two_nodes(), "2", text.as_bytes(), options).await;
    assert_eq!(by_stream.streamed, 8_400);
    assert!(by_stream.findings == by_appends.findings);
    let second_pass = 1_792_890_600; // 2026-10-25T01:10:00Z
    assert!(by_stream.findings.iter().any(|finding| finding.last_seen.secs() == second_pass));
}

#[tokio::test(flavor = "multi_thread")]
async fn stream_resumes_when_its_node_has_become_the_owner() {
    let cluster = two_nodes();
    let nodes = [cluster.start(1).await, cluster.start(2).await];
    let transport = operator(&cluster, "me");
    let text = long_lines("Jan 10 10:00:00", 3_000);
    let mut sender = Sender::new(&transport, &["2"], text.as_bytes());

    sender.send_until(|log| log.sent.offset() > 0).await;
    assert_eq!(sender.streamed, 0);
    cluster.log.0.lock().unwrap().owners.insert(SITE, 2);
    sender.send_until(LogBuffer::is_done).await;
    for node in nodes {
        node.kill().await;
    }
    assert!(sender.streamed > 2_000, "{}", sender.streamed);
    assert_eq!(cluster.analyzed(&[1, 2]).values().sum::<u64>(), 3_000);
}

#[tokio::test(flavor = "multi_thread")]
async fn stream_does_not_overtake_another_log() {
    let cluster = two_nodes();
    let nodes = [cluster.start(1).await, cluster.start(2).await];
    let transport = operator(&cluster, "me");
    let text = long_lines("Jan 10 10:00:00", 2_100) + &long_lines("Jan 10 12:00:00", 4_000);
    let mut sender = Sender::new(&transport, &["1"], text.as_bytes());
    let mut others = [file_buffer("other", &options())];
    others[0].push(long_lines("Jan 10 11:00:00", 1).as_bytes());
    others[0].end();

    sender.merge_until(&mut others, |log| log.sent.counts.events > 2_100).await;
    assert!(others[0].is_done());
    assert_eq!(sender.streamed, 2_100);
    sender.send_until(LogBuffer::is_done).await;
    for node in nodes {
        node.kill().await;
    }
    assert!(sender.streamed > 4_000, "{}", sender.streamed);
    assert_eq!(cluster.analyzed(&[1]).values().sum::<u64>(), 6_101);
}

#[tokio::test(flavor = "multi_thread")]
async fn tenant_streams_unless_its_quota_is_low() {
    let text = long_lines("Jan 10 10:00:00", 600);
    for (records_per_second, streamed) in [(Quotas::default().records_per_second, 600), (100, 0)] {
        let cluster = two_nodes();
        let quotas = Quotas { records_per_second, ..Quotas::default() };
        cluster.log.0.lock().unwrap().quotas = Some(quotas);
        assert_eq!(send_with(cluster, "1", text.as_bytes(), options()).await.streamed, streamed);
    }
}

/// Sends a request to node 1, and repeats it while the node is starting.
pub async fn call(transport: &Transport, request: &DataRequest, bytes: &[u8]) -> DataResponse {
    for () in attempts() {
        let body = message::encode(request, bytes).unwrap();
        match lane::call_encoded(transport, "1", 1, body, HANG_TIMEOUT).await.unwrap() {
            DataResponse::Retry(_) => tokio::time::sleep(limits::RETRY_DELAY).await,
            response => return response,
        }
    }
    panic!("the node did not start")
}

#[tokio::test(flavor = "multi_thread")]
async fn stream_accepts_only_the_next_bytes_of_its_sender() {
    let cluster = two_nodes();
    let node = cluster.start(1).await;
    let ann = operator(&cluster, "ann");
    let bob = operator(&cluster, "bob");
    let start = StreamStart {
        source: "auth".into(),
        options: options().into(),
        from: DecoderStart::default(),
        until: None,
    };
    let opened = call(&ann, &DataRequest::OpenStream(start), &[]).await;
    let DataResponse::StreamOpened(stream) = opened else { panic!("{opened:?}") };
    let chunk = |source: &str, offset| {
        let source = source.into();
        DataRequest::ContinueStream(StreamChunk { stream, source, offset, end: None })
    };

    assert!(matches!(call(&bob, &chunk("auth", 0), &[]).await, DataResponse::Refused(_)));
    assert!(matches!(call(&ann, &chunk("mail", 0), &[]).await, DataResponse::Refused(_)));
    assert!(matches!(call(&ann, &chunk("auth", 9), &[]).await, DataResponse::Refused(_)));
    assert!(matches!(call(&ann, &chunk("auth", 0), &[]).await, DataResponse::Streamed(_)));
    node.kill().await;
}
