//! Peer authentication: mutual TLS as in production, or a plaintext exchange of identities.

use super::host::CLUSTER;
use crate::plan::{Action, Plan, PlannedFault};
use crate::strangers::OTHER;
use cluster::BoxFuture;
use cluster::fabric::{
    BoxStream, Credentials, Error, Fabric, Identity, Known, Secured, Transport, authority,
};
use std::sync::Arc;
use std::time::SystemTime;
use tokio::io::{AsyncReadExt, AsyncWriteExt, BufReader};

/// Read buffer size without TLS, which has its own buffer. Most frames fit.
const READ: usize = 1 << 10;

/// The way in which hosts authenticate each other.
pub enum Trust {
    /// Mutual TLS.
    Shown(Box<Shown>),
    /// Each peer's claimed identity is trusted. TLS costs a sixth of the run time and tests nothing
    /// unless there are intruders or certificate rotations.
    Told,
}

/// The CAs of this cluster and of another one, and the credentials of all hosts.
pub struct Shown {
    pub authority: authority::Made,
    /// The CA of another cluster. It is trusted too, but its nodes are still not members.
    pub other: authority::Made,
    /// Creation time of both CAs on the real clock, against which certificates are validated.
    pub founded: SystemTime,
    /// Both CA certificates, as PEM.
    pub believed: String,
    credentials: Vec<Credentials>,
}

impl Trust {
    /// Picks the mode that the plan's faults require.
    ///
    /// # Errors
    /// Fails if a certificate cannot be issued.
    pub fn new(plan: &Plan) -> Result<Self, Error> {
        let tries = |fault: &PlannedFault| {
            matches!(fault.action, Action::Strangers(_) | Action::NewCertificates(_))
        };
        if !plan.faults.iter().any(tries) {
            return Ok(Self::Told);
        }
        let now = SystemTime::now();
        let authority = authority::found(CLUSTER, now)?;
        let other = authority::found(OTHER, now)?;
        let believed = [&*authority.certificate, &*other.certificate].concat();
        let (founded, credentials) = (now, Vec::new());
        let mut shown = Shown { authority, other, founded, believed, credentials };
        let all = (0..=plan.nodes.len()).map(|at| shown.issue(plan, at));
        shown.credentials = all.collect::<Result<_, _>>()?;
        Ok(Self::Shown(Box::new(shown)))
    }

    /// Builds the transport for host `at`.
    ///
    /// # Errors
    /// Fails if the host's name is not a valid identity.
    pub fn fabric(
        &self,
        plan: &Plan,
        at: usize,
        net: Arc<dyn Transport>,
        seed: u64,
    ) -> Result<Fabric, Error> {
        Ok(match self {
            Self::Shown(shown) => Fabric::new(shown.credentials[at].clone(), net, None, seed),
            Self::Told => Fabric::secured_by(Arc::new(Says(identity(plan, at)?)), net, None, seed),
        })
    }
}

impl Shown {
    /// Issues a new certificate and key for host `at`.
    ///
    /// # Errors
    /// Fails if the certificate cannot be issued.
    pub fn issue(&self, plan: &Plan, at: usize) -> Result<Credentials, Error> {
        let (now, life) = (SystemTime::now(), authority::CERTIFICATE_LIFE);
        let made = authority::issue(&self.authority.key, &identity(plan, at)?, now, life)?;
        Credentials::of_pem(&self.believed, &made.certificate, &made.key)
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
struct Says(Identity);

impl Says {
    async fn say(&self, stream: &mut BoxStream) -> Result<(), Error> {
        let name = self.0.to_string();
        // A name consists of a few labels, so its length always fits in a byte.
        let said = [&[name.len() as u8], name.as_bytes()].concat();
        Ok(stream.write_all(&said).await?)
    }
}

async fn hear(stream: &mut BoxStream) -> Result<Identity, Error> {
    let mut name = vec![0; usize::from(stream.read_u8().await?)];
    stream.read_exact(&mut name).await?;
    String::from_utf8_lossy(&name).parse()
}

fn buffered(stream: BoxStream) -> BoxStream {
    Box::new(BufReader::with_capacity(READ, stream))
}

impl Secured for Says {
    fn identity(&self) -> &Identity {
        &self.0
    }

    fn dialled(&self, mut stream: BoxStream) -> BoxFuture<'_, Result<Known, Error>> {
        Box::pin(async move {
            self.say(&mut stream).await?;
            let other = hear(&mut stream).await?;
            Ok((buffered(stream), other))
        })
    }

    fn taken(&self, mut stream: BoxStream) -> BoxFuture<'_, Result<Known, Error>> {
        Box::pin(async move {
            let other = hear(&mut stream).await?;
            self.say(&mut stream).await?;
            Ok((buffered(stream), other))
        })
    }
}
