use super::*;
use crate::aggregation::FindingAggregator;
use crate::ensemble::MIN_RULE_SEVERITY;
use domain::event::{Flow, Origin};
use domain::{Ballot, Body, DetectorKind, Endpoint, RuleHit, Timestamp, Vote};
use std::collections::BTreeSet;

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
    let ballot = Ballot::Voted { score, tail: score, flagged: voted };
    Verdict {
        event: 0,
        flagged: true,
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
fn apply(all: Vec<Exception>, event: &Event, verdict: &Verdict) -> Option<(Vec<String>, bool)> {
    let remaining =
        Exceptions::new(all, |_| None)
            .apply(event, &[], verdict, MIN_RULE_SEVERITY, || THRESHOLD)?;
    let rules = remaining.verdict.rules.iter().map(|hit| hit.title.to_string()).collect();
    Some((rules, remaining.verdict.flagged))
}

#[test]
fn exception_matches_rule_under_its_previous_or_current_title() {
    let titles = ["Port range of one host swept", "Large port scan of one host"];
    for (named, hit) in titles.into_iter().flat_map(|named| titles.map(|hit| (named, hit))) {
        let all = vec![exception("", &[&named.to_lowercase()])];
        let remaining = apply(all, &event("10.0.0.5", "10.0.0.9"), &verdict(&[hit, "b"], 0.0));
        assert_eq!(remaining, Some((vec!["b".into()], true)), "{named}, {hit}");
    }
}

#[test]
fn exception_for_one_rule_leaves_others_active() {
    let (event, both) = (event("10.0.0.5", "10.0.0.9"), verdict(&["a", "b"], 0.0));
    let one = exception("10.0.0.5", &["A"]);
    assert_eq!(apply(vec![one.clone()], &event, &both), Some((vec!["b".into()], true)));
    let by_id = exception("10.0.0.5", &["id of a", "id of b"]);
    assert_eq!(apply(vec![by_id], &event, &both), Some((vec![], false)));
    let other = exception("", &["b"]);
    let together = Exceptions::new([one.clone(), other.clone()], |_| None).apply(
        &event,
        &[],
        &both,
        MIN_RULE_SEVERITY,
        || THRESHOLD,
    );
    assert_eq!(together.unwrap().suppressed_by.len(), 2);
    assert_eq!(apply(vec![exception("10.0.0.6", &["a"])], &event, &both), None);
    // The models flag an event independently of the rules.
    let voted = verdict(&["a"], 4.0);
    assert_eq!(apply(vec![one], &event, &voted), Some((vec![], true)));
    assert_eq!(apply(vec![exception("", &["a", MODELS])], &event, &voted), Some((vec![], false)));
    assert_eq!(
        apply(vec![exception("", &[MODELS])], &event, &voted),
        Some((vec!["a".into()], true))
    );
}

#[test]
fn all_conditions_must_match_before_expiry() {
    let (event, verdict) = (event("10.0.0.5", "203.0.113.9"), verdict(&["a"], 0.0));
    let hides = |change: &dyn Fn(&mut Exception)| {
        let mut one = exception("10.0.0.0/24", &[]);
        change(&mut one);
        apply(vec![one], &event, &verdict).is_some()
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
fn proposed_exception_suppresses_only_its_finding() {
    let finding = |src: &str, dst: &[&str], verdict: &Verdict| {
        let mut aggregator = FindingAggregator::default();
        for dst in dst {
            aggregator.add(domain::SourceId(0), &event(src, dst), verdict, 0);
        }
        aggregator.open_findings().next().unwrap().clone()
    };
    let found = finding("10.0.0.5", &["10.0.0.9", "10.0.0.9"], &verdict(&["a"], 4.0));
    let proposal = Exception { until: Timestamp::from_micros(11), ..propose(&found) };
    assert_eq!(proposal.scope(), "rule a, models · host 10.0.0.5 · address 10.0.0.9");
    assert!(suppresses(&proposal, &found));
    assert!(
        apply(vec![proposal.clone()], &event("10.0.0.5", "10.0.0.9"), &verdict(&["a"], 4.0))
            .is_some_and(|(_, flagged)| !flagged)
    );
    for other in [
        finding("10.0.0.6", &["10.0.0.9"], &verdict(&["a"], 4.0)),
        finding("10.0.0.5", &["10.0.0.8"], &verdict(&["a"], 4.0)),
        finding("10.0.0.5", &["10.0.0.9"], &verdict(&["a", "b"], 0.0)),
    ] {
        assert!(!suppresses(&proposal, &other), "{other:?}");
    }
    let spread = finding("10.0.0.5", &["10.0.0.8", "10.0.0.9"], &verdict(&["a"], 0.0));
    assert_eq!(propose(&spread).address, None);
    assert_eq!(propose(&spread).rules, BTreeSet::from(["a".into()]));
}
