//! The cluster client. It sends requests to the first reachable node, to the leader, or to all
//! members.

use super::{Error, Outcome};
use crate::adapters::cluster_files;
use crate::config::OperatorConfig;
use cluster::control::{self, ControlRequest, ControlResponse, MemberView, NodeStatus};
use cluster::fabric::Fabric;
use cluster::tcp::Tcp;
use host::entropy::random;
use regions::control_log::{Client, Command, Refusal, Reply, Request};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Debug;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;
use tokio::task::JoinSet;

/// A node that takes longer than this to respond counts as unreachable.
pub(super) const NODE_TIME: Duration = Duration::from_secs(2);

/// Long enough for an election and for a new voter to catch up.
pub(super) const CHANGE_TIME: Duration = Duration::from_secs(15);

/// The number of attempts for a command that gets no response.
const TRIES: usize = 3;

/// Each member's result, by name.
pub type Answers<T> = BTreeMap<String, Result<T, Error>>;

/// A client for a cluster, authenticated by a certificate.
#[derive(Clone)]
pub struct Cluster {
    pub fabric: Arc<Fabric>,
    pub(super) nodes: Vec<String>,
}

/// A client for one node of a cluster.
pub struct Node {
    pub fabric: Arc<Fabric>,
    pub address: String,
}

impl Cluster {
    /// Creates a client from an operator's configuration file, which names seed nodes and a
    /// certificate.
    ///
    /// # Errors
    /// Returns [`Error::Files`] if the configuration or certificate cannot be loaded.
    pub fn open(config: &Path) -> Result<Self, Error> {
        let (fabric, nodes) = operator(config)?;
        Ok(Self { fabric: Arc::new(fabric), nodes })
    }

    /// Creates a client from a transport and the addresses of seed nodes.
    pub const fn of(fabric: Arc<Fabric>, nodes: Vec<String>) -> Self {
        Self { fabric, nodes }
    }

    pub const fn fabric(&self) -> &Arc<Fabric> {
        &self.fabric
    }

    /// Returns the address and status of the first reachable seed node.
    ///
    /// # Errors
    /// Returns [`Error::Unreachable`] if none responds.
    pub async fn first(&self) -> Result<(String, NodeStatus), Error> {
        let mut why = Vec::new();
        for address in &self.nodes {
            match status(&self.fabric, address, false).await {
                Ok(status) => return Ok((address.clone(), status)),
                Err(error) => why.push((address.clone(), error.to_string())),
            }
        }
        Err(Error::NoAnswer(why))
    }

    /// Returns a client for the named node, or for the first reachable one.
    ///
    /// # Errors
    /// Returns [`Error::Unreachable`] or [`Error::Unknown`].
    pub async fn node(&self, name: Option<&str>) -> Result<Node, Error> {
        let (first, status) = self.first().await?;
        let address = match name {
            None => first,
            Some(name) => member(&status, name)?.address.clone(),
        };
        Ok(Node { fabric: Arc::clone(&self.fabric), address })
    }

    /// Returns the addresses to send logs to, starting with `to` (a node name or address), and the
    /// names of all nodes by ID.
    ///
    /// # Errors
    /// Returns [`Error::Unreachable`] or [`Error::Unknown`].
    pub async fn entrances(
        &self,
        to: Option<&str>,
    ) -> Result<(Vec<String>, BTreeMap<u64, String>), Error> {
        let address = to.filter(|to| to.contains(':'));
        let known = match (self.first().await, address) {
            // The given address may be the only reachable node.
            (Err(Error::NoAnswer(_)), Some(to)) => {
                let nodes = vec![to.to_owned()];
                Self { fabric: Arc::clone(&self.fabric), nodes }.first().await?
            }
            (known, _) => known?,
        };
        let (answered, status) = known;
        let first = match (to, address) {
            (_, Some(address)) => address.to_owned(),
            (Some(name), None) => member(&status, name)?.address.clone(),
            (None, None) => answered,
        };
        let names = status.members.iter().map(|(id, m)| (*id, m.name.clone())).collect();
        let mut nodes = vec![first];
        nodes.extend(status.members.into_values().map(|m| m.address));
        let mut seen = BTreeSet::new();
        nodes.retain(|node| seen.insert(node.clone()));
        Ok((nodes, names))
    }

    /// Runs `request` concurrently against all members known to the first reachable node.
    pub(super) async fn each<T, F>(
        &self,
        ask: impl Fn(Arc<Fabric>, String) -> F,
    ) -> Result<Answers<T>, Error>
    where
        T: Send + 'static,
        F: Future<Output = Result<T, Error>> + Send + 'static,
    {
        Ok(self.each_of(&self.first().await?.1, ask).await)
    }

    async fn each_of<T, F>(
        &self,
        first: &NodeStatus,
        ask: impl Fn(Arc<Fabric>, String) -> F,
    ) -> Answers<T>
    where
        T: Send + 'static,
        F: Future<Output = Result<T, Error>> + Send + 'static,
    {
        let mut asking = JoinSet::new();
        for member in first.members.values().cloned() {
            let answer = ask(Arc::clone(&self.fabric), member.address);
            asking.spawn(async move { (member.name, answer.await) });
        }
        asking.join_all().await.into_iter().collect()
    }

    /// Returns each member's status, including its control log digest. Also includes the contacted
    /// node if it is not a member yet.
    ///
    /// # Errors
    /// Returns [`Error::Unreachable`] if no seed node responds.
    pub async fn statuses(&self) -> Result<Answers<NodeStatus>, Error> {
        let (_, first) = self.first().await?;
        let ask = |fabric: Arc<Fabric>, address: String| async move {
            status(&fabric, &address, true).await
        };
        let mut answers = self.each_of(&first, ask).await;
        answers.entry(first.name.clone()).or_insert(Ok(first));
        Ok(answers)
    }

    /// Sends a request to the leader.
    pub(super) async fn leader(&self, request: &ControlRequest) -> Result<ControlResponse, Error> {
        leader(&self.fabric, &self.nodes, request).await
    }

    /// Commits a command to the control log through any reachable node. The command is applied at
    /// most once, even if it is retried after a lost response.
    ///
    /// # Errors
    /// Returns [`Error::Refused`], [`Error::Declined`], [`Error::OutcomeUnknown`] or
    /// [`Error::Unreachable`].
    pub async fn propose(&self, command: Command) -> Result<Outcome, Error> {
        propose(&self.fabric, &self.nodes, command).await
    }
}

/// Implements [`ClusterClient::propose`] for the given nodes.
pub(super) async fn propose(
    fabric: &Fabric,
    nodes: &[String],
    command: Command,
) -> Result<Outcome, Error> {
    let mut unreachable = Vec::new();
    for address in nodes {
        let opened = match status(fabric, address, false).await {
            Ok(status) => status.applied,
            Err(error) => {
                unreachable.push((address.clone(), error.to_string()));
                continue;
            }
        };
        let client = Client { opened, nonce: random() };
        let request = ControlRequest::Propose(Box::new(Request { client, sequence: 1, command }));
        let mut why = String::new();
        for _ in 0..TRIES {
            match ask(fabric, address, &request, CHANGE_TIME).await {
                // The log has forgotten the outcome of an earlier attempt.
                Ok(ControlResponse::Reply(Reply::Refused(
                    Refusal::Forgotten { .. } | Refusal::ForgottenClient(_),
                ))) if !why.is_empty() => break,
                Ok(ControlResponse::Reply(Reply::Refused(refusal))) => {
                    return Err(Error::Refused(refusal));
                }
                Ok(ControlResponse::Reply(Reply::Unchanged)) => return Ok(Outcome::Unchanged),
                Ok(ControlResponse::Reply(_)) => return Ok(Outcome::Applied),
                // A rejection before the log is conclusive only on the first attempt.
                Err(Error::Declined(reason)) if why.is_empty() => {
                    return Err(Error::Declined(reason));
                }
                Err(Error::OutcomeUnknown(reason)) => why = format!("{address}: {reason}"),
                Ok(other) => why = format!("{address}: {other:?}"),
                Err(error) => why = format!("{address}: {error}"),
            }
        }
        return Err(Error::OutcomeUnknown(why));
    }
    Err(Error::NoAnswer(unreachable))
}

/// Sends a request to the leader, which is discovered through `nodes`.
pub(super) async fn leader(
    fabric: &Fabric,
    nodes: &[String],
    request: &ControlRequest,
) -> Result<ControlResponse, Error> {
    answered(control::ask_leader(fabric, nodes, request, CHANGE_TIME).await?)
}

/// Sends a request to one node.
pub(super) async fn ask(
    fabric: &Fabric,
    address: &str,
    request: &ControlRequest,
    within: Duration,
) -> Result<ControlResponse, Error> {
    answered(control::ask(fabric, address, request, within).await?)
}

fn answered(response: ControlResponse) -> Result<ControlResponse, Error> {
    match response {
        ControlResponse::Refused(reason) => Err(Error::Declined(reason)),
        ControlResponse::Unknown(reason) => Err(Error::OutcomeUnknown(reason)),
        response => Ok(response),
    }
}

/// Returns the error for a response that does not match its request.
pub(super) fn unexpected<T>(response: &impl Debug) -> Result<T, Error> {
    Err(Error::Unexpected(format!("unexpected answer: {response:?}")))
}

pub(super) async fn status(
    fabric: &Fabric,
    address: &str,
    digest: bool,
) -> Result<NodeStatus, Error> {
    match ask(fabric, address, &ControlRequest::Status { digest }, NODE_TIME).await? {
        ControlResponse::Status(status) => Ok(*status),
        other => unexpected(&other),
    }
}

/// Looks up a member by name in a node's status.
pub(super) fn member<'a>(status: &'a NodeStatus, name: &str) -> Result<&'a MemberView, Error> {
    let found = status.members.values().find(|m| m.name == name);
    found.ok_or_else(|| Error::Unknown {
        what: "member",
        name: name.to_owned(),
        known: status.members.values().map(|m| m.name.clone()).collect(),
    })
}

/// Returns an operator's transport and the node addresses from its configuration.
///
/// # Errors
/// Fails if the configuration or a certificate cannot be read.
pub fn operator(config: &Path) -> Result<(Fabric, Vec<String>), cluster_files::Error> {
    let OperatorConfig { nodes, tls } = cluster_files::operator_config(config)?;
    let credentials = cluster_files::credentials(&tls)?;
    Ok((Fabric::new(credentials, Arc::new(Tcp), None, random()), nodes))
}
