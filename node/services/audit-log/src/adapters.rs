//! The parts of this crate that access files.

pub mod log_file;
pub(crate) mod spool_files;
