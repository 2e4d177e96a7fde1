//! The limits of telling, each with its why.

use std::time::Duration;

/// How often it is looked for what is new: a message comes so much later at most.
pub const LOOK_EVERY: Duration = Duration::from_secs(1);

/// The same for people: what belongs together comes within some seconds, and is one message.
pub const FOLD_EVERY: Duration = Duration::from_secs(5);

/// A look at all threats is followed by a pause of so many times its length, so that a million
/// threats take one part in so many of a processor.
pub const IDLE: u32 = 30;

/// Findings that are taken from the threats at once: they take some megabytes.
pub const FOUND: usize = 1_000;

/// Open threats that are folded into attacks: as many as incidents are made of.
pub const FOLDED: usize = 10_000;

/// Messages to people within [`WINDOW`]: what a person can read. The last one tells how many more
/// attacks there are.
pub const MESSAGES: usize = 10;

/// The time for [`MESSAGES`].
pub const WINDOW: Duration = Duration::from_secs(600);

/// Pauses after a failure: the first, and the longest, so that a target which is back gets
/// everything within minutes.
pub const FIRST_PAUSE: Duration = Duration::from_secs(1);
/// The longest pause.
pub const LONGEST_PAUSE: Duration = Duration::from_secs(300);

/// The longest pause that a target may ask for.
pub const RETRY_AFTER: u64 = 3_600;

/// What was told of threats that are gone is forgotten after so long: by then, a node that has just
/// joined knows all threats.
pub const FORGET_AFTER_MS: i64 = 24 * 3_600 * 1_000;

/// After so long whoever sends looks anew at what nodes know of what was told, which is also when
/// they forget.
pub const REFRESH: Duration = Duration::from_secs(24 * 3_600);

/// How long somebody waits for a target to take a message of a test: a link over which nothing
/// comes is given up after five seconds. What becomes of it later is in the log.
pub const TEST_TIME: Duration = Duration::from_secs(4);

/// Entries of what was told that nodes exchange at once, as JSON within a frame.
pub const PAGE: usize = 20_000;

/// How often the other nodes are told what was sent: who takes over repeats as much at most.
pub const SHARE_EVERY: Duration = Duration::from_millis(200);

/// Time for another node to say what it knows.
pub const PEER_TIME: Duration = Duration::from_secs(3);

/// Lines of the log of messages that a node tells.
pub const LOGGED: usize = 500;

/// Targets of a cluster: each is looked for in all threats.
pub const TARGETS: usize = 32;
