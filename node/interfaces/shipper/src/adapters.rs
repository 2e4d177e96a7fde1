//! The parts of this crate that access files, sockets or other programs.

pub mod positions;
pub mod spool;
