//! The simulated platform: processes with paused clocks, a network between them, and disks that
//! fail. The in-process world and the [`sandbox`] of the cluster tests both run on it.
//!
//! Each process has its own tokio runtime. One thread steps them all, by a millisecond at a time,
//! or by a few while they are idle, so a seed always produces the same run. Killing a process drops
//! its runtime, and a paused process is not stepped.
//!
//! turmoil steps hosts the same way, but does not fit: its partitions drop packets without
//! retransmitting them, and it supports neither pausing a host nor clock drift.

pub(crate) mod disk;
pub(crate) mod net;
pub(crate) mod process;
pub mod sandbox;
mod stream;
mod threads;
mod working_dir;

pub use net::Traffic;
pub use process::{Environment, Exit, Sink};
pub use threads::SimThread;
