//! Access to the host: the sources of keys, and the files of a node.

pub(crate) mod files;
pub(crate) mod keys;
pub mod staging;
