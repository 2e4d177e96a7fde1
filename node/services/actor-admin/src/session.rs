//! `ractor_cluster` sessions over the cluster's mutual-TLS transport.
//!
//! Its `NodeServer` would open a second listener. A session only needs the server to answer a few
//! messages, so [`SessionSupervisor`] takes its place.

use super::endpoint::RemoteMessage;
use super::relay;
use cluster::transport::BoxStream;
use domain::lock;
use ractor::{Actor, ActorCell, ActorProcessingErr, ActorRef, SupervisionEvent};
use ractor_cluster::node::{NodeConnectionMode, SessionCheckReply};
use ractor_cluster::{NetworkStream, NodeServerMessage, NodeSession};
use std::collections::BTreeMap;
use std::io;
use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

/// Numbers the sessions of the process, because the ID of a remote actor contains that number.
static NEXT_SESSION: AtomicU64 = AtomicU64::new(0);

/// The supervisor of a node's sessions.
pub(super) struct SessionSupervisor;

impl Actor for SessionSupervisor {
    type Msg = NodeServerMessage;
    type State = ();
    type Arguments = ();

    async fn pre_start(&self, _: ActorRef<Self::Msg>, (): ()) -> Result<(), ActorProcessingErr> {
        Ok(())
    }

    async fn handle(
        &self,
        _: ActorRef<Self::Msg>,
        message: NodeServerMessage,
        (): &mut (),
    ) -> Result<(), ActorProcessingErr> {
        // The manager has already ended any earlier session with the peer.
        if let NodeServerMessage::CheckSession { reply, .. } = message {
            let _gone = reply.send(SessionCheckReply::NoOtherConnection);
        }
        Ok(())
    }

    /// Ignores the end of a session, which by default would stop this supervisor too.
    async fn handle_supervisor_evt(
        &self,
        _: ActorRef<Self::Msg>,
        _: SupervisionEvent,
        (): &mut (),
    ) -> Result<(), ActorProcessingErr> {
        Ok(())
    }
}

/// The two ends of a session, by node ID. The node with the lower ID dials.
#[derive(Clone, Copy)]
pub(super) struct SessionPeers {
    pub local: u64,
    pub peer: u64,
}

/// The session with each peer.
#[derive(Default)]
pub(super) struct Sessions(Mutex<BTreeMap<u64, ActorCell>>);

/// Ends a session when its task ends or is aborted.
struct SessionGuard<'a> {
    sessions: &'a Sessions,
    session: ActorCell,
}

impl Drop for SessionGuard<'_> {
    fn drop(&mut self) {
        lock(&self.sessions.0).retain(|_, session| *session != self.session);
        self.session.kill();
    }
}

impl Sessions {
    /// Returns the reference to a peer's administration actor. Look it up for each call, because it
    /// changes with the session.
    pub(super) fn reference(&self, peer: u64) -> Option<ActorRef<RemoteMessage>> {
        // The peer announces exactly one actor, whose proxy is the session's only remote child.
        let children = lock(&self.0).get(&peer)?.get_children();
        children.into_iter().find(|child| !child.get_id().is_local()).map(Into::into)
    }

    /// Runs a session on an authenticated stream, and returns the reason for its end.
    pub(super) async fn run(
        &self,
        supervisor: ActorRef<NodeServerMessage>,
        SessionPeers { local, peer }: SessionPeers,
        stream: BoxStream,
    ) -> relay::Error {
        // The session gets one end of a pipe. The relay joins the other end to the peer, and
        // enforces limits in between.
        let (inner, outer) = tokio::io::duplex(64 << 10);
        let (reader, writer) = tokio::io::split(inner);
        let network = NetworkStream::External {
            peer_label: Some(peer.to_string()),
            local_label: None,
            reader: Box::new(reader),
            writer: Box::new(writer),
        };

        let number = NEXT_SESSION.fetch_add(1, Relaxed);
        let parent = supervisor.get_cell();
        // The node with the higher ID was dialed, so `local > peer` makes it the server.
        let session = with_default(
            // TLS has authenticated the peer, so the cookie is empty.
            |name| {
                NodeSession::new(
                    number,
                    local > peer,
                    String::new(),
                    supervisor,
                    name,
                    NodeConnectionMode::Isolated,
                )
            },
            |name| {
                name.name = local.to_string();
                name.connection_string = local.to_string();
            },
        );
        let session = session.with_max_inbound_frame_size(relay::MAX_FRAME_BYTES);

        let guard = match Actor::spawn_linked(None, session, network, parent).await {
            Ok((session, _)) => SessionGuard { sessions: self, session: session.get_cell() },
            Err(error) => return io::Error::other(error.to_string()).into(),
        };
        lock(&self.0).insert(peer, guard.session.clone());
        relay::run(stream, outer).await
    }
}

/// Builds an argument whose type cannot be named outside `ractor_cluster`, but can be inferred.
fn with_default<T: Default, R>(consume: impl FnOnce(T) -> R, fill: impl FnOnce(&mut T)) -> R {
    let mut value = T::default();
    fill(&mut value);
    consume(value)
}

#[cfg(test)]
mod tests {
    use super::super::endpoint::Endpoint;
    use super::*;

    /// A session announces every remotable actor of its process, so this peer announces 20,000.
    #[tokio::test]
    async fn peer_with_many_actors_is_disconnected() {
        let admin = std::sync::Arc::default();
        for _ in 0..20_000 {
            Actor::spawn(None, Endpoint(std::sync::Arc::clone(&admin)), ()).await.unwrap();
        }
        let (supervisor, _) = Actor::spawn(None, SessionSupervisor, ()).await.unwrap();
        let (sessions, (a, b)) = (Sessions::default(), tokio::io::duplex(1 << 20));
        let errors = tokio::join!(
            sessions.run(supervisor.clone(), SessionPeers { local: 1, peer: 2 }, Box::new(a)),
            sessions.run(supervisor, SessionPeers { local: 2, peer: 1 }, Box::new(b)),
        );
        let is_refused = |error: &relay::Error| matches!(error, relay::Error::TooManyActors);
        assert!(is_refused(&errors.0) || is_refused(&errors.1), "{errors:?}");
        assert!(sessions.reference(1).is_none() && sessions.reference(2).is_none());
    }
}
