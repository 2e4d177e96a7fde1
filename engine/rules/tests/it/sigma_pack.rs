//! Tests that each built-in rule is complete, loads, and stays quiet on benign events.

use crate::support::flow;
use crate::support::pack_cases::{Case, auth_case, benign_cases, fast_host_sweep, tcp};
use domain::Event;
use domain::event::{AuthOutcome, ConnState};
use rsigma_parser::parse_sigma_yaml;
use rules::pack::{RENAMED, current_title, summary};
use rules::{Correlator, EventView, RuleSet, WindowField, WindowValues};
use std::collections::BTreeSet;

fn titles(set: &RuleSet, (event, window): &Case) -> Vec<String> {
    let view = EventView::new(event, window, &[]);
    set.matches(&view).into_iter().map(|h| h.title.to_string()).collect()
}

#[test]
fn every_rule_is_complete() {
    let (set, problems) = RuleSet::load_with_built_in(&[]);
    assert!(problems.is_empty(), "{problems:?}");
    let mut ids = BTreeSet::new();
    let mut complete = |id: &Option<String>, title: &str, parts: [bool; 3], tags: &[String]| {
        let id = id.clone().unwrap_or_default();
        assert_eq!(id.len(), 36, "{title}: a UUID");
        assert!(ids.insert(id), "{title}: its own id");
        assert!(parts.iter().all(|p| *p), "{title}: level, description, falsepositives");
        let technique = tags.iter().any(|t| {
            t.strip_prefix("attack.t").is_some_and(|n| n.starts_with(|c: char| c.is_ascii_digit()))
        });
        // For a third-party alert, the technique depends on its signature.
        let foreign = tags == ["watchfire.signature"] && title.contains(" alert: ");
        assert!(technique != foreign, "{title}: a technique");
    };
    let mut count = 0;
    for (file, yaml) in built_in::rules() {
        let parsed = parse_sigma_yaml(yaml).unwrap();
        assert!(parsed.diagnostics.is_empty(), "{file}: {:?}", parsed.diagnostics);
        for r in &parsed.rules {
            let parts = [r.level.is_some(), r.description.is_some(), !r.falsepositives.is_empty()];
            complete(&r.id, &r.title, parts, &r.tags);
        }
        for c in &parsed.correlations {
            let parts = [c.level.is_some(), c.description.is_some(), !c.falsepositives.is_empty()];
            complete(&c.id, &c.title, parts, &c.tags);
        }
        count += parsed.rules.len() + parsed.correlations.len();
    }
    assert_eq!(set.rules().count(), count);
    for rule in set.rules() {
        let class = rule.technique.map(domain::FindingClass::from_technique);
        assert_ne!(class, Some(None), "{}: the technique maps to no class", rule.title);

        let summarized = summary(rule.title).map(|summary| (summary.level, summary.class));
        assert_eq!(summarized, Some((rule.severity, class.flatten())), "{}", rule.title);
    }
}

#[test]
fn every_host_and_cloud_rule_declares_its_intent() {
    let directories =
        ["agents/falco", "agents/osquery", "cloud/", "identity/", "linux/", "windows/"];
    let mut checked = 0;
    for (file, yaml) in built_in::rules() {
        if !directories.iter().any(|directory| file.contains(directory)) {
            continue;
        }
        let parsed = parse_sigma_yaml(yaml).unwrap();
        let rules = parsed.rules.iter().map(|rule| (&rule.title, &rule.tags));
        let correlations = parsed.correlations.iter().map(|rule| (&rule.title, &rule.tags));

        for (title, tags) in rules.chain(correlations) {
            let has = |name: &str| tags.iter().any(|tag| tag == name);
            // The alerts of other products are about anything.
            if has("watchfire.signature") {
                continue;
            }
            assert_ne!(has("watchfire.hostile"), has("watchfire.dual-use"), "{title}");
            let is_reported = summary(title).unwrap().level >= domain::Severity::Medium;
            assert!(is_reported || !has("watchfire.hostile"), "{title}: hostile, but minor");
            checked += 1;
        }
    }
    assert!(checked > 500, "{checked}");
}

#[test]
fn previous_titles_lead_to_exactly_one_rule() {
    let set = RuleSet::built_in();
    let titles: BTreeSet<&str> = set.rules().map(|rule| rule.title).collect();
    assert_eq!(titles.len(), set.rules().count(), "titles are unique");
    assert!(RENAMED.len() > 900);
    for (previous, current) in RENAMED.iter() {
        assert!(titles.contains(current) && !titles.contains(previous), "{previous}");
        assert_eq!(current_title(previous), *current);
    }
}

#[test]
fn custom_filter_refers_to_rule_by_previous_title() {
    let filter = "title: Ours\nlogsource: {product: watchfire, category: flow}\nfilter:\n  \
                  rules: [Many hosts tried in a minute]\n  flows: {dst_port|exists: true}\n  \
                  condition: not flows\n";
    let (set, problems) = RuleSet::load_with_built_in(&[("ours.yml".into(), filter.into())]);
    assert!(problems.is_empty(), "{problems:?}");
    let fired = titles(&set, &fast_host_sweep());
    assert!(!fired.iter().any(|title| title == "Fast host sweep"), "{fired:?}");
}

#[test]
fn no_rule_fires_on_benign_events() {
    let set = RuleSet::built_in();
    for case in benign_cases() {
        assert_eq!(titles(&set, &case), Vec::<String>::new(), "{:?}", case.0);
    }
}

#[test]
fn hit_includes_source_role() {
    let set = RuleSet::built_in();
    let (event, mut window) = fast_host_sweep();
    let role = |window: &WindowValues| {
        let hits = set.matches(&EventView::new(&event, window, &[]));
        hits[0].fields.iter().find(|(name, _)| name == "src_role").map(|(_, role)| role.clone())
    };
    assert_eq!(role(&window), None);
    window.set(WindowField::SrcRole, 3.0);
    assert_eq!(role(&window).as_deref(), Some("web proxy"));
}

/// Runs events through matching and correlation, and returns the titles of the correlations that
/// fired.
fn correlated(events: impl Iterator<Item = Event>) -> BTreeSet<String> {
    let set = RuleSet::built_in();
    let mut correlator = Correlator::new(&set);
    let window = WindowValues::default();
    let mut fired = BTreeSet::new();
    for event in events {
        let matched = set.evaluate(&EventView::new(&event, &window, &[]));
        let hits = matched.correlation.map(|input| correlator.feed(&input)).unwrap_or_default();
        fired.extend(hits.into_iter().map(|h| h.title.to_string()));
    }
    fired
}

#[test]
fn slow_scans_and_session_floods_are_correlated() {
    let probe = |i: i64, dst: &str, port: u16| {
        flow(i * 1_800, "203.0.113.9", dst, port, tcp(ConnState::S0))
    };
    let ports = correlated((0..30).map(|i| probe(i, "192.168.1.2", 100 + i as u16)));
    assert_eq!(ports, BTreeSet::from(["Slow port scan of one host".to_owned()]));
    let hosts = correlated((0..60).map(|i| probe(i / 2, &format!("192.168.1.{i}"), 23)));
    assert_eq!(hosts, BTreeSet::from(["Slow host sweep on one port".to_owned()]));
    let retries = correlated((0..500).map(|i| probe(i % 40, "192.168.1.2", 443)));
    assert_eq!(retries, BTreeSet::new());

    let session = |i: i64, outcome| {
        let (mut e, _) = auth_case(outcome, &[]);
        e.time = domain::Timestamp::from_micros(i * 25_000_000);
        e
    };
    let flood = correlated((0..24).map(|i| session(i, AuthOutcome::Unknown)));
    assert_eq!(
        flood,
        BTreeSet::from(["Possible SSH brute force: session flood from one source".to_owned()])
    );
    assert_eq!(correlated((0..24).map(|i| session(i, AuthOutcome::Success))), BTreeSet::new());
    assert_eq!(correlated((0..24).map(|i| session(4 * i, AuthOutcome::Unknown))), BTreeSet::new());
}
