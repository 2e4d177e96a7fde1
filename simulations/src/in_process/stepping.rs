//! The simulation loop: delivers segments, steps hosts, and starts and ends faults.

use super::net::{MAX_LAG, StepSet, TICK};
use super::{InProcessWorld, RESTART_DELAY};
use crate::journal::JournalEvent;
use crate::plan::Micros;
use domain::lock;
use std::sync::atomic::Ordering;

impl InProcessWorld {
    pub(super) fn tick(&mut self) {
        self.now += TICK;
        let started = lock(&self.env.observer).started.unwrap_or_default();
        self.step_hosts(started + self.now);
        for at in 0..self.hosts.len() {
            let process = &self.hosts[at].process;
            let failed = lock(&process.error).take();
            let detection_error = lock(&process.detection_error).take();
            let fatal = process.fatal.swap(false, Ordering::Relaxed);
            if self.hosts[at].is_up() && (fatal || failed.is_some()) {
                let full = self.hosts[at].disks.were_full();
                // If the node exited because its disk was full, an injected fsync failure is still
                // pending.
                let restart = match full {
                    true => self.faults.disk_restart.get(&at).copied(),
                    false => self.faults.disk_restart.remove(&at),
                };
                if full || restart.is_some() {
                    self.record(at, JournalEvent::Sometimes("disk-error-ended-node"));
                } else if let Some(error) =
                    detection_error.or(failed).filter(|_| !self.can_exit(at))
                {
                    self.record(at, JournalEvent::Broken { invariant: "X1", message: error });
                }
                self.terminate(at, false, restart.unwrap_or(Some(RESTART_DELAY)));
                self.replace_corrupted_disk(at);
            }
        }
        while let Some(next) = self.due.first_entry().filter(|next| next.key().0 <= self.now) {
            let due = next.remove();
            self.handle(due);
        }
    }

    /// Returns whether a node may exit on its own: its disk is corrupted, it was removed, or it has
    /// not joined the cluster yet.
    fn can_exit(&self, at: usize) -> bool {
        let id = lock(&self.hosts[at].process.id);
        self.faults.bad_disks.is_exit_expected(at) || id.is_none()
    }

    /// Delivers due segments and steps the hosts.
    ///
    /// A host is stepped up to `now` if a segment arrives for it, a scheduled event is due, or it
    /// has been idle for too long. A host that received a segment is then stepped one more tick.
    fn step_hosts(&mut self, now: Micros) {
        let event_due = self.due.first_key_value().is_some_and(|((at, _), _)| *at <= self.now);
        let mut steps = StepSet::new(self.hosts.len() + 1);
        if event_due || now.is_multiple_of(MAX_LAG) {
            (0..=self.hosts.len()).for_each(|at| self.step_host(at, now));
            steps.current.fill(true);
        }
        loop {
            // A separate statement, so that the network is not locked while a host runs.
            let late = lock(&self.env.net).advance(now, &mut steps);
            let Some(late) = late else { break };
            self.step_host(late, now);
            steps.current[late] = true;
        }
        for (at, _) in steps.reached.iter().enumerate().filter(|(_, reached)| **reached) {
            self.step_host(at, now + TICK);
        }
    }

    /// Steps a node, or the client host if `at` is past the last node.
    fn step_host(&mut self, at: usize, to: Micros) {
        match self.hosts.get_mut(at) {
            Some(host) => host.step(to, &self.env.net),
            None => self.clients.step(to, &self.env.net),
        }
    }

    pub(super) fn run_until(&mut self, end: Micros) {
        while self.now < end {
            self.tick();
        }
    }
}
