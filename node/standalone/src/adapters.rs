//! The parts of a run that use the file system.

pub mod timeline;
