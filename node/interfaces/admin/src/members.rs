//! Cluster membership operations: voters, removal and the certificate deny list.
//!
//! To *bar* a name is to put it on the deny list, which rejects all its certificates. A
//! *revocation* rejects only those that were issued before some time.

use super::client::{CHANGE_TIMEOUT, NODE_TIMEOUT, member, node_errors, unexpected};
use super::{ClusterClient, CommitOutcome, Error, NodeResults};
use cluster::control::Error::{NoLeader, Unreachable};
use cluster::control::{ControlRequest, ControlResponse, NodeStatus, call_leader};
use cluster::coordinator::PeerLiveness;
use cluster::transport::{Caller, Principal};
use coordination::control_log::{Command, Revocations};
use serde::Serialize;
use std::collections::BTreeSet;
use std::fmt;
use utoipa::ToSchema;

/// A voter whose last heartbeat at the leader is older than this does not count towards a quorum.
/// Nodes send heartbeats twice a second.
const MAX_SILENCE_MS: u64 = 2_000;

/// A change to one member.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum MembershipChange {
    Promote,
    /// Makes the member a non-voting learner.
    Demote,
    /// Removes the member permanently.
    Remove {
        /// Add the member to the deny list first, so that its key stops working immediately.
        bar: bool,
    },
}

/// The effect of a membership change on the voter set.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct MembershipPlan {
    pub name: String,
    pub change: MembershipChange,
    /// The voters after the change.
    pub voters: Vec<String>,
    /// The resulting voters that are currently unreachable.
    pub silent: Vec<String>,
}

impl MembershipPlan {
    /// Returns the quorum size after the change.
    pub const fn quorum(&self) -> usize {
        self.voters.len() / 2 + 1
    }

    /// Returns whether the reachable voters would form a quorum.
    pub const fn has_quorum(&self) -> bool {
        self.voters.len() - self.silent.len() >= self.quorum()
    }
}

impl fmt::Display for MembershipPlan {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let effect = match self.change {
            MembershipChange::Promote => "becomes a voter",
            MembershipChange::Demote => "becomes a non-voting learner",
            MembershipChange::Remove { .. } => "is removed permanently; its ID is never reused",
        };
        let count = self.voters.len();
        let quorum = self.quorum();
        write!(
            f,
            "{} {effect}. Resulting voters: {}; the quorum is {quorum} of {count}, so the cluster \
             tolerates {} of them failing",
            self.name,
            self.voters.join(", "),
            count.saturating_sub(quorum)
        )?;

        if count.is_multiple_of(2) {
            f.write_str("; an even number of voters adds no fault tolerance")?;
        }
        if !self.has_quorum() {
            let silent = self.silent.join(", ");
            write!(f, ". THE CLUSTER WOULD LOSE QUORUM; unreachable: {silent}")?;
        }
        if self.change == (MembershipChange::Remove { bar: true }) {
            let name = &self.name;
            write!(f, ". {name} stays on the deny list until `watchfire cluster unbar {name}`")?;
        }
        Ok(())
    }
}

/// The certificate deny list. No node accepts certificates issued to these names.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, ToSchema)]
pub struct DenyList {
    /// Denied node names.
    pub nodes: Vec<String>,
    /// Denied operator names.
    pub operators: Vec<String>,
}

/// The kind of a name on the deny list. A node and an operator may have the same name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CertificateHolder {
    Node,
    Operator,
}

impl ClusterClient {
    pub async fn plan_membership(
        &self,
        name: &str,
        change: MembershipChange,
    ) -> Result<MembershipPlan, Error> {
        plan_change(&self.statuses().await?, &self.live_nodes().await?, name, change)
    }

    /// Returns the leader and the nodes that it has recent heartbeats from. Empty without a leader.
    async fn live_nodes(&self) -> Result<BTreeSet<u64>, Error> {
        let view = match self.call_leader(&ControlRequest::LeaderPlacementStatus).await {
            Ok(ControlResponse::PlacementStatus(view)) => view,
            Ok(other) => return unexpected(&other),
            Err(_) => return Ok(BTreeSet::new()),
        };
        let is_recent = |link: &PeerLiveness| link.heard_ms.is_some_and(|ms| ms < MAX_SILENCE_MS);
        let live = view.links.iter().filter(|(_, link)| is_recent(link)).map(|(id, _)| *id);
        Ok(live.chain([view.node]).collect())
    }

    /// Applies a membership change and returns its plan.
    ///
    /// # Errors
    /// Returns [`Error::Declined`] if the change would lose the quorum, and
    /// [`Error::OutcomeUnknown`] on a timeout. Also fails if the member is unknown or no node
    /// responds.
    pub async fn change_membership(
        &self,
        name: &str,
        change: MembershipChange,
    ) -> Result<MembershipPlan, Error> {
        let statuses = self.statuses().await?;
        let plan = plan_change(&statuses, &self.live_nodes().await?, name, change)?;
        if !plan.has_quorum() {
            let silent = plan.silent.join(", ");
            return Err(Error::Declined(format!(
                "changing {name} would lose the quorum ({} of {} voters required); first restore \
                 or remove the unreachable voters: {silent}",
                plan.quorum(),
                plan.voters.len()
            )));
        }

        let mut client = self.clone();
        let owned = name.to_owned();
        let request = match change {
            MembershipChange::Promote => ControlRequest::Promote(owned),
            MembershipChange::Demote => ControlRequest::Demote(owned),
            MembershipChange::Remove { .. } => ControlRequest::Remove(owned),
        };

        if change == (MembershipChange::Remove { bar: true }) {
            // Go through the other nodes, because the denied one will be cut off.
            let all = statuses.values().flatten().flat_map(|status| status.members.values());
            client.nodes = all
                .filter(|member| member.name != name)
                .map(|member| member.address.clone())
                .collect();
            client.nodes.sort_unstable();
            client.nodes.dedup();
            client.propose(Command::BarName { name: name.into(), operator: false }).await?;
        }

        match client.call_leader(&request).await {
            Ok(ControlResponse::Done) => Ok(plan),
            Ok(other) => unexpected(&other),
            // The request timed out, possibly while a leader was applying it.
            Err(Error::Control(error @ (NoLeader(_) | Unreachable(_)))) => {
                Err(Error::OutcomeUnknown(error.to_string()))
            }
            Err(error) => Err(error),
        }
    }

    /// Checks that `caller` is a member node with the ID it claims, and is not on the deny list.
    ///
    /// # Errors
    /// Returns [`Error::Declined`] if it is not, and another error if that cannot be determined.
    pub async fn verify_member(&self, caller: &Caller) -> Result<(), Error> {
        let identity = &caller.identity;
        let deny_list = self.deny_list().await?;
        let statuses = self.statuses().await?;
        let newest = statuses.values().flatten().max_by_key(|status| status.applied);
        let member = newest.and_then(|status| status.members.get(&caller.node));
        let revocations = self.revocations().await?;

        // Only a node's certificate passes, and it must name the member that has the claimed ID.
        match &identity.principal {
            Principal::Node { name, .. } if deny_list.nodes.contains(name) => {
                Err(Error::Declined(format!("{identity} is on the deny list")))
            }
            Principal::Node { name, .. } if revocations.covers_node(name, caller.issued) => {
                Err(Error::Declined(format!("this certificate of {identity} is revoked")))
            }
            Principal::Node { name, region }
                if member
                    .is_some_and(|member| (&member.name, &member.region) == (name, region)) =>
            {
                Ok(())
            }
            _ => Err(Error::Declined(format!("{identity} is not a member of the cluster"))),
        }
    }

    async fn revocations(&self) -> Result<Revocations, Error> {
        let request = ControlRequest::Revocations;
        match call_leader(&self.transport, &self.nodes, &request, CHANGE_TIMEOUT).await? {
            ControlResponse::Revocations(revocations) => Ok(revocations),
            // A cluster with an older leader has none.
            response if response.is_undecodable() => Ok(Revocations::default()),
            other => unexpected(&other),
        }
    }

    pub async fn require_member(&self, name: &str) -> Result<(), Error> {
        let status = self.first_reachable().await?.status;
        member(&status, name)?;
        Ok(())
    }

    /// Makes a member snapshot the control log and compact its log.
    pub async fn snapshot(&self, name: &str) -> Result<(), Error> {
        match self.node(Some(name)).await?.call(&ControlRequest::Snapshot, NODE_TIMEOUT).await? {
            ControlResponse::Done => Ok(()),
            other => unexpected(&other),
        }
    }

    /// Adds a name to the deny list.
    pub async fn deny(
        &self,
        holder: CertificateHolder,
        name: &str,
    ) -> Result<CommitOutcome, Error> {
        let operator = holder == CertificateHolder::Operator;
        self.propose(Command::BarName { name: name.into(), operator }).await
    }

    /// Removes a name from the deny list.
    pub async fn allow(
        &self,
        holder: CertificateHolder,
        name: &str,
    ) -> Result<CommitOutcome, Error> {
        let operator = holder == CertificateHolder::Operator;
        self.propose(Command::UnbarName { name: name.into(), operator }).await
    }

    pub async fn deny_list(&self) -> Result<DenyList, Error> {
        match self.call_leader(&ControlRequest::Barred).await? {
            ControlResponse::Barred { nodes, operators } => Ok(DenyList { nodes, operators }),
            other => unexpected(&other),
        }
    }
}

/// Computes the voters after a change. `live` has the IDs of the nodes that the leader hears from.
fn plan_change(
    statuses: &NodeResults<NodeStatus>,
    live: &BTreeSet<u64>,
    name: &str,
    change: MembershipChange,
) -> Result<MembershipPlan, Error> {
    let Some(latest) = statuses.values().flatten().max_by_key(|status| status.applied) else {
        return Err(Error::Unreachable(node_errors(statuses).collect()));
    };
    member(latest, name)?;

    let id = latest.members.iter().find(|(_, member)| member.name == name).map(|(id, _)| *id);
    let mut voters = latest.voters.clone();
    if change == MembershipChange::Promote {
        voters.extend(id);
    } else {
        voters.retain(|voter| Some(*voter) != id);
    }

    let name_of = |id: &u64| latest.members.get(id).map_or("?", |member| &member.name).to_owned();
    // A node that this machine cannot reach may still be connected to the leader.
    let responds = |id: &u64| statuses.get(&name_of(id)).is_some_and(Result::is_ok);
    let silent = voters.iter().filter(|id| !responds(id) && !live.contains(id));
    let silent = silent.map(name_of).collect();
    let voters = voters.iter().map(name_of).collect();
    Ok(MembershipPlan { name: name.to_owned(), change, voters, silent })
}
