//! Wires up the actors that watch response targets, send reminders and plan capacity.
//!
//! A `Service` describes a supervised actor, and an `idle` one only holds its place in the tree.

use super::SharedServices;
use crate::RunningNode;
use actors::ports::Clock;
use actors::service::Service;
use capacity::{CapacityDeps, CapacityPlanner, DeadlineWatch};
use node_config::NodeConfig;
use node_health::reminders::Reminders;
use pipeline::supervision_tree::idle;
use std::sync::Arc;

pub(super) struct PlanningServices {
    pub deadlines: Service,
    pub reminders: Service,
    pub capacity: Service,
}

/// Returns the actors `deadlines`, `reminders` and `capacity`, and registers their metrics.
pub(super) fn services(
    config: &NodeConfig,
    running: &RunningNode,
    shared: &SharedServices,
    clock: &Arc<dyn Clock>,
) -> PlanningServices {
    let SharedServices { incidents, notifier, retraining, responses, .. } = shared;
    let targets = config.response_targets;
    let deadlines = DeadlineWatch::new(targets, incidents.clone(), notifier.clone(), clock.clone());
    running.monitor.register_weak(&deadlines);

    let reminders = Reminders {
        node: config.name.clone(),
        transport: Arc::clone(&running.transport),
        control_log: running.member.reader(),
        responses: Arc::clone(responses),
        notifier: Arc::clone(notifier),
        clock: Arc::clone(clock),
    }
    .service();

    // Only the default tenant, whose `tenant()` is `None`, plans the capacity of the shared nodes.
    if running.member.tenant().is_some() {
        return PlanningServices {
            deadlines: deadlines.service(),
            reminders,
            capacity: idle("capacity"),
        };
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
    PlanningServices { deadlines: deadlines.service(), reminders, capacity: capacity.service() }
}
