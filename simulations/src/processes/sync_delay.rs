//! Slow disks. A seccomp filter suspends each of a node's fsync calls until a harness thread
//! releases it, so no support from the disk is needed.

use super::namespace::Namespace;
use super::{Error, sys};
use crate::plan::Micros;
use rustix::event::{PollFd, PollFlags, Timespec, poll};
use std::collections::BTreeSet;
use std::os::fd::OwnedFd;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

/// Controls the fsync delay of all processes in a namespace.
pub struct SyncDelay(Arc<AtomicU64>);

impl SyncDelay {
    /// Installs the filter on the namespace's thread, initially with no delay. Processes started
    /// earlier are not affected.
    pub fn install(namespace: &Namespace) -> Result<Self, Error> {
        let host = |error| Error::host("install a seccomp filter", error);
        let syncs = namespace.run(sys::hold_syncs).get()?.map_err(host)?;

        let delay = Arc::new(AtomicU64::new(0));
        let own = Arc::clone(&delay);
        let thread = std::thread::Builder::new().name("syncs".into());
        thread.spawn(move || release_loop(&syncs, &own)).map_err(host)?;
        Ok(Self(delay))
    }

    pub fn set(&self, time: Micros) {
        self.0.store(time, Ordering::Relaxed);
    }
}

/// Releases each call after the current delay, until no process uses the filter any more.
fn release_loop(syncs: &OwnedFd, delay: &AtomicU64) {
    let mut waiting: BTreeSet<(Instant, u64)> = BTreeSet::new();
    loop {
        let now = Instant::now();
        while let Some((_, id)) = waiting.first().copied().filter(|(until, _)| *until <= now) {
            waiting.pop_first();
            let _killed = sys::resume_sync(syncs, id);
        }

        let next = waiting.first().map(|(until, _)| until.duration_since(now));
        let next = next.and_then(|time| Timespec::try_from(time).ok());
        let mut fds = [PollFd::new(syncs, PollFlags::IN)];
        let _interrupted = poll(&mut fds, next.as_ref());

        let events = fds[0].revents();
        if events.contains(PollFlags::HUP) {
            return;
        }
        if events.contains(PollFlags::IN)
            && let Ok(id) = sys::next_sync(syncs)
        {
            let time = Duration::from_micros(delay.load(Ordering::Relaxed));
            waiting.insert((Instant::now() + time, id));
        }
    }
}
