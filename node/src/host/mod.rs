//! The host: the only place of this crate that touches the clock, files and the environment.
//!
//! Everything here is a plain blocking adapter without decisions about events: which bytes there
//! are ([`walk`]), reading them ([`read`], [`follow`], [`datagrams`]), where state lies
//! ([`paths`]), what time it is ([`clock`]). Actors and formats are elsewhere.

pub mod audit;
pub mod backup;
pub mod clock;
pub mod cluster_files;
pub mod collector;
pub mod datagrams;
pub mod documents;
pub mod entropy;
pub mod experiments;
pub mod files;
pub mod follow;
pub mod http;
pub mod indicators;
pub mod issuer;
pub mod joining;
pub mod nats;
pub mod notes;
pub mod outgoing;
pub mod output;
pub mod part;
pub mod paths;
pub mod performing;
pub mod read;
pub mod recent;
pub mod segment;
pub mod sent;
mod siblings;
pub mod tcp;
pub mod usage;
pub mod walk;
pub mod web;

pub use clock::{Clock, SystemClock};
pub use datagrams::{Datagrams, Received};
pub use follow::{Follower, Start, Step};
pub use read::{ByteSource, Error as ReadError};
pub use segment::{FollowCheckpoint, Segment};
pub(crate) use siblings::END_BYTES;
pub use siblings::Mark;
pub use unpacking::Packing;
pub use walk::{Input, Place, Problem, Walk, followed, walk};
