//! Wires up both ends of the connection between edge nodes and a cluster.

use super::{Error, RunningNode};
use actors::service::Service;
use cluster::topology::cluster_view;
use host::SystemClock;
use node_config::NodeConfig;
use pipeline::supervision_tree::idle;
use std::sync::Arc;
use uplink::{ApiClient, EdgeHub, Uplink, UplinkDeps};

/// Serves the edge nodes that report here. Returns the actor `uplink`, which is idle unless this
/// is an edge node itself.
pub(super) fn service(config: &NodeConfig, running: &RunningNode) -> Result<Service, Error> {
    let RunningNode { member, events, monitor, .. } = running;
    running.api.enable_edge_nodes(EdgeHub {
        log: member.reader(),
        view: Arc::new(cluster_view(member)),
        findings: Arc::downgrade(member.replication()),
        store: Arc::downgrade(events),
    });

    let Some(config) = &config.uplink else { return Ok(idle("uplink")) };
    let uplink = Uplink::new(UplinkDeps {
        cluster: Arc::new(ApiClient::open(config).map_err(Error::Uplink)?),
        log: member.reader(),
        me: member.me().clone(),
        transport: Arc::clone(member.transport()),
        findings: Arc::clone(member.replication()),
        store: Arc::clone(events),
        monitor: Arc::downgrade(monitor),
        clock: Arc::new(SystemClock::start()),
    });
    monitor.register_weak(&uplink);
    Ok(uplink.service())
}
