//! Tests of the circuit breaker's transitions and invariants.

use super::*;
use proptest::prelude::*;

const MS: Duration = Duration::from_millis(1);

fn call(
    breaker: &mut CircuitBreaker,
    now: Duration,
    outcome: CallOutcome,
    elapsed: Duration,
) -> bool {
    let permit = breaker.allow(now);
    permit.is_some_and(|p| {
        breaker.record(now, p, outcome, elapsed);
        true
    })
}

#[test]
fn opens_at_failure_rate_and_closes_after_probes() {
    let mut b = CircuitBreaker::new(BreakerConfig::default(), 1);
    for i in 0..9 {
        assert!(call(&mut b, i * MS, CallOutcome::Failure, MS));
    }
    assert_eq!(b.state(), BreakerState::Closed, "nine calls are below the minimum");
    assert!(call(&mut b, 9 * MS, CallOutcome::Failure, MS));
    assert_eq!(b.state(), BreakerState::Open);
    assert!(!call(&mut b, 900 * MS, CallOutcome::Success, MS));
    assert_eq!(b.metrics(900 * MS).failure_rate, 1.0);
    for _ in 0..3 {
        assert!(call(&mut b, 1_300 * MS, CallOutcome::Success, MS));
    }
    let metrics = b.metrics(1_300 * MS);
    assert_eq!(
        (metrics.state, metrics.transitions, metrics.rejected),
        (BreakerState::Closed, 3, 1)
    );
    assert_eq!(metrics.last_failure, Some(9 * MS));
    assert_eq!(metrics.calls, 0, "the window is reset");
}

#[test]
fn slow_calls_and_slow_probe_open_breaker() {
    let mut b = CircuitBreaker::new(BreakerConfig::default(), 1);
    for i in 0..10 {
        call(&mut b, i * MS, CallOutcome::Success, if i % 2 == 0 { 60 * MS } else { MS });
    }
    assert_eq!(b.state(), BreakerState::Open);
    assert_eq!(b.metrics(10 * MS).mean_response, Duration::from_micros(30_500));
    assert!(call(&mut b, 2_000 * MS, CallOutcome::Success, 60 * MS));
    assert_eq!(b.state(), BreakerState::Open);
}

#[test]
fn old_calls_expire_from_window() {
    let mut b = CircuitBreaker::new(BreakerConfig::default(), 1);
    for i in 0..9 {
        call(&mut b, i * MS, CallOutcome::Failure, MS);
    }
    for i in 0..5 {
        call(&mut b, 6_000 * MS + i * MS, CallOutcome::Failure, MS);
    }
    assert_eq!(b.state(), BreakerState::Closed);
    assert_eq!(b.metrics(6_005 * MS).calls, 5);
    assert_eq!(b.metrics(60_000 * MS).calls, 0);
}

#[test]
fn unanswered_probes_count_as_failed() {
    let mut b = CircuitBreaker::new(BreakerConfig::default(), 1);
    for _ in 0..10 {
        call(&mut b, MS, CallOutcome::Failure, MS);
    }
    for _ in 0..3 {
        assert!(b.allow(1_300 * MS).is_some());
    }
    assert!(b.allow(1_301 * MS).is_none());
    assert!(b.allow(2_300 * MS).is_none());
    assert_eq!(b.state(), BreakerState::Open);
    assert!(b.allow(3_600 * MS).is_some(), "half-open again");
}

#[test]
fn infrequent_probes_close_breaker() {
    let mut b = CircuitBreaker::new(BreakerConfig::default(), 1);
    for _ in 0..10 {
        call(&mut b, MS, CallOutcome::Failure, MS);
    }
    for minutes in 1..=3 {
        assert!(call(&mut b, minutes * 60_000 * MS, CallOutcome::Success, MS), "minute {minutes}");
    }
    assert_eq!(b.state(), BreakerState::Closed);
}

#[test]
fn each_probe_gets_full_timeout() {
    let mut b = CircuitBreaker::new(BreakerConfig::default(), 1);
    for _ in 0..10 {
        call(&mut b, MS, CallOutcome::Failure, MS);
    }
    let (first, second) = (b.allow(1_300 * MS).unwrap(), b.allow(2_200 * MS).unwrap());
    b.record(2_250 * MS, first, CallOutcome::Success, MS);
    assert!(b.allow(2_900 * MS).is_some(), "the second probe has half a second left");
    b.record(2_950 * MS, second, CallOutcome::Success, MS);
    assert_eq!(
        (b.metrics(3_940 * MS).state, b.state()),
        (BreakerState::HalfOpen, BreakerState::HalfOpen)
    );
    assert_eq!(b.metrics(3_950 * MS).state, BreakerState::Open, "the third probe timed out");
}

#[test]
fn stale_permit_does_not_change_state() {
    let mut b = CircuitBreaker::new(BreakerConfig { probes: 1, ..BreakerConfig::default() }, 1);
    let early = b.allow(MS).unwrap();
    for _ in 0..10 {
        call(&mut b, MS, CallOutcome::Failure, MS);
    }
    let probe = b.allow(1_300 * MS).unwrap();
    b.record(1_301 * MS, early, CallOutcome::Success, MS);
    assert_eq!(b.state(), BreakerState::HalfOpen);
    b.record(1_302 * MS, early, CallOutcome::Failure, MS);
    assert_eq!(b.state(), BreakerState::HalfOpen);
    b.record(1_303 * MS, probe, CallOutcome::Success, MS);
    assert_eq!(b.state(), BreakerState::Closed);
}

proptest! {
    #[test]
    fn invariants_hold_under_any_interleaving(
        probes in 1u32..5,
        seed: u64,
        steps in proptest::collection::vec((0u64..600, 0u8..5, any::<bool>()), 0..400),
    ) {
        let config = BreakerConfig { probes, minimum_calls: 4, ..BreakerConfig::default() };
        let mut b = CircuitBreaker::new(config, seed);
        let (mut now, mut pending, mut probed) = (Duration::ZERO, Vec::new(), (0, 0));
        for (wait, op, good) in steps {
            now += wait as u32 * MS;
            let before = b.metrics(now);
            if op < 3 {
                let permit = b.allow(now);
                match before.state {
                    BreakerState::Closed => prop_assert!(permit.is_some()),
                    BreakerState::Open => {
                        prop_assert!(permit.is_none());
                        let opened = before.recent.last().unwrap().at;
                        prop_assert!(now < opened + config.open_for.mul_f64(1.2));
                    }
                    BreakerState::HalfOpen => {
                        if probed.0 != b.generation {
                            probed = (b.generation, 0);
                        }
                        probed.1 += u32::from(permit.is_some());
                        prop_assert!(probed.1 <= probes);
                    }
                }
                pending.extend(permit);
            } else if let Some(p) = pending.pop() {
                let current = p.0 == b.generation;
                let outcome = if good { CallOutcome::Success } else { CallOutcome::Failure };
                b.record(now, p, outcome, MS);
                let after = b.metrics(now);
                let bad = after.failure_rate >= config.failure_rate;
                match (current, before.state, after.state) {
                    (false, was, is) => prop_assert_eq!(was, is),
                    (true, BreakerState::Closed, BreakerState::Closed) =>
                        prop_assert!(after.calls < 4 || !bad),
                    (true, BreakerState::Closed, is) => {
                        prop_assert_eq!(is, BreakerState::Open);
                        prop_assert!(after.calls >= 4 && bad);
                    }
                    (true, BreakerState::HalfOpen, is) =>
                        prop_assert_eq!(is == BreakerState::Open, !good),
                    (true, BreakerState::Open, _) => prop_assert!(false, "allowed while open"),
                }
            }
            let recent = b.metrics(now).recent;
            prop_assert!(recent.len() <= MAX_RECENT_TRANSITIONS);
            for pair in recent.windows(2) {
                prop_assert_eq!(pair[0].to, pair[1].from);
                let opened = pair[0].to == BreakerState::Open;
                prop_assert!(!opened || pair[1].at >= pair[0].at + config.open_for);
            }
        }
    }
}
