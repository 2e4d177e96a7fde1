//! The certificate authority's side of renewal.

use super::{Error, FORMAT, Request, Response};
use crate::Cluster;
use cluster::BoxFuture;
use cluster::fabric::authority::{issue, sign};
use cluster::fabric::{Answer, Caller, Credentials, Fabric, Gate, Identity, accepted};
use cluster::tcp::{Door, Tcp};
use host::clock::now;
use host::entropy::random;
use host::files::read;
use std::convert::Infallible;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;
use threat::codec;
use tokio::time::{sleep, timeout};

/// The time allowed for the membership check. It is shorter than the idle timeout of the node's
/// connection.
const MEMBERS_TIME: Duration = Duration::from_secs(4);

/// The operator name that the authority uses. `ca issue` refuses to issue it.
const NAME: &str = "ca";

/// The lifetime of the authority's own transport certificate, whose key never leaves this process.
const LIFE: Duration = Duration::from_secs(24 * 3_600);

/// The interval at which it reissues that certificate, since `ca rotate` may have replaced the CA.
const AGAIN: Duration = Duration::from_secs(60);

/// The server that renews the certificates of a cluster's nodes.
pub struct Authority {
    /// The directory with the CA certificate and key.
    pub folder: PathBuf,
    /// The cluster's name.
    pub cluster: String,
    /// The seed nodes used to verify membership.
    pub nodes: Vec<String>,
    /// The lifetime of renewed certificates.
    pub life: Duration,
}

impl Authority {
    /// Starts listening. The returned future serves nodes for as long as it is polled.
    ///
    /// # Errors
    /// Fails if the CA certificate and key cannot be loaded or do not match.
    pub fn open(self, door: Door) -> Result<BoxFuture<'static, Infallible>, Error> {
        let Self { folder, cluster: name, nodes, life } = self;
        let own = credentials(&folder, &name)?;
        let fabric = Arc::new(Fabric::new(own, Arc::new(Tcp), None, random()));
        let cluster = Cluster::of(Arc::clone(&fabric), nodes);
        let renewer = Renewer { folder: folder.clone(), cluster, life };
        let gate = Gate::open(&fabric, Box::new(door), Arc::new(renewer));
        Ok(Box::pin(async move {
            let _gate = gate;
            loop {
                sleep(AGAIN).await;
                match credentials(&folder, &name) {
                    Ok(own) => fabric.rotate(own),
                    Err(error) => tracing::warn!("{}: {error}", folder.display()),
                }
            }
        }))
    }
}

/// Issues the credentials that the authority presents to nodes.
fn credentials(folder: &Path, cluster: &str) -> Result<Credentials, Error> {
    let (authorities, key) = (read(&folder.join("ca.pem"))?, read(&folder.join("ca.key"))?);
    let own = issue(&key, &Identity::operator(cluster, NAME)?, now(), LIFE)?;
    // Check that the key belongs to the CA certificate.
    accepted(&authorities, &own.certificate, now())?;
    Ok(Credentials::of_pem(&authorities, &own.certificate, &own.key)?)
}

struct Renewer {
    folder: PathBuf,
    cluster: Cluster,
    life: Duration,
}

impl Renewer {
    async fn renewed(&self, caller: &Caller, request: &[u8]) -> Result<String, String> {
        let Request { public_key } = codec::decode(FORMAT, request).map_err(|e| e.to_string())?;
        let known = timeout(MEMBERS_TIME, self.cluster.knows(caller)).await;
        known.map_err(|_| "the cluster does not answer in time")?.map_err(|e| e.to_string())?;
        let key = read(&self.folder.join("ca.key")).map_err(|e| e.to_string())?;
        sign(&key, &caller.identity, &public_key, (now(), self.life)).map_err(|e| e.to_string())
    }
}

impl Answer for Renewer {
    fn answer<'a>(&'a self, caller: &'a Caller, request: Vec<u8>) -> BoxFuture<'a, Vec<u8>> {
        Box::pin(async move {
            let (name, renewed) = (&caller.identity, self.renewed(caller, &request).await);
            let response = match renewed {
                Ok(certificate) => {
                    tracing::info!(target: "audit", "audit: {name} has a new certificate");
                    Response::Renewed(certificate)
                }
                Err(reason) => {
                    tracing::warn!("{name} gets no new certificate: {reason}");
                    Response::Refused(reason)
                }
            };
            codec::encode(FORMAT, &response).unwrap_or_default()
        })
    }
}
