//! The parts of this crate that access files.

pub(crate) mod outputs;
