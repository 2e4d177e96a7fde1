//! The uplink's access to the network.

pub(crate) mod client;
