//! The actor `steward`, which owns a node's administration actor and its sessions with the peers.
//!
//! The *administration actor* executes operators' requests to inspect or control this node's
//! actors. Only the node with the lower ID dials, so that each pair has one session.

use super::ActorAdmin;
use super::endpoint::Endpoint;
use super::local::RATE_WINDOW;
use super::relay;
use super::session::{SessionPeers, SessionSupervisor};
use actors::behavior::{Behavior, Context, Handled};
use cluster::transport::{BoxStream, Caller};
use ractor::{Actor, ActorCell, ActorRef, SpawnErr};
use ractor_cluster::NodeServerMessage;
use serde::Serialize;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;
use tokio::task::{AbortHandle, JoinSet};
use tokio::time::sleep;

/// The interval at which missing sessions are dialed, and peers are checked against the deny list.
const CHECK_INTERVAL: Duration = Duration::from_secs(1);

/// The time before a peer that broke a limit is dialed again.
const VIOLATION_PAUSE: Duration = Duration::from_secs(60);

pub(super) enum ManagerMessage {
    /// Measures the message rates of this node's actors.
    SampleRates,
    /// Dials the peers with a higher ID that have no session.
    Dial,
    /// A peer has dialed this node.
    Accepted(Caller, BoxStream),
}

#[derive(Clone, Serialize)]
pub(super) struct ManagerStatus {
    /// The peers to whose administration actor this node holds a reference.
    sessions: Vec<String>,
    remote_calls: u64,
    control_calls: u64,
}

pub(super) struct SessionManager {
    admin: Arc<ActorAdmin>,
    /// Started with the first session.
    supervisor: Option<ActorRef<NodeServerMessage>>,
    /// The sessions' tasks. The actor's context does not own them, because they must keep running
    /// while the manager is suspended: the command to resume it may arrive through one.
    tasks: JoinSet<()>,
    sessions: BTreeMap<u64, AbortHandle>,
}

impl SessionManager {
    pub(super) fn new(admin: Arc<ActorAdmin>) -> Self {
        Self { admin, supervisor: None, tasks: JoinSet::new(), sessions: BTreeMap::new() }
    }

    /// Returns the sessions' supervisor. The first call starts it and the administration actor,
    /// both as children of the manager.
    async fn supervisor(
        &mut self,
        manager: &ActorCell,
    ) -> Result<ActorRef<NodeServerMessage>, SpawnErr> {
        if let Some(supervisor) = &self.supervisor {
            return Ok(supervisor.clone());
        }
        Actor::spawn_linked(None, Endpoint(Arc::clone(&self.admin)), (), manager.clone()).await?;
        let (supervisor, _) =
            Actor::spawn_linked(None, SessionSupervisor, (), manager.clone()).await?;
        Ok(self.supervisor.insert(supervisor).clone())
    }

    /// Replaces the session with `peer`. A peer that dials again has given up the earlier one.
    fn replace_session(&mut self, peer: u64, session: impl Future<Output = ()> + Send + 'static) {
        if let Some(previous) = self.sessions.insert(peer, self.tasks.spawn(session)) {
            previous.abort();
        }
    }

    async fn dial(&mut self, manager: &ActorCell) -> Handled {
        while self.tasks.try_join_next().is_some() {}
        self.sessions.retain(|_, session| !session.is_finished());

        let Ok(deps) = self.admin.deps() else { return Ok(()) };
        // Tenants can only list their actors, for which the control lane suffices.
        if deps.view.tenant().is_some() {
            return Ok(());
        }
        // A session announces all remotely callable actors of its process. Simulated nodes share
        // one process, so each would announce those of the others.
        if platform::is_simulated() {
            return Ok(());
        }

        let local = deps.local.id;
        let transport = Arc::clone(&deps.transport);
        for peer in self.admin.members().unwrap_or_default() {
            if peer.id <= local || self.sessions.contains_key(&peer.id) {
                continue;
            }
            let admin = Arc::clone(&self.admin);
            let supervisor = self.supervisor(manager).await?;
            let transport = Arc::clone(&transport);
            self.replace_session(peer.id, async move {
                // A failure is not logged, because the coordinator reports unreachable peers.
                if let Ok((stream, peer)) = transport.open_stream(&peer.address, peer.id).await {
                    run_session(admin, supervisor, peer, stream).await;
                }
            });
        }
        Ok(())
    }
}

/// Runs a session until it ends or the peer is no longer authorized.
async fn run_session(
    admin: Arc<ActorAdmin>,
    supervisor: ActorRef<NodeServerMessage>,
    peer: Caller,
    stream: BoxStream,
) {
    let Ok(deps) = admin.deps() else { return };
    let peers = SessionPeers { local: deps.local.id, peer: peer.node };
    let rejected = async {
        while deps.transport.rejection_reason(&peer).is_none() {
            sleep(CHECK_INTERVAL).await;
        }
    };

    tokio::select! {
        () = rejected => {}
        error = admin.sessions.run(supervisor, peers, stream) => match error {
            relay::Error::Io(_) | relay::Error::Silent(_) => {
                tracing::debug!(peer = %peer.identity, %error, "administration session ended");
            }
            _ => {
                tracing::warn!(peer = %peer.identity, %error, "closed an administration session");
                // The peer is not dialed again until this task has ended.
                sleep(VIOLATION_PAUSE).await;
            }
        },
    }
}

impl Behavior for SessionManager {
    type Message = ManagerMessage;
    type Status = ManagerStatus;

    fn start(&mut self, cx: &mut Context<ManagerMessage>) {
        cx.inbox().tick(RATE_WINDOW, || ManagerMessage::SampleRates);
        cx.inbox().tick(CHECK_INTERVAL, || ManagerMessage::Dial);
    }

    async fn handle(
        &mut self,
        message: ManagerMessage,
        cx: &mut Context<ManagerMessage>,
    ) -> Handled {
        match message {
            ManagerMessage::SampleRates => {
                if let Some(actors) = self.admin.actors.get() {
                    actors.measure();
                }
            }
            ManagerMessage::Dial => self.dial(cx.cell()).await?,
            ManagerMessage::Accepted(peer, stream) => {
                let admin = Arc::clone(&self.admin);
                let supervisor = self.supervisor(cx.cell()).await?;
                self.replace_session(peer.node, run_session(admin, supervisor, peer, stream));
            }
        }
        Ok(())
    }

    fn status(&self) -> ManagerStatus {
        let ActorAdmin { sessions, remote_calls, control_calls, .. } = &*self.admin;
        let members = self.admin.members().unwrap_or_default().into_iter();
        ManagerStatus {
            sessions: members
                .filter(|peer| sessions.reference(peer.id).is_some())
                .map(|peer| peer.name)
                .collect(),
            remote_calls: remote_calls.load(Relaxed),
            control_calls: control_calls.load(Relaxed),
        }
    }
}
