//! Unauthenticated peers that try to reach a cluster with invalid credentials.

use cluster::control::{ControlRequest, ask};
use cluster::fabric::{Credentials, Error, Fabric, Identity, Transport, authority};
use std::sync::Arc;
use std::time::{Duration, SystemTime};
use threat::entropy::mix64;

/// Interval between attempts.
pub const EVERY: crate::plan::Micros = 500 * crate::plan::MILLI;

/// The name of another cluster of the same organization.
pub const OTHER: &str = "elsewhere";

const PATIENCE: Duration = Duration::from_secs(2);

/// Time since the expired certificate expired.
const LONG_AGO: Duration = Duration::from_secs(30 * 24 * 3_600);

/// The kinds of invalid credential.
const WAYS: [&str; 4] =
    ["no-certificate", "another-authority", "another-cluster", "expired-certificate"];

/// The material from which invalid credentials are built.
pub struct Known<'a> {
    /// The cluster name.
    pub cluster: &'a str,
    /// The cluster's CA, used to issue the expired certificate.
    pub authority: &'a authority::Made,
    /// The CA of another cluster.
    pub other: &'a authority::Made,
    /// The CA certificates that the intruders trust.
    pub believed: &'a str,
    /// Creation time of the CAs.
    pub founded: SystemTime,
}

/// One client transport for each kind of invalid credential.
pub struct Strangers {
    all: Vec<(&'static str, Arc<Fabric>)>,
    seed: u64,
    attempts: u64,
}

impl Strangers {
    /// Creates the intruders, which connect through `net`.
    ///
    /// # Errors
    /// Fails if a certificate cannot be issued.
    pub fn new(known: &Known<'_>, net: &Arc<dyn Transport>, seed: u64) -> Result<Self, Error> {
        let Known { cluster, authority: own, other, believed, founded: now } = *known;
        let of = |authority: &authority::Made, name: &Identity, since: SystemTime| {
            let made = authority::issue(&authority.key, name, since, authority::CERTIFICATE_LIFE)?;
            // The intruder's trust roots are irrelevant to the test, so it accepts any node.
            Credentials::of_pem(believed, &made.certificate, &made.key)
        };
        let operator = Identity::operator(cluster, "stranger")?;
        let foreign = Identity::operator(OTHER, "stranger")?;
        let all = WAYS.into_iter().map(|way| {
            let shows = match way {
                "no-certificate" => {
                    of(own, &operator, now)?.without_certificate(&own.certificate)?
                }
                "another-authority" => of(&authority::found(cluster, now)?, &operator, now)?,
                "another-cluster" => of(other, &foreign, now)?.knocking_at(cluster)?,
                _ => of(own, &operator, now - LONG_AGO - authority::CERTIFICATE_LIFE)?,
            };
            Ok((way, Arc::new(Fabric::new(shows, Arc::clone(net), None, seed))))
        });
        Ok(Self { all: all.collect::<Result<_, Error>>()?, seed, attempts: 0 })
    }

    /// Picks the next attempt: the target node, the kind of credential and the transport to use.
    pub fn next(&mut self, nodes: &[usize]) -> Option<(usize, &'static str, Arc<Fabric>)> {
        let drawn = mix64(self.seed ^ mix64(self.attempts));
        self.attempts += 1;
        let (way, fabric) = &self.all[drawn as usize % self.all.len()];
        let node = *nodes.get((drawn >> 32) as usize % nodes.len().max(1))?;
        Some((node, way, Arc::clone(fabric)))
    }
}

/// Sends a status request and returns whether the node served it.
pub async fn enters(fabric: Arc<Fabric>, address: String) -> bool {
    ask(&fabric, &address, &ControlRequest::Status { digest: false }, PATIENCE).await.is_ok()
}
