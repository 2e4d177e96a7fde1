//! Adapters for the host's clock, files, sockets and environment. No other part of the crate
//! accesses them directly.
//!
//! The adapters make no decisions about events. Start with [`walk`] (input discovery), [`read`],
//! [`follow`] and [`datagrams`] (reading), [`paths`] (state directories) and [`clock`].

pub mod address;
pub mod clock;
pub mod datagrams;
pub mod entropy;
pub mod file_range;
pub mod files;
pub mod follow;
pub mod http;
pub mod paths;
pub mod read;
pub mod rotation;
pub mod segment;
pub mod timezone;
pub mod usage;
pub mod walk;
pub mod web;

pub use clock::{Clock, SystemClock};
pub use datagrams::{DatagramStats, UdpReceiver};
pub use follow::{FollowStart, Follower, Step};
pub use read::{ByteSource, Error as ReadError};
pub use rotation::END_BYTES;
pub use rotation::Fingerprint;
pub use segment::{FollowCheckpoint, Segment};
pub use unpacking::Packing;
pub use walk::{InputFile, InputLocation, WalkProblem, WalkResult, walk, walk_followable};

/// The version of the program, as reports and findings name it.
pub const VERSION: &str = env!("CARGO_PKG_VERSION");
