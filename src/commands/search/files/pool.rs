//! Threads that run jobs which borrow from their caller.

use domain::lock;
use std::sync::mpsc::{Receiver, Sender, channel, sync_channel};
use std::sync::{Arc, Mutex};
use std::thread::Scope;

type Job<'scope> = Box<dyn FnOnce() + Send + 'scope>;

/// Starts jobs in the order of their submission. Its threads end after its last clone is dropped.
#[derive(Clone)]
pub(super) struct Pool<'scope>(Sender<Job<'scope>>);

impl<'scope> Pool<'scope> {
    pub fn start(scope: &'scope Scope<'scope, '_>, threads: usize) -> Self {
        let (sender, jobs) = channel::<Job<'scope>>();
        let jobs = Arc::new(Mutex::new(jobs));
        for _ in 0..threads {
            let jobs = Arc::clone(&jobs);
            // The closure releases the lock before the job runs.
            let next_job = move || lock(&jobs).recv();
            scope.spawn(move || {
                while let Ok(job) = next_job() {
                    job();
                }
            });
        }
        Self(sender)
    }

    pub fn submit<T: Send + 'scope>(&self, work: impl FnOnce() -> T + Send + 'scope) -> Task<T> {
        let (sender, result) = sync_channel(1);
        // If all threads have panicked, the job is dropped, which `Task::wait` reports.
        _ = self.0.send(Box::new(move || _ = sender.send(work())));
        Task::Submitted(result)
    }
}

/// The result of a job, which may still be running.
pub(super) enum Task<T> {
    Done(T),
    Submitted(Receiver<T>),
}

impl<T> Task<T> {
    pub fn wait(self) -> anyhow::Result<T> {
        match self {
            Self::Done(result) => Ok(result),
            Self::Submitted(result) => {
                result.recv().map_err(|_| anyhow::anyhow!("a thread of the search has panicked"))
            }
        }
    }
}
