use super::*;
use crate::ensemble::RULE_THREAT;
use crate::folding::Folder;
use std::collections::BTreeSet;
use threat::event::{Flow, Origin};
use threat::{Ballot, Body, DetectorKind, Endpoint, RuleHit, Timestamp, Vote};

/// The score at which the models' vote flags an event.
const THRESHOLD: f32 = 3.0;

fn event(src: &str, dst: &str) -> Event {
    let mut event = Event::new(
        Timestamp::from_micros(10),
        Origin::new("zeek", "conn"),
        Body::Flow(Flow::default()),
    );
    let end = |host: &str| Some(Endpoint { host: Host::parse(host), port: Some(22) });
    (event.src, event.dst, event.user) = (end(src), end(dst), Some("Ann".into()));
    event
}

/// Builds a verdict flagged by `rules`, and also by the models if `score` reaches the threshold.
fn verdict(rules: &[&str], score: f32) -> Verdict {
    let hit = |title: &&str| RuleHit {
        id: format!("id of {title}").into(),
        title: (*title).into(),
        severity: Severity::High,
        technique: None,
        fields: Vec::new(),
        correlation: false,
    };
    let voted = score >= THRESHOLD;
    let ballot = Ballot::Voted { score, tail: score, threat: voted };
    Verdict {
        event: 0,
        threat: true,
        score,
        severity: Severity::High,
        source: VerdictSource::Ml,
        votes: [DetectorKind::Forest, DetectorKind::Sequence, DetectorKind::Bayes]
            .map(|detector| Vote { detector, ballot }),
        rules: rules.iter().map(hit).collect(),
        bundle: 1,
        inputs: 0,
    }
}

fn exception(host: &str, rules: &[&str]) -> Exception {
    Exception {
        host: (!host.is_empty()).then(|| host.into()),
        rules: rules.iter().map(|rule| Text::from(*rule)).collect(),
        reason: "known".into(),
        until: Timestamp::from_micros(11),
        ..Exception::default()
    }
}

/// Returns the remaining rules and whether the verdict is still flagged, or `None` if nothing was
/// suppressed.
fn left(all: Vec<Exception>, event: &Event, verdict: &Verdict) -> Option<(Vec<String>, bool)> {
    let left = Exceptions::new(all).left(event, (verdict, RULE_THREAT), || THRESHOLD)?;
    let rules = left.verdict.rules.iter().map(|hit| hit.title.to_string()).collect();
    Some((rules, left.verdict.threat))
}

#[test]
fn a_host_that_is_excepted_for_one_rule_is_reported_for_others() {
    let (event, both) = (event("10.0.0.5", "10.0.0.9"), verdict(&["a", "b"], 0.0));
    let one = exception("10.0.0.5", &["A"]);
    assert_eq!(left(vec![one.clone()], &event, &both), Some((vec!["b".into()], true)));
    let by_id = exception("10.0.0.5", &["id of a", "id of b"]);
    assert_eq!(left(vec![by_id], &event, &both), Some((vec![], false)));
    let other = exception("", &["b"]);
    let together =
        Exceptions::new([one.clone(), other.clone()])
            .left(&event, (&both, RULE_THREAT), || THRESHOLD);
    assert_eq!(together.unwrap().by.len(), 2);
    assert_eq!(left(vec![exception("10.0.0.6", &["a"])], &event, &both), None);
    // The models flag an event independently of the rules.
    let voted = verdict(&["a"], 4.0);
    assert_eq!(left(vec![one], &event, &voted), Some((vec![], true)));
    assert_eq!(left(vec![exception("", &["a", MODELS])], &event, &voted), Some((vec![], false)));
    assert_eq!(
        left(vec![exception("", &[MODELS])], &event, &voted),
        Some((vec!["a".into()], true))
    );
}

#[test]
fn all_parts_have_to_hold_and_the_end_is_by_event_time() {
    let (event, verdict) = (event("10.0.0.5", "203.0.113.9"), verdict(&["a"], 0.0));
    let hides = |change: &dyn Fn(&mut Exception)| {
        let mut one = exception("10.0.0.0/24", &[]);
        change(&mut one);
        left(vec![one], &event, &verdict).is_some()
    };
    assert!(hides(&|_| {}));
    assert!(hides(&|e| e.account = Some("ann".into())));
    assert!(!hides(&|e| e.account = Some("bob".into())));
    assert!(hides(&|e| e.address = Some("203.0.113.0/28".into())));
    assert!(!hides(&|e| e.address = Some("203.0.113.8".into())));
    assert!(!hides(&|e| e.host = Some("203.0.113.9".into())));
    assert!(!hides(&|e| e.until = Timestamp::from_micros(10)));
}

#[test]
fn what_is_proposed_for_a_finding_hides_it_and_not_its_neighbours() {
    let finding = |src: &str, dst: &[&str], verdict: &Verdict| {
        let mut folder = Folder::default();
        for dst in dst {
            folder.fold(threat::SourceId(0), &event(src, dst), verdict, 0);
        }
        folder.open().next().unwrap().clone()
    };
    let found = finding("10.0.0.5", &["10.0.0.9", "10.0.0.9"], &verdict(&["a"], 4.0));
    let proposal = Exception { until: Timestamp::from_micros(11), ..proposed(&found) };
    assert_eq!(proposal.scope(), "rule a, models · host 10.0.0.5 · address 10.0.0.9");
    assert!(hides(&proposal, &found));
    assert!(
        left(vec![proposal.clone()], &event("10.0.0.5", "10.0.0.9"), &verdict(&["a"], 4.0))
            .is_some_and(|(_, threat)| !threat)
    );
    for other in [
        finding("10.0.0.6", &["10.0.0.9"], &verdict(&["a"], 4.0)),
        finding("10.0.0.5", &["10.0.0.8"], &verdict(&["a"], 4.0)),
        finding("10.0.0.5", &["10.0.0.9"], &verdict(&["a", "b"], 0.0)),
    ] {
        assert!(!hides(&proposal, &other), "{other:?}");
    }
    let spread = finding("10.0.0.5", &["10.0.0.8", "10.0.0.9"], &verdict(&["a"], 0.0));
    assert_eq!(proposed(&spread).address, None);
    assert_eq!(proposed(&spread).rules, BTreeSet::from(["a".into()]));
}
