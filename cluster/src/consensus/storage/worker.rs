//! Runs blocking disk jobs in order on a dedicated thread, or inline in simulations.

use super::Closed;
use std::sync::Arc;
use std::thread;
use tokio::sync::{mpsc, oneshot};

type Job<D> = Box<dyn FnOnce(&D) + Send>;

/// Checkpoints, snapshots and snapshot reads each have at most one job outstanding.
const MAX_QUEUED_JOBS: usize = 8;

/// A serial executor of jobs on one disk.
pub(super) enum Worker<D> {
    /// A thread that exits when the worker is dropped.
    Thread(mpsc::Sender<Job<D>>, Arc<D>),
    /// Execution on the caller's task.
    Inline(Arc<D>),
}

impl<D: Send + Sync + 'static> Worker<D> {
    pub fn inline(disk: D) -> Self {
        Self::Inline(Arc::new(disk))
    }

    pub fn thread(disk: D) -> Self {
        let disk = Arc::new(disk);
        let (jobs, mut queue) = mpsc::channel::<Job<D>>(MAX_QUEUED_JOBS);
        let thread_disk = Arc::clone(&disk);
        thread::spawn(move || {
            while let Some(job) = queue.blocking_recv() {
                job(&thread_disk);
            }
        });
        Self::Thread(jobs, disk)
    }

    /// Returns the disk for direct access during startup.
    pub fn disk(&self) -> &D {
        match self {
            Self::Thread(_, disk) | Self::Inline(disk) => disk,
        }
    }

    pub async fn run<R: Send + 'static>(
        &self,
        job: impl FnOnce(&D) -> R + Send + 'static,
    ) -> Result<R, Closed> {
        match self {
            Self::Inline(disk) => Ok(job(disk)),
            Self::Thread(jobs, _) => {
                let (result_tx, result_rx) = oneshot::channel();
                let job: Job<D> = Box::new(move |disk| {
                    // The job runs even if the caller has given up.
                    let _ = result_tx.send(job(disk));
                });
                jobs.send(job).await.map_err(|_| Closed)?;
                result_rx.await.map_err(|_| Closed)
            }
        }
    }
}
