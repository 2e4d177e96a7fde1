//! The region coordinator as an actor: it detects failures, sends heartbeats, renews leases and, on
//! the leader, grants leases and plans moves.
//!
//! The caller supplies the mailbox, by passing each of the [`CoordinatorEvents`] to the handler.
//!
//! The leader plans in two steps, because confirming its leadership costs a round trip: a `Review`
//! asks whether anything should move, and only then follows a `Plan`.

use super::{Grants, leader};
use crate::control::{self, ControlRequest, ControlResponse};
use crate::coordinator::limits::{HEARTBEAT_INTERVAL, HEARTBEAT_TIMEOUT, TICK_INTERVAL};
use crate::coordinator::{Heartbeat, LoadReport, MeasuredLoad, MovePreview, PlacementStatus};
use crate::member::{Inner, Member};
use crate::transport;
use coordination::control_log::{Command, ControlLog};
use coordination::directives::RegionDirective;
use coordination::lease::{LeaseRenewal, LeaseTerms, ReleasedLease};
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
    /// Whether this node's analysis hangs, so that others must take its workloads.
    Hung(bool),
    PeerLoad {
        from: u64,
        report: LoadReport,
    },
    /// An owner has given up these leases.
    Release(Vec<ReleasedLease>),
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
        let inner = Arc::downgrade(&self.inner);
        let open = self.open.subscribe();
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

            let changes = inner.consensus.watched_changes();
            let queue = Arc::clone(&inner.coordination.queue);
            self.spawn(async move { leader::run(&inner).await });
            (changes, queue)
        });

        let open = self.open.clone();
        async move {
            let (changes, queue) = sources?;
            let requests = queue.lock_owned().await;
            let tick = delaying_interval(TICK_INTERVAL);
            let beat = delaying_interval(HEARTBEAT_INTERVAL);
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
        self.reap_tasks();
        let Some(inner) = self.inner.upgrade() else { return };
        let state = &inner.coordination;
        let now = state.clock.now();

        match message {
            CoordinatorMessage::Tick => self.tick(&inner, now),
            CoordinatorMessage::RoundTrip { peer, time } => {
                lock(&state.coordinator).on_round_trip(peer, time);
            }
            CoordinatorMessage::Rejected => lock(&state.coordinator).on_rejected(now),
            CoordinatorMessage::OwnLoad(load) => self.broadcast_load(&inner, load),
            CoordinatorMessage::Hung(is_hung) => lock(&state.coordinator).set_hung(is_hung),
            CoordinatorMessage::PeerLoad { from, report } => {
                lock(&state.coordinator).on_load_report(from, report);
            }
            CoordinatorMessage::SendHeartbeat => {
                self.broadcast_heartbeat(&inner);
                self.observe(&inner);
            }
            CoordinatorMessage::LogChanged => self.observe(&inner),
            CoordinatorMessage::Heartbeat { from, beat, received_at } => {
                // A heartbeat that was queued for long, as while this actor was suspended, does not
                // show that the peer is still alive.
                let is_fresh = now.saturating_sub(received_at) < HEARTBEAT_TIMEOUT;
                if is_fresh && lock(&state.coordinator).on_heartbeat(now, from, beat) {
                    state.replan.notify_one();
                }
            }
            CoordinatorMessage::Release(leases) => {
                inner.consensus.read(|log| lock(&state.coordinator).release(&leases, log));
            }
            CoordinatorMessage::Grant { term, node, renewals, reply } => {
                // If the term ended while the message was queued, dropping `reply` refuses it.
                if inner.consensus.status().term <= term {
                    respond(reply, &inner, |log| {
                        let mut coordinator = lock(&state.coordinator);
                        let decisions = coordinator.grant(now, term, node, &renewals, log);
                        Grants { applied: log.applied(), decisions }
                    });
                }
            }
            CoordinatorMessage::Review { term, reply } => review(&inner, now, term, reply),
            CoordinatorMessage::Plan(reply) => {
                respond(reply, &inner, |log| lock(&state.coordinator).next_commands(now, log));
            }
            CoordinatorMessage::Preview { region, directive, reply } => {
                respond(reply, &inner, |log| {
                    lock(&state.coordinator).preview_moves(now, log, &region, directive)
                })
            }
            CoordinatorMessage::Status(reply) => {
                let _gone = reply.send(inner.placement_status());
            }
        }
    }

    /// Removes the finished tasks, and resumes the panic of any of them.
    fn reap_tasks(&mut self) {
        while let Some(ended) = self.tasks.try_join_next() {
            if let Err(error) = ended
                && let Ok(panic) = error.try_into_panic()
            {
                std::panic::resume_unwind(panic);
            }
        }
    }

    fn tick(&mut self, inner: &Arc<Inner>, now: Duration) {
        let state = &inner.coordination;
        // Heartbeats carry the votes on failures, so a change of liveness is sent at once.
        if lock(&state.coordinator).tick(now) {
            state.replan.notify_one();
            self.broadcast_heartbeat(inner);
        }

        state.ownership.on_applied(inner.consensus.with_log(ControlLog::applied));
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
        let state = &inner.coordination;
        let voters = inner.consensus.status().voters;
        let released = inner.consensus.with_log(|log| {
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
        let state = &inner.coordination;
        let now = state.clock.now();
        let beat =
            inner.consensus.with_log(|log| lock(&state.coordinator).next_heartbeat(now, log));
        let request = Arc::new(ControlRequest::Heartbeat(Box::new(beat)));

        for peer in peers(inner) {
            self.spawn(send_heartbeat(Arc::clone(inner), peer, Arc::clone(&request)));
        }
    }

    /// Records this node's measurements, and sends them to the peers once all can decode them.
    fn broadcast_load(&mut self, inner: &Arc<Inner>, load: MeasuredLoad) {
        let report = {
            let mut coordinator = lock(&inner.coordination.coordinator);
            coordinator.set_load(load);
            coordinator.load_report()
        };

        let request = Arc::new(ControlRequest::LoadReport(Box::new(report)));
        for peer in peers(inner) {
            let inner = Arc::clone(inner);
            let request = Arc::clone(&request);
            self.spawn(async move {
                // The next report replaces a lost one.
                let _ = peer.call(&inner, &request, HEARTBEAT_TIMEOUT).await;
            });
        }
    }
}

/// Returns a timer that does not catch up on missed ticks.
fn delaying_interval(period: Duration) -> Interval {
    let mut timer = interval(period);
    timer.set_missed_tick_behavior(MissedTickBehavior::Delay);
    timer
}

/// Handles [`CoordinatorMessage::Review`].
fn review(inner: &Inner, now: Duration, term: Option<u64>, reply: oneshot::Sender<bool>) {
    // The term may have ended while the message was queued.
    let term = term.filter(|term| inner.consensus.status().term <= *term);
    let applied = inner.consensus.applied();
    let replicated = inner.consensus.replicated();

    respond(reply, inner, |log| {
        let mut coordinator = lock(&inner.coordination.coordinator);
        // Start the grantor early, because its waiting period runs from its creation.
        if let Some(term) = term {
            coordinator.begin_term(now, term);
        }
        coordinator.track_replication(now, applied, &replicated);
        coordinator.set_leaving(&lock(&inner.coordination.leaving));

        term.is_some() && coordinator.has_commands(now, log)
    });
}

/// Another member.
struct Peer {
    id: u64,
    address: String,
}

impl Peer {
    async fn call(
        &self,
        inner: &Inner,
        request: &ControlRequest,
        within: Duration,
    ) -> Result<ControlResponse, control::Error> {
        control::call_node(&inner.transport, &self.address, self.id, request, within).await
    }
}

fn peers(inner: &Inner) -> Vec<Peer> {
    inner.consensus.with_log(|log| {
        let others = log.nodes().members().iter().filter(|(id, _)| **id != inner.me.id);
        others.map(|(&id, node)| Peer { id, address: node.address.to_string() }).collect()
    })
}

async fn send_heartbeat(inner: Arc<Inner>, peer: Peer, beat: Arc<ControlRequest>) {
    let state = &inner.coordination;
    let sent_at = state.clock.now();
    match peer.call(&inner, &beat, HEARTBEAT_TIMEOUT).await {
        Ok(ControlResponse::Done) => {
            let time = state.clock.now().saturating_sub(sent_at);
            state.notify(CoordinatorMessage::RoundTrip { peer: peer.id, time });
        }
        Ok(ControlResponse::Refused(_))
        | Err(control::Error::Link(transport::Error::Refused(_))) => {
            state.notify(CoordinatorMessage::Rejected);
        }
        // The failure detector handles lost heartbeats.
        _ => {}
    }
}

/// Updates whether this node's region is cut off from the quorum and continues without leases.
fn update_detached(inner: &Inner, now: Duration) {
    let state = &inner.coordination;
    let unanswered = state.ownership.unanswered_for();
    let is_detached =
        inner.consensus.with_log(|log| lock(&state.coordinator).is_detached(now, log, unanswered));
    if state.ownership.set_detached(is_detached) {
        tracing::info!(node = inner.me.id, is_detached, "contact with the quorum changed");
    }
}

/// Responds with the result of `decide`, which is skipped if the caller has stopped waiting.
fn respond<R>(reply: oneshot::Sender<R>, inner: &Inner, decide: impl FnOnce(&ControlLog) -> R) {
    if !reply.is_closed() {
        let _gone = reply.send(inner.consensus.with_log(decide));
    }
}

enum Leader {
    ThisNode,
    Remote(Peer),
}

/// Returns `None` if the leader or its address is unknown.
fn current_leader(inner: &Inner) -> Option<Leader> {
    let id = inner.consensus.status().leader?;
    if id == inner.me.id {
        return Some(Leader::ThisNode);
    }
    Some(Leader::Remote(Peer { id, address: inner.address_of(id)? }))
}

/// Sends renewals to the leader and applies its decisions. A lease counts from the creation of its
/// renewal, so any delay here shortens it.
async fn renew(inner: Arc<Inner>, renewals: Vec<LeaseRenewal>) {
    let Some(grants) = request_grants(&inner, renewals).await else { return };
    let applied = inner.consensus.with_log(ControlLog::applied);
    inner.coordination.ownership.on_decisions(applied, grants.applied, grants.decisions);
}

async fn request_grants(inner: &Inner, renewals: Vec<LeaseRenewal>) -> Option<Grants> {
    let leader = match current_leader(inner)? {
        Leader::ThisNode => return inner.grant(inner.me.id, renewals).await.ok(),
        Leader::Remote(leader) => leader,
    };

    let request = ControlRequest::RenewLeases(renewals);
    match leader.call(inner, &request, LeaseTerms::default().length).await {
        Ok(ControlResponse::Renewed { applied, decisions }) => Some(Grants { applied, decisions }),
        _ => None,
    }
}

/// Reports released leases. If that fails, the next owner waits for them to expire.
async fn send_release(inner: Arc<Inner>, released: Vec<ReleasedLease>) {
    match current_leader(&inner) {
        None => {}
        Some(Leader::ThisNode) => inner.coordination.notify(CoordinatorMessage::Release(released)),
        Some(Leader::Remote(leader)) => {
            let request = ControlRequest::ReleaseLeases(released);
            let _ = leader.call(&inner, &request, LeaseTerms::default().length).await;
        }
    }
}
