//! The I/O that responses need outside the cluster, provided by the host or by a simulation.

use cluster::BoxFuture;
use coordination::control_log::Hash;
use host::tls::TlsOptions;
use response::actions::{IoReply, IoRequest};
use std::net::IpAddr;

/// Access to documents, actuators and DNS.
pub trait ResponseIo: Send + Sync {
    /// Returns the response configuration with this hash, if it has reached this node.
    fn config(&self, hash: Hash) -> Option<Vec<u8>>;

    /// Returns the playbook with this hash, if it has reached this node.
    fn playbook(&self, hash: Hash) -> BoxFuture<'_, Option<Vec<u8>>>;

    /// Performs a request. It may take effect even if the future is dropped.
    fn perform(&self, request: IoRequest, tls: TlsOptions) -> BoxFuture<'_, IoReply>;

    /// Returns the addresses of a host name, or `None` if the lookup fails.
    fn resolve(&self, name: String) -> BoxFuture<'_, Option<Vec<IpAddr>>>;
}
