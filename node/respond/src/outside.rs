//! All that responses need of the world beside their cluster: a host gives it, or a simulation.

use cluster::BoxFuture;
use regions::control_log::Hash;
use response::actions::{Reply, Request};
use std::net::IpAddr;

/// Files and actuators.
pub trait Outside: Send + Sync {
    /// The site's configuration of this hash, once it is here.
    fn config(&self, hash: Hash) -> Option<Vec<u8>>;

    /// The playbook of this hash, once it is here.
    fn playbook(&self, hash: Hash) -> BoxFuture<'_, Option<Vec<u8>>>;

    /// Performs a request. It may still take effect when nobody waits for it any more.
    fn perform(&self, request: Request) -> BoxFuture<'_, Reply>;

    /// The addresses of hosts, as far as they can be found.
    fn addresses(&self, names: Vec<String>) -> BoxFuture<'_, Vec<IpAddr>>;
}
