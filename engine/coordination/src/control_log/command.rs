//! Control log commands. Variants of [`Command`] are encoded by position, so new ones go at the
//! end. `description.rs` declares their properties, such as which releases understand each one.

use super::GcFloor;
use super::access::{AccessToken, TokenId};
use super::audit::AuditEntry;
use super::second_factors::SecondFactorChange;
use super::sites::SiteSettings;
use super::tenants::{NestedCommand, TenantSettings};
use crate::control_log::features::FeatureLevel;
use crate::roles::Role;
use domain::codec::Retired;
use domain::exception::{Exception, ExceptionId};
use domain::{Text, Timestamp};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The BLAKE3 hash of content that is stored elsewhere.
pub type Hash = [u8; 32];

/// A control log client. Replies are cached per client, so a retry is applied only once.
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
    /// No release has proposed it.
    Retired1(Retired),
    /// Adds a node to an existing region, or updates it after a restart. A new node needs a unique
    /// name and an id that was never used.
    JoinNode { node: u64, name: Text, region: Text, address: Text, incarnation: u64 },
    /// Allows a joined node to own workloads.
    AdmitNode { node: u64 },
    /// Removes a node permanently. It must not own any workloads.
    RemoveNode { node: u64 },
    /// Creates a workload from one or more shards that no other workload contains.
    DefineWorkload { workload: u32, shards: BTreeSet<u32>, home: Text, failover: Text },
    /// Changes a workload's regions. The owner remains until the next assignment.
    PlaceWorkload { workload: u32, home: Text, failover: Text },
    /// Assigns a workload, under a new epoch, to an admitted node in one of its regions or to none.
    AssignWorkload { workload: u32, owner: Option<u64>, expected_epoch: u64 },
    /// Removes an unowned workload.
    RemoveWorkload { workload: u32, expected_epoch: u64 },
    /// Registers a bundle with its training and evaluation results, and assigns it a version.
    RegisterBundle { hash: Hash, evidence: Text },
    /// Starts scoring with a bundle alongside the active one, without affecting results.
    ShadowBundle { version: u64, evidence: Text },
    /// Records that a node has fetched, verified and tested a bundle, with the self-test result.
    MarkBundleReady { version: u64, node: u64, evidence: Text },
    /// Puts a shadow bundle into use in one region, in which at least one node must be ready.
    CanaryBundle { version: u64, region: Text, evidence: Text },
    /// Activates a canary bundle in all regions under a new epoch. The expected epoch is that of
    /// the last activation, or 0 before the first.
    ActivateBundle { version: u64, expected_epoch: u64, evidence: Text },
    /// Rolls a bundle back. An active bundle is replaced, under a new epoch, by the previously
    /// active one, if any. A shadow or canary bundle is just withdrawn.
    RollbackBundle { version: u64, expected_epoch: u64, evidence: Text },
    /// Removes a bundle that is neither in use nor a rollback target.
    RetireBundle { version: u64 },
    /// Publishes a playbook version, which must exceed all earlier ones.
    PublishPlaybook { name: Text, version: u64, hash: Hash },
    /// Selects the published version of a playbook that runs.
    ActivatePlaybook { name: Text, version: u64 },
    /// Removes a playbook.
    WithdrawPlaybook { name: Text },
    /// Sets a flag, or clears it with `None`.
    SetFlag { name: Text, value: Option<Text> },
    /// No release has proposed it.
    Retired2(Retired),
    /// No release has proposed it.
    Retired3(Retired),
    /// No release has proposed it.
    Retired4(Retired),
    /// No release has proposed it.
    Retired5(Retired),
    /// No release has proposed it.
    Retired6(Retired),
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
    /// Bars the name of an operator or a node, which need not be a member: its certificates are
    /// rejected, and no node may join under it.
    BarName { name: Text, operator: bool },
    /// Lifts a bar.
    UnbarName { name: Text, operator: bool },
    /// Raises the garbage collection floor for closed findings above the current one.
    RaiseGcFloor { expected: Option<Timestamp>, floor: GcFloor },
    /// Adds an exception that suppresses verdicts, replacing any with the same id.
    AddException(Box<Exception>),
    /// Removes an exception.
    RemoveException(ExceptionId),
    /// Creates a user, or updates their role and whether sign-in is blocked.
    PutUser { name: Text, role: Role, locked: bool, now: Timestamp },
    /// Removes a user with their links and sessions.
    RemoveUser(Text),
    /// Sets a user's password hash and revokes their sessions except `keep`.
    SetPassword { name: Text, hash: Text, keep: Option<TokenId> },
    /// Adds a sign-in link, session or API key.
    AddToken { id: TokenId, pass: Box<AccessToken> },
    /// Revokes a sign-in link, session or API key.
    RevokeToken(TokenId),
    /// Redeems a sign-in link for a session that expires at `until`.
    RedeemSignInLink { link: TokenId, session: TokenId, now: Timestamp, until: Timestamp },
    /// Appends an audit entry.
    AppendAuditEntry(Box<AuditEntry>),
    /// Writes a cluster-wide document, or removes it if `hash` is `None`. The expected version is
    /// `None` for a new document.
    PutDocument { name: Text, expected: Option<u64>, hash: Option<Hash>, by: Text },
    /// Creates or updates a user with a region scope.
    PutScopedUser {
        name: Text,
        role: Role,
        /// The regions in which the user may make changes. Empty means all.
        regions: BTreeSet<Text>,
        /// Whether sign-in is blocked. `None` keeps the current value.
        locked: Option<bool>,
        now: Timestamp,
    },
    /// Adds a sign-in link or API key whose holder may make changes only in `regions`.
    AddScopedToken { id: TokenId, pass: Box<AccessToken>, regions: BTreeSet<Text> },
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
    RaiseFeatureLevel(FeatureLevel),
    /// Creates a site and its workload. With a `parent`, the site is a division of that site.
    AddSite { name: Text, home: Text, parent: Option<Text>, settings: SiteSettings },
    /// Replaces the settings of a site.
    UpdateSite { name: Text, settings: SiteSettings },
    /// Removes a site and its workload.
    RemoveSite { name: Text },
    /// Assigns all logs that are sent with an API key to a site.
    BindApiKey { key: TokenId, site: Text },
    /// Changes the erasures, the legal holds or the roles that see pseudonyms.
    ChangePrivacy(Box<super::privacy::PrivacyChange>),
    /// Adds a tenant, or replaces its settings.
    PutTenant { name: Text, settings: Box<TenantSettings> },
    /// Removes a tenant. The nodes then delete its data.
    RemoveTenant { name: Text },
    /// Applies a command to a tenant's own log; see [`Self::in_tenant`].
    InTenant { tenant: Text, command: NestedCommand },
    /// Like `BarName` or `UnbarName`, but the certificates from before the bar stay revoked. Nodes
    /// propose it in place of those two.
    SetBarred { name: Text, operator: bool, is_barred: bool, now: Timestamp },
    /// Revokes the token `old` and adds another, or does neither. Without `old`, nothing changes.
    ReplaceToken { old: TokenId, id: TokenId, pass: Box<AccessToken> },
    /// Sets or clears the search with which a user's list of incidents starts.
    SetDefaultFilter { user: Text, filter: Option<Text> },
    /// Adds, uses or removes a second factor, or sets whether one is required.
    ChangeSecondFactor(SecondFactorChange),
}
