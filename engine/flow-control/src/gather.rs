//! Scatter-gather over voters, each of which scores batches on its own thread. A batch completes
//! when each voter has responded, is known to be down, or has timed out.
//!
//! Batches complete in submission order. A voter is late if it has pending work and completes none
//! of it within the progress timeout, so a voter that is slow under load but progressing is not
//! late. A late voter fails all its pending batches at once, so a stuck thread costs one timeout
//! rather than one per batch.
//!
//! Each voter has a circuit breaker, so batches do not wait for a voter that keeps failing. A voter
//! that is late twice in a row is not called until its breaker probes it.

use crate::breaker::{BreakerConfig, BreakerMetrics, CallOutcome, CircuitBreaker, Permit};
use domain::mutants::{Mutant, is_live};
use domain::verdict::Absence;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::Duration;

/// The number of consecutive timeouts that trips a voter's breaker. Each one delays batches and
/// abandons a thread that may keep using a CPU. A single timeout may be the host's fault.
const MAX_CONSECUTIVE_TIMEOUTS: u32 = 2;

/// The pauses of the process for which one wait starts over. Under a CPU quota, which pauses a
/// process every 100 ms, a voter that is really stuck is thus late after two seconds.
const MAX_EXCUSED_PAUSES: u32 = 20;

/// An input to a [`Gather`].
#[derive(Debug)]
pub enum GatherInput<K, T> {
    /// Sends a batch to the given voters.
    Submit {
        /// The batch's ID, which must increase.
        ticket: u64,
        voters: Vec<K>,
    },
    /// A voter returned a result or an error.
    Responded { ticket: u64, voter: K, result: Result<T, Absence> },
    /// A voter is down, so its pending requests will get no response.
    Down { voter: K },
    /// Checks for late voters.
    Tick,
    /// The whole process has just been paused, so the voters had no chance to respond.
    Paused,
}

/// An effect that the caller must execute for a [`Gather`].
#[derive(Debug, PartialEq)]
pub enum GatherEffect<K, T> {
    /// Send the batch to the voter, and report [`GatherInput::Down`] if that fails.
    Call { ticket: u64, voter: K },
    /// Abandon the voter's stuck thread and start a new one.
    Abandon { voter: K },
    Completed {
        ticket: u64,
        /// The result of each voter, or the reason it is missing.
        results: BTreeMap<K, Result<T, Absence>>,
    },
}

#[derive(Debug)]
struct PendingBatch<K, T> {
    ticket: u64,
    submitted_at: Duration,
    results: BTreeMap<K, Result<T, Absence>>,
    outstanding: BTreeMap<K, Permit>,
}

/// The scatter-gather state machine. `K` identifies a voter and `T` is its result.
#[derive(Debug)]
pub struct Gather<K, T> {
    progress_timeout: Duration,
    config: BreakerConfig,
    seed: u64,
    pending: VecDeque<PendingBatch<K, T>>,
    breakers: BTreeMap<K, CircuitBreaker>,
    /// The time at which each voter last responded, was failed, or got work after being idle.
    last_progress: BTreeMap<K, Duration>,
    /// The number of timeouts of each voter since its last response.
    timeouts: BTreeMap<K, u32>,
    /// The pauses that each voter was excused for since its last response or timeout.
    excused_pauses: BTreeMap<K, u32>,
}

impl<K: Copy + Ord, T> Gather<K, T> {
    /// Creates a machine in which a voter is late after `progress_timeout` without progress.
    /// `config` applies to every breaker.
    pub const fn new(progress_timeout: Duration, config: BreakerConfig, seed: u64) -> Self {
        Self {
            progress_timeout,
            config,
            seed,
            pending: VecDeque::new(),
            breakers: BTreeMap::new(),
            last_progress: BTreeMap::new(),
            timeouts: BTreeMap::new(),
            excused_pauses: BTreeMap::new(),
        }
    }

    pub fn waiting(&self) -> usize {
        self.pending.len()
    }

    /// Returns the earliest time at which a voter can be late, or `None` if all are idle. A
    /// [`GatherInput::Tick`] before then has no effect.
    pub fn next_deadline(&self) -> Option<Duration> {
        let earliest = self.waiting_since().map(|(_, since)| since).min()?;
        Some(earliest + self.progress_timeout)
    }

    /// Returns the voter of each outstanding call, and since when the call has seen no progress.
    fn waiting_since(&self) -> impl Iterator<Item = (K, Duration)> {
        self.pending.iter().flat_map(move |batch| {
            batch.outstanding.keys().map(move |&voter| {
                let progress = self.last_progress.get(&voter).copied().unwrap_or_default();
                (voter, progress.max(batch.submitted_at))
            })
        })
    }

    pub fn breakers(&mut self, now: Duration) -> BTreeMap<K, BreakerMetrics> {
        self.breakers.iter_mut().map(|(&voter, breaker)| (voter, breaker.metrics(now))).collect()
    }

    /// Handles one input, and appends to `out` the effects that the caller must execute. The
    /// machine has no timer, so the caller sends a `Tick` once `next_deadline` has passed.
    pub fn step(
        &mut self,
        now: Duration,
        input: GatherInput<K, T>,
        out: &mut Vec<GatherEffect<K, T>>,
    ) {
        match input {
            GatherInput::Submit { ticket, voters } => self.submit(now, ticket, voters, out),
            GatherInput::Responded { ticket, voter, result } => {
                self.on_response(now, ticket, voter, result)
            }
            GatherInput::Down { voter } => self.fail_pending(now, voter, Absence::Down),
            GatherInput::Tick => self.tick(now, out),
            GatherInput::Paused => self.excuse_pause(now),
        }

        while let Some(done) = self.pending.pop_front_if(|batch| batch.outstanding.is_empty()) {
            out.push(GatherEffect::Completed { ticket: done.ticket, results: done.results });
        }
    }

    fn submit(
        &mut self,
        now: Duration,
        ticket: u64,
        voters: Vec<K>,
        out: &mut Vec<GatherEffect<K, T>>,
    ) {
        let mut pending = PendingBatch {
            ticket,
            submitted_at: now,
            results: BTreeMap::new(),
            outstanding: BTreeMap::new(),
        };

        for voter in voters {
            let is_idle = !self.pending.iter().any(|batch| batch.outstanding.contains_key(&voter));
            if is_idle {
                self.last_progress.insert(voter, now);
            }

            let new_breaker = || CircuitBreaker::new(self.config, self.seed);
            let breaker = self.breakers.entry(voter).or_insert_with(new_breaker);
            if let Some(permit) = breaker.allow(now) {
                pending.outstanding.insert(voter, permit);
                out.push(GatherEffect::Call { ticket, voter });
            } else {
                pending.results.insert(voter, Err(Absence::BreakerOpen));
            }
        }
        self.pending.push_back(pending);
    }

    fn on_response(&mut self, now: Duration, ticket: u64, voter: K, result: Result<T, Absence>) {
        let Some(pending) = self.pending.iter_mut().find(|batch| batch.ticket == ticket) else {
            return;
        };
        let Some(permit) = pending.outstanding.remove(&voter) else {
            // The voter was already declared late or down, so its response is ignored.
            if is_live(Mutant::FormerAnswerCounts) {
                pending.results.insert(voter, result);
            }
            return;
        };
        self.timeouts.remove(&voter);
        self.excused_pauses.remove(&voter);

        let outcome = if result.is_ok() { CallOutcome::Success } else { CallOutcome::Failure };
        // The time that the batch spent behind earlier ones does not make this call slow.
        let previous_progress = self.last_progress.insert(voter, now).unwrap_or_default();
        let since = previous_progress.max(pending.submitted_at);
        if let Some(breaker) = self.breakers.get_mut(&voter) {
            breaker.record(now, permit, outcome, now.saturating_sub(since));
        }
        pending.results.insert(voter, result);
    }

    /// Fails all outstanding calls to a voter.
    fn fail_pending(&mut self, now: Duration, voter: K, reason: Absence) {
        for pending in &mut self.pending {
            if let Some(permit) = pending.outstanding.remove(&voter) {
                pending.results.insert(voter, Err(reason));
                if let Some(breaker) = self.breakers.get_mut(&voter) {
                    breaker.record(now, permit, CallOutcome::Failure, Duration::ZERO);
                }
            }
        }
        self.last_progress.insert(voter, now);
    }

    fn excuse_pause(&mut self, now: Duration) {
        let awaited: BTreeSet<K> = self.waiting_since().map(|(voter, _)| voter).collect();
        for voter in awaited {
            let pauses = self.excused_pauses.entry(voter).or_default();
            if *pauses < MAX_EXCUSED_PAUSES {
                *pauses += 1;
                self.last_progress.insert(voter, now);
            }
        }
    }

    /// Abandons the voters that are late.
    fn tick(&mut self, now: Duration, out: &mut Vec<GatherEffect<K, T>>) {
        if is_live(Mutant::LateVotersWaitedFor) {
            return;
        }

        let mut late: Vec<K> = Vec::new();
        for (voter, since) in self.waiting_since() {
            if now.saturating_sub(since) > self.progress_timeout && !late.contains(&voter) {
                late.push(voter);
            }
        }

        for voter in late {
            self.fail_pending(now, voter, Absence::Late);
            self.excused_pauses.remove(&voter);

            let times = self.timeouts.entry(voter).or_default();
            *times += 1;
            if *times >= MAX_CONSECUTIVE_TIMEOUTS
                && let Some(breaker) = self.breakers.get_mut(&voter)
            {
                breaker.trip(now);
            }
            out.push(GatherEffect::Abandon { voter });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    const TIMEOUT: Duration = Duration::from_millis(80);

    fn gather() -> Gather<u8, u32> {
        Gather::new(TIMEOUT, BreakerConfig::default(), 1)
    }

    fn ms(ms: u64) -> Duration {
        Duration::from_millis(ms)
    }

    fn completed(out: &[GatherEffect<u8, u32>]) -> Vec<u64> {
        out.iter()
            .filter_map(|e| {
                if let GatherEffect::Completed { ticket, .. } = e { Some(*ticket) } else { None }
            })
            .collect()
    }

    #[test]
    fn paused_process_excuses_a_voter_for_a_bounded_time() {
        let mut gather = gather();
        let mut out = Vec::new();
        gather.step(ms(0), GatherInput::Submit { ticket: 1, voters: vec![1] }, &mut out);

        for pause in 1..=u64::from(MAX_EXCUSED_PAUSES) + 1 {
            assert!(completed(&out).is_empty(), "{pause}");
            gather.step(ms(100 * pause), GatherInput::Paused, &mut out);
            gather.step(ms(100 * pause), GatherInput::Tick, &mut out);
        }

        assert_eq!(completed(&out), [1]);
    }

    #[test]
    fn batches_complete_in_submission_order() {
        let (mut g, mut out) = (gather(), Vec::new());
        for ticket in [1, 2] {
            g.step(ms(0), GatherInput::Submit { ticket, voters: vec![1, 2] }, &mut out);
        }
        for (ticket, voter) in [(2, 1), (2, 2), (1, 2), (1, 1)] {
            g.step(ms(1), GatherInput::Responded { ticket, voter, result: Ok(7) }, &mut out);
        }
        assert_eq!(completed(&out), [1, 2]);
    }

    #[test]
    fn stuck_voter_is_abandoned_after_one_timeout() {
        let (mut g, mut out) = (gather(), Vec::new());
        for ticket in 0..8 {
            g.step(ms(0), GatherInput::Submit { ticket, voters: vec![1, 2] }, &mut out);
            g.step(ms(1), GatherInput::Responded { ticket, voter: 1, result: Ok(1) }, &mut out);
        }
        assert_eq!(g.next_deadline(), Some(ms(80)));
        g.step(ms(80), GatherInput::Tick, &mut out);
        assert!(completed(&out).is_empty());
        g.step(ms(82), GatherInput::Tick, &mut out);
        assert_eq!(g.next_deadline(), None);
        assert_eq!(completed(&out), (0..8).collect::<Vec<_>>());
        assert!(out.contains(&GatherEffect::Abandon { voter: 2 }));
        let Some(GatherEffect::Completed { results, .. }) = out.last() else { panic!("no answer") };
        assert_eq!(results[&1], Ok(1));
        assert_eq!(results[&2], Err(Absence::Late));
    }

    #[test]
    fn two_consecutive_timeouts_trip_breaker() {
        let (mut g, mut out) = (gather(), Vec::new());
        // After many successes, the failure rate alone would not open the breaker.
        for ticket in 0..100 {
            g.step(ms(ticket), GatherInput::Submit { ticket, voters: vec![1] }, &mut out);
            g.step(
                ms(ticket),
                GatherInput::Responded { ticket, voter: 1, result: Ok(1) },
                &mut out,
            );
        }
        for ticket in 100..110 {
            g.step(ms(100 * ticket), GatherInput::Submit { ticket, voters: vec![1] }, &mut out);
            g.step(ms(100 * ticket + 90), GatherInput::Tick, &mut out);
        }
        let abandoned = out.iter().filter(|e| matches!(e, GatherEffect::Abandon { .. })).count();
        assert_eq!(abandoned, 2);
        g.step(ms(20_000), GatherInput::Submit { ticket: 110, voters: vec![1] }, &mut out);
        g.step(
            ms(20_001),
            GatherInput::Responded { ticket: 110, voter: 1, result: Ok(3) },
            &mut out,
        );
        let Some(GatherEffect::Completed { results, .. }) = out.last() else { panic!("no answer") };
        assert_eq!(results[&1], Ok(3));
    }

    #[test]
    fn slow_voter_with_progress_is_not_late() {
        let (mut g, mut out) = (gather(), Vec::new());
        for ticket in 0..10 {
            g.step(ms(0), GatherInput::Submit { ticket, voters: vec![1] }, &mut out);
        }
        for ticket in 0..10 {
            let now = ms(40 * (ticket + 1));
            g.step(now, GatherInput::Tick, &mut out);
            g.step(now, GatherInput::Responded { ticket, voter: 1, result: Ok(0) }, &mut out);
        }
        assert!(!out.iter().any(|e| matches!(e, GatherEffect::Abandon { .. })));
        assert_eq!(completed(&out).len(), 10);
    }

    #[test]
    fn failing_voter_is_skipped_until_it_recovers() {
        let (mut g, mut out) = (gather(), Vec::new());
        for ticket in 0..20 {
            g.step(ms(ticket), GatherInput::Submit { ticket, voters: vec![1] }, &mut out);
            g.step(ms(ticket), GatherInput::Down { voter: 1 }, &mut out);
        }
        let open = out.iter().any(|e| {
            matches!(e, GatherEffect::Completed { results, .. }
                if results[&1] == Err(Absence::BreakerOpen))
        });
        assert!(open);
        for ticket in 20..40 {
            let now = ms(2_000 + ticket);
            g.step(now, GatherInput::Submit { ticket, voters: vec![1] }, &mut out);
            g.step(now, GatherInput::Responded { ticket, voter: 1, result: Ok(3) }, &mut out);
        }
        let Some(GatherEffect::Completed { results, .. }) = out.last() else { panic!("no answer") };
        assert_eq!(results[&1], Ok(3));
    }

    proptest! {
        #[test]
        fn every_batch_completes_once_in_order(
            steps in prop::collection::vec((0u8..5, 0u8..3, 0u64..30), 1..300),
        ) {
            let (mut g, mut out) = (gather(), Vec::new());
            let (mut now, mut next) = (0u64, 0u64);
            for (op, voter, step) in steps {
                now += step;
                let input = match op {
                    0 | 1 => {
                        next += 1;
                        GatherInput::Submit { ticket: next - 1, voters: vec![0, 1, 2] }
                    }
                    2 => {
                        let ticket = step % next.max(1);
                        GatherInput::Responded { ticket, voter, result: Ok(1) }
                    }
                    3 => GatherInput::Down { voter },
                    _ => GatherInput::Tick,
                };
                g.step(ms(now), input, &mut out);
            }
            g.step(ms(now + 1_000), GatherInput::Tick, &mut out);
            prop_assert_eq!(completed(&out), (0..next).collect::<Vec<_>>());
            for effect in &out {
                if let GatherEffect::Completed { results, .. } = effect {
                    prop_assert_eq!(results.len(), 3);
                }
            }
        }
    }
}
