//! Unauthenticated peers that try to reach a cluster with invalid credentials.

use cluster::control::{ControlRequest, call};
use cluster::transport::{Connector, Credentials, Error, Identity, Transport, authority};
use domain::entropy::mix64;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

pub const ATTEMPT_INTERVAL: crate::plan::Micros = 500 * crate::plan::MILLI;

/// The name of another cluster of the same organization.
pub const OTHER_CLUSTER: &str = "elsewhere";

const REQUEST_TIMEOUT: Duration = Duration::from_secs(2);

/// Time since the expired certificate expired.
const EXPIRED_FOR: Duration = Duration::from_secs(30 * 24 * 3_600);

/// The ways in which an intruder's credentials are invalid.
#[derive(Clone, Copy)]
enum CredentialKind {
    NoCertificate,
    AnotherAuthority,
    AnotherCluster,
    Expired,
}

/// Each kind with its name in the journal.
const CREDENTIAL_KINDS: [(&str, CredentialKind); 4] = [
    ("no-certificate", CredentialKind::NoCertificate),
    ("another-authority", CredentialKind::AnotherAuthority),
    ("another-cluster", CredentialKind::AnotherCluster),
    ("expired-certificate", CredentialKind::Expired),
];

/// One request that an intruder is about to make.
pub struct IntrusionAttempt {
    pub node: usize,
    /// The name of the kind of credential.
    pub credential: &'static str,
    pub transport: Arc<Transport>,
}

/// The material from which invalid credentials are built.
pub struct IntruderConfig<'a> {
    pub cluster: &'a str,
    /// The cluster's CA, used to issue the expired certificate.
    pub authority: &'a authority::CertifiedKeyPem,
    pub other: &'a authority::CertifiedKeyPem,
    /// The CA certificates that the intruders trust.
    pub trusted_roots: &'a str,
    pub created: SystemTime,
}

/// One client transport for each kind of invalid credential.
pub struct Intruders {
    transports: Vec<(&'static str, Arc<Transport>)>,
    seed: u64,
    attempts: u64,
}

impl Intruders {
    /// Creates the intruders, which connect through `net`.
    pub fn new(
        config: &IntruderConfig<'_>,
        net: &Arc<dyn Connector>,
        seed: u64,
    ) -> Result<Self, Error> {
        let IntruderConfig { cluster, authority: own, other, trusted_roots, created: now } =
            *config;
        let issue = |authority: &authority::CertifiedKeyPem, name: &Identity, since: SystemTime| {
            let issued =
                authority::issue(&authority.key, name, since, authority::CERTIFICATE_LIFETIME)?;
            // Trust the cluster's CA, so that it is the node that rejects the connection.
            Credentials::from_pem(trusted_roots, &issued.certificate, &issued.key)
        };
        let operator = Identity::operator(cluster, "stranger")?;
        let foreign = Identity::operator(OTHER_CLUSTER, "stranger")?;

        let mut transports = Vec::new();
        for (name, kind) in CREDENTIAL_KINDS {
            let credentials = match kind {
                CredentialKind::NoCertificate => {
                    issue(own, &operator, now)?.without_certificate(&own.certificate)?
                }
                CredentialKind::AnotherAuthority => {
                    issue(&authority::create(cluster, now)?, &operator, now)?
                }
                CredentialKind::AnotherCluster => {
                    issue(other, &foreign, now)?.targeting_cluster(cluster)?
                }
                CredentialKind::Expired => {
                    issue(own, &operator, now - EXPIRED_FOR - authority::CERTIFICATE_LIFETIME)?
                }
            };
            let transport = Transport::new(credentials, Arc::clone(net), None, seed);
            transports.push((name, Arc::new(transport)));
        }
        Ok(Self { transports, seed, attempts: 0 })
    }

    /// Picks the next attempt on one of `nodes`.
    pub fn next(&mut self, nodes: &[usize]) -> Option<IntrusionAttempt> {
        let drawn = mix64(self.seed ^ mix64(self.attempts));
        self.attempts += 1;
        let (credential, transport) = &self.transports[drawn as usize % self.transports.len()];
        let node = *nodes.get((drawn >> 32) as usize % nodes.len().max(1))?;
        Some(IntrusionAttempt { node, credential, transport: Arc::clone(transport) })
    }
}

/// Sends a status request and returns whether the node served it.
pub async fn is_served(transport: Arc<Transport>, address: String) -> bool {
    let request = ControlRequest::Status { digest: false };
    call(&transport, &address, &request, REQUEST_TIMEOUT).await.is_ok()
}
