//! The parts of this crate that access files or sockets.

pub mod backup;
pub mod cluster_files;
pub mod enrollment;
