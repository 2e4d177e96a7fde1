//! Tests cycles on synthetic rows whose distribution can shift.

use super::*;
use crate::recent::{DAY, Shelf};
use detection::features::schemas;
use threat::{EntityId, Replay, Timestamp};

pub const CLASS: EventClass = EventClass::Dns;
pub const BUDGET: Budget = Budget::PerMillion(100.0);

/// Generates one day of 3,000 rows for 60 entities. Numeric features shift from row `shift_at` on.
pub fn day(seed: u64, changes: usize) -> Recent {
    let (mut recent, mut rng, schema) = (Recent::default(), Rng::new(seed), schemas::of(CLASS));
    for n in 0..3_000 {
        let (kind, shift) = (rng.below(4), if n >= changes { 6.0 } else { 0.0 });
        let amount = |_| (shift + kind as f64 + 0.3 * rng.normal()).exp() as f32;
        let inputs = Replay {
            numeric: schema.numeric.iter().map(amount).collect(),
            categories: vec![kind as u64; schema.categories.len()],
            token: kind as u16,
            history: vec![kind as u16; 2],
        };
        let time = Timestamp::default().plus_secs(n as f64 / 3_000.0 * DAY);
        let row = Row::plain(EntityId(rng.below(60) as u64), time, inputs);
        recent.put(Shelf { class: CLASS, unusual: false, day: 0 }, rng.next_u64(), || row);
    }
    recent
}

pub fn cycle(recent: &Recent, old: Option<&Bundle>, labels: &[Label]) -> (Tried, Option<Bundle>) {
    let suspects = &Suspects::default();
    let cycle = Cycle { number: 1, recent, suspects, labels, old, budget: BUDGET, trials: 0 };
    let (mut tried, bundle) = cycle.run(&mut |_| true).unwrap();
    (tried.remove(0), bundle)
}

#[test]
fn models_are_replaced_after_a_change_and_not_without() {
    let (before, after) = (day(1, usize::MAX), day(2, 0));
    let old = cycle(&before, None, &[]).1.unwrap();
    assert_eq!(cycle(&before, None, &[]).1.unwrap().hash, old.hash, "the same bytes again");
    let (same, bundle) = cycle(&before, Some(&old), &[]);
    assert!(same.ruling == Ruling::Undecided && bundle.is_none(), "{same:?}");
    let (tried, new) = cycle(&after, Some(&old), &[]);
    assert_eq!(tried.ruling, Ruling::Better, "{tried:?}");
    // Models trained before a shift are evaluated on rows after it.
    let (tried, bundle) = cycle(&day(3, 2_250), new.as_ref(), &[]);
    assert!(tried.ruling == Ruling::Worse && bundle.is_none(), "{tried:?}");
}

#[test]
fn models_that_have_learnt_a_confirmed_attack_are_dropped() {
    let (old, poisoned) = (cycle(&day(1, usize::MAX), None, &[]).1.unwrap(), day(2, 0));
    let ballot = threat::Ballot::Missing(threat::verdict::Absence::Down);
    let verdict = threat::Verdict {
        event: 0,
        threat: true,
        score: 9.0,
        severity: threat::Severity::High,
        source: threat::VerdictSource::Ml,
        votes: detection::ensemble::voters(CLASS).map(|detector| threat::Vote { detector, ballot }),
        rules: Vec::new(),
        bundle: old.id(),
        inputs: 0,
    };
    let example = |row: &&Row| threat::Example {
        time: row.time,
        source: "log".into(),
        position: Default::default(),
        raw: String::new(),
        class: CLASS,
        summary: String::new(),
        verdict: verdict.clone(),
        contributions: Vec::new(),
        replay: row.inputs.clone(),
    };
    let label = Label {
        finding: "0".repeat(32).parse().unwrap(),
        class: threat::ThreatClass::ALL[0],
        classification: Classification::TruePositive,
        given: Timestamp::default(),
        examples: poisoned.rows(CLASS, false).iter().take(3).map(example).collect(),
    };
    let (tried, bundle) = cycle(&poisoned, Some(&old), &[label]);
    assert!(tried.evidence.lost == 1 && bundle.is_none(), "{tried:?}");
}

#[test]
fn after_a_change_the_tuner_lets_recent_days_count() {
    let mut week = Recent::default();
    for days in 0..8u64 {
        let mut rng = Rng::new(days);
        // Two samples fill a day.
        for seed in [days, days + 100] {
            for row in day(seed, if days < 5 { usize::MAX } else { 0 }).rows(CLASS, false) {
                let row = Row { time: row.time.plus_secs(days as f64 * DAY), ..row.clone() };
                let shelf = Shelf { class: CLASS, unusual: false, day: days as i64 };
                week.put(shelf, rng.next_u64(), || row);
            }
        }
    }
    let (recent, suspects, mut trials) = (&week, &Suspects::default(), 0);
    let cycle =
        Cycle { number: 1, recent, suspects, labels: &[], old: None, budget: BUDGET, trials: 8 };
    let mut count = |doing: &str| {
        trials += usize::from(doing.starts_with("tuning"));
        true
    };
    let tried = cycle.run(&mut count).unwrap().0.remove(0);
    assert_eq!(trials, 8);
    assert!(tried.recipe.half_life < Recipe::at(Recipe::USUAL).half_life, "{tried:?}");
}

#[test]
#[ignore = "trains 400 times"]
fn models_of_the_same_kind_of_rows_rarely_replace_each_other() {
    let replaces = |seed: &u64| {
        let old = cycle(&day(*seed, usize::MAX), None, &[]).1;
        cycle(&day(seed + 1_000, usize::MAX), old.as_ref(), &[]).1.is_some()
    };
    let replaced = (0..200).filter(replaces).count();
    println!("replaced: {replaced} of 200");
    assert!(replaced <= 10);
}
