use crate::targets::{Milestone, ResponseTargets};
use crate::{Derivation, Records};
use coordination::clock::Stamp;
use coordination::findings::{ReplicatedFinding, SourceCount, TriageState};
use domain::FindingClass::{self as Class, BruteForce, LateralMovement, Scan};
use domain::Severity::{self, Critical, High, Low, Medium};
use domain::entity::Entity;
use domain::filing::WeakSignal;
use domain::findings::Indicators;
use domain::terms::{TermKind, TermRank};
use domain::{Classification, Filing, Filings, Finding, FindingId, Host, Timestamp};
use proptest::prelude::*;
use std::collections::BTreeMap;

fn hour(hour: i64) -> Timestamp {
    Timestamp::from_micros(hour * 3_600_000_000)
}

fn host(number: u8) -> Entity {
    Entity::Host(Host::parse(&format!("10.0.0.{number}")))
}

fn finding(source: u8, target: u8, class: Class, severity: Severity, at: i64) -> ReplicatedFinding {
    let indicator = |text: String| Indicators { counts: [(text.into(), 1)].into(), overflow: 0 };
    let finding = Finding {
        id: FindingId::new(&host(source), class, at),
        entity: host(source),
        class,
        technique: None,
        severity,
        score: 1.0,
        first_seen: hour(at),
        last_seen: hour(at),
        count: 1,
        targets: indicator(format!("{}:22/tcp", host(target))),
        rules: indicator(class.name().into()),
        voters: BTreeMap::new(),
        missing: BTreeMap::new(),
        labels: Indicators::default(),
    };
    let count = SourceCount { source: 0, segment: 0, offset: 0, verdicts: 1 };
    ReplicatedFinding::from_finding(&finding, count)
}

fn labelled(mut finding: ReplicatedFinding, label: Classification) -> ReplicatedFinding {
    let mut triage = TriageState::default();
    triage.classification.set(Some(label), Stamp { counter: 1, ..Stamp::default() });
    finding.merge_triage(&triage);
    finding
}

fn assess_with(all: &[ReplicatedFinding], filings: &Filings) -> Derivation {
    Derivation::new(all, filings, Records::default(), Stamp { wall: hour(200), ..Stamp::default() })
}

fn assess(all: &[ReplicatedFinding]) -> Derivation {
    assess_with(all, &Filings::new())
}

/// Returns the severity of each finding after escalation.
fn severities(all: &[ReplicatedFinding]) -> Vec<Severity> {
    let escalations = assess(all).assessment.escalations;
    all.iter().map(|it| escalations.get(it.id).map_or(it.severity, |it| it.severity)).collect()
}

fn findings(classes: Vec<Class>) -> impl Strategy<Value = Vec<ReplicatedFinding>> {
    let severity = prop::sample::select(vec![Low, Low, Medium, High, Critical]);
    let one = (0..5u8, 0..5u8, prop::sample::select(classes), severity, 0..72i64);
    prop::collection::vec(one, 1..30).prop_map(|all| {
        let all = all.into_iter().map(|it| finding(it.0, it.1, it.2, it.3, it.4));
        all.map(|it| (it.id, it)).collect::<BTreeMap<_, _>>().into_values().collect()
    })
}

/// These classes form no chain, and too few tactics for weak signals.
fn attacks() -> impl Strategy<Value = Vec<ReplicatedFinding>> {
    findings(vec![Scan, BruteForce, LateralMovement])
}

proptest! {
    #[test]
    fn cascade_raises_by_at_most_one_level_after_a_recent_attack(all in attacks()) {
        for (effect, severity) in all.iter().zip(severities(&all)) {
            prop_assert!((0..=1).contains(&(severity.id() - effect.severity.id())));
            let target = format!("{}:22/tcp", effect.entity);
            let has_cause = all.iter().any(|it| {
                let delay = effect.first_seen.hour() - it.first_seen.hour();
                (1..=24).contains(&delay) && it.targets.iter().any(|it| *it == target)
            });
            prop_assert!(severity == effect.severity || has_cause);
        }
    }

    #[test]
    fn false_positive_is_as_if_it_never_happened(mut all in attacks(), pick: prop::sample::Index) {
        let before = severities(&all);
        let cause = all.remove(pick.index(all.len()));
        let without = severities(&all);
        all.push(labelled(cause, Classification::FalsePositive));
        prop_assert_eq!(&severities(&all)[..without.len()], &without[..]);
        let others = before.iter().enumerate().filter(|it| it.0 != pick.index(before.len()));
        prop_assert!(others.zip(&without).all(|((_, before), after)| after <= before));
    }

    #[test]
    fn nodes_agree_on_risk_and_queue_in_any_order(
        (mut all, order) in findings(Class::ALL.to_vec()).prop_flat_map(|all| {
            let order = Just((0..all.len()).collect::<Vec<_>>()).prop_shuffle();
            (Just(all), order)
        }),
        labels in prop::collection::vec(any::<bool>(), 0..10),
    ) {
        for (finding, is_real) in all.iter_mut().zip(labels) {
            let label =
                if is_real { Classification::TruePositive } else { Classification::FalsePositive };
            *finding = labelled(finding.clone(), label);
        }
        let shuffled: Vec<_> = order.into_iter().map(|index| all[index].clone()).collect();
        let (one, other) = (assess(&all), assess(&shuffled));
        let ranking = one.assessment.risk.top(10, hour(72));
        prop_assert_eq!(&ranking, &other.assessment.risk.top(10, hour(72)));
        prop_assert!(ranking.iter().all(|it| (0.0..=100.0).contains(&it.score)));
        prop_assert_eq!(one.list, other.list);
    }
}

#[test]
fn chains_do_not_depend_on_the_wording_of_reasons() {
    let all =
        [finding(1, 1, Class::CredentialTheft, High, 0), finding(1, 2, LateralMovement, Low, 1)];
    let mut incident = assess(&all).list.incidents.remove(0);
    incident.summary.escalations.clear();
    assert_eq!(incident.chains(), ["Lateral movement after credential theft"].into());
}

#[test]
fn cascade_stops_after_two_hops() {
    let hops = (1..5).map(|it| finding(it, it + 1, LateralMovement, Low, it.into()));
    let all: Vec<_> = [finding(0, 1, LateralMovement, High, 0)].into_iter().chain(hops).collect();
    assert_eq!(severities(&all), [High, Medium, Medium, Low, Low]);
}

#[test]
fn risk_halves_daily_and_scales_with_criticality() {
    let all = [finding(1, 2, Scan, Medium, 0), finding(1, 2, Class::Impact, Low, 0)];
    let mut filings = Filings::new();
    let score = |filings: &Filings, at| {
        assess_with(&all, filings).assessment.risk.risk(&host(1), hour(at)).score
    };
    assert_eq!([-1, 0, 24].map(|at| score(&filings, at)), [0.0, 35.0, 17.5]);
    filings.entry(all[0].id).or_default().terms.add(
        TermKind::Criticality,
        TermRank::LAST,
        "critical",
    );
    assert_eq!(score(&filings, 0), 65.0);
}

#[test]
fn model_scores_complete_an_intrusion_but_routine_does_not() {
    let signal = |class, at| {
        let signal = WeakSignal { strength: 10, time: hour(at), entity: host(1), class };
        (signal.id(), Filing { signal: Some(Box::new(signal)), ..Filing::default() })
    };
    let filings = Filings::from([signal(Class::Exfiltration, 60), signal(LateralMovement, 30)]);
    let all = [finding(1, 1, Class::Execution, Low, 0), finding(1, 1, Class::Persistence, Low, 24)];
    let snapshot = assess_with(&all, &filings);
    assert_eq!(snapshot.list.incidents[0].summary.severity, Medium);
    let parts = snapshot.assessment.risk.risk(&host(1), hour(60)).parts;
    assert_eq!(parts.iter().filter(|it| it.finding.is_none()).count(), 2);
    assert_eq!(assess(&all).list.incidents[0].summary.severity, Low);
    let refuted =
        labelled(finding(1, 2, LateralMovement, Medium, 30), Classification::FalsePositive);
    let list = assess_with(&[&all[..], &[refuted]].concat(), &filings).list;
    assert_eq!(list.incidents[0].summary.severity, Low);

    // Each of four daily jobs began more than a week after the previous one.
    let classes = [Class::Execution, Class::Persistence, Class::Discovery, Class::Collection];
    let daily = (0..).zip(classes).flat_map(|(index, class)| {
        (index * 9..40).map(move |day| finding(1, 1, class, Low, day * 24 + index))
    });
    assert!(severities(&daily.collect::<Vec<_>>()).iter().all(|it| *it == Low));
}

#[test]
fn only_familiar_findings_below_critical_are_folded() {
    let history = |severity| {
        (0..9).map(move |day| {
            let at = day * 24 + i64::from(Severity::id(severity));
            labelled(finding(1, 2, Scan, severity, at), Classification::FalsePositive)
        })
    };
    let is_folded = |new: ReplicatedFinding| {
        let all: Vec<_> = history(High).chain(history(Critical)).chain([new.clone()]).collect();
        assess(&all).list.of_finding(new.id).unwrap().is_folded()
    };
    assert!(is_folded(finding(1, 2, Scan, High, 300)));
    let new = [finding(1, 2, Scan, High, 300), finding(1, 2, Class::Impact, Low, 301)];
    let list = assess(&history(High).chain(new.clone()).collect::<Vec<_>>()).list;
    assert!(list.queue().map(|it| &it.summary.findings).eq([&[new[1].id]]), "an attack amid noise");
    assert!(!is_folded(finding(1, 2, Scan, Critical, 300)), "critical");
    assert!(!is_folded(finding(1, 2, BruteForce, High, 300)), "a kind without labels");
    assert!(!is_folded(finding(3, 2, Scan, High, 300)), "another host");
    assert!(!is_folded(finding(1, 3, Scan, High, 300)), "another target");
}

#[test]
fn relevance_orders_incidents_of_one_severity() {
    let mut all = vec![finding(1, 9, Scan, High, 300), finding(2, 9, Class::Impact, High, 300)];
    for (class, label) in
        [(Scan, Classification::TruePositive), (Class::Impact, Classification::FalsePositive)]
    {
        all.extend((0..4).map(|at| labelled(finding(7, 8, class, High, at), label)));
    }
    let list = assess(&all).list;
    let [real, doubtful] = [0, 1].map(|it| list.of_finding(all[it].id).unwrap());
    assert!(real.relevance > Some(0.5) && doubtful.relevance < Some(0.5));
    // The labelled scan is still open, but it ended more than a week ago.
    let stale = list.of_finding(all[2].id).unwrap();
    assert_eq!(list.queue().collect::<Vec<_>>(), [real, doubtful, stale]);
}

#[test]
fn response_times_use_nearest_ranks_and_count_overdue_incidents() {
    let all: Vec<_> = (0..11).map(|it| finding(it, 99, Scan, High, 0)).collect();
    let mut incidents = assess(&all).list.incidents;
    for (minutes, incident) in (1..=10).zip(&mut incidents) {
        incident.acknowledged_at = Some(incident.opened_at.plus_secs(f64::from(minutes) * 420.0));
    }
    let targets = ResponseTargets::default();
    let times = targets.measure(incidents.iter(), Milestone::Acknowledge, hour(202));
    assert_eq!((times.median, times.p90), (Some(2_100.0), Some(3_780.0)));
    assert_eq!((times.reached, times.missed), (10, 3));
    let next = targets.deadlines(&incidents[10]).next().unwrap();
    assert_eq!((next.warn_at, next.due_at), (hour(200).plus_secs(2_700.0), hour(201)));
}

/// Returns a finding of a program, with its filing.
fn job(source: u8, class: Class, at: i64, peer: &str, filings: &mut Filings) -> ReplicatedFinding {
    let finding = finding(source, 200, class, Medium, at);
    let terms = &mut filings.entry(finding.id).or_default().terms;
    terms.add(TermKind::Process, TermRank::LAST, "job.exe");
    terms.add(TermKind::Peer, TermRank::LAST, peer);
    finding
}

#[test]
fn routine_is_not_folded_with_a_new_peer_a_sudden_spread_or_in_a_chain() {
    let noise = |new: &[(u8, Class, &str)], other: Option<ReplicatedFinding>| {
        let (mut filings, mut all) = (Filings::new(), Vec::from_iter(other));
        for (at, class) in (0..60).flat_map(|at| [(at, LateralMovement), (at, Class::Impact)]) {
            let job = job(at as u8 % 6, class, at, "fs1", &mut filings);
            all.push(labelled(job, Classification::FalsePositive));
        }
        all.extend(new.iter().map(|it| job(it.0, it.1, 100, it.2, &mut filings)));
        let snapshot = assess_with(&all, &filings);
        let later = finding(1, 200, Class::Impact, Medium, 101);
        assert!(snapshot.assessment.may_be_noise(&later), "it waits for the next assessment");
        snapshot.list.open().map(|it| it.noise.len()).sum::<usize>()
    };
    let routine = |host| (host, LateralMovement, "fs1");
    assert_eq!(noise(&[routine(1), routine(50)], None), 2);
    assert_eq!(noise(&[(1, LateralMovement, "dc1")], None), 0);
    assert_eq!(noise(&(50..70).map(routine).collect::<Vec<_>>(), None), 0);
    assert_eq!(noise(&[routine(50), (50, Class::Impact, "fs1")], None), 0);
    assert_eq!(noise(&[routine(1)], Some(finding(1, 1, Class::CredentialTheft, High, 99))), 0);
}

#[test]
fn cascade_follows_the_host_that_had_the_address() {
    let all = [
        finding(1, 9, Class::Impact, Low, 0),
        finding(7, 1, BruteForce, Medium, 1),
        finding(1, 9, Scan, Medium, 2),
        finding(1, 9, Scan, Medium, 5),
    ];
    let named = |index: usize, name: &str| {
        let host_name = Some((all[index].first_seen, name.into()));
        (all[index].id, Filing { host_name, ..Filing::default() })
    };
    let filings = [named(0, "lap1"), named(2, "lap1"), named(3, "lap2")].into();
    let escalations = assess_with(&all, &filings).assessment.escalations;
    assert_eq!([2, 3].map(|it| escalations.get(all[it].id).is_some()), [true, false]);
}

#[test]
fn finding_from_a_clock_that_is_ahead_decays() {
    let risk = assess(&[finding(1, 2, Scan, High, 900)]).assessment.risk;
    assert_eq!([200, 225].map(|at| risk.risk(&host(1), hour(at)).score), [70.0, 35.0]);
}

#[test]
fn confidence_approaches_the_share_of_true_positives_of_each_kind() {
    let true_in_five = [(Scan, 1u8), (Class::Impact, 2), (BruteForce, 4)];
    let mut all = Vec::new();
    for (class, count) in true_in_five {
        for source in 0..150 {
            let label = if source % 5 < count {
                Classification::TruePositive
            } else {
                Classification::FalsePositive
            };
            all.push(labelled(finding(source, 200, class, Medium, source.into()), label));
        }
    }
    let assessment = assess(&all).assessment;

    for (class, count) in true_in_five {
        let confidence = assessment.confidence(&finding(199, 200, class, Medium, 160)).unwrap();
        assert!((confidence - f32::from(count) / 5.0).abs() < 0.1, "{class:?}: {confidence}");
    }
    assert_eq!(assessment.confidence(&finding(1, 200, LateralMovement, Medium, 160)), None);
}

#[test]
fn routine_has_no_confidence_before_its_assessment_or_in_a_chain() {
    let routine = |at| finding(1, 200, LateralMovement, Medium, at);
    let mut all: Vec<_> =
        (0..60).map(|at| labelled(routine(at), Classification::FalsePositive)).collect();
    let confidence = |all: &[ReplicatedFinding]| assess(all).assessment.confidence(&routine(100));
    assert_eq!(confidence(&all), None);

    all.push(routine(100));
    assert!(confidence(&all).unwrap() < 0.1);

    all.push(finding(1, 1, Class::CredentialTheft, High, 99));
    assert_eq!(confidence(&all), None);
}
