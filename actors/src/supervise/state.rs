//! The state of a supervisor: its children, its state machine, and the execution of the machine's
//! actions.
//!
//! The machine decides which children restart, and when.

use super::{
    ActorContext, Child, ChildContext, Error, KILL_TIMEOUT, MAX_CHILDREN, START_TIMEOUT,
    SupervisorArgs, SupervisorMessage,
};
use crate::mailbox::Meter;
use crate::observe::{ActorFailure, Directory, Observed};
use domain::entity::hash_bytes;
use flow_control::supervision::{
    ChildFailure, ChildState, ExitReason, Supervision, SupervisionAction, SupervisionInput,
    SupervisorPolicy,
};
use flow_control::tree::LifecycleStatus;
use ractor::{ActorCell, ActorRef, RactorErr};
use serde::Serialize;
use std::time::Duration;

/// The published status of a supervisor.
#[derive(Clone, Debug, Serialize)]
pub struct SupervisorStatus {
    pub policy: SupervisorPolicy,
    /// The children, in start order. They are listed individually, so they are not serialized.
    #[serde(skip)]
    pub children: Vec<ChildStatus>,
    /// Restarts within the policy's window, at the time of publication.
    pub recent_restarts: usize,
    /// The most recent child failures, oldest first.
    #[serde(skip)]
    pub failures: Vec<ChildFailure>,
    pub escalated: bool,
}

/// The status of a child within its supervisor.
#[derive(Clone, Debug)]
pub struct ChildStatus {
    pub name: String,
    pub state: ChildState,
    /// Unrequested exits under this incarnation of the supervisor.
    pub exits: u64,
}

/// The interval between checks of whether a child stopped by an operator may start again.
const STOPPED_POLL_INTERVAL: Duration = Duration::from_millis(500);

/// A failure that the supervisor passes on to its own supervisor, with the reason.
pub(super) struct Escalation(pub(super) String);

/// One child. Its index in `slots` also identifies it to the state machine.
struct Slot {
    child: Child,
    path: String,
    /// The running incarnation. It is cleared before a deliberate stop, whose exit is thus ignored.
    cell: Option<ActorCell>,
    /// The number of the pending restart. A timer that carries another number is outdated.
    ticket: Option<u64>,
    /// Whether the child was added at runtime. Such a child is removed when it exits permanently.
    is_dynamic: bool,
    /// Whether the slot can be reused.
    is_vacant: bool,
}

/// The state of a supervisor.
pub struct SupervisorState {
    myself: ActorRef<SupervisorMessage>,
    path: String,
    context: ActorContext,
    machine: Supervision,
    slots: Vec<Slot>,
    /// The last restart ticket that was issued.
    tickets: u64,
    observed: Observed<SupervisorStatus>,
    /// Counts messages and the exits of children.
    pub(super) meter: Meter,
}

impl SupervisorState {
    pub(super) fn new(myself: ActorRef<SupervisorMessage>, arguments: SupervisorArgs) -> Self {
        let SupervisorArgs { path, policy, children, context } = arguments;
        let named = children.iter().map(|child| (child.name.clone(), child.restart));
        // The path gives each supervisor its own backoff jitter.
        let seed = context.seed ^ hash_bytes(path.as_bytes());
        let machine = Supervision::new(policy, named, seed);
        let slots: Vec<_> =
            children.into_iter().map(|child| Slot::new(&path, child, false)).collect();
        let observed =
            Observed::new(context.clock.clone(), status(&machine, &[], context.clock.now()));

        let meter = Meter::default();
        let metered = meter.clone();
        context.directory.attach_mailbox(&path, move || metered.metrics());

        // The children that were added to the previous incarnation are gone.
        context.directory.retain_children(&path, |child| {
            slots.iter().any(|slot: &Slot| slot.child.name == child)
        });
        context.directory.attach(&path, observed.clone());

        Self { myself, path, context, machine, slots, tickets: 0, observed, meter }
    }

    pub(super) fn path(&self) -> &str {
        &self.path
    }

    pub(super) const fn directory(&self) -> &Directory {
        &self.context.directory
    }

    pub(super) fn now(&self) -> Duration {
        self.context.clock.now()
    }

    pub(super) fn is_root(&self) -> bool {
        !self.path.contains('/')
    }

    pub(super) fn publish(&self) {
        self.observed.publish(status(&self.machine, &self.slots, self.now()));
    }

    /// Starts all children for the first time.
    pub(super) async fn start_all(&mut self) -> Result<(), Escalation> {
        for (index, slot) in self.slots.iter().enumerate() {
            self.context.directory.declare(&slot.path, index, slot.child.supervisor);
        }
        self.start((0..self.slots.len()).collect()).await
    }

    /// Starts the children whose backoff has elapsed, unless a later restart superseded `ticket`.
    pub(super) async fn restart_due(&mut self, ticket: u64) -> Result<(), Escalation> {
        let is_due = |index: &usize| self.slots[*index].ticket == Some(ticket);
        let indices: Vec<usize> = (0..self.slots.len()).filter(is_due).collect();
        for &index in &indices {
            self.slots[index].ticket = None;
        }
        self.start(indices).await
    }

    async fn start(&mut self, indices: Vec<usize>) -> Result<(), Escalation> {
        for index in indices {
            let slot = &self.slots[index];
            // A sibling's failed start may have rescheduled this child or stopped it permanently.
            let is_down = self.machine.child_state(index) == Some(ChildState::Down);
            if slot.ticket.is_some() || slot.cell.is_some() || is_down {
                continue;
            }
            // An operator has stopped this child, so check again later.
            if self.directory().is_stopped(&slot.path) {
                self.schedule(&[index], STOPPED_POLL_INTERVAL);
                continue;
            }

            match self.start_one(index).await {
                Ok(cell) => {
                    self.directory().mark_up(&self.slots[index].path, cell.clone());
                    self.slots[index].cell = Some(cell);
                    // A start causes no actions, so the list for them is discarded.
                    let started = SupervisionInput::ChildStarted(index);
                    self.machine.step(self.now(), started, &mut Vec::new());
                }
                Err(reason) => self.on_child_exit(index, ExitReason::StartupFailed(reason)).await?,
            }
        }
        Ok(())
    }

    async fn start_one(&self, index: usize) -> Result<ActorCell, String> {
        let slot = &self.slots[index];
        // Two incarnations must never run at once, so wait for the old one and its descendants.
        for cell in self.directory().live_actors(&slot.path) {
            cell.kill();
            if cell.wait(Some(KILL_TIMEOUT)).await.is_err() {
                return Err(format!("previous instance (ID {}) is still running", cell.get_id()));
            }
        }

        self.directory().declare(&slot.path, index, slot.child.supervisor);
        let start = (slot.child.start)(ChildContext {
            supervisor: self.myself.get_cell(),
            path: slot.path.clone(),
            context: self.context.clone(),
        });

        match tokio::time::timeout(START_TIMEOUT, start).await {
            Ok(Ok(cell)) => Ok(cell),
            Ok(Err(ractor::SpawnErr::StartupFailed(reason))) => Err(reason.to_string()),
            Ok(Err(error)) => Err(error.to_string()),
            Err(_) => Err(format!("failed to start within {START_TIMEOUT:?}")),
        }
    }

    /// Handles the exit of a linked actor, unless this supervisor stopped it.
    pub(super) async fn on_actor_stopped(
        &mut self,
        cell: &ActorCell,
        reason: ExitReason,
    ) -> Result<(), Escalation> {
        let is_match =
            |slot: &Slot| slot.cell.as_ref().is_some_and(|own| own.get_id() == cell.get_id());
        let Some(index) = self.slots.iter().position(is_match) else { return Ok(()) };

        self.slots[index].cell = None;
        self.on_child_exit(index, reason).await
    }

    async fn on_child_exit(&mut self, index: usize, reason: ExitReason) -> Result<(), Escalation> {
        let now = self.now();
        let path = self.slots[index].path.clone();
        if reason != ExitReason::Normal {
            tracing::warn!(path, %reason, "actor exited");
            let failure = ActorFailure { at: now, reason: reason.clone() };
            self.directory().record_failure(&path, failure);
        }

        let mut actions = Vec::new();
        let exited = SupervisionInput::ChildExited { child: index, reason };
        self.machine.step(now, exited, &mut actions);
        self.mark_down(index);

        for action in actions {
            match action {
                SupervisionAction::Stop { children } => {
                    for child in children {
                        self.stop(child).await;
                        self.mark_down(child);
                    }
                }
                SupervisionAction::Restart { children, after } => self.schedule(&children, after),
                SupervisionAction::Escalate { reason } => return Err(Escalation(reason)),
            }
        }
        Ok(())
    }

    /// Records that a child is not up, or removes it if it is dynamic and permanently down.
    fn mark_down(&mut self, index: usize) {
        let is_down = self.machine.child_state(index) == Some(ChildState::Down);
        let slot = &mut self.slots[index];
        if is_down && slot.is_dynamic {
            slot.is_vacant = true;
            self.context.directory.remove(&slot.path);
        } else {
            let status =
                if is_down { LifecycleStatus::Finished } else { LifecycleStatus::Restarting };
            self.context.directory.mark_down(&slot.path, status);
        }
    }

    /// Schedules a start of these children, which supersedes any that is pending for them.
    fn schedule(&mut self, indices: &[usize], after: Duration) {
        self.tickets += 1;
        let ticket = self.tickets;
        for &index in indices {
            self.slots[index].ticket = Some(ticket);
        }

        // The timer needs no cancellation: a message to a stopped supervisor is discarded.
        drop(self.myself.send_after(after, move || SupervisorMessage::RestartDue { ticket }));
    }

    /// Drains a child, and kills it if draining times out.
    async fn stop(&mut self, index: usize) {
        let slot = &mut self.slots[index];
        slot.ticket = None;
        let Some(cell) = slot.cell.take() else { return };

        let mut timed_out = false;
        if !slot.child.drain_timeout.is_zero() {
            match cell.drain_and_wait(Some(slot.child.drain_timeout)).await {
                Ok(()) => return,
                // Any other error means that the child is already exiting, as it is at shutdown.
                Err(error) => timed_out = matches!(error, RactorErr::Timeout),
            }
        }

        let ended = cell.kill_and_wait(Some(KILL_TIMEOUT)).await.is_ok();
        if timed_out || !ended {
            let outcome = if ended { "was killed" } else { "is still running after being killed" };
            tracing::warn!(path = slot.path, ended, "actor did not drain in time and {outcome}");
        }
    }

    /// Stops all children in reverse declaration order.
    pub(super) async fn stop_all(&mut self) {
        for index in (0..self.slots.len()).rev() {
            self.stop(index).await;
            if !self.slots[index].is_vacant {
                self.directory().mark_down(&self.slots[index].path, LifecycleStatus::Down);
            }
        }
    }

    /// Adds and starts a child. A failed start is handled like any other exit. Returns the reply
    /// for the caller, and separately any escalation that the start has caused.
    pub(super) async fn add(
        &mut self,
        child: Child,
    ) -> (Result<(), Error>, Result<(), Escalation>) {
        if self.find(&child.name).is_some() {
            return (Err(Error::NameTaken(child.name)), Ok(()));
        }
        let free = self.slots.iter().position(|slot| slot.is_vacant).unwrap_or(self.slots.len());
        if free >= MAX_CHILDREN {
            return (Err(Error::TooMany), Ok(()));
        }

        self.machine.insert(self.now(), free, child.name.clone(), child.restart);
        let slot = Slot::new(&self.path, child, true);
        if free == self.slots.len() {
            self.slots.push(slot);
        } else {
            self.slots[free] = slot;
        }

        (Ok(()), self.start(vec![free]).await)
    }

    pub(super) async fn remove(&mut self, name: &str) -> Result<(), Error> {
        let index = self.find(name).ok_or_else(|| Error::Unknown(name.to_owned()))?;
        self.machine.retire(index);
        self.stop(index).await;
        self.slots[index].is_vacant = true;
        self.directory().remove(&self.slots[index].path);
        Ok(())
    }

    fn find(&self, name: &str) -> Option<usize> {
        self.slots.iter().position(|slot| !slot.is_vacant && slot.child.name == name)
    }
}

impl Slot {
    fn new(parent: &str, child: Child, is_dynamic: bool) -> Self {
        let path = format!("{parent}/{}", child.name);
        Self { child, path, cell: None, ticket: None, is_dynamic, is_vacant: false }
    }
}

fn status(machine: &Supervision, slots: &[Slot], now: Duration) -> SupervisorStatus {
    let present = slots.iter().enumerate().filter(|(_, slot)| !slot.is_vacant);
    let children = present.map(|(index, slot)| ChildStatus {
        name: slot.child.name.clone(),
        state: machine.child_state(index).unwrap_or(ChildState::Down),
        exits: machine.exits(index),
    });
    SupervisorStatus {
        policy: *machine.policy(),
        children: children.collect(),
        recent_restarts: machine.recent_restarts(now),
        failures: machine.failures().cloned().collect(),
        escalated: machine.has_escalated(),
    }
}
