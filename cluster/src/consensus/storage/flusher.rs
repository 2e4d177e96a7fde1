//! Flushes the journal into the database, one area at a time and concurrently with appends.
//!
//! Raft's writes go to the journal first, which takes only one fsync. A full area is copied to the
//! database, and can then be reused. At startup, the areas that were not copied are *replayed*.

use super::log_disk::{LogDisk, LogWrite};
use super::log_store::LogCache;
use crate::consensus::types::LogId;
use domain::lock;
use std::sync::{Arc, Mutex, mpsc};
use std::thread;
use store::{Error, Result};

/// The writes of one journal area, and the generation at which replay starts once they are flushed.
pub(super) struct Area {
    writes: Vec<LogWrite>,
    next: u64,
}

pub(super) struct FlushTarget {
    disk: Arc<LogDisk>,
    memory: Arc<Mutex<LogCache>>,
}

impl FlushTarget {
    fn flush(&self, area: &Area) -> Result<()> {
        self.disk.apply(&area.writes, area.next)?;

        // The cache may evict these entries, now that they can be read from the database.
        let appended = area.writes.iter().filter_map(|write| match write {
            LogWrite::Append(entries) => Some(entries),
            _ => None,
        });
        let ids: Vec<LogId> = appended.flatten().map(|(id, _)| *id).collect();
        lock(&self.memory).mark_flushed(&ids);
        Ok(())
    }
}

/// The executor of flushes, which runs one at a time.
pub(super) enum Flusher {
    /// A background thread. `busy` is set while a flush is outstanding.
    Thread { areas: mpsc::Sender<Area>, done: mpsc::Receiver<Result<()>>, busy: bool },
    /// Synchronous flushing, for simulations.
    Inline(FlushTarget),
}

impl Flusher {
    pub fn new(disk: Arc<LogDisk>, memory: Arc<Mutex<LogCache>>, on_thread: bool) -> Self {
        let target = FlushTarget { disk, memory };
        if !on_thread {
            return Self::Inline(target);
        }

        let (areas, waiting) = mpsc::channel::<Area>();
        let (done_tx, done) = mpsc::channel();
        thread::spawn(move || {
            for area in waiting {
                // The writer may be gone. The journal still has the data.
                let _ = done_tx.send(target.flush(&area));
            }
        });
        Self::Thread { areas, done, busy: false }
    }

    /// Waits for the outstanding flush, if any.
    pub fn wait(&mut self) -> Result<()> {
        match self {
            Self::Thread { done, busy, .. } if *busy => {
                *busy = false;
                done.recv().unwrap_or_else(|_| Err(thread_gone()))
            }
            _ => Ok(()),
        }
    }

    /// Starts flushing an area. The previous flush must have finished.
    pub fn start(&mut self, writes: Vec<LogWrite>, next: u64) -> Result<()> {
        let area = Area { writes, next };
        match self {
            Self::Thread { areas, busy, .. } => {
                *busy = true;
                areas.send(area).map_err(|_| thread_gone())
            }
            Self::Inline(target) => target.flush(&area),
        }
    }
}

fn thread_gone() -> Error {
    redb::Error::Io(std::io::Error::other("the Raft journal flusher thread has exited")).into()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Operators are told to discard corrupt Raft data.
    #[test]
    fn exited_thread_is_fatal_but_not_corruption() {
        assert!(matches!(thread_gone(), Error::Fatal(_)));
    }
}
