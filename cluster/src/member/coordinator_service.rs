//! The coordinator service: sends heartbeats, renews leases and, on the leader, grants leases and
//! moves workloads.

use super::handlers::HandlerError;
use super::{Inner, Member};
use crate::control::{self, ControlRequest, ControlResponse};
use crate::coordinator::limits::{
    HEARTBEAT_INTERVAL, HEARTBEAT_TIMEOUT, MAX_CONCURRENT_COMMANDS, MAX_WORKLOADS, PLAN_INTERVAL,
    ROUND_TIMEOUT, TICK_INTERVAL,
};
use crate::coordinator::{
    Clock, Coordinator, Heartbeat, NodeLoad, Ownership, PlacementStatus, SharedFence,
};
use crate::transport::{Caller, Principal};
use coordination::control_log::ControlLog;
use coordination::directives::RegionDirective;
use coordination::lease::{LeaseRenewal, LeaseTerms, RenewalDecision};
use domain::lock;
use std::sync::{Arc, Mutex, MutexGuard};
use tokio::sync::Notify;
use tokio::task::JoinSet;
use tokio::time::{MissedTickBehavior, interval, timeout};

pub(super) struct CoordinationState {
    clock: Arc<dyn Clock>,
    coordinator: Mutex<Coordinator>,
    ownership: Ownership,
    fence: SharedFence,
    /// Triggers an immediate heartbeat.
    send_heartbeat: Notify,
    /// Wakes the leader's planning loop.
    replan: Notify,
}

impl CoordinationState {
    pub(super) fn new(me: u64, incarnation: u64, clock: Arc<dyn Clock>) -> Self {
        Self {
            coordinator: Mutex::new(Coordinator::new(me, incarnation)),
            ownership: Ownership::new(me, incarnation, Arc::clone(&clock)),
            clock,
            fence: SharedFence::default(),
            send_heartbeat: Notify::new(),
            replan: Notify::new(),
        }
    }

    /// Locks the coordinator. Lock order: the control log first, then this.
    fn coordinator(&self) -> MutexGuard<'_, Coordinator> {
        lock(&self.coordinator)
    }

    /// Recovers from a panic. The grants may be inconsistent, so they are discarded, and a leader
    /// waits for all earlier leases to expire.
    fn recover(&self) {
        if self.coordinator.is_poisoned() {
            self.coordinator.clear_poison();
            self.coordinator().reset_grants();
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
        self.state.coordinator().set_leaving(self.node, false);
    }
}

impl Member {
    pub fn ownership(&self) -> Ownership {
        self.inner.coordination.ownership.clone()
    }

    pub fn fence(&self) -> SharedFence {
        self.inner.coordination.fence.clone()
    }

    /// Sets whether the node accepts new workloads, as by default. It keeps its existing ones.
    pub fn set_ready(&self, ready: bool) {
        self.inner.coordination.coordinator().set_ready(ready);
        self.inner.coordination.send_heartbeat.notify_one();
    }

    pub fn set_load(&self, load: NodeLoad) {
        self.inner.coordination.coordinator().set_load(load);
    }

    /// Returns this node's view of regions, workloads and leases.
    pub fn placement_status(&self) -> PlacementStatus {
        self.inner.placement_status()
    }
}

impl Inner {
    pub(super) fn placement_status(&self) -> PlacementStatus {
        let (state, is_leader) = (&self.coordination, self.consensus.leader_term().is_some());
        let view = |log: &ControlLog| {
            state.coordinator().status(state.clock.now(), is_leader, log, &state.ownership)
        };
        self.consensus.read(view).1
    }

    pub(super) fn preview_moves(
        &self,
        region: &str,
        directive: Option<RegionDirective>,
    ) -> ControlResponse {
        let now = self.coordination.clock.now();
        let (_, moves) = self.consensus.read(|log| {
            log.nodes().regions().contains(region).then(|| {
                let coordinator = self.coordination.coordinator();
                coordinator.preview_moves(now, log, region, directive)
            })
        });
        match moves {
            Some(moves) => ControlResponse::Moves(Box::new(moves)),
            None => ControlResponse::Refused(format!("region {region} not found")),
        }
    }

    fn member_id(&self, caller: &Caller) -> Option<u64> {
        let Principal::Node { name, region } = &caller.identity.principal else { return None };
        let same = |n: &coordination::control_log::Node| *n.name == **name && *n.region == **region;
        let find = |log: &ControlLog| {
            log.nodes().members().iter().find(|(_, n)| same(n)).map(|(id, _)| *id)
        };
        self.consensus.read(find).1
    }

    /// Handles a heartbeat, ignoring non-members.
    pub(super) fn on_heartbeat(&self, caller: &Caller, beat: Heartbeat) -> ControlResponse {
        if let Some(from) = self.member_id(caller).filter(|from| *from != self.me.id) {
            let now = self.coordination.clock.now();
            if self.coordination.coordinator().on_heartbeat(now, from, beat) {
                self.coordination.replan.notify_one();
            }
        }
        ControlResponse::Done
    }

    pub(super) fn on_release(&self, caller: &Caller, released: &[(u32, u64)]) -> ControlResponse {
        if self.member_id(caller).is_none() {
            return ControlResponse::Refused("only members can release leases".into());
        }
        self.release(released);
        ControlResponse::Done
    }

    fn release(&self, released: &[(u32, u64)]) {
        self.consensus.read(|log| self.coordination.coordinator().release(released, log));
    }

    pub(super) async fn on_renew(
        &self,
        caller: &Caller,
        renewals: Vec<LeaseRenewal>,
    ) -> Result<(u64, Vec<(LeaseRenewal, RenewalDecision)>), HandlerError> {
        let Some(node) = self.member_id(caller).filter(|_| renewals.len() <= MAX_WORKLOADS) else {
            let reason = format!("only members can renew leases, at most {MAX_WORKLOADS} at once");
            return Err(HandlerError::Refused(reason));
        };
        self.grant(node, &renewals).await
    }

    /// Drains a node before its removal, and keeps it drained until the guard is dropped.
    pub(super) async fn drain(&self, node: u64) -> DrainGuard<'_> {
        self.coordination.coordinator().set_leaving(node, true);
        let leaving = DrainGuard { state: &self.coordination, node };
        let mut changes = self.consensus.watched_changes();
        loop {
            self.coordination.replan.notify_one();
            let owns = |log: &ControlLog| {
                log.workloads().all().values().any(|workload| workload.owner == Some(node))
            };
            if !self.consensus.read(owns).1 || changes.changed().await.is_err() {
                return leaving;
            }
        }
    }

    /// Decides renewals after a quorum has confirmed the leadership. The term is read afterwards,
    /// so that grants from another term do not count.
    async fn grant(
        &self,
        node: u64,
        renewals: &[LeaseRenewal],
    ) -> Result<(u64, Vec<(LeaseRenewal, RenewalDecision)>), HandlerError> {
        self.consensus.read_linearizable(LeaseTerms::default().length, |_| ()).await?;
        let Some(term) = self.consensus.exact_leader_term().await else {
            return Err(crate::consensus::Error::NotLeader { leader: None, address: None }.into());
        };
        let now = self.coordination.clock.now();
        let decide = |log: &ControlLog| {
            let decisions = self.coordination.coordinator().grant(now, term, node, renewals, log);
            (log.applied(), decisions)
        };
        Ok(self.consensus.read(decide).1)
    }

    /// Updates all components. Returns the released leases to report to the leader.
    fn observe(&self) -> Vec<(u32, u64)> {
        let (state, voters) = (&self.coordination, self.consensus.status().voters);
        let update = |log: &ControlLog| {
            state.coordinator().observe(state.clock.now(), log, &voters);
            state.fence.observe(log.workloads());
            state.ownership.observe(log)
        };
        self.consensus.read(update).1
    }

    /// Sends the renewals that are due and signals expired leases.
    fn renew_leases(self: &Arc<Self>, tasks: &mut JoinSet<()>) {
        let due = self.coordination.ownership.due_renewals();
        if !due.is_empty() {
            tasks.spawn(renew(Arc::clone(self), due));
        }
        self.coordination.ownership.poll_validity();
    }

    /// Returns the known leader and its address. The address is `None` if this node leads.
    fn leader(&self) -> Option<(u64, Option<String>)> {
        let leader = self.consensus.status().leader?;
        if leader == self.me.id {
            return Some((leader, None));
        }
        Some((leader, Some(self.address_of(leader)?)))
    }

    /// Plans and proposes placement commands. Does nothing on a follower.
    async fn apply_placement(&self) {
        let (state, consensus) = (&self.coordination, &self.consensus);
        let plan = |confirmed: bool| {
            move |log: &ControlLog| {
                state.coordinator().next_commands(state.clock.now(), log, confirmed)
            }
        };
        if consensus.leader_term().is_none() || consensus.read(plan(false)).1.is_empty() {
            return;
        }
        // Replan on a linearizable read, which also stops a deposed leader.
        let Ok((_, commands)) = consensus.read_linearizable(ROUND_TIMEOUT, plan(true)).await else {
            return;
        };
        for chunk in commands.chunks(MAX_CONCURRENT_COMMANDS) {
            let mut tasks = JoinSet::new();
            for request in chunk.iter().map(|command| self.new_request(command.clone())) {
                tasks.spawn(consensus.propose(request, ROUND_TIMEOUT));
            }
            while let Some(Ok(result)) = tasks.join_next().await {
                match result {
                    // The next round retries as a new client.
                    Ok(reply) if self.renew_if_evicted(&reply) => return,
                    Ok(reply) => {
                        if let Some(rejection) = reply.rejection() {
                            tracing::info!(leader = self.me.id, %rejection, "placement rejected");
                        }
                    }
                    // The next round replans the remainder.
                    Err(_) => return,
                }
            }
        }
    }
}

/// Runs until consensus stops.
pub(super) async fn run(inner: Arc<Inner>) {
    inner.coordination.recover();
    tokio::select! {
        biased;
        () = run_node_loop(&inner) => {}
        () = run_leader_loop(&inner) => {}
    }
}

/// Runs the leader's planning loop whenever this node leads.
async fn run_leader_loop(inner: &Inner) {
    let mut changes = inner.consensus.watched_changes();
    loop {
        // Start the grantor early, because its waiting period runs from its creation.
        if inner.consensus.leader_term().is_some()
            && let Some(term) = inner.consensus.exact_leader_term().await
        {
            let now = inner.coordination.clock.now();
            inner.coordination.coordinator().begin_term(now, term);
        }
        let (applied, replicated) = (inner.consensus.applied(), inner.consensus.replicated());
        let now = inner.coordination.clock.now();
        inner.coordination.coordinator().track_replication(now, applied, &replicated);
        inner.apply_placement().await;
        let wakeup = async {
            tokio::select! {
                // A fixed order keeps simulations deterministic.
                biased;
                () = inner.coordination.replan.notified() => true,
                changed = changes.changed() => changed.is_ok(),
            }
        };
        if timeout(PLAN_INTERVAL, wakeup).await == Ok(false) {
            return;
        }
    }
}

/// Runs failure detection, heartbeats and lease renewal.
async fn run_node_loop(inner: &Arc<Inner>) {
    let mut changes = inner.consensus.watched_changes();
    let (mut tick, mut beat) = (interval(TICK_INTERVAL), interval(HEARTBEAT_INTERVAL));
    tick.set_missed_tick_behavior(MissedTickBehavior::Delay);
    beat.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let mut tasks = JoinSet::new();
    loop {
        tokio::select! {
            biased;
            changed = changes.changed() => {
                if changed.is_err() {
                    return;
                }
            }
            _ = tick.tick() => {
                let now = inner.coordination.clock.now();
                if inner.coordination.coordinator().tick(now) {
                    inner.coordination.send_heartbeat.notify_one();
                    inner.coordination.replan.notify_one();
                }
                // Other applied changes arrive through `changes`.
                let (_, applied) = inner.consensus.read(ControlLog::applied);
                inner.coordination.ownership.on_applied(applied);
                inner.renew_leases(&mut tasks);
                continue;
            }
            _ = beat.tick() => broadcast_heartbeat(inner, &mut tasks),
            () = inner.coordination.send_heartbeat.notified() => {
                broadcast_heartbeat(inner, &mut tasks);
            }
            Some(_) = tasks.join_next() => continue,
        }
        let released = inner.observe();
        if !released.is_empty() {
            tasks.spawn(send_release(Arc::clone(inner), released));
        }
        inner.renew_leases(&mut tasks);
    }
}

/// Sends a heartbeat to every peer without waiting for responses.
fn broadcast_heartbeat(inner: &Arc<Inner>, tasks: &mut JoinSet<()>) {
    let now = inner.coordination.clock.now();
    let (_, (beat, others)) = inner.consensus.read(|log| {
        let members = log.nodes().members().iter();
        let others = members.filter(|(id, _)| **id != inner.me.id);
        let others: Vec<_> = others.map(|(id, n)| (*id, n.address.to_string())).collect();
        (inner.coordination.coordinator().next_heartbeat(now, log), others)
    });
    let request = Arc::new(ControlRequest::Beat(Box::new(beat)));
    for (id, address) in others {
        let (inner, request) = (Arc::clone(inner), Arc::clone(&request));
        tasks.spawn(async move {
            // The failure detector handles lost heartbeats.
            let _ = control::call_node(&inner.transport, &address, id, &request, HEARTBEAT_TIMEOUT)
                .await;
        });
    }
}

/// Sends renewals to the leader. They run from their creation, just before this call.
async fn renew(inner: Arc<Inner>, renewals: Vec<LeaseRenewal>) {
    let decisions = match inner.leader() {
        None => return,
        Some((me, None)) => inner.grant(me, &renewals).await.ok(),
        Some((leader, Some(address))) => {
            match call_leader(&inner, leader, &address, ControlRequest::Renew(renewals)).await {
                Some(ControlResponse::Renewed(index, decisions)) => Some((index, decisions)),
                _ => None,
            }
        }
    };
    if let Some((index, decisions)) = decisions {
        let (_, applied) = inner.consensus.read(ControlLog::applied);
        inner.coordination.ownership.on_decisions(applied, index, decisions);
    }
}

/// Reports released leases. If that fails, the next owner waits for them to expire.
async fn send_release(inner: Arc<Inner>, released: Vec<(u32, u64)>) {
    match inner.leader() {
        None => {}
        Some((_, None)) => inner.release(&released),
        Some((leader, Some(address))) => {
            call_leader(&inner, leader, &address, ControlRequest::Release(released)).await;
        }
    }
}

async fn call_leader(
    inner: &Inner,
    leader: u64,
    address: &str,
    request: ControlRequest,
) -> Option<ControlResponse> {
    let within = LeaseTerms::default().length;
    control::call_node(&inner.transport, address, leader, &request, within).await.ok()
}
