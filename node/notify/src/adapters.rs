//! The parts of this crate that access files, sockets or other programs.

pub mod notes;
pub mod outgoing;
