//! Tests requests that carry several logs.

use super::*;
use crate::protocol::message::SiteChoice;
use crate::sender::{self, IngestClient};

const SOURCES: [&str; 3] = ["a", "b", "c"];

/// Returns a finished log with this text for each source.
fn buffers(text: &[u8]) -> [sender::LogBuffer; 3] {
    let options =
        parsers::DecoderOptions { reference_year: 2026, ..parsers::DecoderOptions::default() };
    SOURCES.map(|source| {
        let mut log = sender::LogBuffer::new(source.into(), &options, SendProgress::default());
        log.push(text);
        log.end();
        log
    })
}

/// Sends logs that interleave every few seconds, killing node 2 after `dies_after` rounds.
async fn send_through_a_failover(dies_after: usize) {
    let cluster = TestCluster::new(&[(1, "eu"), (2, "eu"), (3, "eu")]);
    cluster.assign(SITE, 2);
    let (one, mut two) = (cluster.start(1).await, Some(cluster.start(2).await));
    let three = cluster.start(3).await;
    let text = log(6_000);
    let mut logs = buffers(&text);
    let transport = cluster.transport(&Identity::operator("acme", "me").unwrap());
    let mut client =
        IngestClient::new(&transport, vec!["1".into()], Durability::Region, HANG_TIMEOUT);
    let mut rounds = 0;
    while logs.iter().any(sender::LogBuffer::is_ready) {
        let is_failing = dies_after == rounds;
        if let Some(two) = two.take_if(|_| is_failing) {
            two.kill().await;
        }

        let round = client.send_round(&mut logs.each_mut()).await;
        assert!(round.unwrap().refused.is_empty());

        // The failover follows the round, so that its request meets the dead node at any speed.
        if is_failing {
            let mut state = cluster.log.0.lock().unwrap();
            state.nodes.remove(&2);
            state.owners.values_mut().filter(|owner| **owner == 2).for_each(|owner| *owner = 3);
        }
        rounds += 1;
    }
    for log in &logs {
        assert_eq!(log.sent.analyzed_by.values().sum::<u64>(), 6_000);
    }
    let survivors: &[u64] = if two.is_some() { &[1, 2, 3] } else { &[1, 3] };
    for node in [one, three].into_iter().chain(two) {
        node.kill().await;
    }
    let expected_for = |source| {
        expected(&text).into_iter().map(move |(n, sum)| (n.replace("firewall", source), sum))
    };
    assert_eq!(cluster.analyzed(survivors), SOURCES.into_iter().flat_map(expected_for).collect());
}

#[tokio::test(flavor = "multi_thread")]
async fn interleaved_logs_fill_requests() {
    let cluster = TestCluster::new(&[(1, "eu"), (2, "eu")]);
    let nodes = [cluster.start(1).await, cluster.start(2).await];

    let transport = cluster.transport(&Identity::operator("acme", "me").unwrap());
    let mut client = IngestClient::new(&transport, Vec::new(), Durability::Region, HANG_TIMEOUT);
    let site = SiteChoice::new("eu");
    client.set_destination(vec!["1".into()], Some(site));

    // A request for a site is repeated unchanged after a timeout, so the number of accepted
    // requests does not depend on speed.
    let mut logs = buffers(&log(6_000));
    let mut accepted = 0;
    while logs.iter().any(sender::LogBuffer::is_ready) {
        let round = client.send_round(&mut logs.each_mut()).await.unwrap();
        assert_eq!(round.refused, []);
        accepted += usize::from(!round.advanced.is_empty());
    }

    assert_eq!(accepted, 5);
    for log in &logs {
        assert_eq!(log.sent.analyzed_by.values().sum::<u64>(), 6_000);
    }
    for node in nodes {
        node.kill().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn partially_failed_request_counts_once() {
    for after in [0, 2] {
        send_through_a_failover(after).await;
    }
}
