//! The simulation loop: delivers segments, steps hosts, and starts and ends faults.

use super::net::{LAG, TICK, Wakes};
use super::seen::seen;
use super::{AGAIN, InProcess};
use crate::journal::What;
use crate::plan::Micros;
use std::sync::atomic::Ordering;
use threat::lock;

impl InProcess {
    /// Advances the simulation by one tick.
    pub(super) fn tick(&mut self) {
        self.now += TICK;
        let began = seen(&self.common.seen).began.unwrap_or_default();
        self.turns(began + self.now);
        for at in 0..self.hosts.len() {
            let told = &self.hosts[at].told;
            let failed = lock(&told.failed).take();
            let blind = lock(&told.blind).take();
            let fatal = told.fatal.swap(false, Ordering::Relaxed);
            if self.hosts[at].is_up() && (fatal || failed.is_some()) {
                let full = self.hosts[at].disks.were_full();
                // If the node exited because its disk was full, an injected fsync failure is still
                // pending.
                let restart = match full {
                    true => self.faults.disk_restart.get(&at).copied(),
                    false => self.faults.disk_restart.remove(&at),
                };
                if full || restart.is_some() {
                    self.note(at, What::Sometimes("disk-error-ended-node"));
                } else if let Some(why) = blind.or(failed).filter(|_| !self.may_end(at)) {
                    self.note(at, What::Broken { invariant: "X1", what: why });
                }
                self.end(at, false, restart.unwrap_or(Some(AGAIN)));
                self.refuses_disk(at);
            }
        }
        while let Some((&(at, order), _)) = self.due.first_key_value() {
            if at > self.now {
                break;
            }
            if let Some(due) = self.due.remove(&(at, order)) {
                self.happens(due);
            }
        }
    }

    /// Returns whether a node may exit on its own: its disk is corrupted, it was removed, or it has
    /// not joined the cluster yet.
    fn may_end(&self, at: usize) -> bool {
        let id = lock(&self.hosts[at].told.id);
        self.faults.bad_disks.excuses(at) || id.is_none()
    }

    /// Delivers due segments and steps the hosts.
    ///
    /// A host is stepped up to `now` if a segment arrives for it, a scheduled event is due, or it
    /// has been idle for too long. A host that received a segment is then stepped one more tick.
    fn turns(&mut self, now: Micros) {
        let looked = self.due.first_key_value().is_some_and(|((at, _), _)| *at <= self.now);
        let mut all = Wakes::new(self.hosts.len() + 1);
        if looked || now.is_multiple_of(LAG) {
            (0..=self.hosts.len()).for_each(|at| self.turn(at, now));
            all.current.fill(true);
        }
        loop {
            // A separate statement, so that the network is not locked while a host runs.
            let late = lock(&self.common.net).advance(now, &mut all);
            let Some(late) = late else { break };
            self.turn(late, now);
            all.current[late] = true;
        }
        for (at, _) in all.reached.iter().enumerate().filter(|(_, reached)| **reached) {
            self.turn(at, now + TICK);
        }
    }

    /// Steps a node, or the client host if `at` is past the last node.
    fn turn(&mut self, at: usize, to: Micros) {
        match self.hosts.get_mut(at) {
            Some(host) => host.step(to, &self.common.net),
            None => self.clients.step(to, &self.common.net),
        }
    }

    pub(super) fn run_until(&mut self, end: Micros) {
        while self.now < end {
            self.tick();
        }
    }
}
