//! The parts from which subsystems assemble a node's supervision tree.
//!
//! A [`Service`] is an actor with a [`Behavior`], a supervisor, or a loop that pulls its own work
//! from a socket or queue. A loop runs inside an actor, so the supervisor sees its return, error or
//! panic as an exit of that actor. Each incarnation comes from a factory, and state that must
//! survive a restart belongs in the factory's captures. A loop that owns its state can start only
//! once and belongs under a supervisor that escalates.

use crate::behavior::{Behavior, BehaviorActor};
use crate::mailbox::{Inbox, MailboxMetrics};
use crate::ports::BoxFuture;
use crate::supervise::{Child, ChildContext};
use domain::lock;
use flow_control::supervision::SupervisorPolicy;
use ractor::{Actor, ActorProcessingErr, ActorRef};
use serde::Serialize;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::sync::mpsc;

/// A running loop, which should only end with an error. A [`Fatal`](crate::supervise::Fatal) error
/// also stops its supervisor.
pub type ServiceLoop = BoxFuture<'static, Result<(), ActorProcessingErr>>;

type LoopFactory = Arc<dyn Fn(&ChildContext) -> ServiceLoop + Send + Sync>;

/// A named, reusable child specification. Cheap to clone.
#[derive(Clone, derive_more::Debug)]
#[debug("Service({:?})", self.name)]
pub struct Service {
    name: String,
    child: Arc<dyn Fn(&str) -> Child + Send + Sync>,
}

impl Service {
    fn from_fn(
        name: impl Into<String>,
        child: impl Fn(&str) -> Child + Send + Sync + 'static,
    ) -> Self {
        Self { name: name.into(), child: Arc::new(child) }
    }

    /// Creates a restartable loop. State captured by `factory` survives restarts.
    pub fn new(
        name: impl Into<String>,
        factory: impl Fn(&ChildContext) -> ServiceLoop + Send + Sync + 'static,
    ) -> Self {
        let factory: LoopFactory = Arc::new(factory);
        Self::from_fn(name, move |name| {
            let factory = Arc::clone(&factory);
            let start: crate::supervise::ChildFactory = Box::new(move |child| {
                // A loop has no mailbox. It shows zeros unless an observer attaches other metrics.
                child.context.directory.attach_mailbox(&child.path, MailboxMetrics::default);
                let service = ServiceActor { factory: Arc::clone(&factory), child: child.clone() };
                Box::pin(async move {
                    let (actor, _) = child.supervisor.spawn_linked(None, service, ()).await?;
                    Ok(actor.get_cell())
                })
            });
            // A loop has no messages to drain, so stopping kills it at once.
            Child::new(name, start).drain_timeout(Duration::ZERO)
        })
    }

    /// Creates an actor that receives the messages sent to `inbox`. Stopping kills it immediately,
    /// so its handler must leave durable state consistent at every await point.
    pub fn actor<B: Behavior>(
        name: impl Into<String>,
        inbox: &Inbox<B::Message>,
        make: impl Fn(&ChildContext) -> B + Send + Sync + 'static,
    ) -> Self {
        let inbox = inbox.clone();
        let make = Arc::new(make);

        Self::from_fn(name, move |name| {
            let own_inbox = inbox.clone();
            let make = Arc::clone(&make);
            let build =
                move |child: &ChildContext| BehaviorActor::new(make(child), &own_inbox, child);
            Child::worker(name, &inbox, build).drain_timeout(Duration::ZERO)
        })
    }

    /// Creates a supervisor. More children can be added through a
    /// [`Group`](crate::supervise::Group).
    pub fn supervisor(
        name: impl Into<String>,
        policy: SupervisorPolicy,
        children: Vec<Self>,
    ) -> Self {
        Self::from_fn(name, move |name| {
            let children = children.clone();
            Child::supervisor(name, policy, move || children.iter().map(Self::child).collect())
        })
    }

    /// Creates a loop that can start only once, because its state is lost when it ends.
    pub fn once(name: impl Into<String>, future: ServiceLoop) -> Self {
        let future = Mutex::new(Some(future));
        Self::new(name, move |_| {
            let future = lock(&future).take();
            future.unwrap_or_else(|| Box::pin(async { Err("service state was lost".into()) }))
        })
    }

    /// Adds a hook that attaches observations to the directory on each start.
    #[must_use]
    pub fn with_observer(self, attach: impl Fn(&ChildContext) + Send + Sync + 'static) -> Self {
        let child = self.child;
        let attach = Arc::new(attach);
        Self::from_fn(self.name, move |name| {
            let attach = Arc::clone(&attach);
            child(name).on_start(move |context| attach(context))
        })
    }

    pub fn child(&self) -> Child {
        (self.child)(&self.name)
    }
}

/// Returns a hook that exposes state that outlives the loop, read on demand.
pub fn observe_state<T: Serialize>(
    read: impl Fn() -> T + Send + Sync + 'static,
) -> impl Fn(&ChildContext) + Send + Sync {
    let read = Arc::new(read);
    move |child| {
        let read = Arc::clone(&read);
        child.context.directory.attach_reader(&child.path, move || read());
    }
}

/// Returns a hook that exposes the metrics of a loop's work as those of its mailbox.
pub fn observe_work(
    read: impl Fn() -> MailboxMetrics + Send + Sync + 'static,
) -> impl Fn(&ChildContext) + Send + Sync {
    let read = Arc::new(read);
    move |child| {
        let read = Arc::clone(&read);
        child.context.directory.attach_mailbox(&child.path, move || read());
    }
}

/// Returns a hook that exposes the depth of the loop's work queue as its mailbox depth.
pub fn observe_queue<T: Send + 'static>(
    queue: &mpsc::Sender<T>,
) -> impl Fn(&ChildContext) + Send + Sync + use<T> {
    // Hold a weak sender, because the loop may end when the last strong one is dropped.
    let queue = queue.downgrade();
    let waiting =
        move || queue.upgrade().map_or(0, |queue| queue.max_capacity() - queue.capacity());
    observe_work(move || MailboxMetrics { depth: waiting(), ..MailboxMetrics::default() })
}

/// One incarnation of a loop.
struct ServiceActor {
    factory: LoopFactory,
    child: ChildContext,
}

/// The uninhabited message type of a loop.
enum NoMessage {}

impl ractor::Message for NoMessage {}

impl Actor for ServiceActor {
    type Msg = NoMessage;
    type State = ();
    type Arguments = ();

    async fn pre_start(&self, _: ActorRef<NoMessage>, (): ()) -> Result<(), ActorProcessingErr> {
        Ok(())
    }

    async fn post_start(
        &self,
        _: ActorRef<NoMessage>,
        (): &mut (),
    ) -> Result<(), ActorProcessingErr> {
        // The loop runs inside `post_start`, so that its panic fails the actor, and killing the
        // actor cancels it at any await point. The gate pauses it during a suspension.
        let gate = self.child.context.directory.gate(&self.child.path);
        gate.run((self.factory)(&self.child)).await?;
        Err("service exited unexpectedly".into())
    }
}
