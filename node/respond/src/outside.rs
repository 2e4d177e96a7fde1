//! The I/O that responses need outside the cluster, provided by the host or by a simulation.

use cluster::BoxFuture;
use regions::control_log::Hash;
use response::actions::{Reply, Request};
use std::net::IpAddr;

/// Access to documents, actuators and DNS.
pub trait Outside: Send + Sync {
    /// Returns the response configuration with this hash, if it has reached this node.
    fn config(&self, hash: Hash) -> Option<Vec<u8>>;

    /// Returns the playbook with this hash, if it has reached this node.
    fn playbook(&self, hash: Hash) -> BoxFuture<'_, Option<Vec<u8>>>;

    /// Performs a request. It may take effect even if the future is dropped.
    fn perform(&self, request: Request) -> BoxFuture<'_, Reply>;

    /// Resolves host names, skipping those that fail.
    fn addresses(&self, names: Vec<String>) -> BoxFuture<'_, Vec<IpAddr>>;
}
