//! Flow control and fault tolerance as pure state machines: load shedding, log reordering,
//! scatter-gather, circuit breaking and supervision.
//!
//! Nothing here reads a clock: callers pass `now`, the monotonic time since the node started. The
//! actors, threads and channels that drive these machines are in the `actors` crate.
//!
//! The modules are largely independent. Start with [`supervision`] or [`gather`].

pub mod admission;
pub mod breaker;
pub mod gather;
pub mod reorder;
pub mod supervision;
pub mod tree;
