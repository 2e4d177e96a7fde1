//! The actor runtime of a node: supervision, mailboxes with credit-based backpressure,
//! introspection, abandonable worker threads, and the actors of the detection pipeline.
//!
//! An actor wraps a state machine from an engine crate: it feeds messages to the machine and
//! executes the resulting effects. The decision logic lives in `flow-control` and the other engine
//! crates. The clock and storage are reached through the traits in [`ports`].
//!
//! ractor's named spawns, process groups and registry are process-global and are never used. Each
//! node registers its actors in its own [`observe::Directory`].
//!
//! Start reading at [`supervise`] and [`mailbox`], then see [`behavior`] for writing an actor and
//! [`detection`] for the pipeline.

pub mod behavior;
pub mod detection;
pub mod gate;
pub mod losses;
pub mod mailbox;
pub mod observe;
pub mod ports;
pub mod response;
pub mod service;
pub mod supervise;
pub mod timings;
pub mod worker;
