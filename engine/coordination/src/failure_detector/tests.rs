use super::*;
use proptest::prelude::*;

const fn ms(n: u64) -> Duration {
    Duration::from_millis(n)
}

/// An observer that ticks every 100 ms, with peers that send heartbeats every 500 ms.
struct Bench {
    detector: FailureDetector,
    now: u64,
    changes: Vec<LivenessChange>,
}

impl Bench {
    fn new(peers: u64) -> Self {
        let mut detector = FailureDetector::new(FailureDetectorConfig::default());
        (0..peers).for_each(|p| detector.watch(Duration::ZERO, p).unwrap());
        Self { detector, now: 0, changes: Vec::new() }
    }

    /// Runs until `end`. `beats(peer, time)` decides whether a heartbeat arrives.
    fn run(&mut self, end: u64, beats: impl Fn(u64, u64) -> bool) {
        while self.now < end {
            self.now += 100;
            if self.now.is_multiple_of(500) {
                let peers: Vec<u64> = self.detector.peers.keys().copied().collect();
                for peer in peers.into_iter().filter(|p| beats(*p, self.now)) {
                    self.detector.heartbeat(ms(self.now), peer, &mut self.changes);
                }
            }
            self.detector.tick(ms(self.now), &mut self.changes);
        }
    }

    fn state(&self, peer: u64) -> Liveness {
        self.detector.state(peer).unwrap()
    }
}

#[test]
fn silent_peer_becomes_suspect_then_dead() {
    let mut bench = Bench::new(3);
    bench.run(60_000, |_, _| true);
    assert_eq!(bench.changes, []);
    bench.run(61_900, |p, _| p != 1);
    assert_eq!(bench.state(1), Liveness::Alive);
    bench.run(62_100, |p, _| p != 1);
    assert_eq!(bench.state(1), Liveness::Suspect);
    bench.run(62_400, |p, _| p != 1);
    assert_eq!(bench.detector.dead().collect::<Vec<_>>(), [1]);
    let steps: Vec<_> = bench.changes.iter().map(|c| (c.peer, c.from, c.to)).collect();
    assert_eq!(
        steps,
        [(1, Liveness::Alive, Liveness::Suspect), (1, Liveness::Suspect, Liveness::Dead)]
    );
}

#[test]
fn unseen_peer_is_dead_after_grace_period() {
    let mut bench = Bench::new(1);
    bench.run(3_900, |_, _| false);
    assert_eq!(bench.state(0), Liveness::Alive);
    bench.run(4_500, |_, _| false);
    assert_eq!(bench.state(0), Liveness::Dead);
}

#[test]
fn paused_observer_suspects_no_peer() {
    for pause in [100, 400, 700, 900, 1_500, 3_000, 60_000, 3_600_000] {
        for phase in 0..10 {
            let mut bench = Bench::new(5);
            bench.run(20_000 + phase * 100, |_, _| true);
            // The observer pauses. After a long pause, peers must reconnect.
            bench.now += pause;
            let back = bench.now + if pause < 1_000 { 0 } else { 1_500 };
            bench.run(back + 30_000, |_, now| now > back);
            assert_eq!(bench.changes, [], "a pause of {pause} ms");
        }
    }
}

#[test]
fn heartbeat_burst_counts_once() {
    let mut bench = Bench::new(1);
    bench.run(10_000, |_, _| true);
    bench.run(14_000, |_, _| false);
    assert_eq!(bench.state(0), Liveness::Dead);
    let before = bench.detector.stats(ms(bench.now))[&0];
    for _ in 0..50 {
        bench.detector.heartbeat(ms(bench.now), 0, &mut bench.changes);
    }
    assert_eq!(bench.state(0), Liveness::Dead);
    let after = bench.detector.stats(ms(bench.now))[&0];
    assert_eq!((after.mean, after.owes), (before.mean, DEAD_RECOVERY_BEATS - 1));
    bench.run(16_000, |_, _| true);
    assert_eq!(bench.state(0), Liveness::Alive);
}

#[test]
fn flapping_link_is_damped() {
    for (up, down) in [(1_000, 2_500), (3_000, 3_000), (5_000, 2_500), (10_000, 4_000)] {
        let mut bench = Bench::new(1);
        let hour = 3_600_000;
        bench.run(hour, |_, now| now % (up + down) < up);
        let (cycles, changes) = (hour / (up + down), bench.changes.len());
        // The state changes only until recovery needs more heartbeats than one up period provides.
        assert!(changes <= 20, "{changes} changes in {cycles} cycles of {up} and {down} ms");
        assert_eq!(bench.state(0), Liveness::Dead);
        // The peer recovers once the link is stable for long enough.
        bench.run(hour + 40_000, |_, _| true);
        assert_eq!(bench.state(0), Liveness::Alive);
    }
}

#[test]
fn failure_count_resets_after_stable_period() {
    let mut bench = Bench::new(1);
    bench.run(130_000, |_, _| true);
    bench.run(133_000, |_, _| false);
    bench.run(140_000, |_, _| true);
    assert_eq!(bench.detector.stats(ms(bench.now))[&0].falls, 1);
    bench.run(143_000, |_, _| false);
    assert_eq!(bench.detector.stats(ms(bench.now))[&0].falls, 2);
    bench.run(300_000, |_, _| true);
    bench.run(303_000, |_, _| false);
    assert_eq!(bench.detector.stats(ms(bench.now))[&0].falls, 1);
}

#[test]
fn peers_over_limit_are_not_watched() {
    let mut bench = Bench::new(MAX_PEERS as u64);
    assert_eq!(bench.detector.watch(ms(0), 999), Err(Error::Full));
    assert_eq!(bench.detector.watch(ms(0), 0), Ok(()));
    bench.detector.heartbeat(ms(0), 999, &mut bench.changes);
    assert_eq!(bench.detector.state(999), None);
    bench.detector.unwatch(0);
    assert_eq!(bench.detector.watch(ms(0), 999), Ok(()));
}

proptest! {
    /// For any history, even slowly growing intervals, phi increases with silence and the maximum
    /// silence means death.
    #[test]
    fn phi_grows_with_silence_until_dead(
        gaps in prop::collection::vec(0u64..4_000, 0..300),
    ) {
        let mut bench = Bench::new(1);
        for gap in gaps {
            let end = bench.now + gap;
            bench.run(end, |_, _| false);
            bench.detector.heartbeat(ms(bench.now), 0, &mut bench.changes);
        }
        let mut last = 0.0;
        let start = bench.now;
        while bench.now < start + 7_100 {
            let phi = bench.detector.phi(ms(bench.now), 0).unwrap();
            prop_assert!(phi >= last);
            last = phi;
            let next = bench.now + 100;
            bench.run(next, |_, _| false);
        }
        prop_assert_eq!(bench.state(0), Liveness::Dead);
    }

    /// Arbitrary call times, even decreasing ones, cause no panic, and each change starts from the
    /// previous state.
    #[test]
    fn state_changes_are_contiguous(
        calls in prop::collection::vec((0u64..100_000, 0u64..4), 0..200),
    ) {
        let mut detector = FailureDetector::new(FailureDetectorConfig::default());
        (0..2).for_each(|p| detector.watch(Duration::ZERO, p).unwrap());
        let mut changes = Vec::new();
        for (at, call) in calls {
            match call {
                0 => detector.tick(ms(at), &mut changes),
                peer => detector.heartbeat(ms(at), peer - 1, &mut changes),
            }
        }
        let mut state = [Liveness::Alive; 2];
        for change in changes {
            let peer = change.peer as usize;
            prop_assert!(change.from == state[peer] && change.from != change.to);
            state[peer] = change.to;
        }
        prop_assert_eq!(detector.state(0), Some(state[0]));
    }
}
