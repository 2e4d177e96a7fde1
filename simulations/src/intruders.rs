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

const CREDENTIAL_KINDS: [&str; 4] =
    ["no-certificate", "another-authority", "another-cluster", "expired-certificate"];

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
            // The intruder's trust roots are irrelevant to the test, so it accepts any node.
            Credentials::from_pem(trusted_roots, &issued.certificate, &issued.key)
        };
        let operator = Identity::operator(cluster, "stranger")?;
        let foreign = Identity::operator(OTHER_CLUSTER, "stranger")?;
        let all = CREDENTIAL_KINDS.into_iter().map(|kind| {
            let credentials = match kind {
                "no-certificate" => {
                    issue(own, &operator, now)?.without_certificate(&own.certificate)?
                }
                "another-authority" => issue(&authority::create(cluster, now)?, &operator, now)?,
                "another-cluster" => issue(other, &foreign, now)?.targeting_cluster(cluster)?,
                _ => issue(own, &operator, now - EXPIRED_FOR - authority::CERTIFICATE_LIFETIME)?,
            };
            Ok((kind, Arc::new(Transport::new(credentials, Arc::clone(net), None, seed))))
        });
        Ok(Self { transports: all.collect::<Result<_, Error>>()?, seed, attempts: 0 })
    }

    /// Picks the next attempt: the target node, the kind of credential and the transport to use.
    pub fn next(&mut self, nodes: &[usize]) -> Option<(usize, &'static str, Arc<Transport>)> {
        let drawn = mix64(self.seed ^ mix64(self.attempts));
        self.attempts += 1;
        let (kind, transport) = &self.transports[drawn as usize % self.transports.len()];
        let node = *nodes.get((drawn >> 32) as usize % nodes.len().max(1))?;
        Some((node, kind, Arc::clone(transport)))
    }
}

/// Sends a status request and returns whether the node served it.
pub async fn is_served(transport: Arc<Transport>, address: String) -> bool {
    let request = ControlRequest::Status { digest: false };
    call(&transport, &address, &request, REQUEST_TIMEOUT).await.is_ok()
}
