//! Raft membership changes.

use super::error::Error;
use super::node::Consensus;
use super::proposer::not_leader;
use super::types::{NodeId, Types};
use crate::BoxFuture;
use openraft::errors::{ChangeMembershipError, ClientWriteError, RaftError};
use openraft::rt::WatchReceiver as _;
use openraft::{BasicNode, ChangeMembers};
use std::collections::BTreeSet;

impl Consensus {
    /// Returns whether an interrupted change left the cluster in joint consensus, which requires
    /// majorities of both the old and the new voters. [`Self::change_voters`] completes the change.
    pub fn is_in_joint_consensus(&self) -> bool {
        self.raft.metrics().borrow_watched().membership_config.membership().get_joint_config().len()
            > 1
    }

    /// Adds a non-voting member and waits until it has caught up. Leader only.
    pub fn add_learner(&self, id: NodeId, address: String) -> BoxFuture<'_, Result<(), Error>> {
        Box::pin(async move {
            let node = BasicNode { addr: address };
            // `true` waits for the learner to catch up.
            self.raft.add_learner(id, node, true).await.map(|_| ()).map_err(members_error)
        })
    }

    /// Replaces the voter set with existing members. Former voters remain as learners. Leader only.
    pub fn change_voters(&self, voters: BTreeSet<NodeId>) -> BoxFuture<'_, Result<(), Error>> {
        Box::pin(async move {
            // `true` retains the former voters as learners.
            self.raft.change_membership(voters, true).await.map(|_| ()).map_err(members_error)
        })
    }

    /// Removes learners from the membership. Leader only.
    pub fn remove_learners(&self, nodes: BTreeSet<NodeId>) -> BoxFuture<'_, Result<(), Error>> {
        Box::pin(async move {
            let change = ChangeMembers::RemoveNodes(nodes);
            self.raft.change_membership(change, true).await.map(|_| ()).map_err(members_error)
        })
    }
}

fn members_error(error: RaftError<Types, ClientWriteError<Types>>) -> Error {
    match error {
        RaftError::APIError(
            ClientWriteError::ForwardToLeader(to) | ClientWriteError::LogEntryDiscarded(to),
        ) => not_leader(&to),
        RaftError::APIError(ClientWriteError::ChangeMembershipError(error)) => {
            Error::Members(match error {
                ChangeMembershipError::InProgress(_) => "another change is in progress".into(),
                other => other.to_string(),
            })
        }
        RaftError::APIError(other) => Error::Members(other.to_string()),
        RaftError::Fatal(_) => Error::Stopped,
    }
}
