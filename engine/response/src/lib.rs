//! Automated response: parses and validates CACAO playbooks, interprets them, selects the best one
//! for a finding, and enforces the safety policy.
//!
//! The crate is sans-I/O. The node persists runs, performs the I/O that they request and feeds the
//! results back.
//!
//! Playbooks are written in CACAO, an OASIS standard, and can call other playbooks. In it, an
//! *agent* executes a command, and a *target* is what the command acts on.
//!
//! Start with [`document`] for the playbook model and [`run`] for the interpreter. [`actions`]
//! turns a run's action requests into calls to firewalls and other actuators.

pub mod action_request;
pub mod actions;
pub mod admission;
pub mod check;
pub mod condition;
pub mod document;
pub mod principal;
pub mod run;
pub mod safety;
pub mod selection;
pub mod values;
