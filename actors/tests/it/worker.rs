//! Tests of scoring threads: job order, panics, abandonment and its limit.

use crate::common::{MS, clock};
use actors::worker::{
    AbandonedThreads, JobOutcome, MAX_ABANDONED_THREADS, ScoringThread, SubmitError, WorkerConfig,
};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::SeqCst};
use std::sync::mpsc::{Receiver, channel};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

const HANG_TIMEOUT: Duration = Duration::from_secs(60);

enum Job {
    Add(u64),
    Panic,
    Spin(Arc<AtomicBool>),
}

struct Harness {
    worker: ScoringThread<Job, u64>,
    outcomes: Receiver<JobOutcome<u64>>,
    abandoned: Arc<AbandonedThreads>,
    scorers_created: Arc<AtomicU64>,
}

/// Creates a worker whose state is the running sum of its jobs.
fn new_harness(capacity: usize, abandoned: &Arc<AbandonedThreads>) -> Harness {
    new_harness_with(ScoringThread::start, capacity, abandoned)
}

fn new_harness_with(
    start: fn(WorkerConfig<Job, u64>) -> ScoringThread<Job, u64>,
    capacity: usize,
    abandoned: &Arc<AbandonedThreads>,
) -> Harness {
    let (send, outcomes) = channel();
    let send = Mutex::new(send);
    let scorers_created = Arc::new(AtomicU64::new(0));
    let count = Arc::clone(&scorers_created);
    let worker = start(WorkerConfig {
        name: "adder".into(),
        capacity,
        factory: Arc::new(move || {
            count.fetch_add(1, SeqCst);
            let mut sum = 0;
            Box::new(move |job| {
                match job {
                    Job::Add(n) => sum += n,
                    Job::Panic => panic!("bad job"),
                    Job::Spin(stop) => {
                        while !stop.load(SeqCst) {
                            std::hint::spin_loop();
                        }
                        sum = 666;
                    }
                }
                sum
            })
        }),
        deliver: Arc::new(move |outcome| drop(send.lock().unwrap().send(outcome))),
        clock: clock(),
        abandoned: Arc::clone(abandoned),
    });
    Harness { worker, outcomes, abandoned: Arc::clone(abandoned), scorers_created }
}

impl Harness {
    fn next(&self) -> JobOutcome<u64> {
        self.outcomes.recv_timeout(HANG_TIMEOUT).expect("an outcome")
    }

    fn submit(&self, job: Job) {
        assert!(self.worker.submit(job).is_ok());
    }

    fn spin(&self, stop: &Arc<AtomicBool>) {
        self.submit(Job::Spin(Arc::clone(stop)));
        wait_until(|| self.worker.busy_since().is_some());
    }
}

fn wait_until(mut condition: impl FnMut() -> bool) {
    let started = Instant::now();
    while !condition() {
        assert!(started.elapsed() < HANG_TIMEOUT);
        std::thread::sleep(MS);
    }
}

#[test]
fn jobs_run_in_order_and_panic_resets_state() {
    let harness = new_harness(8, &Arc::default());
    for n in 1..=3 {
        harness.submit(Job::Add(n));
    }
    harness.submit(Job::Panic);
    harness.submit(Job::Add(5));
    let got: Vec<_> = (0..5).map(|_| harness.next()).collect();
    let panicked = JobOutcome::Panicked("bad job".into());
    let done = JobOutcome::Done;
    assert_eq!(got, [done(1), done(3), done(6), panicked, done(5)]);
    assert_eq!(harness.scorers_created.load(SeqCst), 2);
    assert_eq!(harness.worker.status().generation, 0);
}

#[test]
fn full_queue_refuses_jobs() {
    let harness = new_harness(2, &Arc::default());
    let stop = Arc::new(AtomicBool::new(false));
    harness.spin(&stop);
    harness.submit(Job::Add(1));
    harness.submit(Job::Add(1));
    assert!(matches!(harness.worker.submit(Job::Add(1)), Err(SubmitError::Full(Job::Add(1)))));
    stop.store(true, SeqCst);
    assert_eq!(harness.next(), JobOutcome::Done(666));
    assert_eq!(harness.next(), JobOutcome::Done(667));
}

#[test]
fn abandoned_thread_result_is_discarded() {
    let mut harness = new_harness(4, &Arc::default());
    let stop = Arc::new(AtomicBool::new(false));
    harness.spin(&stop);
    harness.submit(Job::Add(1_000));
    assert!(harness.worker.abandon());
    harness.submit(Job::Add(7));
    assert_eq!(harness.next(), JobOutcome::Done(7));
    assert_eq!((harness.abandoned.alive(), harness.abandoned.total()), (1, 1));
    assert_eq!(harness.worker.status().generation, 1);
    stop.store(true, SeqCst);
    wait_until(|| harness.abandoned.alive() == 0);
    harness.submit(Job::Add(1));
    assert_eq!(harness.next(), JobOutcome::Done(8), "neither 666 nor the job that was queued");
    assert!(harness.outcomes.try_recv().is_err());
}

#[test]
fn worker_stays_down_at_abandoned_thread_limit() {
    let abandoned = Arc::default();
    let mut harness = new_harness(1, &abandoned);
    let stops: Vec<_> = (0..MAX_ABANDONED_THREADS)
        .map(|i| {
            let stop = Arc::new(AtomicBool::new(false));
            harness.spin(&stop);
            assert_eq!(harness.worker.abandon(), i + 1 < MAX_ABANDONED_THREADS);
            stop
        })
        .collect();
    assert!(matches!(harness.worker.submit(Job::Add(1)), Err(SubmitError::Dead(Job::Add(1)))));
    assert_eq!((abandoned.alive(), abandoned.refused()), (MAX_ABANDONED_THREADS, 1));
    assert!(!harness.worker.status().alive && !harness.worker.revive());
    stops[0].store(true, SeqCst);
    wait_until(|| harness.worker.revive());
    harness.submit(Job::Add(3));
    assert_eq!(harness.next(), JobOutcome::Done(3));
    stops.iter().for_each(|s| s.store(true, SeqCst));
    wait_until(|| abandoned.alive() == 0);
}

#[test]
fn dropped_worker_counts_as_abandoned_only_if_busy() {
    let abandoned = Arc::default();
    let idle = new_harness(1, &abandoned);
    idle.submit(Job::Add(1));
    assert_eq!(idle.next(), JobOutcome::Done(1));
    wait_until(|| idle.worker.busy_since().is_none());
    drop(idle.worker);
    assert_eq!(abandoned.total(), 0);
    let busy = new_harness(1, &abandoned);
    let stop = Arc::new(AtomicBool::new(false));
    busy.spin(&stop);
    drop(busy.worker);
    assert_eq!(abandoned.alive(), 1);
    stop.store(true, SeqCst);
    wait_until(|| abandoned.alive() == 0);
    assert!(busy.outcomes.recv_timeout(20 * MS).is_err(), "nothing is delivered after the drop");
}

#[test]
fn worker_can_be_revived_after_factory_panic() {
    let broken = Arc::new(AtomicBool::new(true));
    let (flag, (send, outcomes)) = (Arc::clone(&broken), channel());
    let send = Mutex::new(send);
    let mut worker: ScoringThread<u64, u64> = ScoringThread::start(WorkerConfig {
        name: "broken".into(),
        capacity: 1,
        factory: Arc::new(move || {
            assert!(!flag.load(SeqCst), "no model");
            Box::new(|n| n)
        }),
        deliver: Arc::new(move |outcome| drop(send.lock().unwrap().send(outcome))),
        clock: clock(),
        abandoned: Arc::default(),
    });
    wait_until(|| !worker.status().alive);
    wait_until(|| matches!(worker.submit(1), Err(SubmitError::Dead(1))));
    broken.store(false, SeqCst);
    assert!(worker.revive());
    worker.submit(2).unwrap();
    assert_eq!(outcomes.recv_timeout(HANG_TIMEOUT), Ok(JobOutcome::Done(2)));
}

#[test]
fn inline_worker_runs_jobs_on_submit_and_resets_on_panic() {
    let mut harness = new_harness_with(ScoringThread::inline, 1, &Arc::default());
    for job in [Job::Add(1), Job::Add(2), Job::Panic, Job::Add(5)] {
        harness.submit(job);
    }
    let got: Vec<_> = harness.outcomes.try_iter().collect();
    let panicked = JobOutcome::Panicked("bad job".into());
    let done = JobOutcome::Done;
    assert_eq!(got, [done(1), done(3), panicked, done(5)]);
    assert!(
        harness.worker.status().alive
            && harness.worker.busy_since().is_none()
            && harness.worker.revive()
    );
}
