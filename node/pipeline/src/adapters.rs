//! The parts of this crate that access files, sockets or other programs.

pub mod context;
pub mod documents;
pub mod examples;
pub mod indicators;
pub mod output;
pub mod parsers;
