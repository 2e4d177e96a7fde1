//! Control log limits. Together they keep the state under 47 MiB of the codec's 64 MiB, so a
//! snapshot always fits. Each tenant has these limits, and a frame of its own in the snapshot.

/// Number of shards, fixed for the cluster's lifetime. An entity's shard is its hash modulo this
/// number. It gives each node of the largest cluster one shard. With a million entities, a shard
/// holds about 4,000, or one megabyte of state, which moves quickly.
pub const SHARDS: u32 = 256;

/// Number of workloads. Up to about twenty nodes, each gets several, so load moves in steps of a
/// few percent. All of a node's lease renewals still fit in one small message.
pub const WORKLOADS: u32 = 64;

/// Maximum length of a node, region, flag, playbook, key or approver name. Host names are shorter.
pub const MAX_NAME_BYTES: usize = 64;

/// Maximum length of a node address: a 253-byte host name and a port.
pub const MAX_ADDRESS_BYTES: usize = 260;

/// Maximum size of one rollout step's evidence: a few metrics as JSON, or a reason. Full reports
/// are stored elsewhere.
pub const MAX_EVIDENCE_BYTES: usize = 512;

/// Datacenters are few, and a plan that spans more regions would be unreadable.
pub const MAX_REGIONS: usize = 64;

/// Maximum number of members in all regions. The transport holds one connection per pair.
pub const MAX_NODES: usize = 256;

/// Departed ids retained to prevent reuse. Any lower non-member id also counts as departed.
pub const MAX_DEPARTED_NODES: usize = 4_096;

/// Maximum number of barred node names, and separately of operator names. It allows one per day for
/// almost three years, while certificates expire after 90 days.
pub const MAX_BARRED_NAMES: usize = 1_024;

/// Maximum number of names that were ever barred.
pub const MAX_REVOKED_NAMES: usize = 16_384;

/// Allows several workloads per node, so that load can move in small parts.
pub const MAX_WORKLOADS: usize = 1_024;

/// Exclusive bound on shard numbers. Those from `SHARDS` on are for the workloads of sites.
pub const MAX_SHARDS: u32 = 4_096;

/// Bundles in any stage: one per day for a month. At the limit, one must be retired first.
pub const MAX_BUNDLES: usize = 32;

/// Maximum number of successive rollbacks.
pub const MAX_ROLLBACK_DEPTH: usize = 8;

pub const MAX_PLAYBOOKS: usize = 1_024;

/// Versions retained per playbook. The oldest inactive one is evicted.
pub const MAX_PLAYBOOK_VERSIONS: usize = 16;

pub const MAX_FLAGS: usize = 1_024;

/// Maximum size of a flag value: a number, a name or a short list.
pub const MAX_FLAG_BYTES: usize = 1_024;

/// Each exception has up to 4 KiB of text. More than this many could not be reviewed.
pub const MAX_EXCEPTIONS: usize = 1_024;

/// Sites typically have a few dozen rule files and indicator lists.
pub const MAX_DOCUMENTS: usize = 256;

/// A document name consists of a kind and a name.
pub const MAX_DOCUMENT_NAME_BYTES: usize = 2 * MAX_NAME_BYTES;

/// Maximum number of playbook runs, not counting ended ones whose actions are still in effect.
pub const MAX_RUNS: usize = 256;

/// Maximum number of runs, including the ended ones whose actions are still in effect.
pub const MAX_STORED_RUNS: usize = 1_024;

/// Maximum size of the ended runs that are in effect, beyond which no run starts.
pub const MAX_BYTES_IN_EFFECT: usize = 4 << 20;

/// Maximum size of a run's packed state: a few dozen steps with their results.
pub const MAX_RUN_BYTES: usize = 16 * 1_024;

/// Run outcomes retained for playbook selection: ten per day for a year.
pub const MAX_OUTCOMES: usize = 4_096;

/// An outcome records the playbook, the context, the time and the result.
pub const MAX_OUTCOME_BYTES: usize = 256;

/// Maximum size of the reason for a legal hold.
pub const MAX_HOLD_REASON_BYTES: usize = 512;

/// Maximum number of clients with cached replies; the longest idle one is evicted. Each node and
/// each of its operator sessions is a client.
pub const MAX_CLIENTS: usize = 512;

/// Replies cached per client. A client must not have more requests in flight, or a retry may find
/// its reply evicted and be rejected.
pub const MAX_REPLIES_PER_CLIENT: usize = 128;

/// Enough for all analysts and operators of a large company.
pub const MAX_USERS: usize = 2_048;

/// The limit below feature level 3, which decides how a stored log is replayed.
pub const LEGACY_MAX_USERS: usize = 256;

/// Maximum size of a user's default filter: a search with a dozen terms.
pub const MAX_DEFAULT_FILTER_BYTES: usize = 256;

/// The recovery codes of a second factor.
pub const MAX_RECOVERY_CODES: usize = 10;

/// Maximum sessions per user, for browsers on several machines. The oldest is evicted.
pub const MAX_SESSIONS_PER_USER: usize = 8;

/// Maximum number of unused sign-in links: one day's invitations.
pub const MAX_SIGN_IN_LINKS: usize = 256;

pub const MAX_API_KEYS: usize = 512;

/// Maximum number of regions in a scope. A user that needs more should be unscoped.
pub const MAX_SCOPE_REGIONS: usize = 8;

/// Maximum size of a password hash, including its salt and parameters.
pub const MAX_PASSWORD_HASH_BYTES: usize = 128;

/// Audit entries held in the state, which is checkpointed whole every few seconds while it changes.
/// A node that misses more has a gap in its audit file; the other nodes have those entries.
pub const MAX_AUDIT_ENTRIES: usize = 1_024;

/// Maximum size of an audit entry's text: a path and a line or two of detail.
pub const MAX_AUDIT_ENTRY_BYTES: usize = 512;

/// Several sites for each region of the largest cluster. All of them are named in every plan.
pub const MAX_SITES: usize = 256;

/// Networks per division of a site. Every event of its parent is compared with all of them.
pub const MAX_SITE_NETWORKS: usize = 32;

/// Erasures are never removed. Each takes up to 800 bytes.
pub const MAX_ERASURES: usize = 8_192;

pub const MAX_HOLDS: usize = 256;

/// Every node runs the actors of every tenant.
pub const MAX_TENANTS: usize = 256;

/// The names of removed tenants, which are retained to prevent their reuse.
pub const MAX_REMOVED_TENANTS: usize = 16_384;

/// Maximum size of a tenant's logo, which must fit into one command.
pub const MAX_LOGO_BYTES: usize = 32 << 10;
