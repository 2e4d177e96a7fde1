//! Faults that involve the node binary: rolling upgrades and accidental double starts.

use super::harness::{Harness, HarnessEvent};
use super::node::SHUTDOWN_TIMEOUT;
use super::{Error, sys};
use crate::journal::JournalEvent;
use crate::plan::{FaultAction, Micros, SECOND};
use rustix::process::Signal;
use std::process::ExitStatus;

/// Time allowed for a second process to exit after finding the state locked.
const REFUSAL_TIMEOUT: Micros = 5 * SECOND;

impl Harness<'_> {
    /// Records a violation for a node that exited without cause.
    pub(super) fn on_unexpected_exit(&self, node: usize, status: ExitStatus) {
        let log = self.cluster.nodes[node].read_log();
        let last = log.lines().next_back().unwrap_or_default().trim().to_owned();
        let is_limited =
            self.has_fault(node, |action| matches!(action, FaultAction::MemoryLimit(..)));
        // M1 is the invariant of bounded queues and memory, and X1 the one against crashes.
        let invariant = if is_limited { "M1" } else { "X1" };
        let message = format!("the node exited unexpectedly ({status}): {last}");
        self.record(node, JournalEvent::Broken { invariant, message });
    }

    /// Stops a node with `SIGTERM`, as a service manager would, and restarts it with the newer
    /// binary. `restart` is the delay between its exit and that start.
    pub(super) fn upgrade(&mut self, node: usize, restart: Option<Micros>) {
        self.cluster.nodes[node].executable.clone_from(&self.options.executable);
        self.cluster.nodes[node].signal(Signal::TERM);
        self.upgrading.insert(node, restart);
        self.set_exit_deadline(node);
    }

    fn set_exit_deadline(&mut self, node: usize) {
        let deadline =
            HarnessEvent::ExitDeadline { node, incarnation: self.cluster.nodes[node].incarnation };
        self.after(SHUTDOWN_TIMEOUT.as_micros() as Micros, deadline);
    }

    /// Kills and reports a node that has outlived its SIGTERM. A node that another fault is slowing
    /// down gets more time.
    pub(super) fn check_exited(&mut self, node: usize, incarnation: u32) {
        if !self.cluster.nodes[node].is_running_as(incarnation) {
            return;
        }

        let hindered = |action: &FaultAction| {
            matches!(
                action,
                FaultAction::Pause(_) | FaultAction::DiskSlow(..) | FaultAction::CpuLimit(..)
            )
        };
        if self.has_fault(node, hindered) {
            return self.set_exit_deadline(node);
        }

        let message = format!("the node did not exit within {SHUTDOWN_TIMEOUT:?} of SIGTERM");
        self.record(node, JournalEvent::Broken { invariant: "X1", message });
        self.kill(node);
        let restart = self.upgrading.remove(&node).flatten();
        self.restart_all(&[node], restart);
    }

    /// Starts a second process with a node's configuration.
    pub(super) fn start_second(&mut self, fault: usize, node: usize) -> Result<(), Error> {
        let second = self.cluster.nodes[node].start_second()?;
        if let Some(before) = self.second_processes.insert(node, second) {
            sys::kill_and_wait(before);
        }
        let incarnation = self.cluster.nodes[node].incarnation;
        self.after(REFUSAL_TIMEOUT, HarnessEvent::RefusalDeadline { fault, node, incarnation });
        Ok(())
    }

    /// Checks that a node's second process has exited with an error.
    pub(super) fn check_refused(&mut self, fault: usize, node: usize, incarnation: u32) {
        let Some(mut second) = self.second_processes.remove(&node) else { return };
        let status = second.try_wait().ok().flatten();
        sys::kill_and_wait(second);
        if status.is_some_and(|status| !status.success()) {
            return;
        }

        if self.cluster.nodes[node].is_running_as(incarnation) {
            let message = "a second process could start on a running node's data directory".into();
            self.record(node, JournalEvent::Broken { invariant: "X3", message });
        } else {
            // The first process may have exited in the meantime, so the result proves nothing.
            self.record(None, JournalEvent::FaultMissed { fault });
        }
    }
}
