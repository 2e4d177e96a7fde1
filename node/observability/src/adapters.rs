//! Access to the host: the network and the environment.

pub mod collector;
pub mod environment;
