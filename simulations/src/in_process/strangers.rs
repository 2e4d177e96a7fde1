//! Connection attempts by unauthenticated peers.

use super::InProcess;
use super::host::{CLUSTER, Common};
use super::seen::seen;
use super::stream::From;
use super::trust::Trust;
use crate::journal::What;
use crate::plan::Micros;
use crate::strangers::{EVERY, Known, Strangers, enters};
use cluster::fabric::{Error, Transport};
use std::sync::Arc;

/// Creates the unauthenticated peers. Returns `None` if the cluster runs without certificates.
///
/// # Errors
/// Fails if a certificate cannot be issued.
pub fn strangers(common: &Common) -> Result<Option<Strangers>, Error> {
    let Trust::Shown(shown) = &common.trust else { return Ok(None) };
    let known = Known {
        cluster: CLUSTER,
        authority: &shown.authority,
        other: &shown.other,
        believed: &shown.believed,
        founded: shown.founded,
    };
    let (net, addresses) = (Arc::clone(&common.net), Arc::clone(&common.addresses));
    let from: Arc<dyn Transport> = Arc::new(From { net, host: common.plan.nodes.len(), addresses });
    Strangers::new(&known, &from, common.plan.seed).map(Some)
}

impl InProcess {
    /// Makes one connection attempt to one of `nodes`. Returns the delay until the next one.
    pub(super) fn knock(&mut self, nodes: &[usize]) -> Micros {
        let next = self.strangers.as_mut().and_then(|strangers| strangers.next(nodes));
        let Some((node, way, fabric)) = next else { return EVERY };
        let address = self.common.plan.nodes[node].name.clone();
        let all = Arc::clone(&self.common.seen);
        self.clients.runtime.spawn(async move {
            let entered = enters(fabric, address).await;
            seen(&all).note(node, What::Knocked { way, entered });
        });
        EVERY
    }
}
