//! Simulates a year of playbook selection in synthetic organisations, comparing learned estimates
//! with the authors' estimates alone. The authors are somewhat wrong, playbooks improve and
//! degrade, and outcomes arrive late, wrong or not at all.

use super::*;
use domain::entropy::Rng;
use std::collections::BTreeMap;

const WORLDS: u64 = 100;
const INCIDENTS: usize = 3_600;
const INCIDENTS_PER_DAY: f64 = 10.0;
const REGIONS: [&str; 3] = ["north", "south", "west"];
const CLASSES: [FindingClass; 10] = [
    FindingClass::Scan,
    FindingClass::BruteForce,
    FindingClass::CommandAndControl,
    FindingClass::DomainGeneration,
    FindingClass::DnsTunnel,
    FindingClass::Exfiltration,
    FindingClass::LateralMovement,
    FindingClass::InsiderMisuse,
    FindingClass::InitialAccess,
    FindingClass::Execution,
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
            claims: AuthorEstimates {
                success: chance(base + 0.4 * rng.normal()),
                minutes: 10.0 * rng.normal().exp(),
                hours: rng.unit(),
                classes,
            },
            is_in_force: true,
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

fn simulate(seed: u64, year: &mut Year) {
    let mut rng = Rng::new(seed);
    let truths: Vec<Truth> = (0..12).map(|number| Truth::new(number, &mut rng)).collect();
    let candidates: Vec<Candidate> = truths.iter().map(|truth| truth.candidate.clone()).collect();
    let mut experience = Experience::default();
    // The authors' estimates always select the same playbook for a case.
    let mut by_author: BTreeMap<(FindingClass, Criticality), RankedPlaybook> = BTreeMap::new();
    // Delayed outcomes, keyed by arrival time.
    let mut late: BTreeMap<(Timestamp, usize), OutcomeRecord> = BTreeMap::new();
    for number in 0..INCIDENTS {
        let day = number as f64 / INCIDENTS_PER_DAY;
        let now = Timestamp::from_micros(0).plus_secs(day * 86_400.0);
        while late.first_key_value().is_some_and(|((at, _), _)| *at <= now) {
            experience.record(late.pop_first().unwrap().1);
        }
        let indices = [rng.below(10), rng.below(4), rng.below(3)];
        let case = ResponseCase {
            class: CLASSES[indices[0]],
            criticality: CRITICALITIES[indices[1]],
            region: REGIONS[indices[2]].into(),
        };
        let by_author = by_author.entry((case.class, case.criticality)).or_insert_with(|| {
            rank(&case, &candidates, &Experience::default(), now).swap_remove(0)
        });
        let chosen = rank(&case, &candidates, &experience, now).swap_remove(0);
        let Ok(odds) = chosen.odds else {
            assert!(by_author.odds.is_err());
            continue;
        };
        let truth = |ranked: &RankedPlaybook| {
            truths.iter().find(|truth| truth.candidate.playbook == ranked.playbook).unwrap()
        };
        assert!(truth(&chosen).candidate.impact <= case.criticality.max_impact());
        let true_chance = truth(&chosen).chance(indices, day);
        year.incidents += 1.0;
        year.failures[0] += 1.0 - true_chance;
        year.failures[1] += 1.0 - truth(by_author).chance(indices, day);
        let tenth = &mut year.stated[(odds.chance.mean * 10.0) as usize];
        for (sum, more) in tenth.iter_mut().zip([1.0, odds.chance.mean, true_chance]) {
            *sum += more;
        }
        let success = rng.chance(true_chance) != rng.chance(0.03);
        let arrives = now.plus_secs(rng.exponential(2.0 * 86_400.0));
        if rng.chance(0.85) {
            let outcome = OutcomeRecord {
                reported: arrives,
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
fn learned_estimates_are_calibrated_and_beat_authors() {
    let mut year = Year::default();
    for seed in 0..WORLDS {
        simulate(seed, &mut year);
    }
    let [learned, author] = year.failures.map(|failures| failures / year.incidents);
    let error: f64 = year.stated.iter().map(|[_, stated, was]| (stated - was).abs()).sum();
    let error = error / year.incidents;
    eprintln!("failures {learned:.3} instead of {author:.3}, stated chances wrong by {error:.3}");
    assert!(learned <= 0.85 * author, "{learned} {author}");
    assert!(error <= 0.03, "{error}");
}
