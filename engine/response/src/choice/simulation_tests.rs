//! Simulates a year of playbook selection in synthetic organisations, comparing learned estimates
//! with the authors' estimates alone. The authors are somewhat wrong, playbooks improve and
//! degrade, and outcomes arrive late, wrong or not at all.

use super::*;
use std::collections::BTreeMap;
use threat::entropy::Rng;

const WORLDS: u64 = 100;
const INCIDENTS: usize = 3_600;
const A_DAY: f64 = 10.0;
const REGIONS: [&str; 3] = ["north", "south", "west"];
const CLASSES: [ThreatClass; 10] = [
    ThreatClass::Scan,
    ThreatClass::BruteForce,
    ThreatClass::CommandAndControl,
    ThreatClass::DomainGeneration,
    ThreatClass::DnsTunnel,
    ThreatClass::Exfiltration,
    ThreatClass::LateralMovement,
    ThreatClass::InsiderMisuse,
    ThreatClass::InitialAccess,
    ThreatClass::Execution,
];
const CRITICALITIES: [Criticality; 4] =
    [Criticality::Low, Criticality::Medium, Criticality::High, Criticality::Critical];

/// A playbook's true success probabilities, as logits.
struct Truth {
    candidate: Candidate,
    class: [f64; 10],
    criticality: [f64; 4],
    region: [f64; 3],
    /// The day on which the logit shifts, and the size of the shift.
    change: (f64, f64),
}

fn chance(logit: f64) -> f64 {
    1.0 / (1.0 + (-logit).exp())
}

impl Truth {
    fn new(number: usize, rng: &mut Rng) -> Self {
        let base = 1.4 + 0.5 * rng.normal();
        let classes = CLASSES.iter().copied().filter(|_| rng.chance(0.6)).collect();
        let candidate = Candidate {
            playbook: format!("playbook--{number:02}"),
            impact: rng.below(61) as u8,
            claims: Claims {
                success: chance(base + 0.4 * rng.normal()),
                minutes: 10.0 * rng.normal().exp(),
                hours: rng.unit(),
                classes,
            },
            obstacle: None,
        };
        Self {
            candidate,
            class: std::array::from_fn(|_| base + 0.6 * rng.normal()),
            criticality: std::array::from_fn(|_| 0.3 * rng.normal()),
            region: std::array::from_fn(|_| 0.3 * rng.normal()),
            change: (rng.range(0.0, 720.0), 0.7 * rng.normal()),
        }
    }

    fn chance(&self, [class, criticality, region]: [usize; 3], day: f64) -> f64 {
        let change = if day > self.change.0 { self.change.1 } else { 0.0 };
        chance(self.class[class] + self.criticality[criticality] + self.region[region] + change)
    }
}

/// The totals of the simulated years.
#[derive(Default)]
struct Year {
    incidents: f64,
    /// Expected failures with learned estimates and with the authors' estimates.
    failures: [f64; 2],
    /// Per decile of estimated probability: the count, the sum of the estimates and the sum of the
    /// true probabilities.
    stated: [[f64; 3]; 10],
}

fn live(seed: u64, year: &mut Year) {
    let mut rng = Rng::new(seed);
    let truths: Vec<Truth> = (0..12).map(|number| Truth::new(number, &mut rng)).collect();
    let candidates: Vec<Candidate> = truths.iter().map(|truth| truth.candidate.clone()).collect();
    let mut experience = Experience::default();
    // The authors' estimates always select the same playbook for a case.
    let mut by_word: BTreeMap<(ThreatClass, Criticality), Weighed> = BTreeMap::new();
    // Delayed outcomes, keyed by arrival time.
    let mut late: BTreeMap<(Timestamp, usize), Outcome> = BTreeMap::new();
    for number in 0..INCIDENTS {
        let day = number as f64 / A_DAY;
        let now = Timestamp::from_micros(0).plus_secs(day * 86_400.0);
        while late.first_key_value().is_some_and(|((at, _), _)| *at <= now) {
            experience.learn(late.pop_first().unwrap().1);
        }
        let place = [rng.below(10), rng.below(4), rng.below(3)];
        let case = Case {
            class: CLASSES[place[0]],
            criticality: CRITICALITIES[place[1]],
            region: REGIONS[place[2]].into(),
        };
        let by_word = by_word.entry((case.class, case.criticality)).or_insert_with(|| {
            weigh(&case, &candidates, &Experience::default(), now).swap_remove(0)
        });
        let chosen = weigh(&case, &candidates, &experience, now).swap_remove(0);
        let Ok(odds) = chosen.odds else {
            assert!(by_word.odds.is_err());
            continue;
        };
        let truth = |weighed: &Weighed| {
            truths.iter().find(|truth| truth.candidate.playbook == weighed.playbook).unwrap()
        };
        assert!(truth(&chosen).candidate.impact <= case.criticality.impact());
        let true_chance = truth(&chosen).chance(place, day);
        year.incidents += 1.0;
        year.failures[0] += 1.0 - true_chance;
        year.failures[1] += 1.0 - truth(by_word).chance(place, day);
        let tenth = &mut year.stated[(odds.chance.mean * 10.0) as usize];
        for (sum, more) in tenth.iter_mut().zip([1.0, odds.chance.mean, true_chance]) {
            *sum += more;
        }
        let success = rng.chance(true_chance) != rng.chance(0.03);
        let arrives = now.plus_secs(rng.exponential(2.0 * 86_400.0));
        if rng.chance(0.85) {
            let outcome = Outcome {
                said: arrives,
                at: now,
                run: number.to_string().into(),
                playbook: chosen.playbook,
                class: case.class,
                criticality: case.criticality,
                region: case.region,
                success,
                seconds: 600,
            };
            late.insert((arrives, number), outcome);
        }
    }
}

#[test]
fn experience_fails_less_than_the_word_of_authors_and_says_how_often() {
    let mut year = Year::default();
    for seed in 0..WORLDS {
        live(seed, &mut year);
    }
    let [own, word] = year.failures.map(|failures| failures / year.incidents);
    let error: f64 = year.stated.iter().map(|[_, stated, was]| (stated - was).abs()).sum();
    let error = error / year.incidents;
    eprintln!("failures {own:.3} instead of {word:.3}, stated chances wrong by {error:.3}");
    assert!(own <= 0.85 * word, "{own} {word}");
    assert!(error <= 0.03, "{error}");
}
