//! Measures detection latency and false positives on synthetic heartbeat arrivals.

use super::*;
use domain::entropy::Rng;

const SEEDS: u64 = 8;
const HOUR: u64 = 3_600_000;

/// A fault model for the link and the observer.
#[derive(Clone, Copy)]
struct Link {
    name: &'static str,
    /// Mean of an exponential delay, in milliseconds.
    jitter: f64,
    loss: f64,
    /// Probability per heartbeat that the link stalls and then bursts, and the maximum stall in
    /// milliseconds.
    jam: (f64, f64),
    /// Probability per second that the observer pauses, and the maximum pause in milliseconds.
    pause: (f64, f64),
    /// False deaths allowed across all runs.
    max_false_deaths: usize,
}

const QUIET: Link = Link {
    name: "quiet",
    jitter: 1.0,
    loss: 0.0,
    jam: (0.0, 0.0),
    pause: (0.0, 0.0),
    max_false_deaths: 0,
};

const LINKS: [Link; 7] = [
    QUIET,
    Link { name: "jitter 80 ms", jitter: 80.0, ..QUIET },
    Link { name: "loss 1%", jitter: 20.0, loss: 0.01, ..QUIET },
    // A false death takes four or five consecutive losses. Among 57,600 heartbeats with 10% loss,
    // expect five runs of four and 0.5 runs of five. Other observers lose different ones, and a
    // stream transport delays heartbeats instead of losing them.
    Link { name: "loss 5%", jitter: 20.0, loss: 0.05, max_false_deaths: 2, ..QUIET },
    Link { name: "loss 10%", jitter: 20.0, loss: 0.10, max_false_deaths: 6, ..QUIET },
    Link { name: "jams to 1.5 s", jitter: 20.0, jam: (0.02, 1_500.0), ..QUIET },
    Link { name: "observer stops", jitter: 20.0, pause: (0.02, 5_000.0), ..QUIET },
];

/// Returns the sorted arrival times of the heartbeats sent before `end`.
fn arrivals(link: &Link, end: u64, rng: &mut Rng) -> Vec<u64> {
    let mut jammed_until = 0;
    let mut at = Vec::new();
    for sent in (0..end).step_by(500) {
        if rng.chance(link.jam.0) {
            jammed_until = sent + rng.range(0.0, link.jam.1) as u64;
        }
        let delay = -link.jitter * (1.0 - rng.unit()).ln();
        if !rng.chance(link.loss) {
            at.push((sent + delay as u64).max(jammed_until));
        }
    }
    at.sort_unstable();
    at
}

/// Simulates a peer that dies after an hour. Returns the detection latency in milliseconds, and the
/// numbers of false suspicions and false deaths.
fn run(link: &Link, seed: u64) -> (u64, usize, usize) {
    let mut rng = Rng::fork(seed, link.name);
    let mut detector = FailureDetector::new(FailureDetectorConfig::default());
    detector.watch(Duration::ZERO, 1).unwrap();
    let death = HOUR + rng.below(500) as u64;
    let mut waiting = arrivals(link, death, &mut rng).into_iter().peekable();
    let (mut changes, mut wrong) = (Vec::new(), (0, 0));
    let mut now = 0;
    loop {
        now += 100;
        if now < death && rng.chance(link.pause.0 / 10.0) {
            now += rng.range(0.0, link.pause.1) as u64;
        }
        while let Some(at) = waiting.next_if(|at| *at <= now) {
            // A paused observer reads the buffered heartbeats when it resumes.
            let read = at.max(now - 100);
            detector.heartbeat(Duration::from_millis(read), 1, &mut changes);
        }
        detector.tick(Duration::from_millis(now), &mut changes);
        for change in changes.drain(..) {
            match change.to {
                Liveness::Dead if now >= death => return (now - death, wrong.0, wrong.1),
                Liveness::Suspect if now < death => wrong.0 += 1,
                Liveness::Dead => wrong.1 += 1,
                _ => {}
            }
        }
        assert!(now < death + 10_000, "the failure is not detected");
    }
}

#[test]
fn detection_is_fast_with_few_false_positives() {
    for link in &LINKS {
        let runs: Vec<_> = (0..SEEDS).map(|seed| run(link, seed)).collect();
        let mut delays: Vec<u64> = runs.iter().map(|r| r.0).collect();
        delays.sort_unstable();
        let suspect: usize = runs.iter().map(|r| r.1).sum();
        let dead: usize = runs.iter().map(|r| r.2).sum();
        let (median, worst) = (delays[delays.len() / 2], delays[delays.len() - 1]);
        println!(
            "{:>14}: death seen after {median} ms, at most {worst} ms; wrongly suspect {suspect}, \
             dead {dead} in {SEEDS} hours",
            link.name
        );
        // An observer that pauses just before the death misses the pause and then grants a grace
        // period.
        let late = 3_000 + 2 * link.pause.1 as u64;
        assert!(worst <= late, "{}: {worst} ms", link.name);
        assert!(dead <= link.max_false_deaths, "{}: {dead} wrong deaths", link.name);
    }
}
