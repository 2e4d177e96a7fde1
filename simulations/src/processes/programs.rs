//! Faults that involve the node binary: rolling upgrades and accidental double starts.

use super::Error;
use super::harness::{Due, Harness};
use super::node::END_TIME;
use crate::journal::What;
use crate::plan::{Action, Micros, SECOND};
use rustix::process::Signal;
use std::process::ExitStatus;

/// Time allowed for a second process to exit after finding the state locked.
const REFUSES: Micros = 5 * SECOND;

impl Harness<'_> {
    /// Records a violation for a node that exited without cause.
    pub(super) fn ended_by_itself(&self, node: usize, status: ExitStatus) {
        let said = self.cluster.nodes[node].said();
        let last = said.lines().next_back().unwrap_or_default().trim().to_owned();
        let invariant =
            if self.is_hit(node, |a| matches!(a, Action::MemoryLimit(..))) { "M1" } else { "X1" };
        let what = format!("the node ended by itself ({status}): {last}");
        self.note(node, What::Broken { invariant, what });
    }

    /// Stops a node with `SIGTERM`, as a service manager would, and restarts it with the newer
    /// binary.
    pub(super) fn upgrade(&mut self, node: usize, restart: Option<Micros>) {
        let newer = &self.options.executable;
        self.cluster.nodes[node].becomes(newer);
        self.cluster.nodes[node].signal(Signal::TERM);
        self.upgrading.insert(node, restart);
        let life = self.cluster.nodes[node].life;
        self.after(END_TIME.as_micros() as Micros, Due::HasEnded(node, life));
    }

    /// Checks that a node has exited after `SIGTERM`.
    pub(super) fn has_ended(&mut self, node: usize, life: u32) {
        let known = &self.cluster.nodes[node];
        if !known.is_there() || known.life != life {
            return;
        }
        let hindered = |action: &Action| {
            matches!(action, Action::Pause(_) | Action::DiskSlow(..) | Action::CpuLimit(..))
        };
        if self.is_hit(node, hindered) {
            return self.after(END_TIME.as_micros() as Micros, Due::HasEnded(node, life));
        }
        let what = format!("the node did not end within {END_TIME:?} of being told to");
        self.note(node, What::Broken { invariant: "X1", what });
        self.end(node);
        let restart = self.upgrading.remove(&node).flatten();
        self.restart_all(&[node], restart);
    }

    /// Starts a second process with a node's configuration.
    pub(super) fn start_second(&mut self, fault: usize, node: usize) -> Result<(), Error> {
        let second = self.cluster.nodes[node].start_second()?;
        if let Some(mut before) = self.seconds.insert(node, second) {
            let _ended = before.kill();
            let _status = before.wait();
        }
        let life = self.cluster.nodes[node].life;
        self.after(REFUSES, Due::HasRefused(fault, node, life));
        Ok(())
    }

    /// Checks that a node's second process has exited with an error.
    pub(super) fn has_refused(&mut self, fault: usize, node: usize, life: u32) {
        let Some(mut second) = self.seconds.remove(&node) else { return };
        let status = second.try_wait().ok().flatten();
        let _ended = second.kill();
        let _status = second.wait();
        let known = &self.cluster.nodes[node];
        if status.is_some_and(|status| !status.success()) {
            return;
        }
        if known.is_there() && known.life == life {
            let what = "a second process went on with what a node has that runs".into();
            self.note(node, What::Broken { invariant: "X3", what });
        } else {
            // The first process may have exited in the meantime, so the result proves nothing.
            self.note(None, What::FaultMissed { fault });
        }
    }
}
