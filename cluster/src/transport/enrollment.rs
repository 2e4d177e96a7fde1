//! Token-based enrollment, by which a new node without credentials obtains its certificate over the
//! network.
//!
//! The machine with the authority's key invites one node by name ([`Inviter`]), and the token is
//! passed out of band. The new node generates a key, connects to the token's address, trusts only
//! the authority whose hash the token pins, and sends the token's secret with its public key
//! ([`enroll`]). The certificate always bears the invited name. The first key that presents the
//! secret claims the invitation; that key may retry, because a response can be lost.

mod tls;
mod token;

use super::authority;
use super::error::Error as LinkError;
use super::frame;
use super::identity::{Identity, Principal};
use super::limits::ACCEPT_RETRY_DELAY;
use super::stream::{BoxStream, Connector, Listener};
use crate::BoxFuture;
use domain::codec;
use domain::lock;
use serde::{Deserialize, Serialize};
use std::collections::VecDeque;
use std::sync::{Arc, Mutex};
use std::time::{Duration, SystemTime};
pub use token::{JoinSecret, JoinToken};
use tokio::io::AsyncWriteExt as _;
use tokio::task::{AbortHandle, JoinSet};
use tokio::time::{sleep, timeout};
use tokio_rustls::TlsAcceptor;
use tokio_rustls::client::TlsStream;

const FORMAT: u8 = 1;

/// The lifetime of the inviter's certificate, which outlasts any invitation.
const INVITER_LIFETIME: Duration = Duration::from_secs(2 * 24 * 3600);

/// Maximum request size. A secret and a public key take about 100 bytes.
const MAX_REQUEST_BYTES: usize = 512;

/// Maximum response size: a certificate, up to two authorities and a few addresses.
const MAX_RESPONSE_BYTES: usize = 64 << 10;

/// The timeout of one connection, from the first byte to the final confirmation.
const CONNECTION_TIMEOUT: Duration = Duration::from_secs(20);

/// The oldest connection is evicted at this limit, so idle ones cannot lock out the new node.
const MAX_CONNECTIONS: usize = 16;

/// Wrong secrets after which the invitation ends. Typos are caught by the token's checksum, and
/// guessing 128 bits takes far more attempts.
const MAX_WRONG_SECRETS: u32 = 5;

/// An enrollment failure on either side.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("the token is incomplete; copy the whole token from `watchfire ca invite`")]
    Garbled,
    #[error("unsupported token version {0}; use the same release on both machines")]
    Version(u8),
    #[error(
        "cannot reach {address}: {reason}; `watchfire ca invite` must be running there and \
         reachable until this node has its certificate"
    )]
    Unreachable { address: String, reason: String },
    #[error(
        "{address} does not match the token's certificate authority, so the token was not sent: \
         {reason}"
    )]
    NotTheAuthority { address: String, reason: String },
    #[error("the token was rejected: {0}")]
    Refused(TokenRejection),
    #[error(
        "invitation cancelled after {MAX_WRONG_SECRETS} invalid tokens, possibly from an \
         attacker; invite again on an address that only the new node can reach"
    )]
    Guessed,
    #[error(transparent)]
    Link(#[from] LinkError),
    #[error("TLS error: {0}")]
    Tls(#[from] rustls::Error),
    #[error("malformed message: {0}")]
    Codec(#[from] codec::Error),
    #[error("connection failed: {0}")]
    Io(#[from] std::io::Error),
}

/// The reason why an inviter rejected a token.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum TokenRejection {
    #[error("it belongs to another invitation; copy the token of the running invitation")]
    Wrong,
    #[error("it was already used; create a new one with `watchfire ca invite`")]
    Used,
}

/// The configuration that a new node receives with its certificate.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct JoinSettings {
    pub seeds: Vec<String>,
    /// Whether the node should become a voter.
    pub votes: bool,
    /// The name of the Raft timing profile.
    pub profile: String,
}

/// The credentials and configuration for a new node.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Enrollment {
    /// The trusted authorities, as PEM.
    pub authorities: String,
    /// The node's certificate, as PEM.
    pub certificate: String,
    pub settings: JoinSettings,
}

#[derive(Serialize, Deserialize)]
struct EnrollRequest {
    secret: JoinSecret,
    public_key: Vec<u8>,
}

#[derive(Serialize, Deserialize)]
enum EnrollResponse {
    Enrolled(Box<Enrollment>),
    Refused(TokenRejection),
}

pub struct Invitation {
    /// The trusted authorities as PEM, with the signing one first.
    pub authorities: String,
    /// The signing authority's key, as PEM.
    pub authority_key: String,
    pub identity: Identity,
    /// The lifetime of the node's certificate.
    pub lifetime: Duration,
    pub settings: JoinSettings,
}

#[derive(Default)]
struct InvitationState {
    /// The public key that claimed the invitation.
    claimed_by: Option<Vec<u8>>,
    wrong_secrets: u32,
}

/// The server that enrolls one node.
#[derive(derive_more::Debug)]
#[debug("Inviter({:?})", self.invitation.identity)]
pub struct Inviter {
    invitation: Invitation,
    secret: JoinSecret,
    /// The hash of the authority's certificate, by which the new node recognizes it.
    pin: [u8; 32],
    acceptor: TlsAcceptor,
    state: Mutex<InvitationState>,
}

impl Inviter {
    /// Creates an inviter. `secret` must be unpredictable.
    pub fn new(invitation: Invitation, secret: JoinSecret, now: SystemTime) -> Result<Self, Error> {
        if !matches!(invitation.identity.principal, Principal::Node { .. }) {
            return Err(LinkError::NotANode(invitation.identity.to_string()).into());
        }

        let issued = authority::issue_inviter(
            &invitation.authority_key,
            &invitation.identity.cluster,
            tls::INVITER_NAME,
            now,
            INVITER_LIFETIME,
        )?;
        let (acceptor, pin) = tls::acceptor(&invitation.authorities, &issued, now)?;
        Ok(Self { invitation, secret, pin, acceptor, state: Mutex::default() })
    }

    /// Returns the token for a node that reaches this inviter at `address`.
    pub fn token(&self, address: &str, expires: SystemTime) -> JoinToken {
        let expires = expires.duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default().as_secs();
        JoinToken { address: address.to_owned(), expires, pin: self.pin, secret: self.secret }
    }

    /// Serves connections until the node confirms that it has stored its credentials, or too many
    /// wrong secrets were tried. Other errors end only their connection.
    pub fn run(
        self: Arc<Self>,
        mut listener: Box<dyn Listener>,
        now: fn() -> SystemTime,
    ) -> BoxFuture<'static, Result<(), Error>> {
        Box::pin(async move {
            let mut connections = JoinSet::new();
            let mut running: VecDeque<AbortHandle> = VecDeque::new();
            loop {
                tokio::select! {
                    stream = listener.accept() => {
                        let Ok(stream) = stream else {
                            sleep(ACCEPT_RETRY_DELAY).await;
                            continue;
                        };
                        make_room(&mut running);

                        let inviter = Arc::clone(&self);
                        running.push_back(connections.spawn(async move {
                            timeout(CONNECTION_TIMEOUT, inviter.serve(stream, now())).await
                        }));
                    }
                    Some(ended) = connections.join_next() => {
                        if lock(&self.state).wrong_secrets >= MAX_WRONG_SECRETS {
                            return Err(Error::Guessed);
                        }

                        // The connection may have been evicted, or have timed out.
                        let Ok(Ok(confirmed)) = ended else { continue };
                        match confirmed {
                            Ok(true) => return Ok(()),
                            Ok(false) => {}
                            Err(error) => tracing::info!(%error, "enrollment failed"),
                        }
                    }
                }
            }
        })
    }

    /// Serves one connection. Returns whether the node confirmed storing its credentials.
    async fn serve(&self, stream: BoxStream, now: SystemTime) -> Result<bool, Error> {
        let mut stream = self.acceptor.accept(stream).await?;
        let ended = || LinkError::Io(std::io::ErrorKind::UnexpectedEof.into());
        let bytes = frame::read_bytes(&mut stream, MAX_REQUEST_BYTES).await?.ok_or_else(ended)?;
        let request: EnrollRequest = codec::decode(FORMAT, &bytes)?;

        // Validate the key first, so that a malformed one cannot claim the invitation.
        authority::check_public_key(&request.public_key)?;
        let response = match self.admit(&request) {
            Ok(()) => {
                EnrollResponse::Enrolled(Box::new(self.enrollment(&request.public_key, now)?))
            }
            Err(rejection) => EnrollResponse::Refused(rejection),
        };

        let bytes = codec::encode(FORMAT, &response)?;
        frame::write_bytes(&mut stream, &bytes, MAX_RESPONSE_BYTES).await?;
        stream.flush().await?;

        if matches!(response, EnrollResponse::Refused(_)) {
            stream.shutdown().await?;
            return Ok(false);
        }
        // An empty frame is the confirmation.
        Ok(frame::read_bytes(&mut stream, 0).await?.is_some())
    }

    /// Certifies a public key under the invited name.
    fn enrollment(&self, public_key: &[u8], now: SystemTime) -> Result<Enrollment, Error> {
        let Invitation { authorities, authority_key, identity, lifetime, settings } =
            &self.invitation;
        let certificate = authority::sign(authority_key, identity, public_key, now, *lifetime)?;
        Ok(Enrollment { authorities: authorities.clone(), certificate, settings: settings.clone() })
    }

    /// Checks the secret, and claims the invitation for the request's key unless another has.
    fn admit(&self, request: &EnrollRequest) -> Result<(), TokenRejection> {
        let mut state = lock(&self.state);
        // Check the secret first, so that a client without it learns nothing else.
        if state.wrong_secrets >= MAX_WRONG_SECRETS || !self.secret.ct_eq(&request.secret) {
            state.wrong_secrets = state.wrong_secrets.saturating_add(1);
            return Err(TokenRejection::Wrong);
        }

        let claimed_by = state.claimed_by.get_or_insert_with(|| request.public_key.clone());
        if *claimed_by == request.public_key { Ok(()) } else { Err(TokenRejection::Used) }
    }
}

/// Forgets the finished connections, and evicts the oldest one at the limit.
fn make_room(running: &mut VecDeque<AbortHandle>) {
    running.retain(|task| !task.is_finished());
    if running.len() >= MAX_CONNECTIONS
        && let Some(oldest) = running.pop_front()
    {
        oldest.abort();
    }
}

/// An enrollment connection that stays open until the node has stored its credentials.
pub struct PendingEnrollment(TlsStream<BoxStream>);

impl PendingEnrollment {
    /// Confirms that the credentials are stored. Delivery is best effort.
    pub fn confirm(mut self) -> BoxFuture<'static, ()> {
        Box::pin(async move {
            let send = async {
                frame::write_bytes(&mut self.0, &[], 0).await?;
                self.0.flush().await?;
                Ok::<(), LinkError>(self.0.shutdown().await?)
            };
            let _ = timeout(CONNECTION_TIMEOUT, send).await;
        })
    }
}

/// Requests a certificate for this node's public key. Retrying with the same key is safe.
pub fn enroll<'a>(
    network: &'a dyn Connector,
    token: &'a JoinToken,
    public_key: &'a [u8],
) -> BoxFuture<'a, Result<(Enrollment, PendingEnrollment), Error>> {
    Box::pin(async move {
        let request = request_certificate(network, token, public_key);
        timeout(CONNECTION_TIMEOUT, request)
            .await
            .map_err(|_| unreachable(token, "request timed out"))?
    })
}

fn unreachable(token: &JoinToken, reason: impl ToString) -> Error {
    Error::Unreachable { address: token.address.clone(), reason: reason.to_string() }
}

async fn request_certificate(
    network: &dyn Connector,
    token: &JoinToken,
    public_key: &[u8],
) -> Result<(Enrollment, PendingEnrollment), Error> {
    let address = &token.address;
    let stream = network.connect(address).await.map_err(|error| unreachable(token, error))?;
    let (connector, name) = tls::client(token.pin)?;
    let mut stream = connector.connect(name, stream).await.map_err(|error| {
        Error::NotTheAuthority { address: address.clone(), reason: error.to_string() }
    })?;

    let request = EnrollRequest { secret: token.secret, public_key: public_key.to_vec() };
    frame::write_bytes(&mut stream, &codec::encode(FORMAT, &request)?, MAX_REQUEST_BYTES).await?;
    stream.flush().await?;

    let bytes = frame::read_bytes(&mut stream, MAX_RESPONSE_BYTES).await?;
    let bytes = bytes.ok_or_else(|| unreachable(token, "connection closed"))?;
    match codec::decode(FORMAT, &bytes)? {
        EnrollResponse::Enrolled(enrollment) => Ok((*enrollment, PendingEnrollment(stream))),
        EnrollResponse::Refused(rejection) => Err(Error::Refused(rejection)),
    }
}

#[cfg(test)]
mod tests;
