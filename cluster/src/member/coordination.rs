//! The coordinator service: sends heartbeats, renews leases and, on the leader, grants leases and
//! moves workloads.

use super::answers::Failure;
use super::{Inner, Member};
use crate::control::{self, ControlRequest, ControlResponse};
use crate::coordinator::limits::{
    AT_ONCE, BEAT_EVERY, BEAT_TIME, LEAD_EVERY, LOOK_EVERY, ROUND_TIME, WORKLOADS,
};
use crate::coordinator::{Beat, Clock, Coordinator, Fences, Load, Ownership, View};
use crate::fabric::{Caller, Who};
use regions::control_log::ControlLog;
use regions::lease::{Answer, Renewal, Terms};
use regions::orders::Order;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::sync::Notify;
use tokio::task::JoinSet;
use tokio::time::{MissedTickBehavior, interval, timeout};

/// A member's coordination state.
pub(super) struct Part {
    clock: Arc<dyn Clock>,
    coordinator: Mutex<Coordinator>,
    ownership: Ownership,
    fences: Fences,
    /// Triggers an immediate heartbeat.
    news: Notify,
    /// Wakes the leader's planning loop.
    duty: Notify,
}

impl Part {
    pub(super) fn new(me: u64, incarnation: u64, clock: Arc<dyn Clock>) -> Self {
        Self {
            coordinator: Mutex::new(Coordinator::new(me, incarnation)),
            ownership: Ownership::new(me, incarnation, Arc::clone(&clock)),
            clock,
            fences: Fences::default(),
            news: Notify::new(),
            duty: Notify::new(),
        }
    }

    /// Locks the coordinator. Lock order: the control log first, then this.
    fn coordinator(&self) -> MutexGuard<'_, Coordinator> {
        self.coordinator.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Recovers from a panic. The grants may be inconsistent, so they are discarded, and a leader
    /// waits for all earlier leases to expire.
    fn mend(&self) {
        if self.coordinator.is_poisoned() {
            self.coordinator.clear_poison();
            self.coordinator().forget_grants();
        }
    }
}

/// A guard that keeps a node drained.
pub(super) struct Leaving<'a> {
    part: &'a Part,
    node: u64,
}

impl Drop for Leaving<'_> {
    fn drop(&mut self) {
        self.part.coordinator().set_leaving(self.node, false);
    }
}

impl Member {
    /// Returns the view of workload ownership and local leases.
    pub fn ownership(&self) -> Ownership {
        self.inner.part.ownership.clone()
    }

    /// Returns the fence against former owners.
    pub fn fence(&self) -> Fences {
        self.inner.part.fences.clone()
    }

    /// Sets whether the node accepts new workloads, which it does by default. It keeps its existing
    /// ones either way.
    pub fn set_ready(&self, ready: bool) {
        self.inner.part.coordinator().set_ready(ready);
        self.inner.part.news.notify_one();
    }

    /// Sets the capacity and load that the node advertises.
    pub fn set_load(&self, load: Load) {
        self.inner.part.coordinator().set_load(load);
    }

    /// Returns this node's view of regions, workloads and leases.
    pub fn regions(&self) -> View {
        self.inner.regions()
    }
}

impl Inner {
    pub(super) fn regions(&self) -> View {
        let leads = self.consensus.leads_in().is_some();
        let part = &self.part;
        let view = |log: &ControlLog| {
            part.coordinator().view(part.clock.now(), leads, log, &part.ownership)
        };
        self.consensus.read(view).1
    }

    pub(super) fn would_move(&self, region: &str, order: Option<Order>) -> ControlResponse {
        let now = self.part.clock.now();
        let (_, moves) = self.consensus.read(|log| {
            log.nodes().regions().contains(region).then(|| {
                let coordinator = self.part.coordinator();
                coordinator.would_move(now, log, region, order)
            })
        });
        match moves {
            Some(moves) => ControlResponse::Moves(Box::new(moves)),
            None => ControlResponse::Refused(format!("there is no region {region}")),
        }
    }

    /// Returns the id of the member that the caller's certificate names.
    fn id_of(&self, caller: &Caller) -> Option<u64> {
        let Who::Node { name, region } = &caller.identity.who else { return None };
        let same = |n: &regions::control_log::Node| *n.name == **name && *n.region == **region;
        let look = |log: &ControlLog| {
            log.nodes().present().iter().find(|(_, n)| same(n)).map(|(id, _)| *id)
        };
        self.consensus.read(look).1
    }

    /// Handles a heartbeat, ignoring non-members.
    pub(super) fn heard(&self, caller: &Caller, beat: Beat) -> ControlResponse {
        if let Some(from) = self.id_of(caller).filter(|from| *from != self.me.id) {
            let now = self.part.clock.now();
            if self.part.coordinator().hear(now, from, beat) {
                self.part.duty.notify_one();
            }
        }
        ControlResponse::Done
    }

    pub(super) fn released(&self, caller: &Caller, given_up: &[(u32, u64)]) -> ControlResponse {
        if self.id_of(caller).is_none() {
            return ControlResponse::Refused("an operator has no lease".into());
        }
        self.release(given_up);
        ControlResponse::Done
    }

    fn release(&self, given_up: &[(u32, u64)]) {
        self.consensus.read(|log| self.part.coordinator().release(given_up, log));
    }

    pub(super) async fn renewed(
        &self,
        caller: &Caller,
        renewals: Vec<Renewal>,
    ) -> Result<(u64, Vec<(Renewal, Answer)>), Failure> {
        let Some(node) = self.id_of(caller).filter(|_| renewals.len() <= WORKLOADS) else {
            return Err(Failure::Refused("no node, or too much at once".into()));
        };
        self.grant(node, &renewals).await
    }

    /// Drains a node before its removal, and keeps it drained until the guard is dropped.
    pub(super) async fn emptied(&self, node: u64) -> Leaving<'_> {
        self.part.coordinator().set_leaving(node, true);
        let leaving = Leaving { part: &self.part, node };
        let mut changes = self.consensus.followed();
        loop {
            self.part.duty.notify_one();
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
        renewals: &[Renewal],
    ) -> Result<(u64, Vec<(Renewal, Answer)>), Failure> {
        self.consensus.read_linearizable(Terms::default().length, |_| ()).await?;
        let Some(term) = self.consensus.term_led().await else {
            return Err(crate::consensus::Error::NotLeader { leader: None, address: None }.into());
        };
        let now = self.part.clock.now();
        let answer = |log: &ControlLog| {
            let answers = self.part.coordinator().grant(now, term, node, renewals, log);
            (log.applied(), answers)
        };
        Ok(self.consensus.read(answer).1)
    }

    /// Updates all components from the applied state. Returns the released leases to report to the
    /// leader.
    fn learn(&self) -> Vec<(u32, u64)> {
        let (part, voters) = (&self.part, self.consensus.status().voters);
        let learn = |log: &ControlLog| {
            part.coordinator().learn(part.clock.now(), log, &voters);
            part.fences.learn(log.workloads());
            part.ownership.learn(log)
        };
        self.consensus.read(learn).1
    }

    /// Sends the renewals that are due and signals expired leases.
    fn renew_leases(self: &Arc<Self>, asked: &mut JoinSet<()>) {
        let due = self.part.ownership.due();
        if !due.is_empty() {
            asked.spawn(renew(Arc::clone(self), due));
        }
        self.part.ownership.notice();
    }

    /// Returns the known leader and its address. The address is `None` if this node leads.
    fn leader(&self) -> Option<(u64, Option<String>)> {
        let leader = self.consensus.status().leader?;
        if leader == self.me.id {
            return Some((leader, None));
        }
        let address =
            |log: &ControlLog| log.nodes().present().get(&leader).map(|n| n.address.to_string());
        Some((leader, Some(self.consensus.read(address).1?)))
    }

    /// Plans and proposes placement commands. Does nothing on a follower.
    async fn see_to_duties(&self) {
        let (part, consensus) = (&self.part, &self.consensus);
        let duties = |sure: bool| {
            move |log: &ControlLog| part.coordinator().duties(part.clock.now(), log, sure)
        };
        if consensus.leads_in().is_none() || consensus.read(duties(false)).1.is_empty() {
            return;
        }
        // Replan on a linearizable read, which also stops a deposed leader.
        let Ok((_, commands)) = consensus.read_linearizable(ROUND_TIME, duties(true)).await else {
            return;
        };
        for some in commands.chunks(AT_ONCE) {
            let mut asked = JoinSet::new();
            for request in some.iter().map(|command| self.request(command.clone())) {
                asked.spawn(consensus.proposal(request, ROUND_TIME));
            }
            while let Some(Ok(told)) = asked.join_next().await {
                match told {
                    // The next round retries as a new client.
                    Ok(reply) if self.is_forgotten(&reply) => return,
                    Ok(reply) => {
                        if let Some(refusal) = reply.refusal() {
                            tracing::info!(leader = self.me.id, "overtaken: {refusal}");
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
    inner.part.mend();
    tokio::select! {
        biased;
        () = attend(&inner) => {}
        () = lead(&inner) => {}
    }
}

/// Runs the leader's planning loop whenever this node leads.
async fn lead(inner: &Inner) {
    let mut changes = inner.consensus.followed();
    loop {
        // Start the grantor early, because its waiting period runs from its creation.
        if inner.consensus.leads_in().is_some()
            && let Some(term) = inner.consensus.term_led().await
        {
            let now = inner.part.clock.now();
            inner.part.coordinator().leads(now, term);
        }
        let (applied, replicated) = (inner.consensus.applied(), inner.consensus.replicated());
        inner.part.coordinator().track_replication(inner.part.clock.now(), applied, &replicated);
        inner.see_to_duties().await;
        let told = async {
            tokio::select! {
                // A fixed order keeps simulations deterministic.
                biased;
                () = inner.part.duty.notified() => true,
                changed = changes.changed() => changed.is_ok(),
            }
        };
        if timeout(LEAD_EVERY, told).await == Ok(false) {
            return;
        }
    }
}

/// Runs failure detection, heartbeats and lease renewal.
async fn attend(inner: &Arc<Inner>) {
    let mut changes = inner.consensus.followed();
    let (mut look, mut beat) = (interval(LOOK_EVERY), interval(BEAT_EVERY));
    look.set_missed_tick_behavior(MissedTickBehavior::Delay);
    beat.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let mut asked = JoinSet::new();
    loop {
        tokio::select! {
            biased;
            changed = changes.changed() => {
                if changed.is_err() {
                    return;
                }
            }
            _ = look.tick() => {
                let now = inner.part.clock.now();
                if inner.part.coordinator().tick(now) {
                    inner.part.news.notify_one();
                    inner.part.duty.notify_one();
                }
                // Other applied changes arrive through `changes`.
                let (_, applied) = inner.consensus.read(ControlLog::applied);
                inner.part.ownership.caught_up(applied);
                inner.renew_leases(&mut asked);
                continue;
            }
            _ = beat.tick() => tell_all(inner, &mut asked),
            () = inner.part.news.notified() => tell_all(inner, &mut asked),
            Some(_) = asked.join_next() => continue,
        }
        let given_up = inner.learn();
        if !given_up.is_empty() {
            asked.spawn(give_back(Arc::clone(inner), given_up));
        }
        inner.renew_leases(&mut asked);
    }
}

/// Sends a heartbeat to every peer without waiting for responses.
fn tell_all(inner: &Arc<Inner>, asked: &mut JoinSet<()>) {
    let now = inner.part.clock.now();
    let (_, (beat, others)) = inner.consensus.read(|log| {
        let present = log.nodes().present().iter();
        let others = present.filter(|(id, _)| **id != inner.me.id);
        let others: Vec<_> = others.map(|(id, n)| (*id, n.address.to_string())).collect();
        (inner.part.coordinator().beat(now, log), others)
    });
    let ask = Arc::new(ControlRequest::Beat(Box::new(beat)));
    for (id, address) in others {
        let (inner, ask) = (Arc::clone(inner), Arc::clone(&ask));
        asked.spawn(async move {
            // The failure detector handles lost heartbeats.
            let _ = control::ask_node(&inner.fabric, &address, id, &ask, BEAT_TIME).await;
        });
    }
}

/// Sends renewals to the leader. They run from their creation, just before this call.
async fn renew(inner: Arc<Inner>, renewals: Vec<Renewal>) {
    let answers = match inner.leader() {
        None => return,
        Some((me, None)) => inner.grant(me, &renewals).await.ok(),
        Some((leader, Some(address))) => {
            match ask_leader(&inner, leader, &address, ControlRequest::Renew(renewals)).await {
                Some(ControlResponse::Renewed(index, answers)) => Some((index, answers)),
                _ => None,
            }
        }
    };
    if let Some((index, answers)) = answers {
        let (_, applied) = inner.consensus.read(ControlLog::applied);
        inner.part.ownership.answered(applied, index, answers);
    }
}

/// Reports released leases on a best-effort basis. If that fails, the next owner waits for them to
/// expire.
async fn give_back(inner: Arc<Inner>, given_up: Vec<(u32, u64)>) {
    match inner.leader() {
        None => {}
        Some((_, None)) => inner.release(&given_up),
        Some((leader, Some(address))) => {
            ask_leader(&inner, leader, &address, ControlRequest::Release(given_up)).await;
        }
    }
}

async fn ask_leader(
    inner: &Inner,
    leader: u64,
    address: &str,
    ask: ControlRequest,
) -> Option<ControlResponse> {
    let within: Duration = Terms::default().length;
    control::ask_node(&inner.fabric, address, leader, &ask, within).await.ok()
}
