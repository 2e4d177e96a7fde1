//! Peer authorization: checks a peer's certificate and claimed id against the control log.
//!
//! An id is permanently bound to one name and region, so even a stale log can verify any id that it
//! contains. An unknown id may belong to a recently admitted node. Such a peer may only join and
//! use Raft, through which this node will learn of it.
//!
//! *Barring* denies a name until it is lifted, whereas *revoking* rejects the certificates issued
//! so far.

use super::Inner;
use crate::control::ControlRequest;
use crate::log_throttle::LogThrottle;
use crate::transport::{Caller, Lane, PeerAuthorizer, Principal};
use coordination::control_log::ControlLog;
use std::sync::{Arc, Weak};
use std::time::Duration;

/// Minimum time between log messages about rejections. Peers reconnect every second.
const LOG_INTERVAL: Duration = Duration::from_secs(10);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum PeerKind {
    /// A user or program.
    Operator,
    /// A node that the control log lists under this id.
    Member,
    /// A node that the control log does not list under this id.
    UnknownNode,
}

/// Classifies a peer, or returns the reason for rejecting it.
pub(super) fn classify(log: &ControlLog, caller: &Caller) -> Result<PeerKind, String> {
    let Caller { node: id, identity, .. } = caller;
    let tenant = caller.tenant.as_deref();
    let unknown =
        || format!("tenant {} not found", formatting::visible(tenant.unwrap_or_default()));
    let tenant_log = log.of_tenant(tenant).ok_or_else(unknown)?;
    check_certificate(log, caller)?;

    match &identity.principal {
        Principal::Operator { role, .. }
            if tenant_log.privacy().pseudonymous_roles().contains(role) =>
        {
            Err(format!(
                "role {role} is limited to pseudonyms, which only the console and the API show"
            ))
        }
        Principal::Operator { .. } => Ok(PeerKind::Operator),
        Principal::Node { name, region } => match log.nodes().members().get(id) {
            Some(node) if *node.name == **name && *node.region == **region => Ok(PeerKind::Member),
            Some(node) => Err(format!(
                "{identity} claims node id {id}, which belongs to {} in {}",
                node.name, node.region
            )),
            // Id 0 means that the node has none yet.
            None if *id != 0 && log.nodes().has_left(*id) => Err(format!(
                "{identity} (node {id}) was permanently removed; delete its data directory and \
                 restart it to join as a new node"
            )),
            None => Ok(PeerKind::UnknownNode),
        },
    }
}

/// Rejects a peer whose name is barred or whose certificate is revoked.
fn check_certificate(log: &ControlLog, caller: &Caller) -> Result<(), String> {
    let identity = &caller.identity;
    let is_operator = matches!(identity.principal, Principal::Operator { .. });
    let name = match (&identity.principal, &identity.tenant) {
        // Operators of different tenants may have the same name.
        (Principal::Operator { name, .. }, Some(tenant)) => &format!("{tenant}/{name}"),
        (Principal::Operator { name, .. } | Principal::Node { name, .. }, _) => name,
    };

    let barred = if is_operator { log.barred().operators() } else { log.barred().nodes() };
    if barred.contains(name.as_str()) {
        let flag = if is_operator { " --operator" } else { "" };
        let command = format!("watchfire cluster unbar {name}{flag}");
        return Err(format!(
            "{identity} is on the deny list; to restore access, run `{command}` and issue a new \
             certificate"
        ));
    }

    let is_revoked = if is_operator {
        log.revocations().covers_operator(name, caller.issued)
    } else {
        log.revocations().covers_node(name, caller.issued)
    };
    if is_revoked {
        return Err(format!(
            "this certificate of {identity} is revoked; issue a new one with `{}`",
            identity.issue_command()
        ));
    }
    Ok(())
}

/// Returns whether an unknown node may make this request, which holds for those needed to join.
pub(super) const fn is_join_request(request: &ControlRequest) -> bool {
    matches!(
        request,
        ControlRequest::Status { .. }
            | ControlRequest::Capabilities
            | ControlRequest::ReserveNodeId { .. }
            | ControlRequest::Join { .. }
    )
}

/// A peer authorizer backed by the locally applied control log.
pub(super) struct ControlLogAuthorizer {
    inner: Weak<Inner>,
    throttle: LogThrottle,
}

impl ControlLogAuthorizer {
    pub(super) fn new(inner: &Arc<Inner>) -> Box<Self> {
        Box::new(Self { inner: Arc::downgrade(inner), throttle: LogThrottle::new(LOG_INTERVAL) })
    }
}

impl PeerAuthorizer for ControlLogAuthorizer {
    fn rejection_reason(&self, peer: &Caller) -> Option<String> {
        // A stopped node neither serves nor sends requests.
        let inner = self.inner.upgrade()?;
        let (reason, is_member) = inner.consensus.with_log(|log| {
            let is_member = log.nodes().members().contains_key(&inner.me.id);
            (check_peer(log, &inner.me.name, peer), is_member)
        });

        if let Some(tenant) = &peer.tenant {
            // Nodes start a new tenant at slightly different times, so this is not logged.
            let starting = || format!("tenant {tenant} is still starting on this node; retry");
            return reason.or_else(|| inner.tenant_member(tenant).is_none().then(starting));
        }

        let rejection = reason?;
        // A new node does not know its peers yet, so its rejections are not worth logging.
        if is_member && let Some(suppressed) = self.throttle.due() {
            tracing::warn!(node = inner.me.name, reason = %rejection, suppressed, "rejected peer");
        }
        Some(rejection)
    }
}

/// Returns the reason why node `me` rejects a peer on the peer's lane, if any.
fn check_peer(log: &ControlLog, me: &str, peer: &Caller) -> Option<String> {
    // Raft stays open, so that a barred node can learn that it was unbarred.
    if peer.lane != Lane::Raft && log.barred().nodes().contains(me) {
        return Some(format!("{me} is on the deny list and cannot serve requests"));
    }
    if peer.tenant.is_some() && matches!(peer.lane, Lane::Raft | Lane::Actors) {
        return Some("tenants do not use this lane".into());
    }

    match classify(log, peer) {
        Ok(PeerKind::UnknownNode) if !matches!(peer.lane, Lane::Control | Lane::Raft) => {
            Some(format!("{} is not registered as node {}", peer.identity, peer.node))
        }
        Ok(_) => None,
        Err(reason) => Some(reason),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::transport::Identity;
    use coordination::control_log::{Client, Command, CommandRequest};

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
        let all = [region, join(1, "eu-1"), join(2, "eu-2"), Command::RemoveNode { node: 2 }];
        for (sequence, command) in (1..).zip(all) {
            let reply = log
                .apply(sequence, &CommandRequest { client: Client::default(), sequence, command });
            assert_eq!(reply.rejection(), None);
        }
        log
    }

    /// Returns the lanes on which a node is rejected.
    fn rejected_lanes(log: &ControlLog, region: &str, name: &str, node: u64) -> Vec<Lane> {
        let identity = Identity::node("acme", region, name).unwrap();
        let caller = |lane| Caller {
            identity: identity.clone(),
            issued: Default::default(),
            node,
            lane,
            tenant: None,
        };
        LANES.into_iter().filter(|lane| check_peer(log, "me", &caller(*lane)).is_some()).collect()
    }

    #[test]
    fn id_is_accepted_only_from_its_owner() {
        let log = log();
        assert_eq!(rejected_lanes(&log, "eu", "eu-1", 1), []);
        assert_eq!(rejected_lanes(&log, "eu", "eu-9", 1), LANES);
        assert_eq!(rejected_lanes(&log, "us", "eu-1", 1), LANES);
        // A removed id is rejected regardless of the name.
        assert_eq!(rejected_lanes(&log, "eu", "eu-2", 2), LANES);
    }

    #[test]
    fn unknown_node_may_use_only_control_and_raft_lanes() {
        // A new node's log is empty. A stale log may lack a node or know its name under an earlier
        // id.
        let restricted = [Lane::Gossip, Lane::Data, Lane::Bulk];
        for log in [ControlLog::default(), log()] {
            assert_eq!(rejected_lanes(&log, "eu", "eu-3", 3), restricted);
            assert_eq!(rejected_lanes(&log, "eu", "eu-3", 0), restricted);
        }
        assert_eq!(rejected_lanes(&log(), "eu", "eu-1", 4), restricted);
    }
}
