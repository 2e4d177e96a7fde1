//! A weak handle to a member, for the rest of the process. It does not block shutdown.

use super::recovery::wait_applied;
use super::{COMMIT_TIMEOUT, Inner};
use crate::BoxFuture;
use crate::consensus::Error;
use crate::control::{self, ControlRequest, ControlResponse, NodeStatus};
use crate::coordinator;
use crate::transport::ServerStats;
use coordination::control_log::access::{AuthenticatedCaller, TokenId};
use coordination::control_log::{Command, CommandReply, ControlLog};
use coordination::features::Feature;
use domain::Timestamp;
use std::sync::Weak;
use std::sync::atomic::Ordering;
use tokio::sync::watch;

/// A weak handle for reading the control log and proposing commands.
#[derive(Clone)]
pub struct ControlLogReader(pub(super) Weak<Inner>);

impl ControlLogReader {
    /// Reads the locally applied state. Returns `None` after shutdown or the tenant's removal.
    pub fn read<R>(&self, f: impl FnOnce(&ControlLog) -> R) -> Option<R> {
        let inner = self.0.upgrade()?;
        inner.consensus.with_log(|whole| whole.of_tenant(inner.tenant.as_deref()).map(f))
    }

    /// Like [`Self::read`], but sees every command that was committed before the call. Also returns
    /// `None` if no quorum confirms that in time.
    pub async fn read_committed<R>(&self, f: impl FnOnce(&ControlLog) -> R) -> Option<R> {
        let inner = self.0.upgrade()?;
        let index = inner.committed_index().await?;
        if wait_applied(&inner, index).await { self.read(f) } else { None }
    }

    /// Authenticates a session or API key for this tenant; see [`ControlLog::authenticate_in`].
    /// Returns `None` after shutdown, and `Some(None)` for an invalid token.
    pub fn authenticate(
        &self,
        id: &TokenId,
        now: Timestamp,
    ) -> Option<Option<AuthenticatedCaller>> {
        let inner = self.0.upgrade()?;
        Some(inner.consensus.with_log(|log| log.authenticate_in(inner.tenant.as_deref(), id, now)))
    }

    /// Returns whether every member is known to support `feature`. Other nodes may learn this
    /// slightly earlier, so use it to gate sending, never receiving.
    pub fn supports(&self, feature: Feature) -> bool {
        self.0.upgrade().is_some_and(|inner| inner.supports(feature))
    }

    /// Subscribes to the changes that nodes react to, such as members, owners and models. Flags,
    /// keys and approvals are not signaled.
    pub fn changes(&self) -> Option<watch::Receiver<u64>> {
        Some(self.0.upgrade()?.consensus.watched_changes())
    }

    /// Returns the node's status without the control log's digest.
    pub fn status(&self) -> Option<NodeStatus> {
        Some(self.0.upgrade()?.status(false))
    }

    pub fn placement_status(&self) -> Option<coordinator::PlacementStatus> {
        Some(self.0.upgrade()?.placement_status())
    }

    /// Returns the number of workloads that this node would move if it were the leader.
    pub fn pending_moves(&self) -> usize {
        self.0.upgrade().map_or(0, |inner| inner.pending_moves())
    }

    /// Returns whether this node has caught up with the control log since it started. Each start
    /// adds an entry for the node, so once it has applied that, it has all earlier ones.
    pub fn has_caught_up(&self) -> bool {
        self.0.upgrade().is_some_and(|inner| inner.is_admitted())
    }

    /// Returns whether this node's region is cut off from the quorum and continues on its own.
    pub fn is_detached(&self) -> bool {
        self.0.upgrade().is_some_and(|inner| inner.is_detached())
    }

    pub fn sites(&self) -> Option<coordinator::SitesView> {
        Some(self.0.upgrade()?.sites_view())
    }

    pub(crate) fn dead_peers(&self) -> std::collections::BTreeSet<u64> {
        self.0.upgrade().map(|inner| inner.dead_peers()).unwrap_or_default()
    }

    /// Passes on this node's event rates and capacity, by which the leader places sites.
    pub(crate) fn report_load(&self, load: coordinator::MeasuredLoad) {
        if let Some(inner) = self.0.upgrade() {
            inner.report_load(load);
        }
    }

    /// Says whether this node's analysis hangs, in which case the leader moves its workloads. A
    /// report may be lost, so repeat it.
    pub fn report_hung(&self, is_hung: bool) {
        if let Some(inner) = self.0.upgrade() {
            inner.report_hung(is_hung);
        }
    }

    /// Like [`Self::placement_status`], but through the coordinator's mailbox.
    /// It serves an operator who asks that actor for its state.
    pub async fn query_coordinator(&self) -> Option<coordinator::PlacementStatus> {
        self.0.upgrade()?.query_coordinator().await
    }

    /// Cuts this node off from Raft whenever `is_met` holds, which Raft treats as a partition.
    /// Replaces the previous condition with this name. This is how an operator's suspension of an
    /// actor takes effect on Raft.
    pub fn pause_consensus_while(
        &self,
        name: &'static str,
        is_met: impl Fn() -> bool + Send + 'static,
    ) {
        if let Some(inner) = self.0.upgrade() {
            domain::lock(&inner.links.pauses).insert(name, Box::new(is_met));
        }
    }

    /// Returns the counters of the peer listener.
    pub fn listener_stats(&self) -> Option<ServerStats> {
        Some(self.0.upgrade()?.server.get()?.upgrade()?.stats())
    }

    /// Returns how many audit entries this node failed to commit since its start.
    pub fn failed_audit_entries(&self) -> u64 {
        self.0.upgrade().map_or(0, |inner| inner.failed_audit_entries.load(Ordering::Relaxed))
    }

    /// Returns how many commands the control log refused at a limit since the last call.
    pub fn take_commands_over_limit(&self) -> u64 {
        self.0.upgrade().map_or(0, |inner| inner.over_limit.swap(0, Ordering::Relaxed))
    }

    /// Returns how many connections this node closed at a limit since its start.
    pub fn dropped_connections(&self) -> u64 {
        self.listener_stats().map_or(0, |stats| stats.evicted + stats.over_limit)
    }

    pub fn is_leader(&self) -> bool {
        self.leader_term().is_some()
    }

    /// Returns the term in which this node leads, if any.
    pub fn leader_term(&self) -> Option<u64> {
        self.0.upgrade()?.consensus.leader_term()
    }

    /// Returns the leader's address, if known.
    pub fn leader_address(&self) -> Option<String> {
        let inner = self.0.upgrade()?;
        let status = inner.consensus.status();
        let id = status.leader?;
        inner.address_of(id).or_else(|| status.members.get(&id).cloned())
    }

    /// Like [`Member::propose`](super::Member::propose), but fails after shutdown.
    pub fn propose(&self, command: Command) -> BoxFuture<'_, Result<CommandReply, Error>> {
        Box::pin(async move { self.0.upgrade().ok_or(Error::Stopped)?.command(command).await })
    }

    /// Records a performed or denied change and its outcome in the audit log.
    pub fn audit<'a>(
        &'a self,
        actor: &'a str,
        change: &'a str,
        outcome: &'a str,
    ) -> BoxFuture<'a, ()> {
        Box::pin(async move {
            if let Some(inner) = self.0.upgrade() {
                inner.audit(actor, change, outcome).await;
            }
        })
    }
}

impl Inner {
    /// Returns the leader's applied index, once a quorum has confirmed that it still leads.
    async fn committed_index(&self) -> Option<u64> {
        let leader = match self.consensus.read_linearizable(COMMIT_TIMEOUT, |_| ()).await {
            Ok((applied, ())) => return Some(applied),
            Err(Error::NotLeader { leader, address }) => self.current_address(leader, address?),
            Err(_) => return None,
        };

        // Leaders of all releases answer this request with their index.
        let request = ControlRequest::Flags { linearizable: true };
        match control::call(&self.cluster_transport, &leader, &request, COMMIT_TIMEOUT).await {
            Ok(ControlResponse::Flags { applied, .. }) => Some(applied),
            _ => None,
        }
    }
}
