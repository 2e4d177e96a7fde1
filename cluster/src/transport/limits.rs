//! Transport limits and timeouts.

use std::time::Duration;

/// Maximum frame size. An append with its entries takes 2 MiB, and a snapshot or blob chunk 1 MiB.
pub const MAX_FRAME_BYTES: usize = 4 << 20;

/// Maximum frame size before the hello exchange completes. A hello has about 100 bytes.
pub const MAX_HELLO_BYTES: usize = 512;

/// The timeout from accepting a connection to the end of the hello: two of the slowest round trips
/// with busy CPUs on both sides.
pub const HELLO_TIMEOUT: Duration = Duration::from_secs(5);

/// Maximum connections in the handshake. The oldest is evicted, so unauthenticated peers that hold
/// connections open cannot lock out members, which need only milliseconds.
pub const MAX_HALF_OPEN: usize = 256;

/// Maximum authenticated connections: five lanes from each of 256 nodes.
pub const MAX_CONNECTIONS: usize = 5 * 256;

/// Maximum concurrent requests per connection. Further ones stay unread, for backpressure.
pub const MAX_IN_FLIGHT: usize = 64;

/// Capacity of a connection's queues. A full queue applies backpressure to senders.
pub const MAX_QUEUED: usize = 1_024;

/// The timeout for connecting, including the hello exchange.
pub const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);

/// A connection is dropped if a request gets no response for this long. After a partition, TCP
/// alone would back off for minutes.
pub const SILENCE_TIMEOUT: Duration = Duration::from_secs(5);

/// The interval at which the server signals that it is still handling a slow request. It leaves
/// room for a delay within [`SILENCE_TIMEOUT`].
pub const KEEPALIVE_INTERVAL: Duration = Duration::from_secs(1);

/// The initial reconnect backoff. It doubles with each failure and has jitter.
pub const MIN_RECONNECT_DELAY: Duration = Duration::from_millis(50);

/// The maximum reconnect backoff, so that a returning node is reached within a second.
pub const MAX_RECONNECT_DELAY: Duration = Duration::from_secs(1);

/// The client closes a connection that is idle for this long.
pub const IDLE_TIMEOUT: Duration = Duration::from_secs(120);

/// The server closes a connection without requests for this long. A live client would have closed
/// it at [`IDLE_TIMEOUT`].
pub const SERVER_IDLE_TIMEOUT: Duration = Duration::from_secs(2 * IDLE_TIMEOUT.as_secs());

/// Delay after a failed accept, for example when file descriptors are exhausted.
pub const ACCEPT_RETRY_DELAY: Duration = Duration::from_millis(50);

/// Maximum outbound `(address, lane)` links, the same as for inbound connections.
pub const MAX_LINKS: usize = MAX_CONNECTIONS;

/// Minimum time between log messages about rejected connections, which may come by the thousand.
pub const LOG_INTERVAL: Duration = Duration::from_secs(30);
