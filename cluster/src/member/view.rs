//! A node's part as the rest of its process sees it, which does not keep it from ending.

use super::Inner;
use crate::BoxFuture;
use crate::consensus::Error;
use crate::control::NodeStatus;
use crate::coordinator;
use regions::control_log::{Command, ControlLog, Reply};
use regions::features::Feature;
use std::sync::Weak;
use std::sync::atomic::Ordering;
use tokio::sync::watch;

/// What is applied at a node, for as long as it is there.
#[derive(Clone)]
pub struct View(pub(super) Weak<Inner>);

impl View {
    /// Reads it; nothing once the node has ended.
    pub fn read<R>(&self, look: impl FnOnce(&ControlLog) -> R) -> Option<R> {
        Some(self.0.upgrade()?.consensus.read(look).1)
    }

    /// Returns whether every member is known to support `feature`. Other nodes may learn it a
    /// moment earlier, so use it to choose what to send, never what to accept.
    pub fn supports(&self, feature: Feature) -> bool {
        self.0.upgrade().is_some_and(|inner| inner.supports(feature))
    }

    /// Tells of each change that nodes act on by themselves, as on members, owners and models;
    /// not of flags, keys and approvals.
    pub fn changes(&self) -> Option<watch::Receiver<u64>> {
        Some(self.0.upgrade()?.consensus.followed())
    }

    /// How the node is, without the digest of its control log.
    pub fn status(&self) -> Option<NodeStatus> {
        Some(self.0.upgrade()?.status(false))
    }

    /// Regions, workloads and leases, as the node sees them.
    pub fn regions(&self) -> Option<coordinator::View> {
        Some(self.0.upgrade()?.regions())
    }

    /// Returns how many audit entries this node failed to commit since its start.
    pub fn failed_audit_entries(&self) -> u64 {
        self.0.upgrade().map_or(0, |inner| inner.failed_notes.load(Ordering::Relaxed))
    }

    /// Returns how many commands the control log refused at a limit since the last call.
    pub fn take_commands_over_limit(&self) -> u64 {
        self.0.upgrade().map_or(0, |inner| inner.over_limit.swap(0, Ordering::Relaxed))
    }

    /// Returns how many connections this node closed at a limit since its start.
    pub fn dropped_connections(&self) -> u64 {
        let gate = self.0.upgrade().and_then(|inner| inner.gate.get()?.upgrade());
        gate.map(|gate| gate.counts()).map_or(0, |counts| counts.pushed_out + counts.no_room)
    }

    /// Whether this node leads.
    pub fn leads(&self) -> bool {
        self.leads_in().is_some()
    }

    /// The term in which this node leads, if it does.
    pub fn leads_in(&self) -> Option<u64> {
        self.0.upgrade()?.consensus.leads_in()
    }

    /// Where the leader listens, if one is known.
    pub fn leader(&self) -> Option<String> {
        let inner = self.0.upgrade()?;
        let status = inner.consensus.status();
        let id = status.leader?;
        let known = |log: &ControlLog| Some(log.nodes().present().get(&id)?.address.to_string());
        inner.consensus.read(known).1.or_else(|| status.members.get(&id).cloned())
    }

    /// Proposes a command, wherever the leader is, and gives its reply.
    ///
    /// # Errors
    /// As [`Member::propose`](super::Member::propose); [`Error::Stopped`] once the node has ended.
    pub fn propose(&self, command: Command) -> BoxFuture<'_, Result<Reply, Error>> {
        Box::pin(async move {
            match self.0.upgrade() {
                Some(inner) => inner.command(command).await,
                None => Err(Error::Stopped),
            }
        })
    }

    /// Notes what somebody changed, or was not let, with what became of it.
    pub fn note<'a>(
        &'a self,
        who: &'a str,
        change: &'a str,
        outcome: &'a str,
    ) -> BoxFuture<'a, ()> {
        Box::pin(async move {
            if let Some(inner) = self.0.upgrade() {
                inner.note(who, change, outcome).await;
            }
        })
    }
}
