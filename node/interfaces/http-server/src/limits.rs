//! The API's limits and the reason for each value.

use std::ops::RangeInclusive;
use std::time::Duration;

/// Enough for all streams, plus the browsers and API clients of a large company.
pub const MAX_CONNECTIONS: usize = MAX_STREAMS + 4_096;

/// The time allowed for a request's headers, which is also the keep-alive timeout: clients reuse a
/// connection within a minute. Slow unauthenticated connections are evicted at the connection
/// limit.
pub const HEADER_TIMEOUT: Duration = Duration::from_secs(60);

/// Long enough for a TLS handshake on the slowest link.
pub const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(10);

/// Fits a long cursor, a cookie and the usual browser headers.
pub const MAX_HEADER_BYTES: usize = 32 << 10;

/// Fits 10,000 finding IDs.
pub const MAX_BODY_BYTES: usize = 2 << 20;

/// The size limit for model bundles and rule or indicator files, for callers permitted to upload
/// them. It matches the limit that nodes enforce.
pub const MAX_FILE_BYTES: usize = model_service::rollout::limits::MAX_BUNDLE_BYTES;

/// The time allowed for a body after its headers: enough for 2 MiB on a slow link.
pub const BODY_TIMEOUT: Duration = Duration::from_secs(20);

/// The body limit for unauthenticated requests, which only carry a link or a password.
pub const MAX_UNAUTHENTICATED_BYTES: usize = 16 << 10;

/// The time allowed for a whole request. The slowest operation is moving workloads.
pub const REQUEST_TIMEOUT: Duration = Duration::from_secs(45);

/// The grace period for in-flight requests at shutdown.
pub const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(3);

/// The rate limit per user or API key, and per address without credentials. It allows a
/// page to load ten resources five times a second.
pub const REQUESTS_PER_SECOND: f64 = 50.0;

pub const REQUEST_BURST: f64 = 200.0;

/// The time for which a request with logs waits for the rate limit, because some shippers drop a
/// refused batch. It is half of the shortest timeout that is usual among them.
pub const MAX_INGEST_DELAY: Duration = Duration::from_secs(5);

/// The number of rate-limit buckets above which full ones are dropped. It exceeds the maximum
/// number of users and keys.
pub const MAX_CALLERS: usize = 4_096;

/// The size limit for each text field of an audit entry, which keeps the entry within the control
/// log's limit.
pub const MAX_AUDIT_TEXT_BYTES: usize = 256;

pub const SESSION_TTL_SECS: f64 = 7.0 * 24.0 * 3_600.0;

pub const LINK_TTL_SECS: f64 = 24.0 * 3_600.0;

pub const SECS_PER_DAY: f64 = 24.0 * 3_600.0;

/// The permitted lifetimes of an API key, in days.
pub const KEY_DAYS: RangeInclusive<u16> = 1..=3_650;

/// The permitted lifetimes of an exception, in days.
pub const EXCEPTION_DAYS: RangeInclusive<u16> = 1..=3_650;

/// The rate limit on one client's attempts at one user's password.
pub const PASSWORD_ATTEMPTS_PER_SECOND: f64 = 0.2;

/// The burst size for password attempts, to allow for typos.
pub const PASSWORD_ATTEMPT_BURST: f64 = 10.0;

/// The rate limit on OIDC metadata fetches. It bounds the load that tokens with made-up key IDs can
/// cause.
pub const ISSUER_FETCHES_PER_SECOND: f64 = 1.0 / 30.0;

/// The burst size for metadata fetches: startup, and a key rotation soon after.
pub const ISSUER_FETCH_BURST: f64 = 3.0;

/// The age at which the issuer's keys are fetched again, so that revoked keys stop working.
pub const JWKS_TTL: Duration = Duration::from_secs(3_600);

/// The rate limit on authorization code exchanges, since any client can submit made-up codes.
pub const CODE_EXCHANGES_PER_SECOND: f64 = 5.0;

/// The burst size for code exchanges: a whole team signing in at once.
pub const CODE_EXCHANGE_BURST: f64 = 50.0;

/// The time allowed to authenticate at the issuer, including a second factor.
pub const OIDC_LOGIN_TTL_SECS: f64 = 600.0;

/// The lifetime of an OIDC session: one working day, so that a departed employee loses access by
/// the next.
pub const OIDC_SESSION_TTL_SECS: f64 = 12.0 * 3_600.0;

/// The permitted page sizes for findings. The maximum is the most that a node returns per query.
pub const PAGE_SIZES: RangeInclusive<u32> = 1..=1_000;

/// The permitted number of findings in a bulk update.
pub const BULK_SIZES: RangeInclusive<usize> = 1..=10_000;

/// The number of events retained for reconnecting clients: several minutes of a busy cluster.
pub const MAX_BUFFERED_EVENTS: usize = 8_192;

pub const MAX_BUFFERED_BYTES: usize = 16 << 20;

/// The keep-alive interval of an idle stream.
pub const PING_INTERVAL: Duration = Duration::from_secs(10);

/// The limit on concurrent streams, which leaves connections for other requests.
pub const MAX_STREAMS: usize = 16_384;

/// The number of responses cached for `Idempotency-Key` retries. It covers about a minute of a busy
/// client, which retries only its latest requests.
pub const MAX_CACHED_RESPONSES: usize = 1_024;

/// The size limit for a cached response: enough for 10,000 failed findings with their errors.
pub const MAX_CACHED_RESPONSE_BYTES: usize = 4 << 20;

/// The most points in a trend: enough for a year of days or three months of hours.
pub const MAX_TREND_POINTS: i64 = 2_400;

/// The permitted prediction horizons in hours, bounded by the forecast length.
pub const FORECAST_HOURS: RangeInclusive<i64> = 1..=72;

/// The time within which connected nodes converge. Anti-entropy runs at least every ten seconds,
/// and clocks may be skewed.
pub const CONVERGENCE_TIME: Duration = Duration::from_secs(15);

/// The size limit for all cached responses together.
pub const MAX_CACHE_BYTES: usize = 32 << 20;

/// The rate limit on one user's one-time codes, from all clients together. At this rate, guessing a
/// code takes years.
pub const CODE_ATTEMPTS_PER_SECOND: f64 = 1.0 / 300.0;

/// The burst size for one-time codes.
pub const CODE_ATTEMPT_BURST: f64 = 10.0;
