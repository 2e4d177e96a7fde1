//! The parts of this crate that access files, sockets or other programs.

pub mod audit;
pub mod backup;
pub mod cluster_files;
pub mod enrollment;
pub(crate) mod spool_files;
