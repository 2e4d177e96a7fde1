//! The parts of this crate that access files, sockets or other programs.

mod credentials;
pub(crate) mod kafka;
pub(crate) mod nats;
pub mod udp;
