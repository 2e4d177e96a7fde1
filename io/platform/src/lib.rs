//! Everything that a process gets from its machine: [`clock`], [`net`], [`disk`], [`entropy`],
//! [`task`] and [`process`].
//!
//! Each function uses the host, unless its thread has entered a [`Simulation`]. The same node
//! therefore runs in production, in chaos experiments and in tests. As with tokio's runtime, the
//! platform is found through the thread, because libraries such as rustls, openraft and redb call
//! back without any context.

pub mod clock;
pub mod disk;
pub mod entropy;
pub mod net;
pub mod process;
pub mod simulation;
pub mod task;

pub use simulation::{Platform, Simulation, is_simulated};
