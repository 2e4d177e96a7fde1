//! The supervisor actor. It starts its children, observes their exits, and executes the decisions
//! of `flow::supervision`.
//!
//! By default, ractor stops a parent when any child exits and restarts nothing. This supervisor
//! handles every exit. To escalate, it stops its children in reverse order and fails, which leaves
//! the decision to its own supervisor. A child that needs state across restarts must load it when
//! it starts.

mod branch;
mod child;

pub use branch::{ChildView, SupervisorView};
pub use child::{Child, DRAIN, Place, Start};

use crate::observe::{Directory, LastFailure};
use crate::ports::Clock;
use branch::Branch;
use flow::supervision::{Exit, Policy};
use flow::tree::Status;
use ractor::concurrency::JoinHandle;
use ractor::{Actor, ActorProcessingErr, ActorRef, SpawnErr, SupervisionEvent};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::oneshot;

/// The time a child has to start before the start counts as failed. Loading the largest checkpoint
/// takes under a second.
pub const START_TIMEOUT: Duration = Duration::from_secs(10);

/// The time to wait for a killed actor. It stops at its next await point, unless it is in a busy
/// loop.
pub const KILL_WAIT: Duration = Duration::from_secs(1);

/// The maximum number of children per supervisor, including those added at runtime.
pub const CHILDREN: usize = 4_096;

/// The context shared by all actors of a node.
#[derive(Clone, Debug)]
pub struct Context {
    pub clock: Arc<dyn Clock>,
    pub directory: Directory,
    /// The seed for the jitter of restart backoff.
    pub seed: u64,
}

/// An error from adding or removing a child.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    #[error("there is a child `{0}` already")]
    NameTaken(String),
    #[error("there is no child `{0}`")]
    Unknown(String),
    /// The supervisor already has [`MAX_CHILDREN`] children.
    #[error("a supervisor has at most {CHILDREN} children")]
    TooMany,
}

/// An unrecoverable actor error. The supervisor escalates immediately instead of restarting the
/// actor.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct Fatal(pub String);

/// A message to a running supervisor.
#[derive(Debug)]
pub enum Message {
    /// A restart backoff has elapsed. The supervisor sends this to itself.
    Due {
        /// Identifies the scheduled restart.
        ticket: u64,
    },
    /// Adds and starts a child, which is removed when it exits permanently.
    Add(Child, oneshot::Sender<Result<(), Error>>),
    /// Drains and removes the named child.
    Remove(String, oneshot::Sender<Result<(), Error>>),
}

/// The startup arguments of a supervisor.
#[derive(Debug)]
pub struct Arguments {
    /// The supervisor's path in the directory.
    pub path: String,
    pub policy: Policy,
    /// The children, in start order.
    pub children: Vec<Child>,
    pub context: Context,
}

/// The actor that starts, restarts and stops a list of children.
#[derive(Clone, Copy, Debug)]
pub struct Supervisor;

/// Starts the root supervisor of a tree. If it escalates, the whole tree stops, the returned handle
/// completes, and the directory records the reason.
pub async fn root(
    name: &str,
    policy: Policy,
    children: Vec<Child>,
    context: Context,
) -> Result<(ActorRef<Message>, JoinHandle<()>), SpawnErr> {
    context.directory.declare(name, 0, true);
    let directory = context.directory.clone();
    let arguments = Arguments { path: name.to_owned(), policy, children, context };
    let (actor, handle) = Actor::spawn(None, Supervisor, arguments).await?;
    directory.up(name, actor.get_cell());
    Ok((actor, handle))
}

impl Actor for Supervisor {
    type Msg = Message;
    type State = Branch;
    type Arguments = Arguments;

    async fn pre_start(
        &self,
        myself: ActorRef<Message>,
        arguments: Arguments,
    ) -> Result<Branch, ActorProcessingErr> {
        let mut branch = Branch::new(myself, arguments);
        let started = branch.start_all().await;
        finish(&mut branch, started).await?;
        Ok(branch)
    }

    async fn handle(
        &self,
        _myself: ActorRef<Message>,
        message: Message,
        branch: &mut Branch,
    ) -> Result<(), ActorProcessingErr> {
        let done = match message {
            Message::Due { ticket } => branch.due(ticket).await,
            Message::Add(child, reply) => {
                let (answer, done) = branch.add(child).await;
                drop(reply.send(answer));
                done
            }
            Message::Remove(name, reply) => {
                drop(reply.send(branch.remove(&name).await));
                Ok(())
            }
        };
        finish(branch, done).await
    }

    async fn handle_supervisor_evt(
        &self,
        _myself: ActorRef<Message>,
        event: SupervisionEvent,
        branch: &mut Branch,
    ) -> Result<(), ActorProcessingErr> {
        let (cell, reason) = match event {
            SupervisionEvent::ActorFailed(cell, error) if error.is::<Fatal>() => {
                (cell, Exit::Fatal(error.to_string()))
            }
            SupervisionEvent::ActorFailed(cell, error) => (cell, Exit::Failed(error.to_string())),
            SupervisionEvent::ActorTerminated(cell, _, reason) => {
                let exit = match reason.as_deref() {
                    Some("killed") => Exit::Killed,
                    Some("actor_task_cancelled") => Exit::Cancelled,
                    _ => Exit::Normal,
                };
                (cell, exit)
            }
            _ => return Ok(()),
        };
        let done = branch.ended(&cell, reason).await;
        finish(branch, done).await
    }

    async fn post_stop(
        &self,
        _myself: ActorRef<Message>,
        branch: &mut Branch,
    ) -> Result<(), ActorProcessingErr> {
        branch.stop_all().await;
        branch.directory().down(branch.path(), Status::Finished);
        Ok(())
    }
}

/// Publishes the status. On escalation, also stops all children and fails with the reason.
async fn finish(
    branch: &mut Branch,
    done: Result<(), branch::Escalation>,
) -> Result<(), ActorProcessingErr> {
    let Err(branch::Escalation(reason)) = done else {
        branch.publish();
        return Ok(());
    };
    tracing::error!(path = branch.path(), reason, "supervisor gives up");
    branch.stop_all().await;
    branch.publish();
    let directory = branch.directory();
    directory.down(branch.path(), Status::Down);
    if branch.is_root() {
        let failure = LastFailure { at: branch.now(), reason: Exit::Failed(reason.clone()) };
        directory.failed(branch.path(), failure);
    }
    Err(reason.into())
}
