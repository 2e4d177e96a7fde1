//! The steward, which owns a node's administration actor and its sessions with the peers.

use super::ActorAdmin;
use super::endpoint::Endpoint;
use super::local::RATE_WINDOW;
use super::relay;
use super::session::{Ends, Hub};
use actors::behavior::{Behavior, Context, Handled};
use cluster::transport::{BoxStream, Caller};
use coordination::features::Feature;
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

pub(super) enum StewardMessage {
    SampleRates,
    /// Dials the peers with a higher ID that have no session.
    Dial,
    /// A peer has dialed this node.
    Accepted(Caller, BoxStream),
}

#[derive(Clone, Serialize)]
pub(super) struct StewardStatus {
    /// The peers to whose administration actor this node holds a reference.
    sessions: Vec<String>,
    remote_calls: u64,
    control_calls: u64,
}

pub(super) struct Steward {
    admin: Arc<ActorAdmin>,
    /// Started with the first session.
    hub: Option<ActorRef<NodeServerMessage>>,
    /// Not tasks of the context, because a session must be able to resume a suspended steward.
    tasks: JoinSet<()>,
    sessions: BTreeMap<u64, AbortHandle>,
}

impl Steward {
    pub(super) fn new(admin: Arc<ActorAdmin>) -> Self {
        Self { admin, hub: None, tasks: JoinSet::new(), sessions: BTreeMap::new() }
    }

    /// Returns the hub. It and the administration actor end with the steward, and the reverse.
    async fn hub(&mut self, steward: &ActorCell) -> Result<ActorRef<NodeServerMessage>, SpawnErr> {
        if let Some(hub) = &self.hub {
            return Ok(hub.clone());
        }
        Actor::spawn_linked(None, Endpoint(Arc::clone(&self.admin)), (), steward.clone()).await?;
        let (hub, _) = Actor::spawn_linked(None, Hub, (), steward.clone()).await?;
        Ok(self.hub.insert(hub).clone())
    }

    /// Replaces the session with `peer`. A peer that dials again has given up the earlier one.
    fn replace_session(&mut self, peer: u64, session: impl Future<Output = ()> + Send + 'static) {
        if let Some(previous) = self.sessions.insert(peer, self.tasks.spawn(session)) {
            previous.abort();
        }
    }

    async fn dial(&mut self, steward: &ActorCell) -> Handled {
        while self.tasks.try_join_next().is_some() {}
        self.sessions.retain(|_, session| !session.is_finished());
        let Ok(deps) = self.admin.deps() else { return Ok(()) };
        // An older node would count each attempt as a failed handshake.
        if !deps.view.supports(Feature::RemoteActors) {
            return Ok(());
        }
        let (local, transport) = (deps.local.id, Arc::clone(&deps.transport));
        for peer in self.admin.members().unwrap_or_default() {
            if peer.id <= local || self.sessions.contains_key(&peer.id) {
                continue;
            }
            let (admin, hub) = (Arc::clone(&self.admin), self.hub(steward).await?);
            let transport = Arc::clone(&transport);
            self.replace_session(peer.id, async move {
                // The coordinator reports unreachable peers.
                if let Ok((stream, peer)) = transport.open_stream(&peer.address, peer.id).await {
                    run_session(admin, hub, peer, stream).await;
                }
            });
        }
        Ok(())
    }
}

/// Runs a session until it ends or the peer is no longer authorized.
async fn run_session(
    admin: Arc<ActorAdmin>,
    hub: ActorRef<NodeServerMessage>,
    peer: Caller,
    stream: BoxStream,
) {
    let Ok(deps) = admin.deps() else { return };
    let ends = Ends { local: deps.local.id, peer: peer.node };
    let rejected = async {
        while deps.transport.rejection_reason(&peer).is_none() {
            sleep(CHECK_INTERVAL).await;
        }
    };
    tokio::select! {
        () = rejected => {}
        error = admin.sessions.run(hub, ends, stream) => match error {
            relay::Error::Io(_) | relay::Error::Silent(_) => {
                tracing::debug!(peer = %peer.identity, %error, "administration session ended");
            }
            _ => tracing::warn!(peer = %peer.identity, %error, "closed an administration session"),
        },
    }
}

impl Behavior for Steward {
    type Message = StewardMessage;
    type Status = StewardStatus;

    fn start(&mut self, cx: &mut Context<StewardMessage>) {
        cx.inbox().tick(RATE_WINDOW, || StewardMessage::SampleRates);
        cx.inbox().tick(CHECK_INTERVAL, || StewardMessage::Dial);
    }

    async fn handle(
        &mut self,
        message: StewardMessage,
        cx: &mut Context<StewardMessage>,
    ) -> Handled {
        match message {
            StewardMessage::SampleRates => {
                self.admin.actors.get().into_iter().for_each(|it| it.measure())
            }
            StewardMessage::Dial => self.dial(cx.cell()).await?,
            StewardMessage::Accepted(peer, stream) => {
                let (admin, hub) = (Arc::clone(&self.admin), self.hub(cx.cell()).await?);
                self.replace_session(peer.node, run_session(admin, hub, peer, stream));
            }
        }
        Ok(())
    }

    fn status(&self) -> StewardStatus {
        let ActorAdmin { sessions, remote_calls, control_calls, .. } = &*self.admin;
        let members = self.admin.members().unwrap_or_default().into_iter();
        StewardStatus {
            sessions: members
                .filter(|it| sessions.reference(it.id).is_some())
                .map(|it| it.name)
                .collect(),
            remote_calls: remote_calls.load(Relaxed),
            control_calls: control_calls.load(Relaxed),
        }
    }
}
