//! The certificates of a simulated cluster.

use super::environment::START_TIME;
use crate::intruders::OTHER_CLUSTER;
use cluster::transport::authority::{self, CertifiedKeyPem};
use cluster::transport::{Credentials, Error, Identity};
use std::time::{Duration, SystemTime};

pub const CLUSTER: &str = "simulated";

/// The age and the lifetime of all certificates, which no step of a clock should invalidate.
const AGE: Duration = Duration::from_secs(100 * 86_400);
const LIFETIME: Duration = Duration::from_secs(365 * 86_400);

/// The CAs of this cluster and of another one.
pub struct TestPki {
    pub authority: CertifiedKeyPem,
    /// The CA of another cluster. It is trusted too, but its nodes are still not members.
    pub other: CertifiedKeyPem,
    /// Both CA certificates, as PEM.
    pub trusted_roots: String,
}

pub fn start_time() -> SystemTime {
    SystemTime::UNIX_EPOCH + Duration::from_micros(START_TIME.unsigned_abs())
}

impl TestPki {
    pub fn new() -> Result<Self, Error> {
        let authority = authority::create(CLUSTER, start_time() - AGE)?;
        let other = authority::create(OTHER_CLUSTER, start_time() - AGE)?;
        let trusted_roots = [&*authority.certificate, &*other.certificate].concat();
        Ok(Self { authority, other, trusted_roots })
    }

    /// Issues a new certificate and key.
    pub fn issue(&self, identity: &Identity) -> Result<CertifiedKeyPem, Error> {
        authority::issue(&self.authority.key, identity, start_time() - AGE, LIFETIME)
    }

    pub fn credentials(&self, identity: &Identity) -> Result<Credentials, Error> {
        let issued = self.issue(identity)?;
        Credentials::from_pem(&self.trusted_roots, &issued.certificate, &issued.key)
    }
}
