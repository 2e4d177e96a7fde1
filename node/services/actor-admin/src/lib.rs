//! Actor administration: inspects and controls this node's actors, and those of its peers.
//!
//! Operators and the API reach any node on the control lane. That node passes the request on
//! through a `ractor_cluster` reference to the target's administration actor (see `endpoint` and
//! `session`). Without a session, as during a rolling upgrade, it uses the control lane again.
//!
//! Listing sends no messages to actors, so a hung actor is listed like any other.
//!
//! A *session* is a lasting connection between two nodes that carries messages for remote actors.

mod endpoint;
mod local;
pub mod message;
mod relay;
mod session;
mod session_manager;

use actors::mailbox::Inbox;
use actors::service::Service;
use cluster::BoxFuture;
use cluster::member::{ControlLogReader, LocalNode};
use cluster::rpc::{self, Error, Registry};
use cluster::trace::{self, TraceContext};
use cluster::transport::{Caller, Principal, Transport};
use coordination::roles::Permission;
use endpoint::AdminCall;
use local::LocalActors;
use message::{ActorAdminRequest, ActorAdminResponse, NodeActors, NodeRequest, encode};
use node_health::checker::HealthChecker;
use response_service::ResponseService;
use session::Sessions;
use session_manager::{ManagerMessage, SessionManager};
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, OnceLock};
use std::time::Duration;
use tracing::{Instrument as _, info_span};

/// The time allowed for a peer to respond: enough for a handshake over the slowest link, but less
/// than the original caller waits.
const PEER_TIMEOUT: Duration = Duration::from_millis(1_500);

/// The size limit for one response. The transport allows 4 MiB.
const MAX_RESPONSE_BYTES: usize = 3 << 20;

/// The connections that may wait for a suspended session manager. Peers dial again.
const MAX_QUEUED_CONNECTIONS: usize = 16;

/// The parts of a node that its administration needs.
pub struct ActorAdminDeps {
    pub local: LocalNode,
    pub view: ControlLogReader,
    pub transport: Arc<Transport>,
    pub health: Arc<HealthChecker>,
    pub responses: Arc<ResponseService>,
}

/// Serves actor requests for a node, once initialized.
#[derive(Default)]
pub struct ActorAdmin {
    deps: OnceLock<ActorAdminDeps>,
    /// Set when the session manager first starts.
    actors: OnceLock<LocalActors>,
    manager: Inbox<ManagerMessage>,
    sessions: Sessions,
    /// The calls to peers through a remote reference, and those on the control lane.
    remote_calls: AtomicU64,
    control_calls: AtomicU64,
}

/// An admitted member of the cluster.
struct Peer {
    id: u64,
    name: String,
    region: String,
    address: String,
}

impl ActorAdmin {
    /// Supplies the node's parts, once, and starts to serve requests and sessions.
    pub fn init(self: &Arc<Self>, deps: ActorAdminDeps, registry: &Registry) {
        deps.health.monitor.register_weak(self);
        let _ = self.deps.set(deps);
        let manager = self.manager.credited(MAX_QUEUED_CONNECTIONS);
        registry.register(self);
        registry.register_streams(move |peer, stream| {
            let _closed = manager.try_send(ManagerMessage::Accepted(peer, stream));
        });
    }

    /// Returns the actor that maintains the sessions and samples the mailbox rates.
    pub fn service(self: &Arc<Self>) -> Service {
        let admin = Arc::clone(self);
        Service::actor("steward", &self.manager, move |child| {
            // Every incarnation runs in the same tree, so the first value stays valid.
            admin.actors.get_or_init(|| LocalActors::new(&child.context, &child.path));
            SessionManager::new(Arc::clone(&admin))
        })
    }

    fn deps(&self) -> Result<&ActorAdminDeps, Error> {
        self.deps.get().ok_or_else(|| Error::rejected("the node is starting; retry shortly"))
    }

    fn members(&self) -> Result<Vec<Peer>, Error> {
        let members = self.deps()?.view.read(|log| {
            let admitted = log.nodes().members().iter().filter(|(_, node)| node.admitted);
            let peers = admitted.map(|(&id, node)| Peer {
                id,
                name: node.name.to_string(),
                region: node.region.to_string(),
                address: node.address.to_string(),
            });
            peers.collect()
        });
        members.ok_or_else(|| Error::rejected("the node is shutting down"))
    }

    fn member(&self, name: &str) -> Result<Peer, Error> {
        let members = self.members()?;
        let names = members.iter().map(|member| &*member.name).collect::<Vec<_>>().join(", ");
        let found = members.into_iter().find(|member| member.name == name);
        found.ok_or_else(|| Error::Rejected(format!("member {name} not found; available: {names}")))
    }

    /// Has `target` execute a call.
    async fn route(&self, target: &Peer, mut call: AdminCall) -> Result<ActorAdminResponse, Error> {
        let deps = self.deps()?;
        if target.id == deps.local.id {
            return self.execute(call).await;
        }

        if let Some(remote) = self.sessions.reference(target.id) {
            self.remote_calls.fetch_add(1, Relaxed);
            let span = trace::child_span(
                || info_span!(target: trace::TARGET, "rpc", otel.kind = "client", lane = "Actors"),
            );
            call.trace = TraceContext::from_span(&span);
            return endpoint::call(&remote, &call, PEER_TIMEOUT).instrument(span).await;
        }

        self.control_calls.fetch_add(1, Relaxed);
        let request = match call.request {
            NodeRequest::List { states } => ActorAdminRequest::ListLocal { states },
            request => {
                let user = call.user.or(Some(call.caller));
                ActorAdminRequest::Forward { node: target.name.clone(), user, request }
            }
        };

        let response = rpc::call::<Self>(&deps.transport, &target.address, &request, PEER_TIMEOUT);
        response.await.map_err(|error| match error {
            Error::Transport(cause) if cause.may_have_arrived() => Error::outcome_unknown(cause),
            Error::Transport(cause) => Error::Rejected(format!("{}: {cause}", target.name)),
            Error::Unsupported(_) => {
                Error::Rejected(format!("{} must be upgraded first", target.name))
            }
            other => other,
        })
    }

    /// Lists the actors of the named member, or of all.
    async fn cluster_actors(
        &self,
        only: Option<&str>,
        call: AdminCall,
    ) -> Result<Vec<NodeActors>, Error> {
        let members = only.map_or_else(|| self.members(), |name| Ok(vec![self.member(name)?]))?;
        let list = async |member: Peer| {
            let actors = match self.route(&member, call.clone()).await {
                Ok(ActorAdminResponse::Actors(mut nodes)) => match nodes.pop() {
                    Some(found) if found.node == member.name => found.actors,
                    _ => Err("a different node responded at this address".into()),
                },
                Ok(other) => Err(Error::unexpected(&other).to_string()),
                // A listing changes nothing, so its outcome is never in doubt.
                Err(Error::OutcomeUnknown(cause)) => Err(cause),
                Err(error) => Err(error.to_string()),
            };
            NodeActors { node: member.name, region: member.region, actors }
        };
        let mut nodes = futures_util::future::join_all(members.into_iter().map(list)).await;

        // A node whose actors no longer fit into the response is listed with an error instead.
        let mut budget = MAX_RESPONSE_BYTES;
        for node in &mut nodes {
            match budget.checked_sub(encode(node).map_or(0, |bytes| bytes.len())) {
                Some(rest) => budget = rest,
                None => node.actors = Err("too much data; select it with --node".into()),
            }
        }
        Ok(nodes)
    }
}

impl rpc::Service for ActorAdmin {
    const NAME: &'static str = "actors";
    type Request = ActorAdminRequest;
    type Response = ActorAdminResponse;

    fn permission(request: &ActorAdminRequest) -> Permission {
        match request {
            ActorAdminRequest::Retired(never) => match *never {},
            ActorAdminRequest::Forward { request, .. } => request.permission(),
            ActorAdminRequest::ListLocal { .. }
            | ActorAdminRequest::ListCluster { .. }
            | ActorAdminRequest::Health => Permission::Read,
        }
    }

    fn audit(request: &ActorAdminRequest) -> Option<String> {
        match request {
            ActorAdminRequest::Forward { node, request, .. } => match request {
                NodeRequest::Command { path, command } => {
                    Some(format!("ActorCommand {} {path} on {node}", command.name()))
                }
                NodeRequest::LogLevel(Some(level)) => {
                    Some(format!("SetLogLevel set the log level of {node} to {level}"))
                }
                _ => None,
            },
            _ => None,
        }
    }

    fn handle(
        self: Arc<Self>,
        caller: &Caller,
        request: ActorAdminRequest,
    ) -> BoxFuture<'_, Result<ActorAdminResponse, Error>> {
        Box::pin(async move {
            let call = |request, user| AdminCall::new(caller, user, request);
            match request {
                ActorAdminRequest::Health => {
                    Ok(ActorAdminResponse::Health(self.deps()?.health.view()))
                }
                ActorAdminRequest::ListLocal { states } => {
                    self.execute(call(NodeRequest::List { states }, None)).await
                }
                ActorAdminRequest::ListCluster { node, states } => {
                    let list = call(NodeRequest::List { states }, None);
                    Ok(ActorAdminResponse::Actors(
                        self.cluster_actors(node.as_deref(), list).await?,
                    ))
                }
                ActorAdminRequest::Forward { node, user, request } => {
                    // A peer sends a request only to its target. If that is not this node, it has
                    // taken over the target's address, and forwarding would send the request back
                    // here.
                    let local = &self.deps()?.local.name;
                    let principal = &caller.identity.principal;
                    let is_peer =
                        matches!(principal, Principal::Node { name, .. } if name != local);
                    if is_peer && node != *local {
                        return Err(Error::Rejected(format!(
                            "{local} responded at the address of {node}"
                        )));
                    }
                    self.route(&self.member(&node)?, call(request, user)).await
                }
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
