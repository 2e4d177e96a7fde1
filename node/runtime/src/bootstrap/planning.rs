//! Wires up the actors that watch response targets and plan capacity.

use super::RunningNode;
use actors::ports::Clock;
use actors::service::Service;
use admin::config::NodeConfig;
use models::retraining::Retraining;
use notify::Notifier;
use pipeline::supervision_tree::idle;
use planning::{CapacityDeps, CapacityPlanner, DeadlineWatch};
use std::sync::Arc;
use triage::IncidentService;

/// Returns the actors `deadlines` and `capacity`, and registers their metrics.
pub(super) fn services(
    config: &NodeConfig,
    running: &RunningNode,
    (incidents, notifier, retraining): (&Arc<IncidentService>, &Arc<Notifier>, &Arc<Retraining>),
    clock: &Arc<dyn Clock>,
) -> [Service; 2] {
    let targets = config.response_targets;
    let deadlines = DeadlineWatch::new(targets, incidents.clone(), notifier.clone(), clock.clone());
    running.monitor.register_weak(&deadlines);
    // The capacity of the nodes is the provider's concern.
    if running.member.tenant().is_some() {
        return [deadlines.service(), idle("capacity")];
    }
    let capacity = CapacityPlanner::new(CapacityDeps {
        node: running.member.me().id,
        view: running.member.reader(),
        data: Arc::downgrade(&running.data),
        data_dir: config.data.clone(),
        notifier: Arc::clone(notifier),
        retraining: Arc::clone(retraining),
        clock: Arc::clone(clock),
    });
    running.monitor.register_weak(&capacity);
    [deadlines.service(), capacity.service()]
}
