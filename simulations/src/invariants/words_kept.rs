//! C4: every acknowledged triage update is present at the end, unless a newer one superseded it.

use super::{Case, Finding, Invariant};
use crate::journal::{Done, Operation, What};
use crate::plan::Micros;
use regions::clock::Stamp;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;
use threat::ThreatId;

pub(super) const INVARIANT: Invariant = Invariant {
    id: "C4",
    says: "no acknowledged word of an analyst is lost",
    source: "chaos C3; design 7, threat state",
    bound: Some(Duration::from_secs(10)),
    check,
};

/// The latest triage stamp that was garbage-collected, by finding.
#[derive(Default)]
struct Gone(BTreeMap<ThreatId, Stamp>);

impl Gone {
    fn note(&mut self, threat: ThreatId, stamp: Stamp) {
        let last = self.0.entry(threat).or_insert(stamp);
        *last = (*last).max(stamp);
    }

    fn has(&self, threat: ThreatId, stamp: Stamp) -> bool {
        self.0.get(&threat).is_some_and(|last| *last >= stamp)
    }
}

fn check(case: &Case<'_>) -> Finding {
    let settled = case.settled();
    let (mut asked, mut reborn) = (BTreeMap::new(), BTreeMap::<u32, Micros>::new());
    let mut removed = Gone::default();
    let mut there: BTreeMap<u32, BTreeMap<_, _>> = BTreeMap::new();
    let mut words: Vec<(Micros, usize, _, _, usize)> = Vec::new();
    for (at, entry) in case.entries() {
        match &entry.what {
            What::Asked { op, ask: Operation::Handle { threat, .. } } => {
                asked.insert(*op, (entry.at, *threat));
            }
            What::Answered { op, done: Done::Handled { stamp, node, stands } } => {
                if !stands {
                    let what = "what was said is older than what was known: it did nothing";
                    return Finding::broken(entry.at, what, [at]);
                }
                if let Some((since, threat)) = asked.get(op) {
                    // The write happened between the request and its response.
                    words.push((*since, at, *threat, *stamp, *node));
                }
            }
            What::Reborn => {
                reborn.extend(entry.who.map(|who| (who, entry.at)));
            }
            What::Word { threat, stamp } => {
                if let Some(who) = entry.who {
                    there.entry(who).or_default().insert(*threat, *stamp);
                }
            }
            What::Collected(threat, stamp) => removed.note(*threat, *stamp),
            _ => {}
        }
    }
    // With permanent packet loss, the last updates may still be in flight.
    let loses = case.plan.links.iter().flatten().any(|link| link.loss > 0.0);
    let told_by = if loses { case.plan.end().saturating_sub(case.bound) } else { Micros::MAX };
    let empty = BTreeMap::new();
    let nodes: BTreeSet<u32> = settled.iter().copied().collect();
    for (when, at, threat, stamp, node) in &words {
        let writer = *node as u32;
        let gone = reborn.get(&writer).is_some_and(|lost| lost >= when);
        if gone || !nodes.contains(&writer) {
            // The writer may have held the only copy.
            continue;
        }
        let spreads = case.spreads() && *when <= told_by;
        for node in nodes.iter().filter(|node| spreads || **node == writer) {
            let known = there.get(node).unwrap_or(&empty).get(threat);
            let fine = match known {
                // A returning node may reintroduce a collected finding without its later triage
                // updates.
                Some(known) => known >= stamp || removed.has(*threat, *stamp),
                // A closed finding is collected together with its earlier updates.
                None => removed.has(*threat, *stamp),
            };
            if !fine {
                let what = format!("node {node} lacks what was said of threat {threat}");
                return Finding::broken(case.plan.end(), what, [*at]);
            }
        }
    }
    Finding::Held(words.len() as u64)
}

#[cfg(test)]
mod tests {
    use super::super::test_bench::Bench;
    use super::*;
    use regions::clock::Replica;
    use threat::Timestamp;

    fn stamp(n: i64) -> Stamp {
        let replica = Replica { node: 1, incarnation: 1 };
        Stamp { wall: Timestamp::from_micros(n), counter: 0, replica }
    }

    #[test]
    fn a_word_that_got_lost_is_seen() {
        let threat = ThreatId(7);
        let mut bench = Bench::default();
        bench.note(0, What::Up).note(1, What::Up);
        let done = Done::Handled { stamp: stamp(5), stands: true, node: 0 };
        bench.op(1, Operation::Handle { threat, closes: false }, done);
        bench.at(60_000_000).note(None, What::Heals { core: vec![0, 1] });
        bench.at(75_000_000).note(0, What::Word { threat, stamp: stamp(6) });
        bench.note(1, What::Word { threat, stamp: stamp(6) });
        assert!(bench.check(&INVARIANT).held());
        bench.note(1, What::Word { threat, stamp: stamp(4) });
        assert!(!bench.check(&INVARIANT).held());
        bench.plan.tuning.gossip_forgotten = 0.2;
        assert!(bench.check(&INVARIANT).held(), "whoever was told of it forgot it");
        bench.plan.tuning.gossip_forgotten = 0.0;
        bench.plan.links[0][0].loss = 0.1;
        assert!(!bench.check(&INVARIANT).held(), "it was said long ago");
        bench.plan.links[0][0].loss = 0.0;
        bench.note(0, What::Collected(threat, stamp(4)));
        assert!(!bench.check(&INVARIANT).held(), "what was removed had not heard of it");
        bench.note(0, What::Collected(threat, stamp(5)));
        assert!(bench.check(&INVARIANT).held());
    }

    #[test]
    fn a_word_may_go_with_the_disk_that_alone_had_it() {
        let lost_at = |at: Micros| {
            let mut bench = Bench::default();
            bench.note(0, What::Up).note(1, What::Up);
            bench.at(50_000_000).note(9, What::Asked { op: 1, ask: ASK });
            let done = Done::Handled { stamp: stamp(5), stands: true, node: 0 };
            let answered = What::Answered { op: 1, done };
            // The response may be in flight when the disk is lost.
            for (when, who, what) in [(at, 0, What::Reborn), (50_004_000, 9, answered)] {
                bench.at(when).note(who, what);
            }
            bench.at(60_000_000).note(None, What::Heals { core: vec![0, 1] });
            bench.check(&INVARIANT).held()
        };
        assert!(lost_at(50_002_000));
        assert!(!lost_at(49_000_000), "it was written on the new one");
    }

    const ASK: Operation = Operation::Handle { threat: ThreatId(7), closes: false };
}
