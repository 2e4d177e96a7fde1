//! Relays bytes between a peer and its `ractor_cluster` session, and enforces the limits that the
//! session lacks.
//!
//! The session creates a local actor for everything that a peer announces, reads without
//! backpressure, and never notices that its pings are unanswered.

use cluster::transport::BoxStream;
use prost::Message;
use std::convert::Infallible;
use std::io;
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _, DuplexStream};
use tokio::time::{sleep, timeout};

/// The same limit as on the other lanes.
pub(super) const MAX_FRAME_BYTES: u64 = 4 << 20;

/// A live session sends a ping at least every 5 s.
const SILENCE_TIMEOUT: Duration = Duration::from_secs(8);

/// The pause after each received frame, which keeps a flood out of the unbounded mailboxes.
const FRAME_INTERVAL: Duration = Duration::from_millis(1);

/// The reason that a session ended.
#[derive(Debug, thiserror::Error)]
pub(super) enum Error {
    #[error(transparent)]
    Io(#[from] io::Error),
    #[error("the peer was silent for {SILENCE_TIMEOUT:?}")]
    Silent(#[from] tokio::time::error::Elapsed),
    #[error("the peer sent a frame of {0} bytes")]
    TooLarge(u64),
    #[error("the peer sent a malformed frame: {0}")]
    Malformed(#[from] prost::DecodeError),
    #[error("the peer announced more than one actor, or a process group")]
    TooManyActors,
}

// The fields of `ractor_cluster`'s private protocol that create actors. The tags are those of its
// `meta.proto` and `control.proto`.

#[derive(Message)]
struct NetworkMessage {
    #[prost(message, optional, tag = "3")]
    control: Option<ControlMessage>,
}

#[derive(Message)]
struct ControlMessage {
    #[prost(message, optional, tag = "1")]
    spawn: Option<Spawn>,
    #[prost(message, optional, tag = "5")]
    group_join: Option<Ignored>,
}

#[derive(Message)]
struct Spawn {
    #[prost(message, repeated, tag = "1")]
    actors: Vec<Ignored>,
}

#[derive(Message)]
struct Ignored {}

/// Relays in both directions until either side closes or the peer breaks a limit.
pub(super) async fn run(peer: BoxStream, session: DuplexStream) -> Error {
    let (from_peer, to_peer) = tokio::io::split(peer);
    let (from_session, to_session) = tokio::io::split(session);
    let Err(error) = tokio::select! {
        ended = receive(from_peer, to_session) => ended,
        ended = send(from_session, to_peer) => ended,
    };
    error
}

/// Forwards the peer's frames, each a big-endian `u64` length and a protobuf message. A peer may
/// announce one actor in all: its administration actor.
async fn receive(
    mut peer: impl AsyncRead + Unpin,
    mut session: impl AsyncWrite + Unpin,
) -> Result<Infallible, Error> {
    let mut announced = 0;
    loop {
        let length = timeout(SILENCE_TIMEOUT, peer.read_u64()).await??;
        if length > MAX_FRAME_BYTES {
            return Err(Error::TooLarge(length));
        }
        let mut frame = vec![0; length as usize];
        timeout(SILENCE_TIMEOUT, peer.read_exact(&mut frame)).await??;

        if let Some(control) = NetworkMessage::decode(&*frame)?.control {
            announced += control.spawn.map_or(0, |spawn| spawn.actors.len());
            if announced > 1 || control.group_join.is_some() {
                return Err(Error::TooManyActors);
            }
        }

        session.write_u64(length).await?;
        session.write_all(&frame).await?;
        sleep(FRAME_INTERVAL).await;
    }
}

async fn send(
    mut session: impl AsyncRead + Unpin,
    mut peer: impl AsyncWrite + Unpin,
) -> Result<Infallible, Error> {
    let mut chunk = vec![0; 16 << 10];
    loop {
        let read = session.read(&mut chunk).await?;
        if read == 0 {
            return Err(io::Error::from(io::ErrorKind::UnexpectedEof).into());
        }
        timeout(SILENCE_TIMEOUT, peer.write_all(&chunk[..read])).await??;
        timeout(SILENCE_TIMEOUT, peer.flush()).await??;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::io::duplex;

    /// Sends bytes as the peer, and returns why the relay ended and what the session received.
    async fn relay(bytes: &[u8]) -> (Error, Vec<u8>) {
        let ((mut peer, outer), (inner, mut session)) = (duplex(1 << 20), duplex(1 << 20));
        peer.write_all(bytes).await.unwrap();
        let (error, mut received) = (run(Box::new(outer), inner).await, Vec::new());
        session.read_to_end(&mut received).await.unwrap();
        (error, received)
    }

    fn frame(control: ControlMessage) -> Vec<u8> {
        let body = NetworkMessage { control: Some(control) }.encode_to_vec();
        [&(body.len() as u64).to_be_bytes()[..], &body].concat()
    }

    #[tokio::test(start_paused = true)]
    async fn second_announcement_never_reaches_the_session() {
        let spawn = Some(Spawn { actors: vec![Ignored {}] });
        let one = frame(ControlMessage { spawn, group_join: None });
        let (error, received) = relay(&one.repeat(20_000)).await;
        assert!(matches!(error, Error::TooManyActors), "{error}");
        assert_eq!(received, one);
    }

    #[tokio::test(start_paused = true)]
    async fn process_group_is_refused() {
        let join = frame(ControlMessage { spawn: None, group_join: Some(Ignored {}) });
        assert!(matches!(relay(&join).await, (Error::TooManyActors, bytes) if bytes.is_empty()));
    }

    #[tokio::test(start_paused = true)]
    async fn oversized_frame_is_refused() {
        assert!(matches!(relay(&u64::MAX.to_be_bytes()).await.0, Error::TooLarge(_)));
    }

    #[tokio::test(start_paused = true)]
    async fn silent_peer_ends_the_session() {
        assert!(matches!(relay(&[]).await.0, Error::Silent(_)));
    }
}
