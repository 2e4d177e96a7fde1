//! Wires up the monitor that acts on stalled analysis.

use crate::RunningNode;
use cluster::topology::cluster_view;
use host::SystemClock;
use node_health::stalls::{StallMonitor, StallMonitorDeps};
use notify::Notifier;
use std::sync::Arc;

pub(super) fn monitor(running: &RunningNode, notifier: &Arc<Notifier>) -> Arc<StallMonitor> {
    let stalls = StallMonitor::new(StallMonitorDeps {
        node: running.member.me().name.clone(),
        monitor: Arc::downgrade(&running.monitor),
        transport: Arc::clone(&running.transport),
        control_log: running.member.reader(),
        view: Arc::new(cluster_view(&running.member)),
        notifier: Arc::clone(notifier),
        clock: Arc::new(SystemClock::start()),
    });

    running.monitor.register_weak(&stalls);
    running.registry.register(&stalls);
    stalls
}
