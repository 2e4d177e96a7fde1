//! Adapts a node's cluster services to its supervision tree.

use actors::service::{Service, state};
use admin::actor_admin::Steward;
use cluster::member::{self, Member};
use models::rollout::Rollout;
use std::sync::Arc;

/// All of it but what belongs to the way of events, in the order of
/// [`SERVICES`](pipeline::supervision_tree::SERVICES); `own` begins with the teacher.
pub fn services(
    member: &Member,
    models: &Arc<Rollout>,
    steward: &Arc<Steward>,
    own: [Service; 3],
) -> Vec<Service> {
    let [membership, replication, coordinator] = member.services().map(service);
    let (view, threats, regions) = (member.view(), member.view(), member.view());
    let with_others = [
        membership.showing(state(move || view.status())),
        replication.showing(state(move || threats.status().map(|status| status.threats))),
        coordinator.showing(state(move || regions.regions())),
        models.service(),
        steward.service(),
    ];
    with_others.into_iter().chain(own).collect()
}

fn service(of_member: member::Service) -> Service {
    Service::new(of_member.name, move |_| {
        let running = of_member.begin();
        Box::pin(async move {
            running.await;
            Ok(())
        })
    })
}
