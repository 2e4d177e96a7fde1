//! A sequential test of whether violations exceed a tolerated rate.
//!
//! Several bets on higher rates are placed against the null hypothesis that each observation is a
//! violation with probability at most `tolerated`. The wealth of a bet that restarts whenever it is
//! ruined is an e-CUSUM. Under the null, the mean of several takes on average at least T
//! observations to reach a threshold T (Shin, Ramdas and Rinaldo, "E-detectors: a nonparametric
//! framework for sequential change detection", 2022). Observations need not be independent,
//! provided that each one's conditional probability is within the tolerance.

use threat::Timestamp;

/// The alternative rates, as fractions of the way from the tolerated rate to 1.
const STEPS: [f64; 4] = [0.03, 0.12, 0.4, 0.95];

/// Bounds on the tolerated rate. They keep it above 0 and far enough below 1 to be exceeded.
const TOLERATED: (f64, f64) = (1e-4, 0.98);

/// Minimum number of violations for an alarm. A handful is not worth investigating.
pub(super) const CASES: u32 = 20;

/// Number of entities that must show a change, if the source has that many. One scanning, flooding
/// or broken host is not a problem with the source.
pub(super) const BREADTH: usize = 8;

/// Number of observations between recovery checks. With a true rate of 5% and a tolerance of 1%, a
/// false recovery has a probability of 1e-5.
const HEALED: u32 = 400;

#[derive(Clone, Debug)]
struct Bet {
    /// Payoff factors for a violation and for any other observation.
    case: f64,
    other: f64,
    wealth: f64,
    stretch: Stretch,
}

/// The observations since a bet last restarted.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Stretch {
    /// Time of the first violation.
    pub since: Timestamp,
    /// Number of observations.
    pub seen: u64,
    /// Number of violations.
    pub cases: u64,
}

/// The outcome of one observation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Outcome {
    /// No alarm.
    Quiet,
    /// The rate has become too high.
    Told(Stretch),
    /// The alarm continues.
    Lasts,
    /// The rate is within tolerance again.
    Healed,
}

/// A change detector for a violation rate.
#[derive(Clone, Debug)]
pub(super) struct Rate {
    bets: Vec<Bet>,
    tolerated: f64,
    threshold: f64,
    breadth: usize,
    /// Whether any bet is above its initial wealth.
    active: bool,
    /// The distinct entities with violations in the current run, up to `breadth`.
    who: Vec<u64>,
    told: bool,
    healing: (u32, u32),
}

impl Rate {
    /// Creates a detector for rates above `tolerated`, with one false alarm per `threshold`
    /// observations on average.
    pub fn new(tolerated: f64, threshold: f64, breadth: usize) -> Self {
        let p = tolerated.clamp(TOLERATED.0, TOLERATED.1);
        Self::with(p, STEPS.map(|step| p + (1.0 - p) * step).to_vec(), threshold, breadth)
    }

    /// Like `new`, but detects only a rate of 1.
    pub fn always(tolerated: f64, threshold: f64, breadth: usize) -> Self {
        Self::with(tolerated.clamp(TOLERATED.0, TOLERATED.1), vec![1.0], threshold, breadth)
    }

    fn with(p: f64, rates: Vec<f64>, threshold: f64, breadth: usize) -> Self {
        let bet = |q: f64| Bet {
            case: q / p,
            other: (1.0 - q) / (1.0 - p),
            wealth: 1.0,
            stretch: Stretch::default(),
        };
        Self {
            bets: rates.into_iter().map(bet).collect(),
            tolerated: p,
            threshold,
            breadth: breadth.clamp(1, BREADTH),
            active: false,
            who: Vec::new(),
            told: false,
            healing: (0, 0),
        }
    }

    /// Returns `true` if there is currently no evidence of a change.
    pub const fn calm(&self) -> bool {
        !self.active && !self.told
    }

    /// Observes one record. An alarm is raised only if `reportable` is set.
    pub fn observe(&mut self, case: bool, who: u64, time: Timestamp, credible: bool) -> Outcome {
        if self.told {
            return self.heal(case);
        }
        if !case && !self.active {
            return Outcome::Quiet;
        }
        if case && self.who.len() < self.breadth && !self.who.contains(&who) {
            self.who.push(who);
        }
        self.bet(case, time);
        if !self.active {
            self.who.clear();
        }
        let mean = self.bets.iter().map(|b| b.wealth).sum::<f64>() / self.bets.len() as f64;
        if mean < self.threshold || self.who.len() < self.breadth || !credible {
            return Outcome::Quiet;
        }
        let best = self.bets.iter().max_by(|a, b| a.wealth.total_cmp(&b.wealth));
        let Some(stretch) = best.map(|b| b.stretch) else { return Outcome::Quiet };
        if stretch.cases < u64::from(CASES) {
            return Outcome::Quiet;
        }
        self.told = true;
        self.healing = (0, 0);
        Outcome::Told(stretch)
    }

    fn bet(&mut self, case: bool, time: Timestamp) {
        // Cap the wealth, because any excess would only delay recovery.
        let most = self.threshold * self.bets.len() as f64;
        self.active = false;
        for bet in &mut self.bets {
            if case && bet.stretch.seen == 0 {
                bet.stretch.since = time;
            }
            bet.stretch.seen += 1;
            bet.stretch.cases += u64::from(case);
            bet.wealth = (bet.wealth.max(1.0) * if case { bet.case } else { bet.other }).min(most);
            if bet.wealth <= 1.0 {
                *bet = Bet { wealth: 1.0, stretch: Stretch::default(), ..*bet };
            } else {
                self.active = true;
            }
        }
    }

    fn heal(&mut self, case: bool) -> Outcome {
        self.healing.0 += 1;
        self.healing.1 += u32::from(case);
        if self.healing.0 < HEALED {
            return Outcome::Lasts;
        }
        let healed = f64::from(self.healing.1) <= self.tolerated * f64::from(HEALED);
        self.healing = (0, 0);
        if !healed {
            return Outcome::Lasts;
        }
        self.told = false;
        self.active = false;
        self.who.clear();
        for bet in &mut self.bets {
            *bet = Bet { wealth: 1.0, stretch: Stretch::default(), ..*bet };
        }
        Outcome::Healed
    }
}

/// Returns a 99.7% Poisson upper bound on the rate behind `cases` out of `seen`.
pub(super) fn at_most(cases: usize, seen: usize) -> f64 {
    let k = cases as f64;
    (k + 3.0 + 3.0 * (k + 1.0).sqrt()) / (seen as f64).max(1.0)
}

#[cfg(test)]
mod tests {
    use super::*;
    use threat::entropy::Rng;

    /// Returns the number of observations until the first alarm, up to `limit`, at a true rate of
    /// `rate`.
    fn first(rate: f64, tolerated: f64, threshold: f64, seed: u64, most: u64) -> Option<u64> {
        let (mut rng, mut watch) = (Rng::new(seed), Rate::new(tolerated, threshold, 1));
        (0..most).find(|&i| {
            let time = Timestamp::from_micros(i as i64);
            matches!(watch.observe(rng.chance(rate), 0, time, true), Outcome::Told(_))
        })
    }

    #[test]
    fn false_alarms_are_rarer_than_stated() {
        for tolerated in [0.01, 0.05, 0.5] {
            let runs = 300;
            let told = (0..runs).filter(|&s| first(tolerated, tolerated, 1e4, s, 2_000).is_some());
            // At most a fifth of the runs may alarm within a fifth of the run length.
            assert!(told.count() <= 60);
        }
    }

    #[test]
    fn the_more_the_sooner() {
        let median = |rate| {
            let mut all: Vec<u64> =
                (0..51).filter_map(|s| first(rate, 0.01, 5e7, s, 100_000)).collect();
            assert_eq!(all.len(), 51);
            all.sort_unstable();
            all[25]
        };
        let delays = [0.05, 0.2, 1.0].map(median);
        assert!(delays[0] < 900 && delays[1] < 150 && delays[2] < 25, "{delays:?}");
    }

    #[test]
    fn one_entity_alone_is_not_told_and_a_change_that_ends_heals() {
        let mut watch = Rate::new(0.01, 1e6, BREADTH);
        let at = Timestamp::from_micros;
        for i in 0..10_000 {
            assert_eq!(watch.observe(i % 3 == 0, 7, at(i), true), Outcome::Quiet);
        }
        let told = (0..).find(|&i| {
            matches!(watch.observe(true, i as u64, at(20_000 + i), true), Outcome::Told(_))
        });
        assert!(told.is_some_and(|n| n < 20), "{told:?}");
        let healed = (0..1_000).find(|&i| watch.observe(false, 1, at(i), true) == Outcome::Healed);
        assert!(healed.is_some());
        assert!(watch.calm());
    }
}
