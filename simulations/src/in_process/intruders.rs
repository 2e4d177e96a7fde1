//! Connection attempts by unauthenticated peers.

use super::InProcessWorld;
use super::auth::AuthMode;
use super::host::{CLUSTER, SharedEnv};
use crate::intruders::{ATTEMPT_INTERVAL, IntruderConfig, Intruders, is_served};
use crate::journal::JournalEvent;
use crate::plan::Micros;
use cluster::transport::Error;
use domain::lock;
use std::sync::Arc;

/// Creates the unauthenticated peers. Returns `None` if the cluster runs without certificates.
pub fn intruders(env: &SharedEnv) -> Result<Option<Intruders>, Error> {
    let AuthMode::Tls(pki) = &env.trust else { return Ok(None) };
    let config = IntruderConfig {
        cluster: CLUSTER,
        authority: &pki.authority,
        other: &pki.other,
        trusted_roots: &pki.trusted_roots,
        created: pki.created,
    };
    Intruders::new(&config, &env.connector(env.plan.nodes.len()), env.plan.seed).map(Some)
}

impl InProcessWorld {
    /// Makes one connection attempt to one of `nodes`. Returns the delay until the next one.
    pub(super) fn attempt_intrusion(&mut self, nodes: &[usize]) -> Micros {
        let next = self.intruders.as_mut().and_then(|peers| peers.next(nodes));
        let Some((node, credential, transport)) = next else { return ATTEMPT_INTERVAL };
        let address = self.env.plan.nodes[node].name.clone();
        let observer = Arc::clone(&self.env.observer);
        self.clients.runtime.spawn(async move {
            let served = is_served(transport, address).await;
            lock(&observer).record(node, JournalEvent::Intrusion { credential, served });
        });
        ATTEMPT_INTERVAL
    }
}
