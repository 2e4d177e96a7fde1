//! Per-node event rates, derived from the growth of the nodes' counters.

use super::sources::Heard;
use admin::actor_admin::message::{NodeActors, judged};
use std::collections::{BTreeMap, VecDeque};
use std::sync::Mutex;
use std::time::Duration;
use threat::lock;

/// The averaging window for the event rate.
const EVENTS_OVER: Duration = Duration::from_secs(8);

/// The averaging window for flagged events, which are rarer.
const FLAGGED_OVER: Duration = Duration::from_secs(60);

/// A node's counters at one point in time.
#[derive(Clone, Copy, Debug)]
struct Count {
    at: Duration,
    events: u64,
    flagged: u64,
}

/// The length of the retained rate history.
const RECENT: Duration = Duration::from_secs(900);

/// Recent counter samples per node, and the history of the cluster-wide rate.
#[derive(Default)]
pub struct Pace {
    counts: Mutex<BTreeMap<String, VecDeque<Count>>>,
    recent: Mutex<VecDeque<(Duration, f64)>>,
}

/// A node's throughput.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Rate {
    /// Events per second.
    pub events: f64,
    /// Events classified as malicious, per minute.
    pub flagged: f64,
}

impl Pace {
    /// Records a poll of the actors and returns each node's rate by name. Nodes with only one
    /// sample are omitted.
    pub fn rates(&self, heard: &Heard<Vec<NodeActors>>) -> BTreeMap<String, Rate> {
        let mut all = lock(&self.counts);
        for node in heard.value.iter().flat_map(|nodes| nodes.iter()) {
            let Some(count) = count(node, heard.at) else { continue };
            let counts = all.entry(node.node.clone()).or_default();
            match counts.back() {
                Some(last) if last.at == heard.at => continue,
                // The node has restarted and its counters were reset.
                Some(last) if last.events > count.events => counts.clear(),
                _ => {}
            }
            counts.push_back(count);
            while counts.front().is_some_and(|c| heard.at.saturating_sub(c.at) > FLAGGED_OVER) {
                counts.pop_front();
            }
        }
        all.retain(|_, counts| counts.back().is_some_and(|last| last.at == heard.at));
        let rates: BTreeMap<String, Rate> =
            all.iter().filter_map(|(name, counts)| Some((name.clone(), rate(counts)?))).collect();
        let mut recent = lock(&self.recent);
        if !rates.is_empty() && recent.back().is_none_or(|(at, _)| *at < heard.at) {
            recent.push_back((heard.at, rates.values().map(|rate| rate.events).sum()));
        }
        while recent.front().is_some_and(|(at, _)| heard.at.saturating_sub(*at) > RECENT) {
            recent.pop_front();
        }
        rates
    }

    /// Returns the rate history as (age in seconds, events per second). It only covers the time
    /// that the console has been in use.
    pub fn recent(&self, now: Duration) -> Vec<(f64, f64)> {
        let age = |at: &Duration| now.saturating_sub(*at).as_secs_f64();
        lock(&self.recent).iter().map(|(at, events)| (age(at), *events)).collect()
    }
}

fn count(node: &NodeActors, at: Duration) -> Option<Count> {
    judged(node).map(|(events, flagged)| Count { at, events, flagged })
}

fn rate(counts: &VecDeque<Count>) -> Option<Rate> {
    let (last, first) = (counts.back()?, counts.front()?);
    let recent = counts.iter().find(|count| last.at.saturating_sub(count.at) <= EVENTS_OVER)?;
    let secs = |from: &Count| last.at.saturating_sub(from.at).as_secs_f64();
    if secs(recent) <= 0.0 {
        return None;
    }
    Some(Rate {
        events: (last.events - recent.events) as f64 / secs(recent),
        flagged: (last.flagged - first.flagged) as f64 / secs(first) * 60.0,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use admin::actor_admin::message::ActorView;
    use flow::tree::Status;
    use std::sync::Arc;

    #[test]
    fn counts_that_grow_tell_the_pace_and_a_restart_tells_nothing() {
        let heard = |secs: u64, events: u64| {
            let actor = ActorView {
                path: "node/detection/threats".into(),
                status: Status::Up,
                restarts: 0,
                failures: Vec::new(),
                mailbox: None,
                state: Some(format!("{{\"events\":{events},\"threats\":{}}}", events / 100)),
                state_age_ms: 0,
            };
            let (node, region, actors) = ("eu-1".into(), "eu".into(), Ok(vec![actor]));
            let value = Some(Arc::new(vec![NodeActors { node, region, actors }]));
            Heard { value, at: Duration::from_secs(secs), error: None }
        };
        let pace = Pace::default();
        assert_eq!(pace.rates(&heard(10, 1_000)), BTreeMap::new());
        let rate = Rate { events: 500.0, flagged: 300.0 };
        assert_eq!(pace.rates(&heard(12, 2_000)), [("eu-1".to_owned(), rate)].into());
        assert_eq!(pace.rates(&heard(12, 2_000))["eu-1"], rate, "the same again");
        assert_eq!(pace.rates(&heard(13, 50)), BTreeMap::new());
    }
}
