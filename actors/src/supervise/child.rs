//! Child specifications: a name, a restart rule and a factory.

use super::{Arguments, Context, Supervisor};
use crate::mailbox::{Envelope, Inbox};
use crate::ports::BoxFuture;
use flow::supervision::{Policy, Restart};
use ractor::{Actor, ActorCell, SpawnErr};
use std::fmt;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::time::Duration;

/// The time a stopping child has to drain its mailbox before it is killed. It is longer than any
/// handler may run, and well below the 30 s allowed for redeploying a node.
pub const DRAIN: Duration = Duration::from_secs(5);

/// The context passed to a child's factory.
#[derive(Clone, Debug)]
pub struct Place {
    /// The supervisor to which the child must be linked.
    pub supervisor: ActorCell,
    /// The child's path in the directory.
    pub path: String,
    pub context: Context,
}

/// A factory that starts an actor linked to the given supervisor.
pub type Start =
    Box<dyn Fn(Place) -> BoxFuture<'static, Result<ActorCell, SpawnErr>> + Send + Sync>;

/// The specification of a supervised child.
pub struct Child {
    pub(super) name: String,
    pub(super) restart: Restart,
    pub(super) supervisor: bool,
    pub(super) drain: Duration,
    pub(super) start: Start,
}

impl fmt::Debug for Child {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Child").field("name", &self.name).finish_non_exhaustive()
    }
}

impl Child {
    /// Creates a permanent worker with a custom factory. `name` must not contain `/`.
    pub fn new(name: impl Into<String>, start: Start) -> Self {
        let name = name.into();
        debug_assert!(!name.contains('/'), "a name with a slash makes two of a path: {name}");
        Self { name, restart: Restart::Permanent, supervisor: false, drain: DRAIN, start }
    }

    /// Creates a permanent worker whose `inbox` is reconnected on each restart.
    ///
    /// `make` builds the actor and its arguments for each incarnation. State that must survive a
    /// restart belongs in its captures.
    pub fn worker<A, M>(
        name: impl Into<String>,
        inbox: &Inbox<M>,
        make: impl Fn(&Place) -> (A, A::Arguments) + Send + Sync + 'static,
    ) -> Self
    where
        A: Actor<Msg = Envelope<M>>,
        M: Send + 'static,
    {
        let inbox = inbox.clone();
        let start: Start = Box::new(move |place| {
            let made = catch_unwind(AssertUnwindSafe(|| make(&place)));
            let inbox = inbox.clone();
            place.context.directory.count(&place.path, inbox.viewer());
            place.context.directory.holds(&place.path, inbox.holder());
            Box::pin(async move {
                let (actor, arguments) = made.map_err(startup_panic)?;
                let (actor, _) = place.supervisor.spawn_linked(None, actor, arguments).await?;
                inbox.connect(actor.clone());
                Ok(actor.get_cell())
            })
        });
        Self::new(name, start)
    }

    /// Creates a permanent supervisor. `children` is called once per incarnation.
    pub fn supervisor(
        name: impl Into<String>,
        policy: Policy,
        children: impl Fn() -> Vec<Self> + Send + Sync + 'static,
    ) -> Self {
        let start: Start = Box::new(move |place| {
            let children = catch_unwind(AssertUnwindSafe(&children));
            Box::pin(async move {
                let arguments = Arguments {
                    path: place.path,
                    policy,
                    children: children.map_err(startup_panic)?,
                    context: place.context,
                };
                let (actor, _) = place.supervisor.spawn_linked(None, Supervisor, arguments).await?;
                Ok(actor.get_cell())
            })
        });
        Self { supervisor: true, ..Self::new(name, start) }
    }

    /// Sets the restart rule.
    #[must_use]
    pub const fn restart(mut self, restart: Restart) -> Self {
        self.restart = restart;
        self
    }

    /// Overrides [`DRAIN_TIMEOUT`]. With a zero timeout, the child is killed immediately.
    #[must_use]
    pub const fn drain(mut self, drain: Duration) -> Self {
        self.drain = drain;
        self
    }
}

fn startup_panic(panic: Box<dyn std::any::Any + Send>) -> SpawnErr {
    SpawnErr::StartupFailed(crate::worker::panic_text(panic.as_ref()).into())
}
