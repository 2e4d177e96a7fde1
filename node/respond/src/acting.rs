//! Executes and undoes action requests by performing their actuators' I/O.

use super::driving::Done;
use super::{LOOK_EVERY, Responses};
use actors::losses::Loss;
use response::actions::{Effect, Errand, Manner, Reply, Site, Step};
use response::order::{Key, Order};
use response::run::{Input, Undo};
use response::safety::Budget;
use tokio::time::sleep;

/// Maximum agent output stored in variables, which limits the size of a run's state.
const OUTPUT_BYTES: usize = 8 << 10;

/// The run to which an action belongs.
#[derive(Clone)]
pub(super) struct Duty {
    pub run: String,
    pub playbook: String,
    /// Whether this is an undo, which proceeds even while responses are halted.
    pub undoes: bool,
}

impl Responses {
    /// Executes an action. If `is_retry` is set, it may already have been executed.
    pub(super) async fn carry_out(&self, duty: &Duty, order: &Order, begun: bool) -> Done {
        let (site, now, key) = (self.site(), self.needs.clock.wall(), order.key.clone());
        let site = site.unwrap_or_default();
        let step = match Errand::new(&duty.playbook, order, manner(begun), &site, now) {
            Ok(errand) => self.converse(errand, &site, duty).await,
            // The earlier attempt may have succeeded under a different configuration.
            Err(error) if begun => Step::Unknown(error.to_string()),
            Err(error) => Step::Failed(error.to_string()),
        };
        let (input, effects) = match step {
            Step::Done(mut effects) => {
                // The output is stored in the variables that it sets, not in the effects.
                let output = effects.iter_mut().map(|effect| std::mem::take(&mut effect.output));
                let output = output.collect::<String>();
                let is_too_long = output.len() > OUTPUT_BYTES;
                self.needs.losses.record(Loss::ResponseOutputDropped, u64::from(is_too_long));
                let output = if is_too_long { String::new() } else { output };
                (Input::Done { key, output }, effects)
            }
            Step::Failed(reason) => (Input::Failed { key, reason }, Vec::new()),
            Step::Unknown(reason) => (Input::Unknown { key, reason }, Vec::new()),
            other => (Input::Unknown { key, reason: format!("{other:?}") }, Vec::new()),
        };
        Done { input, effects }
    }

    /// Undoes an action.
    pub(super) async fn take_back(
        &self,
        duty: &Duty,
        undo: &Undo,
        did: Vec<Effect>,
        begun: bool,
    ) -> Input {
        let (site, now, key) = (self.site(), self.needs.clock.wall(), undo.order.key.clone());
        if let Some(command) = undo.command.clone() {
            let (order, deadline) = (undo.order.clone(), undo.deadline);
            let order = Order { key: Key::of(&[key.as_str(), "undo"]), command, deadline, ..order };
            return match self.carry_out(duty, &order, begun).await.input {
                Input::Failed { reason, .. } | Input::Unknown { reason, .. } => {
                    Input::Stays { key, reason }
                }
                _ => Input::Undone { key },
            };
        }
        let site = site.unwrap_or_default();
        let step = match Errand::undo(&duty.playbook, &undo.order, did, &site, now) {
            Ok(errand) => self.converse(errand, &site, duty).await,
            Err(error) => Step::Failed(error.to_string()),
        };
        match step {
            Step::Undone | Step::Done(_) => Input::Undone { key },
            Step::Failed(reason) | Step::Unknown(reason) => Input::Stays { key, reason },
            other => Input::Stays { key, reason: format!("{other:?}") },
        }
    }

    /// Drives an execution to completion. Once responses are halted, it makes no further changes
    /// except to roll back its own.
    async fn converse(&self, mut errand: Errand, site: &Site, duty: &Duty) -> Step {
        let now = self.needs.clock.wall();
        // The action was already charged to the site's budget.
        let (mut budget, mut reply, mut refused) = (Budget::default(), None, false);
        loop {
            // Actuators do not check fencing tokens. A paused node may have lost the run, in which
            // case this task is about to be dropped.
            while !self.owns(&duty.run) {
                sleep(LOOK_EVERY).await;
            }
            match errand.step(reply.take(), site, &mut budget, now) {
                Step::Ask(request)
                    if request.changes() && !duty.undoes && !refused && self.is_halted() =>
                {
                    refused = true;
                    reply = Some(Reply::Unsent("all responses are stopped".into()));
                }
                Step::Ask(request) => reply = Some(self.needs.outside.perform(request).await),
                end => return end,
            }
        }
    }
}

/// Returns the execution mode, given whether an earlier attempt may have been interrupted.
const fn manner(begun: bool) -> Manner {
    if begun { Manner::Again } else { Manner::First }
}
