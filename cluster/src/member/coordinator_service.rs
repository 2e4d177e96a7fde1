//! The member's side of the region coordinator: it turns requests from peers and operators into
//! messages, and lets observers read the coordinator's status.

mod actor;
mod leader;

pub use actor::{CoordinatorEvents, CoordinatorMessage, RegionCoordinator};

use super::handlers::HandlerError;
use super::{Core, Inner, Member};
use crate::consensus;
use crate::control::ControlResponse;
use crate::coordinator::limits::MAX_WORKLOADS;
use crate::coordinator::{
    Clock, Coordinator, Heartbeat, LoadReport, MeasuredLoad, Ownership, PlacementStatus,
    SharedFence, SitesView,
};
use crate::transport::{Caller, Principal};
use coordination::control_log::{ControlLog, Node};
use coordination::directives::RegionDirective;
use coordination::lease::{LeaseRenewal, LeaseTerms, ReleasedLease, RenewalDecision};
use domain::{Text, lock};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};
use tokio::sync::{Notify, mpsc, oneshot};
use tokio::time::timeout;

/// The requests that may wait for the coordinator: several rounds of the largest cluster.
const MAX_QUEUED_REQUESTS: usize = 1_024;

/// The leader's decision on each of a node's renewals.
#[derive(Debug)]
pub struct Grants {
    /// The leader's applied index when it decided.
    applied: u64,
    decisions: Vec<(LeaseRenewal, RenewalDecision)>,
}

fn count_owned(log: &ControlLog, node: u64) -> usize {
    log.workloads().all().values().filter(|workload| workload.owner == Some(node)).count()
}

pub(super) struct CoordinationState {
    clock: Arc<dyn Clock>,
    /// Only the [`RegionCoordinator`] changes this. It is here so that it survives a restart, and
    /// so that the status of a suspended coordinator can be read. Lock the control log first.
    coordinator: Mutex<Coordinator>,
    ownership: Ownership,
    fence: SharedFence,
    requests: mpsc::Sender<CoordinatorMessage>,
    /// The receiving end of `requests`. The running coordinator holds this lock.
    queue: Arc<tokio::sync::Mutex<mpsc::Receiver<CoordinatorMessage>>>,
    /// The nodes whose removal is in progress here.
    leaving: Mutex<BTreeSet<u64>>,
    /// Wakes the leader's planning loop.
    replan: Notify,
    /// The latest measurements of each tenant other than the default one.
    tenant_loads: Mutex<BTreeMap<Text, MeasuredLoad>>,
}

impl CoordinationState {
    pub(super) fn new(me: u64, incarnation: u64, clock: Arc<dyn Clock>) -> Self {
        let (requests, queue) = mpsc::channel(MAX_QUEUED_REQUESTS);
        Self {
            coordinator: Mutex::new(Coordinator::new(me, incarnation)),
            ownership: Ownership::new(me, incarnation, Arc::clone(&clock)),
            clock,
            fence: SharedFence::default(),
            requests,
            queue: Arc::new(queue.into()),
            leaving: Mutex::default(),
            replan: Notify::new(),
            tenant_loads: Mutex::default(),
        }
    }

    /// Sends a message that may be lost: its sender repeats it, or a lease expires instead.
    fn notify(&self, message: CoordinatorMessage) {
        let _full = self.requests.try_send(message);
    }

    /// Sends a request and waits for the response, but not so long that peers' retries pile up.
    async fn call<R>(
        &self,
        make: impl FnOnce(oneshot::Sender<R>) -> CoordinatorMessage,
    ) -> Result<R, HandlerError> {
        let (reply, response) = oneshot::channel();
        let request = async {
            self.requests.send(make(reply)).await.ok()?;
            response.await.ok()
        };

        match timeout(LeaseTerms::default().length, request).await {
            Ok(Some(response)) => Ok(response),
            _ => Err(HandlerError::Refused("the coordinator did not respond; retry".into())),
        }
    }
}

/// A guard that keeps a node drained.
pub(super) struct DrainGuard<'a> {
    state: &'a CoordinationState,
    node: u64,
}

impl Drop for DrainGuard<'_> {
    fn drop(&mut self) {
        lock(&self.state.leaving).remove(&self.node);
    }
}

impl Member {
    pub fn ownership(&self) -> Ownership {
        self.inner.coordination.ownership.clone()
    }

    /// Hands this node's workloads over before it stops, for at most `within`. Returns the number
    /// that remain, such as sites that no other node may take.
    pub async fn hand_over(&self, within: std::time::Duration) -> usize {
        let Core { coordination, consensus, me, .. } = &*self.inner.core;
        let remaining = || consensus.with_log(|log| count_owned(log, me.id));
        let has_peers = consensus.with_log(|log| log.nodes().members().len() > 1);
        if !has_peers {
            return remaining();
        }

        lock(&coordination.coordinator).stop_accepting();
        coordination.replan.notify_one();

        let mut changes = consensus.watched_changes();
        let all_moved = async { while remaining() > 0 && changes.changed().await.is_ok() {} };
        let _late = timeout(within, all_moved).await;
        remaining()
    }

    /// Returns the check that rejects messages from the former owners of workloads.
    pub fn fence(&self) -> SharedFence {
        self.inner.coordination.fence.clone()
    }

    /// Returns this node's view of regions, workloads and leases.
    pub fn placement_status(&self) -> PlacementStatus {
        self.inner.placement_status()
    }
}

impl Inner {
    pub(super) fn placement_status(&self) -> PlacementStatus {
        let state = &self.coordination;
        let is_leader = self.consensus.leader_term().is_some();
        self.with_tenant_log(|log| {
            lock(&state.coordinator).status(state.clock.now(), is_leader, log, &state.ownership)
        })
    }

    /// Returns the number of workloads that this node would move if it were the leader.
    pub(super) fn pending_moves(&self) -> usize {
        let state = &self.coordination;
        self.consensus
            .with_log(|log| lock(&state.coordinator).pending_moves(state.clock.now(), log))
    }

    pub(super) fn sites_view(&self) -> SitesView {
        let state = &self.coordination;
        let mut view =
            self.with_tenant_log(|log| lock(&state.coordinator).sites_view(log, &state.ownership));
        if self.tenant.is_some() {
            // The rates include the events of all tenants, so they are hidden from a single one.
            for site in view.sites.values_mut() {
                site.rate = 0;
            }
            for node in view.nodes.values_mut() {
                node.report.load.rates.clear();
            }
        }
        view
    }

    /// Returns whether this node's region is cut off from the quorum and continues on its own.
    pub(super) fn is_detached(&self) -> bool {
        self.coordination.ownership.is_detached()
    }

    pub(super) fn dead_peers(&self) -> BTreeSet<u64> {
        lock(&self.coordination.coordinator).dead_peers()
    }

    /// Reports the load of all tenants together, whenever the default tenant has measured its own.
    pub(super) fn report_load(&self, mut load: MeasuredLoad) {
        let mut others = lock(&self.coordination.tenant_loads);
        if let Some(tenant) = &self.tenant {
            others.insert(tenant.clone(), load);
            return;
        }

        others.retain(|name, _| self.tenant_member(name).is_some());
        for other in others.values() {
            for (site, rate) in &other.rates {
                *load.rates.entry(*site).or_default() += rate;
            }
            // Each tenant ascribes all CPU time to its own events, and so underestimates the node's
            // capacity. The highest estimate is therefore the closest.
            load.capacity = load.capacity.max(other.capacity);
        }

        self.coordination.notify(CoordinatorMessage::OwnLoad(load));
    }

    pub(super) fn report_hung(&self, is_hung: bool) {
        self.coordination.notify(CoordinatorMessage::Hung(is_hung));
    }

    pub(super) fn on_load_report(&self, caller: &Caller, report: LoadReport) -> ControlResponse {
        if let Some(from) = self.member_id(caller).filter(|from| *from != self.me.id) {
            self.coordination.notify(CoordinatorMessage::PeerLoad { from, report });
        }
        ControlResponse::Done
    }

    /// Requests the status through the coordinator's mailbox.
    pub(super) async fn query_coordinator(&self) -> Option<PlacementStatus> {
        self.coordination.call(CoordinatorMessage::Status).await.ok()
    }

    /// Returns the moves that an operator's order for a region would cause, or its withdrawal
    /// (`None`).
    pub(super) async fn preview_moves(
        &self,
        region: String,
        directive: Option<RegionDirective>,
    ) -> Result<ControlResponse, HandlerError> {
        if !self.consensus.with_log(|log| log.nodes().regions().contains(&*region)) {
            return Err(HandlerError::Refused(format!("region {region} not found")));
        }
        let preview = |reply| CoordinatorMessage::Preview { region, directive, reply };
        Ok(ControlResponse::MovePreview(Box::new(self.coordination.call(preview).await?)))
    }

    /// Returns the id of the member whose name and region are in the caller's certificate.
    fn member_id(&self, caller: &Caller) -> Option<u64> {
        let Principal::Node { name, region } = &caller.identity.principal else { return None };
        let is_caller = |node: &Node| *node.name == **name && *node.region == **region;
        self.consensus.with_log(|log| {
            log.nodes().members().iter().find(|(_, node)| is_caller(node)).map(|(id, _)| *id)
        })
    }

    /// Passes a heartbeat to the coordinator, ignoring non-members.
    pub(super) fn on_heartbeat(&self, caller: &Caller, beat: Heartbeat) -> ControlResponse {
        if let Some(from) = self.member_id(caller).filter(|from| *from != self.me.id) {
            let received_at = self.coordination.clock.now();
            self.coordination.notify(CoordinatorMessage::Heartbeat { from, beat, received_at });
        }
        ControlResponse::Done
    }

    /// Passes on a member's notice that it gave up leases, so that the next owners need not wait
    /// for them to expire.
    pub(super) fn on_release(
        &self,
        caller: &Caller,
        released: Vec<ReleasedLease>,
    ) -> ControlResponse {
        if self.member_id(caller).is_none() {
            return ControlResponse::Refused("only members can release leases".into());
        }
        self.coordination.notify(CoordinatorMessage::Release(released));
        ControlResponse::Done
    }

    pub(super) async fn on_renew(
        &self,
        caller: &Caller,
        renewals: Vec<LeaseRenewal>,
    ) -> Result<ControlResponse, HandlerError> {
        let Some(node) = self.member_id(caller).filter(|_| renewals.len() <= MAX_WORKLOADS) else {
            let reason = format!("only members can renew leases, at most {MAX_WORKLOADS} at once");
            return Err(HandlerError::Refused(reason));
        };

        let Grants { applied, decisions } = self.grant(node, renewals).await?;
        Ok(ControlResponse::Renewed { applied, decisions })
    }

    /// Drains a node before its removal, and keeps it drained until the guard is dropped.
    pub(super) async fn drain(&self, node: u64) -> DrainGuard<'_> {
        lock(&self.coordination.leaving).insert(node);
        let guard = DrainGuard { state: &self.coordination, node };

        let mut changes = self.consensus.watched_changes();
        loop {
            self.coordination.replan.notify_one();
            let is_drained = self.consensus.with_log(|log| count_owned(log, node) == 0);
            if is_drained || changes.changed().await.is_err() {
                return guard;
            }
        }
    }

    /// Has renewals decided after a quorum has confirmed the leadership. The term is read
    /// afterwards, so that grants from another term do not count.
    async fn grant(&self, node: u64, renewals: Vec<LeaseRenewal>) -> Result<Grants, HandlerError> {
        self.consensus.read_linearizable(LeaseTerms::default().length, |_| ()).await?;
        let Some(term) = self.consensus.exact_leader_term().await else {
            return Err(consensus::Error::NotLeader { leader: None, address: None }.into());
        };

        self.coordination
            .call(|reply| CoordinatorMessage::Grant { term, node, renewals, reply })
            .await
    }
}
