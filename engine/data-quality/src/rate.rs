//! A sequential test of whether violations exceed a tolerated rate.
//!
//! Several bets on higher rates are placed against the null hypothesis that each observation is a
//! violation with probability at most `tolerated`. The wealth of a bet that restarts whenever it is
//! ruined is an e-CUSUM. Under the null, the mean of several takes on average at least T
//! observations to reach a threshold T (Shin, Ramdas and Rinaldo, "E-detectors: a nonparametric
//! framework for sequential change detection", 2022). Observations need not be independent,
//! provided that each one's conditional probability is within the tolerance.
//!
//! A bet's *wealth* is the likelihood ratio of its rate to the tolerated one. It starts at 1, grows
//! with each violation and shrinks with every other record. The bet is *ruined* when it is back at
//! 1.

use domain::Timestamp;

/// The alternative rates, as fractions of the way from the tolerated rate to 1.
const ALTERNATIVES: [f64; 4] = [0.03, 0.12, 0.4, 0.95];

/// Bounds on the tolerated rate. They keep it above 0 and far enough below 1 to be exceeded.
const MIN_TOLERANCE: f64 = 1e-4;
const MAX_TOLERANCE: f64 = 0.98;

/// Minimum number of violations for an alarm. A handful is not worth investigating.
pub(super) const MIN_VIOLATIONS: u32 = 20;

/// Number of entities that must show a change, if the source has that many. One scanning, flooding
/// or broken host is not a problem with the source.
pub(super) const MIN_ENTITIES: usize = 8;

/// Number of observations between recovery checks. With a true rate of 5% and a tolerance of 1%, a
/// false recovery has a probability of 1e-5.
const RECOVERY_WINDOW: u32 = 400;

#[derive(Clone, Debug)]
struct Bet {
    /// Payoff factors for a violation and for any other observation.
    violation_payoff: f64,
    other_payoff: f64,
    wealth: f64,
    run: ViolationRun,
}

impl Bet {
    fn restart(&mut self) {
        self.wealth = 1.0;
        self.run = ViolationRun::default();
    }
}

/// The observations since the alarm or the last recovery check.
#[derive(Clone, Copy, Debug, Default)]
struct RecoveryWindow {
    seen: u32,
    violations: u32,
}

/// The observations since a bet last restarted.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct ViolationRun {
    /// Time of the first violation.
    pub since: Timestamp,
    pub seen: u64,
    /// The violations among the `seen` observations.
    pub cases: u64,
}

/// The outcome of one observation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum RateOutcome {
    Quiet,
    /// The rate has become too high.
    Alarm(ViolationRun),
    Ongoing,
    /// The rate is within tolerance again.
    Recovered,
}

/// A change detector for a violation rate.
#[derive(Clone, Debug)]
pub(super) struct RateDetector {
    bets: Vec<Bet>,
    tolerated: f64,
    /// The mean wealth of the bets that an alarm requires.
    threshold: f64,
    /// The number of entities that must show a change.
    breadth: usize,
    /// Whether any bet is above its initial wealth.
    active: bool,
    /// The distinct entities with violations in the current run, up to `breadth`.
    entities: Vec<u64>,
    /// Whether an alarm is ongoing. The bets then pause, and only `recovery` is updated.
    alarmed: bool,
    recovery: RecoveryWindow,
}

impl RateDetector {
    /// Creates a detector for rates above `tolerated`, with one false alarm per `threshold`
    /// observations on average.
    pub fn new(tolerated: f64, threshold: f64, breadth: usize) -> Self {
        let tolerated = tolerated.clamp(MIN_TOLERANCE, MAX_TOLERANCE);
        let rates = ALTERNATIVES.map(|step| tolerated + (1.0 - tolerated) * step);
        Self::with_rates(tolerated, &rates, threshold, breadth)
    }

    /// Like `new`, but detects only a rate of 1.
    pub fn for_constant(tolerated: f64, threshold: f64, breadth: usize) -> Self {
        let tolerated = tolerated.clamp(MIN_TOLERANCE, MAX_TOLERANCE);
        Self::with_rates(tolerated, &[1.0], threshold, breadth)
    }

    fn with_rates(tolerated: f64, rates: &[f64], threshold: f64, breadth: usize) -> Self {
        // The payoffs are the likelihood ratios of a higher rate to the tolerated one.
        let bet = |&rate: &f64| Bet {
            violation_payoff: rate / tolerated,
            other_payoff: (1.0 - rate) / (1.0 - tolerated),
            wealth: 1.0,
            run: ViolationRun::default(),
        };

        Self {
            bets: rates.iter().map(bet).collect(),
            tolerated,
            threshold,
            breadth: breadth.clamp(1, MIN_ENTITIES),
            active: false,
            entities: Vec::new(),
            alarmed: false,
            recovery: RecoveryWindow::default(),
        }
    }

    /// Returns `true` if there is currently no evidence of a change.
    pub const fn is_idle(&self) -> bool {
        !self.active && !self.alarmed
    }

    /// Observes one record. An alarm is raised only if `reportable` is set.
    pub fn observe(
        &mut self,
        is_violation: bool,
        entity: u64,
        time: Timestamp,
        reportable: bool,
    ) -> RateOutcome {
        if self.alarmed {
            return self.check_recovery(is_violation);
        }
        if !is_violation && !self.active {
            return RateOutcome::Quiet;
        }

        if is_violation && self.entities.len() < self.breadth && !self.entities.contains(&entity) {
            self.entities.push(entity);
        }
        self.bet(is_violation, time);
        if !self.active {
            self.entities.clear();
        }

        let mean = self.bets.iter().map(|bet| bet.wealth).sum::<f64>() / self.bets.len() as f64;
        if mean < self.threshold || self.entities.len() < self.breadth || !reportable {
            return RateOutcome::Quiet;
        }
        let best = self.bets.iter().max_by(|a, b| a.wealth.total_cmp(&b.wealth));
        let Some(run) = best.map(|bet| bet.run) else { return RateOutcome::Quiet };
        if run.cases < u64::from(MIN_VIOLATIONS) {
            return RateOutcome::Quiet;
        }

        self.alarmed = true;
        self.recovery = RecoveryWindow::default();
        RateOutcome::Alarm(run)
    }

    /// Settles every bet on one observation, and restarts those that are ruined.
    fn bet(&mut self, is_violation: bool, time: Timestamp) {
        // At this cap, one bet alone lifts the mean to the threshold. More wealth would only take
        // longer to lose once the violations stop.
        let max_wealth = self.threshold * self.bets.len() as f64;
        self.active = false;

        for bet in &mut self.bets {
            if is_violation && bet.run.seen == 0 {
                bet.run.since = time;
            }
            bet.run.seen += 1;
            bet.run.cases += u64::from(is_violation);

            let payoff = if is_violation { bet.violation_payoff } else { bet.other_payoff };
            bet.wealth = (bet.wealth.max(1.0) * payoff).min(max_wealth);
            if bet.wealth <= 1.0 {
                bet.restart();
            } else {
                self.active = true;
            }
        }
    }

    /// Counts an observation during an alarm, and ends the alarm once a whole recovery window has
    /// stayed within the tolerated rate.
    fn check_recovery(&mut self, is_violation: bool) -> RateOutcome {
        self.recovery.seen += 1;
        self.recovery.violations += u32::from(is_violation);
        if self.recovery.seen < RECOVERY_WINDOW {
            return RateOutcome::Ongoing;
        }

        let violations = std::mem::take(&mut self.recovery).violations;
        let recovered = f64::from(violations) <= self.tolerated * f64::from(RECOVERY_WINDOW);
        if !recovered {
            return RateOutcome::Ongoing;
        }

        self.alarmed = false;
        self.active = false;
        self.entities.clear();
        for bet in &mut self.bets {
            bet.restart();
        }
        RateOutcome::Recovered
    }
}

/// Returns a 99.7% Poisson upper bound on the rate behind `cases` out of `seen`.
pub(super) fn rate_upper_bound(cases: usize, seen: usize) -> f64 {
    // The count plus about three standard deviations, padded so that no cases still give 6.
    let k = cases as f64;
    (k + 3.0 + 3.0 * (k + 1.0).sqrt()) / (seen as f64).max(1.0)
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::entropy::Rng;

    /// Returns the number of observations until the first alarm, up to `limit`, at a true rate of
    /// `rate`.
    fn first_alarm(
        rate: f64,
        tolerated: f64,
        threshold: f64,
        seed: u64,
        limit: u64,
    ) -> Option<u64> {
        let (mut rng, mut detector) = (Rng::new(seed), RateDetector::new(tolerated, threshold, 1));
        (0..limit).find(|&i| {
            let time = Timestamp::from_micros(i as i64);
            matches!(detector.observe(rng.chance(rate), 0, time, true), RateOutcome::Alarm(_))
        })
    }

    #[test]
    fn false_alarm_rate_is_within_bound() {
        for tolerated in [0.01, 0.05, 0.5] {
            let runs = 300;
            let alarms =
                (0..runs).filter(|&s| first_alarm(tolerated, tolerated, 1e4, s, 2_000).is_some());
            // At most a fifth of the runs may alarm within a fifth of the run length.
            assert!(alarms.count() <= 60);
        }
    }

    #[test]
    fn higher_rates_are_detected_sooner() {
        let median = |rate| {
            let mut all: Vec<u64> =
                (0..51).filter_map(|s| first_alarm(rate, 0.01, 5e7, s, 100_000)).collect();
            assert_eq!(all.len(), 51);
            all.sort_unstable();
            all[25]
        };
        let delays = [0.05, 0.2, 1.0].map(median);
        assert!(delays[0] < 900 && delays[1] < 150 && delays[2] < 25, "{delays:?}");
    }

    #[test]
    fn alarm_needs_several_entities_and_recovers() {
        let mut detector = RateDetector::new(0.01, 1e6, MIN_ENTITIES);
        let at = Timestamp::from_micros;
        for i in 0..10_000 {
            assert_eq!(detector.observe(i % 3 == 0, 7, at(i), true), RateOutcome::Quiet);
        }
        let alarms = (0..).find(|&i| {
            matches!(detector.observe(true, i as u64, at(20_000 + i), true), RateOutcome::Alarm(_))
        });
        assert!(alarms.is_some_and(|n| n < 20), "{alarms:?}");
        let recovered =
            (0..1_000).find(|&i| detector.observe(false, 1, at(i), true) == RateOutcome::Recovered);
        assert!(recovered.is_some());
        assert!(detector.is_idle());
    }
}
