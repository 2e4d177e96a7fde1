//! Runs blocking disk jobs in order on a dedicated thread, or inline in simulations.

use super::Closed;
use std::sync::Arc;
use std::thread;
use tokio::sync::{mpsc, oneshot};

type Job<D> = Box<dyn FnOnce(&D) + Send>;

/// Capacity of the job queue. Checkpoints, snapshots and snapshot reads each have at most one job
/// outstanding.
const WAITING: usize = 8;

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
        let (jobs, mut queue) = mpsc::channel::<Job<D>>(WAITING);
        let its = Arc::clone(&disk);
        thread::spawn(move || {
            while let Some(job) = queue.blocking_recv() {
                job(&its);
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

    /// Runs `job` and returns its result.
    pub async fn run<R: Send + 'static>(
        &self,
        job: impl FnOnce(&D) -> R + Send + 'static,
    ) -> Result<R, Closed> {
        match self {
            Self::Inline(disk) => Ok(job(disk)),
            Self::Thread(jobs, _) => {
                let (tell, told) = oneshot::channel();
                let job: Job<D> = Box::new(move |disk| {
                    // The job runs even if the caller has given up.
                    let _ = tell.send(job(disk));
                });
                jobs.send(job).await.map_err(|_| Closed)?;
                told.await.map_err(|_| Closed)
            }
        }
    }
}
