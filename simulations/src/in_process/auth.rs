//! Peer authentication: mutual TLS as in production, or a plaintext exchange of identities.

use super::host::CLUSTER;
use crate::intruders::OTHER_CLUSTER;
use crate::plan::{FaultAction, Plan};
use cluster::BoxFuture;
use cluster::transport::{
    AuthenticatedStream, Authenticator, BoxStream, Connector, Credentials, Error, Identity,
    Transport, authority,
};
use std::sync::Arc;
use std::time::SystemTime;
use tokio::io::{AsyncReadExt, AsyncWriteExt, BufReader};

/// Read buffer size without TLS, which has its own buffer. Most frames fit.
const READ_BUFFER: usize = 1 << 10;

/// The way in which hosts authenticate each other.
pub enum AuthMode {
    Tls(Box<TestPki>),
    /// Each peer's claimed identity is trusted. TLS costs a sixth of the run time and tests nothing
    /// unless there are intruders or certificate rotations.
    Plaintext,
}

/// The CAs of this cluster and of another one, and the credentials of all hosts.
pub struct TestPki {
    pub authority: authority::CertifiedKeyPem,
    /// The CA of another cluster. It is trusted too, but its nodes are still not members.
    pub other: authority::CertifiedKeyPem,
    /// Creation time of both CAs on the real clock, against which certificates are validated.
    pub created: SystemTime,
    /// Both CA certificates, as PEM.
    pub trusted_roots: String,
    credentials: Vec<Credentials>,
}

impl AuthMode {
    /// Picks the mode that the plan's faults require.
    pub fn new(plan: &Plan) -> Result<Self, Error> {
        let needs_tls = |action: &FaultAction| {
            matches!(action, FaultAction::Intruders(_) | FaultAction::NewCertificates(_))
        };
        if !plan.has_fault(needs_tls) {
            return Ok(Self::Plaintext);
        }
        let now = SystemTime::now();
        let authority = authority::create(CLUSTER, now)?;
        let other = authority::create(OTHER_CLUSTER, now)?;
        let trusted_roots = [&*authority.certificate, &*other.certificate].concat();
        let (created, credentials) = (now, Vec::new());
        let mut pki = TestPki { authority, other, created, trusted_roots, credentials };
        let all = (0..=plan.nodes.len()).map(|at| pki.issue(plan, at));
        pki.credentials = all.collect::<Result<_, _>>()?;
        Ok(Self::Tls(Box::new(pki)))
    }

    /// Builds the transport for host `at`.
    pub fn transport(
        &self,
        plan: &Plan,
        at: usize,
        net: Arc<dyn Connector>,
        seed: u64,
    ) -> Result<Transport, Error> {
        Ok(match self {
            Self::Tls(pki) => Transport::new(pki.credentials[at].clone(), net, None, seed),
            Self::Plaintext => {
                let handshake = Arc::new(PlaintextHandshake(identity(plan, at)?));
                Transport::with_authenticator(handshake, net, None, seed)
            }
        })
    }
}

impl TestPki {
    /// Issues a new certificate and key for host `at`.
    pub fn issue(&self, plan: &Plan, at: usize) -> Result<Credentials, Error> {
        let (now, lifetime) = (SystemTime::now(), authority::CERTIFICATE_LIFETIME);
        let issued = authority::issue(&self.authority.key, &identity(plan, at)?, now, lifetime)?;
        Credentials::from_pem(&self.trusted_roots, &issued.certificate, &issued.key)
    }
}

/// Returns the identity of a node, or of the client host if `at` is past the last node.
fn identity(plan: &Plan, at: usize) -> Result<Identity, Error> {
    match plan.nodes.get(at) {
        Some(node) => Identity::node(CLUSTER, &plan.regions[node.region], &node.name),
        None => Identity::operator(CLUSTER, "clients"),
    }
}

/// A handshake that exchanges identities without verifying them.
struct PlaintextHandshake(Identity);

impl PlaintextHandshake {
    async fn send_identity(&self, stream: &mut BoxStream) -> Result<(), Error> {
        let name = self.0.to_string();
        // A name consists of a few labels, so its length always fits in a byte.
        let frame = [&[name.len() as u8], name.as_bytes()].concat();
        Ok(stream.write_all(&frame).await?)
    }
}

async fn read_identity(stream: &mut BoxStream) -> Result<Identity, Error> {
    let mut name = vec![0; usize::from(stream.read_u8().await?)];
    stream.read_exact(&mut name).await?;
    String::from_utf8_lossy(&name).parse()
}

fn buffered(stream: BoxStream) -> BoxStream {
    Box::new(BufReader::with_capacity(READ_BUFFER, stream))
}

impl Authenticator for PlaintextHandshake {
    fn identity(&self) -> &Identity {
        &self.0
    }

    fn client_handshake(
        &self,
        mut stream: BoxStream,
    ) -> BoxFuture<'_, Result<AuthenticatedStream, Error>> {
        Box::pin(async move {
            self.send_identity(&mut stream).await?;
            let other = read_identity(&mut stream).await?;
            Ok((buffered(stream), other, domain::Timestamp::default()))
        })
    }

    fn server_handshake(
        &self,
        mut stream: BoxStream,
    ) -> BoxFuture<'_, Result<AuthenticatedStream, Error>> {
        Box::pin(async move {
            let other = read_identity(&mut stream).await?;
            self.send_identity(&mut stream).await?;
            Ok((buffered(stream), other, domain::Timestamp::default()))
        })
    }
}
