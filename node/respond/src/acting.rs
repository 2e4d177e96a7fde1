//! Carries out an order and takes it back, by the conversations of its actuators.

use super::driving::Done;
use super::{LOOK_EVERY, Responses};
use actors::losses::Loss;
use response::actions::{Effect, Errand, Manner, Reply, Site, Step};
use response::order::{Key, Order};
use response::run::{Input, Undo};
use response::safety::Budget;
use tokio::time::sleep;

/// Bytes of what an agent says that variables may have: the state of a run has room for some.
const OUTPUT_BYTES: usize = 8 << 10;

/// For whom an order is taken up.
#[derive(Clone)]
pub(super) struct Duty {
    pub run: String,
    pub playbook: String,
    /// It undoes something, which goes on while all responses are stopped.
    pub undoes: bool,
}

impl Responses {
    /// Carries out an order of a playbook. With `begun` it may have been carried out before.
    pub(super) async fn carry_out(&self, duty: &Duty, order: &Order, begun: bool) -> Done {
        let (site, now, key) = (self.site(), self.needs.clock.wall(), order.key.clone());
        let site = site.unwrap_or_default();
        let step = match Errand::new(&duty.playbook, order, manner(begun), &site, now) {
            Ok(errand) => self.converse(errand, &site, duty).await,
            // It may have been done by what was configured then.
            Err(error) if begun => Step::Unknown(error.to_string()),
            Err(error) => Step::Failed(error.to_string()),
        };
        let (input, effects) = match step {
            Step::Done(mut effects) => {
                // It is kept with the variables that it sets.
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

    /// Undoes what an order did.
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

    /// Has a conversation to its end. One that acts changes nothing more once all responses are
    /// stopped, but for undoing what it began.
    async fn converse(&self, mut errand: Errand, site: &Site, duty: &Duty) -> Step {
        let now = self.needs.clock.wall();
        // The run has taken its part of the site's budget before this.
        let (mut budget, mut reply, mut refused) = (Budget::default(), None, false);
        loop {
            // No actuator knows epochs. A node that stood still may have lost the run meanwhile,
            // and is about to drop this conversation.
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

/// Whoever was at it before may be gone.
const fn manner(begun: bool) -> Manner {
    if begun { Manner::Again } else { Manner::First }
}
