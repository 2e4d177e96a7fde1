//! The cluster client. It sends requests to the first reachable node, to the leader, or to all
//! members.
//!
//! *Seed nodes* are the addresses that the client is configured with. It learns the other members
//! from the first that responds.

use super::{CommitOutcome, Error};
use cluster::control::{self, ControlRequest, ControlResponse, MemberView, NodeStatus};
use cluster::tcp::TcpConnector;
use cluster::transport::Transport;
use cluster::{BoxFuture, rpc};
use coordination::control_log::tenants::DEFAULT_TENANT;
use coordination::control_log::{Client, Command, CommandReply, CommandRequest, Rejection};
use host::entropy::random;
use node_config::OperatorConfig;
use node_config::adapters::cluster_files;
use platform::process::ProcessLocal;
use std::collections::BTreeMap;
use std::fmt::Debug;
use std::path::Path;
use std::sync::{Arc, OnceLock};
use std::time::Duration;
use tokio::task::JoinSet;

/// A node that takes longer than this to respond counts as unreachable.
pub(super) const NODE_TIMEOUT: Duration = Duration::from_secs(2);

/// Long enough for an election and for a new voter to catch up.
pub(super) const CHANGE_TIMEOUT: Duration = Duration::from_secs(15);

/// The number of attempts for a command that gets no response.
const MAX_ATTEMPTS: usize = 3;

/// Each member's result, by name.
pub type NodeResults<T> = BTreeMap<String, Result<T, Error>>;

/// The error of each node that did not respond, by name.
pub type NodeErrors = BTreeMap<String, String>;

/// The combined answers of the nodes that responded.
#[derive(Debug, Default)]
pub struct Gathered<T, Missing = NodeErrors> {
    pub found: T,
    /// The other nodes, whose part of the answer is unknown.
    pub missing: Missing,
}

/// A node that has answered a request for its status.
pub struct ReachableNode {
    /// The address that was contacted, which may differ from the one that the node advertises.
    pub address: String,
    pub status: NodeStatus,
}

/// A client for a cluster, authenticated by a certificate.
///
/// Any operation fails with [`Error::Unreachable`] or [`Error::Control`] if no node or no leader
/// responds, and with [`Error::Unknown`] if an object that it names does not exist. Changes fail as
/// [`Self::propose`] does.
#[derive(Clone)]
pub struct ClusterClient {
    pub transport: Arc<Transport>,
    pub(super) nodes: Vec<String>,
}

/// A client for one node of a cluster.
#[derive(Clone)]
pub struct NodeClient {
    pub transport: Arc<Transport>,
    pub address: String,
}

impl NodeClient {
    pub(super) async fn call(
        &self,
        request: &ControlRequest,
        timeout: Duration,
    ) -> Result<ControlResponse, Error> {
        call(&self.transport, &self.address, request, timeout).await
    }
}

impl ClusterClient {
    /// Creates a client from an operator's configuration file, which names seed nodes and a
    /// certificate.
    pub fn open(config: &Path) -> Result<Self, Error> {
        let OperatorConnection { transport, nodes } = operator(config)?;
        Ok(Self { transport: Arc::new(transport), nodes })
    }

    pub const fn new(transport: Arc<Transport>, nodes: Vec<String>) -> Self {
        Self { transport, nodes }
    }

    pub const fn transport(&self) -> &Arc<Transport> {
        &self.transport
    }

    /// Returns the address and status of the first reachable seed node.
    pub async fn first_reachable(&self) -> Result<ReachableNode, Error> {
        let mut errors = Vec::new();
        for address in &self.nodes {
            match status(&self.transport, address).await {
                Ok(status) => return Ok(ReachableNode { address: address.clone(), status }),
                Err(error) => errors.push((address.clone(), error.to_string())),
            }
        }
        Err(Error::Unreachable(errors))
    }

    /// Returns a client for the named node, or for the first reachable one.
    pub async fn node(&self, name: Option<&str>) -> Result<NodeClient, Error> {
        let ReachableNode { address: first, status } = self.first_reachable().await?;
        let address = match name {
            None => first,
            Some(name) => member(&status, name)?.address.clone(),
        };
        Ok(NodeClient { transport: Arc::clone(&self.transport), address })
    }

    /// Runs `request` concurrently against all members known to the first reachable node.
    pub async fn broadcast<T: Send + 'static, F>(
        &self,
        request: impl Fn(NodeClient) -> F,
    ) -> Result<NodeResults<T>, Error>
    where
        F: Future<Output = Result<T, Error>> + Send + 'static,
    {
        let first = self.first_reachable().await?.status;
        Ok(self.broadcast_to(&first, request).await)
    }

    async fn broadcast_to<T: Send + 'static, F>(
        &self,
        first: &NodeStatus,
        request: impl Fn(NodeClient) -> F,
    ) -> NodeResults<T>
    where
        F: Future<Output = Result<T, Error>> + Send + 'static,
    {
        let mut tasks = JoinSet::new();
        for MemberView { name, address, .. } in first.members.values().cloned() {
            let response = request(NodeClient { transport: Arc::clone(&self.transport), address });
            tasks.spawn(async move { (name, response.await) });
        }
        tasks.join_all().await.into_iter().collect()
    }

    /// Runs `request` against each seed node in turn until one responds.
    pub(super) async fn try_nodes<'a, T>(
        &'a self,
        request: impl Fn(String) -> BoxFuture<'a, Result<T, rpc::Error>>,
    ) -> Result<T, Error> {
        let mut errors = Vec::new();
        for address in &self.nodes {
            match request(address.clone()).await {
                Err(rpc::Error::Transport(error)) => {
                    errors.push((address.clone(), error.to_string()))
                }
                result => return Ok(result?),
            }
        }
        Err(Error::Unreachable(errors))
    }

    /// Sends a change as [`Self::try_nodes`] does. Once a response is lost, any later failure is an
    /// unknown outcome: the next node may refuse the change because the first one applied it.
    pub(super) async fn submit<'a, T>(
        &'a self,
        change: impl Fn(String) -> BoxFuture<'a, Result<T, rpc::Error>>,
    ) -> Result<T, Error> {
        let mut unreachable = Vec::new();
        let mut lost = None;
        for address in &self.nodes {
            match change(address.clone()).await {
                Err(rpc::Error::Transport(error)) if error.may_have_arrived() => {
                    lost = Some(format!("{address}: {error}"));
                }
                Err(rpc::Error::Transport(error)) => {
                    unreachable.push((address.clone(), error.to_string()));
                }
                Err(rpc::Error::Rejected(reason)) => {
                    return Err(match lost {
                        Some(lost) => Error::OutcomeUnknown(format!("{lost}; on retry: {reason}")),
                        None => Error::Declined(reason),
                    });
                }
                result => return Ok(result?),
            }
        }

        Err(lost.map_or(Error::Unreachable(unreachable), Error::OutcomeUnknown))
    }

    /// Returns a client for a tenant of the same cluster.
    #[must_use]
    pub fn for_tenant(&self, name: &str) -> Self {
        Self::new(Arc::new(self.transport.for_tenant(name)), self.nodes.clone())
    }

    /// Waits until every member serves a new tenant. Returns whether they did so in time.
    pub async fn wait_for_tenant(&self, name: &str, within: Duration) -> bool {
        let wait = async {
            loop {
                // A new transport, because a refused link pauses before it connects again.
                let own = self.for_tenant(name);
                let results = own.broadcast(|node| async move { node.health().await }).await;
                if results.is_ok_and(|all| all.values().all(Result::is_ok)) {
                    return;
                }
                tokio::time::sleep(Duration::from_millis(50)).await;
            }
        };
        tokio::time::timeout(within, wait).await.is_ok()
    }

    /// Returns each member's status, including its control log digest. Also includes the contacted
    /// node if it is not a member yet.
    pub async fn statuses(&self) -> Result<NodeResults<NodeStatus>, Error> {
        self.gather_statuses(true).await
    }

    /// Like [`Self::statuses`], for frequent callers. A digest makes each node encode its whole
    /// control log, which grows with the number of users.
    pub async fn statuses_without_digests(&self) -> Result<NodeResults<NodeStatus>, Error> {
        self.gather_statuses(false).await
    }

    async fn gather_statuses(&self, digest: bool) -> Result<NodeResults<NodeStatus>, Error> {
        let first = self.first_reachable().await?.status;
        let request = |node: NodeClient| async move {
            request_status(&node.transport, &node.address, &ControlRequest::Status { digest }).await
        };
        let mut results = self.broadcast_to(&first, request).await;
        results.entry(first.name.clone()).or_insert(Ok(first));
        Ok(results)
    }

    pub(super) async fn call_leader(
        &self,
        request: &ControlRequest,
    ) -> Result<ControlResponse, Error> {
        check_response(
            control::call_leader(&self.transport, &self.nodes, request, CHANGE_TIMEOUT).await?,
        )
    }

    /// Commits a command to the control log through any reachable node. The command is applied at
    /// most once, even if it is retried after a lost response.
    ///
    /// # Errors
    /// Returns [`Error::Refused`], [`Error::Declined`], [`Error::OutcomeUnknown`] or
    /// [`Error::Unreachable`].
    pub async fn propose(&self, command: Command) -> Result<CommitOutcome, Error> {
        let ReachableNode { address, status } = self.first_reachable().await?;
        // The control log recognizes a retry by client and sequence number. Each call is a new
        // client with one command. `opened` tells it apart from clients that the log has forgotten.
        let client = Client { opened: status.applied, nonce: random() };
        let request =
            ControlRequest::Propose(Box::new(CommandRequest { client, sequence: 1, command }));

        // Set once an attempt has ended with an unknown outcome.
        let mut last_error: Option<String> = None;
        for _ in 0..MAX_ATTEMPTS {
            match call(&self.transport, &address, &request, CHANGE_TIMEOUT).await {
                // The log has forgotten the outcome of an earlier attempt.
                Ok(ControlResponse::Reply(CommandReply::Rejected(
                    Rejection::ReplyEvicted { .. } | Rejection::ClientEvicted(_),
                ))) if last_error.is_some() => break,
                Ok(ControlResponse::Reply(CommandReply::Rejected(refusal))) => {
                    return Err(Error::Refused(refusal));
                }
                Ok(ControlResponse::Reply(CommandReply::Unchanged)) => {
                    return Ok(CommitOutcome::Unchanged);
                }
                Ok(ControlResponse::Reply(_)) => return Ok(CommitOutcome::Applied),
                // The node did not propose this attempt, but an earlier one may have committed.
                Err(Error::Declined(reason)) if last_error.is_none() => {
                    return Err(Error::Declined(reason));
                }
                Err(Error::OutcomeUnknown(reason)) => {
                    last_error = Some(format!("{address}: {reason}"))
                }
                Ok(other) => last_error = Some(format!("{address}: {other:?}")),
                Err(error) => last_error = Some(format!("{address}: {error}")),
            }
        }
        Err(Error::OutcomeUnknown(last_error.unwrap_or_default()))
    }
}

/// Returns the name and error of each node that failed.
pub(super) fn node_errors<T>(results: &NodeResults<T>) -> impl Iterator<Item = (String, String)> {
    results
        .iter()
        .filter_map(|(name, result)| Some((name.clone(), result.as_ref().err()?.to_string())))
}

async fn call(
    transport: &Transport,
    address: &str,
    request: &ControlRequest,
    timeout: Duration,
) -> Result<ControlResponse, Error> {
    check_response(control::call(transport, address, request, timeout).await?)
}

fn check_response(response: ControlResponse) -> Result<ControlResponse, Error> {
    match response {
        ControlResponse::Refused(reason) => Err(Error::Declined(reason)),
        ControlResponse::Unknown(reason) => Err(Error::OutcomeUnknown(reason)),
        response => Ok(response),
    }
}

/// Returns the error for a response that does not match its request.
pub(super) fn unexpected<T>(response: &impl Debug) -> Result<T, Error> {
    Err(Error::Unexpected(format!("unexpected response: {response:?}")))
}

pub(super) async fn status(transport: &Transport, address: &str) -> Result<NodeStatus, Error> {
    request_status(transport, address, &ControlRequest::Status { digest: false }).await
}

async fn request_status(
    transport: &Transport,
    address: &str,
    request: &ControlRequest,
) -> Result<NodeStatus, Error> {
    match call(transport, address, request, NODE_TIMEOUT).await? {
        ControlResponse::Status(status) => Ok(*status),
        other => unexpected(&other),
    }
}

pub(super) fn member<'a>(status: &'a NodeStatus, name: &str) -> Result<&'a MemberView, Error> {
    let all = || status.members.values();
    let found = all().find(|member| member.name == name);
    found.ok_or_else(|| Error::unknown("member", name, all().map(|member| &member.name)))
}

/// The means by which a user of the CLI reaches a cluster.
pub struct OperatorConnection {
    pub transport: Transport,
    /// The addresses of the seed nodes.
    pub nodes: Vec<String>,
}

/// Returns an operator's transport and the node addresses from its configuration.
pub fn operator(config: &Path) -> Result<OperatorConnection, cluster_files::Error> {
    let OperatorConfig { nodes, tls } = cluster_files::operator_config(config)?;
    let credentials = cluster_files::credentials(&tls)?;
    // There is no emulated latency, and the random number seeds the jitter of reconnections.
    let transport = Transport::new(credentials, Arc::new(TcpConnector), None, random());

    // Otherwise `--tenant default` would silently act on the certificate's own tenant.
    if let Some(own) = transport.tenant()
        && SELECTED_TENANT.get().get().is_some_and(|name| name == DEFAULT_TENANT)
    {
        let reason = format!("its certificate is for tenant {own}, not for the default tenant");
        return Err(host::files::Error::Content { path: config.to_owned(), reason }.into());
    }

    let transport = selected_tenant().map(|name| transport.for_tenant(&name)).unwrap_or(transport);
    Ok(OperatorConnection { transport, nodes })
}

static SELECTED_TENANT: ProcessLocal<OnceLock<String>> = ProcessLocal::new(OnceLock::new);

/// Directs all operator clients of this process to a tenant. Only the first call has an effect.
pub fn select_tenant(name: String) {
    let _ = SELECTED_TENANT.get().set(name);
}

/// Returns the selected tenant, or `None` for the default one.
pub fn selected_tenant() -> Option<String> {
    SELECTED_TENANT.get().get().filter(|name| *name != DEFAULT_TENANT).cloned()
}
