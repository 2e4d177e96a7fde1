//! Child specifications: a name, a restart rule and a factory.
//!
//! A *permanent* child is restarted after any exit.

use super::{ActorContext, Supervisor, SupervisorArgs};
use crate::mailbox::{Envelope, Inbox};
use crate::ports::BoxFuture;
use flow_control::supervision::{Restart, SupervisorPolicy};
use ractor::{Actor, ActorCell, SpawnErr};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::time::Duration;

/// The time a stopping child has to drain its mailbox before it is killed. It is longer than any
/// handler may run, and well below the 30 s allowed for redeploying a node.
pub const DRAIN_TIMEOUT: Duration = Duration::from_secs(5);

/// The context passed to a child's factory.
#[derive(Clone, Debug)]
pub struct ChildContext {
    /// The supervisor to which the child must be linked.
    pub supervisor: ActorCell,
    pub path: String,
    pub context: ActorContext,
}

/// A factory that starts an actor linked to the given supervisor.
pub type ChildFactory =
    Box<dyn Fn(ChildContext) -> BoxFuture<'static, Result<ActorCell, SpawnErr>> + Send + Sync>;

/// The specification of a supervised child.
#[derive(derive_more::Debug)]
#[debug("Child({:?})", self.name)]
pub struct Child {
    pub(super) name: String,
    pub(super) restart: Restart,
    pub(super) supervisor: bool,
    pub(super) drain_timeout: Duration,
    pub(super) start: ChildFactory,
}

impl Child {
    /// Creates a permanent worker with a custom factory. `name` must not contain `/`.
    pub fn new(name: impl Into<String>, start: ChildFactory) -> Self {
        let name = name.into();
        debug_assert!(!name.contains('/'), "child name must not contain a slash: {name}");
        Self {
            name,
            restart: Restart::Permanent,
            supervisor: false,
            drain_timeout: DRAIN_TIMEOUT,
            start,
        }
    }

    /// Creates a permanent worker whose `inbox` is reconnected on each restart.
    ///
    /// `make` builds the actor and its arguments for each incarnation. State that must survive a
    /// restart belongs in its captures.
    pub fn worker<A, M>(
        name: impl Into<String>,
        inbox: &Inbox<M>,
        make: impl Fn(&ChildContext) -> (A, A::Arguments) + Send + Sync + 'static,
    ) -> Self
    where
        A: Actor<Msg = Envelope<M>>,
        M: Send + 'static,
    {
        let name = name.into();
        let inbox = inbox.clone();
        // Children named `kind[key]` share one histogram.
        let kind = name.split('[').next().unwrap_or_default().to_owned();

        let start: ChildFactory = Box::new(move |child| {
            let wait = &child.context.directory.timings().mailbox_wait;
            inbox.record_wait_in(wait.with_labels(&[("actor", &kind)]));

            // This runs on the supervisor, so a panic must only fail the child's start.
            let built = catch_unwind(AssertUnwindSafe(|| make(&child)));
            let inbox = inbox.clone();
            child.context.directory.attach_mailbox(&child.path, inbox.metrics_reader());
            child.context.directory.attach_suspender(&child.path, inbox.suspender());

            Box::pin(async move {
                let (actor, arguments) = built.map_err(startup_panic)?;
                let (actor, _) = child.supervisor.spawn_linked(None, actor, arguments).await?;
                inbox.connect(actor.clone());
                Ok(actor.get_cell())
            })
        });

        Self::new(name, start)
    }

    /// Creates a permanent supervisor. `children` is called once per incarnation.
    pub fn supervisor(
        name: impl Into<String>,
        policy: SupervisorPolicy,
        children: impl Fn() -> Vec<Self> + Send + Sync + 'static,
    ) -> Self {
        let start: ChildFactory = Box::new(move |child| {
            let children = catch_unwind(AssertUnwindSafe(&children));
            Box::pin(async move {
                let ChildContext { supervisor, path, context } = child;
                let children = children.map_err(startup_panic)?;
                let arguments = SupervisorArgs { path, policy, children, context };
                let (actor, _) = supervisor.spawn_linked(None, Supervisor, arguments).await?;
                Ok(actor.get_cell())
            })
        });

        Self { supervisor: true, ..Self::new(name, start) }
    }

    #[must_use]
    pub const fn restart(mut self, restart: Restart) -> Self {
        self.restart = restart;
        self
    }

    /// Calls `hook` on each start, after the factory has made its own entries in the directory.
    #[must_use]
    pub fn on_start(self, hook: impl Fn(&ChildContext) + Send + Sync + 'static) -> Self {
        let inner = self.start;
        let start: ChildFactory = Box::new(move |child| {
            let starting = inner(child.clone());
            hook(&child);
            starting
        });
        Self { start, ..self }
    }

    /// Overrides [`DRAIN_TIMEOUT`]. With a zero timeout, the child is killed immediately.
    #[must_use]
    pub const fn drain_timeout(mut self, drain: Duration) -> Self {
        self.drain_timeout = drain;
        self
    }
}

fn startup_panic(panic: Box<dyn std::any::Any + Send>) -> SpawnErr {
    SpawnErr::StartupFailed(crate::worker::panic_message(panic.as_ref()).into())
}
