//! The limits of the API, each with its why.

use std::time::Duration;

/// Connections at one time: the browsers of a large team with some tabs each, and their programs.
pub const CONNECTIONS: usize = 4_096;

/// Time for a whole head of a request, and between two requests on a connection: programs use one
/// again within a minute. Strangers who take that long make room for others.
pub const HEAD_TIME: Duration = Duration::from_secs(60);

/// Time to shake hands for TLS: what the slowest link needs.
pub const HANDSHAKE_TIME: Duration = Duration::from_secs(10);

/// Bytes of a head: a long cursor, a cookie and what browsers add.
pub const HEAD_BYTES: usize = 32 << 10;

/// Bytes of a body: ten thousand ids of findings.
pub const BODY_BYTES: usize = 2 << 20;

/// Bytes of a bundle of models, or of a file of rules or indicators, from those who may bring some:
/// as many as nodes take.
pub const FILE_BYTES: usize = models::rollout::limits::BUNDLE_BYTES;

/// Time for a body once its head is there: 2 MiB over a slow line.
pub const BODY_TIME: Duration = Duration::from_secs(20);

/// Bytes of what strangers send, who have nothing but a link or a password.
pub const STRANGERS_BYTES: usize = 16 << 10;

/// Time for a request with its body: the longest operation moves workloads.
pub const REQUEST_TIME: Duration = Duration::from_secs(45);

/// Time for requests that are under way when the node ends.
pub const END_TIME: Duration = Duration::from_secs(3);

/// Requests a second of one person or program, and of all strangers together: a page that loads ten
/// things five times a second.
pub const PER_SECOND: f64 = 50.0;

/// Requests that may come at once before that counts.
pub const BURST: f64 = 200.0;

/// Callers whose requests are counted: as many as there may be people and keys.
pub const CALLERS: usize = 1_024;

/// Bytes of each text of an audit entry: together within the limit of the control log.
pub const DETAIL_BYTES: usize = 256;

/// How long a browser stays signed in.
pub const SESSION_SECS: f64 = 7.0 * 24.0 * 3_600.0;

/// How long a link waits for whom it is for.
pub const LINK_SECS: f64 = 24.0 * 3_600.0;

/// Seconds of a day.
pub const DAY_SECS: f64 = 24.0 * 3_600.0;

/// Days for which a key may hold.
pub const KEY_DAYS: std::ops::RangeInclusive<u16> = 1..=3_650;

/// Days for which something may go unreported.
pub const EXCEPTION_DAYS: std::ops::RangeInclusive<u16> = 1..=3_650;

/// Guesses of a person's password a second: one in five seconds finds none.
pub const GUESSES_PER_SECOND: f64 = 0.2;

/// Typing errors at once.
pub const GUESSES: f64 = 10.0;

/// How often the issuer of tokens is asked for what it says: with keys that nobody has, strangers
/// make a node ask no more than that.
pub const ISSUER_PER_SECOND: f64 = 1.0 / 30.0;

/// Questions to the issuer at once: a start, and a change of its keys soon after.
pub const ISSUER_ASKED: f64 = 3.0;

/// Time after which the issuer's keys are asked for anew: one that was taken back counts no longer.
pub const KEYS_FRESH: Duration = Duration::from_secs(3_600);

/// Codes a second that the issuer is asked about: strangers can make some up.
pub const CODES_PER_SECOND: f64 = 5.0;

/// Codes at once: a team that comes in the morning.
pub const CODES: f64 = 50.0;

/// Seconds for somebody to show the issuer who they are: to find a telephone and type a number.
pub const TRY_SECS: f64 = 600.0;

/// How long somebody stays signed in whom the issuer sent: a working day, so that who leaves the
/// company is out by the next.
pub const OPENID_SECS: f64 = 12.0 * 3_600.0;

/// Findings on a page: as many as a node tells at once.
pub const PAGE: std::ops::RangeInclusive<u32> = 1..=1_000;

/// Findings that one request may change.
pub const IDS: std::ops::RangeInclusive<usize> = 1..=10_000;

/// Findings in one file: what a table of a spreadsheet holds without trouble.
pub const EXPORT: u32 = 100_000;

/// Events that are kept for clients that come back: some minutes of a busy cluster.
pub const RING: usize = 8_192;

/// Bytes of them.
pub const RING_BYTES: usize = 16 << 20;

/// Changes of a finding within this time are told as one.
pub const FOLD: Duration = Duration::from_secs(5);

/// Time after which a quiet stream shows that it is there.
pub const PING: Duration = Duration::from_secs(10);

/// Streams at one time, which leave connections for others.
pub const STREAMS: usize = 2_048;

/// Answers that are known to requests with an `Idempotency-Key`: those of a minute in which a
/// program makes many, of which it repeats the last.
pub const ANSWERS: usize = 1_024;

/// Bytes of such an answer: ten thousand findings that were not changed, with the reasons.
pub const ANSWER_BYTES: usize = 4 << 20;

/// Steps of a trend: a year by days, three months by hours.
pub const POINTS: i64 = 2_400;

/// Hours for which counts are predicted, as far as forecasts go.
pub const FORECAST_HOURS: std::ops::RangeInclusive<i64> = 1..=72;

/// Findings that are told as one event: their ids are some 35 KB.
pub const FOLDED: usize = 1_000;

/// Time in which nodes that hear of each other know the same: they compare every ten seconds at
/// most, and their clocks may differ.
pub const SETTLED: Duration = Duration::from_secs(15);
