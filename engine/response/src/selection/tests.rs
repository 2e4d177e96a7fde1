use super::*;
use domain::entropy::Rng;
use std::collections::BTreeSet;

const NOW: Timestamp = Timestamp::from_micros(1_798_000_000_000_000);

fn case() -> ResponseCase {
    let (class, criticality) = (FindingClass::BruteForce, Criticality::High);
    ResponseCase { class, criticality, region: "north".into() }
}

fn candidate(playbook: &str, success: f64, impact: u8) -> Candidate {
    let claims = AuthorEstimates { success, minutes: 10.0, hours: 0.0, classes: BTreeSet::new() };
    Candidate { playbook: playbook.into(), impact, claims, is_in_force: true, obstacle: None }
}

fn outcome(run: u64, success: bool) -> OutcomeRecord {
    OutcomeRecord {
        reported: NOW,
        at: NOW,
        run: run.to_string().into(),
        playbook: "a".into(),
        class: FindingClass::BruteForce,
        criticality: Criticality::High,
        region: "north".into(),
        success,
        seconds: 1_200,
    }
}

#[test]
fn two_runs_are_too_few_for_an_estimate() {
    let mut experience = Experience::default();
    experience.record(outcome(0, true));
    experience.record(outcome(1, true));
    assert_eq!(experience.chance("a", &case(), 0.6, NOW).to_string(), "Only 2 runs so far");
}

#[test]
fn success_estimate_matches_formula() {
    let mut experience = Experience::default();
    let stated = experience.chance("a", &case(), 0.6, NOW);
    assert_eq!(stated.to_string(), "No runs yet");
    // Ten runs in another region, nine of them successful. Four of the ten have another
    // criticality, three of them successful.
    for run in 0..10 {
        let mut outcome = outcome(run, run != 0);
        outcome.region = "south".into();
        if run < 4 {
            outcome.criticality = Criticality::Low;
        }
        experience.record(outcome);
    }
    assert!(
        experience
            .chance("a", &case(), 0.6, NOW)
            .to_string()
            .ends_with("(10 runs for this finding class)")
    );
    for run in 10..15 {
        experience.record(outcome(run, run != 10));
    }
    let m1 = (6.0 * 0.6 + 3.0) / 10.0;
    let m2 = (10.0 * m1 + 6.0) / 16.0;
    let (a, b) = (10.0 * m2 + 4.0, 10.0 * (1.0 - m2) + 1.0);
    let chance = experience.chance("a", &case(), 0.6, NOW);
    assert!((chance.mean - a / (a + b)).abs() < 1e-8, "{chance:?}");
    let spread = (chance.mean * (1.0 - chance.mean) / (a + b + 1.0)).sqrt();
    assert!((chance.spread - spread).abs() < 1e-8);
    assert_eq!(chance.to_string(), "Estimated success rate 79% ± 10% (5 runs in similar cases)");
    // Years later, the estimate has decayed to the author's.
    let later = experience.chance("a", &case(), 0.6, NOW.plus_secs(5.0 * 365.0 * 86_400.0));
    assert!((later.mean - 0.6).abs() < 0.001);
}

#[test]
fn duration_estimate_converges_to_observed() {
    let mut experience = Experience::default();
    let stated = experience.duration("a", 10.0);
    assert_eq!(stated.median, 10.0);
    assert_eq!(stated.to_string(), "10 minutes, rarely more than 30");
    for run in 0..96 {
        experience.record(outcome(run, true));
    }
    // After 96 runs of 20 minutes, the author's estimate has a weight of 4%.
    let known = experience.duration("a", 10.0);
    assert!((known.median - 10.0 * (0.96 * 2_f64.ln()).exp()).abs() < 1e-3, "{known:?}");
    assert!(known.p90 < 30.0);
}

#[test]
fn p90_duration_is_calibrated() {
    let mut rng = Rng::new(5);
    let (mut within, mut all) = (0, 0);
    for _ in 0..200 {
        let (mut experience, off) = (Experience::default(), 0.5 * rng.normal());
        for run in 0..20 {
            let minutes = 10.0 * (off + 0.6 * rng.normal()).exp();
            all += 1;
            within += i32::from(minutes <= experience.duration("a", 10.0).p90);
            experience
                .record(OutcomeRecord { seconds: (minutes * 60.0) as u32, ..outcome(run, true) });
        }
    }
    let share = f64::from(within) / f64::from(all);
    assert!((0.86..=0.94).contains(&share), "{share}");
}

#[test]
fn outcome_merge_is_commutative_and_idempotent() {
    let mut rng = Rng::new(9);
    let mut outcomes: Vec<OutcomeRecord> = (0..300)
        .map(|run| OutcomeRecord {
            at: NOW.plus_secs(-rng.range(0.0, 2e7)),
            playbook: ["a", "b"][rng.below(2)].into(),
            region: ["north", "south"][rng.below(2)].into(),
            seconds: rng.below(9_000) as u32,
            ..outcome(run, rng.chance(0.7))
        })
        .collect();
    // Add later reports for some runs, and earlier ones that must be ignored.
    for n in 0..40 {
        let reported = NOW.plus_secs(if n < 30 { 60.0 } else { -60.0 });
        outcomes.push(OutcomeRecord {
            reported,
            success: !outcomes[n].success,
            ..outcomes[n].clone()
        });
    }
    let learnt = |outcomes: &[OutcomeRecord]| {
        let mut experience = Experience::default();
        for outcome in outcomes {
            experience.record(outcome.clone());
        }
        experience
    };
    let first = learnt(&outcomes);
    assert_eq!(first.outcomes().count(), 300);
    for _ in 0..20 {
        let mut again = outcomes.clone();
        again.extend_from_slice(&outcomes[..rng.below(300)]);
        rng.shuffle(&mut again);
        assert!(learnt(&again) == first);
    }
}

#[test]
fn ranking_lists_ineligible_playbooks_last_with_reason() {
    let mut other = candidate("f", 0.9, 0);
    other.claims.classes.insert(FindingClass::Scan);
    let candidates = [
        candidate("e", 0.99, 46),
        candidate("d", 0.7, 0),
        candidate("c", 0.8, 0),
        candidate("b", 0.8, 0),
        // Its advantage is smaller than the cost of its impact.
        candidate("a", 0.85, 40),
        other,
        Candidate { obstacle: Some("no firewall".into()), ..candidate("g", 0.5, 0) },
    ];
    let ranked = rank(&case(), &candidates, &Experience::default(), NOW);
    let order: Vec<&str> = ranked.iter().map(|w| w.playbook.as_str()).collect();
    assert_eq!(order, ["b", "c", "a", "d", "e", "f", "g"]);
    let reasons: Vec<String> = ranked[4..].iter().map(ToString::to_string).collect();
    let impact =
        "the playbook's business impact is 46 of 100; the limit for high-criticality assets is 45";
    assert_eq!(reasons, [impact, "the playbook does not handle this finding class", "no firewall"]);
}

#[test]
fn revoked_or_unrated_playbook_is_ineligible() {
    let read = |extension: serde_json::Value, revoked: bool| {
        let playbook = serde_json::from_value(serde_json::json!({
            "id": "playbook--1", "name": "a", "modified": "2026-01-01T00:00:00.000Z",
            "impact": 7, "revoked": revoked, "workflow_start": "start--1", "workflow": {},
            "playbook_extensions": extension,
        }));
        Candidate::new(&playbook.unwrap(), NOW)
    };
    let with_estimates = |claims| serde_json::json!({ crate::document::EXTENSION: claims });
    let good = || with_estimates(serde_json::json!({ "success": 0.8, "classes": ["scan"] }));
    let candidate = read(good(), false);
    assert_eq!((candidate.obstacle, candidate.impact, candidate.claims.success), (None, 7, 0.8));
    for (extension, revoked) in [
        (good(), true),
        (serde_json::json!({}), false),
        (with_estimates(serde_json::json!({ "success": 80 })), false),
        (with_estimates(serde_json::json!({ "success": 0.8, "minutes": 0 })), false),
        (with_estimates(serde_json::json!({ "sucess": 0.8 })), false),
    ] {
        assert!(read(extension, revoked).obstacle.is_some());
    }
}
