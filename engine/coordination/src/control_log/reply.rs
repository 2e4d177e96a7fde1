//! The control log's replies to commands.

use super::bundles::BundleStage;
use super::command::Client;
use domain::Text;
use domain::codec::Retired;
use serde::{Deserialize, Serialize};

/// The reply to a request, identical on every node. A retry gets the original reply.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum CommandReply {
    /// The command was applied.
    Done,
    /// The state already matched the command.
    Unchanged,
    /// The command was applied under this epoch, which external effects carry as a fencing token.
    Epoch(u64),
    /// The version assigned to a bundle, document or run.
    Version(u64),
    Retired1(Retired),
    /// The command was rejected and changed nothing.
    Rejected(Rejection),
}

impl CommandReply {
    pub(super) const fn done_if(changed: bool) -> Self {
        if changed { Self::Done } else { Self::Unchanged }
    }

    pub const fn rejection(&self) -> Option<&Rejection> {
        if let Self::Rejected(rejection) = self { Some(rejection) } else { None }
    }
}

/// The kind of object that a rejection refers to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ObjectKind {
    Region,
    Node,
    Address,
    Workload,
    Shard,
    Bundle,
    Evidence,
    Playbook,
    PlaybookVersion,
    Flag,
    Key,
    Retired1(Retired),
    User,
    Retired2(Retired),
    Retired3(Retired),
    Exception,
    /// A sign-in link, session or API key.
    Token,
    Password,
    AuditEntry,
    Document,
    Run,
    Site,
    Erasure,
    Hold,
    Tenant,
    DefaultFilter,
    SecondFactor,
}

impl std::fmt::Display for ObjectKind {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            Self::Region => "region",
            Self::Node => "node",
            Self::Address => "address",
            Self::Workload => "workload",
            Self::Shard => "shard",
            Self::Bundle => "bundle",
            Self::Evidence => "evidence",
            Self::Playbook => "playbook",
            Self::PlaybookVersion => "playbook version",
            Self::Flag => "flag",
            Self::Key => "key",
            Self::User => "user",
            Self::Exception => "exception",
            Self::Token => "sign-in link, session or API key",
            Self::Password => "password",
            Self::AuditEntry => "audit entry",
            Self::Document => "document",
            Self::Run => "run",
            Self::Site => "site",
            Self::Erasure => "erasure",
            Self::Hold => "legal hold",
            Self::Tenant => "tenant",
            Self::DefaultFilter => "default filter",
            Self::SecondFactor => "second factor",
            Self::Retired1(never) | Self::Retired2(never) | Self::Retired3(never) => {
                match *never {}
            }
        })
    }
}

/// The reason why a command was rejected. A rejected command changes nothing.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum Rejection {
    #[error("{kind} {name} not found")]
    NotFound { kind: ObjectKind, name: Text },
    #[error("{kind} {name} already exists with different content")]
    Exists { kind: ObjectKind, name: Text },
    #[error("{0} must not be empty")]
    Empty(ObjectKind),
    /// A text's length in bytes, or a number, exceeds its limit.
    #[error(
        "{kind} is too large: {found}{unit} exceeds the limit of {limit}{unit}",
        unit = size_unit(*.kind)
    )]
    TooLarge { kind: ObjectKind, found: u64, limit: u64 },
    #[error("limit of {limit} reached: {what}", what = describe_full(*.kind, *.limit))]
    Full { kind: ObjectKind, limit: u64 },
    #[error("another change came first (stale epoch: expected {expected}, found {current}); retry")]
    StaleEpoch { expected: u64, current: u64 },
    #[error("the node's start number (incarnation) {given} is not newer than the recorded {known}")]
    StaleIncarnation { given: u64, known: u64 },
    /// The id belongs to a departed node. A returning node needs a new id.
    #[error("node id {0} belongs to a removed node and cannot be reused")]
    NodeLeft(u64),
    #[error("node {0} is not admitted to the cluster yet, so it cannot own workloads")]
    NotAdmitted(u64),
    #[error("{kind} {name} is in use by {user_kind} {user}")]
    InUse { kind: ObjectKind, name: Text, user_kind: ObjectKind, user: Text },
    #[error("node {0} is not in the workload's home or failover region")]
    OutsideRegions(u64),
    #[error("shard {shard} belongs to workload {workload}")]
    ShardTaken { shard: u32, workload: u32 },
    #[error("operation not allowed while bundle {version} is in stage `{}`", stage.name())]
    WrongStage { version: u64, stage: BundleStage },
    #[error("bundle {0} is already in the canary stage; activate it or roll it back first")]
    CanaryBusy(u64),
    #[error("no node in region {region} has loaded bundle {version}")]
    NotReady { version: u64, region: Text },
    #[error("playbook version {given} must be greater than the newest version, {newest}")]
    OldVersion { given: u64, newest: u64 },
    #[error("{0:?}")]
    Retired1(Retired),
    #[error("{0:?}")]
    Retired2(Retired),
    #[error("the expiry time must be in the future")]
    AlreadyExpired,
    /// The cached reply is evicted. An earlier attempt may have been applied, but not this one.
    #[error("request {sequence} was retried too late; check whether the first attempt took effect")]
    ReplyEvicted { sequence: u64 },
    /// The client is unknown and no newer than an evicted client.
    #[error("the control log session has expired; run the command again")]
    ClientEvicted(Client),
    #[error("this command's session is newer than the cluster's state; run the command again")]
    FutureClient(Client),
    /// A concurrent change moved the workload. Reread the state and retry.
    #[error("another change moved the workload (home region {home}, failover {failover}); retry")]
    WorkloadMoved { home: Text, failover: Text },
    #[error("{0} is on the deny list; run `watchfire cluster unbar {0}` to restore access")]
    Barred(Text),
    #[error("{kind} {name} is managed by the cluster and cannot be set manually")]
    ManagedByCluster { kind: ObjectKind, name: Text },
    #[error("{kind} {name} was modified concurrently; retry")]
    ConcurrentChange { kind: ObjectKind, name: Text },
    #[error(transparent)]
    Exception(domain::exception::Error),
    #[error("the sign-in link has expired or was already used; request a new one")]
    LinkUsed,
    /// Some members lack a feature that the command needs, so it was never proposed. This
    /// variant is neither stored nor sent.
    #[error("{0}")]
    Unsupported(Text),
    #[error("{0}")]
    InvalidSite(Text),
    #[error(
        "subject {0} is under a legal hold, which takes precedence; see `watchfire privacy list`"
    )]
    UnderLegalHold(Text),
    #[error(
        "role {0} cannot be limited to pseudonyms; only viewer, auditor, analyst and responder can"
    )]
    NotLimitable(crate::roles::Role),
    #[error("{0}")]
    InvalidTenant(Text),
    #[error("this code has already been used; wait for the next one")]
    CodeUsed,
}

/// Returns the unit of a size limit. Shards are plain numbers. `Region` has no unit
/// either, because it is used both for a name that is too long and for too many regions in a scope.
const fn size_unit(kind: ObjectKind) -> &'static str {
    use ObjectKind::{Region, Shard};
    if matches!(kind, Region | Shard) { "" } else { " bytes" }
}

/// Describes a full collection, with advice. Sign-in links and API keys share one kind, so only
/// their limits tell them apart. A new kind would change the replies, which are replicated state.
fn describe_full(kind: ObjectKind, limit: u64) -> String {
    match kind {
        ObjectKind::Token if limit == super::limits::MAX_API_KEYS as u64 => {
            "API keys. Revoke unused ones with `watchfire access revoke`; many shippers can share \
             one key"
        }
        ObjectKind::Token => "unused sign-in links. Revoke some with `watchfire access revoke`",
        ObjectKind::Run => {
            "unfinished playbook runs. Approve or stop some; see `watchfire respond list`"
        }
        _ => return format!("cannot add another {kind}"),
    }
    .to_owned()
}

pub(super) type ApplyResult = Result<CommandReply, Rejection>;

pub(super) fn check_name(kind: ObjectKind, name: &str) -> Result<(), Rejection> {
    if name.is_empty() {
        return Err(Rejection::Empty(kind));
    }
    check_size(kind, name.len(), super::limits::MAX_NAME_BYTES)
}

pub(super) fn check_size(kind: ObjectKind, found: usize, limit: usize) -> Result<(), Rejection> {
    if found > limit {
        Err(Rejection::TooLarge { kind, found: found as u64, limit: limit as u64 })
    } else {
        Ok(())
    }
}

/// Rejects an insertion into a collection that is already at `limit`.
pub(super) fn check_capacity(kind: ObjectKind, len: usize, limit: usize) -> Result<(), Rejection> {
    if len >= limit { Err(Rejection::Full { kind, limit: limit as u64 }) } else { Ok(()) }
}

pub(super) fn unknown(kind: ObjectKind, name: impl ToString) -> Rejection {
    Rejection::NotFound { kind, name: truncate_name(name) }
}

/// Rejects the removal of an object on which another one, the `user`, depends.
pub(super) fn in_use(
    kind: ObjectKind,
    name: impl ToString,
    user_kind: ObjectKind,
    user: impl ToString,
) -> Rejection {
    Rejection::InUse {
        kind,
        name: name.to_string().into(),
        user_kind,
        user: user.to_string().into(),
    }
}

/// Truncates a name to the name limit, because rejections are cached in the replicated state.
pub(super) fn truncate_name(name: impl ToString) -> Text {
    let name = name.to_string();
    Text::from(&name[..name.floor_char_boundary(super::limits::MAX_NAME_BYTES)])
}
