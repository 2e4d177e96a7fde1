//! Control log commands. Variants of [`Command`] are encoded by position, so new ones go at the
//! end. [`Command::feature`] declares which releases understand each one.

use super::GcFloor;
use super::access::{AccessToken, TokenId};
use super::approvals::ApprovalId;
use super::audit::AuditEntry;
use crate::control_log::features::FeatureLevel;
use crate::roles::Role;
use domain::exception::{Exception, ExceptionId};
use domain::{Text, Timestamp};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The BLAKE3 hash of content that is stored elsewhere.
pub type Hash = [u8; 32];

/// The identity of a control log client. Replies are cached per client, so a retry is applied only
/// once.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub struct Client {
    /// An applied index that the client had seen when it started. After an eviction, unknown
    /// clients that are at least as old are rejected, so an evicted client is never mistaken for a
    /// new one.
    pub opened: u64,
    /// A random value that distinguishes clients opened at the same index.
    pub nonce: u64,
}

/// A command with its idempotency key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CommandRequest {
    pub client: Client,
    /// Increases with each new command of the client. A retry reuses it.
    pub sequence: u64,
    pub command: Command,
}

/// A control log command.
///
/// Fields named `expected*` make a command a compare-and-swap: it is rejected if the state differs.
/// `now` is the proposing node's time, and `evidence` is size-limited text for operators.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Command {
    /// Adds a region.
    AddRegion { region: Text },
    /// Removes a region that has no nodes or workloads.
    RemoveRegion { region: Text },
    /// Adds a node, or updates it after a restart. A new node needs a unique name and an id that
    /// was never used.
    JoinNode {
        node: u64,
        name: Text,
        /// Must already exist.
        region: Text,
        /// The listen address.
        address: Text,
        /// Increases each time the node opens its state.
        incarnation: u64,
    },
    /// Allows a joined node to own workloads.
    AdmitNode { node: u64 },
    /// Removes a node permanently. It must not own any workloads.
    LeaveNode { node: u64 },
    /// Creates a workload from shards that no other workload contains.
    DefineWorkload {
        workload: u32,
        /// Must not be empty.
        shards: BTreeSet<u32>,
        home: Text,
        failover: Text,
    },
    /// Changes a workload's regions. The owner remains until the next assignment.
    PlaceWorkload { workload: u32, home: Text, failover: Text },
    /// Assigns a workload, under a new epoch, to an admitted node in one of its regions.
    AssignWorkload {
        workload: u32,
        /// `None` leaves the workload unowned.
        owner: Option<u64>,
        expected_epoch: u64,
    },
    /// Removes an unowned workload.
    RemoveWorkload { workload: u32, expected_epoch: u64 },
    /// Registers a bundle and assigns it a version.
    RegisterBundle {
        /// The content hash.
        hash: Hash,
        /// Training details and evaluation results.
        evidence: Text,
    },
    /// Starts scoring with a bundle alongside the active one, without affecting results.
    ShadowBundle { version: u64, evidence: Text },
    /// Records that a node has fetched, verified and tested a bundle.
    ReadyBundle {
        version: u64,
        node: u64,
        /// The self-test result.
        evidence: Text,
    },
    /// Puts a bundle into use in one region, in which at least one node must be ready.
    CanaryBundle {
        version: u64,
        region: Text,
        /// Results from the shadow stage.
        evidence: Text,
    },
    /// Activates a bundle in all regions under a new epoch.
    ActivateBundle {
        /// Must be in the canary stage.
        version: u64,
        /// The epoch of the last activation, or 0 before the first.
        expected_epoch: u64,
        /// Results from the canary region.
        evidence: Text,
    },
    /// Rolls a bundle back. An active bundle is replaced, under a new epoch, by the previously
    /// active one, if any. A shadow or canary bundle is just withdrawn.
    RollbackBundle {
        version: u64,
        /// The epoch of the last activation.
        expected_epoch: u64,
        /// The reason for the rollback.
        evidence: Text,
    },
    /// Removes a bundle that is neither in use nor a rollback target.
    RetireBundle { version: u64 },
    /// Publishes a playbook version.
    PublishPlaybook {
        name: Text,
        /// Must exceed all earlier versions.
        version: u64,
        /// The content hash.
        hash: Hash,
    },
    /// Selects the published version of a playbook that runs.
    ActivatePlaybook { name: Text, version: u64 },
    /// Removes a playbook.
    WithdrawPlaybook { name: Text },
    /// Sets or clears a flag.
    SetFlag {
        name: Text,
        /// `None` clears the flag.
        value: Option<Text>,
    },
    /// Stores a key wrapped for one node, replacing any earlier one.
    WrapKey {
        key: Text,
        node: u64,
        /// Only that node can unwrap it.
        wrapped: Vec<u8>,
    },
    /// Removes a key for all nodes.
    DropKey { key: Text },
    /// Opens an approval request.
    RequestApproval {
        id: ApprovalId,
        /// A description of the action to approve.
        subject: Text,
        /// The requester may not approve.
        requester: Text,
        /// Number of approvers required.
        quorum: u8,
        expires: Timestamp,
        now: Timestamp,
    },
    /// Records a user's decision on an approval.
    Decide {
        id: ApprovalId,
        person: Text,
        /// A single `false` denies the request.
        approve: bool,
        now: Timestamp,
    },
    /// Marks an approval as expired if its deadline has passed.
    ExpireApproval { id: ApprovalId, now: Timestamp },
    /// Changes a workload's regions if its regions and epoch are as expected. The owner remains
    /// until the next assignment.
    RehomeWorkload {
        workload: u32,
        home: Text,
        failover: Text,
        expected_home: Text,
        expected_failover: Text,
        expected_epoch: u64,
    },
    /// Bars a name: its certificates are rejected, and no node may join under it.
    Bar {
        /// An operator name or a node name. The node need not be a member.
        name: Text,
        /// Whether `name` is an operator name.
        operator: bool,
    },
    /// Lifts a bar.
    Unbar { name: Text, operator: bool },
    /// Raises the garbage collection floor for closed findings ([`GcFloor`]).
    RaiseFloor {
        /// The current floor.
        expected: Option<Timestamp>,
        /// Must be higher than the current floor.
        floor: GcFloor,
    },
    /// Adds an exception that suppresses verdicts, replacing any with the same id.
    AddException(Box<Exception>),
    /// Removes an exception.
    RemoveException(ExceptionId),
    /// Creates a user, or updates their role and lock.
    PutPerson {
        name: Text,
        role: Role,
        /// Whether sign-in is blocked.
        locked: bool,
        now: Timestamp,
    },
    /// Removes a user with their links and sessions.
    RemovePerson(Text),
    /// Sets a user's password and revokes their sessions.
    SetPassword {
        name: Text,
        /// The password hash with its parameters.
        hash: Text,
        /// A session that is not revoked.
        keep: Option<TokenId>,
    },
    /// Adds a sign-in link, session or API key.
    AddPass { id: TokenId, pass: Box<AccessToken> },
    /// Revokes a sign-in link, session or API key.
    EndPass(TokenId),
    /// Redeems a sign-in link for a session.
    UseLink {
        link: TokenId,
        session: TokenId,
        now: Timestamp,
        /// The session's expiry.
        until: Timestamp,
    },
    /// Appends an audit entry.
    Note(Box<AuditEntry>),
    /// Creates, updates or removes a cluster-wide document.
    PutDocument {
        name: Text,
        /// The current version, or `None` for a new document.
        expected: Option<u64>,
        /// The content hash, or `None` to remove the document.
        hash: Option<Hash>,
        /// The author of the change.
        by: Text,
    },
    /// Creates or updates a user with a region scope.
    PutPersonIn {
        name: Text,
        role: Role,
        /// The regions in which the user may make changes. Empty means all.
        regions: BTreeSet<Text>,
        /// Whether sign-in is blocked. `None` keeps the current value.
        locked: Option<bool>,
        now: Timestamp,
    },
    /// Adds a sign-in link or API key with a region scope.
    AddPassIn {
        id: TokenId,
        pass: Box<AccessToken>,
        /// The regions in which the holder may make changes.
        regions: BTreeSet<Text>,
    },
    /// Starts a playbook run or records its progress.
    PutRun {
        id: Text,
        /// The current version, or `None` for a new run.
        expected: Option<u64>,
        state: Vec<u8>,
        /// Set once the run has ended. An empty outcome is not stored.
        outcome: Option<Text>,
        /// The time at which the run's effects expire. It sets the eviction order of ended runs.
        lasts: Timestamp,
    },
    /// Records that every member supports this feature level. Only the leader proposes it.
    RaiseLevel(FeatureLevel),
}

impl Command {
    /// Returns whether the command should wake watchers, as changes to members, owners, active
    /// models and playbooks do. Flags, keys, approvals, runs, exceptions, users and the audit log
    /// are read on demand instead: they can change thousands of times per second, and each wake-up
    /// makes every node recheck everything it watches.
    pub const fn is_watched(&self) -> bool {
        !matches!(
            self,
            Self::SetFlag { .. }
                | Self::WrapKey { .. }
                | Self::DropKey { .. }
                | Self::RequestApproval { .. }
                | Self::Decide { .. }
                | Self::ExpireApproval { .. }
                | Self::AddException(_)
                | Self::RemoveException(_)
                | Self::PutPerson { .. }
                | Self::RemovePerson(_)
                | Self::SetPassword { .. }
                | Self::AddPass { .. }
                | Self::EndPass(_)
                | Self::UseLink { .. }
                | Self::Note(_)
                | Self::PutPersonIn { .. }
                | Self::AddPassIn { .. }
                | Self::PutRun { .. }
        )
    }
}
