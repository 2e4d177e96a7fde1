//! The Raft log writer. It batches pending writes into one journal frame, so that a single fsync
//! covers them all (group commit). One journal area is flushed to the database while the other is
//! written.

use super::flusher::Flusher;
use super::frame;
use super::log_disk::{LogDisk, LogWrite};
use super::log_store::LogCache;
use super::{Closed, FatalHandler, storage_error};
use crate::consensus::limits::MAX_QUEUED_WRITES;
use crate::consensus::runtime::Runtime;
use crate::consensus::types::Types;
use domain::lock;
use openraft::AsyncRuntime;
use openraft::storage::IOFlushed;
use rand::RngExt as _;
use std::io;
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::Duration;
use store::journal::Journal;
use tokio::sync::{mpsc, oneshot};
use tokio::time::sleep;

/// The party to notify once a write is durable.
pub(super) enum FlushListener {
    /// No listener, so the write can wait for another write's fsync.
    Deferred,
    /// openraft's callback for an append.
    Raft(IOFlushed<Types>),
    /// A waiting caller.
    Caller(oneshot::Sender<io::Result<()>>),
}

impl FlushListener {
    fn notify(self, result: io::Result<()>) {
        match self {
            Self::Deferred => {}
            Self::Raft(flushed) => flushed.io_completed(result),
            Self::Caller(caller) => {
                // The caller may have given up.
                let _ = caller.send(result);
            }
        }
    }
}

pub(super) struct Job {
    write: LogWrite,
    listener: FlushListener,
}

/// The execution context of the writer.
#[derive(Clone, Debug)]
pub(super) enum WriterMode {
    /// A dedicated thread.
    Thread,
    /// A tokio task, for simulations. Each write takes a random time up to `latency`.
    Task { latency: SimulatedLatency },
}

/// The maximum write latency of a simulated disk.
#[derive(Clone, Debug, Default, derive_more::From)]
pub enum SimulatedLatency {
    /// The current one of the platform's disk.
    #[default]
    OfPlatform,
    #[from]
    Fixed(Duration),
}

impl SimulatedLatency {
    /// Sleeps for a random time up to the maximum.
    pub(crate) async fn wait(&self) {
        let max = match self {
            Self::OfPlatform => platform::simulation::current()
                .map_or(Duration::ZERO, |simulation| simulation.sync_latency()),
            Self::Fixed(max) => *max,
        };
        if !max.is_zero() {
            sleep(max.mul_f64(Runtime::thread_rng().random())).await;
        }
    }
}

/// A handle that queues log writes in call order.
pub(super) struct LogWriter(mpsc::Sender<Job>);

/// The state of the writer thread or task.
struct Committer {
    journal: Journal,
    /// The writes in the current journal area.
    area: Vec<LogWrite>,
    flusher: Flusher,
    memory: Arc<Mutex<LogCache>>,
    fatal: FatalHandler,
    /// The latest write that is waiting for another write's fsync.
    deferred: Option<LogWrite>,
}

impl LogWriter {
    pub fn new(
        disk: Arc<LogDisk>,
        journal: Journal,
        memory: Arc<Mutex<LogCache>>,
        mode: WriterMode,
        fatal: FatalHandler,
    ) -> Self {
        let on_thread = matches!(mode, WriterMode::Thread);
        let flusher = Flusher::new(disk, Arc::clone(&memory), on_thread);
        let mut committer =
            Committer { journal, area: Vec::new(), flusher, memory, fatal, deferred: None };

        let (jobs, mut queue) = mpsc::channel::<Job>(MAX_QUEUED_WRITES);
        match mode {
            WriterMode::Thread => {
                thread::spawn(move || {
                    while let Some(first) = queue.blocking_recv() {
                        committer.commit(drain_queue(first, &mut queue));
                    }
                });
            }
            WriterMode::Task { latency } => {
                platform::task::spawn(async move {
                    while let Some(first) = queue.recv().await {
                        let batch = drain_queue(first, &mut queue);
                        latency.wait().await;
                        committer.commit(batch);
                    }
                });
            }
        }
        Self(jobs)
    }

    /// Queues a write without waiting for it to become durable.
    pub async fn send(&self, write: LogWrite, listener: FlushListener) -> io::Result<()> {
        self.0.send(Job { write, listener }).await.map_err(|_| storage_error(&Closed))
    }

    /// Queues a write and waits until it is durable.
    pub async fn write_sync(&self, write: LogWrite) -> io::Result<()> {
        let (done_tx, done_rx) = oneshot::channel();
        self.send(write, FlushListener::Caller(done_tx)).await?;
        done_rx.await.unwrap_or_else(|_| Err(storage_error(&Closed)))
    }
}

fn drain_queue(first: Job, queue: &mut mpsc::Receiver<Job>) -> Vec<Job> {
    std::iter::once(first).chain(std::iter::from_fn(|| queue.try_recv().ok())).collect()
}

impl Committer {
    /// Makes the jobs' writes durable together, and notifies their listeners.
    fn commit(&mut self, jobs: Vec<Job>) {
        let (mut writes, listeners): (Vec<LogWrite>, Vec<FlushListener>) =
            jobs.into_iter().map(|job| (job.write, job.listener)).unzip();

        // Only commit positions are deferred, and each replaces the previous one.
        if listeners.iter().all(|listener| matches!(listener, FlushListener::Deferred)) {
            self.deferred = writes.pop().or(self.deferred.take());
            return;
        }
        if let Some(deferred) = self.deferred.take() {
            writes.insert(0, deferred);
        }

        let last_appended = writes.iter().rev().find_map(|write| match write {
            LogWrite::Append(entries) => entries.last().map(|(id, _)| *id),
            _ => None,
        });
        let result = match self.store(writes) {
            Ok(()) => {
                lock(&self.memory).mark_durable(last_appended);
                Ok(())
            }
            Err(error) => {
                lock(&self.memory).fail();
                Err(self.fatal.abort(&error))
            }
        };

        for listener in listeners {
            listener.notify(result.as_ref().copied().map_err(storage_error));
        }
    }

    /// Appends the writes to the journal as one frame, switching areas if the current one is full.
    fn store(&mut self, mut writes: Vec<LogWrite>) -> store::Result<()> {
        if lock(&self.memory).has_failed() {
            return Err(store::Error::Fatal(Box::new(redb::Error::PreviousIo)));
        }

        // `append` returns whether the frame fitted into the current area.
        let frame = frame::pack(&writes)?;
        if self.journal.append(&frame)? {
            self.area.append(&mut writes);
            return Ok(());
        }

        self.switch_area()?;
        let fits = self.journal.append(&frame)?;
        self.area.append(&mut writes);
        if !fits {
            // The frame exceeds a journal area, so flush it straight to the database.
            self.switch_area()?;
            self.flusher.wait()?;
        }
        Ok(())
    }

    /// Switches to the other area once its flush is complete, and starts flushing the current one.
    fn switch_area(&mut self) -> store::Result<()> {
        self.flusher.wait()?;
        let next = self.journal.generation() + 1;
        self.flusher.start(std::mem::take(&mut self.area), next)?;
        self.journal.start_generation(next);
        Ok(())
    }
}
