//! Starts a cluster node and wires its subsystems together.
//!
//! This crate has no logic of its own: each subsystem is a crate beside it. Start with
//! [`bootstrap::start`], which opens the stores and joins the cluster. The tests that run whole
//! nodes in one process are here too.

pub mod bootstrap;
