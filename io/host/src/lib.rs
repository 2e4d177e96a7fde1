//! Access to the host: the clock, files, sockets, HTTP clients and the environment.
//!
//! This crate makes no decisions about events. Decompression is in `unpacking`, and I/O that only
//! one subsystem needs is in that subsystem's `adapters` module.
//!
//! Start with [`mod@walk`] (discovery), then [`read`], [`follow`] and [`datagrams`] (reading).
//! [`paths`] locates state directories, and [`clock`] provides the time.

pub mod address;
pub mod clock;
pub mod datagrams;
mod durable;
pub mod entropy;
pub mod extraction;
pub mod file_range;
pub mod files;
mod fingerprint;
pub mod follow;
pub mod http;
pub mod paths;
pub mod read;
pub mod rotation;
mod scratch;
pub mod sealed;
pub mod segment;
pub mod spool_files;
pub mod timezone;
pub mod tls;
pub mod usage;
pub mod walk;
pub mod web;

pub use clock::{Clock, SystemClock};
pub use datagrams::{DatagramStats, UdpReceiver};
pub use fingerprint::{END_BYTES, Fingerprint};
pub use follow::{Follower, Step};
pub use read::{ByteSource, Error as ReadError, InputLocation};
pub use segment::{FollowCheckpoint, Segment};
pub use unpacking::Packing;
pub use walk::{InputFile, WalkProblem, WalkResult, walk, walk_followable, walk_with_hidden};

/// The version of the program, as reports and findings name it.
pub const VERSION: &str = env!("CARGO_PKG_VERSION");
