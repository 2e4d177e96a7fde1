//! The findings writer. A thread commits all pending changes together, so that one fsync serves
//! every caller that arrived during the previous one (group commit). In simulations, the first
//! caller to finish its simulated wait commits instead.

use super::disk::{self, Changes, ThreatDisk};
use super::limits::WAITING;
use super::{Changed, Error, Held};
use crate::consensus::{Fatal, Slowest};
use std::sync::{Arc, Mutex, OnceLock};
use std::thread;
use threat::lock;
use tokio::sync::{mpsc, oneshot};

/// A request to the writer thread.
pub(super) enum Job {
    /// Signals once all earlier changes are durable.
    Store(oneshot::Sender<()>),
    /// Like `Store`, and then closes the database.
    Close(oneshot::Sender<()>),
}

/// A handle that persists the replica's changes.
pub(super) enum Writer {
    Thread(mpsc::Sender<Job>),
    /// Commits on the caller's task after a simulated delay. Concurrent callers find their changes
    /// already committed.
    Caller(Mutex<Option<Commits>>, Slowest),
}

/// The state needed to commit changes.
pub(super) struct Commits {
    pub disk: ThreatDisk,
    pub held: Arc<Mutex<Held>>,
    pub fatal: Fatal,
    pub told: Arc<OnceLock<Changed>>,
}

impl Writer {
    pub fn thread(commits: Commits) -> Self {
        let (jobs, mut queue) = mpsc::channel::<Job>(WAITING);
        thread::spawn(move || {
            let mut waiting = Vec::new();
            while let Some(first) = queue.blocking_recv() {
                let mut close = None;
                let mut next = Some(first);
                while let Some(job) = next {
                    match job {
                        Job::Store(tell) => waiting.push(tell),
                        Job::Close(tell) => close = Some(tell),
                    }
                    next = queue.try_recv().ok();
                }
                // On failure, the waiting callers see their channels close.
                if commits.commit().is_err() {
                    return;
                }
                waiting.drain(..).for_each(|tell| _ = tell.send(()));
                if let Some(tell) = close {
                    drop(commits);
                    let _ = tell.send(());
                    return;
                }
            }
        });
        Self::Thread(jobs)
    }

    pub fn caller(commits: Commits, slowest: Slowest) -> Self {
        Self::Caller(Mutex::new(Some(commits)), slowest)
    }

    /// Waits until all earlier changes are durable.
    pub async fn stored(&self) -> Result<(), Error> {
        self.run(Job::Store).await
    }

    /// Like [`Self::flush`], and then closes the database.
    pub async fn close(&self) -> Result<(), Error> {
        self.run(Job::Close).await
    }

    async fn run(&self, job: fn(oneshot::Sender<()>) -> Job) -> Result<(), Error> {
        let (tell, told) = oneshot::channel();
        let job = job(tell);
        match self {
            Self::Thread(jobs) => {
                jobs.send(job).await.map_err(|_| Error::Stopped)?;
                told.await.map_err(|_| Error::Stopped)
            }
            Self::Caller(commits, slowest) => {
                slowest.wait().await;
                let mut commits = lock(commits);
                let done = commits.as_ref().ok_or(Error::Stopped)?.commit();
                if done.is_err() || matches!(job, Job::Close(_)) {
                    *commits = None;
                }
                done
            }
        }
    }
}

impl Commits {
    /// Persists the pending changes. After an error nothing more may be committed, because the lost
    /// changes are not retried.
    fn commit(&self) -> Result<(), Error> {
        let (mut changes, mut failed) = (Changes::default(), None);
        let (told, mut changed) = (self.told.get(), Vec::new());
        {
            // Take everything under one lock, so that acknowledgments are never persisted before
            // their records.
            let state = &mut lock(&self.held).state;
            changes.buried = state.take_buried();
            state.take_unstored(|record, sequence| {
                if told.is_some() {
                    changed.push(record.clone());
                }
                match disk::seal(record, sequence) {
                    Ok(one) => changes.records.push(one),
                    Err(error) => failed = Some(error),
                }
            });
            changes.marks = state.take_marks();
        }
        let stored = match failed {
            Some(error) => Err(error),
            None if changes.is_empty() => Ok(()),
            None => self.disk.store(&changes),
        };
        if let Err(error) = stored {
            self.fatal.end(&error);
            return Err(Error::Stopped);
        }
        if let Some(told) = told.filter(|_| !changed.is_empty()) {
            told(changed);
        }
        Ok(())
    }
}
