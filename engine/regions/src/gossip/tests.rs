use super::*;
use crate::anti_entropy::answer;
use crate::clock::{HybridClock, Replica, Stamp};
use crate::test_bench;
use crate::threats::ThreatState;
use threat::Timestamp;

const EVERY: (Duration, Duration) = (Duration::from_secs(5), Duration::from_secs(10));
const NOW: Duration = Duration::from_secs(100);

/// Returns links to node 2 after one successful sync.
fn links() -> Links {
    let mut links = Links::default();
    links.know(&[2].into());
    compare(&mut links, NOW, |_| ());
    assert!(links.due(NOW + PROBE_EVERY).is_empty());
    links
}

fn compare(links: &mut Links, now: Duration, meanwhile: impl FnOnce(&mut Links)) {
    assert_eq!(links.begin(now, EVERY, &mut Rng::new(1)), [2].into());
    assert!(links.due(now + PROBE_EVERY).is_empty(), "one at a time");
    meanwhile(links);
    links.answered(2, now);
    links.compared(2, true, now);
    links.end(2, now);
}

#[test]
fn what_was_not_sent_during_a_comparison_is_compared_again() {
    let mut links = links();
    links.failed(2, "it is silent".into());
    let later = NOW + Duration::from_secs(1);
    compare(&mut links, later, |links| assert!(!links.may_send(2), "it does not answer yet"));
    assert!(links.due(later).is_empty(), "not at once");
    compare(&mut links, later + PROBE_EVERY, |_| ());
    assert!(links.due(later + PROBE_EVERY * 2).is_empty());
}

#[test]
fn a_batch_that_is_lost_during_a_comparison_is_compared_again() {
    let mut links = links();
    assert!(links.may_send(2));
    links.failed(2, "it is silent".into());
    compare(&mut links, NOW + PROBE_EVERY, |links| links.lost(2, "too late".into()));
    assert_eq!(links.due(NOW + PROBE_EVERY * 2), [2].into());
}

#[test]
fn who_is_behind_is_compared_with_when_nothing_is_on_its_way() {
    let mut links = links();
    assert_eq!((0..=IN_FLIGHT).filter(|_| links.may_send(2)).count(), IN_FLIGHT);
    assert!(links.due(NOW + PROBE_EVERY).is_empty());
    (0..IN_FLIGHT).for_each(|_| links.arrived(2));
    assert_eq!(links.due(NOW + PROBE_EVERY), [2].into());
}

#[test]
fn any_that_answers_is_compared_with_now_and_then() {
    let (mut links, mut rng) = (links(), Rng::new(1));
    let mut begun = Vec::new();
    for second in 1..=100 {
        let now = NOW + Duration::from_secs(second);
        for id in links.begin(now, EVERY, &mut rng) {
            begun.push(second);
            links.end(id, now);
        }
    }
    assert!((9..=20).contains(&begun.len()), "{begun:?}");
}

fn state(hosts: std::ops::Range<u32>) -> ThreatState {
    test_bench::state(hosts.map(|host| test_bench::record(host, 1, 1)))
}

#[test]
fn a_comparison_repairs_both_and_looks_once_more() {
    let (mut here, mut there) = (state(0..20), state(10..30));
    let clock = |node| HybridClock::new(Replica { node, incarnation: 1 }, Stamp::default());
    let (mut ours, mut theirs, now) = (clock(1), clock(2), Timestamp::from_micros(1));
    let (mut links, mut comparison, mut rounds) = (links(), Comparison::new(1, 2), 1);
    comparison.begin(&here, now);
    loop {
        if let Some(message) = comparison.message() {
            let reply = Reply::new(answer(&mut there, &mut theirs, now, message), now);
            for message in comparison.replied(&mut links, reply, NOW).unwrap() {
                comparison.took(Reply::new(answer(&mut here, &mut ours, now, message), now));
            }
        } else if comparison.end(&mut here, &mut links, NOW) {
            comparison.begin(&here, now);
            rounds += 1;
        } else {
            break;
        }
    }
    assert_eq!((rounds, here.len(), there.len()), (2, 30, 30));
    assert!(links.all()[&2].equal);
}

#[test]
fn of_two_that_begin_at_once_the_lesser_repairs() {
    let reply = |state: &ThreatState| {
        let message = crate::anti_entropy::begin(state);
        Reply {
            messages: vec![message],
            repaired: 0,
            cut: false,
            lacks: false,
            now: Timestamp::default(),
        }
    };
    for (own, with, goes_on) in [(1, 2, true), (3, 2, false)] {
        let (mut links, state) = (links(), state(0..1));
        links.asked(2, NOW);
        let mut comparison = Comparison::new(own, with);
        comparison.begin(&state, Timestamp::default());
        comparison.message();
        assert_eq!(comparison.replied(&mut links, reply(&state), NOW).is_some(), goes_on);
    }
}
