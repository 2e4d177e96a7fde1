//! Adapters for the host's clock, files, sockets and environment. No other part of the crate
//! accesses them directly.
//!
//! The adapters make no decisions about events. Start with [`walk`] (input discovery), [`read`],
//! [`follow`] and [`datagrams`] (reading), [`paths`] (state directories) and [`clock`].

pub mod address;
pub mod clock;
pub mod datagrams;
pub mod entropy;
pub mod files;
pub mod follow;
pub mod http;
pub mod part;
pub mod paths;
pub mod read;
pub mod segment;
pub mod siblings;
pub mod timezone;
pub mod usage;
pub mod walk;
pub mod web;

pub use clock::{Clock, SystemClock};
pub use datagrams::{Datagrams, Received};
pub use follow::{Follower, Start, Step};
pub use read::{ByteSource, Error as ReadError};
pub use segment::{FollowCheckpoint, Segment};
pub use siblings::END_BYTES;
pub use siblings::Mark;
pub use unpacking::Packing;
pub use walk::{Input, Place, Problem, Walk, followed, walk};

/// The version of the program, as reports and findings name it.
pub const VERSION: &str = env!("CARGO_PKG_VERSION");
