//! What nodes in several regions agree on or share, as machines without I/O: time, randomness and
//! messages are arguments, so that production and simulation run the same code. [`control_log`] is
//! replicated by consensus, [`threats`] by [`gossip`]. [`failure_detector`] suspects peers, and
//! [`agreement`] decides which have failed. [`lease`] says which owner may act, [`spread`] divides
//! the workloads among regions, [`failover`] plans takeovers, [`orders`] are operators' orders for
//! regions, and [`balancer`] evens out the load. [`peer_time`] bounds a wall clock by those of the
//! other nodes, [`health`] warns of what will hurt a node, and [`rollout`] rolls new models out and
//! back. [`roles`] say who may do what, and [`features`] what a cluster of mixed releases may use.

pub mod agreement;
pub mod anti_entropy;
pub mod balancer;
pub mod clock;
pub mod control_log;
pub mod digest;
pub mod failover;
pub mod failure_detector;
pub mod features;
pub mod gossip;
pub mod health;
pub mod lease;
pub mod orders;
pub mod peer_time;
pub mod placement;
pub mod roles;
pub mod rollout;
pub mod spread;
pub mod threats;

#[cfg(test)]
mod test_bench;
