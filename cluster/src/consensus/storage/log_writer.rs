//! The Raft log writer. It batches pending writes into one journal frame, so that a single fsync
//! covers them all (group commit). One journal area is flushed to the database while the other is
//! written.

use super::folding::Folding;
use super::frame;
use super::log_disk::{LogDisk, Write};
use super::log_store::Memory;
use super::{Closed, Fatal, broken};
use crate::consensus::limits::WRITES_WAITING;
use crate::consensus::runtime::Runtime;
use crate::consensus::types::{StorageError, Types};
use openraft::AsyncRuntime;
use openraft::storage::LogFlushed;
use rand::Rng;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::Duration;
use store::journal::Journal;
use tokio::sync::{mpsc, oneshot};
use tokio::time::sleep;

/// The party to notify once a write is durable.
pub(super) enum Tell {
    /// No listener, so the write can wait for another write's fsync.
    Nobody,
    /// Only the watchers of [`DurableLogId`](super::durable::DurableLogId), which every append
    /// updates.
    Watchers,
    /// openraft's callback for an append.
    Raft(LogFlushed<Types>),
    /// A waiting caller.
    Caller(oneshot::Sender<Result<(), StorageError>>),
}

pub(super) struct Job {
    write: Write,
    tell: Tell,
}

/// The execution context of the writer.
#[derive(Clone, Debug)]
pub(super) enum Place {
    /// A dedicated thread.
    Thread,
    /// A tokio task, for simulations. Each write takes a random time up to `latency`.
    Task { slowest: Slowest },
}

/// The maximum write latency of a simulated disk, adjustable at run time.
#[derive(Clone, Debug, Default)]
pub struct Slowest(Arc<AtomicU64>);

impl Slowest {
    /// Sets the maximum latency.
    pub fn set(&self, time: Duration) {
        self.0.store(time.as_micros() as u64, Ordering::Relaxed);
    }

    /// Sleeps for a random time up to the maximum.
    pub(crate) async fn wait(&self) {
        let most = Duration::from_micros(self.0.load(Ordering::Relaxed));
        if !most.is_zero() {
            sleep(most.mul_f64(Runtime::thread_rng().r#gen())).await;
        }
    }
}

impl From<Duration> for Slowest {
    fn from(time: Duration) -> Self {
        let slowest = Self::default();
        slowest.set(time);
        slowest
    }
}

/// A handle that queues log writes in call order.
pub(super) struct Writer(mpsc::Sender<Job>);

/// The state of the writer thread or task.
struct Commits {
    journal: Journal,
    /// The writes in the current journal area.
    area: Vec<Write>,
    folding: Folding,
    memory: Arc<Mutex<Memory>>,
    fatal: Fatal,
    /// The latest write that is waiting for another write's fsync.
    lazy: Option<Write>,
}

impl Writer {
    pub fn new(
        disk: Arc<LogDisk>,
        journal: Journal,
        memory: Arc<Mutex<Memory>>,
        place: Place,
        fatal: Fatal,
    ) -> Self {
        let on_thread = matches!(place, Place::Thread);
        let folding = Folding::new(disk, Arc::clone(&memory), on_thread);
        let mut commits = Commits { journal, area: Vec::new(), folding, memory, fatal, lazy: None };
        let (jobs, mut queue) = mpsc::channel::<Job>(WRITES_WAITING);
        match place {
            Place::Thread => {
                thread::spawn(move || {
                    while let Some(first) = queue.blocking_recv() {
                        commits.commit(with_all_that_waits(first, &mut queue));
                    }
                });
            }
            Place::Task { slowest } => {
                tokio::spawn(async move {
                    while let Some(first) = queue.recv().await {
                        let all = with_all_that_waits(first, &mut queue);
                        slowest.wait().await;
                        commits.commit(all);
                    }
                });
            }
        }
        Self(jobs)
    }

    /// Queues a write without waiting for it to become durable.
    pub async fn send(&self, write: Write, tell: Tell) -> Result<(), StorageError> {
        self.0.send(Job { write, tell }).await.map_err(|_| broken(&Closed))
    }

    /// Queues a write and waits until it is durable.
    pub async fn wait(&self, write: Write) -> Result<(), StorageError> {
        let (tell, told) = oneshot::channel();
        self.send(write, Tell::Caller(tell)).await?;
        told.await.unwrap_or_else(|_| Err(broken(&Closed)))
    }
}

fn with_all_that_waits(first: Job, queue: &mut mpsc::Receiver<Job>) -> Vec<Job> {
    let mut all = vec![first];
    while let Ok(next) = queue.try_recv() {
        all.push(next);
    }
    all
}

impl Commits {
    fn memory(&self) -> MutexGuard<'_, Memory> {
        // No holder of this lock can leave the state half updated.
        self.memory.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn commit(&mut self, jobs: Vec<Job>) {
        let (mut writes, tells): (Vec<Write>, Vec<Tell>) =
            jobs.into_iter().map(|j| (j.write, j.tell)).unzip();
        if tells.iter().all(|tell| matches!(tell, Tell::Nobody)) {
            self.lazy = writes.pop().or(self.lazy.take());
            return;
        }
        if let Some(lazy) = self.lazy.take() {
            writes.insert(0, lazy);
        }
        let appended = writes.iter().rev().find_map(|write| match write {
            Write::Append(entries) => entries.last().map(|(id, _)| *id),
            _ => None,
        });
        let told = self.store(writes).map_err(|e| {
            self.memory().fail();
            (self.fatal.tell(&e), e.to_string())
        });
        if told.is_ok() {
            self.memory().stored(appended);
        }
        for tell in tells {
            match tell {
                Tell::Nobody | Tell::Watchers => {}
                Tell::Raft(flushed) => {
                    let io = told.as_ref().map_err(|(_, e)| std::io::Error::other(e.clone()));
                    flushed.log_io_completed(io.copied());
                }
                Tell::Caller(tell) => {
                    // The caller may have given up.
                    let _ = tell.send(told.as_ref().copied().map_err(|(e, _)| e.clone()));
                }
            }
        }
    }

    /// Writes a batch durably.
    fn store(&mut self, mut writes: Vec<Write>) -> store::Result<()> {
        if self.memory().failed() {
            return Err(store::Error::Fatal(Box::new(redb::Error::PreviousIo)));
        }
        let frame = frame::pack(&writes)?;
        if self.journal.append(&frame)? {
            self.area.append(&mut writes);
            return Ok(());
        }
        self.turn()?;
        let fits = self.journal.append(&frame)?;
        self.area.append(&mut writes);
        if !fits {
            // The frame exceeds a journal area, so flush it straight to the database.
            self.turn()?;
            self.folding.wait()?;
        }
        Ok(())
    }

    /// Switches to the other area once its flush is complete, and starts flushing the current one.
    fn turn(&mut self) -> store::Result<()> {
        self.folding.wait()?;
        let next = self.journal.generation() + 1;
        self.folding.start(std::mem::take(&mut self.area), next)?;
        self.journal.begin(next);
        Ok(())
    }
}
