//! Actors that consist of a message handler, their state and some background tasks.
//!
//! A [`Behavior`] handles one typed message at a time. Work that must not block the mailbox runs in
//! tasks of its [`Context`], which pause while the actor is suspended and end with it.
//!
//! An operator can *suspend* an actor, and its *gate* is the switch that then pauses its tasks.

use crate::gate::Gate;
use crate::mailbox::{Envelope, Inbox};
use crate::observe::Observed;
use crate::ports::BoxFuture;
use crate::supervise::{ChildContext, Group, TASK_PANICKED};
use crate::worker::panic_message;
use ractor::{Actor, ActorCell, ActorRef};
use serde::Serialize;
use std::future::poll_fn;
use std::marker::PhantomData;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::task::Poll;
use std::time::Duration;
use tokio::task::{AbortHandle, JoinSet};
use tokio::time::sleep;

/// The result of a handler. An error fails the actor, and its supervisor decides what follows.
pub type Handled = Result<(), ractor::ActorProcessingErr>;

/// The state and message handler of one incarnation of an actor.
pub trait Behavior: Send + Sized + 'static {
    type Message: Send + 'static;
    type Status: Serialize + Clone + Send + Sync + 'static;

    /// Starts timers and background tasks, before the first message.
    fn start(&mut self, cx: &mut Context<Self::Message>);

    fn handle(
        &mut self,
        message: Self::Message,
        cx: &mut Context<Self::Message>,
    ) -> impl Future<Output = Handled> + Send;

    /// Returns the state that operators see. It is called after each message.
    fn status(&self) -> Self::Status;
}

/// An actor's access to its own mailbox, tasks and place in the tree.
pub struct Context<M> {
    inbox: Inbox<M>,
    cell: ActorCell,
    child: ChildContext,
    gate: Gate,
    tasks: JoinSet<()>,
    timer: Option<AbortHandle>,
}

impl<M: Send + 'static> Context<M> {
    pub const fn inbox(&self) -> &Inbox<M> {
        &self.inbox
    }

    pub const fn cell(&self) -> &ActorCell {
        &self.cell
    }

    pub const fn gate(&self) -> &Gate {
        &self.gate
    }

    /// Returns the supervisor `name` that shares this actor's parent.
    pub fn sibling_group(&self, name: &str) -> Group {
        let parent = self.child.path.rsplit_once('/').map_or("", |(parent, _)| parent);
        Group::new(self.child.context.directory.clone(), format!("{parent}/{name}"))
    }

    /// Runs a background task. If it panics, the actor fails.
    pub fn spawn(&mut self, task: impl Future<Output = ()> + Send + 'static) -> AbortHandle {
        // Discard the finished tasks, which would otherwise accumulate.
        while self.tasks.try_join_next().is_some() {}
        self.tasks.spawn(supervise_task(Box::pin(task), self.gate.clone(), self.cell.clone()))
    }

    /// Runs a background task and delivers its result as a message.
    pub fn run(&mut self, task: impl Future<Output = M> + Send + 'static) -> AbortHandle {
        // Unlike a plain send, a credited one waits if the inbox cannot take the message yet.
        let mailbox = self.inbox.credited(1);
        self.spawn(async move { mailbox.send(task.await).await })
    }

    /// Delivers `message` after `delay`, and cancels the previously scheduled message.
    pub fn schedule(&mut self, delay: Duration, message: M) {
        let timer = self.run(async move {
            sleep(delay).await;
            message
        });
        if let Some(previous) = self.timer.replace(timer) {
            previous.abort();
        }
    }

    /// Ends the actor normally after the current message.
    pub fn stop(&self) {
        self.cell.stop(None);
    }
}

/// Runs a task under the actor's gate, and stops the actor if the task panics.
async fn supervise_task(mut task: BoxFuture<'static, ()>, gate: Gate, actor: ActorCell) {
    let guarded = poll_fn(|cx| {
        catch_unwind(AssertUnwindSafe(|| task.as_mut().poll(cx))).unwrap_or_else(|panic| {
            actor.stop(Some(format!("{TASK_PANICKED}: {}", panic_message(panic.as_ref()))));
            Poll::Ready(())
        })
    });
    gate.run(guarded).await;
}

/// Runs a [`Behavior`] as a ractor actor.
pub(crate) struct BehaviorActor<B>(PhantomData<fn(B)>);

pub(crate) struct BehaviorArgs<B: Behavior> {
    behavior: B,
    inbox: Inbox<B::Message>,
    child: ChildContext,
    observed: Observed<B::Status>,
}

pub(crate) struct BehaviorState<B: Behavior> {
    behavior: B,
    cx: Context<B::Message>,
    observed: Observed<B::Status>,
}

impl<B: Behavior> BehaviorActor<B> {
    /// Returns the actor and its start arguments. Also registers its status in the directory, where
    /// operators look up actors by their path in the supervision tree.
    pub(crate) fn new(
        behavior: B,
        inbox: &Inbox<B::Message>,
        child: &ChildContext,
    ) -> (Self, BehaviorArgs<B>) {
        let observed = Observed::new(child.context.clock.clone(), behavior.status());
        child.context.directory.attach(&child.path, observed.clone());

        let arguments =
            BehaviorArgs { behavior, inbox: inbox.clone(), child: child.clone(), observed };
        (Self(PhantomData), arguments)
    }
}

impl<B: Behavior> Actor for BehaviorActor<B> {
    type Msg = Envelope<B::Message>;
    type State = BehaviorState<B>;
    type Arguments = BehaviorArgs<B>;

    async fn pre_start(
        &self,
        myself: ActorRef<Self::Msg>,
        BehaviorArgs { mut behavior, inbox, child, observed }: BehaviorArgs<B>,
    ) -> Result<Self::State, ractor::ActorProcessingErr> {
        let cell = myself.get_cell();
        let gate = child.context.directory.gate(&child.path);
        inbox.connect(myself);

        let mut cx = Context { inbox, cell, child, gate, tasks: JoinSet::new(), timer: None };
        behavior.start(&mut cx);
        Ok(BehaviorState { behavior, cx, observed })
    }

    async fn handle(
        &self,
        _: ActorRef<Self::Msg>,
        envelope: Self::Msg,
        state: &mut Self::State,
    ) -> Handled {
        // Until `_guard` drops, the message counts as in flight and holds its sender's credit.
        let (message, _guard) = envelope.open();
        state.behavior.handle(message, &mut state.cx).await?;
        state.observed.publish(state.behavior.status());
        Ok(())
    }

    async fn post_stop(&self, _: ActorRef<Self::Msg>, state: &mut Self::State) -> Handled {
        state.cx.tasks.shutdown().await;
        Ok(())
    }
}
