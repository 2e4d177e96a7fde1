//! The simulation loop: delivers segments, steps hosts, and starts and ends faults.

use super::environment::edge_host;
use super::{InProcessWorld, RESTART_DELAY};
use crate::journal::JournalEvent;
use crate::plan::Micros;
use crate::simulator::Exit;
use crate::simulator::net::{self, MAX_LAG, TICK};
use domain::lock;
use std::sync::Arc;

impl InProcessWorld {
    pub(super) fn tick(&mut self) {
        self.now += TICK;
        let started = lock(&self.env.observer).started.unwrap_or_default();
        self.step_hosts(started + self.now);

        for at in 0..self.hosts.len() {
            match self.hosts[at].exit_status() {
                None => {}
                // The power failed in the middle of a write.
                Some(Exit::Killed) => self.terminate(at, true, Some(RESTART_DELAY)),
                Some(Exit::Code(_)) => self.handle_exit(at),
            }
        }

        while let Some(next) = self.due.first_entry().filter(|next| next.key().0 <= self.now) {
            let due = next.remove();
            self.handle(due);
        }
    }

    /// Restarts a node that has exited, and records a violation unless it had a reason.
    fn handle_exit(&mut self, at: usize) {
        let was_full = self.hosts[at].was_full;
        // If the node exited for another reason, an injected fsync failure is still pending.
        let is_pending = was_full || lock(&self.hosts[at].disk).failing_sync.is_some();
        let restart = match is_pending {
            true => self.faults.disk_restart.get(&at).copied(),
            false => self.faults.disk_restart.remove(&at),
        };
        if was_full || restart.is_some() {
            self.record(at, JournalEvent::Sometimes("disk-error-ended-node"));
        } else if !self.can_exit(at) {
            let error = lock(&self.hosts[at].report.error).take();
            self.record_violation("X1", at, error.unwrap_or_default());
        }
        self.terminate(at, false, restart.unwrap_or(Some(RESTART_DELAY)));
        self.replace_corrupted_disk(at);
    }

    /// Returns whether a node may exit on its own: its disk is corrupted, it was removed, or it has
    /// not joined the cluster yet.
    fn can_exit(&self, at: usize) -> bool {
        self.faults.bad_disks.is_exit_expected(at) || self.hosts[at].id.is_none()
    }

    /// Delivers due segments. All hosts catch up before a scheduled event, and at intervals.
    fn step_hosts(&mut self, now: Micros) {
        let event_due = self.due.first_key_value().is_some_and(|((at, _), _)| *at <= self.now);
        if event_due || now.is_multiple_of(MAX_LAG) {
            (0..=edge_host(&self.env.plan)).for_each(|at| self.step_host(at, now));
        }
        net::advance(&Arc::clone(&self.env.net), now, |at, to| self.step_host(at, to));
    }

    fn step_host(&mut self, at: usize, to: Micros) {
        if let Some(host) = self.hosts.get_mut(at) {
            host.step(to);
        } else if at != edge_host(&self.env.plan) {
            self.clients.process.step(to, 1.0);
        } else if let Some(edge) = &mut self.edge {
            edge.host.step(to);
        }
    }

    pub(super) fn run_until(&mut self, end: Micros) {
        while self.now < end {
            self.tick();
        }
    }
}
