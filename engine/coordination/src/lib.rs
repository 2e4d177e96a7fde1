//! Cluster coordination logic as sans-I/O state machines. Time, randomness and messages are
//! arguments, so production and simulation run the same code. Networking, storage and Raft itself
//! are in the `cluster` crate.
//!
//! Start with the two kinds of replicated state: the [`control_log`], which Raft replicates, and
//! [`findings`], a CRDT that spreads by [`gossip`] and [`anti_entropy`]. The other modules build on
//! them:
//!
//! - Failure handling: [`failure_detector`] suspects peers, [`agreement`] declares them failed by
//!   quorum, and [`lease`] decides which owner may act.
//! - Placement: [`spread`] divides workloads among regions, [`failover`] plans takeovers,
//!   [`balancer`] evens out load, [`site_placement`] does all three for sites, and [`directives`]
//!   holds operator overrides for regions.
//! - Operations: [`rollout`] deploys and rolls back models, [`roles`] defines RBAC, [`features`]
//!   gates commands in mixed-version clusters, [`health`] raises early warnings, and [`peer_time`]
//!   bounds the wall clock by those of the peers.

pub mod agreement;
pub mod anti_entropy;
pub mod balancer;
pub mod change_feed;
pub mod clock;
pub mod control_log;
pub mod digest;
pub mod directives;
pub mod failover;
pub mod failure_detector;
pub mod filings;
pub mod findings;
pub mod flags;
pub mod gossip;
pub mod health;
pub mod lease;
pub mod model_switch;
pub mod peer_time;
pub mod placement;
pub mod retention;
pub mod roles;
pub mod rollout;
pub mod site_placement;
pub mod spread;
pub mod stall;

pub use control_log::features;

#[cfg(test)]
mod test_bench;
