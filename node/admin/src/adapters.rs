//! The parts of this crate that access files, sockets or other programs.

pub mod audit;
pub(crate) mod spool_files;
