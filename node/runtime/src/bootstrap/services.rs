//! Adapts a node's cluster services to its supervision tree.

use actors::service::{Service, observe_state};
use admin::actor_admin::ActorAdmin;
use cluster::member::{self, Member};
use models::rollout::Rollout;
use std::sync::Arc;

/// Returns the cluster services, except the data path's, in order. `local` starts with feedback.
pub fn services(
    member: &Member,
    rollout: &Arc<Rollout>,
    actor_admin: &Arc<ActorAdmin>,
    local: [Service; 3],
) -> Vec<Service> {
    let [membership, replication, coordinator] = member.services().map(service);
    let (view, findings, regions) = (member.reader(), member.reader(), member.reader());
    let shared = [
        membership.with_observer(observe_state(move || view.status())),
        replication
            .with_observer(observe_state(move || findings.status().map(|status| status.threats))),
        coordinator.with_observer(observe_state(move || regions.placement_status())),
        rollout.service(),
        actor_admin.service(),
    ];
    shared.into_iter().chain(local).collect()
}

fn service(inner: member::MemberService) -> Service {
    Service::new(inner.name, move |_| {
        let running = inner.start();
        Box::pin(async move {
            running.await;
            Ok(())
        })
    })
}
