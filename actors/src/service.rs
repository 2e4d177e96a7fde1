//! Runs an async loop as a supervised actor that receives no messages.
//!
//! The loop runs inside the actor, so the supervisor sees its return, error or panic as an exit of
//! that actor. Each incarnation gets a new loop from a factory, and state that must survive a
//! restart belongs in the factory's captures. A loop that owns its state can start only once and
//! belongs under a supervisor that escalates.

use crate::mailbox::MailboxMetrics;
use crate::ports::BoxFuture;
use crate::supervise::{Child, ChildContext};
use domain::lock;
use ractor::{Actor, ActorProcessingErr, ActorRef};
use serde::Serialize;
use std::fmt;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::sync::mpsc;

/// A running loop, which should only end with an error. A [`Fatal`](crate::supervise::Fatal) error
/// also stops its supervisor.
pub type ServiceLoop = BoxFuture<'static, Result<(), ActorProcessingErr>>;

/// A named loop that a supervisor can start. Cheap to clone.
#[derive(Clone)]
pub struct Service {
    name: String,
    factory: Arc<dyn Fn(&ChildContext) -> ServiceLoop + Send + Sync>,
}

impl fmt::Debug for Service {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Service").field(&self.name).finish()
    }
}

impl Service {
    /// Creates a restartable service. State captured by `factory` survives restarts.
    pub fn new(
        name: impl Into<String>,
        factory: impl Fn(&ChildContext) -> ServiceLoop + Send + Sync + 'static,
    ) -> Self {
        Self { name: name.into(), factory: Arc::new(factory) }
    }

    /// Creates a service that can start only once, because its state is lost when it ends.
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
        let factory = self.factory;
        Self::new(self.name, move |child| {
            attach(child);
            factory(child)
        })
    }

    /// Returns the child specification. Without a mailbox to drain, stopping kills it immediately.
    pub fn child(&self) -> Child {
        let factory = Arc::clone(&self.factory);
        let start: crate::supervise::ChildFactory = Box::new(move |child| {
            let service = ServiceActor(Arc::clone(&factory), child.clone());
            Box::pin(async move {
                let (actor, _) = child.supervisor.spawn_linked(None, service, ()).await?;
                Ok(actor.get_cell())
            })
        });
        Child::new(self.name.clone(), start).drain_timeout(Duration::ZERO)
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

/// Returns a hook that exposes the depth of the loop's work queue as its mailbox depth.
pub fn observe_queue<T: Send + 'static>(
    queue: &mpsc::Sender<T>,
) -> impl Fn(&ChildContext) + Send + Sync + use<T> {
    // Hold a weak sender, because the loop may end when the last strong one is dropped.
    let queue = queue.downgrade();
    move |child| {
        let queue = queue.clone();
        let waiting = move || queue.upgrade().map_or(0, |q| q.max_capacity() - q.capacity());
        let read = move || MailboxMetrics { depth: waiting(), ..MailboxMetrics::default() };
        child.context.directory.attach_mailbox(&child.path, read);
    }
}

/// One incarnation of a service.
struct ServiceActor(Arc<dyn Fn(&ChildContext) -> ServiceLoop + Send + Sync>, ChildContext);

/// The uninhabited message type of a service.
enum NoMessage {}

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
        // Here the loop's panic is the actor's, and a kill cancels it at any await point.
        (self.0)(&self.1).await?;
        Err("service exited unexpectedly".into())
    }
}
