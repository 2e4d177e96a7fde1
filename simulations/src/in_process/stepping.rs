//! The simulation loop: delivers segments, steps hosts, and starts and ends faults.
//!
//! An exit that no fault explains violates X1, the invariant against crashes.

use super::environment::edge_host;
use super::{InProcessWorld, RESTART_DELAY};
use crate::journal::JournalEvent;
use crate::plan::Micros;
use crate::schedule::Termination;
use crate::simulator::Exit;
use crate::simulator::net::{self, MAX_LAG, TICK};
use domain::lock;
use std::sync::Arc;

impl InProcessWorld {
    pub(super) fn tick(&mut self) {
        self.now += TICK;
        // The network's clock includes the setup, while `self.now` restarts at zero after it.
        let started = lock(&self.env.observer).started.unwrap_or_default();
        self.step_hosts(started + self.now);

        for node in 0..self.hosts.len() {
            match self.hosts[node].exit_status() {
                None => {}
                // The power failed in the middle of a write.
                Some(Exit::Killed) => {
                    self.terminate(node, Termination::PowerCut, Some(RESTART_DELAY))
                }
                Some(Exit::Code(_)) => self.handle_exit(node),
            }
        }

        while self.is_event_due()
            && let Some((_, due)) = self.due.pop_first()
        {
            self.handle(due);
        }
    }

    fn is_event_due(&self) -> bool {
        self.due.first_key_value().is_some_and(|((at, _), _)| *at <= self.now)
    }

    /// Restarts a node that has exited, and records a violation unless it had a reason.
    fn handle_exit(&mut self, node: usize) {
        let was_full = self.hosts[node].was_full;
        // `restart` is `Some` if a disk error was injected, and holds its optional restart delay.
        // The entry is kept if the error has not struck yet, or a full disk may explain the exit.
        let is_pending = was_full || lock(&self.hosts[node].disk).failing_sync.is_some();
        let restart = if is_pending {
            self.faults.disk_restart.get(&node).copied()
        } else {
            self.faults.disk_restart.remove(&node)
        };

        if was_full || restart.is_some() {
            self.record(node, JournalEvent::Sometimes("disk-error-ended-node"));
        } else if self.hosts[node].actor_faults.has_escalated {
            self.record(node, JournalEvent::Sometimes("supervisor-escalated"));
        } else if !self.can_exit(node) {
            let error = lock(&self.hosts[node].report.error).take();
            self.record_violation("X1", node, error.unwrap_or_default());
        }

        self.terminate(node, Termination::Kill, restart.unwrap_or(Some(RESTART_DELAY)));
        self.replace_corrupted_disk(node);
    }

    /// Returns whether a node may exit on its own: its disk is corrupted, it was removed, or it has
    /// not joined the cluster yet.
    fn can_exit(&self, node: usize) -> bool {
        self.faults.bad_disks.is_exit_expected(node) || self.hosts[node].id.is_none()
    }

    /// Delivers due segments. All hosts catch up before a scheduled event, and at intervals.
    fn step_hosts(&mut self, now: Micros) {
        if self.is_event_due() || now.is_multiple_of(MAX_LAG) {
            for host in 0..=edge_host(&self.env.plan) {
                self.step_host(host, now);
            }
        }
        net::advance(&Arc::clone(&self.env.net), now, |host, to| self.step_host(host, to));
    }

    /// Runs a host up to `to`. The nodes come first, then the client host, then the edge node.
    fn step_host(&mut self, index: usize, to: Micros) {
        if let Some(host) = self.hosts.get_mut(index) {
            host.step(to);
        } else if index != edge_host(&self.env.plan) {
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
