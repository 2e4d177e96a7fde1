//! Actor administration: inspects and controls this node's actors, and queries its peers so that
//! any node can report on the whole cluster.
//!
//! Requests use the control lane, where the peer is authenticated by its certificate, so only
//! members and operators are served. Inspection sends no messages to actors, so a hung actor is
//! listed like any other.

pub mod message;

use crate::node_health::HealthChecker;
use actors::observe::{ActorListing, Directory};
use actors::ports::Clock;
use actors::service::Service;
use cluster::BoxFuture;
use cluster::member::{ControlLogReader, LocalNode};
use cluster::rpc::{self, Error};
use cluster::transport::{Caller, Transport};
use coordination::roles::{Permission, Resource};
use domain::lock;
use message::{
    ActorAdminRequest, ActorAdminResponse, ActorCommand, ActorView, FailureView, MailboxStats,
    NodeActors, encode,
};
use pipeline::supervision_tree::{is_restartable, is_stoppable};
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, OnceLock};
use std::time::Duration;
use tokio::task::JoinSet;
use tokio::time::sleep;

/// The time allowed for a peer to respond: enough for a handshake over the slowest link, but less
/// than the original caller waits.
const PEER_TIMEOUT: Duration = Duration::from_millis(1_500);

/// The window for mailbox rates: long enough for an actor that gets one message per second.
const RATE_WINDOW: Duration = Duration::from_secs(5);

/// The most actors reported per node. A node with the maximum number of shards has a third of this.
const MAX_ACTORS: usize = 512;

/// The total size of the actor states that one node reports. One state takes a few hundred bytes.
const MAX_STATE_BYTES: usize = 128 << 10;

/// The size limit for one response. The transport allows 4 MiB.
const MAX_RESPONSE_BYTES: usize = 3 << 20;

/// Serves actor requests for a node, once initialized.
#[derive(Default)]
pub struct ActorAdmin {
    node: OnceLock<NodeContext>,
    watched: OnceLock<(Directory, Arc<dyn Clock>)>,
    rates: Mutex<BTreeMap<String, MailboxRate>>,
}

struct NodeContext {
    local: LocalNode,
    view: ControlLogReader,
    transport: Arc<Transport>,
    health: Arc<HealthChecker>,
}

/// An actor's totals at the last sample, and its rates between the last two samples.
#[derive(Clone, Copy, Debug, Default)]
struct MailboxRate {
    handled: u64,
    busy: Duration,
    per_second: f64,
    handling_ms: f64,
}

impl ActorAdmin {
    /// Supplies the node's context, once. Requests are refused until this is called.
    pub fn init(
        &self,
        local: LocalNode,
        view: ControlLogReader,
        transport: Arc<Transport>,
        health: Arc<HealthChecker>,
    ) {
        let _ = self.node.set(NodeContext { local, view, transport, health });
    }

    /// Returns a service that samples the mailbox rates of the tree it runs in.
    pub fn service(self: &Arc<Self>) -> Service {
        let admin = Arc::clone(self);
        Service::new("steward", move |child| {
            let (admin, context) = (Arc::clone(&admin), child.context.clone());
            Box::pin(async move {
                // Every incarnation runs in the same tree, so the first value stays valid.
                let _ = admin.watched.set((context.directory.clone(), context.clock));
                loop {
                    admin.measure(&context.directory);
                    sleep(RATE_WINDOW).await;
                }
            })
        })
    }

    fn measure(&self, directory: &Directory) {
        let mut rates = lock(&self.rates);
        let before = std::mem::take(&mut *rates);
        for listing in directory.list() {
            let Some(mailbox) = listing.mailbox else { continue };
            let last = before.get(&listing.path).copied().unwrap_or_default();
            let (handled, busy) = (mailbox.handled(), mailbox.busy);
            let more = handled.saturating_sub(last.handled) as f64;
            let per_second = more / RATE_WINDOW.as_secs_f64();
            let took = busy.saturating_sub(last.busy).as_secs_f64() * 1e3;
            let handling_ms = if more > 0.0 { took / more } else { 0.0 };
            rates.insert(listing.path, MailboxRate { handled, busy, per_second, handling_ms });
        }
    }

    /// Handles a request, independently of how it arrived.
    pub async fn handle_request(&self, request: ActorAdminRequest) -> ActorAdminResponse {
        let Some(node) = self.node.get() else {
            return ActorAdminResponse::Refused("the node is starting; retry shortly".into());
        };
        match request {
            ActorAdminRequest::ListLocal { states } => {
                ActorAdminResponse::Actors(vec![NodeActors {
                    node: node.local.name.clone(),
                    region: node.local.region.clone(),
                    actors: self.local_actors(states),
                }])
            }
            ActorAdminRequest::ListCluster { node: only, states } => {
                self.cluster_actors(node, only.as_deref(), states).await
            }
            ActorAdminRequest::Health => ActorAdminResponse::Health(node.health.view()),
            ActorAdminRequest::Command { path, act } => match self.execute(&path, act) {
                Ok(()) => ActorAdminResponse::Done,
                Err(reason) => ActorAdminResponse::Refused(reason),
            },
        }
    }

    fn local_actors(&self, states: bool) -> Result<Vec<ActorView>, String> {
        let (directory, clock) = self.watched.get().ok_or("the actors are still starting")?;
        let (now, mut budget) = (clock.now(), if states { MAX_STATE_BYTES } else { 0 });
        let rates = lock(&self.rates).clone();
        let all = directory.list().into_iter().take(MAX_ACTORS);
        Ok(all.map(|listing| actor_view(listing, &rates, now, &mut budget)).collect())
    }

    fn execute(&self, path: &str, command: ActorCommand) -> Result<(), String> {
        let (directory, _) = self.watched.get().ok_or("the actors are still starting")?;
        tracing::warn!(path, ?command, "actor command received");
        let actor = || directory.actor(path).ok_or_else(|| format!("actor {path} is not running"));
        let done = match command {
            ActorCommand::Stop | ActorCommand::Start if !is_stoppable(path) => {
                return Err(format!("cannot stop or start {path}: the node requires this actor"));
            }
            ActorCommand::Stop => {
                directory.set_suspended(path, false);
                directory.set_stopped(path, true)
            }
            ActorCommand::Start => directory.set_stopped(path, false),
            ActorCommand::Restart if !is_restartable(path) => {
                return Err(format!("cannot restart {path}: the whole node would exit"));
            }
            ActorCommand::Restart => {
                let actor = actor()?;
                directory.set_suspended(path, false);
                actor.kill();
                true
            }
            ActorCommand::Suspend | ActorCommand::Resume => {
                actor()?;
                directory.set_suspended(path, command == ActorCommand::Suspend)
            }
        };
        if done { Ok(()) } else { Err(format!("actor {path} does not support this command")) }
    }

    async fn cluster_actors(
        &self,
        own: &NodeContext,
        only: Option<&str>,
        states: bool,
    ) -> ActorAdminResponse {
        let members = own.view.read(|log| {
            let admitted = log.nodes().members().iter().filter(|(_, n)| n.admitted);
            admitted
                .map(|(id, n)| {
                    (*id, n.name.to_string(), n.region.to_string(), n.address.to_string())
                })
                .collect::<Vec<_>>()
        });
        let Some(mut members) = members else {
            return ActorAdminResponse::Refused("the node is shutting down".into());
        };
        if let Some(only) = only {
            let names: Vec<String> = members.iter().map(|(_, name, ..)| name.clone()).collect();
            members.retain(|(_, name, ..)| name == only);
            if members.is_empty() {
                let names = names.join(", ");
                let reason = format!("member {only} not found; available: {names}");
                return ActorAdminResponse::Refused(reason);
            }
        }
        let mut tasks = JoinSet::new();
        let mut found: BTreeMap<u64, NodeActors> = BTreeMap::new();
        for (id, node, region, address) in members {
            if id == own.local.id {
                found.insert(id, NodeActors { node, region, actors: self.local_actors(states) });
                continue;
            }
            let transport = Arc::clone(&own.transport);
            tasks.spawn(async move {
                let request = ActorAdminRequest::ListLocal { states };
                let result = fetch_actors(&transport, &address, &request, PEER_TIMEOUT).await;
                let actors = result.map_err(|error| error.to_string()).and_then(|mut nodes| {
                    match nodes.pop() {
                        Some(found) if found.node == node => found.actors,
                        _ => Err("a different node responded at this address".into()),
                    }
                });
                (id, NodeActors { node, region, actors })
            });
        }
        let mut budget = MAX_RESPONSE_BYTES;
        // If a task panics, its node is visibly missing from the response.
        while let Some(result) = tasks.join_next().await {
            let Ok((id, mut node)) = result else { continue };
            match budget.checked_sub(encode(&node).map_or(0, |bytes| bytes.len())) {
                Some(rest) => budget = rest,
                None => node.actors = Err("too much data; select it with --node".into()),
            }
            found.insert(id, node);
        }
        ActorAdminResponse::Actors(found.into_values().collect())
    }
}

/// Builds an actor's view, including its state if that fits into `budget` bytes.
fn actor_view(
    listing: ActorListing,
    rates: &BTreeMap<String, MailboxRate>,
    now: Duration,
    budget: &mut usize,
) -> ActorView {
    let rate = rates.get(&listing.path).copied().unwrap_or_default();
    let ms = |time: Duration| time.as_millis() as u64;
    let mailbox = listing.mailbox.map(|mailbox| MailboxStats {
        depth: mailbox.depth as u64,
        max_depth: mailbox.high_water as u64,
        handled: mailbox.handled(),
        lost: mailbox.lost,
        per_second: rate.per_second,
        handling_ms: rate.handling_ms,
    });
    let failures = listing.failures.iter().rev().map(|failure| FailureView {
        ms_ago: ms(now.saturating_sub(failure.at)),
        reason: failure.reason.to_string(),
    });
    // A supervisor's state only repeats the listings of its children.
    let observation = listing.observation.filter(|_| *budget > 0 && !listing.supervisor);
    let state = observation.as_ref().and_then(|o| serde_json::to_string(&*o.value).ok());
    let state = state.filter(|state| state.len() <= *budget);
    *budget -= state.as_ref().map_or(0, String::len);
    ActorView {
        status: listing.status,
        restarts: listing.restarts,
        failures: failures.collect(),
        mailbox,
        state,
        state_age_ms: observation.map_or(0, |o| ms(o.age)),
        path: listing.path,
    }
}

impl rpc::Service for ActorAdmin {
    const NAME: &'static str = "actors";
    type Request = ActorAdminRequest;
    type Response = ActorAdminResponse;

    fn permission(request: &ActorAdminRequest) -> Permission {
        match request {
            ActorAdminRequest::Command { .. } => Permission::Write(Resource::Members),
            _ => Permission::Read,
        }
    }

    fn handle(
        self: Arc<Self>,
        _: &Caller,
        request: ActorAdminRequest,
    ) -> BoxFuture<'_, Result<ActorAdminResponse, Error>> {
        Box::pin(async move {
            match self.handle_request(request).await {
                ActorAdminResponse::Refused(reason) => Err(Error::Rejected(reason)),
                response => Ok(response),
            }
        })
    }
}

/// Lists actors through the node at `address`.
pub async fn fetch_actors(
    transport: &Transport,
    address: &str,
    request: &ActorAdminRequest,
    timeout: Duration,
) -> Result<Vec<NodeActors>, Error> {
    match rpc::call::<ActorAdmin>(transport, address, request, timeout).await? {
        ActorAdminResponse::Actors(nodes) => Ok(nodes),
        other => Err(Error::unexpected(&other)),
    }
}
