//! Runs an async loop as a supervised actor that receives no messages.
//!
//! The loop runs inside the actor, so the supervisor sees its return, error or panic as an exit of
//! that actor. Each incarnation gets a new loop from a factory, and state that must survive a
//! restart belongs in the factory's captures. A loop that owns its state can start only once and
//! belongs under a supervisor that escalates.

use crate::mailbox::MailboxView;
use crate::ports::BoxFuture;
use crate::supervise::{Child, Place};
use ractor::{Actor, ActorProcessingErr, ActorRef};
use serde::Serialize;
use std::fmt;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;
use tokio::sync::mpsc;

/// A running loop, which should only end with an error. A [`Fatal`](crate::supervise::Fatal) error
/// also stops its supervisor.
pub type Loop = BoxFuture<'static, Result<(), ActorProcessingErr>>;

/// A named loop that a supervisor can start. Cheap to clone.
#[derive(Clone)]
pub struct Service {
    name: String,
    begin: Arc<dyn Fn(&Place) -> Loop + Send + Sync>,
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
        begin: impl Fn(&Place) -> Loop + Send + Sync + 'static,
    ) -> Self {
        Self { name: name.into(), begin: Arc::new(begin) }
    }

    /// Creates a service that can start only once, because its state is lost when it ends.
    pub fn once(name: impl Into<String>, all: Loop) -> Self {
        let all = Mutex::new(Some(all));
        Self::new(name, move |_| {
            let all = all.lock().unwrap_or_else(PoisonError::into_inner).take();
            all.unwrap_or_else(|| Box::pin(async { Err("its state was lost with it".into()) }))
        })
    }

    /// Adds a hook that attaches observations to the directory on each start.
    #[must_use]
    pub fn showing(self, show: impl Fn(&Place) + Send + Sync + 'static) -> Self {
        let begin = self.begin;
        Self::new(self.name, move |place| {
            show(place);
            begin(place)
        })
    }

    /// Returns the child specification. The child has no mailbox to drain, so stopping it kills it
    /// immediately.
    pub fn child(&self) -> Child {
        let begin = Arc::clone(&self.begin);
        let start: crate::supervise::Start = Box::new(move |place| {
            let running = Running(Arc::clone(&begin), place.clone());
            Box::pin(async move {
                let (actor, _) = place.supervisor.spawn_linked(None, running, ()).await?;
                Ok(actor.get_cell())
            })
        });
        Child::new(self.name.clone(), start).drain(Duration::ZERO)
    }
}

/// Returns a hook that exposes state that outlives the loop, read on demand.
pub fn state<T: Serialize>(
    look: impl Fn() -> T + Send + Sync + 'static,
) -> impl Fn(&Place) + Send + Sync {
    let look = Arc::new(look);
    move |place| {
        let look = Arc::clone(&look);
        place.context.directory.show(&place.path, move || look());
    }
}

/// Returns a hook that exposes the depth of the loop's work queue as its mailbox depth.
pub fn queue<T: Send + 'static>(queue: &mpsc::Sender<T>) -> impl Fn(&Place) + Send + Sync + use<T> {
    // Hold a weak sender, because the loop may end when the last strong one is dropped.
    let queue = queue.downgrade();
    move |place| {
        let queue = queue.clone();
        let waiting = move || queue.upgrade().map_or(0, |q| q.max_capacity() - q.capacity());
        let look = move || MailboxView { depth: waiting(), ..MailboxView::default() };
        place.context.directory.count(&place.path, look);
    }
}

/// One incarnation of a service.
struct Running(Arc<dyn Fn(&Place) -> Loop + Send + Sync>, Place);

/// The uninhabited message type of a service.
enum Nothing {}

impl Actor for Running {
    type Msg = Nothing;
    type State = ();
    type Arguments = ();

    async fn pre_start(&self, _: ActorRef<Nothing>, (): ()) -> Result<(), ActorProcessingErr> {
        Ok(())
    }

    async fn post_start(
        &self,
        _: ActorRef<Nothing>,
        (): &mut (),
    ) -> Result<(), ActorProcessingErr> {
        // Running the loop here makes its panic the actor's, and lets a kill cancel it at any await
        // point.
        (self.0)(&self.1).await?;
        Err("it ended by itself".into())
    }
}
