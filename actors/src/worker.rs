//! Scoring threads that can be abandoned when they hang.
//!
//! A thread in a busy loop cannot be killed. A [`ScoringThread`] runs jobs from a bounded queue on
//! a dedicated OS thread. When that thread is stuck, it is abandoned and replaced by one with fresh
//! state, and any late result is discarded. The number of live abandoned threads is limited. The
//! caller tracks deadlines and decides when to abandon.

use crate::ports::Clock;
use domain::lock;
use serde::Serialize;
use std::any::Any;
use std::fmt;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering::SeqCst};
use std::sync::mpsc::{Receiver, SyncSender, TrySendError, sync_channel};
use std::sync::{Arc, Mutex};
use std::time::Duration;

/// The number of live abandoned threads per node at which workers get no more replacements. Each
/// can use a full core and holds its stack and scorer, so with this many the node cannot recover by
/// itself.
pub const MAX_ABANDONED_THREADS: usize = 8;

/// Counters of a node's abandoned threads, shared by all its workers.
#[derive(Debug, Default)]
pub struct AbandonedThreads {
    alive: AtomicUsize,
    total: AtomicU64,
    refused: AtomicU64,
}

impl AbandonedThreads {
    pub fn alive(&self) -> usize {
        self.alive.load(SeqCst)
    }

    pub fn total(&self) -> u64 {
        self.total.load(SeqCst)
    }

    /// Returns how often the limit left a worker without a thread.
    pub fn refused(&self) -> u64 {
        self.refused.load(SeqCst)
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum JobOutcome<Resp> {
    Done(Resp),
    /// The job panicked, and the worker continued with fresh state.
    Panicked(String),
}

/// A failed submission, which returns the job to the caller.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SubmitError<Req> {
    #[error("the worker's queue is full")]
    Full(Req),
    /// Too many threads were abandoned, or the scorer could not be created.
    #[error("the worker's thread is stuck or failed to start")]
    Dead(Req),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct WorkerStatus {
    pub name: String,
    /// Whether the worker has a thread.
    pub alive: bool,
    /// The start time of the current job, if any.
    pub busy_since: Option<Duration>,
    /// The number of threads that preceded the current one.
    pub generation: u64,
}

/// The function that runs jobs. It is recreated for every thread and after every panic.
pub type Scorer<Req, Resp> = Box<dyn FnMut(Req) -> Resp + Send>;

pub(crate) type Factory<Req, Resp> = Arc<dyn Fn() -> Scorer<Req, Resp> + Send + Sync>;
pub(crate) type Deliver<Resp> = Arc<dyn Fn(JobOutcome<Resp>) + Send + Sync>;

pub struct WorkerConfig<Req, Resp> {
    pub name: String,
    /// The queue capacity. Further jobs are refused.
    pub capacity: usize,
    pub factory: Factory<Req, Resp>,
    /// Receives outcomes on the worker's thread. It must be fast and must not drop the worker.
    pub deliver: Deliver<Resp>,
    /// The clock for the heartbeat.
    pub clock: Arc<dyn Clock>,
    pub abandoned: Arc<AbandonedThreads>,
}

/// A scoring thread that can be abandoned and replaced.
pub struct ScoringThread<Req, Resp> {
    config: WorkerConfig<Req, Resp>,
    mode: Mode<Req, Resp>,
    generation: u64,
    running: Option<ThreadHandle<Req>>,
}

struct ThreadHandle<Req> {
    jobs: SyncSender<Req>,
    shared: Arc<SharedState>,
}

type InlineScorer<Req, Resp> = Mutex<Option<Scorer<Req, Resp>>>;

enum Mode<Req, Resp> {
    /// Jobs run on a dedicated thread.
    Thread,
    /// Jobs run on the submitting thread. The scorer is `None` until the factory succeeds.
    Inline(InlineScorer<Req, Resp>),
}

/// The state shared by a thread and its owner.
struct SharedState {
    /// The start time of the current job in microseconds plus one, or 0 when idle.
    busy_since: AtomicU64,
    /// Locked while an outcome is delivered, so that none is delivered after abandonment.
    lifecycle: Mutex<Lifecycle>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Lifecycle {
    /// The thread has an owner.
    Attached,
    /// The thread was abandoned. It counts toward the limit if it was busy at the time.
    Abandoned { counted: bool },
    /// The thread has exited or is about to.
    Ended,
}

impl<Req> ThreadHandle<Req> {
    fn has_ended(&self) -> bool {
        *lock(&self.shared.lifecycle) == Lifecycle::Ended
    }
}

impl<Req: Send + 'static, Resp: Send + 'static> ScoringThread<Req, Resp> {
    /// Starts the first thread. If that fails, the worker is down until it is revived.
    pub fn start(config: WorkerConfig<Req, Resp>) -> Self {
        let mut worker = Self { config, mode: Mode::Thread, generation: 0, running: None };
        worker.revive();
        worker
    }

    /// Creates a worker that runs each job during submission, for deterministic simulation. It is
    /// never busy and has no thread to abandon.
    pub fn inline(config: WorkerConfig<Req, Resp>) -> Self {
        let mode = Mode::Inline(Mutex::new(new_scorer(&config.factory)));
        Self { config, mode, generation: 0, running: None }
    }

    fn submit_inline(
        &self,
        scorer: &InlineScorer<Req, Resp>,
        job: Req,
    ) -> Result<(), SubmitError<Req>> {
        let mut scorer = lock(scorer);
        let Some(score) = scorer.as_mut() else { return Err(SubmitError::Dead(job)) };

        let outcome = run(score, job);
        if matches!(outcome, JobOutcome::Panicked(_)) {
            *scorer = new_scorer(&self.config.factory);
        }
        (self.config.deliver)(outcome);
        Ok(())
    }

    fn spawn(&mut self) -> std::io::Result<()> {
        let WorkerConfig { name, capacity, factory, deliver, clock, abandoned } = &self.config;
        let (jobs, queue) = sync_channel((*capacity).max(1));
        let lifecycle = Mutex::new(Lifecycle::Attached);
        let shared = Arc::new(SharedState { busy_since: AtomicU64::new(0), lifecycle });

        let thread = WorkerThread {
            shared: Arc::clone(&shared),
            factory: Arc::clone(factory),
            deliver: Arc::clone(deliver),
            clock: Arc::clone(clock),
            abandoned: Arc::clone(abandoned),
        };

        let builder = std::thread::Builder::new().name(name.clone());
        builder.spawn(move || thread.run(&queue))?;
        self.running = Some(ThreadHandle { jobs, shared });
        Ok(())
    }

    /// Submits a job without waiting for queue space.
    pub fn submit(&self, job: Req) -> Result<(), SubmitError<Req>> {
        if let Mode::Inline(scorer) = &self.mode {
            return self.submit_inline(scorer, job);
        }
        let Some(running) = &self.running else { return Err(SubmitError::Dead(job)) };
        running.jobs.try_send(job).map_err(|refused| match refused {
            TrySendError::Full(job) => SubmitError::Full(job),
            TrySendError::Disconnected(job) => SubmitError::Dead(job),
        })
    }

    /// Returns the start time of the current job on the worker's clock. Lock-free.
    pub fn busy_since(&self) -> Option<Duration> {
        let micros = self.running.as_ref()?.shared.busy_since.load(SeqCst);
        micros.checked_sub(1).map(Duration::from_micros)
    }

    /// Abandons the current thread and starts a new one. The outcomes of its running and queued
    /// jobs are never delivered.
    ///
    /// Returns `false` if too many abandoned threads are alive or the OS cannot spawn a thread. The
    /// worker then stays down until [`revive`](Self::revive) succeeds.
    pub fn abandon(&mut self) -> bool {
        self.detach();
        self.generation += 1;
        self.revive()
    }

    /// Starts a thread if there is none and the limit allows it. Returns whether there is one.
    pub fn revive(&mut self) -> bool {
        if let Mode::Inline(scorer) = &self.mode {
            let mut scorer = lock(scorer);
            if scorer.is_none() {
                *scorer = new_scorer(&self.config.factory);
            }
            return scorer.is_some();
        }

        if self.running.as_ref().is_some_and(ThreadHandle::has_ended) {
            self.running = None;
            self.generation += 1;
        }
        if self.running.is_some() {
            return true;
        }

        if self.config.abandoned.alive() >= MAX_ABANDONED_THREADS {
            self.config.abandoned.refused.fetch_add(1, SeqCst);
            return false;
        }
        self.spawn().is_ok()
    }

    pub fn status(&self) -> WorkerStatus {
        let alive = match &self.mode {
            Mode::Thread => self.running.as_ref().is_some_and(|thread| !thread.has_ended()),
            Mode::Inline(scorer) => lock(scorer).is_some(),
        };
        WorkerStatus {
            name: self.config.name.clone(),
            alive,
            busy_since: self.busy_since(),
            generation: self.generation,
        }
    }
}

impl<Req, Resp> ScoringThread<Req, Resp> {
    /// Gives up the current thread. An idle one exits immediately; a busy one counts as abandoned
    /// until it exits.
    fn detach(&mut self) {
        let Some(ThreadHandle { jobs, shared }) = self.running.take() else { return };
        let mut lifecycle = lock(&shared.lifecycle);
        if *lifecycle == Lifecycle::Attached {
            let counted = shared.busy_since.load(SeqCst) != 0;
            *lifecycle = Lifecycle::Abandoned { counted };
            if counted {
                self.config.abandoned.alive.fetch_add(1, SeqCst);
                self.config.abandoned.total.fetch_add(1, SeqCst);
            }
        }
        drop(lifecycle);
        // Closing the queue makes the thread exit after its current job.
        drop(jobs);
    }
}

impl<Req, Resp> Drop for ScoringThread<Req, Resp> {
    fn drop(&mut self) {
        self.detach();
    }
}

impl<Req, Resp> fmt::Debug for ScoringThread<Req, Resp> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ScoringThread")
            .field("name", &self.config.name)
            .field("generation", &self.generation)
            .finish_non_exhaustive()
    }
}

/// The state owned by the OS thread.
struct WorkerThread<Req, Resp> {
    shared: Arc<SharedState>,
    factory: Factory<Req, Resp>,
    deliver: Deliver<Resp>,
    clock: Arc<dyn Clock>,
    abandoned: Arc<AbandonedThreads>,
}

impl<Req, Resp> WorkerThread<Req, Resp> {
    /// Runs jobs until the queue closes, the thread is abandoned, or no scorer can be created.
    fn run(self, queue: &Receiver<Req>) {
        let mut scorer = new_scorer(&self.factory);
        while let Some(score) = &mut scorer {
            let Ok(job) = queue.recv() else { break };

            let now = self.clock.now().as_micros() as u64;
            let lifecycle = lock(&self.shared.lifecycle);
            if *lifecycle != Lifecycle::Attached {
                break;
            }
            // Set under the lock, so that a detaching owner sees whether the thread is busy.
            self.shared.busy_since.store(now + 1, SeqCst);
            drop(lifecycle);

            let outcome = run(score, job);
            self.shared.busy_since.store(0, SeqCst);
            let panicked = matches!(outcome, JobOutcome::Panicked(_));

            let lifecycle = lock(&self.shared.lifecycle);
            if *lifecycle != Lifecycle::Attached {
                break;
            }
            (self.deliver)(outcome);
            drop(lifecycle);

            if panicked {
                scorer = new_scorer(&self.factory);
            }
        }
    }
}

/// Runs a job and catches any panic.
fn run<Req, Resp>(score: &mut Scorer<Req, Resp>, job: Req) -> JobOutcome<Resp> {
    match catch_unwind(AssertUnwindSafe(|| score(job))) {
        Ok(response) => JobOutcome::Done(response),
        Err(panic) => JobOutcome::Panicked(panic_message(panic.as_ref())),
    }
}

/// Creates a scorer, or returns `None` if the factory panics.
fn new_scorer<Req, Resp>(factory: &Factory<Req, Resp>) -> Option<Scorer<Req, Resp>> {
    catch_unwind(AssertUnwindSafe(|| factory())).ok()
}

impl<Req, Resp> Drop for WorkerThread<Req, Resp> {
    fn drop(&mut self) {
        let mut lifecycle = lock(&self.shared.lifecycle);
        if *lifecycle == (Lifecycle::Abandoned { counted: true }) {
            self.abandoned.alive.fetch_sub(1, SeqCst);
        }
        *lifecycle = Lifecycle::Ended;
    }
}

pub(crate) fn panic_message(panic: &(dyn Any + Send)) -> String {
    if let Some(text) = panic.downcast_ref::<&str>() {
        (*text).to_owned()
    } else if let Some(text) = panic.downcast_ref::<String>() {
        text.clone()
    } else {
        "panicked without a message".to_owned()
    }
}
