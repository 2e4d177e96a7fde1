//! Actor administration: inspects and controls this node's actors, and queries its peers so that
//! any node can report on the whole cluster.
//!
//! Requests use the control lane, where the peer is authenticated by its certificate, so only
//! members and operators are served. Inspection sends no messages to actors, so a hung actor is
//! listed like any other.

pub mod message;

use crate::node_health::Health;
use actors::observe::{Directory, Listing};
use actors::ports::Clock;
use actors::service::Service;
use cluster::BoxFuture;
use cluster::fabric::{Caller, Fabric};
use cluster::member::{Me, View};
use cluster::rpc::{self, Error};
use message::{
    Act, ActorView, FailureView, Mailbox, NodeActors, StewardRequest, StewardResponse, encode,
};
use pipeline::supervision_tree::{bears_restart, bears_stop};
use regions::roles::{Permission, Resource};
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::Duration;
use tokio::task::JoinSet;
use tokio::time::sleep;

/// The time allowed for a peer to respond: enough for a handshake over the slowest link, but less
/// than the original caller waits.
const ASK_TIME: Duration = Duration::from_millis(1_500);

/// The window for mailbox rates: long enough for an actor that gets one message per second.
const RATES_OVER: Duration = Duration::from_secs(5);

/// The most actors reported per node. A node with the maximum number of shards has a third of this.
const ACTORS: usize = 512;

/// The total size of the actor states that one node reports. One state takes a few hundred bytes.
const STATE_BYTES: usize = 128 << 10;

/// The size limit for one response. The transport allows 4 MiB.
const ANSWER_BYTES: usize = 3 << 20;

/// Serves actor requests for a node, once initialized.
#[derive(Default)]
pub struct Steward {
    node: OnceLock<Node>,
    watched: OnceLock<(Directory, Arc<dyn Clock>)>,
    rates: Mutex<BTreeMap<String, Rate>>,
}

/// The node's identity and its handles to the cluster.
struct Node {
    me: Me,
    view: View,
    fabric: Arc<Fabric>,
    health: Arc<Health>,
}

/// An actor's totals at the last sample, and its rates between the last two samples.
#[derive(Clone, Copy, Debug, Default)]
struct Rate {
    handled: u64,
    busy: Duration,
    per_second: f64,
    handling_ms: f64,
}

impl Steward {
    /// Supplies the node's context. Requests are refused until this is called.
    pub fn begin(&self, me: Me, view: View, fabric: Arc<Fabric>, health: Arc<Health>) {
        // Only the first call has an effect.
        let _ = self.node.set(Node { me, view, fabric, health });
    }

    /// Returns a service that samples the mailbox rates of the tree it runs in.
    pub fn service(self: &Arc<Self>) -> Service {
        let steward = Arc::clone(self);
        Service::new("steward", move |place| {
            let (steward, context) = (Arc::clone(&steward), place.context.clone());
            Box::pin(async move {
                // Every incarnation runs in the same tree, so the first value stays valid.
                let _ = steward.watched.set((context.directory.clone(), context.clock));
                loop {
                    steward.measure(&context.directory);
                    sleep(RATES_OVER).await;
                }
            })
        })
    }

    fn rates(&self) -> MutexGuard<'_, BTreeMap<String, Rate>> {
        // The map is consistent after every change, so poisoning can be ignored.
        self.rates.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn measure(&self, directory: &Directory) {
        let mut rates = self.rates();
        let before = std::mem::take(&mut *rates);
        for listing in directory.list() {
            let Some(mailbox) = listing.mailbox else { continue };
            let last = before.get(&listing.path).copied().unwrap_or_default();
            let (handled, busy) = (mailbox.handled(), mailbox.busy);
            let more = handled.saturating_sub(last.handled) as f64;
            let per_second = more / RATES_OVER.as_secs_f64();
            let took = busy.saturating_sub(last.busy).as_secs_f64() * 1e3;
            let handling_ms = if more > 0.0 { took / more } else { 0.0 };
            rates.insert(listing.path, Rate { handled, busy, per_second, handling_ms });
        }
    }

    /// Handles a request, independently of how it arrived.
    pub async fn answer_to(&self, request: StewardRequest) -> StewardResponse {
        let Some(node) = self.node.get() else {
            return StewardResponse::Refused("this node is starting; ask again".into());
        };
        match request {
            StewardRequest::Here { states } => StewardResponse::Actors(vec![NodeActors {
                node: node.me.name.clone(),
                region: node.me.region.clone(),
                actors: self.here(states),
            }]),
            StewardRequest::Everywhere { node: only, states } => {
                self.everywhere(node, only.as_deref(), states).await
            }
            StewardRequest::Health => StewardResponse::Health(node.health.view()),
            StewardRequest::Act { path, act } => match self.act(&path, act) {
                Ok(()) => StewardResponse::Done,
                Err(reason) => StewardResponse::Refused(reason),
            },
        }
    }

    fn here(&self, states: bool) -> Result<Vec<ActorView>, String> {
        let (directory, clock) = self.watched.get().ok_or("its actors are starting")?;
        let (now, mut left) = (clock.now(), if states { STATE_BYTES } else { 0 });
        let rates = self.rates().clone();
        let all = directory.list().into_iter().take(ACTORS);
        Ok(all.map(|listing| view(listing, &rates, now, &mut left)).collect())
    }

    /// Executes a command on a local actor.
    fn act(&self, path: &str, act: Act) -> Result<(), String> {
        let (directory, _) = self.watched.get().ok_or("its actors are starting")?;
        tracing::warn!(path, ?act, "somebody asked for it");
        let actor = || directory.actor(path).ok_or_else(|| format!("{path} is not up"));
        let done = match act {
            Act::Stop | Act::Start if !bears_stop(path) => {
                return Err(format!("{path} is needed: the node does not work without it"));
            }
            Act::Stop => {
                directory.suspend(path, false);
                directory.stop(path, true)
            }
            Act::Start => directory.stop(path, false),
            Act::Restart if !bears_restart(path) => {
                return Err(format!("{path} holds events: a restart of it would end the node"));
            }
            Act::Restart => {
                let actor = actor()?;
                directory.suspend(path, false);
                actor.kill();
                true
            }
            Act::Suspend | Act::Resume => {
                actor()?;
                directory.suspend(path, act == Act::Suspend)
            }
        };
        if done { Ok(()) } else { Err(format!("{path} gets no messages")) }
    }

    async fn everywhere(&self, own: &Node, only: Option<&str>, states: bool) -> StewardResponse {
        let members = own.view.read(|log| {
            let there = log.nodes().present().iter().filter(|(_, n)| n.admitted);
            let member = |(id, n): (&u64, &regions::control_log::Node)| {
                (*id, n.name.to_string(), n.region.to_string(), n.address.to_string())
            };
            there.map(member).collect::<Vec<_>>()
        });
        let Some(mut members) = members else {
            return StewardResponse::Refused("this node is about to end".into());
        };
        if let Some(only) = only {
            let names: Vec<String> = members.iter().map(|(_, name, ..)| name.clone()).collect();
            members.retain(|(_, name, ..)| name == only);
            if members.is_empty() {
                let names = names.join(", ");
                let reason = format!("no member is named {only}; there are {names}");
                return StewardResponse::Refused(reason);
            }
        }
        let mut asked = JoinSet::new();
        let mut found: BTreeMap<u64, NodeActors> = BTreeMap::new();
        for (id, node, region, address) in members {
            if id == own.me.id {
                found.insert(id, NodeActors { node, region, actors: self.here(states) });
                continue;
            }
            let fabric = Arc::clone(&own.fabric);
            asked.spawn(async move {
                let told = ask(&fabric, &address, &StewardRequest::Here { states }, ASK_TIME).await;
                let actors = told.map_err(|error| error.to_string()).and_then(|mut nodes| {
                    match nodes.pop() {
                        Some(found) if found.node == node => found.actors,
                        _ => Err("another node answers there".into()),
                    }
                });
                (id, NodeActors { node, region, actors })
            });
        }
        let mut left = ANSWER_BYTES;
        // If a task panics, its node is visibly missing from the response.
        while let Some(told) = asked.join_next().await {
            let Ok((id, mut node)) = told else { continue };
            match left.checked_sub(encode(&node).map_or(0, |bytes| bytes.len())) {
                Some(rest) => left = rest,
                None => node.actors = Err("too much for one answer: ask for it by name".into()),
            }
            found.insert(id, node);
        }
        StewardResponse::Actors(found.into_values().collect())
    }
}

/// Builds an actor's view, including its state if that fits into `budget` bytes.
fn view(
    listing: Listing,
    rates: &BTreeMap<String, Rate>,
    now: Duration,
    left: &mut usize,
) -> ActorView {
    let rate = rates.get(&listing.path).copied().unwrap_or_default();
    let ms = |time: Duration| time.as_millis() as u64;
    let mailbox = listing.mailbox.map(|mailbox| Mailbox {
        depth: mailbox.depth as u64,
        most: mailbox.high_water as u64,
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
    let observation = listing.observation.filter(|_| *left > 0 && !listing.supervisor);
    let state = observation.as_ref().and_then(|o| serde_json::to_string(&*o.value).ok());
    let state = state.filter(|state| state.len() <= *left);
    *left -= state.as_ref().map_or(0, String::len);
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

impl rpc::Service for Steward {
    const NAME: &'static str = "actors";
    type Request = StewardRequest;
    type Response = StewardResponse;

    fn permission(request: &StewardRequest) -> Permission {
        match request {
            StewardRequest::Act { .. } => Permission::Write(Resource::Members),
            _ => Permission::Read,
        }
    }

    fn handle(
        self: Arc<Self>,
        _: &Caller,
        request: StewardRequest,
    ) -> BoxFuture<'_, Result<StewardResponse, Error>> {
        Box::pin(async move {
            match self.answer_to(request).await {
                StewardResponse::Refused(reason) => Err(Error::Rejected(reason)),
                response => Ok(response),
            }
        })
    }
}

/// Lists actors through the node at `address`.
pub async fn ask(
    fabric: &Fabric,
    address: &str,
    request: &StewardRequest,
    within: Duration,
) -> Result<Vec<NodeActors>, Error> {
    match rpc::call::<Steward>(fabric, address, request, within).await? {
        StewardResponse::Actors(nodes) => Ok(nodes),
        other => Err(Error::unexpected(&other)),
    }
}
