//! Run outcomes and the success probabilities derived from them.
//!
//! A run's *case* is the situation that it responded to: the finding's class, the affected asset's
//! criticality and the region.
//!
//! Nodes replicate outcomes as a CRDT: they may arrive in any order and more than once, and still
//! produce bit-identical sums.

use super::duration::{DurationEstimate, DurationStats};
use super::{Criticality, ResponseCase};
use domain::{FindingClass, Text, Timestamp};
use std::collections::BTreeMap;
use std::fmt;

/// Maximum number of retained outcomes: more than a year at a hundred responses per day.
const MAX_OUTCOMES: usize = 50_000;

/// Half-life of an outcome's weight, in days.
const HALF_LIFE_DAYS: i64 = 90;

/// Fixed-point scale for summing weights. Integer sums are independent of order.
const FIXED_POINT_SCALE: f64 = 1e9;

/// Weight of the author's estimate, in runs.
const PRIOR_RUNS: f64 = 6.0;

/// Maximum weight of the evidence from less similar cases, in runs.
const MAX_INHERITED_RUNS: f64 = 10.0;

/// The recorded outcome of a run.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct OutcomeRecord {
    /// Time of the report. The latest report for a run wins.
    pub reported: Timestamp,
    /// Start time of the run.
    pub at: Timestamp,
    pub run: Text,
    pub playbook: String,
    pub class: FindingClass,
    pub criticality: Criticality,
    pub region: Text,
    /// Whether the run ended the attack.
    pub success: bool,
    /// Duration of the run.
    pub seconds: u32,
}

/// The estimated success probability of a playbook.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct SuccessEstimate {
    /// From 0 to 1.
    pub mean: f64,
    /// Standard deviation of the estimate.
    pub spread: f64,
    /// Number of runs with the same class, criticality and region.
    pub runs: i64,
    /// Number of runs with the same finding class.
    pub runs_of_class: i64,
}

/// The number of runs from which an estimate is shown.
const MIN_RUNS_SHOWN: i64 = 3;

impl fmt::Display for SuccessEstimate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // The estimate is then little more than the claim of the playbook's author.
        match self.runs.max(self.runs_of_class) {
            0 => return f.write_str("No runs yet"),
            few @ ..MIN_RUNS_SHOWN => return write!(f, "Only {} so far", runs(few)),
            _ => {}
        }
        write!(
            f,
            "Estimated success rate {:.0}% ± {:.0}% ",
            100.0 * self.mean,
            100.0 * self.spread
        )?;
        match (self.runs, self.runs_of_class) {
            (0, all) => write!(f, "({} for this finding class)", runs(all)),
            (here, _) => write!(f, "({} in similar cases)", runs(here)),
        }
    }
}

fn runs(number: i64) -> String {
    if number == 1 { "1 run".to_owned() } else { format!("{number} runs") }
}

/// The runs of one half-life period for one kind of case.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Tally {
    runs: i64,
    /// Sum of the run weights, which grow exponentially from 1 on the period's first day.
    weight: i64,
    /// The same sum over the successful runs. Both are in fixed point.
    successes: i64,
}

/// Age-weighted counts of runs and successes.
#[derive(Clone, Copy, Debug, Default)]
struct WeightedCounts {
    runs: f64,
    successes: f64,
}

impl WeightedCounts {
    fn add(&mut self, tally: &Tally, weight: f64) {
        self.runs += weight * tally.weight as f64;
        self.successes += weight * tally.successes as f64;
    }
}

/// Tallies by half-life period, criticality and region.
type Tallies = BTreeMap<(i64, Criticality, Text), Tally>;

/// All known outcomes and their aggregates.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Experience {
    /// Keyed by run start time and ID, so that the oldest are evicted first.
    outcomes: BTreeMap<(Timestamp, Text), OutcomeRecord>,
    tallies: BTreeMap<String, BTreeMap<FindingClass, Tallies>>,
    durations: BTreeMap<String, DurationStats>,
}

#[derive(Clone, Copy)]
enum Adjustment {
    Add,
    Remove,
}

impl Experience {
    /// Merges an outcome and returns whether it changed the state.
    pub fn record(&mut self, outcome: OutcomeRecord) -> bool {
        let key = (outcome.at, outcome.run.clone());
        let existing = self.outcomes.get(&key);
        let is_older = || self.outcomes.first_key_value().is_some_and(|(oldest, _)| key < *oldest);
        let is_full = self.outcomes.len() >= MAX_OUTCOMES;
        if existing.is_some_and(|existing| *existing >= outcome)
            || (existing.is_none() && is_full && is_older())
        {
            return false;
        }

        if let Some(former) = self.outcomes.remove(&key) {
            self.count(&former, Adjustment::Remove);
        }
        self.count(&outcome, Adjustment::Add);
        self.outcomes.insert(key, outcome);
        if self.outcomes.len() > MAX_OUTCOMES
            && let Some((_, oldest)) = self.outcomes.pop_first()
        {
            self.count(&oldest, Adjustment::Remove);
        }
        true
    }

    /// Returns all outcomes, oldest first.
    pub fn outcomes(&self) -> impl Iterator<Item = &OutcomeRecord> {
        self.outcomes.values()
    }

    /// Adds an outcome to the aggregates, or removes it again.
    fn count(&mut self, outcome: &OutcomeRecord, adjustment: Adjustment) {
        let runs = match adjustment {
            Adjustment::Add => 1,
            Adjustment::Remove => -1,
        };
        let durations = self.durations.entry(outcome.playbook.clone()).or_default();
        durations.add(outcome.seconds, runs);

        // The decay is split in two, so that the sums never need updating: the weight grows from 1
        // to 2 within a period, and `chance` scales each period by its age.
        let day = day(outcome.at);
        let period_share = day.rem_euclid(HALF_LIFE_DAYS) as f64 / HALF_LIFE_DAYS as f64;
        let weight = runs * (period_share.exp2() * FIXED_POINT_SCALE).round() as i64;

        let classes = self.tallies.entry(outcome.playbook.clone()).or_default();
        let key = (day.div_euclid(HALF_LIFE_DAYS), outcome.criticality, outcome.region.clone());
        let tally = classes.entry(outcome.class).or_default().entry(key).or_default();
        tally.runs += runs;
        tally.weight += weight;
        tally.successes += if outcome.success { weight } else { 0 };
    }

    /// Estimates a playbook's success probability in `case`. The author's `stated` rate is updated
    /// with runs at other criticalities, then in other regions, then in matching cases. Each
    /// posterior is the prior of the next level.
    pub fn chance(
        &self,
        playbook: &str,
        case: &ResponseCase,
        stated: f64,
        now: Timestamp,
    ) -> SuccessEstimate {
        let tallies = self.tallies.get(playbook).and_then(|classes| classes.get(&case.class));
        let mut other_criticality = WeightedCounts::default();
        let mut other_region = WeightedCounts::default();
        let mut matching = WeightedCounts::default();
        let mut runs = 0;
        let mut runs_of_class = 0;

        let today = day(now) as f64 / HALF_LIFE_DAYS as f64;
        for ((half_life, criticality, region), tally) in tallies.into_iter().flatten() {
            // Clock skew must not weight an outcome above one from today.
            let weight = (*half_life as f64 - today).min(0.0).exp2() / FIXED_POINT_SCALE;
            runs_of_class += tally.runs;
            if *criticality != case.criticality {
                other_criticality.add(tally, weight);
            } else if *region != case.region {
                other_region.add(tally, weight);
            } else {
                matching.add(tally, weight);
                runs += tally.runs;
            }
        }

        let (mean, strength) = posterior(stated, PRIOR_RUNS, other_criticality);
        let (mean, strength) = posterior(mean, strength.min(MAX_INHERITED_RUNS), other_region);
        let (mean, strength) = posterior(mean, strength.min(MAX_INHERITED_RUNS), matching);
        // The standard deviation of a Beta distribution.
        let spread = (mean * (1.0 - mean) / (strength + 1.0)).sqrt();
        SuccessEstimate { mean, spread, runs, runs_of_class }
    }

    /// Estimates a playbook's run time, given the author's median in minutes.
    pub fn duration(&self, playbook: &str, stated: f64) -> DurationEstimate {
        self.durations.get(playbook).copied().unwrap_or_default().expected(stated)
    }
}

/// Returns the posterior of a Beta prior. Both are given as a mean and a weight in runs.
fn posterior(mean: f64, strength: f64, evidence: WeightedCounts) -> (f64, f64) {
    let total = strength + evidence.runs;
    ((strength * mean + evidence.successes) / total, total)
}

const fn day(time: Timestamp) -> i64 {
    time.hour().div_euclid(24)
}
