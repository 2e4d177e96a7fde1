//! Failures, hangs and restarts of detector actors, under the production supervision logic.
//!
//! A simulated node has three detectors (*voters*). The *gatherer* sends each batch to them and
//! collects their replies. A supervisor restarts a failed one, and *escalates* to its parent if
//! that happens too often. `run` is the memory of the simulated node that is acting.

use super::detection::{PATHS, VoterState, supervision};
use super::node::RunningNode;
use super::{Timer, VirtualWorld};
use crate::experiment::{ActorPattern, VIRTUAL_DETECTORS, detector_path};
use crate::journal::JournalEvent;
use crate::plan::{MILLI, Micros};
use domain::EventClass;
use domain::entropy::mix64;
use flow_control::gather::GatherInput;
use flow_control::supervision::{ExitReason, SupervisionAction};
use models::detectors::voters;

impl VirtualWorld<'_> {
    /// Kills or hangs this node's actors that match `pattern`. Returns the number affected.
    pub(super) fn fail_actors(
        &mut self,
        run: &mut RunningNode,
        pattern: &str,
        share: f64,
        seed: u64,
        hang: bool,
    ) -> usize {
        let mut hit = 0;
        let pattern = ActorPattern::new(pattern);
        for (index, kind) in VIRTUAL_DETECTORS.into_iter().enumerate() {
            // Each pair of node and detector gets its own random number.
            let drawn = mix64(seed ^ mix64((run.index * 8 + index) as u64));
            if !pattern.selects(&detector_path(kind))
                || crate::plan::unit(drawn) >= share
                || run.detection.voters[index] != VoterState::Up
            {
                continue;
            }

            hit += 1;
            if hang {
                run.detection.voters[index] = VoterState::Hung;
                run.detection.hang[index] = true;
                // Look again once the timeout for a detector's reply has passed.
                self.set_timer(run, 100 * MILLI, Timer::Detection);
            } else {
                self.on_actor_exit(run, index, ExitReason::Failed("a fault".into()));
            }
        }
        hit
    }

    /// Ends a hang of all three detectors, and has their held replies delivered at once.
    pub(super) fn unhang(&mut self, run: &mut RunningNode) {
        run.detection.hang = [false; 3];
        for voter in run.detection.voters.iter_mut().filter(|voter| **voter == VoterState::Hung) {
            *voter = VoterState::Up;
        }
        self.set_timer(run, 1, Timer::Detection);
    }

    pub(super) fn on_actor_exit(
        &mut self,
        run: &mut RunningNode,
        index: usize,
        reason: ExitReason,
    ) {
        if run.detection.voters[index] != VoterState::Down {
            self.record(run.index, JournalEvent::ActorDown { path: PATHS[index].into() });
        }
        run.detection.voters[index] = VoterState::Down;

        let now = self.clock(run);
        let mut actions = Vec::new();
        let input =
            flow_control::supervision::SupervisionInput::ChildExited { child: index, reason };
        run.detection.supervision.step(now, input, &mut actions);

        let mut ended = vec![index];
        for action in actions {
            match action {
                // Stopping a modelled actor takes no action.
                SupervisionAction::Stop { .. } => {}
                SupervisionAction::Restart { children, after } => {
                    for child in children {
                        self.restart_actor(run, child, after.as_micros() as Micros);
                    }
                }
                SupervisionAction::Escalate { .. } => self.restart_branch(run, &mut ended),
            }
        }

        // Notify the gatherer that these actors will not reply. Replies that they already sent, or
        // that an abandoned thread produces later, may still arrive.
        for reply in run.detection.replies.iter_mut().filter(|reply| ended.contains(&reply.voter)) {
            reply.stale = true;
        }
        for index in ended {
            let voter = voters(EventClass::Flow)[index];
            self.gather(run, GatherInput::Down { voter });
        }
    }

    /// Restarts all detectors, as the parent supervisor does after an escalation. Adds those that
    /// were still alive to `ended`.
    fn restart_branch(&mut self, run: &mut RunningNode, ended: &mut Vec<usize>) {
        self.record(run.index, JournalEvent::Sometimes("supervisor-escalated"));
        run.detection.seed = mix64(run.detection.seed);
        run.detection.supervision = supervision(run.detection.seed);

        for (child, path) in PATHS.into_iter().enumerate() {
            if run.detection.voters[child] != VoterState::Down {
                self.record(run.index, JournalEvent::ActorDown { path: path.into() });
                ended.push(child);
            }
            run.detection.voters[child] = VoterState::Down;
            self.restart_actor(run, child, 20 * MILLI);
        }
    }

    fn restart_actor(&mut self, run: &mut RunningNode, child: usize, after: Micros) {
        run.detection.restarts.retain(|(_, other)| *other != child);
        let at = self.now + after;
        run.detection.restarts.push((at, child));
        self.set_timer_at(run, at, Timer::Detection);
    }
}
