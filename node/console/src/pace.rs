//! How many events nodes judge in a second, by how their counts grow.

use super::sources::Heard;
use admin::actor_admin::message::{NodeActors, judged};
use std::collections::{BTreeMap, VecDeque};
use std::sync::Mutex;
use std::time::Duration;
use threat::lock;

/// Time over which events are averaged.
const EVENTS_OVER: Duration = Duration::from_secs(8);

/// Time over which flagged events are: they are rarer.
const FLAGGED_OVER: Duration = Duration::from_secs(60);

/// What a node had counted at some time.
#[derive(Clone, Copy, Debug)]
struct Count {
    at: Duration,
    events: u64,
    flagged: u64,
}

/// Time of which the pace is remembered.
const RECENT: Duration = Duration::from_secs(900);

/// What nodes had counted of late, and what all of them did in a second.
#[derive(Default)]
pub struct Pace {
    counts: Mutex<BTreeMap<String, VecDeque<Count>>>,
    recent: Mutex<VecDeque<(Duration, f64)>>,
}

/// What a node does.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Rate {
    /// Events in a second.
    pub events: f64,
    /// Events that were judged to be threats, in a minute.
    pub flagged: f64,
}

impl Pace {
    /// What each node does, by name, now that this was heard. Nothing of one that was heard once.
    pub fn rates(&self, heard: &Heard<Vec<NodeActors>>) -> BTreeMap<String, Rate> {
        let mut all = lock(&self.counts);
        for node in heard.value.iter().flat_map(|nodes| nodes.iter()) {
            let Some(count) = count(node, heard.at) else { continue };
            let counts = all.entry(node.node.clone()).or_default();
            match counts.back() {
                Some(last) if last.at == heard.at => continue,
                // It has been started again, and counts anew.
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

    /// Events in a second since somebody looks, each with its age in seconds.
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
