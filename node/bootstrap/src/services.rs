//! Adapts a node's cluster services to its supervision tree.
//!
//! The services are plain futures. They get *observers*, hooks that run when an actor starts, so
//! that operators see a state and a queue for them as for any other actor.

use super::RunningNode;
use actors::behavior::{Behavior, Context, Handled};
use actors::mailbox::{Inbox, MailboxMetrics};
use actors::service::{Service, observe_state, observe_work};
use actors::supervise::ChildContext;
use cluster::control::{NodeRole, NodeStatus};
use cluster::member::{ControlLogReader, CoordinatorMessage, MemberService, RegionCoordinator};
use pipeline::supervision_tree::idle;
use serde::Serialize;

/// The messages in the coordinator's mailbox. Further requests wait in the member's bounded queue.
const COORDINATOR_CREDITS: usize = 64;

/// Returns the `consensus` service, and the children of the `cluster` branch in order, except the
/// data path's. `local` holds the last four: feedback, health, followed logs and incidents.
pub(super) fn services(running: &RunningNode, local: [Service; 4]) -> (Service, Vec<Service>) {
    let RunningNode { member, rollout, actor_admin, .. } = running;
    // The member's last service is a coordinator without a mailbox. The actor below replaces it.
    let [consensus, listener, membership, replication, _without_mailbox] =
        member.services().map(service);
    if member.tenant().is_some() {
        // The default tenant runs Raft, the listener, membership and the coordinator for all
        // tenants. Idle actors take their places in the trees of the others.
        let own = [
            idle("listener"),
            idle("membership"),
            replication,
            idle("coordinator"),
            rollout.service(),
            actor_admin.service(),
        ];
        return (idle("consensus"), own.into_iter().chain(local).collect());
    }

    let coordinator = member.coordinator_factory();
    let coordinator =
        Service::actor("coordinator", &Inbox::new(), move |_| Coordinator(coordinator()));
    let view = member.reader();
    // The listener has no mailbox, so its accepted connections are reported as its messages.
    let accepted = read(&view, |view| {
        let sent = view.listener_stats().map_or(0, |stats| stats.accepted);
        MailboxMetrics { sent, ..MailboxMetrics::default() }
    });
    let replica_status = read(&view, |view| view.status().map(|status| status.threats));

    let shared = [
        listener
            .with_observer(observe_state(read(&view, ControlLogReader::listener_stats)))
            .with_observer(observe_work(accepted)),
        membership.with_observer(observe_state(read(&view, ControlLogReader::status))),
        replication
            .with_observer(observe_state(replica_status))
            .with_observer(observe_work(queued(&view, |status| status.threats.unsent))),
        // Only the leader's coordinator grants leases, so a node without one must not lead.
        coordinator
            .with_observer(observe_state(read(&view, ControlLogReader::placement_status)))
            .with_observer(pause_consensus("coordinator", view.clone())),
        rollout.service(),
        actor_admin.service(),
    ];
    (observe_consensus(consensus, view), shared.into_iter().chain(local).collect())
}

#[derive(Serialize)]
struct ConsensusStatus {
    role: NodeRole,
    term: u64,
    leader: Option<u64>,
    last_log: u64,
    applied: u64,
}

fn observe_consensus(consensus: Service, view: ControlLogReader) -> Service {
    let status = read(&view, |view| {
        let NodeStatus { role, term, leader, last_log, applied, .. } = view.status()?;
        Some(ConsensusStatus { role, term, leader, last_log, applied })
    });
    let unapplied = queued(&view, |status| status.last_log.saturating_sub(status.applied));

    consensus
        .with_observer(observe_state(status))
        .with_observer(observe_work(unapplied))
        .with_observer(pause_consensus("consensus", view))
}

/// Returns an observer that cuts the node off from Raft while its actor is suspended.
fn pause_consensus(
    name: &'static str,
    view: ControlLogReader,
) -> impl Fn(&ChildContext) + Send + Sync {
    move |child| {
        let gate = child.context.directory.gate(&child.path);
        view.pause_consensus_while(name, move || gate.is_suspended());
    }
}

/// Binds a reading function to its own handle of the control log.
fn read<T>(
    view: &ControlLogReader,
    read: fn(&ControlLogReader) -> T,
) -> impl Fn() -> T + Send + Sync + use<T> {
    let view = view.clone();
    move || read(&view)
}

/// Returns a reader of the length of a backlog, as the depth of a mailbox.
fn queued(
    view: &ControlLogReader,
    length: fn(&NodeStatus) -> u64,
) -> impl Fn() -> MailboxMetrics + Send + Sync + use<> {
    let view = view.clone();
    move || {
        let depth = view.status().as_ref().map_or(0, length) as usize;
        MailboxMetrics { depth, ..MailboxMetrics::default() }
    }
}

fn service(inner: MemberService) -> Service {
    Service::new(inner.name, move |_| {
        let running = inner.start();
        Box::pin(async move {
            running.await;
            Ok(())
        })
    })
}

/// Gives the region coordinator its mailbox.
struct Coordinator(RegionCoordinator);

impl Behavior for Coordinator {
    type Message = CoordinatorMessage;
    /// The placement status is costly, so it is computed only when it is read.
    type Status = ();

    fn start(&mut self, cx: &mut Context<CoordinatorMessage>) {
        let events = self.0.start();
        let mailbox = cx.inbox().credited(COORDINATOR_CREDITS);
        cx.spawn(async move {
            let Some(mut events) = events.await else { return };
            while let Some(message) = events.next().await {
                mailbox.send(message).await;
            }
        });
    }

    async fn handle(
        &mut self,
        message: CoordinatorMessage,
        _: &mut Context<Self::Message>,
    ) -> Handled {
        self.0.handle(message);
        Ok(())
    }

    fn status(&self) {}
}
