//! Tests logs that the sender decodes and merges, and sends through a node that does not own them.

use super::streams::{long_lines, operator, options, three_nodes};
use super::*;
use crate::protocol::message::SiteChoice;
use crate::sender::{IngestClient, LogBuffer};

/// The way in which a test reads its logs.
#[derive(Clone, Copy, PartialEq)]
enum Mode {
    File,
    /// The input is idle after each read, and its last line may still grow.
    Followed,
}

struct Input<'a> {
    log: LogBuffer,
    unread: std::slice::Chunks<'a, u8>,
}

impl Input<'_> {
    fn fill(&mut self, mode: Mode) {
        while self.log.wants_more() {
            match self.unread.next() {
                Some(bytes) => self.log.push(bytes),
                None if mode == Mode::Followed => self.log.end_after_complete_records(),
                None => self.log.end(),
            }
            if mode == Mode::Followed {
                return self.log.flush();
            }
        }
    }
}

struct Sender<'a> {
    client: IngestClient<'a>,
    inputs: Vec<Input<'a>>,
    mode: Mode,
}

impl<'a> Sender<'a> {
    /// Sends with `region` durability through node 2, which does not own the site.
    fn new(transport: &'a Transport, texts: &[&'a [u8]], mode: Mode) -> Self {
        let mut client = IngestClient::new(transport, Vec::new(), Durability::Region, HANG_TIMEOUT);
        let site = SiteChoice { is_replay: mode == Mode::File, ..SiteChoice::new("eu") };
        client.set_destination(vec!["2".into(), "3".into()], Some(site));

        let mut inputs = Vec::new();
        for (index, text) in texts.iter().enumerate() {
            let mut log = LogBuffer::new(index.to_string(), &options(), SendProgress::default());
            if mode == Mode::File {
                log.allow_streaming();
            }
            inputs.push(Input { log, unread: text.chunks(100_003) });
        }
        Self { client, inputs, mode }
    }

    async fn send_round(&mut self) {
        self.inputs.iter_mut().for_each(|input| input.fill(self.mode));
        let logs = self.inputs.iter_mut().map(|input| &mut input.log);
        let mut logs: Vec<_> = logs.filter(|log| !log.is_done()).collect();
        assert_eq!(self.client.send_round(&mut logs).await.unwrap().refused, []);
    }

    async fn finish(&mut self) {
        while !self.inputs.iter().all(|input| input.log.is_done()) {
            self.send_round().await;
        }
    }
}

/// Sends logs to their end, and checks that each event was analyzed once and replicated.
async fn send(texts: &[&[u8]], mode: Mode) -> Vec<LogBuffer> {
    let cluster = three_nodes();
    let nodes = [cluster.start(1).await, cluster.start(2).await, cluster.start(3).await];
    let transport = operator(&cluster, "me");
    let mut sender = Sender::new(&transport, texts, mode);
    sender.finish().await;
    for node in nodes {
        node.kill().await;
    }

    let logs: Vec<_> = sender.inputs.into_iter().map(|input| input.log).collect();
    let events: u64 = logs.iter().map(|log| log.sent.counts.events).sum();
    assert_eq!(cluster.analyzed(&[1]).values().sum::<u64>(), events);
    assert_eq!(cluster.analyzed(&[2, 3]).values().sum::<u64>(), events);
    logs
}

/// Returns the events and the quarantined records of a log.
fn counts(log: &LogBuffer) -> (u64, u64) {
    (log.sent.counts.events, log.sent.counts.quarantined)
}

/// Returns 2,000 events, 50 at this second of each minute.
fn every_minute(second: u32) -> String {
    (0..40).map(|minute| long_lines(&format!("Jan 10 10:{minute:02}:{second:02}"), 50)).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn interleaved_logs_are_analyzed_and_replicated_once() {
    let first = format!("{{broken\n{}", every_minute(0));
    let second = every_minute(30);
    let short = long_lines("Jan 10 10:20:10", 3);
    let texts = [first.as_bytes(), second.trim_end().as_bytes(), short.as_bytes()];

    let logs = send(&texts, Mode::File).await;
    assert_eq!(logs.iter().map(counts).collect::<Vec<_>>(), [(2_000, 1), (2_000, 0), (3, 0)]);
}

#[tokio::test(flavor = "multi_thread")]
async fn followed_log_skips_an_oversized_record_and_keeps_its_partial_line() {
    let oversized = "x".repeat(2 * limits::MAX_APPEND_BYTES);
    let text = format!("{}{oversized}\n{}Jan 10", every_minute(0), every_minute(30));

    let logs = send(&[text.as_bytes()], Mode::Followed).await;
    assert_eq!(counts(&logs[0]), (4_000, 1));
    assert!(logs[0].has_partial_record());
}

#[tokio::test(flavor = "multi_thread")]
async fn crash_of_the_receiving_node_or_the_owner_counts_each_event_once() {
    for victim in [1, 2] {
        let cluster = three_nodes();
        let mut nodes =
            vec![cluster.start(1).await, cluster.start(2).await, cluster.start(3).await];
        let transport = operator(&cluster, "me");
        let texts = [every_minute(0), every_minute(30)];
        let mut sender =
            Sender::new(&transport, &texts.each_ref().map(String::as_bytes), Mode::File);

        while sender.inputs[0].log.sent.offset() == 0 {
            sender.send_round().await;
        }
        nodes.remove(victim - 1).kill().await;
        if victim == 1 {
            cluster.log.0.lock().unwrap().owners.insert(SITE, 3);
        }
        sender.finish().await;
        for node in nodes {
            node.kill().await;
        }
        assert_eq!(cluster.analyzed(&[1, 2, 3]).values().sum::<u64>(), 4_000);
    }
}
