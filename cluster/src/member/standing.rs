//! Peer authorization: checks a peer's certificate and claimed id against the control log.
//!
//! An id is permanently bound to one name and region, so even a stale log can verify any id that it
//! contains. An unknown id may belong to a recently admitted node. Such a peer may only join and
//! use Raft, through which this node will learn of it.

use super::Inner;
use crate::control::ControlRequest;
use crate::fabric::{Caller, Judge, Lane, Who};
use crate::seldom::Seldom;
use regions::control_log::ControlLog;
use std::sync::{Arc, Weak};
use std::time::Duration;

/// Minimum time between log messages about rejections. Peers reconnect every second.
const TOLD_EVERY: Duration = Duration::from_secs(10);

/// The kind of an accepted peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Standing {
    /// A user or program.
    Operator,
    /// A node that the control log lists under this id.
    Member,
    /// A node that the control log does not list under this id.
    Stranger,
}

/// Classifies a peer, or returns the reason for rejecting it.
pub(super) fn standing(log: &ControlLog, caller: &Caller) -> Result<Standing, String> {
    let (id, identity) = (caller.node, &caller.identity);
    let barred = |what: &str, name: &str| {
        Err(format!("{identity} is barred; `watchfire cluster unbar {name}{what}` lifts it"))
    };
    match &identity.who {
        Who::Operator { name, .. } if log.barred().operators().contains(&**name) => {
            barred(" --operator", name)
        }
        Who::Operator { .. } => Ok(Standing::Operator),
        Who::Node { name, .. } if log.barred().nodes().contains(&**name) => barred("", name),
        Who::Node { name, region } => match log.nodes().present().get(&id) {
            Some(node) if *node.name == **name && *node.region == **region => Ok(Standing::Member),
            Some(node) => Err(format!(
                "{identity} says that it is node {id}, which is {} in {}",
                node.name, node.region
            )),
            // Id 0 means that the node has none yet.
            None if id != 0 && log.nodes().has_left(id) => Err(format!(
                "{identity} was node {id}, which was removed for good: delete the folder of its \
                 state and start it again, and it joins anew"
            )),
            None => Ok(Standing::Stranger),
        },
    }
}

/// Returns whether an unknown node may make this request, which holds for those needed to join.
pub(super) const fn is_for_strangers(ask: &ControlRequest) -> bool {
    matches!(
        ask,
        ControlRequest::Status { .. }
            | ControlRequest::Capabilities
            | ControlRequest::Id { .. }
            | ControlRequest::Arrive { .. }
    )
}

/// A peer authorizer backed by the locally applied control log.
pub(super) struct ByTheLog {
    inner: Weak<Inner>,
    refusals: Seldom,
}

impl ByTheLog {
    pub(super) fn of(inner: &Arc<Inner>) -> Box<Self> {
        Box::new(Self { inner: Arc::downgrade(inner), refusals: Seldom::new(TOLD_EVERY) })
    }
}

impl Judge for ByTheLog {
    fn refuses(&self, other: &Caller) -> Option<String> {
        // A stopped node neither serves nor sends requests.
        let inner = self.inner.upgrade()?;
        let (_, (reason, known)) = inner.consensus.read(|log| {
            let known = log.nodes().present().contains_key(&inner.me.id);
            (refusal(log, &inner.me.name, other), known)
        });
        let refused = reason?;
        // A new node does not know its peers yet, so its rejections are not worth logging.
        if known && let Some(others) = self.refusals.due() {
            let me = &inner.me.name;
            tracing::warn!("{me} refuses: {refused} ({others} refusals before this one)");
        }
        Some(refused)
    }
}

/// Returns the reason why node `me` rejects a peer on the peer's lane, if any.
fn refusal(log: &ControlLog, me: &str, other: &Caller) -> Option<String> {
    // Raft stays open, so that a barred node can learn that it was unbarred.
    if other.lane != Lane::Raft && log.barred().nodes().contains(me) {
        return Some(format!("{me} is barred, and is of no use to anybody"));
    }
    match standing(log, other) {
        Ok(Standing::Stranger) if !matches!(other.lane, Lane::Control | Lane::Raft) => {
            Some(format!("{} is not known as node {} here", other.identity, other.node))
        }
        Ok(_) => None,
        Err(reason) => Some(reason),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fabric::Identity;
    use regions::control_log::{Client, Command, Request};

    const LANES: [Lane; 5] = [Lane::Control, Lane::Raft, Lane::Gossip, Lane::Data, Lane::Bulk];

    /// Returns a log in which `eu-1` is node 1 in `eu`, and node 2 was removed.
    fn log() -> ControlLog {
        let mut log = ControlLog::default();
        let join = |node: u64, name: &str| Command::JoinNode {
            node,
            name: name.into(),
            region: "eu".into(),
            address: "h:1".into(),
            incarnation: 1,
        };
        let region = Command::AddRegion { region: "eu".into() };
        let all = [region, join(1, "eu-1"), join(2, "eu-2"), Command::LeaveNode { node: 2 }];
        for (sequence, command) in (1..).zip(all) {
            let reply =
                log.apply(sequence, &Request { client: Client::default(), sequence, command });
            assert_eq!(reply.refusal(), None);
        }
        log
    }

    /// Returns the lanes on which a node is rejected.
    fn refused(log: &ControlLog, region: &str, name: &str, node: u64) -> Vec<Lane> {
        let identity = Identity::node("acme", region, name).unwrap();
        let caller = |lane| Caller { identity: identity.clone(), node, lane };
        LANES.into_iter().filter(|lane| refusal(log, "me", &caller(*lane)).is_some()).collect()
    }

    #[test]
    fn an_id_is_taken_from_whom_it_is_of_alone() {
        let log = log();
        assert_eq!(refused(&log, "eu", "eu-1", 1), []);
        assert_eq!(refused(&log, "eu", "eu-9", 1), LANES);
        assert_eq!(refused(&log, "us", "eu-1", 1), LANES);
        // A removed id is rejected regardless of the name.
        assert_eq!(refused(&log, "eu", "eu-2", 2), LANES);
    }

    #[test]
    fn who_is_not_known_yet_may_join_and_tell_what_was_agreed_on() {
        // A new node's log is empty. A stale log may lack a node or know its name under an earlier
        // id.
        let far = [Lane::Gossip, Lane::Data, Lane::Bulk];
        for log in [ControlLog::default(), log()] {
            assert_eq!(refused(&log, "eu", "eu-3", 3), far);
            assert_eq!(refused(&log, "eu", "eu-3", 0), far);
        }
        assert_eq!(refused(&log(), "eu", "eu-1", 4), far);
    }
}
