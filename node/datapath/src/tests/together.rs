//! Tests requests that carry several logs.

use super::*;
use crate::client::{self, Entrance};

const SOURCES: [&str; 3] = ["a", "b", "c"];

/// Sends logs that interleave every few seconds, killing node 2 after `dies_after` rounds. Returns
/// the number of rounds.
async fn turns(dies_after: Option<usize>) -> usize {
    let world = World::new(&[(1, "eu"), (2, "eu"), (3, "eu")]);
    let (one, mut two) = (world.start(1).await, Some(world.start(2).await));
    let three = world.start(3).await;
    let options = intake::Options { reference_year: 2026, ..intake::Options::default() };
    let text = log(6_000);
    let mut logs = SOURCES.map(|source| {
        let mut log = client::Log::new(source.into(), &options, Sent::default());
        log.push(&text);
        log.end(true);
        log
    });
    let fabric = world.fabric(&Identity::operator("acme", "me").unwrap());
    let patience = Duration::from_secs(30);
    let mut entrance = Entrance::new(&fabric, vec!["1".into()], Durability::Region, patience);
    let mut turns = 0;
    while logs.iter().any(client::Log::is_ready) {
        let failing = async {
            let Some(two) = two.take_if(|_| dies_after == Some(turns)) else { return };
            two.kill().await;
            tokio::time::sleep(Duration::from_millis(300)).await;
            let mut known = world.log.0.lock().unwrap();
            known.nodes.remove(&2);
            known.owners.values_mut().filter(|owner| **owner == 2).for_each(|owner| *owner = 3);
        };
        let mut all = logs.each_mut();
        let ((), turn) = tokio::join!(biased; failing, entrance.turn(&mut all));
        assert!(turn.unwrap().refused.is_empty());
        turns += 1;
    }
    for log in &logs {
        assert_eq!(log.sent.judged_by.values().sum::<u64>(), 6_000);
    }
    let left: &[u64] = if two.is_some() { &[1, 2, 3] } else { &[1, 3] };
    for node in [one, three].into_iter().chain(two) {
        node.kill().await;
    }
    let of = |source| {
        expected(&text).into_iter().map(move |(n, sum)| (n.replace("firewall", source), sum))
    };
    assert_eq!(world.judged(left), SOURCES.into_iter().flat_map(of).collect());
    turns
}

#[tokio::test(flavor = "multi_thread")]
async fn logs_that_take_turns_fill_their_requests() {
    assert_eq!(turns(None).await, 5);
}

#[tokio::test(flavor = "multi_thread")]
async fn what_some_owners_took_of_a_request_that_failed_counts_once() {
    for after in [0, 2] {
        assert!(turns(Some(after)).await > 5, "each log went on by itself");
    }
}
