//! Faults that involve the node binary: rolling upgrades and accidental double starts.

use super::Error;
use super::harness::{Harness, HarnessEvent};
use super::node::SHUTDOWN_TIMEOUT;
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
        let invariant = if self.has_fault(node, |a| matches!(a, FaultAction::MemoryLimit(..))) {
            "M1"
        } else {
            "X1"
        };
        let message = format!("the node ended by itself ({status}): {last}");
        self.record(node, JournalEvent::Broken { invariant, message });
    }

    /// Stops a node with `SIGTERM`, as a service manager would, and restarts it with the newer
    /// binary.
    pub(super) fn upgrade(&mut self, node: usize, restart: Option<Micros>) {
        let newer = &self.options.executable;
        self.cluster.nodes[node].set_executable(newer);
        self.cluster.nodes[node].signal(Signal::TERM);
        self.upgrading.insert(node, restart);
        let incarnation = self.cluster.nodes[node].incarnation;
        self.after(
            SHUTDOWN_TIMEOUT.as_micros() as Micros,
            HarnessEvent::ExitDeadline(node, incarnation),
        );
    }

    /// Checks that a node has exited after `SIGTERM`.
    pub(super) fn check_exited(&mut self, node: usize, incarnation: u32) {
        let process = &self.cluster.nodes[node];
        if !process.is_alive() || process.incarnation != incarnation {
            return;
        }
        let hindered = |action: &FaultAction| {
            matches!(
                action,
                FaultAction::Pause(_) | FaultAction::DiskSlow(..) | FaultAction::CpuLimit(..)
            )
        };
        if self.has_fault(node, hindered) {
            return self.after(
                SHUTDOWN_TIMEOUT.as_micros() as Micros,
                HarnessEvent::ExitDeadline(node, incarnation),
            );
        }
        let message = format!("the node did not end within {SHUTDOWN_TIMEOUT:?} of being told to");
        self.record(node, JournalEvent::Broken { invariant: "X1", message });
        self.kill(node);
        let restart = self.upgrading.remove(&node).flatten();
        self.restart_all(&[node], restart);
    }

    /// Starts a second process with a node's configuration.
    pub(super) fn start_second(&mut self, fault: usize, node: usize) -> Result<(), Error> {
        let second = self.cluster.nodes[node].start_second()?;
        if let Some(mut before) = self.second_processes.insert(node, second) {
            let _ended = before.kill();
            let _status = before.wait();
        }
        let incarnation = self.cluster.nodes[node].incarnation;
        self.after(REFUSAL_TIMEOUT, HarnessEvent::RefusalDeadline(fault, node, incarnation));
        Ok(())
    }

    /// Checks that a node's second process has exited with an error.
    pub(super) fn check_refused(&mut self, fault: usize, node: usize, incarnation: u32) {
        let Some(mut second) = self.second_processes.remove(&node) else { return };
        let status = second.try_wait().ok().flatten();
        let _ended = second.kill();
        let _status = second.wait();
        let process = &self.cluster.nodes[node];
        if status.is_some_and(|status| !status.success()) {
            return;
        }
        if process.is_alive() && process.incarnation == incarnation {
            let message = "a second process went on with what a node has that runs".into();
            self.record(node, JournalEvent::Broken { invariant: "X3", message });
        } else {
            // The first process may have exited in the meantime, so the result proves nothing.
            self.record(None, JournalEvent::FaultMissed { fault });
        }
    }
}
