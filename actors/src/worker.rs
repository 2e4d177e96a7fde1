//! Scoring threads that can be abandoned when they hang.
//!
//! A thread in a busy loop cannot be killed. A [`ScoringThread`] runs jobs from a bounded queue on
//! a dedicated OS thread. When that thread is stuck, it is abandoned and replaced by one with fresh
//! state, and any late result is discarded. The number of live abandoned threads is limited. The
//! caller tracks deadlines and decides when to abandon.

use crate::ports::Clock;
use serde::Serialize;
use std::any::Any;
use std::fmt;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering::SeqCst};
use std::sync::mpsc::{Receiver, SyncSender, TrySendError, sync_channel};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

/// The number of live abandoned threads per node at which workers get no more replacements. Each
/// can use a full core and holds its stack and scorer, so with this many the node cannot recover by
/// itself.
pub const ABANDONED_THREADS: usize = 8;

/// Counters of a node's abandoned threads, shared by all its workers.
#[derive(Debug, Default)]
pub struct Abandoned {
    alive: AtomicUsize,
    ever: AtomicU64,
    refused: AtomicU64,
}

impl Abandoned {
    /// Returns the number of abandoned threads that are still running.
    pub fn alive(&self) -> usize {
        self.alive.load(SeqCst)
    }

    /// Returns the total number of threads abandoned.
    pub fn ever(&self) -> u64 {
        self.ever.load(SeqCst)
    }

    /// Returns how often the limit left a worker without a thread.
    pub fn refused(&self) -> u64 {
        self.refused.load(SeqCst)
    }
}

/// The outcome of a job.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome<Resp> {
    Done(Resp),
    /// The job panicked, and the worker continued with fresh state.
    Panicked(String),
}

/// A failed submission, which returns the job to the caller.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Refused<Req> {
    #[error("the worker's queue is full")]
    Full(Req),
    /// The worker has no thread, because too many were abandoned or its scorer could not be
    /// created.
    #[error("the worker has no thread")]
    Dead(Req),
}

/// The status of a worker.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct WorkerView {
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

type Factory<Req, Resp> = Arc<dyn Fn() -> Scorer<Req, Resp> + Send + Sync>;
type Deliver<Resp> = Arc<dyn Fn(Outcome<Resp>) + Send + Sync>;

/// The configuration of a [`ScoringThread`].
pub struct Settings<Req, Resp> {
    /// The name of the OS thread.
    pub name: String,
    /// The queue capacity. Further jobs are refused.
    pub capacity: usize,
    /// Creates the scorer.
    pub factory: Factory<Req, Resp>,
    /// Receives outcomes on the worker's thread. It must be fast and must not drop the worker.
    pub deliver: Deliver<Resp>,
    /// The clock for the heartbeat.
    pub clock: Arc<dyn Clock>,
    pub abandoned: Arc<Abandoned>,
}

/// A scoring thread that can be abandoned and replaced.
pub struct ScoringThread<Req, Resp> {
    settings: Settings<Req, Resp>,
    mode: Mode<Req, Resp>,
    generation: u64,
    running: Option<Running<Req>>,
}

struct Running<Req> {
    jobs: SyncSender<Req>,
    shared: Arc<Shared>,
}

type InlineScorer<Req, Resp> = Mutex<Option<Scorer<Req, Resp>>>;

/// The execution mode of a worker.
enum Mode<Req, Resp> {
    /// Jobs run on a dedicated thread.
    Thread,
    /// Jobs run on the submitting thread. The scorer is `None` until the factory succeeds.
    Inline(InlineScorer<Req, Resp>),
}

/// The state shared by a thread and its owner.
struct Shared {
    /// The start time of the current job in microseconds plus one, or 0 when idle.
    busy_since: AtomicU64,
    /// Locked while an outcome is delivered, so that none is delivered after abandonment.
    life: Mutex<Life>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Life {
    /// The thread has an owner.
    Attached,
    /// The thread was abandoned. It counts toward the limit if it was busy at the time.
    Abandoned { counted: bool },
    /// The thread has exited or is about to.
    Ended,
}

impl Shared {
    fn life(&self) -> std::sync::MutexGuard<'_, Life> {
        self.life.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl<Req: Send + 'static, Resp: Send + 'static> ScoringThread<Req, Resp> {
    /// Starts the first thread. If that fails, the worker is down until [`revive`](Self::revive)
    /// succeeds.
    pub fn start(settings: Settings<Req, Resp>) -> Self {
        let mut worker = Self { settings, mode: Mode::Thread, generation: 0, running: None };
        worker.revive();
        worker
    }

    /// Creates a worker that runs each job during submission, for deterministic simulation. It is
    /// never busy and has no thread to abandon.
    pub fn inline(settings: Settings<Req, Resp>) -> Self {
        let mode = Mode::Inline(Mutex::new(fresh(&settings.factory)));
        Self { settings, mode, generation: 0, running: None }
    }

    fn submit_inline(
        &self,
        scorer: &InlineScorer<Req, Resp>,
        job: Req,
    ) -> Result<(), Refused<Req>> {
        let mut scorer = scorer.lock().unwrap_or_else(PoisonError::into_inner);
        let Some(score) = scorer.as_mut() else { return Err(Refused::Dead(job)) };
        let outcome = run(score, job);
        if matches!(outcome, Outcome::Panicked(_)) {
            *scorer = fresh(&self.settings.factory);
        }
        (self.settings.deliver)(outcome);
        Ok(())
    }

    fn spawn(&mut self) -> std::io::Result<()> {
        let Settings { name, capacity, factory, deliver, clock, abandoned } = &self.settings;
        let (jobs, queue) = sync_channel((*capacity).max(1));
        let life = Mutex::new(Life::Attached);
        let shared = Arc::new(Shared { busy_since: AtomicU64::new(0), life });
        let thread = Thread {
            shared: Arc::clone(&shared),
            factory: Arc::clone(factory),
            deliver: Arc::clone(deliver),
            clock: Arc::clone(clock),
            abandoned: Arc::clone(abandoned),
        };
        let builder = std::thread::Builder::new().name(name.clone());
        builder.spawn(move || thread.run(&queue))?;
        self.running = Some(Running { jobs, shared });
        Ok(())
    }

    /// Submits a job without waiting for queue space.
    pub fn submit(&self, job: Req) -> Result<(), Refused<Req>> {
        if let Mode::Inline(scorer) = &self.mode {
            return self.submit_inline(scorer, job);
        }
        let Some(running) = &self.running else { return Err(Refused::Dead(job)) };
        running.jobs.try_send(job).map_err(|refused| match refused {
            TrySendError::Full(job) => Refused::Full(job),
            TrySendError::Disconnected(job) => Refused::Dead(job),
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
        self.leave();
        self.generation += 1;
        self.revive()
    }

    /// Starts a thread if there is none and the limit allows it. Returns whether the worker has a
    /// thread.
    pub fn revive(&mut self) -> bool {
        if let Mode::Inline(scorer) = &self.mode {
            let mut scorer = scorer.lock().unwrap_or_else(PoisonError::into_inner);
            if scorer.is_none() {
                *scorer = fresh(&self.settings.factory);
            }
            return scorer.is_some();
        }
        if self.running.as_ref().is_some_and(|r| *r.shared.life() == Life::Ended) {
            self.running = None;
            self.generation += 1;
        }
        if self.running.is_some() {
            return true;
        }
        if self.settings.abandoned.alive() >= ABANDONED_THREADS {
            self.settings.abandoned.refused.fetch_add(1, SeqCst);
            return false;
        }
        self.spawn().is_ok()
    }

    pub fn view(&self) -> WorkerView {
        let alive = match &self.mode {
            Mode::Thread => self.running.as_ref().is_some_and(|r| *r.shared.life() != Life::Ended),
            Mode::Inline(scorer) => scorer.lock().unwrap_or_else(PoisonError::into_inner).is_some(),
        };
        WorkerView {
            name: self.settings.name.clone(),
            alive,
            busy_since: self.busy_since(),
            generation: self.generation,
        }
    }
}

impl<Req, Resp> ScoringThread<Req, Resp> {
    /// Detaches the thread. An idle thread exits immediately; a busy one counts as abandoned until
    /// it exits.
    fn leave(&mut self) {
        let Some(Running { jobs, shared }) = self.running.take() else { return };
        let mut life = shared.life();
        if *life == Life::Attached {
            let counted = shared.busy_since.load(SeqCst) != 0;
            *life = Life::Abandoned { counted };
            if counted {
                self.settings.abandoned.alive.fetch_add(1, SeqCst);
                self.settings.abandoned.ever.fetch_add(1, SeqCst);
            }
        }
        drop(life);
        // Closing the queue makes the thread exit after its current job.
        drop(jobs);
    }
}

impl<Req, Resp> Drop for ScoringThread<Req, Resp> {
    fn drop(&mut self) {
        self.leave();
    }
}

impl<Req, Resp> fmt::Debug for ScoringThread<Req, Resp> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ScoringThread")
            .field("name", &self.settings.name)
            .field("generation", &self.generation)
            .finish_non_exhaustive()
    }
}

/// The state owned by the OS thread.
struct Thread<Req, Resp> {
    shared: Arc<Shared>,
    factory: Factory<Req, Resp>,
    deliver: Deliver<Resp>,
    clock: Arc<dyn Clock>,
    abandoned: Arc<Abandoned>,
}

impl<Req, Resp> Thread<Req, Resp> {
    fn run(self, queue: &Receiver<Req>) {
        let mut scorer = fresh(&self.factory);
        while let Some(score) = &mut scorer {
            let Ok(job) = queue.recv() else { break };
            let now = self.clock.now().as_micros() as u64;
            let life = self.shared.life();
            if *life != Life::Attached {
                break;
            }
            // Set under the lock, so that a detaching owner sees whether the thread is busy.
            self.shared.busy_since.store(now + 1, SeqCst);
            drop(life);
            let outcome = run(score, job);
            self.shared.busy_since.store(0, SeqCst);
            let panicked = matches!(outcome, Outcome::Panicked(_));
            let life = self.shared.life();
            if *life != Life::Attached {
                break;
            }
            (self.deliver)(outcome);
            drop(life);
            if panicked {
                scorer = fresh(&self.factory);
            }
        }
    }
}

/// Runs a job and catches any panic.
fn run<Req, Resp>(score: &mut Scorer<Req, Resp>, job: Req) -> Outcome<Resp> {
    match catch_unwind(AssertUnwindSafe(|| score(job))) {
        Ok(answer) => Outcome::Done(answer),
        Err(panic) => Outcome::Panicked(panic_text(panic.as_ref())),
    }
}

/// Creates a scorer, or returns `None` if the factory panics.
fn fresh<Req, Resp>(factory: &Factory<Req, Resp>) -> Option<Scorer<Req, Resp>> {
    catch_unwind(AssertUnwindSafe(|| factory())).ok()
}

impl<Req, Resp> Drop for Thread<Req, Resp> {
    fn drop(&mut self) {
        let mut life = self.shared.life();
        if *life == (Life::Abandoned { counted: true }) {
            self.abandoned.alive.fetch_sub(1, SeqCst);
        }
        *life = Life::Ended;
    }
}

/// Extracts the message from a panic payload.
pub(crate) fn panic_text(panic: &(dyn Any + Send)) -> String {
    let text = panic.downcast_ref::<&str>().map(|s| (*s).to_owned());
    let text = text.or_else(|| panic.downcast_ref::<String>().cloned());
    text.unwrap_or_else(|| "panicked without a text".to_owned())
}
