//! The region coordinator as an actor: it detects failures, sends heartbeats, renews leases and, on
//! the leader, grants leases and plans moves.
//!
//! The caller supplies the mailbox, by passing each of the [`CoordinatorEvents`] to the handler.

use super::{Grants, leader};
use crate::control::{self, ControlRequest, ControlResponse};
use crate::coordinator::limits::{HEARTBEAT_INTERVAL, HEARTBEAT_TIMEOUT, TICK_INTERVAL};
use crate::coordinator::{Heartbeat, LoadReport, MeasuredLoad, MovePreview, PlacementStatus};
use crate::member::{Inner, Member};
use crate::transport;
use coordination::control_log::{Command, ControlLog};
use coordination::directives::RegionDirective;
use coordination::features::Feature;
use coordination::lease::{LeaseRenewal, LeaseTerms};
use domain::lock;
use std::sync::{Arc, Weak};
use std::time::Duration;
use tokio::sync::{OwnedMutexGuard, mpsc, oneshot, watch};
use tokio::task::JoinSet;
use tokio::time::{Interval, MissedTickBehavior, interval};

/// A message to the [`RegionCoordinator`].
#[derive(Debug)]
pub enum CoordinatorMessage {
    /// Checks the liveness of peers and renews the leases that are due.
    Tick,
    SendHeartbeat,
    /// Members, owners or directives have changed in the control log.
    LogChanged,
    Heartbeat {
        from: u64,
        beat: Heartbeat,
        received_at: Duration,
    },
    /// A peer has answered a heartbeat after this time.
    RoundTrip {
        peer: u64,
        time: Duration,
    },
    /// A peer has refused a heartbeat.
    Rejected,
    /// This node's latest measurements, which the coordinator passes on to all peers.
    OwnLoad(MeasuredLoad),
    PeerLoad {
        from: u64,
        report: LoadReport,
    },
    /// An owner has given up these leases, each a workload and an epoch.
    Release(Vec<(u32, u64)>),
    /// Decides a node's renewals. A quorum has confirmed this node's leadership in `term`.
    Grant {
        term: u64,
        node: u64,
        renewals: Vec<LeaseRenewal>,
        reply: oneshot::Sender<Grants>,
    },
    /// Returns whether workloads should move. `term` is the one that this node leads, if any.
    Review {
        term: Option<u64>,
        reply: oneshot::Sender<bool>,
    },
    /// Returns the commands to propose. A quorum has just confirmed this node's leadership.
    Plan(oneshot::Sender<Vec<Command>>),
    /// Returns the moves that an operator's directive would cause.
    Preview {
        region: String,
        directive: Option<RegionDirective>,
        reply: oneshot::Sender<MovePreview>,
    },
    Status(oneshot::Sender<PlacementStatus>),
}

/// One incarnation of a node's coordinator. It does not block the member's shutdown.
pub struct RegionCoordinator {
    inner: Weak<Inner>,
    /// Closes when the member shuts down.
    open: watch::Receiver<()>,
    tasks: JoinSet<()>,
}

/// The timers, log changes and requests that drive a [`RegionCoordinator`].
pub struct CoordinatorEvents {
    open: watch::Receiver<()>,
    changes: watch::Receiver<u64>,
    tick: Interval,
    beat: Interval,
    requests: OwnedMutexGuard<mpsc::Receiver<CoordinatorMessage>>,
}

impl CoordinatorEvents {
    /// Waits for the next message. Returns `None` once the member or its consensus has stopped.
    pub async fn next(&mut self) -> Option<CoordinatorMessage> {
        tokio::select! {
            // A fixed order keeps simulations deterministic.
            biased;
            _closed = self.open.changed() => None,
            open = self.changes.changed() => open.ok().map(|()| CoordinatorMessage::LogChanged),
            _ = self.tick.tick() => Some(CoordinatorMessage::Tick),
            _ = self.beat.tick() => Some(CoordinatorMessage::SendHeartbeat),
            request = self.requests.recv() => request,
        }
    }
}

impl Member {
    /// Returns a function that creates the coordinator. Only one may run at a time.
    pub fn coordinator_factory(&self) -> impl Fn() -> RegionCoordinator + Send + Sync + use<> {
        let (inner, open) = (Arc::downgrade(&self.inner), self.open.subscribe());
        move || RegionCoordinator {
            inner: inner.clone(),
            open: open.clone(),
            tasks: JoinSet::new(),
        }
    }
}

impl RegionCoordinator {
    /// Starts the planning loop. The future yields the events once the previous incarnation has
    /// released them, or `None` after shutdown.
    pub fn start(&mut self) -> impl Future<Output = Option<CoordinatorEvents>> + Send + use<> {
        let sources = self.inner.upgrade().map(|inner| {
            // After a panic the grants may be inconsistent. Without them, a leader waits for all
            // earlier leases to expire.
            let coordinator = &inner.coordination.coordinator;
            if coordinator.is_poisoned() {
                coordinator.clear_poison();
                lock(coordinator).reset_grants();
            }
            let sources =
                (inner.consensus.watched_changes(), Arc::clone(&inner.coordination.queue));
            self.spawn(async move { leader::run(&inner).await });
            sources
        });
        let open = self.open.clone();
        async move {
            let (changes, queue) = sources?;
            let requests = queue.lock_owned().await;
            let [tick, beat] = [TICK_INTERVAL, HEARTBEAT_INTERVAL].map(|period| {
                let mut timer = interval(period);
                timer.set_missed_tick_behavior(MissedTickBehavior::Delay);
                timer
            });
            Some(CoordinatorEvents { open, changes, tick, beat, requests })
        }
    }

    /// Handles the events directly, for a member without a supervision tree.
    pub(in crate::member) async fn run(mut self) {
        let Some(mut events) = self.start().await else { return };
        while let Some(message) = events.next().await {
            self.handle(message);
        }
    }

    /// Handles one message without waiting. Resumes the panic of a task, if there was one.
    pub fn handle(&mut self, message: CoordinatorMessage) {
        while let Some(ended) = self.tasks.try_join_next() {
            if let Some(panic) = ended.err().and_then(|error| error.try_into_panic().ok()) {
                std::panic::resume_unwind(panic);
            }
        }
        let Some(inner) = self.inner.upgrade() else { return };
        let (state, now) = (&inner.coordination, inner.coordination.clock.now());
        match message {
            CoordinatorMessage::Tick => self.tick(&inner, now),
            CoordinatorMessage::RoundTrip { peer, time } => {
                lock(&state.coordinator).on_round_trip(peer, time);
            }
            CoordinatorMessage::Rejected => lock(&state.coordinator).on_rejected(now),
            CoordinatorMessage::OwnLoad(load) => self.broadcast_load(&inner, load),
            CoordinatorMessage::PeerLoad { from, report } => {
                lock(&state.coordinator).on_load_report(from, report);
            }
            CoordinatorMessage::SendHeartbeat => {
                self.broadcast_heartbeat(&inner);
                self.observe(&inner);
            }
            CoordinatorMessage::LogChanged => self.observe(&inner),
            CoordinatorMessage::Heartbeat { from, beat, received_at } => {
                // A heartbeat that waited out a suspension does not show that the peer is alive.
                let is_fresh = now.saturating_sub(received_at) < HEARTBEAT_TIMEOUT;
                if is_fresh && lock(&state.coordinator).on_heartbeat(now, from, beat) {
                    state.replan.notify_one();
                }
            }
            CoordinatorMessage::Release(leases) => {
                inner.consensus.read(|log| lock(&state.coordinator).release(&leases, log));
            }
            CoordinatorMessage::Grant { term, node, renewals, reply } => {
                if inner.consensus.status().term <= term {
                    respond(reply, &inner, |log| {
                        let mut coordinator = lock(&state.coordinator);
                        (log.applied(), coordinator.grant(now, term, node, &renewals, log))
                    });
                }
            }
            CoordinatorMessage::Review { term, reply } => {
                let term = term.filter(|term| inner.consensus.status().term <= *term);
                let (applied, replicated) =
                    (inner.consensus.applied(), inner.consensus.replicated());
                respond(reply, &inner, |log| {
                    let mut coordinator = lock(&state.coordinator);
                    // Start the grantor early, because its waiting period runs from its creation.
                    term.into_iter().for_each(|term| coordinator.begin_term(now, term));
                    coordinator.track_replication(now, applied, &replicated);
                    coordinator.set_leaving(&lock(&state.leaving));
                    term.is_some() && !coordinator.next_commands(now, log, false).is_empty()
                });
            }
            CoordinatorMessage::Plan(reply) => {
                respond(reply, &inner, |log| {
                    lock(&state.coordinator).next_commands(now, log, true)
                });
            }
            CoordinatorMessage::Preview { region, directive, reply } => {
                respond(reply, &inner, |log| {
                    lock(&state.coordinator).preview_moves(now, log, &region, directive)
                })
            }
            CoordinatorMessage::Status(reply) => drop(reply.send(inner.placement_status())),
        }
    }

    fn tick(&mut self, inner: &Arc<Inner>, now: Duration) {
        let state = &inner.coordination;
        if lock(&state.coordinator).tick(now) {
            state.replan.notify_one();
            self.broadcast_heartbeat(inner);
        }
        state.ownership.on_applied(inner.consensus.read(ControlLog::applied).1);
        self.renew_leases(inner);
        update_detached(inner, now);
    }

    /// Runs a task until the member shuts down.
    fn spawn(&mut self, task: impl Future<Output = ()> + Send + 'static) {
        let mut open = self.open.clone();
        self.tasks.spawn(async move {
            tokio::select! {
                biased;
                _closed = open.changed() => {}
                () = task => {}
            }
        });
    }

    /// Updates all components from the control log, and reports released leases to the leader.
    fn observe(&mut self, inner: &Arc<Inner>) {
        let (state, voters) = (&inner.coordination, inner.consensus.status().voters);
        let (_, released) = inner.consensus.read(|log| {
            lock(&state.coordinator).observe(state.clock.now(), log, &voters);
            state.fence.observe(log.workloads());
            state.ownership.observe(log)
        });
        if !released.is_empty() {
            self.spawn(send_release(Arc::clone(inner), released));
        }
        self.renew_leases(inner);
    }

    /// Sends the renewals that are due and signals expired leases.
    fn renew_leases(&mut self, inner: &Arc<Inner>) {
        let due = inner.coordination.ownership.due_renewals();
        if !due.is_empty() {
            self.spawn(renew(Arc::clone(inner), due));
        }
        inner.coordination.ownership.poll_validity();
    }

    /// Sends a heartbeat to every peer without waiting for responses.
    fn broadcast_heartbeat(&mut self, inner: &Arc<Inner>) {
        let now = inner.coordination.clock.now();
        let next =
            |log: &ControlLog| lock(&inner.coordination.coordinator).next_heartbeat(now, log);
        let request = Arc::new(ControlRequest::Beat(Box::new(inner.consensus.read(next).1)));
        for peer in peers(inner) {
            self.spawn(send_heartbeat(Arc::clone(inner), peer, Arc::clone(&request)));
        }
    }

    fn broadcast_load(&mut self, inner: &Arc<Inner>, load: MeasuredLoad) {
        let report = {
            let mut coordinator = lock(&inner.coordination.coordinator);
            coordinator.set_load(load);
            coordinator.load_report()
        };
        let request = Arc::new(ControlRequest::Load(Box::new(report)));
        for (id, address) in peers(inner).into_iter().filter(|_| inner.supports(Feature::Sites)) {
            let (inner, request) = (Arc::clone(inner), Arc::clone(&request));
            self.spawn(async move {
                // The next report replaces a lost one.
                let _ =
                    control::call_node(&inner.transport, &address, id, &request, HEARTBEAT_TIMEOUT)
                        .await;
            });
        }
    }
}

/// Returns the id and address of every other member.
fn peers(inner: &Inner) -> Vec<(u64, String)> {
    let others = |log: &ControlLog| {
        let others = log.nodes().members().iter().filter(|(id, _)| **id != inner.me.id);
        others.map(|(id, node)| (*id, node.address.to_string())).collect()
    };
    inner.consensus.read(others).1
}

async fn send_heartbeat(
    inner: Arc<Inner>,
    (peer, address): (u64, String),
    beat: Arc<ControlRequest>,
) {
    let state = &inner.coordination;
    let sent_at = state.clock.now();
    match control::call_node(&inner.transport, &address, peer, &beat, HEARTBEAT_TIMEOUT).await {
        Ok(ControlResponse::Done) => {
            let time = state.clock.now().saturating_sub(sent_at);
            state.notify(CoordinatorMessage::RoundTrip { peer, time });
        }
        Ok(ControlResponse::Refused(_))
        | Err(control::Error::Link(transport::Error::Refused(_))) => {
            state.notify(CoordinatorMessage::Rejected);
        }
        // The failure detector handles lost heartbeats.
        _ => {}
    }
}

fn update_detached(inner: &Inner, now: Duration) {
    let state = &inner.coordination;
    let unanswered = state.ownership.unanswered_for();
    let (_, is_detached) =
        inner.consensus.read(|log| lock(&state.coordinator).is_detached(now, log, unanswered));
    if state.ownership.set_detached(is_detached) {
        tracing::info!(node = inner.me.id, is_detached, "contact with the quorum changed");
    }
}

/// Responds with the result of `decide`, which is skipped if the caller has stopped waiting.
fn respond<R>(reply: oneshot::Sender<R>, inner: &Inner, decide: impl FnOnce(&ControlLog) -> R) {
    if !reply.is_closed() {
        let _gone = reply.send(inner.consensus.read(decide).1);
    }
}

/// Returns the known leader and its address. The address is `None` if this node leads.
fn current_leader(inner: &Inner) -> Option<(u64, Option<String>)> {
    let leader = inner.consensus.status().leader?;
    if leader == inner.me.id {
        return Some((leader, None));
    }
    Some((leader, Some(inner.address_of(leader)?)))
}

/// Sends renewals to the leader. They run from their creation, just before this call.
async fn renew(inner: Arc<Inner>, renewals: Vec<LeaseRenewal>) {
    let decisions = match current_leader(&inner) {
        None => return,
        Some((me, None)) => inner.grant(me, renewals).await.ok(),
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
    match current_leader(&inner) {
        None => {}
        Some((_, None)) => inner.coordination.notify(CoordinatorMessage::Release(released)),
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
